#!/usr/bin/python3
"""ListOrders with recently_closed returns the closed orders of the full list, latest first."""

import itertools
import json
import random
import uuid

import harness  # isort: skip (it finds grpcio and the stubs)
import grpc
import test_mode
from holdfast.v1.ledger_pb2 import Grant, Order
from test_access import AccessCase
from test_stores import call, pages, rows_of

from cluster import Stubs, ledger_pb2

SKUS = ("A1", "A2", "B1")
LEVELS = [{"sku": sku, "warehouse": warehouse} for sku in SKUS for warehouse in (1, 2)]
DAY_S = 86400


def execute(stubs, kind, requests):
    commands = [{kind: {"requestId": str(uuid.uuid4()), **request}} for request in requests]
    return [result.verdict for result in call(stubs, "Execute", commands=commands).results]


def sell(stubs, *orders):
    for order in orders:
        harness.instant()
        assert execute(stubs, "deductNow", [{"orderId": order, "lines": [LEVELS[0] | {"quantity": 1}]}]) == [
            ledger_pb2.OK
        ]


def ids_of(orders):
    return [order.order_id for order in orders]


class RandomOrders(AccessCase):
    size = 1

    def change_orders(self, steps):
        """Ids are reused at random, so there are also late payments, blocked ids and refusals."""
        draw = self.draw
        for _ in range(steps):
            kind = draw.choice(["reserve", "reserve", "deductNow", "deduct", "release", "cancel", "returnOrder"])
            requests = []
            for _ in range(draw.choice([1, 1, 5, 20])):
                request = {"orderId": f"o{draw.randrange(800)}"}
                if kind in ("reserve", "deductNow"):
                    request["lines"] = [
                        level | {"quantity": 1} for level in draw.sample(LEVELS, draw.choice([1, 1, 6]))
                    ]
                terms = {"reserve": [{}, {"confirm": True}], "deduct": [{}, {"reacquire": True}]}
                terms["returnOrder"] = [{"all": True}]
                requests.append(request | draw.choice(terms.get(kind, [{}])))
            execute(self.admin_stubs, kind, requests)

    def compare(self, stubs, *, is_sorted=True, **fields):
        everything = rows_of(pages(stubs, "ListOrders", pageSize=1000, **fields))
        size = self.draw.choice([23, 100, 1000])
        found = rows_of(pages(stubs, "ListOrders", recentlyClosed=True, pageSize=size, **fields))
        closed = [order for order in everything if order.state != Order.ACTIVE]
        self.assertEqual(sorted(found, key=lambda order: order.order_id), closed)
        times = [order.closed_at.ToMilliseconds() for order in found if order.lines]  # a blocked id has no lines
        if is_sorted:
            self.assertEqual(times, sorted(times, reverse=True))
        return found

    def test_the_list_equals_the_sorted_full_list(self):
        self.draw = random.Random(test_mode.seed(1))
        admin = self.admin_stubs = self.cluster.leader().stubs
        execute(admin, "setStock", (level | {"onHand": 10**6} for level in LEVELS))
        users = [admin]
        for i, scope in enumerate([{"warehouse": 2}, {"sku_prefix": "A"}]):
            self.set_user(f"u{i}", Grant(role=Grant.READ, **scope))
            users.append(Stubs(self.cluster.leader().client_address, token=self.add_token(f"u{i}")))
            self.addCleanup(users[-1].close)
        self.change_orders(250)
        states = ("STATE_UNSPECIFIED", "DEDUCTED", "RELEASED", "EXPIRED", "RETURNED")
        places = ({}, {"sku": "A2"}, {"warehouse": 2}, {"sku": "A1", "warehouse": 2})
        for (user, stubs), state, place in itertools.product(enumerate(users), states, places):
            with self.subTest(user=user, state=state, **place):
                found = self.compare(stubs, state=state, **place)
                self.assertTrue(found or state != "DEDUCTED")
        for days in (30, 200, 1):
            with self.subTest(days=days):
                verdicts = execute(admin, "changeSettings", [{"orderRetention": f"{days * DAY_S}s"}])
                self.assertEqual(verdicts, [ledger_pb2.OK])
                self.change_orders(40)
                sell(admin, f"new-{days}")
                self.assertEqual(self.compare(admin, is_sorted=False)[0].order_id, f"new-{days}")
                self.compare(users[1], is_sorted=False)


class FewOrders(harness.TestCase):
    def setUp(self):
        self.node = self.open_cluster(1).leader()
        self.stubs = self.node.stubs
        execute(self.stubs, "setStock", [LEVELS[0] | {"onHand": 100}])
        execute(self.stubs, "reserve", [{"orderId": "open", "lines": [LEVELS[0] | {"quantity": 1}]}])
        sell(self.stubs, "b", "c", "a")

    def test_the_request_ids_of_batches_are_skipped(self):
        for batch in range(12):
            execute(self.stubs, "setStock", ({"sku": f"S{i}", "onHand": batch} for i in range(1000)))
        replies = pages(self.stubs, "ListOrders", recentlyClosed=True)
        self.assertEqual([ids_of(reply.orders) for reply in replies], [["a", "c", "b"]])

    def test_contradictions_and_the_tokens_of_other_lists_are_refused(self):
        closed = {"recentlyClosed": True}
        by_id, by_time = (call(self.stubs, "ListOrders", pageSize=1, **each).next_page_token for each in ({}, closed))
        for fields, message in (
            (closed | {"state": "ACTIVE"}, "only closed orders"),
            (closed | {"confirmedOnly": True}, "only closed orders"),
            (closed | {"pageToken": by_id}, "invalid page token"),
            ({"pageToken": by_time}, "invalid page token"),
        ):
            with self.subTest(**fields), self.assertRaises(grpc.RpcError) as refusal:
                call(self.stubs, "ListOrders", **fields)
            self.assertEqual(refusal.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)
            self.assertIn(message, refusal.exception.details())

    def test_order_list(self):
        def order_list(*words):
            return harness.holdfast("order", "list", "--recently-closed", *words, endpoints=self.node.client_address)

        for words, expected in (((), "acb"), (("--state", "deducted"), "acb"), (("--state", "expired"), "")):
            lines = order_list(*words, "-o", "json").stdout.splitlines()
            self.assertEqual([json.loads(line)["order_id"] for line in lines], list(expected))
        self.assertIn("CLOSED", order_list().stdout)
        for words in (("--state", "active"), ("--confirmed",), ("--expires-within", "1m")):
            refused = order_list(*words)
            self.assertEqual(refused.returncode, 2)
            self.assertIn("does not list active orders", refused.stderr)


if __name__ == "__main__":
    harness.main()
