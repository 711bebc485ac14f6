#!/usr/bin/python3
"""The expiry check on the real clock, with a backlog, during a failover, and with a limited token."""

import threading

import gateways  # noqa: F401  first: it finds grpcio and the stubs
import harness
from expiry_checks import Checks, outcomes
from harness import wait_until
from holdfast.v1 import ledger_pb2
from holdfast.v1.ledger_pb2 import Grant
from test_access import AccessCase, ask_http

import cluster


class RealClock(Checks, harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(1)

    def test_a_hold_expires_after_its_last_extension(self):
        times = ("--expiry-check-ahead", "10s", "--expiry-check-extend-by", "20s", "--expiry-check-extensions", 1)
        gateway = self.open_checker(f"http://{cluster.new_address()}/", ahead=0, times=times)
        self.hold("1", ttl=16)
        wait_until(lambda: self.state("1") == "EXPIRED", "the hold does not expire", 60, pause=0.2)
        order = self.get("1")
        self.assertGreaterEqual(order.closed_at.seconds - order.created_at.seconds, 8 + 20)
        self.assertEqual(outcomes(gateway), {"auto_extended": 1, "given_up": 1})

    def test_a_hold_that_expired_without_an_answer_is_checked_late(self):
        service = self.open_service(lambda request: request.act("deduct" if "expired" in request.question else ""))
        gateway = self.open_checker(service.url, "--expiry-check-extensions", 0, ahead=0, times=())
        self.hold("1", ttl=12)
        wait_until(lambda: self.state("1") in ("CONFIRMED", "DEDUCTED"), f"not sold; see {gateway.log_path}", 60, 0.2)

    def test_no_hold_of_a_backlog_expires_while_the_service_hangs(self):
        ended = threading.Event()
        self.addCleanup(ended.set)
        service = self.open_service(lambda _: ended.wait())
        gateway = self.open_checker(service.url, "--expiry-check-timeout", "5s", ahead=0, times=())
        self.hold(*map(str, range(2500)), ttl=60)
        wait_until(lambda: sum(outcomes(gateway).values()) >= 2500, "the backlog remains", 90, pause=0.2)
        self.assertEqual(outcomes(gateway), {"auto_extended": 2500})


class Failover(Checks, harness.TestCase):
    def test_the_leader_dies_between_question_and_answer(self):
        self.cluster = self.open_cluster(3)
        killed = threading.Event()
        self.addCleanup(killed.set)

        def answer_after_the_kill(request):
            killed.wait()
            request.act("deduct")

        service = self.open_service(answer_after_the_kill)
        self.hold(*map(str, range(200)))
        for _ in range(2):
            self.open_checker(service.url)
        wait_until(lambda: len(service.requests) == 32, "the gateways do not ask")
        self.cluster.leader().kill()
        killed.set()

        def stock():
            return self.cluster.leader().stubs.ledger.GetStock(cluster.get_stock(self.prefix)).stock

        self.cluster.wait_settled()
        wait_until(lambda: stock().reserved == 0, "holds remain", 30)
        self.assertEqual(stock().on_hand, 100_000 - 2 * 200)


class Tokens(Checks, AccessCase):
    size = 1

    def token_options(self, *grants):
        self.set_user(self.prefix, *grants)
        path = harness.WORK.new("token") / "token"
        path.write_text(self.add_token(self.prefix))
        return "--token-file", path

    def test_only_orders_in_scope_are_checked(self):
        self.call("PutWarehouse", ledger_pb2.PutWarehouseRequest(warehouse=2, name="two", request_id="two"))
        self.hold("outside")
        self.hold("inside", "silent", warehouse=2)
        lines = [(self.prefix, 1, 1), (self.prefix, 1, 2)]
        self.call("Reserve", cluster.reserve(self.prefix + "both", *lines, ttl={"seconds": 600}))
        service = self.open_service(lambda request: request.act("confirm" if self.name_in(request) == "inside" else ""))
        gateway = self.open_checker(service.url, *self.token_options(Grant(role=Grant.SELL, warehouse=2)))
        self.expect(gateway, confirmed=1, auto_extended=3, given_up=1)
        self.assertEqual(set(service.asked()), {self.prefix + "inside", self.prefix + "silent"})

    def test_a_token_that_may_only_read(self):
        self.hold("1")
        service = self.open_service(lambda request: request.act("release"))
        gateway = self.open_checker(service.url, *self.token_options(Grant(role=Grant.READ)))
        self.expect(gateway, given_up=1)
        self.assertIn("DENIED", self.reasons(gateway)["1"])

    def test_a_gateway_without_a_token_reports_that_it_cannot_scan(self):
        gateway = self.open_checker(self.open_service(lambda request: request.act("release")).url)
        wait_until(lambda: gateway.log_events("expiry_scan"), "no warning")
        self.assertIn("holdfast_gateway_expiry_scan_failing 1\n", ask_http(gateway.address, "/metrics", None)[2])


if __name__ == "__main__":
    harness.main()
