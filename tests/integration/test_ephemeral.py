#!/usr/bin/python3
"""`holdfastd --ephemeral`, which the test fixtures of all client libraries run."""

import contextlib
import json
import os
import pathlib
import signal
import subprocess

import harness  # first: it finds grpcio and the stubs
from harness import HOLDFASTD, WORK, seconds, wait_until
from holdfast.v1 import ledger_pb2 as pb

from cluster import Client, get_stock, set_stock


def is_running(pid: int) -> bool:
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


def disk_usage(directory: pathlib.Path) -> int:
    total = 0
    for folder, _, names in os.walk(directory):
        for name in names:
            with contextlib.suppress(FileNotFoundError):  # the node has renamed it
                total += pathlib.Path(folder, name).stat().st_blocks * 512
    return total


def children(parent: int) -> list[int]:
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            if int(pathlib.Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[1]) == parent:
                found.append(int(pid))
        except (FileNotFoundError, ProcessLookupError):
            continue  # the process has ended
    return found


class Ephemeral(harness.TestCase):
    def setUp(self) -> None:
        self.temporary = WORK.new("tmp")

    def start(self, *options: str, **environment: str) -> "subprocess.Popen[str]":
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        env = {**os.environ, "TMPDIR": str(self.temporary), **environment}
        process = self.enterContext(harness.spawn([HOLDFASTD, "--ephemeral", *options], text=True, env=env, **pipes))
        self.addCleanup(process.terminate)
        return process

    def connect(self, process: "subprocess.Popen[str]") -> Client:
        line = process.stdout.readline()
        self.assertRegex(line, r"^127\.0\.0\.1:\d+\n$")
        client = Client([line.strip()])
        self.addCleanup(client.close)
        return client

    def assert_ended(self, process: "subprocess.Popen[str]", status: int) -> None:
        self.assertEqual(process.wait(seconds(10)), status)
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_serves_at_the_newest_version_as_soon_as_it_prints_its_address(self) -> None:
        process = self.start()
        address = process.stdout.readline().strip()
        with harness.grpc.insecure_channel(address) as channel:
            request = pb.PutItemRequest(sku="TEAPOT", name="Teapot", request_id="1").SerializeToString()
            reply = channel.unary_unary("/holdfast.v1.Ledger/PutItem")(request, timeout=seconds(10))
        self.assertEqual(pb.CommandResult.FromString(reply).verdict, pb.OK)
        self.assertIn(disk_usage(self.temporary), range(1, 32 << 20))

    def test_nodes_are_independent(self) -> None:
        first, second = map(self.connect, [self.start(), self.start()])
        self.assertEqual(first.call("SetStock", set_stock("TEAPOT", 3)).verdict, pb.OK)
        self.assertEqual(second.call("GetStock", get_stock("TEAPOT")).verdict, pb.SKU_NOT_FOUND)

    def test_ends_with_its_input_or_a_signal(self) -> None:
        for number in (None, signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            with self.subTest(number):
                process = self.start()
                self.connect(process)
                (node,) = children(process.pid)
                if number is None:
                    process.stdin.close()
                else:
                    process.send_signal(number)
                self.assert_ended(process, 0)
                self.assertFalse(is_running(node))
                self.assertEqual(process.stderr.read(), "")

    def test_input_ends_before_the_node_is_ready(self) -> None:
        process = self.start()
        process.stdin.close()
        self.assert_ended(process, 0)

    def test_node_dies_with_its_supervisor(self) -> None:
        process = self.start()
        self.connect(process)
        (node,) = children(process.pid)
        process.kill()
        wait_until(lambda: not is_running(node), "the node ends")

    def test_reports_the_death_of_the_node(self) -> None:
        process = self.start()
        self.connect(process)
        (node,) = children(process.pid)
        os.kill(node, signal.SIGKILL)
        self.assert_ended(process, 128 + signal.SIGKILL)

    def test_ignores_options_in_the_environment(self) -> None:
        data = WORK.new("real-data")
        client = self.connect(self.start(HOLDFAST_DATA=str(data), HOLDFAST_TLS="require", HOLDFAST_CONFIG="missing"))
        self.assertEqual(client.call("SetStock", set_stock("TEAPOT", 3)).verdict, pb.OK)
        self.assertEqual(list(data.iterdir()), [])

    def test_takes_options(self) -> None:
        process = self.start("--log-level", "info")
        started = next(line for line in process.stderr if '"started"' in line)
        self.assertEqual(json.loads(started)["memory"], 256 << 20)

    def test_invalid_option(self) -> None:
        process = self.start("--memory", "little")
        self.assert_ended(process, 2)
        self.assertEqual(process.stdout.read(), "")
        self.assertIn("'little' is not a number", process.stderr.read())

    def test_unwritable_temporary_directory(self) -> None:
        process = self.start(TMPDIR=str(self.temporary / "missing"))
        self.assert_ended(process, 1)
        self.assertIn("set TMPDIR", process.stderr.read())


if __name__ == "__main__":
    harness.main()
