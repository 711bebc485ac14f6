#!/usr/bin/python3
"""The clients of release 5a1dc35, which knows no lots, keep working on SKUs that have lots."""

import json
import subprocess

import harness  # first: it finds grpcio and the stubs
import released

# isort: split
from holdfast.v1 import ledger_pb2 as api
from released_clients import ReleasedClients
from test_lots import day, lots, units
from test_scopes import User

PYTHON_REFUSAL = """
import sys, holdfast
result = holdfast.Client(sys.argv[1]).deduct(order_id=sys.argv[2])
print(result.verdict, result.message)
"""
READS = (
    "stock list",
    "stock history",
    "stock history mug -o json",
    "stock movements",
    "order get till",
    "export history",
    "export stock",
)


class ReleasedLots(harness.TestCase):
    def setUp(self):
        super().setUp()
        self.cluster = self.open_cluster(1)
        self.clients = ReleasedClients(self, self.cluster, released.THIRD)
        self.call = User(self.cluster.leader().stubs)
        for sku in ("mug", "plate"):
            self.send("PutLot", sku=sku, lot="bad", expires=day(10))
            self.send("SetStock", sku=sku, on_hand=40, lots=lots(bad=20, good=20))

    def send(self, method, **fields):
        result = self.call(method, **fields)
        self.assertEqual(result.verdict, api.OK, result)

    def mugs(self):
        return units(self.call("ListLotStock", sku="mug").rows)

    def holdfast(self, line):
        command = [self.clients.release.holdfast, *line.split(), "--endpoints", self.cluster.endpoints]
        return subprocess.run(command, capture_output=True, text=True, timeout=harness.seconds(60), check=False)

    def test_sales_feeds_and_reads_during_a_recall(self):
        self.clients.sell()
        self.send("BlockLot", sku="mug", lot="bad")
        self.send("DeductNow", order_id="till", lines=[{"sku": "mug", "quantity": 1}], lots=lots(bad=1), force=True)
        self.clients.holdfast("stock", "set", "mug", 37)
        self.clients.sell()
        self.assertEqual(self.mugs(), {"bad": 16, "good": 17}, "of the surplus of 2, the forced sale's unit is blocked")
        stock = self.clients.stock("mug")
        self.assertEqual((stock["on_hand"], stock["available"]), (33, 17))
        ops = {event.change.op for event in self.clients.check_feeds(self.clients.orders[-1])}
        self.assertLessEqual({api.HistoryRow.LOT, api.HistoryRow.BLOCKED_SALE}, ops)
        for line in READS:
            self.assertIn("mug", self.clients.holdfast(*line.split()), line)
        self.clients.holdfast("order", "cancel", "till")
        self.assertEqual(self.mugs(), {"bad": 17, "good": 17})
        self.cluster.check_sound()

    def test_new_verdicts_are_refusals(self):
        refused = self.holdfast("order sell too-many mug=99").returncode
        self.assertNotEqual(refused, 0)
        self.send("Reserve", order_id="pinned", lines=[{"sku": "mug", "quantity": 1}], lots=lots(bad=1))
        self.send("BlockLot", sku="mug", lot="bad")
        self.send("SetPolicy", sku="plate", lots_required=True)
        self.clients.holdfast("order", "reserve", "unnamed", "plate=1")
        for order, verdict, words in (
            ("pinned", api.LOT_BLOCKED, "recalled"),
            ("unnamed", api.LOT_REQUIRED, "lots_required"),
        ):
            table, as_json = (self.holdfast(f"order deduct {order} {options}") for options in ("", "-o json"))
            self.assertEqual((table.returncode, as_json.returncode), (refused, refused), table)
            self.assertIn(words, table.stdout + table.stderr)
            self.assertIn(words, json.loads(as_json.stdout)["message"])
            printed = self.clients.run(*self.clients.python, PYTHON_REFUSAL, self.cluster.endpoints, order)
            self.assertRegex(printed, f"^{verdict} .*{words}")
            self.clients.holdfast("order", "release", order)
        self.assertEqual(self.mugs(), {"bad": 20, "good": 20})


if __name__ == "__main__":
    harness.main()
