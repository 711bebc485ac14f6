"""Cases for every client package: a client stays in its cluster. run_cases.py runs them with those of cases.py.

A case moves a node to another cluster by changing its ids. `attempts` lists only the calls that a node accepted.
"""

import time

from case import ADJUST, Case, Inconclusive
from harness import wait_until
from nodes import HEALTH, UNAVAILABLE, Step

OTHER = "00000000000000b2"


class ClusterCase(Case):
    def setUp(self):
        super().setUp()
        self.ledger.stocks["A"] = 10**6

    def order(self, count=1):
        for _ in range(count):
            self.assert_answer(self.adjust())

    def order_until(self, condition, what):
        def ordered():
            self.order()
            return condition()

        wait_until(ordered, what, timeout=30)

    def follow(self, leader):
        """Node one names the leader, until the client calls it directly."""
        self.one.always = Step(leader=leader.address)
        before = len(self.attempts(leader))
        self.order_until(lambda: len(self.attempts(leader)) > before, f"a call at {leader}")

    def assert_never_followed(self, leader):
        """Node one names the leader. A second health check shows that the client has rejected the first."""
        self.one.always = Step(leader=leader.address)

        def decided():
            return self.attempts(leader) or [path for path, _ in leader.probes].count(HEALTH) >= 2

        self.order_until(decided, f"two probes of {leader}")
        for _ in range(10):
            self.assert_answer(self.call("GetStock", {"sku": "A", "consistency": "STALE"}))
        self.assertEqual(self.attempts(leader), [])


class Hints(ClusterCase):
    def test_named_leader(self):
        """The leader that a reply names gets all calls once it is verified, even if it is not among the endpoints."""
        self.open(self.one)
        self.follow(self.three)
        forwarded = len(self.attempts(self.one))
        self.order(5)
        self.assertEqual(len(self.attempts(self.one)), forwarded)
        self.assertEqual({path for path, _ in self.three.probes}, {HEALTH})

    def test_other_cluster(self):
        """A hinted address that leads to another cluster gets no call, and never sees the token."""
        self.three.cluster_id = OTHER
        self.open(self.one, token="secret")
        self.assert_never_followed(self.three)
        self.assertEqual({metadata.get("authorization") for _, metadata in self.three.probes}, {None})

    def test_other_cluster_with_the_same_id(self):
        """A hinted address that leads to another node than the leader gets no call, even if the cluster ids match."""
        self.three.incarnation = 99
        self.open(self.one)
        self.assert_never_followed(self.three)

    def test_address_changes_hands(self):
        """If a verified address later leads to another cluster, no call is executed there."""
        self.open(self.one)
        self.follow(self.three)
        self.three.cluster_id = OTHER
        before = len(self.attempts(self.three))
        self.order(10)
        self.assertEqual(len(self.attempts(self.three)), before)
        self.assertGreater(self.three.turned_away, 0)

    def test_unreachable_leader(self):
        """No call waits for a hinted leader whose connection hangs; the client follows the hint once it works."""
        self.three.freeze()
        self.open(self.one)
        self.one.always = Step(leader=self.three.address)
        self.order()
        self.assert_no_call_waits()
        self.three.thaw()
        self.follow(self.three)

    def test_unreachable_configured_leader(self):
        """After a configured endpoint has hung once, a hint does not send calls back to it."""
        self.open(self.one, self.three)
        self.follow(self.three)
        self.three.freeze()
        self.assert_answer(self.adjust(timeout_ms=8000))
        self.assert_no_call_waits()

    def assert_no_call_waits(self):
        """Orders for longer than the frozen node's backoff. An attempt there would stall its call for 3 s or more."""

        def trial():
            begun = time.monotonic()
            calls = 0
            while calls < 10 or time.monotonic() - begun < 0.5:
                before = time.monotonic()
                self.assert_answer(self.adjust(timeout_ms=400000))
                if time.monotonic() - before > 2.9:
                    raise Inconclusive("a call waited for the unreachable leader", stall=1)
                calls += 1

        self.repeat_after_stalls(trial)

    def test_hints_off(self):
        """With leader hints off, the client connects only to its endpoints."""
        self.open(self.one, leaderHints=False)
        self.one.always = Step(leader=self.three.address)
        self.one.next(Step("fail", UNAVAILABLE.status, leader=self.three.address))
        self.order(20)
        self.assertEqual((self.attempts(self.three), self.three.probes), ([], []))

    def test_only_endpoint_is_gone(self):
        """A verified leader that fails once is used again, although no endpoint is left to name it."""
        self.open(self.one)
        self.follow(self.three)
        self.one.stop()
        self.three.next(Step("cut"))
        self.order(3)

    def test_hint_without_an_identity(self):
        """A hint that does not identify the leader is not followed."""
        self.one.sends_identity = False
        self.open(self.one)
        self.assert_never_followed(self.three)


class Restores(ClusterCase):
    def restore(self, node):
        node.cluster_id, node.predecessor = OTHER, node.cluster_id

    def test_follows_a_restore(self):
        """The client follows its endpoint into a restored cluster, and leaves the hinted nodes of the old one."""
        self.open(self.one)
        self.follow(self.three)
        self.restore(self.one)
        self.one.always = Step()
        self.three.next(UNAVAILABLE)
        self.order()
        before = len(self.attempts(self.three))
        self.one.stop()
        self.assertEqual(self.call("GetStock", {"sku": "A"}, timeout_ms=1000).outcome, "notExecuted")
        self.assertEqual(len(self.attempts(self.three)), before)

    def test_refuses_the_predecessor(self):
        """After the client has seen a restored cluster, no call is executed in its predecessor."""
        self.restore(self.one)
        self.two.stop()
        self.open(self.one, self.two)
        self.order()
        self.two.start()
        self.one.stop()
        call = self.begin("AdjustStock", ADJUST)
        wait_until(lambda: self.two.turned_away or self.attempts(self.two), "an attempt at the predecessor", timeout=30)
        self.one.start()
        self.assert_answer(call.outcome(within=40))
        self.assertEqual(self.attempts(self.two), [])

    def test_watch_refuses_the_predecessor(self):
        """A watch that has seen a restored cluster does not continue in its predecessor."""
        self.restore(self.one)
        self.ledger.happen(3)
        self.two.stop()
        self.one.next(Step("fail", UNAVAILABLE.status, events=1))
        self.one.always = UNAVAILABLE
        self.open(self.one, self.two)
        watch = self.watch({"fromOldest": True}, 3)
        self.wait_for_attempts(2, self.one)
        self.two.start()
        wait_until(lambda: self.two.turned_away or self.attempts(self.two), "an attempt at the predecessor", timeout=30)
        self.one.always = Step()
        self.assertEqual(watch.outcome(within=120).outcome, "answer")
        self.assertEqual(self.attempts(self.two), [])
