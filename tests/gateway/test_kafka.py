#!/usr/bin/python3
"""A gateway and Kafka 4: the cases of every broker, and what only this one has."""

import json

import gateways  # noqa: F401 - first: it finds grpcio and the stubs
import harness
import kafka
import kafka_admin
import overtaking_cases
import queue_cases
from harness import wait_until
from kafka_admin import CREATE, DESCRIBE, GROUP, READ, TOPIC, WRITE


def setUpModule():
    queue_cases.start_broker(kafka.Broker)


class Events(queue_cases.Events):
    def test_a_topic_for_each_event(self):
        """Those of before the first start are not done; those that come while no gateway runs are."""
        product = self.new_stock(10)
        shop = self.open_shop()
        order = {"items": [{"sku_id": product, "quantity": 1}]}
        shop.send("", {"order_id": "old", **order}, topic="OrderCreated")
        self.place.options = ("--publish-to", self.place.own)
        gateway = self.start_gateway()
        gateway.kill()
        for name in ("OrderCreated", "inventory_lock"):  # the second one is a new topic
            event = {"order_id": f"new-{name}", **order}
            shop.send("", event, topic=name)
        gateway.start()
        self.wait_for_stock(product, 9, 1)
        self.assertNotIn("order_timeout", shop.producer.list_topics(timeout=harness.seconds(5)).topics)  # asking for it creates nothing


class Faults(queue_cases.Faults):
    told_losses = (1, 2)  # a broker that has come back may give the queue to another gateway

    def test_an_outage_that_has_ended_does_not_drop_the_new_connection(self):
        product = self.new_stock(10)
        self.broker.end()
        gateway = self.new_gateway()
        gateway.start()
        self.wait_for_failure(gateway)
        self.broker.start()
        self.broker.wait_ready()
        wait_until(lambda: gateway.log_events("broker is back"), f"no connection: see {gateway.log_path}", 60)
        self.open_shop().send("OrderCreated", {"order_id": "late", "items": [{"sku_id": product, "quantity": 2}]})
        self.wait_for_stock(product, 8, 0)
        self.assertEqual(len(gateway.log_events("ready for events")), 1)


class Overtaking(overtaking_cases.Overtaking):
    def send_receipt(self, shop, source, data):
        shop.send("GoodsReceived", data, headers={"ce_id": "1", "ce_source": source})

    def test_cloud_event_headers_with_a_hyphen(self):
        self.check_fallback_headers("ce-")

    def test_nothing_is_committed_on_a_lost_partition(self):
        """A waiting event delays the commits of all partitions, while a second consumer takes some of them."""

        def send(partition, name, order):
            body = json.dumps({"event": name, "order_id": order, "sku": self.product, "quantity": 1})
            shop.producer.produce(self.place.events, body, partition=partition)
            self.assertEqual(shop.producer.flush(harness.seconds(20)), 0)

        def at(*position):
            return kafka.confluent_kafka.TopicPartition(self.place.events, *position)

        def committed(partition):
            (found,) = other.committed([at(partition)], timeout=harness.seconds(20))
            return found.offset

        def joined():
            other.poll(0.1)
            return {each.partition for each in other.assignment()}

        shop = self.start()
        # Partitions are assigned in the order of the client ids, so the gateway keeps partition 0.
        settings = {"group.id": f"{self.place.own}.events", "client.id": "z", "enable.auto.commit": False}
        other = kafka.confluent_kafka.Consumer(self.place.settings | settings | {"partition.assignment.strategy": "range"})
        self.addCleanup(other.close)
        kept_offset, lost_offset = max(committed(0), 0), max(committed(2), 0)
        send(0, "OrderPaid", self.order)
        self.wait_for_metrics(self.gateway, waiting_events=1)
        for number in range(3):
            send(2, "OrderClosed", f"before-{number}")
        self.wait_for_metrics(self.gateway, events_total=3)

        other.subscribe([self.place.events])
        self.assertEqual(wait_until(joined, "the second consumer gets no partition", 60), {2})
        for number in range(5):
            send(2, "OrderClosed", f"after-{number}")
        other.commit(offsets=[at(2, lost_offset + 8)], asynchronous=False)
        send(0, "inventory_lock", self.order)
        wait_until(lambda: committed(0) == kept_offset + 2, "the gateway does not commit", 60, pause=0.2)
        self.assertEqual((committed(2), self.stock_of(self.product)), (lost_offset + 8, (99, 0)))

    def test_deleted_events_are_reported_once(self):
        shop = self.start()
        self.gateway.stop()
        shop.send_all("OrderClosed", [{"order_id": f"deleted-{number}"} for number in range(30)])
        kafka_admin.delete_records(self.broker.admin_address, self.place.events, partitions=3)
        shop.send("OrderClosed", {"order_id": "kept"})  # the other two partitions stay empty
        gateway = self.start_gateway()
        self.wait_for_metrics(gateway, deleted_events_total=30, events_total=1)
        self.assertEqual(sum(line["count"] for line in gateway.log_events("events were deleted")), 30)
        gateway.stop()
        gateway = self.start_gateway()
        shop.send_all("OrderClosed", [{"order_id": f"later-{number}"} for number in range(30)])
        self.wait_for_metrics(gateway, deleted_events_total=0, events_total=30)


class Changes(queue_cases.Changes):
    """As they are."""


class LostPosition(queue_cases.LostPosition):
    """Unchanged."""


class Access(queue_cases.QueueCase):
    def limit_user(self):
        """The gateway's user gets the ACLs for its own topics and groups that the manual lists."""
        self.broker.allow(TOPIC, f"{self.place.own}.*", READ, WRITE, CREATE)
        self.broker.allow(GROUP, f"{self.place.own}.*", READ)
        self.place.url = self.place.url.replace(kafka.USER, kafka.LIMITED_USER, 1)

    def order_one(self, product, name, topic=None):
        order = {"order_id": f"{self.order}-{name}", "items": [{"sku_id": product, "quantity": 1}]}
        self.open_shop().send("OrderCreated", order, topic=topic)

    def test_acls_for_only_the_topics_that_the_shop_has(self):
        product = self.new_stock(10)
        self.order_one(product, "old", "OrderCreated")
        self.limit_user()
        self.broker.allow(TOPIC, "OrderCreated", READ)
        self.broker.wait_visible("OrderCreated")
        self.place.options = ("--publish-to", self.place.own)
        gateway = self.start_gateway()
        self.order_one(product, "new", "OrderCreated")
        self.assertEqual([told["data"]["order_id"] for _, told in self.open_shop("*").hear()], [f"{self.order}-new"])
        self.wait_for_metrics(gateway, consuming=1, publishing=1, events_total=1)
        denied = [each["topic"] for each in gateway.log_events("topic is denied")]
        self.assertEqual(sorted(denied), ["OrderCanceled", "OrderClosed", "inventory_lock", "inventory_release", "order_reback", "order_timeout"])
        self.assertEqual(gateway.log_events("waiting for the broker"), [])

    def check_waits_for_read_access(self):
        """Orders from before the grant are the shop's own, as at any first start."""
        product = self.new_stock(10)
        self.order_one(product, "old")
        gateway = self.new_gateway()
        gateway.start()
        self.assertIn(self.place.events, self.wait_for_failure(gateway))
        self.wait_for_metrics(gateway, consuming=0, publishing=1)
        self.broker.allow(TOPIC, self.place.events, READ)
        wait_until(lambda: gateway.log_events("ready for events"), "the gateway still waits", 30)
        self.order_one(product, "new")
        self.wait_for_metrics(gateway, consuming=1, events_total=1, unreadable_events_total=0)
        self.assertEqual(self.stock_of(product), (9, 0))

    def test_the_only_event_topic_is_denied(self):
        self.limit_user()
        self.open_shop().send("", "", topic=f"{self.place.own}.probe")
        self.broker.wait_visible(f"{self.place.own}.probe")
        self.check_waits_for_read_access()

    def test_the_only_event_topic_may_only_be_described(self):
        self.limit_user()
        self.broker.allow(TOPIC, self.place.events, DESCRIBE)
        self.broker.wait_visible(self.place.events)
        self.check_waits_for_read_access()

    def test_login_failures_are_told_apart(self):
        """All gateways start together, because each needs ten seconds to give up."""
        for digest in ("sha256", "sha512"):
            kafka_admin.add_scram_user(self.broker.admin_address, kafka.USER, kafka.PASSWORD, digest)

        def start(password, server, mechanism, *options):
            self.place.url = f"{'kafkas' if options else 'kafka'}://{kafka.USER}:{password}@{server}/?sasl.mechanism={mechanism}"
            gateway = self.new_gateway(*options)
            gateway.start()
            return gateway

        plain, tls = self.broker.address, self.broker.tls_address
        correct = [
            start(kafka.PASSWORD, plain, "SCRAM-SHA-512"),
            start(kafka.PASSWORD, tls, "SCRAM-SHA-256", "--broker-ca", self.broker.certificates.path("ca.crt")),
        ]
        wrong = [start("mistyped", plain, mechanism) for mechanism in ("SCRAM-SHA-512", "PLAIN")]
        for gateway in wrong:
            self.assertIn("Kafka refused the login: check the user name, password", self.wait_for_failure(gateway))
            self.assertNotIn("mistyped", gateway.log_path.read_text())
        version, number = kafka.confluent_kafka.libversion()  # the same library as the gateway's
        for gateway in correct:
            if number < 0x02060100:
                self.assertIn(f"password are correct, but librdkafka {version} cannot log in", self.wait_for_failure(gateway))
            else:
                self.wait_for_metrics(gateway, consuming=1)
        for gateway in correct + wrong:  # each would take another ten seconds to stop
            gateway.kill()


if __name__ == "__main__":
    harness.main()
