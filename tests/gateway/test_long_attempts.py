#!/usr/bin/python3
"""A gateway waits for a busy leader until the caller's deadline, but not for a silent node or after a failover."""

import concurrent.futures
import threading
import time

import gateways  # first: it finds grpcio and the stubs

# isort: split
import grpc
import harness
import test_mode
from test_batches import RESULTS, SERVICE, RecordingNode, lock, serve

from cluster import new_address

SERVING = b"\x08\x01"
CLUSTER_ID = "0123456789abcdef"
ATTEMPT_S = 2.6  # a little more than an ordinary attempt gets of a deadline of 10 s


class StuckNode(RecordingNode):
    """Holds the first attempt at the order "stuck" until it has answered `release_after` health checks."""

    def __init__(self, health=SERVING, release_after=None):
        super().__init__()
        self.health, self.release_after = health, release_after
        self.checks = 0
        self.hint = self.refuses = None
        self.attempts = []
        self.released = threading.Event()

    def Reserve(self, request, context):
        self.attempts.append((request.order_id, context.time_remaining()))
        if request.order_id == "stuck" and self.count("stuck") == 1:
            context.add_callback(self.released.set)
            self.released.wait()
        if request.order_id == self.refuses:
            context.abort(grpc.StatusCode.UNAVAILABLE, "not the leader")
        if self.hint:
            context.set_trailing_metadata([("holdfast-leader", self.hint), ("holdfast-leader-id", CLUSTER_ID)])
        return RESULTS["reserve"]

    def check_health(self, request, context):
        if request:  # the gateway's periodic probe names a service
            return SERVING
        context.set_trailing_metadata([("holdfast-cluster", CLUSTER_ID)])
        self.checks += 1
        if self.checks == self.release_after:
            self.released.set()
        if self.health is None:
            self.released.wait()
        return self.health or b""

    def count(self, order):
        return sum(each == order for each, _ in self.attempts)


class LongAttempts(harness.TestCase):
    def serve(self, node):
        check = {"Check": grpc.unary_unary_rpc_method_handler(node.check_health)}
        return serve(self, node, grpc.method_handlers_generic_handler("grpc.health.v1.Health", check))

    def start(self, endpoints, *options):
        self.gateway = gateways.Gateway(endpoints, *options)
        self.addCleanup(self.gateway.stop)
        self.gateway.start()
        self.gateway.wait_ready()

    def buy(self, order, timeout):
        method, request = lock(order)
        self.gateway.channel.unary_unary(SERVICE + method)(request.SerializeToString(), timeout=timeout)

    def attempts_of_a_stuck_call(self, node, timeout, *, is_known=True):
        self.start(self.serve(node))
        if is_known:
            self.buy("first", 60)
        self.buy("stuck", timeout)
        return node.count("stuck")

    @test_mode.timing
    def test_a_leader_that_passes_health_checks_is_waited_for(self):
        """The checks are half an attempt timeout apart, so the third comes after an ordinary attempt has timed out."""
        self.assertEqual(self.attempts_of_a_stuck_call(StuckNode(release_after=3), 10), 1)

    def test_a_silent_leader_is_given_up(self):
        self.assertEqual(self.attempts_of_a_stuck_call(StuckNode(health=None), 5), 2)

    def test_a_leader_that_does_not_serve_is_given_up(self):
        self.assertEqual(self.attempts_of_a_stuck_call(StuckNode(health=b"\x08\x02"), 5), 2)

    def test_a_node_that_may_be_a_follower_is_given_up(self):
        self.assertEqual(self.attempts_of_a_stuck_call(StuckNode(), 5, is_known=False), 2)

    def test_a_node_that_became_leader_during_the_attempt_is_given_up(self):
        """It may have forwarded the call to its hung predecessor."""
        node = StuckNode()
        self.start(self.serve(node))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            stuck = pool.submit(self.buy, "stuck", 5)
            harness.wait_until(lambda: node.attempts, "the call does not reach the node")
            time.sleep(0.01)  # the gateway orders attempts by the millisecond
            while not stuck.done():
                self.buy("other", 10)
            stuck.result()
        self.assertEqual(node.count("stuck"), 2)

    def test_a_former_leader_is_given_up(self):
        nodes = [StuckNode(), StuckNode()]
        self.start(",".join(map(self.serve, nodes)))
        self.buy("first", 10)
        former, successor = sorted(nodes, key=lambda node: not node.attempts)
        former.refuses = "second"
        self.buy("second", 10)
        successor.refuses = "stuck"
        successor.released.set()
        self.buy("stuck", 10)
        self.assertEqual(former.count("stuck"), 2)

    def test_a_follower_that_only_passes_health_checks_is_given_up(self):
        node = StuckNode()
        node.hint = new_address()
        self.assertEqual(self.attempts_of_a_stuck_call(node, 5), 2)

    @test_mode.timing
    def test_a_follower_that_forwards_other_commands_is_waited_for(self):
        node = StuckNode()
        node.hint = new_address()
        self.start(self.serve(node))
        self.buy("first", 10)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            stuck = pool.submit(self.buy, "stuck", 10)
            harness.wait_until(lambda: node.count("stuck"), "the call does not reach the node")
            until = time.monotonic() + ATTEMPT_S
            while time.monotonic() < until:
                self.buy("other", 10)
            node.released.set()
            stuck.result()
        self.assertEqual(node.count("stuck"), 1)

    @test_mode.timing
    def test_a_leader_that_a_follower_has_named_is_waited_for(self):
        follower, leader = StuckNode(), StuckNode(release_after=4)  # the first check verifies the hint
        follower.hint = self.serve(leader)
        follower.released.set()
        self.start(self.serve(follower))
        harness.wait_until(lambda: self.buy("stuck", 10) or leader.attempts, "the hint is not followed")
        self.assertEqual((leader.count("stuck"), leader.checks), (1, 4))

    def test_the_node_is_sent_the_whole_deadline(self):
        node = StuckNode()
        self.start(self.serve(node))
        self.buy("first", 10)
        self.assertEqual([left > ATTEMPT_S for _, left in node.attempts], [True])

    def test_a_load_balancer_is_not_taken_for_the_leader(self):
        node = StuckNode()
        self.start(self.serve(node), "--leader-hints", "off")
        for number in range(2):
            self.buy(f"order-{number}", 10)
        self.assertEqual([left > ATTEMPT_S for _, left in node.attempts], [False, False])

    @test_mode.timing
    def test_a_timeout_on_a_busy_leader_sends_no_call_elsewhere(self):
        nodes = [StuckNode(), StuckNode()]
        self.start(",".join(map(self.serve, nodes)))
        self.buy("first", 60)
        leader = next(node for node in nodes if node.attempts)
        self.assertRaises(grpc.RpcError, self.buy, "stuck", 4)
        harness.wait_until(leader.released.is_set, "the call does not end on the leader")
        self.buy("next", 60)
        self.assertEqual([order for order, _ in leader.attempts], ["first", "stuck", "next"])


if __name__ == "__main__":
    harness.main()
