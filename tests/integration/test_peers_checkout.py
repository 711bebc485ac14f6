#!/usr/bin/python3
"""The benchmarks peers, scale and pages in their short forms, with real nodes, the Go client, Redis and PostgreSQL."""

import os
import pathlib
import re
import subprocess
import sys

import harness  # first: it finds grpcio and the stubs
from harness import SOURCES, WORK

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools

PEERS = SOURCES / "bench" / "peers"


def build_go_load() -> pathlib.Path:
    program: pathlib.Path = WORK.new("go") / "go_load"
    tools.go_modules(SOURCES / "client" / "go")
    environment = {**os.environ, **tools.GO_ENVIRONMENT, "GOFLAGS": "-buildvcs=false -ldflags=-w", "GOPROXY": "off"}
    subprocess.run(["go", "build", "-o", program, "."], cwd=PEERS / "go_load", env=environment, check=True)
    return program


class Checkout(harness.TestCase):
    def setUp(self) -> None:
        tools.require("micromamba")

    def test_every_peer_in_the_steady_state(self) -> None:
        command = [sys.executable, str(PEERS / "run"), "--build", str(harness.BUILD), "--go-load", str(build_go_load())]
        command += [
            "--only",
            "holdfast,redis,replicated-redis,postgresql",
            "--loads",
            "steady",
            "--rounds",
            "1",
            "--seconds",
            "1",
            "--clients",
            "2",
        ]
        command += ["--ttl", "1", "--retention", "2"]
        run = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        medians = run.stdout.split("\ncheckout, 10,000 SKUs, purging\n")[1]
        rows = re.findall(r"^  (\S.*?) +[\d,]+ to [\d,]+ +([\d,]+) +[\d.]+ +[\d.]+ +([\d,]+)", medians, re.MULTILINE)
        self.assertEqual(
            [name for name, _, _ in rows],
            ["Holdfast", "Holdfast, C library", "Redis", "Redis, two replicas", "PostgreSQL"],
            run.stdout,
        )

    def test_an_order_that_no_replica_has_synced_does_not_count(self) -> None:
        sys.path.insert(0, str(PEERS))
        from peer import Form, Load
        from replicated_redis import ReplicatedRedis
        from workplace import Failure, Workplace

        place = Workplace(WORK.new("peers") / "redis", 17600)
        self.addCleanup(place.close)
        redis = ReplicatedRedis(build_go_load())
        redis.open(place, 2)
        self.assertGreater(redis.bear(Load(Form.BATCHES, 2, 1))[redis.name].per_second, 0)
        for port in (place.port + 1, place.port + 2):
            place.run([redis.programs[2], "-p", port, "CONFIG", "SET", "appendonly", "no"])
        with self.assertRaisesRegex(Failure, "only 1 primary and 0 replicas synced the write"):
            redis.bear(Load(Form.ONE, 1, 1))

    def test_the_scale_benchmark_yields_its_ratios(self) -> None:
        command = [SOURCES / "bench/scale/run", "--build", harness.BUILD, "--go-load", build_go_load(), "--short"]
        command += ["--only", "checkout", "feeds", "reports", "baseline", "releases"]
        command += ["--baseline", harness.BUILD, "--releases", harness.BUILD]
        run = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(run.returncode, 0, run.stderr)
        ratios = re.findall(r"^ratio: .* ([\d.]+)$", run.stdout, re.MULTILINE)
        self.assertEqual([float(ratio) > 0 for ratio in ratios], [True] * 22, run.stdout)
        self.assertIn("warning: not the standard run", run.stdout)

    def test_the_page_benchmark_yields_its_ratios(self) -> None:
        tools.go_modules(SOURCES / "bench/pages/page_load")
        command = [SOURCES / "bench/pages/run", "--build", harness.BUILD, "--levels", "5000", "--memory", "256MiB"]
        command += ["--rounds", "1", "--seconds", "1", "--clients", "2", "--rate", "20"]
        environment = {**os.environ, **tools.GO_ENVIRONMENT, "GOPROXY": "off"}
        run = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertEqual(len(re.findall(r" [\d.]+ \([\d.]+ to [\d.]+\)$", run.stdout, re.MULTILINE)), 6, run.stdout)


if __name__ == "__main__":
    harness.main()
