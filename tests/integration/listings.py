"""Every way in which the past can be read, held against the histories of the stocks: the same rows, all of them, in order.

The histories are the measure. That each follows from the row before, and has what clients were told, is for others to check (load.py).
"""

import csv
import io
import itertools

import harness  # first: it finds grpcio and the stubs
import grpc
from cluster import history_of, list_all
from harness import holdfast, seconds, wait_until
from holdfast.v1.ledger_pb2 import (
    HistoryRow, ListHistoryRequest, ListOrdersRequest, ListPastStockRequest, Order, StockKey, SumHistoryRequest, WatchRequest,
)  # fmt: skip

NOT_SUMMED = (HistoryRow.POLICY, HistoryRow.RETIRE, HistoryRow.REVIVE, HistoryRow.CREATE, HistoryRow.QUOTA, HistoryRow.LOT)


def place(row):
    return row.log_index, row.sub


def is_history_row(event):
    """Watch derives SOLD_OUT and BACK_IN_STOCK from the row before them."""
    return event.HasField("change") and event.change.op not in (HistoryRow.SOLD_OUT, HistoryRow.BACK_IN_STOCK)


def is_whole(ledger):
    """False for a while after an upgrade. Until then nobody is given a half as if it were all."""
    try:
        next(ledger.Watch(WatchRequest(from_oldest=True), timeout=seconds(60)))
        is_given = True
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.FAILED_PRECONDITION, error
        is_given = False
    whole = not ledger.ListHistory(ListHistoryRequest(all_skus=True, page_size=1)).HasField("incomplete_until")
    assert whole or not is_given, "Watch begins with a half"
    return whole


def wait_whole(cluster):
    """After an upgrade the older changes get their places in the order of all."""
    ledger = cluster.leader().stubs.ledger
    wait_until(lambda: is_whole(ledger), "the changes of before have no place in the order of all", 60)


class Listings:
    """Of a cluster in which nothing happens any more."""

    def __init__(self, case, cluster, skus):
        self.case = case
        self.cluster = cluster
        self.ledger = cluster.leader().stubs.ledger
        self.rows = sorted((row for sku in skus for row in history_of(cluster.leader().stubs, sku)), key=place)

    def expect(self, keep, what, **asked):
        """The rows that `keep` keeps are listed, from either end."""
        expected = [place(row) for row in self.rows if keep(row)]
        self.case.assertTrue(expected, what)
        for newest_first in (False, True):
            request = ListHistoryRequest(page_size=1000, newest_first=newest_first, **asked)
            found = [place(row) for row in list_all(self.ledger.ListHistory, request, "rows")]
            self.case.assertEqual(found, expected[::-1] if newest_first else expected, what)

    def check_changes(self, orders):
        by_somebody = [row for row in self.rows if row.actor]
        middle, later = by_somebody[len(by_somebody) // 3], by_somebody[2 * len(by_somebody) // 3]
        self.expect(lambda row: True, "all", all_skus=True)
        self.expect(lambda row: row.actor == middle.actor, "by actor", all_skus=True, actor=middle.actor)
        self.expect(lambda row: row.sku == middle.sku and row.actor == middle.actor, "by SKU and actor", sku=middle.sku, actor=middle.actor)

        def within(row):
            return middle.time.ToMilliseconds() <= row.time.ToMilliseconds() < later.time.ToMilliseconds()

        self.expect(within, "by time", all_skus=True, since=middle.time, until=later.time)
        self.expect(lambda row: within(row) and row.sku == middle.sku, "by SKU and time", sku=middle.sku, since=middle.time, until=later.time)
        for order in orders:
            self.expect(lambda row, order=order: row.order_id == order, order, order_id=order)
        sums = list_all(self.ledger.SumHistory, SumHistoryRequest(since=middle.time, until=later.time), "stocks")
        counts = {(stock.sku, kind.op): kind.count for stock in sums for kind in stock.kinds}
        rows = sorted((row.sku, row.op) for row in filter(within, self.rows) if row.op not in NOT_SUMMED)
        self.case.assertEqual(counts, {key: len(list(group)) for key, group in itertools.groupby(rows)})

    def check_past_stocks(self):
        for at in (self.rows[len(self.rows) * 4 // 5].time, self.rows[-1].time):
            then = {row.sku: (row.on_hand_after, row.reserved_after) for row in self.rows if row.time.ToMilliseconds() <= at.ToMilliseconds()}
            request = ListPastStockRequest(at=at, keys=[StockKey(sku=sku) for sku in then])
            self.case.assertEqual({stock.sku: (stock.on_hand, stock.reserved) for stock in self.ledger.ListPastStock(request).stocks}, then)

    def check_orders(self, orders):
        def listed(**asked):
            return list_all(self.ledger.ListOrders, ListOrdersRequest(page_size=1000, **asked), "orders")

        found = listed()
        self.case.assertEqual([order.order_id for order in found], sorted(orders))
        sku = found[0].lines[0].sku
        for state in (Order.ACTIVE, Order.DEDUCTED):
            expected = [order.order_id for order in found if order.state == state and order.lines[0].sku == sku]
            self.case.assertEqual(sorted(order.order_id for order in listed(sku=sku, state=state)), expected)
        ends = sorted(order.expires_at.ToMilliseconds() for order in found if order.state == Order.ACTIVE)
        self.case.assertEqual([order.expires_at.ToMilliseconds() for order in listed(state=Order.ACTIVE)], ends)

    def check_watch(self):
        stream = self.ledger.Watch(WatchRequest(from_oldest=True), timeout=seconds(60))
        events = itertools.islice(filter(is_history_row, stream), len(self.rows))
        self.case.assertEqual([place(event.change) for event in events], [place(row) for row in self.rows])
        stream.cancel()

    def check_exports(self):
        told = holdfast("export", "history", endpoints=self.cluster.endpoints)
        self.case.assertEqual(told.returncode, 0, told.stderr)
        exported = sorted((int(row["log_index"]), int(row["sub"]), row["op"], row["order_id"]) for row in csv.DictReader(io.StringIO(told.stdout)))
        self.case.assertEqual(exported, [(*place(row), HistoryRow.Op.Name(row.op), row.order_id) for row in self.rows])

    def check(self, orders):
        """`orders` are all that there are."""
        self.check_changes(orders[:: max(1, len(orders) // 6)])
        self.check_past_stocks()
        self.check_orders(orders)
        self.check_watch()
        self.check_exports()
