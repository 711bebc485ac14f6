#!/usr/bin/python3
"""Public stock checks, and the limits of reads without a quorum."""

import http.client
import json
import re
import select
from concurrent.futures import ThreadPoolExecutor

import gateways  # first: it finds grpcio and the stubs

# isort: split
import grpc
import harness
import health_pb2
import health_pb2_grpc
import product_service_pb2_grpc
import test_mode
from harness import wait_until
from holdfast.v1.ledger_pb2 import STALE, ChangeSettingsRequest, GetStockRequest, Grant
from product_service_pb2 import CheckInventoryRequest
from test_access import AccessCase, ask_http

from cluster import set_stock

CHECK = "/inventory/check/P"


class Reads(AccessCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.set_user("anonymous", Grant(role=Grant.AVAILABILITY))
        cls.cluster.leader().stubs.ledger.SetStock(set_stock("P", 7))
        for node in cls.cluster.followers():
            cls.cluster.wait_caught_up(node)

    def start(self, *options):
        token = harness.WORK.new("token") / "token"
        token.write_text(self.admin)
        gateway = gateways.Gateway(self.cluster.endpoints, "--access", "on", "--token-file", token, *options)
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()
        return gateway

    def test_the_role_availability_opens_only_the_checks(self):
        address = self.start().address
        # The first request waits for its authentication, and the second finds it in the cache.
        for path in ("/metrics", "/metrics", "/api"):
            self.assertEqual(ask_http(address, path, None)[0], 403, path)
        for path in ("/inventory", "/inventory/logs/P", "/inventory/product/P"):
            self.assertEqual(ask_http(address, path, None)[0], 401, path)
        batch = json.dumps({"items": [{"product_id": "P", "quantity": 4}] * 2, "product_ids": ["none", "P"]}).encode()
        for path, body, status in (
            (CHECK, None, 200),
            ("/inventory/check/none", None, 404),
            ("/inventory/check/batch", batch, 200),
        ):
            public, private = (ask_http(address, path, token, body) for token in (None, self.admin))
            self.assertEqual((public[0], public[2]), (status, private[2]))

    def test_reads_are_spread_over_the_nodes(self):
        def counts():
            pages = (ask_http(node.client_address, "/metrics", self.admin)[2] for node in self.cluster.nodes)
            return [
                re.findall(r'seconds_count\{method="[\w./]*GetAvailability",status="OK"\} (\d+)', page)
                for page in pages
            ]

        def all_have_answered():
            self.assertEqual(ask_http(gateway.address, CHECK, None)[0], 200)
            return all(now != earlier for now, earlier in zip(counts(), before, strict=True))

        gateway, before = self.start("--read-max-age", "10m"), counts()
        wait_until(all_have_answered, counts, 30)

    @test_mode.timing
    def test_public_checks_leave_room_for_payments(self):
        def send(*request):
            connection = http.client.HTTPConnection(address, timeout=harness.seconds(30))
            self.addCleanup(connection.close)
            connection.request(*request)
            return connection

        address = self.start().address
        for token in (None, self.admin):
            self.assertEqual(ask_http(address, CHECK, token)[0], 200)
        self.addCleanup(self.cluster.wait_settled, 60)
        nodes = [self.cluster.leader(), *self.cluster.followers()]
        for node in nodes:
            node.pause()
            self.addCleanup(node.resume)
        checks = {each.sock: each for each in (send("GET", CHECK) for _ in range(513))}
        answered = select.select(list(checks), [], [], harness.seconds(30))[0]
        self.assertEqual(checks[answered[0]].getresponse().status, 429)
        headers = {"Authorization": f"Bearer {self.admin}", "Content-Type": "application/json"}
        payment = send("POST", "/inventory/deduct", '{"order_id": "unknown"}', headers)
        for node in nodes:
            node.resume()
        self.assertEqual(payment.getresponse().status, 404)

    @test_mode.timing
    def test_two_frozen_nodes_fail_no_read(self):
        def reads_until_commands_fail_fast():
            self.assertEqual([ask_http(gateway.address, path, None)[0] for path in (CHECK, "/health")], [200, 200])
            return gateway.log_events("fail_fast")

        def survivor_knows_its_age():
            try:
                request = GetStockRequest(sku="P", consistency=STALE)
                return survivor.stubs.ledger.GetStock(request, timeout=harness.seconds(10)).HasField("age")
            except grpc.RpcError as error:
                self.assertIn("the age of its state is unknown", error.details())
                return False

        # An earlier test may have just restarted it.
        frozen, survivor = self.cluster.followers()
        wait_until(survivor_knows_its_age, "the follower does not know the age of its state")
        gateway = self.start("--read-max-age", "10m", "--fail-fast-after", "10s")
        self.assertEqual(ask_http(gateway.address, CHECK, None)[0], 200)
        self.addCleanup(self.cluster.wait_settled, 60)
        for node in (self.cluster.leader(), frozen):
            node.pause()
            self.addCleanup(node.resume)
        wait_until(reads_until_commands_fail_fast, "the gateway does not fail fast", 60, pause=0.4)

    def test_the_fallback_answers_from_the_first_read_of_an_outage_on(self):
        gateway = self.start("--read-fallback-age", "10m", "--fail-fast-after", "0")
        for token in (None, self.admin):
            self.assertEqual(ask_http(gateway.address, CHECK, token)[0], 200)
        self.addCleanup(self.cluster.wait_ready, 60)
        for node in self.cluster.followers():
            node.kill()
            self.addCleanup(node.start)
        # The first two reads are a blocking and a non-blocking job that begin as linearizable reads.
        with ThreadPoolExecutor(2) as pool:
            first = list(pool.map(lambda token: ask_http(gateway.address, CHECK, token), (None, self.admin)))
        self.assertEqual([json.loads(each[2])["available_stock"] for each in first], [7, 7])
        # A read that waited for a leader would not meet this deadline.
        stub = product_service_pb2_grpc.InventoryServiceStub(gateway.channel)
        request, metadata = CheckInventoryRequest(product_id="P"), [("authorization", f"Bearer {self.admin}")]
        for _ in range(5):
            self.assertEqual(stub.GetInventory(request, timeout=2.9, metadata=metadata).available_quantity, 7)
        self.assertEqual(ask_http(gateway.address, "/health", None)[0], 200)

    def test_the_health_of_commands(self):
        def wait_for(commands):
            def statuses():
                return [ask_http(gateway.address, path, None)[0] for path in ("/health?service=commands", "/health")]

            wait_until(lambda: statuses() == [commands, 200], statuses, 60, pause=0.1)

        def set_read_only(on):
            request = ChangeSettingsRequest(read_only=on, request_id=f"read-only-{on}")
            self.cluster.leader().stubs.ledger.ChangeSettings(request)

        gateway = self.start("--read-fallback-age", "10m")
        wait_for(200)
        set_read_only(True)
        try:
            wait_for(503)
            reply = health_pb2_grpc.HealthStub(gateway.channel).Check(health_pb2.HealthCheckRequest(service="commands"))
            self.assertEqual(reply.status, reply.NOT_SERVING)
        finally:
            set_read_only(False)
        wait_for(200)
        followers = self.cluster.followers()
        for node in followers:
            node.kill()
        try:
            wait_for(503)
        finally:
            for node in followers:
                node.start()
            self.cluster.wait_ready(60)
        wait_for(200)

    def test_without_a_quorum_reads_work_up_to_their_age(self):
        patient, *others = (self.start("--read-max-age", age, "--fail-fast-after", "2s") for age in ("10m", "1s", "0"))
        self.addCleanup(self.cluster.wait_ready, 60)
        for node in self.cluster.followers():
            node.kill()
            self.addCleanup(node.start)
        for gateway in (patient, *others):
            wait_until(lambda gateway=gateway: gateway.log_events("fail_fast"), "the gateway does not fail fast", 60)
        for gateway in others:
            wait_until(lambda gateway=gateway: ask_http(gateway.address, "/health", None)[0] == 503, "it is ready", 60)
            self.assertIn("Nothing was sent", ask_http(gateway.address, CHECK, None)[2])
        self.assertEqual(ask_http(patient.address, "/health", None)[0], 200)
        self.assertEqual(json.loads(ask_http(patient.address, CHECK, None)[2])["available_stock"], 7)
        self.assertEqual(ask_http(patient.address, "/inventory/logs/P", self.admin)[0], 503)


if __name__ == "__main__":
    harness.main()
