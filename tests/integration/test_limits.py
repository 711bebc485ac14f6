#!/usr/bin/python3
"""A ledger that is read-only, and how much one caller may ask: what is refused, in which words, and that all others go on."""

import concurrent.futures
import functools
import http.client
import json

import harness  # first: it finds grpcio and the stubs
import grpc
from holdfast.v1 import ledger_pb2
from holdfast.v1.ledger_pb2 import Grant

from certificates import Certificates
from cluster import Cluster, Stubs, adjust_stock, execute, get_stock, reserve, set_stock, verdict_name
from disk_faults import Disk, crash_before_it_is_stored
from harness import holdfast, seconds, wait_until
from test_access import AccessCase, ask_http, new_id


def status_of(call, *arguments, **options):
    """The name of the status, and the words."""
    try:
        call(*arguments, timeout=seconds(10), **options)
    except grpc.RpcError as error:
        return error.code().name, error.details()
    return "OK", ""


class ReadOnly(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(3)
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start()

    def settings(self, **settings):
        request = ledger_pb2.ChangeSettingsRequest(request_id=new_id(), **settings)
        result = self.cluster.leader().stubs.ledger.ChangeSettings(request, timeout=seconds(10))
        self.assertEqual(verdict_name(result.verdict), "OK")

    def health(self, node, service):
        return ask_http(node.client_address, f"/health?service={service}", None)[0]

    def test_commands_wait_for_its_end(self):
        leader = self.cluster.leader()
        ledger = leader.stubs.ledger
        ledger.SetStock(set_stock("TEA", 5), timeout=seconds(10))
        short = reserve("short", ("TEA", 2))
        short.ttl.FromMilliseconds(1000)
        ledger.Reserve(short, timeout=seconds(10))
        tool = holdfast("settings", "read_only=yes", "--actor", "anna", "--reason", "moving house", "--endpoints", leader.client_address)
        self.assertEqual(tool.returncode, 0, tool.stderr)
        self.addCleanup(self.settings, read_only=False)
        self.settings(most_lines=200, actor="bob")  # who is not the one that has switched it on
        again = reserve("later", ("TEA", 1))
        for node in self.cluster.nodes:  # each passes it on, or refuses it
            status, words = status_of(node.stubs.ledger.Reserve, again)
            self.assertEqual(status, "FAILED_PRECONDITION")
            self.assertRegex(words, r"read-only since 20\S+Z, set by anna \(moving house\)\. To allow writes, run: holdfast settings read_only=no")
            wait_until(lambda: "anna" in node.status().read_only, "a node does not tell")
            wait_until(lambda: self.health(node, "commands") == 503, "health does not tell")
            self.assertEqual(self.health(node, ""), 200)  # it answers reads
            self.assertIn("\nholdfast_read_only 1\n", ask_http(node.client_address, "/metrics", None)[2])
        for atomic in (False, True):
            batch = execute(again)
            batch.atomic = atomic
            if atomic:
                batch.request_id = new_id()
            self.assertEqual(status_of(ledger.Execute, batch)[0], "FAILED_PRECONDITION")
        # Holds expire, and reads are answered.
        wait_until(lambda: ledger.GetStock(get_stock("TEA"), timeout=seconds(10)).stock.reserved == 0, "the hold does not end")
        tool = holdfast("cluster", "status", "--endpoints", leader.client_address)
        self.assertEqual(tool.stderr.count("set by anna"), 1, tool.stderr)
        self.assertIn("commands are refused", tool.stdout)
        tool = holdfast("stock", "set", "TEA", "7", "--endpoints", leader.client_address)
        self.assertEqual((tool.returncode, "(moving house)" in tool.stderr), (1, True), tool)
        # What was refused was no answer: the same request is new.
        self.settings(read_only=False)
        self.assertEqual(verdict_name(ledger.Reserve(again, timeout=seconds(10)).verdict), "OK")
        wait_until(lambda: self.health(leader, "commands") == 200, "health does not tell")
        self.assertEqual(leader.status().read_only, "")

    def test_a_leader_that_has_an_old_state_waits_for_the_latest(self):
        cluster = self.new_cluster()
        disks = [Disk(node) for node in cluster.nodes]
        cluster.start()
        settings = ledger_pb2.ChangeSettingsRequest(request_id=new_id(), read_only=True)
        leader = cluster.leader()
        crash_before_it_is_stored(cluster, disks, lambda: leader.stubs.ledger.ChangeSettings(settings, timeout=seconds(10)))
        self.assertEqual(status_of(cluster.leader().stubs.ledger.SetStock, set_stock("TEA", 5))[0], "FAILED_PRECONDITION")


class OfAddresses(harness.TestCase):
    """Nobody asks who calls: an address has limits."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(1, flags=("--call-rate", "5", "--calls-at-once", "50"))
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start()

    def test_a_busy_address_has_to_wait(self):
        node = self.cluster.nodes[0]
        ledger = node.stubs.ledger
        statuses = [status_of(ledger.GetStock, get_stock("NONE")) for _ in range(50)]
        refused = [words for status, words in statuses if status == "RESOURCE_EXHAUSTED"]
        self.assertGreater(len(refused), 0)
        self.assertIn("this caller may send 5 calls per second", refused[0])
        # As HTTP has it.
        wait_until(lambda: ask_http(node.client_address, "/holdfast.v1.Ledger/GetStock?sku=NONE", None)[0] == 429, "it is let in")
        status, headers, _ = ask_http(node.client_address, "/holdfast.v1.Ledger/GetStock?sku=NONE", None)
        while status != 429:
            status, headers, _ = ask_http(node.client_address, "/holdfast.v1.Ledger/GetStock?sku=NONE", None)
        self.assertEqual(headers["Retry-After"], "1")
        self.assertEqual(headers["holdfast-limited"], "1")  # so libholdfast gathers no reads
        # Whoever looks after the cluster gets through.
        for _ in range(50):
            self.assertIsNotNone(node.status())
        # libholdfast waits, and nothing is lost.
        self.assertEqual(holdfast("stock", "set", "TEA", "0", "--endpoints", node.client_address).returncode, 0)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            add = functools.partial(holdfast, "stock", "adjust", "TEA", "+1", "--reason", "TEST", "--endpoints", node.client_address, "--timeout", "20s")
            results = list(pool.map(lambda _: add(), range(15)))
        self.assertEqual({result.returncode for result in results}, {0}, [result.stderr for result in results])


class HandedOn(harness.TestCase):
    """What a follower hands on counts for its client, and nobody else can say that it does."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(flags=("--call-rate", "1"))

    def command_from(self, host, node, headers):
        """The HTTP status of a command that somebody sends who calls from this address."""
        connection = http.client.HTTPConnection(node.client_address, source_address=(host, 0), timeout=seconds(10))
        self.addCleanup(connection.close)
        body = json.dumps({"sku": "TEA", "on_hand": 1, "request_id": new_id()})
        connection.request("POST", "/holdfast.v1.Ledger/SetStock", body, {"Content-Type": "application/json", **headers})
        return connection.getresponse().status

    def test_each_client_of_a_follower_has_its_own_limit(self):
        follower = self.cluster.followers()[0]
        self.assertEqual({self.command_from(f"127.9.0.{i}", follower, {}) for i in range(1, 41)}, {200})

    def test_only_from_where_nodes_are_a_call_is_believed_to_be_handed_on(self):
        leader = self.cluster.leader()
        told = [self.command_from("127.9.1.1", leader, {"holdfast-forwarded": f"10.0.0.{i}"}) for i in range(1, 41)]
        self.assertIn(429, told)


class OfAddressesByTls(harness.TestCase):
    def test_only_a_node_hands_calls_on(self):
        certificates = Certificates()
        cluster = self.new_cluster(1)
        cluster.flags = ("--call-rate", "5")
        node = cluster.nodes[0]
        node.environment = certificates.node("require")
        node.credentials = certificates.credentials
        cluster.start()
        forged = [("holdfast-forwarded", "1")]
        statuses = {status_of(node.stubs.ledger.GetStock, get_stock("NONE"), metadata=forged)[0] for _ in range(50)}
        self.assertIn("RESOURCE_EXHAUSTED", statuses)


class OfUsers(AccessCase):
    def limited(self, name, *limits, node=None):
        request = ledger_pb2.SetUserRequest(user=name, grants=[Grant(role=Grant.STOCK), Grant(role=Grant.SELL)], limits=limits, request_id=new_id())
        self.assertEqual(self.cluster.leader().stubs.ledger.SetUser(request, timeout=seconds(10)).verdict, ledger_pb2.OK)
        stubs = Stubs((node or self.cluster.leader()).client_address, token=self.add_token(name))
        self.addCleanup(stubs.close)
        return stubs.ledger

    def test_a_method_has_its_own(self):
        ledger = self.limited("slow", ledger_pb2.CallLimit(method="AdjustStock", per_second=1, burst=2))
        ledger.SetStock(set_stock("MUG", 0), timeout=seconds(10))
        statuses = [status_of(ledger.AdjustStock, adjust_stock("MUG", 1, new_id())) for _ in range(20)]
        refused = [words for status, words in statuses if status == "RESOURCE_EXHAUSTED"]
        self.assertGreater(len(refused), 0)
        self.assertIn("1 AdjustStock calls per second", refused[0])
        done = sum(status == "OK" for status, _ in statuses)
        self.assertEqual(ledger.GetStock(get_stock("MUG"), timeout=seconds(10)).stock.on_hand, done)
        # In an Execute they are calls, too, and may run up a debt.
        wait_until(lambda: status_of(ledger.Execute, execute(*[adjust_stock("MUG", 1, new_id()) for _ in range(50)]))[0] == "OK", "the bucket does not fill")
        self.assertEqual(status_of(ledger.Execute, execute(adjust_stock("MUG", 1, new_id())))[0], "RESOURCE_EXHAUSTED")
        self.assertEqual(status_of(ledger.AdjustStock, adjust_stock("MUG", 1, new_id()))[0], "RESOURCE_EXHAUSTED")
        self.assertEqual(status_of(ledger.Reserve, reserve(new_id(), ("MUG", 1)))[0], "OK")
        # Another user has none, nor has this one any more.
        self.assertEqual(status_of(self.limited("fast").AdjustStock, adjust_stock("MUG", 1, new_id()))[0], "OK")
        free = self.limited("slow")
        self.assertEqual({status_of(free.AdjustStock, adjust_stock("MUG", 1, new_id()))[0] for _ in range(20)}, {"OK"})

    def test_what_followers_hand_on_counts_at_the_leader(self):
        limit = ledger_pb2.CallLimit(method="AdjustStock", per_second=1, burst=2)
        first, second = (self.limited("spread", limit, node=node) for node in self.cluster.followers())
        first.SetStock(set_stock("CUP", 0), timeout=seconds(10))
        first.Execute(execute(*[adjust_stock("CUP", 1, new_id()) for _ in range(1000)]), timeout=seconds(10))
        with self.assertRaises(grpc.RpcError) as refused:  # of the other follower it is the first call
            second.AdjustStock(adjust_stock("CUP", 1, new_id()), timeout=seconds(10))
        self.assertEqual(refused.exception.code(), grpc.StatusCode.RESOURCE_EXHAUSTED)
        self.assertGreater(int(dict(refused.exception.trailing_metadata())["grpc-retry-pushback-ms"]), 100000)
        for node in self.cluster.nodes:  # it is the user's limit, so no node is overloaded
            self.assertIn("\nholdfast_calls_overloaded_total 0\n", ask_http(node.client_address, "/metrics", self.admin)[2])

    def test_a_limit_is_for_a_method_that_there_is(self):
        request = ledger_pb2.SetUserRequest(user="x", limits=[ledger_pb2.CallLimit(method="Steal", per_second=1)], request_id=new_id())
        status, words = status_of(self.cluster.leader().stubs.ledger.SetUser, request)
        self.assertEqual((status, "the ledger has no method Steal" in words), ("INVALID_ARGUMENT", True), words)


if __name__ == "__main__":
    harness.main()
