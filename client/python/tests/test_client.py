"""The rules of attempts are held against nodes that misbehave by tests/clients, for all languages alike. Here is what Python adds to them."""

import asyncio
import concurrent.futures
import itertools
import os
import queue
import socket
import subprocess
import sys
import threading
import unittest
import unittest.mock

import grpc
from holdfast.v1 import ledger_pb2 as pb

import holdfast
from holdfast import _places

PATIENCE = 60  # seconds: for what hangs


class Node(unittest.TestCase):
    """One node. It loses the answer to each AdjustStock. A watch gets one event, and then nothing."""

    def setUp(self):
        self.callers = []
        self.ended_watches = queue.SimpleQueue()
        methods = {
            "AdjustStock": grpc.unary_unary_rpc_method_handler(self.adjust_stock),
            "Watch": grpc.unary_stream_rpc_method_handler(self.watch, pb.WatchRequest.FromString, pb.WatchEvent.SerializeToString),
        }
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(8), [grpc.method_handlers_generic_handler("holdfast.v1.Ledger", methods)])
        self.address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
        server.start()
        self.addCleanup(server.stop, None)

    def adjust_stock(self, _, context):
        self.callers.append(dict(context.invocation_metadata()).get("authorization"))
        context.abort(grpc.StatusCode.UNKNOWN, "the answer is lost")

    def watch(self, request, context):
        ended = threading.Event()
        context.add_callback(ended.set)
        try:
            yield pb.WatchEvent(position=request.position + "x")
            ended.wait()
        finally:
            self.ended_watches.put(request.position)

    def client(self, **options):
        client = holdfast.Client(self.address, timeout=PATIENCE, **options)
        self.addCleanup(client.close)
        return client

    def with_asyncio(self, work, **options):
        async def main():
            async with holdfast.AsyncClient(self.address, timeout=PATIENCE, **options) as client:
                return await work(client)

        return asyncio.run(main())


class Tokens(Node):
    def once(self):
        tokens = ["secret"]
        return tokens.pop

    def test_one_that_is_not_to_be_had(self):
        for options in ({"token_file": "/no/such/file"}, {"token": lambda: "two words"}, {"token": lambda: ""}):
            with self.assertRaises(holdfast.Denied) as raised:
                self.client(**options).adjust_stock(sku="A", change=1)
            self.assertNotIn("two words", str(raised.exception))
        self.assertEqual(self.callers, [])

    def test_a_doubt_stays(self):
        with self.assertRaises(holdfast.OutcomeUnknown) as raised:
            self.client(token=self.once()).adjust_stock(sku="A", change=1)
        self.assertTrue(raised.exception.request.request_id)
        with self.assertRaises(holdfast.OutcomeUnknown):
            self.with_asyncio(lambda client: client.adjust_stock(sku="A", change=1), token=self.once())
        self.assertEqual(self.callers, 2 * ["Bearer secret"])


class Mistakes(Node):
    def refused(self, words, method, **fields):
        with self.assertRaisesRegex(holdfast.Invalid, words):
            getattr(self.client(), method)(**fields)

    def test_what_would_destroy_something(self):
        for kind, fields, words in (
            ("set_stock", {"sku": "A"}, "on_hand is required"),
            ("release", {"order_id": "o", "lines": []}, "lines is empty"),
            ("submit_count", {"count_id": "c", "lines": [{"sku": "A", "quantity": None}]}, "requires a quantity"),
        ):
            self.refused(words, kind, **fields)
            self.refused(words, "execute", commands=[{kind: fields}])
        self.refused("lines is empty", "execute", commands=[{"deduct": {"order_id": "o", "lines": iter([])}}])

    def test_a_blank_or_a_bool_is_no_quantity(self):
        for value in ("", " ", False, True):
            lots = [{"sku": "A", "lot": "L1", "quantity": value}]
            for kind, fields in (
                ("set_stock", {"sku": "A", "on_hand": value}),
                ("set_stock", {"sku": "A", "on_hand": 1, "lots": lots}),
                ("set_stock", {"sku": "A", "on_hand": 1, "damaged": value}),
                ("set_stock", {"sku": "A", "on_hand": 1, "inspection": value}),
                ("put_quota", {"sku": "A", "channel": "app", "quantity": value}),
                ("submit_count", {"count_id": "c", "lines": [{"sku": "A", "quantity": value}]}),
                ("submit_count", {"count_id": "c", "lines": [{"sku": "A", "quantity": 1}], "lots": lots}),
            ):
                # The newest protobuf rejects a bool too, but then the message differs.
                words = f"must be an int, not {value}" if isinstance(value, bool) else "must be an int"
                self.refused(words, kind, **fields)
                self.refused(words, "execute", commands=[{kind: fields}])

    def test_a_second_event_loop_is_refused_before_anything_is_sent(self):
        client = holdfast.AsyncClient(self.address, timeout=PATIENCE)

        async def watch():
            async with client.watch() as events:
                return (await events.__anext__()).position

        def in_other_loops():
            for call in (watch(), client.adjust_stock(sku="A", change=1), client.execute(commands=[])):
                self.assertRaisesRegex(holdfast.Invalid, "another event loop", asyncio.run, call)

        async def in_first_loop():
            self.assertEqual(await watch(), "x")
            await asyncio.to_thread(in_other_loops)
            self.assertEqual(await watch(), "x")

        asyncio.run(in_first_loop())
        in_other_loops()
        self.assertEqual(self.callers, [])
        asyncio.run(client.close())
        self.assertRaises(holdfast.Closed, asyncio.run, client.adjust_stock(sku="A", change=1))

    def test_addresses(self):
        holdfast.Client(f"{self.address}, {self.address}").close()
        for endpoints in ("", "host", "two words:1", "host:65536"):
            self.assertRaises(ValueError, holdfast.Client, endpoints)

    def test_what_is_no_field(self):
        self.refused("line", "release", order_id="o", line=[])
        self.refused("set_stock", "set_stock", sku=1, on_hand=1)

    def test_one_value_in_place_of_a_list(self):
        """A string would be read as a list of its letters."""
        self.refused("skus must be a list", "watch", skus="ABC")
        self.refused("skus must be a list", "sum_stock", skus={"A": 1})
        self.refused("submit_count", "submit_count", count_id="c", lines=5)
        self.refused("execute", "execute", commands=5)


class Watching(Node):
    def test_after_close(self):
        watch = self.client().watch()
        self.assertEqual(next(watch).position, "x")
        watch.close()
        self.assertEqual(next(watch).position, "xx")

    def test_after_a_wait_was_cancelled(self):
        async def work(client):
            async with client.watch() as watch:
                self.assertEqual((await watch.__anext__()).position, "x")
                with self.assertRaises(asyncio.TimeoutError):
                    await asyncio.wait_for(watch.__anext__(), 0.01)
                self.assertEqual((await watch.__anext__()).position, "xx")

        self.with_asyncio(work)

    def test_a_loop_that_is_left_ends_the_stream(self):
        for _ in self.client().watch():
            break
        self.ended_watches.get(timeout=PATIENCE)

        async def work(client):
            async for _ in client.watch():
                break
            await asyncio.to_thread(self.ended_watches.get, timeout=PATIENCE)

        self.with_asyncio(work)


class Exiting(Node):
    PROGRAM = """
import sys, holdfast
ledger = holdfast.Client(sys.argv[1])
watch = ledger.watch()
print(next(watch).position)
"""
    # grpc's reader holds the call's lock only for moments. This thread is frozen with it in every run.
    HOLD_THE_LOCK = """
import threading
thread = threading.Thread(target=watch._stream._call._state.condition.acquire)
thread.start()
thread.join()
"""

    def assert_exits_quietly(self, program):
        done = subprocess.run([sys.executable, "-c", program, self.address], capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual((done.returncode, done.stdout, done.stderr), (0, "x\n", ""))

    def test_with_an_open_watch(self):
        self.assert_exits_quietly(self.PROGRAM)

    def test_while_another_thread_holds_the_lock_of_the_call(self):
        self.assert_exits_quietly(self.PROGRAM + self.HOLD_THE_LOCK)


class Unsent(unittest.TestCase):
    """Only grpc's message shows that an attempt was not sent, so these cases provoke the real messages."""

    def assert_leaves_no_doubt(self, address):
        """The second attempt has no token, which ends the call. After a doubt, the error would be OutcomeUnknown."""
        with holdfast.Client(address, timeout=PATIENCE, token=["secret"].pop) as client:
            self.assertRaises(holdfast.Denied, client.adjust_stock, sku="A", change=1)

    def test_a_name_that_does_not_resolve(self):
        self.assert_leaves_no_doubt(f"{'x' * 64}.invalid:7070")  # the label is too long, so no name server is asked

    def test_a_refused_connection(self):
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            self.assert_leaves_no_doubt(f"127.0.0.1:{unused.getsockname()[1]}")


class Failover(unittest.TestCase):
    def test_a_failed_node_is_left_although_the_thread_stalls(self):
        places = _places.Places("a:1,b:1")
        first, _ = places.choose(any_node=False)
        with unittest.mock.patch.object(_places, "time") as clock:
            clock.monotonic.side_effect = itertools.count(1000)  # a second passes between any two readings
            places.failed(first, began=0)
            self.assertIsNot(places.choose(any_node=False)[0], first)


if __name__ == "__main__":
    if os.environ.get("WITH_OPENTELEMETRY"):
        from opentelemetry.instrumentation.grpc import GrpcAioInstrumentorClient, GrpcInstrumentorClient

        GrpcInstrumentorClient().instrument()
        GrpcAioInstrumentorClient().instrument()
    unittest.main()
