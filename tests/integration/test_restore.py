#!/usr/bin/python3
"""`holdfastd --restore` from an archive: the manual's procedures, the choice of the point, and what must be refused."""

import datetime
import fcntl
import json
import os
import pathlib
import shutil
import signal
import subprocess

import harness  # first: it finds grpcio and the stubs

# isort: split

from archives import Archiver
from harness import HOLDFASTD_NEXT, WORK, seconds, wait_until
from recovery import GAP, RecoveryCase, facts_of

from cluster import Cluster, Node, get_stock, new_address


def contents(directory: pathlib.Path) -> dict[pathlib.Path, bytes]:
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


class ArchiveCase(RecoveryCase):
    def setUp(self) -> None:
        self.archive = WORK.new("archive")

    def start_archiver(self, cluster: Cluster, *options: object) -> Archiver:
        """Returns once it has a base backup."""
        archiver = Archiver(cluster.endpoints, self.archive, "--interval", "20ms", *options)
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(cluster.leader().status(5).applied_index)
        return archiver

    def set_mugs(self, cluster: Cluster, on_hand: int) -> int:
        """Returns the log index."""
        return int(json.loads(self.holdfast(cluster, "stock", "set", "MUG", on_hand, "-o", "json").stdout)["log_index"])

    def mugs(self, cluster: Cluster) -> int:
        return int(cluster.leader().stubs.ledger.GetStock(get_stock("MUG"), timeout=seconds(30)).stock.on_hand)

    def restore_by_manual(self, heading: str, number: int, values: dict[str, object]) -> tuple[Cluster, dict[str, str]]:
        new = self.new_cluster(1)
        place = {"/var/lib/holdfast": new.nodes[0].data, "10.0.0.1:7071": new.nodes[0].peer_address}
        printed = self.manual(heading, number, {"/archive/holdfast": self.archive, **place, **values}).stdout
        self.assertIn("replaying the log", printed)
        return self.start_alone(new), facts_of(printed)


class Procedures(ArchiveCase):
    def test_the_end_an_earlier_time_and_an_earlier_timeline(self) -> None:
        old = self.open_cluster(1)
        old_id = old.leader().status(5).cluster_id
        archiver = self.start_archiver(old)
        self.set_mugs(old, 1)
        moment = datetime.datetime.fromisoformat(harness.instant())
        last_index = self.set_mugs(old, 2)
        archiver.wait_durable(last_index)
        archiver.stop()
        old.stop()

        self.assertIn(old_id, self.manual("Restoring from an archive", 0, {"/archive/holdfast": self.archive}).stdout)
        in_india = moment.astimezone(datetime.timezone(datetime.timedelta(hours=5, minutes=30)))
        second, facts = self.restore_by_manual(
            "Restoring an earlier time", 0, {"2026-11-20T07:35:00Z": in_india.isoformat()}
        )
        self.assertEqual(self.mugs(second), 1)
        self.assertGreaterEqual(int(facts["start_index"]), last_index + GAP)
        local = self.restore(
            self.archive,
            self.new_cluster(1).nodes[0],
            "--until",
            in_india.replace(tzinfo=None),
            environment={"TZ": "IST-5:30"},
        )
        self.assertEqual(facts_of(local.stdout)["digest"], facts["digest"])

        archiver = self.start_archiver(second)
        highest = self.set_mugs(second, 3)
        archiver.wait_durable(highest)
        archiver.stop()
        second.stop()
        earlier, facts = self.restore_by_manual("Restoring an earlier timeline", 0, {"3f2a9c0d11aa22bb": old_id})
        self.assertEqual(self.mugs(earlier), 2)
        self.assertEqual(earlier.leader().status(5).predecessor_cluster_id, old_id)
        self.assertGreaterEqual(int(facts["start_index"]), highest + GAP)  # above the abandoned timeline too
        earlier.stop()

        latest, _ = self.restore_by_manual("Restoring from an archive", 1, {})
        self.assertEqual(self.mugs(latest), 3)
        node = Node(latest, 2, latest.directory)
        latest.others.append(node)
        node.told = ["--join", latest.endpoints, "--peer-address", node.peer_address]
        node.start()
        wait_until(lambda: node.log_events("waiting"), "the empty node does not wait", 30)
        addresses = {"10.0.0.2:7071": node.peer_address, "10.0.0.2:7070": node.client_address}
        self.manual("Restoring from an archive", 2, addresses, endpoints=latest.endpoints)
        latest.is_member(node)
        latest.check_sound()

    def test_across_an_upgrade_and_a_membership_change(self) -> None:
        """The third founder is late, which keeps the ledger at its first version until the base backup is taken."""
        cluster = self.new_cluster(3, election_timeout_ms=1000, program=HOLDFASTD_NEXT)
        *first, late = cluster.nodes
        for node in first:
            node.start()
        cluster.wait_ready(60)
        archiver = self.start_archiver(cluster)
        before = self.set_mugs(cluster, 1)
        late.start()
        cluster.wait_ready(60)
        cluster.wait_newest_version()
        added = cluster.new_node(4)
        added.program = HOLDFASTD_NEXT
        self.holdfast(cluster, "cluster", "add", 4, added.peer_address)
        added.start()
        self.holdfast(cluster, "cluster", "promote", 4)
        cluster.is_member(added)
        self.holdfast(cluster, "cluster", "remove", late.id)
        cluster.is_no_member(late)
        self.set_mugs(cluster, 2)
        self.holdfast(cluster, "stock", "mark", "MUG", 1, "--as", "damaged")
        cluster.wait_equal_digests()  # a newly elected leader may not have applied these writes yet
        status = cluster.leader().status(5)
        archiver.wait_durable(status.applied_index)
        archiver.stop()
        cluster.stop()

        early = self.restore(self.archive, self.new_cluster(1).nodes[0], "--until", before)
        self.assertEqual(facts_of(early.stdout)["ledger_version"], "1")
        node = self.new_cluster(1).nodes[0]
        self.assertIn("upgrade this node", self.restore(self.archive, node, status=1).stderr)
        self.assertFalse(node.data.exists())
        new = self.new_cluster(1, program=HOLDFASTD_NEXT)
        facts = facts_of(self.restore(self.archive, new.nodes[0], "--until", status.applied_index).stdout)
        self.assertEqual((facts["digest"], int(facts["ledger_version"])), (status.digest, status.ledger_version))
        self.assertEqual([member.node_id for member in self.start_alone(new).leader().status(5).members], [1])
        self.assertEqual(self.mugs(new), 2)
        new.check_sound()


class Refusals(ArchiveCase):
    def refused(self, source: object, words: str, *options: object, **environment: str) -> str:
        node = self.new_cluster(1).nodes[0]
        message = json.loads(self.restore(source, node, *options, status=1, environment=environment).stderr)["message"]
        self.assertIn(words, message)
        self.assertFalse(node.data.exists())
        return str(message)

    def copy(self) -> pathlib.Path:
        return pathlib.Path(shutil.copytree(self.archive, WORK.new("copy") / "archive"))

    @staticmethod
    def segments(archive: pathlib.Path) -> list[pathlib.Path]:
        return sorted(archive.glob("timelines/*/log/*"))

    def test_points_outside_and_damaged_objects(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.start_archiver(cluster)
        indexes = []
        for on_hand in range(1, 4):  # each in a segment of its own
            indexes.append(self.set_mugs(cluster, on_hand))
            archiver.wait_durable(indexes[-1])
        archiver.stop()
        backup = WORK.new("backups") / "plain"
        self.holdfast(cluster, "backup", backup)
        original = contents(self.archive)

        self.refused(self.archive, "before the start", "--until", "2001-01-01T00:00Z")
        self.refused(self.archive, "after the end", "--until", "2101-01-01T00:00Z")
        self.refused(self.archive, "after the end", "--until", GAP)
        self.refused(self.archive, "no timeline", "--timeline", "0123456789abcdef")
        self.refused(backup, "is a plain backup", "--until", indexes[0])
        closed = {"AWS_ENDPOINT_URL": f"http://{new_address()}", "AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b"}
        self.refused("s3://bucket/ledger", "s3://bucket", **closed)
        self.assertEqual(contents(self.archive), original)

        def segment_of(archive: pathlib.Path, index: int) -> pathlib.Path:
            return [path for path in self.segments(archive) if int(path.name.split("-")[0]) <= index][-1]

        for spoil in (pathlib.Path.unlink, lambda path: os.truncate(path, path.stat().st_size - 1)):
            damaged = self.copy()
            spoil(segment_of(damaged, indexes[1]))
            intact = self.refused(damaged, "use --until ").split()[-1]
            self.assertIn(int(intact), range(indexes[0], indexes[1]))
            self.restore(damaged, self.new_cluster(1).nodes[0], "--until", intact)

            damaged = self.copy()
            chunk = max(damaged.glob("chunks/*"), key=lambda path: path.stat().st_size)
            spoil(chunk)
            self.refused(damaged, chunk.name)

    def test_a_damaged_base_backup_is_replaced_by_an_earlier_one(self) -> None:
        cluster = self.open_cluster(1)
        archiver = self.start_archiver(cluster, "--base-every", "1s")
        archiver.wait_durable(self.set_mugs(cluster, 1))

        def bases() -> list[pathlib.Path]:
            return sorted(self.archive.glob("timelines/*/bases/[0-9]*"))

        index = self.set_mugs(cluster, 2)
        wait_until(lambda: int(bases()[-1].name.split("-")[0]) >= index, "no second base backup", 60)
        archiver.wait_durable(self.set_mugs(cluster, 3))
        archiver.wait_durable(self.set_mugs(cluster, 4))
        archiver.stop()
        for base in bases()[1:]:
            os.truncate(base, 30)
        new = self.new_cluster(1)
        self.assertIn("an earlier base backup", self.restore(self.archive, new.nodes[0]).stderr)
        self.assertEqual(self.mugs(self.start_alone(new)), 4)

    def test_an_interrupted_restore_leaves_nothing(self) -> None:
        cluster = self.open_cluster(1)
        self.start_archiver(cluster).stop()
        node = self.new_cluster(1).nodes[0]
        # The restore blocks on its first progress line, because the pipe is full.
        reader, writer = os.pipe()
        os.write(writer, b"\n" * fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ))
        command = [
            node.program,
            "--restore",
            self.archive,
            "--data",
            node.data,
            "--id",
            1,
            "--peer-address",
            node.peer_address,
        ]
        process = harness.spawn(command, stdout=writer, stderr=subprocess.PIPE, text=True)
        self.addCleanup(process.kill)
        os.close(writer)
        wait_until((node.data / "manifest").exists, "the restore does not begin", 30)
        process.send_signal(signal.SIGTERM)
        with open(reader) as output:
            self.assertNotIn("done:", output.read())
        self.assertIn("interrupted", process.communicate(timeout=seconds(30))[1])
        self.assertEqual(process.returncode, 1)
        self.assertFalse(node.data.exists())


if __name__ == "__main__":
    harness.main()
