#!/usr/bin/python3
"""Credentials that expire, are rotated, or cannot be read."""

import json
import os
import subprocess
import time

import harness
from certificates import Certificates
from harness import BUILD, HOLDFAST, HOLDFASTD, WORK, holdfast, seconds, spawn, wait_until
from secured_node import SecuredNode
from test_access import ask_http

from cluster import HOST, new_address

GATEWAY = BUILD / "gateway" / "holdfast-gateway"
DROPPED = "-dac_override,-dac_read_search"
OBEY_FILE_MODES = ("setpriv", f"--bounding-set={DROPPED}", f"--inh-caps={DROPPED}") if os.geteuid() == 0 else ()


class ProgramCase(harness.TestCase):
    def start(self, *command, **environment):
        """Starts a program that obeys file modes even as root. Returns the process and the file with its output."""
        log = WORK.new("program") / "output"
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("HOLDFAST_", "AWS_"))}
        with log.open("wb") as output:
            process = spawn([*OBEY_FILE_MODES, *command], stdout=output, stderr=output, env=inherited | environment)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        return process, log

    def wait_for(self, log, text):
        wait_until(lambda: text in log.read_text(), lambda: f"{text!r} in: {log.read_text()}", 60)


class Tokens(ProgramCase):
    def setUp(self):
        self.node = SecuredNode(self)

    def order(self, token):
        body = json.dumps({"orderId": "order", "lines": [{"sku": "TEA", "quantity": 1}]}).encode()
        return ask_http(self.node.address, "/holdfast.v1.Ledger/Reserve", token, body)[0]

    def test_denied_calls_are_counted(self):
        node = self.node
        node.run("stock", "set", "TEA", 5)
        self.assertEqual(self.order(node.add_token("shop", "sell", "--ttl", "90d")), 200)
        self.assertEqual(ask_http(node.address, "/", None)[0], 401)  # the console's login page
        self.assertEqual(node.denied_calls(), {})

        expiring = node.add_token("shop", "sell", "--ttl", "1s")
        wait_until(lambda: self.order(expiring) == 401, "the token expires", 60)
        refused = holdfast("stock", "get", "TEA", endpoints=node.address, environment={"HOLDFAST_TOKEN": expiring})
        self.assertEqual(refused.returncode, 3, refused)
        expected = {"command UNAUTHENTICATED": 1, "read UNAUTHENTICATED": 1}
        self.assertEqual(node.denied_calls(), expected)
        wait_until(lambda: " expired 2" in node.run("user", "list"), "the token is listed as expired")
        self.assertIn(" until 2", node.run("user", "list"))
        self.assertEqual(node.run("user", "list", "-o", "json").count('"expires_at":"2'), 2)

        self.assertEqual(self.order(node.add_token("viewer", "read")), 403)
        scoped = node.add_token("mugs", "sell:MUG")
        self.assertEqual(self.order(scoped), 403)
        refused = holdfast("watch", endpoints=node.address, environment={"HOLDFAST_TOKEN": scoped})
        self.assertEqual(refused.returncode, 3, refused)
        self.assertEqual(node.denied_calls(), expected | {"command PERMISSION_DENIED": 2, "read PERMISSION_DENIED": 1})

    def test_a_gateway_counts_denied_calls(self):
        node, address = self.node, new_address()
        token_file = node.directory / "gateway.token"
        token_file.write_text(node.add_token("gateway", "sell"))
        options = ("--address", address, "--endpoints", node.address, "--token-file", token_file, "--access", "on")
        self.start(GATEWAY, *options)

        def is_healthy():
            try:
                return ask_http(address, "/health", None)[0] == 200
            except OSError:
                return False

        wait_until(is_healthy, "the gateway is healthy", 60)
        for each in (node.address, address):
            self.assertEqual(node.denied_calls(each), {})
        self.assertEqual(ask_http(address, "/metrics", "unknown")[0], 401)
        self.assertEqual(node.denied_calls(address), {"read UNAUTHENTICATED": 1})

    def test_the_watch_command_follows_its_token_file(self):
        node = self.node
        token_file = node.directory / "consumer.token"
        old, new = (node.add_token("consumer", "read") for _ in range(2))
        token_file.write_text(old)
        watch, log = self.start(HOLDFAST, "watch", "--endpoints", node.address, "--token-file", token_file)
        node.wait_for_streams(1)
        node.run("stock", "set", "FIRST", 10)
        self.wait_for(log, "FIRST")

        token_file.write_text(new)
        node.revoke("consumer", old)
        node.wait_for_denied_watches(1)
        node.run("stock", "set", "SECOND", 10)
        self.wait_for(log, "SECOND")

        node.revoke("consumer", new)
        self.assertEqual(watch.wait(seconds(60)), 3)
        for text in ("FIRST", "SECOND", "the token is unknown or was revoked"):
            self.assertEqual(log.read_text().count(text), 1, log.read_text())


class UnreadableFiles(ProgramCase):
    def setUp(self):
        self.certificates = Certificates()
        self.directory = self.certificates.directory
        self.ca, self.crt, self.key = (self.directory / name for name in ("ca.crt", f"{HOST}.crt", f"{HOST}.key"))
        self.token = self.directory / "token"
        self.token.touch(0o600)
        self.token.write_text("x" * 43)

    def node_command(self):
        identity = ("--id", 1, "--initial-cluster", f"1={new_address()}", "--client-address", new_address())
        tls = ("--tls", "require", "--tls-ca", self.ca, "--node-cert", self.crt, "--node-key", self.key)
        return HOLDFASTD, "--data", WORK.new("data"), *identity, *tls, "--access", "on", "--admin-token", self.token

    def gateway_command(self):
        return GATEWAY, "--address", new_address(), "--endpoints", new_address()

    def assert_reported(self, files, *command, **environment):
        for file in files:
            with self.subTest(file=file.name):
                file.chmod(0)
                try:
                    process, log = self.start(*command, **environment)
                    self.wait_for(log, f"{file}: Permission denied")
                    process.kill()
                    process.wait()
                finally:
                    file.chmod(0o600)

    def test_node(self):
        self.assert_reported([self.ca, self.crt, self.key, self.token], *self.node_command())

    def test_command_line(self):
        options = ("--tls-ca", self.ca, "--tls-cert", self.crt, "--tls-key", self.key, "--token-file", self.token)
        command = (HOLDFAST, "stock", "list", "--endpoints", new_address(), *options)
        self.assert_reported([self.ca, self.crt, self.key, self.token], *command)

    def test_gateway(self):
        server = ("--tls", "require", "--server-cert", self.crt, "--server-key", self.key)
        client = ("--tls-ca", self.ca, "--token-file", self.token)
        self.assert_reported([self.ca, self.crt, self.key, self.token], *self.gateway_command(), *server, *client)

    def test_brokers(self):
        options = ("--broker-ca", self.ca, "--broker-cert", self.crt, "--broker-key", self.key)
        for scheme in ("amqps", "kafkas"):
            command = (*self.gateway_command(), "--broker-url", f"{scheme}://{new_address()}", *options)
            self.assert_reported([self.ca, self.crt, self.key], *command)

    def test_bucket(self):
        environment = {"AWS_ENDPOINT_URL": f"https://{new_address()}", "AWS_CA_BUNDLE": str(self.ca)}
        environment |= {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret"}
        self.assert_reported([self.ca], HOLDFAST, "archive", "list", "s3://bucket/archive", **environment)

    def test_cert(self):
        command = (HOLDFAST, "cert", "client", "shop", "--dir", self.directory)
        self.assert_reported([self.ca, self.directory / "ca.key"], *command)
        self.directory.chmod(0)
        self.addCleanup(self.directory.chmod, 0o700)
        self.wait_for(self.start(*command)[1], f"{self.ca}: Permission denied")

    def replace_with_unreadable_copy(self, file):
        copy = file.with_suffix(".new")
        copy.write_bytes(file.read_bytes())
        copy.chmod(0)
        copy.rename(file)

    def test_a_renewed_file_is_loaded_once_it_is_readable(self):
        server = ("--tls", "require", "--server-cert", self.crt, "--server-key", self.key)
        _, log = self.start(*self.gateway_command(), *server, "--token-file", self.token)
        self.wait_for(log, "started")
        for file in (self.key, self.token):
            self.replace_with_unreadable_copy(file)
        for file in (self.key, self.token):
            self.wait_for(log, f"{file}: Permission denied")
            file.chmod(0o600)
        self.wait_for(log, "reloaded the TLS files")
        self.wait_for(log, "loaded a new token")


class ExpiredAuthority(harness.TestCase):
    def expire(self, certificates):
        """Signs the CA's certificate again, so that it expires at once."""
        ca = certificates.directory / "ca.crt"
        command = ["openssl", "x509", "-in", ca, "-signkey", certificates.path("ca.key"), "-days", "0"]
        ca.write_bytes(subprocess.run(command, capture_output=True, check=True).stdout)
        expired_at = int(time.time()) + 1
        wait_until(lambda: time.time() > expired_at, "the CA has expired")

    def test_cert_refuses_it(self):
        certificates = Certificates()
        self.expire(certificates)
        before = {file: file.read_bytes() for file in certificates.directory.iterdir()}
        for words in (("node", HOST, "--overwrite"), ("gateway", "gateway.example"), ("client", "shop")):
            refused = holdfast("cert", *words, "--dir", certificates.directory)
            self.assertEqual(refused.returncode, 2, refused)
            self.assertIn(f"{certificates.path('ca.crt')}: the CA certificate expired on 2", refused.stderr)
        self.assertEqual({file: file.read_bytes() for file in certificates.directory.iterdir()}, before)

    def test_a_client_names_it_until_it_is_replaced(self):
        old, new = Certificates(), Certificates()
        cluster = self.new_cluster(1)
        cluster.nodes[0].environment = old.node("require")
        cluster.nodes[0].credentials = old.credentials
        cluster.start()

        def read(timeout):
            return holdfast("stock", "list", "--timeout", timeout, endpoints=cluster.endpoints, environment=old.client)

        self.assertEqual(read("30s").returncode, 0)
        self.expire(old)
        refused = read("3s")
        self.assertEqual(refused.returncode, 3, refused)
        name = f"the CA certificate 'CN=Holdfast CA,O=Holdfast' in {old.path('ca.crt')}"
        self.assertIn(f"{name} expired on 2", refused.stderr)

        # An expired CA beside its successor does no harm.
        (old.directory / "ca.crt").write_bytes(old.read("ca.crt") + new.read("ca.crt"))
        for file in (f"{HOST}.crt", f"{HOST}.key", "orders.crt", "orders.key"):
            (new.directory / file).rename(old.directory / file)
        replaced = read("30s")
        self.assertEqual(replaced.returncode, 0, replaced)


if __name__ == "__main__":
    harness.main()
