"""Other shapes of load, against another build: one hot SKU, a lone caller, distant callers, and real orders."""

import argparse
import json
import subprocess
from collections.abc import Callable
from pathlib import Path

from peer import SKUS
from scale_checkout import READS
from scale_cluster import Figures, Nodes, baseline_of, expect, workplace
from workplace import PORTS

REPLAY_STOCK = 700  # the best sellers of the UCI Online Retail data set run out
DELAY_MS = 2
DELAY_PROXY = Path(__file__).resolve().parents[1] / "peers/go_load/delay/main.go"


def turn_seconds(options: argparse.Namespace) -> int:
    """Returns the length of one measurement."""
    return max(1, int(options.seconds) // 120)


def run_load(options: argparse.Namespace, *command: object) -> Figures:
    """Runs the command on a new cluster, and returns its figures."""
    with workplace(options) as place:
        figures: Figures = json.loads(
            Nodes(place, options, 3).run(*command, "--clients", options.clients, "-o", "json")
        )
    return figures


def hot_sku_rate(options: argparse.Namespace) -> float:
    """Returns Reserves per second."""
    figures = run_load(options, "bench", "--distribution", "hot", "--duration", f"{turn_seconds(options)}s")
    expect("failed Reserves", figures["errors"], 0)
    return figures["ops_per_s"]


def replay_rate(options: argparse.Namespace) -> float:
    """Returns replays per second."""
    return 1 / run_load(options, "replay", options.orders_file.resolve(), "--stock", REPLAY_STOCK)["seconds"]


def lone_latency(options: argparse.Namespace) -> float:
    """Returns the median time of a checkout from a single caller."""
    with workplace(options) as place:
        nodes = Nodes(place, options, 3)
        nodes.stock(SKUS)
        return nodes.check_out(SKUS, turn_seconds(options), "--reads", READS, "--clients", 1)["p50_ms"]


def distant_rate(options: argparse.Namespace) -> float:
    """Returns checkouts per second through a proxy that delays requests to the leader."""
    with workplace(options) as place:
        proxy = place.directory / "delay"
        subprocess.run(["go", "build", "-o", proxy, DELAY_PROXY], cwd=place.directory, check=True)
        nodes = Nodes(place, options, 3)
        nodes.stock(SKUS)
        leader = nodes.addresses[int(nodes.metrics()["holdfast_raft_leader_id"]) - 1]
        address = f"127.0.0.1:{place.port + PORTS - 1}"
        place.serve([proxy, "-listen", address, "-target", leader, "-delay", f"{DELAY_MS}ms"])
        place.wait_until(lambda: "ready" in (place.directory / "server-2.log").read_text())
        load = nodes.check_out(SKUS, turn_seconds(options), "--reads", READS, "--endpoints", address)
    expect("the client used the proxy", load["p50_ms"] > (READS + 1) * DELAY_MS, True)
    return load["ops_per_s"]


def ratio(rate: Callable[[argparse.Namespace], float], options: argparse.Namespace) -> float:
    """Runs this build, the baseline twice, and this build again, so that a steady drift affects both alike."""
    baseline = baseline_of(options)
    first, second, third, fourth = map(rate, (options, baseline, baseline, options))
    return (first + fourth) / (second + third)


def measure(options: argparse.Namespace) -> Figures:
    """Runs one round. Each build uses its own clients."""
    figures = {
        "ratio: hot SKU rate / baseline": ratio(hot_sku_rate, options),
        "ratio: latency of a lone caller / baseline": ratio(lone_latency, options),
        f"ratio: checkouts/s behind {DELAY_MS} ms / baseline": ratio(distant_rate, options),
    }
    if options.orders_file:
        figures["ratio: replay rate / baseline"] = ratio(replay_rate, options)
    return figures
