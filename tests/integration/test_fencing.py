#!/usr/bin/python3
"""Two clusters with one history: both report it, and a declared replacement fences its predecessor."""

import json
import time
import urllib.request

import harness  # first: it finds grpcio and the stubs

# isort: split

import grpc
from harness import WORK, seconds, wait_until
from holdfast.v1 import cluster_pb2, ledger_pb2
from recovery import NO_FENCE, RecoveryCase, run
from test_node_identity import IdentityCase, host_of

from cluster import Cluster, Node, get_stock

REPLACE = ("--fence-predecessor", "on")


def status(node: Node):
    return wait_until(lambda: node.status(5), f"node {node.id} does not answer", 30)


def split_brain_metric(node: Node) -> str:
    with urllib.request.urlopen(f"http://{node.client_address}/metrics", timeout=seconds(30)) as page:
        (line,) = (line for line in page.read().decode().splitlines() if line.startswith("holdfast_split_brain "))
    return line.split()[1]


class FencingCase(RecoveryCase):
    def force(self, old: Node, new: Cluster, cluster_id: str, *options: str) -> Node:
        """Starts a new cluster from a stopped node, at that node's peer address."""
        (node,) = new.nodes
        node.id, node.peer_address = old.id, old.peer_address
        confirmed = ("--force-new-cluster", node.data, "--confirm-data-loss", cluster_id)
        self.expect(run(old.program, "--data", old.data, *confirmed, *options))
        self.start_alone(new)
        return node

    def stopped_standby(self, cluster: Cluster, address: str = "") -> str:
        """Adds a standby, and stops it once it is registered. Returns its peer address."""
        (leader,) = cluster.nodes
        standby = cluster.new_node(2)
        self.move(standby, address or standby.peer_address)
        standby.start()
        self.holdfast(cluster, "cluster", "add", 2, standby.peer_address)
        read_log = leader.stubs.cluster.ReadLog
        request = cluster_pb2.ReadLogRequest()
        wait_until(lambda: len(read_log(request, timeout=seconds(30)).registrations) == 2, "no registration", 60)
        standby.kill()
        return standby.peer_address

    def move(self, node: Node, address: str) -> None:
        """Gives a stopped node another peer address."""
        node.told = [address if word == node.peer_address else word for word in node.told]
        node.peer_address = address

    def wait_fenced(self, nodes: list[Node]) -> None:
        wait_until(lambda: all(status(node).fenced for node in nodes), "the old nodes are not fenced", 60)


class Fencing(FencingCase):
    def lose_cluster(self, size: int = 3, stop=Node.kill) -> tuple[Cluster, str]:
        """Returns a stopped cluster with one mug, and its id."""
        old = self.open_cluster(size)
        self.holdfast(old, "stock", "set", "MUG", 1)
        old.wait_settled()
        old.wait_equal_digests()  # the reply shows only that the leader has applied the command
        cluster_id = status(old.leader()).cluster_id
        for node in old.nodes:
            stop(node)
        return old, cluster_id

    def test_a_replacement_fences_its_predecessor_until_the_fence_is_lifted(self) -> None:
        old, cluster_id = self.lose_cluster()
        new = self.new_cluster(1)
        successor = self.force(old.nodes.pop(), new, cluster_id, *REPLACE)
        self.holdfast(new, "order", "sell", "order-1", "MUG=1")

        for node in old.nodes:
            node.start()
        self.wait_fenced(old.nodes)
        refused = self.holdfast(old, "order", "sell", "order-2", "MUG=1", "--timeout", "2s", status=3)
        self.assertIn("fenced", refused.stderr)
        self.assertIn("fenced", self.holdfast(old, "stock", "get", "MUG", "--timeout", "2s", status=3).stderr)
        self.assertIn("FENCED", self.holdfast(old, "cluster", "status").stdout)
        wait_until(lambda: not status(successor).split_brain, "fenced nodes count as a running cluster", 60)

        # The fence needs the replacement only once.
        successor.kill()
        for node in old.nodes:
            node.kill()
            node.start()
        self.wait_fenced(old.nodes)
        self.assertFalse(any(node.serving() for node in old.nodes))

        wait_until(lambda: status(old.nodes[0]).members[1].client_address, "the nodes do not connect", 60)
        lifted = self.manual("Fencing the old cluster", 0, {"10.0.0.1:7070": old.nodes[0].client_address})
        self.assertEqual(lifted.stdout.count("the fence is lifted"), 2, lifted)
        old.wait_ready(60)
        self.holdfast(old, "order", "sell", "order-2", "MUG=1")

        # The lift lasts too, although the replacement comes back.
        new.start()
        for node in old.nodes:
            node.kill()
            node.start()
        wait_until(lambda: all(status(node).split_brain for node in old.nodes), "the replacement goes unnoticed", 60)
        self.assertFalse(any(status(node).fenced for node in old.nodes))
        again = self.holdfast(old, "cluster", "unfence", "-o", "json")
        self.assertEqual([json.loads(line)["unchanged"] for line in again.stdout.splitlines()], [True, True])

    def test_a_recovery_without_a_fence_raises_the_alarm(self) -> None:
        old, cluster_id = self.lose_cluster()
        new = self.new_cluster(1)
        successor = self.force(old.nodes.pop(), new, cluster_id, *NO_FENCE)
        self.assertEqual(split_brain_metric(successor), "0")
        self.holdfast(new, "cluster", "verify")

        old.start()
        everyone = [successor, *old.nodes]
        wait_until(lambda: all(status(node).split_brain for node in everyone), "a node reports no split brain", 60)
        self.assertIn(cluster_id, status(successor).split_brain)
        self.assertEqual([split_brain_metric(node) for node in everyone], ["1"] * 3)
        self.assertTrue(all(node.log_events("split-brain") for node in everyone))
        self.holdfast(old, "order", "sell", "order-1", "MUG=1")
        self.assertIn("stop one of them", self.holdfast(new, "cluster", "status").stderr)
        verified = self.holdfast(new, "cluster", "verify", status=1)
        self.assertIn("WRONG", verified.stdout)
        self.assertIn(cluster_id, verified.stderr)

        for node in old.nodes:
            node.kill()
        wait_until(lambda: not status(successor).split_brain, "the alarm outlasts the old cluster", 60)
        self.holdfast(new, "cluster", "verify")

    def test_a_node_that_joins_a_restored_replacement_fences_a_lone_voter(self) -> None:
        old = self.open_cluster(1)
        self.holdfast(old, "stock", "set", "MUG", 1)
        backup = WORK.new("backups") / "copy"
        self.holdfast(old, "backup", backup)
        address = self.stopped_standby(old)
        self.holdfast(old, "order", "reserve", "order-1", "MUG=1")
        old.nodes[0].kill()
        new, _ = self.restored(backup, *REPLACE)
        joiner = new.new_node(2)
        self.move(joiner, address)
        joiner.start()
        self.holdfast(new, "cluster", "add", 2, joiner.peer_address)
        wait_until((joiner.data / "replacement").exists, "the new node does not store the declaration", 60)
        new.nodes[0].kill()
        joiner.kill()
        joiner.start()

        old.nodes[0].start()
        self.wait_fenced(old.nodes)
        self.assertIn("fenced", self.holdfast(old, "order", "deduct", "order-1", "--timeout", "2s", status=3).stderr)
        self.assertIn("fenced", self.holdfast(old, "stock", "get", "MUG", "--timeout", "2s", status=3).stderr)
        wait_until(lambda: not old.nodes[0].serving(), "a fenced leader reports SERVING", 30)
        self.assertIn("MUG", self.holdfast(old, "stock", "get", "MUG", "--stale").stdout)

    def assert_fence_refuses(self, call) -> None:
        with self.assertRaises(grpc.RpcError) as refused:
            call()
        self.assertEqual(refused.exception.code(), grpc.StatusCode.UNAVAILABLE, refused.exception)
        self.assertIn("fenced", refused.exception.details())

    def test_a_fenced_lone_voter_proposes_nothing(self) -> None:
        old = self.open_cluster(1)
        (node,) = old.nodes
        self.holdfast(old, "stock", "set", "MUG", 1)
        backup = WORK.new("backups") / "copy"
        self.holdfast(old, "backup", backup)
        new = self.new_cluster(1)
        new.nodes[0].peer_address = self.stopped_standby(old)
        self.restore(backup, new.nodes[0], *REPLACE)
        limit = {"timeout": seconds(30)}
        stream = node.stubs.ledger.Watch(ledger_pb2.WatchRequest(from_oldest=True), **limit)
        next(stream)
        self.holdfast(old, "order", "reserve", "order-1", "MUG=1", "--ttl", "5s")
        overdue = time.monotonic() + 7
        self.start_alone(new)
        self.wait_fenced(old.nodes)
        fenced = time.time()
        last_index = status(node).last_index

        self.assert_fence_refuses(lambda: list(stream))
        self.assert_fence_refuses(lambda: next(node.stubs.ledger.Watch(ledger_pb2.WatchRequest(), **limit)))
        admin = node.stubs.cluster
        self.assert_fence_refuses(lambda: admin.RemoveServer(cluster_pb2.RemoveServerRequest(node_id=2), **limit))
        self.assert_fence_refuses(lambda: admin.ConfirmTime(cluster_pb2.ConfirmTimeRequest(), **limit))
        wait_until(lambda: time.monotonic() > overdue, "the hold is not overdue", 60)
        self.assertEqual(status(node).last_index, last_index)

        # A restart writes a barrier, which must not make the state look fresh.
        node.kill()
        node.start()
        wait_until(lambda: status(node).applied_index > last_index, "no barrier is applied", 60)
        asked = time.time()
        read = get_stock("MUG")
        read.consistency = ledger_pb2.STALE
        age = node.stubs.ledger.GetStock(read, **limit).age.ToMilliseconds() / 1000
        self.assertGreaterEqual(age, asked - fenced - 0.002)
        read.max_age.FromSeconds(3600)
        with self.assertRaises(grpc.RpcError) as refused:
            node.stubs.ledger.GetStock(read, **limit)
        self.assertEqual(refused.exception.code(), grpc.StatusCode.UNAVAILABLE)

        new.nodes[0].kill()
        self.holdfast(old, "cluster", "unfence")
        wait_until(lambda: "EXPIRED" in self.holdfast(old, "order", "get", "order-1").stdout, "no expiry", 60)

    def test_a_fenced_node_stays_up_if_the_replacement_has_most_addresses(self) -> None:
        old, cluster_id = self.lose_cluster(stop=Node.terminate)  # which flushes the state
        new = self.new_cluster(1)
        self.force(old.nodes.pop(), new, cluster_id, *REPLACE)
        joiner = new.new_node(4)
        self.move(joiner, old.nodes.pop().peer_address)
        joiner.start()
        self.holdfast(new, "cluster", "add", 4, joiner.peer_address)
        wait_until((joiner.data / "replacement").exists, "the new node does not store the declaration", 60)
        (node,) = old.nodes
        node.start()
        wait_until(
            lambda: len({event["peer"] for event in node.log_events("refused-by-peer")}) == 2, "no two refusals", 60
        )
        self.assertTrue(status(node).fenced)
        self.assertIn("MUG", self.holdfast(old, "stock", "get", "MUG", "--stale").stdout)
        self.assertIn("MUG", self.holdfast(old, "stock", "list", "--stale").stdout)

    def test_an_earlier_ancestor_is_fenced(self) -> None:
        old, cluster_id = self.lose_cluster()
        middle = self.force(old.nodes.pop(), self.new_cluster(1), cluster_id, *REPLACE)
        middle_id = status(middle).cluster_id
        middle.kill()
        successor = self.force(middle, self.new_cluster(1), middle_id, *REPLACE)
        for node in old.nodes:
            node.start()
        self.wait_fenced(old.nodes)
        self.assertFalse(status(successor).fenced)

    def test_a_backup_restored_on_every_node_fails_verification(self) -> None:
        old = self.open_cluster(1)
        self.holdfast(old, "stock", "set", "MUG", 1)
        backup = WORK.new("backups") / "copy"
        self.holdfast(old, "backup", backup)
        endpoints = ",".join(self.restored(backup)[0].endpoints for _ in range(3))
        verified = self.expect(harness.holdfast("cluster", "verify", "-o", "json", endpoints=endpoints), 1)
        summary = json.loads(verified.stdout.splitlines()[-1])
        self.assertEqual((summary["verdict"], summary["split_brain"]), ("WRONG", True))
        self.assertEqual(verified.stderr.count("belongs to another cluster"), 2)
        refused = self.expect(harness.holdfast("cluster", "unfence", endpoints=endpoints), 1)
        self.assertIn("nothing was changed", refused.stderr)

    def test_the_option_belongs_to_a_recovery(self) -> None:
        refused = self.expect(run(harness.HOLDFASTD, "--data", WORK.new("data"), *REPLACE), 2)
        self.assertIn("requires --restore or --force-new-cluster", refused.stderr)


class FencingWithTls(IdentityCase, FencingCase):
    def test_the_old_hosts_are_fenced_although_they_are_not_members(self) -> None:
        old = self.start(3)
        old.wait_settled()
        cluster_id = status(old.leader()).cluster_id
        for node in old.nodes:
            node.kill()
        new = self.new_cluster(1, flags=old.flags)
        self.place(new.nodes[0], host_of(3))
        successor = self.force(old.nodes.pop(), new, cluster_id, *REPLACE)
        for node in old.nodes:
            node.start()
        self.wait_fenced(old.nodes)
        self.assertNotIn("--node-hosts", successor.log_path.read_text())

        successor.kill()
        self.assertEqual(self.run_verb("cluster", "unfence").count("the fence is lifted"), 2)
        old.wait_ready(60)


if __name__ == "__main__":
    harness.main()
