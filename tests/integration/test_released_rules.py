#!/usr/bin/python3
"""The command line and the importer give the previous release's results on its nodes, and at its ledger version."""

import os
import pathlib
import re
import subprocess

import harness
import released
from holdfast.v1 import ledger_pb2
from import_case import REFUSED, USAGE, ImportCase
from read_relay import ReadRelay

DELIVERY = "transfer ship po A=5 --to 1 --from-outside"
UPGRADE_PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/operating/upgrade.md"


class NewNode(ImportCase):
    sends_flags = True

    def open(self):
        return self.open_cluster(1, ledger_version=released.LEDGER_VERSION)

    def setUp(self):
        self.endpoints = self.open().endpoints
        self.directory = harness.WORK.new("import")

    def do(self, *lines):
        for line in lines:
            self.holdfast(*line.split())

    def test_reactivation(self):
        self.do("stock set A 5", "stock retire A --all-warehouses")
        self.endpoints = (relay := ReadRelay(self, self.endpoints, "")).address
        self.do("stock set A 6 --reactivate")
        (sent,) = [request for method, request in relay.calls if method == "SetStock"]
        self.assertEqual(ledger_pb2.SetStockRequest.FromString(sent).reactivate, self.sends_flags)
        self.assertEqual(self.levels(), {"A": 6})
        self.holdfast("batch", self.write("stock retire A\nstock set A 7 --reactivate\n"))
        self.assertEqual(self.levels(), {"A": 7})

    def test_an_installment(self):
        self.do(DELIVERY, "transfer receive po")
        self.assertIn("add --yes", self.holdfast(*DELIVERY.split(), status=USAGE).stderr)
        self.do(f"{DELIVERY} --yes", "transfer receive po --yes")
        self.assertEqual(self.levels(), {"A": 10})

    def test_the_upgrade_page_lists_repeated_deliveries(self):
        def listed():
            sample = re.search(r"### Open deliveries.*?```sh\n(.*?)```", UPGRADE_PAGE.read_text(), re.S)[1]
            path = f"{harness.BUILD / 'cluster'}:{os.environ['PATH']}"
            environment = os.environ | {"PATH": path, "HOLDFAST_ENDPOINTS": self.endpoints}
            return subprocess.check_output(["sh", "-ec", sample], env=environment, text=True).split()

        new, cancelled, elsewhere = (DELIVERY.replace("po", name) for name in ("new", "cancelled", "elsewhere"))
        self.do(new, cancelled, "transfer cancel cancelled", cancelled)
        self.do(elsewhere, "transfer receive elsewhere", elsewhere.replace("--to 1", "--to 2"))
        self.do(DELIVERY, "transfer receive po", f"{DELIVERY} --yes")
        self.assertEqual(listed(), ["po"])
        self.do("transfer cancel po")
        self.assertEqual((listed(), self.levels()["A"]), ([], 10))

    def test_an_existing_lot_that_differs_from_a_recalled_one_in_zeros(self):
        self.do("stock set A 3 --lot 12", "lot put A 012 --expires none", "lot block A 12")
        self.do("stock adjust A +2 --reason RECEIVE --lot 012")
        self.assertEqual(self.levels("available"), {"A": 2})

    def test_an_import_says_that_it_reactivates(self):
        self.do("stock set A 5", "stock retire A")
        export = self.holdfast("export", "stock").stdout.replace("\nA,1,5,", "\nA,1,9,")
        self.assertIn("would put it on sale", self.load(export, "--overwrite", status=REFUSED))
        self.assertIn("would be reactivated", self.load("sku,on_hand\nA,8\n", "--overwrite", "--dry-run"))
        self.assertIn("is on sale again", self.assert_imports("sku,on_hand\nA,8\n", {"A": 8}, "--overwrite"))

    def test_an_export_is_loaded(self):
        self.do("stock set A 5", "stock set B 5", "order reserve o A=2", DELIVERY, "stock retire A")
        exports = [self.holdfast("export", kind).stdout for kind in ("stock", "transfers", "orders")]
        self.endpoints = self.open().endpoints
        for content in exports:
            self.load(content)
        stock = self.json_lines("stock", "get", "A")[0]["stock"]
        self.assertEqual((stock["retired"], stock["reserved"], stock["incoming"]), (True, 2, 5))
        self.assertEqual(self.levels(), {"B": 5})


class ReleasedNode(NewNode):
    """It refuses the new flags as unknown fields."""

    sends_flags = False

    def open(self):
        return self.open_cluster(1, program=released.holdfastd())


if __name__ == "__main__":
    harness.main()
