#!/usr/bin/python3
"""Applies a large feed while orders run, undoes it, and checks every stock level after each step.

It does so for FEED_ROWS rows and for a tenth of them, each on a new node, and compares the cost. The default is a short form. With
a million rows or more, no cost may grow more than 12 times:

    ./dev build products tests/integration/stubs.stamp
    FEED_ROWS=1000000 tests/integration/test_feed_scale.py
"""

import collections
import contextlib
import csv
import datetime
import json
import os
import random
import subprocess
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import harness  # first: it finds grpcio and the stubs
from harness import HOLDFAST, WORK, wait_until

from cluster import Client, Cluster, deduct, reserve, verdict_name

ROWS = int(os.environ.get("FEED_ROWS", "10000"))
MAX_GROWTH = 12
ORDER_PAUSE_SECONDS = 0.005
INITIAL = 1_000_000


def sku_of(row: int) -> str:
    """Scatters the SKUs, as an ERP's order is not the ledger's."""
    return f"SKU-{row * 2654435761 % 2**32:010d}"


def observed(row: int) -> int:
    """The feed corrects every second row."""
    return INITIAL + row % 2 * (row % 1000 - 500)


def peak_mib(pid: int) -> float:
    """The peak resident memory of a process."""
    status = Path(f"/proc/{pid}/status").read_text()
    return next((int(each.split()[1]) / 1024 for each in status.splitlines() if each.startswith("VmHWM:")), 0)


class Shop:
    """One node with a catalog, and the units that were sold from it."""

    def __init__(self, cluster: Cluster, rows: int) -> None:
        self.cluster = cluster
        self.rows = rows
        self.directory: Path = WORK.new("feed")
        self.sold: collections.Counter[str] = collections.Counter()
        self.orders = 0

    def sell(self, stop: threading.Event) -> None:
        """Places orders until it is told to stop."""
        client = Client(self.cluster.endpoints.split(","))
        draw = random.Random(self.orders)
        with contextlib.closing(client):
            while not stop.wait(ORDER_PAUSE_SECONDS):
                order, sku = f"order-{self.orders}", sku_of(draw.randrange(self.rows))
                for method, request in (("Reserve", reserve(order, (sku, 2))), ("Deduct", deduct(order))):
                    verdict = verdict_name(client.call(method, request).verdict)
                    if verdict != "OK":
                        raise AssertionError(f"{method} of {order}: {verdict}")
                self.sold[sku] += 2
                self.orders += 1

    @contextlib.contextmanager
    def selling(self) -> Iterator[None]:
        """Orders run from before the block until its end."""
        stop = threading.Event()
        before = self.orders
        with ThreadPoolExecutor(1) as pool:
            seller = pool.submit(self.sell, stop)
            try:
                wait_until(lambda: self.orders >= before + 10 or seller.done(), "no orders are placed", timeout=30)
                yield
            finally:
                stop.set()
            seller.result()

    def node_seconds(self) -> float:
        """The node's processor time."""
        return time.clock_gettime(~self.cluster.leader().process.pid << 3 | 2)

    def run(self, *arguments: object) -> tuple[dict[str, object], dict[str, float]]:
        """Runs a command, and returns its summary and its cost."""
        begun, node_before, orders_before = time.monotonic(), self.node_seconds(), self.orders
        with (self.directory / "messages").open("w") as messages:
            command = [HOLDFAST, *arguments, "-o", "json", "--endpoints", self.cluster.endpoints]
            process = harness.spawn(command, stdout=subprocess.PIPE, stderr=messages)
        # The peak that wait4 reports would include this process's memory, from before the exec.
        memory = 0.0
        while (ended := os.wait4(process.pid, os.WNOHANG))[0] == 0:
            memory = peak_mib(process.pid) or memory
            time.sleep(0.01)
        process.returncode = os.waitstatus_to_exitcode(ended[1])
        with process.stdout:
            output = process.stdout.read()
        if process.returncode != 0:
            raise AssertionError((self.directory / "messages").read_text())
        cost = {
            "elapsed s": time.monotonic() - begun,
            "processor s, command and node": ended[2].ru_utime + ended[2].ru_stime + self.node_seconds() - node_before,
            "peak MiB, command": memory,
            "peak MiB, node": peak_mib(self.cluster.leader().process.pid),
            "orders meanwhile": self.orders - orders_before,
        }
        return json.loads(output), cost

    def write(self, quantities: Iterator[int]) -> Path:
        """Writes a stock list."""
        path = self.directory / "feed.csv"
        with path.open("w") as file:
            file.write("sku,on_hand\n")
            file.writelines(f"{sku_of(row)},{quantity}\n" for row, quantity in enumerate(quantities))
        return path

    def wrong_levels(self, quantities: Iterator[int]) -> list[str]:
        """The SKUs that are not at their quantity less their sales."""
        path = self.directory / "export.csv"
        harness.holdfast("export", "stock", path, endpoints=self.cluster.endpoints, timeout=600).check_returncode()
        with path.open(encoding="utf-8-sig", newline="") as file:
            found = {each["sku"]: int(each["on_hand"]) for each in csv.DictReader(file)}
        wrong = [
            sku
            for row, quantity in enumerate(quantities)
            if found.pop(sku := sku_of(row), None) != quantity - self.sold[sku]
        ]
        return (wrong + list(found))[:20]


class FeedScale(harness.TestCase):
    def measure(self, rows: int) -> dict[str, float]:
        """Returns the cost of the feed and of its undo."""
        cluster = self.open_cluster(1)
        shop = Shop(cluster, rows)
        shop.run("import", shop.write(INITIAL for _ in range(rows)))
        as_of = time.time() + 0.02
        path = shop.write(map(observed, range(rows)))
        wait_until(lambda: time.time() > as_of + 0.02, "the clock stands still")
        with shop.selling():
            summary, feed = shop.run(
                "import", path, "--as-of", datetime.datetime.fromtimestamp(as_of, datetime.UTC).isoformat()
            )
        self.assertEqual((summary["lines"], summary["stale"], summary["refused"]), (rows, 0, 0))
        self.assertEqual(shop.wrong_levels(map(observed, range(rows))), [])
        with shop.selling():
            _, undo = shop.run("undo", summary["import_id"])
        self.assertEqual(shop.wrong_levels(INITIAL for _ in range(rows)), [])
        cluster.stop()
        return {
            f"{step}: {name}": value for step, cost in (("feed", feed), ("undo", undo)) for name, value in cost.items()
        }

    def test_levels_are_exact_and_the_cost_is_linear(self) -> None:
        small, large = self.measure(ROWS // 10), self.measure(ROWS)
        ratios = {name: large[name] / small[name] if small[name] else 0 for name in large}
        print(f"\n{'rows':40}{ROWS // 10:12,}{ROWS:12,}{'ratio':>8}")
        for name, ratio in ratios.items():
            print(f"{name:40}{small[name]:12.2f}{large[name]:12.2f}{ratio:8.1f}")
        if ROWS >= 1_000_000:  # shorter runs are dominated by noise
            limited = {
                name: ratio for name, ratio in ratios.items() if name.startswith(("feed: processor", "feed: peak"))
            }
            self.assertLessEqual(max(limited.values()), MAX_GROWTH, limited)


if __name__ == "__main__":
    harness.main()
