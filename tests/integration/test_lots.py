#!/usr/bin/python3
"""The reads, roles, events, reports and size limits of lots, through the API of a real node."""

import datetime
import json
import time

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from google.protobuf.timestamp_pb2 import Timestamp
from holdfast.v1 import ledger_pb2 as api
from test_access import AccessCase, ask_http, new_id
from test_scopes import User

from cluster import Stubs

INVALID, DENIED = grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.PERMISSION_DENIED
Op, State = api.HistoryRow, api.LotStock
DAY = 86400
TODAY = datetime.datetime.now(datetime.UTC).date()
MESSAGE_BYTES = 4 << 20  # what a gRPC client accepts by default


def day(offset):
    return str(TODAY + datetime.timedelta(days=offset))


def now():
    instant = Timestamp()
    instant.FromJsonString(harness.instant())
    return instant


def lots(**quantities):
    return [{"lot": lot, "quantity": quantity} for lot, quantity in quantities.items()]


def units(items):
    return {item.lot: item.quantity for item in items}


def pages(user, method, **fields):
    page = user(method, **fields)
    yield page
    while page.next_page_token:
        page = user(method, page_token=page.next_page_token, **fields)
        yield page


class LotCase(AccessCase):
    """Each test has a SKU of its own. Warehouses 1 and 2 each have 4 units of `soon`, 6 of `late` and 1 unassigned."""

    size = 1

    def setUp(self):
        super().setUp()
        self.node = self.cluster.leader()
        self.root = User(self.node.stubs)
        self.sku = new_id() + "."  # not a prefix of another test's SKU
        self.send("PutLot", sku=self.sku, lot="soon", expires=day(10))
        self.send("PutLot", sku=self.sku, lot="late", expires=day(100))
        for warehouse in (1, 2):
            self.send("SetStock", sku=self.sku, warehouse=warehouse, on_hand=11, lots=lots(soon=4, late=6))

    def send(self, method, **fields):
        result = self.root(method, **fields)
        self.assertEqual(result.verdict, api.OK, result)
        return result

    def execute(self, commands):
        response = self.root("Execute", commands=commands, atomic=False)
        self.assertEqual([result.message for result in response.results if result.verdict != api.OK], [])
        return response

    def order(self, quantity, warehouse=1):
        return {"order_id": new_id(), "lines": [{"sku": self.sku, "warehouse": warehouse, "quantity": quantity}]}

    def assert_fails(self, code, user, method, /, **fields):
        with self.assertRaises(grpc.RpcError) as failure:
            user(method, **fields)
        self.assertEqual(failure.exception.code(), code, failure.exception)

    def events(self, count, *ops):
        request = api.WatchRequest(from_oldest=True, skus=[self.sku], ops=ops)
        stream = self.node.stubs.ledger.Watch(request, timeout=harness.seconds(30))
        self.addCleanup(stream.cancel)
        changes = (event.change for event in stream if event.HasField("change"))
        return [next(changes) for _ in range(count)]


class Reads(LotCase):
    def stock(self, **fields):
        rows = self.root("ListLotStock", sku=self.sku, **fields).rows
        return [(row.warehouse, row.lot, row.quantity) for row in rows]

    def test_lots_are_filtered_and_paged(self):
        def listed(**fields):
            return [lot.lot for page in pages(self.root, "ListLots", page_size=1, **fields) for lot in page.lots]

        self.send("PutLot", sku=self.sku, lot="later")
        self.send("PutLot", sku=self.sku + "2", lot="other")
        self.send("BlockLot", sku=self.sku, lot="soon")
        self.assertEqual(listed(sku=self.sku), ["late", "later", "soon"])
        self.assertEqual(listed(sku_prefix=self.sku), ["late", "later", "soon", "other"])
        self.assertEqual(listed(sku=self.sku, lot="late"), ["late"])
        self.assertEqual(listed(sku=self.sku, sku_prefix="!"), [])
        (lot,) = self.root("ListLots", sku=self.sku, recalled_only=True).lots
        self.assertEqual((lot.lot, lot.expires, lot.HasField("recalled_at")), ("soon", day(10), True))
        self.send("UnblockLot", sku=self.sku, lot="soon")
        self.assertEqual(listed(sku=self.sku, recalled_only=True), [])

    def test_stock_is_filtered_and_a_level_is_never_split(self):
        self.send("SetStock", sku=self.sku, warehouse=3, on_hand=5)
        self.send("SetStock", sku=self.sku, warehouse=2, on_hand=8)
        self.assertEqual(self.stock(warehouse=2), [(2, "soon", 4), (2, "late", 6), (2, "", -2)])
        self.assertEqual(self.stock(lot="late"), [(1, "late", 6), (2, "late", 6)])
        month = {"seconds": int(time.time()) + 30 * DAY}
        self.assertEqual(self.stock(expires_before=month), [(1, "soon", 4), (2, "soon", 4)])
        for page_size, sizes in ((1, [3, 3]), (5, [3, 3]), (6, [6])):
            listed = pages(self.root, "ListLotStock", sku_prefix=self.sku, page_size=page_size)
            self.assertEqual([len(page.rows) for page in listed], sizes)

    def test_states_follow_the_policies_of_each_level(self):
        self.send("SetPolicy", sku=self.sku, shipping_window={"seconds": 20 * DAY})
        self.send("SetPolicy", sku=self.sku, warehouse=2, min_shelf_life={"seconds": 20 * DAY})
        first, second = self.root("ListLotStock", sku=self.sku, lot="soon").rows
        self.assertEqual((first.state, second.state), (State.SHORT_DATED, State.EXPIRED))
        self.assertEqual(second.expires_at.seconds - second.ships_until.seconds, 20 * DAY)
        self.send("Reserve", **self.order(2), lots=lots(late=2))
        self.send("MarkStock", sku=self.sku, quantity=1, condition="DAMAGED", lots=lots(late=1))
        self.send("BlockLot", sku=self.sku, lot="soon")
        soon, late, _ = self.root("ListLotStock", sku=self.sku, warehouse=1).rows
        self.assertEqual((soon.state, late.state, late.pinned, late.marked), (State.RECALLED, State.AVAILABLE, 2, 1))

    def test_a_trace_follows_one_lot_through_warehouses(self):
        order = self.order(5)
        self.send("DeductNow", **self.order(1), lots=lots(soon=1))
        self.send("DeductNow", **order)
        self.send("Transfer", lines=self.order(3)["lines"], to_warehouse=2, lots=lots(late=3))
        listed = pages(self.root, "TraceLot", sku=self.sku, lot="late", page_size=2)
        rows = [row for page in listed for row in page.rows]
        expected = [
            (1, Op.SET, 6),
            (1, Op.DEDUCT, -1),
            (1, Op.TRANSFER_OUT, -3),
            (2, Op.SET, 6),
            (2, Op.TRANSFER_IN, 3),
        ]
        self.assertEqual([(row.warehouse, row.op, *units(row.lots).values()) for row in rows], expected)
        self.assertEqual((rows[1].order_id, rows[2].other_warehouse), (order["order_id"], 2))
        self.assertEqual(list(self.root("TraceLot", sku=self.sku, lot="late", warehouse=2).rows), rows[3:])

    def test_bad_requests(self):
        for lot in ("unknown", "x" * 255):
            self.assertEqual(self.root("TraceLot", sku=self.sku, lot=lot).verdict, api.LOT_NOT_FOUND)
            self.assertEqual(list(self.root("ListLots", sku="x" * 255, lot=lot).lots), [])
        self.assert_fails(INVALID, self.root, "TraceLot", sku=self.sku)
        token = self.root("ListLots", page_size=1).next_page_token
        self.assert_fails(INVALID, self.root, "ListLotStock", page_token=token)
        self.assert_fails(INVALID, self.root, "ListLots", page_token=token + "61" * 400)
        body = json.dumps({"sku": self.sku, "onHand": 11, "lots": [{"lot": "soon"}], "requestId": new_id()})
        status, _, text = ask_http(self.node.client_address, "/holdfast.v1.Ledger/SetStock", self.admin, body.encode())
        self.assertEqual(status, 400)
        self.assertIn("lots[0].quantity", text)

    def test_a_count_differs_if_only_its_lots_do(self):
        def different():
            lines = self.root("ListCountLines", count_id=self.sku, which="DIFFERENT").lines
            return [(line.difference, units(line.lots), units(line.lot_differences)) for line in lines]

        count = {"count_id": self.sku, "lines": [{"sku": self.sku, "quantity": 11}]}
        self.send("OpenCount", count_id=self.sku, warehouse=1)
        self.send("SubmitCount", **count, lots=lots(soon=4, late=6))
        self.assertEqual(different(), [])
        self.send("SubmitCount", **count, lots=lots(new=4, late=6))
        self.send("DeductNow", **self.order(2), lots=lots(late=2))
        expected = [(0, {"new": 4, "late": 6}, {"new": 4, "soon": -4})]
        self.assertEqual(different(), expected)
        self.send("PostCount", count_id=self.sku)
        self.send("SetStock", sku=self.sku, on_hand=1, lots=lots(soon=1))
        self.assertEqual(different(), expected)

    def test_a_count_that_would_overfill_its_level_is_stale(self):
        self.send("OpenCount", count_id=self.sku, warehouse=1)
        counted = lots(**{f"L{number}": 1 for number in range(128)})
        self.send("SubmitCount", count_id=self.sku, lines=[{"sku": self.sku, "quantity": 128}], lots=counted)
        self.send("AdjustStock", sku=self.sku, change=1, reason="RECEIVE", lots=lots(new=1))
        self.assertTrue(self.root("ListCountLines", count_id=self.sku).lines[0].stale)
        self.assertEqual(self.root("PostCount", count_id=self.sku).verdict, api.LIMIT_EXCEEDED)

    def test_a_recall_and_a_blocked_sale_have_events_and_metrics(self):
        order = self.order(3)
        self.send("BlockLot", sku=self.sku, lot="soon", reason="RECALL")
        self.send("DeductNow", **order, lots=lots(soon=2, late=1), force=True)
        recall, _, sale = self.events(3, Op.LOT, Op.BLOCKED_SALE)
        self.assertEqual((recall.reason, recall.blocked_change, recall.available_after), ("RECALL", 4, 7))
        self.assertEqual((sale.op, sale.order_id, units(sale.lots)), (Op.BLOCKED_SALE, order["order_id"], {"soon": -2}))
        _, _, metrics = ask_http(self.node.client_address, "/metrics", self.admin)
        self.assertIn('holdfast_stock_changes_total{kind="BLOCKED_SALE"} 1\n', metrics)
        self.assertIn('holdfast_stock_units_total{kind="BLOCKED_SALE"} 2\n', metrics)

    def test_reports_leave_out_blocked_and_short_dated_units(self):
        self.send("SetStock", sku=self.sku, on_hand=10)
        periods = [(now(), now(), 10, 0)]
        self.send("BlockLot", sku=self.sku, lot="late")
        periods.append((now(), now(), 4, 0))
        self.send("SetPolicy", sku=self.sku, shipping_window={"seconds": 20 * DAY})
        periods.append((now(), now(), 4, 1))
        self.send("PutItem", sku=self.sku, name="Milk")  # moves ledger time past the periods
        selection = {"kind": "REPORT_KIND_STOCK", "sku_prefix": self.sku, "warehouse": 1}
        for by_occurred in (False, True):
            for since, until, *expected in periods:
                totals = self.root("GetReport", **selection, since=since, until=until, by_occurred=by_occurred).totals
                self.assertEqual([totals.sellable, totals.stock_out_rate], expected, f"{by_occurred=}")

    def test_a_reorder_replaces_blocked_and_short_dated_units(self):
        self.send("DeductNow", **self.order(1), lots=lots(soon=1))
        self.send("Reserve", **self.order(10))
        self.send("BlockLot", sku=self.sku, lot="late")
        self.send("SetPolicy", sku=self.sku, shipping_window={"seconds": 20 * DAY})
        (row,) = self.root("GetReport", kind="REPORT_KIND_REORDER", sku_prefix=self.sku, warehouse=1).rows
        self.assertEqual(row.reorder.order_quantity, 9)


class Roles(LotCase):
    def user(self, role, *scopes):
        """Each scope is a warehouse and a SKU prefix."""
        name = new_id()
        self.set_user(name, *({"role": role, "warehouse": at, "sku_prefix": sku} for at, sku in scopes or [(0, "")]))
        stubs = Stubs(self.node.client_address, token=self.add_token(name))
        self.addCleanup(stubs.close)
        return User(stubs)

    def test_lists_leave_out_other_warehouses_and_skus(self):
        self.send("SetStock", sku="hidden", on_hand=1, lots=lots(late=1))
        # Two scopes cannot be narrowed to one filter, so each row is checked.
        for reader in (self.user("READ", (2, self.sku)), self.user("READ", (2, self.sku), (1, "hidden-too"))):
            self.assertEqual({lot.sku for lot in reader("ListLots").lots}, {self.sku})
            for page in (reader("ListLotStock"), reader("TraceLot", sku=self.sku, lot="late")):
                self.assertEqual({(row.sku, row.warehouse) for row in page.rows}, {(self.sku, 2)})
            for method in ("ListLots", "ListLotStock", "TraceLot"):
                self.assert_fails(DENIED, reader, method, sku="hidden", lot="late")
            for method in ("ListLotStock", "TraceLot"):
                self.assert_fails(DENIED, reader, method, sku=self.sku, lot="late", warehouse=1)

    def test_unverified_stock_leaves_out_other_warehouses_and_skus(self):
        self.send("SetStock", sku="unseen", warehouse=2, on_hand=2, lots=lots(late=1))
        for warehouse in (1, 2):
            self.send("AdjustStock", sku=self.sku, warehouse=warehouse, change=1, reason="FOUND", force=True)
        for reader in (self.user("READ", (2, self.sku)), self.user("READ", (2, self.sku), (1, "hidden-too"))):
            self.assertEqual([(row.sku, row.warehouse) for row in reader("ListUnverifiedStock").rows], [(self.sku, 2)])
            self.assert_fails(DENIED, reader, "ListUnverifiedStock", sku="unseen")
            self.assert_fails(DENIED, reader, "ListUnverifiedStock", sku=self.sku, warehouse=1)

    def test_the_command_line_says_that_a_scope_can_hide_lots(self):
        name = new_id()
        self.set_user(name, {"role": "READ", "warehouse": 3})
        token = {"HOLDFAST_TOKEN": self.add_token(name)}
        for command in ("report expiring", "report expiring --date-check -o json", f"lot trace {self.sku} soon"):
            run = harness.holdfast(*command.split(), endpoints=self.node.client_address, environment=token)
            self.assertEqual(run.returncode, 0, run.stderr)
            self.assertNotIn(self.sku, run.stdout)
            self.assertIn("if your roles are limited to some warehouses or SKUs", run.stderr)

    def test_changing_a_lot_needs_stock_in_all_warehouses(self):
        lot = {"sku": self.sku, "lot": "soon"}
        owner = self.user("STOCK", (0, self.sku))
        others = (self.user("RECORD"), self.user("STOCK", (1, ""), (2, "")), self.user("STOCK", (0, "other")))
        for method, command in (("PutLot", "put_lot"), ("BlockLot", "block_lot"), ("UnblockLot", "unblock_lot")):
            for user in others:
                self.assert_fails(DENIED, user, method, **lot)
                self.assert_fails(DENIED, user, "Execute", atomic=True, commands=[{command: lot}])
            self.assertEqual(owner(method, **lot).verdict, api.OK)

    def test_a_receipt_changes_neither_the_date_nor_the_recall(self):
        keeper = self.user("STOCK", (2, ""))
        self.send("BlockLot", sku=self.sku, lot="soon")
        before = list(self.root("ListLots", sku=self.sku).lots)
        receipt = {"sku": self.sku, "warehouse": 2, "change": 1, "reason": "RECEIVE"}
        later = {"seconds": before[1].expires_at.seconds + 3600}
        for named, verdict in (
            ({"expires": day(50)}, api.LOT_CONFLICT),
            ({"expires": day(10), "expires_at": later}, api.OK),
        ):
            self.assertEqual(keeper("AdjustStock", **receipt, lots=[{"lot": "soon", **named}]).verdict, verdict)
        self.assertEqual(list(self.root("ListLots", sku=self.sku).lots), before)

    def test_a_named_lot_reaches_only_its_own_line(self):
        till = self.user("RECORD", (2, self.sku))
        for elsewhere in ({"warehouse": 1}, {"sku": "elsewhere"}):
            result = till("DeductNow", **self.order(1, 2), lots=[{"lot": "invented", **elsewhere}], force=True)
            self.assertEqual(result.verdict, api.LOT_CONFLICT)
        self.assertEqual(list(self.root("ListLots", lot="invented").lots), [])

    def test_a_seller_cannot_pin_lots_in_another_warehouse(self):
        order = self.order(1)
        self.send("Reserve", **order)
        seller = self.user("SELL", (2, ""))
        addition = {**order, "lines": self.order(1, 2)["lines"], "mode": "ADD_LINES"}
        self.assert_fails(DENIED, seller, "Reserve", **order, lots=lots(late=1))
        self.assert_fails(DENIED, seller, "Reserve", **addition, expires_after=day(50))

    def test_a_seller_cannot_ship_a_recalled_lot(self):
        seller = self.user("SELL")
        self.send("BlockLot", sku=self.sku, lot="soon")
        sale = {**self.order(1), "lots": lots(soon=1)}
        self.assertEqual(seller("DeductNow", **sale).verdict, api.LOT_BLOCKED)
        self.assert_fails(DENIED, seller, "DeductNow", **sale, force=True)
        self.assertEqual(self.user("RECORD")("DeductNow", **sale, force=True).verdict, api.OK)


class Sizes(LotCase):
    """Rows with many long lots end a page early, far below the size limit of a message."""

    @staticmethod
    def long_lots(letter, quantity):
        return [{"lot": f"{number:{letter}<64}", "quantity": quantity} for number in range(128)]

    def execute_all(self, name, requests):
        requests = [{name: {**request, "request_id": new_id()}} for request in requests]
        for start in range(0, len(requests), 20):
            self.execute(requests[start : start + 20])

    def listed(self, method, items, **fields):
        listed = list(pages(self.root, method, page_size=1000, **fields))
        self.assertLess(max(page.ByteSize() for page in listed), MESSAGE_BYTES / 4)
        self.assertGreater(len(listed), 1)
        return [item for page in listed for item in getattr(page, items)]

    def test_history_rows_with_256_lots(self):
        since = now()
        level = {"sku": self.sku, "warehouse": 3, "on_hand": 128}
        self.execute_all("set_stock", ({**level, "lots": self.long_lots(letter, 1)} for letter in "ab" * 30))
        rows = self.listed("ListHistory", "rows", sku=self.sku, warehouse=3)
        self.assertEqual([len(row.lots) for row in rows], [128] + [256] * 59)
        self.assertEqual(self.listed("ListHistory", "rows", all_skus=True, since=since), rows)
        self.assertEqual(self.listed("ListHistory", "rows", all_skus=True, since=since, newest_first=True), rows[::-1])
        self.assertEqual(len(self.listed("TraceLot", "rows", sku=self.sku, lot=rows[0].lots[0].lot)), 60)
        self.assertEqual([row.lots for row in self.events(62, Op.SET)[2:]], [row.lots for row in rows])

    def test_orders_and_batches(self):
        self.sku = self.sku.ljust(255, "s")  # a result repeats the SKU with each lot
        self.send("SetStock", sku=self.sku, on_hand=128 * 120, lots=self.long_lots("a", 120))
        reply = self.execute([{"deduct_now": {**self.order(128), "lots": self.long_lots("a", 1)}} for _ in range(120)])
        self.assertLess(reply.ByteSize(), MESSAGE_BYTES)
        self.assertEqual((len(reply.results[0].lots), len(reply.results[-1].lots)), (128, 0))
        orders = self.listed("ListOrders", "orders", sku=self.sku)
        self.assertEqual([len(order.lines[0].lots) for order in orders], [128] * 120)

    def test_counts_and_stock(self):
        skus = [f"{self.sku}-{number:02}" for number in range(40)]
        self.execute_all("set_stock", ({"sku": sku, "on_hand": 128, "lots": self.long_lots("a", 1)} for sku in skus))
        self.send("OpenCount", count_id=self.sku, warehouse=1)
        count = {"count_id": self.sku, "lots": self.long_lots("b", 1)}
        self.execute_all("submit_count", ({**count, "lines": [{"sku": sku, "quantity": 128}]} for sku in skus))
        lines = self.listed("ListCountLines", "lines", count_id=self.sku, which="DIFFERENT")
        self.assertEqual([(line.sku, len(line.lot_differences)) for line in lines], [(sku, 256) for sku in skus])
        # These filters match few records, so the limit on work ends the pages.
        one = {"sku_prefix": self.sku, "lot": self.long_lots("a", 1)[0]["lot"]}
        self.assertEqual([row.sku for row in self.listed("ListLotStock", "rows", **one)], skus)
        self.assertEqual([lot.sku for lot in self.listed("ListLots", "lots", **one)], skus)


if __name__ == "__main__":
    harness.main()
