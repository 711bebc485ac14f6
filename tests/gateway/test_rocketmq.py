#!/usr/bin/python3
"""A gateway and RocketMQ: the cases of every broker, and what only this one has."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs
import harness
import overtaking_cases
import queue_cases
import rocketmq
from harness import wait_until


def setUpModule():
    queue_cases.start_broker(rocketmq.Broker)


class Events(queue_cases.Events):
    def test_unreadable_and_as_long_as_can_be(self):
        """With its reason the broker would not take it: its beginning is put aside, and nobody waits for it."""
        product = self.new_stock(10)
        self.start_gateway()
        shop = self.open_shop()
        shop.send("OrderCreated", "x" * (4 << 20), headers={"x-holdfast-reason": "an earlier one"})
        shop.send("OrderCreated", {"order_id": "next", "items": [{"sku_id": product, "quantity": 1}]})
        self.wait_for_stock(product, 9, 0)
        body, reason, _, _ = wait_until(shop.take_unreadable, "nothing is put aside")
        self.assertEqual(body, b"x" * 900_000)
        self.assertIn("JSON", reason)


class Faults(queue_cases.Faults):
    told_losses = (1, 2)
    # No wait ends while this broker is paused, because the gateway loses it. test_event_identity.py has the case.
    test_a_failed_return_stays_failed_if_its_acknowledgement_is_lost = None


class Overtaking(overtaking_cases.Overtaking):
    def test_a_producer_that_rotates_over_the_queues(self):
        shop = self.start()
        self.gateway.kill()
        for order in self.orders:
            for name in ("inventory_lock", "OrderPaid"):
                shop.send_all(name, [order])
            shop.send_all("OrderClosed", [{"order_id": "another"}])  # so that holds and payments reach every queue
        self.gateway.start()
        self.check_all_sold(shop)

    def test_deleted_events_are_reported_once(self):
        shop = self.start()
        self.gateway.stop()
        for batch in range(3):
            shop.send_all("OrderClosed", [{"order_id": f"deleted-{batch}-{number}"} for number in range(10)])
        self.broker.expire_messages()
        # The topic also has one message from before the first gateway.
        wait_until(lambda: self.broker.count_deleted(self.place.events) == 31, "the events are not deleted", 120, pause=1)
        for deleted in (30, 0):
            shop.send("OrderClosed", {"order_id": f"kept-{deleted}"})
            gateway = self.start_gateway()
            self.wait_for_metrics(gateway, deleted_events_total=deleted, events_total=1)
            self.assertEqual(sum(line["count"] for line in gateway.log_events("events were deleted")), deleted)
            gateway.stop()


class Housekeeping(queue_cases.QueueCase):
    def test_clean_expired_queues(self):
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop()

        def send(order):
            shop.send("OrderCreated", {"order_id": f"{self.order}-{order}", "sku": product, "quantity": 1})

        send("before")
        self.wait_for_metrics(gateway, events_total=1)
        gateway.stop()
        self.broker.remove_expired_queues(f"{self.place.own}-events")
        for left in (8, 7):
            send(left)  # to a queue that now ends before the group's offset
            gateway = self.start_gateway()
            self.wait_for_stock(product, left, 0)
            self.assertEqual(gateway.log_events("waiting for the broker"), [])
            gateway.stop()


class Changes(queue_cases.Changes):
    """As they are."""


if __name__ == "__main__":
    harness.main()
