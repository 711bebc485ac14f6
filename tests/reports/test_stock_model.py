#!/usr/bin/python3
"""Reports follow the stock model: late movements, stock-outs, backorders, returns, marks and transfers.

usage: test_stock_model.py DRIVER
"""

import datetime
import random
import sys
import unittest
from typing import Any

sys.dont_write_bytecode = True

from shop import DAY, MINUTE, Ledger  # noqa: E402

DRIVER = sys.argv[1]
HOUR = 60 * MINUTE
NOW = 1_700_000_000_000
Json = dict[str, Any]


def timestamp(ms: int) -> str:
    return (datetime.datetime.fromtimestamp(0, datetime.UTC) + datetime.timedelta(milliseconds=ms)).isoformat()


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.ledger = self.open_ledger()
        self.orders = 0

    def open_ledger(self) -> Ledger:
        ledger = Ledger(DRIVER)
        self.addCleanup(ledger.close)
        return ledger

    def book(self, days_ago: float, *steps: str) -> None:
        self.ledger.send(f"at {NOW - round(days_ago * DAY)}")
        for step in steps:
            self.ledger.send(step)

    def sell_daily(self, first: int, days: int, line: str = "A=10") -> None:
        """Sells at the middle of each day, beginning `first` days ago."""
        for day in range(days):
            self.orders += 1
            self.book(first - day - 0.5, f"sell o{self.orders} {line}")

    def report(self, kind: str, **request: object) -> Json:
        self.book(0)
        reply: Json = self.ledger.report(kind=f"REPORT_KIND_{kind}", **request)
        self.assertNotIn("error", reply)
        return reply

    def row(self, kind: str, **request: object) -> Json:
        rows: list[Json] = self.report(kind, **request)["rows"]
        self.assertEqual(len(rows), 1)
        return rows[0]

    def advice(self, *names: str, **request: object) -> list[float]:
        advice = self.row("REORDER", **request)["reorder"]
        return [advice[name] for name in names]


class Incoming(Case):
    """70 units sell in a week, and 10 are left. The reorder point is 70 + 14, so 144 are needed."""

    def setUp(self) -> None:
        super().setUp()
        self.book(56, "set A 570")
        self.sell_daily(56, 56)

    def test_case_33_a_delivery_after_the_lead_time_does_not_reduce_the_order(self) -> None:
        self.assertEqual(self.advice("weeklyForecast", "orderQuantity"), [70, 144])
        self.book(0, "ship t A=500 to=1 outside expected=180d")
        self.assertEqual(self.advice("orderQuantity", "incomingDue"), [144, 0])
        self.assertEqual(self.advice("incomingDue", leadTime=f"{180 * 86400}s"), [500])

    def test_due_and_overdue_deliveries_count_but_undated_ones_do_not(self) -> None:
        self.book(0.25, "ship overdue A=1 to=1 outside expected=1h")
        self.book(0, "ship due A=30 to=1 outside expected=7d", "ship undated A=8 to=1 outside", "receive due A=10")
        self.assertEqual(self.advice("orderQuantity", "incomingDue"), [144 - 31, 21])

    def test_unsellable_units_in_transit_do_not_count(self) -> None:
        self.book(0, "set A@2 50", "mark A@2 20 as=damaged", "mark A@2 10 as=inspection")
        self.book(0, "ship d A@2=20 to=1 from=damaged", "ship i A@2=10 to=1 from=inspection")
        self.book(0, "ship good A@2=4 to=1 expected=1d", "ship other A@2=7 to=3 expected=1d")
        self.assertEqual(self.advice("orderQuantity", "incomingDue"), [140, 4])

    def test_deliveries_are_found_with_a_prefix_and_a_warehouse(self) -> None:
        self.book(0, "ship t 0=1 A=2 AB=4 B=8 to=1 outside expected=1d", "ship u A=16 to=2 outside expected=1d")
        totals = self.report("REORDER", skuPrefix="A", warehouse=1)["totals"]
        self.assertEqual(totals["reorder"]["incomingDue"], 6)

    def test_a_shortfall_is_ordered_too(self) -> None:
        self.book(0, "adjust A -13 force")
        self.assertEqual(self.advice("orderQuantity"), [144 + 13])


class Demand(Case):
    def test_case_34_time_without_stock_is_left_out(self) -> None:
        self.book(56, "set A 140")
        self.sell_daily(56, 14)
        self.assertEqual(self.advice("weeklyForecast", "orderQuantity"), [70, 154])

    def test_time_in_which_the_units_cannot_be_sold_is_left_out(self) -> None:
        blocks = {"A": "mark A 60 as=inspection", "B": "policy B safety=60", "C": "reserve big C=60 confirm"}
        self.book(56, *(f"set {sku} 200" for sku in blocks))
        self.sell_daily(56, 14, "A=10 B=10 C=10")
        self.book(42.25, *blocks.values())
        self.assertEqual([row["reorder"]["weeklyForecast"] for row in self.report("REORDER")["rows"]], [70] * 3)

    def test_time_with_stock_but_without_sales_counts(self) -> None:
        self.book(28, "set A 141")
        self.sell_daily(28, 14)
        self.assertAlmostEqual(self.advice("weeklyForecast")[0], 70 * 0.7**2)

    def test_a_stock_level_that_sold_out_in_its_first_hour_is_reordered(self) -> None:
        self.book(20.1, "set A 100")
        self.book(20.08, "sell o A=100")
        self.assertEqual(self.advice("weeklyForecast"), [100])

    def test_case_35_paid_preorders_are_ordered(self) -> None:
        self.book(1, "set A 0", "policy A backorders=1000", "reserve o A=200 backorder confirm")
        self.assertEqual(self.advice("orderQuantity", "shortHistoryLevels"), [200, 1])

    def test_preorders_from_before_the_period_are_ordered(self) -> None:
        self.book(200, "set A 0", "policy A backorders=1000 low=5", "reserve o A=200 backorder confirm")
        self.assertEqual(self.advice("orderQuantity", "suggestedLowStockThreshold"), [200, 5])

    def test_a_backorder_counts_once_and_when_it_is_placed(self) -> None:
        self.book(28, "set A 0", "policy A backorders=1000")
        for week in range(4):
            self.book(21.5 - 7 * week, f"reserve o{week} A=70 backorder confirm")
        self.book(0.4, "reserve cancelled A=500 backorder confirm", "reserve cart A=30 backorder ttl=1m")
        self.book(0.3, "tick", "cancel cancelled")
        self.assertEqual(self.advice("weeklyForecast", "orderQuantity"), [70, 280 + 154])
        self.book(0, "adjust A +280", *(f"deduct o{week}" for week in range(4)))
        self.assertEqual(self.advice("weeklyForecast", "forecastError", "orderQuantity"), [70, 0, 154])

    def upload_eight_weeks(self) -> None:
        for day in random.Random(1).sample(range(56), 56):
            self.book(0, f"sell o{day} A=10 force occurred=-{24 * day + 12}h")

    def test_case_36_uploaded_sales_count_when_they_occurred(self) -> None:
        self.book(0, "set A 570 as-of=-56d")
        self.upload_eight_weeks()
        self.assertEqual(self.advice("weeklyForecast", "forecastError", "orderQuantity"), [70, 0, 144])

    def test_sales_may_be_uploaded_after_the_stock_that_they_left(self) -> None:
        self.book(0, "set A 10")
        self.upload_eight_weeks()
        self.assertEqual(self.advice("weeklyForecast", "forecastError", "orderQuantity"), [70, 0, 144])
        self.assertEqual(self.row("STOCK", byOccurred=True, until=timestamp(NOW - 7 * DAY))["onHand"], 80)

    def test_case_37_unsellable_and_foreign_returns_do_not_hide_demand(self) -> None:
        ways = {"A": " as=damaged", "B": "", "C": " discard"}
        self.book(28, *(f"set {sku}{place} 100" for sku in ways for place in ("@1", "@2")))
        for week in range(4):
            self.book(27.5 - 7 * week, f"sell store{week} A@2=10 B@2=10 C@2=10", f"sell web{week} A=12 B=12 C=12")
            self.book(27 - 7 * week, *(f"return web{week} {sku}=12 into=2{way}" for sku, way in ways.items()))
        rows = self.report("REORDER", warehouse=2)["rows"]
        self.assertEqual({row["sku"]: row["reorder"]["weeklyForecast"] for row in rows}, dict.fromkeys(ways, 10))

    def test_only_sellable_returns_reduce_the_demand_of_their_own_sale(self) -> None:
        self.book(21, "set A 2000")
        self.sell_daily(21, 7)
        self.book(14.2, "sell mistake A=1000")
        self.sell_daily(14, 14)
        self.book(0, "cancel mistake", "return o1 as=damaged", "return o20 as=inspection", "return o21 discard")
        self.assertEqual(self.advice("weeklyForecast", "forecastError"), [70, 0])

    def test_case_41_ten_minutes_are_too_little_history(self) -> None:
        self.book(10 * MINUTE / DAY, "set A 1000000", "policy A safety=3 low=5", "sell o A=999990")
        names = "shortHistoryLevels", "weeklyForecast", "orderQuantity", "suggestedSafetyStock"
        self.assertEqual(self.advice(*names, "suggestedLowStockThreshold"), [1, 0, 0, 3, 5])

    def test_the_history_begins_with_the_first_available_units(self) -> None:
        self.book(100, "set A 0", "set B 0")
        self.book(14, "adjust A +9")
        self.book(13.99, "adjust B +9", "sell o A=1 B=1")
        reply = self.report("REORDER")
        self.assertEqual([(r["sku"], r["reorder"]["shortHistoryLevels"]) for r in reply["rows"]], [("A", 0), ("B", 1)])
        self.assertEqual(reply["totals"]["reorder"]["shortHistoryLevels"], 1)


class Cover(Case):
    def test_case_38_unsellable_units_give_no_cover(self) -> None:
        self.book(40, "set A 105")
        self.sell_daily(30, 30, "A=1")
        self.book(0.25, "mark A 70 as=damaged", "mark A 5 as=inspection")
        for by_occurred in (False, True):
            row = self.row("TURNOVER", byOccurred=by_occurred)
            self.assertEqual((row["onHand"], row["sellable"], row["daysOfCover"]), (75, 0, 0))
        self.book(0, "mark A 70 from=damaged as=sellable")
        self.assertEqual(self.row("TURNOVER")["daysOfCover"], 70)
        self.assertEqual(self.row("TURNOVER", until=timestamp(NOW - HOUR))["daysOfCover"], 0)


class Accuracy(Case):
    def count(self, days_ago: float, name: str, units: int) -> None:
        self.book(days_ago, f"open {name} A", f"submit {name} A={units}", f"post {name}")

    def differences(self) -> dict[str, int]:
        rows = self.report("ACCURACY")["rows"]
        return {row["countId"]: row["accuracy"]["unitsOver"] - row["accuracy"]["unitsShort"] for row in rows}

    def test_case_40_a_late_sale_explains_a_difference(self) -> None:
        self.book(2, "set A 10")
        self.count(1, "c", 8)
        self.assertEqual(self.row("ACCURACY")["accuracy"]["accuracy"], 0)
        self.book(0, "sell later A=1 occurred=-1h", "sell o A=2 occurred=-30h")
        self.assertEqual(self.row("ACCURACY")["accuracy"]["accuracy"], 1)

    def test_a_sale_that_is_booked_before_the_posting_counts_once(self) -> None:
        self.book(2, "set A 10")
        self.book(1, "open c A", "submit c A=7")
        self.book(0.5, "sell first A=2 occurred=-20h", "post c")
        self.assertEqual(self.differences(), {"c": -1})
        self.book(0, "sell second A=1 occurred=-30h", "set A 50")
        self.assertEqual(self.differences(), {"c": 0})

    def test_a_late_movement_belongs_to_the_first_observation_after_it(self) -> None:
        self.book(9, "set A 20")
        self.book(7, "set A 10")
        self.count(5, "exact", 10)
        self.count(3, "over", 14)
        self.book(0, "sell before-set A=7 occurred=-8d", "sell o A=1 occurred=-6d", "adjust A +4 occurred=-4d")
        self.assertEqual(self.differences(), {"exact": 1, "over": 0})

    def test_a_count_of_many_lines(self) -> None:
        skus = [f"S{number}" for number in range(600)]
        self.book(2, *(f"set {sku} 5" for sku in skus))
        self.book(1, "open c", *(f"submit c {sku}=4" for sku in skus), "post c")
        self.book(0, *(f"sell {sku} {sku}=1 occurred=-30h" for sku in skus[::3]))
        accuracy = self.row("ACCURACY")["accuracy"]
        self.assertEqual((accuracy["lines"], accuracy["exactLines"], accuracy["unitsShort"]), (600, 200, 400))


def story(source: random.Random) -> list[tuple[int, str]]:
    """Returns the true movements and counts of one shelf, each with its age in hours."""
    steps = []
    shelf = 60
    for age in range(24 * 40, 0, -7):
        units = source.randint(1, 25)
        if source.random() < 0.1:
            shelf = max(shelf - 1, 1) + 1000  # differs from the books, so that it leaves a history row
            steps.append((age, f"set A {shelf}"))
            steps.append((age - 1, "adjust A -1000 force"))
            shelf -= 1000
        elif source.random() < 0.25:
            shelf += 2 * units
            steps.append((age, f"adjust A +{2 * units}"))
        elif shelf > 0:
            steps.append((age, f"sell o{age} A={min(units, shelf)} force"))
            shelf -= min(units, shelf)
    return steps


class TimeOfOccurrence(Case):
    def test_booking_time_stays_the_default(self) -> None:
        self.book(60, "set A 10")
        self.book(0, "sell o A=4 occurred=-40d")
        earlier = {"since": timestamp(NOW - 41 * DAY), "until": timestamp(NOW - 39 * DAY)}
        self.assertEqual(self.report("BEST_SELLERS")["totals"]["sold"], 4)
        self.assertEqual(self.report("BEST_SELLERS", **earlier)["totals"]["sold"], 0)
        self.assertEqual(self.report("BEST_SELLERS", byOccurred=True)["totals"]["sold"], 0)
        reply = self.report("BEST_SELLERS", byOccurred=True, **earlier)
        self.assertEqual([day["sold"] for day in reply["days"]], [0, 4])
        self.assertEqual((reply["byOccurred"], reply["totals"]["averageOnHand"]), (True, 8))

    def test_corrections_around_a_movement_are_not_sales(self) -> None:
        self.book(2, "set A 1")
        self.book(1, "sell forced A=5 force", "sell offset A=3 occurred=-2d", "adjust A +10")
        for by_occurred in (False, True):
            row = self.row("BEST_SELLERS", byOccurred=by_occurred)
            self.assertEqual((row["sold"], row["returned"], row["onHand"]), (8, 0, 6))

    def test_an_offset_takes_effect_at_the_observation_that_saw_the_movement(self) -> None:
        self.book(9, "set A 20")
        self.book(6, "set A 17")
        self.book(3, "set A 12")
        self.book(0, "sell first A=3 occurred=-7d", "sell second A=5 occurred=-5d")
        for days_ago, units in ((8, 20), (6.5, 17), (5.5, 17), (4, 12), (1, 12)):
            at = NOW - round(days_ago * DAY)
            row = self.row("STOCK", byOccurred=True, since=timestamp(at), until=timestamp(at + 1))
            self.assertEqual(row["onHand"], units, days_ago)

    def test_a_late_sale_between_pages_loses_no_row(self) -> None:
        self.book(2, "set A 100", "set B 100", "sell o A=3 B=2")
        first = self.report("BEST_SELLERS", byOccurred=True, maxRows=1)
        self.book(-1, "sell late B=50 occurred=-2d")
        second = self.ledger.report(kind="REPORT_KIND_BEST_SELLERS", byOccurred=True, pageToken=first["nextPageToken"])
        rows = [(row["sku"], row["sold"], row["onHand"]) for row in first["rows"] + second["rows"]]
        self.assertEqual(rows, [("A", 3, 97), ("B", 2, 98)])

    def figures(self, bookings: list[tuple[int, int, str]], by_occurred: bool) -> list[Json]:
        """Takes steps with the age of their booking and their own age, in hours."""
        self.ledger = self.open_ledger()
        self.book(41, "set A 60")
        for booked, age, step in sorted(bookings, reverse=True):
            self.book(booked / 24, step + (f" occurred=-{age - booked}h" if age != booked else ""))
        past = {"since": timestamp(NOW - 20 * DAY), "until": timestamp(NOW - 10 * DAY)}
        replies = [self.report("TURNOVER", byOccurred=by_occurred, **period) for period in ({}, past)]
        return [self.row("REORDER"), *({name: reply[name] for name in ("totals", "days")} for reply in replies)]

    def test_sales_that_are_uploaded_late_give_the_figures_of_timely_ones(self) -> None:
        for seed in range(5):
            source = random.Random(seed)
            steps = story(source)
            timely = [(age, age, step) for age, step in steps]
            late = [
                (max(age - source.randint(0, 120), 0) if step.startswith("sell") else age, age, step)
                for age, step in steps
            ]
            with self.subTest(seed):
                expected = self.figures(timely, by_occurred=False)
                self.assertGreater(expected[1]["totals"]["stockOutRate"], 0)
                self.assertEqual(self.figures(late, by_occurred=True), expected)
                self.assertNotEqual(self.figures(late, by_occurred=False), expected)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
