#!/usr/bin/python3
"""A shop that was written against the previous release's gateway fares no worse on today's."""

import time

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import released
import seven_shops
import whole_orders
from listed_orders import Order

from cluster import get_stock


class SevenShops(harness.TestCase):
    def test_the_only_change_is_that_a_refusal_may_become_one_sale(self):
        programs = (released.gateway(), gateways.PROGRAM)
        for situation in seven_shops.SITUATIONS:
            with self.subTest(situation):
                before, now = (seven_shops.play(self, situation, program)[0] for program in programs)
                for kind, was in before.items():
                    print(f"{situation}, {kind}: {was} -> {now[kind]}")
                    self.assertIn(now[kind], [was, seven_shops.SOLD] if was.reply == "expired" else [was], kind)
                self.assertEqual(now["has_cancelled"], seven_shops.REFUSED)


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

    def test_a_reback_for_each_product_spans_the_upgrade(self):
        shop = whole_orders.open_shop(self, released.gateway())
        order = Order(shop)
        order.goods("/Inventory/Sell", order.all)
        order.goods("/Inventory/Reback", order.all[:1], order.id)
        whole_orders.switch(shop, gateways.PROGRAM)
        self.assertEqual([order.goods("/Inventory/Reback", [line], order.id) for line in order.all], [200, 200])
        self.assertEqual(order.taken(), [(0, 0), (0, 0)])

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
