#!/usr/bin/python3
"""A gateway and two brokers of RocketMQ that come, go, grow and misbehave: stand-ins. test_rocketmq.py has a real one."""

import collections
import json
import types

import gateways  # noqa: F401 - first: it finds grpcio and the stubs
import harness
import queue_cases
import rocketmq_stand_in
from cluster import adjust_stock
from harness import wait_until

ORDERS = "shop%orders"  # of a namespace
POSITION = ("holdfast-position", 0)


class Brokers(queue_cases.QueueCase):
    broker = "each test has its own"

    def setUp(self):
        self.names = rocketmq_stand_in.Names(2)
        self.addCleanup(self.names.stop)
        self.first, self.second = self.names.brokers
        rows = harness.WORK.new("rows") / "events.conf"
        rows.write_text(f"OrderCreated = sell queue={ORDERS}\n")
        self.place = types.SimpleNamespace(url=f"rocketmq://{self.names.address}", options=("--events", rows))
        self.product = self.new_stock(100)
        self.added = 0

    def created(self, name, **more):
        return {"event": "OrderCreated", "order_id": f"{self.order}-{name}", "items": [{"sku_id": self.product, "quantity": 1}], **more}

    def changes(self):
        """Of this test's product, as they were published."""
        events = (json.loads(body) for _, body in self.names.bodies("holdfast-changes"))
        return [event for event in events if event["data"]["sku"] == str(self.product)]

    def levels(self):
        return [event["data"]["on_hand_after"] for event in self.changes()]

    def add_one(self):
        self.added += 1
        self.ledger.AdjustStock(adjust_stock(str(self.product), 1, f"{self.order}-{self.added}"))

    def wait_published(self):
        """All that was added, and the position behind it is the only one that is not acknowledged."""
        wait_until(lambda: set(self.levels()) >= set(range(101, 101 + self.added)), self.levels)
        last = max(self.changes(), key=lambda event: event["data"]["log_index"])["id"].encode()

        def kept():
            return [each.body for each in self.first.queues[POSITION][self.first.offsets.get((POSITION[0], POSITION), 0) :]]

        wait_until(lambda: kept() == [last], lambda: f"{kept()} should be {last} alone")

    def assert_waits(self, gateway, words):
        [told, *_] = wait_until(lambda: gateway.log_events("waiting for the broker"), "it does not wait", 30)
        self.assertIn(words, told["message"])

    def test_a_topic_grows(self):
        """Queues and brokers that it gets later are read; so is a queue that takes nothing new any more."""
        self.first.make(ORDERS, 2, writeQueueNums=1)
        self.start_gateway()
        self.first.put(ORDERS, self.created("drained"), queue=1)
        self.wait_for_stock(self.product, 99, 0)
        self.first.make(ORDERS, 3)
        self.first.put(ORDERS, self.created("new queue"), queue=2)
        self.second.make(ORDERS)
        self.second.put(ORDERS, self.created("new broker"))
        self.wait_for_stock(self.product, 97, 0)

    def test_acls_for_only_the_topics_that_the_shop_has(self):
        """Of the other default topics, one belongs to somebody else and the rest do not exist."""
        self.first.make(ORDERS)
        self.first.make("OrderClosed")
        for broker in self.names.brokers:
            broker.allows = lambda topic: topic == ORDERS or topic.startswith("holdfast-")
        gateway = self.start_gateway()
        self.first.put(ORDERS, self.created("allowed"))
        self.wait_for_stock(self.product, 99, 0)
        self.assertEqual([each["topic"] for each in gateway.log_events("topic is denied")], ["OrderClosed"])

    def test_the_only_event_topic_is_denied(self):
        self.first.make("orders")
        self.first.allows = lambda topic: topic != "orders"
        self.place.options = ("--events-from", "orders")
        gateway = self.new_gateway()
        gateway.start()
        self.assert_waits(gateway, "denies access to topic orders")
        self.wait_for_metrics(gateway, consuming=0, publishing=1)

    def test_one_connection_makes_each_topic(self):
        """Another one could find it half made, and would then send a SKU's changes to another queue than the next connection does."""
        self.first.make(ORDERS)
        self.start_gateway()
        self.first.put(ORDERS, self.created("answered"))
        wait_until(lambda: self.names.bodies("holdfast-answers"), "no answer")
        for topic in ("holdfast-answers", "holdfast-changes"):
            self.assertEqual(len(self.names.asked[topic]), 1, topic)

    def test_events_wait_while_another_broker_is_away(self):
        self.second.make(ORDERS)
        self.second.put(ORDERS, self.created("before the first gateway"))
        gateway = self.start_gateway()
        gateway.kill()
        self.first.leave()
        self.second.put(ORDERS, self.created("waits"))
        gateway.start()
        self.wait_for_stock(self.product, 99, 0)
        [(_, told)] = wait_until(lambda: self.names.bodies("holdfast-answers"), "no answer")
        self.assertEqual(json.loads(told)["data"]["order_id"], f"{self.order}-waits")

    def test_the_broker_with_the_position_is_away(self):
        """Nothing is published meanwhile, and nothing is missing after it."""
        gateway = self.start_gateway()
        for number in range(40):  # some of them go to the second broker
            self.ledger.SetStock(queue_cases.set_stock(f"{self.order}-{number}", 1))
        wait_until(lambda: self.second.bodies("holdfast-changes"), "the second broker gets nothing")
        gateway.kill()
        self.first.leave()
        self.add_one()
        gateway.start()
        self.assert_waits(gateway, "no running broker has topic holdfast-position")
        self.first.runs = True
        self.wait_published()

    def test_the_next_gateway_goes_on_where_the_last_one_was(self):
        """Not where that was when the next one began to wait, and whatever order the name server has its brokers in."""
        gateway = self.start_gateway()
        self.names.brokers.reverse()
        standby = self.new_gateway()
        standby.start()
        wait_until(lambda: sum(group == POSITION[0] for group, _ in list(self.first.members.values())) == 2, "it does not join")
        for _ in range(3):
            self.add_one()
            self.wait_published()
        gateway.kill()
        self.add_one()
        self.wait_published()
        self.assertEqual(collections.Counter(self.levels()), {101: 1, 102: 1, 103: 1, 104: 1})
        self.assertEqual(len({queue for queue, _ in self.names.bodies("holdfast-changes")}), 1)

    def test_the_first_gateway_dies_before_any_acknowledgement(self):
        """The queue still begins with "from now on", but a position follows."""
        gateway = self.start_gateway()
        gateway.kill()
        wait_until(lambda: not self.first.connections, "its connections stay")
        self.first.offsets[POSITION[0], POSITION] = 0
        self.add_one()
        self.start_gateway()
        self.wait_published()

    def test_from_now_on_is_not_left_as_the_last_position(self):
        """Brokers forget all but the last one when nothing changes for days."""
        self.start_gateway().kill()
        wait_until(lambda: not self.first.connections, "its connections stay")
        self.first.offsets[POSITION[0], POSITION] = 0
        self.start_gateway()

        def last_is_real():
            """After the first gateway's empty one, and this one's mark."""
            positions = [body for _, body in self.names.bodies(POSITION[0])]
            return positions.count(b"") >= 2 and positions[-1] != b""

        wait_until(last_is_real, lambda: f"the positions are {self.names.bodies(POSITION[0])}")

    def test_positions_come_back_late(self):
        """As while changes flow without a pause. Old ones are acknowledged all the same, or the next gateway would publish everything again."""
        self.start_gateway()
        self.add_one()
        self.wait_published()
        positions = self.first.queues[POSITION]
        before = len(positions)
        self.first.withheld[POSITION] = 1
        for count in range(before + 1, before + 7):
            self.add_one()
            wait_until(lambda count=count: len(positions) == count, "no position is published")
        wait_until(lambda: self.first.offsets[POSITION[0], POSITION] >= before, "no position is acknowledged")

    def test_the_position_is_deleted_while_a_gateway_waits_for_it(self):
        gateway = self.start_gateway()
        standby = self.new_gateway()
        standby.start()
        wait_until(lambda: sum(group == POSITION[0] for group, _ in list(self.first.members.values())) == 2, "it does not join")
        self.add_one()
        self.wait_published()
        self.first.begins[POSITION] = len(self.first.queues[POSITION])
        gateway.kill()
        wait_until(lambda: standby.log_events("changes are missing"), "it does not say so")
        self.add_one()
        self.wait_published()

    def test_connections_fall_silent(self):
        """Those on which messages flow, as when a firewall forgets them."""
        gateway = self.start_gateway()
        with self.names.lock:
            self.first.deaf = self.first.connections - set(self.first.members)
        self.assert_waits(gateway, f"no response from {self.first.address}")
        self.add_one()
        self.wait_published()

    def test_events_that_unpack_to_much(self):
        """An answer is unpacked in parts, and none of it is passed over."""
        self.first.make(ORDERS)
        self.start_gateway()
        with self.names.lock:
            self.first.pulls, pulls = [], self.first.pulls
            for number in range(7):
                self.first.put(ORDERS, self.created(number, note="x" * 1_500_000), packed=True)
            self.first.pulls += pulls
            self.first.put(ORDERS, self.created("last"))
        self.wait_for_stock(self.product, 92, 0)

    def test_nonsense(self):
        """It says what it can't take, and goes on when that is mended."""
        self.first.strangers = [None, 7]
        for told, words in (({"queues": -1}, "invalid or too large"), ({"queues": 0}, "one queue"), ({"queues": 4}, "one queue")):
            with self.subTest(told):
                self.first.make(POSITION[0], **told)
                gateway = self.new_gateway()
                gateway.start()
                self.assert_waits(gateway, words)
                gateway.stop()
        self.first.make(POSITION[0])
        self.start_gateway()


if __name__ == "__main__":
    harness.main()
