#!/usr/bin/python3
"""Repair during a rolling upgrade: the last release cannot supply a copy of the state, and is not disturbed."""

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
from harness import HOLDFASTD, wait_until
from test_repair import RepairCase, flip_table_list, messages, state_of


class MixedCluster(RepairCase):
    def test_an_upgraded_node_votes_until_another_one_can_repair_it(self):
        release = released.find(released.SECOND)
        cluster = self.open_stocked(program=release.holdfastd)
        leader = cluster.leader()
        node, other = cluster.followers()
        self.assertEqual(node.terminate(), 0)
        node.program = HOLDFASTD
        node.start()
        cluster.wait_ready()
        self.assertEqual(node.terminate(), 0)
        flip_table_list(node)
        node.start()
        wait_until(
            lambda: any(
                each.count("runs a release that does not support repair") == 2 for each in messages(node, "repair")
            ),
            lambda: f"it does not explain: {messages(node, 'repair')}",
            30,
        )
        self.assertEqual(leader.log_events("turned-away") + other.log_events("turned-away"), [])
        self.assertEqual(state_of(node).name, "state.1")

        # The damaged node's vote and acknowledgements are needed from here on.
        load = self.start_load(cluster)
        leader.kill()
        wait_until(lambda: cluster.leader(30) is other, "the sound node is not elected", 60)
        load.wait_more(50, 60)

        leader.program = HOLDFASTD
        leader.start()
        self.wait_repaired(cluster, node)
        self.check_whole(cluster, load)


if __name__ == "__main__":
    harness.main()
