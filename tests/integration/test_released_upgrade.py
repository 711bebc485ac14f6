#!/usr/bin/python3
"""A cluster of the previous release becomes one of today's, node by node and under load. It can go back until the ledger version is raised, and
afterwards every listing has what was written before. The cluster starts at that release's ledger version, or at an earlier one."""

import itertools
import json
import subprocess
import time

import harness  # first: it finds grpcio and the stubs
import grpc
import released
import released_clients
from certificates import Certificates
from cluster import Client, adjust_stock, deduct, execute, reserve, set_stock
from harness import HOLDFASTD, holdfast, seconds, wait_until
from holdfast.v1 import ledger_pb2
from listings import Listings, wait_whole
from load import SKUS, Load

# Little load does here what days do elsewhere.
FLAGS = ("--snapshot-log-entries", 500, "--log-segment-bytes", 64 << 10)
NEW_KINDS = {"CORRECTION", "MARK", "WRITE_OFF", "POLICY", "RETIRE", "REVIVE", "CREATE", "LOST", "CONFIRM", "SOLD_OUT", "BACK_IN_STOCK"}


class Upgrade:
    """The cases for every ledger version."""

    ledger_version = released.LEDGER_VERSION
    environment = {}  # of today's nodes

    def open_released(self, size):
        """A new cluster of the previous release raises itself to that release's ledger version."""
        earlier = self.ledger_version if self.ledger_version < released.LEDGER_VERSION else None
        return self.open_cluster(size, election_timeout_ms=1000, flags=FLAGS, program=released.holdfastd(), ledger_version=earlier)

    def replace(self, cluster, node, program, meanwhile=lambda: None):
        self.assertEqual(node.terminate(), 0)
        meanwhile()
        node.program = program
        node.environment = self.environment if program is HOLDFASTD else {}
        node.start()
        cluster.wait_ready(60)
        cluster.wait_caught_up(node, 60)

    def raise_version(self, cluster):
        known = cluster.statuses()[0].ledger_version_known

        def raised():
            return holdfast("cluster", "upgrade", "--to", known, endpoints=cluster.endpoints).returncode == 0

        wait_until(raised, f"the ledger is not raised to version {known}", 60, 0.1)
        wait_until(lambda: all(status.ledger_version == known for status in cluster.statuses()), "not all nodes have applied it", 60)

    # ---- orders ----

    def replace_all(self, cluster, load, program):
        """The leader last. Until then each release leads, and follows, the other."""
        for node in [*cluster.followers(), cluster.leader()]:
            self.replace(cluster, node, program, meanwhile=lambda: load.wait_more(25, 60))
            load.wait_more(25, 60)
            self.after_a_node()

    def before_the_upgrade(self, cluster):
        pass

    def after_a_node(self):
        pass

    def after_the_raise(self):
        """Returns the SKUs and the orders that these three steps have added."""
        return [], []

    def at_the_end(self, cluster):
        pass

    def test_there_and_back_under_load(self):
        """Today's nodes already accept TLS, which is not configured on the others."""
        self.environment = Certificates().node("accept")
        cluster = self.open_released(3)
        wait_until(lambda: all(status.ledger_version == self.ledger_version for status in cluster.statuses()), "the release's ledger version", 60)
        changes = [set_stock("busy", 1), *(adjust_stock("busy", 1, f"busy-{number}") for number in range(2000))]
        cluster.leader().stubs.ledger.Execute(execute(*changes), timeout=seconds(60))
        load = Load(cluster)
        self.addCleanup(load.stop)
        load.wait_more(200, 60)
        self.before_the_upgrade(cluster)
        for program in (HOLDFASTD, released.holdfastd(), HOLDFASTD):
            self.replace_all(cluster, load, program)
            self.assertEqual([status.ledger_version for status in cluster.statuses()], 3 * [self.ledger_version], "nobody has raised it")
        self.raise_version(cluster)
        wait_whole(cluster)
        skus, orders = self.after_the_raise()
        load.wait_more(200, 60)
        load.stop()
        load.check(self)
        Listings(self, cluster, [*SKUS, "busy", *skus]).check([order for told in load.told for order in told] + orders)
        self.at_the_end(cluster)
        cluster.check_sound()

    # ---- states ----

    def join(self, cluster, node, program):
        """A new member with this program. The log begins after its first entry, so it needs the leader's state."""
        node.program = program
        node.start()
        for verb in (("add", node.id, node.peer_address), ("promote", node.id)):
            run = holdfast("cluster", *verb, endpoints=cluster.endpoints, timeout=300)
            self.assertEqual(run.returncode, 0, run.stderr)
        cluster.is_member(node)
        self.assertGreater(node.status(5).log_first_index, 1)

    def test_a_state_from_the_other_release(self):
        cluster = self.open_released(1)
        while cluster.leader().status(5).log_first_index == 1:
            written = holdfast("bench", "--duration", "1s", "--clients", 1, endpoints=cluster.endpoints)
            self.assertEqual(written.returncode, 0, written.stderr)
        newer = cluster.new_node(2)
        self.join(cluster, newer, HOLDFASTD)
        self.assertEqual(holdfast("cluster", "transfer-leader", newer.id, endpoints=cluster.endpoints).returncode, 0)
        self.join(cluster, cluster.new_node(3), released.holdfastd())
        self.assertIs(cluster.leader(), newer)
        cluster.check_sound()


class AtVersion1(Upgrade, harness.TestCase):
    ledger_version = 1

    def test_a_new_command_waits_for_the_raise(self):
        cluster = self.open_released(3)
        newer = cluster.followers()[0]
        self.replace(cluster, newer, HOLDFASTD)
        self.assertEqual(holdfast("cluster", "transfer-leader", newer.id, endpoints=cluster.endpoints).returncode, 0)
        self.assertIs(cluster.leader(), newer)
        shop = Client([newer.client_address])  # asks again: a leader that has just begun does not know the ledger's version yet
        self.addCleanup(shop.close)
        for method, request in (("SetStock", set_stock("mug", 5)), ("Reserve", reserve("order", ("mug", 2))), ("Deduct", deduct("order"))):
            self.assertEqual(shop.call(method, request).verdict, ledger_pb2.OK)
        give_back = ledger_pb2.ReturnOrderRequest(order_id="order", request_id="back", all=True)
        with self.assertRaises(grpc.RpcError) as refused:
            shop.call("ReturnOrder", give_back)
        self.assertEqual(refused.exception.code(), grpc.StatusCode.FAILED_PRECONDITION, refused.exception.details())
        self.assertIn("cluster upgrade", refused.exception.details())
        cluster.check_sound()
        for node in cluster.nodes:
            if node is not newer:
                self.replace(cluster, node, HOLDFASTD)
        self.raise_version(cluster)
        self.assertEqual(shop.call("ReturnOrder", give_back).verdict, ledger_pb2.OK)
        cluster.check_sound()


class AtVersion3(Upgrade, harness.TestCase):
    ledger_version = 3

    def before_the_upgrade(self, cluster):
        """Leaves a count open and two adjustments pending, whose results differ between the old rules and the new."""
        self.clients = released_clients.ReleasedClients(self, cluster)
        self.clients.sell()
        old = self.clients.holdfast
        for sku, on_hand in (("two-shelves", 10), ("broken", 600), ("too-high", 600)):
            old("stock", "set", sku, on_hand)
        old("settings", "largest_adjustment=100", "larger_adjustments_wait=yes")
        ledger = Client([node.client_address for node in cluster.nodes])
        self.addCleanup(ledger.close)
        asked = [("AdjustStock", adjust_stock("broken", -200, "breakage", actor="tom")), ("SetStock", set_stock("too-high", 40, actor="tom"))]
        self.assertEqual([ledger.call(*each).verdict for each in asked], 2 * [ledger_pb2.AWAITS_APPROVAL])
        old("count", "open", "winter", "two-shelves", "broken")
        old("count", "submit", "winter", "two-shelves=6", "broken=400", "--actor", "tom")

    def after_a_node(self):
        self.clients.sell()

    def after_the_raise(self):
        old = self.clients.holdfast
        self.clients.sell()
        old("order", "sell", "released-meanwhile", "two-shelves=2", "too-high=5")
        old("count", "submit", "winter", "two-shelves=2", "--add", "--actor", "tom")  # version 4 refuses this after a sale
        old("count", "post", "winter", "--actor", "mia")  # in version 4 this ends the pending adjustment of "broken"
        for number in (1, 2):
            old("stock", "approve", number, "--actor", "mia")
        sales = len(self.clients.orders) // 3
        expected = {"two-shelves": 6, "broken": 200, "too-high": 35, "mug": 100 - 4 * sales, "plate": 100 - sales}
        self.assertEqual({sku: self.clients.stock(sku)["on_hand"] for sku in expected}, expected)
        return list(expected), [*self.clients.orders, "released-meanwhile"]

    def cause_new_events(self, cluster):
        """Every addition of version 4 that writes a new kind of row or event. Leaves 6 of 8 vases sellable, and 2 of those confirmed."""
        ledger = Client([node.client_address for node in cluster.nodes])
        self.addCleanup(ledger.close)
        pb = ledger_pb2
        now = {"seconds": int(time.time()) - 1}
        earlier = {"seconds": now["seconds"] - 1}

        def vases(quantity):
            return [pb.Line(sku="vase", quantity=quantity)]

        commands = [
            ("SetStock", pb.SetStockRequest(sku="vase", on_hand=12, as_of=now, import_id="feed")),
            ("AdjustStock", pb.AdjustStockRequest(sku="vase", change=-1, reason="DAMAGE", occurred_at=earlier)),
            ("SetStock", pb.SetStockRequest(sku="vase", on_hand=0, import_id="mistake")),
            ("UndoImport", pb.UndoImportRequest(import_id="mistake")),
            ("Reserve", reserve("paid", ("vase", 2))),
            ("Confirm", pb.ConfirmRequest(order_id="paid")),
            ("MarkStock", pb.MarkStockRequest(sku="vase", quantity=2, condition=pb.DAMAGED)),
            ("MarkStock", pb.MarkStockRequest(sku="vase", quantity=1, from_condition=pb.DAMAGED, discard=True)),
            ("DeductNow", pb.DeductNowRequest(order_id="sold", lines=vases(1))),
            ("ReturnOrder", pb.ReturnOrderRequest(order_id="sold", all=True, condition=pb.INSPECTION)),
            ("ShipTransfer", pb.ShipTransferRequest(transfer_id="truck", lines=vases(3), to_warehouse=2)),
            ("ReceiveTransfer", pb.ReceiveTransferRequest(transfer_id="truck", lines=vases(1), condition=pb.DAMAGED)),
            ("CancelTransfer", pb.CancelTransferRequest(transfer_id="truck", lost=True)),
            ("SetPolicy", pb.SetPolicyRequest(sku="vase", safety_stock=1)),
            ("RetireSku", pb.RetireSkuRequest(sku="vase", warehouse=2)),
            ("SetStock", pb.SetStockRequest(sku="vase", warehouse=2, on_hand=1, reactivate=True)),
            ("PutWarehouse", pb.PutWarehouseRequest(warehouse=2, enabled=False)),
            ("PutWarehouse", pb.PutWarehouseRequest(warehouse=2, enabled=True)),
        ]
        for number, (method, request) in enumerate(commands):
            request.request_id = f"new-{number}"
            result = ledger.call(method, request)
            self.assertEqual(result.verdict, pb.OK, f"{method}: {result}")

    def at_the_end(self, cluster):
        old = self.clients.holdfast
        self.cause_new_events(cluster)
        stock = self.clients.stock("vase")
        self.assertEqual([stock[name] for name in ("on_hand", "reserved", "available")], [8, 2, 3])
        self.assertEqual(json.loads(old("order", "get", "paid", "-o", "json"))["order"]["state"], "ACTIVE")
        reads = {"stock history vase": "truck", "stock movements vase": "DEDUCT", "order history paid": "vase", "order list": "paid", "stock list": "vase"}
        for read, word in reads.items():
            for form in ("table", "json"):
                self.assertIn(word, old(*read.split(), "-o", form), read)
        for what in ("stock", "orders", "history"):
            self.assertIn("vase", old("export", what))
        old("order", "deduct", "paid")
        self.assertEqual(self.clients.stock("vase")["on_hand"], 6)
        self.clients.sell()
        events = self.clients.check_feeds(last_order=self.clients.orders[-1])
        kinds = {ledger_pb2.HistoryRow.Op.Name(event.change.op) for event in events}
        self.assertLessEqual(NEW_KINDS, kinds)
        self.assertEqual(sum(event.HasField("warehouse_change") for event in events), 2)


class AtVersion5(Upgrade, harness.TestCase):
    ledger_version = 5

    def do(self, line):
        run = holdfast(*line.split(), "-o", "json", endpoints=self.endpoints)
        self.assertEqual(run.returncode, 0, run)
        return [json.loads(row) for row in run.stdout.splitlines()]

    def lots(self):
        return {row.get("lot", ""): row["quantity"] for row in self.do("lot list milk")}

    def before_the_upgrade(self, cluster):
        self.endpoints = cluster.endpoints
        self.sales = []
        self.do("stock set milk 50 --lot bad=10 --lot good=30")
        self.do("order reserve pinned milk=2 --lot good --ttl 1h")
        self.do("lot block milk bad")

    def after_a_node(self):
        self.sales.append(f"milk-{len(self.sales)}")
        self.do(f"order sell {self.sales[-1]} milk=1")

    def after_the_raise(self):
        """Unassigned units leave first only from now on."""
        good = 30 - len(self.sales)
        self.assertEqual(self.lots(), {"bad": 10, "good": good, "": 10})
        self.do("order sell raised milk=1")
        self.do("order deduct pinned")
        self.assertEqual(self.lots(), {"bad": 10, "good": good - 2, "": 9})
        return ["milk"], [*self.sales, "pinned", "raised"]


class FromPreviousRelease(Upgrade, harness.TestCase):
    """Every feature of that release works while the cluster is mixed, and after a rollback."""

    def do(self, line, verdict=None):
        """The released command line and today's take turns, and so do the nodes that they call."""
        program, node = next(self.programs), next(self.nodes)
        command = [program, *line.split(), "-o", "json", "--timeout", "2m", "--endpoints", node.client_address]
        run = subprocess.run(command, env={}, capture_output=True, text=True, timeout=seconds(60), check=False)
        self.assertEqual(run.returncode, 0 if verdict is None else 1, run)
        rows = [json.loads(row) for row in run.stdout.splitlines()]
        if verdict is not None:
            self.assertEqual(rows[0]["verdict"], verdict, run)
        return rows

    def before_the_upgrade(self, cluster):
        self.cluster = cluster
        self.programs = itertools.cycle([released.holdfast(), harness.HOLDFAST])
        self.nodes = itertools.cycle(cluster.nodes)
        self.skus = []
        self.seen = set()  # whether today's release leads, and how many nodes run it
        self.do("settings reserve_failed_events=yes")
        self.begin_sku()

    def begin_sku(self):
        sku = f"milk-{len(self.skus)}"
        self.skus.append(sku)
        self.do(f"stock set {sku} 50 --lot bad=10 --lot good=40")
        self.do(f"lot block {sku} bad")
        self.do(f"quota put {sku} app --quantity 5 --cap")
        self.do(f"order reserve {sku}-held {sku}=3 --channel app --ttl 1h")
        self.do(f"order reserve {sku}-over {sku}=3 --channel app --request-id {sku}-over", "INSUFFICIENT_STOCK")
        self.do(f"order sell {sku}-large {sku}=38", "INSUFFICIENT_STOCK")
        self.do(f"order sell {sku}-recalled {sku}=1 --lot bad", "LOT_BLOCKED")

    def finish_sku(self):
        """Continues what was begun before the last node changed its release."""
        sku = self.skus[-1]
        self.do(f"order deduct {sku}-held")
        self.do(f"order sell {sku}-rest {sku}=2 --channel app")
        self.do(f"order sell {sku}-more {sku}=1 --channel app", "INSUFFICIENT_STOCK")
        self.do(f"quota put {sku} app --quantity 20 --cap")
        (retry,) = self.do(f"order reserve {sku}-over {sku}=3 --channel app --request-id {sku}-over", "INSUFFICIENT_STOCK")
        self.assertTrue(retry["replayed"])
        self.assertEqual({row["lot"]: row["quantity"] for row in self.do(f"lot list {sku}")}, {"bad": 10, "good": 35})

    def after_a_node(self):
        self.finish_sku()
        self.begin_sku()
        result = self.do("cluster verify")[-1]
        self.assertEqual((result["verdict"], result["nodes"]), ("EQUAL", 3))
        self.seen.add((self.cluster.leader().program is HOLDFASTD, sum(node.program is HOLDFASTD for node in self.cluster.nodes)))

    def after_the_raise(self):
        """The raise changes nothing here."""
        self.finish_sku()
        self.assertEqual({count for _, count in self.seen}, {0, 1, 2, 3})
        self.assertEqual({leads for leads, count in self.seen if count in (1, 2)}, {False, True}, "each release led a mixed cluster")
        return self.skus, [f"{sku}-{order}" for sku in self.skus for order in ("held", "rest")]


if __name__ == "__main__":
    harness.main()
