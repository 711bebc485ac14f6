#!/usr/bin/python3
"""A recall of a lot that is in 1,000 warehouses, while orders are being shipped."""

import concurrent.futures
import itertools
import threading

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import wait_until
from holdfast.v1 import ledger_pb2 as api
from test_access import new_id
from test_lots import day, lots, pages, units
from test_scopes import User

WAREHOUSES = range(1, 1001)
UNITS = 1000
BAD = {"sku": "MILK", "lot": "bad"}


def order(warehouse, quantity=1):
    return {"order_id": new_id(), "lines": [{"sku": "MILK", "warehouse": warehouse, "quantity": quantity}]}


class Recall(harness.TestCase):
    def setUp(self):
        super().setUp()
        self.cluster = self.open_cluster(3, election_timeout_ms=3000)
        self.call = User(self.cluster.leader().stubs)
        self.send("PutLot", **BAD, expires=day(10))  # it expires first, so orders take it
        level = {"sku": "MILK", "on_hand": 2 * UNITS, "lots": lots(bad=UNITS, good=UNITS)}
        commands = [{"set_stock": {**level, "warehouse": each, "request_id": new_id()}} for each in WAREHOUSES]
        self.assertEqual(
            {each.verdict for each in self.call("Execute", commands=commands, atomic=False).results}, {api.OK}
        )

    def send(self, method, **fields):
        result = self.call(method, **fields)
        self.assertEqual(result.verdict, api.OK, result)
        return result

    def rows(self, method, **fields):
        return [row for page in pages(self.call, method, page_size=1000, **fields) for row in page.rows]

    def levels(self):
        return self.call("ListStock", page_size=1000).stocks

    def wait_for_sweep(self):
        """Waits until only the good lot is available, and checks that each stock level had one event."""
        wait_until(lambda: all(level.blocked for level in self.levels()), "the recall reaches every warehouse", 60)
        good = [row.quantity for row in self.rows("ListLotStock", lot="good")]
        self.assertEqual([level.available for level in self.levels()], good)
        events = [row.warehouse for row in self.rows("ListHistory", all_skus=True) if row.op == api.HistoryRow.LOT]
        self.assertEqual(sorted(events), list(WAREHOUSES))

    def ship(self, warehouses, shipped, stop):
        for warehouse in itertools.takewhile(lambda _: not stop.is_set(), itertools.cycle(warehouses)):
            request = order(warehouse)
            if warehouse % 2:
                self.send("Reserve", **request)
            shipped[request["order_id"]] = self.send("Deduct" if warehouse % 2 else "DeductNow", **request)

    def test_nothing_ships_after_the_block(self):
        shipped, stop = {}, threading.Event()
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            # The sweep starts at warehouse 1, and the orders at the other end.
            workers = [pool.submit(self.ship, WAREHOUSES[-each::-4], shipped, stop) for each in range(1, 5)]
            try:
                wait_until(lambda: len(shipped) >= 100, "orders before the recall", 60)
                block = self.send("BlockLot", **BAD)
                wanted = len(shipped) + 100
                wait_until(lambda: len(shipped) >= wanted, "orders after the recall", 60)
            finally:
                stop.set()
                for worker in workers:
                    worker.result()
        place = (block.log_index, block.log_position)
        earlier = {id_ for id_, result in shipped.items() if (result.log_index, result.log_position) < place}
        for id_, result in shipped.items():
            self.assertEqual(units(result.lots), {"bad" if id_ in earlier else "good": -1})
        self.assertEqual({row.order_id for row in self.rows("TraceLot", **BAD) if row.order_id}, earlier)
        self.wait_for_sweep()
        self.send("UnblockLot", **BAD)
        wait_until(lambda: all(level.available == level.on_hand for level in self.levels()), "all is available", 60)
        self.cluster.check_sound()

    def test_orders_do_not_wait_for_the_sweep(self):
        """The commands share a log entry with the block, so no sweep has reached their warehouses."""
        pinned = order(997)
        self.send("Reserve", **pinned, lots=lots(bad=1))
        commands = [
            {"block_lot": {**BAD, "request_id": new_id()}},
            {"deduct_now": order(1000)},
            {"deduct_now": {**order(999), "lots": lots(bad=1)}},
            {"reserve": order(998, UNITS + 1)},
            {"deduct": {"order_id": pinned["order_id"]}},
            {"deduct": {"order_id": pinned["order_id"], "lots": lots(good=1), "request_id": new_id()}},
        ]
        results = self.call("Execute", commands=commands, atomic=False).results
        self.assertEqual(len({result.log_index for result in results}), 1)
        expected = [api.OK, api.OK, api.LOT_BLOCKED, api.INSUFFICIENT_STOCK, api.LOT_BLOCKED, api.OK]
        self.assertEqual([result.verdict for result in results], expected)
        self.assertEqual(units(results[1].lots), {"good": -1})
        self.wait_for_sweep()
        self.cluster.check_sound()


if __name__ == "__main__":
    harness.main()
