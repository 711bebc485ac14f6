#!/usr/bin/python3
"""Thousands of calls through a follower: they reach the leader's queue, and each ends exactly once."""

import collections
import contextlib
import socket

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
import http2
import released
from link import Link
from test_flash_sale_load import SLOW_LEADER, metric

from cluster import deduct, get_stock, history_of, ledger_pb2, reserve, set_stock

STREAMS = 1024  # of a connection
SHARE = 4096  # of each of two followers
OK, UNKNOWN, UNAVAILABLE = (grpc.StatusCode[name].value[0] for name in ("OK", "UNKNOWN", "UNAVAILABLE"))


class Buyers:
    """Reserves that are all in flight at once, on as many connections as they need."""

    def __init__(self, test, node, count, prefix="sale", headers=()):
        self.calls = {}
        for first in range(0, count, STREAMS):
            connection = test.enterContext(http2.Connection(node.client_address, timeout=harness.seconds(60)))
            frames = []
            for order in (f"{prefix}-{i}" for i in range(first, min(first + STREAMS, count))):
                stream = connection.new_stream()
                body = reserve(order, ("tea", 1)).SerializeToString()
                frames.append(http2.request_bytes(stream, "/holdfast.v1.Ledger/Reserve", body, extra=headers))
                self.calls[order] = connection, stream
            connection.send(b"".join(frames))

    def statuses(self):
        return {order: connection.wait(stream).grpc_status for order, (connection, stream) in self.calls.items()}


def wait_for(node, name, is_reached):
    def value():
        return metric(node.client_address, name)

    harness.wait_until(lambda: is_reached(value()), lambda: f"{name} of node {node.id} is {value()}", 30)


class Queue(harness.TestCase):
    """The leader submits nothing while the file `hold` exists."""

    def setUp(self):
        self.hold = harness.WORK.new("leader") / "hold"
        self.cluster = self.new_cluster(3, program=SLOW_LEADER, election_timeout_ms=1000)
        for node in self.cluster.nodes:
            node.environment["SLOW_LEADER_HOLD_FILE"] = str(self.hold)
        self.cluster.start()
        self.leader, self.followers = self.cluster.leader(), self.cluster.followers()
        self.ledger = self.leader.stubs.ledger
        self.ledger.SetStock(set_stock("tea", 100_000))
        self.ledger.Reserve(reserve("paid", ("tea", 1)))
        self.hold.touch()

    def test_followers_fill_half_of_the_leader_and_lose_no_call(self):
        crowds = [Buyers(self, node, 9000, f"via-{node.id}") for node in self.followers]
        for node in self.followers:
            wait_for(node, "holdfast_calls", lambda calls: calls >= 9000)
        wait_for(self.leader, "holdfast_waiting_commands", lambda commands: commands >= 2 * SHARE)
        self.assertTrue(self.leader.serving())
        self.assertEqual(metric(self.leader.client_address, "holdfast_waiting_commands"), 2 * SHARE)
        payment = self.ledger.Deduct.future(deduct("paid"))
        wait_for(self.leader, "holdfast_waiting_commands", lambda commands: commands == 2 * SHARE + 1)
        self.hold.unlink()
        self.assertEqual(payment.result().verdict, ledger_pb2.OK)
        for crowd in crowds:
            self.assertEqual(set(crowd.statuses().values()), {OK})
        self.assertEqual(self.ledger.GetStock(get_stock("tea")).stock.reserved, 18_000)

    def test_timeouts_behind_a_full_connection_raise_the_alert(self):
        follower = self.followers[0]
        patient = Buyers(self, follower, 2 * STREAMS + 1, "patient")
        wait_for(self.leader, "holdfast_waiting_commands", lambda commands: commands > 2 * STREAMS)
        impatient = Buyers(self, follower, 200, headers=[("grpc-timeout", "3S")])
        self.assertNotIn(OK, impatient.statuses().values())
        payment = self.ledger.Deduct.future(deduct("paid"))
        self.assertTrue(self.leader.serving() and follower.serving())
        self.hold.unlink()
        self.assertEqual(payment.result().verdict, ledger_pb2.OK)
        self.assertEqual(set(patient.statuses().values()), {OK})
        wait_for(self.leader, "holdfast_queue_timeouts_total", lambda count: count > 20)  # as HoldfastQueueTimeouts


class MuteLink(Link):
    """Once a connection has carried an order named `sale-N`, it passes back only frames that belong to no call."""

    def __init__(self, target):
        self._muted = set()  # the sockets of callers
        super().__init__(target)

    def _carry(self, source, sink, is_forward):
        reader, recent = http2.FrameReader(), b""
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if not is_forward:
                    frames = (each for each in reader.feed(data) if each[2] == 0 or sink not in self._muted)
                    data = b"".join(http2.frame(*each) for each in frames)
                elif b"sale-" in (recent := recent[-4:] + data):
                    self._muted.add(source)
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)


class MutedCase(harness.TestCase):
    """The follower gets no replies, so that it has 10,000 calls in flight when the failure comes."""

    def programs(self):
        """Of the leader, the follower that is called, and the third node."""
        return [harness.HOLDFASTD] * 3

    def setUp(self):
        self.cluster = self.new_cluster(3, election_timeout_ms=1000)
        self.leader, self.follower, _ = self.cluster.nodes
        for node, program in zip(self.cluster.nodes, self.programs(), strict=True):
            node.program = program
        self.link = MuteLink(self.leader.client_address)
        self.addCleanup(self.link.close)
        self.leader.told += ["--advertise-client", self.link.address]
        self.cluster.start()
        if self.cluster.leader() is not self.leader:
            moved = harness.holdfast("cluster", "transfer-leader", self.leader.id, endpoints=self.cluster.endpoints)
            self.assertEqual(moved.returncode, 0, moved.stderr)
        self.cluster.wait_ready()
        self.assertIs(self.cluster.leader(), self.leader)
        self.follower.stubs.ledger.SetStock(set_stock("tea", 100_000))
        self.buyers = Buyers(self, self.follower, 10_000)
        stock = self.leader.stubs.ledger.GetStock
        harness.wait_until(lambda: stock(get_stock("tea")).stock.reserved == SHARE, "the leader gets the calls", 30)
        wait_for(self.follower, "holdfast_calls", lambda calls: calls >= 10_000)

    def check_outcomes(self):
        statuses = self.buyers.statuses()
        self.assertEqual(collections.Counter(statuses.values()), {UNKNOWN: SHARE, UNAVAILABLE: 10_000 - SHARE})
        wait_for(self.follower, "holdfast_calls", lambda calls: calls <= 1)
        self.link.open()
        self.cluster.wait_ready()
        self.assertEqual(set(Buyers(self, self.follower, 3 * STREAMS, "after").statuses().values()), {OK})
        executed = collections.Counter(row.order_id for row in history_of(self.follower.stubs, "tea"))
        for order, status in statuses.items():
            self.assertEqual(executed[order], status == UNKNOWN, order)
        self.cluster.check_sound()


class Failures(MutedCase):
    def test_the_leader_is_killed(self):
        self.leader.kill()
        self.link.reject()
        self.buyers.statuses()
        self.leader.start()
        self.check_outcomes()

    def test_the_connections_are_dropped(self):
        self.link.reject()
        self.check_outcomes()


class Replacement(MutedCase):
    def test_a_replaced_leader_is_given_up(self):
        """It still answers pings, so only its replacement can end the calls."""
        successor = self.cluster.nodes[2]
        moved = harness.holdfast("cluster", "transfer-leader", successor.id, endpoints=self.cluster.endpoints)
        self.assertEqual(moved.returncode, 0, moved.stderr)
        replies = [connection.wait(stream) for connection, stream in self.buyers.calls.values()]
        self.assertEqual({reply.headers["holdfast-leader"] for reply in replies}, {successor.client_address})
        self.check_outcomes()


class FailuresWithReleasedLeader(Failures):
    def programs(self):
        previous = released.holdfastd()
        return [previous, harness.HOLDFASTD, previous]


class FailuresWithReleasedFollower(Failures):
    def programs(self):
        return [harness.HOLDFASTD, released.holdfastd(), harness.HOLDFASTD]


if __name__ == "__main__":
    harness.main()
