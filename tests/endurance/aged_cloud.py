"""Three nodes at their defaults replay orders on cloud disks, beside the calls of cloud_shop.py and background work."""

import functools
import itertools
import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from aged_shop import lines_of
from cloud_disk import CloudDisk, slow_work
from cloud_shop import USERS, CloudShop, as_admin, read, secure, send
from endurance import log
from probed_node import api, command, compaction_bytes, metric

# isort: split
import harness
from holdfast.v1 import cluster_pb2

from cluster import Stubs

MEMORY = {"HOLDFAST_MEMORY": "2GiB"}
HOLD_S = 30
LEVEL0_TRIGGER_FILES = 16


def prepare(cluster, levels):
    """Fills one node, and copies its state to two more."""
    (first,) = cluster.nodes
    first.environment = {**MEMORY, "HOLDFAST_SCRUB_INTERVAL": "0"}  # the first pass follows the reboot
    secure(cluster)
    cluster.start()
    shop = CloudShop(levels, orders=levels * 3 // 10, id_bytes=14)
    shop.fill(cluster)
    for _ in range(4200):  # more than a snapshot leaves in the log, so that the new nodes need not replay it
        send(first.stubs.ledger, [command("put_warehouse", warehouse=1, name="Main")])
    flush(first)
    for node_id in (2, 3):
        node = cluster.new_node(node_id)
        node.environment, node.token = first.environment, first.token
        node.start()
        as_admin(cluster, "cluster", "add", node.id, node.peer_address)
        cluster.is_member(node)
        cluster.wait_caught_up(node, 600)
        as_admin(cluster, "cluster", "promote", node.id)
    cluster.wait_equal_digests(600)
    return shop


def flush(node):
    node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=600)


class Run:
    def __init__(self, cluster, shop):
        """Reboots the nodes onto cloud disks."""
        self.cluster = cluster
        self.shop = shop
        self.hold = shop.hold(cluster.leader().stubs.ledger, HOLD_S)
        cluster.stop()
        cluster.election_timeout_ms = 300  # the default, which the harness raises on a busy machine
        for node in cluster.nodes:
            node.environment = MEMORY
        self.disks = [CloudDisk.attach(node) for node in cluster.nodes]
        cluster.start()
        cluster.wait_settled()
        self.term = cluster.leader().status().term
        address = cluster.leader().client_address
        self.ledgers = {user: Stubs(address, token=token).ledger for user, token in shop.tokens.items()}
        self.sale_numbers = itertools.count()
        self.figures = {}

    def sell(self, has_ended):
        """Checks out as the scoped user, and returns the duration of the longest call."""
        longest_s = 0
        while not has_ended.wait(0.01):
            number = next(self.sale_numbers)
            order, lines = f"sale-{number}", lines_of([self.shop.skus[number]])
            for step in (command("reserve", order_id=order, lines=lines), command("deduct", order_id=order)):
                began = time.monotonic()
                send(self.ledgers["scoped"], [step])
                longest_s = max(longest_s, time.monotonic() - began)
        return longest_s

    def measure(self, name, work):
        for disk in self.disks:
            disk.evict()
        has_ended = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            sales = pool.submit(self.sell, has_ended)
            began = time.monotonic()
            try:
                work()
            finally:
                has_ended.set()
        self.figures[name] = {
            "s": round(time.monotonic() - began, 2),
            "beside_replay": not self.replaying.done(),
            "longest_sale_s": round(sales.result(), 2),
            "reads": max(disk.reads for disk in self.disks),
            "longest_turn_reads": max(disk.longest_turn_reads for disk in self.disks),
        }
        log(f"{name}: {self.figures[name]}")

    def wait_for_expiry(self):
        last = read("GetOrder", order_id=max(self.hold))
        ledger = self.ledgers["admin"]
        harness.wait_until(lambda: last(ledger).order.state != api.Order.ACTIVE, "no expiry", 2 * HOLD_S, 0.1)

    def compact(self):
        for _ in range(LEVEL0_TRIGGER_FILES):
            for node in self.cluster.nodes:
                flush(node)
        harness.wait_until(lambda: all(map(compaction_bytes, self.cluster.nodes)), "a node does not compact", 120)

    def wait_for_scrubber(self):
        def scrubbed(node):
            return metric(node.client_address, "holdfast_scrub_read_bytes_total", node.token)

        harness.wait_until(lambda: all(map(scrubbed, self.cluster.nodes)), "a scrubber does not start", 120, 1)

    def call_as(self, user):
        ledger = self.ledgers[user]
        for name, call in {**self.shop.reads(), "old Watch": self.shop.old_watch()}.items():
            self.measure(f"{name} ({user})", functools.partial(call, ledger))
        for name, commands in self.shop.writes(user).items():
            self.measure(f"{name} ({user})", functools.partial(send, ledger, commands))

    def beside(self, replaying):
        self.replaying = replaying
        self.measure("600 holds expire", self.wait_for_expiry)
        self.wait_for_scrubber()
        self.measure("scrubber and the count for /metrics", lambda: time.sleep(5))
        for user in USERS:
            self.call_as(user)
        self.measure("compaction", self.compact)
        self.measure("backup", lambda: as_admin(self.cluster, "backup", self.cluster.directory / "backup"))


def run(cluster, orders_file, levels, clients):
    shop = prepare(cluster, levels)
    log("the ledger is ready")
    current = Run(cluster, shop)
    with ThreadPoolExecutor(1) as pool:
        options = ("--stock", 1_000_000, "--clients", clients, "-o", "json")
        replaying = pool.submit(as_admin, cluster, "replay", orders_file, *options)
        current.beside(replaying)
    replay = json.loads(replaying.result().splitlines()[-1])
    log(f"replay: {replay}")
    assert replay["refused"] == 0, replay
    assert {status.term for status in cluster.statuses()} == {current.term}, cluster.describe()
    verdict = json.loads(as_admin(cluster, "cluster", "verify", "-o", "json").splitlines()[-1])["verdict"]
    assert verdict == "EQUAL", verdict
    return {
        "calls": current.figures,
        "replay": replay,
        "slow_work": [slow_work(node) for node in cluster.nodes],
        "compaction_mib": [compaction_bytes(node) >> 20 for node in cluster.nodes],
        "verify": verdict,
    }
