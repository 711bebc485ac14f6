#!/usr/bin/python3
"""The playground: its life, the death of its nodes and its own, and what is left on disk."""

import contextlib
import fcntl
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import tempfile
import urllib.error
import urllib.request

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, UNREACHED, USAGE, CommandCase
from harness import HOLDFAST, WORK, seconds, wait_until


class Playground(CommandCase):
    @contextlib.contextmanager
    def free_base(self):
        """A first port of seven that nobody has, kept for this test by a lock that others who ask respect."""
        directory = pathlib.Path(tempfile.gettempdir()) / f"holdfast-ports-{os.getuid()}"
        directory.mkdir(exist_ok=True)
        for base in range(20_000, 30_000, 10):
            with (directory / str(base)).open("w") as lock:
                try:
                    fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    for port in range(base, base + 7):
                        socket.create_server(("127.0.0.1", port)).close()
                except OSError:
                    continue
                yield base
                return
        self.fail("no free ports")

    def start(self, base, *arguments):
        log = WORK.new("playground") / "stderr"
        with log.open("w") as stderr:
            process = harness.spawn([HOLDFAST, "playground", "--port", base, *arguments], stdout=subprocess.PIPE, stderr=stderr, text=True)
        self.addCleanup(process.stdout.close)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process, log

    def processes(self, directory, program="holdfastd"):
        """Process ids of the nodes, or of the gateway, whose files lie below this directory."""
        found = []
        for entry in pathlib.Path("/proc").iterdir():
            if entry.name.isdigit():
                with contextlib.suppress(OSError):
                    command = (entry / "cmdline").read_bytes().split(b"\0")
                    if command[0].endswith(program.encode()) and any(part.startswith(os.fsencode(directory)) for part in command):
                        found.append(int(entry.name))
        return found

    def assert_memory_is_divided(self, directory, nodes):
        alone = [harness.HOLDFASTD, "--check-config", "--data", directory / "node-1"]
        options = subprocess.run(alone, capture_output=True, text=True, check=True).stdout
        number, unit = re.findall(r"^memory = (\d+)([MGT])iB  # default$", options, re.MULTILINE)[0]
        default_mib = int(number) << 10 * "MGT".index(unit)
        for node in range(1, nodes + 1):
            budget = re.findall(r'"memory":(\d+)', (directory / f"node-{node}.log").read_text())[0]
            self.assertEqual(int(budget) >> 20, max(256, default_mib // nodes))

    def test_life(self):
        directory = WORK.new("playground-data")
        with self.free_base() as base:
            process, log = self.start(base, "--dir", directory)
            ready = process.stdout.readline()
            endpoints = ",".join(f"127.0.0.1:{base + number}" for number in range(3))
            self.assertEqual(ready, f"ready: {endpoints}\n", log.read_text())
            self.assertEqual(len(self.processes(directory)), 3)
            self.assert_memory_is_divided(directory, 3)
            # The three commands that it shows work as they stand.
            wait_until(lambda: log.read_text().count("\n  holdfast ") == 3, log.read_text)
            for text in log.read_text().splitlines():
                if text.startswith("  holdfast "):
                    self.run_holdfast(*text.split()[1:])
            # A second one on the same ports says so.
            second = self.run_holdfast("playground", "--port", base, status=USAGE)
            self.assertIn(str(base), second.stderr)

            # A node may die and be started again by its own script.
            pid = self.processes(directory / "node-2")[0]
            os.kill(pid, signal.SIGKILL)
            wait_until(lambda: "node-2.command" in log.read_text(), log.read_text)
            again = harness.spawn(["sh", directory / "node-2.command"])
            self.addCleanup(again.wait)
            self.addCleanup(again.kill)
            wait_until(
                lambda: harness.holdfast("cluster", "status", endpoints=f"127.0.0.1:{base + 1}").returncode == 0, "node 2 does not come back"
            )
            self.run_holdfast("order", "reserve", "order-2", "apple=1", endpoints=endpoints)
            # Once more it says that the node runs, and leaves its pid file, by which the playground stops it.
            running = (directory / "node-2.pid").read_text()
            second = subprocess.run(["sh", directory / "node-2.command"], capture_output=True, text=True, check=False)
            self.assertEqual((second.returncode, second.stderr), (1, f"node 2 is already running as process {running}"))
            self.assertEqual((directory / "node-2.pid").read_text(), running)

            process.terminate()
            self.assertEqual(process.wait(seconds(20)), 0, log.read_text())
            self.assertEqual(self.processes(directory), [])
            self.assertEqual(process.stdout.read(), "")

            # The data are there when it is started again.
            process, log = self.start(base, "--dir", directory)
            self.assertTrue(process.stdout.readline().startswith("ready: "), log.read_text())
            got = json.loads(self.run_holdfast("order", "get", "order-2", "-o", "json", endpoints=endpoints).stdout)
            self.assertEqual(got["order"]["state"], "ACTIVE")
            process.send_signal(signal.SIGINT)
            self.assertEqual(process.wait(seconds(20)), 0, log.read_text())
            for node in (1, 2, 3):
                self.assertEqual(harness.crash_lines(directory / f"node-{node}.log"), [])

    def test_the_suggested_restart_in_a_directory_with_a_space(self):
        directory = WORK.new("playground-data") / "my shop"
        with self.free_base() as base:
            process, log = self.start(base, "--dir", directory)
            self.assertTrue(process.stdout.readline().startswith("ready: "), log.read_text())
            os.kill(int((directory / "node-2.pid").read_text()), signal.SIGKILL)
            wait_until(lambda: "node-2.command" in log.read_text(), log.read_text)
            again = harness.spawn(["sh", "-c", "exec " + log.read_text().split("restart it with: ")[1].splitlines()[0]])
            self.addCleanup(again.wait)
            self.addCleanup(again.kill)
            wait_until(lambda: harness.holdfast("cluster", "status", endpoints=f"127.0.0.1:{base + 1}").returncode == 0, "node 2 does not restart")
            process.terminate()
            self.assertEqual(process.wait(seconds(20)), 0, log.read_text())

    def test_one_node_and_a_directory_that_goes_away(self):
        with self.free_base() as base:
            process, log = self.start(base, "--nodes", "1")
            self.assertEqual(process.stdout.readline(), f"ready: 127.0.0.1:{base}\n", log.read_text())
            wait_until(lambda: "Data and logs are in " in log.read_text(), log.read_text)
            directory = pathlib.Path(log.read_text().split("Data and logs are in ")[1].split(". Try")[0])
            self.assertTrue(directory.is_dir())
            process.send_signal(signal.SIGINT)
            self.assertEqual(process.wait(seconds(20)), 0, log.read_text())
            self.assertFalse(directory.exists())

    def test_its_death_leaves_no_nodes(self):
        directory = WORK.new("playground-data")
        with self.free_base() as base:
            process, log = self.start(base, "--dir", directory)
            self.assertTrue(process.stdout.readline().startswith("ready: "), log.read_text())
            process.kill()
            process.wait()
            wait_until(lambda: not self.processes(directory), lambda: f"still there: {self.processes(directory)}")

    def test_tls(self):
        """Nodes speak TLS alone, among themselves too; the gateway takes both."""
        directory = WORK.new("playground-data")
        with self.free_base() as base:
            process, log = self.start(base, "--dir", directory, "--tls", "--gateway-port", base + 6)
            self.assertEqual(process.stdout.readline(), f"gateway: 127.0.0.1:{base + 6}\n", log.read_text())
            self.assertTrue(process.stdout.readline().startswith("ready: "), log.read_text())
            for port in range(base, base + 7):
                shown = subprocess.run(
                    ["openssl", "s_client", "-connect", f"127.0.0.1:{port}", "-CAfile", directory / "certs" / "ca.crt"],
                    stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=seconds(10), check=False,
                ).stdout  # fmt: skip
                self.assertIn("Verification: OK", shown, port)
            self.assertEqual(self.call_gateway(base + 6, "SetInventory", product_id=7, stock=3)["stock"], 3)
            process.send_signal(signal.SIGINT)
            self.assertEqual(process.wait(seconds(20)), 0, log.read_text())

    def detach(self, base, directory, *arguments, **options):
        """Returns the output of `playground --detach`, and a function that stops the playground."""
        pid_file = directory / "playground.pid"

        def stop():
            if pid_file.exists():
                os.kill(int(pid_file.read_text()), signal.SIGTERM)
                wait_until(lambda: not pid_file.exists(), "the playground does not stop")
            self.assertEqual(self.processes(directory), [])

        self.addCleanup(stop)
        return self.run_holdfast("playground", "--port", base, "--dir", directory, "--detach", *arguments, **options), stop

    def http_status(self, port, path, token=None):
        request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", headers={"Authorization": f"Bearer {token}"} if token else {})
        try:
            with urllib.request.urlopen(request, timeout=seconds(10)) as answer:
                return answer.status
        except urllib.error.HTTPError as error:
            with error:
                return error.code

    def test_detach(self):
        directory = WORK.new("playground-data")
        with self.free_base() as base:
            started, stop = self.detach(base, directory)
            for port in range(base, base + 3):
                self.assertEqual(self.http_status(port, "/health"), 200)
            self.assertRegex(started.stdout, r"^ready: \S+\n$")
            self.assertIn(f"kill {(directory / 'playground.pid').read_text()}", started.stderr)
            environment = pathlib.Path("/proc", (directory / "node-1.pid").read_text().strip(), "environ").read_bytes()
            self.assertIn(b"HOLDFAST_ELECTION_TIMEOUT_MS=1000", environment.split(b"\0"))

            # A second one fails with the usual status, and leaves the pid file of the first.
            second = self.run_holdfast("playground", "--dir", directory, "--detach", status=USAGE)
            self.assertIn(f"a playground is already running in {directory}", second.stderr)
            elsewhere = self.run_holdfast("playground", "--dir", WORK.new("playground-data"), "--port", base, status=USAGE)
            self.assertIn(f"cannot use port {base}", elsewhere.stderr)
            os.kill(int((directory / "node-2.pid").read_text()), signal.SIGKILL)
            wait_until(lambda: "node 2 was killed" in (directory / "playground.log").read_text(), "the log lacks the node's death")
            stop()

    def test_an_interrupted_detach_leaves_no_nodes(self):
        directory = WORK.new("playground-data")
        never_elects = {**os.environ, "HOLDFAST_ELECTION_TIMEOUT_MS": "60000"}
        with self.free_base() as base:
            process = harness.spawn([HOLDFAST, "playground", "--port", base, "--dir", directory, "--detach", "--timeout", "10m"], env=never_elects)
            self.addCleanup(process.wait)
            self.addCleanup(process.kill)
            wait_until(lambda: len(self.processes(directory)) == 3, "the nodes do not start")
            process.kill()
            wait_until(lambda: not self.processes(directory) and not (directory / "playground.pid").exists(), "the playground keeps running")

    def test_not_ready_while_one_node_does_not_serve(self):
        """Node 3 reports its status, but listens for its peers on the wrong port. The other two have a leader."""
        directory = WORK.new("playground-data")
        with self.free_base() as base:
            _, stop = self.detach(base, directory)
            stop()
            program = directory / "holdfastd"
            program.write_text(
                "#!/bin/bash\n"
                f'[ "$2" != 3 ] || set -- "${{@:1:7}}" 127.0.0.1:{base + 6} --advertise-peer "${{@:8}}"\n'
                f'exec {harness.HOLDFASTD} "$@"\n'
            )
            program.chmod(0o755)
            refused, _ = self.detach(base, directory, "--holdfastd", program, "--timeout", "4s", status=UNREACHED)
            self.assertEqual(refused.stdout, "")
            self.assertRegex(refused.stderr, r"is ready after 4000 ms \(.+\); see ")

    def test_access(self):
        directory = WORK.new("playground-data")
        with self.free_base() as base:
            arguments = ("--access", "--gateway-port", base + 6)
            started, stop = self.detach(base, directory, *arguments, environment={"HOLDFAST_TOKEN": "of-another-cluster"})
            token = (directory / "admin.token").read_text().strip()
            self.assertEqual(started.stdout.splitlines()[:2], [f"gateway: 127.0.0.1:{base + 6}", f"token: {token}"])
            self.assertEqual((directory / "admin.token").stat().st_mode & 0o077, 0)
            for port, path in ((base, "/holdfast.v1.Ledger/ListStock"), (base + 6, "/metrics")):
                self.assertEqual((self.http_status(port, path), self.http_status(port, path, token)), (401, 200))
            suggested = [text.split()[1:] for text in started.stderr.splitlines() if text.startswith("  holdfast ")]
            self.assertEqual(len(suggested), 3)
            for command in suggested:
                self.run_holdfast(*command)
            stop()

            again, stop = self.detach(base, directory, *arguments)
            self.assertEqual(again.stdout, started.stdout)
            stop()

    def test_a_stale_process_id_that_the_start_script_reuses(self):
        """A restarted container uses the same few ids again. "self" is the id of whichever process looks it up."""
        directory = WORK.new("playground-data")
        (directory / "node-1.pid").write_text("self\n")
        with self.free_base() as base:
            started, stop = self.detach(base, directory, "--nodes", 1)
            self.assertEqual(started.stdout, f"ready: 127.0.0.1:{base}\n")
            stop()

    def test_listen(self):
        """A port that is bound to 127.0.0.1 refuses connections to the other loopback addresses."""
        other = "127.0.0.2"

        def is_open(port):
            with socket.socket() as probe:
                return probe.connect_ex((other, port)) == 0

        directory = WORK.new("playground-data")
        listen = ("--listen", "0.0.0.0")
        with self.free_base() as base:
            refused = self.run_holdfast("playground", "--port", base, "--dir", directory / "new", *listen, status=USAGE)
            self.assertRegex(refused.stderr, r"(?s)Add\s--access.*--no-access")
            self.assertEqual(list(directory.iterdir()), [])
            endpoints = [f"127.0.0.1:{base + number}" for number in range(3)]
            for options, expected in (((*listen, "--no-access"), [0, 1, 2, 6]), ((), [])):
                started, stop = self.detach(base, directory, "--gateway-port", base + 6, *options)
                self.assertEqual(started.stdout, f"gateway: 127.0.0.1:{base + 6}\nready: {','.join(endpoints)}\n")
                self.assertEqual([number for number in range(7) if is_open(base + number)], expected)
                self.assertEqual("Without --access" in started.stderr, bool(options))
                status = self.run_holdfast("cluster", "status", "-o", "json", endpoints=",".join(endpoints)).stdout
                self.assertEqual(set(re.findall(r'"client_address":"([^"]+)"', status)), set(endpoints))
                stop()

            for options in (("--access",), ("--tls",)):
                started, stop = self.detach(base, directory, "--gateway-port", base + 6, *listen, *options)
                self.assertNotIn("Without --access", started.stderr)
                stop()

            with socket.create_server((other, base + 1)):
                self.assertIn(f"cannot use port {base + 1}", self.run_holdfast("playground", "--port", base, *listen, "--access", status=USAGE).stderr)
            self.assertIn("0.0.0.0", self.run_holdfast("playground", "--port", base, "--listen", other, status=USAGE).stderr)

    def test_a_resumed_playground_keeps_access_control_and_tls(self):
        directory = WORK.new("playground-data")
        tls, token = ("--tls-ca", directory / "certs/ca.crt"), ("--token-file", directory / "admin.token")
        with self.free_base() as base:
            read = ("stock", "list", "--endpoints", f"127.0.0.1:{base}")
            for options in (("--nodes", "1", "--access", "--tls"), ()):
                _, stop = self.detach(base, directory, *options)
                self.run_holdfast(*read, *tls, *token)
                self.assertIn("token", self.run_holdfast(*read, *tls, status=UNREACHED).stderr)
                stop()
            self.run_holdfast("playground", "--dir", directory, "--access", "--no-access", status=USAGE)
            _, stop = self.detach(base, directory, "--no-access")
            self.run_holdfast(*read, *tls)
            stop()

    def test_access_from_the_environment(self):
        token_file = WORK.new("token") / "admin.token"
        token_file.write_text("a-token-that-is-long-enough-for-an-admin\n")
        environment = {"HOLDFAST_ACCESS": "on", "HOLDFAST_ADMIN_TOKEN": str(token_file)}
        directory = WORK.new("playground-data")
        with self.free_base() as base:
            # A new playground fails at once. An existing one may have users, so it tries until the timeout.
            for timeout in ("10m", "3s"):
                refused, _ = self.detach(base, directory, "--nodes", "1", "--timeout", timeout, environment=environment, status=UNREACHED)
                if timeout == "10m" or "denied" in refused.stderr:  # a stalled node may not answer within 3 s
                    self.assertRegex(refused.stderr, "access control enabled.*start the playground with --access")
                    self.assertNotIn("no leader", refused.stderr)
            _, stop = self.detach(base, directory, environment={**environment, "HOLDFAST_TOKEN_FILE": str(token_file)})
            stop()

    def call_gateway(self, port, method, **request):
        """The answer as JSON; None where nobody answers."""
        url = f"http://127.0.0.1:{port}/inventory.InventoryService/{method}"
        question = urllib.request.Request(url, json.dumps(request).encode(), {"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(question, timeout=seconds(10)) as answer:
                return json.load(answer)
        except urllib.error.URLError:
            return None

    def test_gateway(self):
        directory = WORK.new("playground-data")
        with self.free_base() as base:
            port = base + 6
            arguments = ("--dir", directory, "--nodes", "1", "--gateway-port", port)
            process, log = self.start(base, *arguments)
            # When it says that it is ready, the gateway serves, too.
            self.assertEqual(process.stdout.readline(), f"gateway: 127.0.0.1:{port}\n", log.read_text())
            self.assertEqual(process.stdout.readline(), f"ready: 127.0.0.1:{base}\n", log.read_text())
            self.assertEqual(self.call_gateway(port, "SetInventory", product_id=7, stock=3)["stock"], 3)

            # It may die, and be started again by its own script, with what its file says by then.
            os.kill(int((directory / "gateway.pid").read_text()), signal.SIGKILL)
            wait_until(lambda: "the gateway was killed" in log.read_text() and "gateway.command" in log.read_text(), log.read_text)
            self.assertIsNone(self.call_gateway(port, "GetInventory", product_id=7))
            with (directory / "gateway.conf").open("a") as configuration:
                configuration.write("log-level = debug\n")
            again = harness.spawn(["sh", directory / "gateway.command"])
            self.addCleanup(again.wait)
            self.addCleanup(again.kill)
            wait_until(lambda: self.call_gateway(port, "GetInventory", product_id=7), (directory / "gateway.log").read_text)

            # It ends with the playground, and what its file says stays.
            process.terminate()
            self.assertEqual(process.wait(seconds(20)), 0, log.read_text())
            self.assertEqual(self.processes(directory, "holdfast-gateway"), [])
            self.assertIn("log-level = debug", (directory / "gateway.conf").read_text())

            # Not on a port of the nodes, and without one only if it is asked for.
            refused = self.run_holdfast("playground", "--port", base, "--gateway-port", base + 1, status=USAGE)
            self.assertIn("choose another with --gateway-port", refused.stderr)
            process, log = self.start(base, "--dir", directory)
            self.assertEqual(process.stdout.readline(), f"ready: 127.0.0.1:{base}\n", log.read_text())

    def test_gateway_that_does_not_start(self):
        directory = WORK.new("playground-data")
        (directory / "gateway.conf").write_text("no-such-option = 1\n")
        with self.free_base() as base:
            process, log = self.start(base, "--dir", directory, "--nodes", "1", "--gateway-port", base + 6)
            self.assertEqual(process.wait(seconds(60)), REFUSED, log.read_text())
            self.assertIn("the gateway exited with status 2; last lines of its log:", log.read_text())
            self.assertIn("no-such-option", log.read_text())
            self.assertEqual(self.processes(directory), [])


if __name__ == "__main__":
    harness.main()
