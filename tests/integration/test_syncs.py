#!/usr/bin/python3
"""Fails each sync of an operation in turn, and expects an error. A missing or ignored sync shortens the list of errors.

A power cut does not show such a mistake reliably, because ext4 commits its whole journal with any other sync. The code
in storage/ is also tested on a simulated disk, which does not.
"""

import os
import pathlib
import re
import shutil

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from archive_faults import disk_fault
from archives import Archiver
from harness import WORK, holdfast, seconds
from holdfast.v1 import cluster_pb2
from recovery import run

from cluster import new_address

IO_ERROR = "Input/output error"
MAX_SYNCS = 50
# Opening a new data directory syncs it after it has created each of these.
OPENING = ("manifest", "log")


def error_of(done):
    return None if done.returncode == 0 else done.stderr


def hit_file(environment):
    return pathlib.Path(environment["DISK_FAULTS"] + ".hit")


class SyncCase(harness.TestCase):
    def setUp(self):
        self.place = WORK.new("place").resolve()

    def synced(self, pattern, attempt):
        """Fails the first sync of a path that matches the pattern, then the second, and so on until `attempt` succeeds.

        `attempt` takes an environment, and returns its error message or None. The result lists the paths whose sync
        failed, relative to self.place.
        """
        found = []
        for nth in range(1, MAX_SYNCS):
            environment = disk_fault(f"sync {pattern} EIO {nth}")
            if (error := attempt(environment)) is None:
                return found
            self.assertIn(IO_ERROR, error)
            found.append(os.path.relpath(hit_file(environment).read_text(), self.place))
        self.fail(f"it never succeeds: {found}")


class WithCluster(SyncCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)
        assert holdfast("stock", "set", "MUG", 7, endpoints=cls.cluster.endpoints).returncode == 0

    def holdfast(self, *arguments, environment=None):
        return holdfast(*arguments, endpoints=self.cluster.endpoints, environment=environment)


class Copies(WithCluster):
    def test_a_backup(self):
        backup = self.place / "copy"

        def attempt(environment):
            shutil.rmtree(backup, ignore_errors=True)
            return error_of(self.holdfast("backup", backup, environment=environment))

        synced = self.synced("/", attempt)
        tables = len(list(backup.glob("state/*.sst")))
        self.assertGreater(tables, 0)
        self.assertEqual(synced[-4:], ["copy.part/backup", "copy.part/state", "copy.part", "."])
        self.assertEqual(
            [os.path.dirname(path) for path in synced[:-4]], ["copy.part/state"] * len(os.listdir(backup / "state"))
        )

    def test_an_export(self):
        def attempt(environment):
            self.assertEqual(list(self.place.iterdir()), [])
            return error_of(self.holdfast("export", "stock", self.place / "stock.csv", environment=environment))

        self.assertEqual(len(self.synced("/", attempt)), 1)

    def test_the_archive(self):
        """It reports nothing as durable, and leaves no unsynced object that its retry would trust."""
        for number, pattern in enumerate(("/archive-0/tmp/", "/log$", "/chunks$", "/bases$")):
            with self.subTest(pattern):
                archiver = self.start_archiver(f"archive-{number}", pattern)
                archiver.wait_log(IO_ERROR)
                archiver.stop()
                self.assertEqual(archiver.durable_index(), 0)
                files = [path for path in self.place.glob(f"archive-{number}/**/*") if path.is_file()]
                self.assertEqual([path for path in files if re.search(pattern.rstrip("/"), str(path.parent))], [])
        self.start_archiver("healthy", "/another$").wait_durable(1)

    def test_a_new_directory_of_the_archive(self):
        archiver = self.start_archiver("archive", "/timelines$")
        archiver.wait_log(f"timelines/: {IO_ERROR}")
        archiver.stop()
        self.assertEqual(os.listdir(self.place / "archive" / "timelines"), [])

    def start_archiver(self, name, pattern):
        environment = disk_fault(f"sync {pattern} EIO")
        archiver = Archiver(self.cluster.endpoints, self.place / name, "--interval", "20ms", env=environment)
        self.addCleanup(archiver.stop)
        archiver.start()
        return archiver


class Restores(WithCluster):
    def setUp(self):
        super().setUp()
        self.backup = WORK.new("backup") / "copy"
        self.assertIsNone(error_of(self.holdfast("backup", self.backup)))

    def restore(self, environment):
        data = self.place / "data"
        shutil.rmtree(data, ignore_errors=True)
        place = ("--data", data, "--id", 1, "--peer-address", new_address())
        return error_of(
            run(
                harness.HOLDFASTD,
                "--restore",
                self.backup,
                *place,
                "--fence-predecessor",
                "off",
                environment=environment,
            )
        )

    def test_the_data_directory(self):
        steps = ("marker", *OPENING, "state", "removal of the marker")
        self.assertEqual(len(self.synced("/data$", self.restore)), len(steps), steps)

    def test_both_slots_of_the_manifest(self):
        self.assertEqual(self.synced("/manifest.new$", self.restore), ["data/manifest.new"] * 2)

    def test_the_state(self):
        """RocksDB also syncs this directory, and ignores some failures. The first and the last sync are the node's."""
        errors = []
        for nth in range(1, MAX_SYNCS):
            environment = disk_fault(f"sync /state.2$ EIO {nth}")
            error = self.restore(environment)
            if not hit_file(environment).exists():
                break
            errors.append(error)
        self.assertIsNone(error)
        for each in (errors[0], errors[-1]):
            self.assertIn(f"state.2: cannot sync the directory to disk: {IO_ERROR}", each or "no error")


class NewClusters(SyncCase):
    def test_a_forced_one(self):
        (node,) = self.open_cluster(1).nodes
        cluster_id = node.status(5).cluster_id
        self.assertEqual(node.terminate(), 0)
        data = self.place / "data"

        def attempt(environment):
            shutil.rmtree(data, ignore_errors=True)
            options = ("--force-new-cluster", data, "--confirm-data-loss", cluster_id, "--fence-predecessor", "on")
            return error_of(run(harness.HOLDFASTD, "--data", node.data, *options, environment=environment))

        steps = (*OPENING, "note of the replacement", "note of its confirmation", "state")
        self.assertEqual(len(self.synced("/data$", attempt)), len(steps), steps)

    def test_an_initialized_one(self):
        (node,) = self.new_cluster(1).nodes
        node.data = self.place / "data"
        node.told = ["--join", node.client_address, "--peer-address", node.peer_address]

        def attempt(environment):
            shutil.rmtree(node.data, ignore_errors=True)
            node.log_path.write_text("")
            node.environment = environment
            node.start()
            try:
                return enroll(node)
            finally:
                node.close_stubs()
                node.process.kill()  # it may have stopped by itself
                node.wait_exit()

        steps = ("plan", *OPENING, "state", "removal of the plan")
        self.assertEqual(len(self.synced("/data$", attempt)), len(steps), steps)
        steps = ("before the plan", "before the manifest")
        self.assertEqual(len(self.synced(f"/{self.place.name}$", attempt)), len(steps), steps)


def enroll(node):
    """Makes the calls of `cluster init`, and returns the node's error or None. A fault may also hit after the commit."""
    options = {"timeout": seconds(20), "wait_for_ready": True}
    try:
        plan = cluster_pb2.PrepareEnrollmentRequest(node_id=1, founders=[node.peer_address])
        cluster_id = node.stubs.cluster.PrepareEnrollment(plan, **options).cluster_id
        commit = cluster_pb2.CommitEnrollmentRequest(cluster_id=cluster_id, node_id=1)
        node.stubs.cluster.CommitEnrollment(commit, **options)
    except grpc.RpcError:
        node.process.wait(seconds(20))
        return next((event["message"] for event in node.log_events("enrollment") if event["level"] == "error"), None)
    return None


if __name__ == "__main__":
    harness.main()
