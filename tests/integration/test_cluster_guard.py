#!/usr/bin/python3
"""What nodes and the command line do to keep a client in its cluster. tests/clients has the libraries."""

import functools
import json
import subprocess

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
import health_pb2
from command import UNKNOWN, UNREACHED, USAGE
from harness import WORK, seconds, wait_until
from stalls import Stalls
from switch import advertise_switches

from cluster import get_stock, set_stock


def run(*command, statuses=(0,), **environment):
    done = subprocess.run(
        ["env", *(f"{name}={value}" for name, value in environment.items()), *map(str, command)],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=seconds(60),
        check=False,
    )
    assert done.returncode in statuses, f"{command} ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done


def holdfast(node, *arguments, **options):
    return run(harness.HOLDFAST, *arguments, "--endpoints", node.client_address, **options)


def reply_metadata(method, request, **metadata):
    sent = [(f"holdfast-{name}", value) for name, value in metadata.items()]
    _, call = method.with_call(request, timeout=seconds(10), metadata=sent)
    return dict(call.initial_metadata())


def identity(node):
    status = node.status(5)
    return f"{status.cluster_id}.{status.incarnation}"


class Guard(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)
        cls.leader, cls.follower = cls.cluster.leader(), cls.cluster.followers()[0]
        cls.id = cls.leader.status(5).cluster_id

    def test_a_hint_names_the_cluster_and_the_leader(self):
        told = reply_metadata(self.follower.stubs.ledger.SetStock, set_stock("A", 1))
        self.assertEqual(told["holdfast-cluster"], self.id)
        self.assertEqual(told["holdfast-leader-id"], identity(self.leader))
        self.assertNotIn("holdfast-predecessor", told)

    def test_a_health_check_only_confirms_an_id(self):
        check, request = self.leader.stubs.health.Check, health_pb2.HealthCheckRequest()
        self.assertNotIn("holdfast-cluster", reply_metadata(check, request))
        for expected in (self.id, identity(self.leader)):
            self.assertEqual(reply_metadata(check, request, expect=expected)["holdfast-cluster"], self.id)

    def test_the_wrong_node_executes_nothing(self):
        other = "00000000000000b2"
        ledger = self.leader.stubs.ledger
        reply_metadata(ledger.SetStock, set_stock("guarded", 1), retired=other)
        for guard in ({"expect": other}, {"expect": identity(self.follower)}, {"retired": f"{other},{self.id}"}):
            with self.subTest(guard), self.assertRaises(grpc.RpcError) as caught:
                reply_metadata(ledger.SetStock, set_stock("guarded", 2), **guard)
            self.assertEqual(caught.exception.code(), grpc.StatusCode.UNAVAILABLE)
            told = dict(caught.exception.trailing_metadata())
            self.assertIn("holdfast-node", told)
            self.assertNotIn("holdfast-cluster", told)
        self.assertEqual(ledger.GetStock(get_stock("guarded"), timeout=seconds(10)).stock.on_hand, 1)

    def test_the_command_line_can_ignore_hints(self):
        """A leadership transfer is not forwarded, so through a follower it needs the hint."""
        transfer = ("cluster", "transfer-leader", self.leader.id)
        holdfast(self.follower, *transfer)
        holdfast(self.follower, *transfer, "--leader-hints", "on", HOLDFAST_LEADER_HINTS="off")
        stalls = Stalls(WORK.new("stalls"))
        self.addCleanup(stalls.stop)
        for options, environment in ((("--leader-hints", "off"), {}), ((), {"HOLDFAST_LEADER_HINTS": "off"})):
            command = (*transfer, "--timeout", "1s", *options)
            call = functools.partial(holdfast, self.follower, *command, statuses=(UNREACHED, UNKNOWN), **environment)
            stalls.assert_not_executed(call, timeout=1)
        refused = holdfast(self.follower, *transfer, statuses=(USAGE,), HOLDFAST_LEADER_HINTS="no")
        self.assertIn("HOLDFAST_LEADER_HINTS must be on or off", refused.stderr)


class WrongAddresses(harness.TestCase):
    def test_other_cluster_at_the_advertised_addresses(self):
        """Neither a follower's forwarding nor a command that asks every member ends up in the other cluster."""
        (stranger,) = self.open_cluster(1).nodes
        cluster = self.new_cluster(3, election_timeout_ms=1000)
        for switch in advertise_switches(self, cluster).values():
            switch.target = stranger.client_address
        cluster.start()
        follower = cluster.followers()[0]

        with self.assertRaises(grpc.RpcError) as caught:
            follower.stubs.ledger.SetStock(set_stock("A", 1), timeout=seconds(10))
        self.assertIn("--advertise-client", caught.exception.details())

        told = json.loads(holdfast(follower, "backup", WORK.new("backups") / "copy", "-o", "json").stdout)
        self.assertEqual(told["cluster_id"], follower.status(5).cluster_id)
        command = [harness.HOLDFAST, "cluster", "status", "--endpoints", follower.client_address]
        status = subprocess.run(command, capture_output=True, text=True, timeout=seconds(60), check=False)
        self.assertIn("this address leads to another cluster", status.stdout + status.stderr)


class Predecessor(harness.TestCase):
    def assert_reports(self, node, predecessor):
        wait_until(
            lambda: (status := node.status()) and status.predecessor_cluster_id == predecessor, "the predecessor"
        )
        told = reply_metadata(node.stubs.ledger.GetStock, get_stock("A"))
        self.assertEqual(told["holdfast-predecessor"], predecessor)

    def test_after_a_restore(self):
        """A member that joins later learns it, and keeps it without any peer."""
        (old,) = self.open_cluster(1).nodes
        old_id = old.status(5).cluster_id
        backup = WORK.new("backups") / "copy"
        holdfast(old, "backup", backup)
        cluster = self.new_cluster(1)
        (first,) = cluster.nodes
        run(
            harness.HOLDFASTD,
            "--restore",
            backup,
            "--data",
            first.data,
            "--id",
            1,
            "--peer-address",
            first.peer_address,
        )
        first.told = []
        cluster.start()
        self.assert_reports(first, old_id)
        self.assertIn(
            f'"predecessor_cluster_id":"{old_id}"',
            holdfast(first, "cluster", "status", "-o", "json").stdout.replace(" ", ""),
        )

        second = cluster.new_node(2)
        holdfast(first, "cluster", "add", 2, second.peer_address)
        second.start()
        cluster.is_member(second)
        cluster.wait_ready()
        self.assert_reports(second, old_id)
        first.kill()
        second.kill()
        second.start()
        self.assertEqual(wait_until(second.status, "its status").predecessor_cluster_id, old_id)
        first.start()
        cluster.wait_ready()

    def test_after_a_forced_new_cluster(self):
        cluster = self.open_cluster(1)
        (node,) = cluster.nodes
        old_id = node.status(5).cluster_id
        self.assertEqual(node.terminate(), 0)
        target = node.data.with_name("forced")
        run(harness.HOLDFASTD, "--data", node.data, "--force-new-cluster", target, "--confirm-data-loss", old_id)
        node.data, node.told = target, []
        cluster.start()
        self.assert_reports(node, old_id)


if __name__ == "__main__":
    harness.main()
