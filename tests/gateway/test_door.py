#!/usr/bin/python3
"""Who may call a gateway with --access on: each method and path of its own table without an identity, with a wrong, an ended and a lesser one; that changes
of users hold in the time that the manual says; and orders of a shop whose services show a token, a certificate or nothing, all in TLS.
"""

import hashlib
import json
import subprocess
import time

import gateways  # first: it finds the integration tests' modules
import grpc
import harness
import inventory_service_pb2 as shop
import inventory_service_pb2_grpc
from certificates import Certificates
from cluster import Shown
from harness import BUILD, WORK, seconds, wait_until
from holdfast.v1 import ledger_pb2
from holdfast.v1.ledger_pb2 import Grant
from test_access import AccessCase, Login, ask_grpc, ask_http

KNOWN_S = 5  # docs/operating/gateways.md: so long the door remembers
INVENTORY = "/inventory.InventoryService/"


def every_call():
    """What the gateway's own table has."""
    lines = subprocess.run([BUILD / "tests/gateway/list-calls"], capture_output=True, text=True, check=True).stdout.splitlines()
    return [json.loads(line) for line in lines]


def fill(path, body):
    """A path with its fields in place, and the fields that are left."""
    rest = dict(body)
    for name in body:
        if f"{{{name}}}" in path:
            path = path.replace(f"{{{name}}}", str(rest.pop(name)))
    return path, rest


class DoorCase(AccessCase):
    """A gateway that asks, beside a cluster that does."""

    GRANTS = [Grant(role=Grant.SELL), Grant(role=Grant.STOCK)]

    @classmethod
    def open_gateway(cls, *options, credentials=None):
        cls.set_user("gateway", *cls.GRANTS)
        token = WORK.new("gateway") / "token"
        token.write_text(cls.add_token("gateway") + "\n")
        token.chmod(0o600)
        gateway = gateways.Gateway(cls.cluster.endpoints, "--access", "on", "--token-file", token, *options)
        if credentials is not None:
            gateway.channel.close()
            gateway.channel = grpc.secure_channel(gateway.address, credentials)
        gateway.start()
        cls.addClassCleanup(gateway.stop)
        gateway.wait_ready()
        return gateway

    def refused(self, gateway):
        return [event for event in gateway.log_events("refused") if event["who"] or event["what"]]


class EachCall(DoorCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.set_user("reader", Grant(role=Grant.READ))
        cls.set_user("seller", *cls.GRANTS)
        cls.reader, cls.seller = cls.add_token("reader"), cls.add_token("seller")
        cls.strangers = {
            "nobody": None,
            "a wrong token": "hf_" + "A" * 43,
            "an ended token": cls.add_token("seller", ttl_ms=1),
            "an ended JWT": cls.login.token("seller", lasts=-100),
            "a JWT of somebody else": Login(WORK.new("other") / "keys").token("seller"),
        }
        cls.gateway = cls.open_gateway()

    def ask(self, call, token):
        """By gRPC and JSON, or by the service's own path: the name of the status, or its number with the code in the answer."""
        if "path" in call:
            path, body = fill(call["path"], call["body"])
            body = None if call["verb"] == "GET" else json.dumps(body).encode()
            return {self.ask_path(path, token, body, call["verb"])}
        found = ask_grpc(self.gateway.channel, call["method"], token, bytes.fromhex(call["message"]))
        return {found, self.ask_path(call["method"], token, json.dumps(call["body"]).encode(), "POST")}

    def ask_path(self, path, token, body, verb):
        status, headers, text = ask_http(self.gateway.address, path, token, body, verb=verb)
        if status == 401:
            self.assertEqual(headers["www-authenticate"], "Bearer")
        return (status, json.loads(text)["code"]) if status in (401, 403) else "in"

    def test_each_call_needs_somebody_who_may(self):
        calls = every_call()
        self.assertGreater(len(calls), 60)
        self.assertTrue({"GET", "POST", "PUT"} <= {call.get("verb") for call in calls})
        stranger, lesser = {"UNAUTHENTICATED", (401, "unauthenticated")}, {"PERMISSION_DENIED", (403, "permission_denied")}
        for call in calls:
            with self.subTest(call=call):
                for who, token in self.strangers.items():
                    found = self.ask(call, token)
                    self.assertTrue(found and found <= stranger, (who, found))
                for who, token in (("reader", self.reader), ("seller", self.seller)):
                    found = self.ask(call, token)
                    if who == "reader" and not call["reads"]:
                        self.assertTrue(found and found <= lesser, (who, found))
                    else:
                        self.assertFalse(found & (stranger | lesser), (who, found))

    def test_a_message_that_is_none_tells_strangers_nothing(self):
        for token in self.strangers.values():
            self.assertEqual(ask_grpc(self.gateway.channel, INVENTORY + "SetInventory", token, b"\xff"), "UNAUTHENTICATED")
            self.assertEqual(ask_http(self.gateway.address, INVENTORY + "SetInventory", token, b"{")[0], 401)
        self.assertEqual(ask_http(self.gateway.address, INVENTORY + "SetInventory", self.reader, b"{}")[0], 400)

    def test_what_is_no_method(self):
        for path, status in (("/metrics", 200), ("/nothing", 404)):
            for who, token in self.strangers.items():
                self.assertEqual(ask_http(self.gateway.address, path, token)[0], 401, (path, who))
            self.assertEqual(ask_http(self.gateway.address, path, None, headers={"Authorization": "Basic eDp5"})[0], 401, path)
            self.assertEqual(ask_http(self.gateway.address, path, self.reader)[0], status)
        self.assertEqual(ask_http(self.gateway.address, "/health", None)[0], 200)

    def test_refusals_are_in_the_audit_logs(self):
        """Here with what was wanted, at the node with where the caller is."""

        def told():
            """Refused as often as it takes: after many others one may be counted only."""
            ask_http(self.gateway.address, INVENTORY + "SetInventory", self.reader, b'{"product_id": 1, "stock": 1}')
            here = [event for event in self.refused(self.gateway) if event["who"] == "reader" and event["what"].endswith("SetInventory")]
            events = [json.loads(text) for text in self.audit.read_text().splitlines()]
            return here and [event for event in events if event["who"] == "reader" and event.get("for") == "127.0.0.1"]

        wait_until(told, lambda: self.audit.read_text()[-2000:])


class Changes(DoorCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.gateway = cls.open_gateway()

    def set_inventory(self, token, product=1):
        return ask_http(self.gateway.address, INVENTORY + "SetInventory", token, json.dumps({"product_id": product, "stock": 5}).encode())[0]

    def test_users_have_idempotency_keys_of_their_own(self):
        def deliver(token, units):
            body = json.dumps({"product_id": 77, "quantity": units}).encode()
            headers = {"Idempotency-Key": "delivery-1001"}
            status, _, text = ask_http(self.gateway.address, INVENTORY + "AddInventory", token, body, headers)
            return int(json.loads(text)["stock"]) if status == 200 else text

        for user in ("north", "south"):
            self.set_user(user, Grant(role=Grant.STOCK))
        north, south = self.add_token("north"), self.add_token("south")
        self.assertEqual(self.set_inventory(north, 77), 200)
        self.assertEqual([deliver(north, 1), deliver(south, 2), deliver(south, 2), deliver(south, 1)], [6, 8, 8, 6])
        self.assertIsInstance(deliver(south, 4), str, "a user's own key is still bound to its first call")

    def test_changes_hold_at_once(self):
        """The node judges each call, whatever the door remembers."""
        self.set_user("changing", Grant(role=Grant.STOCK))
        token = self.add_token("changing")
        for grants, status in (([Grant(role=Grant.STOCK)], 200), ([Grant(role=Grant.READ)], 403), ([Grant(role=Grant.STOCK)], 200)):
            self.set_user("changing", *grants)
            self.assertEqual(self.set_inventory(token), status)
        self.cluster.leader().stubs.ledger.RemoveUser(ledger_pb2.RemoveUserRequest(user="changing", request_id="gone"), timeout=seconds(10))
        self.assertEqual(self.set_inventory(token), 401)

    def test_the_door_forgets_in_time(self):
        """Of pages no node hears."""
        self.set_user("watching", Grant(role=Grant.READ))
        token = self.add_token("watching")
        self.assertEqual(ask_http(self.gateway.address, "/metrics", token)[0], 200)
        self.set_user("watching")
        began = time.monotonic()
        wait_until(lambda: ask_http(self.gateway.address, "/metrics", token)[0] == 403, "it never forgets", KNOWN_S + 10)
        self.assertLess(time.monotonic() - began, KNOWN_S + seconds(2))
        self.set_user("watching", Grant(role=Grant.READ))
        wait_until(lambda: ask_http(self.gateway.address, "/metrics", token)[0] == 200, "it never learns", 10)

    def test_a_role_for_some_products(self):
        self.set_user("till", Grant(role=Grant.STOCK, sku_prefix="7"))
        token = self.add_token("till")
        self.assertEqual([self.set_inventory(token, product) for product in (71, 81)], [200, 403])

    def test_a_delegated_return_has_the_allowance_of_its_caller(self):
        """The gateway's own user has the role stock, which would lift the limit."""
        ledger = self.cluster.leader().stubs.ledger
        ledger.SetStock(ledger_pb2.SetStockRequest(sku="4501", on_hand=600, request_id="allowance"))
        lines = [{"sku": "4501", "quantity": 5000}]
        sale = ledger_pb2.DeductNowRequest(order_id="late", lines=lines, occurred_at={"seconds": int(time.time()) - 3600})
        self.assertEqual(ledger.DeductNow(sale).verdict, ledger_pb2.OK)
        self.set_user("returns", Grant(role=Grant.SELL))
        body = json.dumps({"order_id": "late", "items": [{"sku_id": 4501, "quantity": 5000}]}).encode()
        status, _, text = ask_http(self.gateway.address, "/inventory.StockService/RollbackStock", self.add_token("returns"), body)
        self.assertEqual(status, 200, text)
        self.assertEqual(ledger.GetStock(ledger_pb2.GetStockRequest(sku="4501")).stock.on_hand, 1200)

    def test_a_token_that_a_service_sends_today(self):
        self.set_user("old", Grant(role=Grant.STOCK))
        self.assertEqual(self.set_inventory(self.add_token("old", token="as-it-was-since-2019")), 200)

    def test_a_jwt(self):
        self.set_user("keepers", Grant(role=Grant.STOCK))
        self.assertEqual(self.set_inventory(self.login.token("ann")), 403)
        self.assertEqual(self.set_inventory(self.login.token("ann", roles=["keepers"])), 200)
        history = self.cluster.leader().stubs.ledger.ListHistory(ledger_pb2.ListHistoryRequest(sku="1", newest_first=True), timeout=seconds(10))
        self.assertEqual(history.rows[0].actor, "ann")


class WhileTheClusterIsGone(DoorCase):
    def test_prometheus_can_read_that_it_is(self):
        """Else HoldfastGatewayCutOff could never be raised."""
        gateway = self.open_gateway()
        self.set_user("prometheus", Grant(role=Grant.READ))
        # The same in each run: of random ones, one might take another's place among those that the door remembers.
        known, never_shown, removed = (self.add_token("prometheus", token=f"the-{which}-token-of-prometheus") for which in ("first", "second", "third"))
        self.assertEqual(ask_http(gateway.address, "/metrics", removed)[0], 200)
        gone = ledger_pb2.RemoveTokenRequest(user="prometheus", token_hash=hashlib.sha256(removed.encode()).hexdigest(), request_id="gone")
        self.cluster.leader().stubs.ledger.RemoveToken(gone, timeout=seconds(10))
        self.assertEqual(ask_http(gateway.address, INVENTORY + "GetInventory", removed, b'{"product_id": 1}')[0], 401)
        self.assertEqual(ask_http(gateway.address, "/metrics", known)[0], 200)
        forgotten = time.monotonic() + KNOWN_S
        for node in self.cluster.nodes:
            node.kill()
        for token in (never_shown, removed):
            self.assertIn(ask_http(gateway.address, "/metrics", token)[0], (401, 503))

        def is_told():
            is_asked_anew = time.monotonic() > forgotten
            status, _, text = ask_http(gateway.address, "/metrics", known)
            self.assertEqual(status, 200, text)
            return is_asked_anew and "\nholdfast_gateway_cluster_answers 0\n" in text

        wait_until(is_told, "the page does not say that the cluster is silent", 20, pause=0.2)


class InTls(DoorCase):
    """Nodes and gateway speak TLS alone. The gateway has to show nodes a certificate, which bears the name of an admin: nobody who calls may profit by that."""

    @classmethod
    def prepare(cls, node):
        if not hasattr(cls, "certificates"):
            cls.certificates = Certificates()
            cls.certificates.make("client", "gateway-1")
        node.environment = cls.certificates.node("require")
        node.credentials = cls.certificates.credentials

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        files = cls.certificates
        cls.tokens = WORK.new("tokens")
        cls.set_user("gateway-1", Grant(role=Grant.ADMIN))
        cls.set_user("orders", Grant(role=Grant.SELL))
        (cls.tokens / "orders").write_text(cls.add_token("orders") + "\n")
        cls.set_user("deliveries", Grant(role=Grant.STOCK))
        cls.unnamed = grpc.ssl_channel_credentials(files.read("ca.crt"))
        own = ["--tls-ca", files.path("ca.crt"), "--tls-cert", files.path("gateway-1.crt"), "--tls-key", files.path("gateway-1.key")]
        callers = ["--client-ca", files.path("ca.crt"), "--client-certs", "none", "--client-tokens", cls.tokens]
        cls.gateway = cls.open_gateway(*files.gateway("require"), *own, *callers, credentials=cls.unnamed)

    def open(self, credentials, token=None):
        channel = grpc.secure_channel(self.gateway.address, credentials)
        self.addCleanup(channel.close)
        return inventory_service_pb2_grpc.InventoryServiceStub(grpc.intercept_channel(channel, Shown(token)) if token else channel)

    def assertStranger(self, call, request):
        with self.assertRaises(grpc.RpcError) as refused:
            call(request, timeout=seconds(10))
        self.assertEqual(refused.exception.code(), grpc.StatusCode.UNAUTHENTICATED)

    def test_an_order(self):
        """Deliveries show a token, the order service its certificate, the shop's pages nothing."""
        deliveries = self.open(self.unnamed, self.add_token("deliveries"))
        orders = self.open(self.certificates.credentials)
        pages = self.open(self.unnamed)
        items = [shop.LockItem(product_id=7, quantity=2)]
        self.assertEqual(deliveries.SetInventory(shop.SetInventoryRequest(product_id=7, stock=5), timeout=seconds(10)).stock, 5)
        for order in ("paid", "given-back"):
            self.assertTrue(orders.LockInventory(shop.LockInventoryRequest(lock_key=order, items=items), timeout=seconds(10)).success)
        orders.ConfirmInventoryReduce(shop.ConfirmReduceRequest(lock_key="paid"), timeout=seconds(10))
        orders.UnlockInventory(shop.UnlockInventoryRequest(lock_key="given-back"), timeout=seconds(10))
        self.set_user("anonymous", Grant(role=Grant.READ))
        self.addCleanup(self.set_user, "anonymous")
        question = shop.GetInventoryRequest(product_id=7)

        def may_look():
            try:
                return pages.GetInventory(question, timeout=seconds(10))
            except grpc.RpcError:
                return None

        wait_until(may_look, "everybody may read")
        found = may_look()
        self.assertEqual((found.stock, found.locked), (3, 0))
        history = self.cluster.leader().stubs.ledger.ListHistory(ledger_pb2.ListHistoryRequest(sku="7"), timeout=seconds(10))
        self.assertEqual([row.actor for row in history.rows], ["deliveries", "orders", "orders", "orders", "orders"])

    def test_nobody_has_the_gateways_own_rights(self):
        """Neither its token nor its certificate counts for who calls."""
        change = shop.SetInventoryRequest(product_id=8, stock=5)
        self.assertStranger(self.open(self.unnamed).SetInventory, change)
        self.certificates.make("client", "gateway", "--overwrite")  # as its user is called; there is no token for it
        files = self.certificates
        named = grpc.ssl_channel_credentials(files.read("ca.crt"), files.read("gateway.key"), files.read("gateway.crt"))
        self.assertStranger(self.open(named).SetInventory, change)

    def test_a_certificates_name_leads_out_of_no_directory(self):
        """Another CA than ours may put anything into a name."""
        files, outside = self.certificates, self.tokens.parent / "outside"
        outside.write_text(self.add_token("deliveries") + "\n")
        self.addCleanup(outside.unlink)
        key, request, made = (self.tokens.parent / f"odd.{end}" for end in ("key", "csr", "crt"))
        new_key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-keyout", key]
        self.openssl("req", "-new", *new_key, "-subj", r"/CN=..\/outside", "-out", request)
        self.openssl("x509", "-req", "-in", request, "-CA", files.path("ca.crt"), "-CAkey", files.path("ca.key"), "-days", "1", "-out", made)
        odd = grpc.ssl_channel_credentials(files.read("ca.crt"), key.read_bytes(), made.read_bytes())
        self.assertStranger(self.open(odd).SetInventory, shop.SetInventoryRequest(product_id=9, stock=5))

    def openssl(self, *arguments):
        subprocess.run(["openssl", *arguments], capture_output=True, check=True, timeout=seconds(20))


class WithoutTheNodes(harness.TestCase):
    def test_nobody_is_let_in_where_nodes_ask_nobody(self):
        cluster = self.new_cluster(1)
        cluster.start()
        gateway = gateways.Gateway(cluster.endpoints, "--access", "on")
        gateway.start()
        self.addCleanup(gateway.stop)
        gateway.wait_ready()
        status, _, text = ask_http(gateway.address, INVENTORY + "SetInventory", "any", b'{"product_id": 1, "stock": 1}')
        self.assertEqual((status, json.loads(text)["code"]), (503, "unavailable"))
        self.assertIn("access control is off on the cluster's nodes", gateway.log_events("access")[-1]["message"])


class Options(harness.TestCase):
    def test_wrong(self):
        for options, word in (
            (["--access", "yes"], "invalid value 'yes'. Use on or off"),
            (["--audit-log", "x"], "--audit-log requires --access on"),
            (["--access", "on", "--client-tokens", "."], "--client-tokens requires --client-ca"),
            (["--client-certs", "none"], "--client-certs requires --client-ca"),
            (["--access", "on", "--audit-log", "/does/not/exist"], "/does/not/exist"),
        ):
            run = subprocess.run([gateways.PROGRAM, "--check-config", *options], capture_output=True, text=True, timeout=seconds(10), check=False)
            self.assertNotEqual(run.returncode, 0, options)
            self.assertIn(word, run.stderr)


if __name__ == "__main__":
    harness.main()
