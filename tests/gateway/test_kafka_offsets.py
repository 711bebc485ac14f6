#!/usr/bin/python3
"""Kafka has let the gateway's offsets expire, and an operator follows the gateway's advice."""

import json
import re

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import kafka
import kafka_admin
import queue_cases
from harness import seconds, wait_until
from test_kafka_rewind import PartitionCase

OFFSETS = "Kafka offsets"
BACKLOG = 20_000


def setUpModule():
    queue_cases.start_broker(kafka.Broker)


def last_offsets(*all_gateways):
    """Returns the lines of the file, as the manual describes it."""
    highest = {}
    for gateway in all_gateways:
        lines = " ".join(entry["offsets"] for entry in gateway.log_events(OFFSETS)).split()
        for partition, offset in dict(line.rsplit(",", 1) for line in lines).items():
            highest[partition] = max(highest.get(partition, 0), int(offset))
    return [f"{partition},{offset}" for partition, offset in highest.items()]


def exactness(gateway):
    return gateway.log_events(OFFSETS)[-1]["exact"]


class LostOffsets(PartitionCase):
    def start_without_offsets(self):
        kafka_admin.delete_group(self.broker.admin_address, self.group["group.id"])  # as when its offsets expire
        gateway = self.new_gateway()
        gateway.start()
        self.wait_for_advice(gateway, f"of topic {self.place.events}", "reconcile the events after them")
        self.wait_for_metrics(gateway, consuming=0, publishing=1, events_total=0)
        self.assertEqual(gateway.log_events("first start on Kafka") + gateway.log_events(OFFSETS), [])
        return gateway

    def follow_advice(self, gateway, lines):
        file = harness.WORK.new("offsets") / "offsets.csv"
        file.write_text("".join(f"{line}\n" for line in lines))
        advice = gateway.log_events("waiting for the broker")[-1]["message"]
        words = re.search(r"kafka-consumer-groups (.*?--execute)", advice)[1].split()
        values = {"BROKER": self.broker.admin_address, "FILE": file}
        self.broker.consumer_groups(*(values.get(word, word) for word in words))

    def send_backlog(self, product):
        """The events are older than any result, and in all partitions."""
        producer = kafka.confluent_kafka.Producer(self.place.settings | {"enable.idempotence": True})
        for number in range(BACKLOG):
            body = {"event": "OrderCreated", "order_id": f"{product}-{number}", "sku": product, "quantity": 1}
            producer.produce(self.place.events, json.dumps(body), partition=number % 3)
        self.assertEqual(producer.flush(seconds(120)), 0)

    def test_a_clean_stop_during_a_backlog(self):
        def sold():
            return 2 * BACKLOG - self.stock_of(product)[0]

        product = self.new_stock(2 * BACKLOG)
        self.send(3, age_h=9)
        first = self.start_gateway()
        self.assertEqual([line["skipped"] for line in first.log_events("first start on Kafka")], [3])
        first.stop()
        self.send_backlog(product)
        first = self.new_gateway("--log-level", "error")
        first.start()
        wait_until(sold, "nothing is sold", 60)
        first.stop()
        before = sold()
        print(f"{before} of {BACKLOG} orders were deducted before the stop")
        self.assertLess(before, BACKLOG)
        self.assertEqual(exactness(first), "yes")

        second = self.start_without_offsets()
        self.follow_advice(second, last_offsets(first))
        wait_until(lambda: sold() == BACKLOG, lambda: f"{sold()} of {BACKLOG} are sold", 300, 0.2)
        # The ledger still knows the request ids here, so only this count shows that nothing was repeated.
        self.wait_for_metrics(second, events_total=BACKLOG - before)
        self.check_sold(0)  # the events from before the first start
        second.stop()
        self.assertEqual(self.start_gateway().log_events("waiting for the broker"), [])

    def test_a_crash_and_a_waiting_event_are_not_exact(self):
        self.send()
        gateway = self.start_gateway()
        self.send(2)
        self.check_sold(2)
        wait_until(lambda: f"{self.place.events},0,3" in last_offsets(gateway), "no later offsets are logged", 120, 0.5)
        gateway.kill()
        self.assertEqual(exactness(gateway), "no")

        gateway = self.start_gateway()
        self.assertEqual(exactness(gateway), "no")  # although the group still waits for the killed member
        self.send(event="OrderPaid")
        self.send()
        self.wait_for_metrics(gateway, waiting_events=1, events_total=1)
        gateway.stop()
        self.assertEqual((exactness(gateway), last_offsets(gateway)[0]), ("no", f"{self.place.events},0,3"))

    def test_two_gateways_and_many_partitions_of_which_one_is_new(self):
        admin, topic = kafka.confluent_kafka.admin.AdminClient(self.place.settings), self.place.events
        admin.create_topics([kafka.confluent_kafka.admin.NewTopic(topic, 40, 1)])[topic].result(seconds(60))
        self.send()
        both = [self.start_gateway(), self.new_gateway()]
        both[1].start()
        self.wait_for_metrics(both[1], consuming=1)
        self.send(4)
        self.check_sold(4)
        for gateway in both:
            gateway.stop()
        lines = last_offsets(*both)
        self.assertEqual((len(lines), [exactness(gateway) for gateway in both]), (40, ["yes", "yes"]))
        admin.create_partitions([kafka.confluent_kafka.admin.NewPartitions(topic, 41)])[topic].result(seconds(60))
        self.send(5)

        gateway = self.start_without_offsets()
        self.follow_advice(gateway, lines)
        gateway.stop()
        gateway = self.new_gateway()
        gateway.start()
        self.wait_for_advice(gateway, "partition 40 of")
        self.follow_advice(gateway, [f"{topic},40,0"])
        self.check_sold(9)
        self.wait_for_metrics(gateway, events_total=5)

    def test_a_gateway_that_has_published_no_result_waits_too(self):
        self.start_gateway().stop()
        self.send(5)
        self.start_without_offsets()


if __name__ == "__main__":
    harness.main()
