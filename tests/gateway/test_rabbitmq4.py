#!/usr/bin/python3
"""A gateway and RabbitMQ 4: failover, quorum queues, and queues that somebody else declared.

test_queues.py has the cases that do not depend on the version.
"""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import overtaking_cases
import queue_cases
import rabbitmq
from expiry_checks import OrderService
from harness import wait_until

from cluster import adjust_stock, reserve

SINGLE = {"x-single-active-consumer": True}
QUORUM = {"x-queue-type": "quorum"}
OWN_QUEUES = {"holdfast.events": SINGLE, "holdfast.position": SINGLE, "holdfast.unreadable": {}}


def setUpModule():
    queue_cases.start_broker(lambda: rabbitmq.Broker(version=4))


class Overtaking(overtaking_cases.Overtaking):
    def test_binary_cloud_events_are_identified_by_their_headers(self):
        shop = self.start()
        shop.send("OrderCreated", self.line(self.product, 5))
        events = [("_", "/a", "1"), ("_", "/a", "2"), (":", "/b", "1"), (":", "/a", "1")]
        for attempt, (mark, source, event_id) in enumerate(events):
            headers = {f"cloudEvents{mark}id": event_id, f"cloudEvents{mark}source": source}
            message_id = {"message_id": f"attempt-{attempt}"} if mark == ":" else {}
            shop.send("Returned", self.line(self.product, 1), headers=headers, **message_id)
        self.assertEqual([key for key, _ in shop.hear(5)], ["StockDeducted"] + ["StockReturned"] * 4)
        self.assertEqual(self.stock_of(self.product), (98, 0))

    def test_cloud_event_headers_with_a_hyphen(self):
        self.check_fallback_headers("ce-")

    def test_cloud_event_headers_with_an_underscore(self):
        self.check_fallback_headers("ce_")

    def test_a_dead_letter_keeps_its_properties_despite_long_cloud_event_headers(self):
        shop = self.start()
        headers = {"cloudEvents_id": "i" * 300, "cloudEvents_type": "t" * 300}
        shop.send("OrderCreated", "not JSON", headers=headers, message_id="original")
        _, _, kept, message_id = wait_until(shop.take_unreadable, "there is no dead letter", 30)
        self.assertEqual(({name: kept[name] for name in headers}, message_id), (headers, "original"))

    def test_the_order_service_decides_about_a_payment_that_waited_in_the_broker(self):
        shop = self.start()
        self.gateway.stop()
        answers = {f"{self.order}-paid": "confirm", f"{self.order}-cancelled": "release"}
        service = OrderService(lambda request: request.act(answers.get(request.question["order_id"], "expire")))
        self.addCleanup(service.stop)
        for order in answers:
            self.ledger.Reserve(reserve(order, (str(self.product), 2), ttl={"seconds": 1}))
            shop.send("OrderPaid", {"order_id": order})
        self.wait_for_stock(self.product, 100, 0)
        self.start_gateway(*self.options, "--expiry-check-url", service.url)
        results = {result["data"]["order_id"]: key for key, result in shop.hear(2)}
        self.assertEqual([results[order] for order in answers], ["StockDeducted", "StockDeductFailed"])
        self.assertEqual(self.stock_of(self.product), (98, 0))


class Changes(queue_cases.Changes):
    """Unchanged."""


class Queues(queue_cases.QueueCase):
    def declare_own_queues(self, shop, arguments):
        for name, own in OWN_QUEUES.items():
            shop.channel.queue_declare(name, durable=True, arguments={**own, **arguments})

    def order_one(self, shop, product, order):
        shop.send("OrderCreated", {"order_id": order, "items": [{"sku_id": product, "quantity": 1}]})

    def check_works(self):
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop("*", "change.#")
        self.order_one(shop, product, self.order)
        self.assertEqual(sorted(key for key, _ in shop.hear(2)), ["StockDeducted", f"change.DEDUCT.{product}"])
        self.assertEqual(gateway.log_events("waiting for the broker") + gateway.log_events("changes are missing"), [])
        return gateway

    def test_own_queues_are_quorum_queues_without_a_delivery_limit(self):
        self.check_works()
        # The broker refuses a declaration that differs from the queue.
        self.declare_own_queues(self.open_shop(), {**QUORUM, "x-delivery-limit": 2**31 - 1})

    def test_classic_queues_of_an_earlier_release(self):
        self.declare_own_queues(self.open_shop(), {})
        self.check_works()

    def test_quorum_queues_declared_beforehand(self):
        self.declare_own_queues(self.open_shop(), {**QUORUM, "x-delivery-limit": -1, "x-max-length": 1_000_000})
        self.check_works()

    def test_user_without_configure_permission(self):
        self.declare_own_queues(self.open_shop("*"), QUORUM)
        self.place.url = self.broker.url(self.place.vhost, user=rabbitmq.LIMITED_USER)
        self.assertTrue(self.check_works().log_events("a lost position cannot be detected"))

    def test_queue_without_single_active_consumer_is_refused(self):
        self.open_shop().channel.queue_declare("holdfast.position", durable=True, arguments=QUORUM)
        gateway = self.new_gateway()
        gateway.start()
        self.assertIn("without x-single-active-consumer", self.wait_for_failure(gateway))
        self.wait_for_metrics(gateway, consuming=1, publishing=0)

    def test_idle_gateway_keeps_its_position(self):
        """An idle night in seconds: the consumer timeout hits more often than the delivery limit allows."""
        self.place = self.broker.impatient_place()
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop("change.#")
        shop.channel.queue_declare("control", durable=True)
        for _ in range(rabbitmq.IMPATIENT_DELIVERY_LIMIT + 2):
            shop.send("control", "never acknowledged", exchange="")
            rabbitmq.hold_until_timeout(self.place.url, "control")
        # A gateway that never acknowledges is cut off in every round. A stalled machine may cause that once.
        self.assertLess(len(gateway.log_events("waiting for the broker")), rabbitmq.IMPATIENT_DELIVERY_LIMIT)
        gateway.kill()
        self.ledger.AdjustStock(adjust_stock(str(product), 1, self.order))
        gateway = self.start_gateway()
        self.assertEqual([told["data"]["on_hand_after"] for _, told in shop.hear()], [11])
        self.assertEqual(gateway.log_events("changes are missing"), [])

    def test_nothing_is_dropped_while_publishing_fails(self):
        """A full queue of the shop rejects the gateway's messages more often than the delivery limit allows."""
        self.place = self.broker.impatient_place()
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop("*", "change.#")
        full = {"x-queue-type": "classic", "x-max-length": 0, "x-overflow": "reject-publish"}
        shop.channel.queue_declare("full", durable=True, arguments=full)
        shop.channel.queue_bind("full", "holdfast", "#")
        self.order_one(shop, product, "first")
        self.assertRegex(self.wait_for_failure(gateway), "subscriber's queue is full.*reject-publish")
        self.order_one(shop, product, "second")
        attempts = {"StockDeducted": 0, f"change.DEDUCT.{product}": 0}
        while min(attempts.values()) <= rabbitmq.IMPATIENT_DELIVERY_LIMIT + 1:
            attempts[shop.hear()[0][0]] += 1
        self.wait_for_metrics(gateway, consuming=0, publishing=0)
        shop.channel.queue_delete("full")
        self.wait_for_stock(product, 8, 0)
        while shop.hear()[0][1]["data"].get("on_hand_after") != 8:
            pass
        self.wait_for_metrics(gateway, consuming=1, publishing=1, last_gap_timestamp_seconds=0)


class LostPosition(queue_cases.LostPosition):
    def test_running_gateway_restores_it(self):
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop("change.#")
        self.place.delete_position()
        self.ledger.AdjustStock(adjust_stock(str(product), 1, self.order))
        wait_until(lambda: gateway.log_events("position restored"), "the position is not restored", 20)
        self.assertEqual([told["data"]["on_hand_after"] for _, told in shop.hear()], [11])
        self.wait_for_metrics(gateway, publishing=1, last_gap_timestamp_seconds=0)

    def test_dropped_while_a_gateway_waits_for_its_turn(self):
        self.start_gateway().stop()
        active = self.open_shop()
        received = []

        def drop(channel, method, _properties, _body):
            channel.basic_ack(method.delivery_tag)
            received.append(method)

        active.channel.basic_consume("holdfast.position", drop)
        wait_until(lambda: active.connection.process_data_events() or received, "there is no position")
        gateway = self.new_gateway()
        gateway.start()
        self.wait_for_metrics(gateway, broker_connected=1, publishing=0)
        active.connection.process_data_events()
        active.close()
        wait_until(lambda: gateway.log_events("changes are missing"), "no gap is reported", 20)
        self.wait_for_metrics(gateway, publishing=1)


if __name__ == "__main__":
    harness.main()
