"""The client for threads: takes the steps of _rules.py with grpc's blocking calls."""

import contextlib
import contextvars
import inspect
import queue
import sys
import threading
import time
from collections.abc import Iterable, Iterator
from typing import Any

import grpc

from holdfast import _errors as errors
from holdfast import _probe
from holdfast._calls import Calls
from holdfast._channel import CLOSED, OPTIONS, Caller, Tls, Token, read_answer, read_bytes, read_event, read_failure
from holdfast._methods import Method
from holdfast._pages import Pages
from holdfast._places import Places, Probe, guard
from holdfast._rules import DEFAULT_TIMEOUT, SILENCE, Attempt, Call, End, Following, Pause
from holdfast.v1 import ledger_pb2 as pb

ROOM = 64  # events that wait for a slow program


class Client(Calls):
    """A thread-safe client that connects on first use. One client can serve a whole process.

    endpoints: node addresses, as "host:port,host:port" or a list.

    timeout: the default timeout of a call in seconds, including retries.

    token, token_file: the authentication token, as a string, a function that returns it, or a file that is read for
    each attempt.

    leader_hints: by default the client calls the leader directly, after it has verified in the background that the
    address in a follower's hint is reachable and leads to that leader. False restricts it to `endpoints`; followers
    forward its commands.

    interceptors: gRPC client interceptors. They see every attempt and health check, with requests and replies as bytes.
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
        self._lock = threading.Lock()
        self._channels: dict[str, Any] = {}
        self._stream_channels: set[Any] = set()
        self._closed = threading.Event()

    def close(self) -> None:
        """Closes the client. Calls in flight raise Closed."""
        self._closed.set()
        with self._lock:
            for channel in [*self._channels.values(), *self._stream_channels]:
                channel.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _channel(self, address: str) -> Any:
        with self._lock:
            if address not in self._channels:
                self._channels[address] = self._open_channel(address)
            return self._channels[address]

    def _open_channel(self, address: str) -> Any:
        """The caller holds the lock. After `close`, the channel is closed."""
        channel = grpc.insecure_channel(address, OPTIONS) if self._credentials is None else grpc.secure_channel(address, self._credentials, OPTIONS)
        if self._closed.is_set():
            channel.close()
        return grpc.intercept_channel(channel, *self._interceptors)

    def _open_stream_channel(self, address: str) -> Any:
        """A channel for one stream. grpc shares the connection between channels to the same address."""
        with self._lock:
            channel = self._open_channel(address)
            self._stream_channels.add(channel)
            return channel

    def _close_stream_channel(self, channel: Any) -> None:
        with self._lock:
            self._stream_channels.discard(channel)
        channel.close()

    def _begin(self, method: Method, request: Any, timeout: float | None) -> Any:
        if method.is_stream:
            return Watch(self, method, request, timeout)
        call = Call(self._places, method, request, self._timeout if timeout is None else timeout)
        steps = call.steps()
        end = None
        while True:
            try:
                step = steps.send(end)
            except StopIteration as answered:
                return answered.value
            if self._closed.is_set():
                raise errors.Closed(CLOSED, call.doubtful())
            if isinstance(step, Pause):
                end = None
                self._closed.wait(step.seconds)
                continue
            try:
                end = self._attempt(method, step)
            except errors.Denied as error:
                raise call.without_token(error) from error.__cause__
            if self._closed.is_set() and end.code is not grpc.StatusCode.OK:
                raise errors.Closed(CLOSED, call.doubtful(is_under_way=True))

    def _iterate(self, method: Method, request: Any, timeout: float | None) -> Iterator[Any]:
        pages = Pages(method, request)
        while pages.request is not None:
            yield from pages.take(self._begin(method, pages.request, timeout))

    def _attempt(self, method: Method, step: Attempt) -> End:
        send = self._channel(step.place.address).unary_unary(method.path)
        try:
            body, call = send.with_call(step.request.SerializeToString(), timeout=step.seconds, metadata=self._caller.metadata() + step.guard)
        except grpc.RpcError as error:
            return read_failure(error)
        except ValueError:  # a channel that is closed
            if self._closed.is_set():
                return End(code=grpc.StatusCode.CANCELLED)
            raise
        return read_answer(method, body, call.initial_metadata())

    def _start_probe(self, probe: Probe) -> None:
        try:
            threading.Thread(target=self._run_probe, args=[probe], name="holdfast-probe", daemon=True).start()
        except RuntimeError:  # no thread is available, for example at exit: calls go on without the hint
            self._places.end_probe(probe)

    def _run_probe(self, probe: Probe) -> None:
        try:
            with contextlib.suppress(ValueError):  # the channel is closed
                probe.is_verified = _probe.verifies(probe, self._check_health(probe))
        finally:
            self._places.end_probe(probe)

    def _check_health(self, probe: Probe) -> End:
        check = self._channel(probe.target.address).unary_unary(_probe.HEALTH)
        try:
            body, call = check.with_call(b"", timeout=_probe.TIMEOUT, metadata=guard(probe.identity, probe.retired))
        except grpc.RpcError as error:
            return read_failure(error)
        return read_bytes(body, call.initial_metadata())


class _Stream(threading.Thread):
    """One node's events, read by a thread: grpc waits for the next one as long as it takes, and a watch does not. An End comes last.

    An interceptor, such as OpenTelemetry's, may replace the call with a plain generator that cannot be cancelled. So each stream has a channel of its
    own, and closing that ends it.
    """

    def __init__(self, client: Client, method: Method, step: Attempt) -> None:
        super().__init__(daemon=True)
        self.items: queue.Queue[Any] = queue.Queue(ROOM)
        self._client = client
        self._method = method
        self._is_abandoned = False
        self._callers_context = contextvars.copy_context()  # has the current span
        metadata = client._caller.metadata() + step.guard
        self._channel = client._open_stream_channel(step.place.address)
        self._call = self._channel.unary_stream(method.path)(step.request.SerializeToString(), metadata=metadata)
        self.start()

    def run(self) -> None:
        self._callers_context.run(self._read)

    def _read(self) -> None:
        end = End(code=grpc.StatusCode.UNAVAILABLE, words="the node ended the stream")
        try:
            for body in self._call:
                item = read_event(self._method, body)
                if isinstance(item, End):
                    end = item
                    break
                self._put(item)
        except grpc.RpcError as error:
            end = read_failure(error)
        except ValueError:  # a generator begins its call here, and the channel may be closed by now
            if not (self._is_abandoned or self._client._closed.is_set()):
                raise
        finally:
            if inspect.isgenerator(self._call):
                self._call.close()  # in this thread, which holds its tracing context
            self._client._close_stream_channel(self._channel)
            self._put(end)

    def _put(self, item: Any) -> None:
        while not self._is_abandoned:
            try:
                return self.items.put(item, timeout=1)
            except queue.Full:
                pass  # a slow program holds back its own stream
        return None

    def abandon(self) -> None:
        self._is_abandoned = True
        if sys.is_finalizing():
            return  # the reading thread is frozen by now, and may hold the lock that `cancel` needs
        if hasattr(self._call, "cancel"):
            self._call.cancel()
        else:
            # Closing waits for grpc's own thread, and the garbage collector may be calling from that one.
            with contextlib.suppress(RuntimeError):  # no new threads at exit
                threading.Thread(target=self._channel.close, daemon=True).start()


class Watch:
    """An iterator that yields each event once, in log order. It resumes on another node after a failure.

    An event without `change`, `warehouse_change` or `expiring` is a heartbeat: there are no other events up to its `position`.
    With a `timeout`, Unreachable is raised if nothing arrives in time; iteration can continue afterwards.
    """

    def __init__(self, client: Client, method: Method, request: Any, timeout: float | None) -> None:
        self._stream: _Stream | None = None
        self._silence = 0.0  # how long the stream has been waited for in vain
        self._end: End | None = None
        self._client = client
        self._method = method
        self._timeout = timeout
        self._following = Following(client._places, method, request)
        self._steps = self._following.steps()

    def __iter__(self) -> Watch:
        return self

    def __next__(self) -> pb.WatchEvent:
        until = float("inf") if self._timeout is None else time.monotonic() + self._timeout
        while True:
            if self._client._closed.is_set():
                self.close()
                raise errors.Closed(CLOSED)
            left = until - time.monotonic()
            if left <= 0:
                raise errors.Unreachable(f"no event within {self._timeout} s ({self._following.last_failure})")
            if self._stream is None:
                self._go_on(left)
                continue
            item = self._next_item(left)
            if isinstance(item, End):
                self.close()
                self._end = item
            elif item is not None:
                self._following.heard(item)
                event: pb.WatchEvent = item
                return event

    def _go_on(self, left: float) -> None:
        step = self._steps.send(self._end)  # StopIteration: a node has refused the watch, which is over
        self._end = None
        if isinstance(step, Pause):
            self._client._closed.wait(min(step.seconds, left))
            return
        try:
            self._stream = _Stream(self._client, self._method, step)
        except ValueError:  # a channel that is closed
            if not self._client._closed.is_set():
                raise

    def _next_item(self, left: float) -> Any:
        assert self._stream is not None
        begun = time.monotonic()
        try:
            item = self._stream.items.get(timeout=min(left, SILENCE - self._silence))
            self._silence = 0.0
            return item
        except queue.Empty:
            self._silence += time.monotonic() - begun
            if self._silence < SILENCE:
                return None
            return End(code=grpc.StatusCode.DEADLINE_EXCEEDED, words=f"no message received for {SILENCE:.0f} s")

    def close(self) -> None:
        """Closes the stream. Iterating again resumes from the last position."""
        self._silence = 0.0
        if self._stream is not None:
            self._stream.abandon()
            self._stream = None

    def __enter__(self) -> Watch:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        self.close()
