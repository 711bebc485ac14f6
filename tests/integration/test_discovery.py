#!/usr/bin/python3
"""A node from the files of `cluster prepare`, among what a shop runs: the DNS or Consul lists it, and a configuration centre feeds its options.

All is at its usual port, in a network of this test's own. The name server and the centre are stand-ins; Consul is the real one.
"""

import contextlib
import http.server
import json
import os
import re
import shutil
import socket
import socketserver
import struct
import subprocess
import sys
import threading

import harness  # first: it finds grpcio and the stubs
import grpc
import health_pb2
import health_pb2_grpc

from cluster import HOST
from harness import BUILD, HOLDFASTD, SOURCES, WORK, holdfast, seconds, wait_until
from test_kubernetes import enter_private_network, raise_loopback

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools

GATEWAY = BUILD / "gateway" / "holdfast-gateway"
CONSUL_FILES = sorted((SOURCES / "packaging/consul").glob("*.json"))
AT_CONSUL = "srv:holdfast.service.consul@127.0.0.1:8600"
TYPE_A, TYPE_SRV, NO_SUCH_NAME = 1, 33, 3


def manual_section(page, heading):
    text = (SOURCES / "docs/operating" / page).read_text()
    return re.split(r"^#+ ", text.partition(f"# {heading}\n")[2], maxsplit=1, flags=re.MULTILINE)[0]


def dns_name(name):
    return b"".join(bytes([len(label)]) + label.encode() for label in name.split(".")) + b"\0"


def dns_record(name, kind, data):
    return name + struct.pack("!HHIH", kind, 1, 0, len(data)) + data


class NameServer(socketserver.BaseRequestHandler):
    """The server's `nodes`: {name: [(host, port, address)]}."""

    def handle(self):
        message, connection = self.request
        name = message[12 : message.index(b"\0", 12) + 1]
        question = message[12 : 12 + len(name) + 4]
        nodes = next((nodes for known, nodes in self.server.nodes.items() if dns_name(known) == name), [])
        records = [dns_record(b"\xc0\x0c", TYPE_SRV, struct.pack("!HHH", 1, 1, port) + dns_name(host)) for host, port, _ in nodes]
        records += [dns_record(dns_name(host), TYPE_A, socket.inet_aton(address)) for host, _, address in nodes]
        head = message[:2] + struct.pack("!HHHHH", 0x8580 | (0 if nodes else NO_SUCH_NAME), 1, len(nodes), 0, len(nodes))
        connection.sendto(head + question + b"".join(records), self.client_address)


class Centre(http.server.BaseHTTPRequestHandler):
    """Has the server's `text` where Nacos would; None: it has lost it."""

    def do_GET(self):
        is_there = self.path.startswith("/nacos/v1/cs/configs?") and self.server.text is not None
        self.send_response(200 if is_there else 404)
        self.end_headers()
        self.wfile.write(self.server.text.encode() if is_there else b"config data not exist")

    def log_message(self, *_):
        pass


def stop(process):
    process.terminate()
    process.wait(seconds(30))


def start(add_cleanup, log, *command):
    with log.open("ab") as file:
        process = harness.spawn(command, stdout=file, stderr=file)
    add_cleanup(stop, process)
    return process


def serves(address, service="", credentials=None):
    with grpc.secure_channel(address, credentials) if credentials else grpc.insecure_channel(address) as channel:
        try:
            reply = health_pb2_grpc.HealthStub(channel).Check(health_pb2.HealthCheckRequest(service=service), timeout=seconds(2))
        except grpc.RpcError:
            return False
    return reply.status == health_pb2.HealthCheckResponse.SERVING


class InAShop(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = WORK.new("shop")
        for name, text in (("hosts", f"127.0.0.1 localhost nacos.shop\n{HOST} stock-1.shop\n"), ("resolv.conf", "nameserver 127.0.0.1\n")):
            (cls.directory / name).write_text(text)
            subprocess.run(["mount", "--bind", cls.directory / name, f"/etc/{name}"], check=True)
        cls.prepared = cls.directory / "cluster"
        result = holdfast("cluster", "prepare", "127.0.0.1", "--dir", cls.prepared)
        assert result.returncode == 0, result
        cls.etc = cls.prepared / "node-1"
        file = cls.etc / "node.conf"
        file.write_text(cls.here(file.read_text()))
        cls.log = cls.directory / "node.log"
        cls.node = start(cls.addClassCleanup, cls.log, HOLDFASTD, "--config", file, "--disk-reserve", "0", "--log-segment-bytes", "1MiB")
        cls.credentials = grpc.ssl_channel_credentials((cls.prepared / "ca.crt").read_bytes())
        cls.operator = {"HOLDFAST_TLS_CA": str(cls.prepared / "ca.crt"), "HOLDFAST_TOKEN_FILE": str(cls.prepared / "admin.token")}
        wait_until(lambda: '"waiting"' in cls.log.read_text(), cls.log.read_text, 20, pause=0.05)
        result = holdfast("cluster", "init", endpoints="127.0.0.1:7070", environment=cls.operator)
        assert result.returncode == 0, result
        wait_until(lambda: serves("127.0.0.1:7070", credentials=cls.credentials), cls.log.read_text, 20, pause=0.05)

    @classmethod
    def here(cls, text):
        return text.replace("/etc/holdfast", str(cls.etc)).replace("/var/lib/holdfast", str(cls.directory / "data"))

    def serve(self, server):
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def list_nodes(self, port, name, *nodes):
        self.serve(socketserver.UDPServer(("127.0.0.1", port), NameServer)).nodes = {name: nodes}

    def gateway_command(self, endpoints):
        return [GATEWAY, "--endpoints", endpoints, "--tls-ca", self.prepared / "ca.crt", "--token-file", self.prepared / "admin.token"]

    def start_gateway(self, endpoints):
        log = WORK.new("gateway") / "log"
        process = start(self.addCleanup, log, *self.gateway_command(endpoints))
        wait_until(lambda: serves("127.0.0.1:7060"), log.read_text, 20, pause=0.05)
        return process

    def test_the_prepared_node_asks_who_calls(self):
        script = f". {self.prepared}/env && {harness.HOLDFAST} stock set tea 5 && unset HOLDFAST_TOKEN_FILE && ! {harness.HOLDFAST} stock get tea"
        result = subprocess.run(["sh", "-c", script], capture_output=True, text=True, timeout=seconds(60), check=False)
        self.assertEqual(result.returncode, 0, result)
        self.assertIn("token", result.stderr)
        self.assertFalse(serves("127.0.0.1:7070"), "it answers without TLS")

    def test_a_name_server_that_is_named_gives_addresses(self):
        """Nobody else knows the hosts of Consul's records, and no certificate has them. The first node is gone."""
        self.assertIn(AT_CONSUL, manual_section("discovery.md", "DNS SRV records"))
        self.list_nodes(8600, "holdfast.service.consul", ("gone.node.dc1.consul", 7072, "127.0.0.1"), ("one.node.dc1.consul", 7070, "127.0.0.1"))
        for words in (("stock", "set", "cup", "3"), ("cluster", "status")):
            result = holdfast(*words, endpoints=AT_CONSUL, environment=self.operator)
            self.assertEqual(result.returncode, 0, result)
        self.assertIn("127.0.0.1:7070", result.stdout)
        self.start_gateway(AT_CONSUL)

    def test_the_machines_resolver_gives_names(self):
        """As certificates have them."""
        port = int(self.open_cluster(1).nodes[0].client_address.rpartition(":")[2])
        self.list_nodes(53, "_holdfast._tcp.shop", ("stock-1.shop", port, "127.0.0.9"))
        result = holdfast("cluster", "snapshot", "-o", "json", environment={"HOLDFAST_ENDPOINTS": "srv:_holdfast._tcp.shop"})
        self.assertEqual(result.returncode, 0, result)
        self.assertIn(f"stock-1.shop:{port}", result.stdout)

    def test_no_node_is_found(self):
        self.list_nodes(8600, "other.service.consul")
        for endpoints, status, words in (
            (AT_CONSUL, 3, "lists no node"),
            ("srv:holdfast.service.consul@127.0.0.1:8601", 3, "did not respond"),
            ("srv:holdfast.service.consul:7070", 2, "expected srv:NAME"),
        ):
            for verb in (("stock", "get", "tea"), ("cluster", "status")):
                result = holdfast(*verb, endpoints=endpoints)
                self.assertEqual((result.returncode, len(result.stderr.splitlines())), (status, 1), result)
                self.assertIn(words, result.stderr)
            result = subprocess.run(self.gateway_command(endpoints), capture_output=True, text=True, timeout=seconds(20), check=False)
            self.assertEqual(result.returncode, 1, result)
            self.assertIn(words, result.stderr)

    def test_the_checks_for_consul_pass(self):
        self.start_gateway("127.0.0.1:7070")
        self.assertEqual(len(CONSUL_FILES), 2)
        for file in CONSUL_FILES:
            service = json.loads(file.read_text())["service"]
            address, _, name = service["check"]["grpc"].partition("/")
            self.assertEqual(address, f"127.0.0.1:{service['port']}")
            self.assertTrue(serves(address, name, self.credentials if service["check"]["grpc_use_tls"] else None), file)

    def test_consul_lists_what_serves(self):
        consul = tools.conda_program("consul")
        log = WORK.new("consul") / "log"
        files = [f"-config-file={file}" for file in CONSUL_FILES]
        start(self.addCleanup, log, consul, "agent", "-dev", "-node=one", "-hcl=disable_update_check=true", *files)
        wait_until(lambda: holdfast("cluster", "status", endpoints=AT_CONSUL, environment=self.operator).returncode == 0, log.read_text, 30, pause=0.2)

        def lists_a_gateway():
            asked = holdfast("cluster", "status", "--timeout", "1s", endpoints="srv:inventory-service.service.consul@127.0.0.1:8600")
            return "127.0.0.1:7060" in asked.stdout + asked.stderr

        self.assertFalse(lists_a_gateway())
        gateway = self.start_gateway(AT_CONSUL)
        wait_until(lists_a_gateway, log.read_text, 30, pause=0.2)
        stop(gateway)
        wait_until(lambda: not lists_a_gateway(), log.read_text, 30, pause=0.2)

    def test_a_centre_feeds_the_options(self):
        """By the manual's script."""
        if shutil.which("curl") is None:
            self.skipTest("curl is not installed")
        script = self.here(re.search(r"(?s)```sh\n(.*?)```", manual_section("configuration.md", "Using a configuration service"))[1])
        stand_ins = f'runuser() {{ shift 3; "$@"; }}; systemctl() {{ echo "$1"; kill -HUP {self.node.pid}; }}\n'
        centre = self.serve(http.server.HTTPServer(("127.0.0.1", 8848), Centre))
        file = self.etc / "node.conf"
        shutil.copy(file, self.etc / "own.conf")

        def feed(text):
            centre.text = text
            environment = {"PATH": f"{HOLDFASTD.parent}:{os.environ['PATH']}"}
            result = subprocess.run(["sh", "-c", stand_ins + script], capture_output=True, text=True, timeout=seconds(30), env=environment, check=False)
            return result.returncode == 0, result.stdout

        def reloads():
            return [line for line in map(json.loads, self.log.read_text().splitlines()) if line["event"] == "reload"]

        good = "log-level = debug\ndata = /var/lib/other"
        self.assertEqual(feed(good), (True, "reload\n"))
        (told,) = wait_until(reloads, self.log.read_text)
        self.assertEqual((told["changed"], told["needs_restart"]), ("log-level: info -> debug", "nothing"))
        fed = file.read_text()
        self.assertEqual([feed(text) for text in (good, "log-level = loud\n", "access = off\n", None)], [(True, ""), *[(False, "")] * 3])
        self.assertEqual(file.read_text(), fed)


if __name__ == "__main__":
    with contextlib.suppress(tools.Missing):  # its case reports the skip
        tools.conda_program("consul")  # now, because the private network reaches no registry
    if not enter_private_network():
        harness.skip_program("a network of its own needs root")
    raise_loopback()
    harness.main()
