#!/usr/bin/python3
"""Which events are duplicates: CloudEvents of several sources, and events that a broker delivers again."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
from harness import wait_until
from listed_orders import EVENTS, Order, wait_until_acknowledged
from shops import TOPIC, Shop


class Identity(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)

    def test_ids_of_cloud_events_are_unique_within_their_source(self):
        shop = Shop(self, events=EVENTS)
        order = Order(shop, 9)
        order.event("OrderCreated", order.all)

        def is_booked(source, **fields):
            before = order.taken()
            data = {"order_id": order.id, "sku": order.products[0], "quantity": 1} | fields
            shop.publish("Refund", id="1", source=source, data=data, specversion="1.0")
            self.assertEqual(order.next_result(), "StockReturned")
            return order.taken() != before

        self.assertEqual([is_booked(source) for source in ("/a", "/b", "/a", "/b")], [True, True, False, False])
        self.assertEqual(len({message["id"] for message in shop.messages[order.id][1:]}), 2)
        # An id of the shop's own is the same event, whichever service relays it.
        self.assertEqual([is_booked(source, event_id="rma-1") for source in ("/a", "/b")], [True, False])

    def lose_the_last_message(self, shop):
        """Makes the gateway read the queue again."""
        shop.drain()
        wait_until_acknowledged(shop)
        shop.gateway.kill()
        with shop.broker.lock:
            shop.broker.queues[TOPIC, 0].pop()
        shop.gateway.start()
        shop.logged("queue was shortened")
        shop.drain()
        shop.wait_for_metric("waiting_events", 0)

    def test_a_failed_event_stays_failed_when_it_is_read_again(self):
        shop = Shop(self, "--events-wait", "1s", events=EVENTS)
        orders = [
            (Order(shop, 5), "OrderCreated", "Refund", (4, 0)),
            (Order(shop, 5), "PaidOrder", "Parcel", (1, 4)),
            (Order(shop, 5), "inventory_lock", "inventory_release", (0, 4)),
        ]
        for order, _, name, _ in orders:
            order.publish(name, [(order.products[0], 1)], event_id="first")
        for order, creation, name, _ in orders:
            self.assertEqual(order.next_result(), "ORDER_NOT_FOUND")
            order.event(creation, order.all)
            order.event(name, [(order.products[0], 1)], event_id="second")
        self.lose_the_last_message(shop)
        for order, _, _, taken in orders:
            self.assertEqual((shop.results(order.id, 6).count("ORDER_NOT_FOUND"), order.taken()), (2, [taken]))

        # The shop can still send the failed event itself again.
        order = orders[0][0]
        order.publish("Refund", [(order.products[0], 1)], event_id="first")
        self.assertEqual((shop.results(order.id, 7)[6], order.taken()), ("StockReturned", [(3, 0)]))

    def test_a_failed_event_stays_failed_when_another_gateway_continues_the_reading(self):
        shop = Shop(self, "--events-wait", "1s", events=EVENTS)
        order, queue = Order(shop, 5), (TOPIC, 0)
        part = [(order.products[0], 1)]
        shop.drain()
        self.assertEqual(order.event("Refund", part, event_id="first"), "ORDER_NOT_FOUND")
        order.event("OrderCreated", order.all)
        order.event("Refund", part, event_id="second")
        shop.drain()
        wait_until_acknowledged(shop)
        shop.gateway.kill()
        with shop.broker.lock:
            shop.broker.queues[queue].pop()
            shop.broker.withheld[queue] = 3
        shop.gateway.start()
        wait_until(lambda: shop.broker.offsets["holdfast-events", queue] == 1, "the queue is not read again", 60)
        shop.gateway.kill()
        shop.broker.withheld[queue] = 0
        shop.gateway.start()
        shop.results(order.id, 6)
        self.assertEqual(order.taken(), [(4, 0)])

    def test_a_failed_event_stays_failed_if_its_acknowledgement_is_lost(self):
        shop = Shop(self, "--events-wait", "1s", events=EVENTS)
        order = Order(shop, 5)
        part = [(order.products[0], 1)]
        self.assertEqual(order.event("Refund", part, event_id="first"), "ORDER_NOT_FOUND")
        wait_until_acknowledged(shop)
        shop.gateway.kill()
        shop.broker.offsets["holdfast-events", (TOPIC, 0)] -= 1
        order.publish("OrderCreated", order.all)
        order.publish("Refund", part, event_id="second")
        shop.gateway.start()
        self.assertEqual(shop.results(order.id, 4)[1:], ["StockDeducted", "ORDER_NOT_FOUND", "StockReturned"])
        self.assertEqual(order.taken(), [(4, 0)])

    def test_an_event_that_succeeded_after_its_wait_succeeds_when_it_is_read_again(self):
        shop = Shop(self, "--events-wait", "10m", events=EVENTS)
        order = Order(shop, 5)
        order.publish("Refund", [(order.products[0], 1)])
        shop.wait_for_metric("waiting_events", 1)
        order.publish("OrderCreated", order.all)
        shop.results(order.id, 2)
        self.lose_the_last_message(shop)
        self.assertEqual((shop.results(order.id, 4).count("StockReturned"), order.taken()), (2, [(4, 0)]))


if __name__ == "__main__":
    harness.main()
