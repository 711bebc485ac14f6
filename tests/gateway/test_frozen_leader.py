#!/usr/bin/python3
"""Orders through a gateway that has missed a change of leader, when the new leader hangs."""

import concurrent.futures
import time

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import stock_service_pb2 as shop
import stock_service_pb2_grpc
from stalls import Stalls

from cluster import get_stock, set_stock

ORDERS = 50
# The follower's grace period, and two attempts of the gateway at the frozen node.
LIMIT_AFTER_ELECTION_S = 1 + 2 * 2.5


class FrozenLeader(harness.TestCase):
    def test_every_order_succeeds(self):
        """The gateway waits for its former leader, which forwards the orders to the frozen node."""
        cluster = self.open_cluster(3, election_timeout_ms=1000 / harness.ELECTION_FACTOR / harness.crowding())
        first, second, third = cluster.leader(), *cluster.followers()
        first.stubs.ledger.SetStock(set_stock("1", 1000), timeout=harness.seconds(10))
        gateway = gateways.Gateway(",".join(node.client_address for node in (first, second, third)))
        gateway.start()
        self.addCleanup(gateway.stop)
        gateway.wait_ready()
        service = stock_service_pb2_grpc.StockServiceStub(gateway.channel)
        spans = []

        def order(name):
            request = shop.OrderStockRequest(order_id=name, items=[shop.StockItem(sku_id=1, quantity=1)])
            begun = time.monotonic()
            call = service.DeductStock.future(request, timeout=10)
            call.add_done_callback(lambda _: spans.append((begun, time.monotonic())))
            return call

        self.assertTrue(order("before").result().success)
        moved = harness.holdfast("cluster", "transfer-leader", second.id, endpoints=cluster.endpoints)
        self.assertEqual(moved.returncode, 0, moved.stderr)
        cluster.wait_ready()
        first.stubs.ledger.SetStock(set_stock("3", 1), timeout=harness.seconds(10))  # it connects to the leader
        # The third node falls behind, so the first wins the election, and no hint ends the gateway's wait.
        third.kill()
        second.stubs.ledger.SetStock(set_stock("2", 1), timeout=harness.seconds(10))
        stalls = Stalls(cluster.directory)
        self.addCleanup(stalls.stop)
        second.pause()
        self.addCleanup(second.resume)
        third.start()
        election = self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(
            lambda: (cluster.leader(), time.monotonic())
        )
        calls = []
        for number in range(ORDERS):
            calls.append(order(f"order-{number}"))
            time.sleep(0.1)
        self.assertEqual([call.code().name for call in calls], ORDERS * ["OK"])
        self.assertTrue(all(call.result().success for call in calls))
        successor, elected = election.result()
        self.assertIs(successor, first)
        print(f"the slowest order took {max(ended - begun for begun, ended in spans):.2f} s", flush=True)
        longest = max(ended - max(begun, elected) for begun, ended in spans)
        self.assertLess(longest, LIMIT_AFTER_ELECTION_S + stalls.allowance)
        stock = first.stubs.ledger.GetStock(get_stock("1")).stock
        self.assertEqual(stock.on_hand - stock.reserved, 1000 - 1 - ORDERS)


if __name__ == "__main__":
    harness.main()
