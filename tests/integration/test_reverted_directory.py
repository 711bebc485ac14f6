#!/usr/bin/python3
"""A node on an older copy of its data directory learns so from a peer, before it can vote with that peer."""

import re
import shutil
import struct

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import wait_until
from test_log_loss import MARK_SLOT_BYTES, LogLossCase, status_of

NOTE_HEADER_BYTES = 28


def own_sequence(data):
    content = (data / "log-mark").read_bytes()
    return max(struct.unpack_from("<Q", content, slot * MARK_SLOT_BYTES + 16)[0] for slot in range(2))


def stored_sequence(witness, node):
    """Reads the note that node/recovery/peer_marks.c describes."""
    path = witness.data / "peer-marks"
    records = path.read_bytes()[NOTE_HEADER_BYTES + 4 :] if path.exists() else b""
    return {record[0]: record[3] for record in struct.iter_unpack("<5Q", records)}.get(node.id, 0)


def damage_of(node):
    return [each.kind for each in status_of(node).damage]


class Reverted(LogLossCase):
    def revert_the_second_copy(self, while_running=False):
        """Only the leader, which is down, still has the last orders. The witness has restarted."""
        cluster = self.open_cluster(3, election_timeout_ms=1000)
        leader = cluster.leader()
        victim, witness = cluster.followers()
        cluster.wait_settled(60)
        copy = victim.data.with_name("older-copy")
        if while_running:
            victim.pause_and_copy(copy)
            victim.resume()
            self.sell(cluster, "coffee", 1)
        else:
            self.assertEqual(victim.terminate(), 0)
            shutil.copytree(victim.data, copy)
            victim.start()
        wait_until(lambda: stored_sequence(witness, victim) > own_sequence(copy), "no later mark is stored", 60)
        witness.kill()
        orders = self.sell(cluster, "tea", 5)
        victim.kill()
        leader.kill()
        shutil.rmtree(victim.data)
        copy.rename(victim.data)
        return cluster, leader, victim, witness, orders

    def assert_abstains(self, victim, witness):
        def campaigns():
            return sum(each["state"] == "candidate" for each in witness.log_events("role"))

        before = campaigns()
        witness.start()
        wait_until(lambda: damage_of(victim) == ["log-tail"], "the older copy goes unnoticed", 30)
        self.assertIn("older copy", status_of(victim).damage[0].message)
        wait_until(lambda: campaigns() > before, "the witness does not campaign", 60)
        self.assertEqual([status_of(node).leader_id for node in (victim, witness)], [0, 0])

    def test_a_candidate_on_the_copy_of_a_stopped_node_loses_no_order(self):
        cluster, leader, victim, witness, orders = self.revert_the_second_copy()
        victim.start()
        candidate = type(status_of(victim)).CANDIDATE
        wait_until(lambda: status_of(victim).state == candidate, "the node does not campaign", 60)
        self.assert_abstains(victim, witness)
        leader.start()
        self.wait_repaired(cluster, victim)
        self.assert_orders_exist(cluster, orders)

    def test_the_copy_of_a_running_node_and_the_override(self):
        cluster, _, victim, witness, _ = self.revert_the_second_copy(while_running=True)
        victim.start()
        self.assert_abstains(victim, witness)
        option = wait_until(lambda: re.search(r"(--accept-log-loss) (\d+)", status_of(victim).repair), "no advice", 30)
        self.assertEqual(victim.terminate(), 0)
        victim.told += option.groups()
        victim.start()
        self.sell(cluster, "cocoa", 1)
        wait_until(lambda: damage_of(victim) == [], "the loss stays on record")

    def test_a_lone_voter_steps_down_when_its_standby_knows_better(self):
        cluster = self.open_cluster(1)
        (voter,), standby = cluster.nodes, cluster.new_node(2)
        standby.start()
        added = harness.holdfast("cluster", "add", 2, standby.peer_address, endpoints=cluster.endpoints)
        self.assertEqual(added.returncode, 0, added)
        copy = voter.data.with_name("older-copy")
        self.assertEqual(voter.terminate(), 0)
        shutil.copytree(voter.data, copy)
        voter.start()
        self.sell(cluster, "tea", 1)
        wait_until(lambda: stored_sequence(standby, voter) > own_sequence(copy), "no later mark is stored", 60)
        voter.kill()
        shutil.rmtree(voter.data)
        copy.rename(voter.data)
        voter.start()
        wait_until(lambda: damage_of(voter) == ["log-tail"], "the older copy goes unnoticed", 30)
        self.assertEqual(status_of(voter).leader_id, 0)

    def test_crashes_raise_no_alarm(self):
        cluster = self.open_cluster(3, election_timeout_ms=1000)
        for number, nodes in enumerate((cluster.nodes[:1], cluster.nodes[1:], cluster.nodes)):
            self.sell(cluster, f"tea{number}", 5)
            for node in nodes:
                node.kill()
            for node in nodes:
                node.start()
            cluster.wait_settled(60)
        self.assertEqual([node.log_events("damage") for node in cluster.nodes], [[], [], []])


if __name__ == "__main__":
    harness.main()
