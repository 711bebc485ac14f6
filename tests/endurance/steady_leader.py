#!/usr/bin/python3
"""Checks that leaders do not step down without need.

ClosedPorts runs for ten minutes, or for HOLDFAST_OVERLOAD_SECONDS. LargeImport imports 10 million rows, or
HOLDFAST_IMPORT_ROWS. TMPDIR selects the disk.
"""

import datetime
import itertools
import os
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # first: it finds grpcio and the stubs

# isort: split
from link import firewall_client_ports
from load import Load


def elections(cluster):
    """Returns the times at which a node became the leader, in order."""
    first_by_term = {}  # a leader logs its role again when it begins a transfer
    for node in cluster.nodes:
        for event in node.log_events("role"):
            if event["state"] == "leader":
                first_by_term.setdefault(event["term"], datetime.datetime.fromisoformat(event["time"]))
    return sorted(first_by_term.values())


class ClosedPorts(harness.TestCase):
    def test_the_leader_stays(self):
        cluster = self.new_cluster(3)
        ports = firewall_client_ports(self, cluster)
        cluster.start()
        cluster.wait_settled()
        before = elections(cluster)
        load = Load(cluster, clients=1, addresses=[cluster.leader().client_address])
        self.addCleanup(load.stop)
        for port, close in zip(ports.values(), ("drop", "reject", "drop"), strict=True):
            getattr(port, close)()
        time.sleep(int(os.environ.get("HOLDFAST_OVERLOAD_SECONDS", "600")))
        self.assertTrue(all(status.unreachable_ports for status in cluster.statuses()))
        load.stop()
        self.assertEqual(elections(cluster), before)
        load.check(self)


class LargeImport(harness.TestCase):
    def test_the_leader_changes_at_most_once_a_minute(self):
        rows = int(os.environ.get("HOLDFAST_IMPORT_ROWS", "10000000"))
        cluster = self.open_cluster(3, flags=("--memory", "256MiB"))
        path = cluster.directory / "stock.csv"
        with path.open("w") as file:
            file.write("sku,quantity\n")
            # Multiplying by a prime visits the SKUs out of order, which makes compaction work hard.
            file.writelines(f"SKU-{number * 1_000_003 % rows:08},{number % 90 + 1}\n" for number in range(rows))
        before = len(elections(cluster))
        begun = time.monotonic()
        run = harness.holdfast("import", path, endpoints=cluster.endpoints, timeout=3600)
        changes = elections(cluster)[before:]
        print(f"{run.stdout}{time.monotonic() - begun:.0f} s, {len(changes)} changes of leader", flush=True)
        self.assertEqual(run.returncode, 0, run.stderr)
        for earlier, later in itertools.pairwise(changes):
            self.assertGreaterEqual(later - earlier, datetime.timedelta(minutes=1))
        cluster.wait_equal_digests(300)


if __name__ == "__main__":
    harness.main()
