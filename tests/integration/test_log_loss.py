#!/usr/bin/python3
"""A voter whose log has lost acknowledged entries knows it, stays out of elections, and gets the entries again."""

import re
import shutil
import struct

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import seconds, wait_until
from recovery import run
from test_damage import metrics

from cluster import Client, get_order, reserve, set_stock, verdict_name

BATCH_LENGTH_OFFSET = 44
MARK_SLOT_BYTES = 4096


def marked_index(node):
    """Reads the file that storage/log_mark.h describes."""
    content = (node.data / "log-mark").read_bytes()
    return max(struct.unpack_from("<QQ", content, slot * MARK_SLOT_BYTES + 16) for slot in range(2))[1]


def zero_last_4_kib(node, at_batch_boundary=False):
    segment = max((node.data / "log").iterdir())
    content = segment.read_bytes()
    end = len(content.rstrip(b"\0"))
    begin = 0 if at_batch_boundary else end - 4096
    while begin < end - 4096:
        begin += struct.unpack_from("<I", content, begin + BATCH_LENGTH_OFFSET)[0]
    with segment.open("r+b") as file:
        file.seek(begin)
        file.write(bytes(end - begin))


def status_of(node):
    return wait_until(node.status, f"node {node.id} does not answer", 60)


def advised_option(node):
    """The node first compares its log with those of the others."""
    return wait_until(lambda: re.search(r"(--accept-log-loss) (\d+)", status_of(node).repair), "no advice", 30).groups()


class LogLossCase(harness.TestCase):
    def sell(self, cluster, prefix, count=60):
        client = Client([node.client_address for node in cluster.nodes], attempt_timeout=10)
        self.addCleanup(client.close)
        client.call("SetStock", set_stock(prefix, count))
        orders = [f"{prefix}-{number}" for number in range(count)]
        for order in orders:
            self.assertEqual(verdict_name(client.call("Reserve", reserve(order, (prefix, 1))).verdict), "OK")
        return orders

    def kill_when_marked(self, cluster, node):
        cluster.wait_caught_up(node)
        last = status_of(node).last_index
        wait_until(lambda: marked_index(node) >= last, "the mark does not follow the log", 30)
        node.kill()

    def wait_repaired(self, cluster, node):
        wait_until(lambda: node.log_events("repaired"), lambda: f"not repaired: {cluster.describe()}", 120)
        cluster.wait_settled(60)
        self.assertEqual(list(status_of(node).damage), [])
        self.assertEqual(metrics(node)['holdfast_damage_repaired_total{kind="log-tail"}'], 1)
        cluster.check_sound()

    def assert_orders_exist(self, cluster, orders):
        ledger = cluster.leader(60).stubs.ledger
        verdicts = {verdict_name(ledger.GetOrder(get_order(order), timeout=seconds(30)).verdict) for order in orders}
        self.assertEqual(verdicts, {"OK"})

    def zeroed_beside_a_running_leader(self, cluster, node):
        orders = self.sell(cluster, "tea")
        self.kill_when_marked(cluster, node)
        zero_last_4_kib(node)
        node.start()
        self.wait_repaired(cluster, node)
        self.assert_orders_exist(cluster, orders)

    def reverted_beside_a_running_leader(self, cluster, node):
        copy = node.data.with_name("older-copy")
        self.assertEqual(node.terminate(), 0)
        shutil.copytree(node.data, copy)
        node.start()
        cluster.wait_settled(60)
        orders = self.sell(cluster, "tea")
        cluster.wait_caught_up(node)
        self.assertEqual(node.terminate(), 0)
        shutil.rmtree(node.data)
        copy.rename(node.data)
        node.start()
        self.wait_repaired(cluster, node)
        self.assertIn("older copy", node.log_events("damage")[0]["message"])
        self.assert_orders_exist(cluster, orders)


class LogLoss(LogLossCase):
    def lose_the_second_copy(self, at_batch_boundary, restart=True):
        """Only the leader, which is down, still has the last orders."""
        cluster = self.open_cluster(3, election_timeout_ms=1000)
        leader = cluster.leader()
        victim, behind = cluster.followers()
        self.assertEqual(behind.terminate(), 0)
        orders = self.sell(cluster, "tea")
        self.kill_when_marked(cluster, victim)
        leader.kill()
        zero_last_4_kib(victim, at_batch_boundary)
        if restart:
            victim.start()
            behind.start()
        return cluster, leader, victim, behind, orders

    def no_order_vanishes(self, at_batch_boundary):
        cluster, leader, victim, behind, orders = self.lose_the_second_copy(at_batch_boundary)
        self.assertEqual([each.kind for each in status_of(victim).damage], ["log-tail"])
        wait_until(
            lambda: any(each["state"] == "candidate" for each in behind.log_events("role")[-1:]),
            "the third node does not campaign",
            60,
        )
        advised_option(victim)
        shown = harness.holdfast("cluster", "status", endpoints=cluster.endpoints).stderr
        self.assertRegex(shown, f"DAMAGE: node {victim.id}: .* has lost entries")
        self.assertRegex(shown, rf"repair: node {victim.id}: .*--accept-log-loss \d+")
        self.assertEqual((status_of(victim).leader_id, victim.serving()), (0, False))
        leader.start()
        self.wait_repaired(cluster, victim)
        self.assert_orders_exist(cluster, orders)

    def test_zeros_inside_a_batch(self):
        self.no_order_vanishes(at_batch_boundary=False)

    def test_zeros_from_a_batch_boundary(self):
        self.no_order_vanishes(at_batch_boundary=True)

    def test_the_override_that_status_names(self):
        cluster, _, victim, _, orders = self.lose_the_second_copy(at_batch_boundary=True)
        option = advised_option(victim)
        self.assertEqual(victim.terminate(), 0)
        victim.told += option
        victim.start()
        cluster.wait_ready(60)
        self.assertEqual(list(status_of(victim).damage), [])
        self.assertEqual(metrics(victim)['holdfast_damage_repaired_total{kind="log-tail"}'], 0)
        self.assert_orders_exist(cluster, orders[:1] + self.sell(cluster, "coffee", 1))

    def test_a_forced_cluster_does_not_count_on_the_log(self):
        _, leader, victim, _, _ = self.lose_the_second_copy(at_batch_boundary=False, restart=False)
        target = victim.data.with_name("forced")

        def force(node, *options):
            return run(node.program, "--data", node.data, "--force-new-cluster", target, *options)

        def assert_refused():
            mark = (victim.data / "log-mark").read_bytes()
            for options in ((), confirmation):
                done = force(victim, *options)
                self.assertRegex(done.stdout, "THE LOG IS DAMAGED: .* has lost entries")
                self.assertIn("--accept-damage on", done.stderr)
                self.assertEqual((done.returncode, target.exists()), (1, False))
            self.assertEqual((victim.data / "log-mark").read_bytes(), mark)

        sound = force(leader).stdout
        self.assertNotIn("DAMAGED", sound)
        confirmation = re.search(r"(--confirm-data-loss) (\w+)", sound).groups()
        (leader.data / "log-mark").unlink()  # as in a directory of an earlier release
        self.assertEqual((force(leader).stdout, (leader.data / "log-mark").exists()), (sound, False))
        assert_refused()

        # A start lowers the mark, and leaves only the record of the damage.
        victim.start()
        status_of(victim)
        victim.kill()
        assert_refused()
        self.assertEqual(force(victim, *confirmation, "--accept-damage", "on").returncode, 0)
        victim.data, victim.told = target, []
        victim.start()
        wait_until(victim.serving, "the forced cluster does not serve", 60)
        self.assertEqual(list(status_of(victim).damage), [])

    def test_a_running_leader_sends_the_entries_again(self):
        cluster = self.open_cluster(3, election_timeout_ms=2000)
        self.zeroed_beside_a_running_leader(cluster, cluster.followers()[0])

    def test_a_reverted_directory_is_reported_and_repaired(self):
        cluster = self.open_cluster(3, election_timeout_ms=2000)
        self.reverted_beside_a_running_leader(cluster, cluster.followers()[0])


if __name__ == "__main__":
    harness.main()
