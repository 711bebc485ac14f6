#!/usr/bin/python3
"""Bytes change in the files of running nodes. The damage is found, shown, and not passed on, and no node stops.

A repair may follow a finding at any moment, so most tests look at counters and log events rather than at the status.
"""

import json
import os
import subprocess
import time
import urllib.request

import harness  # first: it finds grpcio and the stubs

# isort: split
from disk_faults import Disk
from harness import seconds, wait_until
from holdfast.v1 import cluster_pb2
from mounts import enter_private_mounts

from cluster import execute, reserve, set_stock

MIB = 1 << 20
NO_SCRUBBER = ("--scrub-interval", 0)
FAST_SCRUBBER = ("--scrub-interval", "200ms")
SMALL_SEGMENTS = ("--log-segment-bytes", 64 << 10)
PRIVATE_MOUNTS = enter_private_mounts()


def flip(path, offset=None):
    """Flips a bit, by default in the first third of the file."""
    with path.open("r+b") as file:
        offset = path.stat().st_size // 3 if offset is None else offset
        byte = os.pread(file.fileno(), 1, offset)[0]
        os.pwrite(file.fileno(), bytes([byte ^ 0x10]), offset)
        os.fsync(file.fileno())
    return path


def largest_table(node):
    """Ignores flushed.sst, which exists only during a flush."""
    return max(node.data.glob("state.*/[0-9]*.sst"), key=lambda path: path.stat().st_size)


def metrics(node):
    with urllib.request.urlopen(f"http://{node.client_address}/metrics", timeout=seconds(10)) as answer:
        lines = [line for line in answer.read().decode().splitlines() if not line.startswith("#")]
    return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in lines)}


def times_found(node, kind="state"):
    return metrics(node)[f'holdfast_damage_found_total{{kind="{kind}"}}']


def has_logged(node, event, text):
    return any(text in entry["message"] for entry in node.log_events(event))


class DamageTest(harness.TestCase):
    def open_filled(self, size, *flags, prepare=lambda cluster: None):
        """A cluster with a few thousand orders in its table files."""
        cluster = self.new_cluster(size, flags=flags, election_timeout_ms=1000 if size > 1 else 300)
        prepare(cluster)
        cluster.start()
        ledger = cluster.leader().stubs.ledger
        ledger.SetStock(set_stock("tea", 1_000_000), timeout=seconds(10))
        for batch in range(30):
            orders = (reserve(f"order-{batch}-{number}", ("tea", 1)) for number in range(100))
            ledger.Execute(execute(*orders), timeout=seconds(10))
        self.take_snapshots(cluster)
        return cluster

    def take_snapshots(self, cluster):
        cluster.wait_equal_digests()
        for node in cluster.nodes:
            node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=seconds(30))

    def holdfast(self, cluster, *arguments, status=0):
        run = harness.holdfast(*arguments, endpoints=cluster.endpoints)
        self.assertEqual(run.returncode, status, run.stdout + run.stderr)
        return run

    def assert_verify_names(self, cluster, files):
        """`files` maps each damaged node to its damaged file."""
        run = self.holdfast(cluster, "cluster", "verify", "-o", "json", status=1)
        verdict = json.loads(run.stdout.splitlines()[-1])
        self.assertEqual(verdict["wrong"], sorted(node.id for node in files), run.stderr)
        for path in files.values():
            self.assertIn(str(path), run.stderr)

    def assert_serves(self, cluster):
        self.holdfast(cluster, "stock", "set", "coffee", 5)
        self.assertEqual([node.id for node in cluster.nodes if not node.running], [])


class Scrubber(DamageTest):
    def wait_found(self, node, kind, path):
        wait_until(lambda: has_logged(node, "damage", str(path)), f"the damage in {path} is not found", 30)
        self.assertGreaterEqual(times_found(node, kind), 1)

    def test_it_finds_damage_in_each_kind_of_file(self):
        cluster = self.open_filled(1, *FAST_SCRUBBER, *SMALL_SEGMENTS)
        (node,) = cluster.nodes
        self.wait_found(node, "manifest", flip(node.data / "manifest", 5000))
        self.wait_found(node, "log", flip(min((node.data / "log").iterdir()), 100))
        self.wait_found(node, "state", flip(largest_table(node)))
        self.assertTrue(node.running)

    def test_it_finds_nothing_while_files_come_and_go(self):
        flags = (*FAST_SCRUBBER, *SMALL_SEGMENTS, "--scrub-rate", "1GiB", "--snapshot-log-entries", 20)
        cluster = self.open_filled(1, *flags)
        (node,) = cluster.nodes
        table, passes = largest_table(node), len(node.log_events("scrubbed"))

        def has_churned():
            self.holdfast(cluster, "bench", "--duration", "500ms", "--clients", 1, "--skus", 10)
            is_trimmed = node.status(5).log_first_index > 1
            return is_trimmed and not table.exists() and len(node.log_events("scrubbed")) > passes + 1

        wait_until(has_churned, "no table was compacted, or no segment trimmed", 60)
        self.assertEqual(node.log_events("damage") + node.log_events("scrub"), [])
        self.assertGreater(metrics(node)["holdfast_scrub_timestamp_seconds"], 0)

    def test_it_keeps_to_its_rate_and_resumes_after_a_crash(self):
        rate = 64 << 10
        cluster = self.open_filled(1, *NO_SCRUBBER, "--log-segment-bytes", 64 << 10)
        (node,) = cluster.nodes
        ledger = node.stubs.ledger
        batch = 0
        while node.status(5).log_bytes < 4 * MIB:
            batch += 1
            orders = (reserve(f"{'x' * 100}-{batch}-{number}", ("tea", 1)) for number in range(400))
            ledger.Execute(execute(*orders), timeout=seconds(10))

        def restart(*flags):
            node.kill()
            cluster.flags = (*flags, *SMALL_SEGMENTS)
            node.start()
            cluster.wait_ready()

        begun = time.monotonic()
        restart(*FAST_SCRUBBER, "--scrub-rate", rate)
        wait_until((node.data / "scrub").exists, "the position is not saved", 30)
        read = metrics(node)["holdfast_scrub_read_bytes_total"]
        self.assertLessEqual(read, rate * (time.monotonic() - begun) + (64 << 10))
        self.assertEqual(node.log_events("scrubbed"), [])
        restart(*FAST_SCRUBBER, "--scrub-rate", "1GiB")
        wait_until(lambda: len(node.log_events("scrubbed")) >= 2, "the passes do not end", 60)
        resumed, whole = (entry["bytes"] for entry in node.log_events("scrubbed")[:2])
        self.assertLess(resumed, whole - (64 << 10))

    def test_damage_is_shown_until_it_is_repaired(self):
        """A single node has nobody to repair it."""
        cluster = self.open_filled(1, *FAST_SCRUBBER)
        (node,) = cluster.nodes
        table = flip(largest_table(node))
        self.wait_found(node, "state", table)
        (damage,) = node.status(5).damage
        self.assertEqual((damage.kind, damage.file), ("state", str(table)))
        self.assertIn("block checksum mismatch", damage.message)
        self.assertIn(f"DAMAGE: node 1: {damage.message}\n", self.holdfast(cluster, "cluster", "status").stderr)
        (shown,) = json.loads(self.holdfast(cluster, "cluster", "status", "-o", "json").stdout)["damage"]
        self.assertEqual((shown["file"], shown["message"]), (damage.file, damage.message))
        page = metrics(node)
        self.assertEqual(page['holdfast_damaged{kind="state"}'], 1)
        self.assertEqual(page[f'holdfast_damage_info{{kind="state",file="{table}",message="{damage.message}"}}'], 1)
        self.assertIn("is damaged", self.holdfast(cluster, "backup", cluster.directory / "copy", status=3).stderr)
        self.assertEqual(node.terminate(), 0)
        flip(table)  # back, because a compaction after the start could read it and stop the node
        cluster.flags = NO_SCRUBBER
        node.start()
        status = wait_until(node.status, "the node does not answer", 20)
        self.assertEqual([each.file for each in status.damage], [str(table)])


class Verify(DamageTest):
    def test_it_finds_damage_in_blocks_that_are_cached(self):
        cluster = self.open_filled(3, *NO_SCRUBBER)
        node = cluster.followers()[0]
        self.assertEqual(node.terminate(), 0)  # afterwards its records come from the table files
        node.start()
        cluster.wait_ready()
        for kind in ("stock", "orders", "history"):
            run = harness.holdfast("export", kind, cluster.directory / f"{kind}.csv", endpoints=node.client_address)
            self.assertEqual(run.returncode, 0, run.stderr)
        self.assert_verify_names(cluster, {node: flip(largest_table(node))})
        self.assertEqual(times_found(node), 1)
        self.assert_serves(cluster)

    def test_it_clears_a_finding_after_a_temporary_fault(self):
        """A single node cannot replace its state, and would refuse backups for good."""
        cluster = self.open_filled(1, *NO_SCRUBBER)
        (node,) = cluster.nodes
        table = flip(largest_table(node), 100)
        for _ in range(2):  # the finding stays for as long as the file is damaged
            self.assert_verify_names(cluster, {node: table})
            self.assertEqual([each.file for each in node.status(5).damage], [str(table)])
        flip(table, 100)
        self.holdfast(cluster, "cluster", "verify")
        self.assertEqual(list(node.status(5).damage), [])
        self.holdfast(cluster, "backup", cluster.directory / "copy")

    def test_it_reads_past_the_page_cache(self):
        """The byte changes on the device, below a file system that has the file in memory."""
        if not PRIVATE_MOUNTS:
            self.skipTest("mounting needs root and a mount namespace")

        def mount(cluster):
            data, image = cluster.nodes[0].data, cluster.directory / "disk"
            data.mkdir()
            with image.open("wb") as file:
                file.truncate(256 * MIB)
            subprocess.run(["mkfs.ext4", "-q", "-b", "4096", image], check=True)
            subprocess.run(["mount", "-o", "loop", image, data], check=True)
            self.addCleanup(subprocess.run, ["umount", "--lazy", data], check=True)
            self.addCleanup(cluster.stop)  # cleanups run in reverse order

        cluster = self.open_filled(1, *NO_SCRUBBER, *SMALL_SEGMENTS, "--disk-reserve", 0, prepare=mount)
        table, image = largest_table(cluster.nodes[0]), cluster.directory / "disk"
        content = table.read_bytes()
        flip(image, image.read_bytes().index(content[8192:12288]))
        self.assert_verify_names(cluster, {cluster.nodes[0]: table})


class Containment(DamageTest):
    def test_two_damaged_followers_cost_neither_the_backup_nor_the_quorum(self):
        cluster = self.open_filled(3, *NO_SCRUBBER)
        leader = cluster.leader()
        tables = {node: flip(largest_table(node)) for node in cluster.followers()}
        run = self.holdfast(cluster, "backup", cluster.directory / "copy", "-o", "json")
        self.assertEqual(json.loads(run.stdout)["node_id"], leader.id)
        for node in tables:
            self.assertIn(f"the backup from node {node.id} is corrupt", run.stderr)
        self.assert_verify_names(cluster, tables)
        self.assert_serves(cluster)

    def test_a_new_node_does_not_inherit_the_leaders_damage(self):
        cluster = self.open_filled(3, *NO_SCRUBBER, *SMALL_SEGMENTS)
        while cluster.leader().status(5).last_index < 4500:  # more than a snapshot leaves in the log
            self.holdfast(cluster, "bench", "--duration", "1s", "--clients", 2, "--skus", 1)
        self.take_snapshots(cluster)
        leader = cluster.leader()
        wait_until(lambda: leader.status(5).log_first_index > 1, "the log is not trimmed")
        table = flip(largest_table(leader))
        new = cluster.new_node(4)
        new.start()
        self.holdfast(cluster, "cluster", "add", new.id, new.peer_address)
        cluster.is_member(new)
        rejection = f"{table.name} is damaged"
        wait_until(lambda: has_logged(new, "snapshot", rejection), "the snapshot is not rejected", 30)
        wait_until(lambda: has_logged(leader, "damage", rejection), "the sender is not notified", 30)
        wait_until(lambda: new.status(5).snapshot_index > 0, "no sound snapshot arrives", 60)
        wait_until(lambda: not leader.status(5).damage, "the sender is not repaired", 60)
        self.assertEqual(times_found(new), 0)
        cluster.check_sound()


class LowDisk(harness.TestCase):
    def test_leadership_is_not_transferred_to_a_node_below_its_reserve(self):
        cluster = self.new_cluster(3, election_timeout_ms=1000)
        disks = {node: Disk(node) for node in cluster.nodes}
        cluster.start()
        low = cluster.leader()
        disks[low].fail(f"free {low.data} {300 * MIB}")
        wait_until(lambda: cluster.leader() is not low, "the leader does not step down", 30)
        cluster.wait_ready()
        cluster.wait_equal_digests()

        def transfer(*target):
            return harness.holdfast("cluster", "transfer-leader", *target, endpoints=cluster.endpoints)

        leader = cluster.leader()
        run = transfer(low.id)
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertIn(f"node {low.id} has less free disk space than its reserve", run.stderr)
        self.assertIs(cluster.leader(), leader)
        for _ in range(2):  # without a target, each of the other two chooses the other
            self.assertEqual(transfer().returncode, 0)
            self.assertIsNot(cluster.leader(), low)
            cluster.wait_ready()
            cluster.wait_equal_digests()
        disks[low].mend()
        wait_until(lambda: transfer(low.id).returncode == 0, "the transfer is still refused", 30)


if __name__ == "__main__":
    harness.main()
