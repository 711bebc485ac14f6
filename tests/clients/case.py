"""What a case has: three nodes with one ledger, a client that the driver opened, and questions about what has come of it."""

import itertools
import os
import time
import unittest

from harness import wait_until
from ledger import Ledger
from nodes import Nodes
from stall_meter import StallMeter

ADJUST = {"sku": "A", "change": "-1", "reason": "DAMAGE"}
SHORTEST_ATTEMPT = 0.5  # seconds that a client gives an attempt, unless the call's deadline comes first
LEAST_STALL = 0.01  # the last attempt has 50 ms, and several threads in a row can each be delayed by this much
MAX_STALLS = 30
_trials = itertools.count()


class Inconclusive(Exception):
    """A result that is safe, but that a correct client produces only if the machine stalls for `stall` seconds."""

    def __init__(self, message, stall=LEAST_STALL):
        super().__init__(message)
        self.stall = max(stall, LEAST_STALL)


def takes_long(test):
    """It begins first, so that others run meanwhile."""
    test.takes_long = True
    return test


class Case(unittest.TestCase):
    runner = None  # both are run_cases.py's
    driver = None
    tls = None  # an authority.Tls; None: plaintext
    is_ipv6 = False
    maxDiff = None

    def setUp(self):
        self.ledger = Ledger(A=10)
        self.nodes = Nodes(self.ledger, credentials=self.tls and self.tls.credentials, is_ipv6=self.is_ipv6)
        self.addCleanup(self.nodes.close)
        self.one, self.two, self.three = self.nodes.all
        self.is_open = False
        self.addCleanup(self.close)

    def promise(self):
        return (self._testMethodDoc or self._testMethodName).splitlines()[0]

    def takes_long(self):
        return hasattr(getattr(self, self._testMethodName), "takes_long")

    # ---- the client ----

    def open(self, *nodes, needs=None, **options):
        """A client that was given these nodes; all of them, if none are named. The case is for those that have what it `needs`."""
        endpoints = ",".join(node.address for node in nodes or self.nodes.all)
        if self.tls is not None:
            options["tls"] = {"caFile": self.tls.ca_file}
        outcome = self.driver.ask(open={"endpoints": endpoints, **options}).outcome()
        self.assertEqual(outcome.outcome, "ok", outcome)
        self.is_open = True
        if needs in (outcome.lacks or []):
            self.skipTest(f"this client lacks: {needs}")

    def close(self):
        if self.is_open and self.driver.is_usable():
            self.assertEqual(self.driver.ask(close=True).outcome().outcome, "ok")
        self.is_open = False

    def begin(self, method, request, timeout_ms=30000):
        return self.driver.ask(call=method, request=request, timeoutMs=timeout_ms)

    def call(self, method, request, timeout_ms=30000):
        return self.begin(method, request, timeout_ms).outcome(within=timeout_ms / 1000 + 10)

    def adjust(self, **options):
        return self.call("AdjustStock", ADJUST, **options)

    def repeat_after_stalls(self, trial):
        """Returns the result of `trial()`. It runs again only if it raised Inconclusive and a stall was measured meanwhile."""
        for _ in range(MAX_STALLS):
            try:
                with StallMeter(os.getpid(), self.driver.process.pid) as stall:
                    return trial()
            except Inconclusive as result:
                self.assertGreaterEqual(stall.seconds, result.stall, f"no stall explains this: {result}")
                print(f"repeating {self.id()} after a stall of {stall.seconds:.3f} s: {result}", flush=True)
        return self.fail(f"the machine stalled in each of {MAX_STALLS} trials")

    def adjust_in_vain(self, outcome, least_attempts=0, first=None):
        """Sends a command that gets no answer before its deadline and must end with `outcome`. `first` is what its first attempt meets.

        Returns the outcome, the attempts that the nodes saw, and the duration of the call.
        """
        timeout = 1

        def trial():
            self.nodes.steps = [first] if first else []
            mark = f"TRIAL_{next(_trials)}"  # an attempt of an earlier trial may arrive late
            begun = time.monotonic()
            call = self.begin("AdjustStock", {**ADJUST, "reason": mark}, timeout_ms=timeout * 1000)
            told = call.outcome(within=timeout + 10)
            took = call.ended_at - begun
            attempts = [attempt for attempt in self.attempts() if getattr(attempt.message, "reason", "") == mark]
            self.assertIn(told.outcome, ("unknown", "notExecuted"), told)
            self.assertGreater(took, 0.9 * timeout, "it has given up too early")
            if any(attempt.step.leaves_doubt() for attempt in attempts):
                self.assertEqual(told.outcome, "unknown", f"the command may have been executed: {told}")
            elif told.outcome == "unknown":
                times = sorted([begun, *(attempt.began for attempt in attempts), call.ended_at])
                longest = max(later - earlier for earlier, later in zip(times, times[1:]))
                has_timed_out = took > 0.99 * timeout or longest > 0.9 * SHORTEST_ATTEMPT
                self.assertTrue(has_timed_out, f"every attempt was refused in time, so nothing was executed: {told}")
                raise Inconclusive(f"an attempt timed out: {told.message}")
            if told.outcome != outcome or len(attempts) < least_attempts:
                raise Inconclusive(f"expected {outcome} after {least_attempts} attempts, but the nodes saw {len(attempts)}: {told}")
            return told, attempts, took

        return self.repeat_after_stalls(trial)

    def watch(self, request, events, timeout_ms=120000):
        return self.driver.ask(watch=request, events=events, timeoutMs=timeout_ms)

    # ---- what has come of it ----

    def attempts(self, node=None):
        with self.nodes.changed:
            return [attempt for attempt in self.nodes.attempts if node in (None, attempt.node)]

    def wait_for_attempts(self, count, node=None):
        wait_until(lambda: len(self.attempts(node)) >= count, f"{count} attempts at {node or 'all nodes'}", timeout=30)

    def assert_answer(self, outcome, verdict="OK"):
        self.assertEqual((outcome.outcome, (outcome.result or {}).get("verdict")), ("answer", verdict), outcome)

    def assert_one_request(self, resent, attempts=None):
        """All attempts are at one request; `resent` is what each of them says of itself."""
        said, bodies = [], set()
        for attempt in attempts or self.attempts():
            message = type(attempt.message)()
            message.CopyFrom(attempt.message)
            said.append(message.resent)
            message.ClearField("resent")
            bodies.add(message.SerializeToString(deterministic=True))
        self.assertEqual(len(bodies), 1, f"{len(bodies)} different requests: {bodies}")
        self.assertEqual(said, resent)
