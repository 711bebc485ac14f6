#!/usr/bin/python3
"""--force-new-cluster verifies the state first, and a verification outlives the call that began it."""

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import seconds
from holdfast.v1 import cluster_pb2
from recovery import RecoveryCase, run
from test_damage import NO_SCRUBBER, DamageTest, flip, largest_table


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

    def test_reported_damage_that_is_gone_is_shown_and_does_not_refuse(self):
        table = flip(largest_table(self.node))
        self.assertGreater(self.verify().violation_count, 0)
        self.assertEqual(self.node.terminate(), 0)
        flip(table)
        done = self.force(*self.confirmation, status=0)
        self.assertRegex(done.stdout, f"had reported damage: .*{table.name}")
        self.assertIn("files and records are sound", done.stdout)
        self.assertEqual(list(self.start_forced().damage), [])


if __name__ == "__main__":
    harness.main()
