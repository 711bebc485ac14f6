#!/usr/bin/python3
"""Closing a month in the console: the cut-off, the value at a period's end, and workbooks in LibreOffice."""

import csv
import datetime
import os

import test_files  # first: it finds the harness
from file_cases import text
from test_files import NewNode

import harness  # isort: skip
import libreoffice  # isort: skip
from libreoffice import FRAGILE_SKUS, Cell  # isort: skip

setUpModule = test_files.setUpModule  # noqa: N816
TODAY = datetime.date.today()  # noqa: DTZ011
LAST_MONTHS_END = TODAY.replace(day=1) - datetime.timedelta(days=1)


def noon(day):
    return datetime.datetime.combine(day, datetime.time(12)).astimezone().isoformat()


class Reports(NewNode):
    def inspect(self, name):
        if directory := os.environ.get("HOLDFAST_SCREENSHOTS"):
            self.page.tab.screenshot(path=f"{directory}/{name}.png")
        self.assertEqual(self.user.problems(), [], name)

    def download(self, kind):
        with self.page.tab.expect_download() as download:
            self.user.pick(kind, "Export")
        path = harness.WORK.new("download") / download.value.suggested_filename
        download.value.save_as(path)
        return path

    def calculate(self, *costs):
        path = harness.WORK.new("file") / "costs.csv"
        path.write_bytes(text("sku,unit_cost", *costs))
        self.user.choose_file("Choose a file", path)
        self.wait_until_read()
        self.user.press("Calculate")


class CutOff(Reports):
    def test_a_late_sale_counts_at_the_cut_off(self):
        days = [TODAY - datetime.timedelta(days=ago) for ago in range(21)]
        self.holdfast("stock", "set", "MUG", 50, "--as-of", noon(days[20]))
        self.holdfast("order", "sell", "o", "MUG=4", "--occurred-at", noon(days[10]))
        self.holdfast("order", "sell", "p", "POT=3", "--force")
        self.holdfast("transfer", "ship", "t", "MUG=6", "--to", 2)
        self.holdfast("transfer", "cancel", "t", "--lost")
        self.open_console()
        self.user.visit(f"#/reports/movements?days=custom&since={days[14]}&until={days[8]}&by=occurred", "Final:")
        self.user.sees("at most 5 days before it was booked")
        self.user.sees("Closing stock 0")
        self.user.select("cutoff", "No cut-off", "main")
        self.user.sees("Closing stock 46")
        self.assertNotIn("inal", self.page.text("main"))
        self.user.visit("#/reports/movements?days=7&by=occurred", "Not final until")
        for words in ("The cut-off moved in +50 and −4 units", "a shortfall of 3 units", "Lost in transit"):
            self.user.sees(words)
        self.inspect("movements")
        heads, mug, *_ = self.download("For programs").read_text().splitlines()
        self.assertTrue(heads.endswith(",reasons,not_for_import,late_added,late_removed,lost_in_transit"), heads)
        self.assertTrue(mug.endswith(",50,-4,6"), mug)
        self.user.press("Value", "main .tabs")
        self.calculate("MUG,2", "POT,10")
        self.user.sees("The total on hand is 80.00. It is not reduced by a shortfall of 3 units")


class InTransit(Reports):
    def compare(self, query, *options):
        """Returns the units in transit, after checking each row against the command's."""
        costs = harness.WORK.new("file") / "costs.csv"
        costs.write_bytes(text("sku,unit_cost", "MUG,2", "POT,10"))
        expected = [
            row for row in self.rows("report", "value", "--costs", costs, "-o", "json", *options) if row.get("sku")
        ]
        self.user.visit(f"#/reports/value?{query}", "Choose a file")
        self.calculate("MUG,2", "POT,10")
        self.user.sees("The total on hand is")
        shown = csv.DictReader(self.download("For programs").read_text("utf-8-sig").splitlines())
        parts = ("warehouse", "on_hand", "in_transit", "in_transit_value")
        rows = [
            sorted((row["sku"], *(float(row[part]) for part in parts)) for row in each) for each in (shown, expected)
        ]
        self.assertEqual(*rows)
        self.assertEqual("may be incomplete" in self.page.text("main"), bool(expected[0]["transit_incomplete"]))
        return sum(int(row["in_transit"]) for row in expected)

    def test_the_value_equals_that_of_the_command(self):
        days = [TODAY - datetime.timedelta(days=ago) for ago in range(10)]
        for sku in ("MUG", "POT"):
            self.holdfast("stock", "set", sku, 100, "--as-of", noon(days[9]))
        for name, line in (("open", "MUG=10"), ("late", "POT=7"), ("early", "POT=5"), ("lost", "MUG=3")):
            self.holdfast("transfer", "ship", name, line, "--to", 2, "--occurred-at", noon(days[4]))
        self.holdfast("transfer", "receive", "open", "MUG=4", "--occurred-at", noon(days[3]))
        self.holdfast("transfer", "receive", "late", "--to", 3)
        self.holdfast("transfer", "receive", "early", "--occurred-at", noon(days[3]))
        self.holdfast("transfer", "cancel", "lost", "--lost")
        self.holdfast("transfer", "ship", "order", "MUG=50", "--to", 1, "--from-outside")
        self.open_console()
        self.assertEqual(self.compare(""), 6)
        self.user.sees("With 6 units in transit, worth 12.00, it is 1,194.00.")
        self.inspect("in-transit")
        past = f"days=custom&until={days[2]}&by=occurred"
        options = ("--at", f"{days[2]}T23:59:59.999", "--by", "occurred")
        self.assertEqual(self.compare(f"{past}&cutoff=none", *options), 16)
        self.assertEqual(
            self.compare(f"{past}&cutoff=none&warehouse=2&sku=P", *options, "--warehouse", 2, "--sku-prefix", "P"), 7
        )
        self.assertEqual(self.compare(f"{past}&cutoff=5", *options, "--cut-off", "5d"), 16)
        self.holdfast("transfer", "ship", "late", "POT=1", "--to", 2, "--yes")
        self.holdfast("transfer", "receive", "late", "--yes")
        self.compare(f"{past}&cutoff=none", *options)
        self.user.sees("may be incomplete")


@libreoffice.required
class Workbooks(Reports):
    def setUp(self):
        super().setUp()
        rows = [f"{sku},{warehouse},{1000 * warehouse}" for sku in FRAGILE_SKUS for warehouse in (1, 2)]
        for warehouse, name in ((1, "North"), (2, "South")):
            self.holdfast("warehouse", "put", warehouse, "--name", name)
        self.holdfast("import", "-", "--as-of", noon(LAST_MONTHS_END), stdin=text("sku,warehouse,on_hand", *rows))
        self.holdfast("order", "sell", "o", "00123=5", "--warehouse", 2)
        self.open_console()

    def test_a_month_is_saved_with_its_value(self):
        month, skus = f"{LAST_MONTHS_END:%Y-%m}", {Cell("text", sku) for sku in FRAGILE_SKUS}
        self.user.visit("#/reports/movements?by=occurred", "Not final")
        paths = [self.download("Workbook")]
        self.user.select("cutoff", "No cut-off", "main")
        self.user.select("days", f"{LAST_MONTHS_END:%B %Y}", "main")
        self.user.select("warehouse", "South", "main")
        self.user.sees("Closing stock 14,000")
        self.assertEqual(self.download("As shown").name, f"movements-{month}-as-shown.csv")
        paths.append(self.download("Workbook"))
        self.user.press("Value", "main .tabs")
        self.calculate("00123,61.258666")
        self.user.sees("The total on hand is 122,517.33.")
        self.user.sees(f"As of {LAST_MONTHS_END} 23:59:59")
        self.user.press("Export")
        self.inspect("value")
        self.page.press("Escape")
        paths.append(self.download("Workbook"))
        self.user.select("days", "Now", "main")
        self.user.sees("The total on hand is 122,211.04")
        self.user.select("warehouse", "All warehouses", "main")
        self.holdfast("order", "sell", "out", *(f"{sku}=1000" for sku in FRAGILE_SKUS))
        for address, words in (("reports/rates", "00123"), ("changes", "00123")):
            self.user.visit(f"#/{address}", words)
            paths.append(self.download("Workbook"))

        recent, movements, value, rates, changes = books = libreoffice.read(*paths)
        self.assertEqual(
            [path.name for path in paths[1:3]], [f"movements-{month}.xlsx", f"stock-value-{LAST_MONTHS_END}.xlsx"]
        )
        for book in books:
            self.assertEqual({row["SKU"] for row in book.rows}, skus)
            self.assertNotIn("formula", book.kinds())
        self.assertEqual(recent.heads, movements.heads)
        self.assertEqual(recent.facts["Cut-off"].shown, "5 days")
        self.assertRegex(recent.notes[0], "^Not final until")
        facts = {
            "Period start": ("date", f"{month}-01 00:00:00"),
            "Time basis": ("text", "time of occurrence"),
            "Warehouses": ("text", "South"),
            "Total: Closing": ("number", "14000"),
        }
        self.assertEqual({label: movements.facts[label] for label in facts}, facts)
        self.assertEqual(value.facts["Total: Value"], ("number", "122,517.332"))
        self.assertEqual(value.facts["As of"], ("date", f"{LAST_MONTHS_END} 23:59:59"))
        self.assertRegex(" ".join(rates.rows[0]["Stock-out rate"]), r"^number \d+\.\d\d%$")
        self.assertEqual(changes.rows[0]["Time"].kind, "date")

    def test_an_edited_inventory_imports_only_the_edits(self):
        self.user.visit("#/stocks", "00123")
        path = self.download("Workbook")
        (book,) = libreoffice.read(path)
        libreoffice.edit((path, [(*book.place("=1+1", "On hand"), "7"), (*book.place("1E5", "Safety stock"), "2")]))
        self.holdfast("order", "sell", "p", "123=1")
        expected = self.levels() | {"=1+1": 7}
        self.user.visit("#/import", "Choose a file")
        self.upload(path.read_bytes())
        self.preview("Apply 2 changes")
        self.apply()
        self.assertEqual(self.levels(), expected)
        self.assertEqual({sku: units for sku, units in self.levels("safety_stock").items() if units}, {"1E5": 2})


class LargeTables(Reports):
    WRITE = """async (count) => {
      const {workbook} = await import('/console/workbook.js');
      const noise = () => crypto.getRandomValues(new Uint32Array(200)).join('');
      const rows = Array.from({length: count}, (_, i) => [`SKU-${i}`, count < 100000 ? noise() : i]);
      return workbook(['SKU', 'Other'], rows, []).then(({size}) => size, ({message}) => message);
    }"""

    def test_the_limits_of_the_route(self):
        self.open_console()
        self.assertGreater(self.page.tab.evaluate(self.WRITE, 100000), 500000)
        self.assertRegex(self.page.tab.evaluate(self.WRITE, 16000), "limit of 11 MiB.* CSV")


if __name__ == "__main__":
    harness.main()
