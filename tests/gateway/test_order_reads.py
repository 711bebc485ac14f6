#!/usr/bin/python3
"""The reads with which a gateway compares listed lines: how many there are, and what may happen right after one."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
from listed_orders import EVENTS, INVENTORY, Order
from read_relay import ReadRelay
from shops import Shop

SELL, REBACK = "/Inventory/Sell", "/Inventory/Reback"


class OrderReads(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)

    def setUp(self):
        self.relay = ReadRelay(self, self.cluster.endpoints, "GetOrder")
        self.shop = Shop(self, events=EVENTS, ahead_s=0, endpoints=self.relay.address)

    def reback_with_a_race(self, place):
        """`place` creates the order just after a Reback of one unit has found that it does not exist."""
        order = Order(self.shop)
        self.relay.after_read.append(lambda: place(order))
        self.assertEqual((order.goods(REBACK, [(order.products[0], 1)]), self.relay.after_read), (200, []))
        return order

    def test_a_reback_that_races_its_sale_restocks_only_its_part(self):
        order = self.reback_with_a_race(lambda order: order.goods(SELL, order.all))
        self.assertEqual(order.taken(), [(2, 0), (2, 0)])

    def test_a_reback_that_races_a_paid_hold_releases_only_its_part(self):
        order = self.reback_with_a_race(lambda order: order.event("PaidOrder", order.all))
        self.assertEqual(order.taken(), [(0, 2), (0, 2)])

    def test_a_reback_that_races_an_unpaid_hold_closes_the_order_and_says_so(self):
        order = self.reback_with_a_race(lambda order: order.goods(INVENTORY + "Lock", order.all))
        self.assertEqual(len(order.logged("lines differ")), 1)
        self.assertEqual((order.goods(INVENTORY + "Sell", order.all), order.taken()), (400, [(0, 0), (0, 0)]))

    def test_a_whole_payment_costs_at_most_one_read(self):
        def call(method):
            return lambda order: order.goods(INVENTORY + method, order.all)

        def event(name, lists=True):
            return lambda order: order.event(name, order.all if lists else ())

        for hold, pay, expected in (
            (call("Lock"), call("Sell"), []),
            (event("inventory_lock"), call("Sell"), ["GetOrder"]),
            (event("inventory_lock"), event("OrderPaid"), ["GetOrder"]),
            (event("inventory_lock"), event("OrderPaid", lists=False), []),
        ):
            order = Order(self.shop)
            names = [str(name).encode() for name in (order.id, *order.products)]
            hold(order)
            self.relay.calls.clear()
            pay(order)
            methods = [method for method, request in self.relay.calls if any(name in request for name in names)]
            reads = [method for method in methods if method not in ("Execute", "Deduct")]
            self.assertEqual((reads, len(methods), order.taken()), (expected, len(expected) + 1, [(3, 0), (2, 0)]))


if __name__ == "__main__":
    harness.main()
