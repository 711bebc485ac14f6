"""An order service for the tests of the expiry check, and gateways that ask it. Import it after gateways.py.

Holds last ten minutes, and the gateway's clock runs ahead so that they are due at once. No test waits for a hold to age.
An extension by ten minutes moves the expiry only slightly, so the hold is due again immediately.
"""

import contextlib
import http.server
import json
import re
import select
import socket
import socketserver
import threading
from collections.abc import Callable

import gateways
import harness
from archive_faults import Clock
from harness import wait_until
from holdfast.v1 import ledger_pb2
from test_access import ask_http

import cluster

TTL_S = 600
DUE_S = 380  # the check begins after 300 to 375 s
LATE_S = 510  # the reserve begins after 500 s
TIMES = ("--expiry-check-ahead", "5m", "--expiry-check-extend-by", "10m")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # otherwise each body waits 40 ms behind its headers

    def handle(self):
        with contextlib.suppress(ConnectionResetError):  # the gateway was killed
            super().handle()

    def do_POST(self):
        self.question = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests.append((self.path, self.headers, self.question))
        with contextlib.suppress(OSError):  # the gateway has stopped waiting
            self.server.answer(self)

    def do_GET(self):
        self.server.requests.append((self.path, self.headers, None))
        self.act("release")

    def reply(self, status, body, **headers):
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def act(self, action, **fields):
        self.reply(200, json.dumps({"action": action, **fields}).encode())

    def log_message(self, *_):
        pass


class OrderService(http.server.ThreadingHTTPServer):
    """Calls answer(handler) for each question."""

    request_queue_size = 128

    def __init__(self, answer, tls=None):
        address = cluster.new_address()
        host, port = address.rsplit(":", 1)
        super().__init__((host, int(port)), Handler)
        if tls is not None:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://{address}/holds"
        self.answer = answer
        self.requests = []
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def asked(self):
        return [question["order_id"] for _, _, question in self.requests]

    def stop(self):
        self.shutdown()
        self.server_close()


class Relay(socketserver.ThreadingTCPServer):
    """Forwards connections to a node. Calls before_command() just before it forwards a command with `text`."""

    daemon_threads = True

    def __init__(self, node_address: str, before_command: Callable[[], None], text: bytes = b"EXPIRY_CHECK") -> None:
        self.address = cluster.new_address()
        host, port = self.address.rsplit(":", 1)
        super().__init__((host, int(port)), socketserver.BaseRequestHandler)
        self.node_address = node_address
        self.before_command = before_command
        self.text = text
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def finish_request(self, client: socket.socket, _: object) -> None:
        host, port = self.node_address.rsplit(":", 1)
        with socket.create_connection((host, int(port))) as node, contextlib.suppress(ConnectionError):
            while True:
                source = select.select([client, node], [], [])[0][0]
                data = source.recv(65536)
                if not data:
                    return
                if source is client and self.text in data:
                    self.before_command()
                (node if source is client else client).sendall(data)

    def stop(self) -> None:
        self.shutdown()
        self.server_close()


def outcomes(*checkers):
    """The sums of holdfast_gateway_expiry_checks_total that are not 0."""
    sums = {}
    for gateway in checkers:
        text = ask_http(gateway.address, "/metrics", None)[2]
        for name, count in re.findall(r'expiry_checks_total\{outcome="(\w+)"\} ([1-9]\d*)', text):
            sums[name] = sums.get(name, 0) + int(count)
    return sums


class Checks:
    """Helpers for a test case that has `self.cluster`. The ids of a test's orders begin with its name."""

    @property
    def prefix(self):
        return self.id().rsplit(".", 1)[-1] + "-"

    def call(self, method, request):
        result = getattr(self.cluster.leader().stubs.ledger, method)(request, timeout=harness.seconds(10))
        self.assertEqual(result.verdict, ledger_pb2.OK, result)

    def hold(self, *names, ttl=TTL_S, warehouse=1, prefix=None):
        """Reserves two units for each order."""
        self.call("SetStock", cluster.set_stock(self.prefix, 100_000, f"{self.prefix}{warehouse}", warehouse=warehouse))
        ids = [(prefix or self.prefix) + name for name in names]
        requests = [cluster.reserve(each, (self.prefix, 2, warehouse), ttl={"seconds": ttl}) for each in ids]
        response = self.cluster.leader().stubs.ledger.Execute(cluster.execute(*requests))
        self.assertEqual({result.verdict for result in response.results}, {ledger_pb2.OK})

    def get(self, name, prefix=None):
        return self.cluster.leader().stubs.ledger.GetOrder(cluster.get_order((prefix or self.prefix) + name)).order

    def state(self, name):
        order = self.get(name)
        return "CONFIRMED" if order.HasField("confirmed_at") else ledger_pb2.Order.State.Name(order.state)

    def name_in(self, request):
        return request.question["order_id"].removeprefix(self.prefix)

    def open_service(self, answer, tls=None):
        service = OrderService(answer, tls)
        self.addCleanup(service.stop)
        return service

    def open_checker(self, url, *options, ahead=DUE_S, times=TIMES, environment=None, endpoints=None):
        own = ("--expiry-check-url", url, "--expiry-check-prefix", self.prefix)
        timeout = () if "--expiry-check-timeout" in options else ("--expiry-check-timeout", "1m")
        gateway = gateways.Gateway(endpoints or self.cluster.endpoints, *own, *times, *timeout, *options)
        gateway.clock = Clock()
        gateway.clock.set(ahead)
        variables = gateway.clock.env | (environment or {})
        gateway.command = ["env", *(f"{name}={value}" for name, value in variables.items()), *gateway.command]
        self.addCleanup(gateway.stop)
        gateway.start()
        wait_until(lambda: gateway.log_events("started"), f"the gateway has not started; see {gateway.log_path}")
        return gateway

    def expect(self, *checkers, **expected):
        """Waits until the gateways have counted exactly these outcomes."""
        wait_until(
            lambda: outcomes(*checkers) == expected,
            lambda: f"{outcomes(*checkers)} should be {expected}; see {checkers[0].log_path}",
            6,
        )

    def reasons(self, gateway):
        return {each["order"].removeprefix(self.prefix): each["reason"] for each in gateway.log_events("expiry_check")}
