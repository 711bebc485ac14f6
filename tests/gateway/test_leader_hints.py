#!/usr/bin/python3
"""The gateway's --leader-hints option."""

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import stock_service_pb2 as shop
import stock_service_pb2_grpc
from switch import advertise_switches

from cluster import set_stock


class LeaderHints(harness.TestCase):
    def test_off_and_on(self):
        """Only with hints does the gateway connect to the address that the leader advertises."""
        cluster = self.new_cluster(3, election_timeout_ms=3000)  # the leader must not change
        switches = advertise_switches(self, cluster)
        cluster.start()
        switch, follower = switches[cluster.leader()], cluster.followers()[0]
        follower.stubs.ledger.SetStock(set_stock("1", 10**6), timeout=harness.seconds(10))  # it connects to the leader
        connections = switch.connections
        orders = iter(range(10**6))

        def open_service(*options):
            gateway = gateways.Gateway(follower.client_address, *options)
            gateway.start()
            self.addCleanup(gateway.stop)
            gateway.wait_ready()
            return stock_service_pb2_grpc.StockServiceStub(gateway.channel)

        def order(service):
            request = shop.OrderStockRequest(order_id=str(next(orders)), items=[shop.StockItem(sku_id=1, quantity=1)])
            self.assertTrue(service.DeductStock(request, timeout=harness.seconds(10)).success)

        without_hints = open_service("--leader-hints", "off")
        for _ in range(20):
            order(without_hints)
        self.assertEqual(switch.connections, connections)
        with_hints = open_service()
        harness.wait_until(lambda: order(with_hints) or switch.connections > connections, "a connection to the leader")


if __name__ == "__main__":
    harness.main()
