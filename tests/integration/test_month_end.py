#!/usr/bin/python3
"""Reports through the command line while a shop trades: closed periods stay closed, and pages describe one state."""

import collections
import datetime
import itertools
import json
import random
import threading
import time
from typing import Any

import harness  # first: it finds grpcio and the stubs
from command import DONE, REFUSED, ClusterCase
from harness import WORK, wait_until

SKUS = ("m-a", "m-b", "m-c")
WAREHOUSES = (1, 2, 3)
CLOSED = ("--sku-prefix", "m-", "--by", "occurred", "--cut-off", "300ms")
Rows = list[dict[str, Any]]


def time_text(ms: int) -> str:
    return datetime.datetime.fromtimestamp(ms / 1000, datetime.UTC).isoformat(timespec="milliseconds")


def now_ms() -> int:
    return time.time_ns() // 1_000_000


class Months(ClusterCase):
    """A month is 40 commands, and reports are up to two months late."""

    def setUp(self) -> None:
        self.dice = random.Random(1)
        self.costs = WORK.new("costs") / "costs.csv"
        self.costs.write_text("sku,unit_cost\n" + "".join(f"{sku},2\n" for sku in SKUS))
        self.times = [now_ms()]
        self.transfers: list[tuple[str, int]] = []
        self.imports: list[str] = []
        self.seen: collections.Counter[str] = collections.Counter()

    def attempt(self, name: str, *words: object, units: int = 1, **options: Any) -> str:
        """Returns the output, or nothing if the command is refused."""
        run = harness.holdfast(*words, endpoints=self.cluster.endpoints, **options)
        self.assertIn(run.returncode, (DONE, REFUSED), run)
        self.seen[name] += units * (run.returncode == DONE)
        return str(run.stdout) if run.returncode == DONE else ""

    def step(self, name: str) -> None:
        self.times.append(now_ms())
        occurred = self.dice.choice(self.times[-self.dice.choice((1, 10, 80)) :])
        sku, (here, there) = self.dice.choice(SKUS), self.dice.sample(WAREHOUSES, 2)
        line, late = f"{sku}=3@{here}", ("--occurred-at", time_text(occurred))
        action = self.dice.choice(("sell", "sell", "sell", "feed", "undo", "count", "ship", "ship", "end"))
        if action == "feed":
            text = f"sku,warehouse,on_hand\n{sku},{here},{self.dice.randint(80, 120)}\n"
            if output := self.attempt("feeds", "import", "-", "--as-of", late[1], "-o", "json", input=text):
                self.imports.append(json.loads(output.splitlines()[-1])["import_id"])
        elif action == "undo" and self.imports:
            self.attempt("undos", "undo", self.imports.pop())
        elif action == "count":
            self.holdfast("count", "open", name, sku, "--warehouse", here)
            self.holdfast("count", "submit", name, f"{sku}={self.dice.randint(80, 120)}", "--yes")
            self.attempt("counts", "count", "post", name)
        elif action == "ship":
            self.holdfast("transfer", "ship", name, line, "--to", there, "--force", *late)
            self.transfers.append((name, occurred))
        elif action == "end" and self.transfers:
            transfer, shipped = self.transfers.pop(0)
            late = ("--occurred-at", time_text(max(occurred, shipped)))
            ending = self.dice.choice((("receive",), ("receive", "--to", there), ("cancel", "--lost")))
            self.attempt(ending[0], "transfer", ending[0], transfer, *ending[1:], *late)
        else:
            self.attempt("sold", "order", "sell", name, line, "--force", *late, units=3)

    def reports(self, since: int, until: int) -> tuple[Rows, Rows]:
        period = "--since", time_text(since), "--until", time_text(until)
        value = self.json_lines("report", "value", "--costs", self.costs, "--at", time_text(until - 1), *CLOSED)
        movements = self.json_lines("report", "movements", *period, *CLOSED)
        return movements, sorted(value, key=lambda row: (row["sku"], row["warehouse"]))

    def file(self, since: int, until: int) -> tuple[Rows, Rows]:
        def final_reports() -> tuple[Rows, Rows] | None:
            self.holdfast("stock", "set", "clock", 1, "--as-of", "now")
            movements, value = self.reports(since, until)
            return (movements, value) if all(row["final"] for row in movements + value) else None

        reports: tuple[Rows, Rows] = wait_until(final_reports, "the month does not become final")
        return reports

    def test_filed_months_stay_the_same(self) -> None:
        ends = [now_ms() - 1000]
        for sku, warehouse in itertools.product(SKUS, WAREHOUSES):
            self.holdfast("stock", "set", sku, 100, "--warehouse", warehouse)
        filed = []
        for month in range(4):
            for number in range(40):
                self.step(f"s{month}-{number}")
            ends.append(now_ms() + 1)
            filed.append(self.file(*ends[-2:]))
        self.assertEqual([self.reports(*period) for period in itertools.pairwise(ends)], filed)

        closings: dict[tuple[str, int], int] = {}
        for movements, value in filed:
            self.assertEqual({(r["sku"], r["warehouse"]): r["opening"] for r in movements if r["opening"]}, closings)
            closings = {(r["sku"], r["warehouse"]): r["closing"] for r in movements if r["closing"]}
            valued = {(r["sku"], r["warehouse"]): r["on_hand"] - r["shortfall"] for r in value}
            self.assertEqual({key: units for key, units in valued.items() if units}, closings)
            self.seen.update(in_transit=sum(row["in_transit"] for row in value))
            self.seen.update(moved_in=sum(row["late_added"] - row["late_removed"] for row in movements))
        self.assertEqual(-sum(row["sales"] for movements, _ in filed for row in movements), self.seen["sold"])
        print("exercised:", dict(self.seen))
        self.assertGreater(min(self.seen.values()), 0, self.seen)


class Pages(ClusterCase):
    def test_the_first_and_the_last_page_agree_while_orders_take_from_both(self) -> None:
        skus = [f"s{number:05}" for number in range(11000)]
        self.holdfast("import", "-", input="sku,on_hand\n" + "".join(f"{sku},100000\n" for sku in skus))
        stop = threading.Event()

        def sell(till: int) -> None:
            for number in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
                self.holdfast("order", "sell", f"{till}-{number}", f"{skus[0]}=1", f"{skus[-1]}=1")

        tills = [threading.Thread(target=sell, args=(till,)) for till in range(2)]
        for till in tills:
            till.start()
            self.addCleanup(till.join)
        self.addCleanup(stop.set)
        closings = set()
        for options in ((), ("--by", "occurred"), ("--stale",), ("--by", "occurred", "--stale")):
            rows = self.holdfast("report", "movements", "-", *options).stdout.splitlines()
            first, last = (row.partition(",")[2] for row in (rows[1], rows[-1]))
            self.assertEqual((first, len(rows)), (last, len(skus) + 1), options)
            closings.add(first)
        self.assertGreater(len(closings), 1)


if __name__ == "__main__":
    harness.main()
