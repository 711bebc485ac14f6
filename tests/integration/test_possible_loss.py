#!/usr/bin/python3
"""A node that has voted on an older copy of its directory reports a possible loss, and never a repair."""

import re
import shutil

import harness  # first: it finds grpcio and the stubs

# isort: split
from archives import Archiver
from harness import wait_until
from recovery import RecoveryCase
from test_damage import metrics
from test_log_loss import status_of
from test_recovery_advice import ACCEPT, AdviceCase
from test_reverted_directory import own_sequence, stored_sequence


class VotedOnACopy(AdviceCase, RecoveryCase):
    def elect_a_leader_without_twenty_orders(self, end_the_holder):
        """The third node is down while the orders are taken, so it cannot reveal the copy."""
        cluster = self.open()
        holder, (reverted, absent) = cluster.leader(), cluster.followers()
        self.archiver = Archiver(cluster.endpoints, harness.WORK.new("archive"))
        self.addCleanup(self.archiver.stop)
        self.archiver.start()
        self.assertEqual(absent.terminate(), 0)
        copy = reverted.data.with_suffix(".copy")
        reverted.pause_and_copy(copy)
        reverted.resume()
        self.take_orders("later", 20)
        wait_until(lambda: stored_sequence(holder, reverted) > own_sequence(copy), "no later mark is stored", 60)
        self.archiver.wait_durable(self.orders["later-19"][0], 60)
        reverted.kill()
        end_the_holder(holder)
        shutil.rmtree(reverted.data)
        copy.rename(reverted.data)
        reverted.start()
        absent.start()
        cluster.wait_ready(60)
        self.assertEqual(metrics(reverted)["holdfast_possible_loss"], 0)
        holder.start()
        wait_until(lambda: status_of(reverted).possible_loss, "no alarm", 60)
        return holder, reverted

    def assert_alarm_and_no_repair(self, node):
        wait_until(lambda: not status_of(node).damage, self.status, 60)
        self.assertRegex(self.status(), f"ALARM: node {node.id}: acknowledged orders may be lost: .* the archive")
        page = metrics(node)
        self.assertEqual(
            (page["holdfast_possible_loss"], page['holdfast_damage_repaired_total{kind="log-tail"}']), (1, 0)
        )
        self.assertEqual(node.log_events("repaired"), [])
        self.assertTrue(node.log_events("possible-loss"))

    def test_a_crashed_node_logs_the_orders_that_it_discards(self):
        holder, reverted = self.elect_a_leader_without_twenty_orders(lambda node: node.kill())
        self.assert_alarm_and_no_repair(reverted)
        (discarded,) = wait_until(lambda: holder.log_events("discarded"), "nothing is logged", 60)
        found = re.search(r"entries (\d+) to (\d+) \(client commands: 21\)", discarded["message"])
        self.assertTrue(int(found[1]) < self.orders["later-0"][0] < self.orders["later-19"][0] <= int(found[2]), found)
        self.restart(reverted)
        self.cluster.wait_settled(60)
        self.assertNotIn("ALARM", self.status())
        self.assertFalse(self.exists("later-19"))
        self.cluster, _ = self.restored(self.archiver.destination, "--read-only", "on")
        self.assertTrue(self.exists("later-19"))

    def test_a_stopped_node_exits_and_its_orders_can_be_listed(self):
        holder, reverted = self.elect_a_leader_without_twenty_orders(lambda node: self.assertEqual(node.terminate(), 0))
        self.assertEqual(holder.wait_exit(60), 1)
        self.assertIn("conflicts with entries that this node has committed", holder.log_path.read_text())

        def has_recovered():
            """The node has not caught up if the other one exited before the next election."""
            if found := ACCEPT.search(self.status()):
                self.restart(reverted, found[2], found[3])
            return not status_of(reverted).damage

        wait_until(has_recovered, self.status, 60, 0.2)
        self.cluster.wait_ready(60)
        self.assert_alarm_and_no_repair(reverted)
        listed = self.list_lost_orders(holder.data, status_of(reverted).cluster_id)
        self.assertEqual(listed, {f"later-{number}" for number in range(20)})


if __name__ == "__main__":
    harness.main()
