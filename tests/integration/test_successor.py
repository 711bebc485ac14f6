#!/usr/bin/python3
"""Routine work gives the leadership to a node that can serve. Node 1 has each fault, because it wins among equals."""

import contextlib
import os
import subprocess
import time

import harness  # first: it finds grpcio and the stubs

# isort: split
import test_mode
from harness import seconds, slowed, wait_until
from load import filling
from stalls import Stalls
from test_log_loss import status_of
from test_step_down import LIMIT_SECONDS, Case

from cluster import Client, execute, reserve, set_stock, verdict_name

BACKLOG_ENTRIES = 40
LEVELS_PER_ENTRY = 300
READ_MS = 10  # an entry needs about 50 reads


class SuccessorCase(Case):
    def setUp(self):
        self.start()
        self.victim = self.cluster.nodes[0]
        self.cluster.leader().stubs.ledger.SetStock(set_stock("MUG", 100), timeout=seconds(10))

    def run_cluster(self, *words):
        done = self.holdfast("cluster", *words, beside=self.victim)
        self.assertEqual(done.returncode, 0, done.stderr)

    def make_leader(self, node):
        self.run_cluster("transfer-leader", node.id)
        self.cluster.wait_settled()

    def find_roles(self):
        self.leader = self.cluster.leader()
        (self.healthy,) = set(self.cluster.nodes) - {self.leader, self.victim}

    @contextlib.contextmanager
    def healthy_voter_takes_over(self):
        """Measures from the start of the block until a new order has succeeded."""
        stalls = Stalls(self.cluster.directory)
        self.addCleanup(stalls.stop)
        begun = time.monotonic()
        yield
        with contextlib.closing(Client([self.healthy.client_address])) as client:
            self.assertEqual(verdict_name(client.call("Reserve", reserve("new", ("MUG", 1))).verdict), "OK")
        elapsed = time.monotonic() - begun
        timeout = self.cluster.election_timeout
        print(f"{self.id()}: an order after {elapsed:.2f} s (election timeout: {timeout} s)", flush=True)
        self.assertIs(self.cluster.leader(), self.healthy)
        if test_mode.FULL:
            scale = timeout / 0.3  # a busy machine raises the default
            self.assertLess(elapsed, slowed(LIMIT_SECONDS) * scale + stalls.allowance)

    @contextlib.contextmanager
    def direct_transfer(self):
        term = status_of(self.leader).term
        with self.healthy_voter_takes_over():
            yield
        led = [event for event in self.victim.log_events("role") if event["state"] == "leader" and event["term"] > term]
        self.assertEqual(led, [])


class Backlog(SuccessorCase):
    """Slow reads stand in for a large import: the victim applies its entries slowly, but does not stall."""

    def setUp(self):
        super().setUp()
        self.make_leader(self.cluster.nodes[2])
        self.find_roles()
        self.write_levels(1)
        self.cluster.wait_equal_digests()
        self.assertEqual(self.victim.terminate(), 0)  # moves the stock levels into the files
        self.addCleanup(self.disks[self.victim].mend)

    def write_levels(self, on_hand):
        """Large entries and descending keys keep the slow reads off the event loop."""
        for entry in reversed(range(BACKLOG_ENTRIES)):
            skus = (f"{entry:03}-{number:03}-{'x' * 100}" for number in reversed(range(LEVELS_PER_ENTRY)))
            levels = [set_stock(sku, on_hand, reason="x" * 200) for sku in skus]
            self.leader.stubs.ledger.Execute(execute(*levels), timeout=seconds(30))

    def slow_down_victim(self):
        self.disks[self.victim].fail(f"read .sst {READ_MS}")

    def wait_for_backlog(self):
        goal = status_of(self.leader).commit_index
        wait_until(lambda: (found := self.victim.status()) and found.commit_index >= goal, "the log is incomplete", 30)
        applied = status_of(self.victim).applied_index
        wait_until(lambda: status_of(self.victim).applied_index > applied + 1, "the node applies nothing")
        self.assertLess(status_of(self.victim).applied_index, goal - BACKLOG_ENTRIES // 4)

    def return_with_backlog(self):
        self.write_levels(2)
        self.slow_down_victim()
        self.victim.start()
        self.wait_for_backlog()

    def test_transfer_leader(self):
        self.return_with_backlog()
        with self.direct_transfer():
            self.run_cluster("transfer-leader")
        self.assertFalse(self.victim.serving())

    def test_the_leader_stops(self):
        self.return_with_backlog()
        with self.direct_transfer():
            self.assertEqual(self.leader.terminate(), 0)

    def test_a_follower_is_healthy_once_it_has_caught_up(self):
        self.return_with_backlog()
        goal = status_of(self.leader).commit_index
        self.assertFalse(self.victim.serving())
        forwarded = self.victim.stubs.ledger.Reserve(reserve("forwarded", ("MUG", 1)), timeout=seconds(10))
        self.assertEqual(verdict_name(forwarded.verdict), "OK")
        self.disks[self.victim].mend()
        wait_until(self.victim.serving, "the node stays unhealthy")
        self.assertGreaterEqual(self.victim.log_events("serving")[-1]["applied"], goal)

    def test_later_lag_leaves_a_follower_healthy(self):
        self.victim.start()
        self.cluster.wait_settled()
        self.slow_down_victim()
        self.write_levels(2)
        self.wait_for_backlog()
        self.assertTrue(self.victim.serving())


class BlockedPort(SuccessorCase):
    def setUp(self):
        super().setUp()
        self.make_leader(self.victim)
        self.ports[self.victim].drop()
        wait_until(lambda: self.victim.log_events("resigned"), "the node keeps the leadership", 20)
        self.cluster.wait_settled()
        self.find_roles()

    def test_transfer_leader(self):
        with self.direct_transfer():
            self.run_cluster("transfer-leader")

    def test_the_leader_is_removed(self):
        with self.direct_transfer():
            self.run_cluster("remove", self.leader.id)

    def test_the_node_wins_the_next_election(self):
        # The healthy voter misses an entry, so only the victim can win.
        self.healthy.kill()
        self.leader.stubs.ledger.SetStock(set_stock("MUG", 99), timeout=seconds(10))
        self.leader.kill()
        self.healthy.start()
        wait_until(self.healthy.status, "the node does not start")
        with self.healthy_voter_takes_over():
            wait_until(lambda: len(self.victim.log_events("resigned")) == 2, "the node keeps the leadership")


class StalledDisk(SuccessorCase):
    def setUp(self):
        super().setUp()
        self.make_leader(self.cluster.nodes[2])
        self.find_roles()

    def stall_state(self):
        """Unlike a stalled log, this leaves the victim with the highest match index."""
        self.hang(self.victim, "state", "write", "sync")
        stop = filling(self, self.cluster, nodes=[self.leader])
        wait_until(lambda: self.victim.log_events("disk-stalled"), "the stall is not logged", 60)
        stop()
        self.cluster.wait_caught_up(self.healthy)

    def run_hook(self):
        environment = {"RELEASE": "holdfast", "NODES": "nodes", "LAST_POD": "holdfast-2", "WAIT_SECONDS": "1"}
        environment["HOLDFAST_ENDPOINTS"] = self.cluster.endpoints
        environment["PATH"] = f"{harness.HOLDFAST.parent}:{os.environ['PATH']}"
        command = ["sh", harness.SOURCES / "packaging/helm/files/check-quorum.sh"]
        return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)

    def test_transfer_leader(self):
        self.stall_state()
        with self.direct_transfer():
            self.run_cluster("transfer-leader")

    def test_the_chart_refuses_an_upgrade(self):
        done = self.run_hook()
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.hang(self.victim, "log/", "sync")
        self.leader.stubs.ledger.SetStock(set_stock("MUG", 99), timeout=seconds(10))
        wait_until(lambda: self.victim.log_events("disk-stalled"), "the stall is not logged", 20)
        done = self.run_hook()
        self.assertEqual(done.returncode, 1)
        self.assertIn("voters are down: 1.", done.stderr)


if __name__ == "__main__":
    harness.main()
