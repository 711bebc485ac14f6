"""Decides whether measured stalls explain an unknown outcome of a command that every node refuses.

The C client (client/src/retry.c) retries such a command until its deadline, and then reports "not executed". The
outcome is unknown only if an attempt gets no response in time, which can happen in two ways:

- The deadline cuts it off. No attempt is scheduled later than LAST_ATTEMPT before the deadline, so stalls must have
  taken nearly all of that interval.
- It reaches its own timeout, which needs a stall of that length at any time before the deadline.

All times are in seconds, on the monotonic clock.
"""

from collections.abc import Sequence
from typing import NamedTuple

LAST_ATTEMPT = 0.05  # RETRY_LAST_ATTEMPT_MS
MIN_ATTEMPT_TIMEOUT = 0.5  # ATTEMPT_TIMEOUT_FLOOR_MS
MARGIN = 0.01  # an undisturbed round trip, plus the part of a stall that the meter sleeps through


class Interval(NamedTuple):
    """A period of time."""

    start: float
    end: float

    def overlap(self, other: "Interval") -> float:
        """Returns the length of the period that both intervals cover."""
        return max(0.0, min(self.end, other.end) - max(self.start, other.start))


def explains_unknown(stalls: Sequence[Interval], command: Interval, timeout: float) -> bool:
    """Checks the stalls, which must not overlap each other, against a process that ran with this --timeout."""
    attempt_timeout = min(max(timeout / 4, MIN_ATTEMPT_TIMEOUT), timeout)
    if any(stall.overlap(command) >= attempt_timeout - MARGIN for stall in stalls):
        return True
    # The call began some time after the process did, so only bounds of its deadline are known. The stalled time before
    # a deadline is greatest at one of these bounds or at the end of a stall.
    earliest, latest = command.start + timeout, command.end
    deadlines = [each for each in (earliest, latest, *(stall.end for stall in stalls)) if earliest <= each <= latest]
    return any(
        sum(stall.overlap(Interval(deadline - LAST_ATTEMPT, deadline)) for stall in stalls) >= LAST_ATTEMPT - MARGIN
        for deadline in deadlines
    )
