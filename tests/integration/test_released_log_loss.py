#!/usr/bin/python3
"""During a rolling upgrade, a node that has lost log entries gets them again from nodes of the previous release."""

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
import test_log_loss


class MixedCluster(test_log_loss.LogLossCase):
    def upgrade_one_follower(self):
        cluster = self.open_cluster(3, election_timeout_ms=2000, program=released.holdfastd())
        node = cluster.followers()[0]
        self.assertEqual(node.terminate(), 0)
        node.program = harness.HOLDFASTD
        node.start()
        cluster.wait_settled(60)
        self.assertIsNot(cluster.leader(), node)
        self.assertEqual(node.log_events("damage"), [])
        return cluster, node

    def test_a_zeroed_tail(self):
        self.zeroed_beside_a_running_leader(*self.upgrade_one_follower())

    def test_a_reverted_directory(self):
        self.reverted_beside_a_running_leader(*self.upgrade_one_follower())

    def test_a_mark_that_a_rollback_left_behind_is_no_loss(self):
        cluster, node = self.upgrade_one_follower()
        for number, program in enumerate((cluster.leader().program, harness.HOLDFASTD)):
            self.assertEqual(node.terminate(), 0)
            node.program = program
            node.start()
            self.sell(cluster, f"tea{number}", 3)
            cluster.wait_settled(60)
        self.assertEqual(node.log_events("damage"), [])
        cluster.check_sound()


if __name__ == "__main__":
    harness.main()
