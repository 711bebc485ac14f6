"""What was measured, as lines: one for each load as it ends, and the medians of all rounds beside Holdfast's."""

import statistics
from collections.abc import Iterator

from peer import Figures, Form, Load


def head(title: str) -> str:
    return f"\n{title:<64} {'/s':>9} {'p50 ms':>8} {'p99 ms':>8}"


def line(name: str, load: object, figures: Figures) -> str:
    return f"{name:<26} {load!s:<37} {figures.per_second:>9,.0f} {figures.p50_ms:>8.2f} {figures.p99_ms:>8.2f}"


class Table:
    def __init__(self, reference: str) -> None:
        self._reference = reference
        self._rounds: dict[Load, dict[str, list[Figures]]] = {}

    def add(self, load: Load, name: str, figures: Figures) -> None:
        self._rounds.setdefault(load, {}).setdefault(name, []).append(figures)

    def lines(self) -> Iterator[str]:
        """Of each load those who bore it, and how the reference compares."""
        yield head("medians, beside the slowest and the fastest round")
        for load, peers in self._rounds.items():
            yield str(load)
            medians = {name: median(rounds) for name, rounds in peers.items()}
            for name, figures in medians.items():
                speeds = [each.per_second for each in peers[name]]
                text = line(f"  {name}", f"{min(speeds):,.0f} to {max(speeds):,.0f}", figures)
                if name != self._reference and self._reference in medians:
                    text += f"   {self._reference} is {compare(load.form, medians[self._reference], figures):.2f} times as fast"
                yield text


def median(rounds: list[Figures]) -> Figures:
    return Figures(
        statistics.median(figures.per_second for figures in rounds),
        statistics.median(figures.p50_ms for figures in rounds),
        statistics.median(figures.p99_ms for figures in rounds),
    )


def compare(form: Form, reference: Figures, peer: Figures) -> float:
    """How many times as fast the reference is: for one caller by what a call takes, else by how many are done."""
    return peer.p50_ms / reference.p50_ms if form is Form.ONE else reference.per_second / peer.per_second
