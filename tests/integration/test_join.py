#!/usr/bin/python3
"""A cluster is created once: --join, `cluster init`, `cluster replace`, and wiped nodes under --initial-cluster."""

import json
import shutil
import signal
import subprocess

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from harness import holdfast, seconds, wait_until
from holdfast.v1 import cluster_pb2

from cluster import HOST, Client, Cluster, Node, get_stock, set_stock

State = cluster_pb2.EnrollmentResponse.State
TOKEN = "the-admin-token-of-this-test"


def enrollment(node):
    """None if the node does not answer."""
    try:
        return node.stubs.cluster.GetEnrollment(cluster_pb2.GetEnrollmentRequest(), timeout=seconds(2))
    except grpc.RpcError:
        return None


def start(*nodes):
    for node in nodes:
        node.start()
    for node in nodes:
        wait_until(lambda node=node: enrollment(node), f"the node does not answer; see {node.log_path}", 20)


def prepare(node, **plan):
    return node.stubs.cluster.PrepareEnrollment(cluster_pb2.PrepareEnrollmentRequest(**plan), timeout=seconds(20))


def commit(node, cluster_id, node_id):
    request = cluster_pb2.CommitEnrollmentRequest(cluster_id=cluster_id, node_id=node_id)
    node.stubs.cluster.CommitEnrollment(request, timeout=seconds(20))
    wait_until(node.status, f"the node does not start; see {node.log_path}", 20)


def lose_disk(*nodes):
    for node in nodes:
        node.kill()
    for node in nodes:
        shutil.rmtree(node.data)


class JoinCase(harness.TestCase):
    def empty_cluster(self, size=3, flags=()):
        cluster = Cluster(size, flags=("--log-segment-bytes", "1MiB", *flags))
        self.addCleanup(cluster.stop)
        for node in cluster.nodes:
            node.told = ["--join", cluster.endpoints, "--peer-address", node.peer_address]
        return cluster

    def initialized_cluster(self, size=3):
        cluster = self.empty_cluster(size)
        start(*cluster.nodes)
        self.verb(cluster, "init")
        self.assertEqual(holdfast("stock", "set", "sku", 10, endpoints=cluster.endpoints).returncode, 0)
        return cluster

    def spare_node(self, cluster, node_id):
        node = Node(cluster, node_id, cluster.directory)
        node.told = ["--join", cluster.endpoints, "--peer-address", node.peer_address]
        cluster.others.append(node)
        start(node)
        return node

    def verb(self, cluster, *words, status=0, environment=None):
        done = holdfast("cluster", *words, endpoints=cluster.endpoints, environment=environment, timeout=30)
        self.assertEqual(done.returncode, status, done)
        return done.stdout + done.stderr

    def assert_fails(self, code, call, *arguments, **keywords):
        with self.assertRaises(grpc.RpcError) as caught:
            call(*arguments, **keywords)
        self.assertEqual(caught.exception.code(), code, caught.exception.details())

    def assert_members(self, cluster, voters, standbys=()):
        expected = dict.fromkeys(voters, cluster_pb2.Member.VOTER) | dict.fromkeys(standbys, cluster_pb2.Member.STANDBY)
        self.assertEqual({member.node_id: member.role for member in cluster.leader().status(5).members}, expected)

    def assert_has_stock(self, node):
        client = Client([node.client_address])
        self.addCleanup(client.close)
        self.assertEqual(client.call("GetStock", get_stock("sku")).stock.on_hand, 10)


class Init(JoinCase):
    def prepare_founders(self, cluster, count):
        """An init that is interrupted after this many nodes."""
        founders = [node.peer_address for node in cluster.nodes]
        cluster_id = ""
        for node in cluster.nodes[:count]:
            cluster_id = prepare(node, cluster_id=cluster_id, node_id=node.id, founders=founders).cluster_id
        return cluster_id

    def test_a_new_directory_with_only_an_id_is_pointed_to_join(self):
        command = [harness.HOLDFASTD, "--id", "1", "--data", harness.WORK.new("new") / "data"]
        refused = subprocess.run(command, capture_output=True, text=True, timeout=seconds(20), check=False)
        self.assertEqual(refused.returncode, 2)
        self.assertRegex(refused.stderr, "is new .*use --join .*--initial-cluster")

    def test_empty_nodes_wait_for_init_which_works_once(self):
        cluster = self.empty_cluster()
        first, second, third = cluster.nodes
        start(first, second)
        self.assertFalse(first.serving())
        self.assert_fails(grpc.StatusCode.UNAVAILABLE, first.stubs.ledger.SetStock, set_stock("sku", 1))
        status = self.verb(cluster, "status", status=3)
        self.assertIn("holdfast cluster init", status)
        self.assertNotIn("--tls-ca", status)
        self.assertIn(third.client_address, self.verb(cluster, "init", status=3))
        self.assertFalse(first.data.exists(), "a refused init has changed something")
        second.process.send_signal(signal.SIGHUP)
        wait_until(lambda: second.log_events("reload"), "SIGHUP is not answered")
        self.assertEqual(second.terminate(), 0)

        start(second, third)
        rows = [json.loads(line) for line in self.verb(cluster, "init", "-o", "json").splitlines()]
        self.assertEqual([row["endpoint"] for row in rows], cluster.endpoints.split(","))
        for node, row in zip(cluster.nodes, rows, strict=True):
            status = node.status(5)
            self.assertEqual((status.cluster_id, status.node_id), (row["cluster_id"], node.id))
            self.assertEqual(status.ledger_version, status.ledger_version_known)
        cluster.leader().stubs.ledger.SetStock(set_stock("sku", 10))
        self.assertIn("already initialized", self.verb(cluster, "init", status=1))

        for node in cluster.nodes:
            node.kill()
        start(*cluster.nodes)
        self.assert_has_stock(third)
        third.process.send_signal(signal.SIGHUP)
        reloaded = wait_until(lambda: third.log_events("reload"), "SIGHUP is not answered")[0]
        self.assertEqual((reloaded["changed"], reloaded["needs_restart"]), ("nothing", "nothing"))
        cluster.check_sound()

    def test_the_same_addresses_give_another_cluster_id(self):
        cluster = self.initialized_cluster(1)
        (node,) = cluster.nodes
        before = node.status(5).cluster_id
        lose_disk(node)
        start(node)
        self.verb(cluster, "init")
        self.assertNotEqual(node.status(5).cluster_id, before)

    def test_an_init_that_was_interrupted_while_preparing(self):
        cluster = self.empty_cluster()
        start(*cluster.nodes)
        cluster_id = self.prepare_founders(cluster, 2)
        cluster.nodes[0].kill()
        start(cluster.nodes[0])
        self.assertIn(cluster_id, self.verb(cluster, "init"))

    def test_an_init_that_was_interrupted_while_committing(self):
        cluster = self.empty_cluster()
        first, second, _ = cluster.nodes
        start(*cluster.nodes)
        cluster_id = self.prepare_founders(cluster, 3)
        plan = (first.data / "enrollment").read_bytes()
        commit(first, cluster_id, 1)
        first.kill()
        second.kill()
        (first.data / "enrollment").write_bytes(plan)  # as if it had crashed just before removing it
        start(first, second)
        self.assertFalse((first.data / "enrollment").exists())
        self.assertIn(cluster_id, self.verb(cluster, "init"))
        cluster.check_sound()

    def test_init_does_not_take_lost_disks_for_an_interruption(self):
        cluster = self.initialized_cluster()
        *lost, survivor = cluster.nodes
        lose_disk(*lost)
        survivor.kill()
        start(*lost)
        self.assertIn("must answer", self.verb(cluster, "init", status=3))
        start(survivor)
        self.assertIn("already initialized", self.verb(cluster, "init", status=1))
        self.assertEqual([enrollment(node).state for node in lost], [State.EMPTY, State.EMPTY])

    def test_init_refuses_different_join_lists(self):
        cluster = self.empty_cluster(2)
        first, second = cluster.nodes
        second.told[1] = second.client_address
        start(first, second)
        self.assertIn("different join list", self.verb(cluster, "init", status=1))
        self.assertFalse(first.data.exists())

    def test_invalid_plans_change_nothing(self):
        cluster = self.empty_cluster(1)
        (node,) = cluster.nodes
        start(node)
        valid_id, own = "0123456789abcdef", node.peer_address
        for plan in (
            {"cluster_id": valid_id},
            {"node_id": 1},
            {"node_id": 1, "cluster_id": "0" * 16},
            {"node_id": 2, "founders": ["a:1", own]},
            {"node_id": 2, "cluster_id": valid_id, "founders": [own]},
            {"node_id": 1, "founders": ["a:1"]},
            {"node_id": 1, "founders": [own, own]},
            {"node_id": 1, "founders": [own, "no port"]},
            {"node_id": 1, "founders": [own, *(f"a:{port}" for port in range(1, 10))]},
        ):
            self.assert_fails(grpc.StatusCode.INVALID_ARGUMENT, prepare, node, **plan)
        self.assert_fails(grpc.StatusCode.FAILED_PRECONDITION, commit, node, valid_id, 1)
        self.assertFalse(node.data.exists())
        self.verb(cluster, "init")
        self.assert_fails(grpc.StatusCode.FAILED_PRECONDITION, prepare, node, cluster_id=valid_id, node_id=1)
        self.assert_fails(grpc.StatusCode.FAILED_PRECONDITION, commit, node, valid_id, 1)
        commit(node, node.status(5).cluster_id, 1)

    def test_only_the_admin_token_enrolls(self):
        token_file = harness.WORK.new("token") / "admin.token"
        token_file.write_text(TOKEN)
        cluster = self.empty_cluster(1, ("--access", "on", "--admin-token", token_file))
        (node,) = cluster.nodes
        node.start()
        wait_until(lambda: node.log_events("waiting"), "the node does not start", 20)
        for environment in ({}, {"HOLDFAST_TOKEN": TOKEN + "x"}):
            self.assertIn("admin-token", self.verb(cluster, "init", status=3, environment=environment))
        self.assert_fails(grpc.StatusCode.UNAUTHENTICATED, prepare, node, node_id=1, founders=[node.peer_address])
        # A client with a user's token must try another node, not give up.
        self.assert_fails(grpc.StatusCode.UNAVAILABLE, node.stubs.ledger.GetStock, get_stock("sku"))
        self.verb(cluster, "init", environment={"HOLDFAST_TOKEN": TOKEN})

    def test_invalid_starts(self):
        (node,) = self.empty_cluster(1).nodes
        valid = node.told

        def refused(told, status, words):
            node.told = told
            command = list(map(str, node.command()))
            done = subprocess.run(command, capture_output=True, text=True, timeout=seconds(20), check=False)
            self.assertEqual(done.returncode, status, done)
            self.assertIn(words, done.stderr)

        refused([*valid, "--id", 1], 2, "cannot be combined")
        refused([*valid, "--initial-cluster", f"1={node.peer_address}"], 2, "cannot be combined")
        refused([*valid, "--access", "on"], 2, "--admin-token is required")
        refused(valid[:2], 2, "--peer-address is required")
        refused(["--join", "a:1,a:1", *valid[2:]], 2, "listed twice")
        refused(["--join", "a:1,", *valid[2:]], 2, "--join")
        node.data.mkdir()
        (node.data / "letters").touch()
        refused(valid, 1, "not a data directory")
        (node.data / "log").mkdir()
        refused(valid, 1, "log is empty, and there is no manifest")
        (node.data / "log" / "segment").touch()
        refused(valid, 1, "manifest is missing")


class Replace(JoinCase):
    def test_a_lost_leader_is_replaced_twice(self):
        cluster = self.initialized_cluster()
        node = cluster.leader()
        others = [each.id for each in cluster.nodes if each is not node]
        self.assertIn("is running", self.verb(cluster, "replace", others[0], status=1))
        for new_id in (4, 5):
            lose_disk(node)
            self.assertIn("no empty node", self.verb(cluster, "replace", node.id, status=1))
            start(node)
            self.assert_members(cluster, [*others, node.id])
            self.verb(cluster, "replace", node.id)
            self.assertIn("not a member", self.verb(cluster, "replace", node.id, status=1))
            node.id = new_id
            self.assert_members(cluster, [*others, new_id])
        self.assert_has_stock(node)
        self.assertNotIn(0, [event["applied"] for event in node.log_events("serving")], "it served an empty ledger")
        cluster.check_sound()

    def test_a_read_says_that_the_nodes_that_answered_are_empty(self):
        cluster = self.empty_cluster()
        start(*cluster.nodes[1:])
        run = holdfast("stock", "get", "sku", "--timeout", "3s", endpoints=cluster.endpoints)
        self.assertEqual(run.returncode, 3, run.stderr)
        empty = ", ".join(node.client_address for node in cluster.nodes[1:])
        self.assertIn(f"the nodes that answered are empty, and are waiting to join a cluster: {empty};", run.stderr)
        self.assertNotIn("cannot reach", run.stderr)

    def test_a_disk_that_failed_to_mount_evicts_nobody(self):
        cluster = self.initialized_cluster()
        node = cluster.nodes[2]
        node.kill()
        self.assertIn("UNREACHABLE", self.verb(cluster, "status"))
        unmounted = node.data.rename(node.data.with_name("unmounted"))
        start(node)
        status = self.verb(cluster, "status")
        self.assertRegex(status, r"3 +VOTER +WAITING TO JOIN")
        self.assertNotIn("UNREACHABLE", status)
        self.assertEqual(enrollment(node).state, State.EMPTY)
        self.assertEqual(node.terminate(), 0)
        unmounted.rename(node.data)
        start(node)
        self.assert_has_stock(node)
        self.assert_members(cluster, [1, 2, 3])

    def test_a_disk_that_is_mounted_late_is_not_enrolled(self):
        cluster = self.initialized_cluster()
        node = cluster.nodes[2]
        node.kill()
        unmounted = node.data.rename(node.data.with_name("unmounted"))
        start(node)
        unmounted.rename(node.data)
        self.assertIn("restart this node", self.verb(cluster, "replace", node.id, status=1))
        self.assert_members(cluster, [1, 2, 3])
        self.assertEqual(node.terminate(), 0)
        start(node)
        self.assert_has_stock(node)

    def test_an_interrupted_replacement_is_resumed(self):
        cluster = self.initialized_cluster()
        node = cluster.nodes[2]
        cluster_id = node.status(5).cluster_id
        for was_added in (False, True):
            lose_disk(node)
            start(node)
            new_id = node.id + 1
            prepare(node, cluster_id=cluster_id, node_id=new_id, replaces_node_id=node.id)
            self.verb(cluster, "remove", node.id)
            if was_added:
                self.verb(cluster, "add", new_id, node.peer_address)
            self.assertIn("already initialized", self.verb(cluster, "init", status=1))
            self.verb(cluster, "replace", node.id)
            node.id = new_id
            self.assert_members(cluster, [1, 2, new_id])

    def test_a_standby_is_added_and_then_replaced_on_another_machine(self):
        cluster = self.initialized_cluster(1)
        (leader,) = cluster.nodes
        standby, spare = self.spare_node(cluster, 2), self.spare_node(cluster, 3)
        at_standby = ("--node", standby.client_address)
        self.assertIn("already a member", self.verb(cluster, "add", 1, standby.peer_address, *at_standby, status=1))
        self.assertIn("peer address", self.verb(cluster, "add", 2, spare.peer_address, *at_standby, status=1))
        self.verb(cluster, "add", 2, standby.peer_address, *at_standby)
        self.assert_has_stock(standby)
        standby.kill()
        wait_until(lambda: not leader.status(5).members[1].connected, "the leader does not notice the loss")
        self.assertIn("not empty", self.verb(cluster, "replace", 2, "--node", leader.client_address, status=1))
        self.verb(cluster, "replace", 2, "--node", spare.client_address)
        self.assert_members(cluster, [1], [3])
        self.assert_has_stock(spare)


class Prepared(JoinCase):
    def test_the_files_of_cluster_prepare(self):
        """Three hosts with a certificate each, and access control. The same files serve the replacement."""
        cluster = self.empty_cluster()
        hosts = [f"127.{200 + node.id}.{HOST.split('.', 2)[2]}" for node in cluster.nodes]
        prepared = cluster.directory / "prepared"
        self.assertIn("holdfast cluster init", holdfast("cluster", "prepare", *hosts, "--dir", prepared).stdout)
        for node, host in zip(cluster.nodes, hosts, strict=True):
            file = prepared / f"node-{node.id}" / "node.conf"
            file.write_text(file.read_text().replace("/etc/holdfast", str(file.parent)).replace("0.0.0.0", host))
            node.told = ["--config", file]
            node.client_address = f"{host}:7070"
            node.credentials = grpc.ssl_channel_credentials((prepared / "ca.crt").read_bytes())
            node.token = (prepared / "admin.token").read_text().strip()
        operator = {"HOLDFAST_TLS_CA": str(prepared / "ca.crt"), "HOLDFAST_TOKEN_FILE": str(prepared / "admin.token")}
        start(*cluster.nodes)
        self.verb(cluster, "init", environment=operator)
        done = holdfast("user", "set", "web-shop", "sell", endpoints=cluster.endpoints, environment=operator)
        self.assertEqual(done.returncode, 0, done)

        node = cluster.nodes[2]
        lose_disk(node)
        start(node)
        self.verb(cluster, "replace", 3, environment=operator)
        node.id = 4
        self.assert_members(cluster, [1, 2, 4])
        cluster.check_sound()


class InitialCluster(JoinCase):
    def test_rejected_nodes_elect_nobody(self):
        cluster = self.open_cluster(3)
        *wiped, survivor = cluster.nodes
        cluster.leader().stubs.ledger.SetStock(set_stock("sku", 10))
        cluster.wait_equal_digests()
        lose_disk(*wiped)
        for node in wiped:
            node.start()
        self.assertEqual([node.wait_exit() for node in wiped], [1, 1])

        # They remember it when nobody is there to reject them.
        survivor.kill()
        for node in wiped:
            node.start()
        for node in wiped:
            self.assertEqual(node.wait_exit(), 1)
            self.assertIn("as wiped", node.log_events()[-1]["message"])

    def test_an_empty_ledger_ends_when_the_real_one_returns(self):
        """Two disks failed to mount while the third node was down. Only the empty node may be stopped."""
        cluster = self.open_cluster(3)
        wiped, remounted, survivor = cluster.nodes
        cluster.leader().stubs.ledger.SetStock(set_stock("sku", 10))
        cluster.wait_equal_digests()
        survivor.kill()
        remounted.kill()
        lose_disk(wiped)
        unmounted = remounted.data.rename(remounted.data.with_name("unmounted"))
        start(wiped, remounted)
        cluster.wait_ready()  # a leader takes commands before it has registered the members, but serves only afterwards
        cluster.leader().stubs.ledger.SetStock(set_stock("sku", 99))
        cluster.wait_equal_digests()

        lose_disk(remounted)
        unmounted.rename(remounted.data)
        start(remounted)
        wait_until(lambda: remounted.log_events("refused-by-peer"), "the empty ledger admits the real node")
        start(survivor)
        self.assertEqual(wiped.wait_exit(), 1)
        self.assert_has_stock(remounted)


if __name__ == "__main__":
    harness.main()
