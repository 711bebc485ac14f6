#!/usr/bin/python3
"""A gateway reports its true connection limit, and only the cluster's answers keep it healthy."""

import concurrent.futures
import socket
import time

import gateways  # first: it finds grpcio and the stubs

# isort: split
import grpc
import harness
import http2
import product_service_pb2
import product_service_pb2_grpc
import test_mode
from holdfast.v1 import ledger_pb2, ledger_pb2_grpc
from test_access import ask_http
from test_flash_sale_load import metric
from test_scoped_health import HealthCase

from cluster import new_address


def exceed_call_limit(case, gateway, headers=()):
    """Sends 17,000 Reserves, and returns when the gateway has read them."""
    host, port = gateway.address.split(":")
    body = product_service_pb2.ReserveInventoryRequest(product_id="1", quantity=1, order_id="o").SerializeToString()
    path = "/InventoryService/ReserveInventory"
    calls = b"".join(http2.request_bytes(stream, path, body, extra=headers) for stream in range(1, 2000, 2))
    for _ in range(17):
        connection = case.enterContext(socket.create_connection((host, port), harness.seconds(10)))
        connection.sendall(http2.OPENING + calls + http2.frame(http2.PING, 0, 0, b"finished"))
        received = b""
        while b"finished" not in received:
            chunk = connection.recv(65536)
            case.assertTrue(chunk, "the gateway closed the connection")
            received += chunk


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
        self.assertEqual(limit, 960)
        host, port = gateway.address.split(":")
        for _ in range(limit - 8):
            self.enterContext(socket.create_connection((host, port), harness.seconds(10)))
        self.assertGreater(metric(gateway.address, "holdfast_connections"), 0.8 * limit)
        self.assertEqual(metric(gateway.address, "holdfast_connections_refused_total"), 0)

    def test_a_low_soft_limit_is_raised(self):
        gateway = self.start(launcher=["prlimit", "--nofile=1024:8192"])
        self.assertEqual(metric(gateway.address, "holdfast_connections_limit"), 4096)

    @test_mode.timing
    def test_buyers_cannot_use_up_the_calls_that_monitoring_needs(self):
        gateway = self.start()
        self.cluster.nodes[0].pause()
        self.addCleanup(self.cluster.nodes[0].resume)
        exceed_call_limit(self, gateway)
        harness.wait_until(lambda: metric(gateway.address, "holdfast_calls_overloaded_total"), "no call is refused")
        self.assertGreater(metric(gateway.address, "holdfast_calls"), 16000)

    def test_calls_that_need_no_cluster_do_not_hide_an_outage(self):
        gateway = self.start("--api-defaults", "original")
        read_empty_cart = gateway.channel.unary_unary("/inventory.InventoryService/BatchGetInventory")
        self.cluster.nodes[0].kill()

        def is_unhealthy():
            read_empty_cart(b"")
            return not gateway.serving()

        harness.wait_until(is_unhealthy, "the gateway stays healthy without a cluster", 20)


class WithAccessControl(HealthCase):
    size = 1

    @test_mode.timing
    def test_calls_that_wait_for_authentication_leave_the_health_check_working(self):
        gateway = self.open("shop", "--access", "on")
        self.cluster.nodes[0].pause()
        self.addCleanup(self.cluster.nodes[0].resume)
        exceed_call_limit(self, gateway, [("authorization", f"Bearer {self.token}")])
        status, _, text = ask_http(gateway.address, "/health", None)
        self.assertIn(status, (200, 503), text)


class SoldOutNode(ledger_pb2_grpc.LedgerServicer):
    """Refuses every order. While it is busy, it answers no probe."""

    is_busy = False

    def Reserve(self, request, context):
        return ledger_pb2.CommandResult(verdict=ledger_pb2.INSUFFICIENT_STOCK)

    def GetStock(self, request, context):
        if self.is_busy:
            context.abort(grpc.StatusCode.DEADLINE_EXCEEDED, "")
        return ledger_pb2.GetStockResponse(verdict=ledger_pb2.SKU_NOT_FOUND)

    def BatchGetStock(self, request, context):
        return ledger_pb2.BatchGetStockResponse(stocks=[self.GetStock(key, context) for key in request.keys])


class LostProbes(harness.TestCase):
    @test_mode.timing
    def test_the_refusals_of_a_sold_out_sale_keep_it_healthy(self):
        node, address = SoldOutNode(), new_address()
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(4))
        ledger_pb2_grpc.add_LedgerServicer_to_server(node, server)
        server.add_insecure_port(address)
        server.start()
        self.addCleanup(server.stop, 0)
        gateway = gateways.Gateway(address)
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()
        reserve = product_service_pb2_grpc.InventoryServiceStub(gateway.channel).ReserveInventory
        order = product_service_pb2.ReserveInventoryRequest(product_id="1", quantity=1, order_id="order")
        node.is_busy = True
        for _ in range(60):
            self.assertEqual(reserve.future(order).code(), grpc.StatusCode.FAILED_PRECONDITION)
            self.assertTrue(gateway.serving())
            time.sleep(0.1)
        harness.wait_until(lambda: not gateway.serving(), "the gateway stays healthy without any answer", 20)


if __name__ == "__main__":
    harness.main()
