"""What was measured, as lines: one for each load as it ends, and the medians of all rounds beside Holdfast's."""

import statistics
from collections.abc import Iterator

from peer import Checkout, Figures, Form, Load


def head(title: str) -> str:
    return f"\n{title:<64} {'/s':>9} {'p50 ms':>8} {'p99 ms':>8} {'cpu us':>7}"


def line(name: str, load: object, figures: Figures) -> str:
    cpu = f"{figures.cpu_us:,.0f}" if figures.cpu_us else ""
    return f"{name:<26} {load!s:<37} {figures.per_second:>9,.0f} {figures.p50_ms:>8.2f} {figures.p99_ms:>8.2f} {cpu:>7}"


class Table:
    def __init__(self, reference: str) -> None:
        self._reference = reference
        self._rounds: dict[Load | Checkout, dict[str, list[Figures]]] = {}

    def add(self, load: Load | Checkout, name: str, figures: Figures) -> None:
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
                    text += f"   {self._reference} is {compare(load, medians[self._reference], figures):.2f} times as fast"
                yield text
        yield from self._compare_checkouts()

    def _compare_checkouts(self) -> Iterator[str]:
        """What a large catalogue and purging cost the reference."""
        rates = [
            (load, median(peers[self._reference]).per_second)
            for load, peers in self._rounds.items()
            if isinstance(load, Checkout) and self._reference in peers
        ]
        for load, rate in rates[1:]:
            yield f"{self._reference}: {load}: {rate / rates[0][1]:.2f} times its rate for {rates[0][0]}"


def median(rounds: list[Figures]) -> Figures:
    return Figures(
        statistics.median(figures.per_second for figures in rounds),
        statistics.median(figures.p50_ms for figures in rounds),
        statistics.median(figures.p99_ms for figures in rounds),
        statistics.median(figures.cpu_us for figures in rounds),
    )


def compare(load: Load | Checkout, reference: Figures, peer: Figures) -> float:
    """How many times as fast the reference is: for one caller by what a call takes, else by how many are done."""
    is_one_caller = isinstance(load, Load) and load.form is Form.ONE
    return peer.p50_ms / reference.p50_ms if is_one_caller else reference.per_second / peer.per_second
