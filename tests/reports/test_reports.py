#!/usr/bin/python3
"""GetReport equals an independent calculation.

usage: test_reports.py DRIVER [ORDERS.csv.gz]

Without a file, the orders are made up. The file has the columns time, invoice, stock_code and quantity; the numbers in
docs/guides/reports.md come from the UCI Online Retail data set in that form.
"""

import csv
import datetime
import gzip
import itertools
import math
import random
import sys
import unittest

sys.dont_write_bytecode = True

from expected import Books, accuracy, weekly_demand  # noqa: E402
from shop import DAY, MINUTE, WEEK, Ledger, Shop  # noqa: E402

DRIVER = sys.argv[1]
ORDERS = sys.argv[2] if len(sys.argv) > 2 else None
START = 1_700_000_000_000


def weeks_of_supply(row):
    forecast = row["reorder"]["weeklyForecast"]
    return row["sellable"] / forecast if forecast else math.inf if row["sellable"] else 0


RANKS = {
    "BEST_SELLERS": lambda row: row["netSold"],
    "OVERVIEW": lambda row: row["netSold"],
    "TURNOVER": lambda row: row["turnover"],
    "ABC": lambda row: row["netSold"],
    "RATES": lambda row: row["stockOutRate"],
    "REORDER": lambda row: -weeks_of_supply(row),
    "ACCURACY": lambda row: row["accuracy"]["lines"] - row["accuracy"]["exactLines"],
}


def made_up_lines():
    """A few SKUs sell daily and most of them rarely, in more stock levels than the ledger reads in one batch."""
    source = random.Random(1)
    time = START
    for _ in range(9000):
        time += source.choice((0, MINUTE, 70 * MINUTE))
        sku = f"S{int(900 * source.random() ** 3)}"
        yield time, sku, source.choice((1, 1, 2, 3)), source.randint(1, 30) * (-1 if source.random() < 0.06 else 1)


def real_lines():
    with gzip.open(ORDERS, "rt") as file:
        for row in csv.DictReader(file):
            time = datetime.datetime.fromisoformat(row["time"]).replace(tzinfo=datetime.UTC)
            if int(row["quantity"]) > 0 or row["invoice"].startswith("C"):
                yield int(time.timestamp()) * 1000, row["stock_code"].replace(" ", "_"), 1, int(row["quantity"])


def timestamp(ms):
    return (datetime.datetime.fromtimestamp(0, datetime.UTC) + datetime.timedelta(milliseconds=ms)).isoformat()


def time_of(text):
    return round(datetime.datetime.fromisoformat(text).timestamp() * 1000)


def key_of(row):
    return row["sku"] or row["countId"], row["warehouse"]


class Case(unittest.TestCase):
    def assert_figures(self, found, expected, where):
        for name, value in expected.items():
            if isinstance(value, dict):
                self.assert_figures(found[name], value, where)
            elif isinstance(value, float):
                self.assertTrue(
                    math.isclose(found[name], value, rel_tol=1e-9, abs_tol=1e-9), (where, name, found[name], value)
                )
            else:
                self.assertEqual(found.get(name), value, (where, name))

    def check(self, kind, expected, **request):
        """Compares all pages with the expected rows, and returns the last page."""
        rows, token = [], ""
        request = {"kind": f"REPORT_KIND_{kind}", "maxRows": len(expected) // 3 + 1} | request
        while True:
            page = self.ledger.report(**request, pageToken=token)
            self.assertNotIn("error", page)
            rows += page["rows"]
            if not (token := page["nextPageToken"]):
                break
        self.assertEqual(page["rowCount"], len(expected))
        self.assertEqual(sorted(map(key_of, rows)), sorted(expected))
        sign = 1 if request.get("ascending") else -1
        self.assertEqual(rows, sorted(rows, key=lambda row: (sign * RANKS[kind](row), key_of(row))))
        for row in rows:
            self.assert_figures(row, expected[key_of(row)], (kind, key_of(row)))
        return page

    def check_all(self, since, until, warehouse=0, prefix=""):
        books = Books(self.shop, since, until, warehouse, prefix)
        request = {"since": timestamp(since), "until": timestamp(until), "warehouse": warehouse, "skuPrefix": prefix}
        self.assertGreater(len(books.best_sellers()), 0)
        page = self.check("OVERVIEW", books.best_sellers(), **request)
        self.assert_figures(page["totals"], books.totals, "totals")
        for number, (found, expected) in enumerate(zip(page["days"], books.days(), strict=True)):
            self.assert_figures(found, expected, number)
            self.assertEqual(time_of(found["since"]), since + number * DAY)
        low_stock = books.low_stock()
        self.assertEqual(list(map(key_of, page["lowStock"])), list(low_stock))
        for row in page["lowStock"]:
            self.assert_figures(row, low_stock[key_of(row)], "low stock")
        self.check("BEST_SELLERS", books.best_sellers(), **request)
        self.check("TURNOVER", books.turnover(), ascending=True, **request)
        self.check("RATES", books.rates(), **request)
        # Nothing was booked late, so the time of occurrence gives the same figures.
        self.check("TURNOVER", books.turnover(), byOccurred=True, **request)
        self.check("RATES", books.rates(), byOccurred=True, **request)
        self.check("REORDER", books.reorder(), **request)
        classes = books.abc()
        for found in self.check("ABC", classes, **request)["classes"]:
            rows = {key: row for key, row in classes.items() if row["abcClass"] == found["abcClass"]}
            self.assertEqual(
                (found["skus"], found["netSold"]), (len(rows), sum(max(0, row["netSold"]) for row in rows.values()))
            )
            self.assert_figures(
                self.check("ABC", rows, abcClass=found["abcClass"], **request)["totals"], books.totals, "a class"
            )
        page = self.check("ACCURACY", books.accuracy(), **request)
        self.assert_figures(
            page["totals"]["accuracy"], accuracy(list(itertools.chain(*books.counts.values()))), "totals"
        )


class Trading(Case):
    @classmethod
    def setUpClass(cls):
        cls.ledger = Ledger(DRIVER)
        cls.addClassCleanup(cls.ledger.close)
        cls.shop = Shop(cls.ledger, seed=1)
        cls.shop.trade(real_lines() if ORDERS else made_up_lines())
        cls.end = cls.shop.now + 1

    def test_the_shop_has_something_of_everything(self):
        books = Books(self.shop, self.end - 60 * DAY, self.end)
        self.assertGreater(len(books.levels), 1024)
        self.assertGreater(len(books.counts), 3)
        self.assertEqual([name for name, value in books.totals.items() if not value], [])

    def test_all_time(self):
        self.check_all(self.end - 400 * DAY, self.end)

    def test_a_short_period_in_the_past(self):
        self.check_all(self.end - 50 * DAY - 7, self.end - 33 * DAY)

    def test_a_period_that_begins_and_ends_with_sales(self):
        times = sorted(
            time for level in self.shop.levels.values() for time, figure, _ in level.events if figure == "sold"
        )
        self.check_all(times[-500], times[-100])

    def test_one_warehouse_and_a_prefix(self):
        self.check_all(self.end - 60 * DAY, self.end, warehouse=1, prefix="2" if ORDERS else "S1")

    def test_default_periods(self):
        self.check(
            "BEST_SELLERS",
            Books(self.shop, self.end - 30 * DAY, self.end).best_sellers(),
            until=timestamp(self.end + DAY),
        )
        books = Books(self.shop, self.end - 26 * WEEK, self.end)
        errors = self.check("REORDER", books.reorder())["totals"]["reorder"]
        demands = [
            weekly_demand(level, books.since, books.until) for level in books.levels.values() if not level.retired
        ]
        weeks = [demand for demand, history in demands if history >= 2 * WEEK]
        weekly = sum(sum(demand[1:][-8:]) / len(demand[1:][-8:]) for demand in weeks if len(demand) > 1)
        print(
            f"{self.shop.orders} orders; left out: {dict(self.shop.skipped)}. Error in the last eight weeks, as a share of the demand:",
            f"{errors['forecastError'] / weekly:.1%} for the forecast, {errors['lastWeekError'] / weekly:.1%} for the same as last week",
        )

    def test_reorder_options(self):
        expected = Books(self.shop, self.end - 26 * WEEK, self.end).reorder(
            lead_weeks=3, service_level=0.99, keep_safety_stock=True
        )
        self.check("REORDER", expected, leadTime=f"{3 * WEEK // 1000}s", serviceLevel=0.99, keepSafetyStock=True)

    def test_counts_are_retained_for_90_days(self):
        self.assertNotIn("incompleteUntil", self.ledger.report(kind="REPORT_KIND_ACCURACY"))
        page = self.ledger.report(kind="REPORT_KIND_ACCURACY", since=timestamp(self.end - 100 * DAY))
        self.assertEqual(time_of(page["incompleteUntil"]), self.shop.now - 90 * DAY)

    def test_invalid_requests(self):
        token = self.ledger.report(kind="REPORT_KIND_ABC", maxRows=1)["nextPageToken"]
        for kind, fields, message in [
            ("UNSPECIFIED", {}, "kind is required"),
            ("ABC", {"maxRows": 5001}, "max_rows"),
            ("ABC", {"abcClass": "D"}, "abc_class"),
            ("RATES", {"abcClass": "A"}, "abc_class"),
            ("RATES", {"leadTime": "5s"}, "only to the reorder report"),
            ("REORDER", {"leadTime": "0s"}, "lead_time"),
            ("REORDER", {"serviceLevel": 95}, "service_level"),
            ("REORDER", {"serviceLevel": "NaN"}, "service_level"),
            ("RATES", {"since": timestamp(self.end)}, "period is empty"),
            ("RATES", {"since": timestamp(self.end - 3661 * DAY)}, "longer than 3660 days"),
            ("RATES", {"until": timestamp(0)}, "after 1970"),
            ("RATES", {"pageToken": token}, "invalid page token"),
            ("ABC", {"pageToken": token, "ascending": True}, "invalid page token"),
            ("ABC", {"pageToken": token, "byOccurred": True}, "invalid page token"),
            ("ABC", {"pageToken": token[:-2]}, "invalid page token"),
        ]:
            with self.subTest(fields):
                self.assertIn(message, self.ledger.report(kind=f"REPORT_KIND_{kind}", **fields)["error"])


class SmallShops(Case):
    def open(self, *arguments):
        self.ledger = Ledger(DRIVER, *arguments)
        self.addCleanup(self.ledger.close)
        self.shop = Shop(self.ledger, seed=2)
        self.shop.advance(START)

    def test_history_of_ledger_version_3(self):
        self.open("released")
        self.shop.trade(itertools.islice(made_up_lines(), 1500))
        self.check_all(START + 3 * DAY, self.shop.now - DAY)

    def test_a_period_beyond_the_retained_history(self):
        self.open()
        self.ledger.send("settings history_retention=10d")
        self.shop.trade(itertools.islice(made_up_lines(), 1500))
        self.assertNotIn(
            "incompleteUntil", self.ledger.report(kind="REPORT_KIND_TURNOVER", since=timestamp(self.shop.now - 9 * DAY))
        )
        purged = time_of(self.ledger.report(kind="REPORT_KIND_TURNOVER")["incompleteUntil"])
        self.assertLess(START, purged)
        self.check("TURNOVER", Books(self.shop, purged + 1, self.shop.now + 1).turnover())

    def test_a_sale_between_pages_loses_no_row(self):
        self.open()
        for sku, units in (("A", 3), ("B", 2)):
            self.ledger.send(f"set {sku} 100")
            self.ledger.send(f"sell {sku} {sku}={units}")
        pages = {
            kind: self.ledger.report(kind=kind, maxRows=1)
            for kind in ("REPORT_KIND_BEST_SELLERS", "REPORT_KIND_REORDER")
        }
        self.shop.advance(START + 1)
        self.ledger.send("sell late B=98")
        for kind, first in pages.items():
            second = self.ledger.report(kind=kind, pageToken=first["nextPageToken"])
            self.assertEqual(
                [(row["sku"], row["sold"]) for row in first["rows"] + second["rows"]], [("A", 3), ("B", 2)]
            )

    def test_a_disabled_warehouse_has_nothing_available_but_is_not_sold_out(self):
        self.open()
        for step in ("set A@2 5", "item A name=Apple", "put 2 off"):
            self.ledger.send(step)
        [row] = self.ledger.report(kind="REPORT_KIND_ABC")["rows"]
        self.assert_figures(
            row, {"name": "Apple", "available": 0, "soldOutLevels": 0, "onHand": 5, "abcClass": "C"}, "A"
        )


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
