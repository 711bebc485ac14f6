"""Measures how long the machine delays a test, so that a check is repeated only after a stall that was observed."""

import pathlib
import threading
import time

TICK = 0.002


def run_queue_delays(pids):
    """Returns, for each thread of these processes, the seconds that it has spent waiting for a processor."""
    delays = {}
    for pid in pids:
        try:
            threads = list(pathlib.Path(f"/proc/{pid}/task").iterdir())
        except (FileNotFoundError, ProcessLookupError):
            continue  # the process has exited
        for thread in threads:
            try:
                delays[thread.name] = int((thread / "schedstat").read_text().split()[1]) / 1e9
            except (FileNotFoundError, ProcessLookupError):
                continue  # the thread has exited, or the kernel keeps no scheduler statistics
    return delays


class StallMeter:
    """A context manager. Afterwards, `seconds` is the longest delay that any one thread suffered inside it.

    The kernel reports the waits for a processor. A sleeping thread sees the rest: a paused virtual machine, and waits
    for this interpreter's lock.
    """

    def __init__(self, *pids):
        self.seconds = 0.0
        self._pids = pids
        self._stop = threading.Event()
        self._sleeper = threading.Thread(target=self._sleep, daemon=True)

    def __enter__(self):
        self._before = run_queue_delays(self._pids)
        self._sleeper.start()
        return self

    def __exit__(self, *_):
        self._stop.set()
        self._sleeper.join()
        for thread, delay in run_queue_delays(self._pids).items():
            self.seconds = max(self.seconds, delay - self._before.get(thread, 0))

    def _sleep(self):
        last, is_over = time.monotonic(), False
        while not is_over:
            is_over = self._stop.wait(TICK)
            now = time.monotonic()
            self.seconds = max(self.seconds, now - last - TICK)
            last = now
