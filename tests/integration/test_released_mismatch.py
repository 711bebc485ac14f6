#!/usr/bin/python3
"""Nodes with wrong records are repaired in a cluster that mixes this build with the previous release."""

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
from test_damage import has_logged
from test_mismatch import MismatchCase


class ReleasedPeers(MismatchCase):
    def test_a_leader_discards_a_wrong_copy_and_takes_a_sound_one(self):
        nodes = self.open_shop(program=released.holdfastd())
        nodes[0].program = harness.HOLDFASTD
        self.remove_record(*nodes[:2])
        self.lead(nodes[0])
        load = self.start_load(self.cluster)
        self.scrub(nodes[0])
        self.wait_repaired(self.cluster, nodes[0])
        self.assertTrue(has_logged(nodes[0], "repair", "discarded the copy from node 2"))
        self.assertIsNot(self.cluster.leader(), nodes[0])

        self.scrub(nodes[1])
        self.check_healed(load, *nodes[:2])


if __name__ == "__main__":
    harness.main()
