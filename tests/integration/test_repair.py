#!/usr/bin/python3
"""Nodes whose files are damaged repair themselves from a peer, under their own ids, while the cluster serves.

Real processes and real flipped bytes. No test here asks for a scan: each node meets its damage at the start or in a
read. tests/unit/node/core/core_repair_test.c and the simulator cover the rules one by one.
"""

import contextlib
import hashlib
import itertools
import secrets
import shutil
import urllib.request

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from disk_faults import Disk
from harness import WORK, seconds, wait_until
from holdfast.v1 import cluster_pb2, ledger_pb2
from load import Load

from cluster import Stubs, execute, get_stock, list_all, set_stock

SKUS = 3000


def flip(path, offset):
    with path.open("r+b") as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ 0x10]))


def state_of(node):
    (state,) = node.data.glob("state.*")
    return state


def flip_table_list(node):
    """RocksDB cannot open the state after this."""
    manifest = next(state_of(node).glob("MANIFEST-*"))
    flip(manifest, manifest.stat().st_size // 2)


def flip_data_blocks(node):
    """One byte in each block of the largest table, to hit the stock levels wherever they are."""
    table = max(state_of(node).glob("*.sst"), key=lambda path: path.stat().st_size)
    for offset in range(64, table.stat().st_size, 1024):
        flip(table, offset)
    return table


def list_stock(node, **fields):
    request = ledger_pb2.ListStockRequest(page_size=1000, **fields)
    return list_all(lambda page: node.stubs.ledger.ListStock(page, timeout=seconds(10)), request, "stocks")


def messages(node, event):
    return [entry["message"] for entry in node.log_events(event)]


class RepairCase(harness.TestCase):
    def stock(self, cluster):
        """Every node has a snapshot, so that none can rebuild its state from the log."""
        for first in range(0, SKUS, 500):
            batch = execute(*(set_stock(f"cold-{number:05}", 7) for number in range(first, first + 500)))
            cluster.leader().stubs.ledger.Execute(batch, timeout=seconds(20))
        for node in cluster.nodes:
            cluster.wait_caught_up(node)
            node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=seconds(30))

    def open_stocked(self, **options):
        cluster = self.open_cluster(3, election_timeout_ms=1000, **options)
        self.stock(cluster)
        return cluster

    def start_load(self, cluster):
        load = Load(cluster, clients=2)
        self.addCleanup(load.stop)
        load.wait_more(20)
        return load

    def wait_repaired(self, cluster, node):
        wait_until(lambda: node.log_events("repaired"), lambda: f"not repaired: {messages(node, 'repair')}", 60)
        cluster.wait_ready()
        wait_until(lambda: len(list(node.data.glob("state.*"))) == 1, "the damaged state is not removed")
        self.assertEqual(state_of(node).name, "state.2")

    def check_whole(self, cluster, load=None):
        if load is not None:
            load.wait_more(20)
            load.stop()
            load.check(self)
        cluster.check_sound()
        for node in cluster.nodes:
            self.assertEqual(sum(stock.sku.startswith("cold-") for stock in list_stock(node)), SKUS)


class Repair(RepairCase):
    def repairs_at_start(self, damage, *words):
        cluster = self.open_stocked()
        node = cluster.followers()[0]
        self.assertEqual(node.terminate(), 0)
        damage(node)
        load = self.start_load(cluster)
        node.start()
        self.wait_repaired(cluster, node)
        for each in words:
            self.assertIn(each, messages(node, "damage")[0])
        self.assertNotIn("replace", messages(node, "damage")[0], "advice for a node that cannot repair itself")
        self.check_whole(cluster, load)

    def test_one_flipped_byte_in_the_list_of_tables(self):
        self.repairs_at_start(flip_table_list, "state.1", "Corruption")

    def test_a_missing_table(self):
        self.repairs_at_start(lambda node: next(state_of(node).glob("*.sst")).unlink(), "state.1", "No such file")

    def test_a_missing_state(self):
        self.repairs_at_start(lambda node: shutil.rmtree(state_of(node)), "state.1 is missing")

    def test_a_leader_that_meets_damage_in_a_read(self):
        cluster = self.open_stocked()
        node = cluster.followers()[0]
        self.assertEqual(node.terminate(), 0)  # which empties its block cache
        node.start()
        cluster.wait_ready()
        done = harness.holdfast("cluster", "transfer-leader", node.id, endpoints=cluster.endpoints)
        self.assertEqual(done.returncode, 0, done.stderr)
        cluster.wait_ready()
        table = flip_data_blocks(node)
        with self.assertRaises(grpc.RpcError) as caught:
            list_stock(node)
        self.assertEqual(caught.exception.code(), grpc.StatusCode.UNAVAILABLE)
        wait_until(lambda: cluster.leader() is not node, "the damaged node keeps the leadership")
        load = self.start_load(cluster)
        self.wait_repaired(cluster, node)
        self.assertRegex(messages(node, "damage")[0], rf"Corruption: .*{table.name} offset \d+ size \d+$")
        self.check_whole(cluster, load)

    def test_a_follower_that_meets_damage_in_a_compaction(self):
        """Its table is in the block cache or never read, so only the background work of RocksDB notices."""
        cluster = self.open_stocked(flags=("--scrub-interval", 0))  # its first pass would begin after a minute
        node = cluster.followers()[0]
        table = max(state_of(node).glob("*.sst"), key=lambda path: path.stat().st_size)
        flip(table, table.stat().st_size // 2)
        numbers = itertools.count()

        def flush_until_found():
            """Each snapshot adds a table that overlaps the damaged one."""
            cluster.leader().stubs.ledger.SetStock(set_stock("warm", next(numbers)), timeout=seconds(10))
            with contextlib.suppress(grpc.RpcError):  # refused once the node has halted
                node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=seconds(10))
            return node.log_events("damage") or not node.running

        wait_until(flush_until_found, "no compaction meets the damage", 30)
        self.wait_repaired(cluster, node)
        self.assertRegex(messages(node, "damage")[0], rf"Corruption: .*{table.name}")
        self.check_whole(cluster)

    def test_two_of_three_wait_for_the_sound_one(self):
        """They elect a leader without it, discard nothing, and say what is missing."""
        cluster = self.open_stocked()
        *damaged, sound = cluster.nodes
        for node in cluster.nodes:
            node.kill()
        for node in damaged:
            flip_table_list(node)
            node.start()
        for node in damaged:
            wanted = ("no healthy member has applied entry", "is also damaged", f"node {sound.id} does not respond")
            wait_until(
                lambda node=node, wanted=wanted: any(
                    all(words in message for words in wanted) for message in messages(node, "repair")
                ),
                lambda node=node: f"node {node.id} does not explain: {messages(node, 'repair')}",
                30,
            )
            self.assertEqual(state_of(node).name, "state.1")
            self.assertFalse(node.serving())
        cluster.leader(30)
        sound.start()
        for node in damaged:
            wait_until(lambda node=node: node.log_events("repaired"), cluster.describe, 60)
        for node in damaged:
            self.wait_repaired(cluster, node)
        self.check_whole(cluster, self.start_load(cluster))

    def test_a_node_without_a_state_answers_operators_and_forwards_users(self):
        """With access control. Its disk has no space for the copy at first."""
        admin, token = secrets.token_urlsafe(32), "hf_" + secrets.token_urlsafe(32)
        admin_file = WORK.new("access") / "admin"
        admin_file.write_text(admin)
        admin_file.chmod(0o600)
        cluster = self.new_cluster(3, flags=("--access", "on", "--admin-token", admin_file))
        for each in cluster.nodes:
            each.token = admin
        cluster.start()
        ledger = cluster.leader().stubs.ledger
        grants = [ledger_pb2.Grant(role=ledger_pb2.Grant.READ)]
        ledger.SetUser(ledger_pb2.SetUserRequest(user="reader", grants=grants, request_id="user"))
        token_hash = hashlib.sha256(token.encode()).hexdigest()
        ledger.AddToken(ledger_pb2.AddTokenRequest(user="reader", token_hash=token_hash, request_id="token"))
        self.stock(cluster)
        node = cluster.followers()[0]
        self.assertEqual(node.terminate(), 0)
        shutil.rmtree(state_of(node))
        disk = Disk(node)
        disk.fail(f"free {node.data} {1 << 20}")
        node.start()

        status = wait_until(lambda: (found := node.status()) and found.leader_id and found, "it follows no leader")
        self.assertEqual([(each.kind, each.file) for each in status.damage], [("state", f"{node.data}/state.1")])
        self.assertFalse(node.serving())
        request = urllib.request.Request(f"http://{node.client_address}/metrics")
        request.add_header("Authorization", f"Bearer {admin}")
        with urllib.request.urlopen(request, timeout=seconds(10)) as answer:
            self.assertIn("holdfast_state_bytes 0\n", answer.read().decode())

        def read_as(who):
            stubs = Stubs(node.client_address, token=who)
            self.addCleanup(stubs.close)
            try:
                stubs.ledger.GetStock(get_stock("cold-00001"), timeout=seconds(10))
            except grpc.RpcError as error:
                return error.code()
            return grpc.StatusCode.OK

        wait_until(lambda: read_as(token) == grpc.StatusCode.OK, "it does not forward a user's read", pause=0.1)
        self.assertNotEqual(read_as("hf_" + secrets.token_urlsafe(32)), grpc.StatusCode.OK)
        self.assertFalse(node.log_events("repaired"))
        disk.mend()
        self.wait_repaired(cluster, node)
        self.assertEqual(read_as(token), grpc.StatusCode.OK)

    def test_the_only_member_stops_and_says_what_to_do(self):
        cluster = self.open_cluster(1)
        (node,) = cluster.nodes
        node.stubs.ledger.SetStock(set_stock("kept", 7), timeout=seconds(10))
        self.assertEqual(node.terminate(), 0)
        flip_table_list(node)
        node.start()
        self.assertEqual(node.wait_exit(), 1)
        self.assertRegex(node.log_events()[-1]["message"], "Corruption.*rebuilt if the log")
        state_of(node).rename(node.data / "damaged")
        node.start()
        cluster.wait_ready()
        self.assertEqual([stock.sku for stock in list_stock(node)], ["kept"])


if __name__ == "__main__":
    harness.main()
