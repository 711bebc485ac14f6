#!/usr/bin/python3
"""The availability read, its role, and the replies and events that a storefront builds on."""

import json
import shlex
import time

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from command import DONE, REFUSED, UNREACHED, USAGE
from holdfast.v1 import ledger_pb2 as api
from test_access import AccessCase, ask_http, new_id
from test_scopes import User

from cluster import Stubs

INVALID, DENIED = grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.PERMISSION_DENIED
Op = api.HistoryRow


class Storefront(AccessCase):
    """Each test has a SKU of its own, with 50 units in warehouse 1. In commands, it is written {sku}."""

    size = 1

    def setUp(self):
        super().setUp()
        self.node = self.cluster.leader()
        self.root = User(self.node.stubs)
        self.sku = new_id()
        self.send("SetStock", sku=self.sku, on_hand=50)

    def send(self, method, **fields):
        result = self.root(method, **fields)
        self.assertEqual(result.verdict, api.OK, result)
        return result

    def order(self, quantity, **fields):
        return {"order_id": new_id(), "lines": [{"sku": self.sku, "quantity": quantity}], **fields}

    def available(self, user=None, **fields):
        return (user or self.root)("GetAvailability", skus=[self.sku], **fields).available[0]

    def assert_fails(self, code, message, call, *arguments, **fields):
        with self.assertRaises(grpc.RpcError) as failure:
            call(*arguments, **fields)
        self.assertEqual(failure.exception.code(), code, failure.exception)
        self.assertIn(message, failure.exception.details())

    def holdfast(self, command, status=DONE, token=None):
        words = shlex.split(command.replace("{sku}", self.sku))
        environment = {"HOLDFAST_TOKEN": token or self.admin, "HOLDFAST_ENDPOINTS": self.cluster.endpoints}
        done = harness.holdfast(*words, environment=environment)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def token(self, roles):
        name = new_id()
        self.holdfast(f"user set {name} {roles}")
        return self.add_token(name)

    def user(self, roles):
        stubs = Stubs(self.node.client_address, token=self.token(roles))
        self.addCleanup(stubs.close)
        return User(stubs)

    def test_only_the_channel_has_the_units_of_its_quota(self):
        self.send("PutQuota", sku=self.sku, channel="app", quantity=50, cap=True)
        self.send("DeductNow", **self.order(1, channel="app"))
        self.assertEqual([self.available(channel=each) for each in ("app", "web", "")], [49, 0, 0])
        self.assertEqual(self.root("GetStock", sku=self.sku).stock.available, 0)

    def test_a_channel_at_its_cap_has_nothing_and_events_name_it(self):
        self.send("PutQuota", sku=self.sku, channel="app", quantity=2, cap=True)
        order = self.order(2, channel="app")
        self.send("Reserve", **order)
        self.assertEqual([self.available(channel="app"), self.available()], [0, 48])
        self.send("Deduct", order_id=order["order_id"])
        self.send("Cancel", order_id=order["order_id"])
        ops = [Op.RESERVE, Op.DEDUCT, Op.RETURN]
        request = api.WatchRequest(from_oldest=True, skus=[self.sku], ops=ops)
        stream = self.node.stubs.ledger.Watch(request, timeout=harness.seconds(10))
        self.addCleanup(stream.cancel)
        changes = ((event.change.op, event.change.channel) for event in stream if event.HasField("change"))
        self.assertEqual([next(changes) for _ in ops], [(op, "app") for op in ops])
        self.assertIn("channel app", self.holdfast("order history " + order["order_id"]))

    def test_a_small_pool_of_a_large_chain(self):
        skus = [f"{self.sku}-{i}" for i in range(48)]
        for sku in skus:
            levels = ({"sku": sku, "warehouse": at, "on_hand": at, "request_id": new_id()} for at in range(1, 251))
            request = api.ExecuteRequest(commands=[{"set_stock": level} for level in levels])
            self.node.stubs.ledger.Execute(request, timeout=harness.seconds(30))
        self.send("PutPool", pool=self.sku, warehouses=[200, 7])
        self.assertEqual(self.root("GetAvailability", skus=skus, pool=self.sku).available, [207] * 48)
        sums = self.root("SumStock", skus=skus, pool=self.sku).sums
        self.assertEqual([[place.stock.warehouse for place in each.places] for each in sums], [[7, 200]] * 48)
        self.send("PutPool", pool=self.sku, warehouses=range(1, 257))
        for where in ({"pool": self.sku}, {"warehouses": range(1, 257)}):
            self.assertEqual(self.root("GetAvailability", skus=skus, **where).available, [sum(range(251))] * 48)
            self.assert_fails(INVALID, "at most 48 SKUs", self.root, "GetAvailability", skus=[*skus, "x"], **where)

    def test_unknown_skus_duplicates_and_invalid_requests(self):
        query = f"skus={self.sku}&skus=none&skus={self.sku}&warehouses=0&warehouses=1&warehouses=2"
        _, _, body = ask_http(self.node.client_address, f"/holdfast.v1.Ledger/GetAvailability?{query}", self.admin)
        reply = json.loads(body)
        self.assertEqual((reply["available"], reply["unknownSkus"]), ([50, 0, 50], ["none"]))
        self.assertIn(
            f"none 0 not found in the selected warehouses {self.sku} 50",
            self.holdfast("stock available none {sku} --wide", REFUSED),
        )
        self.assert_fails(INVALID, "does not exist", self.available, pool="none")
        self.assert_fails(INVALID, "cannot both be set", self.available, pool="none", warehouses=[1])
        self.assert_fails(INVALID, "at most 256", self.available, warehouses=range(257))
        self.assert_fails(INVALID, "longer than 64", self.available, channel="c" * 65)
        for skus in ([], [""], ["A"] * 1001):
            self.assert_fails(INVALID, "sku", self.root, "GetAvailability", skus=skus)

    def test_a_sold_out_sku_can_be_on_backorder(self):
        self.send("SetPolicy", sku=self.sku, backorder_limit=5)
        self.send("Reserve", **self.order(52, allow_backorder=True))
        skus = ["none", self.sku]
        self.assertEqual(self.root("GetAvailability", skus=skus).backorderable, [])
        reply = self.user("availability")("GetAvailability", skus=skus, allow_backorder=True)
        self.assertEqual((reply.available, reply.backorderable), ([0, 0], [0, 3]))
        self.assertIn(f"BACKORDERABLE {self.sku} 0 3", self.holdfast("stock available {sku} --allow-backorder --wide"))
        self.assertNotIn("backorderable", self.holdfast("stock available {sku} -o json"))

    def test_shortages_cover_all_warehouses(self):
        other = self.sku + "-other"
        self.send("SetStock", sku=self.sku, warehouse=2, on_hand=60)
        self.send("SetStock", sku=other, warehouse=1, on_hand=1)
        self.send("PutPool", pool=self.sku, warehouses=[1, 2])

        def shortages(*lines, **fields):
            lines = [dict(zip(("sku", "quantity", "warehouse"), each, strict=False)) for each in lines]
            reply = self.root("CheckStock", lines=lines, **fields)
            self.assertFalse(reply.available)
            return [(each.sku, each.requested, each.available) for each in reply.shortages]

        cart = [(other, 2), (self.sku, 100), ("none", 1), (self.sku, 11)]
        for units, fields in (
            (50, {}),
            (60, {"pool": self.sku}),
            (60, {"sources": [1, 2], "split": True}),
            (110, {"pool": self.sku, "split_lines": True}),
        ):
            self.assertEqual(shortages(*cart, **fields), [(other, 2, 1), (self.sku, 111, units), ("none", 1, 0)])
        self.assertEqual(shortages((other, 1), (self.sku, 60), pool=self.sku), [])  # they fail only together
        self.assertEqual(shortages((self.sku, 61, 2), pool=self.sku), [])
        held = self.order(50)
        self.send("Reserve", **held)
        for units, fields in ((60, {}), (110, {"replaces": held["order_id"]})):
            found = shortages((self.sku, 111), pool=self.sku, split_lines=True, **fields)
            self.assertEqual(found, [(self.sku, 111, units)])
        for command in ("stock check", "order reserve {sku}", "order sell {sku}"):
            output = self.holdfast(command + " {sku}=61 --pool {sku} --split-lines", REFUSED)
            self.assertRegex(output, r"together have too little stock.* AVAILABLE \S+ 61 60")

    def test_the_command_line_adds_up_repeated_warehouses_and_names_its_limit(self):
        self.send("SetStock", sku=self.sku, warehouse=2, on_hand=7)
        output = self.holdfast("stock available {sku} --warehouse 2 --warehouse 1,3 -o json")
        self.assertEqual(json.loads(output)["available"], [57])
        self.assertIn("1001 were given, and the maximum is 1000", self.holdfast("stock available" + " A" * 1001, USAGE))

    def test_a_replay_has_the_current_state_only_for_a_hold(self):
        order = self.order(2, request_id=new_id())
        part = {**order, "lines": self.order(1)["lines"], "request_id": new_id()}
        refused = {**order, "lines": self.order(9)["lines"], "request_id": new_id()}
        steps = (("Reserve", order), ("Deduct", part), ("Deduct", refused))
        first = [self.root(method, **fields) for method, fields in steps]
        self.send("Cancel", order_id=order["order_id"])
        again = [self.root(method, **fields) for method, fields in steps]
        self.assertEqual([each.order_state for each in again], [api.Order.RETURNED, api.Order.ACTIVE, api.Order.ACTIVE])
        self.assertTrue(all(each.replayed and each.log_index > first[-1].log_index for each in again))
        output = self.holdfast(f"order deduct {order['order_id']} {{sku}}=1 --request-id {part['request_id']}")
        self.assertIn("(order state at the first attempt: ACTIVE)", output)

    def test_the_role_is_limited_to_its_channel_and_scope(self):
        app = self.user("availability/app")
        self.assertEqual(self.available(app, channel="app"), 50)
        self.assertEqual(list(app("Identify").grants), [api.Grant(role="AVAILABILITY", channel="app")])
        for channel in ("", "web"):
            self.assert_fails(DENIED, "for channel 'app'", self.available, app, channel=channel)
        mixed = self.user("availability/app@1:{sku} availability/web@2 sell/till@3")
        self.assertEqual(self.available(mixed, channel="app"), 50)
        self.assertEqual(self.available(mixed, channel="web", warehouses=[2, 3]), 0)
        for fields in ({"channel": "web"}, {"channel": "app", "warehouses": [1, 2]}, {"channel": "app", "pool": "p"}):
            self.assert_fails(DENIED, "role availability", self.available, mixed, **fields)
        self.assert_fails(DENIED, "role availability", mixed, "GetAvailability", skus=["other"], channel="app")
        self.assert_fails(DENIED, "role read", mixed, "GetStock", sku=self.sku)
        self.assert_fails(DENIED, "", mixed, "Reserve", **self.order(1, channel="app"))
        self.assertEqual(self.user("availability/app sell/till")("Release", order_id=new_id()).verdict, api.OK)

    def test_the_role_opens_nothing_else(self):
        token = self.token("availability")
        self.assertEqual(json.loads(self.holdfast("stock available {sku} -o json", token=token))["available"], [50])
        for path in ("/holdfast.v1.Cluster/Status", "/holdfast.v1.Ledger/ListPools", "/metrics", "/openapi.json"):
            self.assertEqual(ask_http(self.node.client_address, path, token)[0], 403, path)

    def test_the_roles_channel_does_not_affect_orders(self):
        """Every user has such a grant once `anonymous` has it."""
        for roles in ("sell@1 availability/web", "sell@1 sell/till availability/web"):
            stubs = Stubs(self.node.client_address, token=self.token(roles))
            self.addCleanup(stubs.close)
            order = self.order(1)
            commands = [{"reserve": {**order, "channel": each, "request_id": new_id()}} for each in ("", "web")]
            reply = stubs.ledger.Execute(api.ExecuteRequest(commands=commands), timeout=harness.seconds(10))
            self.assertEqual([result.verdict for result in reply.results], [api.OK, api.ORDER_CONFLICT])

    def test_a_denial_mentions_channels_only_if_the_needed_role_has_one(self):
        for roles, method, fields, hint in (
            ("sell@2 availability/web", "Reserve", self.order(1), "A role for a channel"),
            ("sell/till@2", "GetAvailability", {"skus": [self.sku]}, "your role's channel"),
        ):
            with self.assertRaises(grpc.RpcError) as failure:
                self.user(roles)(method, **fields)
            self.assertEqual(failure.exception.code(), DENIED)
            self.assertNotIn(hint, failure.exception.details())
        self.assert_fails(DENIED, "your role's channel", self.available, self.user("availability/web"))

    def test_a_failed_read_is_not_blamed_on_the_role(self):
        command = "stock available {sku} --min-index 999999999 --timeout 500ms"
        output = self.holdfast(command, UNREACHED, self.token("availability"))
        self.assertNotIn("role read", output)
        self.assertNotIn("cannot reach any node", output)

    def test_rate_limits_count_lookups(self):
        user = self.user("availability --limits 'GetAvailability 1/s burst=10'")
        for skus in (1, 1, 1, 48):
            user("GetAvailability", skus=[self.sku] * skus, warehouses=range(1, 257))
        self.assert_fails(grpc.StatusCode.RESOURCE_EXHAUSTED, "limit reached", self.available, user)

    def test_an_ended_limit_warns_if_it_covers_a_line(self):
        ended = {"maximum": 1, "until": {"seconds": int(time.time()) - 3600}}
        limits = [{"key": "other", "sku": "other", **ended}, {"key": "ann", "sku": self.sku, **ended}]
        self.assertEqual(self.send("Reserve", **self.order(2, purchase_limits=limits[:1])).ended_limits, [])
        order = self.order(2, purchase_limits=limits)
        for _ in range(2):
            self.assertEqual(self.send("Reserve", **order).ended_limits, ["ann"])
        check = self.root("CheckStock", lines=order["lines"], purchase_limits=limits)
        self.assertEqual((check.available, check.ended_limits), (True, ["ann"]))
        _, _, metrics = ask_http(self.node.client_address, "/metrics", self.admin)
        self.assertIn("holdfast_ended_purchase_limits_total 1\n", metrics)
        for command in ("order sell {sku}", "stock check"):
            self.assertIn(
                "--limit-until is in the past",
                self.holdfast(command + " {sku}=2 --limit ann=1 --limit-until 2020-01-01"),
            )

    def test_checks_and_refusals_name_what_the_customer_can_get(self):
        self.send("PutQuota", sku=self.sku, channel="app", quantity=3, cap=True)
        limit = {"key": self.sku, "maximum": 2, "until": {"seconds": int(time.time()) + 3600}}
        terms = {"channel": "app", "purchase_limits": [limit]}
        self.send("DeductNow", **self.order(2, **terms))
        lines = self.order(2)["lines"]
        for reply in (self.root("Reserve", **self.order(2, **terms)), self.root("CheckStock", lines=lines, **terms)):
            self.assertEqual([(line.reason, line.available) for line in reply.failed_lines], [(api.LIMIT_EXCEEDED, 0)])
        self.assert_fails(
            INVALID, "until", self.root, "CheckStock", lines=lines, purchase_limits=[{"key": "k", "maximum": 1}]
        )
        self.assert_fails(INVALID, "purchase", self.root, "CheckStock", lines=lines, purchase_limits=[limit] * 65)

    def test_units_in_a_quota_are_not_a_stock_out(self):
        self.holdfast("quota put {sku} app --quantity 50")
        self.holdfast("order sell {sku}-1 {sku}=1 --channel app")
        self.holdfast("stock policy {sku} --safety-stock 1")
        self.holdfast("item put {sku} --name Sneaker")  # moves ledger time on
        report = {"kind": "REPORT_KIND_RATES", "sku_prefix": self.sku}
        for by_occurred in (False, True):
            self.assertEqual(self.root("GetReport", **report, by_occurred=by_occurred).totals.stock_out_rate, 0)
        self.holdfast("order sell {sku}-2 {sku}=48 --channel app")
        self.holdfast("item put {sku} --name Shoe")
        self.assertGreater(self.root("GetReport", **report).totals.stock_out_rate, 0)

    def test_the_command_line_explains_common_mistakes(self):
        for command in ("order reserve", "order sell", "transfer ship --to 2"):
            self.assertIn("id must come first", self.holdfast(command + " MUG=2 {sku}=1", USAGE))
        self.assertEqual(self.available(), 50)
        self.holdfast("order reserve -- MUG=2 {sku}=1")
        self.holdfast("order deduct MUG=2")
        self.assertIn("--warehouse W", self.holdfast("stock transfer {sku}=1 --from 1 --to 2", USAGE))
        self.assertIn("protects nothing", self.holdfast("quota put {sku} app --quantity 5 --from 2h"))
        self.assertNotIn("protects nothing", self.holdfast("quota put {sku} app --quantity 5"))


if __name__ == "__main__":
    harness.main()
