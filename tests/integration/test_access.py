#!/usr/bin/python3
"""Who may do what: each method, path and port without an identity, with a wrong, an ended and a lesser one, by gRPC and JSON; roles for some stocks; and that
nobody who retries notices when roles and tokens change.

The table of methods stands in docs/reference/roles.md, for people. Here it is held against the .proto files and against what the nodes do, so that no method
can be forgotten in any of them.
"""

import base64
import hashlib
import hmac
import json
import os
import re
import secrets
import time
import urllib.error
import urllib.request

import harness  # first: it finds grpcio and the stubs
import grpc
from holdfast.v1 import cluster_pb2, ledger_pb2
from holdfast.v1.ledger_pb2 import Grant

import http2
from certificates import Certificates
from cluster import Cluster, Stubs, get_stock, new_address, reserve, set_stock
from disk_faults import Disk, crash_before_it_is_stored
from harness import BUILD, SOURCES, WORK, holdfast, seconds, spawn, wait_until
from load import Load

ROLES = ("availability", "read", "sell", "stock", "backup", "admin")
READING = {"availability", "read", "status", "any"}
FULFILS = {
    "availability": {"availability"},
    "read": READING,
    "sell": READING | {"sell"},
    "stock": READING | {"stock"},
    "backup": {"backup", "status"},
    "admin": READING | set(ROLES),
}
STRANGER = {"UNAUTHENTICATED", 401}
LESSER = {"PERMISSION_DENIED", 403}
DENIED = 3  # the exit status of the holdfast command
NONSENSE = b"\xff"  # no message at all: whoever comes in hears so, and nothing is done


def new_id():
    return secrets.token_hex(8)


def documented_needs():
    """{"Ledger/GetStock": "read"} as the manual's table has it."""
    text = (SOURCES / "docs/reference/roles.md").read_text()
    rows = re.findall(r"(?m)^\| `(\w+)` \| (Ledger|Cluster) \| (.+) \|$", text)
    return {f"{service}/{method}": need for need, service, methods in rows for method in methods.split(", ")}


def every_method():
    """{"/holdfast.v1.Ledger/GetStock": need}, with reflection."""
    needs = documented_needs()
    found = {}
    for module, service in ((ledger_pb2, "Ledger"), (cluster_pb2, "Cluster")):
        for method in module.DESCRIPTOR.services_by_name[service].methods:
            found[f"/holdfast.v1.{service}/{method.name}"] = needs.pop(f"{service}/{method.name}", None)
    assert not needs, f"docs/reference/roles.md has methods that there are not: {needs}"
    return found


def encode(part):
    return base64.urlsafe_b64encode(part).rstrip(b"=")


class Login:
    """A company's login, whose tokens nodes believe."""

    def __init__(self, path):
        self.secret = secrets.token_bytes(32)
        key = {"kty": "oct", "alg": "HS256", "kid": "1", "k": encode(self.secret).decode()}
        path.write_text(json.dumps({"keys": [key]}))
        path.chmod(0o600)

    def token(self, subject, lasts=3600, **claims):
        payload = {"sub": subject, "exp": int(time.time()) + lasts, **claims}
        parts = [encode(json.dumps(part).encode()) for part in ({"alg": "HS256", "kid": "1"}, payload)]
        signed = b".".join(parts)
        return b".".join([signed, encode(hmac.digest(self.secret, signed, "sha256"))]).decode()


def ask_grpc(channel, path, token, message=NONSENSE):
    """The name of the status."""
    metadata = [("authorization", f"Bearer {token}")] if token is not None else []
    call = channel.unary_stream(path) if path.endswith("Watch") else channel.unary_unary(path)
    try:
        reply = call(message, metadata=metadata, timeout=seconds(10))
        if path.endswith("Watch"):
            next(reply)
    except grpc.RpcError as error:
        return error.code().name
    return "OK"


def ask_http(address, path, token, body=None, headers=(), verb=None):
    """Status, headers and text."""
    request = urllib.request.Request(f"http://{address}{path}", data=body, headers={"Content-Type": "application/json", **dict(headers)}, method=verb)
    if token is not None:
        request.add_header("Authorization", f"Bearer {token}")
    try:
        with urllib.request.urlopen(request, timeout=seconds(10)) as answer:
            return answer.status, answer.headers, answer.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.headers, error.read().decode()


class AccessCase(harness.TestCase):
    """A cluster that asks who calls, with its admin's token and a login that it believes."""

    size = 3

    @classmethod
    def prepare(cls, node):
        """Before the start."""

    @classmethod
    def setUpClass(cls):
        directory = WORK.new("access")
        cls.admin = secrets.token_urlsafe(32)
        (directory / "admin").write_text(cls.admin + "\n")
        (directory / "admin").chmod(0o600)
        cls.login = Login(directory / "keys")
        cls.audit = directory / "audit"
        flags = ("--access", "on", "--admin-token", directory / "admin", "--jwt-keys", directory / "keys", "--audit-log", cls.audit)
        cls.cluster = Cluster(cls.size, election_timeout_ms=1000, flags=flags)
        cls.addClassCleanup(cls.cluster.stop)
        for node in cls.cluster.nodes:
            node.token = cls.admin
            cls.prepare(node)
        cls.cluster.start()

    @classmethod
    def set_user(cls, name, *grants):
        request = ledger_pb2.SetUserRequest(user=name, grants=grants, request_id=new_id())
        result = cls.cluster.leader().stubs.ledger.SetUser(request, timeout=seconds(10))
        assert result.verdict == ledger_pb2.OK, result

    @classmethod
    def add_token(cls, name, ttl_ms=None, token=None):
        token = token or "hf_" + secrets.token_urlsafe(32)
        digest = hashlib.sha256(token.encode()).hexdigest()
        request = ledger_pb2.AddTokenRequest(user=name, token_hash=digest, request_id=new_id())
        if ttl_ms is not None:
            request.ttl.FromMilliseconds(ttl_ms)
        result = cls.cluster.leader().stubs.ledger.AddToken(request, timeout=seconds(10))
        assert result.verdict == ledger_pb2.OK, result
        return token


class EachMethod(AccessCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.tokens = {}
        for role in ROLES:
            cls.set_user(f"{role}er", Grant(role=getattr(Grant, role.upper())))
            cls.tokens[role] = cls.add_token(f"{role}er")
        cls.ended = cls.add_token("adminer", ttl_ms=1)
        for node in cls.cluster.followers():
            cls.cluster.wait_caught_up(node)  # a node authorizes pages from its own state

    def outcomes(self, node, channel, path, token, body):
        """By gRPC and JSON; once more where the node has asked the leader about too many unknown callers in this second."""
        found = set()

        def are_answered():
            found.clear()
            found.update((ask_grpc(channel, path, token), ask_http(node.client_address, path, token, body)[0]))
            return not found & {"RESOURCE_EXHAUSTED", 429}

        wait_until(are_answered, "the node asks the leader about nobody")
        return found

    def strangers(self):
        return {
            "nobody": None,
            "a wrong token": "hf_" + "A" * 43,
            "an ended token": self.ended,
            "an ended JWT": self.login.token("adminer", lasts=-100),
            "a JWT of somebody else": Login(WORK.new("other") / "keys").token("adminer"),
        }

    def test_each_method_needs_its_role(self):
        methods = every_method()
        self.assertEqual([path for path, need in methods.items() if need is None], [], "missing in the table of docs/reference/roles.md")
        strangers = self.strangers()
        for node in (self.cluster.leader(), self.cluster.followers()[0]):
            with grpc.insecure_channel(node.client_address) as channel:
                for path, need in methods.items():
                    with self.subTest(node=node.id, path=path):
                        for who, token in strangers.items():
                            self.assertEqual(self.outcomes(node, channel, path, token, b"{}"), STRANGER, who)
                        for role, token in self.tokens.items():
                            may = need in FULFILS[role]
                            body = b"{" if may else b"{}"
                            self.assertEqual(self.outcomes(node, channel, path, token, body), {"INVALID_ARGUMENT", 400} if may else LESSER, role)

    def test_each_page_is_for_readers(self):
        pages = ["/", "/api", "/openapi.json", "/metrics", "/nothing"]
        pages += [f"/console/{file.relative_to(SOURCES / 'console')}" for file in (SOURCES / "console").rglob("*.js")]
        open_pages = {"/console/login.js", "/console/dom.js", "/console/session.js"}  # what the login is made of
        address = self.cluster.nodes[0].client_address
        for path in pages:
            with self.subTest(path=path):
                for who, token in self.strangers().items():
                    status, headers, text = ask_http(address, path, token)
                    self.assertEqual(status, 200 if path in open_pages else 401, who)
                    if path == "/":
                        self.assertIn("<title>Holdfast: log in</title>", text)
                    elif path not in open_pages and path != "/api":
                        self.assertEqual(headers["www-authenticate"], "Bearer")
                self.assertEqual(ask_http(address, path, self.tokens["read"])[0], 404 if path == "/nothing" else 200)

    def test_health_is_for_everybody(self):
        for node in self.cluster.nodes:
            self.assertEqual(ask_http(node.client_address, "/health", None)[0], 200)
            with grpc.insecure_channel(node.client_address) as channel:
                self.assertEqual(ask_grpc(channel, "/grpc.health.v1.Health/Check", "wrong", b""), "OK")

    def test_reflection_is_for_readers(self):
        address = self.cluster.nodes[0].client_address
        for version in ("v1", "v1alpha"):
            with grpc.insecure_channel(address) as channel:
                ask = channel.stream_stream(f"/grpc.reflection.{version}.ServerReflection/ServerReflectionInfo")
                with self.assertRaises(grpc.RpcError) as refused:
                    next(ask(iter([b""]), timeout=seconds(10)))
                self.assertEqual(refused.exception.code(), grpc.StatusCode.UNAUTHENTICATED)
                metadata = [("authorization", f"Bearer {self.tokens['read']}")]
                self.assertTrue(next(ask(iter([b"\x3a\x00"]), timeout=seconds(10), metadata=metadata)))  # list_services

    def test_a_browser_logs_in(self):
        address = self.cluster.nodes[0].client_address
        self.assertEqual(ask_http(address, "/login", "wrong")[0], 401)
        status, headers, _ = ask_http(address, "/login", self.tokens["read"])
        self.assertEqual(status, 200)
        cookie, *attributes = headers["set-cookie"].split("; ")
        self.assertLessEqual({"HttpOnly", "SameSite=Strict", "Path=/"}, set(attributes))
        self.assertNotIn("Secure", attributes)
        proxied = ask_http(address, "/login", self.tokens["read"], headers={"Holdfast-Https": "1"})[1]
        self.assertIn("; Secure", proxied["set-cookie"])
        self.assertIn("/console/main.js", ask_http(address, "/", None, headers={"Cookie": cookie})[2])
        self.assertEqual(ask_http(address, "/holdfast.v1.Ledger/GetStock?sku=x", None, headers={"Cookie": cookie})[0], 404)
        forgotten = ask_http(address, "/", None, headers={"Cookie": "holdfast-token=wrong"})
        self.assertIn("Max-Age=0", forgotten[1]["set-cookie"])
        ended = ask_http(address, "/login", None, headers={"Cookie": cookie, "Holdfast-Logout": "1"})[1]["set-cookie"]
        self.assertIn("Max-Age=0", ended)

    def test_the_actor_is_who_was_authenticated(self):
        command = ledger_pb2.Command(set_stock=set_stock("acted", 5, actor="eve"))
        for node in (self.cluster.leader(), self.cluster.followers()[0]):
            stubs = Stubs(node.client_address, token=self.tokens["stock"])
            self.addCleanup(stubs.close)
            stubs.ledger.SetStock(set_stock("acted", node.id, actor="eve"), timeout=seconds(10))
            for atomic in (False, True):
                command.set_stock.on_hand += 100
                command.set_stock.request_id = "" if atomic else new_id()
                request = ledger_pb2.ExecuteRequest(commands=[command], atomic=atomic, request_id=new_id() if atomic else "")
                stubs.ledger.Execute(request, timeout=seconds(10))
        history = self.cluster.leader().stubs.ledger.ListHistory(ledger_pb2.ListHistoryRequest(sku="acted"))
        self.assertEqual([row.actor for row in history.rows], ["stocker"] * 6)

    def test_an_execute_needs_what_its_commands_need(self):
        stubs = Stubs(self.cluster.leader().client_address, token=self.tokens["sell"])
        self.addCleanup(stubs.close)
        commands = [ledger_pb2.Command(reserve=reserve("both", ("none", 1))), ledger_pb2.Command(set_stock=set_stock("both", 1))]
        with self.assertRaises(grpc.RpcError) as refused:
            stubs.ledger.Execute(ledger_pb2.ExecuteRequest(commands=commands), timeout=seconds(10))
        self.assertEqual(refused.exception.code(), grpc.StatusCode.PERMISSION_DENIED)
        self.assertIn("commands[1]", refused.exception.details())

    def test_refusals_and_admins_acts_are_in_the_audit_log(self):
        address = self.cluster.leader().client_address
        ask_http(address, "/holdfast.v1.Ledger/SetStock", self.tokens["read"], b"{}")
        self.cluster.leader().stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=seconds(10))

        def told():
            events = [json.loads(text) for text in self.audit.read_text().splitlines()]
            refused = [e for e in events if e["event"] == "refused" and e["who"] == "reader" and e["what"].endswith("SetStock")]
            acts = [e for e in events if e["event"] == "admin" and e["who"] == "admin" and e["what"].endswith("TakeSnapshot")]
            counted = any("more calls were refused" in e["outcome"] for e in events)
            return acts and (refused or counted)

        wait_until(told, lambda: self.audit.read_text()[-2000:])

    def test_the_audit_log_has_the_old_and_new_value_of_a_setting(self):
        def change(**values):
            return ledger_pb2.ChangeSettingsRequest(request_id=new_id(), **values)

        ledger = self.cluster.followers()[0].stubs.ledger
        single = change(default_ttl={"seconds": 900}, unusual_units=5000, most_lines=10_000)
        for request in (single, single, change(default_ttl={"seconds": 30 * 86400})):  # a retry, and a refusal
            ledger.ChangeSettings(request)
        batch = [change(unusual_units=7), change(unusual_units=0, default_ttl={"seconds": 1800})]
        ledger.Execute(ledger_pb2.ExecuteRequest(commands=[{"change_settings": each} for each in batch]))
        records = [each for each in map(json.loads, self.audit.read_text().splitlines()) if each["event"] == "setting"]
        self.assertEqual({each["who"] for each in records}, {"admin"})
        self.assertEqual(
            [(each["setting"], each["old"], each["new"]) for each in records[-5:]],
            [
                ("default_ttl", "30m", "15m"),
                ("unusual_units", "none", "5000"),
                ("unusual_units", "5000", "7"),
                ("default_ttl", "15m", "30m"),
                ("unusual_units", "7", "none"),
            ],
        )

    def await_refusal_by_way_of_a_follower(self, token, body, guest, **fields):
        """Its line in the audit log. Refused as often as it takes: after many others one may be counted only."""
        address = self.cluster.followers()[0].client_address
        wanted = {"event": "refused", "what": "/holdfast.v1.Ledger/SetStock", "for": guest, **fields}

        def told():
            ask_http(address, wanted["what"], token, body, {"holdfast-for": guest})
            return any(wanted.items() <= json.loads(line).items() for line in self.audit.read_text().splitlines())

        wait_until(told, lambda: self.audit.read_text()[-2000:], pause=0.1)

    def test_a_refusal_of_which_the_leader_never_hears_is_in_the_audit_log(self):
        """A follower leaves it to the leader who somebody is, and does not hand on a message that is no good."""
        self.await_refusal_by_way_of_a_follower("hf_" + "B" * 43, b"{", "first", who="")
        self.await_refusal_by_way_of_a_follower(self.tokens["read"], b"{", "second", who="reader")

    def test_a_caller_does_not_hide_its_address_from_the_audit_log(self):
        """Anybody may say that it calls for somebody else, and the leader sees only the follower that hands the call on."""
        self.await_refusal_by_way_of_a_follower(self.tokens["read"], b'{"sku": "tea", "on_hand": 1}', "elsewhere", who="reader", via="127.0.0.1")


class Changes(AccessCase):
    def test_a_role_for_some_stocks(self):
        self.set_user("till", Grant(role=Grant.SELL, sku_prefix="A"))
        stubs = Stubs(self.cluster.followers()[0].client_address, token=self.add_token("till"))
        self.addCleanup(stubs.close)
        admin = self.cluster.leader().stubs.ledger
        for sku in ("A1", "B1"):
            admin.SetStock(set_stock(sku, 10))
        admin.Reserve(reserve("theirs", ("B1", 1)))
        self.assertEqual(stubs.ledger.GetStock(get_stock("A1")).stock.on_hand, 10)
        self.assertEqual(stubs.ledger.Reserve(reserve("mine", ("A1", 1))).verdict, ledger_pb2.OK)
        self.assertEqual(stubs.ledger.Deduct(ledger_pb2.DeductRequest(order_id="mine")).verdict, ledger_pb2.OK)
        for call, request in (
            (stubs.ledger.GetStock, get_stock("B1")),
            (stubs.ledger.Reserve, reserve("other", ("B1", 1))),
            (stubs.ledger.Release, ledger_pb2.ReleaseRequest(order_id="theirs")),
            (stubs.ledger.ListStock, ledger_pb2.ListStockRequest(sku_prefix="B")),
        ):
            with self.assertRaises(grpc.RpcError) as refused:
                call(request, timeout=seconds(10))
            self.assertEqual(refused.exception.code(), grpc.StatusCode.PERMISSION_DENIED, refused.exception)
        self.assertEqual(len(stubs.ledger.ListStock(ledger_pb2.ListStockRequest(sku_prefix="A")).stocks), 1)

    def command_line_of(self, token):
        def run(*words, status=0):
            done = holdfast(*words, endpoints=self.cluster.endpoints, environment={"HOLDFAST_TOKEN": token})
            self.assertEqual(done.returncode, status, done)
            return done.stdout + done.stderr

        return run

    def test_the_staff_of_a_warehouse_ships_from_it_and_receives_into_it(self):
        self.set_user("north", Grant(role=Grant.STOCK, warehouse=2))
        self.set_user("south", Grant(role=Grant.STOCK, warehouse=3))
        north, south = (self.command_line_of(self.add_token(name)) for name in ("north", "south"))
        north("stock", "set", "crate", 10, "--warehouse", 2)
        south("transfer", "ship", "truck", "crate=4@2", "--to", 3, status=DENIED)
        north("stock", "transfer", "crate=4@2", "--to", 3, status=DENIED)
        north("transfer", "ship", "truck", "crate=4@2", "--to", 3)
        north("transfer", "receive", "truck", status=DENIED)
        self.assertIn("crate", south("transfer", "list", "truck"))
        south("transfer", "receive", "truck", "crate=3@2")
        south("transfer", "cancel", "truck", status=DENIED)
        north("transfer", "cancel", "truck")
        for user, warehouse, on_hand in ((north, 2, 7), (south, 3, 3)):
            self.assertEqual(json.loads(user("export", "stock", "--json", "--warehouse", warehouse))["on_hand"], on_hand)

    def test_confirming_and_checking_sources_stay_within_the_scope(self):
        self.set_user("till", Grant(role=Grant.SELL, warehouse=4))
        till, admin = self.command_line_of(self.add_token("till")), self.command_line_of(self.admin)
        for warehouse in (1, 4):
            admin("stock", "set", "jug", 10, "--warehouse", warehouse)
        admin("order", "reserve", "elsewhere", "jug=1@1")
        till("order", "confirm", "elsewhere", status=DENIED)
        till("order", "reserve", "elsewhere", "jug=1@4", "--add-lines", "--confirm", status=DENIED)
        till("order", "reserve", "own", "jug=1@4", "--confirm")
        till("order", "reserve", "elsewhere", "jug=1@4", "--add-lines", "--replaces", "own", status=DENIED)
        till("stock", "check", "jug=1", "--sources", "4")
        till("stock", "check", "jug=1", "--sources", "4,1", status=DENIED)

    def test_a_user_with_a_prefix_counts_and_exports_its_skus(self):
        self.set_user("tea", Grant(role=Grant.STOCK, sku_prefix="TEA"))
        tea, admin = self.command_line_of(self.add_token("tea")), self.command_line_of(self.admin)
        for sku in ("TEA1", "COFFEE"):
            admin("stock", "set", sku, 10)
        tea("count", "open", "teas", "TEA1")
        tea("count", "submit", "teas", "TEA1=9")
        self.assertIn("TEA1", tea("count", "show", "teas"))
        tea("count", "post", "teas")
        admin("count", "open", "drinks", "TEA1", "COFFEE")
        tea("count", "show", "drinks", status=DENIED)

        for kind, rows in (("stock", 1), ("history", 2)):
            for narrowing in ((), ("--sku-prefix", "TEA")):
                exported = tea("export", kind, "--json", *narrowing).splitlines()
                self.assertEqual([json.loads(row)["sku"] for row in exported], ["TEA1"] * rows)
        partial = admin("export", "history", WORK.new("export") / "tea.csv", "--done", "--sku-prefix", "TEA", status=2)
        self.assertIn("complete export", partial)

    def test_figures_are_for_who_may_see_all_stocks(self):
        address = self.cluster.leader().client_address
        for grant, status in ((Grant(role=Grant.READ, sku_prefix="A"), 403), (Grant(role=Grant.SELL, warehouse=2), 403), (Grant(role=Grant.READ), 200)):
            self.set_user("monitor", grant)
            token = self.add_token("monitor")
            told, _, text = ask_http(address, "/metrics", token)
            self.assertEqual((told, "the role read for all SKUs and warehouses" in text), (status, status == 403), text[:300])
            self.assertEqual(ask_http(address, "/openapi.json", token)[0], 200)

    def test_a_watch_ends_with_the_right_to_it(self):
        self.set_user("watcher", Grant(role=Grant.READ))
        token = self.add_token("watcher")
        for node in self.cluster.nodes:
            stubs = Stubs(node.client_address, token=token)
            self.addCleanup(stubs.close)
            events = stubs.ledger.Watch(ledger_pb2.WatchRequest(), timeout=seconds(60))
            next(events)  # it has begun
            self.set_user("watcher")
            with self.assertRaises(grpc.RpcError) as ended:
                for _ in events:
                    pass
            self.assertEqual(ended.exception.code(), grpc.StatusCode.PERMISSION_DENIED)
            self.set_user("watcher", Grant(role=Grant.READ))

    def test_a_read_that_waits_is_judged_when_it_is_answered(self):
        self.set_user("early", Grant(role=Grant.READ))
        token = self.add_token("early")
        admin = self.cluster.leader().stubs.ledger
        for node in (self.cluster.leader(), self.cluster.followers()[0]):
            stubs = Stubs(node.client_address, token=token)
            self.addCleanup(stubs.close)
            self.set_user("early", Grant(role=Grant.READ))
            index = admin.SetStock(set_stock("awaited", node.id), timeout=seconds(10)).log_index
            self.cluster.wait_caught_up(node)  # a follower that lacks the role would forward the read
            request = ledger_pb2.GetStockRequest(sku="awaited", min_log_index=index)
            stubs.ledger.GetStock(request, timeout=seconds(10))
            request.min_log_index = index + 20
            waiting = stubs.ledger.GetStock.future(request, timeout=seconds(30))
            wait_until(lambda: "\nholdfast_waiting_reads 1\n" in ask_http(node.client_address, "/metrics", self.admin)[2], "the read does not wait")
            self.set_user("early")
            for _ in range(20):
                admin.SetStock(set_stock("awaited", 1, request_id=new_id()), timeout=seconds(10))
            self.assertEqual(waiting.code(), grpc.StatusCode.PERMISSION_DENIED)

    def test_who_shows_what_is_no_token_is_not_anonymous(self):
        self.set_user("anonymous", Grant(role=Grant.READ))
        self.addCleanup(self.set_user, "anonymous")
        for node in (self.cluster.leader(), self.cluster.followers()[0]):
            path = "/holdfast.v1.Ledger/GetStock?sku=none"
            wait_until(lambda: ask_http(node.client_address, path, None)[0] == 404, "nobody may read")
            self.assertEqual(ask_http(node.client_address, path, None, headers={"Authorization": "Basic eDp5"})[0], 401)

    def test_a_jwt_has_the_roles_that_it_names(self):
        self.set_user("tills", Grant(role=Grant.SELL))
        address = self.cluster.leader().client_address
        path = "/holdfast.v1.Ledger/Reserve"
        self.assertEqual(ask_http(address, path, self.login.token("bob"), b"{")[0], 403)
        self.assertEqual(ask_http(address, path, self.login.token("bob", roles=["tills"]), b"{")[0], 400)

    def test_the_command_line_shows_a_token(self):
        token = {"HOLDFAST_TOKEN": self.admin}
        for node in self.cluster.nodes:
            self.assertEqual(holdfast("stock", "set", "a", node.id, endpoints=node.client_address, environment=token).returncode, 0)
        refused = holdfast("stock", "get", "a", endpoints=self.cluster.endpoints)
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("no token was sent: use --token-file FILE or set HOLDFAST_TOKEN", refused.stderr)
        refused = holdfast("cluster", "snapshot", endpoints=self.cluster.endpoints)
        self.assertIn("--token-file", refused.stderr)
        refused = holdfast("stock", "set", "a", "1", endpoints=self.cluster.endpoints, environment={"HOLDFAST_TOKEN": "wrong"})
        self.assertIn("the token was read from HOLDFAST_TOKEN", refused.stderr)
        for wrong, problem in ((self.admin[:-1], "is malformed"), ("hf_" + "x" * 43, "is unknown or was revoked")):
            for words in (("stock", "get", "a"), ("cluster", "snapshot")):
                refused = holdfast(*words, endpoints=self.cluster.endpoints, environment={"HOLDFAST_TOKEN": wrong})
                self.assertEqual(refused.returncode, 3)
                self.assertIn(f"the token {problem}", refused.stderr)
                self.assertNotIn("authentication is required", refused.stderr)

    def test_a_gateway_shows_its_token_and_takes_a_new_one(self):
        self.set_user("gateway", Grant(role=Grant.SELL), Grant(role=Grant.STOCK))
        file = WORK.new("gateway") / "token"
        file.write_text("not-yet-known")
        address = new_address()
        command = [BUILD / "gateway/holdfast-gateway", "--address", address, "--endpoints", self.cluster.endpoints, "--token-file", file]
        with (file.parent / "log").open("wb") as log:
            gateway = spawn(command, stdout=log, stderr=log)
        self.addCleanup(gateway.wait)
        self.addCleanup(gateway.terminate)

        def health():
            try:
                return ask_http(address, "/health", None)[0]
            except OSError:
                return None

        wait_until(lambda: health() == 503, "the gateway has no answer of the cluster, and says so")
        file.write_text(self.add_token("gateway") + "\n")
        wait_until(lambda: health() == 200, "the new token is in use", 30)


class WhoseStateIsOld(AccessCase):
    @classmethod
    def setUpClass(cls):
        cls.disks = []
        super().setUpClass()

    @classmethod
    def prepare(cls, node):
        cls.disks.append(Disk(node))

    def test_a_follower_that_is_behind_turns_nobody_away(self):
        follower = self.cluster.followers()[0]
        disk = self.disks[self.cluster.nodes.index(follower)]
        self.addCleanup(disk.mend)
        # So long it has none of what the others commit. A state is old after an election timeout, and a crowded machine has a longer one.
        disk.fail(f"sync /log/ {4 * self.cluster.election_timeout_ms}")
        self.set_user("new", Grant(role=Grant.READ))
        token = self.add_token("new")
        wait_until(lambda: ask_http(follower.client_address, "/metrics", token)[0] == 503, "it knows who may call it", 20)
        disk.mend()
        wait_until(lambda: ask_http(follower.client_address, "/metrics", token)[0] == 200, "it does not learn of the new user", 20)

    def test_a_leader_that_has_an_old_state_believes_nobody(self):
        self.set_user("gone", Grant(role=Grant.STOCK))
        token = self.add_token("gone")
        crash_before_it_is_stored(self.cluster, self.disks, lambda: self.set_user("gone"))
        stubs = Stubs(self.cluster.leader().client_address, token=token)
        self.addCleanup(stubs.close)
        with self.assertRaises(grpc.RpcError) as refused:
            stubs.ledger.SetStock(set_stock("late", 1), timeout=seconds(20))
        self.assertEqual(refused.exception.code(), grpc.StatusCode.PERMISSION_DENIED, refused.exception)


class WhoHasOldUsers(AccessCase):
    """A node that does not know a new token says nothing against it."""

    def test_a_leader_that_was_replaced_refuses_nobody(self):
        old = self.cluster.leader()
        token = "hf_" + secrets.token_urlsafe(32)
        caller = Stubs(old.client_address, token=token)
        self.addCleanup(caller.close)
        with self.assertRaises(grpc.RpcError) as refused:
            caller.ledger.SetStock(set_stock("new", 1), timeout=seconds(10))
        self.assertEqual(refused.exception.code(), grpc.StatusCode.UNAUTHENTICATED)
        old.pause()
        self.addCleanup(old.resume)
        self.set_user("shop", Grant(role=Grant.STOCK))  # by the leader that the others elect
        self.add_token("shop", token=token)
        waiting = [caller.ledger.SetStock.future(set_stock("new", 1), timeout=seconds(30)) for _ in range(20)]
        time.sleep(0.1)  # they are in its socket
        old.resume()
        self.assertLessEqual({call.code() for call in waiting}, {grpc.StatusCode.OK, grpc.StatusCode.UNAVAILABLE})

    def test_more_calls_than_the_leader_is_asked_about(self):
        follower = self.cluster.followers()[0]
        message = set_stock("none", 1).SerializeToString()
        stranger = [("authorization", "Bearer unheard-of")]
        heard = set()

        def flood():
            """In one write: a client on a busy machine does not make so many calls in a second."""
            with http2.Connection(follower.client_address, timeout=seconds(30)) as caller:
                streams = [caller.new_stream() for _ in range(500)]
                caller.send(b"".join(http2.request_bytes(each, "/holdfast.v1.Ledger/SetStock", message, extra=stranger) for each in streams))
                heard.update(caller.wait(each).grpc_status for each in streams)
            return len(heard) > 1

        wait_until(flood, "all were answered by the leader", 30)
        self.assertEqual(heard, {grpc.StatusCode.UNAUTHENTICATED.value[0], grpc.StatusCode.RESOURCE_EXHAUSTED.value[0]})


class UnderLoad(AccessCase):
    def test_nobody_who_retries_notices_changes(self):
        selling = [Grant(role=Grant.SELL), Grant(role=Grant.STOCK)]
        self.set_user("shop", *selling)
        load = Load(self.cluster, clients=3, token=self.add_token("shop"))
        self.addCleanup(load.stop)
        for node in self.cluster.nodes:
            load.wait_more(20)
            self.set_user("shop", Grant(role=Grant.ADMIN))
            load.token = self.add_token("shop")  # good at each node at once
            load.wait_more(20)
            self.set_user("shop", *selling)
            node.close_stubs()
            node.kill()
            node.start()
            self.cluster.wait_ready()
        load.wait_more(20)
        load.stop()
        load.check(self)


class ByCertificate(AccessCase):
    """Clients speak TLS, and may show a certificate; so do nodes to each other."""

    @classmethod
    def setUpClass(cls):
        cls.certificates = Certificates()
        cls.unnamed = grpc.ssl_channel_credentials(cls.certificates.read("ca.crt"))
        super().setUpClass()

    @classmethod
    def prepare(cls, node):
        node.environment = {**cls.certificates.node("require"), "HOLDFAST_CLIENT_CERTS": "none"}
        node.credentials = cls.unnamed

    def open(self, node, credentials, token=None):
        stubs = Stubs(node.client_address, credentials, token)
        self.addCleanup(stubs.close)
        return stubs.ledger

    def test_a_certificate_names_its_user(self):
        self.set_user("orders", Grant(role=Grant.STOCK))
        for node in self.cluster.nodes:  # the followers vouch for it at the leader
            ledger = self.open(node, self.certificates.credentials)
            self.assertEqual(ledger.SetStock(set_stock("named", node.id, actor="eve"), timeout=seconds(10)).verdict, ledger_pb2.OK)
        history = self.cluster.leader().stubs.ledger.ListHistory(ledger_pb2.ListHistoryRequest(sku="named"))
        self.assertEqual({row.actor for row in history.rows}, {"orders"})

    def test_only_a_node_may_vouch(self):
        forged = [("holdfast-forwarded", "1"), ("holdfast-caller", "orders")]
        for credentials in (self.unnamed, self.certificates.credentials):
            ledger = self.open(self.cluster.leader(), credentials)
            with self.assertRaises(grpc.RpcError) as refused:
                ledger.SetStock(set_stock("forged", 1), metadata=forged, timeout=seconds(10))
            self.assertEqual(refused.exception.code(), grpc.StatusCode.UNAUTHENTICATED)

    def test_a_gateways_certificate_vouches_for_nobody(self):
        """It is good for servers alone, so a node does not even take the connection."""
        files = self.certificates
        credentials = grpc.ssl_channel_credentials(files.read("ca.crt"), files.read("localhost.key"), files.read("localhost.crt"))
        forged = [("holdfast-forwarded", "1"), ("holdfast-caller", "orders")]
        with self.assertRaises(grpc.RpcError) as refused:
            self.open(self.cluster.leader(), credentials).SetStock(set_stock("forged", 1), metadata=forged, timeout=seconds(10))
        self.assertEqual(refused.exception.code(), grpc.StatusCode.UNAVAILABLE)


if __name__ == "__main__":
    harness.main()
