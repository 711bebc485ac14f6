"""The stock movement report, calculated from a stock level's own events by the rule in docs/concepts/observations.md.

It shares nothing with the ledger's history, which has no shortfalls.
"""

import collections
import dataclasses

CAUSES = "deliveries transfersIn unknownReceipts transfersOut sales returns writeOffs adjustments counts sets offsets".split()
MOVEMENTS = CAUSES[:-3]


@dataclasses.dataclass
class Change:
    cause: str
    units: int
    booked: int
    occurred: int
    reason: str = ""


class Level:
    """The quantity is the newest observation plus the movements that occurred after it."""

    def __init__(self) -> None:
        self.movements: list[Change] = []
        self.corrections: list[Change] = []
        self.observations: list[tuple[int, int]] = []  # (time, units), oldest first

    def quantity_at(self, time: float) -> int:
        observed_at, units = max((each for each in self.observations if each[0] <= time), default=(0, 0))
        return units + sum(each.units for each in self.movements if observed_at < each.occurred <= time)

    def move(self, change: Change) -> None:
        self.movements.append(change)
        if later := [time for time, _ in self.observations if time >= change.occurred]:
            self.corrections.append(Change("offsets", -change.units, change.booked, later[0]))

    def observe(self, cause: str, units: int, booked: int, occurred: int) -> None:
        self.corrections.append(Change(cause, units - self.quantity_at(occurred), booked, occurred))
        self.observations.append((occurred, units))

    def summary(self, since: int, until: int, *, by_occurred: bool) -> dict[str, object]:
        figures = dict.fromkeys(["opening", *CAUSES], 0)
        reasons: dict[str, list[int]] = collections.defaultdict(lambda: [0, 0])
        for change in self.movements + self.corrections:
            time = change.occurred if by_occurred else change.booked
            if time < until:
                figures["opening" if time < since else change.cause] += change.units
            if since <= time < until and change.reason:
                reasons[change.reason][change.units < 0] += change.units
        closing = self.quantity_at(until - 1) if by_occurred else sum(figures.values())
        listed = [{"reason": name, "added": units[0], "removed": units[1]} for name, units in sorted(reasons.items())]
        return {**figures, "closing": closing, "reasons": listed, "estimatedLevels": 0}
