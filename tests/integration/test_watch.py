#!/usr/bin/python3
"""Watch: consumers that are killed and go on at other nodes see each change of the ledger once, in the order of the log, whatever happens to the nodes.

With HOLDFAST_WATCHERS=1000 in the environment so many consumers are killed and go on, instead of a few.
"""

import itertools
import json
import mmap
import os
import random
import signal
import struct
import subprocess
import threading
import time

import harness  # first: it finds grpcio and the stubs
import grpc
import test_mode
from google.protobuf import duration_pb2
from holdfast.v1 import ledger_pb2, ledger_pb2_grpc

from cluster import CHANNEL_OPTIONS, Client, adjust_stock, deduct, history_of, release, reserve, set_stock
from harness import BUILD, holdfast, seconds, spawn, wait_until
from listings import is_history_row

Row = ledger_pb2.HistoryRow
WATCHERS = int(os.environ.get("HOLDFAST_WATCHERS", "40"))
random.seed(test_mode.seed(1))
SKUS = [f"sku-{number}" for number in range(12)]

# watchers.c has the layout
RECORD_BYTES = 4096
HALF = struct.Struct("QQ1400s")
TAIL = struct.Struct("II256s")


def watch(node, timeout=30, **request):
    return node.stubs.ledger.Watch(ledger_pb2.WatchRequest(**request), timeout=seconds(timeout))


def is_news(event):
    """Omits the events that Watch derives from a row; test_availability.py covers them."""
    return is_history_row(event) or event.HasField("expiring")


def take(stream, count):
    """So many events, and the last position."""
    events = list(itertools.islice((event for event in stream if is_news(event)), count))
    return events, events[-1].position


def place(event):
    return event.change.log_index, event.change.sub


def duration(value):
    return duration_pb2.Duration(seconds=value)


def set_policy(sku, request_id, **fields):
    return ledger_pb2.SetPolicyRequest(sku=sku, request_id=request_id, **fields)


class Writer(threading.Thread):
    """Orders, each given again until it is answered, with a pause between them."""

    def __init__(self, cluster, pause):
        super().__init__(daemon=True)
        self.client = Client([node.client_address for node in cluster.nodes], attempt_timeout=max(0.3, cluster.election_timeout))
        self.pause = pause
        self.orders = 0
        self.stopped = threading.Event()
        self.client.call("ChangeSettings", ledger_pb2.ChangeSettingsRequest(reserve_failed_events=True, request_id="tell"))
        for number, sku in enumerate(SKUS):
            self.client.call("SetStock", set_stock(sku, 40))
            if number % 2:
                self.client.call("SetPolicy", set_policy(sku, f"policy-{sku}", low_stock_threshold=20))
        self.start()

    def run(self):
        while not self.stopped.wait(self.pause):
            self.orders += 1
            order, skus = f"order-{self.orders}", random.sample(SKUS, 2)
            self.client.call("Reserve", reserve(order, *((sku, random.randint(1, 9)) for sku in skus)))
            if random.random() < 0.8:
                self.client.call(*random.choice([("Release", release(order)), ("Deduct", deduct(order))]))
            if random.random() < 0.3:
                self.client.call("AdjustStock", adjust_stock(skus[0], 15, f"receive-{self.orders}", "RECEIVE"))

    def stop(self):
        self.stopped.set()
        self.join()
        self.client.close()


def all_changes(node):
    """What the histories of all stocks have, in the order of the log: (sku, row)."""
    return sorted(((sku, row) for sku in SKUS for row in history_of(node.stubs, sku)), key=lambda pair: (pair[1].log_index, pair[1].sub))


def sum_of(changes):
    """As watchers.c has it."""
    total = 0
    for sku, row in changes:
        text = f"{row.log_index}.{row.sub} {sku}@1 {row.op} {row.on_hand_after} {row.reserved_after} {row.order_id};"
        for byte in text.encode():
            total = (total ^ byte) * 0x100000001B3 & 0xFFFFFFFFFFFFFFFF
    return total


class Consumers:
    """A process with many, and what they have kept."""

    def __init__(self, case, cluster, count):
        self.path = cluster.directory / "watchers"
        self.command = [BUILD / "tests" / "integration" / "watchers", cluster.endpoints, self.path, count]
        self.count = count
        self.process = None
        self.start()
        case.addCleanup(self.kill)
        wait_until(lambda: self.path.exists() and self.path.stat().st_size == count * RECORD_BYTES, "the consumers do not begin")
        with self.path.open("rb") as file:
            self.memory = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)

    def start(self):
        self.process = spawn(self.command)

    def kill(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            self.process = None

    def kept(self):
        """(events, sum) of each, streams that were dropped, and failures."""
        found, restarts, failures = [], 0, set()
        for number in range(self.count):
            at = number * RECORD_BYTES
            half, dropped, failure = TAIL.unpack_from(self.memory, at + 2 * HALF.size)
            found.append(HALF.unpack_from(self.memory, at + half * HALF.size)[:2])
            restarts += dropped
            failures.add(failure.split(b"\0")[0].decode())
        return found, restarts, failures - {""}


class Failovers(harness.TestCase):
    def test_each_event_once(self):
        cluster = self.open_cluster(3)
        writer = Writer(cluster, pause=0.005 if WATCHERS < 200 else 0.1)
        consumers = Consumers(self, cluster, WATCHERS)
        kills = 0
        for turn in range(9):
            victim = cluster.leader() if turn % 3 else cluster.followers()[0]
            for _ in range(3):
                time.sleep(random.uniform(0.1, 0.5) * (1 if WATCHERS < 200 else 4))
                consumers.kill()
                consumers.start()
                kills += 1
            victim.kill()
            cluster.leader()
            time.sleep(random.uniform(0, 0.5))
            victim.start()
            cluster.wait_ready()
        writer.stop()
        expected = all_changes(cluster.leader())
        goal = (len(expected), sum_of(expected))
        self.assertTrue({Row.LOW_STOCK, Row.RECOVERED} <= {row.op for _, row in expected})

        def have_all():
            found, _, failures = consumers.kept()
            return failures or all(events >= goal[0] for events, _ in found)

        wait_until(have_all, lambda: f"{min(consumers.kept()[0])[0]} of {goal[0]} events", 60)
        found, restarts, failures = consumers.kept()
        self.assertEqual(failures, set())
        self.assertEqual(set(found), {goal})
        print(f"{WATCHERS} consumers saw {goal[0]} events once each; their process was killed {kills} times, a node 9 times, {restarts} streams were dropped")
        consumers.kill()
        cluster.check_sound()


class Requests(harness.TestCase):
    """One cluster, to which nothing happens."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)
        cls.node = cls.cluster.leader()

    def refused(self, code, *words, **request):
        with self.assertRaises(grpc.RpcError) as caught:
            next(watch(self.node, **request))
        self.assertEqual(caught.exception.code(), code, caught.exception.details())
        for word in words:
            self.assertIn(word, caught.exception.details())
        return caught.exception.details()

    def test_positions_that_cant_be_gone_on_from(self):
        ledger = self.node.stubs.ledger
        ledger.SetStock(set_stock("bad-position", 1))
        position = next(watch(self.node)).position
        cluster, index, sub = position.split(".")
        stranger = f"{int(cluster, 16) ^ 1:016x}.{index}.{sub}"
        for bad in ("nonsense", cluster, f"{cluster}.{index}", f"{cluster}.{index}.", f"{cluster}.0{index}.0", f"{position}.", f"{position}.6", f" {position}"):
            self.refused(grpc.StatusCode.INVALID_ARGUMENT, "position", position=bad)
        self.refused(grpc.StatusCode.INVALID_ARGUMENT, "position", position=f"{position}.6f", expiring_ahead=duration(1))
        self.refused(grpc.StatusCode.INVALID_ARGUMENT, "from_oldest", position=position, from_oldest=True)
        self.refused(grpc.StatusCode.OUT_OF_RANGE, "belongs to cluster", position=stranger)
        self.refused(grpc.StatusCode.OUT_OF_RANGE, "the last committed index", position=f"{cluster}.{int(index) + 100}.0")
        words = self.refused(grpc.StatusCode.OUT_OF_RANGE, "have been purged", position=f"{cluster}.0.0")
        oldest = words.split("position ")[-1].split(",")[0]
        self.assertEqual(next(watch(self.node, position=oldest)), next(watch(self.node, from_oldest=True)))

    def test_requests_that_are_none(self):
        refused = (
            {"skus": ["a"] * 101}, {"skus": [""]}, {"warehouses": range(1, 102)}, {"sku_prefix": "x" * 256}, {"order_id": "x" * 256},
            {"expiring_ahead": duration(0)}, {"expiring_ahead": duration(-1)}, {"expiring_ahead": duration(367 * 86400)}, {"ops": [Row.EXPIRING]},
            {"ops": [Row.SET], "expiring_ahead": duration(1)}, {"ops": [19]},
        )  # fmt: skip
        for request in refused:
            with self.subTest(request):
                self.refused(grpc.StatusCode.INVALID_ARGUMENT, **request)

    def test_every_node_from_every_place(self):
        ledger = self.node.stubs.ledger
        begin = next(watch(self.node)).position
        for number in range(40):
            ledger.SetStock(set_stock(f"place-{number % 3}", number))
        whole, _ = take(watch(self.node, position=begin), 40)
        self.assertEqual([event.change.request_id for event in whole], [f"set-place-{number % 3}-{number}" for number in range(40)])
        for number, event in enumerate(whole[:-1]):
            node = self.cluster.nodes[number % 3]
            rest, _ = take(watch(node, position=event.position), 39 - number)
            self.assertEqual([place(each) for each in rest], [place(each) for each in whole[number + 1 :]])

    def test_what_does_not_fit_is_left_out(self):
        ledger = self.node.stubs.ledger
        begin = next(watch(self.node)).position
        for sku in ("fit-a", "fit-b", "other"):
            for warehouse in (1, 2):
                ledger.SetStock(set_stock(sku, 9, f"set-{sku}-{warehouse}", warehouse=warehouse))
        ledger.Reserve(reserve("fit-order", ("fit-a", 1), ("other", 1)))
        ledger.Deduct(deduct("fit-order"))
        ledger.ShipTransfer(ledger_pb2.ShipTransferRequest(transfer_id="fit-order", request_id="fit-ship", to_warehouse=2, lines=[ledger_pb2.Line(sku="other", quantity=1)]))
        end = ledger.SetStock(set_stock("fit-end", 1)).log_index
        every = [event for event, _ in zip(take(watch(self.node, position=begin), 12)[0], range(12))]
        for request, fits in (
            ({"skus": ["fit-a", "other"]}, lambda event: event.sku in ("fit-a", "other")),
            ({"sku_prefix": "fit-"}, lambda event: event.sku.startswith("fit-")),
            ({"sku_prefix": "fit-", "skus": ["other"]}, lambda event: True),
            ({"warehouses": [2, 3]}, lambda event: event.warehouse == 2),
            ({"warehouses": [0]}, lambda event: event.warehouse == 1),
            ({"ops": [Row.RESERVE, Row.DEDUCT]}, lambda event: event.change.op in (Row.RESERVE, Row.DEDUCT)),
            ({"order_id": "fit-order"}, lambda event: event.change.order_id == "fit-order" and event.change.op != Row.TRANSFER_OUT),
            ({"skus": ["other"], "ops": [Row.DEDUCT]}, lambda event: event.sku == "other" and event.change.op == Row.DEDUCT),
        ):
            with self.subTest(request):
                seen = []
                for event in watch(self.node, position=begin, **request):
                    if event.HasField("change"):
                        seen.append(event)
                    elif int(event.position.split(".")[1]) > end:  # it has come by all of them
                        break
                self.assertEqual([place(event) for event in seen], [place(event) for event in every if fits(event)])

    def test_low_stock_once(self):
        ledger = self.node.stubs.ledger
        stream = watch(self.node, skus=["low"], ops=[Row.LOW_STOCK, Row.RECOVERED])
        next(stream)
        ledger.SetStock(set_stock("low", 10))
        ledger.SetPolicy(set_policy("low", "low-policy", low_stock_threshold=3, safety_stock=2))
        for number in range(7):
            ledger.Reserve(reserve(f"low-{number}", ("low", 1)))
        ledger.Release(release("low-0"))
        ledger.Release(release("low-1"))
        ledger.Release(release("low-2"))
        (low, recovered), _ = take(stream, 2)
        told = [(event.change.op, event.change.order_id, event.change.reserved_after, event.change.low_stock_threshold, event.change.safety_stock) for event in (low, recovered)]
        self.assertEqual(told, [(Row.LOW_STOCK, "low-4", 5, 3, 2), (Row.RECOVERED, "low-2", 4, 3, 2)])

    def test_units_that_are_missing(self):
        ledger = self.node.stubs.ledger
        stream = watch(self.node, skus=["owed"], ops=[Row.OVERCOMMITTED, Row.MADE_GOOD])
        next(stream)
        ledger.SetStock(set_stock("owed", 10))
        ledger.Reserve(reserve("owed-1", ("owed", 6)))
        for on_hand in (6, 4, 3):
            ledger.SetStock(set_stock("owed", on_hand, force=True))
        ledger.Release(release("owed-1"))
        events, _ = take(stream, 2)
        told = [(event.change.op, event.change.order_id, event.change.overcommitted) for event in events]
        self.assertEqual(told, [(Row.OVERCOMMITTED, "", 2), (Row.MADE_GOOD, "owed-1", 0)])

    def test_orders_that_lack_stock(self):
        """Told once for each request, if the settings say so, on every node."""
        ledger = self.node.stubs.ledger
        begin = next(watch(self.node)).position
        ledger.SetStock(set_stock("lack", 5))

        def ask(order, units, request_id, **fields):
            return ledger.Reserve(reserve(order, ("lack", units), request_id=request_id, **fields))

        def tell(whether):
            ledger.ChangeSettings(ledger_pb2.ChangeSettingsRequest(reserve_failed_events=whether, request_id=f"lack-{whether}"))

        ask("lack-untold", 9, "lack-0")
        tell(True)
        try:
            for resent in (False, True):
                self.assertEqual(ask("lack-1", 6, "lack-1", resent=resent).replayed, resent)
            ledger.DeductNow(ledger_pb2.DeductNowRequest(order_id="lack-2", lines=[ledger_pb2.Line(sku="lack", quantity=7)], request_id="lack-2"))
            ask("lack-3", 3, "lack-3")
        finally:
            tell(False)
        ask("lack-untold", 9, "lack-4")
        ledger.SetStock(set_stock("lack", 20))
        for node in self.cluster.nodes:
            events, _ = take(watch(node, position=begin, skus=["lack"]), 5)
            told = [(event.change.op, event.change.order_id, event.change.requested, event.change.available) for event in events]
            self.assertEqual(told, [(Row.SET, "", 0, 0), (Row.RESERVE_FAILED, "lack-1", 6, 5), (Row.RESERVE_FAILED, "lack-2", 7, 5),
                                    (Row.RESERVE, "lack-3", 0, 0), (Row.SET, "", 0, 0)])  # fmt: skip

    def test_holds_that_end_soon(self):
        ledger = self.node.stubs.ledger
        ledger.SetStock(set_stock("soon", 10))
        ledger.Reserve(reserve("soon-far", ("soon", 1), ttl=duration(7200)))
        ledger.Reserve(reserve("soon-1", ("soon", 1), ttl=duration(1000)))
        request = {"skus": ["soon"], "ops": [Row.EXPIRING], "expiring_ahead": duration(3600)}
        (first,), position = take(watch(self.node, **request), 1)
        self.assertEqual((first.expiring.order_id, len(first.expiring.lines)), ("soon-1", 0))
        ledger.Reserve(reserve("soon-2", ("soon", 1), ttl=duration(2000)))
        for node in self.cluster.nodes:  # who has been told of the first is told of the second
            (second,), _ = take(watch(node, position=position, **request), 1)
            self.assertEqual(second.expiring.order_id, "soon-2")
        # Prolonged, it is told again.
        ledger.Extend(ledger_pb2.ExtendRequest(order_id="soon-1", ttl=duration(3000), request_id="soon-extend"))
        (again,), _ = take(watch(self.node, position=second.position, **request), 1)
        self.assertEqual(again.expiring.order_id, "soon-1")

    def test_a_position_names_no_hold_outside_the_filter(self):
        ledger = self.node.stubs.ledger
        for sku, ttl in (("shown", 100), ("unseen", 200)):
            ledger.SetStock(set_stock(sku, 10))
            ledger.Reserve(reserve(f"{sku}-order", (sku, 1), ttl=duration(ttl)))
        stream = watch(self.node, skus=["shown"], ops=[Row.EXPIRING, Row.SET], expiring_ahead=duration(3600))
        self.addCleanup(stream.cancel)
        next(event for event in stream if event.HasField("expiring"))
        ledger.SetStock(set_stock("shown", 11))
        later = next(event for event in stream if event.HasField("change"))
        self.assertIn(b"shown-order".hex(), later.position)

    def test_a_reader_that_is_slow(self):
        """It holds up nobody, and is given up."""
        ledger = self.node.stubs.ledger
        begin = next(watch(self.node)).position
        channel = grpc.insecure_channel(self.node.client_address, options=[*CHANNEL_OPTIONS, ("grpc.http2.bdp_probe", 0)])
        self.addCleanup(channel.close)
        slow = ledger_pb2_grpc.LedgerStub(channel).Watch(ledger_pb2.WatchRequest(position=begin))
        long = "x" * 250
        for number in range(1500):
            ledger.SetStock(set_stock("slow", number, reason=long, remark=long, actor=long))
        events, _ = take(watch(self.node, position=begin), 1500)
        self.assertEqual(len(events), 1500)
        time.sleep(33)
        with self.assertRaises(grpc.RpcError) as caught:
            for event in slow:
                last = event
        self.assertEqual(caught.exception.code(), grpc.StatusCode.RESOURCE_EXHAUSTED)
        rest, _ = take(watch(self.node, position=last.position), 1500 - 1 - next(i for i, event in enumerate(events) if place(event) == place(last)))
        self.assertEqual(place(rest[-1]), place(events[-1]))

    def test_the_verb(self):
        ledger = self.node.stubs.ledger
        begin = next(watch(self.node)).position
        ledger.SetStock(set_stock("verb", 5))
        ledger.SetStock(set_stock("verb", 7))
        run = holdfast("watch", "verb", "--from", begin, "--exit-after", 2, "-o", "json", endpoints=self.cluster.endpoints)
        self.assertEqual(run.returncode, 0, run.stderr)
        lines = [line for line in map(json.loads, run.stdout.splitlines()) if "change" in line]
        self.assertEqual([(line["sku"], line["change"]["on_hand_after"]) for line in lines], [("verb", 5), ("verb", 7)])
        self.assertIn(f"--from {lines[-1]['position']}", run.stderr)
        run = holdfast("watch", "--from", lines[0]["position"], "--op", "set", "--exit-after", 1, endpoints=self.cluster.endpoints)
        self.assertEqual((run.returncode, run.stdout.splitlines()[1].split()[2:6]), (0, ["SET", "verb", "1", "+2"]), run)
        run = holdfast("watch", "--from", "0" * 16 + ".5.0", endpoints=self.cluster.endpoints)
        self.assertEqual(run.returncode, 1)
        self.assertIn("Resume from the oldest", run.stderr)
        # Until somebody has seen enough.
        follower = spawn([harness.HOLDFAST, "watch", "--endpoints", self.cluster.endpoints], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        number = itertools.count(100)
        shown = threading.Thread(target=lambda: follower.stdout.readline() + follower.stdout.readline())
        shown.start()
        wait_until(lambda: ledger.SetStock(set_stock("verb", next(number))) and not shown.is_alive(), "nothing is shown", pause=0.1)
        follower.send_signal(signal.SIGINT)
        self.assertIn("--from", follower.communicate(timeout=seconds(10))[1])
        self.assertEqual(follower.returncode, 0)


class Nodes(harness.TestCase):
    def test_a_node_alone_sends_its_readers_away(self):
        cluster = self.open_cluster(3)
        last = cluster.followers()[0]
        stream = watch(last)
        next(stream)
        for node in cluster.nodes:
            if node is not last:
                node.kill()
        with self.assertRaises(grpc.RpcError) as caught:
            for _ in stream:
                pass
        self.assertEqual(caught.exception.code(), grpc.StatusCode.UNAVAILABLE)
        self.assertIn("resume on another node", caught.exception.details())
        for node in cluster.nodes:
            if node is not last:
                node.start()
        cluster.wait_ready()

    def test_another_cluster_out_of_its_state(self):
        """It may lack changes: nobody may go on as if nothing had happened."""
        cluster = self.open_cluster(1)
        (node,) = cluster.nodes
        for number in range(5):
            node.stubs.ledger.SetStock(set_stock("sku", number))
        before, position = take(watch(node, from_oldest=True), 5)
        cluster_id = node.status().cluster_id
        self.assertEqual(node.terminate(), 0)
        target = node.data.with_name("recovered")
        made = subprocess.run(
            [harness.HOLDFASTD, "--data", node.data, "--force-new-cluster", target, "--confirm-data-loss", cluster_id],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=seconds(30), check=False,
        )  # fmt: skip
        self.assertEqual(made.returncode, 0, made.stderr)
        node.data, node.told = target, []
        node.start()
        cluster.wait_ready()
        with self.assertRaises(grpc.RpcError) as caught:
            next(watch(node, position=position))
        self.assertEqual(caught.exception.code(), grpc.StatusCode.OUT_OF_RANGE)
        self.assertIn(f"belongs to cluster {cluster_id}", caught.exception.details())
        after, _ = take(watch(node, from_oldest=True), 5)
        self.assertEqual([event.change for event in after], [event.change for event in before])


if __name__ == "__main__":
    harness.main()
