#!/usr/bin/python3
"""A remote standby behind a slow link, and the manual's procedures for failing over to it."""

import re
import statistics
import struct
import time

import harness  # first: it finds grpcio and the stubs

# isort: split

from harness import WORK, wait_until
from recovery import GAP, DelayLine, RecoveryCase, Shop, unix_time

from cluster import Cluster, Node

DELAY = 0.08


def recorded_time(standby: Node) -> float:
    """The time in the standby's note, whose content ends with that time and an index."""
    note = standby.data / "contact"
    return struct.unpack("<qQ", note.read_bytes()[-16:])[0] / 1000 if note.exists() else 0


class SecondSite(RecoveryCase):
    def add_standby(self, cluster: Cluster, clock_ahead: int = 0) -> tuple[Node, DelayLine]:
        standby = Node(cluster, 4, cluster.directory)
        if clock_ahead:
            clock = cluster.directory / "clock"
            clock.write_text(f"{clock_ahead * 1000}\n")
            standby.program = harness.HOLDFASTD_NEXT
            standby.environment = {"HOLDFAST_TEST_CLOCK_FILE": str(clock), "HOLDFAST_TEST_SAME_VERSION": "1"}
        cluster.others.append(standby)
        link = DelayLine(standby.peer_address, DELAY)
        self.addCleanup(link.close)
        standby.told = ["--join", cluster.endpoints, "--peer-address", standby.peer_address]
        standby.told += ["--advertise-peer", link.address, "--remote", "on"]
        standby.start()
        wait_until(lambda: standby.log_events("waiting"), "the empty node does not wait", 30)
        addresses = {"10.1.0.1:7071": link.address, "10.1.0.1:7070": standby.client_address}
        self.manual("Setting up a remote standby", 0, addresses, endpoints=cluster.endpoints)
        return standby, link

    def fail_over(self, standby: Node) -> tuple[Cluster, float, int]:
        """Returns the new cluster, and the time and the log index that the failover reported."""
        new = self.new_cluster(1, flags=("--remote", "on"))
        (node,) = new.nodes
        node.id, node.peer_address, node.data = standby.id, standby.peer_address, standby.data
        paths = {"/var/lib/holdfast": standby.data}
        report = self.manual("Recovering from quorum loss", 0, paths, status=1).stdout
        self.assertFalse((node.data / "new").exists())
        heard = re.search(
            r"last heard from the leader at (\S+), .*up to log index (\d+).*-data-loss (\w+)", report, re.DOTALL
        )
        assert heard is not None, report
        self.manual(
            "Recovering from quorum loss", 1, {**paths, "3f2a9c0d11aa22bb": f"{heard[3]} --fence-predecessor on"}
        )
        node.told = ["--peer-address", node.peer_address]
        new.start()
        self.manual("Recovering from quorum loss", 2, {"10.0.0.1:7070": node.client_address})
        return new, unix_time(heard[1]), int(heard[2])

    def freeze(self, cluster: Cluster) -> int:
        """Makes the main site read-only, and returns the index that the manual says to note."""
        shown = self.manual("Switching sites without loss", 0, {}, endpoints=cluster.endpoints)
        self.assertIn("COMMIT", shown.stdout)
        return cluster.leader().status(5).commit_index

    def test_a_standby_with_a_fast_clock_that_misses_orders_fails_the_check(self) -> None:
        cluster = self.open_cluster(2, election_timeout_ms=1000)
        standby, link = self.add_standby(cluster, clock_ahead=600)
        self.holdfast(cluster, "stock", "set", "MUG", 7)
        wait_until(lambda: recorded_time(standby), "the standby records no contact", 60)
        link.is_cut = True
        for number in range(3):
            self.holdfast(cluster, "order", "sell", f"order-{number}", "MUG=1")
        committed = self.freeze(cluster)
        frozen = time.time()
        self.assertEqual(standby.terminate(), 0)
        _, reported, index = self.fail_over(standby)
        self.assertGreater(reported, frozen)  # a comparison of times would pass
        self.assertLessEqual(index, committed - 4)

    def test_the_failover_keeps_what_it_reports(self) -> None:
        cluster = self.open_cluster(3, election_timeout_ms=1000)
        shop = Shop(cluster)
        self.addCleanup(shop.stop)
        alone = [sale.latency for sale in shop.wait_more(100)]
        standby, link = self.add_standby(cluster)
        wait_until(lambda: recorded_time(standby), "the standby records no contact", 60)
        carried = link.bytes
        sales = shop.wait_more(100)
        linked = [sale.latency for sale in sales]
        print(f"median write: {statistics.median(alone):.4f} s, with the standby {statistics.median(linked):.4f} s")
        # This is impossible if writes wait for the standby. A busy disk can delay a hundred writes in a row.
        wait_until(
            lambda: any(sale.latency < DELAY for sale in shop.sales if sale.sent >= sales[0].sent),
            "no write is faster than the link",
            60,
        )
        wait_until(lambda: recorded_time(standby) > sales[-1].acknowledged, "the standby stays behind", 60)
        self.assertGreater(link.bytes, carried)

        link.is_cut = True
        cut = time.time()
        unsent = shop.wait_more(30)  # a lost link stops no write
        for node in cluster.nodes:
            node.kill()
        shop.stop()
        standby.kill()

        new, reported, _ = self.fail_over(standby)
        print(f"the failover reports {cut - reported:.3f} s before the link was cut")
        self.assertTrue(sales[-1].acknowledged < reported < cut, (sales[-1], reported, cut))
        self.assertEqual(self.missing_orders(new, [sale for sale in shop.sales if sale.acknowledged < reported]), [])
        self.assertEqual(len(self.missing_orders(new, unsent)), len(unsent))
        status = new.leader().status(5)
        self.assertGreater(status.applied_index, GAP)
        self.assertFalse(status.remote)
        self.holdfast(new, "backup", WORK.new("backups") / "copy")

    def test_its_role_and_a_planned_switchover(self) -> None:
        cluster = self.open_cluster(2, election_timeout_ms=1000)
        standby, _ = self.add_standby(cluster)
        wait_until(lambda: recorded_time(standby), "the standby records no contact", 60)
        both = f"{standby.client_address},{cluster.endpoints}"
        status = self.expect(harness.holdfast("cluster", "status", "--timeout", "30s", endpoints=both))
        self.assertIn("REMOTE STANDBY", status.stdout)
        self.assertIn("Add a node and promote it", status.stderr)  # rather than this standby
        backups = WORK.new("backups")
        taken = self.expect(harness.holdfast("backup", backups / "any", "-o", "json", endpoints=both))
        self.assertRegex(taken.stdout, '"node_id":[12],')
        named = self.expect(harness.holdfast("backup", backups / "named", "--node", 4, endpoints=both), 3)
        self.assertIn("remote standby", named.stderr)
        self.assertIn(
            "remote standby", self.expect(harness.holdfast("cluster", "promote", 4, endpoints=both), 1).stderr
        )

        self.holdfast(cluster, "stock", "set", "MUG", 7)
        committed = self.freeze(cluster)
        frozen = time.time()
        wait_until(lambda: recorded_time(standby) > frozen, "the standby stays behind", 60)
        for node in cluster.nodes:
            node.kill()
        self.assertEqual(standby.terminate(), 0)
        new, reported, index = self.fail_over(standby)
        self.assertGreater(reported, frozen)
        self.assertGreaterEqual(index, committed)
        self.manual("Switching sites without loss", 1, {"10.1.0.1:7070": new.endpoints})
        self.holdfast(new, "order", "sell", "order-1", "MUG=7")
        # The old site stays read-only if it comes back, even if it never meets the new one.
        new.nodes[0].kill()
        cluster.start()
        self.assertIn("read-only", self.holdfast(cluster, "order", "sell", "order-2", "MUG=7", status=1).stderr)


if __name__ == "__main__":
    harness.main()
