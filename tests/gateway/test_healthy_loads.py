#!/usr/bin/python3
"""Heavy loads within capacity lose no call, whether they go to the leader, a follower or a gateway."""

import collections
import concurrent.futures
import contextlib
import http.client
import json
import threading
import time

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import http2
import test_mode
from test_batches import SERVICE, lock, pay
from test_flash_sale_load import SLOW_LEADER

from cluster import get_stock, set_stock

CAPACITY = 200  # orders per second


class ThroughLeader(harness.TestCase):
    """HTTP callers that do not retry."""

    deadline = {"Connect-Timeout-Ms": "2000"}

    def setUp(self):
        self.hold = harness.WORK.new("leader") / "hold"
        self.cluster = self.new_cluster(3, program=SLOW_LEADER, election_timeout_ms=1000)
        for node in self.cluster.nodes:
            node.environment["SLOW_LEADER_LINE_US"] = str(1_000_000 // CAPACITY)
            node.environment["SLOW_LEADER_HOLD_FILE"] = str(self.hold)
        self.cluster.start()
        self.cluster.leader().stubs.ledger.SetStock(set_stock("1", 1_000_000))
        self.address = self.open_route()

    def open_route(self):
        return self.cluster.leader().client_address

    def request(self, order):
        return "/holdfast.v1.Ledger/Reserve", {"order_id": order, "lines": [{"sku": "1", "quantity": 1}]}

    def buy(self, order, headers):
        path, body = self.request(order)
        with contextlib.closing(http.client.HTTPConnection(self.address, timeout=60)) as connection:
            connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json", **headers})
            return connection.getresponse().status

    def sell_at(self, rate, seconds, headers):
        with concurrent.futures.ThreadPoolExecutor(1000) as pool:
            calls, start = [], time.monotonic()
            for i in range(int(rate * seconds)):
                time.sleep(max(0, start + i / rate - time.monotonic()))
                calls.append(pool.submit(self.buy, f"order-{i}", headers))
        return [call.result() for call in calls]

    def check_none_lost(self, statuses):
        self.assertEqual(collections.Counter(statuses), {200: len(statuses)})
        self.assertEqual(self.cluster.leader().stubs.ledger.GetStock(get_stock("1")).stock.reserved, len(statuses))

    @test_mode.timing
    def test_a_job_whose_calls_wait_for_more_than_half_of_their_deadline(self):
        with concurrent.futures.ThreadPoolExecutor(230) as pool:
            statuses = pool.map(lambda i: self.buy(f"order-{i}", self.deadline), range(5 * CAPACITY))
            self.check_none_lost(list(statuses))

    @test_mode.timing
    def test_a_pause_within_the_deadline(self):
        for timer in (threading.Timer(1, self.hold.touch), threading.Timer(2.8, self.hold.unlink)):
            timer.start()
            self.addCleanup(timer.join)
        self.check_none_lost(self.sell_at(CAPACITY / 2, 6, self.deadline))

    @test_mode.timing
    def test_callers_without_a_deadline(self):
        self.check_none_lost(self.sell_at(1.2 * CAPACITY, 5, {}))


class ThroughFollower(ThroughLeader):
    def open_route(self):
        return self.cluster.followers()[0].client_address


class ThroughGateway(ThroughLeader):
    def endpoints(self):
        return self.cluster.endpoints

    def open_route(self):
        gateway = gateways.Gateway(self.endpoints())
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()
        return gateway.address

    def request(self, order):
        return SERVICE + "LockInventory", {"lock_key": order, "items": [{"product_id": 1, "quantity": 1}]}

    @test_mode.timing
    def test_a_frozen_leader(self):
        leader = self.cluster.leader()
        timer = threading.Timer(1, leader.pause)
        timer.start()
        self.addCleanup(leader.resume)
        statuses = self.sell_at(CAPACITY / 4, 5, {})
        leader.resume()
        self.check_none_lost(statuses)


class ThroughGatewayThatStartsAtAFollower(ThroughGateway):
    def endpoints(self):
        return ",".join(node.client_address for node in self.cluster.followers())


class Crowd(gateways.TestCase):
    @test_mode.timing
    def test_thousands_of_checkouts_in_flight(self):
        self.ledger.SetStock(set_stock("1", 3 * 12 * 1024))
        connections = [self.enterContext(http2.Connection(self.gateway.address, timeout=60)) for _ in range(12)]
        for wave, step in ((wave, step) for wave in range(3) for step in (lock, pay)):
            for number, connection in enumerate(connections):
                calls = (step(f"order-{wave}-{number}-{i}") for i in range(1024))
                frames = (
                    http2.request_bytes(connection.new_stream(), SERVICE + method, request.SerializeToString())
                    for method, request in calls
                )
                connection.send(b"".join(frames))
            self.assertEqual({each.wait(stream).grpc_status for each in connections for stream in each.streams}, {0})
        self.assertEqual(self.stock_of(1), (0, 0))


if __name__ == "__main__":
    harness.main()
