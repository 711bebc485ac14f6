"""A member behind a link with little bandwidth, backlogs for it, and the bounds on catching up."""

import time

import harness  # first: it finds grpcio and the stubs
from link import Link

from cluster import cluster_pb2

MBIT = 125_000  # in bytes per second


def log_bytes(node, after):
    """The size of the node's entries after that index."""
    total = 0
    while entries := node.stubs.cluster.ReadLog(cluster_pb2.ReadLogRequest(from_index=after + 1)).entries:
        total += sum(len(entry.data) for entry in entries)
        after += len(entries)
    return total


class CatchUpCase(harness.TestCase):
    def holdfast(self, node, *words):
        run = harness.holdfast(*words, endpoints=node.client_address)
        self.assertEqual(run.returncode, 0, run.stderr)

    def feed(self, leader, rows):
        path = harness.WORK.new("feed") / "stock.csv"
        path.write_text("sku,on_hand\n" + "".join(f"SKU-{number:08},100\n" for number in range(rows)))
        self.holdfast(leader, "import", path)

    def add_standby(self, cluster, node_id=2, program=harness.HOLDFASTD):
        standby = cluster.new_node(node_id)
        standby.program = program
        link = Link(standby.peer_address)
        self.addCleanup(link.close)
        standby.told += ["--advertise-peer", link.address, "--remote", "on"]
        self.holdfast(cluster.leader(), "cluster", "add", node_id, link.address)
        standby.start()
        cluster.wait_caught_up(standby)
        return standby, link

    def stop(self, member):
        """Returns the member's last index."""
        index = member.status(5).last_index
        self.assertEqual(member.terminate(), 0)
        return index

    def restart(self, member, link, mbits, delay=0):
        """Returns the time at which the member is up."""
        link.bytes_per_second, link.delay, link.sent_bytes = mbits * MBIT, delay, 0
        member.start()
        harness.wait_until(member.status, "the member starts")
        return time.monotonic()

    def check_catch_up(self, leader, member, link, after, begun):
        """The log after that index must arrive in twice the link's time plus 2 s, with at most half of it repeated."""
        goal = leader.status(5).last_index
        harness.wait_until(
            lambda: member.status(5).last_index >= goal, lambda: f"unfinished after {link.sent_bytes} bytes", 20
        )
        elapsed = time.monotonic() - begun
        leader.owner.wait_caught_up(member)
        backlog = log_bytes(leader, after)
        link_seconds = backlog / link.bytes_per_second
        print(
            f"{goal - after} entries, {backlog / 1e6:.2f} MB: sent {link.sent_bytes / backlog:.2f} times "
            f"in {elapsed:.1f} s; the link needs {link_seconds:.1f} s"
        )
        self.assertLessEqual(link.sent_bytes, 1.5 * backlog)
        self.assertLessEqual(elapsed, 2 * link_seconds + 2)
