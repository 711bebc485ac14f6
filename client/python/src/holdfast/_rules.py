"""The safe way of a call, for both clients: what is sent, where, when it goes again, and what its caller is told. No I/O: the `steps` of a Call and
of a Following say what to do next, and are sent what came of it.

The happy path: one Attempt, which ends with an answer. Where it ends otherwise: `_judge` says what that tells about the command. Once an attempt may have
been executed, the next ones say `resent`, and no failure says any more that nothing was executed.
"""

import enum
import numbers
import random
import re
import secrets
import time
from collections.abc import Generator
from dataclasses import dataclass, field
from typing import Any

import grpc

from holdfast import _errors as errors
from holdfast._methods import Method
from holdfast._places import Place, Places, Report

DEFAULT_TIMEOUT = 10.0  # seconds, as all that follow
ATTEMPT_MIN = 0.5
LAST_ATTEMPT = 0.05  # what the last attempt is left with: one that is cut off makes the outcome unknown where it was known before
PAUSE_MIN = 0.01
PAUSE_MAX = 0.5
ELECTION_ATTEMPTS = 10  # so many outlast an election,
ELECTION_PAUSE = 0.2  # and a longer pause between them would add more to a failover than that takes
SILENCE = 10.0  # of a watch; a node has something to say every 2 s
MOST_BYTES = (4 << 20) - 3  # what a node takes as one request, but for the room that `resent` needs

# What grpc says of a call that has not left: there was no connection that it could have taken.
# The last two are for a name that does not resolve. grpc has no code for any of them.
_NEVER_SENT = ("failed to connect to all addresses", "DNS resolution failed", "errors resolving ")


@dataclass(frozen=True)
class Pause:
    seconds: float


@dataclass(frozen=True)
class Attempt:
    place: Place
    request: Any
    seconds: float
    guard: list[tuple[str, str]]  # metadata that makes the wrong node refuse it


@dataclass(frozen=True)
class End:
    """What came of an attempt: a reply, or a status and its words."""

    reply: Any = None
    code: Any = grpc.StatusCode.OK
    words: str = ""
    metadata: dict[str, str] = field(default_factory=dict)


class Sense(enum.Enum):
    """What an attempt tells about the command."""

    ANSWERED = enum.auto()
    NOT_EXECUTED = enum.auto()  # surely not; another node may
    OVERLOADED = enum.auto()  # surely not; the cluster has too much to do
    DOUBT = enum.auto()  # it may have been
    REFUSED = enum.auto()  # surely not, and asking again is of no use


REFUSALS: dict[Any, type[errors.Error]] = {
    grpc.StatusCode.INVALID_ARGUMENT: errors.Invalid,
    grpc.StatusCode.OUT_OF_RANGE: errors.Invalid,
    grpc.StatusCode.FAILED_PRECONDITION: errors.Refused,
    grpc.StatusCode.UNAUTHENTICATED: errors.Denied,
    grpc.StatusCode.PERMISSION_DENIED: errors.Denied,
    grpc.StatusCode.UNIMPLEMENTED: errors.Unsupported,
}


def _judge(method: Method, request: Any, end: End) -> Sense:
    if end.code is grpc.StatusCode.OK:
        return Sense.ANSWERED if method.has_verdict(request, end.reply) else Sense.DOUBT
    if end.code in REFUSALS:
        return Sense.REFUSED
    # These two are promises of a node. A proxy or grpc itself says them, too, when it has lost a command that a node may be executing.
    is_nodes_own = "holdfast-node" in end.metadata
    if end.code is grpc.StatusCode.UNAVAILABLE and (is_nodes_own or end.words.startswith(_NEVER_SENT)):
        return Sense.NOT_EXECUTED
    if end.code is grpc.StatusCode.RESOURCE_EXHAUSTED and is_nodes_own:
        return Sense.OVERLOADED
    return Sense.DOUBT


def _pause(attempts: int, sense: Sense, end: End) -> float:
    """A node that has too much to do may tell for how long. Not all who were told so come back at once."""
    own: float = min(PAUSE_MIN * 2 ** min(attempts - 1, 16), PAUSE_MAX) * random.uniform(0.5, 1)
    text = end.metadata.get("grpc-retry-pushback-ms", "")
    told = int(text) / 1000 if sense is Sense.OVERLOADED and re.fullmatch("[0-9]{1,9}", text) else 0
    return own if own >= told else told * random.uniform(1, 1.25)


def _learn(places: Places, place: Place, sense: Sense, began: float, end: End) -> None:
    has_failed = sense in (Sense.NOT_EXECUTED, Sense.DOUBT)
    places.learn(place, Report.of(end.metadata), has_failed)
    if has_failed:
        places.failed(place, began)
    else:
        places.answered(place)


def check_timeout(timeout: object) -> None:
    if timeout is not None and not isinstance(timeout, numbers.Real):
        raise TypeError(f"timeout must be a number of seconds, not {timeout!r}")


class Call:
    """One call: `request` is the caller's message, which stays as it is."""

    def __init__(self, places: Places, method: Method, request: Any, timeout: float | None) -> None:
        self._places = places
        self._method = method
        check_timeout(timeout)
        self._timeout = DEFAULT_TIMEOUT if timeout is None else timeout
        if not self._timeout > 0:
            raise errors.Invalid(f"timeout must be a positive number of seconds, not {timeout!r}")
        self._request = type(request)()
        self._request.CopyFrom(request)
        self._may_have_been_executed = False
        if not method.is_read:
            for message in method.identified(self._request):
                _identify(message)
        if self._request.ByteSize() > MOST_BYTES:
            raise errors.Invalid(f"{method.python_name}: the request has {self._request.ByteSize()} bytes; the maximum is {MOST_BYTES}. Split the request")

    def steps(self) -> Generator[Pause | Attempt, End | None, Any]:
        deadline = time.monotonic() + self._timeout
        attempts = 0
        tried: set[Place] = set()
        while True:
            now = time.monotonic()
            seconds = min(max(self._timeout / 4, ATTEMPT_MIN), deadline - now)
            if self._method.is_bounded(self._request):
                place, guard = self._places.choose_bounded(now, tried)
            else:
                place, guard = self._places.choose(any_node=self._method.is_stale(self._request))
            if self._may_have_been_executed:
                self._request.resent = True
            attempts += 1
            end = yield Attempt(place, self._request, max(seconds, 0.001), guard)
            assert end is not None
            sense = _judge(self._method, self._request, end)
            _learn(self._places, place, sense, now, end)
            if sense is Sense.ANSWERED:
                return end.reply
            self._may_have_been_executed |= sense is Sense.DOUBT and not self._method.is_read
            left = deadline - time.monotonic() - LAST_ATTEMPT
            goes_on = sense is not Sense.REFUSED and left > 0
            if goes_on:
                awaits_election = sense is not Sense.OVERLOADED and attempts <= ELECTION_ATTEMPTS
                yield Pause(min(_pause(attempts, sense, end), left, ELECTION_PAUSE if awaits_election else left))
            if not goes_on or time.monotonic() >= deadline:  # a pause may have taken longer than it should
                raise self._error(sense, end, f"attempt {attempts}, {place.address}: {end.words or end.code.name}")

    def _error(self, sense: Sense, end: End, where: str) -> errors.Error:
        if self._may_have_been_executed:
            return errors.OutcomeUnknown(f"the command may have been executed; send `request` again to get its result ({where})", self.doubtful())
        if sense is Sense.REFUSED:
            return REFUSALS[end.code](end.words)
        if sense is Sense.OVERLOADED:
            return errors.Overloaded(f"not executed: the cluster is overloaded ({where})")
        return errors.Unreachable(f"{'no reply' if self._method.is_read else 'not executed'} before the deadline ({where})")

    def without_token(self, error: errors.Denied) -> errors.Error:
        """What ends a call whose next attempt can't say who calls."""
        return self._error(Sense.REFUSED, End(code=grpc.StatusCode.UNAUTHENTICATED, words=str(error)), str(error))

    def doubtful(self, is_under_way: bool = False) -> Any | None:
        """The request, if it may have been executed."""
        if self._may_have_been_executed or (is_under_way and not self._method.is_read):
            self._request.resent = True
            return self._request
        return None


def _identify(message: Any) -> None:
    """An id that the caller gives may have been sent before, by a process that is gone."""
    if message.request_id:
        message.resent = True
    else:
        message.request_id = secrets.token_hex(16)
    if not message.HasField("requested_at"):
        message.requested_at.GetCurrentTime()


class Following:
    """The way of a watch. Whoever takes its steps says `heard` of each event."""

    def __init__(self, places: Places, method: Method, request: Any) -> None:
        self._places = places
        self._method = method
        self.request = type(request)()
        self.request.CopyFrom(request)
        self._failures = 0
        self._may_reauthenticate = False  # an event has arrived since the last denial
        self.last_failure = "no node has failed"

    def heard(self, event: Any) -> None:
        self.request.position = event.position
        self.request.from_oldest = False  # a node takes one of the two
        self._may_reauthenticate = True
        self._failures = 0

    def steps(self) -> Generator[Pause | Attempt, End | None]:
        while True:
            place, guard = self._places.choose(any_node=True)
            began = time.monotonic()
            end = yield Attempt(place, self.request, SILENCE, guard)
            if end is None:  # the program has ended the node's stream, and asks again
                continue
            sense = _judge(self._method, self.request, end)
            has_failed = sense not in (Sense.REFUSED, Sense.OVERLOADED)  # a reader that was too slow, or one too many, says nothing about the node
            self._places.learn(place, Report.of(end.metadata), has_failed)
            if end.code is grpc.StatusCode.OUT_OF_RANGE:
                raise errors.OutOfRange(end.words)
            if REFUSALS.get(end.code) is errors.Denied and self._may_reauthenticate:
                self._may_reauthenticate = False  # the token may have been rotated since the stream was opened
            elif end.code in REFUSALS:
                raise REFUSALS[end.code](end.words)
            if has_failed:
                self._places.failed(place, began)
            self._failures += 1
            self.last_failure = f"{place.address}: {end.words or end.code.name}"
            until = time.monotonic() + _pause(self._failures, sense, end)
            while (left := until - time.monotonic()) > 0:  # who waits for an event may have less patience
                yield Pause(left)
