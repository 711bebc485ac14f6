#!/usr/bin/python3
"""grpc.health.v1.Health/Watch as a balancer uses it: one stream for each node, which tells every change and outlives whatever the node outlives."""

import re
import threading

import harness  # first: it finds grpcio and the stubs
import grpc
import health_pb2
from holdfast.v1 import cluster_pb2

from cluster import set_stock
from harness import seconds, wait_until

SERVING = health_pb2.HealthCheckResponse.SERVING
NOT_SERVING = health_pb2.HealthCheckResponse.NOT_SERVING
SERVICE_UNKNOWN = health_pb2.HealthCheckResponse.SERVICE_UNKNOWN


class Watcher:
    """One stream, followed on a thread of its own until it ends."""

    def __init__(self, node, service=""):
        self.told = []
        self.error = None
        self.call = node.stubs.health.Watch(health_pb2.HealthCheckRequest(service=service))
        self.thread = threading.Thread(target=self._follow, daemon=True)
        self.thread.start()

    def _follow(self):
        try:
            for reply in self.call:
                self.told.append(reply.status)
        except grpc.RpcError as error:
            self.error = error

    def is_open(self):
        return self.thread.is_alive()

    def wait_last(self, status):
        wait_until(lambda: self.told and self.told[-1] == status, lambda: f"told {self.told} and {self.error}, and not {status} at last", timeout=20)

    def wait_end(self):
        self.thread.join(seconds(20))
        return self.error


class HealthWatch(harness.TestCase):
    def watch(self, *arguments):
        watcher = Watcher(*arguments)
        self.addCleanup(watcher.call.cancel)
        return watcher

    def assertOnlyChanges(self, watcher):
        """Never the same state twice in a row."""
        self.assertTrue(all(one != next_one for one, next_one in zip(watcher.told, watcher.told[1:])), watcher.told)

    def test_across_a_hand_over_and_a_stop(self):
        cluster = self.open_cluster(3)
        watchers = {node.id: self.watch(node) for node in cluster.nodes}
        ledgers = {node.id: self.watch(node, "holdfast.v1.Ledger") for node in cluster.nodes}
        leader, heir = cluster.leader(), cluster.followers()[0]
        stranger = self.watch(heir, "holdfast.v2.Ledger")
        for watcher in (*watchers.values(), *ledgers.values()):
            watcher.wait_last(SERVING)
        stranger.wait_last(SERVICE_UNKNOWN)

        # The leadership moves: all nodes serve in the end, and no stream has broken.
        leader.stubs.cluster.TransferLeadership(cluster_pb2.TransferLeadershipRequest(node_id=heir.id), timeout=seconds(20))
        wait_until(lambda: cluster.leader() is heir, "the other does not lead")
        heir.stubs.ledger.SetStock(set_stock("sku", 1), timeout=seconds(10))
        for watcher in (*watchers.values(), *ledgers.values()):
            watcher.wait_last(SERVING)
            self.assertTrue(watcher.is_open())
            self.assertOnlyChanges(watcher)
        self.assertTrue(stranger.is_open())

        # The new leader stops: its watchers hear that it does not serve, and where to go on. The others' go on.
        self.assertEqual(heir.terminate(), 0)
        self.assertEqual(stranger.wait_end().code(), grpc.StatusCode.UNAVAILABLE)
        self.assertEqual(stranger.told, [SERVICE_UNKNOWN])
        for watcher in (watchers.pop(heir.id), ledgers.pop(heir.id)):
            error = watcher.wait_end()
            self.assertEqual(watcher.told[-1], NOT_SERVING)
            self.assertOnlyChanges(watcher)
            self.assertEqual(error.code(), grpc.StatusCode.UNAVAILABLE)
            self.assertIn("continue on another node", error.details())
        for watcher in (*watchers.values(), *ledgers.values()):
            watcher.wait_last(SERVING)
            self.assertTrue(watcher.is_open())

        # Without a majority the last one does not serve, and with it again.
        gone, last = (cluster.nodes[node_id - 1] for node_id in watchers)
        gone.kill()
        self.assertEqual(watchers[gone.id].wait_end().code(), grpc.StatusCode.UNAVAILABLE)
        watchers[last.id].wait_last(NOT_SERVING)
        for node in (heir, gone):
            node.start()
        watchers[last.id].wait_last(SERVING)
        self.assertTrue(watchers[last.id].is_open())
        self.assertOnlyChanges(watchers[last.id])
        cluster.wait_ready()
        cluster.check_sound()

    def test_watchers_do_not_hold_up_a_stop(self):
        """Hundreds of them, half of which read nothing, and orders meanwhile."""
        cluster = self.open_cluster(1)
        node = cluster.leader()
        calls = [node.stubs.health.Watch(health_pb2.HealthCheckRequest()) for _ in range(400)]
        for call in calls[:200]:
            self.assertEqual(next(call).status, SERVING)
        for number in range(100):
            node.stubs.ledger.SetStock(set_stock("sku", number), timeout=seconds(10))
        self.assertEqual(node.terminate(), 0)
        self.assertFalse([entry for entry in node.log_events("stopping") if re.search("closing the remaining|cancelling calls", entry.get("message", ""))])
        for call in calls:
            with self.assertRaises(grpc.RpcError) as caught:
                for _ in call:
                    pass
            self.assertIn("continue on another node", caught.exception.details())
        node.start()
        cluster.wait_ready()


if __name__ == "__main__":
    harness.main()
