#!/usr/bin/python3
"""Two real RocketMQ brokers, of which only the first has the gateway's topics. The repairs are those of the manual.

A broker is slow to start, so one story serves several shops, each with its own topics and gateway.
"""

import json
import re
import shlex
import subprocess

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import queue_cases
import rocketmq
from harness import wait_until
from shops import new_order

OWN_TOPICS = ("events", "answers", "changes", "unreadable", "position")
GUIDE = (harness.SOURCES / "docs/guides/brokers.md").read_text()
ADVICE = ("Start the missing broker", "holdfast-begun", "delete the group", 'Missing RocketMQ brokers")')


def setUpModule():
    queue_cases.start_broker(rocketmq.Broker)


def make_topic(broker, topic, queues=1):
    broker.admin("updateTopic", "-b", broker.address, "-t", topic, "-r", queues, "-w", queues)
    wait_until(lambda: broker.has_topic(topic) == (queues > 0), f"{topic} is not updated", 60, 0.2)


class Shop:
    def __init__(self, case):
        self.case = case
        self.place = case.place = case.broker.new_place()
        self.group, self.position = f"{self.place.own}-events", f"{self.place.own}-position"
        self.product, self.sent = case.new_stock(100), 0
        self.gateway = case.start_gateway()

    def send(self, broker, count):
        for _ in range(count):
            body = json.dumps({"order_id": new_order(), "sku": self.product, "quantity": 1})
            broker.client.ask("put", broker.name, self.place.events, "OrderCreated", rocketmq.pack(body))
        self.sent += count

    def wait_until_sold(self):
        def sold():
            return 100 - self.case.stock_of(self.product)[0]

        wait_until(
            lambda: sold() == self.sent,
            lambda: f"{sold()} of {self.sent} are sold; see {self.gateway.log_path}",
            90,
            0.2,
        )

    def restart(self):
        self.gateway.kill()
        self.gateway.start()


class Pair(queue_cases.QueueCase):
    def add_broker(self, shops):
        b = rocketmq.Broker("shop-b", beside=self.broker)
        self.addCleanup(b.stop)
        b.start()
        wait_until(lambda: b.has_topic(b.name), f"b does not register; see {b.directory}/log", 120, 0.5)
        b.client.ask("put", b.name, b.name, "", rocketmq.pack("the producer learns the address of b"))
        for shop in shops:
            make_topic(b, shop.place.events)
            shop.send(b, 1)
        for shop in shops:
            self.wait_for_metrics(shop.gateway, events_total=1)
        return b

    def write_the_marker(self, shop, b):
        """Runs the guide's commands for an added broker."""
        names = {"names-1:9876": b.names, "broker-b:10911": b.address, "broker-b": b.name}
        names["holdfast-events"] = shop.group
        create, send = re.findall(r"^mqadmin (.* names-1:9876 .*)", GUIDE, re.MULTILINE)
        for command, success in ((create, "success"), (send, "SEND_OK")):
            words = [names.get(word, word) for word in shlex.split(command)]
            output = subprocess.check_output([*b.mqadmin(), *words], stderr=subprocess.STDOUT, text=True)
            self.assertIn(success, output)

    def continue_after_a_loss(self, shop, b):
        make_topic(b, shop.position)
        make_topic(b, shop.group)
        b.admin("sendMessage", "-t", shop.group, "-c", "holdfast-begun", "-p", "{}")
        shop.wait_until_sold()
        self.wait_for_metrics(shop.gateway, publishing=1)

    def repeat_the_first_start(self, shop, b):
        shop.gateway.kill()
        b.admin("deleteSubGroup", "-c", "DefaultCluster", "-g", shop.group, "-r", "true")
        shop.gateway.start()
        self.wait_for_metrics(shop.gateway, consuming=1, publishing=1)
        shop.send(b, 1)
        self.wait_for_metrics(shop.gateway, events_total=1)
        self.assertEqual(self.stock_of(shop.product), (98, 0))  # the earlier events were skipped
        shop.gateway.stop()

    def remove_the_second_position(self, shop, a, b):
        shop.restart()
        self.wait_for_advice(shop.gateway, f"{a.name} ({a.address})", f"{b.name} ({b.address})", "-r 0 -w 0")
        make_topic(b, shop.position, 0)
        self.wait_for_metrics(shop.gateway, publishing=1)

    def test_the_first_broker_goes_away(self):
        running, starting, lost, interrupted = shops = [Shop(self) for _ in range(4)]
        marked = Shop(self)  # none of this shop's event topics is on b
        a, b = self.broker, self.add_broker(shops)
        self.write_the_marker(marked, b)
        for shop in (starting, lost, interrupted):
            shop.gateway.kill()
        a.process.terminate()
        running.send(b, 25)
        a.end()
        running.send(b, 25)
        for shop in (starting, lost, interrupted):
            shop.send(b, 20)
            shop.gateway.start()
        for shop in shops:
            self.wait_for_advice(shop.gateway, *ADVICE)
        self.wait_for_advice(marked.gateway, f"no running broker has topic {marked.position}")
        self.continue_after_a_loss(lost, b)
        self.repeat_the_first_start(interrupted, b)

        a.start()
        wait_until(lambda: a.has_topic(running.group), f"a does not return; see {a.directory}/log", 120, 0.5)
        for shop in (running, starting):
            shop.wait_until_sold()
            shop.restart()
            self.wait_for_metrics(shop.gateway, consuming=1, publishing=1)
            self.assertEqual([name for name in OWN_TOPICS if b.has_topic(f"{shop.place.own}-{name}")], [])
        marked.gateway.kill()
        marked.send(a, 3)
        marked.gateway.start()
        marked.wait_until_sold()
        self.wait_for_metrics(marked.gateway, consuming=1, publishing=1)
        self.assertFalse(b.has_topic(marked.position))
        self.remove_the_second_position(lost, a, b)  # its topics are now on both brokers


if __name__ == "__main__":
    harness.main()
