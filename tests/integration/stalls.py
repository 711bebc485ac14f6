"""How long the machine makes everybody wait, measured while something else is.

A test that bounds a time - without a write after a failover, say - would fail a busy machine for being busy. So it adds what the machine took
meanwhile: `allowance` is as much as several steps in a row, each of them held up for as long as the longest stall that was seen.
"""

import os
import threading
import time

from command import UNKNOWN, UNREACHED
from harness import wait_until

LAST_ATTEMPT = 0.05  # seconds before the deadline: RETRY_LAST_ATTEMPT_MS
PAUSE = 0.005
STEPS = 6  # that an election and the first write after it need at least: messages there and back, syncs


class Stalls:
    """Sleeps for a moment and syncs a small file, again and again: anything beyond the sleep is a stall."""

    def __init__(self, directory):
        self._path = directory / "stalls"
        self._longest = 0.0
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
                self._longest = max(self._longest, time.monotonic() - begun - PAUSE)

    def begin(self):
        """From here on."""
        self._longest = 0.0

    @property
    def allowance(self):
        return STEPS * self._longest

    def assert_not_executed(self, run):
        """Checks a `holdfast` command that was refused until its timeout.

        Its outcome may be unknown only if a stall can have made the refusal of its last attempt miss the deadline.
        """
        if run.returncode == UNKNOWN:
            wait_until(lambda: self.allowance > LAST_ATTEMPT, f"no stall explains: {run.stderr}", 0.2)
        else:
            assert run.returncode == UNREACHED, run

    def stop(self):
        self._stop.set()
        self._thread.join()
