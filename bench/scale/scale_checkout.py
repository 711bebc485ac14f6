"""Sustained checkouts with expiry, purging and stock reads, on three nodes and on PostgreSQL."""

import argparse
import concurrent.futures
import json
import sys

from peer import Checkout
from postgresql import PostgreSQL
from scale_cluster import MIB, Figures, Nodes, baseline_of, expect, workplace

READS = 5
CROWD_FACTOR = 8
CROWD_SHARE = 20  # the run with more callers lasts this fraction of --seconds
SAMPLE_SECONDS = 5
# Compaction keeps pace if the peak of its debt grows by at most this factor from one half to the next. The debt
# itself rises and falls with each compaction.
STEADY_GROWTH = 1.25


def debt_mib(metrics: Figures) -> float:
    """Returns the compaction debt. RocksDB's estimate includes level 0 only once that is due."""
    return max(metrics["holdfast_state_level0_bytes"], metrics["holdfast_state_compaction_pending_bytes"]) / MIB


def crowd_seconds(options: argparse.Namespace) -> int:
    """Returns the length of the run with more callers."""
    return max(1, int(options.seconds) // CROWD_SHARE)


def run_checkouts(nodes: Nodes, seconds: int, callers: int) -> Figures:
    """Runs checkouts, and samples the debt and the memory meanwhile."""
    before = list(nodes.node_metrics())
    samples = [nodes.metrics()]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(nodes.check_out, nodes.options.skus, seconds, "--reads", READS, "--clients", callers)
        while concurrent.futures.wait([running], SAMPLE_SECONDS).not_done:
            samples.append(nodes.metrics())
    samples.append(nodes.metrics())
    load = running.result()
    first, last = max(zip(before, nodes.node_metrics(), strict=True), key=lambda node: node[1]["holdfast_raft_leader"])
    if first["holdfast_raft_term"] != last["holdfast_raft_term"]:
        nodes.options.caveats.add("there was an election during a run, so the leader's figures may be too low")

    def per_checkout(counter: str) -> float:
        return (last[counter] - first[counter]) / (load["ops_per_s"] * load["seconds"])

    throttled = "holdfast_state_slowed_seconds_total"
    return {
        "checkouts/s": load["ops_per_s"],
        "p99 ms": load["p99_ms"],
        "read p99 ms": load["read_p99_ms"],
        "CPU us": load["cpu_us"],
        "leader CPU us": 1e6 * per_checkout("process_cpu_seconds_total"),
        "leader loop us": 1e6 * per_checkout("holdfast_loop_cpu_seconds_total"),
        "checkouts per entry": 1 / per_checkout("holdfast_raft_last_index"),
        "peak share of memory": max(sample["process_resident_memory_bytes"] for sample in samples)
        / last["holdfast_memory_budget_bytes"],
        "peak state MiB": max(sample["holdfast_state_bytes"] for sample in samples) / MIB,
        "peak debt MiB": max(map(debt_mib, samples)),
        "final debt MiB": debt_mib(samples[-1]),
        "throttled s": samples[-1][throttled] - samples[0][throttled],
    }


def show_progress(run: str, figures: Figures) -> None:
    """Prints a run's figures as soon as they are known, because a round can take more than an hour."""
    print(f"{run}: " + ", ".join(f"{name} {value:.1f}" for name, value in figures.items()), file=sys.stderr)


def with_crowd(figures: Figures, crowd: Figures) -> Figures:
    """Adds the main figures of the run with more callers."""
    names = ("checkouts/s", "p99 ms", "CPU us", "leader CPU us", "leader loop us")
    return figures | {f"{name} with more callers": crowd[name] for name in names if name in crowd}


def sustain(options: argparse.Namespace, run: str) -> Figures:
    """Returns the figures of the last half, on a new cluster."""
    with workplace(options) as place:
        nodes = Nodes(place, options, 3, purges=True)
        nodes.stock(options.skus)
        nodes.settle()
        halves = [run_checkouts(nodes, options.seconds // 2, options.clients)]
        keeps_pace = False
        while not keeps_pace and len(halves) < 2 + options.extensions:
            halves.append(run_checkouts(nodes, options.seconds // 2, options.clients))
            show_progress(f"{run}, half {len(halves)}", halves[-1])
            keeps_pace = 0 < halves[-1]["peak debt MiB"] <= STEADY_GROWTH * halves[-2]["peak debt MiB"]
        crowd = run_checkouts(nodes, crowd_seconds(options), CROWD_FACTOR * options.clients)
        history = nodes.run("stock", "history", f"bench-{options.skus:07}", "-o", "json").splitlines()
        expect("unpurged rows of the import", sum(json.loads(row).get("op") == "SET" for row in history), 0)
    if not keeps_pace:
        options.caveats.add(f"compaction reached no steady state ({run})")
    return with_crowd(halves[-1], crowd) | {"warm-up s": (len(halves) - 1) * (options.seconds // 2)}


def sustain_postgresql(options: argparse.Namespace, standbys: int) -> Figures:
    """Callers share a pool of connections. With more callers, it grows to --clients if that is faster."""
    load = Checkout(
        options.skus,
        options.clients,
        options.peer_seconds,
        options.ttl,
        options.retention,
        reads=READS,
        min_warm_up_seconds=options.peer_seconds,
    )
    with workplace(options) as place:
        servers = PostgreSQL(standbys)
        steady = servers.check_out(place, load)[PostgreSQL.name]
        crowd = servers.continue_checkouts(options.clients, crowd_seconds(options))
    crowd = max(crowd, steady, key=lambda run: run.per_second)
    figures = with_crowd(
        *(
            {"checkouts/s": run.per_second, "p99 ms of a connection": run.p99_ms, "CPU us": run.cpu_us}
            for run in (steady, crowd)
        )
    )
    show_progress(f"PostgreSQL with {standbys} standbys", figures)
    return figures


def measure(options: argparse.Namespace) -> Figures:
    """Runs one round."""
    others = {"baseline": sustain(baseline_of(options), "baseline")} if options.baseline else {}
    own = sustain(options, "Holdfast")
    others["PostgreSQL with standbys"] = sustain_postgresql(options, 2)
    others["one PostgreSQL"] = sustain_postgresql(options, 0)
    ratios = {
        f"ratio: {name} / {run}": own[name] / figures[name]
        for run, figures in others.items()
        for name in ("checkouts/s", "checkouts/s with more callers", "p99 ms", "leader loop us")
        if name in figures
    }
    runs = {"Holdfast": own} | others
    return ratios | {f"{run}: {name}": value for run, values in runs.items() for name, value in values.items()}
