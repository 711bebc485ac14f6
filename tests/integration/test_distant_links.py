#!/usr/bin/python3
"""Backups and snapshots keep a distant link busy, queue one part on a narrow one, and survive a lost connection."""

import harness  # first: it finds grpcio and the stubs

# isort: split
import disk_faults
import grpc
from archives import Archiver
from catch_up import MBIT
from transfers_over_links import MIB, PART_BYTES, TransferCase, large_chunks, mib_per_second

from cluster import cluster_pb2


class Distant(TransferCase):
    """One part in each round trip of 20 ms would be 12.5 MiB/s."""

    rows = 60_000

    def test_a_backup(self):
        self.shape(self.client_link)
        self.back_up()
        self.assertGreaterEqual(mib_per_second(self.client_link), 40)

    def test_a_new_node(self):
        self.shape(self.peer_link)
        self.wait_installed(self.start_standby())
        self.assertGreaterEqual(mib_per_second(self.peer_link), 40)

    def test_a_base_backup(self):
        """The archiver also compresses and syncs each chunk, so the link is longer, and the bound lower."""
        self.shape(self.client_link, 0.08)
        archiver = Archiver(self.client_link.address, harness.WORK.new("archive"))
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(self.source.status(5).applied_index, 60)
        self.assertGreaterEqual(mib_per_second(self.client_link), 4 * PART_BYTES / MIB / 0.08)

    def test_a_backup_loses_its_connection(self):
        self.shape(self.client_link)
        backup = self.in_background(self.back_up)
        self.wait_transferred(self.client_link, 8 * MIB)
        self.cut_briefly(self.client_link)
        backup.result()

    def test_a_snapshot_loses_its_connection(self):
        self.shape(self.peer_link)
        standby = self.start_standby()
        self.wait_transferred(self.peer_link, 8 * MIB)
        self.cut_briefly(self.peer_link)
        self.wait_installed(standby)


class Narrow(TransferCase):
    rows = 6_000

    def test_a_backup(self):
        self.shape(self.client_link, bytes_per_second=20 * MBIT)
        self.back_up()
        self.assertLess(self.client_link.max_queued_back, 2 * PART_BYTES)

    def test_a_new_node(self):
        self.shape(self.peer_link, bytes_per_second=20 * MBIT)
        self.wait_installed(self.start_standby())
        self.assertLess(self.peer_link.max_queued_back, 2 * PART_BYTES)


class SharedRate(TransferCase):
    rows = 12_000
    flags = ("--snapshot-rate", 8 * MIB)

    def test_a_backup_and_a_snapshot_take_turns(self):
        links = (self.client_link, self.peer_link)
        for link in links:
            self.shape(link, 0)
        standby = self.start_standby()
        self.wait_transferred(self.peer_link, 2 * MIB)
        self.back_up()
        self.wait_installed(standby)
        chunks = [large_chunks(link) for link in links]
        begin, end = max(each[0][0] for each in chunks), min(each[-1][0] for each in chunks)
        shares = [sum(size for at, size in each if begin <= at <= end) for each in chunks]
        self.assertGreater(min(shares), max(2 * MIB, sum(shares) / 4), shares)
        self.assertLess(sum(shares), (end - begin) * 8 * MIB + 3 * MIB)


class Reads(harness.TestCase):
    def test_a_node_queues_as_many_as_it_announces(self):
        cluster = self.new_cluster(1)
        disk = disk_faults.Disk(cluster.nodes[0])
        cluster.start()
        stub = cluster.leader().stubs.cluster
        backup = stub.BeginBackup(cluster_pb2.BeginBackupRequest())
        file = next(number for number, file in enumerate(backup.files) if file.name == "CURRENT")
        read = cluster_pb2.ReadBackupRequest(backup_id=backup.backup_id, file=file, max_bytes=8)
        disk.fail_once("read CURRENT 2000")
        calls = [stub.ReadBackup.future(read) for _ in range(backup.max_reads + 2)]
        answered = [call.result().data for call in calls if call.code() != grpc.StatusCode.RESOURCE_EXHAUSTED]
        self.assertEqual(answered, [b"MANIFEST"] * backup.max_reads)
        self.assertEqual(stub.ReadBackup(read).data, b"MANIFEST")


if __name__ == "__main__":
    harness.main()
