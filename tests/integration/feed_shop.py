"""Applies and undoes a feed while orders run, and checks every stock level. Shared by a test and bench/feed-scale."""

import collections
import contextlib
import csv
import datetime
import json
import os
import random
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import harness  # first: it finds grpcio and the stubs
from harness import HOLDFAST, WORK, wait_until

# mypy takes the folder cluster/ for this module.
from cluster import Client, Cluster, deduct, reserve, verdict_name  # type: ignore[attr-defined]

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
        with (self.directory / "messages").open("w") as messages, (self.directory / "output").open("w") as output:
            command = [HOLDFAST, *arguments, "-o", "json", "--endpoints", self.cluster.endpoints]
            process = harness.spawn(command, stdout=output, stderr=messages)
        # The peak that wait4 reports would include this process's memory, from before the exec.
        memory = 0.0
        while (ended := os.wait4(process.pid, os.WNOHANG))[0] == 0:
            memory = peak_mib(process.pid) or memory
            time.sleep(0.01)
        process.returncode = os.waitstatus_to_exitcode(ended[1])
        if process.returncode != 0:
            raise AssertionError((self.directory / "messages").read_text())
        cost = {
            "elapsed s": time.monotonic() - begun,
            "processor s, command and node": ended[2].ru_utime + ended[2].ru_stime + self.node_seconds() - node_before,
            "peak MiB, command": memory,
            "peak MiB, node": peak_mib(self.cluster.leader().process.pid),
            "orders meanwhile": self.orders - orders_before,
        }
        return json.loads((self.directory / "output").read_text()), cost

    def write(self, quantities: Iterator[int]) -> Path:
        """Writes a stock list."""
        path = self.directory / "feed.csv"
        with path.open("w") as file:
            file.write("sku,on_hand\n")
            file.writelines(f"{sku_of(row)},{quantity}\n" for row, quantity in enumerate(quantities))
        return path

    def check_levels(self, quantities: Iterator[int], step: str) -> None:
        """Fails unless the ledger has exactly these stock levels, less their sales."""
        path = self.directory / "export.csv"
        harness.holdfast("export", "stock", path, endpoints=self.cluster.endpoints, timeout=600).check_returncode()
        with path.open(encoding="utf-8-sig", newline="") as file:
            found = {each["sku"]: int(each["on_hand"]) for each in csv.DictReader(file)}
        wrong = [
            sku
            for row, quantity in enumerate(quantities)
            if found.pop(sku := sku_of(row), None) != quantity - self.sold[sku]
        ]
        if wrong or found:
            raise AssertionError(f"wrong stock levels after the {step}: {(wrong + list(found))[:20]}")


def apply_and_undo(cluster: Cluster, rows: int) -> dict[str, float]:
    """Loads an empty cluster, applies a feed and undoes it. Checks the levels after both, and returns their costs."""
    shop = Shop(cluster, rows)
    shop.run("import", shop.write(INITIAL for _ in range(rows)))
    as_of = time.time() + 0.02
    path = shop.write(map(observed, range(rows)))
    wait_until(lambda: time.time() > as_of + 0.02, "the clock stands still")
    with shop.selling():
        summary, feed = shop.run(
            "import", path, "--as-of", datetime.datetime.fromtimestamp(as_of, datetime.UTC).isoformat()
        )
    if (summary["lines"], summary["stale"], summary["refused"]) != (rows, 0, 0):
        raise AssertionError(f"the feed did not apply all {rows} rows: {summary}")
    shop.check_levels(map(observed, range(rows)), "feed")
    with shop.selling():
        _, undo = shop.run("undo", summary["import_id"])
    shop.check_levels((INITIAL for _ in range(rows)), "undo")
    return {f"{step}: {name}": value for step, cost in (("feed", feed), ("undo", undo)) for name, value in cost.items()}
