"""The clients of the previous release, unchanged, at work on a cluster that is being upgraded.

Its command line, its Python package and its gateway follow the change feed from start to end. Its command line, its C
library and its Python package sell orders when `sell` is called.
"""

import json
import pathlib
import shutil
import subprocess
import sys

import harness  # first: it finds grpcio and the stubs
import released
from harness import WORK, seconds, wait_until
from holdfast.v1 import ledger_pb2

from cluster import Cluster

sys.path.insert(0, str(harness.SOURCES / "tests" / "gateway"))
sys.path.append(str(harness.SOURCES / "tests" / "clients"))
import gateways
import prepare
import rocketmq_stand_in

import tools  # prepare has put it on the path

SKUS = ["mug", "plate"]  # what the C example sells
PYTHON_CONSUMER = """
import sys, holdfast
for event in holdfast.Client(sys.argv[1]).watch(from_oldest=True):
    if event.HasField("change"):
        print(event.change.log_index, event.change.sub, event.change.on_hand_after, flush=True)
"""
PYTHON_SALE = """
import sys, holdfast
result = holdfast.Client(sys.argv[1]).deduct_now(order_id=sys.argv[2], lines=[{"sku": "mug", "quantity": 1}], timeout=120)
assert result.verdict == 1, result
"""

Change = tuple[int, int, int]  # log_index, sub, on_hand_after


def whole_lines(path: pathlib.Path) -> list[str]:
    return path.read_text().split("\n")[:-1]


def change_of(data: dict[str, int]) -> Change:
    return data["log_index"], data["sub"], data["on_hand_after"]


class ReleasedClients:
    def __init__(self, case: harness.TestCase, cluster: Cluster) -> None:
        self.case = case
        self.cluster = cluster
        self.example = released.built("client/order")
        self.directory = WORK.new("released-clients")
        self.orders: list[str] = []
        self.consumers: dict[str, subprocess.Popen[bytes]] = {}
        # The Python package as its setup.py assembles it: its sources and the messages of its ledger.proto.
        package = shutil.copytree(released.sources() / "client/python/src/holdfast", self.directory / "holdfast")
        shutil.copytree(
            released.built("tests/integration/stubs.stamp").with_name("stubs") / "holdfast" / "v1", package / "v1"
        )
        python = tools.python_with(*prepare.PYTHON_PACKAGES)
        self.python = ["env", f"PYTHONPATH={self.directory}", python, "-c"]
        watch = [released.holdfast(), "watch", "--from-oldest", "--endpoints", cluster.endpoints]
        self.follow("json", *watch, "-o", "json")
        self.follow("table", *watch)
        self.follow("python", *self.python, PYTHON_CONSUMER, cluster.endpoints)
        self.broker = rocketmq_stand_in.Names(1)
        case.addCleanup(self.broker.stop)
        self.gateway = gateways.Gateway(cluster.endpoints)
        self.gateway.command[0] = released.gateway()
        self.gateway.command[:0] = ["env", f"HOLDFAST_GATEWAY_BROKER_URL=rocketmq://{self.broker.address}"]
        self.gateway.start()
        case.addCleanup(self.gateway.stop)
        # Its first position message is only a placeholder, written before the feed has started.
        wait_until(lambda: self.gateway.log_events("publishing changes"), "the gateway does not start its feed", 60)

    def follow(self, name: str, *command: object) -> None:
        with (self.directory / name).open("wb") as out, (self.directory / f"{name}.log").open("wb") as log:
            self.consumers[name] = harness.spawn(command, stdout=out, stderr=log)
        self.case.addCleanup(self.consumers[name].wait)
        self.case.addCleanup(self.consumers[name].kill)

    def run(self, *command: object) -> str:
        done = subprocess.run(list(map(str, command)), capture_output=True, text=True, timeout=seconds(60), check=False)
        self.case.assertEqual(done.returncode, 0, f"{command}: {done.stdout}{done.stderr}")
        return done.stdout

    def holdfast(self, *arguments: object) -> str:
        return self.run(released.holdfast(), *arguments, "--endpoints", self.cluster.endpoints, "--timeout", "2m")

    def sell(self) -> None:
        """Sells one order with each client: four mugs and a plate in all."""
        by_c, by_command, by_python = (f"released-{len(self.orders) + each}" for each in range(3))
        # The released example has no sanitizer, but it loads this build's libholdfast, which may have one.
        self.run("env", "ASAN_OPTIONS=verify_asan_link_order=0", self.example, self.cluster.endpoints, by_c)
        self.holdfast("order", "sell", by_command, "mug=1")
        self.run(*self.python, PYTHON_SALE, self.cluster.endpoints, by_python)
        self.orders += [by_c, by_command, by_python]

    def stock(self, sku: str, *options: object) -> dict[str, int]:
        return dict(json.loads(self.holdfast("stock", "get", sku, *options, "-o", "json"))["stock"])

    def published(self) -> list[Change]:
        """The stock changes that the gateway has published. It delivers at least once, so consumers drop duplicates by id."""
        events = (json.loads(body) for _, body in self.broker.bodies("holdfast-changes"))
        changes = {event["id"]: event["data"] for event in events if event["event"] != "WarehouseChanged"}
        return sorted(map(change_of, changes.values()))

    def check_feeds(self, last_order: str) -> list[ledger_pb2.WatchEvent]:
        """Each consumer has received every change up to the last one, which is this order's. Returns the events."""
        stream = self.cluster.leader().stubs.ledger.Watch(
            ledger_pb2.WatchRequest(from_oldest=True), timeout=seconds(60)
        )
        events = []
        for event in stream:
            events.append(event)
            if event.change.order_id == last_order and event.change.op == ledger_pb2.HistoryRow.DEDUCT:
                break
        stream.cancel()
        rows = [event.change for event in events if event.HasField("change")]
        expected = [(row.log_index, row.sub, row.on_hand_after) for row in rows]

        def from_json() -> list[Change]:
            lines = map(json.loads, whole_lines(self.directory / "json"))
            return [change_of(line["change"]) for line in lines if "change" in line]

        def from_python() -> list[tuple[int, ...]]:
            return [tuple(map(int, line.split())) for line in whole_lines(self.directory / "python")]

        for name, received in (("command line", from_json), ("Python package", from_python)):
            wait_until(lambda received=received: expected[-1] in received(), f"the {name} is behind", 60, 0.2)
            self.case.assertEqual(received(), expected, name)
        wait_until(lambda: last_order in (self.directory / "table").read_text(), "the table is behind", 60, 0.2)
        wait_until(lambda: expected[-1] in self.published(), "the gateway is behind", 60, 0.2)
        published = self.published()
        self.case.assertEqual(published, sorted(expected[expected.index(published[0]) :]))
        self.case.assertLessEqual(published[0][0], next(each.change.log_index for each in events if each.sku == "mug"))
        self.case.assertEqual(
            {name: each.poll() for name, each in self.consumers.items()}, dict.fromkeys(self.consumers)
        )
        return events
