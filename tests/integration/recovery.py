"""Helpers for the tests of restores and failovers."""

import contextlib
import dataclasses
import datetime
import itertools
import os
import queue
import re
import socket
import subprocess
import sys
import threading
import time

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from harness import seconds, wait_until
from switch import Switch

from cluster import RETRIED, Cluster, Node, Stubs, get_order, reserve, verdict_name

sys.path.insert(0, str(harness.SOURCES / "tests" / "manual"))

import pages  # noqa: E402

GAP = 10**12  # RESTORED_LOG_GAP
NO_FENCE = ("--fence-predecessor", "off")
PAGE = harness.SOURCES / "docs" / "operating" / "disaster-recovery.md"
Run = subprocess.CompletedProcess[str]


def run(*command: object, environment: dict[str, str] | None = None) -> Run:
    return subprocess.run(
        list(map(str, command)),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        env={**os.environ, "HOLDFAST_MEMORY": "1GiB", **(environment or {})},
        timeout=seconds(120),
        check=False,
    )


def facts_of(text: str) -> dict[str, str]:
    """The "name value" lines that --restore prints."""
    return dict(re.findall(r"^([a-z_]+) {2,}(.*)$", text, re.MULTILINE))


def unix_time(text: str) -> float:
    return datetime.datetime.fromisoformat(text).timestamp()


class RecoveryCase(harness.TestCase):
    def expect(self, done: Run, status: int = 0) -> Run:
        self.assertEqual(done.returncode, status, f"{done.args}\n{done.stdout}{done.stderr}")
        return done

    def holdfast(self, cluster: Cluster, *arguments: object, status: int = 0) -> Run:
        return self.expect(harness.holdfast(*arguments, endpoints=cluster.endpoints), status)

    def restore(
        self, source: object, node: Node, *options: object, status: int = 0, environment: dict[str, str] | None = None
    ) -> Run:
        """Does not fence unless `options` say so, which saves the wait for old nodes."""
        place = ("--data", node.data, "--id", node.id, "--peer-address", node.peer_address)
        if "--fence-predecessor" not in options:
            options += NO_FENCE
        return self.expect(run(node.program, "--restore", source, *place, *options, environment=environment), status)

    def start_alone(self, cluster: Cluster) -> Cluster:
        """Starts a cluster of one, whose data directory exists."""
        cluster.nodes[0].told = []
        cluster.start()
        return cluster

    def restored(self, source: object, *options: object) -> tuple[Cluster, dict[str, str]]:
        """A running cluster of one, and what its restore printed."""
        cluster = self.new_cluster(1)
        facts = facts_of(self.restore(source, cluster.nodes[0], *options).stdout)
        return self.start_alone(cluster), facts

    def manual(self, heading: str, number: int, values: dict[str, object], status: int = 0, endpoints: str = "") -> Run:
        """Runs a block of the disaster recovery page, counted from its heading, with the example values replaced."""
        section = re.split(r"^#+ ", PAGE.read_text().split(f"# {heading}\n")[1], flags=re.MULTILINE)[0]
        commands = [block.text for block in pages.blocks(section) if block.language == "sh"][number]
        for example in values:
            self.assertIn(example, commands)
        values = {**values, "-R holdfast:": f"-R {os.getuid()}", "runuser -u holdfast -- ": ""}
        examples = "|".join(map(re.escape, sorted(values, key=len, reverse=True)))
        commands = re.sub(examples, lambda match: str(values[match[0]]), commands)
        self.assertNotRegex(commands, r" (/var/lib|/archive/|/etc/|10\.\d+\.0\.\d)", "an example value is left")
        path = f"{harness.HOLDFAST.parent}:{harness.HOLDFASTD.parent}:{os.environ['PATH']}"
        environment = {"PATH": path, "HOLDFAST_ENDPOINTS": endpoints}
        return self.expect(run("bash", "-e", "-c", commands, environment=environment), status)

    def missing_orders(self, cluster: Cluster, orders: "list[Sale]") -> list[str]:
        ledger = cluster.leader().stubs.ledger
        verdicts = {sale.order: ledger.GetOrder(get_order(sale.order), timeout=seconds(30)).verdict for sale in orders}
        return [order for order, verdict in verdicts.items() if verdict_name(verdict) != "OK"]


@dataclasses.dataclass(frozen=True)
class Sale:
    order: str
    log_index: int
    latency: float  # in seconds
    sent: float  # Unix time
    acknowledged: float  # Unix time


class Shop:
    """Places orders until it is stopped, and records those that were acknowledged. The nodes may disappear."""

    SKUS = 8

    def __init__(self, cluster: Cluster, clients: int = 2, pause: float = 0.01) -> None:
        self.sales: list[Sale] = []
        self._addresses = [node.client_address for node in cluster.nodes]
        self._pause = pause
        self._failures: list[str] = []
        self._stop = threading.Event()
        for number in range(self.SKUS):
            done = harness.holdfast("stock", "set", f"sku-{number}", 10**9, endpoints=cluster.endpoints)
            assert done.returncode == 0, done.stderr
        self._threads = [threading.Thread(target=self._run, args=[number], daemon=True) for number in range(clients)]
        for thread in self._threads:
            thread.start()

    def _run(self, client: int) -> None:
        nodes = [Stubs(address) for address in self._addresses]
        current = 0
        for number in itertools.count():
            if self._stop.wait(self._pause):
                break
            request = reserve(f"order-{client}-{number}", (f"sku-{number % self.SKUS}", 1))
            sent, begun = time.time(), time.monotonic()
            try:
                result = nodes[current].ledger.Reserve(request, timeout=harness.slowed(3))
            except grpc.RpcError as error:
                current = (current + 1) % len(nodes)
                if error.code() not in RETRIED:
                    self._failures.append(repr(error))
                continue
            if verdict_name(result.verdict) != "OK":
                self._failures.append(str(result))
            self.sales.append(Sale(request.order_id, result.log_index, time.monotonic() - begun, sent, time.time()))
        for node in nodes:
            node.close()

    def wait_more(self, count: int) -> list[Sale]:
        """Returns the next so many sales. Orders that are already in flight do not count."""
        first, now = len(self.sales), time.time()

        def later() -> list[Sale]:
            return [sale for sale in self.sales[first:] if sale.sent > now]

        wait_until(lambda: len(later()) >= count, lambda: f"no more orders: {self._failures}", 60)
        return later()[:count]

    def stop(self) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()
        assert not self._failures, self._failures


class DelayLine(Switch):
    """An address that forwards to the target, and delays every byte on its way there."""

    def __init__(self, target: str, delay: float) -> None:
        self.delay = delay
        self.is_cut = False  # drops everything, as a broken link does
        self.bytes = 0
        super().__init__(target)

    def _serve(self, near: socket.socket, target: str) -> None:
        host, _, port = target.rpartition(":")
        parts: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()
        with near, contextlib.suppress(OSError), socket.create_connection((host, int(port))) as far:
            far.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            helpers = [
                threading.Thread(target=self._carry, args=[far, near], daemon=True),
                threading.Thread(target=self._deliver, args=[parts, far], daemon=True),
            ]
            for helper in helpers:
                helper.start()
            with contextlib.suppress(OSError):
                while data := near.recv(1 << 20):
                    parts.put((time.monotonic() + self.delay, data))
            parts.put((0, b""))
            for helper in helpers:
                helper.join()

    def _deliver(self, parts: "queue.SimpleQueue[tuple[float, bytes]]", far: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while (part := parts.get())[1]:
                time.sleep(max(0, part[0] - time.monotonic()))
                if not self.is_cut:
                    far.sendall(part[1])
                    self.bytes += len(part[1])
            far.shutdown(socket.SHUT_WR)
