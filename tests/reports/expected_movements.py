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
    rests_on: "Observation | None" = None  # a correction's observation
    marked: int = 0  # the change of the damaged units


@dataclasses.dataclass(eq=False)
class Observation:
    cause: str
    time: int
    units: int
    is_opening: bool
    is_net: bool  # the damaged units were added to its figure


class Level:
    """The quantity is the newest observation plus the movements that occurred after it."""

    def __init__(self) -> None:
        self.movements: list[Change] = []
        self.corrections: list[Change] = []
        self.discards: list[Change] = []  # arrivals that were written off at once, and their write-offs
        self.losses: list[Change] = []  # in transit
        self.observations: list[Observation] = []  # oldest first

    def quantity_at(self, time: float) -> int:
        known = [(each.time, each.units) for each in self.observations if each.time <= time]
        observed_at, units = known[-1] if known else (0, 0)
        return units + sum(each.units for each in self.movements if observed_at < each.occurred <= time)

    def move(self, change: Change) -> None:
        self.movements.append(change)
        expected = change.units  # how much more the next observation should have found
        for each in self.observations:
            if each.time >= change.occurred:
                found = change.marked if each.is_net else 0
                each.units += found
                self.corrections.append(Change("offsets", found - expected, change.booked, each.time, rests_on=each))
                expected = found

    def observe(self, cause: str, units: int, booked: int, occurred: int, *, is_net: bool = False) -> None:
        if is_net:
            units += sum(each.marked for each in self.movements if each.occurred <= occurred)
        is_opening = not (self.movements or self.corrections)
        observation = Observation(cause, occurred, units, is_opening, is_net)
        difference = units - self.quantity_at(occurred)
        self.corrections.append(Change(cause, difference, booked, occurred, rests_on=observation))
        self.observations.append(observation)

    def undo(self, booked: int, position: int = -1) -> None:
        """Withdraws an observation, with the offsets that rest on it. Any later one takes their units over."""
        withdrawn = self.observations.pop(position)
        units = sum(each.units for each in self.corrections if each.rests_on is withdrawn)
        self.corrections.append(Change("offsets", -units, booked, withdrawn.time))
        if 0 <= position < len(self.observations):
            later = self.observations[position]
            self.corrections.append(Change("offsets", units, booked, later.time, rests_on=later))

    def summary(self, since: int, until: int, *, by_occurred: bool, cut_off: int = 0) -> dict[str, object]:
        def date_of(booked: int, occurred: int) -> int:
            return max(occurred, booked - cut_off if cut_off else 0) if by_occurred else booked

        figures = dict.fromkeys(["opening", *CAUSES], 0)
        late = [0, 0]
        reasons: dict[str, list[int]] = collections.defaultdict(lambda: [0, 0])
        changes = self.movements + self.corrections
        first = min((date_of(each.booked, each.occurred) for each in changes), default=0)
        for change in changes + self.discards:
            occurred = (
                min(first, change.occurred) if change.rests_on and change.rests_on.is_opening else change.occurred
            )
            cause = change.rests_on.cause if change.rests_on and by_occurred else change.cause
            time = date_of(change.booked, occurred)
            if time < until:
                figures["opening" if time < since else cause] += change.units
            if since <= time < until and change.reason:
                reasons[change.reason][change.units < 0] += change.units
            if cut_off and occurred < since <= time < until:
                late[change.units < 0] += change.units
        return figures | {
            "closing": self.quantity_at(until - 1) if by_occurred and not cut_off else sum(figures.values()),
            "reasons": [{"reason": name, "added": n[0], "removed": n[1]} for name, n in sorted(reasons.items())],
            "estimatedLevels": 0,
            "lostInTransit": sum(n.units for n in self.losses if since <= date_of(n.booked, n.occurred) < until),
            "lateAdded": late[0],
            "lateRemoved": late[1],
            "provisionalLevels": 0,
        }


def without_kinds(row: dict[str, object]) -> dict[str, object]:
    """If several observations in a row changed nothing, the history does not show the kind of the first."""
    kinds = CAUSES[-3:]
    return row | dict.fromkeys(kinds, 0) | {"offsets": sum(int(str(row[name])) for name in kinds)}
