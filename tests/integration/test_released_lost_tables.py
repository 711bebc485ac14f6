#!/usr/bin/python3
"""Clusters in which release 0.8.0 has lost a table after a failed read, which happens only with RocksDB 7.8.

The class Procedure follows "Diverged state" in docs/operating/disks.md, which has the steps of the upgrade note.
"""

import itertools
import json
import re

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
from archives import Archiver
from harness import HOLDFASTD, WORK, wait_until
from read_errors import ReadErrorCase, has_rocksdb_7, take_snapshot
from recovery import run
from test_repair import state_of

from cluster import get_order, reserve, set_stock

PAGE = harness.SOURCES / "docs" / "operating" / "disks.md"


class LostTableCase(ReadErrorCase):
    def open_released(self):
        self.release = released.find(released.TENTH)
        cluster = self.open_faulty(program=self.release.holdfastd)
        if not has_rocksdb_7(cluster.nodes[0]):
            self.skipTest("only RocksDB 7.8 loses tables")
        return cluster.nodes

    def lose_sale(self, *nodes):
        self.sell_last_unit("rare")
        for node in nodes:
            self.assertTrue(self.fail_flush(node), "the release has noticed the fault")

    def write(self):
        self.holdfast(self.cluster, "stock", "set", "any", 1)

    def upgrade(self, node):
        node.program = HOLDFASTD
        self.restart(node)


class KeptTable(LostTableCase):
    def test_an_upgraded_node_keeps_the_table_and_survives_the_fault(self):
        node = self.open_released()[0]
        self.sell_last_unit("rare")
        earlier = set(state_of(node).glob("*.sst"))
        self.assertTrue(self.fail_flush(node))
        table = min(set(state_of(node).glob("*.sst")) - earlier)
        content = table.read_bytes()
        self.write()
        for each in self.cluster.nodes:
            self.upgrade(each)
        (warning,) = node.log_events("lost-table")
        (kept,) = node.data.glob("lost-state.*.sst")
        self.assertEqual(warning["level"], "warning")
        self.assertIn(str(kept), warning["message"])
        self.assertIn("cluster verify", warning["message"])
        self.assertEqual([each for each in self.cluster.nodes if each.log_events("lost-table")], [node])

        self.lead(node)
        self.sell_last_unit("other")
        self.assertFalse(self.fail_flush(node))
        self.assertEqual(node.wait_exit(), 1)
        for program in (HOLDFASTD, self.release.holdfastd, HOLDFASTD):
            if node.running:
                self.assertEqual(node.terminate(), 0)
            node.program = program
            self.start(node)
            self.lead(node)
            self.assert_sold_out("other")
            listed = self.expect(harness.holdfast("order", "list", "--state", "any", endpoints=node.client_address))
            self.assertIn("buyer-of-other", listed.stdout)
            self.assertEqual(kept.read_bytes(), content)
        self.assertEqual(node.log_events("lost-table"), [warning])
        verified = self.holdfast(self.cluster, "cluster", "verify", "-o", "json", status=1)
        self.assertEqual(json.loads(verified.stdout.splitlines()[-1])["wrong"], [node.id])

    def test_a_node_that_has_lost_two_tables_repairs_itself(self):
        """The second table is in level 0, from which it cannot be removed."""
        node = self.open_released()[0]
        self.lose_sale(node)
        self.write()
        self.cluster.wait_caught_up(node)
        self.assertTrue(self.fail_flush(node))
        self.holdfast(self.cluster, "stock", "set", "later", 1)
        self.cluster.wait_caught_up(node)
        self.upgrade(node)
        wait_until(lambda: node.log_events("repaired"), lambda: f"not repaired: {node.log_events()[-3:]}", 60)
        self.assertEqual(len(list(node.data.glob("lost-state.*.sst"))), 2)
        self.lead(node)
        self.assert_sold_out("rare")
        self.assert_equal_states()


class Procedure(LostTableCase):
    """The nodes run 0.8.0. The workstation is already upgraded, as the checklist says."""

    def setUp(self):
        self.archive = WORK.new("archive")

    def step(self, command, *options, **values):
        """Runs a command that the manual must name, with values for its placeholders."""
        self.assertIn(f"`holdfast {command}`", " ".join(PAGE.read_text().split("## Diverged state")[1].split()))
        words = [values.get(word, word) for word in command.split()]
        return harness.holdfast(*words, *options, environment={"HOLDFAST_ENDPOINTS": self.cluster.endpoints})

    def examine(self):
        """Steps 1 and 2. Returns the damaged nodes, and keeps the last line of `cluster verify` in self.summary."""
        *rows, self.summary = map(json.loads, self.step("cluster verify", "-o", "json").stdout.splitlines())
        digests = {}  # of the nodes that pass their own checks
        damaged = []
        for row in (row for row in rows if "digest" in row):
            backup = self.step("backup DIR --node ID", DIR=WORK.new("backup") / "copy", ID=row["node_id"])
            is_corrupt = "is corrupt" in backup.stderr
            self.assertEqual(backup.returncode, 1 if is_corrupt else 0, backup)
            if is_corrupt or row["digest"] != row["recomputed_digest"]:
                damaged.append(row["node_id"])
            else:
                digests[row["node_id"]] = row["digest"]
        self.assertLessEqual(len(set(digests.values())), 1, "a lost table was not found on its own node")
        return [node for node in self.cluster.nodes if node.id in damaged]

    def replace(self, damaged):
        """Step 3, without `join`."""
        self.lead(next(node for node in self.cluster.nodes if node not in damaged))
        for node in damaged:
            self.assertEqual(node.terminate(), 0)
            self.holdfast(self.cluster, "cluster", "remove", node.id)
            self.cluster.is_no_member(node)
            new = self.cluster.new_node(node.id + 3)
            new.program = node.program
            new.start()
            self.holdfast(self.cluster, "cluster", "add", new.id, new.peer_address)
            self.cluster.is_member(new)
            self.cluster.wait_caught_up(new)
            self.holdfast(self.cluster, "cluster", "promote", new.id)
        self.use(self.cluster)

    def repair_archive(self):
        """Step 4, for an archive whose latest base backup is from a damaged node."""
        checked = self.expect(self.step("archive check DEST", DEST=self.archive), 1)
        self.assertIn("delete them and the base backups named above, and restart the archiver", checked.stderr)
        index = int(re.search(r"the base backup at index (\d+) ", checked.stderr)[1])
        for base in self.archive.glob(f"timelines/*/bases/{index:017}-*"):
            base.unlink()
        self.run_archiver()
        self.expect(self.step("archive check DEST", DEST=self.archive))

    def run_archiver(self):
        """Archives the log and a new base backup. Returns the node that has provided the backup."""
        archiver = Archiver(self.cluster.endpoints, self.archive, "--interval", "50ms", "--base-every", "1s")
        self.addCleanup(archiver.stop)
        self.write()
        archiver.start()
        archiver.wait_log("stored a base backup")
        archiver.wait_durable(self.cluster.leader().status().commit_index)
        archiver.stop()
        source = int(re.findall(r"stored a base backup at index \d+ from node (\d+)", archiver.log())[-1])
        return next(node for node in self.cluster.nodes if node.id == source)

    def upgrade_and_check(self):
        """Afterwards every node, as the leader, knows that the unit is sold."""
        for node in self.cluster.nodes:
            self.upgrade(node)
            self.assertEqual(node.log_events("lost-table"), [])
        for node in self.cluster.nodes:
            self.lead(node)
            self.assertEqual(self.verdict("GetOrder", get_order("buyer-of-rare")), "OK")
            self.assert_sold_out("rare")
        self.assertEqual(self.examine(), [])
        self.assertEqual(self.summary["verdict"], "EQUAL")

    def test_no_damaged_node(self):
        self.open_released()
        self.sell_last_unit("rare")
        self.run_archiver()
        self.assertEqual(self.examine(), [])
        self.expect(self.step("archive check DEST", DEST=self.archive))
        self.upgrade_and_check()

    def test_one_damaged_node(self):
        self.open_released()
        node = self.run_archiver()
        self.lose_sale(node)
        self.assertIs(self.run_archiver(), node)
        self.lead(node)
        self.assertEqual(self.examine(), [node])
        self.assertEqual(self.summary["verdict"], "EQUAL", "only the backup shows the loss before a restart")
        self.replace([node])
        self.repair_archive()
        self.upgrade_and_check()

    def test_two_damaged_nodes(self):
        *damaged, _ = self.open_released()
        self.lead(damaged[0])
        self.lose_sale(*damaged)
        self.assertEqual(self.examine(), damaged)
        self.replace(damaged)
        self.upgrade_and_check()

    def test_a_snapshot_has_spread_the_loss(self):
        sender, recipient, sound = self.open_released()
        self.lead(sender)
        self.lose_sale(sender)
        behind = recipient.status().last_index
        self.assertEqual(recipient.terminate(), 0)
        numbers = itertools.count()
        while sender.status().log_first_index <= behind + 1:
            for number in itertools.islice(numbers, 1000):
                self.client.call("SetStock", set_stock("busy", number))
            take_snapshot(sender)
        self.start(recipient)
        self.assertEqual(self.examine(), [sender, recipient])
        self.assertEqual(self.summary["wrong"], [recipient.id])
        self.restart(sender)
        self.assertEqual(self.examine(), [sender, recipient])
        self.assertIn(sound.id, self.summary["wrong"])
        self.replace([sender, recipient])
        self.upgrade_and_check()

    def test_a_damaged_majority_has_stopped_the_sound_node(self):
        *damaged, sound = self.open_released()
        self.lose_sale(*damaged)
        self.write()
        for node in damaged:
            self.restart(node)
        self.lead(damaged[0])
        self.assertEqual(self.verdict("Reserve", reserve("oversold", ("rare", 1))), "OK")
        # Each retry adds a log entry, until the nodes compare their digests.
        for _ in range(1100):
            self.client.call("Reserve", reserve("oversold", ("rare", 1)))
        self.assertEqual(sound.wait_exit(), 1)
        self.assertIn("the state of this node is wrong", sound.log_events()[-1]["message"])
        self.assertEqual(self.examine(), damaged)

        cluster_id = damaged[0].status().cluster_id
        self.cluster.stop()
        forced = self.new_cluster(1, program=self.release.holdfastd)
        (node,) = forced.nodes
        node.id = sound.id
        options = ("--force-new-cluster", node.data, "--peer-address", node.peer_address)
        self.expect(run(node.program, "--data", sound.data, *options, "--confirm-data-loss", cluster_id))
        self.use(self.start_alone(forced))
        self.upgrade_and_check()

    def test_no_sound_node(self):
        nodes = self.open_released()
        self.run_archiver()
        self.lose_sale(*nodes)
        self.run_archiver()
        self.assertEqual(self.examine(), nodes)
        self.cluster.stop()
        restored, facts = self.restored(self.archive)
        self.assertNotEqual(facts.get("skipped_bases", "0"), "0")
        self.use(restored)
        self.upgrade_and_check()

    def test_the_archive_has_a_digest_of_the_damaged_node(self):
        self.open_released()
        node = self.run_archiver()
        self.lose_sale(node)
        self.write()
        self.restart(node)
        self.assert_sold_out("rare")  # the damaged follower sells the unit, which changes its digest
        self.cluster.wait_caught_up(node)
        # The archiver keeps reading the log from the first node that answers, so it is given only the damaged one.
        archiver = Archiver(node.client_address, self.archive, "--interval", "50ms")
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(self.cluster.leader().status().commit_index)
        archiver.stop()
        self.assertEqual(self.examine(), [node])
        self.replace([node])
        checked = self.expect(self.step("archive check DEST", DEST=self.archive), 1)
        self.assertIn("the replayed ledger differs", checked.stderr)
        self.run_archiver()
        self.expect(self.step("archive check DEST", DEST=self.archive))


if __name__ == "__main__":
    harness.main()
