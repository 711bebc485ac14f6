"""Runs `holdfast`, with the faults of faults.c, against a real node whose ledger is new for every run.

These variables describe the ledger, like the argument `given`:

  STAND_IN_STOCKS=N          it has N stock levels: sku-000000 with 0 units, sku-000001 with 1, and so on
  STAND_IN_HOLD=ORDER:SKU:N  and this order, which holds N units of the SKU
  STAND_IN_STATE=FILE        receives "SKU on_hand reserved" for each stock level afterwards, unless a usage error
                             ended the run before it changed anything
"""

import csv
import datetime
import io
import json
import os
import pathlib
import random
import shlex
import shutil
import subprocess
import sys
import time
import unittest
from collections.abc import Sequence
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "integration"))

import harness  # noqa: E402  # first: it finds grpcio and the stubs
from holdfast.v1 import ledger_pb2  # noqa: E402
from terminal import run_on_terminal  # noqa: E402

from cluster import Cluster, execute, list_all, set_stock  # noqa: E402

PROGRAM = sys.argv.pop(1)
USAGE = 2

Setup = tuple[int, tuple[str, ...]]  # the number of stock levels, and the commands that follow


class Ledger:
    """A single node, after the commands of a setup. A step "@TIME" sets the node's clock."""

    def __init__(self, setup: Setup) -> None:
        self.setup = setup
        stocks, steps = setup
        has_clock = bool(steps) and steps[0].startswith("@")
        self.cluster = Cluster(
            1, election_timeout_ms=100, program=harness.HOLDFASTD_NEXT if has_clock else harness.HOLDFASTD
        )
        self.node = self.cluster.nodes[0]
        self.clock = self.cluster.directory / "clock"
        self.node.environment = {"HOLDFAST_TEST_CLOCK_FILE": str(self.clock), "HOLDFAST_TEST_SAME_VERSION": "1"}
        if has_clock:
            self.set_clock(steps[0])
        self.cluster.start()
        for first in range(0, stocks, 1000):
            batch = [set_stock(f"sku-{number:06d}", number) for number in range(first, min(first + 1000, stocks))]
            self.node.stubs.ledger.Execute(execute(*batch))
        for step in steps[has_clock:]:
            self.take_step(step)
        self.index = self.applied_index()

    def set_clock(self, step: str) -> None:
        ahead = datetime.datetime.fromisoformat(step[1:]).timestamp() - time.time()
        self.clock.write_text(str(int(ahead * 1000)))

    def take_step(self, step: str) -> None:
        if step.startswith("@"):  # a node follows a jump of its clock at once only when it starts
            self.cluster.stop()
            self.set_clock(step)
            self.cluster.start()
        else:
            run = harness.holdfast(*shlex.split(step), endpoints=self.cluster.endpoints)
            assert run.returncode == 0, (step, run.stdout, run.stderr)

    def applied_index(self) -> int:
        return int(self.node.status(harness.seconds(30)).applied_index)

    def levels(self) -> str:
        rows = list_all(self.node.stubs.ledger.ListStock, ledger_pb2.ListStockRequest(page_size=1000), "stocks")
        return "".join(f"{row.sku} {row.on_hand} {row.reserved}\n" for row in rows)


_running: list[Ledger] = []  # at most one; it serves again while no run has changed it


def _stop() -> None:
    while _running:
        cluster = _running.pop().cluster
        cluster.stop()
        shutil.rmtree(cluster.directory)


unittest.addModuleCleanup(_stop)


def environment(given: Sequence[str] = (), **variables: str) -> dict[str, str]:
    """The environment of a run, whose ledger is ready."""
    hold = variables.get("STAND_IN_HOLD")
    holds = ["order reserve {} {}={}".format(*hold.split(":"))] if hold else []
    setup = (int(variables.get("STAND_IN_STOCKS", "0")), (*holds, *given))
    if not _running or _running[0].setup != setup or _running[0].index != _running[0].applied_index():
        _stop()
        _running.append(Ledger(setup))
    clean = {name: value for name, value in os.environ.items() if not name.startswith(("HOLDFAST_", "STAND_IN_"))}
    return clean | {"HOLDFAST_ENDPOINTS": _running[0].cluster.endpoints} | variables


def holdfast(*args: str, given: Sequence[str] = (), **variables: str) -> subprocess.CompletedProcess[bytes]:
    env = environment(given, **variables)
    before = _running[0].levels() if "STAND_IN_STATE" in env else None
    run = subprocess.run(
        [PROGRAM, *args],
        env=env,
        capture_output=True,
        timeout=harness.seconds(120),
        check=False,
        stdin=subprocess.DEVNULL,
    )
    if before is not None:
        after = _running[0].levels()
        if run.returncode != USAGE or after != before:
            pathlib.Path(env["STAND_IN_STATE"]).write_text(after, encoding="utf-8")
    return run


def holdfast_watched(
    *args: str, given: Sequence[str] = (), press: tuple[bytes, bytes] | None = None, columns: int = 80, **variables: str
) -> tuple[int, str]:
    """Runs at a terminal. Returns the exit status and what the terminal shows."""
    status, shown = run_on_terminal([PROGRAM, *args], environment(given, **variables), press, columns)
    return status, shown


def lines_of(result: subprocess.CompletedProcess[bytes]) -> list[Any]:
    return [json.loads(line) for line in result.stdout.decode().splitlines()]


def made_orders(seed: int, invoices: int = 400, skus: int = 40) -> str:
    """Orders of the same shape as real ones: a skew, lines that do not stand together, returns, corrections."""
    draw = random.Random(seed)
    rows = []
    for number in range(invoices):
        invoice = ("C" if draw.random() < 0.15 else "") + str(536365 + number)
        for _ in range(draw.randint(1, 12)):
            sku = f"s{min(int(draw.paretovariate(0.7)), skus)}"
            quantity = draw.choice([1, 1, 2, 3, 6, 12, 0, -1]) if draw.random() < 0.97 else -5
            quantity = -abs(quantity) if invoice.startswith("C") and draw.random() < 0.9 else quantity
            rows.append((number + draw.choice([0, 0, 0, 3]), invoice, sku, quantity))
    rows.sort(key=lambda row: row[0])
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\r\n")
    writer.writerow(["time", "invoice", "stock_code", "quantity"])
    writer.writerows(rows)
    return out.getvalue()
