#!/usr/bin/python3
"""Before a hold expires, the gateway asks the order service and does what the answer says."""

import ssl
import subprocess
import threading
import time

import gateways  # first: it finds grpcio and the stubs
import harness
from certificates import Certificates
from expiry_checks import LATE_S, Checks, Relay, outcomes
from harness import wait_until
from holdfast.v1 import ledger_pb2

import cluster

NO_EXTENSIONS = ("--expiry-check-extensions", 0)


class ExpiryCheck(Checks, harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)

    def test_each_action(self):
        self.hold("confirm", "deduct", "release", "expire", "extend", "paid")
        self.hold("later", ttl=3600)
        self.hold("release", prefix="cart-")
        self.call("Confirm", ledger_pb2.ConfirmRequest(order_id=self.prefix + "paid"))
        before = self.get("expire")
        service = self.open_service(lambda request: request.act(self.name_in(request), ttl_seconds=7200))
        gateway = self.open_checker(service.url)
        self.expect(gateway, confirmed=1, deducted=1, released=1, left_to_expire=1, extended=1)
        states = [self.state(name) for name in ("confirm", "deduct", "release")]
        self.assertEqual(states, ["CONFIRMED", "DEDUCTED", "RELEASED"])
        self.assertGreater(self.get("extend").expires_at.seconds, time.time() + 7000)
        self.assertEqual(self.get("expire"), before)
        self.assertEqual(self.get("release", prefix="cart-").state, ledger_pb2.Order.ACTIVE)

        self.hold("2", prefix=self.prefix + "next-scan-")
        service.answer = lambda request: request.act("release")
        self.expect(gateway, confirmed=1, deducted=1, released=2, left_to_expire=1, extended=1)
        self.assertEqual(len(service.requests), 6, service.asked())

    def test_ids_arrive_unchanged(self):
        names = ['","action":"x', "../..?a=b&c#d", "100%25 \\ 茶"]
        self.hold(*names)
        service = self.open_service(lambda request: request.act("release", order_id=request.question["order_id"]))
        self.expect(self.open_checker(service.url), released=3)
        self.assertCountEqual(service.asked(), [self.prefix + name for name in names])
        for path, _, question in service.requests:
            self.assertEqual(path, "/holds")
            self.assertEqual(question["lines"], [{"sku": self.prefix, "warehouse": 1, "quantity": 2}])

    def test_an_invalid_answer_is_no_answer(self):
        elsewhere = self.open_service(lambda request: request.act("release"))
        release = b'{"action": "release"}'

        def cut_off(request):
            request.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n" + release)
            request.close_connection = True

        cases = {
            "status": (lambda request: request.reply(404, release), "status 404"),
            "redirect": (lambda request: request.reply(307, release, Location=elsewhere.url), "status 307"),
            "huge": (lambda request: request.reply(200, release + b" " * 70_000), "exceeds 65536 bytes"),
            "html": (lambda request: request.reply(200, b"<html>"), "JSON"),
            "other": (lambda request: request.act("release", order_id="x"), "order_id"),
            "cut": (cut_off, "no answer"),
        }
        self.hold(*cases)
        service = self.open_service(lambda request: cases[self.name_in(request)][0](request))
        proxy = {"http_proxy": elsewhere.url, "no_proxy": "", "NO_PROXY": ""}
        gateway = self.open_checker(service.url, "--expiry-check-extensions", 1, environment=proxy)
        self.expect(gateway, auto_extended=len(cases), given_up=len(cases))
        for name, (_, reason) in cases.items():
            self.assertEqual(self.state(name), "ACTIVE")
            self.assertIn(reason, self.reasons(gateway)[name])
        self.assertEqual(elsewhere.requests, [])

    def test_an_answer_that_trickles_times_out(self):
        def trickle(request):
            request.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 60000\r\n\r\n")
            while True:
                request.wfile.write(b" ")
                time.sleep(0.02)

        self.hold("1")
        gateway = self.open_checker(self.open_service(trickle).url, "--expiry-check-timeout", "200ms", *NO_EXTENSIONS)
        self.expect(gateway, given_up=1)
        self.assertRegex(self.reasons(gateway)["1"], "(?i)timed out|timeout")

    def test_the_limit_survives_a_restart(self):
        self.hold("1")
        service = self.open_service(lambda request: request.reply(503, b""))
        first = self.open_checker(service.url, "--expiry-check-extensions", 2)
        self.expect(first, auto_extended=2, given_up=1)
        first.kill()
        before = self.get("1").expires_at
        second = self.open_checker(service.url, "--expiry-check-extensions", 2)
        self.expect(second, given_up=1)
        self.assertEqual(self.get("1").expires_at, before)
        second.kill()
        other = ("--expiry-check-ahead", "5m", "--expiry-check-extend-by", "601s")
        self.expect(self.open_checker(service.url, times=other), auto_extended=1, given_up=1)

    def test_gateways_that_ask_together_use_one_extension_each_time(self):
        together = threading.Barrier(2)

        def fail_together(request):
            together.wait(harness.seconds(20))
            request.reply(503, b"")

        self.hold("1")
        service = self.open_service(fail_together)
        both = [self.open_checker(service.url) for _ in range(2)]
        self.expect(*both, auto_extended=3, changed=3, given_up=2)

    def test_an_answer_is_discarded_if_the_order_has_changed(self):
        def lines(quantity):
            return [cluster.line(self.prefix, quantity)]

        edit = {"lines": lines(5), "mode": ledger_pb2.ReserveRequest.SET_LINES, "request_id": "edit"}
        changes = {
            "Confirm": (ledger_pb2.ConfirmRequest(), "release"),
            "Extend": (ledger_pb2.ExtendRequest(ttl={"seconds": 3600}, request_id="longer"), "release"),
            "Deduct": (ledger_pb2.DeductRequest(lines=lines(1), request_id="part"), "release"),
            "Release": (ledger_pb2.ReleaseRequest(), "deduct"),
            "Reserve": (ledger_pb2.ReserveRequest(**edit), "deduct"),
        }
        self.hold(*changes)

        def change_then_answer(request):
            method = self.name_in(request)
            if method not in changes:
                request.act("expire")
                return
            command, action = changes.pop(method)
            command.order_id = self.prefix + method
            self.call(method, command)
            request.act(action)

        service = self.open_service(change_then_answer)
        self.expect(self.open_checker(service.url), changed=5, left_to_expire=2)
        states = [self.state(name) for name in ("Confirm", "Extend", "Deduct", "Release", "Reserve")]
        self.assertEqual(states, ["CONFIRMED", "ACTIVE", "ACTIVE", "RELEASED", "ACTIVE"])
        self.assertCountEqual([question["lines"][0]["quantity"] for _, _, question in service.requests[5:]], [1, 5])

    def test_an_order_that_is_paid_after_the_last_read_is_not_released(self) -> None:
        self.hold("1")
        payment = ledger_pb2.ConfirmRequest(order_id=self.prefix + "1")
        relay = Relay(self.cluster.leader().client_address, lambda: self.call("Confirm", payment))
        self.addCleanup(relay.stop)
        service = self.open_service(lambda request: request.act("release"))
        self.expect(self.open_checker(service.url, endpoints=relay.address), changed=1)
        self.assertEqual((self.state("1"), self.get("1").state), ("CONFIRMED", ledger_pb2.Order.ACTIVE))

    def test_a_refused_action_is_no_answer(self):
        self.hold("1")
        service = self.open_service(lambda request: request.act("extend", ttl_seconds=30 * 86400))
        gateway = self.open_checker(service.url, "--expiry-check-extensions", 1)
        self.expect(gateway, auto_extended=1, given_up=1)
        self.assertIn("LIMIT_EXCEEDED", self.reasons(gateway)["1"])

    def test_a_hold_in_its_reserve_is_extended_without_a_question(self):
        self.hold("1")
        service = self.open_service(lambda request: request.act("release"))
        longer = ("--expiry-check-ahead", "5m", "--expiry-check-extend-by", "30m")
        self.expect(self.open_checker(service.url, ahead=LATE_S, times=longer), auto_extended=1)
        self.assertEqual(service.requests, [])
        self.assertGreater(self.get("1").expires_at.seconds, time.time() + 1500)

    def test_questions_in_flight_are_limited(self):
        slots = threading.Semaphore(4)
        together = threading.Barrier(4)

        def answer_in_fours(request):
            has_slot = slots.acquire(blocking=False)
            together.wait(harness.seconds(20))
            slots.release()
            request.act("confirm" if has_slot else "release")

        self.hold(*map(str, range(100)))
        service = self.open_service(answer_in_fours)
        self.expect(self.open_checker(service.url, "--expiry-check-concurrency", 4), confirmed=100)
        self.assertEqual(len(service.requests), 100)

    def test_stopping_cancels_a_question_and_uses_no_extension(self):
        stopped = threading.Event()
        self.addCleanup(stopped.set)
        self.hold("1")
        before = self.get("1")
        service = self.open_service(lambda _: stopped.wait())
        gateway = self.open_checker(service.url)
        wait_until(lambda: service.requests, "no question")
        gateway.stop()
        self.assertEqual(self.get("1"), before)

    def test_tls_and_a_token_that_changes(self):
        certificates = Certificates()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificates.path("localhost.crt"), certificates.path("localhost.key"))
        service = self.open_service(lambda request: request.act("confirm"), tls)
        token = harness.WORK.new("token") / "token"
        token.write_text("first\n")
        self.hold("1")
        options = ("--expiry-check-token-file", token, *NO_EXTENSIONS)
        untrusting = self.open_checker(service.url, *options)
        self.expect(untrusting, given_up=1)
        self.assertIn("certificate", self.reasons(untrusting)["1"])
        untrusting.stop()

        gateway = self.open_checker(service.url, "--expiry-check-ca", certificates.path("ca.crt"), *options)
        self.expect(gateway, confirmed=1)
        token.write_text("second\n")
        wait_until(lambda: gateway.log_events("token"), "the token was not reloaded", 20)
        self.hold("2")
        wait_until(lambda: outcomes(gateway) == {"confirmed": 2}, "no second answer")
        sent = [headers["Authorization"] for _, headers, _ in service.requests]
        self.assertEqual(sent, ["Bearer first", "Bearer second"])

    def test_ssl_cert_file_applies_unless_the_option_names_a_ca(self):
        certificates = Certificates()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificates.path("localhost.crt"), certificates.path("localhost.key"))
        service = self.open_service(lambda request: request.act("confirm"), tls)
        self.hold("1")
        environment = {"SSL_CERT_FILE": certificates.path("ca.crt")}
        other_ca = ("--expiry-check-ca", Certificates().path("ca.crt"))
        untrusting = self.open_checker(service.url, *other_ca, *NO_EXTENSIONS, environment=environment)
        self.expect(untrusting, given_up=1)
        untrusting.stop()
        self.expect(self.open_checker(service.url, *NO_EXTENSIONS, environment=environment), confirmed=1)

    def test_invalid_options(self):
        address = cluster.new_address()
        http, https = (("--expiry-check-url", f"{scheme}://{address}/") for scheme in ("http", "https"))
        token = harness.WORK.new("token") / "token"
        token.write_text("two\nlines\n")
        for status, options, words in (
            (2, ("--expiry-check-ahead", "1m"), "requires --expiry-check-url"),
            (2, ("--expiry-check-url", address), "http://"),
            (2, (*http, "--expiry-check-ca", token), "https://"),
            (2, (*http, "--expiry-check-ahead", "3m"), "at least twice"),
            (2, (*http, "--expiry-check-extend-by", "41m"), "more than 2 hours"),
            (2, (*http, "--expiry-check-concurrency", "0"), "out of range"),
            (2, ("--expiry-check-url", f"http://{cluster.HOST}:99999/"), "invalid port"),
            (2, ("--sell-holds", "on"), "no payment call"),
            (0, ("--sell-holds", "on", *http), ""),
            (1, (*https, "--expiry-check-ca", token), "--expiry-check-ca"),
            (1, (*https, "--expiry-check-ca", token.parent), "--expiry-check-ca"),
            (1, (*http, "--expiry-check-token-file", token), "one word"),
            (1, (*https, "--expiry-check-ca", token.with_name("none")), "No such file"),
        ):
            own = ("--address", cluster.new_address(), "--endpoints", self.cluster.endpoints)
            command = [gateways.PROGRAM, "--check-config", *own, *options]
            run = subprocess.run(command, capture_output=True, text=True, timeout=harness.seconds(10), check=False)
            self.assertEqual(run.returncode, status, run.stderr)
            self.assertIn(words, run.stderr)


if __name__ == "__main__":
    harness.main()
