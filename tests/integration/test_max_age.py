#!/usr/bin/python3
"""Reads with max_age: which nodes answer them, what they report, and how HTTP caches may keep them."""

import http.client
import json
import secrets
import time
import urllib.parse

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from harness import WORK, seconds, wait_until
from holdfast.v1 import ledger_pb2 as pb

from cluster import set_stock

HOUR = {"seconds": 3600}
MILLISECOND = {"nanos": 1_000_000}


def call(node, method, **fields):
    return getattr(node.stubs.ledger, method)(getattr(pb, f"{method}Request")(**fields), timeout=seconds(30))


def unless_unavailable(read):
    try:
        return read()
    except grpc.RpcError as error:
        if error.code() != grpc.StatusCode.UNAVAILABLE:
            raise
        return None


def fetch(node, method, headers=None, body=None, **query):
    connection = http.client.HTTPConnection(node.client_address, timeout=seconds(30))
    path = f"/holdfast.v1.Ledger/{method}" + (f"?{urllib.parse.urlencode(query)}" if query else "")
    connection.request("POST" if body else "GET", path, body, headers or {})
    response = connection.getresponse()
    reply = json.loads(response.read())
    connection.close()
    return response.status, response.headers, reply


class Case(harness.TestCase):
    def assert_refused(self, code, node, method, **fields):
        with self.assertRaises(grpc.RpcError) as refused:
            call(node, method, **fields)
        self.assertEqual(refused.exception.code().name, code, refused.exception)
        self.assertIn("max_age", refused.exception.details())

    def assert_cacheable(self, scope, node, method, headers=None, **query):
        """The lifetime is max_age, less the reply's age and at most the duration of the call."""
        begun = time.monotonic()
        status, head, reply = fetch(node, method, headers, maxAge="3600s", **query)
        self.assertEqual(status, 200, reply)
        ((found, max_age, revalidation),) = (each.split(", ") for each in head.get_all("cache-control"))
        lifetime = max_age.removeprefix("max-age=")
        self.assertEqual(revalidation, "must-revalidate")
        left = 3600 - float(reply["age"][:-1])
        self.assertEqual((found, head["vary"]), (scope, "authorization, cookie"))
        self.assertTrue(left - (time.monotonic() - begun) - 1.01 <= int(lifetime) <= left, (lifetime, left))

    def open_with_tea(self):
        cluster = self.open_cluster(3)
        cluster.wait_ready()
        index = cluster.leader().stubs.ledger.SetStock(set_stock("TEA", 5)).log_index
        for node in cluster.nodes:
            self.wait_for_read(node, consistency="STALE", min_log_index=index)
        return cluster

    def wait_for_read(self, node, **fields):
        return wait_until(lambda: unless_unavailable(lambda: call(node, "GetStock", sku="TEA", **fields)), "a read", 60)


class OneNode(Case):
    @classmethod
    def setUpClass(cls):
        (cls.node,) = cls.open_class_cluster(1).nodes
        for sku in ("MUG", "TEA"):
            cls.node.stubs.ledger.SetStock(set_stock(sku, 5))

    def test_every_read_takes_max_age(self):
        examples = {
            "sku": "TEA",
            "skus": ["TEA"],
            "terms": ["tea"],
            "keys": [{"sku": "TEA"}],
            "lines": [{"sku": "TEA", "quantity": 1}],
            "at": {"seconds": int(time.time())},
            "kind": "REPORT_KIND_STOCK",
            "count_id": "count",
            "transfer_id": "transfer",
        }
        special = {"GetOrder": {"order_id": "order"}, "GetWarehouse": {"warehouse": 1}, "TraceLot": {"lot": "L1"}}
        for method in pb.DESCRIPTOR.services_by_name["Ledger"].methods:
            names = method.input_type.fields_by_name
            if "consistency" not in names:
                continue
            fields = {name: value for name, value in examples.items() if name in names} | special.get(method.name, {})
            if "sku" in fields:
                fields.pop("keys", None)  # they exclude each other
            with self.subTest(method.name):
                self.assertFalse(call(self.node, method.name, **fields).HasField("age"))
                self.assertTrue(call(self.node, method.name, **fields, max_age=HOUR).HasField("age"))
                for age in ({}, {"nanos": 999_999}, {"seconds": -1}, {"seconds": 86401}):
                    self.assert_refused("INVALID_ARGUMENT", self.node, method.name, **fields, max_age=age)

    def test_a_report_has_pages(self):
        report = {"kind": "REPORT_KIND_STOCK", "max_age": HOUR}
        first = call(self.node, "GetReport", **report, max_rows=1)
        second = call(self.node, "GetReport", **report, max_rows=1, page_token=first.next_page_token)
        whole = call(self.node, "GetReport", **report, max_rows=5000)
        for rows in ([*first.rows, *second.rows], whole.rows):
            self.assertCountEqual([row.sku for row in rows], ["MUG", "TEA"])

    def test_only_a_get_with_time_left_is_cacheable(self):
        self.assert_cacheable("public", self.node, "GetStock", sku="TEA")
        self.assert_cacheable("public", self.node, "SumHistory", sku="TEA")
        post = {"headers": {"content-type": "application/json"}, "body": '{"sku": "TEA", "maxAge": "60s"}'}
        for expected, method, options in (
            (200, "GetStock", {"sku": "TEA"}),
            (200, "GetStock", {"sku": "TEA", "consistency": "STALE"}),
            (200, "GetStock", {"sku": "TEA", "maxAge": "0.999s"}),
            (200, "GetStock", post),
            (400, "ListStock", {"pageToken": "00", "maxAge": "60s"}),
        ):
            status, head, _ = fetch(self.node, method, **options)
            self.assertEqual((status, head.get_all("cache-control")), (expected, ["no-store"]), options)

    def test_command_line(self):
        def run(*words):
            return harness.holdfast(*words, endpoints=self.node.client_address)

        self.assertIn("age", json.loads(run("stock", "get", "TEA", "--max-age", "2s", "-o", "json").stdout))
        for command in ("stock get TEA", "stock list", "report turnover"):
            done = run(*command.split(), "--max-age", "2s")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertRegex(done.stderr, r"at most \d\.\d+ s old")
        for age in ("0s", "25h", "soon"):
            self.assertEqual(run("stock", "get", "TEA", "--max-age", age).returncode, 2)


class Credentials(Case):
    def test_a_shared_cache_keeps_only_anonymous_replies(self):
        token = secrets.token_urlsafe(32)
        file = WORK.new("admin") / "token"
        file.touch(0o600)
        file.write_text(token)
        cluster = self.new_cluster(1, flags=("--access", "on", "--admin-token", file))
        (node,) = cluster.nodes
        node.token = token
        cluster.start()
        status, head, _ = fetch(node, "ListStock", maxAge="60s")
        self.assertEqual((status, head["cache-control"]), (401, "no-store"))
        call(node, "SetUser", user="anonymous", grants=[{"role": "READ"}], request_id="anonymous")
        self.assert_cacheable("public", node, "ListStock")
        self.assert_cacheable("private", node, "ListStock", {"authorization": f"Bearer {token}"})
        self.assert_cacheable("private", node, "ListStock", {"cookie": f"holdfast-token={token}"})


class ThreeNodes(Case):
    def test_a_follower_catches_up_or_refuses(self):
        cluster = self.open_with_tea()
        leader = cluster.leader()
        node, other = cluster.followers()
        for on_hand in range(6, 26):
            leader.stubs.ledger.SetStock(set_stock("TEA", on_hand))
            time.sleep(0.002)  # the write is now older than max_age
            reply = self.wait_for_read(node, max_age=MILLISECOND, consistency="STALE")
            self.assertEqual((reply.stock.on_hand, reply.HasField("age")), (on_hand, True))
            self.assertLessEqual(reply.age.ToMilliseconds(), 1)

        leader.kill()
        other.kill()
        wait_until(lambda: call(node, "GetStock", sku="TEA", max_age=HOUR).age.seconds >= 2, "an old state", 60)
        self.assert_cacheable("public", node, "GetStock", sku="TEA")
        second = {"max_age": {"seconds": 1}}
        for consistency in ("LINEARIZABLE", "STALE"):
            self.assert_refused("UNAVAILABLE", node, "GetStock", sku="TEA", consistency=consistency, **second)
        self.assert_refused("UNAVAILABLE", node, "GetReport", kind="REPORT_KIND_STOCK", **second)
        dashboard = call(node, "GetReport", kind="REPORT_KIND_STOCK", consistency="STALE", **second)
        self.assertGreaterEqual(dashboard.age.seconds, 2)

        command = ("stock", "get", "TEA", "--max-age")
        self.assertEqual(harness.holdfast(*command, "1h", endpoints=cluster.endpoints).returncode, 0)
        refused = harness.holdfast(*command, "1s", "--timeout", "1s", endpoints=cluster.endpoints)
        self.assertEqual((refused.returncode, refused.stdout), (3, ""), refused.stderr)

    def test_a_deposed_leader_refuses(self):
        cluster = self.open_with_tea()
        deposed = cluster.leader()
        others = cluster.followers()
        deposed.pause()
        cluster.wait_ready(60)
        cluster.leader().stubs.ledger.SetStock(set_stock("TEA", 6))
        for node in others:
            node.kill()
        time.sleep(0.1)  # the write is now older than max_age
        request = pb.GetStockRequest(sku="TEA", max_age={"nanos": 100_000_000})
        waiting = [deposed.stubs.ledger.GetStock.future(request, timeout=seconds(30)) for _ in range(10)]
        deposed.resume()
        self.assertEqual({each.code() for each in waiting}, {grpc.StatusCode.UNAVAILABLE})
        self.assertGreaterEqual(call(deposed, "GetStock", sku="TEA", max_age=HOUR).age.ToMilliseconds(), 100)


if __name__ == "__main__":
    harness.main()
