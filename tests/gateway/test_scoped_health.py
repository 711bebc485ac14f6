#!/usr/bin/python3
"""The health check of a gateway whose user has a scope follows the cluster and the token, as any other does."""

import hashlib

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
from holdfast.v1 import ledger_pb2
from test_access import AccessCase, ask_http

Grant = ledger_pb2.Grant


class HealthCase(AccessCase):
    def open(self, user, *options, **scope):
        self.set_user(user, Grant(role=Grant.SELL, **scope), Grant(role=Grant.STOCK, **scope))
        self.token, path = self.add_token(user), harness.WORK.new("token") / "token"
        path.write_text(self.token)
        gateway = gateways.Gateway(self.cluster.endpoints, "--token-file", path, *options)
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()
        return gateway

    def expect(self, gateway, status, path="/health"):
        harness.wait_until(lambda: ask_http(gateway.address, path, None)[0] == status, f"{path}: no {status}", 60, 0.1)


class Tokens(HealthCase):
    size = 1

    def test_it_is_healthy_until_its_token_is_revoked(self):
        def denials():
            return [line for line in gateway.log_events("cluster") if "--token-file" in line["message"]]

        for user, scope in {"site": {"warehouse": 2}, "brand": {"sku_prefix": "TEA"}, "all": {}}.items():
            gateway = self.open(user, **scope)
            self.expect(gateway, 200)
            self.expect(gateway, 200, "/health?service=commands")
            self.assertEqual(denials(), [])
            token_hash = hashlib.sha256(self.token.encode()).hexdigest()
            request = ledger_pb2.RemoveTokenRequest(user=user, token_hash=token_hash, request_id=user)
            self.assertEqual(self.cluster.leader().stubs.ledger.RemoveToken(request).verdict, ledger_pb2.OK)
            harness.wait_until(denials, "the log does not name the token", 60)
            self.expect(gateway, 503)


class Quorum(HealthCase):
    def test_without_a_quorum_only_stale_reads_keep_it_healthy(self):
        strict = self.open("strict", "--fail-fast-after", "5s", warehouse=2)
        lenient = self.open("lenient", "--read-fallback-age", "5m", warehouse=2)
        self.cluster.wait_caught_up(self.cluster.nodes[2])  # without a leader, it accepts only applied tokens
        for node in self.cluster.nodes[:2]:
            node.kill()
        harness.wait_until(lambda: strict.log_events("fail_fast"), "it does not refuse calls", 60)
        self.expect(strict, 503)
        self.expect(lenient, 503, "/health?service=commands")
        self.expect(lenient, 200)


if __name__ == "__main__":
    harness.main()
