"""The client for asyncio: takes the steps of _rules.py with grpc.aio."""

import asyncio
import contextlib
import threading
import time
from collections.abc import AsyncIterator, Iterable
from typing import Any

import grpc
import grpc.aio

from holdfast import _errors as errors
from holdfast import _probe
from holdfast._calls import AsyncCalls
from holdfast._channel import CLOSED, OPTIONS, Caller, Tls, Token, read_answer, read_bytes, read_event, read_failure
from holdfast._methods import Method
from holdfast._pages import Pages
from holdfast._places import Places, Probe, guard
from holdfast._rules import DEFAULT_TIMEOUT, SILENCE, Attempt, Call, End, Following, Pause
from holdfast.v1 import ledger_pb2 as pb


class AsyncClient(AsyncCalls):
    """An asyncio client, shared by the tasks of one event loop. Takes the same arguments as Client, with interceptors of grpc.aio.

    The client belongs to the loop of its first call. In any other loop, a call raises Invalid and sends nothing.

    Cancelling a task ends its call immediately. Cancelled.of(error) reports whether it may have been executed.
    """

    def __init__(
        self,
        endpoints: str | Iterable[str] = "127.0.0.1:7070",
        *,
        timeout: float = DEFAULT_TIMEOUT,
        token: Token = None,
        token_file: str | None = None,
        tls: Tls | None = None,
        leader_hints: bool = True,
        interceptors: Iterable[Any] = (),
    ) -> None:
        self._places = Places(endpoints, self._start_probe if leader_hints else None)
        self._timeout = timeout
        self._interceptors = list(interceptors)
        self._caller = Caller(token, token_file)
        self._credentials = None if tls is None else tls.credentials()
        self._channels: dict[str, Any] = {}
        self._waits: set[Any] = set()  # attempts and pauses under way: what `close` ends
        self._is_closed = False
        self._loop: asyncio.AbstractEventLoop | None = None
        self._loop_lock = threading.Lock()

    async def close(self) -> None:
        """Closes the client. Calls in flight raise Closed."""
        self._is_closed = True
        for wait in list(self._waits):
            wait.cancel()
        for channel in self._channels.values():
            await channel.close()

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _check_loop(self) -> None:
        """A channel of grpc.aio that is used in a second loop may send a request, but cannot return its reply."""
        loop = asyncio.get_running_loop()
        with self._loop_lock:
            if self._loop is None:
                self._loop = loop
        if self._loop is not loop and not self._is_closed:
            raise errors.Invalid(
                "this AsyncClient belongs to another event loop, so nothing was sent. Create an AsyncClient in each loop, or use holdfast.Client."
            )

    def _channel(self, address: str) -> Any:
        if address not in self._channels:
            if self._credentials is None:
                self._channels[address] = grpc.aio.insecure_channel(address, OPTIONS, interceptors=self._interceptors)
            else:
                self._channels[address] = grpc.aio.secure_channel(address, self._credentials, OPTIONS, interceptors=self._interceptors)
        return self._channels[address]

    def _begin(self, method: Method, request: Any, timeout: float | None) -> Any:
        if method.is_stream:
            return AsyncWatch(self, method, request, timeout)
        return self._call(Call(self._places, method, request, self._timeout if timeout is None else timeout), method)

    async def _iterate(self, method: Method, request: Any, page_timeout: float | None) -> AsyncIterator[Any]:
        pages = Pages(method, request)
        while pages.request is not None:
            for item in pages.take(await self._begin(method, pages.request, page_timeout)):
                yield item

    async def _call(self, call: Call, method: Method) -> Any:
        self._check_loop()
        steps = call.steps()
        end = None
        while True:
            try:
                step = steps.send(end)
            except StopIteration as answered:
                return answered.value
            if self._is_closed:
                raise errors.Closed(CLOSED, call.doubtful())
            try:
                end = await (self._attempt(method, step) if isinstance(step, Attempt) else self._pause(step))
            except errors.Denied as error:
                raise call.without_token(error) from error.__cause__
            except asyncio.CancelledError as error:
                request = call.doubtful(isinstance(step, Attempt))
                if self._is_closed:
                    raise errors.Closed(CLOSED, request) from None
                # Of just this class: asyncio's timeouts and groups know no other.
                raise error from errors.Cancelled("the task was cancelled before a reply arrived", request)

    async def _wait(self, wait: Any) -> Any:
        self._waits.add(wait)
        try:
            return await wait
        finally:
            self._waits.discard(wait)

    async def _pause(self, step: Pause) -> None:
        await self._wait(asyncio.ensure_future(asyncio.sleep(step.seconds)))

    async def _attempt(self, method: Method, step: Attempt) -> End:
        send = self._channel(step.place.address).unary_unary(method.path)
        call = send(step.request.SerializeToString(), timeout=step.seconds, metadata=self._caller.metadata() + step.guard)
        try:
            return read_answer(method, await self._wait(call), await call.initial_metadata())
        except grpc.aio.AioRpcError as error:
            return read_failure(error)

    def _start_probe(self, probe: Probe) -> None:
        def ended(task: Any) -> None:
            self._waits.discard(task)
            self._places.end_probe(probe)

        task = asyncio.ensure_future(self._run_probe(probe))
        self._waits.add(task)
        task.add_done_callback(ended)

    async def _run_probe(self, probe: Probe) -> None:
        if not self._is_closed:
            probe.is_verified = _probe.verifies(probe, await self._check_health(probe))

    async def _check_health(self, probe: Probe) -> End:
        check = self._channel(probe.target.address).unary_unary(_probe.HEALTH)
        call = check(b"", timeout=_probe.TIMEOUT, metadata=guard(probe.identity, probe.retired))
        try:
            return read_bytes(await call, await call.initial_metadata())
        except grpc.aio.AioRpcError as error:
            return read_failure(error)


class AsyncWatch:
    """Like Watch, for use with `async for`."""

    def __init__(self, client: AsyncClient, method: Method, request: Any, timeout: float | None) -> None:
        self._stream: Any = None
        self._reading: Any = None  # its next event, which may take longer than who asks for it waits
        self._client = client
        self._method = method
        self._timeout = timeout
        self._following = Following(client._places, method, request)
        self._steps = self._following.steps()
        self._end: End | None = None
        self._silence = 0.0

    def __aiter__(self) -> AsyncWatch:
        return self

    async def __anext__(self) -> pb.WatchEvent:
        self._client._check_loop()
        until = float("inf") if self._timeout is None else time.monotonic() + self._timeout
        while True:
            if self._client._is_closed:
                self.close()
                raise errors.Closed(CLOSED)
            left = until - time.monotonic()
            if left <= 0:
                raise errors.Unreachable(f"no event within {self._timeout} s ({self._following.last_failure})")
            try:
                if self._stream is None:
                    await self._go_on(left)
                    continue
                item = await self._next_item(left)
            except asyncio.CancelledError:
                self.close()
                if self._client._is_closed:
                    continue
                raise
            if isinstance(item, End):
                self.close()
                self._end = item
            elif item is not None:
                self._following.heard(item)
                event: pb.WatchEvent = item
                return event

    async def _go_on(self, left: float) -> None:
        try:
            step = self._steps.send(self._end)
        except StopIteration:  # a node has refused the watch, which is over
            raise StopAsyncIteration from None
        self._end = None
        if isinstance(step, Pause):
            await self._client._pause(Pause(min(step.seconds, left)))
            return
        send = self._client._channel(step.place.address).unary_stream(self._method.path)
        self._stream = send(step.request.SerializeToString(), metadata=self._client._caller.metadata() + step.guard)
        self._client._waits.add(self._stream)

    async def _next_item(self, left: float) -> Any:
        """An event, the End of the node's stream, or None: there is nothing yet, and the read goes on."""
        if self._reading is None:
            self._reading = asyncio.ensure_future(self._stream.read())
        begun = time.monotonic()
        done, _ = await asyncio.wait({self._reading}, timeout=min(left, SILENCE - self._silence))
        if not done:
            self._silence += time.monotonic() - begun
            if self._silence < SILENCE:
                return None
            return End(code=grpc.StatusCode.DEADLINE_EXCEEDED, words=f"no message received for {SILENCE:.0f} s")
        self._reading = None
        self._silence = 0.0
        try:
            body = done.pop().result()
        except grpc.aio.AioRpcError as error:
            return read_failure(error)
        if body is grpc.aio.EOF:
            return End(code=grpc.StatusCode.UNAVAILABLE, words="the node ended the stream")
        return read_event(self._method, body)

    def close(self) -> None:
        """Closes the stream. Iterating again resumes from the last position."""
        self._silence = 0.0
        if self._reading is not None:
            self._reading.cancel()
            self._reading = None
        if self._stream is not None:
            self._client._waits.discard(self._stream)
            self._stream.cancel()
            self._stream = None

    async def __aenter__(self) -> AsyncWatch:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        with contextlib.suppress(RuntimeError):  # its loop is closed
            self.close()
