"""Applies and undoes a feed while orders run, and checks every stock level."""

import collections
import contextlib
import csv
import datetime
import json
import random
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import harness  # first: it finds grpcio and the stubs
from harness import WORK, wait_until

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

    def run(self, *arguments: object) -> dict[str, object]:
        """Runs a command, and returns its summary."""
        done = harness.holdfast(*arguments, "-o", "json", endpoints=self.cluster.endpoints, timeout=600)
        if done.returncode != 0:
            raise AssertionError(done.stderr)
        return dict(json.loads(done.stdout))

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


def apply_and_undo(cluster: Cluster, rows: int) -> None:
    """Loads an empty cluster, applies a feed and undoes it. Checks the levels after both."""
    shop = Shop(cluster, rows)
    shop.run("import", shop.write(INITIAL for _ in range(rows)))
    as_of = time.time() + 0.02
    path = shop.write(map(observed, range(rows)))
    wait_until(lambda: time.time() > as_of + 0.02, "the clock stands still")
    with shop.selling():
        summary = shop.run("import", path, "--as-of", datetime.datetime.fromtimestamp(as_of, datetime.UTC).isoformat())
    if (summary["lines"], summary["stale"], summary["refused"]) != (rows, 0, 0):
        raise AssertionError(f"the feed did not apply all {rows} rows: {summary}")
    shop.check_levels(map(observed, range(rows)), "feed")
    with shop.selling():
        shop.run("undo", summary["import_id"])
    shop.check_levels((INITIAL for _ in range(rows)), "undo")
