"""Two other shapes of load, against another build: Reserves of one hot SKU, and a replay of real orders."""

import argparse
import json
from collections.abc import Callable

from scale_cluster import Figures, Nodes, expect, workplace

REPLAY_STOCK = 700  # the best sellers of the UCI Online Retail data set run out


def run_load(options: argparse.Namespace, *command: object) -> Figures:
    """Runs the command on a new cluster, and returns its figures."""
    with workplace(options) as place:
        figures: Figures = json.loads(
            Nodes(place, options, 3).run(*command, "--clients", options.clients, "-o", "json")
        )
    return figures


def hot_sku_rate(options: argparse.Namespace) -> float:
    """Returns Reserves per second."""
    figures = run_load(options, "bench", "--distribution", "hot", "--duration", f"{max(1, options.seconds // 120)}s")
    expect("failed Reserves", figures["errors"], 0)
    return figures["ops_per_s"]


def replay_rate(options: argparse.Namespace) -> float:
    """Returns replays per second."""
    return 1 / run_load(options, "replay", options.orders_file.resolve(), "--stock", REPLAY_STOCK)["seconds"]


def ratio(rate: Callable[[argparse.Namespace], float], options: argparse.Namespace) -> float:
    """Runs this build, the baseline twice, and this build again, so that a steady drift affects both alike."""
    baseline = argparse.Namespace(**vars(options) | {"build": options.baseline.resolve()})
    first, second, third, fourth = map(rate, (options, baseline, baseline, options))
    return (first + fourth) / (second + third)


def measure(options: argparse.Namespace) -> Figures:
    """Runs one round. Each build uses its own holdfast command."""
    figures = {"ratio: hot SKU rate / baseline": ratio(hot_sku_rate, options)}
    if options.orders_file:
        figures["ratio: replay rate / baseline"] = ratio(replay_rate, options)
    return figures
