#!/usr/bin/python3
"""A node under a tight limit keeps running, and the manual's remedies work when they are needed."""

import pathlib
import random
import resource
import shutil
import socket

import harness  # first: it finds grpcio and the stubs

# isort: split
import mounts
from archive_faults import Clock
from command import REFUSED, CommandCase
from harness import WORK, wait_until
from holdfast.v1 import ledger_pb2
from recovery import run
from test_damage import metrics
from test_log_loss import LogLossCase, status_of
from test_shipped_files import image_environment

from cluster import adjust_stock

HAS_MOUNTS = False


class Remedies(LogLossCase, CommandCase):
    def test_idle_connections_cannot_use_up_the_open_files(self):
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
        cluster = self.new_cluster(1)
        (node,) = cluster.nodes
        command = node.command()
        node.command = lambda: ["prlimit", "--nofile=1024", *command]
        cluster.start()
        host, port = node.client_address.split(":")
        idle = [self.enterContext(socket.create_connection((host, port), harness.seconds(10))) for _ in range(1100)]
        wait_until(lambda: node.log_events("client"), "no connection is refused")
        self.assertLess(len(list(pathlib.Path(f"/proc/{node.process.pid}/fd").iterdir())), 512)
        for each in idle:
            each.close()
        self.sell(cluster, "tea", 1)

    def test_recoveries_work_with_the_variables_of_the_image(self):
        cluster = self.open_cluster(1)
        volume = WORK.new("volume")
        self.run_holdfast("backup", volume / "backup", "--holdfastd", harness.HOLDFASTD, endpoints=cluster.endpoints)
        variables = image_environment() | {"HOLDFAST_DATA": volume / "data"}
        inside = ["env", *(f"{name}={value}" for name, value in variables.items()), harness.HOLDFASTD]
        cluster.nodes[0].kill()
        done = run(*inside, "--restore", volume / "backup", "--id", 1, "--peer-address", cluster.nodes[0].peer_address)
        self.assertEqual(done.returncode, 0, done)
        self.assertIn("--confirm-data-loss", run(*inside, "--force-new-cluster", volume / "new").stdout)

    def write_history(self, node):
        """Writes about 3 MB that do not compress."""
        draw = random.Random(1)
        for batch in range(24):
            changes = [adjust_stock("tea", 1, f"{batch}-{n}", remark=draw.randbytes(120).hex()) for n in range(500)]
            request = ledger_pb2.ExecuteRequest(commands=[{"adjust_stock": change} for change in changes])
            node.stubs.ledger.Execute(request, timeout=harness.seconds(30))

    def test_purging_history_below_the_reserve_lets_orders_resume(self):
        if not HAS_MOUNTS:
            self.skipTest("mounts need root")
        disk = mounts.Ext4(WORK.new("disk") / "mount", 1024)
        self.addCleanup(disk.remove)
        cluster = self.new_cluster(1, program=harness.HOLDFASTD_NEXT)
        (node,) = cluster.nodes
        clock = Clock()
        clock.set(-2 * 3600)
        node.data, node.environment = disk.path / "data", clock.node_env
        cluster.start()
        orders = self.sell(cluster, "tea", 3)
        self.write_history(node)
        clock.set(0)
        wait_until(lambda: "confirm-time" in status_of(node).clock_warning, "the step is not noticed")
        self.run_holdfast("cluster", "confirm-time", endpoints=cluster.endpoints)
        orders += self.sell(cluster, "salt", 1)
        self.assertEqual(node.terminate(), 0)  # writes the history to the state's files
        cluster.start()
        node.told += ["--disk-reserve", shutil.disk_usage(disk.path).free + (1 << 20)]
        self.assertEqual(node.terminate(), 0)
        cluster.start()
        wait_until(lambda: "reserve" in status_of(node).refuses, "the disk is not low", 30)

        saved = WORK.new("saved")
        for step in (
            ("backup", saved / "backup", "--holdfastd", harness.HOLDFASTD),
            ("export", "history", "--done", saved / "history.csv"),
            ("settings", "history_retention=1h", "--remove-history"),
        ):
            self.run_holdfast(*step, endpoints=cluster.endpoints)
        self.assertGreater(len((saved / "history.csv").read_text().splitlines()), 12000)
        history = ledger_pb2.ListHistoryRequest(sku="tea", page_size=1000)
        wait_until(lambda: not node.stubs.ledger.ListHistory(history).next_page_token, "nothing is purged", 15, 0.2)
        self.assertEqual(node.terminate(), 0)
        cluster.start()
        wait_until(lambda: "reserve" in status_of(node).refuses, "the purge alone has freed space", 30)
        self.assertEqual(node.terminate(), 0)
        node.told += ["--compact-history", "on"]
        cluster.start()
        wait_until(lambda: metrics(node).get("holdfast_disk_free_bytes"), "the disk is not measured", 30)
        self.assertEqual(status_of(node).refuses, "")
        self.assert_orders_exist(cluster, orders + self.sell(cluster, "rice", 3))
        cluster.check_sound()

    def test_a_backup_with_old_programs_says_to_upgrade_and_does_not_count(self):
        cluster = self.open_cluster(1, program=harness.HOLDFASTD_NEXT)
        backup = ("backup", WORK.new("saved") / "backup", "--endpoints", cluster.endpoints, "--holdfastd")
        failed = self.run_holdfast(*backup, harness.HOLDFASTD, status=REFUSED).stderr
        self.assertIn("Upgrade holdfast and holdfastd on this machine", failed)
        self.assertNotIn("corrupt", failed)
        found = metrics(cluster.nodes[0])
        self.assertGreater(found["holdfast_backup_timestamp_seconds"], 0)
        self.assertEqual(found["holdfast_backup_verified_timestamp_seconds"], 0)
        self.run_holdfast(*backup, harness.HOLDFASTD_NEXT)
        found = metrics(cluster.nodes[0])
        self.assertEqual(
            found["holdfast_backup_verified_timestamp_seconds"], found["holdfast_backup_timestamp_seconds"]
        )

    def test_deleted_segments_are_reported_and_repaired(self):
        cluster = self.open_cluster(3, election_timeout_ms=1000)
        orders = self.sell(cluster, "tea", 5)
        for segment in cluster.directory.glob("*/log/*.log"):
            segment.unlink()
        wait_until(lambda: all(node.log_events("repaired") for node in cluster.nodes), cluster.describe, 12)
        for node in cluster.nodes:
            self.assertIn(".log is missing", node.log_events("damage")[0]["message"])
            node.kill()
        cluster.start()
        self.assert_orders_exist(cluster, orders)

    def test_a_leader_survives_reading_a_deleted_segment(self):
        cluster = self.open_cluster(3, election_timeout_ms=1000)
        cluster.wait_settled()
        behind, *others = cluster.nodes
        behind.kill()
        orders = self.sell(cluster, "tea", 5)
        # After a restart, the entries that the third node needs are only on disk.
        for node in others:
            self.assertEqual(node.terminate(), 0)
        for node in others:
            node.start()
        orders += self.sell(cluster, "rice", 1)
        leader = cluster.leader()
        for segment in leader.data.glob("log/*.log"):
            segment.unlink()
        behind.start()
        wait_until(lambda: leader.log_events("repaired"), cluster.describe, 30)
        cluster.wait_caught_up(behind)
        self.assert_orders_exist(cluster, orders)

    def test_a_state_without_its_log_creates_a_new_cluster(self):
        cluster = self.open_cluster(1)
        (node,) = cluster.nodes
        orders = self.sell(cluster, "tea", 5)
        target = node.data.with_name("forced")
        force = [node.program, "--data", node.data, "--force-new-cluster", target, "--peer-address", node.peer_address]
        force += ["--confirm-data-loss", status_of(node).cluster_id, "--fence-predecessor", "on"]
        self.assertEqual(node.terminate(), 0)
        for segment in node.data.rglob("*.log"):
            segment.unlink()
        refused = run(*force)
        self.assertRegex(refused.stdout, r"only the state can be used. It ends at entry (\d+), .* entry \1\.")
        self.assertEqual((refused.returncode, target.exists()), (1, False))
        done = run(*force, "--accept-damage", "on")
        self.assertEqual(done.returncode, 0, done)
        node.data, node.told = target, []
        cluster.start()
        self.assert_orders_exist(cluster, orders)
        cluster.check_sound()


if __name__ == "__main__":
    HAS_MOUNTS = mounts.enter_private_mounts()
    harness.main()
