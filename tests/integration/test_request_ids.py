#!/usr/bin/python3
"""Request ids of different users, at the nodes."""

import secrets

import harness  # isort: skip  (first: it finds grpcio and the stubs)
from harness import WORK, holdfast, seconds
from holdfast.v1 import ledger_pb2

from cluster import Stubs, adjust_stock, execute, get_stock, reserve, set_stock, verdict_name


class RequestIds(harness.TestCase):
    def start(self, *flags):
        admin = secrets.token_urlsafe(32)
        token_file = WORK.new("admin") / "token"
        token_file.touch(0o600)
        token_file.write_text(admin)
        self.cluster = self.new_cluster(3, election_timeout_ms=1000, flags=("--admin-token", token_file, *flags))
        for node in self.cluster.nodes:
            node.token = admin
        self.cluster.start()
        self.cluster.leader().stubs.ledger.SetStock(set_stock("tea", 10), timeout=seconds(10))
        self.tokens = {}
        for user in ("north", "south"):
            for words in (("set", user, "stock", "sell"), ("token", "add", user)):
                result = holdfast(
                    "user", *words, endpoints=self.cluster.endpoints, environment={"HOLDFAST_TOKEN": admin}
                )
                self.assertEqual(result.returncode, 0, result)
            self.tokens[user] = result.stdout.strip()

    def send(self, user, method, request):
        """Sends through a follower, and returns the verdict and whether it was replayed."""
        stubs = Stubs(self.cluster.followers()[0].client_address, token=self.tokens[user])
        self.addCleanup(stubs.close)
        reply = getattr(stubs.ledger, method)(request, timeout=seconds(10))
        result = reply.results[0] if method == "Execute" else reply
        return verdict_name(result.verdict), result.replayed

    def deliver(self, user, units, **fields):
        return self.send(user, "AdjustStock", adjust_stock("tea", units, "delivery-1001", **fields))

    def on_hand(self):
        return self.cluster.leader().stubs.ledger.GetStock(get_stock("tea"), timeout=seconds(10)).stock.on_hand

    def test_two_users_share_an_id(self):
        self.start("--access", "on")
        self.assertEqual(self.deliver("north", 1), ("OK", False))
        self.assertEqual(self.deliver("south", 1), ("OK", True))
        self.assertEqual(self.deliver("south", 2), ("OK", False))
        for node in self.cluster.nodes:
            self.assertEqual(node.terminate(), 0)
            node.start()
            self.cluster.wait_settled()
        for user in self.tokens:
            self.assertEqual(self.deliver(user, 1), ("OK", True))
            self.assertEqual(self.deliver(user, 2), ("OK", True))
            self.assertEqual(self.deliver(user, 4), ("IDEMPOTENCY_MISMATCH", False))
        self.assertEqual(self.on_hand(), 13)

        for user, units in (("north", 1), ("south", 2)):
            batch = execute(adjust_stock("tea", units, ""))
            batch.atomic, batch.request_id = True, "batch-1"
            self.assertEqual(self.send(user, "Execute", batch), ("OK", False))
            order = reserve("order", ("tea", units), request_id="hold-1", mode=ledger_pb2.ReserveRequest.SET_LINES)
            self.assertEqual(self.send(user, "Reserve", order), ("OK", False))
        self.assertEqual(self.on_hand(), 16)
        self.cluster.check_sound()

    def test_without_access_control_the_actor_is_only_a_claim(self):
        self.start("--access", "off")
        self.assertEqual(self.deliver("north", 1, actor="north"), ("OK", False))
        self.assertEqual(self.deliver("south", 2, actor="south"), ("IDEMPOTENCY_MISMATCH", False))


if __name__ == "__main__":
    harness.main()
