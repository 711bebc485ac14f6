#!/usr/bin/python3
"""The default timeout event works with a cluster whose ledger version lacks unless_confirmed."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import released
from shops import Shop


class OlderCluster(harness.TestCase):
    def time_out(self, order):
        shop = Shop(self)
        product = shop.new_product(5)
        for name in ("inventory_lock", "order_timeout"):
            shop.publish(name, order_id=order, sku=product, quantity=2)
        self.assertEqual((shop.results(order, 2), shop.stock(product)), (["StockReserved", "StockReleased"], (5, 0)))

    def test_before_and_after_the_nodes_are_upgraded(self):
        self.cluster = self.open_cluster(3, program=released.holdfastd(), ledger_version=4)
        self.time_out("old node")
        for node in self.cluster.nodes:
            node.kill()
        for node in self.cluster.nodes:
            node.program = harness.HOLDFASTD
            node.start()
        self.cluster.wait_ready()
        self.time_out("old ledger version")
        self.assertEqual(self.cluster.leader().status().ledger_version, 4)


if __name__ == "__main__":
    harness.main()
