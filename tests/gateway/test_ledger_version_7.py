#!/usr/bin/python3
"""What ledger version 7 changes for a gateway: partly shipped orders, and how long a return is a duplicate."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
from listed_orders import EVENTS, Order, wait_until_acknowledged
from shops import Shop
from time_travel import DAY, TravellingNode

REBACK = "/Inventory/Reback"
CANCELLED = "partly shipped order cancelled"


class Version7(harness.TestCase):
    def setUp(self):
        self.traveller = TravellingNode(self, days_ago=3)
        self.cluster = self.traveller.cluster
        self.shop = Shop(self, "--events-wait", "10m", events=EVENTS, ahead_s=-3 * DAY)

    def let_three_days_pass(self):
        self.shop.gateway.clock.set(0)
        self.traveller.advance_to(0)

    def partly_shipped(self):
        order = Order(self.shop, 5)
        order.event("PaidOrder", order.all)
        order.event("Parcel", [(order.products[0], 2)])
        return order

    def test_a_cancellation_releases_the_rest_of_a_partly_shipped_order(self):
        ways = (
            lambda order: order.event("OrderCanceled") == "StockReleased",
            lambda order: order.event("OrderClosed", order.all) == "StockReleased",
            lambda order: order.goods(REBACK, order.all) == 200,
            lambda order: order.goods(REBACK, [], f"key-{order.id}") == 200,
        )
        orders = [self.partly_shipped() for _ in ways]
        for order, first in zip(orders, ways, strict=True):
            for way in (first, *ways):
                self.assertEqual((way(order), order.taken()), (True, [(2, 0)]))
            self.assertEqual(len(order.logged(CANCELLED)), 1 + len(ways))
        self.let_three_days_pass()
        for order, way in zip(orders, ways, strict=True):
            self.assertEqual((way(order), order.taken()), (True, [(2, 0)]))
        self.assertEqual((order.event("Refund", [(order.products[0], 2)]), order.taken()), ("StockReturned", [(0, 0)]))

    def test_two_cancellations_in_one_batch(self):
        order = self.partly_shipped()
        wait_until_acknowledged(self.shop)
        self.shop.gateway.kill()
        for name in ("OrderCanceled", "OrderClosed"):
            order.publish(name)
        self.shop.gateway.start()
        self.assertEqual((self.shop.results(order.id, 4)[2:], order.taken()), (["StockReleased"] * 2, [(2, 0)]))

    def test_only_ids_from_content_end_after_a_day(self):
        ways = {  # and how many units each has restocked after three days
            "event": (lambda order, part: order.event("Refund", part), 2),
            "event with an id": (lambda order, part: order.event("Refund", part, event_id="rma-1"), 1),
            "event with a long id": (lambda order, part: order.event("Refund", part, event_id="x" * 300), 1),
            "Reback": (lambda order, part: order.goods(REBACK, part), 2),
            "Reback with a key": (lambda order, part: order.goods(REBACK, part, "rma-1"), 1),
            "RollbackStock with a key": (lambda order, part: order.items("RollbackStock", part, "rma-1"), 1),
        }
        orders = {name: Order(self.shop, 5) for name in ways}
        for name, order in orders.items():
            order.event("OrderCreated", order.all)
            for _ in range(2):
                ways[name][0](order, [(order.products[0], 1)])
            self.assertEqual(order.taken(), [(4, 0)], name)
        early = Order(self.shop, 5)
        early.publish("Refund", [(early.products[0], 1)], event_id="rma-1")
        self.shop.wait_for_metric("waiting_events", 1)
        self.assertEqual(
            (early.event("OrderCreated", early.all), early.next_result()), ("StockDeducted", "StockReturned")
        )
        ways["event that waited"], orders["event that waited"] = ways["event with an id"], early

        self.let_three_days_pass()
        for name, order in orders.items():
            way, restocked = ways[name]
            way(order, [(order.products[0], 1)])
            self.assertEqual(order.taken(), [(5 - restocked, 0)], name)


if __name__ == "__main__":
    harness.main()
