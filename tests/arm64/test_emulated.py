#!/usr/bin/python3
"""Tests the arm64 programs that `run` has cross-built, under qemu-user and together with the native programs."""

import json
import pathlib
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness
import test_released_digests
from load import Load
from test_released_upgrade import FLAGS, Upgrade

ARM64 = harness.BUILD / "arm64/bin"
ARM64_NODE = ARM64 / "holdfastd"
ELF_MACHINE = slice(18, 20)
AARCH64 = (183).to_bytes(2, "little")


def run(program, *arguments):
    command = [ARM64 / program, *map(str, arguments)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=harness.seconds(60), check=False)
    assert done.returncode == 0, done
    return done.stdout


class Programs(unittest.TestCase):
    def test_they_are_built_for_arm64_and_start(self):
        version = harness.holdfast("--version").stdout.split()[1]
        for path in ("node/holdfastd", "cluster/holdfast", "gateway/holdfast-gateway"):
            program = harness.BUILD / "arm64/build" / path
            self.assertEqual(program.read_bytes()[ELF_MACHINE], AARCH64, path)
            self.assertEqual(run(program.name, "--version").split()[:2], [program.name, version])

    def test_a_c_program_runs_with_the_static_library(self):
        program = harness.BUILD / "arm64/build/client/order-static"
        done = subprocess.run([ARM64 / "qemu", program], capture_output=True, text=True, check=False)
        self.assertIn("usage", done.stderr)


class MixedCluster(harness.TestCase):
    replace = Upgrade.replace
    join = Upgrade.join
    environment = Upgrade.environment

    def holdfast(self, line):
        """Runs the arm64 command line."""
        output = run("holdfast", *line.split(), "-o", "json", "--timeout", "2m", "--endpoints", self.cluster.endpoints)
        return [json.loads(row) for row in output.splitlines()]

    def lead_with(self, node, load):
        if self.cluster.leader() is not node:
            self.holdfast(f"cluster transfer-leader {node.id}")
        self.cluster.wait_settled()
        self.assertIs(self.cluster.leader(), node)
        load.wait_more(100, 60)

    def test_snapshots_logs_and_data_directories_cross_architectures(self):
        cluster = self.cluster = self.open_cluster(1, election_timeout_ms=3000, flags=FLAGS)
        native = cluster.leader()
        self.holdfast("stock set milk 50 --lot old=10 --lot new=40")
        load = Load(cluster, clients=2)
        self.addCleanup(load.stop)
        harness.wait_until(lambda: native.status(5).log_first_index > 1, "a truncated log", 60)

        # Each new node receives its snapshot from a leader of the other architecture.
        emulated = cluster.new_node(2)
        self.join(cluster, emulated, ARM64_NODE)
        self.lead_with(emulated, load)
        self.join(cluster, cluster.new_node(3), harness.HOLDFASTD)
        self.holdfast("lot block milk old")
        self.holdfast("order sell first milk=3")

        # Each architecture opens a data directory that the other one wrote.
        self.replace(cluster, emulated, harness.HOLDFASTD)
        self.replace(cluster, native, ARM64_NODE)
        self.lead_with(native, load)
        self.holdfast("order sell second milk=4")

        load.stop()
        load.check(self)
        self.assertEqual(
            {row["lot"]: row["quantity"] for row in self.holdfast("lot list milk")}, {"old": 10, "new": 33}
        )
        result = self.holdfast("cluster verify")[-1]
        self.assertEqual((result["verdict"], result["nodes"]), ("EQUAL", 3))


def load_tests(loader, tests, _pattern):
    test_released_digests.TODAY = ARM64 / "ledger-transcript"
    tests.addTests(loader.loadTestsFromModule(test_released_digests))
    return tests


if __name__ == "__main__":
    harness.main()
