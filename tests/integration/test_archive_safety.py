#!/usr/bin/python3
"""An archive trusts no unverified copy, never chooses silently between histories, and loses nothing to a wrong clock."""

import fcntl
import json
import os
import pathlib
import re
import secrets
import subprocess
from typing import Any

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from archive_faults import Clock, damage_before_archiving, disk_fault, flip, unreadable
from archives import Archiver, read_archive, timelines
from harness import HOLDFASTD_NEXT, WORK, seconds, wait_until
from holdfast.v1 import cluster_pb2
from recovery import RecoveryCase, facts_of, run
from s3_mock import S3Mock

from cluster import Cluster, Node, execute, get_order, get_stock, history_of, reserve, set_stock, verdict_name

DAY = 86400
YEAR = 365 * DAY
PRUNING = ("--base-every", "1s", "--keep", "1s")


class SafetyCase(RecoveryCase):
    def setUp(self) -> None:
        self.archive = WORK.new("archive")

    def archiver(self, cluster: Cluster, *options: object, env: dict[str, str] | None = None) -> Archiver:
        interval = () if "--interval" in options else ("--interval", "20ms")
        archiver = Archiver(cluster.endpoints, self.archive, *interval, *options, env=env)
        self.addCleanup(archiver.stop)
        archiver.start()
        return archiver

    def set_mugs(self, cluster: Cluster, on_hand: int, archiver: Archiver | None = None) -> int:
        result = cluster.leader().stubs.ledger.SetStock(set_stock("MUG", on_hand), timeout=seconds(30))
        self.assertEqual(verdict_name(result.verdict), "OK")
        if archiver is not None:
            archiver.wait_durable(result.log_index)
        return int(result.log_index)

    def archive_mugs(self, cluster: Cluster, on_hand: int) -> None:
        archiver = self.archiver(cluster)
        self.set_mugs(cluster, on_hand, archiver)
        archiver.stop()

    def restored_mugs(self, *options: object) -> int:
        cluster, _ = self.restored(self.archive, *options)
        on_hand = cluster.leader().stubs.ledger.GetStock(get_stock("MUG"), timeout=seconds(30)).stock.on_hand
        cluster.stop()
        return int(on_hand)

    def refusal(self, *options: object) -> str:
        node = self.new_cluster(1).nodes[0]
        message = self.restore(self.archive, node, *options, status=1).stderr
        self.assertFalse(node.data.exists())
        return message

    def command(self, name: str, *options: object, status: int = 0) -> subprocess.CompletedProcess[str]:
        return self.expect(read_archive(name, self.archive, *options), status)

    def bases(self, timeline: str = "*") -> list[pathlib.Path]:
        return sorted(self.archive.glob(f"timelines/{timeline}/bases/*"))

    def wait_base(self, index: int) -> None:
        wait_until(lambda: any(index_of(base) >= index for base in self.bases()), f"a base backup at {index}", 60)

    def wait_bases_taken(self, archiver: Archiver, count: int) -> None:
        """The archiver reviews the archive before each, and prunes after each."""
        goal = archiver.log().count("stored a base backup") + count
        wait_until(lambda: archiver.log().count("stored a base backup") >= goal, archiver.log, 60)

    def fill_table(self, cluster: Cluster) -> int:
        requests = [set_stock(secrets.token_hex(16), 1, secrets.token_hex(8)) for _ in range(1000)]
        return int(cluster.leader().stubs.ledger.Execute(execute(*requests), timeout=seconds(30)).results[-1].log_index)


def index_of(path: pathlib.Path) -> int:
    return int(path.name.split("-")[0])


def id_of(cluster: Cluster) -> str:
    return str(cluster.leader().status(5).cluster_id)


def largest(paths: Any) -> pathlib.Path:
    return max(paths, key=lambda path: path.stat().st_size)


def flush(node: Node) -> None:
    node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=seconds(30))


class Copies(SafetyCase):
    def test_a_damaged_table_is_never_committed_and_nothing_is_pruned_for_it(self) -> None:
        cluster = self.open_cluster(1)
        node = cluster.leader()
        self.archive_mugs(cluster, 1)
        sound = self.bases()
        index = self.fill_table(cluster)
        flush(node)
        table = largest(node.data.glob("state.*/*.sst"))
        flip(table, 1000)  # before the end of the file, which is all that its identity covers

        archiver = self.archiver(cluster, *PRUNING)
        wait_until(lambda: archiver.metric('errors_total{task="base_backup"}') >= 3, archiver.log, 60)
        self.assertIn(f"from node 1 was discarded: {table.name} is damaged: block checksum mismatch", archiver.log())
        self.assertGreater(archiver.metric("damage_total"), 0)
        self.assertEqual(self.bases(), sound)
        archiver.wait_durable(index)
        self.assertGreaterEqual(json.loads(self.command("check", "-o", "json").stdout)["log_index"], index)

        flip(table, 1000)
        wait_until(lambda: not sound[0].exists(), "the first base backup is pruned", 60)
        archiver.stop()
        self.command("check")

    def test_another_node_is_used_at_once(self) -> None:
        cluster = self.open_cluster(3)
        self.archive_mugs(cluster, 1)
        source = cluster.nodes[timelines(self.archive)[0]["base_backups"][0]["node_id"] - 1]
        index = self.fill_table(cluster)
        cluster.wait_caught_up(source)
        flush(source)
        flip(largest(source.data.glob("state.*/*.sst")), 1000)
        archiver = self.archiver(cluster, "--base-every", "1s")
        self.wait_base(index)
        archiver.stop()
        self.assertIn(f"from node {source.id} was discarded", archiver.log())
        self.assertNotEqual(timelines(self.archive)[0]["base_backups"][-1]["node_id"], source.id)
        self.command("check")

    def test_a_chunk_that_rots_is_not_inherited(self) -> None:
        cluster = self.open_cluster(1)
        self.fill_table(cluster)
        archiver = self.archiver(cluster, "--base-every", "1s")
        self.wait_bases_taken(archiver, 1)
        flip(largest(self.archive.glob("chunks/*")), 1000)
        archiver.wait_log("cannot be shared")
        self.wait_bases_taken(archiver, 1)
        archiver.stop()
        self.command("check")  # the earlier base backups are repaired too

    def test_damage_that_an_earlier_release_has_archived(self) -> None:
        cluster = self.open_cluster(1)
        self.archive_mugs(cluster, 1)
        index = self.fill_table(cluster)
        archiver = self.archiver(cluster, "--base-every", "1s")
        self.wait_base(index)
        self.set_mugs(cluster, 2, archiver)
        archiver.stop()
        sound = self.bases()[0]
        table = largest(self.archive.glob("chunks/*"))
        for base in self.bases():
            if index_of(base) >= index:
                damage_before_archiving(self.archive, base, table, 1000)

        restore = self.restore(self.archive, self.new_cluster(1).nodes[0])
        self.assertRegex(restore.stderr, "block checksum mismatch.*an earlier base backup")
        self.assertEqual(facts_of(restore.stdout)["stocks"], "1001")
        self.assertRegex(self.command("check", status=1).stderr, r"(?s)block checksum mismatch.*but its latest point")
        tomorrow = Clock()
        tomorrow.set(DAY)
        prune = self.expect(read_archive("prune", self.archive, "--keep", "1s", env=tomorrow.env), 1)
        self.assertIn("block checksum mismatch", prune.stderr)
        self.assertTrue(sound.exists())

        archiver = self.archiver(cluster)  # no base backup is due for a day
        self.wait_bases_taken(archiver, 1)
        archiver.stop()
        self.assertIn("is damaged, so a new one is taken", archiver.log())
        self.assertEqual(self.restore(self.archive, self.new_cluster(1).nodes[0]).stderr, "")

    def test_a_restore_falls_back_from_whatever_fails_in_copying(self) -> None:
        cluster = self.open_cluster(1)
        self.archive_mugs(cluster, 1)
        index = self.fill_table(cluster)
        archiver = self.archiver(cluster, "--base-every", "1s")
        self.wait_base(index)
        archiver.wait_durable(index)
        archiver.stop()
        table = largest(self.archive.glob("chunks/*"))
        with self.subTest("a bad sector"):
            restore = self.restore(self.archive, self.new_cluster(1).nodes[0], environment=unreadable(table))
            self.assertRegex(restore.stderr, "Input/output error.*an earlier base backup")
            self.assertEqual(facts_of(restore.stdout)["stocks"], "1001")
        with self.subTest("a file that differs from the node's description"):
            damage_before_archiving(self.archive, self.bases()[-1], table, 1000, in_transit=True)
            restore = self.restore(self.archive, self.new_cluster(1).nodes[0])
            self.assertRegex(restore.stderr, "checksum mismatch in the received file.*an earlier base backup")
            self.assertEqual(facts_of(restore.stdout)["stocks"], "1001")

    def archive_a_wrong_record(self) -> tuple[Cluster, int]:
        """The checksums are valid, so only the replay or the verification of the records finds it."""
        cluster = self.open_cluster(1)
        node = cluster.leader()
        self.archive_mugs(cluster, 1)
        index = self.set_mugs(cluster, 2)
        self.assertEqual(node.terminate(), 0)
        (database,) = node.data.glob("state.*")
        self.expect(run(harness.BUILD / "tests" / "integration" / "spoil_state", database))
        cluster.start()
        archiver = self.archiver(cluster, "--base-every", "1s")
        self.wait_base(index)
        archiver.wait_durable(index)
        archiver.stop()
        return cluster, index

    def test_a_restore_falls_back_from_a_wrong_record(self) -> None:
        self.archive_a_wrong_record()
        restore = self.restore(self.archive, self.new_cluster(1).nodes[0])
        self.assertRegex(restore.stderr, "inconsistent.*earlier base")
        # The archiver relies on this order to end a trial before the second attempt.
        self.assertRegex(restore.stdout, r"(?s)skipped_bases +1\n.*verifying every record")
        self.assertEqual(self.restored_mugs(), 2)
        check = self.command("check", status=1)
        self.assertRegex(check.stderr, r"(?s)although an earlier one can.*but its latest point was restored")
        self.assertFalse(self.archive.joinpath("checks").exists())

    def test_nothing_is_pruned_behind_a_wrong_record(self) -> None:
        cluster, index = self.archive_a_wrong_record()
        archiver = self.archiver(cluster, *PRUNING)
        archiver.wait_log("cannot be restored. It came from node 1")
        self.assertGreater(archiver.metric("damage_total"), 0)
        archiver.stop()
        clock = Clock()
        clock.set(DAY)
        prune = self.expect(read_archive("prune", self.archive, "--keep", "1s", env=clock.env), 1)
        self.assertIn("although an earlier one can", prune.stderr)
        self.assertLess(index_of(self.bases()[0]), index)
        self.assertEqual(self.restored_mugs(), 2)

    def test_pruning_without_a_trial_restore_must_be_asked_for(self) -> None:
        cluster = self.open_cluster(1)
        self.archive_mugs(cluster, 1)
        first = self.bases()[0]
        missing = ("--holdfastd", WORK.new("empty") / "holdfastd")
        archiver = self.archiver(cluster, *PRUNING, *missing)
        archiver.wait_log("warning: no base backup will be pruned")
        archiver.wait_log("pruning failed and will be retried: cannot try a restore")
        self.set_mugs(cluster, 2, archiver)
        archiver.stop()
        self.assertTrue(first.exists())
        archiver = self.archiver(cluster, *PRUNING, *missing, "--no-restore")
        wait_until(lambda: not first.exists(), archiver.log, 60)

    def test_a_trial_restore_needs_headroom(self) -> None:
        cluster = self.open_cluster(1)
        self.archive_mugs(cluster, 1)
        first = self.bases()[0]
        scratch = WORK.new("scratch")
        options = (*PRUNING, "--scratch", scratch)
        archiver = self.archiver(cluster, *options, env=disk_fault(f"free holdfast-trial- {1 << 30}"))
        archiver.wait_log("has 1024 MiB free, but needs")
        self.assertIn("pruning failed and will be retried", archiver.log())
        archiver.stop()
        self.assertEqual((first.exists(), list(scratch.iterdir())), (True, []))
        archiver = self.archiver(cluster, *options)
        wait_until(lambda: not first.exists(), archiver.log, 60)

    def test_a_nearly_full_disk_is_used_for_a_trial_only_if_it_holds_the_archive(self) -> None:
        cluster = self.open_cluster(1)
        options = (*PRUNING, "--scratch", WORK.new("scratch"))
        nearly_full = disk_fault(f"free holdfast-trial- {10 << 30}\nused holdfast-trial- {90 << 30}")
        bucket = S3Mock()
        self.addCleanup(bucket.close)
        remote = Archiver(cluster.endpoints, bucket.url("ledger"), *options, env=bucket.env | nearly_full)
        self.addCleanup(remote.stop)
        remote.start()
        remote.wait_log("has 10240 MiB free, but needs")
        remote.stop()

        self.archive_mugs(cluster, 1)
        first = self.bases()[0]
        archiver = self.archiver(cluster, *options, env=nearly_full)
        wait_until(lambda: not first.exists(), archiver.log, 60)

    def test_the_archiver_ends_a_trial_that_falls_back(self) -> None:
        """The space estimate does not cover an earlier base backup. The wrapper does not exit by itself."""
        cluster, index = self.archive_a_wrong_record()
        scratch = WORK.new("scratch")
        program = WORK.new("program") / "holdfastd"
        # The archiver kills only the wrapper, so holdfastd must have exited before the wrapper prints its output.
        program.write_text(
            f'#!/bin/sh\n[ -e "$0.out" ] || "{harness.HOLDFASTD}" "$@" >"$0.out"\ncat "$0.out"\nexec sleep 600\n'
        )
        program.chmod(0o755)
        archiver = self.archiver(cluster, *PRUNING, "--holdfastd", program, "--scratch", scratch)
        archiver.wait_log("cannot be restored. It came from node 1")
        archiver.stop()
        self.assertEqual(list(scratch.iterdir()), [])
        self.assertLess(index_of(self.bases()[0]), index)

    def test_a_trial_restore_does_not_delay_a_stop(self) -> None:
        scratch = WORK.new("scratch")
        program = WORK.new("program") / "holdfastd"
        program.write_text("#!/bin/sh\necho the trial has begun >&2\nexec sleep 600\n")
        program.chmod(0o755)
        archiver = self.archiver(self.open_cluster(1), *PRUNING, "--holdfastd", program, "--scratch", scratch)
        archiver.wait_log("the trial has begun")
        archiver.stop()
        self.assertEqual(list(scratch.iterdir()), [])

    def test_a_trial_restore_removes_what_a_killed_one_has_left(self) -> None:
        self.archive_mugs(self.open_cluster(1), 1)
        scratch = WORK.new("scratch")
        for name in ("holdfast-trial-killed", "holdfast-trial-in-use", "other"):
            (scratch / name).mkdir()
            (scratch / name / "lock").touch()
        in_use = os.open(scratch / "holdfast-trial-in-use", os.O_RDONLY)
        self.addCleanup(os.close, in_use)
        fcntl.flock(in_use, fcntl.LOCK_EX)
        self.command("check", "--scratch", scratch)
        self.assertEqual({path.name for path in scratch.iterdir()}, {"holdfast-trial-in-use", "other"})

    def test_check_reports_an_old_loss_and_restores_the_latest_point(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster)
        archiver.wait_durable(1)
        indexes = [self.set_mugs(cluster, on_hand, archiver) for on_hand in range(4)]
        archiver.stop()
        archiver = self.archiver(cluster, "--base-every", "1s")
        self.wait_base(indexes[-1])
        archiver.stop()
        [path for path in sorted(self.archive.glob("timelines/*/log/*")) if index_of(path) <= indexes[1]][-1].unlink()
        check = self.command("check", status=1)
        self.assertRegex(check.stderr, "a log segment of timeline .* is missing")
        self.assertRegex(check.stdout, "^Timeline .* was restored and verified up to index")
        facts = json.loads(self.command("check", "-o", "json", status=1).stdout)
        self.assertEqual((facts["restored"], facts["problems"]), (True, 1))
        self.assertFalse(self.archive.joinpath("checks").exists())

    def test_a_lost_timeline_stops_the_durable_index(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster)
        self.set_mugs(cluster, 1, archiver)
        (origin,) = self.archive.glob("timelines/*/origin-*")
        origin.unlink()
        wait_until(origin.exists, "the origin alone is stored again", 30)

        self.archive.joinpath("timelines").rename(WORK.new("lost") / "timelines")
        archiver.wait_log("has disappeared")
        index = self.set_mugs(cluster, 2)
        errors = archiver.metric('errors_total{task="log"}')
        wait_until(lambda: archiver.metric('errors_total{task="log"}') > errors + 1, "it keeps failing", 30)
        self.assertLess(archiver.durable_index(), index)
        self.assertGreater(archiver.metric("damage_total"), 0)
        archiver.stop()
        archiver.start()
        archiver.wait_durable(index)
        self.assertEqual(self.restored_mugs(), 2)

    def test_an_emptied_bucket_has_no_durable_index(self) -> None:
        bucket = S3Mock()
        self.addCleanup(bucket.close)
        cluster = self.open_cluster(1)
        archiver = Archiver(cluster.endpoints, bucket.url("ledger"), "--interval", "20ms", env=bucket.env)
        self.addCleanup(archiver.stop)
        archiver.start()
        self.set_mugs(cluster, 1, archiver)
        with bucket.lock:
            objects = dict(bucket.objects)
            bucket.objects.clear()
        archiver.wait_log("has disappeared")
        index = self.set_mugs(cluster, 2)
        errors = archiver.metric('errors_total{task="log"}')
        wait_until(lambda: archiver.metric('errors_total{task="log"}') > errors + 1, "it keeps failing", 30)
        self.assertEqual(archiver.metric("durable_index"), 0)
        self.assertGreater(archiver.metric("damage_total"), 0)
        with bucket.lock:
            bucket.objects.update(objects)
        archiver.wait_durable(index)

    def test_nothing_is_durable_without_a_base_backup(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster)
        self.set_mugs(cluster, 1, archiver)
        bases = self.bases()[0].parent
        link = bases.with_name("link")
        link.symlink_to("nowhere")  # so that no new base backup can be stored
        bases.rename(WORK.new("lost") / "bases")
        link.rename(bases)
        wait_until(lambda: archiver.metric("durable_index") == 0, archiver.log, 60)
        bases.unlink()
        archiver.wait_durable(self.set_mugs(cluster, 2), 60)
        self.assertEqual(self.restored_mugs(), 2)


class Histories(SafetyCase):
    def test_an_archived_rehearsal_needs_a_decision(self) -> None:
        production = self.open_cluster(1)
        archiver = self.archiver(production, "--base-every", "1s")
        self.set_mugs(production, 1, archiver)
        rehearsal, _ = self.restored(self.archive)
        ours, theirs = id_of(production), id_of(rehearsal)
        self.wait_bases_taken(archiver, 2)
        kept = self.bases(ours)
        other = self.archiver(rehearsal, *PRUNING)
        self.set_mugs(rehearsal, 99, other)
        wait_until(lambda: other.log().count("pruned") >= 2, other.log, 60)
        other.stop()
        rehearsal.stop()
        self.assertEqual(self.bases(ours)[: len(kept)], kept)
        archiver.wait_log(f"a restore uses the later timeline {theirs}")
        self.assertEqual(archiver.metric("diverged"), 1)

        index = self.set_mugs(production, 2, archiver)
        finding = f"{ours} took commands after {theirs} was created"
        self.assertIn(finding, self.refusal())
        self.assertIn(finding, self.refusal("--until", index))
        self.assertIn(finding, self.refusal("--until", harness.instant()))
        self.assertIn(finding, self.command("check", status=1).stderr)
        self.assertEqual([each["diverges_from"] for each in timelines(self.archive)], [theirs, ""])
        self.command("check", "--timeline", ours)
        self.assertEqual(self.restored_mugs("--timeline", ours), 2)

        self.assertIn("is not a timeline", self.command("abandon", "last", status=2).stderr)
        self.assertIn("has no timeline", self.command("abandon", "0123456789abcdef", status=2).stderr)
        values = {"/archive/holdfast": self.archive, "3f2a9c0d11aa22bb": theirs}
        self.assertIn(f"uses timeline {ours}", self.manual("Choosing between timelines", 0, values).stdout)
        self.assertIn("cannot be abandoned", self.command("abandon", ours, status=2).stderr)
        wait_until(lambda: archiver.metric("diverged") == 0, "the alert clears", 60)
        self.assertEqual(self.restored_mugs(), 2)
        self.assertEqual(self.restored_mugs("--timeline", theirs), 99)
        self.command("abandon", theirs, "--undo")
        self.assertIn(finding, self.refusal())

    def test_commands_between_a_restore_and_its_first_archiving_count(self) -> None:
        old = self.open_cluster(1)
        self.archive_mugs(old, 1)
        new, _ = self.restored(self.archive)
        self.archive_mugs(old, 2)
        old.stop()
        self.archive_mugs(new, 3)
        self.assertIn("diverged", self.refusal())

    def test_a_wrong_clock_at_the_restore_hides_no_divergence(self) -> None:
        old = self.open_cluster(1)
        self.archive_mugs(old, 1)
        clock = Clock()
        clock.set(YEAR)
        new = self.new_cluster(1)
        self.restore(self.archive, new.nodes[0], environment=clock.env)
        self.archive_mugs(self.start_alone(new), 2)
        self.archive_mugs(old, 3)
        self.assertIn("diverged", self.refusal())

    def test_an_ordinary_recovery_stays_the_default(self) -> None:
        """It discards a command on purpose, and the old site returns and elects a leader, but takes no command."""
        old = self.open_cluster(1)
        archiver = self.archiver(old)
        index = self.set_mugs(old, 1, archiver)
        self.set_mugs(old, 2, archiver)
        old.nodes[0].kill()
        new, _ = self.restored(self.archive, "--until", index)
        self.archive_mugs(new, 3)
        last = archiver.durable_index()
        old.start()
        archiver.wait_durable(last + 1)
        self.assertEqual(self.restored_mugs(), 3)
        self.set_mugs(old, 4, archiver)
        self.assertIn("diverged", self.refusal())

    def test_the_archiver_follows_two_recoveries(self) -> None:
        old = self.open_cluster(1)
        self.archive_mugs(old, 1)
        old.stop()
        new, facts = self.restored(self.archive)
        node = new.nodes[0]
        self.assertEqual(node.terminate(), 0)
        forced = node.data.with_name("forced")
        confirm = ("--confirm-data-loss", facts["new_timeline"])
        self.expect(run(harness.HOLDFASTD, "--data", node.data, "--force-new-cluster", forced, *confirm))
        node.data = forced
        self.archive_mugs(self.start_alone(new), 2)
        self.assertEqual(self.restored_mugs(), 2)

    def test_a_declared_rehearsal_never_enters_the_archive(self) -> None:
        production = self.open_cluster(1)
        self.archive_mugs(production, 1)
        rehearsal = self.new_cluster(1)
        node = rehearsal.nodes[0]
        values = {
            "/archive/holdfast": self.archive,
            "/var/lib/rehearsal": node.data,
            "10.0.9.1:7071": node.peer_address,
        }
        both = ("--rehearsal", "on", "--fence-predecessor", "on")
        self.assertIn("cannot be combined", self.restore(self.archive, node, *both, status=2).stderr)
        self.assertIn("This is a rehearsal", self.manual("Rehearsing a restore", 0, values).stdout)
        self.set_mugs(self.start_alone(rehearsal), 99)
        self.assertEqual(node.status(5).predecessor_cluster_id, "")
        archiver = self.archiver(rehearsal, *PRUNING)
        self.assertEqual(archiver.wait_exit(), 1)
        self.assertIn("rehearsal", archiver.log())
        self.assertEqual([each["timeline"] for each in timelines(self.archive)], [id_of(production)])

    def test_a_killed_restore_is_named_and_can_be_repeated(self) -> None:
        self.archive_mugs(self.open_cluster(1), 1)
        new = self.new_cluster(1)
        node = new.nodes[0]
        # The restore blocks on its first progress line, because the pipe is full.
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        os.write(writer, b"\n" * fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ))
        place = ("--data", node.data, "--id", 1, "--peer-address", node.peer_address)
        process = harness.spawn([node.program, "--restore", self.archive, *place], stdout=writer)
        self.addCleanup(process.kill)
        os.close(writer)
        wait_until((node.data / "log").exists, "the restore does not begin", 30)
        self.assertIn("another restore", self.restore(self.archive, node, status=1).stderr)
        self.assertTrue((node.data / "manifest").exists())
        process.kill()
        process.wait()
        start = run(node.program, "--data", node.data, "--client-address", node.client_address)
        self.assertIn("unfinished restore", self.expect(start, 1).stderr)
        self.restore(self.archive, node)
        self.set_mugs(self.start_alone(new), 2)

    def test_a_read_only_restore_purges_nothing(self) -> None:
        clock = Clock()
        clock.set(-100 * DAY)
        old = self.new_cluster(1, program=HOLDFASTD_NEXT)
        old.nodes[0].environment = clock.node_env
        old.start()
        settings = ("settings", "history_retention=30d")
        self.expect(harness.holdfast(*settings, endpoints=old.endpoints, environment=clock.env))
        self.set_mugs(old, 1)
        ledger = old.leader().stubs.ledger
        self.assertEqual(verdict_name(ledger.Reserve(reserve("held", ("MUG", 1))).verdict), "OK")
        self.archive_mugs(old, 2)
        history = history_of(old.leader().stubs, "MUG")
        time = old.leader().status(5).ledger_time
        old.stop()

        copy = self.new_cluster(1)
        node = copy.nodes[0]
        values = {
            "/archive/holdfast": self.archive,
            "/var/lib/rehearsal": node.data,
            "10.0.9.1:7071": node.peer_address,
        }
        self.manual("Reading an old ledger", 0, values)
        for _ in range(2):
            self.start_alone(copy)
            node.stubs.cluster.Verify(cluster_pb2.VerifyRequest(at_index=node.status(5).applied_index + 20))
            self.assertEqual(history_of(node.stubs, "MUG"), history)
            self.assertEqual(verdict_name(node.stubs.ledger.GetOrder(get_order("held")).verdict), "OK")
            self.assertEqual(node.status(5).ledger_time, time)
            with self.assertRaisesRegex(grpc.RpcError, "restored with --read-only"):
                self.set_mugs(copy, 3)
            copy.check_sound()
            copy.stop()


class Clocks(SafetyCase):
    def test_a_jump_of_the_archivers_clock_prunes_nothing(self) -> None:
        cluster = self.open_cluster(1)
        clock = Clock()
        archiver = self.archiver(cluster, "--base-every", "1s", "--keep", "1d", env=clock.env)
        self.wait_bases_taken(archiver, 1)
        first = self.set_mugs(cluster, 1, archiver)
        self.set_mugs(cluster, 2, archiver)
        self.wait_bases_taken(archiver, 2)
        kept = set(self.bases())
        for ahead, restarts in ((YEAR, False), (0, False), (YEAR, True), (-YEAR, False), (0, True)):
            if restarts:
                archiver.stop()
            clock.set(ahead)
            if restarts:
                archiver.start()
            self.wait_bases_taken(archiver, 3)
            self.assertLessEqual(kept, set(self.bases()))
        archiver.stop()
        self.assertEqual(self.restored_mugs("--until", first), 1)

        # An operator confirms that two days have passed.
        self.assertIn("--keep is required", self.command("prune", status=2).stderr)
        clock.set(2 * DAY)
        self.expect(read_archive("prune", self.archive, "--keep", "1d", env=clock.env))
        self.assertEqual(kept & set(self.bases()), set())
        self.assertEqual(self.restored_mugs(), 2)

    def test_a_base_backup_from_the_future_causes_no_more(self) -> None:
        """The cluster is idle, so that base backup stays the last in the order of names."""
        cluster = self.open_cluster(1)
        clock = Clock()
        archiver = self.archiver(cluster, "--keep", "1s", env=clock.env)
        self.wait_bases_taken(archiver, 1)
        clock.set(YEAR)
        wait_until(lambda: len(self.bases()) > 1 or "pruned" in archiver.log(), archiver.log, 60)
        clock.set(0)
        wait_until(lambda: "pruned" in archiver.log(), archiver.log, 60)
        self.assertEqual(archiver.log().count("stored a base backup"), 2)

    def test_ledger_time_runs_ahead_and_is_set_back(self) -> None:
        clock = Clock()
        cluster = self.new_cluster(1, program=HOLDFASTD_NEXT)
        node = cluster.nodes[0]
        node.environment = clock.node_env
        cluster.start()
        archiver = self.archiver(cluster, "--base-every", "1s", "--keep", "1d")
        self.wait_bases_taken(archiver, 1)
        self.set_mugs(cluster, 1, archiver)
        before = harness.instant()
        self.set_mugs(cluster, 2, archiver)
        kept = set(self.bases())
        self.assertEqual(node.terminate(), 0)
        clock.set(YEAR)
        cluster.start()
        meanwhile = harness.instant()
        self.wait_base(self.set_mugs(cluster, 3, archiver))
        self.assertEqual(node.terminate(), 0)
        clock.set(0)
        cluster.start()
        self.holdfast(cluster, "cluster", "confirm-time")
        self.set_mugs(cluster, 4, archiver)
        after = harness.instant()
        self.wait_base(self.set_mugs(cluster, 5, archiver))
        archiver.stop()

        self.assertLessEqual(kept, set(self.bases()))
        self.assertEqual(self.restored_mugs("--until", before), 1)
        self.assertEqual(self.restored_mugs("--until", after), 4)
        candidates = re.findall(r"--until (\d+)", self.refusal("--until", meanwhile))
        self.assertEqual([self.restored_mugs("--until", index) for index in candidates], [2, 3])
        self.assertEqual(self.restored_mugs("--read-only", "on"), 5)

    def test_a_lost_step_changes_no_answer(self) -> None:
        """The archiver is down meanwhile, so it reads the jump and the step in one reply."""
        clock = Clock()
        cluster = self.new_cluster(1, program=HOLDFASTD_NEXT)
        node = cluster.nodes[0]
        node.environment = clock.node_env
        cluster.start()
        self.archive_mugs(cluster, 1)
        for ahead, on_hand in ((YEAR, 2), (0, 3)):
            self.assertEqual(node.terminate(), 0)
            clock.set(ahead)
            cluster.start()
            self.set_mugs(cluster, on_hand)
        self.holdfast(cluster, "cluster", "confirm-time")
        self.set_mugs(cluster, 4)
        after = harness.instant()
        self.set_mugs(cluster, 5)
        self.archive_mugs(cluster, 6)
        (step,) = self.archive.glob("timelines/*/step-*")
        step.unlink()
        self.assertEqual(self.restored_mugs("--until", after), 4)

    def test_ages_outlast_a_restart(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.archiver(cluster, "--base-every", "1s")

        def counted_ms() -> int:
            return max((index_of(path) for path in self.archive.glob("timelines/*/ages/*")), default=0)

        self.wait_bases_taken(archiver, 3)
        goal = counted_ms() + 2000
        wait_until(lambda: counted_ms() >= goal, "the ages grow", 60)
        archiver.stop()
        first = self.bases()[0]
        # This archiver reviews the archive once, at its start.
        slow = self.archiver(cluster, "--keep", "2s", "--interval", "10m", "--no-restore")
        wait_until(lambda: not first.exists(), slow.log, 4)


if __name__ == "__main__":
    harness.main()
