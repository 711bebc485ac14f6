#!/usr/bin/python3
"""The way from ledger version 7 to 8: its flags are accepted early, the calls that it changes are counted, and the raise loses nothing."""

import concurrent.futures
import itertools
import re
import threading
import uuid

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
import released
from harness import HOLDFASTD, holdfast, wait_until
from holdfast.v1 import ledger_pb2 as pb
from test_access import ask_http

from cluster import Client, get_stock, line

RULES = ("cancel_shipped", "reactivation", "new_level", "repeated_delivery", "recalled_lot")


class Shop:
    def __init__(self, case, addresses):
        self.case = case
        self.client = Client(addresses, attempt_timeout=10)
        case.addCleanup(self.client.close)

    def call(self, method, verdict=pb.OK, **fields):
        result = self.client.call(method, getattr(pb, f"{method}Request")(**{"request_id": uuid.uuid4().hex} | fields))
        self.case.assertEqual(result.verdict, verdict, (method, fields, result))
        return result

    def stock(self, sku, warehouse=1):
        return self.client.call("GetStock", get_stock(sku, warehouse)).stock

    def create_retired(self, sku):
        self.call("SetStock", sku=sku, on_hand=10)
        self.call("RetireSku", sku=sku)

    def deliver(self, sku, **fields):
        self.call("ShipTransfer", transfer_id=sku, lines=[line(sku, 5)], to_warehouse=1, from_outside=True, **fields)
        self.call("ReceiveTransfer", transfer_id=sku)


class Case(harness.TestCase):
    def run_cli(self, *words):
        run = holdfast(*words, endpoints=self.cluster.endpoints)
        self.assertEqual(run.returncode, 0, run)

    def raise_version(self):
        wait_until(
            lambda: holdfast("cluster", "upgrade", "--to", 8, endpoints=self.cluster.endpoints).returncode == 0,
            "the raise",
            60,
            0.1,
        )


class Counters(Case):
    def setUp(self):
        self.cluster = self.open_cluster(1, ledger_version=7)
        self.node = self.cluster.leader()
        self.shop = Shop(self, [self.cluster.endpoints])

    def counted(self):
        metrics = ask_http(self.node.client_address, "/metrics", None)[2]
        totals = dict(re.findall(r'^holdfast_ambiguous_commands_total\{rule="(\w+)"\} (\d+)$', metrics, re.MULTILINE))
        self.assertEqual(tuple(totals), RULES)
        return {rule: int(total) for rule, total in totals.items() if total != "0"}

    def provoke_each_rule(self, name, is_raised):
        shop, call = self.shop, self.shop.call

        def refusal(verdict):
            return verdict if is_raised else pb.OK

        call("SetStock", sku=f"{name}-shipped", on_hand=10)
        call("Reserve", order_id=name, lines=[line(f"{name}-shipped", 5)], confirm=True)
        call("Deduct", order_id=name)
        call("Cancel", refusal(pb.ORDER_CONFLICT), order_id=name, actor="webhook", request_id=f"{name}-cancel")
        shop.create_retired(f"{name}-synced")
        self.assertEqual(call("SetStock", sku=f"{name}-synced", on_hand=10).stock.retired, is_raised)
        shop.create_retired(f"{name}-moved")
        self.assertEqual(
            call("AdjustStock", sku=f"{name}-moved", warehouse=2, change=1, reason="R", force=True).stock.retired,
            is_raised,
        )
        shop.deliver(f"{name}-po")
        shop.deliver(f"{name}-po", reuse_id=True)
        call(
            "ShipTransfer",
            refusal(pb.ALREADY_EXISTS),
            transfer_id=f"{name}-po",
            lines=[line("X", 1)],
            to_warehouse=1,
            from_outside=True,
        )
        call("PutLot", sku=f"{name}-milk", lot="AB-123")
        call("BlockLot", sku=f"{name}-milk", lot="AB-123")
        call(
            "SetStock", refusal(pb.LOT_CONFLICT), sku=f"{name}-milk", on_hand=1, lots=[{"lot": "AB123", "quantity": 1}]
        )

    def test_each_rule_is_counted_until_the_raise_and_applies_after_it(self):
        self.provoke_each_rule("before", is_raised=False)
        self.assertTrue(self.shop.call("Cancel", order_id="before", request_id="before-cancel").replayed)
        self.assertEqual(self.counted(), dict.fromkeys(RULES, 1))
        logged = self.node.log_events("ambiguous command")
        subjects = ("before", "before-synced", "before-moved", "before-po", "before-milk")
        self.assertEqual([(each["rule"], each["subject"]) for each in logged], list(zip(RULES, subjects, strict=True)))
        self.assertEqual(
            [logged[0][key] for key in ("command", "actor", "request_id")], ["cancel", "webhook", "before-cancel"]
        )
        self.raise_version()
        self.provoke_each_rule("after", is_raised=True)
        self.assertEqual(self.counted(), dict.fromkeys(RULES, 1))

    def test_calls_that_keep_their_result_are_not_counted(self):
        shop, call = self.shop, self.shop.call
        call("SetStock", sku="A", on_hand=10)
        for order in ("cancelled", "returned"):
            call("DeductNow", order_id=order, lines=[line("A", 1)])
        call("Cancel", order_id="cancelled")
        call("RetireSku", sku="A")
        call("ReturnOrder", order_id="returned", all=True, destination=2)
        call("SetStock", sku="A", on_hand=7, import_id="feed", as_of=shop.stock("A", 2).updated_at)
        call("SetStock", pb.VERSION_MISMATCH, sku="A", on_hand=7, expected_version=99)
        self.assertFalse(call("SetStock", sku="A", warehouse=3, on_hand=1, reactivate=True).stock.retired)
        self.assertTrue(call("SetStock", sku="A", on_hand=1, reactivate=True).revived)
        self.assertEqual(self.counted(), {})

    def test_a_batch_is_counted_by_its_commands(self):
        for is_atomic in (False, True):
            skus = [f"{is_atomic}-{number}" for number in range(3)]
            for sku in skus:
                self.shop.create_retired(sku)
            sets = [
                {"sku": sku, "on_hand": 1, "reactivate": sku != skus[1], "request_id": "" if is_atomic else sku}
                for sku in skus
            ]
            batch = pb.ExecuteRequest(
                commands=[{"set_stock": each} for each in sets], atomic=is_atomic, request_id="r" if is_atomic else ""
            )
            self.assertEqual([result.revived for result in self.shop.client.call("Execute", batch).results], 3 * [True])
        self.assertEqual([each["subject"] for each in self.node.log_events("ambiguous command")], ["False-1", "True-1"])


class FromPreviousRelease(Case):
    def setUp(self):
        self.cluster = self.open_cluster(3, election_timeout_ms=1000, program=released.holdfastd())
        self.addresses = [node.client_address for node in self.cluster.nodes]

    def change_program(self, node, program):
        self.assertEqual(node.terminate(), 0)
        node.program = program
        node.start()
        self.cluster.wait_ready(60)
        self.cluster.wait_caught_up(node, 60)

    def upgrade_all(self):
        for node in self.cluster.nodes:
            self.change_program(node, HOLDFASTD)

    def test_flagged_calls_survive_a_rollback_and_the_raise(self):
        newer = self.cluster.followers()[0]
        self.change_program(newer, HOLDFASTD)
        self.run_cli("cluster", "transfer-leader", newer.id)
        self.assertIs(self.cluster.leader(), newer)
        shop = Shop(self, self.addresses)
        for sku in ("set", "flagged", "plain"):
            shop.create_retired(sku)
        flagged_set = {"sku": "set", "on_hand": 12, "request_id": "set"}
        self.assertTrue(shop.call("SetStock", **flagged_set, reactivate=True).revived)
        shop.deliver("po")
        shop.deliver("po", reuse_id=True)
        shop.call("ChangeSettings", largest_adjustment=20, larger_adjustments_wait=True)
        for sku in ("flagged", "plain"):
            shop.call("SetStock", pb.AWAITS_APPROVAL, sku=sku, on_hand=100, actor="tom", reactivate=sku == "flagged")
        self.cluster.check_sound()

        self.change_program(newer, released.holdfastd())
        self.cluster.check_sound()
        self.assertTrue(shop.call("SetStock", **flagged_set).replayed)
        with self.assertRaises(grpc.RpcError) as refused:
            shop.call("SetStock", **flagged_set, reactivate=True)
        self.assertEqual(refused.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)

        self.upgrade_all()
        self.raise_version()
        self.assertTrue(shop.call("SetStock", **flagged_set, reactivate=True).replayed)
        for number in (1, 2):
            self.assertEqual(shop.call("ApproveAdjustment", adjustment=number, actor="mia").stock.available, 100)
        self.assertEqual(shop.stock("po").on_hand, 10)
        self.cluster.check_sound()

    def test_a_flag_takes_effect_while_the_version_is_raised(self):
        self.upgrade_all()
        stop = threading.Event()
        self.addCleanup(stop.set)
        rounds = dict.fromkeys((f"sku-{number}" for number in range(8)), 0)

        def trade(sku, shop):
            shop.call("SetStock", sku=sku, on_hand=0)
            for units in itertools.count(5, 5):
                shop.deliver(sku, reuse_id=True)
                shop.call("RetireSku", sku=sku)
                self.assertEqual(shop.call("SetStock", sku=sku, on_hand=units, reactivate=True).stock.available, units)
                rounds[sku] += 1
                if stop.is_set():
                    return

        def wait_for_rounds():
            goal = max(rounds.values()) + 5
            wait_until(
                lambda: min(rounds.values()) >= goal or any(each.done() for each in traders), "the shops to trade", 60
            )

        with concurrent.futures.ThreadPoolExecutor(len(rounds)) as pool:
            traders = [pool.submit(trade, sku, Shop(self, self.addresses)) for sku in rounds]
            try:
                wait_for_rounds()
                self.raise_version()
                wait_for_rounds()
            finally:
                stop.set()
        for trader in traders:
            trader.result()
        self.cluster.check_sound()


if __name__ == "__main__":
    harness.main()
