#!/usr/bin/python3
"""The ids of a product's history, at the highest log indexes. A node that was recovered by 0.9.0 can have those."""

import json

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
from holdfast.v1 import ledger_pb2, ledger_pb2_grpc
from test_access import ask_http
from test_batches import serve

HIGHEST_INDEX = 92_233_720_368_546
CALLS = ("/shelf.Inventory/ListLogs", "/InventoryService/GetInventoryHistory")
CALLS += ("/inventory.InventoryService/GetInventoryHistory",)


class Node(ledger_pb2_grpc.LedgerServicer):
    log_index = 0

    def GetStock(self, request, context):
        return ledger_pb2.GetStockResponse(verdict=ledger_pb2.OK, stock={"sku": request.sku})

    def SumHistory(self, request, context):
        return ledger_pb2.SumHistoryResponse(verdict=ledger_pb2.OK)

    def ListHistory(self, request, context):
        row = {"sku": request.sku, "log_index": self.log_index, "sub": 99_999, "op": "ADJUST", "on_hand_change": 1}
        return ledger_pb2.ListHistoryResponse(verdict=ledger_pb2.OK, rows=[row])


class HistoryIds(harness.TestCase):
    def test_an_id_is_exact_or_the_call_fails(self):
        node = Node()
        gateway = gateways.Gateway(serve(self, node))
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()

        def ask(path, log_index):
            node.log_index = log_index
            status, _, text = ask_http(gateway.address, path, None, json.dumps({"product_id": "7"}).encode())
            return status, text

        for path in CALLS:
            with self.subTest(path):
                status, text = ask(path, HIGHEST_INDEX)
                self.assertEqual((status, f"{HIGHEST_INDEX}99999" in text), (200, True), text)
                for log_index in (HIGHEST_INDEX + 1, 2**53):
                    status, text = ask(path, log_index)
                    self.assertEqual((status, "does not fit in 64 bits" in text), (400, True), text)


if __name__ == "__main__":
    harness.main()
