#!/usr/bin/python3
"""Options that would leave a node or a gateway open by accident are refused. Nothing here listens beyond loopback;
test_open_ports_network.py does that in a network namespace."""

import contextlib
import http.client
import json
import re
import shlex
import subprocess

import harness  # isort: skip  (first: it finds grpcio and the stubs)
from harness import BUILD, HOLDFASTD, WORK, seconds, wait_until
from test_reload import Configured

from cluster import new_address

GATEWAY = BUILD / "gateway/holdfast-gateway"


def run(*command, environment=None):
    words = list(map(str, command))
    return subprocess.run(words, env=environment, capture_output=True, text=True, timeout=seconds(60), check=False)


def contents(directory):
    return {path: (path.stat().st_mtime_ns, path.is_file() and path.read_bytes()) for path in directory.rglob("*")}


def advice_of(recovery):
    assert recovery.returncode == 0, recovery
    return shlex.split(re.search(r"start it: +holdfastd (.*)", recovery.stdout)[1])


class OpenPortsCase(harness.TestCase):
    def setUp(self):
        self.directory = WORK.new("ports")
        self.token = self.directory / "admin.token"
        self.token.touch(0o600)
        self.token.write_text("an-admin-token-for-this-test\n")

    def certificates(self, *hosts):
        """Returns the options with the files of a node, and those with the files of a gateway."""
        certs = self.directory / "certs"
        for words in (("ca",), ("node", *hosts), ("gateway", "shop", *hosts)):
            made = harness.holdfast("cert", *words, "--dir", certs)
            self.assertEqual(made.returncode, 0, made)
        node = ("--node-cert", certs / f"{hosts[0]}.crt", "--node-key", certs / f"{hosts[0]}.key")
        gateway = ("--server-cert", certs / "shop.crt", "--server-key", certs / "shop.key")
        return (*node, "--tls-ca", certs / "ca.crt"), (*gateway, "--client-ca", certs / "ca.crt")

    def node(self, client=None, peer=None):
        advertised = new_address()
        return (
            *(HOLDFASTD, "--id", 1, "--data", self.directory / "data", "--initial-cluster", f"1={advertised}"),
            *("--client-address", client or new_address(), "--advertise-client", new_address()),
            *("--peer-address", peer or advertised, "--log-segment-bytes", "1MiB", "--memory", "256MiB"),
        )

    def config(self, text):
        file = self.directory / "options.conf"
        file.write_text(text)
        return "--config", file

    def assert_refused(self, command, pattern, modes=(("--check-config",),), environment=None):
        before = contents(self.directory)
        for mode in modes:
            done = run(*command, *mode, "--log-file", self.directory / "log", environment=environment)
            self.assertEqual(done.returncode, 2, done)
            self.assertRegex(json.loads(done.stderr.splitlines()[-1])["message"], pattern)
        self.assertEqual(contents(self.directory), before)

    def assert_accepted(self, command):
        done = run(*command, "--check-config")
        self.assertEqual(done.returncode, 0, done)
        return done.stdout


class Node(OpenPortsCase):
    def test_loopback_needs_no_option(self):
        for host in ("127.0.0.1", "127.8.9.10", "localhost"):
            self.assert_accepted(self.node(f"{host}:7070", f"{host}:7071"))
            self.assert_accepted((*self.node(f"{host}:7070"), "--access", "on", "--admin-token", self.token))
            self.assert_accepted((GATEWAY, "--address", f"{host}:7060"))

    def test_the_client_port_needs_access(self):
        node = self.node(client="0.0.0.0:7070")
        self.assert_refused(node, r"reach 0\.0\.0\.0:7070.* Set `access = on` \(.* set `access = off`$")
        self.assert_refused((*node, "--tls", "off"), "option access is not set")
        self.assert_refused(node, "option access is not set", environment={"HOLDFAST_ACCESS": ""})
        self.assert_accepted((*node, "--access", "off"))

    def test_tokens_and_the_peer_port_need_tls(self):
        files, _ = self.certificates("127.0.0.1")
        for node in (self.node(peer="0.0.0.0:7071"), (*self.node(client="0.0.0.0:7070"), "--access", "on")):
            self.assert_refused((*node, *files), r"reach 0\.0\.0\.0:707.* Set `tls = require` \(.* set `tls = off`$")
            for mode in ("off", "accept", "dial", "require"):
                self.assert_accepted((*node, *files, "--tls", mode))

    def test_one_refusal_names_both_options(self):
        node = self.node("0.0.0.0:7070", "0.0.0.0:7071")
        self.assert_refused(node, "Set `access = on` and `tls = require`.* set `access = off` and `tls = off`")

    def test_credentials_need_access_even_on_loopback(self):
        for option in ("--admin-token", "--jwt-keys"):
            self.assert_refused((*self.node(), option, self.token), f"^{option} is set.* Set `access = on`")
            self.assert_accepted((*self.node(), option, self.token, "--access", "off"))

    def test_a_file_gives_access_and_tls_one_value_each(self):
        for program in (self.node(), (GATEWAY,)):
            for name, later in (("access", "on"), ("tls", "require")):
                config = self.config(f"{name} = off\nlog-level = info\n{name} = {later}\n")
                self.assert_refused((*program, *config), f"options.conf:3: {name} has another value")
                self.assert_refused((*program, *config, f"--{name}", "off"), "has another value")
            same = 'access = off\ntls = off\naccess = "off" # again\ntls: OFF\nlog-level = info\nlog-level = debug\n'
            self.assert_accepted((*program, *self.config(same)))

    def test_the_printed_configuration_is_valid_and_states_nothing(self):
        printed = self.assert_accepted((*self.node(), "--election-timeout-ms", 50000))
        self.assertRegex(printed, r"(?m)^heartbeat-ms = 10000\b")
        self.assert_accepted((HOLDFASTD, *self.config(printed)))
        wider = ("--client-address", "0.0.0.0:7070", "--peer-address", "0.0.0.0:7071")
        self.assert_refused((HOLDFASTD, *self.config(printed), *wider), "`access = on` and `tls = require`")


class Gateway(OpenPortsCase):
    def test_it_needs_access_unless_every_caller_needs_a_certificate(self):
        _, files = self.certificates("127.0.0.1")
        gateway = (GATEWAY, "--address", "0.0.0.0:7060")
        for options in (
            (),
            ("--tls", "off"),
            ("--tls", "require", *files[:4]),
            ("--tls", "accept", *files),
            ("--tls", "require", *files, "--client-certs", "none"),
        ):
            self.assert_refused((*gateway, *options), "this gateway's roles. Set `access = on`.* set `access = off`$")
        for options in (("--access", "off"), ("--tls", "require", *files)):
            self.assert_accepted((*gateway, *options))

    def test_tokens_need_tls(self):
        _, files = self.certificates("127.0.0.1")
        gateway = (GATEWAY, "--address", "0.0.0.0:7060", "--access", "on")
        for options in ((), files[:4]):
            self.assert_refused((*gateway, *options), r"intercept tokens. Set `tls = require` \(.* set `tls = off`$")
        self.assert_refused(gateway, "option tls is not set", environment={"HOLDFAST_GATEWAY_TLS": ""})
        for mode in ("off", "accept", "require"):
            self.assert_accepted((*gateway, *files[:4], "--tls", mode))


class PublicNames(OpenPortsCase):
    """A proxy can publish a server that listens on loopback."""

    NAMES = "host-names = stock, Shop.example.com.\n"

    @contextlib.contextmanager
    def running(self, command, text):
        log = WORK.new("log") / "log"
        config = self.config(text)
        with log.open("w") as output:
            process = harness.spawn([*command, *config], stderr=output)
        try:
            running = Configured(config[1], log, process)
            wait_until(lambda: running.events("started") or process.poll() is not None, log.read_text, 20)
            self.assertIsNone(process.poll(), log.read_text())
            yield running
        finally:
            process.kill()
            process.wait()

    def ask(self, address):
        with contextlib.closing(http.client.HTTPConnection(address, timeout=seconds(20))) as connection:
            connection.request("GET", "/health", headers={"Host": "shop.example.com"})
            reply = connection.getresponse()
            return reply.status, reply.read().decode()

    def test_a_start_needs_access(self):
        for program in (self.node(), (GATEWAY,)):
            refusal = "name Shop.example.com, .* Set `access = on`.* set `access = off`$"
            self.assert_refused((*program, *self.config(self.NAMES)), refusal, ((), ("--check-config",)))
            for value in ("on", "off"):
                self.assert_accepted((*program, *self.config(self.NAMES), "--access", value))
            self.assert_accepted((*program, "--host-names", "stock,localhost,stock.shop.svc,a.INTERNAL."))

    def test_the_name_of_an_own_address_and_mandatory_certificates_need_no_access(self):
        node = list(self.node())
        node[node.index("--advertise-client") + 1] = "shop.example.com:7070"
        self.assert_accepted((*node, *self.config(self.NAMES)))
        _, files = self.certificates("127.0.0.1")
        gateway = (GATEWAY, *self.config(self.NAMES), "--tls", "require", *files)
        self.assert_accepted(gateway)
        self.assert_refused((*gateway, "--client-certs", "none"), "option access is not set")

    def test_a_reload_is_judged_by_the_running_access(self):
        address = new_address()
        for program in (self.node(address), (GATEWAY, "--address", address, "--endpoints", new_address())):
            for before, after, is_applied in (
                ("", "", False),
                ("", "access = on\n", False),
                ("", "access = off\n", False),
                ("access = off\n", "access = on\n", False),
                ("access = off\n", "access = off\n", True),
                ("access = on\n", "access = on\n", True),
            ):
                with (
                    self.subTest(program[0].name, before=before, after=after),
                    self.running(program, before) as running,
                ):
                    self.assertRegex(self.ask(address)[1], "turn on --access, restart, and add the name")
                    answer = running.reload(after + self.NAMES)
                    self.assertEqual(self.ask(address)[0] != 403, is_applied, answer)
                    if not is_applied:
                        self.assertIn("restart instead of reloading", answer["message"])
                        self.assertIn("host-names", running.reload(after + "host-names = stock\n")["changed"])

    def test_a_name_that_is_in_effect_blocks_no_reload(self):
        with self.running(self.node(), "access = off\n" + self.NAMES) as running:
            self.assertEqual(running.reload("access = on\n" + self.NAMES)["needs_restart"], "access")


class Recovery(OpenPortsCase):
    def test_it_needs_no_option_and_its_advice_keeps_access_control(self):
        cluster = self.open_cluster(1)
        backup = self.directory / "backup"
        self.assertEqual(harness.holdfast("backup", backup, endpoints=cluster.endpoints).returncode, 0)
        image = {"HOLDFAST_CLIENT_ADDRESS": "0.0.0.0:7070", "HOLDFAST_ADMIN_TOKEN": str(self.token)}
        self.assertEqual(run(HOLDFASTD, "--check-backup", backup, environment=image).returncode, 0)

        address, data = new_address(), self.directory / "restored data"
        config = self.config(f"client-address = {address}\naccess = on\nadmin-token = {self.token}\nmemory = 256MiB\n")
        place = ("--data", data, "--id", 1, "--peer-address", new_address())
        restored = run(HOLDFASTD, "--restore", backup, *place, environment=image)
        self.assertEqual(advice_of(restored), ["--config", "/etc/holdfast/node.conf", "--data", str(data)])
        confirmation = ("--confirm-data-loss", re.search(r"new_timeline +(\w+)", restored.stdout)[1])
        recovery = ("--data", data, "--force-new-cluster", self.directory / "new", *confirmation)
        forced = run(HOLDFASTD, *config, *recovery, environment=image)

        with (self.directory / "log").open("w") as log:
            node = harness.spawn([HOLDFASTD, *advice_of(forced)], stderr=log)
        self.addCleanup(node.wait)
        self.addCleanup(node.kill)

        def stock_list(*options):
            return harness.holdfast("stock", "list", *options, endpoints=address)

        wait_until(lambda: stock_list("--token-file", self.token).returncode == 0, "the node serves", 30)
        self.assertRegex(stock_list().stderr, "(?i)token")
        self.assertEqual(stock_list().returncode, 3)


if __name__ == "__main__":
    harness.main()
