#!/usr/bin/python3
"""The previous release's gateway works against today's nodes, and a shop can change gateways in the middle of an order."""

import time

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import released
import whole_orders
from listed_orders import Order

from cluster import get_stock


class Upgrade(harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(1)

    def test_requests_that_list_everything_or_nothing_are_unchanged(self):
        before = whole_orders.play(self, released.gateway(), None, None)
        for steps_before in range(3):
            now = whole_orders.play(self, released.gateway(), gateways.PROGRAM, steps_before)
            for story, replies in before.items():
                with self.subTest(story, steps_before=steps_before):
                    self.assertEqual(now[story], replies)
        print(f"{len(before)} stories with {sum(map(len, before.values()))} steps")

    def test_a_cloud_event_from_before_the_upgrade_is_not_booked_again(self):
        def publish(name, order, **fields):
            data = {"order_id": order.id, "sku": order.products[0], "quantity": 1} | fields
            shop.publish(name, specversion="1.0", id="1", source="/a", data=data)

        def publish_all():
            publish("Refund", early)
            publish("Refund", sold)
            publish("inventory_lock", held, quantity=5)
            publish("inventory_release", held)
            publish("Level", stocked, quantity=50, as_of=as_of)
            publish("Received", stocked, quantity=2)
            publish("Damaged", stocked)
            shop.drain()

        def levels():
            stock = shop.ledger.GetStock(get_stock(str(stocked.products[0]))).stock
            return early.taken(), sold.taken(), held.taken(), stock.on_hand, stock.damaged

        shop = whole_orders.open_shop(self, released.gateway())
        early, sold, held, stocked = (Order(shop, 5) for _ in range(4))
        as_of = int(time.time() * 1000) + 1
        sold.event("OrderCreated", sold.all)
        publish_all()
        early.publish("OrderCreated", early.all)
        shop.results(early.id, 2)
        self.assertEqual(levels(), ([(4, 0)], [(4, 0)], [(0, 4)], 52, 1))
        whole_orders.switch(shop, gateways.PROGRAM)
        publish_all()
        self.assertEqual(shop.results(early.id, 3)[2], "StockReturned")
        self.assertEqual(levels(), ([(4, 0)], [(4, 0)], [(0, 4)], 52, 1))
        self.assertEqual(shop.messages[sold.id][1], shop.messages[sold.id][2])


if __name__ == "__main__":
    harness.main()
