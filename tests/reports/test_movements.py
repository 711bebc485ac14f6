#!/usr/bin/python3
"""The stock movement report adds up, and equals an independent calculation.

usage: test_movements.py DRIVER [ORDERS.csv.gz]

With a file of real orders, as for test_reports.py, it compares their monthly totals with an SQL query's instead.
"""

import collections
import csv
import datetime
import gzip
import itertools
import math
import random
import sqlite3
import sys
import unittest

sys.dont_write_bytecode = True

from expected_movements import MOVEMENTS, Change, Level, without_kinds  # noqa: E402
from movement_case import HOUR, KIND, NOTHING, START, Case, timestamp  # noqa: E402
from shop import DAY  # noqa: E402

ORDERS = sys.argv[2] if len(sys.argv) > 2 else None


def time_of(text):
    return int(datetime.datetime.fromisoformat(text).replace(tzinfo=datetime.UTC).timestamp()) * 1000


class Examples(Case):
    def test_late_sales_close_the_month_in_which_they_occurred(self):
        self.book(1, "set A 1245")
        self.book(31.4, "sell o A=26 force occurred=-15h")
        self.assertEqual(self.row(0, 31), {"sets": 1245, "closing": 1245})
        self.assertEqual(self.row(31, 62), {"opening": 1245, "sales": -26, "closing": 1219})
        self.assertEqual(self.row(0, 31, byOccurred=True), {"sets": 1245, "sales": -26, "closing": 1219})
        self.assertEqual(self.row(31, 62, byOccurred=True), {"opening": 1219, "closing": 1219})

    def test_each_cause_has_its_column(self):
        self.book(1, "set A 100", "set A@2 100")
        self.book(3, "ship po A=24 to=1 outside", "receive po", "transfer 1 A@2=7", "ship t A=5 to=2", "sell o A=10")
        self.book(
            4, "return o A=3", "mark A 2 from=sellable discard", "adjust A +1", "open c", "submit c A=110", "post c"
        )
        self.book(5, "set A 150 import=i")
        self.book(6, "undo i")
        moved = {"deliveries": 24, "transfersIn": 7, "transfersOut": -5, "sales": -10, "returns": 3, "writeOffs": -2}
        corrected = {"adjustments": 1, "counts": -8, "sets": 40, "offsets": -40}
        for by_occurred in (False, True):
            self.assertEqual(
                self.row(2, 7, byOccurred=by_occurred), {"opening": 100, "closing": 110} | moved | corrected
            )

    def test_receipts_before_ledger_version_7_have_an_unknown_origin(self):
        self.open("released")
        self.book(1, "set A@2 9", "transfer 1 A@2=7")
        self.assertEqual(self.row(0, 2), {"unknownReceipts": 7, "closing": 7})

    def test_adjustments_are_listed_by_reason(self):
        changes = (("RECEIVE", 24), ("FOUND", 1), ("DAMAGE", -2), ("THEFT", -3), ("FOUND", -1))
        self.book(1, "set A 0", *(f"adjust A {units:+} reason={reason}" for reason, units in changes))
        self.assertEqual(
            [tuple(each.values()) for each in self.rows(START, START + 2 * DAY)["A", 1]["reasons"]],
            [("DAMAGE", 0, -2), ("FOUND", 1, -1), ("RECEIVE", 24, 0), ("THEFT", 0, -3)],
        )

    def test_reasons_are_limited_and_shorten_a_page(self):
        for sku in range(12):
            self.book(1, f"set {sku} 0", *(f"adjust {sku} +1 reason={number:0250}" for number in range(103)))
        rows = self.rows(START, START + 2 * DAY)
        self.assertEqual({(len(row["reasons"]), row["reasons"][0]["added"]) for row in rows.values()}, {(101, 3)})
        self.assertEqual((len(rows), len(self.ledger.report(kind=KIND)["rows"])), (12, 10))

    def test_a_shortfall_is_a_negative_quantity_however_it_ends(self):
        endings = {
            "adjust A +10": {"adjustments": 10, "closing": 7},
            "adjust A +1": {"adjustments": 1, "closing": -2},
            "set A 4": {"sets": 7, "closing": 4},
            "open c,submit c A=0,post c": {"counts": 3},
            "set A 0": {"sets": 3},
            "tick": {"closing": -3},
        }
        for (ending, figures), by_occurred, is_old in itertools.product(endings.items(), (False, True), (False, True)):
            with self.subTest(ending, by_occurred=by_occurred, is_old=is_old):
                (self.open_at_version_6 if is_old else self.open)()
                self.book(1, "set A 2")
                self.book(2, "sell o A=5 force")
                self.book(65, *ending.split(","))
                months = [self.row(day, day + 30, byOccurred=by_occurred) for day in (0, 30, 60)]
                # In older history, an observation of 0 units could have replaced the shortfall earlier, without a row.
                is_estimated = is_old and ("sets" in figures or "counts" in figures)
                self.assertEqual([month.pop("estimatedLevels", 0) for month in months], [is_estimated] * 3)
                self.assertEqual(months[0], {"sets": 2, "sales": -5, "closing": -3})
                self.assertEqual(months[1:], [{"opening": -3, "closing": -3}, {"opening": -3} | figures])

    def test_a_shortfall_that_only_observations_saw(self):
        for sold, at_version_6 in ((5, "0~ 0~ 4~"), (7, "-1~ -1~ 4~")):
            for is_old in (False, True):
                (self.open_at_version_6 if is_old else self.open)()
                self.book(1, "set A 6")
                self.book(10, f"sell o A={sold} force")
                self.book(11, "set A 2 as-of=-2d")
                self.book(65, "set A 4")
                for by_occurred in (False, True):
                    expected = at_version_6 if is_old else f"{2 - sold} {2 - sold} 4"
                    self.assertEqual(self.closings(byOccurred=by_occurred), expected)

    def test_selling_out_is_no_estimate(self):
        for open_ledger, by_occurred in itertools.product((self.open, self.open_at_version_6), (False, True)):
            open_ledger()
            self.book(1, "set A 6")
            self.book(10, "sell o A=5")
            self.book(11, "set A 0 as-of=-1h")
            self.book(35, "set A 0", "set A 4")
            self.book(36, "sell p A=4")
            self.book(65, "set A 9 as-of=-1h")
            self.assertEqual(self.closings(byOccurred=by_occurred), "0 0 9")

    def test_an_undo_restores_a_shortfall(self):
        self.book(1, "set A 2", "sell o A=5 force")
        self.book(35, "set A 0 import=i")
        self.book(65, "undo i")
        self.book(95, "set A 4")
        self.assertEqual([self.closings(), self.closings(byOccurred=True)], ["-3 0 -3", "-3 -3 -3"])

    def test_an_undone_import_offsets_nothing(self):
        self.book(1, "set A 10")
        self.book(10, "set A 50 import=i", "undo i")
        self.book(40, "set A 8")
        self.book(50, "sell o A=2 occurred=-45d")
        self.assertEqual(self.closings(byOccurred=True), "8 8 8")

    def test_an_offset_belongs_to_an_observation_that_changed_nothing(self):
        self.book(1, "set A 10")
        self.book(10, "open c", "submit c A=10", "post c")
        self.book(40, "set A 7")
        self.book(50, "sell o A=2 occurred=-45d")
        self.assertEqual(self.closings(byOccurred=True), "10 7 7")

    def test_a_shortfall_that_ended_at_an_unknown_time_is_marked(self):
        self.open_at_version_6()
        self.book(1, "set A 2", "sell o A=5 force")
        self.book(35, "set A 0")
        self.book(36, "adjust A +10")
        self.book(70, "set A 9")  # replaces the time of the earlier observation
        self.assertEqual(self.row(0, 30)["estimatedLevels"], 1)
        self.assertEqual(self.row(0, 60), {"sets": 2, "sales": -5, "offsets": 3, "adjustments": 10, "closing": 10})

    def test_an_offset_belongs_to_the_count_that_found_the_units_missing(self):
        self.book(1, "set A 10")
        self.book(10, "open c", "submit c A=8", "post c")
        self.book(40, "set A 7")
        self.book(50, "sell o A=2 occurred=-45d")
        first, second = (self.row(day, day + 30, byOccurred=True) for day in (0, 30))
        self.assertEqual(first, {"sets": 10, "sales": -2, "closing": 8})
        self.assertEqual(second, {"opening": 8, "sets": -1, "closing": 7})

    def replace_purged_shortfall(self):
        self.book(1, "settings history_retention=10d", "set A 10", "set B 1", "sell o A=1 B=3 force")
        self.book(1, *(f"set filler {units}" for units in range(1000)))  # rows are purged in batches
        self.book(15, "sell p A=2", "tick")
        refusal = self.ledger.report(kind=KIND, since=timestamp(START))["error"]
        self.assertIn("purged. The earliest available time is 2023-11-15T22:13:21Z", refusal)
        rows = self.rows(START + 2 * DAY, START + 16 * DAY)
        self.assertEqual(rows["A", 1], NOTHING | {"opening": 9, "sales": -2, "closing": 7})
        self.assertEqual(rows["B", 1], NOTHING | {"opening": -2, "closing": -2})
        self.book(16, "set B 5")
        return self.rows(START + 2 * DAY, START + 17 * DAY)["B", 1]

    def test_a_period_in_purged_history_is_refused(self):
        self.assertEqual(self.replace_purged_shortfall(), NOTHING | {"opening": -2, "sets": 7, "closing": 5})

    def test_older_history_loses_a_purged_shortfall(self):
        self.open_at_version_6()
        self.assertEqual(self.replace_purged_shortfall()["estimatedLevels"], 1)


class Pages(Case):
    def test_pages_resume_at_their_key(self):
        keys = [(f"S{number:04}", warehouse) for number in range(1300) for warehouse in (1, 2)]
        self.book(1, *(f"set {sku}@{warehouse} 1" for sku, warehouse in keys), "set S0000@3 0")
        token, found = self.ledger.report(kind=KIND, maxRows=1)["nextPageToken"], keys[:1]
        scans = self.ledger.scans()
        while token:
            page = self.ledger.report(kind=KIND, maxRows=1100, pageToken=token)
            found += [(row["sku"], row["warehouse"]) for row in page["rows"]]
            token = page["nextPageToken"]
        self.assertEqual((found, self.ledger.scans()), (keys, scans))  # no scan began at the first key
        some = self.rows(START, START + 2 * DAY, warehouse=2, skuPrefix="S01", maxRows=7)
        self.assertEqual(list(some), [key for key in keys if key[0].startswith("S01") and key[1] == 2])

    def test_a_token_does_not_widen_the_selection(self):
        self.book(1, *(f"set {sku}@{warehouse} 1" for sku in "ABC" for warehouse in (1, 2)))
        for rows, expected in ((1, [("B", 2)]), (5, [])):
            token = self.ledger.report(kind=KIND, maxRows=rows)["nextPageToken"]
            page = self.ledger.report(kind=KIND, pageToken=token, skuPrefix="B", warehouse=2)
            self.assertEqual([(row["sku"], row["warehouse"]) for row in page["rows"]], expected)

    def test_later_pages_leave_out_later_bookings(self):
        for by_occurred in (False, True):
            self.open()
            self.book(1, "set A 5", "set B 5")
            self.book(2)
            token = self.ledger.report(kind=KIND, maxRows=1, byOccurred=by_occurred)["nextPageToken"]
            self.book(2.5, "sell o B=7 force occurred=-1d", "set C 1 as-of=-1d")
            [row] = self.ledger.report(kind=KIND, pageToken=token, byOccurred=by_occurred)["rows"]
            self.assertEqual(row["movements"], NOTHING | {"sets": 5, "closing": 5})

    def test_later_pages_leave_out_bookings_of_the_same_millisecond(self):
        for request in ({}, {"byOccurred": True}, {"byOccurred": True, "cutOff": "60s"}):
            self.open()
            self.book(1, "set A 5", "set B 5", "set C 0", "set D 5")
            first = self.ledger.report(kind=KIND, maxRows=1, **request)
            self.book(1, "sell o A=1 B=1 C=1 force", "set D 9", "set E 1")
            rest = self.ledger.report(kind=KIND, pageToken=first["nextPageToken"], **request)
            closings = [(row["sku"], row["movements"]["closing"]) for row in first["rows"] + rest["rows"]]
            self.assertEqual((closings, rest["logIndex"]), ([("A", 5), ("B", 5), ("D", 5)], first["logIndex"]))

    def test_a_node_that_is_behind_waits_for_the_state_of_the_first_page(self):
        self.book(1, "set A 5", "set B 5")
        request = {"kind": KIND, "maxRows": 1, "consistency": "STALE"}
        first = self.ledger.report(**request)
        awaited = [self.ledger.awaited_index(**request, pageToken=token) for token in ("", first["nextPageToken"])]
        self.assertEqual(awaited, [0, first["logIndex"]])

    def test_invalid_requests(self):
        self.book(1, "set A 5", "set B 5")
        token = self.ledger.report(kind=KIND, maxRows=1)["nextPageToken"]
        for fields, message in [
            ({"ascending": True}, "no ranking"),
            ({"totalsOnly": True, "pageToken": token}, "no pages"),
            ({"totalsOnly": True, "kind": "REPORT_KIND_STOCK"}, "only to the movement report"),
            ({"pageToken": token, "kind": "REPORT_KIND_STOCK"}, "invalid page token"),
            ({"pageToken": token, "byOccurred": True}, "invalid page token"),
            ({"cutOff": "60s"}, "with by_occurred"),
            ({"cutOff": "60s", "byOccurred": True, "kind": "REPORT_KIND_STOCK"}, "only to the movement report"),
            ({"cutOff": "0s", "byOccurred": True}, "more than 0"),
            ({"cutOff": f"{3661 * 86400}s", "byOccurred": True}, "at most 3660 days"),
            ({"maxAge": "1s", "consistency": "STALE"}, "omit one"),
        ]:
            with self.subTest(fields):
                self.assertIn(message, self.ledger.report(**{"kind": KIND} | fields)["error"])


class Stories(Case):
    """Small quantities and late reports, so that stock levels are often empty or below zero."""

    DAYS = 40
    reserve = 0  # added to every observed quantity

    def step(self, dice, now, sku, level, admits):
        late = dice.choice((0, 0, dice.randrange(1, 200) * HOUR + 1))
        late = late if now - late > START else 0
        units = dice.randint(1, 6)
        when = f" occurred=-{late}ms" if late else ""
        choice = dice.random()
        if choice < 0.4:
            self.ledger.send(f"sell o{now} {sku}={units} force{when}")
            level.move(Change("sales", -units, now, now - late))
        elif choice < 0.55:
            self.ledger.send(f"ship t{now} {sku}={units} to=1 outside{when}")
            self.ledger.send(f"receive t{now}{when}")
            level.move(Change("deliveries" if self.version >= 7 else "unknownReceipts", units, now, now - late))
        elif choice < 0.8:
            units *= dice.choice((1, 1, -1))
            reason = dice.choice(("FOUND", "DAMAGE"))
            self.ledger.send(f"adjust {sku} {units:+} reason={reason}{' force' * (units < 0)}{when}")
            level.move(Change("adjustments", units, now, now - late, reason))
        elif now - late > level.observations[-1].time:
            self.observe(now, late, sku, level, self.reserve + units - 1, admits)

    def observe(self, now, late, sku, level, units, admits):
        before = level.quantity_at(math.inf)
        after = before + units - level.quantity_at(now - late)
        if not admits(before, after, late):
            return
        is_count = not late and now % 2 == 0
        steps = f"open c{now},submit c{now} {sku}={units},post c{now}" if is_count else f"set {sku} {units}"
        for step in steps.split(","):
            self.ledger.send(step + (f" as-of=-{late}ms" if late else ""))
        level.observe("counts" if is_count else "sets", units, now, now - late)

    def tell(self, seed, admits, upgrade_day=math.inf):
        """`admits` selects the observations, by the signed quantities before and after them and their delay."""
        dice = random.Random(seed)
        levels = {f"S{number:02}": Level() for number in range(40)}
        self.book(0, *(f"set {sku} {self.reserve + 3}" for sku in levels))
        for level in levels.values():
            level.observe("sets", self.reserve + 3, START, START)
        for now in sorted(dice.sample(range(START + 1, START + self.DAYS * DAY), 1500)):
            self.ledger.send(f"at {now}")
            if now > START + upgrade_day * DAY and self.version < 7:
                self.upgrade(7)
            sku = dice.choice(list(levels))
            self.step(dice, now, sku, levels[sku], admits)
        self.book(self.DAYS)
        return levels

    def compare(self, levels):
        """Yields each row with the expected one. Checks that consecutive periods join."""
        for by_occurred, days in itertools.product((False, True), (1, 8)):
            closings = {}
            for since, until in itertools.pairwise(range(START, START + self.DAYS * DAY + 1, days * DAY)):
                rows = self.rows(since, until, byOccurred=by_occurred, maxRows=17)
                for sku, level in levels.items():
                    row = rows.get((sku, 1), NOTHING)
                    where = (sku, by_occurred, (since - START) // DAY, days)
                    self.assertEqual(row["opening"], closings.get(sku, 0), where)
                    closings[sku] = row["closing"]
                    yield row, level.summary(since, until, by_occurred=by_occurred), where
            self.assertEqual(closings, {sku: level.quantity_at(math.inf) for sku, level in levels.items()})

    def test_every_figure_is_exact_unless_an_observation_changes_nothing(self):
        seen = collections.Counter()
        for row, expected, where in self.compare(self.tell(1, lambda before, after, _: after != before)):
            self.assertEqual(row, expected, where)
            seen.update(shortfalls=row["closing"] < 0, offsets=row["offsets"] != 0, counts=row["counts"] != 0)
        self.assertGreater(min(seen.values()), 100, seen)

    def test_only_the_date_of_an_offset_can_be_estimated(self):
        seen = collections.Counter()
        for row, expected, where in self.compare(self.tell(2, lambda *_: True)):
            is_marked = row["estimatedLevels"] and where[1]
            unknown = ("opening", "offsets", "closing", "estimatedLevels") if is_marked else ()
            found, wanted = (without_kinds(each) if where[1] else each for each in (row, expected))
            self.assertEqual(found | {name: wanted[name] for name in unknown}, wanted, where)
            seen["marked" if is_marked else "exact"] += 1
        print("rows:", dict(seen))
        self.assertTrue(0 < seen["marked"] < seen["exact"] / 20, seen)

    def test_older_history_is_exact_or_marked(self):
        def leaves_a_trace(before, after, late):
            return max(before, 0) != max(after, 0) or (before != after and not late)

        for seed, upgrade_day in ((12, math.inf), (4, 20)):
            self.open_at_version_6()
            seen = collections.Counter()
            for row, expected, where in self.compare(self.tell(seed, leaves_a_trace, upgrade_day)):
                known = MOVEMENTS if row["estimatedLevels"] else ("opening", *MOVEMENTS, "closing")
                self.assertEqual(*([each[name] for name in known] for each in (row, expected)), where)
                seen.update(marked=row["estimatedLevels"], exact=row["closing"] < 0 and not row["estimatedLevels"])
            self.assertGreater(min(seen.values()), 10, seen)

    def test_older_history_without_shortfalls_is_exact(self):
        self.open_at_version_6()
        self.reserve = 1000
        for row, expected, where in self.compare(self.tell(5, lambda before, after, _: after != before)):
            self.assertEqual(row, expected, where)

    def test_movements_are_exact_and_periods_join_in_any_older_history(self):
        self.open_at_version_6()
        seen = collections.Counter()
        for row, expected, where in self.compare(self.tell(2, lambda *_: True)):
            self.assertEqual(*([each[name] for name in (*MOVEMENTS, "reasons")] for each in (row, expected)), where)
            is_exact = row["closing"] == expected["closing"]
            seen["exact" if is_exact else "marked" if row["estimatedLevels"] else "unmarked"] += 1
        print("closing quantities at ledger version 6:", dict(seen))


class RealOrders(Case):
    """A monthly delivery brings 90 % of the units sold, so shortfalls grow. A tenth of the invoices is a day late."""

    QUERY = """
        WITH months AS (
            SELECT strftime('%Y-%m', time) AS month, stock_code,
                   -SUM(quantity * (quantity > 0)) AS sales,
                   -SUM(quantity * (invoice LIKE 'C%')) AS returns,
                   -SUM(quantity * (quantity < 0 AND invoice NOT LIKE 'C%' AND invoice <> 'PO')) AS corrections,
                   -SUM(quantity * (invoice = 'PO')) AS deliveries,
                   -SUM(quantity) AS net
            FROM lines GROUP BY 1, 2)
        SELECT month, stock_code, sales, returns, corrections, deliveries,
               SUM(net) OVER (PARTITION BY stock_code ORDER BY month)
        FROM months WHERE sales OR returns OR corrections OR deliveries"""

    def read_lines(self):
        """(time, invoice, SKU, units that leave)"""
        with gzip.open(ORDERS, "rt") as file:
            rows = list(csv.reader(file))[1:]
        lines = [(time, invoice, sku.replace(" ", "_"), int(units)) for time, invoice, sku, units in rows]
        sold = collections.Counter()
        for time, _, sku, units in lines:
            sold[time[:7], sku] += max(units, 0)
        delivered = {key: units * 9 // 10 for key, units in sold.items() if units > 1}
        return lines + [(f"{month}-15 07:00", "PO", sku, -units) for (month, sku), units in delivered.items()]

    def replay(self, lines):
        self.ledger.send(f"at {time_of('2010-11-01')}")
        for sku in {line[2] for line in lines}:
            self.ledger.send(f"set {sku} 0")
        sales = {}
        bookings = sorted((time_of(line[0]) + DAY * line[1].endswith("7"), line) for line in lines)
        for number, (now, (_, invoice, sku, units)) in enumerate(bookings):
            late = " occurred=-1d" * invoice.endswith("7")
            sold_at, order, returnable = sales.get(sku, (0, "", 0))
            self.ledger.send(f"at {now}")
            if invoice == "PO":
                self.ledger.send(f"ship t{number} {sku}={-units} to=1 outside")
                self.ledger.send(f"receive t{number}")
            elif units > 0:
                self.ledger.send(f"sell o{number} {sku}={units} force{late}")
                sales[sku] = (now, f"o{number}", units)
            elif invoice.startswith("C") and -units <= returnable and now - 80 * DAY < sold_at and not late:
                self.ledger.send(f"return {order} {sku}={-units}")
                del sales[sku]
            elif units < 0:
                self.ledger.send(f"adjust {sku} {-units:+} reason={'RETURN' if invoice[0] == 'C' else 'OTHER'}{late}")

    def test_monthly_totals_equal_those_of_sql(self):
        lines = self.read_lines()
        self.replay(lines)
        database = sqlite3.connect(":memory:")
        self.addCleanup(database.close)
        database.execute("CREATE TABLE lines (time, invoice, stock_code, quantity)")
        database.executemany("INSERT INTO lines VALUES (?, ?, ?, ?)", lines)
        expected = {row[:2]: row[2:] for row in database.execute(self.QUERY)}
        months = [*sorted({month for month, _ in expected}), "2012-01"]
        found, closings = {}, {}
        for month, following in itertools.pairwise(months):
            rows = self.rows(time_of(f"{month}-01"), time_of(f"{following}-01"), byOccurred=True, maxRows=1000)
            self.assertEqual({key: row["opening"] for key, row in rows.items() if row["opening"]}, closings)
            closings = {key: row["closing"] for key, row in rows.items() if row["closing"]}
            for (sku, _), row in rows.items():
                added = collections.Counter({each["reason"]: each["added"] for each in row["reasons"]})
                figures = (row["sales"], row["returns"] + added["RETURN"], added["OTHER"], row["deliveries"])
                self.assertEqual((row["offsets"], row["estimatedLevels"]), (0, 0), (month, sku))
                if any(figures):
                    found[month, sku] = (*figures, row["closing"])
        self.assertEqual([key for key in found | expected if found.get(key) != expected.get(key)], [])
        short = sum(row[-1] < 0 for row in found.values())
        print(f"{len(lines)} lines, {len(months) - 1} months: {len(found)} rows are equal; {short} close below zero")


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *(["RealOrders"] if ORDERS else ["Examples", "Pages", "Stories"])])
