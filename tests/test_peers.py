#!/usr/bin/python3
"""test_peers.py RUN: bench/peers/run with programs that only say what the real ones would: the turns, the table, and that nothing stays behind."""

import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest

HOLDFAST = """#!/bin/sh
case $1 in
--version) echo "holdfast 1" ;;
playground) echo $$ >"$TMPDIR/../playground.pid"; echo "ready: here"; exec /bin/sleep 1000 ;;
bench) [ ! -e "$0.hangs" ] || exec /bin/sleep 1000
    echo '{"ops_per_s": 3000, "p50_ms": 0.5, "p99_ms": 2, "errors": 0, "seconds": 1}' ;;
esac
"""
REDIS_SERVER = """#!/bin/sh
[ "$1" != --version ] || { echo "Redis 1" && exit; }
echo "Ready to accept connections"
exec /bin/sleep 1000
"""
REDIS_BENCHMARK = """#!/bin/sh
[ ! -e "$0.refuses" ] || { echo "Error from server: ERR ORDER_EXISTS" >&2 && exit 1; }
echo '"test","rps","p50_latency_ms","p99_latency_ms"'
echo '"EVALSHA","2000.00","1.250","3.000"'
"""
REDIS_CLI = """#!/bin/sh
case $* in
*--pipe*) cat >/dev/null ;;
esac
"""
# Called as: create --yes --prefix PREFIX ...
MICROMAMBA = """#!/bin/sh
/bin/mkdir "$4" && /bin/ln -s "${0%/*}" "$4/bin"
"""
PATIENCE_SECONDS = 60


class Peers(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="holdfast-test-peers-"))
        self.addCleanup(shutil.rmtree, self.directory)
        self.playground = self.directory / "playground.pid"
        self.temporary = self.directory / "tmp"
        self.temporary.mkdir()
        self.programs = self.directory / "bin"
        for name in ("setpriv", "cat"):
            self.programs.mkdir(exist_ok=True)
            (self.programs / name).symlink_to(shutil.which(name))
        for name, text in {
            "build/cluster/holdfast": HOLDFAST, "build/node/holdfastd": HOLDFAST,
            "bin/redis-server": REDIS_SERVER, "bin/redis-benchmark": REDIS_BENCHMARK, "bin/redis-cli": REDIS_CLI,
            "bin/micromamba": MICROMAMBA,
        }.items():  # fmt: skip
            path = self.directory / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
            path.chmod(0o755)

    def start(self, *arguments):
        command = [sys.executable, RUN, "--build", self.directory / "build", "--seconds", "1", "--loads", "orders", *arguments]
        environment = os.environ | {"PATH": str(self.programs), "TMPDIR": str(self.temporary), "PYTHONDONTWRITEBYTECODE": "1"}
        environment |= {"HOLDFAST_TOOLS": str(self.directory / "tools"), "HOLDFAST_PREPARED": ""}
        return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, env=environment)

    def run_to_end(self, *arguments):
        process = self.start(*arguments)
        output, errors = process.communicate(timeout=PATIENCE_SECONDS)
        return process.returncode, output, errors

    def assert_nothing_left(self):
        self.assertEqual(list(self.temporary.iterdir()), [])
        self.assertFalse(pathlib.Path("/proc", self.playground.read_text().strip()).exists())

    def test_table(self):
        status, output, errors = self.run_to_end("--only", "holdfast,etcd,redis,replicated-redis", "--rounds", "2", "--clients", "7")
        self.assertEqual((status, errors), (0, ""))
        self.assertIn("etcd: left out, for it is not installed: ./dev build bench/peers/etcd_load", output)
        self.assertIn("Redis, two replicas: left out, for it is not installed: install Go", output)
        self.assertIn("round 2", output)
        medians = output.split("medians")[1]
        one, many = medians.index("one caller, one order a call"), medians.index("7 callers, one order a call")
        self.assertRegex(medians[one:many], r"Redis .* 2,000 +1\.25 +3\.00 +\d* +Holdfast is 2\.50 times as fast")
        self.assertRegex(medians[many:], r"Redis .* 2,000 +1\.25 +3\.00 +\d* +Holdfast is 1\.50 times as fast")
        self.assert_nothing_left()

    def test_refused_orders_are_no_figure(self):
        (self.programs / "redis-benchmark.refuses").touch()
        status, output, errors = self.run_to_end("--only", "holdfast,redis", "--rounds", "2")
        self.assertEqual(status, 1)
        self.assertEqual(errors.count("Redis is left out from here on: redis-benchmark ended with 1: Error from server: ERR ORDER_EXISTS"), 1)
        self.assertIn("Holdfast", output.split("medians")[1])
        self.assertNotIn("Redis", output.split("medians")[1])

    def test_ended_half_way(self):
        (self.directory / "build/cluster/holdfast.hangs").touch()
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            self.playground.write_text("")
            process = self.start("--only", "holdfast")
            deadline = time.monotonic() + PATIENCE_SECONDS
            while not self.playground.read_text() and time.monotonic() < deadline:
                time.sleep(0.01)
            process.send_signal(number)
            process.communicate(timeout=PATIENCE_SECONDS)
            self.assertEqual(process.returncode, 128 + number)
            self.assert_nothing_left()

    def test_without_micromamba(self):
        (self.programs / "micromamba").unlink()
        status, _, errors = self.run_to_end("--only", "redis")
        self.assertEqual(status, 1)
        self.assertRegex(errors, r"cannot install redis-server=[\d.]+ from conda-forge: micromamba is not installed")

    def test_misuse(self):
        for arguments in (["--only", "mongodb"], ["--rounds", "0"], ["--clients", "1000"], ["--loads", "medium"], ["--retention", "0"]):
            self.assertEqual(self.run_to_end(*arguments)[0], 2)
        self.assertEqual(list(self.temporary.iterdir()), [])


if __name__ == "__main__":
    RUN = sys.argv.pop(1)
    unittest.main()
