#!/usr/bin/python3
"""Overloads three nodes that share a disk with another writer. The leader must not change.

It runs for ten minutes, or for HOLDFAST_OVERLOAD_SECONDS. TMPDIR selects the disk.
"""

import os
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # first: it finds grpcio and the stubs

# isort: split
from load import Load, filling

BURST_BYTES = 256 << 20


class OverloadedDisk(harness.TestCase):
    def test_no_leader_resigns(self):
        cluster = self.open_cluster(3)
        load = Load(cluster, clients=16)
        self.addCleanup(load.stop)
        term = cluster.leader().status(5).term
        stops = [filling(self, cluster) for _ in range(4)]
        burst = os.urandom(BURST_BYTES)
        end = time.monotonic() + int(os.environ.get("HOLDFAST_OVERLOAD_SECONDS", "600"))
        while time.monotonic() < end:
            with (cluster.directory / "competitor").open("wb") as file:
                file.write(burst)
                os.fsync(file.fileno())
        for stop in (*stops, load.stop):
            stop()
        self.assertEqual([node.log_events("resigned") for node in cluster.nodes], [[], [], []])
        self.assertEqual([status.term for status in cluster.statuses()], [term] * 3)
        load.check(self)


if __name__ == "__main__":
    harness.main()
