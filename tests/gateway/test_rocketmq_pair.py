#!/usr/bin/python3
"""Two real RocketMQ brokers, of which only the first has the gateway's topics. The repairs are those of the manual.

A broker is slow to start, so one story serves several shops, each with its own topics and gateway.
"""

import json
import re
import subprocess

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import queue_cases
import rocketmq
from harness import wait_until
from shops import new_order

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
        self.gateway = case.new_gateway()
        self.gateway.start()
        self.gateway.wait_ready()
        case.wait_for_metrics(self.gateway, consuming=1, publishing=1)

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

    def wait_for_marker(self, shop, b):
        def has_marker():
            words = ["topicStatus", "-n", b.names, "-t", shop.group]
            status = subprocess.check_output([*b.mqadmin(), *words], stderr=subprocess.STDOUT, text=True)
            return re.search(rf"^{b.name} +0 +0 +1 ", status, re.MULTILINE)

        wait_until(lambda: b.has_topic(shop.group), f"b lacks the topic; see {shop.gateway.log_path}", 60, 0.2)
        wait_until(has_marker, f"b has no marker; see {shop.gateway.log_path}", 60)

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
        starting, lost, interrupted = unmarked = [Shop(self) for _ in range(3)]
        running = Shop(self)
        marked = Shop(self)  # none of this shop's event topics is on b
        a, b = self.broker, self.add_broker([running, *unmarked])
        for shop in (running, marked, *unmarked):
            self.wait_for_marker(shop, b)
        for shop in unmarked:
            shop.gateway.kill()
        a.process.terminate()
        running.send(b, 25)
        a.end()
        running.send(b, 25)
        for shop in unmarked:
            b.admin("deleteTopic", "-c", "DefaultCluster", "-t", shop.group)  # as if b had refused the marker
            wait_until(lambda shop=shop: not b.has_topic(shop.group), "b keeps the marker", 60, 0.2)
            shop.send(b, 20)
            shop.gateway.start()
        for shop in unmarked:
            self.wait_for_advice(shop.gateway, *ADVICE)
        self.wait_for_advice(marked.gateway, f"no running broker has topic {marked.position}")
        self.continue_after_a_loss(lost, b)
        self.repeat_the_first_start(interrupted, b)

        a.start()
        wait_until(lambda: a.has_topic(running.position), f"a does not return; see {a.directory}/log", 120, 0.5)
        for shop in (running, starting):
            shop.wait_until_sold()
            shop.restart()
            self.wait_for_metrics(shop.gateway, consuming=1, publishing=1)
            self.assertFalse(b.has_topic(shop.position) or b.has_topic(f"{shop.place.own}-changes"))
        marked.gateway.kill()
        marked.send(a, 4)
        marked.gateway.start()
        marked.wait_until_sold()
        self.wait_for_metrics(marked.gateway, consuming=1, publishing=1)
        self.assertFalse(b.has_topic(marked.position))
        self.remove_the_second_position(lost, a, b)  # its topics are now on both brokers


if __name__ == "__main__":
    harness.main()
