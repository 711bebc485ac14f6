#!/usr/bin/python3
"""A firewall silently drops the open connections, while calls with short deadlines arrive one at a time."""

import json
import sys
import time

import harness  # first: it finds grpcio and the stubs

sys.path.insert(0, str(harness.SOURCES / "tests" / "gateway"))

import grpc
from gateways import Gateway
from link import firewall_client_ports
from test_access import ask_http

from cluster import ledger_pb2, reserve, set_stock

RECOVERY_SECONDS = 15  # docs/reference/clients.md


class DroppedConnection(harness.TestCase):
    def open(self, size):
        """Returns the cluster, and the link to the leader's client port."""
        cluster = self.new_cluster(size, election_timeout_ms=3000)
        links = firewall_client_ports(self, cluster)
        cluster.start()
        cluster.leader().stubs.ledger.SetStock(set_stock("7", 1000))
        return cluster, links[cluster.leader()]

    def check_recovery(self, link, place_order):
        harness.wait_until(lambda: place_order("before"), "an order succeeds")
        link.forget_connections()
        begun = time.monotonic()
        harness.wait_until(lambda: place_order("after"), "an order succeeds again")
        elapsed = time.monotonic() - begun
        print(f"recovered after {elapsed:.1f} s")
        self.assertGreater(elapsed, 2, "the orders did not use the dropped connection")
        self.assertLess(elapsed, RECOVERY_SECONDS)

    def test_a_follower_forwards_again(self):
        cluster, link = self.open(3)
        ledger = cluster.followers()[0].stubs.ledger

        def place_order(order):
            try:
                return ledger.Reserve(reserve(order, ("7", 1)), timeout=2).verdict == ledger_pb2.OK
            except grpc.RpcError:
                return False

        self.check_recovery(link, place_order)

    def test_a_gateway_with_one_endpoint_recovers(self):
        _, link = self.open(1)
        gateway = Gateway(link.address)
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()
        link.forget_connections()
        begun = time.monotonic()
        # Its only calls are its own health probes.
        harness.wait_until(lambda: not gateway.serving(), "the gateway notices the silence")
        gateway.wait_ready()
        body = json.dumps({"order_id": "after", "items": [{"sku_id": 7, "quantity": 1}]}).encode()
        self.assertEqual(ask_http(gateway.address, "/inventory.StockService/DeductStock", None, body)[0], 200)
        self.assertLess(time.monotonic() - begun, RECOVERY_SECONDS)

    def test_the_c_library_with_one_endpoint_recovers(self):
        cluster, link = self.open(1)
        leader = cluster.leader()
        command = [harness.HOLDFAST, "bench", "--clients", 1, "--rate", 20, "--skus", 1, "--duration", "5m"]
        client = self.enterContext(harness.spawn([*command, "--endpoints", link.address]))
        self.addCleanup(client.kill)

        def orders_arrive(_):
            before = leader.status(5).last_index
            time.sleep(0.5)
            return leader.status(5).last_index > before + 3

        self.check_recovery(link, orders_arrive)


if __name__ == "__main__":
    harness.main()
