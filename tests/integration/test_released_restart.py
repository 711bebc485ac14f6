#!/usr/bin/python3
"""A rolling restart under steady load finishes beside nodes of the previous release."""

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
from load import Load
from test_rolling_restart import ELECTION_TIMEOUT_MS, restart


class MixedReleases(harness.TestCase):
    def test_under_load(self):
        cluster = self.open_cluster(3, election_timeout_ms=ELECTION_TIMEOUT_MS, program=released.holdfastd())
        load = Load(cluster, clients=3)
        self.addCleanup(load.stop)
        load.wait_more(50)
        load.begin_gap()
        for upgraded in cluster.nodes[:2]:
            upgraded.program = harness.HOLDFASTD
            restart(cluster, upgraded)
            for node in cluster.nodes:  # each one stops as the leader, and returns as a follower
                cluster.wait_settled()
                done = harness.holdfast("cluster", "transfer-leader", node.id, endpoints=cluster.endpoints)
                self.assertEqual(done.returncode, 0, done.stderr)
                load.wait_more(20)
                restart(cluster, node)
                load.wait_more(20)
        load.stop()
        print(f"{self.id()}: {load.longest_gap:.2f} s without an order", flush=True)
        self.assertLess(load.longest_gap, harness.slowed(cluster.election_timeout) + load.stalls.allowance)
        load.check(self)


if __name__ == "__main__":
    harness.main()
