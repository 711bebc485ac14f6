#!/usr/bin/python3
"""The page tokens of a scoped user show no key outside its scope, and work on every node."""

import harness  # isort: skip (it finds grpcio and the stubs)
import grpc
import released
from harness import wait_until
from holdfast.v1.ledger_pb2 import Grant
from test_access import AccessCase
from test_stores import call, pages, rows_of

from cluster import Stubs, ledger_pb2

OWN = ["own-1", "own-2", "own-3"]
# Each node answers from its own state.
LOCAL = {"consistency": "STALE"}


class TokensCase(AccessCase):
    hidden_orders = 0

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.set_user("store", Grant(role=Grant.STOCK, warehouse=2))
        cls.token = cls.add_token("store")
        stubs = cls.cluster.leader().stubs
        for warehouse in (1, 2):
            call(stubs, "SetStock", sku="tea", warehouse=warehouse, onHand=10**6, requestId=f"set-{warehouse}")
        orders = [(f"hidden-{number:05}", 1) for number in range(cls.hidden_orders)] + [(order, 2) for order in OWN]
        commands = [
            {"reserve": {"orderId": order, "lines": [{"sku": "tea", "warehouse": warehouse, "quantity": 1}]}}
            for order, warehouse in orders
        ]
        for start in range(0, len(commands), 500):
            results = call(stubs, "Execute", commands=commands[start : start + 500]).results
            assert {result.verdict for result in results} == {ledger_pb2.OK}, results
        for node in cls.cluster.nodes:
            cls.cluster.wait_caught_up(node, 60)

    def as_store(self, node):
        stubs = Stubs(node.client_address, token=self.token)
        self.addCleanup(stubs.close)
        return stubs

    def orders_from(self, node, token):
        return [row.order_id for row in rows_of(pages(self.as_store(node), "ListOrders", pageToken=token, **LOCAL))]

    def wait_for_peers(self):
        """Nodes exchange their keys when they connect."""

        def is_connected(node):
            peers = {}
            for entry in node.log_events():
                if entry["event"] == "started":
                    peers = {}
                elif entry["event"] in ("peer-connected", "peer-disconnected"):
                    peers[entry["peer"]] = entry["event"] == "peer-connected"
            return sum(peers.values()) == len(self.cluster.nodes) - 1

        wait_until(lambda: all(map(is_connected, self.cluster.nodes)), self.cluster.describe, 30)

    def restart(self, node, program):
        if node.running:
            self.assertEqual(node.terminate(), 0)
        node.program = program
        node.start()
        self.cluster.wait_ready(60)
        self.cluster.wait_caught_up(node, 60)
        self.wait_for_peers()


class HiddenOrders(TokensCase):
    hidden_orders = 12_000

    def first_token(self, node):
        self.wait_for_peers()
        page = call(self.as_store(node), "ListOrders", **LOCAL)
        self.assertEqual((len(page.orders), bool(page.next_page_token)), (0, True), "it ends among the hidden orders")
        return page.next_page_token

    def test_a_token_shows_no_order_and_works_on_every_node(self):
        for issuer in self.cluster.nodes:
            token = self.first_token(issuer)
            self.assertNotIn(b"hidden".hex(), token)
            self.assertNotEqual(token, self.first_token(issuer), "equal tokens would reveal equal keys")
            for node in self.cluster.nodes:
                self.assertEqual(self.orders_from(node, token), OWN)

    def test_a_token_outlives_the_process_that_issued_it(self):
        issuer, *others = self.cluster.nodes
        token = self.first_token(issuer)
        issuer.kill()
        for node in others:
            self.assertEqual(self.orders_from(node, token), OWN)
        self.restart(issuer, issuer.program)
        self.assertEqual(self.orders_from(issuer, token), OWN)

    def test_a_node_that_restarts_while_the_issuer_is_down_accepts_its_token(self):
        issuer, restarted, _ = self.cluster.nodes
        token = self.first_token(issuer)
        issuer.kill()
        self.addCleanup(self.restart, issuer, issuer.program)
        restarted.kill()
        restarted.start()
        self.cluster.wait_ready(60)
        self.cluster.wait_caught_up(restarted, 60)
        self.assertEqual(self.orders_from(restarted, token), OWN)

    def test_a_scoped_user_cannot_choose_where_a_page_starts(self):
        node = self.cluster.leader()
        plain = call(node.stubs, "ListOrders", pageSize=1).next_page_token
        with self.assertRaises(grpc.RpcError) as refused:
            self.orders_from(node, plain)
        self.assertEqual(refused.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)
        self.assertIn("not issued to a user with a scope", refused.exception.details())

    def test_a_report_refuses_the_token_of_a_list(self):
        node = self.cluster.leader()
        with self.assertRaises(grpc.RpcError) as refused:
            call(
                self.as_store(node),
                "GetReport",
                kind="REPORT_KIND_STOCK",
                warehouse=2,
                pageToken=self.first_token(node),
            )
        self.assertEqual(refused.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)
        self.assertIn("page_token is invalid", refused.exception.details())

    def test_a_changed_token_is_refused(self):
        node = self.cluster.nodes[0]
        token = self.first_token(node)
        flipped = token[:40] + ("0" if token[40] != "0" else "1") + token[41:]
        for changed in (flipped, token[:-2], token[:-1], "s", "s00", token + "g0", "s" + "00" * 5000):
            with self.subTest(changed[:50]), self.assertRaises(grpc.RpcError) as refused:
                self.orders_from(node, changed)
            self.assertEqual(refused.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)

    def test_a_user_without_a_scope_keeps_plain_tokens(self):
        token = call(self.cluster.leader().stubs, "ListOrders", pageSize=1).next_page_token
        self.assertIn(b"hidden-00000", bytes.fromhex(token))


class RollingUpgrade(TokensCase):
    @classmethod
    def prepare(cls, node):
        node.program = released.holdfastd()

    def test_sealed_tokens_work_on_every_node(self):
        earlier, nodes = released.holdfastd(), self.cluster.nodes
        previous = call(self.as_store(nodes[0]), "ListOrders", pageSize=1, **LOCAL).next_page_token
        for changed, program in [*((node, harness.HOLDFASTD) for node in nodes), (nodes[0], earlier)]:
            self.restart(changed, program)
            for node in nodes:
                self.assertEqual(self.orders_from(node, previous), OWN[1:], "a list continues across the restart")
            for issuer in nodes:
                token = previous = call(self.as_store(issuer), "ListOrders", pageSize=1, **LOCAL).next_page_token
                self.assertNotIn(b"own-1".hex(), token)
                for node in nodes:
                    self.assertEqual(self.orders_from(node, token), OWN[1:])


if __name__ == "__main__":
    harness.main()
