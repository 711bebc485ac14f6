#!/usr/bin/python3
"""A cluster of each release becomes one of today's, node by node and under load; until the ledger's version is raised it can go back, and after it
every listing has what was written before."""

import harness  # first: it finds grpcio and the stubs
import grpc
import released
from certificates import Certificates
from cluster import Client, adjust_stock, deduct, execute, reserve, set_stock
from harness import HOLDFASTD, holdfast, seconds, wait_until
from holdfast.v1 import ledger_pb2
from listings import Listings, wait_whole
from load import SKUS, Load

# Little load does here what days do elsewhere.
FLAGS = ("--snapshot-log-entries", 500, "--log-segment-bytes", 64 << 10)


class Upgrade:
    """The cases for every release."""

    commit = None
    environment = {}  # of today's nodes

    def replace(self, cluster, node, program, meanwhile=lambda: None):
        self.assertEqual(node.terminate(), 0)
        meanwhile()
        node.program = program
        node.environment = self.environment if program is HOLDFASTD else {}
        node.start()
        cluster.wait_ready(60)
        cluster.wait_caught_up(node, 60)

    def raise_version(self, cluster):
        known = cluster.statuses()[0].ledger_version_known

        def raised():
            return holdfast("cluster", "upgrade", "--to", known, endpoints=cluster.endpoints).returncode == 0

        wait_until(raised, f"the ledger is not raised to version {known}", 60, 0.1)
        wait_until(lambda: all(status.ledger_version == known for status in cluster.statuses()), "not all nodes have applied it", 60)

    # ---- orders ----

    def replace_all(self, cluster, load, program):
        """The leader last. Until then each release leads, and follows, the other."""
        for node in [*cluster.followers(), cluster.leader()]:
            self.replace(cluster, node, program, meanwhile=lambda: load.wait_more(25, 60))
            load.wait_more(25, 60)

    def test_there_and_back_under_load(self):
        """Today's nodes would take TLS already, which those of the first release do not know."""
        release = released.find(self.commit)
        self.environment = Certificates().node("accept")
        cluster = self.open_cluster(3, election_timeout_ms=1000, flags=FLAGS, program=release.holdfastd)
        wait_until(lambda: all(status.ledger_version == release.ledger_version for status in cluster.statuses()), "the release's ledger version", 60)
        changes = [set_stock("busy", 1), *(adjust_stock("busy", 1, f"busy-{number}") for number in range(2000))]
        cluster.leader().stubs.ledger.Execute(execute(*changes), timeout=seconds(60))
        load = Load(cluster)
        self.addCleanup(load.stop)
        load.wait_more(200, 60)
        for program in (HOLDFASTD, release.holdfastd, HOLDFASTD):
            self.replace_all(cluster, load, program)
            self.assertEqual([status.ledger_version for status in cluster.statuses()], 3 * [release.ledger_version], "nobody has raised it")
        self.raise_version(cluster)
        wait_whole(cluster)
        load.wait_more(200, 60)
        load.stop()
        load.check(self)
        Listings(self, cluster, [*SKUS, "busy"]).check([order for told in load.told for order in told])
        cluster.check_sound()

    # ---- states ----

    def join(self, cluster, node, program):
        """A new member with this program. The log begins after its first entry, so it needs the leader's state."""
        node.program = program
        node.start()
        for verb in (("add", node.id, node.peer_address), ("promote", node.id)):
            run = holdfast("cluster", *verb, endpoints=cluster.endpoints, timeout=300)
            self.assertEqual(run.returncode, 0, run.stderr)
        cluster.is_member(node)
        self.assertGreater(node.status(5).log_first_index, 1)

    def test_a_state_from_the_other_release(self):
        release = released.find(self.commit)
        cluster = self.open_cluster(1, election_timeout_ms=1000, flags=FLAGS, program=release.holdfastd)
        while cluster.leader().status(5).log_first_index == 1:
            written = holdfast("bench", "--duration", "1s", "--clients", 1, endpoints=cluster.endpoints)
            self.assertEqual(written.returncode, 0, written.stderr)
        newer = cluster.new_node(2)
        self.join(cluster, newer, HOLDFASTD)
        self.assertEqual(holdfast("cluster", "transfer-leader", newer.id, endpoints=cluster.endpoints).returncode, 0)
        self.join(cluster, cluster.new_node(3), release.holdfastd)
        self.assertIs(cluster.leader(), newer)
        cluster.check_sound()


class FromFirstRelease(Upgrade, harness.TestCase):
    commit = released.FIRST

    def test_a_new_command_waits_for_the_raise(self):
        """Today's leader takes none that its followers, of the first release, could not read."""
        release = released.find(self.commit)
        cluster = self.open_cluster(3, election_timeout_ms=1000, program=release.holdfastd)
        newer = cluster.followers()[0]
        self.replace(cluster, newer, HOLDFASTD)
        self.assertEqual(holdfast("cluster", "transfer-leader", newer.id, endpoints=cluster.endpoints).returncode, 0)
        self.assertIs(cluster.leader(), newer)
        shop = Client([newer.client_address])  # asks again: a leader that has just begun does not know the ledger's version yet
        self.addCleanup(shop.close)
        for method, request in (("SetStock", set_stock("mug", 5)), ("Reserve", reserve("order", ("mug", 2))), ("Deduct", deduct("order"))):
            self.assertEqual(shop.call(method, request).verdict, ledger_pb2.OK)
        give_back = ledger_pb2.ReturnOrderRequest(order_id="order", request_id="back")
        with self.assertRaises(grpc.RpcError) as refused:
            shop.call("ReturnOrder", give_back)
        self.assertEqual(refused.exception.code(), grpc.StatusCode.FAILED_PRECONDITION, refused.exception.details())
        self.assertIn("cluster upgrade", refused.exception.details())
        cluster.check_sound()
        for node in cluster.nodes:
            if node is not newer:
                self.replace(cluster, node, HOLDFASTD)
        self.raise_version(cluster)
        self.assertEqual(shop.call("ReturnOrder", give_back).verdict, ledger_pb2.OK)
        cluster.check_sound()


class FromSecondRelease(Upgrade, harness.TestCase):
    commit = released.SECOND


if __name__ == "__main__":
    harness.main()
