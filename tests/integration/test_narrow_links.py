#!/usr/bin/python3
"""Members and an archiver catch up over healthy links with little bandwidth."""

import time
import uuid

import harness  # first: it finds grpcio and the stubs

# isort: split
from archives import Archiver
from catch_up import MBIT, CatchUpCase
from link import firewall_client_ports, link_peer_ports
from test_archive import TRAILING_ENTRIES, TRIMMING, write_empty_entries

from cluster import cluster_pb2, deduct, ledger_pb2, reserve


class Standby(CatchUpCase):
    def setUp(self):
        cluster = self.open_cluster(1)
        self.leader = cluster.leader()
        self.standby, self.link = self.add_standby(cluster)

    def check(self, after, begun):
        self.check_catch_up(self.leader, self.standby, self.link, after, begun)

    def test_a_feed_at_20_mbit(self):
        after = self.stop(self.standby)
        self.feed(self.leader, 100_000)
        self.check(after, self.restart(self.standby, self.link, 20))

    def test_a_feed_at_100_mbit_and_80_ms(self):
        after = self.stop(self.standby)
        self.feed(self.leader, 200_000)
        self.check(after, self.restart(self.standby, self.link, 100, 0.08))

    def test_checkouts_at_10_mbit_and_80_ms(self):
        self.feed(self.leader, 1000)
        self.leader.owner.wait_caught_up(self.standby)
        after = self.stop(self.standby)
        ledger = self.leader.stubs.ledger
        for number in range(12_000):
            order = str(uuid.UUID(int=number))
            ledger.Reserve(reserve(order, *((f"SKU-{(number + line) % 1000:08}", 1) for line in range(3))))
            self.assertEqual(ledger.Deduct(deduct(order)).verdict, ledger_pb2.OK)
        self.check(after, self.restart(self.standby, self.link, 10, 0.08))

    def test_a_feed_at_1_mbit_without_a_restart(self):
        after = self.standby.status(5).last_index
        self.link.bytes_per_second, self.link.sent_bytes = MBIT, 0
        begun = time.monotonic()
        self.feed(self.leader, 20_000)
        self.check(after, begun)


class Voter(CatchUpCase):
    def test_sales_resume_without_an_election_if_the_quorum_needs_it(self):
        cluster = self.new_cluster(3)
        far = cluster.nodes[2]
        (link,) = link_peer_ports(cluster, [far])
        self.addCleanup(link.close)
        cluster.start()
        after = self.stop(far)
        self.feed(cluster.leader(), 100_000)
        cluster.wait_equal_digests()
        leader, (near,) = cluster.leader(), cluster.followers()
        term = leader.status(5).term
        begun = self.restart(far, link, 20)
        harness.wait_until(lambda: far.status(5).last_index > after, "the first entries arrive")
        near.kill()
        sale = leader.stubs.ledger.Reserve(reserve("sale", ("SKU-00000001", 1)), timeout=harness.seconds(20))
        self.assertEqual(sale.verdict, ledger_pb2.OK)
        self.check_catch_up(leader, far, link, after, begun)
        self.assertEqual(leader.status(5).term, term)


class Archive(CatchUpCase):
    def test_a_feed_at_2_mbit(self):
        """The other node has trimmed the feed from its log, which is no reason for a gap."""
        cluster = self.new_cluster(2, election_timeout_ms=3000)
        node, trimming = cluster.nodes
        link = firewall_client_ports(self, cluster)[node]
        trimming.told += [*TRIMMING, "--held-log-bytes", 65536]
        cluster.start()
        archiver = Archiver(f"{link.address},{trimming.client_address}", harness.WORK.new("archive"))
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(1)
        archiver.stop()  # so that its next replies are full
        self.feed(node, 40_000)
        fed = cluster.wait_equal_digests()
        while node.status(5).applied_index < fed + TRAILING_ENTRIES + 1500:
            write_empty_entries(cluster.leader(), 1000)
        trimming.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest())
        harness.wait_until(lambda: trimming.status(5).log_first_index >= fed, "the node trims its log")
        link.bytes_per_second_back = 2 * MBIT
        archiver.start()
        archiver.wait_durable(node.status(5).applied_index)
        self.assertEqual(archiver.metric("gaps_total"), 0, archiver.log())


if __name__ == "__main__":
    harness.main()
