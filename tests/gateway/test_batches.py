#!/usr/bin/python3
"""A gateway batches calls whose deadlines vary, and keeps payments out of the batches of reservations."""

import concurrent.futures

import gateways  # first: it finds grpcio and the stubs

# isort: split
import grpc
import harness
import http2
import inventory_service_pb2 as shop
from holdfast.v1 import ledger_pb2, ledger_pb2_grpc

from cluster import new_address

CALLS = 900
SERVICE = "/inventory.InventoryService/"
RESULTS = {
    "reserve": ledger_pb2.CommandResult(verdict=ledger_pb2.OK, order_state=ledger_pb2.Order.ACTIVE),
    "deduct": ledger_pb2.CommandResult(verdict=ledger_pb2.OK, order_state=ledger_pb2.Order.DEDUCTED),
}


class RecordingNode(ledger_pb2_grpc.LedgerServicer):
    """Accepts every command, and records the kinds of the commands in each request."""

    def __init__(self):
        self.requests = []

    def Reserve(self, request, context):
        self.requests.append(["reserve"])
        return RESULTS["reserve"]

    def Deduct(self, request, context):
        self.requests.append(["deduct"])
        return RESULTS["deduct"]

    def Execute(self, request, context):
        kinds = [command.WhichOneof("command") for command in request.commands]
        self.requests.append(kinds)
        return ledger_pb2.ExecuteResponse(results=[RESULTS[kind] for kind in kinds])

    def GetStock(self, request, context):
        return ledger_pb2.GetStockResponse(verdict=ledger_pb2.SKU_NOT_FOUND)


def serve(test, node, *handlers):
    """Serves the node until the test ends, and returns its address."""
    address = new_address()
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(4), handlers)
    ledger_pb2_grpc.add_LedgerServicer_to_server(node, server)
    server.add_insecure_port(address)
    server.start()
    test.addCleanup(server.stop, 0)
    return address


def lock(order):
    return "LockInventory", shop.LockInventoryRequest(lock_key=order, items=[shop.LockItem(product_id=1, quantity=1)])


def pay(order):
    return "ConfirmInventoryReduce", shop.ConfirmReduceRequest(lock_key=order)


class Batches(harness.TestCase):
    def send_at_once(self, calls, timeout_ms):
        """Returns the requests that the node receives for these calls."""
        node = RecordingNode()
        gateway = gateways.Gateway(serve(self, node))
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()
        connection = self.enterContext(http2.Connection(gateway.address, timeout=harness.seconds(20)))
        frames = []
        for i, (method, request) in enumerate(calls):
            headers = [("grpc-timeout", f"{timeout_ms(i)}m")]
            body = request.SerializeToString()
            frames.append(http2.request_bytes(connection.new_stream(), SERVICE + method, body, extra=headers))
        connection.send(b"".join(frames))
        self.assertEqual({connection.wait(stream).grpc_status for stream in connection.streams}, {0})
        return node.requests

    def test_calls_with_varying_deadlines_are_batched(self):
        requests = self.send_at_once([lock(f"order-{i}") for i in range(CALLS)], lambda i: 9900 - i * 7 % 400)
        self.assertLess(len(requests), CALLS / 4)

    def test_payments_and_reservations_have_their_own_batches(self):
        calls = [(pay if i % 3 == 0 else lock)(f"order-{i}") for i in range(CALLS)]
        requests = self.send_at_once(calls, lambda _: 60_000)
        self.assertEqual(
            {frozenset(kinds) for kinds in requests if len(kinds) > 1}, {frozenset(["reserve"]), frozenset(["deduct"])}
        )


if __name__ == "__main__":
    harness.main()
