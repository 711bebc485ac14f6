#!/usr/bin/python3
"""A gateway reports its true connection limit, and only the cluster's answers keep it healthy."""

import socket

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
from test_flash_sale_load import metric


class Capacity(harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(1)

    def start(self, *options, launcher=()):
        gateway = gateways.Gateway(self.cluster.endpoints, *options)
        gateway.command = [*launcher, *gateway.command]
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()
        return gateway

    def test_the_connection_limit_fits_into_the_open_files(self):
        gateway = self.start(launcher=["prlimit", "--nofile=1024"])
        limit = metric(gateway.address, "holdfast_connections_limit")
        self.assertIn(limit, range(512, 1024 - 32))
        host, port = gateway.address.split(":")
        for _ in range(limit - 8):
            self.enterContext(socket.create_connection((host, port), harness.seconds(10)))
        self.assertGreater(metric(gateway.address, "holdfast_connections"), 0.8 * limit)
        self.assertEqual(metric(gateway.address, "holdfast_connections_refused_total"), 0)

    def test_a_low_soft_limit_is_raised(self):
        gateway = self.start(launcher=["prlimit", "--nofile=1024:8192"])
        self.assertEqual(metric(gateway.address, "holdfast_connections_limit"), 4096)

    def test_calls_that_need_no_cluster_do_not_hide_an_outage(self):
        gateway = self.start("--api-defaults", "original")
        read_empty_cart = gateway.channel.unary_unary("/inventory.InventoryService/BatchGetInventory")
        self.cluster.nodes[0].kill()

        def is_unhealthy():
            read_empty_cart(b"")
            return not gateway.serving()

        harness.wait_until(is_unhealthy, "the gateway stays healthy without a cluster", 20)


if __name__ == "__main__":
    harness.main()
