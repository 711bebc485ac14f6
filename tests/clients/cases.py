"""What every client package promises, one case each, under the sentence that says it. run_cases.py runs them.

Three nodes share a ledger that has 10 units of A; most cases take one of them away. A case tells nodes how to misbehave (nodes.py), and judges what the
caller is told, what the nodes saw, and what has become of the ledger. Limits are for what hangs, and what is held against a clock has room for a machine
that is busy.
"""

import time

from case import ADJUST, LEAST_STALL, Case, Inconclusive, takes_long
from harness import seconds, wait_until
from holdfast.v1 import ledger_pb2 as pb
from nodes import ANSWER, CUT, EXECUTED_AND_CUT, FREEZE, HANG, LATE, OVERLOADED, RUBBISH, UNAVAILABLE, UNKNOWN, Step, node_says, proxy_says

RESERVE = {"orderId": "order", "lines": [{"sku": "A", "quantity": "1"}]}


class Identity(Case):
    """One call is one request, however many attempts it takes."""

    def test_same_request(self):
        """Every attempt sends the same request, with an id and a time, and says `resent` from the first doubt on, not before."""
        self.open(self.one)
        self.one.next(UNAVAILABLE, UNKNOWN, RUBBISH, EXECUTED_AND_CUT)
        outcome = self.adjust()
        self.assert_answer(outcome)
        first = self.attempts()[0].message
        self.assertGreaterEqual(len(first.request_id), 16)
        self.assertIn(outcome.requestId, (None, first.request_id))  # where the language's client tells it
        self.assertAlmostEqual(first.requested_at.ToNanoseconds() / 1e9, time.time(), delta=seconds(60))
        self.assert_one_request([False, False, True, True, True])
        self.assertEqual(self.ledger.stocks["A"], 9)

    def test_new_id_for_each_call(self):
        """Two calls that say the same are two requests."""
        self.open()
        for _ in range(2):
            self.assert_answer(self.adjust())
        self.assertEqual(len({attempt.message.request_id for attempt in self.attempts()}), 2)
        self.assertEqual(self.ledger.stocks["A"], 8)

    def test_given_id(self):
        """An id and a time that the caller gives are kept, and said to be `resent` at once: an earlier call may have sent them."""
        self.open(self.one)
        self.one.next(UNAVAILABLE)
        request = {**ADJUST, "requestId": "topic-3-offset-77", "requestedAt": "2020-09-13T12:26:40.500Z"}
        self.assert_answer(self.call("AdjustStock", request))
        self.assert_one_request([True, True])
        message = self.attempts()[0].message
        self.assertEqual((message.request_id, message.requested_at.ToMilliseconds()), ("topic-3-offset-77", 1600000000500))

    def test_after_a_restart(self):
        """What ended as unknown is answered to the same request, from a process that began later."""
        self.open(self.one)
        self.one.always = UNAVAILABLE
        unknown, _, _ = self.adjust_in_vain("unknown", least_attempts=1, first=EXECUTED_AND_CUT)
        self.one.always = ANSWER
        self.close()
        self.driver = self.runner.start_driver_again(self.driver)
        self.open()
        self.assert_answer(self.call("AdjustStock", unknown.request))
        ids = [attempt.message.request_id for attempt in self.attempts()]
        self.assertEqual(ids[-1], unknown.request["requestId"])
        self.assertEqual(self.ledger.stocks["A"], 10 - len(set(ids)))

    def test_batch(self):
        """A batch is sent again as a whole, and each of its commands has an id of its own."""
        self.open()
        self.nodes.next(EXECUTED_AND_CUT)
        outcome = self.call("Execute", {"commands": [{"adjustStock": ADJUST}, {"reserve": RESERVE}]})
        self.assertEqual([result["verdict"] for result in (outcome.result or {}).get("results", [])], ["OK", "OK"], outcome)
        self.assertEqual(self.ledger.stocks["A"], 8)
        self.assert_one_request([False, True])
        commands = self.attempts()[0].commands()
        self.assertEqual(len({command.request_id for command in commands} - {""}), 2)
        self.assertTrue(all(command.HasField("requested_at") for command in commands))

    def test_atomic_batch(self):
        """An atomic batch is one request with one id."""
        self.open()
        self.nodes.next(EXECUTED_AND_CUT)
        outcome = self.call("Execute", {"atomic": True, "commands": [{"adjustStock": ADJUST}, {"reserve": RESERVE}]})
        self.assertEqual(outcome.outcome, "answer", outcome)
        self.assertEqual(self.ledger.stocks["A"], 8)
        self.assert_one_request([False, True])


class Doubt(Case):
    """What the caller is told, and what happens, when an attempt got no answer."""

    def test_lost_answer(self):
        """A command whose answer is lost goes to another node, and happens once."""
        self.open()
        self.nodes.next(EXECUTED_AND_CUT)
        self.assert_answer(self.adjust())
        self.assertEqual(self.ledger.stocks["A"], 9)
        self.assertEqual(len({attempt.node for attempt in self.attempts()}), 2)

    def test_unknown_stays_unknown(self):
        """After a doubt no failure says that nothing was executed."""
        self.open()
        for node in self.nodes.all:
            node.always = UNAVAILABLE
        outcome, attempts, _ = self.adjust_in_vain("unknown", least_attempts=2, first=UNKNOWN)
        self.assertEqual(outcome.request["requestId"], attempts[0].message.request_id)

    def test_refused_by_a_node(self):
        """A node's refusal ends a call at once; after a doubt the outcome stays unknown."""
        self.open(self.one)
        for status, outcome in [
            ("INVALID_ARGUMENT", "invalid"),
            ("PERMISSION_DENIED", "denied"),
            ("UNAUTHENTICATED", "denied"),
            ("UNIMPLEMENTED", "unsupported"),
            ("FAILED_PRECONDITION", "refused"),
        ]:
            before = len(self.attempts())
            self.one.next(node_says(status))
            told = self.adjust()
            self.assertEqual(told.outcome, outcome, told)
            self.assertIn("as it was told", told.message)
            self.assertEqual(len(self.attempts()), before + 1, status)
            self.one.next(UNKNOWN, node_says(status))
            told = self.adjust()
            self.assertEqual(told.outcome, "unknown", told)
            self.assertEqual(len(self.attempts()), before + 3, status)

    def test_definite_failures_keep_the_doubt(self):
        """Attempts that were not executed do not hide an earlier one that may have been."""
        self.open(self.one)
        self.one.next(UNKNOWN, UNAVAILABLE, OVERLOADED, node_says("INVALID_ARGUMENT"))
        outcome = self.adjust()
        self.assertEqual(outcome.outcome, "unknown", outcome)
        self.assertEqual(outcome.request["requestId"], self.attempts()[0].message.request_id)
        self.assert_one_request([False, True, True, True])

    def test_deadline_keeps_the_doubt(self):
        """If the deadline ends a call whose last attempts were not executed, an earlier doubt is still reported."""
        self.open(self.one)
        self.assert_answer(self.adjust())
        self.one.always = UNAVAILABLE
        for timeout_ms in (500, 4000, 32000):  # longer only if the machine was too slow for a second attempt
            self.one.forget_steps()
            self.one.next(UNKNOWN)
            mark = f"WITHIN_{timeout_ms}"  # an attempt of an earlier call may arrive late
            outcome = self.call("AdjustStock", {**ADJUST, "reason": mark}, timeout_ms=timeout_ms)
            steps = [attempt.step for attempt in self.attempts() if attempt.message.reason == mark]
            if UNKNOWN in steps:
                self.assertEqual(outcome.outcome, "unknown", outcome)
            if steps[:2] == [UNKNOWN, UNAVAILABLE]:
                return
        self.fail("no call made a second attempt")

    def test_not_executed(self):
        """Where every attempt was surely not executed, the caller is told so; all nodes were asked, and not without pauses."""
        self.open()
        for node in self.nodes.all:
            node.always = UNAVAILABLE
        _, attempts, took = self.adjust_in_vain("notExecuted", least_attempts=3)
        self.assertEqual({attempt.node for attempt in attempts}, set(self.nodes.all))
        self.assertFalse(any(attempt.message.resent for attempt in attempts))
        self.assertLess(len(attempts), 8 + took / 0.2)  # from the seventh on they are 0.2 s apart at least

    def test_election(self):
        """While nodes may be electing a leader, for ten attempts, no pause is longer than 0.2 s: a failover is over for the caller within a second."""
        self.open()

        def trial():
            self.nodes.next(*10 * [UNAVAILABLE])
            self.assert_answer(self.adjust())
            times = [attempt.began for attempt in self.attempts()[-5:]]
            pauses = sorted(later - earlier for earlier, later in zip(times, times[1:]))
            if pauses[1] >= 0.24:  # doubled on, each of them would be 0.25 s at least
                raise Inconclusive(f"the last four pauses: {pauses}", stall=pauses[1] - 0.24)

        self.repeat_after_stalls(trial)

    def test_no_node_at_all(self):
        """Where no node can be reached, nothing was executed; and once one is back, the same client finds it."""
        for node in self.nodes.all:
            node.stop()
        self.open()
        outcome, _, _ = self.adjust_in_vain("notExecuted")
        self.assertTrue(outcome.message)
        self.two.start()
        self.assert_answer(self.adjust())

    def test_overload(self):
        """A cluster that has too much to do is asked again after a pause; the node is not left for it."""
        self.open()
        self.nodes.next(OVERLOADED, OVERLOADED)
        self.assert_answer(self.adjust())
        self.assertEqual(len({attempt.node for attempt in self.attempts()}), 1)
        self.assert_one_request([False, False, False])
        for node in self.nodes.all:
            node.always = OVERLOADED
        self.adjust_in_vain("notExecuted")

    def test_told_to_wait(self):
        """A node that tells when the next call may come is not asked before; the deadline holds all the same."""
        self.open()
        self.nodes.next(node_says("RESOURCE_EXHAUSTED", pause_ms=700))
        self.assert_answer(self.adjust())
        first, second = self.attempts()
        self.assertGreater(second.began - first.began, 0.69)
        for node in self.nodes.all:
            node.always = node_says("RESOURCE_EXHAUSTED", pause_ms=3600000)
        _, attempts, _ = self.adjust_in_vain("notExecuted", least_attempts=1)
        self.assertLess(len(attempts), 5)  # the first, and a last one before the deadline; without the word there would be seven

    def test_proxy_is_not_believed(self):
        """UNAVAILABLE and RESOURCE_EXHAUSTED without a node's mark are a proxy's words: the command may have been executed."""
        self.open(self.one)
        for status in ("UNAVAILABLE", "RESOURCE_EXHAUSTED"):
            before = self.ledger.stocks["A"]
            self.one.next(proxy_says(status, executed=True))
            self.assert_answer(self.adjust())
            self.assertTrue(self.attempts()[-1].message.resent, status)
            self.assertEqual(self.ledger.stocks["A"], before - 1, status)

    def test_message_without_a_mark(self):
        """Without a node's mark, a message that says that nothing was executed is not believed either."""
        self.open(self.one)
        self.one.next(Step("fail", UNAVAILABLE.status, marked=False, words="nothing was executed"))
        self.assert_answer(self.adjust())
        self.assert_one_request([False, True])

    def test_answer_that_is_none(self):
        """An answer that can't be read, or has no verdict, is none: the command may have been executed."""
        self.open()
        self.nodes.next(RUBBISH, Step("reply", executed=True))
        self.assert_answer(self.adjust())
        self.assert_one_request([False, True, True])
        self.assertEqual(self.ledger.stocks["A"], 9)

    def test_results_are_missing(self):
        """The answer to a batch is none unless it has a result for each command."""
        self.open()
        self.nodes.next(Step("reply", executed=True, body=pb.ExecuteResponse(results=[pb.CommandResult(verdict=pb.OK)]).SerializeToString()))
        outcome = self.call("Execute", {"commands": [{"adjustStock": ADJUST}, {"reserve": RESERVE}]})
        self.assertEqual(len((outcome.result or {}).get("results", [])), 2, outcome)
        self.assert_one_request([False, True])

    def test_refusal_is_final(self):
        """What was refused is not granted to an earlier attempt that comes late."""
        self.open()
        self.nodes.next(LATE)
        self.ledger.stocks["A"] = 0
        self.assert_answer(self.call("Reserve", RESERVE, timeout_ms=8000), "INSUFFICIENT_STOCK")
        self.ledger.stocks["A"] = 5
        self.nodes.late_ones_come.set()
        wait_until(lambda: self.nodes.late == 1, "the first attempt is executed")
        self.assertEqual(self.ledger.orders, {})


class Time(Case):
    """Deadlines, and nodes that say nothing."""

    def test_hanging_node(self):
        """A node that hangs does not eat the deadline: an attempt has a quarter of it, then another node is asked."""
        self.open()
        self.nodes.next(HANG)
        self.assert_answer(self.adjust(timeout_ms=8000))
        attempts = self.attempts()
        self.assertLess(attempts[0].left, 2.1)
        self.assertGreaterEqual(len({attempt.node for attempt in attempts}), 2)

    def test_silence(self):
        """Where all nodes are silent, the call ends at its deadline, and no attempt begins after that."""
        for node in self.nodes.all:
            node.always = HANG
        self.open()
        self.adjust_in_vain("unknown", least_attempts=2)
        time.sleep(1)  # what was on its way has come
        before = len(self.attempts())
        time.sleep(2)  # longer than an attempt of this call and the pause after it
        self.assertEqual(len(self.attempts()), before)

    def test_held_up(self):
        """A program that stands still in a pause, until its deadline is over, makes no further attempt: what was known stays known."""
        self.open(self.one)
        self.assert_answer(self.adjust())
        for timeout in (1.5, 6, 24, 96):  # longer only where the machine was too slow to get into the pause
            before = len(self.attempts())
            self.one.next(node_says("RESOURCE_EXHAUSTED", pause_ms=3600000))
            begun = time.monotonic()
            call = self.begin("AdjustStock", ADJUST, timeout_ms=int(timeout * 1000))
            wait_until(lambda at=before, call=call: len(self.attempts()) > at or call.has_ended(), "the first attempt", timeout=30)
            self.one.forget_steps()
            time.sleep(timeout / 10)
            self.assert_answer(self.call("GetStock", {"sku": "A"}))  # the refusal has come before
            with self.driver.stopped():
                is_in_pause = time.monotonic() - begun < timeout / 4  # no attempt has run out of time
                time.sleep(timeout if is_in_pause else 0)
            outcome = call.outcome(within=timeout + 10)
            if is_in_pause:
                self.assertEqual((outcome.outcome, len(self.attempts())), ("notExecuted", before + 2), outcome)
                return
        self.fail("the machine is too slow for this case")

    @takes_long
    def test_hanging_connection(self):
        """A connection that stands still is noticed, long before the attempt's time is over."""
        self.open()
        self.assert_answer(self.adjust())
        self.nodes.next(FREEZE)
        begun = time.monotonic()
        self.assert_answer(self.adjust(timeout_ms=400000))
        self.assertLess(time.monotonic() - begun, 45)  # it takes 10 to 15 s; the attempt has 100
        self.assertEqual(self.ledger.stocks["A"], 8)

    def test_cancelled(self):
        """A call that is cancelled ends at once, says that it may have been executed, and makes no further attempt."""
        self.open(needs="cancel")
        self.nodes.next(HANG)
        call = self.begin("AdjustStock", ADJUST, timeout_ms=400000)
        self.wait_for_attempts(1)
        begun = time.monotonic()
        self.assertEqual(self.driver.ask(cancel=call.number).outcome().outcome, "ok")
        outcome = call.outcome()
        self.assertLess(time.monotonic() - begun, 60)  # an attempt has 100
        self.assertEqual((outcome.outcome, outcome.mayHaveBeenExecuted), ("cancelled", True), outcome)
        time.sleep(0.7)
        self.assertEqual(len(self.attempts()), 1)

    def test_cancelled_in_a_pause(self):
        """A call that is cancelled after all its attempts were refused says that nothing was executed."""
        self.open(self.one, needs="cancel")

        def trial():
            before = len(self.attempts())
            self.one.next(*5 * [UNAVAILABLE], node_says("RESOURCE_EXHAUSTED", pause_ms=3600000))
            call = self.begin("AdjustStock", ADJUST, timeout_ms=400000)
            self.wait_for_attempts(before + 6)
            wait_until(self.attempts()[-1].ended.is_set, "the last refusal is sent")
            self.assert_answer(self.call("GetStock", {"sku": "A"}))  # on the same connection, so the refusal has arrived
            time.sleep(10 * LEAST_STALL)  # another thread may process it, and only a measurable stall delays that so long
            self.driver.ask(cancel=call.number)
            outcome = call.outcome()
            self.assertEqual(outcome.outcome, "cancelled", outcome)
            if outcome.mayHaveBeenExecuted is not False:
                raise Inconclusive(f"the client had not processed the last refusal: {outcome}")

        self.repeat_after_stalls(trial)

    def test_closed(self):
        """A client that is closed ends what is under way at once, and says that it may have been executed."""
        self.open()
        self.nodes.next(HANG)
        call = self.begin("AdjustStock", ADJUST, timeout_ms=400000)
        self.wait_for_attempts(1)
        begun = time.monotonic()
        self.close()
        outcome = call.outcome()
        self.assertLess(time.monotonic() - begun, 60)
        self.assertEqual((outcome.outcome, outcome.mayHaveBeenExecuted), ("closed", True), outcome)


class Places(Case):
    """Which node is asked."""

    def test_named_by_a_failure(self):
        """A node that refuses may name the leader, too."""
        self.open(self.one)
        self.one.always = Step("fail", UNAVAILABLE.status, leader=self.two.address)
        self.assert_answer(self.adjust())
        self.assertEqual(len(self.attempts(self.two)), 1)

    def test_dead_leader(self):
        """A node that is down is left, although others still name it as the leader."""
        self.open()
        self.three.stop()
        self.one.always = self.two.always = Step(leader=self.three.address)
        for _ in range(10):
            self.assert_answer(self.adjust())
        self.assertEqual(self.ledger.stocks["A"], 0)

    def test_suspect(self):
        """A node that fails is left alone for a while, ever longer, whoever names it."""
        self.open()
        self.three.always = UNAVAILABLE
        self.one.always = self.two.always = Step(leader=self.three.address)
        begun = time.monotonic()
        for _ in range(60):
            self.assert_answer(self.adjust())
        self.assertLess(len(self.attempts(self.three)), 10 + (time.monotonic() - begun) / 10)  # 0.1 s doubled seven times, then 10 s each

    def test_leaders_that_name_each_other(self):
        """Nodes that are wrong about the leader cost a detour, and no answer."""
        self.open()
        for node, other in [(self.one, self.two), (self.two, self.three), (self.three, self.one)]:
            node.always = Step(leader=other.address)
        for _ in range(10):
            self.assert_answer(self.adjust())
        self.assertEqual(len(self.attempts()), 10)

    def test_no_address(self):
        """A leader whose address is none is ignored."""
        self.open(self.one)
        for name in ("", "no-port", "host:", ":1", "host:999999", "[::1:70"):
            self.one.next(Step(leader=name))
            self.assert_answer(self.adjust())
            self.assert_answer(self.adjust())

    def test_stopped_with_care(self):
        """Calls go on while a node says goodbye (GOAWAY), each once."""
        self.open()
        self.ledger.stocks["A"] = 100
        calls = []
        for number in range(100):
            calls.append(self.begin("AdjustStock", ADJUST))
            if number % 30 == 29:
                calls[-1].outcome()
                self.attempts()[-1].node.go_away()
        for call in calls:
            self.assert_answer(call.outcome())
        self.assertEqual(self.ledger.stocks["A"], 0)

    def test_many_calls(self):
        """Of many calls at once none is lost or done twice when a node dies."""
        self.open()
        self.ledger.stocks["A"] = 300
        calls = [self.begin("AdjustStock", ADJUST) for _ in range(150)]
        self.wait_for_attempts(1)
        node = self.attempts()[-1].node
        node.stop()
        calls += [self.begin("AdjustStock", ADJUST) for _ in range(150)]
        for call in calls:
            self.assert_answer(call.outcome())
        self.assertEqual(self.ledger.stocks["A"], 0)

    def test_token(self):
        """The token goes with every attempt, also to a leader that was named."""
        self.open(self.one, token="secret")
        self.one.always = Step("fail", UNAVAILABLE.status, leader=self.two.address)
        self.assert_answer(self.adjust())
        self.assertEqual({(attempt.node, attempt.metadata.get("authorization")) for attempt in self.attempts()}, {(self.one, "Bearer secret"), (self.two, "Bearer secret")})


class Answers(Case):
    """What is an answer, and what is not."""

    def test_refused_by_the_ledger(self):
        """A verdict is an answer and no error, a refusal too."""
        self.open()
        self.assert_answer(self.call("Reserve", {"orderId": "o", "lines": [{"sku": "A", "quantity": "11"}]}), "INSUFFICIENT_STOCK")
        self.assert_answer(self.call("Release", {"orderId": "none"}), "ORDER_NOT_FOUND")
        self.assert_answer(self.call("GetStock", {"sku": "none"}), "SKU_NOT_FOUND")
        self.assertEqual(len(self.attempts()), 3)

    def test_absent_number(self):
        """A SetStock that does not say how many there are is refused before it is sent: it would set 0."""
        self.open(needs="absence")
        outcome = self.call("SetStock", {"sku": "A"})
        self.assertEqual(outcome.outcome, "invalid", outcome)
        self.assertEqual(self.attempts(), [])
        self.assert_answer(self.call("SetStock", {"sku": "A", "onHand": "0"}))
        self.assertEqual(self.ledger.stocks["A"], 0)

    def test_absent_quota(self):
        """A PutQuota without a quantity is refused before it is sent: it would take the channel's share away."""
        self.open(needs="absence")
        outcome = self.call("PutQuota", {"sku": "A", "channel": "app"})
        self.assertEqual(outcome.outcome, "invalid", outcome)
        self.assertIn("quantity is required", outcome.message)
        self.assertEqual(self.attempts(), [])

    def test_absent_quantity_of_a_lot(self):
        """A SetStock with a lot but without its quantity is refused before it is sent: it would empty the lot."""
        self.open(needs="absence")
        outcome = self.call("SetStock", {"sku": "A", "onHand": "5", "lots": [{"lot": "L1"}]})
        self.assertEqual(outcome.outcome, "invalid", outcome)
        self.assertIn("every lot requires a quantity", outcome.message)
        self.assertEqual(self.attempts(), [])

    def test_too_large(self):
        """A request that no node would take is refused before it is sent."""
        self.open()
        outcome = self.call("AdjustStock", {**ADJUST, "reason": "x" * (4 << 20)})
        self.assertEqual(outcome.outcome, "invalid", outcome.message)
        self.assertEqual(self.attempts(), [])

    def test_read(self):
        """A read goes again after every failure that is not the caller's, and has no outcome that could be unknown."""
        self.open(self.one)
        self.one.next(UNKNOWN, CUT, proxy_says("UNAVAILABLE"), RUBBISH)
        self.assert_answer(self.call("GetStock", {"sku": "A"}))
        self.assertEqual(len(self.attempts()), 5)
        self.one.always = UNKNOWN
        self.assertEqual(self.call("GetStock", {"sku": "A"}, timeout_ms=1000).outcome, "notExecuted")
        self.one.always = node_says("PERMISSION_DENIED")
        self.assertEqual(self.call("GetStock", {"sku": "A"}).outcome, "denied")

    def test_stale_read(self):
        """How fresh a read must be is said by its request."""
        self.open()
        self.assert_answer(self.call("GetStock", {"sku": "A", "consistency": "STALE", "minLogIndex": "7"}))
        message = self.attempts()[0].message
        self.assertEqual((message.consistency, message.min_log_index), (1, 7))


class BoundedStaleness(Case):
    """Reads with max_age."""

    READ = {"sku": "A", "maxAge": "1.500s"}

    def read_until(self, condition):
        deadline = time.monotonic() + seconds(60)
        while not condition():
            self.assertLess(time.monotonic(), deadline, "the reads did not reach the expected nodes")
            outcome = self.call("GetStock", self.READ)
            self.assertEqual(outcome.outcome, "answer", outcome)

    def bounded_attempts(self):
        return [each for each in self.attempts() if each.method.startswith("Get") and each.message.HasField("max_age")]

    def test_spread(self):
        """Reads with max_age are spread over all nodes."""
        self.open()
        self.read_until(lambda: all(self.attempts(node) for node in self.nodes.all))
        self.assertEqual({each.message.max_age.ToMilliseconds() for each in self.attempts()}, {1500})

    def test_not_batched(self):
        """Concurrent reads each keep their max_age."""
        self.open(self.one)
        self.assert_answer(self.call("GetStock", {"sku": "A"}))  # batching starts after the first reply
        with self.driver.stopped():
            reads = [self.begin("GetStock", self.READ) for _ in range(20)]
        for read in reads:
            self.assert_answer(read.outcome())
        self.assertEqual(self.bounded_attempts(), self.attempts()[1:])

    def test_lagging_nodes(self):
        """A read that a node is too far behind for goes to another node, with the same max_age."""
        self.open()
        self.one.always = self.two.always = UNAVAILABLE
        self.read_until(lambda: self.attempts(self.one) and self.attempts(self.two))
        self.assertEqual(self.bounded_attempts(), self.attempts())

    def test_every_node_is_tried(self):
        """A read with max_age tries every node before it repeats one, even a node that has often failed."""
        self.open()
        self.three.always = UNAVAILABLE
        self.read_until(lambda: len(self.attempts(self.three)) >= 5)
        self.one.always = self.two.always = UNAVAILABLE
        self.three.always = ANSWER
        before = len(self.attempts())
        self.assert_answer(self.call("GetStock", self.READ))
        asked = [each.node for each in self.attempts()[before:][:3]]
        self.assertEqual(len(set(asked)), len(asked))

    def test_invalid(self):
        """A refusal ends a read with max_age."""
        self.open()
        self.nodes.next(node_says("INVALID_ARGUMENT", words="max_age must be from 1 ms to 86400 s"))
        self.assertEqual(self.call("GetStock", self.READ).outcome, "invalid")
        self.assertEqual(len(self.attempts()), 1)


class Watching(Case):
    """Events, each once."""

    def setUp(self):
        super().setUp()
        self.ledger.stocks["A"] = 0
        self.ledger.happen(9)

    def positions(self, first, last):
        return [f"at-{number}" for number in range(first, last + 1)]

    def assert_events(self, outcome, first, last):
        self.assertEqual(outcome.outcome, "answer", outcome)
        self.assertEqual([event["position"] for event in outcome.events], self.positions(first, last))

    def test_goes_on(self):
        """A watch goes on at another node after the last event, and repeats nothing."""
        self.open()
        self.nodes.next(Step("cut", events=2), Step("fail", UNAVAILABLE.status, events=1), UNKNOWN, Step("cut", events=3))
        self.assert_events(self.watch({"fromOldest": True}, 9).outcome(within=120), 1, 9)

    def test_event_that_is_none(self):
        """A message that can't be read, or has no position, is no event: the watch goes on after the last one that was."""
        self.open()
        self.nodes.next(Step("reply", events=2), Step("reply", body=RUBBISH.body, events=2))
        watch = self.watch({"fromOldest": True}, 9)
        self.wait_for_attempts(2)
        second = self.attempts()[1].message
        self.assertTrue(second.position or second.from_oldest, "it goes on from now on, and leaves a gap")
        self.assert_events(watch.outcome(within=120), 1, 9)

    def test_position(self):
        """A watch begins after the position that it is given, and goes on with what happens."""
        self.open()
        watch = self.watch({"position": "at-7"}, 5)
        self.wait_for_attempts(1)
        self.ledger.happen(3)
        self.assert_events(watch.outcome(within=120), 8, 12)

    @takes_long
    def test_silent_node(self):
        """A watch leaves a node that says nothing any more."""
        self.open()
        self.nodes.next(Step("hang", events=4))
        self.assert_events(self.watch({"fromOldest": True}, 9).outcome(within=120), 1, 9)

    def test_told_to_wait(self):
        """A watch waits, too, for as long as a node tells it to."""
        self.open()
        self.nodes.next(node_says("RESOURCE_EXHAUSTED", pause_ms=700))
        self.assert_events(self.watch({"fromOldest": True}, 9).outcome(within=120), 1, 9)
        first, second = self.attempts()
        self.assertGreater(second.began - first.began, 0.69)

    def test_gap(self):
        """A watch that can't go on without a gap ends, and says so."""
        self.open()
        self.nodes.next(Step("cut", events=2), node_says("OUT_OF_RANGE"))
        outcome = self.watch({"fromOldest": True}, 9).outcome(within=120)
        self.assertEqual(outcome.outcome, "outOfRange", outcome)
        self.assertIn("as it was told", outcome.message)

    def test_denied(self):
        """A watch that a node denies ends."""
        self.open()
        self.nodes.next(node_says("PERMISSION_DENIED"))
        self.assertEqual(self.watch({}, 1).outcome(within=120).outcome, "denied")

    def test_closed(self):
        """A watch ends with its client."""
        self.open()
        watch = self.watch({}, 1)
        self.wait_for_attempts(1)
        self.close()
        self.assertEqual(watch.outcome().outcome, "closed")
