"""A single real node whose time a test advances, and whose event loop is measured by loop_probe.c."""

import contextlib
import ctypes
import itertools
import mmap
import pathlib
import re
import time
import urllib.request

import endurance  # noqa: F401 - first: it finds the harness
import harness

# isort: split
from holdfast.v1 import cluster_pb2
from holdfast.v1 import ledger_pb2 as api

from cluster import Client

HOUR = 3600
DAY = 24 * HOUR
TOOLS = harness.BUILD / "tests" / "endurance"
BATCH_COMMANDS = 100
REQUEST_NUMBERS = itertools.count()
ORDER_STEPS = {"reserve", "confirm", "deduct", "release", "deduct_now"}


def command(kind, **fields):
    """Returns a command for Execute, with a new request id if it needs one."""
    if kind not in ORDER_STEPS:
        fields["request_id"] = f"request-{next(REQUEST_NUMBERS)}"
    return {kind: fields}


def execute(client, commands, verdict=api.OK):
    """Sends the commands in batches, and returns their results, which must all have the verdict."""
    results = []
    commands = iter(commands)
    while batch := list(itertools.islice(commands, BATCH_COMMANDS)):
        reply = client.call("Execute", api.ExecuteRequest(commands=batch), timeout=120)
        for sent, result in zip(batch, reply.results, strict=True):
            assert result.verdict == verdict, (sent, result)
        results += reply.results
    return results


def dated_lot(name, quantity, expires_s):
    date = time.strftime("%Y-%m-%d", time.gmtime(expires_s - 1))
    return {"lot": name, "quantity": quantity, "expires": date, "expires_at": {"seconds": expires_s}}


def metric(address, name, token=None):
    """Returns the sum of the metric's series."""
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    request = urllib.request.Request(f"http://{address}/metrics", headers=headers)
    with urllib.request.urlopen(request, timeout=harness.seconds(10)) as reply:
        lines = reply.read().decode().splitlines()
    values = [float(line.split()[-1]) for line in lines if line.startswith((name + " ", name + "{"))]
    assert values, f"{address} has no metric {name}"
    return sum(values)


def thread_files(node, name, thread_name=""):
    """Yields a file from /proc for each of the node's threads whose name begins with `thread_name`."""
    for thread in pathlib.Path(f"/proc/{node.process.pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            if (thread / "comm").read_text().startswith(thread_name):
                yield (thread / name).read_text()


def compaction_bytes(node):
    """Returns what compaction has written since the node started."""
    counts = [int(re.search(r"wchar: (\d+)", text)[1]) for text in thread_files(node, "io", "rocksdb:low")]
    assert counts, f"node {node.id} has no compaction thread"
    return sum(counts)


class Probe(ctypes.Structure):
    _fields_ = [
        (name, ctypes.c_int64) for name in ("offset_s", "applied_offset_s", "longest_turn_ns", "total_ns", "is_waiting")
    ]


class ProbedNode:
    def __init__(self, cluster, days_ago):
        """Starts the only node of the cluster, with its clock in the past."""
        self.cluster = cluster
        (self.node,) = cluster.nodes
        path = cluster.directory / "probe"
        path.write_bytes(bytes(Probe(offset_s=-days_ago * DAY)))
        with path.open("r+b") as file:
            self.probe = Probe.from_buffer(mmap.mmap(file.fileno(), 0))
        self.node.environment = {
            "LD_PRELOAD": str(TOOLS / "libloop_probe.so"),
            "HOLDFAST_TEST_PROBE_FILE": str(path),
            "HOLDFAST_MEMORY": "2GiB",
        }
        cluster.start()
        self.client = Client([self.node.client_address], attempt_timeout=120)
        self.longest_turns_ms = {}  # by cause

    def now(self):
        return int(time.time()) + self.probe.offset_s

    def advance(self, seconds):
        self.probe.offset_s += seconds
        harness.wait_until(
            lambda: self.node.status() and self.probe.applied_offset_s == self.probe.offset_s, "the clock stands still"
        )

    def execute(self, commands, verdict=api.OK):
        return execute(self.client, commands, verdict)

    def write_entries(self, count):
        """Each entry sweeps a part of what is due. An idle leader would write them too, but with pauses."""
        for _ in range(count):
            self.execute([command("deduct", order_id="no-such-order")], api.ORDER_NOT_FOUND)

    def flush(self):
        self.node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=600, wait_for_ready=True)

    def metric(self, name):
        return metric(self.node.client_address, name)

    def loop_ms(self):
        """Returns the event loop's processor time, once its current turn has ended."""
        harness.wait_until(lambda: self.probe.is_waiting, "the event loop never waits", pause=0.0005)
        return self.probe.total_ns / 1e6

    def process_s(self):
        clock = ctypes.c_int()
        assert ctypes.CDLL(None).clock_getcpuclockid(self.node.process.pid, ctypes.byref(clock)) == 0
        return time.clock_gettime(clock.value)

    @contextlib.contextmanager
    def measuring(self, cause):
        """Attributes to this cause the longest turn since the previous measurement ended."""
        yield
        self.loop_ms()
        turn_ms, self.probe.longest_turn_ns = self.probe.longest_turn_ns / 1e6, 0
        self.longest_turns_ms[cause] = max(self.longest_turns_ms.get(cause, 0), turn_ms)

    def stop(self):
        assert self.node.terminate(120) == 0

    def start(self):
        self.node.start()
        self.cluster.wait_ready(120)
