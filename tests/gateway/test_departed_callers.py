#!/usr/bin/python3
"""A caller that has closed its HTTP/1.1 connection after waiting takes no stock, and overwrites no later call."""

import re
import signal
import socket
import struct
import time

import http_callers  # first: it finds grpcio and the stubs

# isort: split
import harness
from http_callers import request, status_of
from test_access import ask_http

PATIENCE = 0.3  # seconds; the servers take a close after 0.2 for a departure
ABANDONED = "holdfast_calls_abandoned_total"


def give_up(*connections):
    time.sleep(PATIENCE)
    for connection in connections:
        connection.close()


def reset_on_close(*connections):
    for connection in connections:
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


class AtLeader(http_callers.TestCase):
    size = 1

    def setUp(self):
        self.open_route(self.size)
        self.set_stock("1", 10)

    def queue(self, *requests):
        """Returns the connections of calls that wait in the leader's queue."""
        self.hold.touch()
        connections = []
        for data in requests:
            connections.append(self.send(data))
            self.wait_for_metric("holdfast_waiting_commands", len(connections), self.leader.client_address)
        return connections

    def cancelled_commands(self):
        page = ask_http(self.leader.client_address, "/metrics", None)[2]
        counts = re.findall(r'(?m)^\w+_count\{.*/(?:Reserve|DeductNow|SetStock)".*"CANCELLED".* (\d+)$', page)
        return sum(map(int, counts))

    def test_reservations_sales_and_updates_are_dropped(self):
        api = self.api
        *leaving, staying = self.queue(
            api.reserve("left", "1"), api.sell("gone", "1"), api.set("1", 99), api.reserve("stays", "1")
        )
        give_up(*leaving)
        self.wait_for_metric(ABANDONED, 3)
        harness.wait_until(lambda: self.cancelled_commands() == 3, "the leader has cancelled the commands")
        self.hold.unlink()
        self.assertEqual(status_of(staying), 200)
        self.assertEqual(self.stock_of("1"), (10, 1))

    def test_reports_are_never_abandoned(self):
        self.set_stock("2", 10)
        self.hold.touch()
        orders = self.api.report_orders("till", "1")
        connections = [self.send(data) for data in (*orders, self.api.report_count("2", 7))]
        self.wait_for_metric("holdfast_calls", len(connections) + 1)  # and the request for the metrics
        reset_on_close(*connections)  # which would cancel any other call
        give_up(*connections, self.send(self.api.reserve("left", "1")))
        self.wait_for_metric(ABANDONED, 1)
        self.hold.unlink()
        harness.wait_until(lambda: all(self.exists(f"till-{i}") for i in range(len(orders))), "all are recorded")
        harness.wait_until(lambda: self.stock_of("2") == (7, 0), "the count is recorded")

    def test_a_caller_that_half_closes_at_once_is_answered(self):
        self.hold.touch()
        connection = self.send(self.api.reserve("waits", "1"))
        connection.shutdown(socket.SHUT_WR)
        self.assertIn(b" 100 ", connection.recv(100, socket.MSG_PEEK))  # the server probes it after a second
        self.hold.unlink()
        self.assertEqual(status_of(connection), 200)
        self.assertEqual(self.stock_of("1"), (10, 1))

    def test_a_paused_server_tells_a_departure_from_a_half_close(self):
        process = self.front.process
        process.send_signal(signal.SIGSTOP)
        try:
            staying = self.send(self.api.reserve("stays", "1"))
            staying.shutdown(socket.SHUT_WR)
            give_up(self.send(self.api.reserve("left", "1")))
        finally:
            process.send_signal(signal.SIGCONT)
        self.assertEqual(status_of(staying), 200)
        self.wait_for_metric(ABANDONED, 1)
        self.assertEqual(self.call(self.api.reserve("later", "1")), 200)
        self.assertEqual(self.stock_of("1"), (10, 2))

    def test_a_paused_server_takes_a_reset_for_a_departure(self):
        self.set_stock("2", 10)
        process = self.front.process
        process.send_signal(signal.SIGSTOP)
        try:
            requests = [self.api.reserve(f"left-{i}", "1") for i in range(10)] + [self.api.set("1", 99)]
            connections = [self.send(data) for data in (*requests, self.api.report_count("2", 7))]
            reset_on_close(*connections)
            give_up(*connections)
        finally:
            process.send_signal(signal.SIGCONT)
        harness.wait_until(lambda: self.stock_of("2") == (7, 0), "the count is recorded")
        self.wait_for_metric(ABANDONED, len(requests))
        self.assertEqual(self.call(self.api.reserve("later", "1")), 200)
        self.assertEqual(self.stock_of("1"), (10, 1))


class AtFollower(AtLeader):
    route = "follower"
    size = 3


class AtGateway(AtLeader):
    route = "gateway"


class DuringFailover(http_callers.TestCase):
    route = "gateway"

    def setUp(self):
        # The failover must end within the gateway's deadline of 10 s, which does not grow on a busy machine.
        self.open_route(3, election_timeout_ms=min(1000, 2500 / harness.ELECTION_FACTOR / harness.crowding()))
        self.set_stock("1", 10)
        self.assertEqual(self.call(self.api.reserve("paid", "1")), 200)
        self.leader.pause()
        self.addCleanup(self.leader.resume)

    def wait_until_quiet(self):
        self.wait_for_metric("holdfast_calls", 1)  # the request for the metrics
        self.leader.resume()
        self.cluster.wait_settled()

    def test_a_released_product_is_not_reserved_afterwards(self):
        give_up(self.send(self.api.reserve("order", "1")))
        line = {"order_id": "order", "product_id": "1"}
        self.assertEqual(self.call(request("/inventory/release", line)), 404)
        self.wait_until_quiet()
        self.assertEqual(self.stock_of("1"), (10, 1))

    def test_an_update_does_not_overwrite_a_later_one(self):
        give_up(self.send(self.api.set("1", 99)))
        harness.wait_until(lambda: self.cluster.leader() is not self.leader, "another node leads")
        self.assertEqual(self.call(self.api.set("1", 97)), 200)
        self.wait_until_quiet()
        self.assertEqual(self.stock_of("1"), (97, 1))

    def test_payments_and_reports_are_still_retried(self):
        give_up(*map(self.send, (self.api.pay("paid"), *self.api.report_orders("till", "1"))))
        harness.wait_until(lambda: self.stock_of("1") == (8, 0), "both sales are recorded", 20)


class WithoutNodes(http_callers.TestCase):
    route = "gateway"

    def test_the_last_unit_goes_to_nobody(self):
        self.open_route(1)
        self.set_stock("1", 1)
        self.leader.kill()
        give_up(self.send(self.api.reserve("left", "1")))
        self.wait_for_metric(ABANDONED, 1)
        self.leader.start()
        self.cluster.wait_ready()
        self.wait_for_metric("holdfast_calls", 1)  # the request for the metrics
        self.assertEqual(self.stock_of("1"), (1, 0))


if __name__ == "__main__":
    harness.main()
