#!/usr/bin/python3
"""A missing RocketMQ broker is not a first start. These brokers are stand-ins; test_rocketmq_pair.py has real ones."""

import types

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import queue_cases
import rocketmq_stand_in
from harness import wait_until
from shops import new_order

ORDERS, GROUP, CHANGES, POSITION = "orders", "holdfast-events", "holdfast-changes", "holdfast-position"
MARKER = "holdfast-begun"
OFFSET = (GROUP, (ORDERS, 0))


class Start(queue_cases.QueueCase):
    def setUp(self):
        names = rocketmq_stand_in.Names(2)
        self.addCleanup(names.stop)
        self.a, self.b = names.brokers
        self.b.make(ORDERS)
        self.place = types.SimpleNamespace(url=f"rocketmq://{names.address}", options=("--events-from", ORDERS))
        self.product = self.new_stock(100)

    def send(self, count):
        for _ in range(count):
            self.b.put(ORDERS, {"event": "OrderCreated", "order_id": new_order(), "sku": self.product, "quantity": 1})

    def wait_for_both_threads(self, gateway, words):
        def count():
            return sum(words in line["message"] for line in gateway.log_events("waiting for the broker"))

        wait_until(lambda: count() >= 2, f"the intake and the feed do not both wait; see {gateway.log_path}", 60)

    def add_b_after_the_first_start(self):
        self.b.leave()
        self.start_gateway().stop()
        self.b.runs = True
        self.b.allows_new_topics = False  # so it gets no marker
        gateway = self.start_gateway()
        self.send(1)
        wait_until(lambda: self.b.offsets.get(OFFSET) == 1, "the gateway does not consume from b", 60)
        return gateway

    def check_waits_for_a(self, gateway):
        self.wait_for_both_threads(gateway, "Start the missing broker")
        self.assertEqual((list(self.b.topics), self.b.offsets), ([ORDERS], {OFFSET: 1}))
        self.a.runs = True
        self.wait_for_metrics(gateway, consuming=1, publishing=1)
        self.wait_for_stock(self.product, 79, 0)

    def test_a_first_start_skips_old_events_and_does_not_wait(self):
        self.send(5)
        gateway = self.start_gateway()
        self.send(1)
        wait_until(lambda: self.b.offsets[OFFSET] == 6, "the new event is not consumed", 60)
        self.assertEqual((self.stock_of(self.product), gateway.log_events("waiting for the broker")), ((99, 0), []))

    def refuse_markers(self):
        """Returns a gateway whose first start has failed after it set the offsets."""

        def take(connection, request, fields, body):
            if request["code"] == rocketmq_stand_in.SEND_BATCH and fields["b"] == GROUP:
                rocketmq_stand_in.answer(connection, request, rocketmq_stand_in.NO_PERMISSION)
            else:
                rocketmq_stand_in.Broker.take(self.b, connection, request, fields, body)

        self.a.leave()
        self.b.take = take
        self.send(5)
        gateway = self.new_gateway()
        gateway.start()
        self.wait_for_failure(gateway)
        self.assertEqual(self.b.offsets[OFFSET], 5)
        return gateway

    def test_a_gateway_finishes_its_own_first_start_after_an_error(self):
        gateway = self.refuse_markers()
        del self.b.take
        self.wait_for_metrics(gateway, consuming=1, publishing=1)

    def test_the_next_gateway_waits_after_an_interrupted_first_start(self):
        gateway = self.refuse_markers()
        gateway.kill()
        gateway.start()
        self.wait_for_advice(gateway, "first start was interrupted")

    def test_the_first_broker_restarts(self):
        gateway = self.add_b_after_the_first_start()
        self.a.leave()
        self.wait_for_advice(gateway, "Start the missing broker")
        self.send(20)
        self.check_waits_for_a(gateway)

    def test_the_gateway_starts_without_the_first_broker(self):
        gateway = self.add_b_after_the_first_start()
        gateway.kill()
        self.a.leave()
        self.send(20)
        gateway.start()
        self.check_waits_for_a(gateway)

    def test_no_offset_is_set_even_if_all_topics_exist(self):
        gateway = self.add_b_after_the_first_start()
        gateway.kill()
        self.a.leave()
        for topic in self.a.topics.keys() - {POSITION}:
            self.b.make(topic)
        self.send(20)
        gateway.start()
        self.wait_for_both_threads(gateway, "Start the missing broker")
        self.assertEqual((self.b.offsets, self.b.bodies(GROUP)), ({OFFSET: 1}, []))

    def test_the_only_broker_of_the_changes_and_the_position_is_away(self):
        """The guide advises to keep the changes on one broker. Both have the group's marker."""
        self.a.make(CHANGES)
        running = self.start_gateway()
        self.a.leave()
        started = self.new_gateway()
        started.start()
        for gateway in (running, started):
            self.wait_for_advice(gateway, f"no running broker has topic {POSITION}")
        self.assertEqual(self.b.topics.keys() & {CHANGES, POSITION}, set())
        started.stop()
        self.a.runs = True
        self.wait_for_metrics(running, publishing=1)

    def test_a_feed_that_is_late_for_the_first_start_creates_its_topics(self):
        self.a.allows = lambda topic: topic != CHANGES
        gateway = self.new_gateway()
        gateway.start()
        self.wait_for_metrics(gateway, consuming=1, publishing=0)
        self.a.allows = lambda _topic: True
        self.wait_for_metrics(gateway, publishing=1)

    def test_a_second_position_topic_is_named_with_its_repair(self):
        gateway = self.start_gateway()
        gateway.kill()
        self.b.make(POSITION)
        gateway.start()
        self.wait_for_advice(gateway, self.a.name, self.a.address, self.b.name, self.b.address, "-r 0 -w 0")
        self.b.make(POSITION, 0)
        self.wait_for_metrics(gateway, publishing=1)

    def wait_until_marker_is_committed(self):
        wait_until(lambda: self.b.offsets.get((GROUP, (GROUP, 0))) == 1, "the marker's offset is not committed", 60)

    def test_the_marker_has_expired(self):
        """The shop's offset is above 0 from the first start on, although no event was consumed."""
        self.a.leave()
        self.send(5)
        gateway = self.start_gateway()
        self.wait_until_marker_is_committed()
        self.b.remove_expired_queues(GROUP)
        for sold in (3, 6):
            gateway.kill()
            self.send(3)
            gateway.start()
            self.wait_for_stock(self.product, 100 - sold, 0)
        self.assertEqual(gateway.log_events("waiting for the broker"), [])

    def test_a_marker_does_not_commit_an_unprocessed_event(self):
        self.a.leave()
        gateway = self.start_gateway()
        self.wait_until_marker_is_committed()
        gateway.kill()
        order = new_order()
        self.b.put(GROUP, {"event": "inventory_release", "order_id": order, "sku": self.product, "quantity": 1})
        self.b.put(GROUP, {}, tag=MARKER)
        gateway.start()
        wait_until(lambda: any(pull[2:] == ((GROUP, 0), 3) for pull in self.b.pulls), "the marker is not read", 60)
        self.assertEqual(self.b.offsets[GROUP, (GROUP, 0)], 1)  # the release waits for its order
        self.b.put(ORDERS, {"event": "inventory_lock", "order_id": order, "sku": self.product, "quantity": 3})
        self.wait_for_stock(self.product, 100, 2)
        wait_until(lambda: self.b.offsets[GROUP, (GROUP, 0)] == 3, "the marker's offset is not committed", 60)

    def test_a_queue_of_the_shop_has_expired(self):
        self.a.leave()
        self.send(5)
        gateway = self.start_gateway()
        self.wait_until_marker_is_committed()
        self.b.remove_expired_queues(GROUP, ORDERS)
        wait_until(lambda: self.b.offsets[OFFSET] == 0, "the offset stays beyond the queue's end", 60)
        gateway.kill()
        self.send(3)
        gateway.start()
        self.wait_for_stock(self.product, 97, 0)

    def test_a_queue_of_the_shop_expires_while_no_gateway_runs(self):
        self.a.leave()
        self.send(5)
        gateway = self.start_gateway()
        self.wait_until_marker_is_committed()
        gateway.kill()
        self.b.remove_expired_queues(GROUP, ORDERS)
        self.send(3)
        gateway.start()
        self.wait_for_stock(self.product, 97, 0)
        wait_until(lambda: self.b.offsets[OFFSET] == 3, "the offset stays beyond the queue's end", 60)

    def test_a_queue_that_lost_its_tail_books_nothing_twice(self):
        """The ledger does not know the two old orders, as if it had purged them."""
        self.a.leave()
        self.send(2)
        gateway = self.start_gateway()
        self.send(4)
        wait_until(lambda: self.b.offsets[OFFSET] == 6, "the events are not consumed", 60)
        gateway.kill()
        with self.b.lock:
            messages = self.b.queues[ORDERS, 0]
            messages[:] = [message._replace(age_s=3700) for message in messages[:2]] + messages[2:3]
        self.send(1)
        gateway.start()
        wait_until(lambda: self.b.offsets[OFFSET] == 4, "the new event is not consumed", 60)
        self.assertEqual(self.stock_of(self.product), (95, 0))
        self.assertEqual([line["topic"] for line in gateway.log_events("queue was shortened")], [ORDERS])

    def test_an_old_broker_that_lost_its_tail_books_nothing_twice(self):
        self.b.is_before_4_9_4 = True
        self.test_a_queue_that_lost_its_tail_books_nothing_twice()

    def test_the_position_has_expired(self):
        self.a.leave()
        gateway = self.start_gateway()
        gateway.kill()
        wait_until(lambda: not self.b.connections, "the gateway's connections stay open")
        self.b.offsets[POSITION, (POSITION, 0)] = 1000
        self.b.remove_expired_queues(POSITION)
        gateway.start()
        self.wait_for_metrics(gateway, consuming=1, publishing=1)
        wait_until(lambda: gateway.log_events("changes are missing"), "the gap is not reported", 60)

    def test_a_broker_that_was_recreated_empty(self):
        self.a.leave()
        self.send(5)
        gateway = self.start_gateway()
        self.wait_until_marker_is_committed()
        self.b.leave()
        self.wait_for_metrics(gateway, consuming=0, publishing=0)
        with self.b.lock:
            for stored in (self.b.topics, self.b.queues, self.b.offsets, self.b.pulls):
                stored.clear()
            self.b.make(ORDERS)
            self.b.runs = True
        self.wait_for_metrics(gateway, consuming=1, publishing=1)
        self.send(2)
        self.wait_for_stock(self.product, 98, 0)

    def wait_for_marker(self):
        wait_until(lambda: self.b.bodies(GROUP), "b gets no marker", 60)

    def test_a_broker_that_refuses_the_marker_is_reported_and_gets_it_later(self):
        gateway = self.add_b_after_the_first_start()
        (first, *_) = gateway.log_events("broker has no marker")
        self.assertIn(f"broker {self.b.name}", first["message"])
        self.b.make(GROUP)
        self.wait_for_marker()
        self.assertEqual(gateway.log_events("waiting for the broker"), [])

    def test_an_added_broker_with_none_of_the_shops_topics(self):
        """Without its marker, the absence of a looks like a first start."""
        del self.b.topics[ORDERS]
        self.a.make(ORDERS)
        self.b.leave()
        self.start_gateway().stop()
        self.b.runs = True
        gateway = self.start_gateway()
        self.wait_for_marker()
        self.a.leave()
        self.wait_for_advice(gateway, f"no running broker has topic {POSITION}")
        self.a.put(ORDERS, {"event": "OrderCreated", "order_id": new_order(), "sku": self.product, "quantity": 1})
        self.a.runs = True
        self.wait_for_stock(self.product, 99, 0)
        gateway.kill()
        gateway.start()
        self.wait_for_metrics(gateway, consuming=1, publishing=1)
        self.assertEqual(self.b.topics.keys() & {CHANGES, POSITION}, set())


if __name__ == "__main__":
    harness.main()
