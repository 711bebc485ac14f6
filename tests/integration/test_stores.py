#!/usr/bin/python3
"""One store of a chain: each filtered read equals the unfiltered one, filtered here, and takes few calls."""

import collections
import concurrent.futures
import contextlib
import itertools
import json
import random
import uuid

import harness  # isort: skip (it finds grpcio and the stubs)
import grpc
import released
import test_mode
from google.protobuf import json_format
from holdfast.v1.ledger_pb2 import Grant
from test_access import AccessCase

from cluster import Stubs, ledger_pb2, new_address

STORE, STORES = 40, 64
SKUS = 330  # a store's walk takes more than one page
PLACES = (1, STORE, STORES, STORES + 1, 2**32 - 1)
EXPIRING = {"expiresBefore": "2091-01-01T00:00:00Z"}


def call(stubs, method, **fields):
    request = json_format.ParseDict(fields, getattr(ledger_pb2, f"{method}Request")())
    return getattr(stubs.ledger, method)(request, timeout=harness.seconds(60))


def pages(stubs, method, **fields):
    replies = [call(stubs, method, **fields)]
    while token := replies[-1].next_page_token:
        replies.append(call(stubs, method, **fields | {"pageToken": token}))
    return replies


def rows_of(replies):
    fields = replies[0].DESCRIPTOR.fields
    part = next(field.name for field in fields if field.label == field.LABEL_REPEATED)
    return [row for reply in replies for row in getattr(reply, part)]


class Chain(AccessCase):
    size = 1

    @classmethod
    def execute(cls, kind, requests):
        commands = [{kind: {"requestId": str(uuid.uuid4()), **request}} for request in requests]
        results = call(cls.node.stubs, "Execute", commands=commands).results
        assert {result.verdict for result in results} == {ledger_pb2.OK}, results

    @classmethod
    def holdfast(cls, *arguments, address=None, text=""):
        endpoints = address or cls.cluster.endpoints
        environment = {"HOLDFAST_TOKEN": cls.admin}
        done = harness.holdfast(*arguments, "-o", "json", endpoints=endpoints, environment=environment, input=text)
        assert done.returncode == 0, done.stderr
        return [json.loads(line) for line in done.stdout.splitlines()]

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.node = cls.cluster.leader()
        cls.draw = draw = random.Random(test_mode.seed(1))
        levels = []
        for number in range(SKUS):
            share = 0.1 if number % 100 > 90 else 0.95
            places = [*range(1, STORES + 1), PLACES[-1]]
            levels += [{"sku": f"S{number}", "warehouse": place} for place in places if draw.random() < share]
        rows = "".join(f"{level['sku']},{level['warehouse']},50\n" for level in levels)
        cls.holdfast("import", "-", text="sku,warehouse,on_hand\n" + rows)
        cls.loaded = harness.instant()
        some = [level for level in levels if draw.random() < (0.8 if level["warehouse"] == STORE else 0.02)]
        draw.shuffle(some)
        for i, date in enumerate(("2090-01-01", "2092-01-01", "")):
            lots = [{"lot": f"L{i}", "quantity": 5, "expires": date}]
            cls.execute("adjustStock", (level | {"change": 5, "reason": "T", "lots": lots} for level in some[i:450:2]))
        cls.execute(
            "setPolicy", (level | {"minShelfLife": "86400s", "lowStockThreshold": 60} for level in some[440:480])
        )
        cls.execute("setStock", (level | {"onHand": 0} for level in some[-20:]))
        cls.execute("retireSku", some[-20:])
        cls.stocked = harness.instant()
        for i in range(80):
            lines = [level | {"quantity": 1} for level in draw.sample(some[:-20], 1 + i % 2)]
            kind, terms = draw.choice([("reserve", {}), ("reserve", {"confirm": True}), ("deductNow", {})])
            cls.execute(kind, [{"orderId": f"o{i}", "lines": lines, **terms}])
        cls.execute("setStock", [{"sku": "S1-new", "warehouse": STORE, "onHand": 1}])
        cls.execute("openCount", ({"countId": f"c{place}", "warehouse": place} for place in range(1, STORES + 1)))

    def rows(self, method, stubs=None, **fields):
        size = "maxRows" if method == "GetReport" else "pageSize"
        return rows_of(pages(stubs or self.node.stubs, method, **{size: 1000} | fields))

    def assert_rows(self, found, expected):
        for i, (row, wanted) in enumerate(itertools.zip_longest(found, expected)):
            self.assertEqual(row, wanted, f"row {i}")


class Filters(Chain):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.users = {}
        for i, scope in enumerate([(("", STORE),), (("S1", STORE),), (("", 2), ("S2", STORE))]):
            cls.set_user(f"u{i}", *(Grant(role=Grant.READ, sku_prefix=sku, warehouse=place) for sku, place in scope))
            cls.users[scope] = Stubs(cls.node.client_address, token=cls.add_token(f"u{i}"))
            cls.addClassCleanup(cls.users[scope].close)

    def compare(self, method, everything, places=PLACES, **fields):
        def levels(row):
            return getattr(row, "lines", [row])

        self.assertTrue(everything)
        for place in places:
            with self.subTest(method, place=place, **fields):
                found = self.rows(method, warehouse=place, pageSize=self.draw.choice((37, 1000)), **fields)
                self.assert_rows(found, [row for row in everything if place in [at.warehouse for at in levels(row)]])
        near = [row for row in everything if levels(row)[0].warehouse in (2, STORE)]
        for scope, stubs in self.users.items():
            with self.subTest(method, scope=scope, **fields):
                expected = [
                    row
                    for row in near
                    if all(
                        any(at.warehouse == place and at.sku.startswith(sku) for sku, place in scope)
                        for at in levels(row)
                    )
                ]
                self.assert_rows(self.rows(method, stubs, **fields), expected)

    def test_stock_and_uncounted_skus(self):
        everything = self.rows("ListStock", retiredToo=True)
        active = [row for row in everything if not row.retired]
        self.compare("ListStock", everything, retiredToo=True)
        self.compare("ListStock", [row for row in active if row.sku.startswith("S1")], skuPrefix="S1")
        self.compare(
            "ListStock", [row for row in active if row.available <= row.low_stock_threshold], lowStockOnly=True
        )
        skus = collections.defaultdict(list)
        for row in active:
            skus[row.warehouse].append(row.sku)
        for place in range(1, STORES + 1):
            lines = self.rows("ListCountLines", countId=f"c{place}", which="TO_COUNT")
            self.assertEqual([line.sku for line in lines], skus[place])

    def test_lots(self):
        everything = self.rows("ListLotStock")
        with_lots = {(row.sku, row.warehouse) for row in everything if row.lot}
        self.assertEqual(len({(row.sku, row.warehouse) for row in everything} - with_lots), 30, "with only a policy")
        self.compare("ListLotStock", everything)
        self.compare("ListLotStock", [row for row in everything if row.lot == "L2"], lot="L2")
        self.compare("ListLotStock", [row for row in everything if row.lot == "L0"], **EXPIRING)

    def test_history(self):
        everything = self.rows("ListHistory", allSkus=True)
        self.compare("ListHistory", everything, allSkus=True)
        self.compare("ListHistory", everything[::-1], allSkus=True, newestFirst=True)
        period = {"allSkus": True, "since": self.loaded, "until": self.stocked}
        within = self.rows("ListHistory", **period)
        self.compare("ListHistory", within, **period)
        self.compare("ListHistory", within[::-1], **period, newestFirst=True)
        own = self.users[(("", STORE),)]
        self.assertEqual(len(pages(own, "ListHistory", allSkus=True, until=self.loaded, pageSize=1000)), 1)

    def test_movements(self):
        self.compare("SumHistory", self.rows("SumHistory", since=self.loaded), since=self.loaded)

    def test_past_stock(self):
        everything = self.rows("ListPastStock", at=self.loaded)
        self.compare("ListPastStock", everything, places=(), at=self.loaded)
        for place, prefix in ((STORE, "S"), (STORE, "S1"), (STORES + 1, "S")):
            with self.relay() as (address, calls):
                options = ("--at", self.loaded, "--warehouse", place, "--sku-prefix", prefix)
                found = self.holdfast("stock", "list", *options, address=address)
            expected = [row for row in everything if row.warehouse == place and row.sku.startswith(prefix)]
            self.assertEqual([(row["sku"], row["on_hand"]) for row in found], [(row.sku, 50) for row in expected])
            self.assertLessEqual(calls["ListPastStock"], 2)

    def test_orders(self):
        for fields in ({}, {"state": "ACTIVE"}, {"state": "DEDUCTED"}, {"confirmedOnly": True}):
            self.compare("ListOrders", self.rows("ListOrders", **fields), **fields)
        self.assertEqual(
            [order["order_id"] for order in self.holdfast("order", "list", "--confirmed", "--warehouse", STORE)],
            [order.order_id for order in self.rows("ListOrders", confirmedOnly=True, warehouse=STORE)],
        )

    def test_reports(self):
        request = {"kind": "REPORT_KIND_STOCK", "since": self.loaded, "until": harness.instant(), "maxRows": 5000}
        replies = pages(self.node.stubs, "GetReport", **request)
        everything = rows_of(replies)
        totals = {row.warehouse: row for row in replies[0].warehouse_totals}
        self.assertEqual(list(totals), [*range(1, STORES + 1), PLACES[-1]])
        self.assertFalse(replies[1].warehouse_totals)
        for place, stubs in ((1, self.node.stubs), (STORE, self.users[(("", STORE),)]), (PLACES[-1], self.node.stubs)):
            report = call(stubs, "GetReport", warehouse=place, **request)
            self.assert_rows(report.rows, [row for row in everything if row.warehouse == place])
            self.assertEqual(report.totals, totals[place])
            self.assertFalse(report.warehouse_totals)

    @contextlib.contextmanager
    def relay(self, before=lambda method: None):
        """Yields an address that passes calls on to the node, and their number for each method."""
        calls = collections.Counter()
        channel = grpc.insecure_channel(self.node.client_address)
        metadata = [("authorization", f"Bearer {self.admin}")]

        class Handler(grpc.GenericRpcHandler):
            def service(self, details):
                def forward(request, _):
                    method = details.method.rpartition("/")[2]
                    calls[method] += 1
                    before(method)
                    return channel.unary_unary(details.method)(request, metadata=metadata, timeout=harness.seconds(60))

                return grpc.unary_unary_rpc_method_handler(forward)

        address = new_address()
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(2), [Handler()])
        server.add_insecure_port(address)
        server.start()
        try:
            yield address, calls
        finally:
            server.stop(0).wait()
            channel.close()

    def test_a_complete_feed_lists_the_store_again_only_after_a_creation(self):
        def create(method):
            if method == "CompleteImport":
                self.execute("setStock", [{"sku": "feed-late", "warehouse": 7, "onHand": 5, "asOf": self.loaded}])

        for store, before, listings in ((6, lambda method: None, 1), (7, create, 2)):
            with self.relay(before) as (address, calls):
                options = ("--as-of", harness.instant(), "--complete", "--sku-prefix", "feed-")
                self.holdfast(
                    "import", "-", *options, address=address, text=f"sku,warehouse,on_hand\nfeed-a,{store},3\n"
                )
            self.assertEqual((calls["CompleteImport"], calls["ListStock"]), (1, listings))
        self.assertEqual([row.on_hand for row in self.rows("ListStock", skuPrefix="feed-")], [3, 3, 0])


class ReleasedTokens(Chain):
    @classmethod
    def prepare(cls, node):
        node.program = released.holdfastd()

    def test_each_release_continues_the_lists_of_the_other(self):
        store = {"warehouse": STORE, "pageSize": 200}
        requests = [
            ("ListStock", store),
            ("ListStock", store | {"lowStockOnly": True}),
            ("ListLotStock", store),
            ("ListLotStock", store | EXPIRING | {"pageSize": 60}),
            ("ListHistory", store | {"allSkus": True}),
            ("ListHistory", store | {"allSkus": True, "newestFirst": True}),
            ("SumHistory", store),
            ("ListCountLines", {"countId": f"c{STORE}", "which": "TO_COUNT", "pageSize": 1000}),
            ("ListOrders", {"confirmedOnly": True, "pageSize": 5}),
            ("ListPastStock", {"at": self.loaded, "pageSize": 1000}),
            ("GetReport", {"kind": "REPORT_KIND_STOCK", "warehouse": STORE, "until": self.stocked, "maxRows": 200}),
        ]
        for program in (harness.HOLDFASTD, self.node.program):
            lists = [pages(self.node.stubs, method, **fields) for method, fields in requests]
            self.node.terminate()
            self.node.program = program
            self.node.start()
            self.cluster.wait_ready()
            for (method, fields), replies in zip(requests, lists, strict=True):
                with self.subTest(method, program=program, **fields):
                    self.assertGreater(len(replies), 1)
                    for i in range(1, len(replies))[-3:]:
                        rest = self.rows(method, **fields, pageToken=replies[i - 1].next_page_token)
                        self.assert_rows(rest, rows_of(replies[i:]))


if __name__ == "__main__":
    harness.main()
