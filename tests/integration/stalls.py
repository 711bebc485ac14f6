"""How long the machine makes everybody wait, measured while something else is.

A test that bounds a time - without a write after a failover, say - would fail a busy machine for being busy. So it adds what the machine took
meanwhile: `allowance` is as much as several steps in a row, each of them held up for as long as the longest stall that was seen.
"""

import collections
import os
import threading
import time

from command import UNKNOWN, UNREACHED
from harness import wait_until
from stall_rule import Interval, explains_unknown

PAUSE = 0.005
STEPS = 6  # that an election and the first write after it need at least: messages there and back, syncs


class Stalls:
    """Sleeps for a moment and syncs a small file, again and again: anything beyond the sleep is a stall."""

    def __init__(self, directory):
        self._path = directory / "stalls"
        self._longest = 0.0
        self._recent = collections.deque(maxlen=100_000)
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self):
        with self._path.open("wb", buffering=0) as file:
            while not self._stop.is_set():
                begun = time.monotonic()
                time.sleep(PAUSE)
                os.pwrite(file.fileno(), bytes(4096), 0)
                os.fdatasync(file.fileno())
                stall = Interval(begun + PAUSE, time.monotonic())
                self._longest = max(self._longest, stall.end - stall.start)
                self._recent.append(stall)

    def begin(self):
        """From here on."""
        self._longest = 0.0

    @property
    def allowance(self):
        return STEPS * self._longest

    def assert_not_executed(self, command, timeout):
        """Calls `command`, which runs a `holdfast` command that is refused until its --timeout of `timeout` seconds. Returns its result.

        The outcome may be unknown only if the measured stalls explain it (stall_rule.py).
        """
        begun = time.monotonic()
        run = command()
        ran = Interval(begun, time.monotonic())
        if run.returncode == UNKNOWN:
            wait_until(lambda: self._recent and self._recent[-1].end >= ran.end, "the stall in progress does not end")
            stalls = [stall for stall in self._recent.copy() if stall.overlap(ran) > 0]
            longer = [(round(start - begun, 3), round(end - begun, 3)) for start, end in stalls if end - start > PAUSE]
            assert explains_unknown(stalls, ran, timeout), f"no stall explains: {run.stderr}(ran for {ran.end - begun:.3f} s; stalls: {longer})"
        else:
            assert run.returncode == UNREACHED, run
        return run

    def stop(self):
        self._stop.set()
        self._thread.join()
