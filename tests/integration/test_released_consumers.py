#!/usr/bin/python3
"""Programs of release 71cdb36 read a history and a change feed that have every kind of event of ledger version 4."""

import json
import os
import pathlib
import subprocess

import harness  # first: it finds grpcio and the stubs
import released
from recovery import GAP, RecoveryCase
from recovery import run as run_program

COMMANDS = """
stock set A 10
stock policy A --safety-stock 1
stock mark A 3 --as damaged
stock mark A 1 --from damaged --discard
transfer ship truck A=2 --to 2
transfer cancel truck --lost
warehouse put 1 --disable
warehouse put 1 --enable
stock retire A
stock set A 7
stock adjust A +1 --reason LAST
"""
EVENTS = 12  # with a `change`: a row for each command on A, and CREATE, SOLD_OUT and BACK_IN_STOCK

PYTHON_CONSUMER = """
import sys, grpc
from holdfast.v1 import ledger_pb2, ledger_pb2_grpc
on_hand = 0
for event in ledger_pb2_grpc.LedgerStub(grpc.insecure_channel(sys.argv[1])).Watch(ledger_pb2.WatchRequest(from_oldest=True)):
    on_hand += event.change.on_hand_change
    if event.change.reason == "LAST":
        break
print(on_hand)
"""


class ReleasedConsumers(harness.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.release = released.find(released.SECOND)
        cls.cluster = cls.open_class_cluster(1)
        for line in COMMANDS.strip().splitlines():
            run = harness.holdfast(*line.split(), endpoints=cls.cluster.endpoints)
            assert run.returncode == 0, f"{line}: {run.stdout}{run.stderr}"

    def output_of(self, *command: object, **environment: str) -> str:
        run = subprocess.run(
            list(map(str, command)),
            env={**os.environ, "HOLDFAST_ENDPOINTS": self.cluster.endpoints, **environment},
            capture_output=True,
            text=True,
            timeout=harness.seconds(30),
            check=False,
        )
        self.assertEqual(run.returncode, 0, f"{command}: {run.stdout}{run.stderr}")
        return run.stdout

    def check_command(self, program: pathlib.Path, **environment: str) -> None:
        watch = f"watch --from-oldest --exit-after {EVENTS}"
        for line in (watch, "stock history", "stock history A", "stock movements", "export history", "stock list"):
            self.assertIn("A", self.output_of(program, *line.split(), **environment))
        lines = map(json.loads, self.output_of(program, *watch.split(), "-o", "json", **environment).splitlines())
        changes = [line["change"] for line in lines if "change" in line]
        self.assertEqual((sum(change["on_hand_change"] for change in changes), changes[-1]["reason"]), (8, "LAST"))

    def test_the_command_with_its_own_library(self) -> None:
        self.check_command(self.release.holdfast)

    def test_the_command_with_the_current_library(self) -> None:
        program = harness.WORK.new("shared") / "holdfast"
        self.release.link_shared_holdfast(program)
        self.check_command(program, LD_LIBRARY_PATH=str(harness.BUILD / "client"))

    def test_generated_python_code(self) -> None:
        command = ("/usr/bin/python3", "-c", PYTHON_CONSUMER, self.cluster.endpoints)
        self.assertEqual(self.output_of(*command, PYTHONPATH=str(self.release.stubs)), "8\n")


class AcrossTimelines(RecoveryCase):
    def test_a_forced_cluster(self) -> None:
        """The released node runs on the new timeline too, because it ignores the timeline's record."""
        release = released.find(released.SECOND)
        cluster = self.open_cluster(1, program=release.holdfastd)
        (node,) = cluster.nodes
        watch = (release.holdfast, "watch", "--endpoints", cluster.endpoints, "-o", "json", "--exit-after")
        self.holdfast(cluster, "stock", "set", "A", 1)
        position = json.loads(self.expect(run_program(*watch, 1, "--from-oldest")).stdout.splitlines()[-1])["position"]
        old_id = node.status(5).cluster_id
        self.assertEqual(node.terminate(), 0)
        target = node.data.with_name("forced")
        self.expect(
            run_program(
                harness.HOLDFASTD, "--data", node.data, "--force-new-cluster", target, "--confirm-data-loss", old_id
            )
        )
        node.data, node.told = target, []

        for count, node.program in enumerate((release.holdfastd, harness.HOLDFASTD), 2):
            node.start()
            cluster.wait_ready()
            self.holdfast(cluster, "stock", "set", "A", count)
            refused = run_program(*watch, 1, "--from", position)
            self.assertNotEqual(refused.returncode, 0)
            self.assertIn(old_id, refused.stderr)
            lines = map(json.loads, self.expect(run_program(*watch, count, "--from-oldest")).stdout.splitlines())
            indexes = [line["change"]["log_index"] for line in lines if "change" in line]
            self.assertEqual([index > GAP for index in indexes], [False] + [True] * (count - 1))
            cluster.check_sound()
            self.assertEqual(node.terminate(), 0)


if __name__ == "__main__":
    if harness.SANITIZED:
        harness.skip_program("a program without sanitizers can't load a library with them")
    harness.main()
