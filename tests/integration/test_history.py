#!/usr/bin/python3
"""The past, asked of real nodes: changes by time, order and actor, sums beside orders that go on, stocks as they were."""

import uuid

import harness  # first: it finds grpcio and the stubs
import grpc
from cluster import adjust_stock, deduct, execute, get_stock, history_of, list_all, reserve, set_stock, verdict_name
from harness import seconds, wait_until
from holdfast.v1.ledger_pb2 import (
    STALE, HistoryRow, Line, ListHistoryRequest, ListPastStockRequest, StockKey, SumHistoryRequest, TransferRequest,
)  # fmt: skip

BUSY_CHANGES = 60000
BATCH = 1000  # under TSan, a larger entry can take so long to apply that the leader gives way
AT_ONCE = 2  # LIMIT_VIEW_READS


class History(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)

    def setUp(self):
        self.ledger = self.cluster.leader().stubs.ledger

    def find(self, **asked):
        """On every node the same."""
        answers = []
        for node in self.cluster.nodes:
            rows = list_all(node.stubs.ledger.ListHistory, ListHistoryRequest(page_size=2, **asked), "rows")
            answers.append([(row.sku, row.warehouse, HistoryRow.Op.Name(row.op)) for row in rows])
        self.assertEqual(answers[1:], answers[:-1])
        return answers[0]

    def advance_past(self, moment):
        """Waits until ledger time is later than `moment`. Consecutive commands can have the same millisecond."""

        def is_later():
            stock = self.ledger.SetStock(set_stock(f"clock-{uuid.uuid4()}", 1)).stock
            return stock.created_at.ToMilliseconds() > moment.ToMilliseconds()

        wait_until(is_later, "ledger time does not advance")

    def assertRefused(self, code, words, call, request):
        with self.assertRaises(grpc.RpcError) as caught:
            call(request, timeout=seconds(30))
        self.assertEqual(caught.exception.code(), code)
        self.assertIn(words, caught.exception.details())

    def test_changes_of_an_order_and_of_a_time(self):
        self.ledger.SetStock(set_stock("find-a", 10, actor="ann"))
        self.ledger.SetStock(set_stock("find-b", 10, warehouse=2))
        self.ledger.Reserve(reserve("find-o", ("find-a", 2), ("find-b", 1, 2)))
        self.advance_past(self.ledger.GetStock(get_stock("find-a")).stock.updated_at)
        self.ledger.Deduct(deduct("find-o", ("find-a", 1), request_id="find-d"))
        self.ledger.SetStock(set_stock("find-a", 20, actor="find-bob"))
        self.ledger.Deduct(deduct("find-o"))
        a, b = ("find-a", 1), ("find-b", 2)
        changes = [(*a, "RESERVE"), (*b, "RESERVE"), (*a, "DEDUCT"), (*a, "DEDUCT"), (*b, "DEDUCT")]
        self.assertEqual(self.find(order_id="find-o"), changes)
        self.assertEqual(self.find(order_id="find-o", newest_first=True), changes[::-1])
        self.assertEqual(self.find(all_skus=True, actor="find-bob"), [(*a, "SET")])
        rows = history_of(self.cluster.leader().stubs, "find-a")
        since = next(row.time for row in rows if row.op == HistoryRow.DEDUCT)
        self.assertEqual(self.find(sku="find-a", since=since), [(*a, "DEDUCT"), (*a, "SET"), (*a, "DEDUCT")])
        self.assertEqual(self.find(sku="find-a", until=since, newest_first=True)[-1], (*a, "SET"))
        self.assertEqual(verdict_name(self.ledger.ListHistory(ListHistoryRequest(order_id="find-none")).verdict), "ORDER_NOT_FOUND")
        page = self.ledger.ListHistory(ListHistoryRequest(page_size=1, all_skus=True))
        self.assertFalse(page.HasField("incomplete_until"))  # a new cluster's history is whole
        invalid = grpc.StatusCode.INVALID_ARGUMENT
        self.assertRefused(invalid, "until must be later than since", self.ledger.ListHistory, ListHistoryRequest(sku="find-a", since=since, until=since))
        self.assertRefused(invalid, "page token", self.ledger.ListHistory, ListHistoryRequest(sku="find-a", page_token=page.next_page_token))
        self.assertRefused(invalid, "cannot both be set", self.ledger.ListHistory, ListHistoryRequest(sku="find-a", all_skus=True))
        self.assertRefused(invalid, "page token", self.ledger.SumHistory, SumHistoryRequest(page_token=page.next_page_token))
        self.assertRefused(invalid, "at is required", self.ledger.ListPastStock, ListPastStockRequest())

    def test_where_units_went(self):
        """A page ends early rather than take long: most of it are transfers."""
        self.ledger.SetStock(set_stock("went", 5000))
        transfers = [TransferRequest(to_warehouse=2 + number % 3, lines=[Line(sku="went", quantity=1)], request_id=f"went-{number}") for number in range(1000)]
        results = self.ledger.Execute(execute(*transfers), timeout=seconds(60)).results
        self.assertEqual({verdict_name(result.verdict) for result in results}, {"OK"})
        expected = [0, *(transfer.to_warehouse for transfer in transfers)]
        for newest_first in (False, True):
            request = ListHistoryRequest(sku="went", page_size=1000, newest_first=newest_first)
            self.assertLess(len(self.ledger.ListHistory(request).rows), 500)
            rows = list_all(self.ledger.ListHistory, request, "rows")
            self.assertEqual([row.other_warehouse for row in rows], expected[::-1] if newest_first else expected)
        rows = list_all(self.ledger.ListHistory, ListHistoryRequest(sku="went", warehouse=3, page_size=1000), "rows")
        self.assertEqual({row.other_warehouse for row in rows}, {1})

    def test_sums_beside_orders(self):
        self.ledger.SetStock(set_stock("sum-busy", 1, request_id="sum-first"))
        for part in range(BUSY_CHANGES // BATCH):
            changes = [adjust_stock("sum-busy", (-1, 3)[number % 2], f"sum-{part}-{number}") for number in range(BATCH)]
            results = self.ledger.Execute(execute(*changes), timeout=seconds(60)).results
            self.assertEqual({verdict_name(result.verdict) for result in results}, {"OK"})
        request = SumHistoryRequest(sku="sum-busy")
        kinds = {HistoryRow.Op.Name(kind.op): kind for kind in self.ledger.SumHistory(request, timeout=seconds(60)).stocks[0].kinds}
        adjusted = kinds["ADJUST"]
        self.assertEqual((adjusted.count, adjusted.units, adjusted.smallest, adjusted.largest, adjusted.mean, adjusted.on_hand_change),
                         (BUSY_CHANGES, 2 * BUSY_CHANGES, 1, 3, 2, BUSY_CHANGES))  # fmt: skip

        def some_are_refused():
            """Orders go on, whatever is summed up; and what is asked beyond the bound is refused."""
            asked = [self.ledger.SumHistory.future(request, timeout=seconds(60)) for _ in range(10 * AT_ONCE)]
            self.assertEqual(verdict_name(self.ledger.GetStock(get_stock("sum-busy"), timeout=seconds(60)).verdict), "OK")
            codes = [future.code() for future in asked]
            self.assertLessEqual(set(codes), {grpc.StatusCode.OK, grpc.StatusCode.RESOURCE_EXHAUSTED})
            self.assertGreaterEqual(codes.count(grpc.StatusCode.OK), 1)
            return grpc.StatusCode.RESOURCE_EXHAUSTED in codes

        wait_until(some_are_refused, "as many sums at once as anybody asks for")
        unwanted = [self.ledger.SumHistory.future(request, timeout=seconds(60)) for _ in range(AT_ONCE)]
        # Let their headers go out first. grpcio would reset a stream that it has not opened, which ends the connection.
        self.ledger.GetStock(get_stock("sum-busy"), timeout=seconds(60))
        for future in unwanted:
            future.cancel()  # makes room soon

        def is_served():
            try:
                return self.ledger.SumHistory(request, timeout=seconds(60)).stocks[0].kinds[0].count > 0
            except grpc.RpcError as error:
                self.assertEqual(error.code(), grpc.StatusCode.RESOURCE_EXHAUSTED)
                return False

        wait_until(is_served, "sums that nobody waits for make no room")

    def test_stocks_as_they_were(self):
        self.ledger.SetStock(set_stock("past-a", 10))
        self.ledger.Reserve(reserve("past-o", ("past-a", 4)))
        then = self.ledger.GetStock(get_stock("past-a")).stock
        self.advance_past(then.updated_at)
        self.ledger.SetStock(set_stock("past-later", 1))
        self.ledger.Deduct(deduct("past-o"))
        keys = [StockKey(sku="past-a"), StockKey(sku="past-later"), StockKey(sku="past-none")]
        for node in self.cluster.nodes:
            stubs = node.stubs.ledger
            stocks = stubs.ListPastStock(ListPastStockRequest(at=then.updated_at, keys=keys), timeout=seconds(30)).stocks
            self.assertEqual([(verdict_name(stock.verdict), stock.on_hand, stock.reserved) for stock in stocks],
                             [("OK", 10, 4), ("SKU_NOT_FOUND", 0, 0), ("SKU_NOT_FOUND", 0, 0)])  # fmt: skip
            self.assertEqual([stock.HasField("created_at") for stock in stocks], [True, True, False])  # since when it is known
            listed = list_all(stubs.ListPastStock, ListPastStockRequest(at=then.updated_at, page_size=1), "stocks")
            self.assertIn(("past-a", 10), [(stock.sku, stock.on_hand) for stock in listed])
            self.assertNotIn("past-later", [stock.sku for stock in listed])
        stale = self.ledger.ListPastStock(ListPastStockRequest(at=then.updated_at, keys=keys[:1], consistency=STALE))
        self.assertTrue(stale.HasField("age"))


if __name__ == "__main__":
    harness.main()
