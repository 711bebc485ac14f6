#!/usr/bin/python3
"""run_cases.py [--only WORD]... [--tls] [--list] DRIVER-COMMAND...

Holds a client package to the cases that all of them pass (cases.py, cluster_cases.py, endpoint_cases.py, token_cases.py), through its driver (driver.py has what the two say to each other). Several
cases run side by side, each with fake nodes of its own and a driver that serves it alone meanwhile: most only wait. Exit status: 0 all passed, 1 not.
"""

import argparse
import os
import pathlib
import queue
import sys
import threading
import time
import unittest

os.environ.setdefault("GRPC_VERBOSITY", "NONE")  # grpcio logs every refused handshake, which would bury the results
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # noqa: E402, F401
import authority  # noqa: E402
import cases  # noqa: E402
import cluster_cases  # noqa: E402
import endpoint_cases  # noqa: E402
import skips  # noqa: E402
import token_cases  # noqa: E402
from driver import Driver  # noqa: E402

SIDE_BY_SIDE = 3  # two for the cases that take long, and one for the others; each costs the start of a driver


def all_cases(words):
    found = [test for module in (cases, cluster_cases, endpoint_cases, token_cases) for suite in unittest.defaultTestLoader.loadTestsFromModule(module) for test in suite]
    return [test for test in found if not words or any(word in test.id() for word in words)]


class Runner:
    def __init__(self, command):
        self.command = command
        self.counts = {"passed": 0, "failed": 0, "skipped": 0}
        self.ended = 0
        self._lock = threading.Lock()

    def _tell(self, case, result, took):
        what = "failed" if result.failures or result.errors else "skipped" if result.skipped else "passed"
        with self._lock:
            self.counts[what] += 1
            self.ended += 1
            print(f"{what} {took:5.1f} s  {case.promise()}", flush=True)
            for _, why in result.skipped:
                skips.report(case.id(), why)
            for _, trace in result.failures + result.errors:
                print(f"{case.id()}\n{trace}", flush=True)

    def _end(self, driver):
        status = driver.close()
        if status != 0:
            with self._lock:
                self.counts["failed"] += 1
                print(f"failed: the driver ended with status {status} and not with 0, when its input had ended", flush=True)

    def start_driver_again(self, driver):
        self._end(driver)
        return Driver(self.command)

    def work(self, waiting):
        """One thread with one driver."""
        driver = Driver(self.command)
        while True:
            try:
                case = waiting.get_nowait()
            except queue.Empty:
                break
            if not driver.is_usable():
                driver = Driver(self.command)
            begun = time.monotonic()
            case.runner, case.driver = self, driver
            result = unittest.TestResult()
            case.run(result)
            driver = case.driver
            self._tell(case, result, time.monotonic() - begun)
        self._end(driver)

    def run(self, tests):
        waiting = queue.SimpleQueue()
        for test in sorted(tests, key=lambda test: not test.takes_long()):
            waiting.put(test)
        threads = [threading.Thread(target=self.work, args=[waiting]) for _ in range(min(SIDE_BY_SIDE, len(tests)))]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        if self.ended < len(tests):  # an exception ended a thread
            self.counts["failed"] += 1
            print(f"failed: only {self.ended} of {len(tests)} cases ran")
        print("{passed} passed, {failed} failed, {skipped} skipped".format(**self.counts))
        return self.counts["failed"] == 0 and self.counts["passed"] > 0


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", metavar="WORD", action="append", default=[], help="cases with this in their name; may be repeated")
    parser.add_argument("--tls", action="store_true", help="connect with TLS in every case; the endpoints are IP addresses")
    parser.add_argument("--list", action="store_true", help="tell the promises, and run nothing")
    parser.add_argument("command", nargs=argparse.REMAINDER, metavar="DRIVER-COMMAND")
    arguments = parser.parse_args()
    tests = all_cases(arguments.only)
    for word in arguments.only:
        if not any(word in test.id() for test in tests):
            parser.error(f"no case has {word} in its name")
    if arguments.list:
        for test in tests:
            print(f"{test.id().rpartition('.')[2]}: {test.promise()}")
        return 0
    if not arguments.command:
        parser.error("give the command that starts a driver")
    if arguments.tls:
        for test in tests:
            test.tls = authority.trusted()
    return 0 if Runner(arguments.command).run(tests) else 1


if __name__ == "__main__":
    sys.exit(main())
