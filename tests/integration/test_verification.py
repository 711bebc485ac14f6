#!/usr/bin/python3
"""--force-new-cluster verifies the state first, and a verification outlives the call that began it."""

import os
import pty
import re
import select
import subprocess

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from disk_faults import Disk
from harness import seconds, wait_until
from holdfast.v1 import cluster_pb2
from recovery import RecoveryCase, run
from test_damage import NO_SCRUBBER, DamageTest, flip, largest_table, metrics
from test_digest import spoil

from cluster import set_stock


class ForceNewCluster(DamageTest, RecoveryCase):
    def setUp(self):
        self.cluster = self.open_filled(1, *NO_SCRUBBER)
        self.node = self.cluster.nodes[0]
        self.target = self.node.data.with_name("forced")
        self.confirmation = ("--confirm-data-loss", self.node.status().cluster_id)

    def force(self, *options, status):
        command = (harness.HOLDFASTD, "--data", self.node.data, "--force-new-cluster", self.target, *options)
        return self.expect(run(*command), status)

    def verify(self):
        return self.node.stubs.cluster.Verify(cluster_pb2.VerifyRequest(), timeout=seconds(60))

    def start_forced(self):
        self.node.data = self.target
        self.start_alone(self.cluster)
        return self.node.status()

    def test_a_damaged_state_needs_an_override_and_stays_reported(self):
        self.assertEqual(self.node.terminate(), 0)
        table = flip(largest_table(self.node))
        for options in ((), self.confirmation):
            done = self.force(*options, status=1)
            self.assertIn(f"THE STATE IS DAMAGED: {table}", done.stdout)
            self.assertIn("--accept-damage on", done.stderr)
            self.assertFalse(self.target.exists())
        self.force(*self.confirmation, "--accept-damage", "on", status=0)
        (damage,) = self.start_forced().damage
        self.assertIn(table.name, damage.message)

    def test_wrong_records_prevent_backups_but_pass_to_new_members_after_a_verification(self):
        self.assertEqual(self.node.terminate(), 0)
        spoil(self.node, "--remove")
        self.assertIn("may be unable to add members", self.force(*self.confirmation, status=1).stderr)
        self.force(*self.confirmation, "--accept-damage", "on", status=0)
        self.start_forced()
        self.assertGreater(self.verify().violation_count, 0)
        backup = self.holdfast(self.cluster, "backup", self.cluster.directory / "copy", status=1)
        self.assertIn("the state of node 1 is inconsistent", backup.stderr)
        new = self.cluster.new_node(2)
        new.start()
        self.holdfast(self.cluster, "cluster", "add", new.id, new.peer_address)
        self.cluster.is_member(new)
        wait_until(new.serving, "the new member does not serve", 60)

    def test_reported_damage_that_is_gone_is_shown_and_does_not_refuse(self):
        table = flip(largest_table(self.node))
        self.assertGreater(self.verify().violation_count, 0)
        self.assertEqual(self.node.terminate(), 0)
        flip(table)
        done = self.force(*self.confirmation, status=0)
        self.assertRegex(done.stdout, f"had reported damage: .*{table.name}")
        self.assertIn("files and records are sound", done.stdout)
        self.assertEqual(list(self.start_forced().damage), [])


class LongVerification(DamageTest):
    def test_a_later_call_for_the_same_index_gets_the_result(self):
        disks = []
        cluster = self.open_filled(1, *NO_SCRUBBER, prepare=lambda new: disks.append(Disk(new.nodes[0])))
        node = cluster.nodes[0]
        request = cluster_pb2.VerifyRequest(at_index=node.status().applied_index + 5)
        disks[0].fail("read /log/ 10000")  # only the scan reads the log
        first = node.stubs.cluster.Verify.future(request, timeout=seconds(120))
        wait_until(lambda: metrics(node)["holdfast_audit_timestamp_seconds"] > 0, "the audit does not end", 60)
        self.assertTrue(first.cancel())
        node.stubs.ledger.SetStock(set_stock("coffee", 1), timeout=seconds(30))  # so it cannot begin again
        disks[0].mend()

        result = node.stubs.cluster.Verify(request, timeout=seconds(120))
        self.assertEqual((result.applied_index, result.orders, result.violation_count), (request.at_index, 3000, 0))
        with self.assertRaises(grpc.RpcError) as caught:
            node.stubs.cluster.Verify(request, timeout=seconds(120))
        self.assertEqual(caught.exception.code(), grpc.StatusCode.OUT_OF_RANGE)

    def test_a_terminal_shows_the_progress(self) -> None:
        disks = []
        cluster = self.open_filled(1, *NO_SCRUBBER, prepare=lambda new: disks.append(Disk(new.nodes[0])))
        node = cluster.nodes[0]
        disks[0].fail("read /log/ 5000")
        terminal, theirs = pty.openpty()
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.close, theirs)
        shown = bytearray()

        def has_progress() -> bool:
            if select.select([terminal], [], [], 0)[0]:
                shown.extend(os.read(terminal, 65536))
            return re.search(rb"verified \(node 1: [1-9][\d,]* records, \d+ of [1-9]\d* files\)", shown) is not None

        command = [harness.HOLDFAST, "cluster", "verify", "--endpoints", node.client_address]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=theirs, text=True) as process:
            wait_until(has_progress, "no progress is shown", 30)
            disks[0].mend()
            self.assertIn("EQUAL", process.communicate(timeout=seconds(60))[0])
        self.assertFalse(node.status().HasField("verifying"))


if __name__ == "__main__":
    harness.main()
