"""A gateway beside a cluster, and calls of it. Import it first: it finds the integration tests' modules, grpcio and the stubs."""

import contextlib
import json
import os
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "integration"))
import harness  # noqa: E402  first: it finds grpcio
import cluster  # noqa: E402
import grpc  # noqa: E402
import health_pb2  # noqa: E402
import health_pb2_grpc  # noqa: E402
from holdfast.v1 import ledger_pb2  # noqa: E402

sys.path.insert(0, str(harness.BUILD / "tests" / "gateway" / "stubs"))
PROGRAM = harness.BUILD / "gateway" / "holdfast-gateway"


class Gateway:
    def __init__(self, endpoints, *options):
        self.address = cluster.new_address()
        self.log_path = harness.WORK.new("gateway") / "log"
        self.command = [PROGRAM, "--address", self.address, "--endpoints", endpoints, *options]
        self.process = None
        self.channel = grpc.insecure_channel(self.address, options=cluster.CHANNEL_OPTIONS)

    def start(self):
        with self.log_path.open("ab") as log:
            self.process = harness.spawn(self.command, stdout=log, stderr=log, env={**os.environ})

    def serving(self):
        try:
            reply = health_pb2_grpc.HealthStub(self.channel).Check(health_pb2.HealthCheckRequest(), timeout=harness.seconds(1))
        except grpc.RpcError:
            return False
        return reply.status == health_pb2.HealthCheckResponse.SERVING

    def wait_ready(self):
        harness.wait_until(self.serving, f"the gateway does not serve; see {self.log_path}", 20)

    def kill(self):
        """SIGKILL: whoever waits for an answer gets none."""
        self.process.kill()
        self.process.wait()
        self.process = None

    def stop(self):
        """Ends it with SIGTERM, and fails if it does not end cleanly or left a crash in its log."""
        self.channel.close()
        if self.process is not None:
            self.process.terminate()
            status = self.process.wait(harness.seconds(20))
            self.process = None
            assert status == 0, f"the gateway ended with {status}; see {self.log_path}"
        assert not (lines := harness.crash_lines(self.log_path)), "\n".join(lines)

    def log_events(self, event):
        *lines, _unfinished = self.log_path.read_bytes().split(b"\n")
        return [each for each in map(json.loads, lines) if each["event"] == event]


def listening(endpoints, url, *options):
    """A gateway, not started yet, that a broker's URL is told by the environment, where nobody else can read it."""
    gateway = Gateway(endpoints, *options)
    gateway.command = ["env", f"HOLDFAST_GATEWAY_BROKER_URL={url}", *gateway.command]
    return gateway


class TestCase(harness.TestCase):
    """A gateway and a cluster of one node for all tests of the class. Each test has products and orders of its own."""

    _products = iter(range(1000, 1_000_000))

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)
        cls.gateway = cls.open_gateway(cls.cluster)
        cls.ledger = cls.cluster.leader().stubs.ledger

    @classmethod
    def open_gateway(cls, of_cluster, *options):
        gateway = Gateway(of_cluster.endpoints, *options)
        gateway.start()
        cls.addClassCleanup(gateway.stop)
        gateway.wait_ready()
        return gateway

    @contextlib.contextmanager
    def disabled_warehouse(self):
        def put(enabled):
            request_id = f"{self.order}-{enabled}"
            self.ledger.PutWarehouse(ledger_pb2.PutWarehouseRequest(warehouse=1, enabled=enabled, request_id=request_id))

        put(False)
        try:
            yield
        finally:
            put(True)

    def new_product(self):
        return next(self._products)

    @property
    def order(self):
        return self.id().rsplit(".", 1)[-1]

    def stock_of(self, product, warehouse=1):
        """(on hand, reserved), as the ledger has them."""
        stock = self.ledger.GetStock(cluster.get_stock(str(product), warehouse)).stock
        return stock.on_hand, stock.reserved

    def assertRefused(self, code, call, request, *words, **options):
        """The call fails with this status, and its message has all these words."""
        with self.assertRaises(grpc.RpcError) as caught:
            call(request, **options)
        self.assertEqual(caught.exception.code().name, code, caught.exception.details())
        for word in words:
            self.assertIn(word, caught.exception.details())
