#!/usr/bin/python3
"""A cluster of the previous release at ledger version 4 is upgraded under load while work is open, and raised.

The open work is in released_stories.py. The clients of the previous release are used throughout.
"""

import json
import subprocess
import time
import uuid
from typing import Any

import harness  # isort: skip  (first: it finds grpcio and the stubs)
import grpc
import released
from harness import HOLDFASTD, holdfast, seconds
from holdfast.v1 import ledger_pb2 as pb
from load import Load
from released_clients import ReleasedClients
from released_stories import LIMIT, STORIES, Player
from test_released_upgrade import Upgrade

from cluster import Client, Node, get_stock, history_of, line, set_stock


def version_5_requests() -> list[tuple[str, Any]]:
    """Returns a request for each method, field and value that needs version 5.

    A node that ignored the new field would change the stock level "probe", its order or its import.
    """
    now = {"seconds": int(time.time())}
    one = [line("probe", 1)]
    observation = {"sku": "probe", "on_hand": 7, "as_of": now}
    requests = [
        pb.SetStockRequest(**observation, net_of_confirmed=True, orders_until=now),
        pb.SetStockRequest(**observation, net_of_backordered=True),
        pb.SetStockRequest(**observation, damaged=0),
        pb.SetStockRequest(**observation, inspection=1),
        pb.AdjustStockRequest(sku="probe", change=-1, reason="LOST", force=True),
        pb.UndoImportRequest(import_id="probe", dry_run=True),
        pb.CompleteImportRequest(import_id="probe", as_of=now),
        pb.TransferRequest(lines=one, to_warehouse=2, force=True),
        pb.TransferRequest(lines=one, to_warehouse=2, from_condition=pb.DAMAGED),
        pb.ShipTransferRequest(transfer_id="probe", lines=one, to_warehouse=2, force=True),
        pb.ShipTransferRequest(transfer_id="probe", lines=one, to_warehouse=2, from_condition=pb.DAMAGED),
        pb.ReserveRequest(order_id="probe-paid", lines=one, confirm=True, force=True),
        pb.DeductRequest(order_id="probe", force=True),
        pb.ReleaseRequest(order_id="probe", occurred_at=now),
        pb.DeductNowRequest(order_id="probe-sale", lines=one, force=True),
        pb.ReturnOrderRequest(order_id="probe", hold_again="probe-again", force=True),
        pb.ChangeSettingsRequest(keep_missing_marks=True),
        pb.ChangeSettingsRequest(larger_deliveries_wait=True),
        pb.SetUserRequest(user="probe", grants=[pb.Grant(role=pb.Grant.RECORD)]),
        pb.SetUserRequest(user="probe", grants=[pb.Grant(role=pb.Grant.SELL, channel="app")]),
        pb.ChangeSettingsRequest(unusual_units=5),
        pb.SetStockRequest(**observation, metadata="{}"),
        pb.PutQuotaRequest(sku="probe", channel="app", quantity=1),
        pb.RemoveQuotaRequest(sku="probe", channel="app"),
        pb.PutPoolRequest(pool="probe", warehouses=[1]),
        pb.RemovePoolRequest(pool="probe"),
        pb.PutWarehouseRequest(warehouse=1, position="1,1"),
        pb.ReserveRequest(order_id="probe-new", lines=one, channel="app"),
        pb.ReserveRequest(order_id="probe-new", lines=one, purchase_limits=[{"key": "k", "maximum": 1, "until": now}]),
        pb.DeductNowRequest(order_id="probe-new", lines=one, fill=pb.FILL_UNITS),
        pb.DeductNowRequest(order_id="probe-new", lines=one, pool="probe"),
        pb.DeductNowRequest(order_id="probe-new", lines=one, sources=[1], near="1,1"),
    ]
    for request in requests:
        request.request_id = uuid.uuid4().hex
    requests += [
        pb.ListQuotasRequest(),
        pb.ListPoolsRequest(),
        pb.SumStockRequest(skus=["probe"], pool="probe"),
        pb.CheckStockRequest(lines=one, channel="app"),
    ]
    return [(request.DESCRIPTOR.name.removesuffix("Request"), request) for request in requests]


def version_7_requests() -> list[tuple[str, Any]]:
    """Returns a request for each field of a command that needs version 7.

    The index is outdated, so only a node that ignored the field would change the stock level "probe".
    """
    return [
        ("SetStock", pb.SetStockRequest(sku="probe", on_hand=7, expected_last_index=0, request_id=uuid.uuid4().hex)),
        (
            "SetPolicy",
            pb.SetPolicyRequest(sku="probe", safety_stock=1, expected_last_index=0, request_id=uuid.uuid4().hex),
        ),
    ]


class AtVersion4(Upgrade, harness.TestCase):
    ledger_version = 4

    def start(self) -> None:
        self.cluster = self.open_released(3)
        self.ledger = Client([node.client_address for node in self.cluster.nodes], attempt_timeout=5)
        self.addCleanup(self.ledger.close)
        self.load = Load(self.cluster, clients=2)
        self.addCleanup(self.load.stop)
        self.call("SetStock", set_stock("probe", 10, import_id="probe", as_of={"seconds": int(time.time()) - 60}))
        self.old("order", "reserve", "probe", "probe=2", "--confirm")
        self.old("order", "deduct", "probe", "probe=1")
        self.old("settings", f"largest_adjustment={LIMIT}", "larger_adjustments_wait=yes")

    def call(self, method: str, request: Any, verdict: int = pb.OK) -> None:
        request.request_id = request.request_id or uuid.uuid4().hex
        result = self.ledger.call(method, request)
        self.assertEqual(result.verdict, verdict, f"{method}: {result}")

    def run_old(self, *words: object) -> subprocess.CompletedProcess[str]:
        command = [released.holdfast(), *words, "--endpoints", self.cluster.endpoints, "--timeout", "2m"]
        return subprocess.run(
            list(map(str, command)),
            env={"HOLDFAST_ACTOR": "erp"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=seconds(60),
            check=False,
        )

    def old(self, *words: object) -> str:
        done = self.run_old(*words)
        self.assertEqual(done.returncode, 0, done)
        return done.stdout

    def old_json(self, *words: object) -> list[Any]:
        return [json.loads(each) for each in self.old(*words, "-o", "json").splitlines()]

    def begin_stories(self, prefix: str) -> list[Player]:
        players = [Player(self, self.run_old, self.ledger, story, prefix) for story in STORIES]
        for player in players:
            player.begin()
        return players

    def finish_stories(self, players: list[Player]) -> None:
        for player in players:
            with self.subTest(player.sku):
                player.finish()
        self.assertEqual(self.old_json("stock", "waiting"), [])

    def change_program(self, node: Node, program: object) -> None:
        self.replace(self.cluster, node, program)
        self.load.wait_more(10, 60)

    def lead_with(self, node: Node) -> None:
        self.old("cluster", "transfer-leader", node.id)
        self.cluster.wait_settled()

    # ---- before the version is raised ----

    def check_new_requests_are_refused(self) -> None:
        """Every node refuses every new request, whichever release it and the leader run."""
        before = self.ledger.call("GetStock", get_stock("probe")).stock
        for node in self.cluster.nodes:
            client = Client([node.client_address], attempt_timeout=5)
            self.addCleanup(client.close)
            for method, request in version_5_requests() + version_7_requests():
                with self.subTest(str(request), node=node.id):
                    with self.assertRaises(grpc.RpcError) as refused:
                        client.call(method, request)
                    self.assertEqual(refused.exception.code(), grpc.StatusCode.FAILED_PRECONDITION)
                    self.assertIn("cluster upgrade", refused.exception.details())
        self.assertEqual(self.ledger.call("GetStock", get_stock("probe")).stock, before)
        self.assertEqual([status.ledger_version for status in self.cluster.statuses()], [4, 4, 4])

    def check_mixed(self) -> None:
        self.check_new_requests_are_refused()
        too_new = holdfast("cluster", "upgrade", "--to", released.LEDGER_VERSION + 1, endpoints=self.cluster.endpoints)
        self.assertNotEqual(too_new.returncode, 0)
        self.old("cluster", "verify")  # also compares the digests

    def upgrade_first_node(self) -> None:
        """Leaves one node of today's release, as the leader."""
        node = self.cluster.followers()[0]
        self.change_program(node, HOLDFASTD)
        self.check_mixed()
        self.lead_with(node)
        self.check_mixed()

    def upgrade_other_nodes(self) -> None:
        for node in self.cluster.nodes:
            if node.program is not HOLDFASTD:
                self.change_program(node, HOLDFASTD)
        self.check_new_requests_are_refused()

    # ---- the released command line meets version 5 ----

    def cause_version_5_results(self) -> None:
        earlier = {"seconds": int(time.time()) - 600}
        earliest = {"seconds": earlier["seconds"] - 600}
        self.call("SetUser", pb.SetUserRequest(user="till", grants=[pb.Grant(role=pb.Grant.RECORD, warehouse=2)]))
        self.call("ChangeSettings", pb.ChangeSettingsRequest(keep_missing_marks=True))
        self.call("SetStock", pb.SetStockRequest(sku="vase", on_hand=5, damaged=2, as_of=earlier, import_id="full"))
        self.call("CompleteImport", pb.CompleteImportRequest(import_id="full", sku_prefix="vase", as_of=earlier))
        self.call("SetStock", pb.SetStockRequest(sku="vase-gone", on_hand=9, as_of=earliest), pb.COUNT_STALE)
        repair = {"transfer_id": "repair", "lines": [line("vase", 2)], "to_warehouse": 2}
        self.call("ShipTransfer", pb.ShipTransferRequest(**repair, from_condition=pb.DAMAGED))
        self.call("DeductNow", pb.DeductNowRequest(order_id="offline", lines=[line("vase", 4)], force=True))

    def check_old_reads(self) -> None:
        stock = self.old_json("stock", "get", "vase")[0]["stock"]
        self.assertEqual((stock["on_hand"], stock["shortfall"]), (0, 1))
        rows = history_of(self.cluster.leader().stubs, "vase")
        self.assertTrue(any(row.forced for row in rows))
        self.assertEqual(
            [(row["op"], row["on_hand_after"]) for row in self.old_json("stock", "history", "vase")],
            [(pb.HistoryRow.Op.Name(row.op), row.on_hand_after) for row in rows],
        )
        (till,) = self.old_json("user", "list")
        self.assertEqual([(grant["role"], grant["warehouse"]) for grant in till["grants"]], [("RECORD", 2)])
        reads = {
            "stock history vase": "offline",
            "stock movements vase": "DEDUCT",
            "stock list": "vase-gone",
            "order history offline": "vase",
            "transfer list": "repair",
            "user list": "till",
            "settings": "keep_missing_marks",
            "report best-sellers --sku-prefix vase": "vase",
        }
        for read, word in reads.items():
            for form in ("table", "json"):
                self.assertIn(word, self.old(*read.split(), "-o", form), read)
        for what in ("stock", "history", "transfers"):
            self.assertIn("vase", self.old("export", what))

    def check_old_commands(self) -> None:
        self.old("transfer", "receive", "repair")
        self.assertEqual(self.old_json("stock", "get", "vase", "--warehouse", 2)[0]["stock"]["damaged"], 2)
        self.old("order", "return", "offline", "vase=4")
        self.assertEqual(self.old_json("stock", "get", "vase")[0]["stock"]["on_hand"], 3)
        self.assertTrue(self.old("user", "token", "add", "till").strip())

        # The observation of 10 minutes ago offsets this shipment, so cancelling it would create 500 units.
        self.old("transfer", "ship", "invented", "vase=500", "--to", 2, "--occurred-at", "1h")
        self.assertIn("AWAITS_APPROVAL", self.run_old("transfer", "cancel", "invented").stdout)
        self.assertIn("vase", self.old("stock", "waiting"))
        (pending,) = self.old_json("stock", "waiting")
        self.assertEqual((pending["sku"], pending["change"]), ("vase", 500))
        self.old("stock", "reject", pending["adjustment"], "--actor", "mia")
        self.assertEqual(self.old_json("stock", "get", "vase")[0]["stock"]["on_hand"], 3)

    def raise_and_finish(self, players: list[Player]) -> None:
        self.raise_version(self.cluster)
        for method, request in version_7_requests():
            self.call(method, request, pb.VERSION_MISMATCH)
        self.finish_stories(players)
        self.cause_version_5_results()
        self.check_old_reads()
        self.check_old_commands()
        self.old("cluster", "verify")
        self.load.stop()
        self.load.check(self)

    # ---- tests ----

    def test_open_work(self) -> None:
        self.start()
        players = self.begin_stories("old")
        self.upgrade_first_node()
        self.upgrade_other_nodes()
        self.raise_and_finish(players)

    def test_open_work_with_a_rollback_and_all_clients(self) -> None:
        """Both releases also begin the work together, and the old one reads what the new one has stored."""
        self.start()
        clients = ReleasedClients(self, self.cluster)
        clients.sell()
        players = self.begin_stories("old")
        self.upgrade_first_node()
        players += self.begin_stories("mixed")
        self.check_mixed()
        clients.sell()
        self.upgrade_other_nodes()
        for node in self.cluster.nodes:
            self.change_program(node, released.holdfastd())
        self.old("cluster", "verify")
        self.upgrade_other_nodes()
        self.raise_and_finish(players)
        clients.sell()
        events = clients.check_feeds(last_order=clients.orders[-1])
        self.assertTrue(any(event.change.forced for event in events))


if __name__ == "__main__":
    harness.main()
