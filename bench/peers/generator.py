"""Runs `holdfast bench` or go_load, which take the same --duration and print the same JSON."""

import json
import sys
from collections.abc import Sequence

from peer import Figures
from workplace import Workplace


def run_generator(place: Workplace, command: Sequence[object], seconds: int) -> Figures:
    """Orders that fail are reported, and do not count. If all of them fail, so does the generator."""
    printed, cpu_seconds = place.measure([*command, "--duration", f"{seconds}s"])
    result = json.loads(printed)
    if result["errors"]:
        print(f"{result['errors']:.0f} orders failed in the following load, and are not counted", file=sys.stderr)
    orders = result["ops_per_s"] * result["seconds"]
    return Figures(result["ops_per_s"], result["p50_ms"], result["p99_ms"], cpu_seconds * 1e6 / orders)
