"""A relay in front of a node, with which a test changes the ledger between a program's read and its command."""

import concurrent.futures
import unittest
from collections.abc import Callable, Iterator

import harness  # noqa: F401 - first: it finds grpcio

# isort: split
import grpc
from holdfast.v1 import ledger_pb2

from cluster import CHANNEL_OPTIONS, new_address


class ReadRelay(grpc.GenericRpcHandler):  # type: ignore[misc]
    """Passes calls on to a node, and records them."""

    def __init__(self, case: unittest.TestCase, node: str, read: str) -> None:
        self.address = new_address()
        self.calls: list[tuple[str, bytes]] = []  # the method and the encoded request
        self.after_read: list[Callable[[], object]] = []  # each runs once, before a reply of `read` is passed on
        # Two commands that share a log entry with the next Execute, one before it and one after it.
        self.around_execute: list[ledger_pb2.Command] = []
        self._read = read
        self._channel = case.enterContext(grpc.insecure_channel(node, options=CHANNEL_OPTIONS))
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(32), [self])
        server.add_insecure_port(self.address)
        server.start()
        case.addCleanup(server.stop, 0)

    def _execute_between(self, path: str, request: bytes) -> bytes:
        (before, after), self.around_execute = self.around_execute, []
        batch = ledger_pb2.ExecuteRequest(
            commands=[before, *ledger_pb2.ExecuteRequest.FromString(request).commands, after]
        )
        results = ledger_pb2.ExecuteResponse.FromString(
            self._channel.unary_unary(path)(batch.SerializeToString())
        ).results
        return bytes(ledger_pb2.ExecuteResponse(results=results[1:-1]).SerializeToString())

    def service(self, details: grpc.HandlerCallDetails) -> grpc.RpcMethodHandler:
        method = details.method.rsplit("/", 1)[-1]

        def relay(request: bytes, context: grpc.ServicerContext) -> Iterator[bytes]:
            self.calls.append((method, request))
            if method == "Execute" and self.around_execute:
                yield self._execute_between(details.method, request)
                return
            replies = self._channel.unary_stream(details.method)(request)
            context.add_callback(replies.cancel)
            try:
                for reply in replies:
                    if method == self._read and self.after_read:
                        self.after_read.pop()()
                    yield reply
            except grpc.RpcError as error:
                context.abort(error.code(), error.details())

        return grpc.unary_stream_rpc_method_handler(relay)
