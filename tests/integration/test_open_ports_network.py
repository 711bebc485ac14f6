#!/usr/bin/python3
"""Nodes and gateways on addresses that other machines could reach, in a private network that this test creates."""

import itertools
import shutil
import subprocess

import harness  # isort: skip  (first: it finds grpcio and the stubs)
import grpc
from harness import HOLDFASTD, WORK, wait_until
from load import Load
from test_kubernetes import SUBNET, enter_private_network, make_bridge, raise_loopback
from test_open_ports import GATEWAY, OpenPortsCase, run

INTERFACE = f"{SUBNET}.1"
HOSTS = ("0.0.0.0", "[::]", "stock.test", "mixed.test", INTERFACE, f"[::ffff:{INTERFACE}]")
NAMES = f"127.0.0.1 localhost\n127.0.1.1 local.test\n127.0.0.1 mixed.test\n{INTERFACE} stock.test mixed.test\n"
START_AND_CHECK = ((), ("--check-config",))
OFF = ("--access", "off", "--tls", "off")
PORTS = itertools.count(8000)


def address_on(host):
    return f"{host}:{next(PORTS)}"


class Addresses(OpenPortsCase):
    def warnings_of(self, command):
        """Starts the program, and returns its warnings about access."""
        log = WORK.new("log") / "log"
        with log.open("w") as output:
            process = harness.spawn(command, stderr=output)
        try:
            wait_until(lambda: '"started"' in log.read_text(), log.read_text, 20)
        finally:
            process.kill()
            process.wait()
        shutil.rmtree(self.directory / "data", ignore_errors=True)
        return "".join(line for line in log.read_text().splitlines() if '"event":"access"' in line)

    def test_no_kind_of_address_serves_without_an_option(self):
        for host in HOSTS:
            for command, option in (
                (self.node(client=address_on(host)), "access"),
                (self.node(peer=address_on(host)), "tls"),
                ((*self.node(client=address_on(host)), "--access", "on"), "tls"),
                ((GATEWAY, "--address", address_on(host)), "access"),
                ((GATEWAY, "--address", address_on(host), "--access", "on"), "tls"),
            ):
                with self.subTest(command):
                    self.assert_refused(command, f"the option {option} is not set", START_AND_CHECK)

    def test_each_kind_serves_with_a_warning_if_the_operator_says_so(self):
        for host in HOSTS:
            with self.subTest(host):
                node = (*self.node(address_on(host), address_on(host)), *OFF)
                self.assertIn("has full access. Set --access on", self.warnings_of(node))
                gateway = (GATEWAY, "--address", address_on(host), "--access", "off")
                self.assertIn("Use --access on", self.warnings_of(gateway))
        node = (*self.node(address_on(INTERFACE)), "--access", "on", "--tls", "off")
        self.assertIn("Set --tls require", self.warnings_of(node))
        gateway = (GATEWAY, "--address", address_on(INTERFACE), "--access", "on", "--tls", "off")
        self.assertIn("Use --tls require", self.warnings_of(gateway))

    def test_a_published_playground_with_tokens_starts_its_gateway(self):
        log = WORK.new("log") / "log"
        options = ("--dir", self.directory / "playground", "--listen", "0.0.0.0", "--access", "--gateway")
        with log.open("w") as output:
            process = harness.spawn([harness.HOLDFAST, "playground", *options], stdout=output, stderr=output)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        wait_until(lambda: "ready:" in log.read_text(), log.read_text, 60)

    def test_a_name_for_loopback_needs_no_option(self):
        for host in ("local.test", "[::1]", "[::ffff:127.0.0.1]"):
            self.assertEqual(self.warnings_of(self.node(address_on(host), address_on(host))), "")
            self.assertEqual(self.warnings_of((GATEWAY, "--address", address_on(host))), "")

    def test_an_unknown_name_is_a_failure_that_systemd_retries(self):
        for command in (self.node(client="unknown.test:7070"), (GATEWAY, "--address", "unknown.test:7060")):
            done = run(*command)
            self.assertEqual((done.returncode, "cannot resolve" in done.stderr), (1, True), done)


class Clusters(OpenPortsCase):
    def test_a_peer_address_from_the_member_list_needs_tls(self):
        cluster = self.new_cluster(1, flags=("--log-segment-bytes", "1MiB"))
        (node,) = cluster.nodes
        node.data = self.directory / "data"
        node.told = ["--id", 1, "--initial-cluster", f"1={address_on(INTERFACE)}", "--tls", "off"]
        for has_snapshot in (False, True):
            cluster.start()
            if has_snapshot:
                self.assertEqual(harness.holdfast("cluster", "snapshot", endpoints=cluster.endpoints).returncode, 0)
            self.assertEqual(node.terminate(), 0)
            restart = (HOLDFASTD, "--data", node.data, "--client-address", node.client_address)
            self.assert_refused(restart, f"reach {INTERFACE}:.* option tls is not set", START_AND_CHECK)
            node.told = ["--tls", "off"]

    def start_selling(self, config):
        cluster = self.new_cluster(3, election_timeout_ms=1000, flags=config)
        for node in cluster.nodes:
            node.client_address, node.peer_address = address_on(INTERFACE), address_on(INTERFACE)
        members = ",".join(f"{node.id}={node.peer_address}" for node in cluster.nodes)
        for node in cluster.nodes:
            node.told = ["--id", node.id, "--initial-cluster", members]
        cluster.start()
        load = Load(cluster, clients=3)
        self.addCleanup(load.stop)
        load.wait_more(25, 60)
        return cluster, load

    def restart(self, cluster, load, node):
        self.assertEqual(node.terminate(), 0)
        node.start()
        cluster.wait_ready(60)
        cluster.wait_caught_up(node, 60)
        load.wait_more(25, 60)

    def test_an_open_cluster_enables_tls_and_then_access_control(self):
        files, _ = self.certificates(INTERFACE)
        credentials = grpc.ssl_channel_credentials(files[-1].read_bytes())
        config = self.config("tls = off\naccess = off\n")
        cluster, load = self.start_selling((*config, *files, "--admin-token", self.token))
        for tls, access in (("accept", "off"), ("dial", "off"), ("require", "off"), ("require", "on")):
            self.config(f"tls = {tls}\naccess = {access}\n")
            for node in [*cluster.followers(), cluster.leader()]:
                self.restart(cluster, load, node)
            load.credentials, load.token = credentials, self.token.read_text().strip()
            for node in cluster.nodes:
                node.close_stubs()
                node.credentials, node.token = load.credentials, load.token
        load.stop()
        load.check(self)
        anonymous = harness.holdfast("stock", "list", "--tls-ca", files[-1], endpoints=cluster.endpoints)
        self.assertEqual((anonymous.returncode, "token" in anonymous.stderr), (3, True), anonymous)


if __name__ == "__main__":
    if not enter_private_network():
        harness.skip_program("network namespaces need root, and a kernel that permits them")
    raise_loopback()
    make_bridge()
    harness.proxy.bypass(INTERFACE)
    for name, text in (("hosts", NAMES), ("host.conf", "multi on\n"), ("nsswitch.conf", "hosts: files\n")):
        replacement = WORK.new("etc") / name
        replacement.write_text(text)
        subprocess.run(["mount", "--bind", replacement, f"/etc/{name}"], check=True)
    harness.main()
