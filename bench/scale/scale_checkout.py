"""Sustained checkouts with expiry, purging and stock reads, on three nodes and on one PostgreSQL."""

import argparse
import concurrent.futures
import json
import sys

from peer import SKUS, Checkout
from postgresql import PostgreSQL
from scale_cluster import MIB, Figures, Nodes, expect, workplace

READS = 5
SAMPLE_SECONDS = 5
# Compaction keeps pace if the peak of its debt grows by at most this factor from one half to the next. The debt
# itself rises and falls with each compaction.
STEADY_GROWTH = 1.25


def debt_mib(metrics: Figures) -> float:
    """Returns the compaction debt. RocksDB's estimate includes level 0 only once that is due."""
    return max(metrics["holdfast_state_level0_bytes"], metrics["holdfast_state_compaction_pending_bytes"]) / MIB


def run_half(nodes: Nodes, skus: int) -> Figures:
    """Runs half of --seconds, and samples the debt meanwhile."""
    samples = [nodes.metrics()]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(nodes.check_out, skus, nodes.options.seconds // 2, "--reads", READS)
        while concurrent.futures.wait([running], SAMPLE_SECONDS).not_done:
            samples.append(nodes.metrics())
    samples.append(nodes.metrics())
    load = running.result()
    throttled = "holdfast_state_slowed_seconds_total"
    return {
        "checkouts/s": load["ops_per_s"],
        "p99 ms": load["p99_ms"],
        "read p99 ms": load["read_p99_ms"],
        "CPU us": load["cpu_us"],
        "peak state MiB": max(sample["holdfast_state_bytes"] for sample in samples) / MIB,
        "peak debt MiB": max(map(debt_mib, samples)),
        "final debt MiB": debt_mib(samples[-1]),
        "throttled s": samples[-1][throttled] - samples[0][throttled],
    }


def show_progress(run: str, figures: Figures) -> None:
    """Prints a run's figures as soon as they are known, because a round can take more than an hour."""
    print(f"{run}: " + ", ".join(f"{name} {value:.1f}" for name, value in figures.items()), file=sys.stderr)


def sustain(options: argparse.Namespace, skus: int, storage: str) -> Figures:
    """Returns the figures of the last half, on a new cluster."""
    with workplace(options) as place:
        nodes = Nodes(place, options, 3, storage)
        nodes.stock(skus)
        nodes.settle()
        halves = [run_half(nodes, skus)]
        keeps_pace = False
        while not keeps_pace and len(halves) < 2 + options.extensions:
            halves.append(run_half(nodes, skus))
            show_progress(f"{skus:,} SKUs, {storage} storage, half {len(halves)}", halves[-1])
            keeps_pace = 0 < halves[-1]["peak debt MiB"] <= STEADY_GROWTH * halves[-2]["peak debt MiB"]
        history = nodes.run("stock", "history", f"bench-{skus:07}", "-o", "json").splitlines()
        expect("unpurged rows of the import", sum(json.loads(row).get("op") == "SET" for row in history), 0)
    if not keeps_pace:
        options.caveats.add(f"compaction reached no steady state ({storage} storage, {skus:,} SKUs)")
    return halves[-1] | {"warm-up s": (len(halves) - 1) * (options.seconds // 2)}


def measure(options: argparse.Namespace) -> Figures:
    """Runs one round. PostgreSQL warms up for as long as Holdfast did."""
    large = sustain(options, options.skus, "default")
    small = sustain(options, min(SKUS, options.skus), "default")
    load = Checkout(
        options.skus,
        options.clients,
        options.seconds // 2,
        options.ttl,
        options.retention,
        reads=READS,
        min_warm_up_seconds=int(large["warm-up s"]),
    )
    with workplace(options) as place:
        peer = PostgreSQL().check_out(place, load)[PostgreSQL.name]
    runs = {"large catalogue": large, "small catalogue": small}
    runs["PostgreSQL"] = {"checkouts/s": peer.per_second, "p99 ms": peer.p99_ms, "CPU us": peer.cpu_us}
    show_progress("PostgreSQL", runs["PostgreSQL"])
    figures = {
        "ratio: checkout rate / PostgreSQL": large["checkouts/s"] / peer.per_second,
        "ratio: checkout rate / small catalogue": large["checkouts/s"] / small["checkouts/s"],
    }
    for storage in options.storage:
        runs[storage] = sustain(options, options.skus, storage)
        for name in ("checkouts/s", "CPU us", "read p99 ms"):
            figures[f"ratio: {name}, {storage} / default"] = runs[storage][name] / large[name]
    return figures | {f"{run}: {name}": value for run, values in runs.items() for name, value in values.items()}
