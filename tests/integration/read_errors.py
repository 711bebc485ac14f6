"""Helpers for the tests of single failed reads, which RocksDB 7.8 can hide."""

import contextlib

import harness  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import grpc
from disk_faults import Disk
from harness import seconds
from holdfast.v1 import cluster_pb2
from recovery import RecoveryCase

from cluster import Client, Cluster, Node, deduct, reserve, set_stock, verdict_name


def take_snapshot(node: Node) -> None:
    node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=seconds(30))


class ReadErrorCase(RecoveryCase):
    def open_faulty(self, size: int = 3) -> Cluster:
        """Starts a cluster whose disks can fail. The scrubber is off, so that it cannot consume a fault."""
        flags = ("--scrub-interval", 0, "--log-segment-bytes", "64KiB")
        cluster = self.new_cluster(size, election_timeout_ms=1000, flags=flags)
        self.disks = {node: Disk(node) for node in cluster.nodes}
        cluster.start()
        self.use(cluster)
        return cluster

    def use(self, cluster: Cluster) -> None:
        """Directs the other methods to the present members of this cluster."""
        self.cluster = cluster
        self.client = Client([node.client_address for node in cluster.nodes], attempt_timeout=10)
        self.addCleanup(self.client.close)

    def verdict(self, method: str, request: object) -> str:
        return verdict_name(self.client.call(method, request).verdict)

    def lead(self, node: Node) -> None:
        self.cluster.wait_settled()
        if self.cluster.leader() is not node:
            self.cluster.wait_caught_up(node)
            self.holdfast(self.cluster, "cluster", "transfer-leader", node.id)
            self.cluster.wait_settled()
        self.assertIs(self.cluster.leader(), node)

    def start(self, node: Node) -> None:
        node.start()
        self.cluster.wait_settled()
        self.cluster.wait_caught_up(node)

    def restart(self, node: Node) -> None:
        self.assertEqual(node.terminate(), 0)
        self.start(node)

    def sell_last_unit(self, sku: str) -> None:
        """Afterwards every node has a stock of 1 in its tables, and the sale of that unit only in memory."""
        self.assertEqual(self.verdict("SetStock", set_stock(sku, 1)), "OK")
        for node in self.cluster.nodes:
            self.cluster.wait_caught_up(node)
            take_snapshot(node)
        self.assertEqual(self.verdict("Reserve", reserve(f"buyer-of-{sku}", (sku, 1))), "OK")
        self.assertEqual(self.verdict("Deduct", deduct(f"buyer-of-{sku}")), "OK")
        for node in self.cluster.nodes:
            self.cluster.wait_caught_up(node)

    def assert_sold_out(self, sku: str) -> None:
        verdict = self.verdict("Reserve", reserve(f"second-buyer-of-{sku}", (sku, 1)))
        self.assertEqual(verdict, "INSUFFICIENT_STOCK", f"the last unit of {sku} was sold twice")

    def fail_flush(self, node: Node, fault: str = "EIO") -> bool:
        """Takes a snapshot, in which the first read of the new table's first block fails. Returns its success."""
        self.disks[node].fail_once(f"read /flushed.sst$@0 {fault}")
        succeeded = False
        with contextlib.suppress(grpc.RpcError):
            take_snapshot(node)
            succeeded = True
        self.assertTrue(self.disks[node].was_hit())
        self.disks[node].mend()
        return succeeded

    def assert_equal_states(self) -> None:
        self.assertIn("EQUAL", self.holdfast(self.cluster, "cluster", "verify").stdout)
