#!/usr/bin/python3
"""Options that are checked before a start, and read again by SIGHUP; the log's file, which may be renamed, and whose disk may be full."""

import http.client
import json
import os
import re
import signal
import subprocess

import harness  # first: it finds grpcio and the stubs

from cluster import new_address, set_stock
from harness import HOLDFASTD, WORK, seconds, wait_until

GATEWAY = harness.BUILD / "gateway" / "holdfast-gateway"


def run(program, *arguments, **variables):
    """To its end, without the caller's options."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith("HOLDFAST_")}
    return subprocess.run([program, *map(str, arguments)], capture_output=True, text=True, timeout=seconds(20), check=False, env={**kept, **variables})


def lines_of(path):
    """A log's lines; each of them must be whole."""
    return [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []


def reloading(program):
    """The options that --help says to change at once."""
    text = run(program, "--help").stdout
    return set(re.search(r"These options apply immediately.*:\n(.*)", text)[1].replace(",", "").split())


class Configured:
    """A process with a configuration file, that is told to read it again."""

    def __init__(self, path, log, process):
        self.path, self.log, self.process = path, log, process

    def events(self, name):
        return [line for line in lines_of(self.log) if line["event"] == name]

    def reload(self, text=None):
        """The line that answers."""
        if text is not None:
            self.path.write_text(text)
        before = len(self.events("reload"))
        self.process.send_signal(signal.SIGHUP)
        return wait_until(lambda: self.events("reload")[before:], lambda: f"no answer to SIGHUP: {self.log.read_text()}")[-1]


class CheckConfig(harness.TestCase):
    def setUp(self):
        self.directory = WORK.new("check")
        self.data = self.directory / "data"
        self.file = self.directory / "node.conf"
        self.client, self.peer = new_address(), new_address()
        self.file.write_text(f"id = 1\ndata = {self.data}\nclient-address = {self.client}\ninitial-cluster = 1={self.peer}\n")

    def check(self, *arguments, **variables):
        return run(HOLDFASTD, "--check-config", "--config", self.file, *arguments, **variables)

    def refused(self, status, words, *arguments, **variables):
        result = self.check(*arguments, **variables)
        self.assertEqual((result.returncode, result.stdout), (status, ""), result.stderr)
        self.assertIn(words, json.loads(result.stderr.splitlines()[-1])["message"])

    def test_what_would_hold(self):
        result = self.check("--heartbeat-ms", "50", HOLDFAST_DISK_RESERVE="67108864")
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        for line in (
            f"id = 1  # {self.file}:1",
            "heartbeat-ms = 50  # --heartbeat-ms",
            "disk-reserve = 64MiB  # HOLDFAST_DISK_RESERVE",
            "election-timeout-ms = 300  # default",
            f"peer-address = {self.peer}  # --initial-cluster",
        ):
            self.assertIn(line, result.stdout.splitlines())
        self.assertFalse(self.data.exists(), "a check has made the data directory")
        # What it prints is a file of options that say the same.
        self.file.write_text(result.stdout)
        again = self.check()
        self.assertEqual((again.returncode, again.stderr), (0, ""))
        self.assertEqual(re.sub("  #.*", "", again.stdout), re.sub("  #.*", "", result.stdout))

    def test_refusals_are_those_of_a_start(self):
        self.refused(2, "unknown option --speed", "--speed", "9")
        self.refused(2, "at most a quarter", "--heartbeat-ms", "200")
        self.refused(2, "does not start a node", "--restore", "/nowhere", "--peer-address", new_address())
        self.refused(1, "is not assigned to this machine", "--client-address", "192.0.2.1:7070", "--access", "off")
        self.refused(1, "use different ports", "--client-address", self.peer)
        self.refused(1, "cannot create the data directory", "--data", self.directory / "not" / "there")
        self.refused(1, "Not a directory", "--data", self.file)
        self.refused(1, "cannot write the log to", "--log-file", self.directory / "not" / "there")
        self.refused(1, "TLS", "--tls", "accept", "--node-cert", "/nowhere", "--node-key", "/nowhere", "--tls-ca", "/nowhere")

    def test_beside_a_node_that_runs(self):
        """It finds the directory's owner, and disturbs nobody."""
        cluster = self.open_cluster(1)
        node = cluster.nodes[0]
        flags = ["--data", node.data, "--client-address", node.client_address]
        result = run(HOLDFASTD, "--check-config", *flags)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        self.assertIn("id = 1  # the data directory", result.stdout)
        wrong = run(HOLDFASTD, "--check-config", *flags, "--id", "2", "--cluster-id", "00000000000000ab")
        self.assertEqual(wrong.returncode, 1)
        self.assertIn("belongs to node 1 of cluster", wrong.stderr)
        node.stubs.ledger.SetStock(set_stock("still-there", 1))

    def test_a_gateway(self):
        good = run(GATEWAY, "--check-config", HOLDFAST_GATEWAY_BROKER_URL="amqp://user:hunter2@localhost/")
        self.assertEqual((good.returncode, good.stderr), (0, ""))
        self.assertIn("# broker-url: set (hidden)", good.stdout)
        self.assertNotIn("hunter2", good.stdout)
        for status, words, *arguments in (
            (2, "Use json or cloudevents", "--publish-format", "xml"),
            (1, "has no port", "--endpoints", "nowhere"),
            (1, "is not assigned to this machine", "--address", "192.0.2.1:7060", "--access", "off"),
        ):
            result = run(GATEWAY, "--check-config", *arguments)
            self.assertEqual(result.returncode, status, result.stderr)
            self.assertIn(words, result.stderr)


class Reload(harness.TestCase):
    def setUp(self):
        self.directory = WORK.new("reload")
        self.file = self.directory / "node.conf"
        self.log = self.directory / "holdfastd.log"
        self.set()
        self.cluster = self.new_cluster(1, flags=("--config", self.file, "--access", "off"))
        self.cluster.start()
        self.node = self.cluster.nodes[0]
        self.running = Configured(self.file, self.log, self.node.process)

    def set(self, **options):
        options = {"log_file": self.log, **options}
        self.file.write_text("".join(f"{name} = {value}\n" for name, value in options.items()))

    def reload(self, **options):
        self.set(**options)
        return self.running.reload()

    def http_status(self, host):
        connection = http.client.HTTPConnection(self.node.client_address, timeout=seconds(10))
        try:
            connection.request("GET", "/health", headers={"Host": host})
            return connection.getresponse().status
        finally:
            connection.close()

    def snapshot_index(self):
        return self.node.status().snapshot_index

    def snapshots_come(self):
        """With some orders; what was before does not count."""
        before = self.snapshot_index()
        for number in range(20):
            self.node.stubs.ledger.SetStock(set_stock("sku", number))
        wait_until(lambda: self.snapshot_index() > before, "no snapshot")

    def test_each_option_that_reloads(self):
        tried = {}

        def changes(was, now, **options):
            (name,) = options
            name = name.replace("_", "-")
            answer = self.reload(**options)
            self.assertIn(f"{name}: {was} -> {now}", answer["changed"])
            self.assertEqual(answer["needs_restart"], "nothing")
            tried[name] = True

        self.assertEqual(self.running.reload()["changed"], "nothing")
        changes("512MiB", "1MiB", disk_reserve="1MiB")
        self.assertEqual(self.node.status().disk_reserve_bytes, 1 << 20)
        self.assertEqual(self.http_status("stock.example.com"), 403)
        changes("none", "stock.example.com", host_names="stock.example.com")
        self.assertEqual(self.http_status("stock.example.com"), 200)
        changes("200000", "10", snapshot_log_entries=10)
        self.snapshots_come()
        changes("256MiB", "64KiB", snapshot_log_bytes="64KiB")
        changes("1GiB", "2GiB", held_log_bytes="2GiB")
        changes("64MiB", "1MiB", snapshot_rate="1MiB")
        changes("86400000", "3600000", scrub_interval="1h")
        changes("8MiB", "1MiB", scrub_rate="1MiB")
        changes("info", "error", log_level="error")
        tried |= {"log-file": True, "trace-to": True, "trace-sample": True}  # by the tests below, and test_traces.py
        tried["node-hosts"] = True  # by test_node_identity.py
        self.assertEqual(set(tried), reloading(HOLDFASTD))

    def test_level(self):
        """A warning, of a line that stands there twice, is not written any more."""
        twice = f"log-file = {self.log}\ndisk-reserve = 1MiB\ndisk-reserve = 2MiB\n"
        self.running.reload(twice)
        self.assertEqual(len(self.running.events("options")), 1)
        self.assertIn("log-level: info -> error", self.running.reload(twice + "log-level = error\n")["changed"])
        self.running.reload()
        self.assertEqual(len(self.running.events("options")), 1)

    def test_what_needs_a_restart(self):
        answer = self.reload(heartbeat_ms=20, disk_reserve="1MiB", log_segment_bytes="1MiB")
        self.assertEqual(answer["needs_restart"], "heartbeat-ms, log-segment-bytes")
        self.assertEqual(answer["changed"], "disk-reserve: 512MiB -> 1MiB")
        self.assertEqual(self.running.reload()["needs_restart"], "heartbeat-ms, log-segment-bytes", "it is still true")
        self.assertEqual(self.reload(disk_reserve="1MiB")["needs_restart"], "nothing", "they are as they were")

    def test_a_bad_file_changes_nothing(self):
        for text, words in (
            ("disk-reserve = 1MiB\nspeed = 9\n", "node.conf:2: unknown option 'speed'"),
            ("disk-reserve = much\n", "'much' is not a number"),
            ("disk-reserve = 1MiB\nlog-file = /not/there\n", "cannot write the log to /not/there"),
        ):
            answer = self.running.reload(text)
            self.assertEqual(answer["level"], "error")
            self.assertIn("keeping the previous one", answer["message"])
            self.assertIn(words, answer["message"])
            self.assertEqual(self.node.status().disk_reserve_bytes, 512 << 20)
        self.file.unlink()
        self.assertIn("cannot read the configuration file", self.running.reload()["message"])

    def test_a_log_that_is_renamed(self):
        """As logrotate does: nothing is lost, and the new file has the next line; also where the options are no good by then."""
        kept = self.log.with_suffix(".1")
        self.log.rename(kept)
        self.assertIn("started", [line["event"] for line in lines_of(kept)])
        self.running.reload()
        self.assertEqual([line["event"] for line in lines_of(self.log)], ["reload"])
        self.log.rename(kept)
        self.running.reload("speed = 9\n")
        self.assertEqual([line["event"] for line in lines_of(self.log)], ["reload"])

    def test_back_to_stderr(self):
        self.assertEqual(self.node.log_events(), [])
        self.file.write_text("")
        self.node.process.send_signal(signal.SIGHUP)
        (answer,) = wait_until(lambda: self.node.log_events("reload"), "no line on stderr")
        self.assertEqual(answer["changed"], f"log-file: {self.log} -> none")

    def test_a_full_disk_holds_nobody_up(self):
        self.set(log_file="/dev/full", host_names="a")
        self.node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: self.http_status("a.b") == 403, "no answer")
        self.set(log_file="/dev/full", host_names="a.b")
        self.node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: self.http_status("a.b") == 200, "the options were not read")
        self.node.stubs.ledger.SetStock(set_stock("sku", 1))
        self.reload(host_names="a.b")
        (lost,) = wait_until(lambda: self.running.events("log"), "nothing is said of the lines that were lost")
        self.assertGreaterEqual(lost["lost"], 1)

    def test_a_pipe_that_nobody_reads(self):
        pipe = self.directory / "pipe"
        os.mkfifo(pipe)
        self.assertIn("cannot write the log", self.reload(log_file=pipe)["message"])


class ReloadOfAGateway(harness.TestCase):
    def test_all(self):
        directory = WORK.new("gateway")
        log, file = directory / "gateway.log", directory / "gateway.conf"
        base = f"address = {new_address()}\nendpoints = {new_address()}\nlog-file = {log}\naccess = off\n"
        file.write_text(base)
        process = harness.spawn([GATEWAY, "--config", file])
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        running = Configured(file, log, process)
        wait_until(lambda: running.events("started"), "not started")
        answer = running.reload(base + "host-names = shop.example\nlog-level = warning\nbroker-url = amqp://user:hunter2@localhost/\n")
        self.assertEqual(answer["changed"], "host-names: none -> shop.example, log-level: info -> warning")
        self.assertEqual(answer["needs_restart"], "broker-url")
        self.assertIn("keeping the previous one", running.reload("speed = 9\n")["message"])
        self.assertEqual(reloading(GATEWAY), {"host-names", "log-level", "log-file", "trace-to", "trace-sample"})
        process.terminate()
        self.assertEqual(process.wait(seconds(20)), 0)


if __name__ == "__main__":
    harness.main()
