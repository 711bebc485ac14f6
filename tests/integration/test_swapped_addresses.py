#!/usr/bin/python3
"""Nodes that restart with each other's addresses, while their names still lead to the old ones."""

import harness  # first: it finds grpcio and the stubs
from harness import seconds, wait_until

from cluster import get_stock, set_stock


def warned(node, peer, reached):
    words = f"node {node.id} dialed node {peer.id} but reached node {reached.id}"
    return any(words in entry["reason"] for entry in node.log_events("peer-disconnected"))


class SwappedAddresses(harness.TestCase):
    def check_survival(self, moves):
        """Each key of `moves` is the position of a node, which restarts at the address of the node at the value."""
        cluster = self.open_cluster(3)
        nodes = cluster.nodes
        cluster.leader().stubs.ledger.SetStock(set_stock("TEA", 7), timeout=seconds(10))

        def restart(places):
            for mover in places:
                nodes[mover].kill()
            for mover, place in places.items():
                addresses = ("--peer-address", nodes[place].peer_address, "--advertise-peer", nodes[mover].peer_address)
                nodes[mover].told = list(addresses)
                nodes[mover].start()

        restart(moves)
        expected = [
            (node, nodes[place], nodes[mover])
            for mover, place in moves.items()
            for node in nodes
            if node is not nodes[place]
        ]
        wait_until(lambda: all(warned(*each) for each in expected), cluster.describe, 30)
        self.assertEqual([node.running for node in nodes], [True] * 3)

        restart({mover: mover for mover in moves})
        cluster.wait_ready(60)
        stock = cluster.leader().stubs.ledger.GetStock(get_stock("TEA"), timeout=seconds(10)).stock
        self.assertEqual(stock.on_hand, 7)

    def test_two_nodes_swap(self):
        self.check_survival({0: 1, 1: 0})

    def test_all_nodes_rotate(self):
        self.check_survival({0: 1, 1: 2, 2: 0})


if __name__ == "__main__":
    harness.main()
