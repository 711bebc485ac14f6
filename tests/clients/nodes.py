"""Nodes that misbehave on purpose. Each speaks real gRPC (grpcio) behind a small relay of its own, by which connections are cut, stand still or are
refused. What becomes of an attempt is the next Step that the case has given to the node or to all of them, or else the
node's `always`.

All nodes of a case share one ledger, as if they were a cluster, and one list of the attempts that they saw.
"""

import asyncio
import concurrent.futures
import dataclasses
import os
import tempfile
import threading
import time
import typing

import grpc
from cluster import new_address
from holdfast.v1 import ledger_pb2 as pb
from ledger import Malformed, Unknown

SERVICE = pb.DESCRIPTOR.services_by_name["Ledger"]
METHODS = {method.name: method for method in SERVICE.methods}
HEALTH = "/grpc.health.v1.Health/Check"
CLUSTER_ID = "00000000000000a1"
THREADS = 256  # attempts that one node has at once, those that hang included


@dataclasses.dataclass(frozen=True)
class Step:
    """What becomes of one attempt.

    `what`: answer; fail, with `status`; hang, without an answer; late: executed long after the caller has given the attempt up, when the case lets
    `late_ones_come`; cut: the node's connections break; freeze: they stand still from now on; reply: OK with the bytes in `body`; in a Watch
    they are the last message before the node fails.
    """

    what: str = "answer"
    status: typing.Any = None
    marked: bool = True  # as a node's own failures are; else a proxy or a library speaks
    executed: bool = False  # before it goes wrong
    leader: typing.Optional[str] = None  # named in the metadata
    words: str = "as it was told"  # of a failure
    pause_ms: int = 0  # a failure: after so long the node would take the call
    body: bytes = b""
    events: int = 0  # a Watch: so many events before that; an answer goes on for ever

    def leaves_doubt(self):
        """Whether the caller must assume that the command may have been executed."""
        refusals = (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.RESOURCE_EXHAUSTED)
        return not (self.what == "fail" and self.marked and self.status in refusals)


ANSWER = Step()
HANG = Step("hang")
LATE = Step("late")
CUT = Step("cut")
EXECUTED_AND_CUT = Step("cut", executed=True)
FREEZE = Step("freeze")
RUBBISH = Step("reply", body=b"\xff\xff\xff", executed=True)
UNAVAILABLE = Step("fail", grpc.StatusCode.UNAVAILABLE)
OVERLOADED = Step("fail", grpc.StatusCode.RESOURCE_EXHAUSTED)
UNKNOWN = Step("fail", grpc.StatusCode.UNKNOWN, executed=True)


def proxy_says(name, **options):
    """A failure without a node's mark."""
    return Step("fail", grpc.StatusCode[name], marked=False, **options)


def node_says(name, **options):
    return Step("fail", grpc.StatusCode[name], **options)


@dataclasses.dataclass(frozen=True)
class Attempt:
    """What a node saw."""

    node: "Node"
    method: str
    body: bytes
    message: typing.Any
    metadata: dict
    began: float  # time.monotonic()
    left: typing.Optional[float]  # seconds that the caller gave it; None: no deadline
    step: Step
    ended: threading.Event  # set when the node has sent its reply, or the caller has given up

    def commands(self):
        """The commands in it, each with its own `resent`: a client may send several calls as one Execute."""
        if self.method != "Execute":
            return [self.message]
        found = []
        for command in self.message.commands:
            inner = getattr(command, command.WhichOneof("command"))
            inner.resent |= self.message.resent
            found.append(inner)
        return found


class Relay:
    """The address of a node, and the connections to it. They end at the socket that `behind` names."""

    def __init__(self, loop, behind, is_ipv6=False):
        self.behind = behind
        self.connections = 0  # accepted so far
        self._loop = loop
        self._server = None
        self._transports = set()
        self._moves = None
        # Of this process, and never given twice: what has stopped finds its port free when it starts again, and nobody else answers there meanwhile.
        # IPv6 has only one loopback address, so there the system chooses the port.
        self.address = "[::1]:0" if is_ipv6 else new_address()
        self.listen()

    def _do(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self._loop).result()

    def listen(self):
        async def begin():
            self._moves = self._moves or asyncio.Event()
            self._moves.set()
            host, _, port = self.address.rpartition(":")
            self._server = await asyncio.start_server(self._connected, host.strip("[]"), port)
            self.address = f"{host}:{self._server.sockets[0].getsockname()[1]}"

        self._do(begin())

    def refuse(self):
        """Nobody listens any more, and every connection breaks."""

        async def end():
            self._server.close()
            self._break()
            self._moves.set()

        self._do(end())

    def cut(self):
        async def end():
            self._break()

        self._do(end())

    def freeze(self):
        """Connections stay, and new ones are taken; no byte moves until `thaw`."""

        async def stop():
            self._moves.clear()

        self._do(stop())

    def thaw(self):
        async def go_on():
            self._moves.set()

        self._do(go_on())

    def _break(self):
        for transport in list(self._transports):
            transport.abort()

    async def _connected(self, reader, writer):
        self.connections += 1
        try:
            behind_reader, behind_writer = await asyncio.open_unix_connection(self.behind)
        except OSError:
            writer.transport.abort()
            return
        ends = {writer.transport, behind_writer.transport}
        self._transports |= ends
        await asyncio.gather(self._carry(reader, behind_writer), self._carry(behind_reader, writer))
        self._transports -= ends

    async def _carry(self, reader, writer):
        try:
            while data := await reader.read(65536):
                await self._moves.wait()
                writer.write(data)
                await writer.drain()
        except OSError:
            pass
        writer.transport.abort() if writer.transport.is_closing() else writer.close()


class Node(grpc.GenericRpcHandler):
    def __init__(self, cluster, number):
        self.number = number
        self.always = ANSWER
        self.cluster_id = CLUSTER_ID
        self.predecessor = None
        self.incarnation = number  # hints expect the node's number
        self.sends_identity = True  # with a leader hint
        self.probes = []  # (path, metadata) of each health check
        self.turned_away = 0  # requests that were meant for another node or cluster
        self.watch_denials = {}  # {authorization header: the Step that ends its watches}
        self.events_sent = 0
        self._cluster = cluster
        self._steps = []
        self._generation = 0
        self._server = None
        self._relay = None
        self._serve()
        self._relay = Relay(cluster.loop, self._path(), cluster.is_ipv6)
        self.address = self._relay.address

    def __repr__(self):
        return f"node {self.number}"

    @property
    def connections(self):
        return self._relay.connections

    # ---- what a case says ----

    def next(self, *steps):
        """What becomes of the next attempts here, one after the other."""
        with self._cluster.changed:
            self._steps += steps

    def forget_steps(self):
        with self._cluster.changed:
            self._steps.clear()

    def stop(self):
        """As after kill -9: connections break, and new ones are refused."""
        self._relay.refuse()

    def start(self):
        self._relay.listen()

    def freeze(self):
        self._relay.freeze()

    def thaw(self):
        self._relay.thaw()

    def go_away(self):
        """Ends as a server that is stopped with care: GOAWAY, what is under way may finish, and a new one takes its place."""
        old = self._server
        self._serve()
        self._relay.behind = self._path()
        old.stop(grace=60)

    # ---- its server ----

    def _path(self):
        return os.path.join(self._cluster.directory, f"{self.number}-{self._generation}")

    def _serve(self):
        self._generation += 1
        self._server = grpc.server(
            concurrent.futures.ThreadPoolExecutor(THREADS),
            handlers=[self],
            options=[("grpc.keepalive_permit_without_calls", 1), ("grpc.http2.min_ping_interval_without_data_ms", 10), ("grpc.http2.max_ping_strikes", 0)],
        )
        if self._cluster.credentials is None:
            self._server.add_insecure_port(f"unix:{self._path()}")
        else:
            self._server.add_secure_port(f"unix:{self._path()}", self._cluster.credentials)
        self._server.start()

    def close(self):
        self._relay.refuse()
        self._server.stop(grace=None)

    def service(self, details):
        if details.method == HEALTH:
            return grpc.unary_unary_rpc_method_handler(lambda _, context: self._probed(details.method, context))
        service, _, name = details.method.rpartition("/")
        if service != f"/{SERVICE.full_name}" or name not in METHODS:
            return None
        if METHODS[name].server_streaming:
            return grpc.unary_stream_rpc_method_handler(lambda body, context: self._stream(name, body, context))
        return grpc.unary_unary_rpc_method_handler(lambda body, context: self._answer(name, body, context))

    def _check_guard(self, context):
        metadata = dict(context.invocation_metadata())
        own = (self.cluster_id, f"{self.cluster_id}.{self.incarnation:016x}")
        is_wrong = metadata.get("holdfast-expect", own[0]) not in own or own[0] in metadata.get("holdfast-retired", "").split(",")
        if is_wrong:
            self.turned_away += 1
            context.set_trailing_metadata([("holdfast-node", str(self.number))])
            context.abort(grpc.StatusCode.UNAVAILABLE, "the request was meant for another node or cluster; nothing was executed")

    def _report(self, step):
        """The metadata about the cluster and its leader."""
        fields = {"holdfast-leader": step.leader, "holdfast-cluster": self.cluster_id, "holdfast-predecessor": self.predecessor}
        if self.sends_identity:
            number = next((node.number for node in self._cluster.all if node.address == step.leader), 0)
            fields["holdfast-leader-id"] = step.leader and f"{self.cluster_id}.{number:016x}"
        return [(name, value) for name, value in fields.items() if value is not None]

    def _probed(self, path, context):
        self.probes.append((path, dict(context.invocation_metadata())))
        self._check_guard(context)
        context.send_initial_metadata(self._report(ANSWER))
        return b"\x08\x01"  # SERVING

    def _note(self, name, body, context):
        self._check_guard(context)
        message = getattr(pb, METHODS[name].input_type.name).FromString(body)
        metadata = dict(context.invocation_metadata())
        began, left, ended = time.monotonic(), context.time_remaining(), threading.Event()
        if not context.add_callback(ended.set):
            ended.set()
        with self._cluster.changed:
            steps = self._steps or self._cluster.steps
            step = steps.pop(0) if steps else self.always
            attempt = Attempt(self, name, body, message, metadata, began, left, step, ended)
            self._cluster.attempts.append(attempt)
            self._cluster.changed.notify_all()
        return attempt, step

    def _answer(self, name, body, context):
        attempt, step = self._note(name, body, context)
        if step.what == "answer":
            reply = self._execute(attempt, context)
            context.send_initial_metadata(self._report(step))
            return reply
        if step.executed:
            self._execute(attempt, context)
        if step.what == "reply":
            return step.body
        return self._go_wrong(attempt, step, context)

    def _stream(self, name, body, context):
        attempt, step = self._note(name, body, context)
        limit = None if step.what == "answer" else step.events
        ledger = self._cluster.ledger
        position = attempt.message.position
        caller = attempt.metadata.get("authorization")
        if position and attempt.message.from_oldest:
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, "position and from_oldest cannot both be set")
        with ledger.changed:
            at = int(position.rpartition("-")[2]) if position else 0 if attempt.message.from_oldest else len(ledger.events)
        while limit != 0:
            with ledger.changed:
                while at == len(ledger.events) and context.is_active() and not self._cluster.ended and caller not in self.watch_denials:
                    ledger.changed.wait(0.05)
                if caller in self.watch_denials:
                    self._fail(self.watch_denials[caller], context)
                if at == len(ledger.events):
                    return
                event = ledger.events[at]
            at += 1
            limit = limit and limit - 1
            yield event.SerializeToString()
            self.events_sent += 1
        if step.what == "reply":
            yield step.body
            step = UNAVAILABLE
        self._go_wrong(attempt, step, context)

    def _execute(self, attempt, context):
        ledger = self._cluster.ledger
        method = METHODS[attempt.method]
        is_read = method.GetOptions().idempotency_level == method.GetOptions().NO_SIDE_EFFECTS
        try:
            reply = (ledger.read if is_read else ledger.execute)(attempt.method, attempt.message)
        except Unknown:
            self._fail(node_says("UNIMPLEMENTED"), context)
        except Malformed as error:
            context.set_trailing_metadata([("holdfast-node", str(self.number))])
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, str(error))
        return reply.SerializeToString()

    def _fail(self, step, context):
        metadata = [("holdfast-node", str(self.number)), *self._report(step)] if step.marked else []
        if step.pause_ms:
            metadata.append(("grpc-retry-pushback-ms", str(step.pause_ms)))
        context.set_trailing_metadata(metadata)
        context.abort(step.status, f"{self} says {step.status.name}, {step.words}")

    def _go_wrong(self, attempt, step, context):
        if step.what == "fail":
            self._fail(step, context)
        if step.what == "cut":
            self._relay.cut()
        if step.what == "freeze":
            self._relay.freeze()
        attempt.ended.wait()
        if step.what == "late":
            self._cluster.late_ones_come.wait()
            self._execute(attempt, context)
            with self._cluster.changed:
                self._cluster.late += 1
                self._cluster.changed.notify_all()
        context.abort(grpc.StatusCode.CANCELLED, "nobody waits any more")


class Nodes:
    """Some nodes with one ledger, and what they saw. With grpc's server `credentials`, they accept only TLS."""

    def __init__(self, ledger, count=3, credentials=None, is_ipv6=False):
        self.ledger = ledger
        self.credentials = credentials
        self.is_ipv6 = is_ipv6
        self.attempts = []
        self.steps = []
        self.late_ones_come = threading.Event()
        self.late = 0  # so many have come
        self.changed = threading.Condition()
        self.ended = False
        self._directory = tempfile.TemporaryDirectory(prefix="holdfast-nodes-")
        self.directory = self._directory.name
        self.loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self.loop.run_forever, daemon=True)
        self._thread.start()
        self.all = [Node(self, number) for number in range(1, count + 1)]

    def next(self, *steps):
        """What becomes of the next attempts, whichever nodes they go to: where those have no steps of their own."""
        with self.changed:
            self.steps += steps

    def close(self):
        self.ended = True
        self.late_ones_come.set()
        for node in self.all:
            node.close()
        asyncio.run_coroutine_threadsafe(self._end_relays(), self.loop).result()
        self.loop.call_soon_threadsafe(self.loop.stop)
        self._thread.join()
        self.loop.close()
        self._directory.cleanup()

    async def _end_relays(self):
        tasks = asyncio.all_tasks() - {asyncio.current_task()}
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
