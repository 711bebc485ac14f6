#!/usr/bin/python3
"""Reports give the previous release's figures for a ledger without undos, offsets, losses or shortfalls."""

import datetime
import itertools
import json
import random
import subprocess
from typing import Any

import harness
import released
from import_case import FeedCase

SKUS = ("a", "b", "c", "d")
TODAY = datetime.datetime.now(datetime.UTC).replace(microsecond=0)
Reports = dict[str, list[dict[str, Any]]]


def day(number: float) -> str:
    """The story's days are 0 to 60."""
    return (TODAY - datetime.timedelta(days=61 - number)).isoformat(timespec="seconds")


def story(prefix: str) -> list[list[str]]:
    """Batches of commands. Movements arrive out of order, but before the next observation."""
    dice = random.Random(1)
    levels = [(f"{prefix}{sku}", warehouse) for sku in SKUS for warehouse in (1, 2)]
    batches = []
    for first in range(0, 60, 10):
        batch = [f"stock set {sku} {dice.randint(300, 400)} --warehouse {w} --as-of {day(first)}" for sku, w in levels]
        for number in range(20):
            (sku, warehouse), name, units = dice.choice(levels), f"{prefix}{first}-{number}", dice.randint(2, 9)
            start = first + dice.uniform(0.1, 5)
            then, later = f"--occurred-at {day(start)}", f"--occurred-at {day(start + 4)}"
            line = f"{sku}={units}@{warehouse}"
            sale = f"order sell {name} {line} {then}"
            batch += dice.choice(
                (
                    [sale],
                    [sale, f"order return {name} {sku}=1@{warehouse} {later}"],
                    [f"stock adjust {sku} -{units} --warehouse {warehouse} --reason DAMAGE {then}"],
                    [f"transfer ship {name} {line} --to {3 - warehouse} {then}", f"transfer receive {name} {later}"],
                    [f"transfer ship {name} {line} --to {3 - warehouse} {then}"],
                )
            )
        batches.append(batch)
    return batches


class Figures(FeedCase):
    def setUp(self) -> None:
        self.cluster = self.open_cluster(1, program=released.holdfastd())
        self.endpoints = self.cluster.endpoints
        self.directory = harness.WORK.new("reports")
        self.program = released.holdfast()

    def run_program(self, *arguments: object) -> list[dict[str, Any]]:
        command = [self.program, *map(str, arguments), "-o", "json", "--endpoints", self.endpoints]
        run = harness.spawn(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        output, errors = run.communicate()
        self.assertEqual(run.returncode, 0, (arguments, output, errors))
        return [json.loads(line) for line in output.splitlines()]

    def play(self, prefix: str) -> None:
        for batch in story(prefix):
            self.run_program("batch", self.write("\n".join(batch)))

    def reports(self, prefix: str, basis: str, ends: list[str]) -> Reports:
        costs = self.write("sku,unit_cost\n" + "".join(f"{prefix}{sku},1.25\n" for sku in SKUS))
        found = {}
        for since, until in itertools.pairwise(ends):
            period = "--since", since, "--until", until
            for report, options in (
                ("movements", (*period, "--costs", costs)),
                ("value", ("--at", until, "--costs", costs)),
                ("turnover", period),
                ("best-sellers", period),
            ):
                rows = self.run_program("report", report, "--by", basis, "--sku-prefix", prefix, *options)
                found[f"{report} {until}"] = [row | {"sku": row["sku"].removeprefix(prefix)} for row in rows]
        return found

    def assert_same(self, new: Reports, old: Reports) -> None:
        """New columns do not count."""
        for name, rows in old.items():
            self.assertGreater(len(rows), 0, name)
            columns = set().union(*rows)
            kept = [{column: row[column] for column in columns & set(row)} for row in new[name]]
            self.assertEqual(kept, rows, name)

    def test_the_figures_stay_the_same(self) -> None:
        self.play("old-")
        periods = {"occurred": [day(number) for number in (-1, 13, 27, 44, 60)], "booked": [day(60), self.moment()]}
        self.run_program("stock", "set", "later", 1)
        expected = {basis: self.reports("old-", basis, ends) for basis, ends in periods.items()}
        node = self.cluster.nodes[0]
        self.assertEqual(node.terminate(), 0)
        node.program, self.program = harness.HOLDFASTD, harness.HOLDFAST
        node.start()
        self.cluster.wait_ready()
        for basis, ends in periods.items():
            self.assert_same(self.reports("old-", basis, ends), expected[basis])
        self.holdfast("cluster", "upgrade")
        self.play("new-")
        for prefix in ("old-", "new-"):
            self.assert_same(self.reports(prefix, "occurred", periods["occurred"]), expected["occurred"])
        print("rows compared:", sum(len(rows) for reports in expected.values() for rows in reports.values()))


if __name__ == "__main__":
    harness.main()
