#!/usr/bin/python3
"""The files of file_cases.py through the command line, and the cases that need a ledger with a history."""

import csv
import io
import json
from collections.abc import Sequence
from pathlib import Path

import harness
from file_cases import CASES, Case, Result, variants
from import_case import DONE, REFUSED, USAGE, ImportCase, text_of
from test_mode import FULL


class ItemCase(ImportCase):
    def items(self) -> dict[str, tuple[str, str]]:
        """The name and barcode of each SKU."""
        rows = csv.DictReader(io.StringIO(self.holdfast("export", "items").stdout))
        return {row["sku"]: (row["item_name"], row["barcode"]) for row in rows}


class FileCase(ItemCase):
    """The base of the classes that get a test for each case."""

    def command(self, case: Case, path: Path) -> Sequence[object]:
        if case.kind == "count":
            return ("count", "submit", "c", "--counted-at", "now", "--file", path)
        if case.kind == "costs":
            return ("report", "value", "-o", "json", "--costs", path)
        return ("import", path)

    def prepare(self, case: Case) -> None:
        for warehouse, name in case.warehouses.items():
            self.holdfast("warehouse", "put", warehouse, "--name", name)
        if case.kind != "import":
            self.load("sku,on_hand\nMUG,50\nPOT,30\n00417,1\n")
        if case.kind == "count":
            self.holdfast("count", "open", "c")

    def state(self, case: Case) -> Result:
        if case.kind == "count":
            lines = self.json_lines("count", "show", "c")[1:]
            return {line["sku"]: line["counted"] for line in lines if line.get("counted")}
        return self.levels()

    def check(self, case: Case) -> None:
        self.prepare(case)
        command = [*self.command(case, self.write(case.content)), *case.options]
        if case.stop:
            before = self.state(case)
            messages = self.holdfast(*command, status=USAGE).stderr
            self.assertIn(case.stop, messages)
            self.assertEqual(self.state(case), before)
            if case.result is None:
                return
            self.assertIn(case.remedy[0], messages)
        run = self.holdfast(*command, *case.remedy, status=DONE)
        self.assertIn(case.note, run.stderr)
        if case.columns_read:
            listed = run.stderr.partition("columns read: ")[2].partition("\n")[0]
            self.assertCountEqual(listed.split(", "), case.columns_read, run.stderr)
        if case.kind == "costs":
            rows = (json.loads(line, parse_float=str) for line in run.stdout.splitlines())
            self.assertEqual({row["sku"]: row["unit_cost"] for row in rows if "unit_cost" in row}, case.result)
        else:
            self.assertEqual(self.state(case), case.result, run.stderr)
        if case.items is not None:
            self.assertEqual(self.items(), case.items)


class Files(FileCase):
    """The cases themselves."""


class Variants(FileCase):
    """The cases in other forms, only in the full test run."""


def add_test(owner: type[FileCase], case: Case) -> None:
    """Adds the test method for a case."""
    setattr(owner, "test_" + case.name.replace("-", "_"), lambda self: self.check(case))


for each in CASES:
    add_test(Files, each)
    for variant in variants(each) if FULL else ():
        add_test(Variants, variant)


class History(ItemCase):
    def test_an_empty_cell_keeps_a_barcode(self) -> None:
        self.holdfast("item", "put", "MUG", "--barcode", "2001")
        self.load("sku,item_name,barcode,log_index\nMUG,Mug,,\n", "--overwrite")
        self.assertEqual(self.items(), {"MUG": ("Mug", "2001")})

    def test_a_stock_list_changes_a_name_only_with_overwrite(self) -> None:
        self.holdfast("item", "put", "MUG", "--name", "Blue mug")
        self.holdfast("item", "put", "POT", "--name", "Pot")
        stock = "sku,name,ean,qty\nMUG,Mug,,12\nPOT,Pot,2002,5\n"
        self.assertIn("of 1 SKU would be set", self.load(stock, "--dry-run"))
        self.assertEqual(self.items(), {"MUG": ("Blue mug", ""), "POT": ("Pot", "")})
        self.assertIn("line 2: the item already exists", self.assert_imports(stock, {"MUG": 12, "POT": 5}))
        self.assertEqual(self.items(), {"MUG": ("Blue mug", ""), "POT": ("Pot", "2002")})
        self.load(stock, "--overwrite")
        self.assertEqual(self.items()["MUG"], ("Mug", ""))
        self.load("sku,name\nMUG,Cup\n", status=REFUSED)

    def test_orders_are_not_stock(self) -> None:
        self.load("sku,on_hand\nMUG,12\n")
        self.assert_imports("order_id,sku,quantity\nA1,MUG,2\n", {})
        self.assert_imports("订单号,货号,数量,订单状态\nA2,MUG,3,待付款\nA3,MUG,4,已取消\n", {})
        self.assertEqual(self.levels("reserved"), {"MUG": 5})

    def test_held_units_are_added_once(self) -> None:
        holds = self.directory / "holds.csv"
        holds.write_text("order,sku,quantity\nA,MUG,4\n")
        feed = "sku,lot,available\nMUG,L1,5\nMUG,L2,3\n"
        self.assert_imports(feed, {"MUG": 12}, "--as-of", "now", "--held", holds, "--sum-duplicates")

    def test_marks_are_summed(self) -> None:
        self.assert_imports("sku,qty,damaged\nMUG,5,1\nMUG,3,\nMUG,4,2\n", {"MUG": 12}, "--sum-duplicates")
        self.assertEqual(self.levels("damaged"), {"MUG": 3})

    def test_a_skipped_row_is_not_missing(self) -> None:
        self.load("sku,on_hand\nMUG,12\nPOT,5\n")
        complete = ("--as-of", "now", "--complete", "--force")
        self.assert_imports("sku,qty\nMUG,11\nPOT,4\n", {"MUG": 11}, "--skip-rows", "POT", *complete)
        self.assertIn(
            "has no readable SKU", self.load("sku,qty\nMUG,9\n,4\n", "--skip-no-sku", *complete, status=REFUSED)
        )
        self.assertEqual(self.levels(), {"MUG": 9, "POT": 5})

    def test_exports_are_read_back(self) -> None:
        levels = {"1.0": 1, "NULL": 2, "Total": 3, "合计": 6, "nan": 12}
        self.load(text_of(levels), "--exact-ids")
        for options in ((), ("--json",)):
            self.assert_imports(self.holdfast("export", "stock", *options).stdout, levels)

    def test_chinese_times(self) -> None:
        for time in (
            "2020年1月26日 20:15",
            "2020年01月26日20时15分",
            "2020年1月26日 下午8：15：00",
            "2020/1/26 下午 8点15分00秒",
            "2020.01.26 20:15",
            "202001262015",
            "20200126201500",
        ):
            messages = self.load(f"order,sku,quantity,until\nA,MUG,1,{time}\n", "--zone", "UTC")
            self.assertIn("expired at 2020-01-26 20:15", messages, time)
        for time in ("2020年1月26日", "2020年2月30日 08:15", "20201326081500", "2020年1月26日 下午15:15"):
            self.assert_stops(f"order,sku,quantity,until\nA,MUG,1,{time}\n", "is not a valid time")


if __name__ == "__main__":
    harness.main()
