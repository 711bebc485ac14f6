#!/usr/bin/python3
"""The headline of `cluster status` on a workstation that reaches only one node."""

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import wait_until
from link import firewall_client_ports
from test_log_loss import status_of


class ThroughOneNode(harness.TestCase):
    def setUp(self):
        self.cluster = self.new_cluster(3, election_timeout_ms=1000)
        self.ports = firewall_client_ports(self, self.cluster)
        self.cluster.start()
        self.cluster.wait_settled()
        self.leader = self.cluster.leader()

    def status_through(self, node):
        for port in self.ports.values():
            port.reject()
        return harness.holdfast("cluster", "status", endpoints=node.client_address).stdout

    def test_a_follower_names_its_leader(self):
        reached, other = self.cluster.followers()
        expected = f"Node {self.leader.id} is reported as the leader, but is unreachable from here."
        self.assertIn(expected, self.status_through(reached))
        other.kill()
        self.leader.kill()
        # Until its election timeout, the follower still names the leader.
        wait_until(lambda: not status_of(reached).members[self.leader.id - 1].connected, "it stays connected")
        self.assertIn("No quorum: 1 of 3 voters reachable", self.status_through(reached))

    def test_a_standby_does_not_count(self):
        standby = self.cluster.new_node(4)
        added = harness.holdfast("cluster", "add", 4, standby.peer_address, endpoints=self.cluster.endpoints)
        self.assertEqual(added.returncode, 0, added.stderr)
        standby.start()
        wait_until(standby.serving, "the standby does not serve", 20)
        for node in self.cluster.followers():
            node.kill()
        wait_until(lambda: status_of(self.leader).leader_id == 0, "the leader does not step down")
        self.assertEqual(status_of(standby).leader_id, self.leader.id)
        self.assertIn("No quorum: 0 of 3 voters reachable", self.status_through(standby))


if __name__ == "__main__":
    harness.main()
