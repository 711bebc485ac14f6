#!/usr/bin/python3
"""A copy of a running node is refused and reported. A copy of a silent node replaces it."""

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import wait_until
from link import Link
from load import Load
from test_damage import metrics
from test_log_loss import status_of

from cluster import Node, execute, set_stock


def copy_of(cluster, node):
    """Leaves the original paused."""
    copy = Node(cluster, node.id, harness.WORK.new("copy"))
    copy.told = ["--peer-address", copy.peer_address]
    cluster.others.append(copy)
    node.pause_and_copy(copy.data)
    return copy


class Duplicate(harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(3, election_timeout_ms=2000, flags=("--log-segment-bytes", "1MiB"))
        self.cluster.wait_settled()

    def assert_refused(self, original):
        cluster = self.cluster
        copy = copy_of(cluster, original)
        original.resume()
        load = Load(cluster)
        self.addCleanup(load.stop)
        load.wait_more(50)
        term = status_of(cluster.leader()).term
        copy.start()
        self.assertEqual(copy.wait_exit(), 1)
        message = f"node {original.id} runs twice, at {original.peer_address} and at {copy.peer_address}"
        self.assertIn(message, copy.log_path.read_text())
        self.assertIn(message, harness.holdfast("cluster", "status", endpoints=cluster.endpoints).stderr)
        for node in set(cluster.nodes) - {original}:
            self.assertIn(message, node.log_path.read_text())
            self.assertEqual(metrics(node)["holdfast_duplicate_node"], 1)
        self.assertEqual([status.term for status in cluster.statuses()], [term] * 3)
        load.stop()
        load.check(self)

    def test_a_copy_of_a_follower_is_refused(self):
        self.assert_refused(self.cluster.followers()[0])

    def test_a_copy_of_the_leader_is_refused(self):
        self.assert_refused(self.cluster.leader())

    def test_a_moved_node_replaces_a_process_that_hangs(self):
        cluster = self.cluster
        original = cluster.followers()[0]
        moved = copy_of(cluster, original)
        self.addCleanup(original.kill)
        moved.start()
        wait_until(moved.serving, "the moved node does not serve", 30)
        self.assertEqual([status.duplicate_node for status in cluster.statuses()], ["", ""])


class Backlog(harness.TestCase):
    def test_a_restart_behind_a_slow_link_is_no_duplicate(self):
        cluster = self.new_cluster(3, election_timeout_ms=2000)
        far = cluster.nodes[2]
        link = Link(far.peer_address)
        self.addCleanup(link.close)
        members = cluster.initial_cluster.replace(far.peer_address, link.address)
        for node in cluster.nodes:
            node.told = ["--id", node.id, "--initial-cluster", members]
        far.told += ["--peer-address", far.peer_address, "--advertise-peer", link.address]
        cluster.start()
        leader = cluster.nodes[0]
        moved = harness.holdfast("cluster", "transfer-leader", leader.id, endpoints=cluster.endpoints)
        self.assertEqual(moved.returncode, 0, moved)
        # The link is far slower than a sanitized leader, but delivers each entry well within DUPLICATE_SILENCE_MS.
        link.bytes_per_second = 20_000
        for batch in range(30):
            rows = [set_stock(f"sku-{batch}-{number}", 5, reason="x" * 200) for number in range(50)]
            leader.stubs.ledger.Execute(execute(*rows), timeout=harness.seconds(30))
        leader.kill()
        leader.start()
        refusal, admission = "another process is still connected", f'"event":"peer-connected","peer":{far.id}'
        wait_until(lambda: refusal in leader.log_path.read_text(), "there is no backlog")
        wait_until(lambda: admission in leader.log_path.read_text().partition(refusal)[2], "it is not admitted", 60)
        link.bytes_per_second = None
        cluster.wait_settled()
        self.assertEqual([status.duplicate_node for status in cluster.statuses()], ["", "", ""])


if __name__ == "__main__":
    harness.main()
