"""The ledger on which every operation of a sweep starts: a backup, and the data directory of a killed node."""

import collections
import datetime
import hashlib
import re
import shutil

import harness
from process import PROGRAM

# More than the 256 ascending keys after which gets are served by a sequential read.
LOT_SKUS = [f"LOT-{number:03}" for number in range(320)]
PLAIN_SKUS = [f"PLAIN-{number:02}" for number in range(12)]
ROUNDS = 3
ORDERS_PER_ROUND = 40
MAX_SHAPING_ROUNDS = 40
SHORT_HOLD_HOURS = 10


def order_id(number):
    """Long, scattered and incompressible, so that few orders make several tables."""
    return hashlib.sha512(str(number).encode()).hexdigest()[:100]


def reserve(number):
    skus = [LOT_SKUS[number * 37 % len(LOT_SKUS)], PLAIN_SKUS[number % len(PLAIN_SKUS)]]
    hours = SHORT_HOLD_HOURS if number % 4 == 1 else 2 * SHORT_HOLD_HOURS
    lines = [{"sku": skus[number % 3 % 2], "quantity": 1}]
    return {"reserve": {"order_id": order_id(number), "lines": lines, "ttl": f"{hours * 3600}s"}}


def sale(number):
    """Without a request id, a repeated Reserve would return ORDER_DEDUCTED instead of its first verdict."""
    first = {"reserve": {**reserve(number)["reserve"], "request_id": f"sale-{number}"}}
    return [first, {"deduct": {"order_id": order_id(number)}}]


def order(number):
    return sale(number) if number % 2 == 0 else [reserve(number)]


def set_stock(sku, import_id):
    lots = [{"lot": lot, "quantity": 50, "expires": f"2199-0{month}-01"} for month, lot in enumerate("BA", 1)]
    fields = {"lots": lots, "by_lot": True} if sku in LOT_SKUS else {}
    return {"set_stock": {"sku": sku, "on_hand": 100, "import_id": import_id, "request_id": import_id + sku, **fields}}


def execute(node, commands):
    results = node.execute(commands)
    assert all(result["verdict"] == "OK" for result in results), results


class Shop:
    def __init__(self, node, directory):
        self.backup = directory / "backup"
        self.data = directory / "data"
        self.order_count = 0
        node.flags = ["--id", node.id, "--initial-cluster", f"{node.id}={node.peer_address}"]
        node.start()
        node.wait_serving()
        node.wait_until(
            lambda: (s := node.call("Cluster/Status"))["ledgerVersion"] == s["ledgerVersionKnown"], "raised"
        )
        self._fill(node)
        node.run(harness.HOLDFAST, "backup", self.backup, "--endpoints", node.address, "--holdfastd", PROGRAM)
        node.stop()

        # After a restore, the log does not begin at entry 1, so a new member needs a snapshot.
        shutil.rmtree(node.data)
        node.flags = []
        self.restore(node, self.backup)
        self._shape(node)
        for _ in range(4):  # these are only in the log
            self._sell(node, 3)
        self.cluster_id = node.call("Cluster/Status")["clusterId"]
        self.until = datetime.datetime.now(datetime.UTC).isoformat()
        node.stop()
        shutil.copytree(node.data, self.data)

    @staticmethod
    def restore(node, backup):
        flags = ["--id", node.id, "--peer-address", node.peer_address, "--data", node.data]
        node.run(PROGRAM, "--restore", backup, *flags, "--fence-predecessor", "off")

    def _sell(self, node, count):
        numbers = range(self.order_count, self.order_count + count)
        execute(node, [command for number in numbers for command in order(number)])
        self.order_count += count

    def _shape(self, node):
        """Sells and flushes until two levels have several tables of orders, and level 0 has several tables."""
        for _ in range(MAX_SHAPING_ROUNDS):
            node.stop(cleanly=True)
            node.start()
            node.wait_serving()
            node.wait_compacted()
            tables = collections.Counter(re.search(r"tables:(.*)", node.recent_log())[1].split())
            has_levels = sum(tables[f"{level}O"] >= 2 for level in range(1, 7)) >= 2
            if has_levels and tables["0A"] >= 3:
                return
            self._sell(node, 3 if has_levels else ORDERS_PER_ROUND)
            node.flush()
            node.wait_compacted()
        raise AssertionError(f"the state does not have the shape of a large one: {tables}")

    def _fill(self, node):
        settings = {"longest_ttl": "172800s", "longest_hold": "172800s", "request_id": "settings"}
        execute(node, [{"change_settings": settings}])
        execute(node, [set_stock(sku, "first") for sku in LOT_SKUS + PLAIN_SKUS])
        for _ in range(ROUNDS):
            self._sell(node, ORDERS_PER_ROUND)
            node.flush()
            node.wait_compacted()
