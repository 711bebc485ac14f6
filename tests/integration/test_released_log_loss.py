#!/usr/bin/python3
"""During a rolling upgrade, a node that has lost log entries gets them again from nodes of an earlier release."""

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
import test_log_loss
import test_recovery_advice as advice
from harness import wait_until
from test_log_loss import status_of


class MixedCluster(test_log_loss.LogLossCase):
    def upgrade_one_follower(self):
        release = released.find(released.COMMITS[-1])
        cluster = self.open_cluster(3, election_timeout_ms=2000, program=release.holdfastd)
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


class MixedAdvice(advice.AdviceCase):
    def test_the_commands_of_a_node_that_cannot_count_them_are_unknown(self):
        release = released.find(released.FIFTH)
        fates = ("killed", "reverted", "reverted")
        self.prepare()
        self.strike(fates)
        intact, *reverted = self.cluster.nodes
        for node in reverted:
            node.program = release.holdfastd
        self.start_survivors(fates, reverted_first=True, on_the_copies=self.verify)
        for node in self.cluster.nodes:
            wait_until(lambda node=node: "--force-new-cluster" in status_of(node).repair, self.status, 60)
        shown = status_of(intact).repair
        self.assertIn(advice.UNRANKED, shown)
        commands = {node: commands for node, _, _, commands in advice.BRANCH.findall(shown)}
        self.assertEqual(commands, {"1": "21", "2": "unknown", "3": "unknown"})


if __name__ == "__main__":
    harness.main()
