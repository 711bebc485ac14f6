#!/usr/bin/python3
"""`holdfast count due`, and ABC classes by value. Each test has its own warehouse."""

import itertools
import re
import subprocess
import time

import harness  # first: it finds grpcio and the stubs
from archive_faults import Clock
from command import USAGE, ClusterCase
from harness import WORK

DAY = 86400
_warehouses = itertools.count(10)


class Shop(ClusterCase):
    """The SKUs a, b and c have sold 80, 15 and 5 units, and d has sold none."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)

    def setUp(self):
        self.here = self.open_shop(a=80, b=15, c=5, d=0)

    def open_shop(self, **sales):
        number = next(_warehouses)
        here = f"--warehouse {number}"
        lines = [f"warehouse put {number} --name shop-{number}"]
        lines += [f"stock set {sku} 100 {here}" for sku in sales]
        lines += [f"order sell {number}-{sku} {sku}={units} {here}" for sku, units in sales.items() if units]
        self.holdfast("batch", "-", input="".join(f"{line}\n" for line in lines))
        return here.split()

    def costs(self, **costs):
        path = WORK.new("costs") / "costs.csv"
        path.write_text("sku,unit_cost\n" + "".join(f"{sku},{cost}\n" for sku, cost in costs.items()))
        return "--costs", path

    def classes(self, *arguments):
        return [row["sku"] + row["abc_class"] for row in self.json_lines(*arguments)]

    def lines_of(self, count):
        return [row["sku"] for row in self.json_lines("count", "show", count, "--to-count") if "sku" in row]

    def counts(self, here):
        return [row["count_id"] for row in self.json_lines("count", "list") if row["warehouse"] == int(here[1])]


class CountDue(Shop):
    def due(self, *options, after_days=0):
        clock = Clock()
        clock.set(after_days * DAY)
        run = self.holdfast("count", "due", "-", *self.here, *options, environment=clock.env)
        return [line.split(",")[0] for line in run.stdout.splitlines()[1:]]

    def count(self, name, *skus, end="post"):
        name = f"{name}-{self.here[1]}"
        self.holdfast("count", "open", name, *skus, *self.here)
        self.holdfast("count", "submit", name, *(f"{sku}=7" for sku in skus))
        if end:
            self.holdfast("count", end, name)

    def test_each_class_has_its_interval(self):
        self.assertEqual(self.classes("count", "due", *self.here), ["aA", "bB"])
        self.assertEqual(self.due(after_days=366), ["a", "b", "c", "d"])
        self.count("all", *"abcd")
        expected = {29: [], 31: ["a"], 91: ["a", "b"], 364: ["a", "b"], 366: ["a", "b", "c", "d"]}
        self.assertEqual({days: self.due(after_days=days) for days in expected}, expected)
        self.assertEqual(self.due("--every-c", "7d", after_days=31), ["c", "d", "a"])

    def test_only_a_posted_count_postpones_the_next(self):
        self.count("cancelled", "a", end="cancel")
        self.holdfast("stock", "set", "b", "3", *self.here)
        self.assertEqual(self.due(), ["a", "b"])
        self.count("posted", "b")
        self.assertEqual(self.due(), ["a"])

    def test_open_counts_and_retired_skus_are_skipped(self):
        self.count("submitted", "a", end=None)
        self.holdfast("stock", "retire", "d", *self.here)
        self.assertEqual(self.due("--every-c", "1d"), ["b", "c"])
        self.holdfast("count", "open", "whole", *self.here)
        self.assertEqual(self.due("--every-c", "1d"), [])

    def test_a_schedule_opens_one_count_a_day(self):
        hours_behind = (time.gmtime().tm_hour - 12) % 24

        def run_on(day):
            # In these time zones it is about noon, on two consecutive days.
            zone = {"TZ": f"UTC{hours_behind - 24 * day:+d}"}
            return self.holdfast("count", "due", "--open", "--limit", "1", *self.here, environment=zone).stderr

        self.assertIn("2 SKUs are due", run_on(0))
        self.assertIn("already exists", run_on(0))
        run_on(1)
        self.assertIn("nothing is due", run_on(1))
        self.assertEqual([self.lines_of(count) for count in self.counts(self.here)], [["a"], ["b"]])

    def test_classes_can_go_by_value(self):
        self.assertEqual(self.classes("count", "due", *self.here, *self.costs(a=0.01, b=1, c=17)), ["cA", "bB"])

    def test_invalid_input_opens_nothing(self):
        for options in (self.costs(a="cheap"), ("--every-a", "30"), ("--limit", "0"), ("due.csv",)):
            self.holdfast("count", "due", "--open", *self.here, *options, status=USAGE)
        self.assertEqual(self.counts(self.here), [])


class AllWarehouses(Shop):
    def test_each_warehouse_has_its_own_classes_and_count(self):
        other = self.open_shop(a=1, d=99)
        self.holdfast("count", "due", "--open")
        found = [[self.lines_of(count) for count in self.counts(here)] for here in (self.here, other)]
        self.assertEqual(found, [[["a", "b"]], [["d"]]])


class SameAsReport(Shop):
    def test_returns_retired_levels_ties_and_the_period(self):
        here = self.open_shop(a=60, b=100, c=12, d=12, e=6, f=3, g=0)
        self.holdfast("order", "return", f"{here[1]}-a", "a=55", *here)
        self.holdfast("stock", "retire", "b", *here)
        for period in ((), ("--until", "1d")):
            report = self.classes("report", "abc", *here, *period)
            due = self.classes("count", "due", "--every-c", "1d", *here, *period)
            self.assertCountEqual(due, [row for row in report if row[0] != "b"])


class Timer(Shop):
    def run_unit(self, **settings):
        """Runs the service's commands with the sample configuration. Returns their messages."""
        packaging = harness.SOURCES / "packaging"
        sample = dict(re.findall(r"(?m)^([A-Z_]+)=(.*)", (packaging / "systemd/counts.env").read_text()))
        environment = {name: value for name, value in sample.items() if not name.startswith("HOLDFAST_")}
        environment |= {"HOLDFAST_ENDPOINTS": self.cluster.endpoints, **settings}
        unit = (packaging / "systemd/holdfast-counts.service.in").read_text()
        unit = unit.replace("@bindir@", str(harness.HOLDFAST.parent)).replace("$$", "$")
        script = "\n".join(re.findall(r"(?m)^ExecStart=(.*)", unit))
        run = subprocess.run(["sh", "-ec", script], env=environment, capture_output=True, text=True, check=False)
        self.assertEqual(run.returncode, 0, run.stderr)
        return run.stderr

    def test_the_service_opens_counts_and_applies_thresholds_if_told_to(self):
        self.assertNotIn("policies", self.run_unit())
        self.assertEqual([self.lines_of(count) for count in self.counts(self.here)], [["a", "b"]])
        self.assertIn("policies", self.run_unit(APPLY_THRESHOLDS="yes"))


class AbcByValue(Shop):
    def abc(self, *options):
        return self.classes("report", "abc", *self.here, *options)

    def test_equal_costs_give_the_classes_of_the_node(self):
        self.assertEqual(self.abc(*self.costs(a=0.1, b=0.1, c=0.1, d=0.1)), self.abc())
        self.assertEqual(self.abc(), ["aA", "bB", "cC", "dC"])

    def test_ranking_ties_and_options(self):
        costs = self.costs(a=0.125, b=0.666667, c=15, d=1000)
        self.assertEqual(self.abc(*costs), ["cA", "bA", "aB", "dC"])
        self.assertEqual(self.abc(*self.costs(a=0.1875, b=1, c=14)), ["cA", "aA", "bA", "dC"])
        self.assertEqual(self.abc(*costs, "--ascending", "--limit", "2"), ["dC", "aB"])
        (totals,) = self.json_lines("report", "abc", *self.here, *costs, "--totals")
        self.assertEqual((totals["net_sold"], totals["value_sold"]), (100, 95.000005))
        table = self.holdfast("report", "abc", *self.here, *costs, "--limit", "1").stdout
        self.assertIn("Showing 1 of 4 rows", table)
        self.assertIn("Class B: 1 SKU with 10.5 % of the value sold", table)
        self.holdfast("report", "abc", *self.here, *costs, "--class", "A", "--open-count", "dear")
        self.assertEqual(self.lines_of("dear"), ["b", "c"])

    def test_a_sku_without_a_cost_is_in_class_c(self):
        self.assertEqual(self.abc(*self.costs(c=1)), ["cA", "aC", "bC", "dC"])
        self.assertEqual(self.abc(*self.costs(other=1)), ["aC", "bC", "cC", "dC"])
        run = self.holdfast("report", "abc", *self.here, *self.costs(c=1))
        self.assertIn("no cost for 2 sold SKUs", run.stderr)


class Feeds(Shop):
    def test_levels_that_a_feed_may_have_postponed_are_counted(self):
        clock = Clock()
        clock.set(-400 * DAY)
        self.cluster = self.new_cluster(1)
        (node,) = self.cluster.nodes
        node.environment = clock.env
        self.cluster.start()
        self.holdfast("import", "-", input="sku,on_hand\nFED,5\nSTILL,5\n", environment=clock.env)
        self.cluster.stop()
        clock.set(0)
        self.cluster.start()
        self.holdfast("import", "-", "--as-of", "now", input="sku,on_hand\nFED,6\nNEW,5\n")
        due = self.holdfast("count", "due", "-")
        self.assertEqual([line.split(",")[0] for line in due.stdout.splitlines()[1:]], ["STILL"])
        self.assertRegex(due.stderr, "cannot tell a count from a feed for 1 stock level of class C.*--every-c 90d")
        due = self.holdfast("count", "due", "-", "--every-c", "90d")
        self.assertEqual((len(due.stdout.splitlines()), "cannot tell" in due.stderr), (4, False))


if __name__ == "__main__":
    harness.main()
