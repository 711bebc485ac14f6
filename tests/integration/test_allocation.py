#!/usr/bin/python3
"""Quotas, purchase limits, pools, metadata and roles for a channel, through the API of a real node."""

import json
import time
import typing

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from holdfast.v1 import ledger_pb2 as api
from test_access import AccessCase, ask_http, new_id
from test_scopes import User

from cluster import Stubs

INVALID, DENIED = grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.PERMISSION_DENIED
Op = api.HistoryRow


class Allocation(AccessCase):
    """Each test has a SKU of its own, with 10 units in each of the warehouses 1 to 3."""

    size = 1

    def setUp(self) -> None:
        super().setUp()
        self.node = self.cluster.leader()
        self.root = User(self.node.stubs)
        self.sku = new_id()
        for warehouse in (1, 2, 3):
            self.send("SetStock", sku=self.sku, warehouse=warehouse, on_hand=10)

    def send(self, method: str, **fields: object) -> typing.Any:
        result = self.root(method, **fields)
        self.assertEqual(result.verdict, api.OK, result)
        return result

    def lines(self, quantity: int) -> list[dict[str, object]]:
        return [{"sku": self.sku, "quantity": quantity}]

    def assert_fails(self, code: grpc.StatusCode, message: str, user: User, method: str, /, **fields: object) -> None:
        with self.assertRaises(grpc.RpcError) as failure:
            user(method, **fields)
        self.assertEqual(failure.exception.code(), code, failure.exception)
        self.assertIn(message, failure.exception.details())

    def holdfast(self, *words: str) -> str:
        done = harness.holdfast(*words, endpoints=self.cluster.endpoints, environment={"HOLDFAST_TOKEN": self.admin})
        self.assertEqual(done.returncode, 0, done.stderr)
        return str(done.stdout)

    def user(self, role: str) -> User:
        name = new_id()
        self.assertIn(f"has roles: {role}\n", self.holdfast("user", "set", name, role))
        self.assertRegex(self.holdfast("user", "list"), rf"{name} +{role}\s")
        stubs = Stubs(self.node.client_address, token=self.add_token(name))
        self.addCleanup(stubs.close)
        return User(stubs)

    def events(self, count: int, *ops: int) -> list[typing.Any]:
        request = api.WatchRequest(from_oldest=True, skus=[self.sku], ops=ops)
        stream = self.node.stubs.ledger.Watch(request, timeout=harness.seconds(10))
        self.addCleanup(stream.cancel)
        changes = (event.change for event in stream if event.HasField("change"))
        return [next(changes) for _ in range(count)]

    def test_a_quota_shows_in_stock_checks_and_alerts(self) -> None:
        self.send("SetPolicy", sku=self.sku, low_stock_threshold=4)
        self.send("PutQuota", sku=self.sku, channel="app", quantity=7)
        stock = self.root("GetStock", sku=self.sku).stock
        self.assertEqual((stock.available, stock.in_quotas), (3, 7))
        self.assertFalse(self.root("CheckStock", lines=self.lines(4)).available)
        self.assertTrue(self.root("CheckStock", lines=self.lines(10), channel="app").available)
        quota, low = self.events(2, Op.QUOTA, Op.LOW_STOCK)
        self.assertEqual((quota.op, quota.channel, quota.requested), (Op.QUOTA, "app", 7))
        self.assertEqual((low.op, low.available), (Op.LOW_STOCK, 3))

    def test_quotas_are_filtered_paged_and_scoped(self) -> None:
        for warehouse in (1, 2, 3):
            self.send("PutQuota", sku=self.sku, warehouse=warehouse, channel="web", quantity=8, cap=True)
        self.send("PutQuota", sku=self.sku, channel="app", quantity=6, priority=1)

        def listed(user: User, **fields: object) -> list[tuple[int, str, int]]:
            quotas = user("ListQuotas", sku=self.sku, **fields).quotas
            return [(quota.warehouse, quota.channel, quota.share) for quota in quotas]

        self.assertEqual(listed(self.root, page_size=1), [(1, "app", 6), (1, "web", 4)])
        token = self.root("ListQuotas", sku=self.sku, page_size=1).next_page_token
        self.assertEqual(listed(self.root, page_token=token), [(2, "web", 8), (3, "web", 8)])
        self.assertEqual(listed(self.root, channel="app"), [(1, "app", 6)])
        self.assertEqual(listed(self.root, warehouse=3), [(3, "web", 8)])
        self.assertEqual(listed(self.user("read@2")), [(2, "web", 8)])
        self.send("PutWarehouse", warehouse=3, enabled=False)
        self.addCleanup(self.send, "PutWarehouse", warehouse=3, enabled=True)
        quotas = self.root("ListQuotas", sku=self.sku, channel="web").quotas
        self.assertEqual([quota.available for quota in quotas], [4, 8, 0])

    def test_each_command_of_a_batch_has_its_own_lists(self) -> None:
        until = {"seconds": int(time.time()) + 3600}
        limits = {new_id(): {"key": new_id(), "maximum": maximum, "until": until} for maximum in (1, 2)}
        orders = [{"order_id": id_, "lines": self.lines(1), "purchase_limits": [each]} for id_, each in limits.items()]
        pools = [{"pool": f"{self.sku}-{warehouse}", "warehouses": [warehouse]} for warehouse in (2, 3)]
        commands = [*({"reserve": each} for each in orders), *({"put_pool": each} for each in pools)]
        results = self.root("Execute", atomic=True, commands=commands).results
        self.assertEqual([result.verdict for result in results], [api.OK] * 4)
        for order_id, limit in limits.items():
            order = self.root("GetOrder", order_id=order_id).order
            self.assertEqual(list(order.purchase_limits), [api.PurchaseLimit(**limit)])
        listed = [pool for pool in self.root("ListPools").pools if pool.pool.startswith(self.sku)]
        self.assertEqual(listed, [api.Pool(**pool) for pool in pools])

    def test_a_pool_is_summed_and_sorted_by_distance(self) -> None:
        pool = new_id()
        self.send("PutPool", pool=pool, warehouses=[2, 3])
        self.send("PutWarehouse", warehouse=3, position="52.52,13.405")
        self.assertEqual(self.root("GetWarehouse", warehouse=3).warehouse.position, "52.52,13.405")
        soon, later = ({"seconds": int(time.time()) + seconds} for seconds in (3600, 7200))
        for warehouse in (1, 2):
            delivery = {"transfer_id": new_id(), "lines": self.lines(5), "from_outside": True, "expected_at": soon}
            self.send("ShipTransfer", to_warehouse=warehouse, **delivery)
        (total,) = self.root("SumStock", skus=[self.sku], pool=pool, promise_by=later).sums
        self.assertEqual([place.stock.warehouse for place in total.places], [2, 3])
        self.assertEqual((total.available, total.promisable), (20, 25))
        check = {"lines": self.lines(1), "pool": pool}
        self.assertEqual(self.root("CheckStock", **check).placed_lines[0].warehouse, 2)
        self.assertEqual(self.root("CheckStock", near="52,13", **check).placed_lines[0].warehouse, 3)
        self.assertTrue(self.root("CheckStock", lines=self.lines(15), pool=pool, split_lines=True).available)
        self.assert_fails(DENIED, "in every warehouse", self.user("read@1"), "CheckStock", **check)

    def test_errors_name_the_field(self) -> None:
        order = {"order_id": new_id(), "lines": self.lines(1)}
        limit = {"key": "k", "maximum": 1, "until": {"seconds": int(time.time()) + 60}}
        cases: list[tuple[str, str, dict[str, object]]] = [
            ("pool 'nowhere'", "SumStock", {"skus": [self.sku], "pool": "nowhere"}),
            ("pool", "CheckStock", {"lines": self.lines(1), "pool": "nowhere"}),
            ("near requires", "CheckStock", {"lines": self.lines(1), "near": "1,1"}),
            ("near must be", "CheckStock", {"lines": self.lines(1), "sources": [1], "near": "91,0"}),
            ("warehouses must list", "PutPool", {"pool": "p", "warehouses": range(1, 258)}),
            ("purchase_limits[1]: until", "Reserve", {**order, "purchase_limits": [limit, {"key": "l", "maximum": 1}]}),
            ("more than 64 purchase_limits", "Reserve", {**order, "purchase_limits": [limit] * 65}),
            ("grants[0]: only the roles", "SetUser", {"user": "u", "grants": [{"role": "STOCK", "channel": "app"}]}),
            ("grants[0]: channel", "SetUser", {"user": "u", "grants": [{"role": "SELL", "channel": "c" * 65}]}),
        ]
        for message, method, fields in cases:
            with self.subTest(message):
                self.assert_fails(INVALID, message, self.root, method, **fields)

    def test_metadata_must_be_a_json_object(self) -> None:
        adjust = {"sku": self.sku, "change": 1, "reason": "FOUND"}
        for text in ("[]", "7", '"a"', "null", " ", "{", '{"a":}', '{"a":1,}', "{}{}", "{a:1}", f'{{"{"a" * 250}":1}}'):
            with self.subTest(text):
                command = {**adjust, "metadata": text}
                self.assert_fails(INVALID, "metadata", self.root, "AdjustStock", **command)
                for atomic in (False, True):
                    request_id = "" if atomic else new_id()
                    commands = [{"adjust_stock": {**each, "request_id": request_id}} for each in (adjust, command)]
                    fields = {"atomic": atomic, "commands": commands}
                    self.assert_fails(INVALID, "commands[1]: metadata", self.root, "Execute", **fields)
        body = json.dumps({**adjust, "requestId": new_id(), "metadata": "[]"}).encode()
        status, _, reply = ask_http(self.node.client_address, "/holdfast.v1.Ledger/AdjustStock", self.admin, body)
        self.assertEqual(status, 400)
        self.assertIn("metadata must be a JSON object", reply)
        self.assertEqual(self.root("GetStock", sku=self.sku).stock.on_hand, 10)

    def test_an_unusual_change_reaches_watch_and_metrics_with_its_metadata(self) -> None:
        metadata = '{"till": 7, "tags": ["ü", null]}'
        self.send("ChangeSettings", unusual_units=5)
        self.addCleanup(self.send, "ChangeSettings", unusual_units=0)
        self.send("AdjustStock", sku=self.sku, change=-10, reason="LOST", metadata=metadata)
        rows = {row.op: row for row in self.events(3, Op.ADJUST, Op.SOLD_OUT, Op.UNUSUAL)}
        self.assertEqual([row.metadata for row in rows.values()], [metadata] * 3)
        self.assertEqual(rows[Op.UNUSUAL].requested, -10)
        _, _, metrics = ask_http(self.node.client_address, "/metrics", self.admin)
        self.assertIn('holdfast_stock_changes_total{kind="UNUSUAL"} 1\n', metrics)

    def test_a_role_for_a_channel(self) -> None:
        app, web = self.user("sell/app"), self.user(f"sell/web@1:{self.sku}")
        order_id = new_id()
        order = {"order_id": order_id, "lines": self.lines(2)}
        self.assert_fails(DENIED, "must set `channel`", app, "Reserve", **order)
        self.assert_fails(DENIED, "sell for channel 'app'", app, "Reserve", channel="web", **order)
        self.assertEqual(web("Reserve", channel="web", **order).verdict, api.OK)
        self.assert_fails(DENIED, "that channel's orders", app, "Release", order_id=order_id)
        self.assert_fails(DENIED, "commands[0]", app, "Execute", atomic=True, commands=[{"deduct": order}])
        self.assertEqual(app("GetOrder", order_id=order_id).order.channel, "web")
        self.assertEqual(web("Deduct", order_id=order_id).verdict, api.OK)
        sale = {"order_id": new_id()}
        commands = [{"reserve": {**sale, "lines": self.lines(1), "channel": "app"}}, {"deduct": sale}]
        results = app("Execute", atomic=True, commands=commands).results
        self.assertEqual([result.verdict for result in results], [api.OK, api.OK])
        harness.wait_until(lambda: "sell for channel 'app'" in self.audit.read_text(), "the refusal is audited")


if __name__ == "__main__":
    harness.main()
