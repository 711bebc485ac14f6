#!/usr/bin/python3
"""During a long outage the gateway refuses calls immediately, and afterwards it recovers. A failover is no outage."""

import contextlib
import json
import queue
import signal
import socket
import threading
import time

import gateways  # first: it finds grpcio and the stubs
import harness
import rocketmq_stand_in
from harness import wait_until
from holdfast.v1.ledger_pb2 import Grant
from test_access import AccessCase, ask_http

from cluster import get_stock, new_address, set_stock

REFUSAL = "Nothing was sent"
SOON = ("--fail-fast-after", "2s")


def deduct(gateway, order, token=None):
    """Sells one unit of product 7. Returns the HTTP status and the body."""
    body = json.dumps({"order_id": order, "items": [{"sku_id": 7, "quantity": 1}]}).encode()
    status, _, text = ask_http(gateway.address, "/inventory.StockService/DeductStock", token, body)
    return status, text


def changes(gateway):
    return [event["level"] for event in gateway.log_events("fail_fast")]


def wait_for_changes(gateway, *levels):
    wait_until(lambda: changes(gateway) == list(levels), lambda: f"{changes(gateway)}; see {gateway.log_path}", 30)


def start(case, gateway):
    case.addCleanup(gateway.stop)
    gateway.start()
    gateway.wait_ready()
    return gateway


class SlowLink:
    """A TCP relay to a node. It delivers the node's bytes `delay` seconds late."""

    def __init__(self, target):
        self.address = new_address()
        self.target = target
        self.delay = 0
        self.listener = socket.create_server(self.split(self.address))
        threading.Thread(target=self.accept, daemon=True).start()

    @staticmethod
    def split(address):
        host, port = address.rsplit(":", 1)
        return host, int(port)

    def accept(self):
        with contextlib.suppress(OSError):  # the listener was closed
            while True:
                client, _ = self.listener.accept()
                node = socket.create_connection(self.split(self.target))
                threading.Thread(target=self.copy, args=(client, node, False), daemon=True).start()
                threading.Thread(target=self.copy, args=(node, client, True), daemon=True).start()

    def copy(self, source, destination, is_slow):
        pending = queue.SimpleQueue()
        threading.Thread(target=self.deliver, args=(pending, destination), daemon=True).start()
        with contextlib.suppress(OSError):  # the connection was closed
            while data := source.recv(65536):
                pending.put((time.monotonic() + (self.delay if is_slow else 0), data))
        pending.put(None)

    @staticmethod
    def deliver(pending, destination):
        with destination, contextlib.suppress(OSError):
            for due, data in iter(pending.get, None):
                time.sleep(max(0, due - time.monotonic()))
                destination.sendall(data)


class FailFast(harness.TestCase):
    def open_stocked(self, size):
        cluster = self.open_cluster(size)
        cluster.leader().stubs.ledger.SetStock(set_stock("7", 100_000))
        return cluster

    def sold(self, cluster):
        return 100_000 - cluster.leader().stubs.ledger.GetStock(get_stock("7")).stock.on_hand

    def test_calls_are_refused_until_the_quorum_is_back(self):
        cluster = self.open_stocked(3)
        gateway = start(self, gateways.Gateway(cluster.endpoints, *SOON))
        patient = start(self, gateways.Gateway(cluster.endpoints, "--fail-fast-after", "0"))
        lost = cluster.followers()
        for node in lost:
            node.kill()
        wait_for_changes(gateway, "warning")
        status, text = deduct(gateway, "refused")
        self.assertEqual((status, json.loads(text)["code"]), (503, "unavailable"))
        self.assertIn(REFUSAL, text)
        metrics = ask_http(gateway.address, "/metrics", None)[2]
        self.assertIn("holdfast_gateway_failing_fast 1\n", metrics)
        self.assertIn("holdfast_gateway_failed_fast_total 1\n", metrics)

        for node in lost:
            node.start()
        wait_for_changes(gateway, "warning", "info")
        self.assertEqual(deduct(gateway, "accepted")[0], 200)
        self.assertEqual(self.sold(cluster), 1)
        self.assertEqual(changes(patient), [])

    def test_events_wait_in_the_broker(self):
        cluster = self.open_stocked(1)
        names = rocketmq_stand_in.Names(1)
        self.addCleanup(names.stop)
        names.brokers[0].make("shop")
        events = harness.WORK.new("events") / "events.conf"
        events.write_text("Sold = sell\n")
        options = ("--events", events, "--events-from", "shop", *SOON)
        gateway = start(self, gateways.listening(cluster.endpoints, f"rocketmq://{names.address}", *options))
        wait_until(lambda: gateway.log_events("ready for events"), "the gateway does not consume", 20)

        cluster.nodes[0].pause()
        wait_for_changes(gateway, "warning")
        for number in range(20):
            names.brokers[0].put("shop", {"event": "Sold", "order_id": f"o-{number}", "sku": "7", "quantity": 1})
        self.assertIn(REFUSAL, deduct(gateway, "refused")[1])
        cluster.nodes[0].resume()
        wait_until(lambda: len(names.bodies("holdfast-answers")) >= 20, "events were not answered", 30)
        self.assertEqual(self.sold(cluster), 20)

    def test_failovers_refuse_no_call(self):
        cluster = self.open_stocked(3)
        gateway = start(self, gateways.Gateway(cluster.endpoints))
        orders = 0
        for fault, repair in (("kill", "start"), ("pause", "resume")) * 2:
            leader = cluster.leader()
            getattr(leader, fault)()
            for _ in range(20):
                orders += 1
                status, text = deduct(gateway, f"o-{orders}")
                self.assertEqual(status, 200, text)
            getattr(leader, repair)()
            cluster.wait_settled()
        self.assertEqual(self.sold(cluster), orders)
        self.assertEqual(changes(gateway), [])

    def test_a_slow_cluster_is_no_outage(self):
        cluster = self.open_stocked(1)
        link = SlowLink(cluster.endpoints)
        self.addCleanup(link.listener.close)
        gateway = start(self, gateways.Gateway(link.address, "--leader-hints", "off", "--fail-fast-after", "8s"))
        link.delay = 1.3  # longer than the timeout of a health probe
        wait_until(lambda: not gateway.serving(), "the health probe succeeds")
        for number in range(10):
            status, text = deduct(gateway, f"o-{number}")
            self.assertEqual(status, 200, text)
        self.assertEqual(changes(gateway), [])

    def test_a_stall_of_the_gateway_is_no_outage(self):
        cluster = self.open_stocked(1)
        gateway = start(self, gateways.Gateway(cluster.endpoints, "--fail-fast-after", "10s"))
        cluster.nodes[0].kill()
        wait_until(lambda: not gateway.serving(), "the gateway serves without a cluster")
        gateway.process.send_signal(signal.SIGSTOP)
        time.sleep(11)  # the stall
        cluster.nodes[0].start()
        cluster.wait_ready()
        gateway.process.send_signal(signal.SIGCONT)
        gateway.wait_ready()
        self.assertEqual(changes(gateway), [])


class WithAccessControl(AccessCase):
    size = 1

    def test_a_new_caller_does_not_wait_for_its_authentication(self):
        self.set_user("shop", Grant(role=Grant.SELL))
        token = self.add_token("shop")
        path = harness.WORK.new("token") / "token"
        path.write_text(token)
        gateway = start(self, gateways.Gateway(self.cluster.endpoints, "--access", "on", "--token-file", path, *SOON))
        self.cluster.nodes[0].kill()
        wait_for_changes(gateway, "warning")
        status, text = deduct(gateway, "refused", token)
        self.assertEqual(status, 503)
        self.assertIn(REFUSAL, text)


if __name__ == "__main__":
    harness.main()
