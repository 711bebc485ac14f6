"""A node with a large state behind links, from which tests take backups and snapshots."""

import concurrent.futures
import json
import random
import subprocess
import time

import harness  # first: it finds grpcio and the stubs

# isort: split
from link import Link, link_peer_ports
from test_archive import TRAILING_ENTRIES, write_empty_entries

from cluster import Cluster, cluster_pb2

MIB = 1 << 20
PART_BYTES = 256 << 10


class TransferCase(harness.TestCase):
    """The tests of a class share the source node."""

    rows = 0  # each adds about 1 KB to the state
    flags = ()
    first_program = harness.HOLDFASTD

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(1, flags=cls.flags, program=cls.first_program)
        (cls.source,) = cls.cluster.nodes
        (cls.peer_link,) = link_peer_ports(cls.cluster, [cls.source])
        cls.addClassCleanup(cls.peer_link.close)
        cls.client_link = Link(cls.source.client_address)
        cls.addClassCleanup(cls.client_link.close)
        cls.source.told += ["--advertise-client", cls.client_link.address]
        cls.addClassCleanup(cls.cluster.stop)
        cls.source.told += ["--log-segment-bytes", 65536]
        cls.cluster.start()
        write_empty_entries(cls.source, TRAILING_ENTRIES + 1500)  # so that a new node needs a snapshot
        noise = random.Random(1)
        path = harness.WORK.new("feed") / "stock.csv"
        path.write_text("sku,on_hand\n" + "".join(f"S{noise.randbytes(120).hex()},1\n" for _ in range(cls.rows)))
        cls.holdfast("import", path)
        cls.source.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest())
        harness.wait_until(lambda: cls.source.status(5).log_first_index > 2, "the node does not trim its log")

    @classmethod
    def holdfast(cls, *words):
        run = harness.holdfast(*words, endpoints=cls.source.client_address)
        assert run.returncode == 0, run.stderr

    def shape(self, link, round_trip=0.02, bytes_per_second=None):
        link.delay, link.bytes_per_second_back = round_trip, bytes_per_second
        link.forget_traffic()

    def in_background(self, function, *arguments):
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        return pool.submit(function, *arguments)

    def run_backup(self, program=harness.HOLDFAST):
        target = harness.WORK.new("backups") / "copy"
        command = [program, "backup", target, "-o", "json", "--endpoints", self.client_link.address]
        command += ["--holdfastd", harness.HOLDFASTD]
        return subprocess.run(command, capture_output=True, text=True, timeout=harness.seconds(60), check=False)

    def back_up(self, program=harness.HOLDFAST):
        """Returns the size of the verified backup."""
        run = self.run_backup(program)
        self.assertEqual((run.returncode, run.stderr), (0, ""))
        summary = json.loads(run.stdout)
        self.assertEqual(summary["stocks"], self.rows)
        return summary["bytes"]

    def start_standby(self, program=harness.HOLDFASTD):
        standby = self.cluster.new_node(len(self.cluster.others) + 2)
        standby.program = program
        self.holdfast("cluster", "add", standby.id, standby.peer_address)
        self.addCleanup(self.holdfast, "cluster", "remove", standby.id)
        standby.start()
        self.addCleanup(standby.terminate)
        return standby

    def wait_installed(self, standby):
        """The standby must get the source's state from one snapshot, without an aborted attempt."""

        def is_equal():
            theirs, ours = standby.status(), self.source.status(5)
            return theirs and (theirs.applied_index, theirs.digest) == (ours.applied_index, ours.digest)

        harness.wait_until(is_equal, self.cluster.describe, 60)
        self.assertTrue((standby.data / "state.2").exists())
        self.assertNotIn("receiving the snapshot at entry", standby.log_path.read_text())

    def wait_transferred(self, link, size):
        harness.wait_until(lambda: sum(size for _, size in link.traffic_back) >= size, "the transfer does not advance")

    def cut_briefly(self, link):
        link.reject()
        time.sleep(0.3)  # so that a new connection fails too
        link.open()


def large_chunks(link):
    """Returns the chunks of the transfer. Other messages are small."""
    return [(at, size) for at, size in link.traffic_back if size > 8192]


def mib_per_second(link):
    chunks = large_chunks(link)
    size = sum(size for _, size in chunks) / MIB
    rate = size / (chunks[-1][0] - chunks[0][0])
    print(f"{size:.1f} MiB at {rate:.1f} MiB/s")
    return rate
