#!/usr/bin/python3
"""A node under a tight limit keeps running, and the manual's remedies work when they are needed."""

import pathlib
import resource
import socket

import harness  # first: it finds grpcio and the stubs

# isort: split
from command import REFUSED, CommandCase
from harness import WORK, wait_until
from recovery import run
from test_damage import metrics
from test_log_loss import LogLossCase, status_of
from test_shipped_files import image_environment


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
        done = run(*inside, "--restore", volume / "backup", "--id", 1, "--peer-address", cluster.nodes[0].peer_address)
        self.assertEqual(done.returncode, 0, done)
        self.assertIn("--confirm-data-loss", run(*inside, "--force-new-cluster", volume / "new").stdout)

    def test_history_can_be_saved_and_purged_below_the_reserve(self):
        cluster = self.open_cluster(1)
        (node,) = cluster.nodes
        self.sell(cluster, "tea", 3)
        self.assertEqual(node.terminate(), 0)
        node.told += ["--disk-reserve", 1 << 40]
        cluster.start()
        wait_until(lambda: "reserve" in status_of(node).refuses, "the disk is not low", 30)
        saved = WORK.new("saved")
        for step in (
            ("backup", saved / "backup", "--holdfastd", harness.HOLDFASTD),
            ("export", "history", "--done", saved / "history.csv"),
            ("settings", "history_retention=30d", "--remove-history"),
        ):
            self.run_holdfast(*step, endpoints=cluster.endpoints)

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

    def test_a_state_without_its_log_creates_a_new_cluster(self):
        cluster = self.open_cluster(1)
        (node,) = cluster.nodes
        orders = self.sell(cluster, "tea", 5)
        target = node.data.with_name("forced")
        force = [node.program, "--data", node.data, "--force-new-cluster", target, "--peer-address", node.peer_address]
        force += ["--confirm-data-loss", status_of(node).cluster_id]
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
    harness.main()
