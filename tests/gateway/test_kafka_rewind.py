#!/usr/bin/python3
"""A Kafka partition loses its end, as in a power cut. Other reasons to move back in a partition work as before."""

import json
import os
import signal
import time

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import kafka
import queue_cases
from harness import seconds, wait_until
from holdfast.v1 import ledger_pb2

EVENTS = "OrderPaid = deduct\nTakenBack = return\n"
HOUR_MS = 3_600_000
STOCK = 1000
SHORTENED = "queue was shortened"


def setUpModule():
    queue_cases.start_broker(kafka.Broker)


class PartitionCase(queue_cases.QueueCase):
    """All events go to partition 0 of the shop's topic, and each is for one unit."""

    def setUp(self):
        self.place = kafka.Place(self.broker, f"{type(self).__name__}-{self.order}")
        self.place.settings = self.broker.settings()
        self.group = self.place.settings | {"group.id": f"{self.place.own}.events", "enable.auto.commit": False}
        self.product = self.new_stock(STOCK)
        self.sent = 0

    def new_gateway(self, *options):
        events = harness.WORK.new("events") / "events.conf"
        events.write_text(EVENTS)
        return super().new_gateway("--events", events, *(options or ("--events-wait", "10m")))

    def send(self, count=1, age_h=0, event="OrderCreated", order=None, quantity=1):
        producer = kafka.confluent_kafka.Producer(self.place.settings | {"enable.idempotence": True})
        failures = []
        for _ in range(count):
            self.sent += 1
            event_id = f"{self.product}-{self.sent}"
            body = {"event": event, "event_id": event_id, "order_id": order or event_id}
            producer.produce(
                self.place.events,
                json.dumps(body | {"sku": self.product, "quantity": quantity}),
                partition=0,
                timestamp=int(time.time() * 1000 - age_h * HOUR_MS),
                on_delivery=lambda error, _message: failures.append(error),
            )
        producer.flush(seconds(60))
        self.assertEqual(failures, [None] * count)

    def partition(self, *offset):
        return kafka.confluent_kafka.TopicPartition(self.place.events, 0, *offset)

    def wait_for_commit(self):
        """Waits until the group's offset is the end of the partition."""
        consumer = kafka.confluent_kafka.Consumer(self.group)
        try:
            _, end = consumer.get_watermark_offsets(self.partition(), seconds(20))
            wait_until(
                lambda: consumer.committed([self.partition()], seconds(20))[0].offset == end,
                f"offset {end} is not committed",
                90,
                pause=0.1,
            )
        finally:
            consumer.close()

    def check_sold(self, units):
        self.wait_for_commit()
        self.assertEqual(STOCK - self.stock_of(self.product)[0], units)


class Shortened(PartitionCase):
    def lose_events(self, count, age_h=0):
        """Sells this many units, and then cuts their events from the log of the killed broker."""
        (segment,) = (self.broker.directory / "data" / f"{self.place.events}-0").glob("*.log")
        size = segment.stat().st_size
        self.send(count, age_h)
        self.wait_for_commit()
        self.broker.kill()
        os.truncate(segment, size + 20)  # in the middle of a batch

    def restart_broker(self):
        self.broker.start()
        self.broker.wait_ready()

    def test_running_gateways(self):
        """The ledger does not know the old events, as if it had purged their ids."""
        order = f"{self.product}-large"
        self.send(30, age_h=3)
        self.send(age_h=3, event="TakenBack", order=order)
        both = [self.start_gateway(), self.new_gateway()]
        both[1].start()
        wait_until(lambda: both[1].log_events("ready for events"), f"not ready: see {both[1].log_path}", 20)
        self.send(order=order, quantity=5)
        self.send(event="TakenBack", order=order)
        self.lose_events(10)
        self.restart_broker()
        self.check_sold(14)
        self.assertEqual({line["topic"] for each in both for line in each.log_events(SHORTENED)}, {self.place.events})

        self.send(age_h=5)
        self.send(age_h=5, event="TakenBack", order=order, quantity=2)
        self.check_sold(13)
        for gateway in both:
            gateway.kill()
        self.send(age_h=5)
        gateway = self.start_gateway()
        self.check_sold(14)
        self.assertEqual(gateway.log_events(SHORTENED), [])

    def test_an_event_from_the_future(self):
        self.send(age_h=-30 * 24)
        self.send(30, age_h=3)
        self.start_gateway()
        self.send(2)
        self.lose_events(10)
        self.restart_broker()
        self.check_sold(12)
        self.send(age_h=5)
        self.check_sold(13)

    def test_a_return_that_failed_and_was_sent_again_under_a_new_id(self):
        order = f"{self.product}-returned"
        self.send(age_h=3)
        gateway = self.start_gateway("--events-wait", "1s")
        self.send(event="TakenBack", order=order)
        self.wait_for_commit()
        self.send(order=order, quantity=5)
        self.send(event="TakenBack", order=order)
        self.lose_events(10)
        self.restart_broker()
        self.check_sold(14)
        self.assertTrue(gateway.log_events(SHORTENED))

    def test_events_that_arrive_before_a_gateway_starts(self):
        self.send(30, age_h=3)
        gateway = self.start_gateway()
        self.lose_events(10)
        gateway.kill()
        self.restart_broker()
        self.send()
        self.send(2, age_h=5)
        gateway.start()
        self.check_sold(13)
        self.assertEqual(len(gateway.log_events(SHORTENED)), 1)

    def test_a_restart_after_the_partition_has_regrown(self):
        """There is nothing to read again, so no acknowledgement commits the new offset."""
        self.send(30, age_h=3)
        gateway = self.start_gateway()
        self.lose_events(10)
        self.restart_broker()
        self.check_sold(10)
        gateway.kill()
        self.send(20, age_h=5)
        gateway.start()
        self.check_sold(30)

    def test_an_outage_of_five_hours(self):
        """An outbox delivers the events of the outage before the gateway has reconnected."""
        self.send(30, age_h=7)
        gateway = self.start_gateway()
        self.lose_events(10, age_h=5)
        gateway.process.send_signal(signal.SIGSTOP)
        self.restart_broker()
        self.send(age_h=5.5)
        self.send(2, age_h=4)
        gateway.process.send_signal(signal.SIGCONT)
        self.check_sold(13)

    def test_the_hour_is_older_than_request_retention(self):
        def set_retention(hours):
            request = ledger_pb2.ChangeSettingsRequest(
                request_retention={"seconds": hours * 3600}, request_id=f"keep-{hours}h"
            )
            self.ledger.ChangeSettings(request)

        set_retention(2)
        self.addCleanup(set_retention, 24)
        self.send(30, age_h=5.5)
        self.start_gateway()
        self.lose_events(10, age_h=5)
        self.restart_broker()
        self.check_sold(10)

    def test_the_cluster_is_unreachable_too(self):
        """The gateway cannot ask for request_retention, so it does not rely on the ids of five hours ago."""
        self.send(30, age_h=5.5)
        gateway = self.start_gateway()
        self.lose_events(10, age_h=5)
        node = self.cluster.leader()
        node.pause()
        try:
            self.restart_broker()
            self.wait_for_commit()
        finally:
            node.resume()
        self.assertTrue(gateway.log_events("assuming the minimum request_retention"))
        self.send(age_h=5)
        self.check_sold(11)


class Healthy(PartitionCase):
    """The events are old, so that a search by time would skip them."""

    def check_results(self, units, events, *all_gateways):
        """The gateways have sold so many units, for so many deliveries, and logged no loss."""

        def count_events():
            return sum(queue_cases.read_metrics(each)["holdfast_gateway_events_total"] for each in all_gateways)

        self.check_sold(units)
        wait_until(lambda: count_events() == events, lambda: f"{count_events()} events instead of {events}")
        for event in (SHORTENED, "events were deleted"):
            self.assertEqual([line for each in all_gateways for line in each.log_events(event)], [])

    def test_a_rebalance_redelivers_uncommitted_events(self):
        """A payment waits for its order, and delays the commits while the partition is away and comes back."""

        def has_partition():
            other.poll(0.1)
            return self.partition() in other.assignment()

        order = f"{self.product}-paid"
        self.send(5, age_h=5)
        gateway = self.start_gateway()
        self.send(age_h=5, event="OrderPaid", order=order)
        self.send(3, age_h=5)
        self.wait_for_metrics(gateway, waiting_events=1, events_total=3)
        # Partitions are assigned in the order of the client ids.
        other = kafka.confluent_kafka.Consumer(self.group | {"client.id": "a"})
        other.subscribe([self.place.events])
        wait_until(has_partition, "the second consumer does not get the partition", 60)
        self.send()  # nobody acknowledges it meanwhile
        other.close()
        self.wait_for_stock_sold(4)
        self.send(age_h=5, event="inventory_lock", order=order)
        self.check_results(5, 10, gateway)

    def wait_for_stock_sold(self, units):
        wait_until(lambda: self.stock_of(self.product)[0] == STOCK - units, f"{units} units are not sold", 60)

    def test_an_operator_resets_the_offsets(self):
        self.send(5, age_h=5)
        gateway = self.start_gateway()
        self.send(3)
        self.check_results(3, 3, gateway)
        for offset, units in ((3, 5), (0, 8)):
            gateway.stop()
            operator = kafka.confluent_kafka.Consumer(self.group)
            operator.commit(offsets=[self.partition(offset)], asynchronous=False)
            operator.close()
            gateway = self.start_gateway()
            self.check_results(units, units, gateway)

    def test_a_new_topic(self):
        gateway = self.start_gateway()
        self.send(3, age_h=5)
        self.check_results(3, 3, gateway)

    def recreate_topic(self):
        admin, topic = kafka.confluent_kafka.admin.AdminClient(self.place.settings), self.place.events
        admin.delete_topics([topic])[topic].result(seconds(20))
        wait_until(lambda: topic not in admin.list_topics(timeout=seconds(5)).topics, f"{topic} is still there")
        self.send(2, age_h=5)
        self.send()

    def test_a_topic_is_recreated_while_the_gateway_runs(self):
        """librdkafka 2.4 to 2.8 can crash here: its metadata cache keeps a freed entry under the topic's old id."""
        self.send(5, age_h=5)
        gateway = self.start_gateway()
        self.send(10)
        self.check_results(10, 10, gateway)
        self.recreate_topic()
        self.check_results(13, 13, gateway)

    def test_a_topic_is_recreated_while_no_gateway_runs(self):
        self.send(5, age_h=5)
        self.start_gateway().stop()
        self.recreate_topic()
        self.check_results(3, 3, self.start_gateway())


if __name__ == "__main__":
    harness.main()
