#!/usr/bin/python3
"""Reads that seek to the records which they need: SearchSkus, and the lists that take `keys` or ids."""

import random
import re

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from holdfast.v1 import ledger_pb2 as api
from test_access import AccessCase, new_id
from test_lots import pages
from test_scopes import User

from cluster import Stubs


def folded(text, whole):
    upper = text.encode().upper()
    return re.sub(rb"[^A-Z0-9\x80-\xff]", b"", upper) if whole else upper


class ReadCase(AccessCase):
    size = 1

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.root = User(cls.cluster.leader().stubs)

    def keeper(self, *warehouses):
        name = new_id()
        self.set_user(name, *({"role": "STOCK", "warehouse": warehouse} for warehouse in warehouses))
        stubs = Stubs(self.cluster.leader().client_address, token=self.add_token(name))
        self.addCleanup(stubs.close)
        return User(stubs)


class ReadsById(ReadCase):
    def lines_in(self, warehouse, count):
        """Returns lines of new stock levels, which have enough units for many orders."""
        prefix = new_id()
        lines = [{"sku": f"{prefix}{number}", "warehouse": warehouse} for number in range(count)]
        commands = [{"set_stock": {**line, "on_hand": 100, "request_id": new_id()}} for line in lines]
        self.root("Execute", commands=commands, atomic=False)
        return [{**line, "quantity": 1} for line in lines]

    def assert_denied(self, user, method, **fields):
        with self.assertRaises(grpc.RpcError) as caught:
            user(method, **fields)
        self.assertEqual(caught.exception.code(), grpc.StatusCode.PERMISSION_DENIED)

    def test_orders_by_id(self):
        large, other = self.lines_in(5, 1000), self.lines_in(6, 1)
        ids = [f"order-{number}" for number in range(25, 0, -1)]
        for order_id, lines in (*((each, large) for each in ids), ("elsewhere", other)):
            self.assertEqual(self.root("Reserve", order_id=order_id, lines=lines).verdict, api.OK)
        self.assertEqual(self.root("Release", order_id=ids[1]).verdict, api.OK)
        ids.append("cancelled-before-its-order")
        self.root("Cancel", order_id=ids[-1])
        expected = [self.root("GetOrder", order_id=each).order for each in ids]
        for user in (self.root, self.keeper(5)):
            for page_size, calls in ((1000, 3), (4, 7)):
                replies = list(pages(user, "ListOrders", order_ids=["absent", *ids], page_size=page_size))
                self.assertEqual([order for page in replies for order in page.orders], expected)
                self.assertEqual(len(replies), calls)
        self.assert_denied(self.keeper(5), "ListOrders", order_ids=[ids[0], "elsewhere"])

    def test_transfers_by_id(self):
        mine, other = self.lines_in(5, 2), self.lines_in(6, 1)
        for transfer_id, lines in (("c", mine), ("b", mine), ("a", mine), ("elsewhere", other)):
            reply = self.root("ShipTransfer", transfer_id=transfer_id, lines=lines, to_warehouse=7)
            self.assertEqual(reply.verdict, api.OK)
        self.assertEqual(self.root("ReceiveTransfer", transfer_id="b").verdict, api.OK)
        request = {"transfer_ids": ["c", "absent", "b", "a"], "with_lines": True, "page_size": 1}
        for user in (self.root, self.keeper(5)):
            for closed, ids in ((False, "ca"), (True, "b")):
                replies = pages(user, "ListTransfers", closed=closed, **request)
                self.assertEqual(
                    [transfer for page in replies for transfer in page.transfers],
                    [user("GetTransfer", transfer_id=each, closed=closed).transfer for each in ids],
                )
        self.assert_denied(self.keeper(5), "ListTransfers", transfer_ids=["a", "elsewhere"])


class SelectedReads(ReadCase):
    """Short SKUs from a few characters have many look-alikes. Each SKU is in up to four warehouses."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.random = random.Random(1)
        skus = {cls.word() for _ in range(2500)} | {"z" * 255}
        cls.levels = sorted(
            (sku, warehouse) for sku in sorted(skus) for warehouse in cls.random.sample((1, 2, 3, 4), 3)
        )
        for first in range(0, len(cls.levels), 500):
            commands = [
                {"set_stock": {"sku": sku, "warehouse": warehouse, "on_hand": 5, "request_id": new_id()}}
                for sku, warehouse in cls.levels[first : first + 500]
            ]
            results = cls.root("Execute", commands=commands, atomic=False).results
            assert all(result.verdict == api.OK for result in results), results

    @classmethod
    def word(cls):
        return "".join(cls.random.choices("aAzZ09-_~é", k=cls.random.randint(1, 6)))

    def check_search(self, user, warehouses, terms, **fields):
        whole = fields.get("whole", False)
        wanted = {folded(term, whole) for term in terms}
        expected = {}
        for sku, warehouse in self.levels:
            text = folded(sku, whole)
            if warehouse in warehouses and (text in wanted if whole else text.startswith(tuple(wanted))):
                expected.setdefault(sku, warehouse)
        replies = list(pages(user, "SearchSkus", terms=terms, **fields))
        self.assertEqual([(key.sku, key.warehouse) for page in replies for key in page.keys], list(expected.items()))
        return len(replies)

    def test_a_search_equals_a_scan_of_all_skus(self):
        users = [(self.root, {1, 2, 3, 4}), (self.keeper(2), {2}), (self.keeper(3, 4), {3, 4})]
        for user, warehouses in users:
            for whole in (False, True):
                for terms in (["a"], ["-"], ["Z" * 255], ["q"], ["É"], *([self.word()] for _ in range(10))):
                    self.check_search(user, warehouses, terms, whole=whole, page_size=50)
                many = [self.word() for _ in range(1000)]
                calls = self.check_search(user, warehouses, many, whole=whole, page_size=1000)
                self.assertGreater(calls, 1, "no page ended at the work limit")

    def test_one_look_alike_takes_one_call(self):
        self.assertEqual(self.check_search(self.root, {1, 2, 3, 4}, ["az09az"], whole=True), 1)

    def test_the_history_and_the_lots_of_some_stock_levels(self):
        chosen = sorted(self.random.sample(self.levels, 700))
        keys = [{"sku": sku, "warehouse": warehouse} for sku, warehouse in [*reversed(chosen), ("absent", 1)]]
        request = {"all_skus": True, "by_stock_level": True, "keys": keys, "page_size": 300}
        for user, warehouses in ((self.root, {1, 2, 3, 4}), (self.keeper(2), {2})):
            replies = list(pages(user, "ListHistory", op=api.HistoryRow.SET, **request))
            rows = [(row.sku, row.warehouse) for page in replies for row in page.rows]
            self.assertEqual(rows, [level for level in chosen if level[1] in warehouses])
            self.assertLessEqual(len(replies), 4)
        others = pages(self.root, "ListHistory", op=api.HistoryRow.TRANSFER_IN, **request)
        self.assertEqual([row for page in others for row in page.rows], [])
        for sku, warehouse in chosen[:3]:
            lots = [{"lot": "L", "quantity": 1}]
            self.assertEqual(self.root("PutLot", sku=sku, lot="L").verdict, api.OK)
            self.assertEqual(
                self.root("AdjustStock", sku=sku, warehouse=warehouse, change=1, reason="T", lots=lots).verdict, api.OK
            )
        rows = self.root("ListLotStock", lot="L", keys=keys[-3:]).rows
        self.assertEqual([(row.sku, row.warehouse) for row in rows], chosen[:2])

    def test_lots_by_key(self):
        keys = [{"sku": sku, "lot": f"L{number}"} for number in range(500, 0, -1) for sku in ("mine", "other")]
        commands = [{"put_lot": {**key, "request_id": new_id()}} for key in keys]
        self.root("Execute", commands=commands, atomic=False)
        name = new_id()
        self.set_user(name, {"role": "READ", "sku_prefix": "mine"})
        stubs = Stubs(self.cluster.leader().client_address, token=self.add_token(name))
        self.addCleanup(stubs.close)
        for user, wanted, expected in (
            (self.root, keys, keys),
            (self.root, [{"sku": "mine", "lot": "L"}, keys[0]], keys[:1]),
            (User(stubs), keys, keys[::2]),
        ):
            reply = user("ListLots", keys=wanted)
            self.assertEqual([{"sku": lot.sku, "lot": lot.lot} for lot in reply.lots], expected)
            self.assertFalse(reply.next_page_token)

    def test_invalid_requests(self):
        keys = [{"sku": "a"}]
        for method, fields in (
            ("ListOrders", {"order_ids": [""]}),
            ("ListOrders", {"order_ids": ["a"] * 1001}),
            ("ListOrders", {"order_ids": ["a"], "sku": "a"}),
            ("ListOrders", {"order_ids": ["a"], "page_token": "6f61"}),
            ("ListOrders", {"order_ids": ["a"], "page_token": "ff0002"}),
            ("ListTransfers", {"transfer_ids": ["a" * 256]}),
            ("ListTransfers", {"transfer_ids": ["a"] * 1001}),
            ("SearchSkus", {}),
            ("SearchSkus", {"terms": [""]}),
            ("SearchSkus", {"terms": ["a" * 256]}),
            ("SearchSkus", {"terms": ["a"] * 1001}),
            ("SearchSkus", {"terms": ["a"], "page_token": self.root("ListStock").next_page_token}),
            ("ListHistory", {"all_skus": True, "keys": keys}),
            ("ListHistory", {"all_skus": True, "by_stock_level": True, "keys": keys * 1001}),
            ("ListLotStock", {"keys": [{"sku": ""}]}),
            ("ListLots", {"keys": keys}),
            ("ListLots", {"keys": [{"sku": "a", "lot": "L"}] * 1001}),
            ("ListLots", {"keys": [{"sku": "a", "lot": "L"}], "sku": "a"}),
        ):
            with self.subTest(method=method), self.assertRaises(grpc.RpcError) as refusal:
                self.root(method, **fields)
            self.assertEqual(refusal.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)


if __name__ == "__main__":
    harness.main()
