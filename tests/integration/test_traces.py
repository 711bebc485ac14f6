#!/usr/bin/python3
"""Spans of calls, from the caller's traceparent to a collector's hands: which there are, what they say, and that they are never in the way."""

import concurrent.futures
import http.client
import json
import os
import re
import signal
import urllib.request

import harness  # first: it finds grpcio and the stubs
import grpc
from holdfast.v1 import ledger_pb2

from cluster import get_stock, new_address, reserve, set_stock
from collector import Collector
from harness import WORK, seconds, wait_until

LEDGER = "holdfast.v1.Ledger/"
COMMAND = ("wait", "commit", "apply", "reply")


class Caller:
    """A span of a program that calls us."""

    count = 0

    def __init__(self, sampled=True):
        Caller.count += 1
        self.trace = f"{Caller.count:032x}"
        self.span = f"{Caller.count + 255:016x}"
        self.parent = f"00-{self.trace}-{self.span}-0{int(sampled)}"
        self.metadata = (("traceparent", self.parent),)


class Traces(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.collector = Collector(new_address())
        cls.collector.start()
        cls.addClassCleanup(cls.collector.stop)
        cls.cluster = cls.open_class_cluster(3, flags=("--trace-to", cls.collector.address, "--trace-sample", "0", "--log-level", "debug"))
        cls.leader, cls.follower = cls.cluster.leader(), cls.cluster.followers()[0]

    def setUp(self):
        self.sku = self.id().split(".")[-1]
        self.leader.stubs.ledger.SetStock(set_stock(self.sku, 10))

    def below(self, spans, parent, names):
        """Each of them lies in the parent, in time too."""
        for name in names:
            span = spans[name]
            self.assertEqual(span.parent, parent.id, name)
            self.assertLessEqual(parent.began, span.began)
            self.assertLessEqual(span.began, span.ended)
            self.assertLessEqual(span.ended, parent.ended)

    def test_a_command(self):
        caller = Caller()
        request = reserve("o-1", (self.sku, 3))
        request.channel, request.metadata = "app", '{"ad": 7}'
        self.leader.stubs.ledger.Reserve(request, metadata=caller.metadata)
        spans = self.collector.trace(caller.trace, LEDGER + "Reserve", *COMMAND)
        call = spans[LEDGER + "Reserve"]
        self.assertEqual((call.parent, call.kind, call.failure), (caller.span, "SERVER", None))
        self.assertEqual(call.resource["service.name"], "holdfastd")
        self.assertEqual(call.resource["service.instance.id"], str(self.leader.id))
        self.below(spans, call, COMMAND)
        expected = {
            "rpc.grpc.status_code": 0,
            "inventory.operation": "reserve",
            "inventory.product_id": self.sku,
            "inventory.quantity": 3,
            "order.id": "o-1",
            "holdfast.channel": "app",
            "holdfast.metadata": '{"ad": 7}',
            "holdfast.verdict": "OK",
        }
        self.assertEqual(expected, {name: call.attributes[name] for name in expected})
        self.assertEqual(spans["apply"].attributes, {"db.system": "holdfast", "db.statement": f"reserve o-1 {self.sku}=3", "db.rows_affected": 1})
        # The history names the trace, and so does the log.
        history = self.leader.stubs.ledger.ListHistory(ledger_pb2.ListHistoryRequest(sku=self.sku))
        self.assertIn(caller.trace, [row.trace_id for row in history.rows])
        wait_until(lambda: caller.trace in [line.get("trace_id") for line in self.leader.log_events("call")], "no line in the log")

    def test_a_refusal(self):
        caller = Caller()
        self.leader.stubs.ledger.Reserve(reserve("o-2", (self.sku, 99)), metadata=caller.metadata)
        call = self.collector.trace(caller.trace, LEDGER + "Reserve")[LEDGER + "Reserve"]
        self.assertEqual((call.attributes["holdfast.verdict"], call.attributes["inventory.available"]), ("INSUFFICIENT_STOCK", 10))
        caller = Caller()
        with self.assertRaises(grpc.RpcError):
            self.leader.stubs.ledger.Reserve(ledger_pb2.ReserveRequest(), metadata=caller.metadata)
        self.assertEqual(self.collector.trace(caller.trace, LEDGER + "Reserve")[LEDGER + "Reserve"].failure, "INVALID_ARGUMENT")

    def test_stocks_are_told(self):
        caller = Caller()
        self.leader.stubs.ledger.SetStock(set_stock(self.sku, 7, "again"), metadata=caller.metadata)
        call = self.collector.trace(caller.trace, LEDGER + "SetStock")[LEDGER + "SetStock"]
        self.assertEqual((call.attributes["inventory.available"], call.attributes["inventory.reserved"]), (7, 0))

    def test_a_forwarded_call(self):
        """The leader's span is below the follower's, which is below the caller's."""
        caller = Caller()
        self.follower.stubs.ledger.Reserve(reserve("o-3", (self.sku, 1)), metadata=caller.metadata)
        self.collector.trace(caller.trace, "forward", "commit")
        wait_until(lambda: len(self.spans_of(caller, "Reserve")) == 2, "not both nodes' spans")
        first, second = sorted(self.spans_of(caller, "Reserve"), key=lambda span: span.parent != caller.span)
        (forward,) = [span for span in self.collector.spans if span.trace == caller.trace and span.name == "forward"]
        self.assertEqual((first.parent, forward.parent, second.parent), (caller.span, first.id, forward.id))
        self.assertEqual(forward.kind, "CLIENT")
        self.assertEqual([span.resource["service.instance.id"] for span in (first, second)], [str(self.follower.id), str(self.leader.id)])

    def spans_of(self, caller, method):
        return [span for span in list(self.collector.spans) if span.trace == caller.trace and span.name == LEDGER + method]

    def test_a_read_by_http(self):
        caller = Caller()
        connection = http.client.HTTPConnection(self.leader.client_address, timeout=seconds(10))
        self.addCleanup(connection.close)
        connection.request("GET", f"/{LEDGER}GetStock?sku={self.sku}", headers={"traceparent": caller.parent})
        self.assertEqual(json.loads(connection.getresponse().read())["stock"]["sku"], self.sku)
        spans = self.collector.trace(caller.trace, LEDGER + "GetStock", "confirm", "read", "reply")
        call = spans[LEDGER + "GetStock"]
        self.assertEqual(call.parent, caller.span)
        self.below(spans, call, ("confirm", "read", "reply"))

    def test_commands_of_many_callers(self):
        """As libholdfast gathers them: each has its own trace, in its trace_id; what is not sampled has none."""
        callers = [Caller(), Caller(), Caller(sampled=False), Caller()]
        commands = [
            ledger_pb2.Command(reserve=reserve(f"many-{number}", (self.sku, 1), trace_id=caller.parent)) for number, caller in enumerate(callers)
        ]
        commands.insert(2, ledger_pb2.Command(reserve=reserve("many-plain", (self.sku, 1), trace_id="t-1")))
        self.leader.stubs.ledger.Execute(ledger_pb2.ExecuteRequest(commands=commands))
        for number, caller in enumerate(callers):
            if caller.parent.endswith("01"):
                spans = self.collector.trace(caller.trace, "reserve", *COMMAND)
                self.assertEqual(spans["reserve"].parent, caller.span)
                self.assertEqual(spans["reserve"].attributes["order.id"], f"many-{number}")
                self.assertEqual(spans["reserve"].attributes["holdfast.verdict"], "OK")
                self.below(spans, spans["reserve"], COMMAND)
        self.assertNotIn(callers[2].trace, {span.trace for span in self.collector.spans})

    def test_a_batch(self):
        caller = Caller()
        commands = [ledger_pb2.Command(reserve=reserve(f"batch-{number}", (self.sku, 1))) for number in range(2)]
        self.leader.stubs.ledger.Execute(ledger_pb2.ExecuteRequest(commands=commands, atomic=True, request_id="b"), metadata=caller.metadata)
        call = self.collector.trace(caller.trace, LEDGER + "Execute", "reserve")[LEDGER + "Execute"]
        self.assertEqual(call.attributes["holdfast.commands"], 2)
        parts = [span for span in self.collector.spans if span.trace == caller.trace and span.name == "reserve"]
        self.assertEqual({(span.parent, span.attributes["order.id"]) for span in parts}, {(call.id, "batch-0"), (call.id, "batch-1")})

    def test_what_is_not_sampled(self):
        """Neither a caller's own word against it, nor the share of 0, nor a header that is none."""
        before = len(self.collector.spans)
        self.leader.stubs.ledger.GetStock(get_stock(self.sku), metadata=Caller(sampled=False).metadata)
        self.leader.stubs.ledger.GetStock(get_stock(self.sku))
        self.leader.stubs.ledger.GetStock(get_stock(self.sku), metadata=(("traceparent", "00-0-0-01"),))
        last = Caller()
        self.leader.stubs.ledger.GetStock(get_stock(self.sku), metadata=last.metadata)
        self.collector.trace(last.trace, LEDGER + "GetStock")
        self.assertEqual({span.trace for span in self.collector.spans[before:]} - {last.trace}, set())


class Leader(grpc.GenericRpcHandler):
    """In the place of the leader: notes what followers tell it, and answers nothing."""

    def __init__(self, address):
        self.heard = []
        self.server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), handlers=(self,))
        assert self.server.add_insecure_port(address) != 0
        self.server.start()

    def service(self, handler_call_details):
        if not handler_call_details.method.startswith("/grpc.health."):  # nodes probe each other
            self.heard.append(dict(handler_call_details.invocation_metadata))
        return grpc.unary_unary_rpc_method_handler(lambda request, context: b"")


class HandedOn(harness.TestCase):
    def test_the_state_of_a_trace_goes_with_it(self):
        address = new_address()
        leader = Leader(address)
        self.addCleanup(lambda: leader.server.stop(None).wait())
        cluster = self.open_cluster(3, flags=("--advertise-client", address, "--trace-sample", "0"))
        ledger = cluster.followers()[0].stubs.ledger
        state = ("tracestate", "shop=t61rcWkgMzE,other=00f067")
        for parent in (Caller().parent, "nonsense"):
            ledger.SetStock(set_stock("sku", 1), metadata=(("traceparent", parent), state), timeout=seconds(10))
        self.assertEqual([metadata.get("tracestate") for metadata in leader.heard], [state[1], None])


class Collectors(harness.TestCase):
    """Those that come and go, while a node serves."""

    def setUp(self):
        self.file = WORK.new("conf") / "node.conf"
        self.collector = Collector(new_address())
        self.options(self.collector.address, 1)
        self.cluster = self.new_cluster(1, flags=("--config", self.file))

    def options(self, collector, share):
        self.file.write_text(f"trace-to = {collector}\ntrace-sample = {share}\n")

    def dropped(self):
        text = urllib.request.urlopen(f"http://{self.cluster.nodes[0].client_address}/metrics", timeout=seconds(10)).read().decode()
        return int(re.search(r"^holdfast_trace_spans_dropped_total (\d+)", text, re.MULTILINE)[1])

    def work(self, count):
        for number in range(count):
            self.cluster.nodes[0].stubs.ledger.SetStock(set_stock("sku", number))

    def test_one_that_is_gone_comes_back(self):
        self.cluster.start()
        self.work(10)
        wait_until(lambda: self.dropped() >= 50, "nothing was dropped")
        (told,) = self.cluster.nodes[0].log_events("traces")
        self.assertIn("dropping them", told["message"])
        self.collector.start()
        self.addCleanup(self.collector.stop)

        def arrives():
            self.work(1)
            return self.collector.spans

        wait_until(arrives, "no spans, though there is a collector")
        # The collector has them before the node has its answer.
        later = wait_until(lambda: self.cluster.nodes[0].log_events("traces")[1:], "the log does not tell of the collector")
        self.assertEqual([line["message"] for line in later], ["the collector is accepting spans again"])

    def test_one_that_does_not_answer_costs_spans_alone(self):
        self.collector.start()
        self.addCleanup(self.collector.stop)
        self.collector.hold.clear()
        # Large caches and AddressSanitizer's quarantine would grow with the load, too.
        sanitizer = os.environ.get("ASAN_OPTIONS", "") + ":quarantine_size_mb=8"
        self.cluster.nodes[0].environment = {"HOLDFAST_MEMORY": "256MiB", "ASAN_OPTIONS": sanitizer}
        self.cluster.start()
        before = self.cluster.nodes[0].resident_bytes()
        batch = [ledger_pb2.Command(set_stock=set_stock("s" * 200, number, f"r-{number}")) for number in range(1000)]
        for turn in range(20):
            for number, command in enumerate(batch):
                command.set_stock.request_id = f"{turn}-{number}"
            self.cluster.nodes[0].stubs.ledger.Execute(ledger_pb2.ExecuteRequest(commands=batch))
        self.assertGreater(self.dropped(), 0)
        room = 250 if harness.SANITIZED else 100  # AddressSanitizer pads and records every allocation
        self.assertLess(self.cluster.nodes[0].resident_bytes() - before, room << 20)

    def test_reload(self):
        """Off, and on again with another share, without a restart."""
        self.collector.start()
        self.addCleanup(self.collector.stop)
        self.cluster.start()
        self.work(1)
        wait_until(lambda: self.collector.spans, "no spans")
        node = self.cluster.nodes[0]
        self.file.write_text("")
        node.process.send_signal(signal.SIGHUP)
        (answer,) = wait_until(lambda: node.log_events("reload"), "no answer")
        self.assertIn(f"trace-to: {self.collector.address} -> none, trace-sample: 1 -> 0.01", answer["changed"])
        caller = Caller()
        node.stubs.ledger.SetStock(set_stock("sku", 1), metadata=caller.metadata)
        self.options(self.collector.address, 0.5)
        node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: len(node.log_events("reload")) == 2, "no answer")
        seen = len(self.collector.spans)
        self.work(200)
        last = Caller()
        node.stubs.ledger.SetStock(set_stock("sku", 1), metadata=last.metadata)
        self.collector.trace(last.trace, "reply")
        traces = {span.trace for span in self.collector.spans[seen:]} - {last.trace}
        self.assertNotIn(caller.trace, {span.trace for span in self.collector.spans})
        self.assertTrue(50 < len(traces) < 150, f"{len(traces)} of 200 calls at a share of a half")


if __name__ == "__main__":
    harness.main()
