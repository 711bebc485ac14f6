#!/usr/bin/python3
"""A gateway and Debian's RabbitMQ: the cases of every broker, and what only this one has."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs
import harness
import queue_cases
import rabbitmq
from harness import WORK, wait_until


def setUpModule():
    queue_cases.start_broker(rabbitmq.Broker)


class Events(queue_cases.Events):
    def test_unreadable_with_many_headers(self):
        """What leaves no room for the reason is put aside without its headers, and nobody waits for it."""
        product = self.new_stock(10)
        self.start_gateway()
        shop = self.open_shop("*")
        shop.send("OrderCreated", "{", headers={"long": "x" * 130_950})
        shop.send("OrderCreated", {"order_id": "next", "items": [{"sku_id": product, "quantity": 1}]})
        self.assertEqual([told["data"]["order_id"] for _, told in shop.hear(1)], ["next"])
        _, properties, _ = shop.take("holdfast.unreadable")
        properties.headers.pop("x-delivery-count", None)  # added by the quorum queue
        self.assertEqual(sorted(properties.headers), ["x-holdfast-reason", "x-holdfast-routing-key"])

    def test_own_rows(self):
        """A file says what events mean, how they are called, and where they are."""
        product = self.new_stock(10)
        rows = WORK.new("rows") / "events.conf"
        rows.write_text(
            "# ours\nOrderCreated = hold\nOrderPaid = deduct key=order.paid order=reference\n"
            "order.gone = cancel queue=stock.gone\nOrderShipped = ignore\n"
        )
        shop = self.open_shop("*")
        shop.channel.queue_declare("stock.gone")
        self.start_gateway("--events", rows)
        shop.send("OrderCreated", {"order_id": "own", "items": [{"sku_id": product, "quantity": 4}]})
        shop.hear()
        self.assertEqual(self.stock_of(product), (10, 4))
        shop.send("order.paid", {"reference": "own", "order_id": "another"})
        self.assertEqual([key for key, _ in shop.hear()], ["StockDeducted"])
        self.assertEqual(self.stock_of(product), (6, 0))
        shop.send("order.paid", {"event": "OrderShipped", "reference": "own"})
        shop.send("stock.gone", {"order_id": "own"}, exchange="")
        self.assertEqual([key for key, _ in shop.hear()], ["StockReleased"])
        self.assertEqual(self.stock_of(product), (10, 0))


class Faults(queue_cases.Faults):
    def test_tls(self):
        """The broker asks for a certificate, and the gateway looks at the broker's."""
        product = self.new_stock(3)
        shop = self.open_shop("*")
        files = self.broker.certificates
        own = ["--broker-cert", files.path("orders.crt"), "--broker-key", files.path("orders.key")]
        self.place.url = self.broker.url(self.place.vhost, tls=True)
        stranger = self.new_gateway(*own)
        stranger.start()
        wait_until(lambda: stranger.log_events("waiting for the broker"), "it takes any broker")
        self.assertIn("signed by a CA in the system trust store", stranger.log_events("waiting for the broker")[0]["message"])
        self.start_gateway("--broker-ca", files.path("ca.crt"), *own)
        shop.send("OrderCreated", {"order_id": "secret", "items": [{"sku_id": product, "quantity": 1}]})
        self.assertEqual([key for key, _ in shop.hear()], ["StockDeducted"])

    def test_missing_exchange(self):
        """It waits until the shop has made what it is to listen to."""
        product = self.new_stock(3)
        gateway = self.new_gateway("--events-from", "orders")
        gateway.start()
        wait_until(lambda: gateway.log_events("waiting for the broker"), "it does not wait")
        self.assertIn("no exchange 'orders'", gateway.log_events("waiting for the broker")[0]["message"])
        shop = self.open_shop("*")
        shop.channel.exchange_declare("orders", "direct")
        wait_until(lambda: gateway.log_events("ready for events"), "it goes on waiting", 20)
        shop.send("OrderCreated", {"order_id": "exchanged", "items": [{"sku_id": product, "quantity": 1}]}, exchange="orders")
        self.assertEqual([key for key, _ in shop.hear()], ["StockDeducted"])


class Changes(queue_cases.Changes):
    def test_a_position_that_is_none(self):
        """As after a restored backup: it says so, and goes on with what there is."""
        product = self.new_stock(3)
        shop = self.open_shop("change.#", "feed.GAP")
        shop.channel.queue_declare("holdfast.position", durable=True, arguments={"x-single-active-consumer": True})
        shop.send("holdfast.position", "0123456789abcdef.5.0", exchange="")
        gateway = self.start_gateway()
        [told] = gateway.log_events("changes are missing")
        self.assertIn("cluster", told["message"])
        [(key, notice)] = shop.hear()  # before any change
        self.assertEqual((key, notice["event"], notice["data"]["log_index"]), ("feed.GAP", "ChangeFeedGap", 0))
        self.assertEqual(notice["data"]["message"], told["message"])
        while shop.hear()[0][0] != f"change.SET.{product}":
            pass


if __name__ == "__main__":
    harness.main()
