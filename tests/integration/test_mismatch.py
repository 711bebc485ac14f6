#!/usr/bin/python3
"""Nodes find out that their records do not match their digest, and repair themselves while the shop sells.

tests/unit/node/core/core_mismatch_test.c covers the rules one by one.
"""

import signal

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import wait_until
from read_errors import ReadErrorCase
from test_damage import has_logged, metrics
from test_digest import spoil
from test_repair import RepairCase
from test_snapshots import write_until_trimmed

from cluster import get_stock

MISMATCH = "the records of the state do not match its digest"
LOST_SKU = "cold-00000"  # the first stock level, which spoil_state removes


class MismatchCase(RepairCase, ReadErrorCase):
    def open_shop(self, *flags, **options):
        """The scrubbers are off until `scrub` is called."""
        self.config = harness.WORK.new("config") / "holdfastd.conf"
        self.config.write_text("scrub-interval = 0\n")
        flags += ("--config", self.config, "--snapshot-log-entries", 500, "--log-segment-bytes", "64KiB")
        self.use(self.open_stocked(flags=flags, **options))
        return self.cluster.nodes

    def scrub(self, *nodes, rate="1GiB"):
        self.config.write_text(f"scrub-interval = 500ms\nscrub-rate = {rate}\n")
        for node in nodes:
            node.process.send_signal(signal.SIGHUP)

    def remove_record(self, *nodes):
        for node in nodes:
            self.assertEqual(node.terminate(), 0)
            spoil(node, "--remove")
            self.start(node)

    def wait_mismatch(self, *nodes):
        for node in nodes:
            wait_until(lambda node=node: has_logged(node, "damage", MISMATCH), f"node {node.id} finds nothing", 60)

    def check_healed(self, load, *nodes):
        for node in nodes:
            self.wait_repaired(self.cluster, node)
            self.assertTrue((node.data / "replaced-state" / "CURRENT").exists())
            page = metrics(node)
            self.assertEqual((page["holdfast_digest_mismatch"], page["holdfast_digest_mismatches_total"]), (0, 1))
            self.assertEqual(page["holdfast_audit_violations"], 0)
        self.check_whole(self.cluster, load)
        self.assert_equal_states()
        for node in set(self.cluster.nodes) - set(nodes):
            self.assertEqual(node.log_events("damage"), [])


class Mismatch(MismatchCase):
    def test_a_follower_heals_itself(self):
        nodes = self.open_shop()
        self.remove_record(nodes[2])
        self.lead(nodes[0])
        load = self.start_load(self.cluster)
        self.scrub(*nodes)
        self.check_healed(load, nodes[2])
        self.assertIs(self.cluster.leader(), nodes[0])

    def test_a_leader_steps_down_and_heals_itself(self):
        nodes = self.open_shop()
        self.remove_record(nodes[0])
        self.lead(nodes[0])
        load = self.start_load(self.cluster)
        self.scrub(*nodes)
        self.check_healed(load, nodes[0])
        self.assertIsNot(self.cluster.leader(), nodes[0])
        self.assertEqual(self.client.call("GetStock", get_stock(LOST_SKU)).stock.on_hand, 7)

    def test_two_nodes_heal_from_the_third(self):
        nodes = self.open_shop()
        self.remove_record(*nodes[:2])
        self.lead(nodes[0])
        load = self.start_load(self.cluster)
        self.scrub(nodes[0])
        wait_until(lambda: has_logged(nodes[0], "repair", "discarded the copy from node 2"), "no copy is discarded", 60)
        self.scrub(nodes[1])
        self.check_healed(load, *nodes[:2])

    def test_a_verification_starts_the_repair(self):
        nodes = self.open_shop()
        self.remove_record(nodes[1])
        load = self.start_load(self.cluster)
        self.assertIn("WRONG", self.holdfast(self.cluster, "cluster", "verify", status=1).stdout)
        self.check_healed(load, nodes[1])

    def test_with_the_same_wrong_record_on_all_nodes_the_cluster_sells_and_alerts(self):
        nodes = self.open_shop("--snapshot-log-bytes", "1MiB", "--held-log-bytes", "2MiB")
        self.remove_record(*nodes)
        load = self.start_load(self.cluster)
        self.scrub(*nodes)
        self.wait_mismatch(*nodes)
        for node in nodes:
            wait_until(lambda node=node: node.status().repair.count("has wrong records") == 2, "a source is left", 60)
        for node in nodes:
            self.restart(node)
        leader, behind = self.cluster.leader(), self.cluster.followers()[0]

        self.assertEqual(behind.terminate(), 0)
        write_until_trimmed(self.cluster, leader.status().last_index)
        self.start(behind)
        wait_until((behind.data / "state.2").exists, "no snapshot is sent")
        wait_until(lambda: metrics(behind)["holdfast_digest_mismatches_total"] == 1, "the snapshot passes as sound", 60)
        load.wait_more(100)
        load.stop()
        load.check_acknowledged(self)
        self.cluster.wait_ready()
        for node in nodes:
            self.assertTrue(node.serving())
            self.assertEqual(metrics(node)["holdfast_digest_mismatch"], 1)


class Pace(MismatchCase):
    def test_an_audit_keeps_to_the_rate_and_gives_way(self):
        self.config = harness.WORK.new("config") / "holdfastd.conf"
        self.config.write_text("scrub-interval = 0\n")
        cluster = self.open_cluster(1, flags=("--config", self.config, "--log-segment-bytes", "64KiB"))
        (node,) = cluster.nodes
        self.stock(cluster)
        self.scrub(node, rate="256KiB")
        audit = wait_until(lambda: node.log_events("audited"), "no audit ends", 60)[0]
        self.assertEqual(audit["digest"], "matches")
        self.assertGreater(audit["bytes"], 256 << 10)
        self.assertGreater(audit["took_ms"], 950 * audit["bytes"] / (256 << 10))

        passes = len(node.log_events("scrubbed"))
        wait_until(lambda: len(node.log_events("scrubbed")) > passes, "no pass ends", 60)
        self.assertIn("EQUAL", self.holdfast(cluster, "cluster", "verify").stdout)
        self.assertEqual(node.terminate(), 0)
        self.assertEqual(node.log_events("scrub") + node.log_events("damage"), [])


if __name__ == "__main__":
    harness.main()
