"""Which node to ask next.

One is preferred: the leader, as far as is known. A reply that names the leader moves that, a failure moves it on. A node that failed is suspect for a
while, which doubles with each further failure: it is not asked while another can be, even where others name it, for nodes go on naming a leader that
has just died. Every node takes every call, so a wrong choice costs a detour and never an answer. For many threads at once.

That holds only within one cluster. Configured endpoints are trusted, but an address from a leader hint gets no calls until a background probe has
verified it (_probe.py), and every later call to it names the expected node. A restored cluster names its predecessor; from then on every call lists
the predecessor as retired. The wrong node refuses such a call.
"""

import random
import re
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass

SUSPECT_MIN = 0.1  # seconds
SUSPECT_MAX = 10.0
MOST = 32  # addresses: what was given, and leaders that nodes have named
MAX_RETIRED = 8

_ADDRESS = re.compile(r"(\[[0-9A-Fa-f:.%]+\]|[^\s:/\[\]]+):([0-9]{1,5})")


def is_address(text: str) -> bool:
    found = _ADDRESS.fullmatch(text)
    return found is not None and 0 < int(found[2]) < 65536


class Place:
    def __init__(self, address: str, given: bool) -> None:
        self.address = address
        self.given = given
        self.failures = 0  # in a row
        self.failed_at = 0.0
        self.suspect_until = 0.0
        self.is_verified = False  # it is reachable and, unless it was given, known to be the hinted node
        self.is_probed = False  # a probe is in flight
        self.identity = ""  # expected of a hinted node


@dataclass(frozen=True)
class Report:
    """What a reply says about its cluster. Absent and malformed ids are empty."""

    cluster: str
    predecessor: str
    leader: str
    leader_id: str

    @staticmethod
    def of(metadata: Mapping[str, str]) -> Report:
        def read(name: str, pattern: str = "[0-9a-f]{16}") -> str:
            text = metadata.get(f"holdfast-{name}", "")
            return text if text and re.fullmatch(pattern, text) else ""

        return Report(read("cluster"), read("predecessor"), read("leader", ".+"), read("leader-id", "[0-9a-f.]{16,64}"))


@dataclass
class Probe:
    target: Place
    identity: str  # empty for a configured endpoint
    retired: Sequence[str]
    generation: int
    began: float
    is_verified: bool = False


def guard(identity: str, retired: Sequence[str]) -> list[tuple[str, str]]:
    """The metadata that makes the wrong node refuse a request."""
    return [(name, value) for name, value in (("holdfast-expect", identity), ("holdfast-retired", ",".join(retired))) if value]


class Places:
    def __init__(self, endpoints: str | Iterable[str], start_probe: Callable[[Probe], None] | None = None) -> None:
        """`start_probe` runs a probe in the background and then calls `end_probe`. Without it, leader hints are ignored."""
        addresses = [address.strip() for address in (endpoints.split(",") if isinstance(endpoints, str) else endpoints)]
        for address in addresses:
            if not is_address(address):
                raise ValueError(f"endpoints: invalid address {address!r}; expected host:port or a comma-separated list")
        if not 0 < len(addresses) < MOST:
            raise ValueError(f"endpoints: {len(addresses)} addresses given; expected 1 to {MOST - 1}")
        self._lock = threading.Lock()
        self._places = [Place(address, True) for address in dict.fromkeys(addresses)]
        self._preferred = random.choice(self._places)
        self._start_probe = start_probe
        self._cluster = ""  # as a configured endpoint last reported it
        self._retired: tuple[str, ...] = ()  # newest first
        self._generation = 0  # grows when hinted addresses are forgotten

    def choose(self, any_node: bool) -> tuple[Place, list[tuple[str, str]]]:
        """The place for the next attempt, and its guard. `any_node`: the call need not go to the leader."""
        with self._lock:
            place = self._from(random.choice(self._places) if any_node else self._preferred, time.monotonic())
            return place, guard(place.identity, self._retired)

    def choose_bounded(self, now: float, tried: set[Place]) -> tuple[Place, list[tuple[str, str]]]:
        """Like `choose`, for a read with max_age.

        A call tries every node before it repeats one. Without a quorum, the one node that can answer is suspect too, because it fails all other calls.
        """
        with self._lock:
            usable = [place for place in self._places if place.given or place.is_verified]
            candidates = [place for place in usable if place.suspect_until <= now]
            first = self._from(random.choice(candidates or usable), now)
            if tried.issuperset(usable):
                tried.clear()
            place = next(place for place in (first, *usable) if place not in tried)
            tried.add(place)
            return place, guard(place.identity, self._retired)

    def _from(self, first: Place, now: float) -> Place:
        """The first from here on that is not suspect; where all are, the one that is for the shortest time."""
        start = self._places.index(first)
        ring = [place for place in self._places[start:] + self._places[:start] if place.given or place.is_verified]
        return next((place for place in ring if place.suspect_until <= now), min(ring, key=lambda place: place.suspect_until))

    def answered(self, place: Place) -> None:
        with self._lock:
            place.failures = 0
            place.suspect_until = 0.0

    def failed(self, place: Place, began: float) -> None:
        """One failure counts once, however many calls it has ended: those that began before it was seen say nothing new."""
        with self._lock:
            now = time.monotonic()
            if place.failures > 0 and began <= place.failed_at:
                return
            place.suspect_until = now + min(SUSPECT_MIN * 2 ** min(place.failures, 16), SUSPECT_MAX)
            place.failures += 1
            place.failed_at = now
            if place is self._preferred:
                self._preferred = self._from(place, now)

    def learn(self, place: Place, report: Report, has_failed: bool) -> None:
        """Takes in the report of an attempt. `has_failed`: the attempt counts against the place."""
        with self._lock:
            if not (place.given or place.is_verified) or report.cluster in self._retired:
                return  # an attempt that began before the client knew better
            if place.given:
                place.is_verified = True
                self._enter_cluster(report.cluster)
            if report.predecessor and report.predecessor not in self._retired:
                self._retired = (report.predecessor, *self._retired)[:MAX_RETIRED]
            leader = self._leader_named(report)
            probes = [] if leader is None else self._probe_if_due(leader)
            if has_failed:
                # A failure that names the cluster comes from the right node, for example during an election.
                place.is_verified &= bool(report.cluster)
                # If the configured endpoints are down, no further hint will come: earlier ones are all there is.
                for earlier in self._places:
                    if earlier is not place and earlier.identity:
                        probes += self._probe_if_due(earlier)
        for probe in probes:
            assert self._start_probe is not None
            self._start_probe(probe)

    def end_probe(self, probe: Probe) -> None:
        with self._lock:
            probe.target.is_probed = False
            if probe.generation != self._generation:
                return
            if probe.is_verified:
                probe.target.is_verified = True
                self._prefer(probe.target)
                return
        self.failed(probe.target, probe.began)

    def _enter_cluster(self, cluster: str) -> None:
        if cluster and cluster != self._cluster:
            self._cluster = cluster
            self._generation += 1
            for place in self._places:
                if not place.given:
                    place.is_verified, place.identity = False, ""

    def _leader_named(self, report: Report) -> Place | None:
        """None: the hint is ignored, and the other nodes forward."""
        if self._start_probe is None or not is_address(report.leader):
            return None
        place = next((place for place in self._places if place.address == report.leader), None) or self._add(report.leader)
        if place is None or place.is_probed:
            return None
        if not place.given and not (place.is_verified and report.leader_id == place.identity):
            place.is_verified, place.identity = False, report.leader_id
        self._prefer(place)
        return place

    def _add(self, address: str) -> Place | None:
        if len(self._places) == MOST:
            idle = [old for old in self._places if not old.given and not old.is_probed and old is not self._preferred]
            if not idle:
                return None
            self._places.remove(idle[0])
        self._places.append(Place(address, False))
        return self._places[-1]

    def _prefer(self, place: Place) -> None:
        if place.is_verified and place.suspect_until <= time.monotonic():
            self._preferred = place

    def _probe_if_due(self, target: Place) -> list[Probe]:
        now = time.monotonic()
        if target.is_verified or target.is_probed or target.suspect_until > now:
            return []
        target.is_probed = True
        return [Probe(target, target.identity, self._retired, self._generation, now)]
