#!/usr/bin/python3
"""Returns and cancellations that could be misread are refused from ledger version 7 on, by every route."""

import json
import time

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from holdfast.v1 import ledger_pb2 as pb
from test_access import ask_http
from time_travel import DAY, TravellingNode

from cluster import Client, get_stock, history_of, line, set_stock

LEDGER = "/holdfast.v1.Ledger/"


class Case(harness.TestCase):
    def connect(self, cluster):
        """Also sells 5 of 10 units of A to the order `o`."""
        self.cluster, self.node = cluster, cluster.leader()
        self.client = Client([cluster.endpoints])
        self.addCleanup(self.client.close)
        self.client.call("SetStock", set_stock("A", 10))
        self.assertEqual(self.call("DeductNow", order_id="o", lines=[line("A", 5)]).verdict, pb.OK)

    def call(self, method, **fields):
        return self.client.call(method, getattr(pb, f"{method}Request")(**fields))

    def stock(self, warehouse=1):
        return self.client.call("GetStock", get_stock("A", warehouse)).stock

    def run_cli(self, command, status=0):
        run = harness.holdfast(*command.split(), endpoints=self.cluster.endpoints)
        self.assertEqual(run.returncode, status, run)
        return run.stdout + run.stderr

    def assert_invalid(self, text, method, **fields):
        with self.assertRaises(grpc.RpcError) as refused:
            self.call(method, **fields)
        self.assertEqual(refused.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)
        self.assertIn(text, refused.exception.details())


class Version7(Case):
    def setUp(self):
        self.connect(self.open_cluster(1))

    def test_a_return_without_lines_needs_all(self):
        whole = {"order_id": "o", "request_id": "r"}
        self.assert_invalid("set `all`", "ReturnOrder", **whole)
        self.assert_invalid("set `all`", "ReturnOrder", hold_again="p", **whole)
        self.assert_invalid("both lines and `all`", "ReturnOrder", lines=[line("A", 1)], all=True, **whole)
        self.assert_invalid("set `all`", "Execute", commands=[{"return_order": whole}])
        member = {"return_order": {"order_id": "o"}}
        self.assert_invalid("set `all`", "Execute", commands=[member], atomic=True, request_id="r")
        for headers in ({}, {"Connect-Protocol-Version": "1"}):
            for more in ({}, {"lines": None}, {"lines": []}, {"all": False}, {"all": None}):
                body = json.dumps(whole | more).encode()
                status, _, text = ask_http(self.node.client_address, LEDGER + "ReturnOrder", None, body, headers)
                self.assertEqual(status, 400, (headers, more, text))
        self.assertIn("--all", self.run_cli("order return o", status=2))
        self.run_cli("order return o A=1 --all", status=2)
        self.assertEqual(self.stock().on_hand, 5)
        self.run_cli("order return o --all")
        self.assertEqual(self.stock().on_hand, 10)

    def test_final_needs_lines(self):
        self.run_cli("order reserve p A=4")
        self.assert_invalid("`final` but no lines", "Deduct", order_id="p", final=True)
        self.run_cli("order deduct p --final", status=2)
        self.run_cli("order deduct p A=1 --final")
        self.assertEqual((self.stock().on_hand, self.stock().reserved), (4, 0))

    def test_refusals_name_the_remedy(self):
        self.run_cli("order reserve p A=4 --confirm")
        self.run_cli("order deduct p A=1")
        self.assertRegex(self.run_cli("order cancel p", status=1), "ORDER_CONFLICT.*has shipped.*order release")
        for is_retry in (False, True):
            result = self.call("Cancel", order_id="p", request_id="cancel-p")
            self.assertEqual((result.replayed, "use Release" in result.message), (is_retry, True))
        self.run_cli("order cancel o")
        self.assertRegex(self.run_cli("order deduct o --force", status=1), "ORDER_RETURNED.*new order id")

    def test_a_receipt_reports_its_origin(self):
        for command in ("ship d A=1 --to 2 --from-outside", "receive d", "ship t A=1 --to 2", "receive t"):
            self.run_cli(f"transfer {command}")
        rows = [row for row in history_of(self.node.stubs, "A", 2) if row.HasField("from_outside")]
        self.assertEqual([(row.order_id, row.from_outside) for row in rows], [("d", True), ("t", False)])

    def test_a_retired_sku_stays_off_sale_until_it_is_reactivated(self):
        commands = [{"retire_sku": {"sku": "A"}}, {"return_order": {"order_id": "o", "all": True, "destination": 2}}]
        reply = self.call("Execute", commands=commands, atomic=True, request_id="r")
        self.assertEqual([result.verdict for result in reply.results], [pb.OK, pb.OK])
        self.assertEqual((self.stock(2).on_hand, self.stock(2).available, self.stock(2).retired), (5, 0, True))
        results = [self.client.call("SetStock", set_stock("A", 5, warehouse=2, reactivate=True)) for _ in range(2)]
        self.assertEqual([(each.revived, each.stock.available) for each in results], [(True, 5), (False, 5)])


class Version6(Case):
    def test_ambiguous_commands_work_until_the_raise(self):
        self.connect(self.open_cluster(1, ledger_version=6))
        for order in ("p", "q"):
            self.run_cli(f"order reserve {order} A=1")
        self.run_cli("order deduct p")
        self.run_cli("order return p --all")
        self.run_cli("order return o A=1")
        self.run_cli("order deduct q --final")
        self.assertEqual(self.call("ReturnOrder", order_id="o", request_id="r", actor="webhook").verdict, pb.OK)

        self.run_cli("cluster upgrade")
        self.assert_invalid("set `all`", "ReturnOrder", order_id="q", request_id="s")
        retry = self.call("ReturnOrder", order_id="o", request_id="r", all=True)
        self.assertEqual((retry.verdict, retry.replayed, self.stock().on_hand), (pb.OK, True, 9))


class Redelivery(Case):
    def refund(self, request_id, **fields):
        return self.call("ReturnOrder", order_id="o", lines=[line("A", 1)], request_id=request_id, **fields).verdict

    def refund_with_earlier_recipe(self, event, created):
        """The four steps that the manual taught before ledger version 7."""
        ids = (f"refund:{event}", f"late-refund:{event}")
        verdict = self.refund(ids[0], requested_at={"seconds": created}, resent=True)
        if verdict != pb.REQUEST_EXPIRED:
            return verdict
        if any(row.request_id in ids for row in history_of(self.node.stubs, "A")):
            return pb.OK
        return self.refund(ids[1])

    def test_a_return_restocks_once_after_3_and_after_60_days(self):
        traveller = TravellingNode(self, days_ago=60)
        self.connect(traveller.cluster)
        created = int(time.time()) - 60 * DAY
        batch = [{"return_order": {"order_id": "o", "lines": [line("A", 1)]}}]
        for days_ago in (60, 57, 0):
            if days_ago != 60:
                traveller.advance_to(days_ago)
            verdicts = [
                self.refund(f"refund:o:{'0123456789abcdef' * 2}"),  # resembles an id that the gateway derives
                self.refund_with_earlier_recipe("timely", created),
                self.refund_with_earlier_recipe("late", created - 2 * DAY),
                self.call("Execute", commands=batch, atomic=True, request_id="batch").results[0].verdict,
            ]
            self.assertEqual((verdicts, self.stock().on_hand), ([pb.OK] * 4, 9), days_ago)


if __name__ == "__main__":
    harness.main()
