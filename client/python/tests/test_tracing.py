"""Interceptors, and the propagation of OpenTelemetry's context to a node. Run with pytest."""

import asyncio
import concurrent.futures
from collections.abc import Iterator
from typing import Any

import grpc
import pytest
from holdfast.v1 import ledger_pb2 as pb
from opentelemetry.instrumentation.grpc import GrpcAioInstrumentorClient, GrpcInstrumentorClient, aio_client_interceptors
from opentelemetry.propagate import inject
from opentelemetry.sdk.trace import TracerProvider

import holdfast

PATIENCE = 60  # seconds: for what hangs
PROVIDER = TracerProvider()
TRACER = PROVIDER.get_tracer("shop")


class FlakyNode:
    """Loses the reply to the first attempt of a command, and records the trace id of every call."""

    def __init__(self) -> None:
        self.trace_ids: list[str] = []
        self.resent: list[bool] = []
        methods = {
            "Deduct": grpc.unary_unary_rpc_method_handler(self.deduct, pb.DeductRequest.FromString, pb.CommandResult.SerializeToString),
            "Watch": grpc.unary_stream_rpc_method_handler(self.watch, pb.WatchRequest.FromString, pb.WatchEvent.SerializeToString),
        }
        self.server = grpc.server(concurrent.futures.ThreadPoolExecutor(4), [grpc.method_handlers_generic_handler("holdfast.v1.Ledger", methods)])
        self.address = f"127.0.0.1:{self.server.add_insecure_port('127.0.0.1:0')}"

    def record(self, context: Any) -> None:
        self.trace_ids.append(dict(context.invocation_metadata()).get("traceparent", "-").split("-")[1])

    def deduct(self, request: pb.DeductRequest, context: Any) -> pb.CommandResult:
        self.record(context)
        self.resent.append(request.resent)
        if len(self.resent) == 1:
            context.abort(grpc.StatusCode.UNKNOWN, "the reply is lost")
        return pb.CommandResult(verdict=pb.OK)

    def watch(self, _: pb.WatchRequest, context: Any) -> Iterator[pb.WatchEvent]:
        self.record(context)
        yield pb.WatchEvent(position="1")

    def assert_traced(self, span: Any) -> None:
        """Both attempts and the watch belong to the span's trace."""
        assert self.resent == [False, True]
        assert self.trace_ids == [f"{span.get_span_context().trace_id:032x}"] * 3


@pytest.fixture
def node() -> Iterator[FlakyNode]:
    flaky = FlakyNode()
    flaky.server.start()
    yield flaky
    flaky.server.stop(None)


def call_with_threads(node: FlakyNode, **options: Any) -> None:
    with holdfast.Client(node.address, timeout=PATIENCE, **options) as client, TRACER.start_as_current_span("checkout") as span:
        assert client.deduct_all(order_id="order").ok
        with client.watch() as watch:
            assert next(watch).position == "1"
    node.assert_traced(span)


def call_with_asyncio(node: FlakyNode, **options: Any) -> None:
    async def main() -> None:
        async with holdfast.AsyncClient(node.address, timeout=PATIENCE, **options) as client:
            with TRACER.start_as_current_span("checkout") as span:
                assert (await client.deduct_all(order_id="order")).ok
                async with client.watch() as watch:
                    assert (await watch.__anext__()).position == "1"
        node.assert_traced(span)

    asyncio.run(main())


@pytest.mark.parametrize(("instrumentor", "call"), [(GrpcInstrumentorClient, call_with_threads), (GrpcAioInstrumentorClient, call_with_asyncio)])
def test_automatic_instrumentation(node: FlakyNode, instrumentor: Any, call: Any) -> None:
    instrumentor().instrument(tracer_provider=PROVIDER)
    try:
        call(node)
    finally:
        instrumentor().uninstrument()


def test_interceptors_with_asyncio(node: FlakyNode) -> None:
    call_with_asyncio(node, interceptors=aio_client_interceptors(PROVIDER))


class Propagator(grpc.UnaryUnaryClientInterceptor, grpc.UnaryStreamClientInterceptor):
    def intercept_unary_unary(self, continuation: Any, details: Any, request: Any) -> Any:
        headers: dict[str, str] = {}
        inject(headers)
        return continuation(details._replace(metadata=[*details.metadata, *headers.items()]), request)

    intercept_unary_stream = intercept_unary_unary


def test_interceptors_with_threads(node: FlakyNode) -> None:
    call_with_threads(node, interceptors=[Propagator()])
