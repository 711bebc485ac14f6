#!/usr/bin/python3
"""Later pages and summaries come from an earlier scan, within the memory limits.

usage: test_reuse.py DRIVER
"""

import sys
import unittest
from typing import Any

sys.dont_write_bytecode = True

from shop import MINUTE, Ledger  # noqa: E402

DRIVER = sys.argv[1]
START = 1_700_000_000_000
SKUS = 120
AMPLE = 10_000_000
SUMMARY = {"kind": "OVERVIEW", "consistency": "STALE", "maxAge": "60s"}
Message = dict[str, Any]


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.open()

    def open(self, *arguments: str) -> None:
        self.ledger = Ledger(DRIVER, *arguments)
        self.addCleanup(self.ledger.close)
        self.limit()
        self.at(0)
        for number in range(SKUS):
            level = f"S{number}@{1 + number % 2}"
            self.ledger.send(f"set {level} 100")
            self.ledger.send(f"sell o{number} {level}={1 + number * 7 % 31}")

    def at(self, ms: int) -> None:
        self.ledger.send(f"at {START + ms}")

    def limit(self, rows: int = AMPLE, cache: int = AMPLE, work: int = AMPLE) -> None:
        self.ledger.send(f"memory {rows} {cache} {work}")

    def page(self, scans: int | None = None, kind: str = "BEST_SELLERS", **request: object) -> Message:
        before = self.ledger.scans()
        page: Message = self.ledger.report(**{"kind": f"REPORT_KIND_{kind}", "maxRows": 5} | request)
        if scans is not None:
            self.assertNotIn("error", page)
            self.assertEqual(self.ledger.scans() - before, scans)
        return page

    def export(self, **request: Any) -> tuple[list[Message], int]:
        """Returns all pages, and the number of scans that they took."""
        before = self.ledger.scans()
        pages = [self.page(**request)]
        while token := pages[-1]["nextPageToken"]:
            pages.append(self.page(**request, pageToken=token))
        return pages, self.ledger.scans() - before


class Pages(Case):
    def test_one_scan_gives_the_same_pages_as_a_scan_for_each(self) -> None:
        kinds = ("BEST_SELLERS", "TURNOVER", "ABC", "REORDER", "OVERVIEW", "STOCK")
        requests: list[Message] = [{"kind": kind} for kind in kinds]
        for request in [*requests, {"kind": "ABC", "abcClass": "B"}, {"ascending": True, "byOccurred": True}]:
            with self.subTest(request):
                self.limit(rows=0, cache=0)
                expected, scans = self.export(**request)
                self.assertGreaterEqual(scans, len(expected))
                self.assertGreater(len(expected), 3)
                self.limit()
                self.assertEqual(self.export(**request), (expected, 1))

    def test_rows_that_do_not_fit_take_a_scan_for_each_part(self) -> None:
        expected, _ = self.export()
        self.limit(rows=3000)
        pages, scans = self.export()
        self.assertEqual(pages, expected)
        self.assertIn(scans, range(3, 7))
        for number in (10, 2, 20, 1):  # tokens may be repeated in any order
            self.assertEqual(self.page(pageToken=pages[number - 1]["nextPageToken"]), pages[number])

    def test_pages_show_the_state_of_their_own_first_page(self) -> None:
        old = self.page(1)
        self.ledger.send("sell more S0=1")
        new = self.page(1)
        self.at(3000)
        self.assertNotEqual(old["totals"], new["totals"])
        for first in (old, new):
            page = self.page(0, pageToken=first["nextPageToken"], minLogIndex=first["logIndex"])
            self.assertEqual(
                (page["totals"], page["logIndex"], page["age"]), (first["totals"], first["logIndex"], "3s")
            )
        page = self.page(1, pageToken=old["nextPageToken"], minLogIndex=new["logIndex"])
        self.assertEqual(page["totals"], new["totals"])

    def test_a_token_never_gives_the_rows_of_another_request(self) -> None:
        changes: list[tuple[str, Message]] = [
            ("ABC", {"warehouse": 2}),
            ("ABC", {"skuPrefix": "S1"}),
            ("ABC", {"abcClass": "C"}),
            ("REORDER", {"leadTime": "5s"}),
            ("REORDER", {"serviceLevel": 0.6}),
            ("REORDER", {"keepSafetyStock": True}),
        ]
        for kind, change in changes:
            with self.subTest(change):
                token = self.page(1, kind)["nextPageToken"]
                page = self.page(1, kind, pageToken=token, **change)
                self.limit()
                self.assertEqual(page, self.page(1, kind, pageToken=token, **change))

    def test_an_unused_result_expires(self) -> None:
        token = self.page(1)["nextPageToken"]
        for minutes, scans in ((1, 0), (2, 0), (4, 1)):
            self.at(minutes * MINUTE)
            self.page(scans, pageToken=token)

    def test_the_least_recently_used_result_is_evicted(self) -> None:
        self.limit(cache=32000)  # two results
        tokens = {kind: self.page(1, kind)["nextPageToken"] for kind in ("ABC", "STOCK")}
        self.page(0, "ABC", pageToken=tokens["ABC"])
        self.page(1)
        self.page(0, "ABC", pageToken=tokens["ABC"])
        self.page(1, "STOCK", pageToken=tokens["STOCK"])

    def test_first_pages_do_not_evict_an_export_until_it_ends(self) -> None:
        for cache in (16000, 32000):  # one result, or two
            self.limit(cache=cache)
            token = self.page(1, "ABC")["nextPageToken"]
            while token := self.page(0, "ABC", pageToken=token)["nextPageToken"]:
                self.page(1)
                self.page(1)
            self.assertEqual(self.export(kind="STOCK")[1], 1)

    def test_an_abandoned_export_costs_the_next_one_a_single_extra_scan(self) -> None:
        self.limit(cache=16000)  # one result
        self.page(0, "ABC", pageToken=self.page(1, "ABC")["nextPageToken"])
        self.assertEqual(self.export()[1], 2)

    def test_an_export_evicts_a_first_page_before_another_export(self) -> None:
        token = self.page(1, "STOCK")["nextPageToken"]
        self.limit(cache=32000)  # two results
        second = self.page(0, "ABC", pageToken=self.page(1, "ABC")["nextPageToken"])
        self.page(1)
        self.page(1, "STOCK", pageToken=token)
        self.page(0, "ABC", pageToken=second["nextPageToken"])

    def test_the_parts_of_a_finished_export_can_be_evicted(self) -> None:
        self.limit(rows=8000, cache=16000)  # both parts of one export, but not two first parts
        for kind in ("BEST_SELLERS", "ABC"):
            self.assertEqual(self.export(kind=kind)[1], 2)

    def test_rows_that_are_too_old_for_their_export_can_be_evicted(self) -> None:
        self.limit(cache=32000)  # two results
        second = self.page(0, "ABC", pageToken=self.page(1, "ABC")["nextPageToken"])
        self.ledger.send("sell more S0=1")
        self.page(1, "ABC", pageToken=second["nextPageToken"], minLogIndex=int(second["logIndex"]) + 1)
        self.assertEqual(self.export()[1], 1)

    def test_results_do_not_outlive_their_state(self) -> None:
        token = self.page(1)["nextPageToken"]
        self.page(1, **SUMMARY)
        self.ledger.send("replace")
        self.page(1, pageToken=token)
        self.page(1, **SUMMARY)

    def test_tokens_keep_the_released_format_until_the_ledger_is_upgraded(self) -> None:
        token = self.page(1)["nextPageToken"]
        without_index = token[:-16]
        self.assertEqual(self.page(1, pageToken=without_index), self.page(0, pageToken=token))
        self.open("released")
        self.assertEqual(self.page(1)["nextPageToken"], without_index)

    def test_the_working_memory_does_not_change_a_report(self) -> None:
        self.ledger.send("set S0 1000")
        for number in range(200):
            self.at(number // 3 * 600 * MINUTE)
            self.ledger.send(f"sell hot{number} S0={1 + number % 4}")
        for number in range(0, SKUS, 2):
            self.ledger.send(f"ship t{number} S{number}=1 to=3 expected=1h")
        for kind in ("ABC", "REORDER"):
            self.limit()
            expected = self.page(1, kind, maxRows=500)
            self.assertGreaterEqual(len(expected["rows"]), SKUS)
            for work in (1, 500, 5000):
                self.limit(work=work)
                self.assertEqual(self.page(1, kind, maxRows=500), expected)


class Summaries(Case):
    def test_a_summary_is_answered_first_and_refreshed_afterwards(self) -> None:
        sold = self.page(1, **SUMMARY)["totals"]["sold"]
        self.ledger.send("sell more S0=1")
        for ms, scans, more, age in ((500, 0, 0, "0.500s"), (2000, 1, 0, "2s"), (2000, 0, 1, "0s")):
            self.at(ms)
            page = self.page(scans, **SUMMARY)
            self.assertEqual((page["totals"]["sold"], page["age"]), (sold + more, age))

    def test_a_summary_is_as_fresh_as_requested(self) -> None:
        first = self.page(1, **SUMMARY)
        self.ledger.send("sell more S0=1")
        page = self.page(1, **SUMMARY, minLogIndex=first["logIndex"] + 1)
        self.assertEqual(page["totals"]["sold"], first["totals"]["sold"] + 1)
        self.at(MINUTE + 1)
        self.assertEqual(self.page(1, **SUMMARY)["age"], "0s")
        self.page(1, "OVERVIEW", consistency="STALE")

    def test_each_selection_has_its_own_summary(self) -> None:
        day = "2023-11-01T00:00:00Z"
        changes: list[Message] = [{}, {"warehouse": 2}, {"skuPrefix": "S1"}, {"since": day}, {"until": day}]
        for change in changes:
            self.assertEqual(self.page(1, **SUMMARY, **change), self.page(1, "OVERVIEW", **change))
        for _ in range(1000):  # more results than the cache of pages can hold
            self.page(1)
        for change in changes:
            self.page(0, **SUMMARY, **change)

    def test_requests_for_different_numbers_of_rows_share_a_summary(self) -> None:
        self.page(1, **SUMMARY, maxRows=100)
        self.at(2000)
        self.page(1, **SUMMARY, maxRows=6)  # refreshes it
        for rows in (6, 50, 100):
            self.assertEqual(self.page(0, **SUMMARY, maxRows=rows), self.page(1, "OVERVIEW", maxRows=rows))

    def test_500_stores_stay_cached_and_share_the_time_for_refreshes(self) -> None:
        self.ledger.send("duration 100")
        for ms, scans in ((0, 1), (50_000, 0), (100_000, 0), (150_000, 0), (200_000, 0), (202_000, 1)):
            self.at(ms)
            for store in range(1, 501):
                self.page(scans, **SUMMARY | {"maxAge": "3600s"}, warehouse=store)

    def test_other_summaries_delay_a_refresh_by_at_most_ten_minutes(self) -> None:
        self.ledger.send("duration 10000")
        for ms, scans in ((0, 1), *((ms, 0) for ms in range(50_000, 600_001, 50_000)), (611_000, 1)):
            self.at(ms)
            for store in range(1, 51):
                self.page(scans, **SUMMARY | {"maxAge": "3600s"}, warehouse=store)

    def test_the_totals_by_warehouse_keep_the_lowest_numbers(self) -> None:
        for store in range(4, 5004):
            self.ledger.send(f"set A@{store} {store}")
        self.ledger.send("set Z@5003 1")
        rows = self.page(1, "STOCK")["warehouseTotals"]
        self.assertEqual([(row["warehouse"], row["stockLevels"]) for row in rows[:2]], [(1, 60), (2, 60)])
        self.assertEqual([(row["warehouse"], row["onHand"]) for row in rows[2:]], [(n, n) for n in range(4, 5002)])

    def test_a_slow_scan_is_refreshed_less_often(self) -> None:
        self.ledger.send("duration 100")
        self.page(1, **SUMMARY)
        for ms, scans in ((3099, 0), (3100, 1)):
            self.at(ms)
            self.page(scans, **SUMMARY)

    def test_invalid_requests(self) -> None:
        changes: list[Message] = [{"maxAge": age} for age in ("0s", "-1s", "86401s")]
        changes += [{"maxRows": 101}, {"pageToken": self.page(1)["nextPageToken"]}]
        for change in changes:
            self.assertIn("max_age", self.page(None, **SUMMARY | change)["error"])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
