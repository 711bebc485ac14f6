#!/usr/bin/python3
"""JSON and the Connect protocol over HTTP/1.1, from Python's http.client and from curl: every method of every service answers as it does over
gRPC, from every node; verdicts have HTTP statuses; streams come line by line; slow clients, stops and browsers' pages do no harm."""

import contextlib
import http.client
import json
import shutil
import socket
import struct
import subprocess
import threading
import time

import harness  # first: it finds grpcio and the stubs
import grpc
import health_pb2
from google.protobuf import json_format
from holdfast.v1 import cluster_pb2, ledger_pb2

from cluster import Stubs, set_stock
from harness import seconds, wait_until

JSON = {"Content-Type": "application/json"}
CONNECT = {**JSON, "Connect-Protocol-Version": "1"}

SERVICES = {
    "holdfast.v1.Ledger": (ledger_pb2.DESCRIPTOR.services_by_name["Ledger"], "ledger"),
    "holdfast.v1.Cluster": (cluster_pb2.DESCRIPTOR.services_by_name["Cluster"], "cluster"),
    "grpc.health.v1.Health": (health_pb2.DESCRIPTOR.services_by_name["Health"], "health"),
}
# The first call differs from its repetitions: a second backup is refused for a while, and a replay has no correction.
ONCE = {"BeginBackup", "SetStock"}
STREAMS = {"Watch"}  # Python's descriptors of Debian 12 do not tell


class Answer:
    def __init__(self, response):
        self.status = response.status
        self.headers = {name.lower(): value for name, value in response.getheaders()}
        self.text = response.read().decode()

    @property
    def json(self):
        return json.loads(self.text)

    def __repr__(self):
        return f"{self.status} {self.headers} {self.text}"


class Http(http.client.HTTPConnection):
    """A connection that stays, as a browser's does."""

    def __init__(self, node):
        host, port = node.client_address.rsplit(":", 1)
        super().__init__(host, int(port), timeout=seconds(10))

    def ask(self, method, path, body=None, headers=None):
        if body is not None and not isinstance(body, str):
            body = json.dumps(body)
        self.request(method, path, body, JSON if headers is None and body is not None else headers or {})
        return Answer(self.getresponse())

    def ledger(self, name, body, headers=None):
        return self.ask("POST", f"/holdfast.v1.Ledger/{name}", body, headers)


class HttpCase(harness.TestCase):
    def connect(self, node):
        connection = Http(node)
        self.addCleanup(connection.close)
        return connection


# What fills a request so that most methods have something to do; the rest is as gRPC has it: refused, in the same words.
SAMPLES = {
    "sku": "sku-1",
    "skus": ["sku-1", "none"],
    "order_id": "order-1",
    "warehouse": 1,
    "quantity": 1,
    "on_hand": 10,
    "delta": 1,
    "lines": [{"sku": "sku-1", "quantity": 1}],
}


def sample(descriptor, request_id):
    """A request that says what its fields' names suggest."""
    names = {field.name for field in descriptor.fields}
    said = {name: value for name, value in SAMPLES.items() if name in names}
    if "request_id" in names:
        said["request_id"] = request_id
    message = descriptor._concrete_class()
    return json_format.ParseDict(said, message, ignore_unknown_fields=True)


def in_json(message):
    """With its zeros, some of which have to stand there, and without its empty lists, some of which must not."""
    said = json_format.MessageToDict(message, including_default_value_fields=True)
    return json.dumps({key: value for key, value in said.items() if value != []})


class EveryMethod(HttpCase):
    """What JSON says is held against what gRPC says: of all methods that the .proto files have, so that none is forgotten."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)
        cls.node = cls.cluster.leader()
        cls.node.stubs.ledger.SetStock(set_stock("sku-1", 1000, "first"))

    def by_grpc(self, service, method, request):
        stub = getattr(getattr(self.node.stubs, SERVICES[service][1]), method.name)
        try:
            return "ok", stub(request, timeout=seconds(20))
        except grpc.RpcError as error:
            return error.code().name.lower(), error.details()

    def by_json(self, service, method, request, headers):
        answer = self.connect(self.node).ask("POST", f"/{service}/{method.name}", in_json(request), headers)
        said = answer.json
        if "code" in said and "message" in said and answer.status != 200:
            return said["code"], said["message"]
        return "ok", json_format.Parse(answer.text, method.output_type._concrete_class())

    def check(self, service, method, request):
        if method.name in ONCE:
            self.by_grpc(service, method, request)
        expected = self.by_grpc(service, method, request)
        for headers in (JSON, CONNECT):
            code, said = self.by_json(service, method, request, headers)
            self.assertEqual(code, expected[0], f"{said} and over gRPC {expected[1]}")
            if code != "ok":
                self.assertEqual(said, expected[1])
            else:
                self.assertEqual(set(json_format.MessageToDict(said)) - {"replayed"}, set(json_format.MessageToDict(expected[1])) - {"replayed"})

    def test_every_unary_method(self):
        called = 0
        for service, (descriptor, _) in SERVICES.items():
            for method in descriptor.methods:
                if method.name in STREAMS:
                    continue
                for number, request in enumerate((method.input_type._concrete_class(), sample(method.input_type, f"{method.name}-1"))):
                    with self.subTest(f"{service}/{method.name}, request {number}"):
                        self.check(service, method, request)
                called += 1
        self.assertGreater(called, 45)

    def test_reads_by_get(self):
        connection = self.connect(self.node)
        for service, path in (
            ("holdfast.v1.Ledger", "GetStock?sku=sku-1&warehouse=1"),
            ("holdfast.v1.Ledger", "BatchGetStock?keys=%7B%22sku%22%3A%22sku-1%22%7D&keys=%7B%22sku%22%3A%22none%22%7D"),
            ("holdfast.v1.Ledger", "ListStock?page_size=10"),
            ("holdfast.v1.Cluster", "Status"),
            ("grpc.health.v1.Health", "Check?service=holdfast.v1.Ledger"),
        ):
            with self.subTest(path):
                answer = connection.ask("GET", f"/{service}/{path}")
                self.assertEqual(answer.status, 200, answer)
                self.assertEqual(answer.headers["content-type"], "application/json")
        self.assertEqual((answer := connection.ask("GET", "/health")).json, {"status": "SERVING"}, answer)
        self.assertEqual(connection.ask("GET", "/holdfast.v1.Ledger/GetStock?sku=none").status, 404)
        self.assertEqual(connection.ask("GET", "/holdfast.v1.Ledger/SetStock?sku=sku-1&on_hand=0").status, 405)


class Shop(HttpCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)

    def setUp(self):
        self.sku = self.id().rsplit(".", 1)[-1]
        self.leader = self.connect(self.cluster.leader())
        self.follower = self.connect(self.cluster.followers()[0])

    def test_verdicts_have_statuses_on_every_node(self):
        for name, node in (("leader", self.leader), ("follower", self.follower)):
            with self.subTest(name):
                sku, order = f"{self.sku}-{name}", f"order-{self.sku}-{name}"
                answer = node.ledger("SetStock", {"sku": sku, "on_hand": 10, "request_id": f"set-{sku}"})
                self.assertEqual((answer.status, answer.json["verdict"], answer.json["stock"]["onHand"]), (200, "OK", 10), answer)
                self.assertEqual("holdfast-leader" in answer.headers, name == "follower")
                lines = [{"sku": sku, "quantity": 11}]
                answer = node.ledger("Reserve", {"orderId": order, "lines": lines})
                self.assertEqual((answer.status, answer.json["verdict"]), (409, "INSUFFICIENT_STOCK"), answer)
                self.assertEqual(node.ledger("Reserve", {"orderId": order, "lines": lines}, CONNECT).status, 200)
                answer = node.ask("GET", f"/holdfast.v1.Ledger/GetStock?sku={sku}")
                self.assertEqual((answer.status, answer.json["stock"]["available"]), (200, 10))
                self.assertEqual(node.ask("GET", "/holdfast.v1.Ledger/GetOrder?order_id=none").status, 404)

    def test_an_atomic_batch_has_the_status_of_its_refused_command(self):
        good, missing = {"setStock": {"sku": self.sku, "onHand": 1}}, {"deduct": {"orderId": "none"}}
        short = {"reserve": {"orderId": self.sku, "lines": [{"sku": self.sku, "quantity": 2}]}}
        for name, node in (("leader", self.leader), ("follower", self.follower)):
            for commands, status in (([good], 200), ([missing], 404), ([good, missing], 404), ([good, short, missing], 409)):
                request = {"commands": commands, "atomic": True, "requestId": f"{name}-{len(commands)}-{status}"}
                for _ in ("first attempt", "replay"):
                    answer = node.ledger("Execute", request)
                    self.assertEqual((answer.status, len(answer.json["results"])), (status, len(commands)), answer)
                self.assertEqual(node.ledger("Execute", request, CONNECT).status, 200)
            self.assertEqual(node.ledger("Execute", {"commands": [missing]}).status, 200)

    def test_a_post_refuses_a_field_in_its_query(self):
        request = {"sku": self.sku, "onHand": 7, "requestId": self.sku}
        for query, field in (("warehouse=2", "warehouse"), ("_=1&requestId=r", "request_id"), ("as%5Fof", "as_of")):
            for headers in (JSON, CONNECT):
                answer = self.follower.ledger(f"SetStock?{query}", request, headers)
                self.assertEqual((answer.status, answer.json["code"]), (400, "invalid_argument"), answer)
                self.assertIn(f"{field} is in the query string", answer.json["message"])
        self.assertEqual(self.leader.ledger("GetStock", {"sku": self.sku}).status, 404)
        self.assertEqual(self.follower.ledger("SetStock?_=17&&source=warehouse&%=", request).status, 200)

    def test_a_time_before_2000_is_refused(self):
        sale = {"orderId": self.sku, "lines": [{"sku": self.sku, "quantity": 1}]}
        level = {"sku": self.sku, "onHand": 7, "requestId": self.sku}
        self.assertEqual(self.leader.ledger("SetStock", level).status, 200)
        for early in ("1970-01-21T19:45:43.200Z", "1999-12-31T23:59:59.999Z"):
            for method, request, field in (
                ("DeductNow", {**sale, "occurredAt": early}, "occurred_at"),
                ("SetStock", {**level, "asOf": early}, "as_of"),
                ("SetStock", {**level, "netOfConfirmed": True, "ordersUntil": early}, "orders_until"),
                ("SubmitCount", {"countId": "c", "lines": sale["lines"], "requestId": "c", "countedAt": early}, "counted_at"),
                ("Execute", {"atomic": True, "requestId": "e", "commands": [{"deductNow": {**sale, "occurredAt": early}}]}, "occurred_at"),
            ):
                answer = self.follower.ledger(method, request)
                self.assertEqual(answer.status, 400, answer)
                self.assertIn(f"{field} is before the year 2000", answer.json["message"])
        self.assertEqual(self.leader.ledger("DeductNow", {**sale, "occurredAt": "2000-01-01T00:00:00Z"}).status, 200)

    def test_forgetting_a_number_changes_nothing(self):
        request = {"sku": self.sku, "onHand": 7, "requestId": "a-" + self.sku}
        self.assertEqual(self.leader.ledger("SetStock", request).status, 200)
        for wrong in ({"sku": self.sku, "requestId": "b"}, {"sku": self.sku, "onHnad": 9, "requestId": "b"}, {**request, "onHand": None}):
            answer = self.leader.ledger("SetStock", wrong)
            self.assertEqual((answer.status, answer.json["code"]), (400, "invalid_argument"), answer)
        self.assertEqual(self.leader.ask("GET", f"/holdfast.v1.Ledger/GetStock?sku={self.sku}").json["stock"]["onHand"], 7)

    def test_connect_may_omit_a_number_but_not_send_null(self):
        connect = {**JSON, "Connect-Protocol-Version": "1"}
        for number, (fields, status, on_hand) in enumerate((({"onHand": 7}, 200, 7), ({"onHand": None}, 400, 7), ({}, 200, 0))):
            request = {"sku": self.sku, "requestId": f"{number}-{self.sku}", **fields}
            self.assertEqual(self.leader.ledger("SetStock", request, connect).status, status)
            stock = self.leader.ask("GET", f"/holdfast.v1.Ledger/GetStock?sku={self.sku}").json["stock"]
            self.assertEqual(stock["onHand"], on_hand)

    def test_curl(self):
        curl = shutil.which("curl")
        if curl is None:
            self.skipTest("curl is not installed")
        url = f"http://{self.cluster.leader().client_address}/holdfast.v1.Ledger/"

        def run(*arguments):
            command = [curl, "-sS", "--noproxy", "*", "--max-time", str(seconds(10)), "-w", "%{http_code}", *arguments]
            text = subprocess.run(command, capture_output=True, text=True, timeout=seconds(20), check=True).stdout
            return int(text[-3:]), json.loads(text[:-3])

        request = json.dumps({"sku": self.sku, "on_hand": 10, "request_id": "r-" + self.sku})
        status, reply = run("-H", "Content-Type: application/json", "-d", request, url + "SetStock")
        self.assertEqual((status, reply["verdict"]), (200, "OK"))
        status, reply = run("-d", request, url + "SetStock")
        self.assertEqual(status, 415)
        self.assertIn("curl -H 'Content-Type: application/json'", reply["message"])
        self.assertEqual(run(f"{url}GetStock?sku={self.sku}")[1]["stock"]["onHand"], 10)
        self.assertEqual(run("--http2-prior-knowledge", f"{url}GetStock?sku={self.sku}")[1]["stock"]["onHand"], 10)
        self.assertEqual(run("--http2", f"{url}GetStock?sku={self.sku}")[1]["stock"]["onHand"], 10)

    def test_watch_line_by_line(self):
        self.follower.request("GET", "/holdfast.v1.Ledger/Watch")
        response = self.follower.getresponse()
        self.assertEqual((response.status, response.getheader("content-type")), (200, "application/x-ndjson"))
        # It begins when it has told where it stands.
        first = json.loads(response.readline())
        self.assertIn("position", first, first)
        self.leader.ledger("SetStock", {"sku": self.sku, "on_hand": 3, "request_id": "w-" + self.sku})
        limit = time.monotonic() + seconds(10)
        while self.sku not in (line := response.readline().decode()):
            self.assertLess(time.monotonic(), limit, line)
        response.close()

    def test_a_client_that_shuts_its_end(self):
        """As `nc -N` does: it is answered, and then the connection ends."""
        with socket.create_connection((self.leader.host, self.leader.port), timeout=seconds(20)) as client:
            client.sendall(b"GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
            client.shutdown(socket.SHUT_WR)
            answer = b"".join(iter(lambda: client.recv(4096), b""))
        self.assertTrue(answer.startswith(b"HTTP/1.1 200 "), answer)

    def test_watch_in_connect(self):
        body = b"{}"
        headers = {"Content-Type": "application/connect+json", "Connect-Protocol-Version": "1", "Connect-Timeout-Ms": "1000"}
        self.leader.request("POST", "/holdfast.v1.Ledger/Watch", struct.pack(">BI", 0, len(body)) + body, headers)
        response = self.leader.getresponse()
        self.assertEqual((response.status, response.getheader("content-type")), (200, "application/connect+json"))
        flags, messages = 0, []
        while flags == 0:
            flags, length = struct.unpack(">BI", response.read(5))
            messages.append(json.loads(response.read(length)))
        self.assertEqual(flags, 2)
        self.assertEqual(messages[-1]["error"]["code"], "deadline_exceeded")
        self.assertIn("position", messages[0])
        self.assertEqual(response.read(), b"")

    def test_a_page_elsewhere_changes_nothing(self):
        request = {"sku": self.sku, "on_hand": 1, "request_id": "p-" + self.sku}
        address = f"{self.leader.host}:{self.leader.port}"
        for headers, words in (
            ({"Origin": "http://evil.example"}, "cross-origin"),
            ({"Host": "evil.example"}, "--host-names"),
            ({"Content-Type": "text/plain"}, "application/json"),
            ({"Sec-Fetch-Site": "cross-site"}, "cross-origin"),
        ):
            with self.subTest(headers):
                answer = self.connect(self.cluster.leader()).ledger("SetStock", request, {**JSON, **headers})
                self.assertIn(answer.status, (403, 415), answer)
                self.assertIn(words, answer.json["message"])
        self.assertEqual(self.leader.ask("GET", f"/holdfast.v1.Ledger/GetStock?sku={self.sku}").status, 404)
        self.assertEqual(self.leader.ledger("SetStock", request, {**JSON, "Origin": f"http://{address}"}).status, 200)


class HostNames(harness.TestCase):
    def test_a_trailing_dot_is_ignored(self):
        node = self.open_cluster(1, flags=("--host-names", "shop.example.com.", "--access", "off")).nodes[0]
        for host, status in (("shop.example.com", 200), ("shop.example.com.", 200), ("other.example.com.", 403)):
            with contextlib.closing(http.client.HTTPConnection(node.client_address, timeout=seconds(10))) as connection:
                connection.request("GET", "/holdfast.v1.Cluster/Status", headers={"Host": host})
                self.assertEqual(connection.getresponse().status, status, host)


class Ends(HttpCase):
    def test_a_stop_in_the_middle(self):
        """What has begun is answered, and the connection ends; a stream's reader is sent elsewhere."""
        cluster = self.open_cluster(3)
        node = cluster.followers()[0]
        watcher, idle, busy = (self.connect(node) for _ in range(3))
        watcher.request("GET", "/holdfast.v1.Ledger/Watch")
        stream = watcher.getresponse()
        stream.readline()
        for connection in (idle, busy):  # the node has both
            self.assertEqual(connection.ask("GET", "/holdfast.v1.Cluster/Status").status, 200)
        # Its body is still to come when the node begins to stop.
        body = json.dumps({"sku": "sku", "on_hand": 5, "request_id": "last"}).encode()
        busy.putrequest("POST", "/holdfast.v1.Ledger/SetStock")
        busy.putheader("Content-Type", "application/json")
        busy.putheader("Content-Length", str(len(body)))
        busy.endheaders(body[:5])
        wait_until(lambda: node.status() is not None, "it does not answer")
        node.process.terminate()
        self.assertEqual(idle.sock.recv(100), b"")
        busy.send(body[5:])
        answer = Answer(busy.getresponse())
        self.assertEqual((answer.status, answer.headers.get("connection")), (200, "close"), answer)
        lines = stream.read().decode().splitlines()
        self.assertEqual(json.loads(lines[-1])["code"], "unavailable", lines)
        self.assertEqual(node.wait_exit(), 0)
        node.start()
        cluster.wait_ready()
        self.assertEqual(self.connect(node).ask("GET", "/holdfast.v1.Ledger/GetStock?sku=sku").json["stock"]["onHand"], 5)
        cluster.check_sound()

    def test_idle_browsers_cost_little(self):
        """Two thousand connections that have loaded something and stay."""
        import resource

        count = 2000
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        if hard != resource.RLIM_INFINITY and hard < 2 * count:
            self.skipTest(f"only {hard} files may be open here")
        resource.setrlimit(resource.RLIMIT_NOFILE, (2 * count, hard))
        node = self.open_cluster(1).leader()
        node.stubs.ledger.SetStock(set_stock("sku", 1))
        before = node.resident_bytes()
        host, port = node.client_address.rsplit(":", 1)
        request = f"GET /holdfast.v1.Ledger/GetStock?sku=sku HTTP/1.1\r\nHost: {node.client_address}\r\n\r\n".encode()
        connections = []
        self.addCleanup(lambda: [each.close() for each in connections])
        for _ in range(count):
            each = socket.create_connection((host, int(port)), timeout=seconds(10))
            each.sendall(request)
            self.assertTrue(each.recv(4096).startswith(b"HTTP/1.1 200 "))
            connections.append(each)
        grown = node.resident_bytes() - before
        print(f"{count} idle connections take {grown / 1024 / count:.1f} KiB each", flush=True)
        if not harness.SANITIZED:
            self.assertLess(grown, 100 << 20)
        # They are still good, and others are not kept waiting.
        connections[0].sendall(request)
        self.assertTrue(connections[0].recv(4096).startswith(b"HTTP/1.1 200 "))
        stubs = Stubs(node.client_address)
        self.addCleanup(stubs.close)
        self.assertEqual(stubs.ledger.SetStock(set_stock("sku", 2), timeout=seconds(10)).verdict, 1)

    def test_slow_clients_hold_up_nobody(self):
        node = self.open_cluster(1).leader()
        host, port = node.client_address.rsplit(":", 1)
        slow = [socket.create_connection((host, int(port)), timeout=seconds(20)) for _ in range(50)]
        self.addCleanup(lambda: [each.close() for each in slow])
        stop = threading.Event()
        self.addCleanup(stop.set)

        def drip():
            request = b"POST /holdfast.v1.Ledger/SetStock HTTP/1.1\r\nHost: localhost\r\nX-Slow: " + b"x" * 10_000
            for at in range(len(request)):
                if stop.wait(0.05):
                    return
                for each in slow:
                    try:
                        each.sendall(request[at : at + 1])
                    except OSError:
                        return

        thread = threading.Thread(target=drip, daemon=True)
        thread.start()
        connection = self.connect(node)
        for number in range(100):
            answer = connection.ledger("SetStock", {"sku": "sku", "on_hand": number, "request_id": f"r-{number}"})
            self.assertEqual(answer.status, 200, answer)
        # However little comes at a time, the head must be whole in ten seconds.
        said = slow[0].recv(4096)
        self.assertTrue(said.startswith(b"HTTP/1.1 503 ") and b"nothing was executed" in said, said)
        stop.set()
        thread.join()


if __name__ == "__main__":
    harness.main()
