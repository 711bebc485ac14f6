#!/usr/bin/python3
"""`holdfast archive` with a directory: what it survives, what it refuses, and what it reports."""

import json
import pathlib
import resource
import secrets
import shutil
import subprocess
import zlib
from typing import Any

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from archives import Archiver, environment_with, read_archive, timelines
from harness import WORK, holdfast, seconds, wait_until
from holdfast.v1 import cluster_pb2

from cluster import Client, Cluster, Node, execute, set_stock

FAST = ("--interval", "20ms")
# The log is trimmed a segment at a time, and never within its last 4,096 entries.
TRIMMING = ("--log-segment-bytes", "65536", "--snapshot-log-bytes", "65536")
TRAILING_ENTRIES = 4096
ENTRIES_PER_VERIFY = 200


def contents(directory: pathlib.Path) -> dict[pathlib.Path, int]:
    return {path: zlib.crc32(path.read_bytes()) for path in directory.rglob("*") if path.is_file()}


def write_empty_entries(node: Node, count: int) -> None:
    """Verify writes them one at a time and gives up after 30 seconds, so each call asks for only a few."""
    first = node.status(5).applied_index
    for index in range(first + ENTRIES_PER_VERIFY, first + count + 1, ENTRIES_PER_VERIFY):
        node.stubs.cluster.Verify(cluster_pb2.VerifyRequest(at_index=index), timeout=seconds(60))


class ArchiveCase(harness.TestCase):
    def setUp(self) -> None:
        self.destination = WORK.new("destination") / "archive"

    def archiver(self, cluster: Cluster, *options: object, **more: Any) -> Archiver:
        interval = () if "--interval" in options else FAST
        archiver = Archiver(more.pop("endpoints", cluster.endpoints), self.destination, *interval, *options, **more)
        self.addCleanup(archiver.stop)
        archiver.start()
        return archiver

    def write(self, cluster: Cluster, levels: int = 1) -> int:
        """Commits one entry, and returns its index."""
        client = Client([node.client_address for node in cluster.nodes if node.running], attempt_timeout=10)
        requests = [set_stock(secrets.token_hex(16), 1, secrets.token_hex(8)) for _ in range(levels)]
        try:
            return int(client.call("Execute", execute(*requests)).results[-1].log_index)
        finally:
            client.close()

    def archive_one(self, cluster: Cluster, archiver: Archiver) -> int:
        index = self.write(cluster)
        archiver.wait_durable(index)
        return index

    def ranges(self) -> list[dict[str, Any]]:
        return list(timelines(self.destination)[-1]["ranges"])

    def segments(self) -> list[pathlib.Path]:
        return sorted(self.destination.glob("timelines/*/log/*"))

    def assert_restores(self, index: int, ranges: int = 1) -> None:
        """The trial restore compares the digests that the nodes reported along the way."""
        run = read_archive("check", self.destination, "-o", "json", "--scratch", self.destination.parent)
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertGreaterEqual(json.loads(run.stdout)["log_index"], index)
        self.assertRegex(json.loads(run.stdout)["digest"], "^[0-9a-f]{32}$")
        self.assertEqual(len(self.ranges()), ranges)
        self.assertEqual(list(self.destination.parent.glob("holdfast-check-*")), [])


class Survival(ArchiveCase):
    def test_its_crash_a_failover_and_a_second_archiver_leave_one_range(self) -> None:
        cluster = self.open_cluster(3)
        # It finds the other members, and needs them when this node is killed.
        first = self.archiver(cluster, endpoints=cluster.nodes[0].client_address)
        first.wait_durable(1)  # the segments before its base backup are pruned, but no later ones
        self.archive_one(cluster, first)
        first.kill()
        index = self.write(cluster)
        first.start()
        first.wait_durable(index)
        self.archive_one(cluster, first)
        second = self.archiver(cluster)
        for node in cluster.nodes:
            node.kill()
            second.wait_durable(self.archive_one(cluster, first))
            node.start()
            cluster.wait_ready()
        second.stop()
        index = self.archive_one(cluster, first)
        first.stop()
        self.assertEqual(len({path.name.split("-")[4] for path in self.segments()}), 3)  # writers
        self.assert_restores(index)

    def test_a_destination_that_is_away_or_full_only_delays_it(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster)
        self.archive_one(cluster, archiver)
        archiver.stop()  # so that nothing is in flight
        archiver.start()
        self.archive_one(cluster, archiver)
        away = self.destination.rename(self.destination.with_name("away"))
        self.destination.mkdir()  # as a mount point remains
        index = self.write(cluster)
        archiver.wait_log("check that the destination is mounted")
        wait_until(lambda: archiver.metric("lag_seconds") > 1, "the lag grows")
        wait_until(lambda: archiver.metric("durable_index") == 0, "nothing can be restored from it")
        self.assertLess(archiver.durable_index(), index)
        self.assertEqual(list(self.destination.iterdir()), [])
        away.rename(self.destination)
        archiver.wait_durable(index)
        wait_until(lambda: archiver.metric("lag_seconds") < 1, "the lag shrinks")

        assert archiver.process is not None
        limits = resource.prlimit(archiver.process.pid, resource.RLIMIT_FSIZE)
        resource.prlimit(archiver.process.pid, resource.RLIMIT_FSIZE, (16384, limits[1]))
        index = self.write(cluster, 1000)
        archiver.wait_log("the destination is full")
        self.assertLess(archiver.durable_index(), index)
        resource.prlimit(archiver.process.pid, resource.RLIMIT_FSIZE, limits)
        archiver.wait_durable(index)
        self.assertGreater(archiver.metric('errors_total{task="log"}'), 1)
        archiver.stop()
        self.assertEqual(list(self.destination.glob("tmp/*")), [])
        self.assert_restores(index)

    def test_a_second_archiver_is_reported(self) -> None:
        cluster = self.open_cluster(1)
        first = self.archiver(cluster)
        self.archive_one(cluster, first)
        second = self.archiver(cluster, "--base-every", "1s")  # it reviews the archive before each
        wait_until(lambda: self.write(cluster) and "another archiver" in second.log(), "the warning", 30, pause=0.2)

    def test_a_base_backup_and_the_log_after_it_restore(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster)
        self.archive_one(cluster, archiver)
        index = self.archive_one(cluster, archiver)
        archiver.stop()
        self.assert_restores(index)

    def test_stopping_uploads_what_is_left(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster, "--interval", "10m")
        archiver.wait_durable(1)
        index = self.write(cluster)
        archiver.stop()
        self.assertGreaterEqual(archiver.durable_index(), index)

    def test_small_segments_are_merged(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster, "--interval", "10ms")
        archiver.wait_durable(1)  # a write before the base backup would have the first segment pruned
        ledger = cluster.leader().stubs.ledger

        def is_merged() -> bool:
            archiver.wait_durable(ledger.SetStock(set_stock("sku", 1, secrets.token_hex(8))).log_index)
            firsts = [path.name.split("-")[0] for path in self.segments()]
            return len(set(firsts)) < len(firsts)

        wait_until(is_merged, "a merged segment is written", 60)
        archiver.stop()
        merged = self.segments()[1]
        for part in self.segments():
            if part != merged and part.name.split("-")[1] <= merged.name.split("-")[1]:
                part.unlink()
        self.assertLess(len(self.segments()), 100)
        self.assert_restores(archiver.durable_index())


class FallingBehind(ArchiveCase):
    def outage(self, held_log_bytes: int, with_other_site: bool = False) -> tuple[Cluster, Archiver, int]:
        """The archiver is down while the node writes enough to trim its log."""
        cluster = self.open_cluster(1, flags=(*TRIMMING, "--held-log-bytes", held_log_bytes))
        node = cluster.leader()
        archiver = self.archiver(cluster)
        last = self.archive_one(cluster, archiver)
        archiver.kill()
        self.write(cluster, 1000)  # fills the segment
        while node.status(5).applied_index < last + TRAILING_ENTRIES + 1500:
            write_empty_entries(node, 1000)
        if with_other_site:
            away = self.destination.rename(self.destination.with_name("away"))
            other = self.archiver(cluster)
            self.archive_one(cluster, other)
            other.stop()
            shutil.rmtree(self.destination)
            away.rename(self.destination)
        node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=seconds(30))
        return cluster, archiver, last

    def test_another_archive_with_the_same_path_has_its_own_hold(self) -> None:
        cluster, archiver, _ = self.outage(64 << 20, with_other_site=True)
        archiver.start()
        self.archive_one(cluster, archiver)
        self.assertEqual(archiver.metric("gaps_total"), 0)

    def test_the_node_retains_the_log_up_to_its_limit(self) -> None:
        cluster, archiver, _ = self.outage(64 << 20)
        archiver.start()
        index = self.archive_one(cluster, archiver)
        self.assertEqual(archiver.metric("gaps_total"), 0)
        self.assertEqual(len(timelines(self.destination)[0]["base_backups"]), 1)

        def is_trimmed() -> bool:
            self.write(cluster)
            cluster.leader().stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=seconds(30))
            return bool(cluster.leader().status(5).log_first_index > 1)

        wait_until(is_trimmed, "the node trims what is archived")
        self.assert_restores(index)

    def test_beyond_the_limit_it_reports_a_gap_and_takes_a_base_backup(self) -> None:
        cluster, archiver, last = self.outage(65536)
        node = cluster.leader()
        wait_until(lambda: node.status(5).log_first_index > last + 1, "the node trims its log")
        self.assertTrue(node.log_events("archiver_behind"))
        archiver.start()
        index = self.archive_one(cluster, archiver)
        self.assertEqual(archiver.metric("gaps_total"), 1)
        self.assertIn("gap in the archive", archiver.log())
        before, after = self.ranges()
        self.assertEqual((before["gap_last_index"], before["log_missing"]), (after["first_index"] - 1, False))
        self.assertIn("fell behind", " ".join(read_archive("list", self.destination).stdout.split()))
        self.assert_restores(index, ranges=2)


class BaseBackups(ArchiveCase):
    def test_later_ones_share_files_and_old_ones_are_pruned(self) -> None:
        cluster = self.open_cluster(1)
        for _ in range(5):
            self.write(cluster, 1000)
        archiver = self.archiver(cluster, "--base-every", "1s")
        archiver.wait_durable(1)
        first = timelines(self.destination)[0]["base_backups"][0]
        index = self.archive_one(cluster, archiver)
        wait_until(lambda: max(self.base_indexes()) >= index, "a second base backup", pause=0.2)
        archiver.stop()
        self.assertGreater(first["bytes"], 300_000)
        self.assertRegex(archiver.log().split("stored a base backup")[2], r"of which (\d+ B|\d\d?\.\d KiB) was copied")

        archiver.options = (*archiver.options, "--keep", "1s")
        archiver.start()
        archiver.wait_log("pruned")
        wait_until(lambda: min(self.base_indexes(), default=0) >= index, "the first base backup is pruned", pause=0.2)
        archiver.stop()
        self.assert_restores(index)

    def base_indexes(self) -> list[int]:
        return [base["log_index"] for base in timelines(self.destination)[0]["base_backups"]]


class Timelines(ArchiveCase):
    def restored(self, source: pathlib.Path, *options: object) -> Cluster:
        cluster = self.new_cluster(1)
        node = cluster.nodes[0]
        command = [harness.HOLDFASTD, "--restore", source, "--data", node.data, *options]
        command += ["--id", node.id, "--peer-address", node.peer_address]
        run = subprocess.run(
            list(map(str, command)), capture_output=True, text=True, env=environment_with({}), check=False
        )
        self.assertEqual(run.returncode, 0, run.stderr)
        node.told = []
        cluster.start()
        return cluster

    def archive_briefly(self, cluster: Cluster) -> Archiver:
        archiver = self.archiver(cluster)
        self.archive_one(cluster, archiver)
        archiver.stop()
        return archiver

    def default_timeline(self) -> str:
        run = read_archive("check", self.destination, "--no-restore", "-o", "json")
        self.assertEqual(run.returncode, 0, run.stderr)
        return str(json.loads(run.stdout)["timeline"])

    def test_the_latest_is_the_default_even_below_an_abandoned_one(self) -> None:
        first = self.open_cluster(1)
        plain = self.destination.with_name("plain")
        self.assertEqual(holdfast("backup", plain, endpoints=first.endpoints).returncode, 0)
        self.write(first)
        write_empty_entries(first.leader(), 1000)
        self.archive_briefly(first)
        abandoned = self.archive_briefly(self.restored(self.destination, "--above-index", 8 * 10**13))
        latest = self.restored(plain)
        latest_id = latest.leader().status(5).cluster_id
        self.assertLess(self.archive_briefly(latest).durable_index(), abandoned.durable_index())
        self.assertEqual(self.default_timeline(), latest_id)

        first_id = first.leader().status(5).cluster_id
        self.assertIn("warning: ", self.archive_briefly(first).log())
        self.assertIn("have diverged", read_archive("check", self.destination, "--no-restore").stderr)
        self.assertEqual(read_archive("abandon", self.destination, first_id).returncode, 0)
        self.assertEqual(self.default_timeline(), latest_id)

        (origin,) = self.destination.glob(f"timelines/{latest_id}/origin-*")
        origin.unlink()
        self.assertIn("lost its origin", read_archive("check", self.destination, "--no-restore").stderr)
        self.assertNotIn("a restore uses the later timeline", self.archive_briefly(latest).log())
        self.assertEqual(self.default_timeline(), latest_id)


class Refusals(ArchiveCase):
    def assert_refused(self, cluster: Cluster, message: str) -> None:
        before = contents(self.destination)
        archiver = self.archiver(cluster, "--base-every", "1s")
        self.assertEqual(archiver.wait_exit(), 1, archiver.log())
        self.assertIn(message, archiver.log())
        self.assertEqual(contents(self.destination), before)

    def test_a_recreated_cluster_and_an_unrelated_one_change_nothing(self) -> None:
        cluster = self.open_cluster(1)
        node = cluster.nodes[0]
        running = self.archiver(cluster)
        running.wait_durable(1)  # a write before the base backup would leave a segment to prune later
        last = self.archive_one(cluster, running)
        cluster_id = node.status(5).cluster_id
        node.kill()
        running.wait_log("will be retried")
        before = contents(self.destination)
        shutil.rmtree(node.data)
        cluster.start()
        self.assertEqual(node.status(5).cluster_id, cluster_id)
        while self.write(cluster) <= last + 5:
            pass
        running.wait_log("was re-created or rolled back")
        running.stop()
        self.assertEqual(contents(self.destination), before)
        self.assert_refused(cluster, "was re-created or rolled back")
        self.assert_refused(self.open_cluster(1), "is neither the archived cluster nor its successor")

    def test_a_cluster_that_was_rolled_back_differs_by_checksum(self) -> None:
        cluster = self.open_cluster(1)
        node = cluster.nodes[0]
        self.write(cluster)
        node.terminate()
        copy = shutil.copytree(node.data, node.data.with_name("copy"))
        cluster.start()
        archiver = self.archiver(cluster)
        self.archive_one(cluster, archiver)
        archiver.stop()
        node.kill()
        shutil.rmtree(node.data)
        copy.rename(node.data)
        cluster.start()
        while self.write(cluster) <= archiver.durable_index():
            pass
        self.assert_refused(cluster, "was re-created or rolled back")

    def test_destinations_that_are_not_archives(self) -> None:
        cluster = self.new_cluster(1)
        missing = read_archive("list", self.destination)
        self.assertEqual(missing.returncode, 3)
        self.assertIn("No such file or directory", missing.stderr)
        self.destination.mkdir()
        (self.destination / "notes.txt").write_text("mine")
        self.assertIn("is not a Holdfast archive", read_archive("check", self.destination).stderr)
        self.assert_refused(cluster, "it contains notes.txt")

    def test_a_number_without_a_unit_is_not_taken_as_seconds(self) -> None:
        for option in ("--keep", "--base-every"):
            run = holdfast("archive", self.destination, option, "30")
            self.assertEqual(run.returncode, 2, run.stderr)
            self.assertIn(f"{option}: 30 has no unit; write 30d", run.stderr)

    def test_a_bucket_needs_credentials(self) -> None:
        home = WORK.new("home")
        base = {"HOME": str(home), "AWS_ENDPOINT_URL": f"http://{self.new_cluster(1).endpoints}"}
        (home / "keys").write_text("[other]\naws_access_key_id = a\naws_secret_access_key = b\n")
        for variables, status, message in (
            ({}, 2, "no credentials for the bucket"),
            ({"AWS_ACCESS_KEY_ID": "a"}, 2, "set both"),
            ({"AWS_SHARED_CREDENTIALS_FILE": str(home / "none")}, 2, "cannot read the credentials"),
            ({"AWS_SHARED_CREDENTIALS_FILE": str(home / "keys")}, 2, "in the section [default]"),
            ({"AWS_SHARED_CREDENTIALS_FILE": str(home / "keys"), "AWS_PROFILE": "other"}, 3, "cannot reach s3://b/p"),
        ):
            run = read_archive("list", "s3://b/p", env={**base, **variables})
            self.assertEqual(run.returncode, status, run.stderr)
            self.assertIn(message, run.stderr)

    def test_the_backup_role_suffices_and_changes_nothing(self) -> None:
        admin = WORK.new("access") / "admin"
        admin.write_text(secrets.token_urlsafe(32))
        admin.chmod(0o600)
        cluster = self.new_cluster(1, flags=("--access", "on", "--admin-token", admin))
        cluster.nodes[0].token = admin.read_text()
        cluster.start()

        def run(token: str, *arguments: object) -> Any:
            return holdfast(*arguments, endpoints=cluster.endpoints, environment={"HOLDFAST_TOKEN": token})

        self.assertIn("cannot be restricted", run(admin.read_text(), "user", "set", "vault", "backup@1").stderr)
        self.assertEqual(run(admin.read_text(), "user", "set", "vault", "backup").returncode, 0)
        token = run(admin.read_text(), "user", "token", "add", "vault").stdout.split()[0]
        self.assertEqual(run(token, "backup", self.destination.with_name("plain")).returncode, 0)
        self.assertIn("requires the role stock", run(token, "stock", "set", "sku", "1").stderr)
        self.archiver(cluster, env={"HOLDFAST_TOKEN": token}).wait_durable(1)
        stranger = self.archiver(cluster)
        self.assertEqual(stranger.wait_exit(), 1)
        self.assertIn("needs a token with the backup role", stranger.log())

    def test_invalid_requests(self) -> None:
        stub = self.open_cluster(1).leader().stubs.cluster
        begun = stub.BeginBackup(cluster_pb2.BeginBackupRequest())
        mutable = next(number for number, file in enumerate(begun.files) if not file.identity)
        calls = [(stub.ReadLog, cluster_pb2.ReadLogRequest(retain_from_index=1))]
        for file in (mutable, len(begun.files)):
            skipped = [cluster_pb2.SkippedFile(file=file)]
            calls.append(
                (stub.FinishBackup, cluster_pb2.FinishBackupRequest(backup_id=begun.backup_id, skipped=skipped))
            )
        for method, request in calls:
            with self.assertRaises(grpc.RpcError) as refused:
                method(request)
            self.assertEqual(refused.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)
        self.assertEqual(len(stub.ReadLog(cluster_pb2.ReadLogRequest(from_index=2**64 - 1)).entries), 0)


class Damage(ArchiveCase):
    def test_check_names_each_damaged_object_and_the_archiver_recovers(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster)
        archiver.wait_durable(1)
        for _ in range(4):
            index = self.archive_one(cluster, archiver)
        archiver.stop()
        chunk = max(self.destination.glob("chunks/*"), key=lambda path: path.stat().st_size)
        (manifest,) = self.destination.glob("timelines/*/bases/*")
        segment = self.segments()[-2]
        for path, damaged, message in (
            (segment, None, "a log segment of timeline"),
            (segment, segment.read_bytes()[:-1], f"{segment.name} is truncated"),
            (chunk, None, f"{chunk.name}, a part of"),
            (chunk, bytes([chunk.read_bytes()[0] ^ 1]) + chunk.read_bytes()[1:], f"{chunk.name} is damaged"),
            (manifest, b"", f"{manifest.name} is truncated"),
        ):
            intact = path.read_bytes()
            path.unlink()
            if damaged is not None:
                path.write_bytes(damaged)
            before = contents(self.destination)
            run = read_archive("check", self.destination)
            self.assertEqual(run.returncode, 1, run.stderr)
            self.assertIn(message, run.stderr)
            self.assertEqual(contents(self.destination), before)
            path.write_bytes(intact)
        self.assert_restores(index)

        segment.unlink()
        chunk.unlink()
        archiver.start()
        index = self.archive_one(cluster, archiver)
        self.assertIn("is damaged, so a new one is taken", archiver.log())
        self.assertGreater(archiver.metric("check_timestamp_seconds"), 0)
        node = self.new_cluster(1).nodes[0]
        command = [harness.HOLDFASTD, "--restore", self.destination, "--until", index, "--data", node.data]
        command += ["--id", 1, "--peer-address", node.peer_address, "--fence-predecessor", "off"]
        run = subprocess.run(
            list(map(str, command)), capture_output=True, text=True, env=environment_with({}), check=False
        )
        self.assertEqual(run.returncode, 0, run.stderr)

    def test_a_truncated_last_segment_is_not_continued(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster)
        archiver.wait_durable(1)
        for _ in range(2):
            self.archive_one(cluster, archiver)
        archiver.stop()
        self.segments()[-1].write_bytes(b"cut")
        index = self.write(cluster)
        archiver.start()
        archiver.wait_durable(index)
        self.assertIn("is truncated or damaged (3 bytes); continuing with a new base backup", archiver.log())
        self.assertGreaterEqual(timelines(self.destination)[0]["base_backups"][-1]["log_index"], index)


if __name__ == "__main__":
    harness.main()
