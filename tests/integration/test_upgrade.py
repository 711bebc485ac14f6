#!/usr/bin/python3
"""A rolling upgrade to a release with a newer ledger version: the version is raised when every node knows it, and no sooner."""

import harness  # first: it finds grpcio and the stubs
import grpc
from holdfast.v1 import cluster_pb2, ledger_pb2

from cluster import execute, set_stock
from harness import HOLDFASTD, HOLDFASTD_NEXT, holdfast, seconds, wait_until


class Upgrade(harness.TestCase):
    def status(self, node):
        return node.stubs.cluster.Status(cluster_pb2.StatusRequest(), timeout=seconds(5))

    def write(self, cluster, on_hand):
        result = cluster.leader().stubs.ledger.SetStock(set_stock("a", on_hand), timeout=seconds(10))
        self.assertEqual(result.verdict, ledger_pb2.OK, result)

    def upgrade(self, cluster, *arguments):
        return holdfast("cluster", "upgrade", *arguments, "--endpoints", cluster.endpoints)

    def replace(self, cluster, node, program):
        self.assertEqual(node.terminate(), 0)
        node.program = program
        node.start()
        cluster.wait_ready(60)

    def test_node_by_node(self):
        cluster = self.open_cluster(3, election_timeout_ms=1000)
        self.write(cluster, 5)
        now = cluster.leader().status(5).ledger_version_known
        newer = now + 1
        old = self.upgrade(cluster, "--to", newer)
        self.assertEqual(old.returncode, 1, old)
        not_ready = ", ".join(f"node {node.id} supports {now}" for node in cluster.nodes)
        self.assertIn(f"not every member supports ledger version {newer}: {not_ready}", old.stderr)
        for node in cluster.nodes[:2]:
            self.replace(cluster, node, HOLDFASTD_NEXT)
        self.write(cluster, 6)

        def refused_for_one():
            result = self.upgrade(cluster, "--to", newer)
            self.assertEqual(result.returncode, 1, result)
            return f"ledger version {newer}: node 3 supports {now}; upgrade them first" in result.stderr

        wait_until(refused_for_one, "all nodes have told what they know", 60, 0.1)
        unchanged = self.upgrade(cluster)
        self.assertEqual(unchanged.returncode, 1, unchanged)
        self.assertIn(f"ledger version {newer}: node 3 supports {now}; upgrade them first", unchanged.stderr)
        shown = holdfast("cluster", "status", "--wide", endpoints=cluster.endpoints).stdout
        self.assertEqual([shown.count(f"(ledger {each})") for each in (now, newer)], [1, 2])
        self.assertTrue(all(status.ledger_version < newer for status in cluster.statuses()))
        self.replace(cluster, cluster.nodes[2], HOLDFASTD_NEXT)
        wait_until(
            lambda: self.upgrade(cluster).returncode == 0 and self.status(cluster.leader()).ledger_version == newer, "the ledger is raised", 20, 0.1
        )
        wait_until(lambda: [status.ledger_version for status in cluster.statuses()] == [newer] * 3, "all nodes have applied it", 60)
        self.assertEqual([status.ledger_version_known for status in cluster.statuses()], [newer] * 3)
        again = self.upgrade(cluster, "-o", "json")
        self.assertIn(f'"ledger_version":{newer},"unchanged":true', again.stdout)
        self.write(cluster, 7)
        self.assertEqual(self.upgrade(cluster, "--to", now).returncode, 1)

        # The old release can't go on with this directory, and says what to do.
        node = cluster.followers()[0]
        self.assertEqual(node.terminate(), 0)
        node.program = HOLDFASTD
        node.start()
        self.assertEqual(node.wait_exit(), 1)
        self.assertIn(
            f"ledger version {newer}, but this program supports versions up to {now}: upgrade this node to a release that supports version {newer}",
            node.log_path.read_text(),
        )
        node.program = HOLDFASTD_NEXT
        node.start()
        cluster.wait_ready(60)

    # ---- a new cluster ----

    def wait_version(self, cluster, version):
        wait_until(lambda: all(status.ledger_version == version for status in cluster.statuses()), f"not all nodes come to version {version}", 60)

    def test_a_new_cluster_has_it_at_once(self):
        """Nobody asks for it, and a leader that serves has it."""
        cluster = self.open_cluster(3, election_timeout_ms=1000, program=HOLDFASTD_NEXT)
        status = cluster.leader().status(5)
        self.assertEqual(status.ledger_version, status.ledger_version_known)
        self.wait_version(cluster, status.ledger_version_known)

    def test_its_commands_wait_for_a_leader_that_reads_its_log(self):
        """Killed nodes begin with an earlier state, perhaps of an earlier version: that is no reason to refuse a command for good."""
        cluster = self.new_cluster(3)
        *first, late = cluster.nodes
        for node in first:
            node.start()
        cluster.wait_ready(60)
        for batch in range(40):  # all of them below the version
            commands = (set_stock(f"{batch}-{number}", 1) for number in range(1000))
            cluster.leader().stubs.ledger.Execute(execute(*commands), timeout=seconds(30))
        late.start()
        cluster.wait_ready(60)
        self.wait_version(cluster, cluster.leader().status(5).ledger_version_known)
        for node in cluster.nodes:
            node.kill()
        for node in cluster.nodes:
            node.start()
        request = ledger_pb2.ReturnOrderRequest(order_id="o", request_id="r", all=True)
        refused = set()

        def answer():
            try:
                return late.stubs.ledger.ReturnOrder(request, timeout=seconds(30))
            except grpc.RpcError as error:
                refused.add(error.code())
                late.close_stubs()  # a connection that failed takes its time before the next attempt
                return None

        self.assertEqual(wait_until(answer, "no answer", 60).verdict, ledger_pb2.ORDER_NOT_FOUND)
        self.assertLessEqual(refused, {grpc.StatusCode.UNAVAILABLE})

    def test_a_founder_comes_late(self):
        cluster = self.new_cluster(3, election_timeout_ms=1000, program=HOLDFASTD_NEXT)
        *first, late = cluster.nodes
        for node in first:
            node.start()
        cluster.wait_ready(60)
        self.write(cluster, 5)
        newest = cluster.leader().status(5).ledger_version_known
        # Another one leads, everybody was restarted, there is a snapshot: it is not forgotten that the cluster is new.
        self.replace(cluster, cluster.leader(), HOLDFASTD_NEXT)
        for node in first:
            node.kill()
        for node in first:
            node.start()
        cluster.wait_ready(60)
        self.write(cluster, 6)
        self.assertEqual(harness.holdfast("cluster", "snapshot", endpoints=cluster.leader().client_address).returncode, 0)
        self.assertTrue(all(status.ledger_version < newest and status.ledger_version_ready == 0 for status in cluster.statuses()))
        late.start()
        cluster.wait_ready(60)
        self.wait_version(cluster, newest)

    def test_an_older_founder(self):
        """One directory of three was made by the older release: the cluster can go back to it, and stays as it is until it is told otherwise."""
        cluster = self.new_cluster(3, election_timeout_ms=1000, program=HOLDFASTD_NEXT)
        older = cluster.nodes[2]
        older.program = HOLDFASTD
        cluster.start()
        self.write(cluster, 5)
        before = cluster.leader().status(5).ledger_version
        self.replace(cluster, older, HOLDFASTD_NEXT)
        newest = cluster.leader().status(5).ledger_version_known
        wait_until(lambda: all(status.ledger_version_ready == newest for status in cluster.statuses()), "not every node is ready", 60)
        self.replace(cluster, older, HOLDFASTD)
        self.replace(cluster, older, HOLDFASTD_NEXT)
        self.assertEqual([status.ledger_version for status in cluster.statuses()], [before] * 3)
        wait_until(lambda: self.upgrade(cluster).returncode == 0, "the ledger is raised", 60, 0.1)
        self.wait_version(cluster, newest)


if __name__ == "__main__":
    harness.main()
