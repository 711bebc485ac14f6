#!/usr/bin/python3
"""How long a follower waits for a leader that hangs, is slow or has been replaced."""

import collections
import concurrent.futures
import json
import threading
import time
import urllib.error
import urllib.request

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from link import firewall_client_ports
from stalls import Stalls
from test_forwarding import OK, STREAMS, Buyers, wait_for

from cluster import get_stock, ledger_pb2, reserve, set_stock

KEEPALIVE_S = 10  # after which a follower drops a silent connection


class Case(harness.TestCase):
    def start(self, election_timeout_ms):
        self.cluster = self.new_cluster(3, election_timeout_ms=election_timeout_ms)
        self.links = firewall_client_ports(self, self.cluster)
        self.cluster.start()
        self.leader = self.cluster.leader()
        self.follower, self.third = self.cluster.followers()
        for node in (self.follower, self.third):
            node.stubs.ledger.SetStock(set_stock("tea", 10**6), timeout=harness.seconds(10))
        self.stalls = Stalls(self.cluster.directory)
        self.addCleanup(self.stalls.stop)

    def make_leader(self, node):
        moved = harness.holdfast("cluster", "transfer-leader", node.id, endpoints=self.cluster.endpoints)
        self.assertEqual(moved.returncode, 0, moved.stderr)

    def send_order(self, node, order):
        return node.stubs.ledger.Reserve.future(reserve(order, ("tea", 1)), timeout=harness.seconds(30))


def reserve_over_http(node):
    """Returns the error, its headers and the time at which it arrived."""
    request = urllib.request.Request(
        f"http://{node.client_address}/holdfast.v1.Ledger/Reserve",
        json.dumps({"order_id": f"via-{node.id}", "lines": [{"sku": "tea", "quantity": 1}]}).encode(),
        {"Content-Type": "application/json", "Connect-Timeout-Ms": "30000"},
    )
    try:
        urllib.request.urlopen(request, timeout=40).close()
    except urllib.error.HTTPError as error:
        with error:
            return json.load(error), error.headers, time.monotonic()
    raise AssertionError("the order succeeded, although the leader was frozen")


class FrozenLeader(Case):
    def test_forwarded_commands_end_soon_after_the_election(self):
        # The harness lengthens this timeout, but the election and the grace period must end before the keepalive.
        self.start(min(1000, 2500 / harness.ELECTION_FACTOR / harness.crowding()))
        followers = (self.follower, self.third)
        self.leader.pause()
        self.addCleanup(self.leader.resume)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            calls = [pool.submit(reserve_over_http, node) for node in followers]
            successor = self.cluster.leader()
            elected = time.monotonic()
        for node, call in zip(followers, calls, strict=True):
            error, headers, ended = call.result()
            print(f"node {node.id} answered {ended - elected:.2f} s after the election", flush=True)
            self.assertEqual(error["code"], "unknown", error)
            self.assertEqual(headers["holdfast-leader"], None if node is successor else self.links[successor].address)
            self.assertLess(ended - elected, self.cluster.election_timeout + 1 + self.stalls.allowance)


class HealthyLeader(Case):
    def test_planned_transfers_under_load_give_no_unknown_outcome(self):
        self.start(1000)
        outcomes = [collections.Counter() for _ in range(6)]
        done = threading.Event()

        def buy(number):
            node, counts = self.cluster.nodes[number % 3], outcomes[number]
            while not done.is_set():
                calls = [self.send_order(node, f"{number}-{counts.total()}-{i}") for i in range(16)]
                counts.update([call.code().name for call in calls])

        def sold():
            return sum(counts["OK"] for counts in outcomes)

        with concurrent.futures.ThreadPoolExecutor(len(outcomes)) as pool:
            buyers = [pool.submit(buy, number) for number in range(len(outcomes))]
            try:
                for node in 2 * (self.follower, self.third, self.leader):
                    self.make_leader(node)
                    goal = sold() + 1000
                    harness.wait_until(lambda goal=goal: sold() >= goal, "orders after the transfer", 30)
            finally:
                done.set()
        for buyer in buyers:
            buyer.result()
        self.assertLessEqual(set(sum(outcomes, collections.Counter())), {"OK", "UNAVAILABLE"})
        self.assertEqual(self.cluster.leader().stubs.ledger.GetStock(get_stock("tea")).stock.reserved, sold())

    def send_delayed_order(self, order):
        link = self.links[self.leader]
        before = link.sent_bytes
        call = self.send_order(self.follower, order)
        harness.wait_until(lambda: link.sent_bytes > before, "the follower forwards the order")
        return call

    def test_a_node_that_leads_again_is_waited_for(self):
        self.start(3000 / harness.ELECTION_FACTOR / harness.crowding())
        self.links[self.leader].delay = 7
        call = self.send_delayed_order("slow")
        self.links[self.leader].delay = 0
        self.make_leader(self.third)
        self.make_leader(self.leader)
        self.assertEqual(call.result().verdict, ledger_pb2.OK)

    def test_a_former_leader_that_still_answers_is_waited_for(self):
        """It refuses an order each second, and the last one long after the grace period."""
        self.start(3000 / harness.ELECTION_FACTOR / harness.crowding())
        calls = []
        for delay in range(2, 8):
            self.links[self.leader].delay = delay
            calls.append(self.send_delayed_order(f"slow-{delay}"))
        self.make_leader(self.third)
        self.assertEqual(calls[-1].code(), grpc.StatusCode.UNAVAILABLE, calls[-1].details())
        self.assertIn("leadership has moved", calls[-1].details())


class SilencedConnections(Case):
    def test_a_follower_sells_again_after_one_keepalive(self):
        self.start(3000)
        link = self.links[self.leader]
        link.bytes_per_second_back = 20_000  # so that the calls need four connections at once
        buyers = Buyers(self, self.follower, 3 * STREAMS + 228)
        stock = self.leader.stubs.ledger.GetStock
        harness.wait_until(lambda: stock(get_stock("tea")).stock.reserved == len(buyers.calls), "the orders", 60)
        link.bytes_per_second_back = None
        self.assertEqual(set(buyers.statuses().values()), {OK})
        wait_for(self.follower, "holdfast_calls", lambda calls: calls <= 1)
        link.forget_connections()
        begun = time.monotonic()
        self.assertEqual(self.send_order(self.follower, "lost").code(), grpc.StatusCode.UNKNOWN)
        self.assertEqual(self.send_order(self.follower, "next").result().verdict, ledger_pb2.OK)
        self.assertLess(time.monotonic() - begun, KEEPALIVE_S + 1 + self.stalls.allowance)


if __name__ == "__main__":
    harness.main()
