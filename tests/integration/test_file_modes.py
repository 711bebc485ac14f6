#!/usr/bin/python3
"""Other local users cannot read a node's data, whatever the umask and the mode of its data directory."""

import os
import stat

import harness  # first: it finds grpcio and the stubs

# isort: split

from harness import WORK
from recovery import NO_FENCE, RecoveryCase, run


def open_to_others(directory):
    return [str(path) for path in directory.rglob("*") if path.stat().st_mode & (stat.S_IRWXO | stat.S_IWGRP)]


class FileModes(RecoveryCase):
    def start_with_umask(self, mask):
        self.addCleanup(os.umask, os.umask(mask))
        self.cluster = self.new_cluster(1)
        (node,) = self.cluster.nodes
        node.data.mkdir(0o755)
        self.cluster.start()
        self.holdfast(self.cluster, "stock", "set", "MUG", 1)
        return node

    def test_new_files_are_closed(self):
        node = self.start_with_umask(0)
        backup = WORK.new("backups") / "copy"
        self.holdfast(self.cluster, "backup", backup)
        cluster_id = node.status(5).cluster_id
        self.cluster.stop()
        restored, forced = self.new_cluster(2).nodes
        self.restore(backup, restored)
        force = ("--force-new-cluster", forced.data, "--confirm-data-loss", cluster_id, *NO_FENCE)
        self.expect(run(node.program, "--data", node.data, *force))
        for each in (node, restored, forced):
            self.assertTrue(list(each.data.glob("state.*/*.sst")))
            self.assertEqual(open_to_others(each.data), [])
        self.assertEqual(open_to_others(backup.parent), [])

    def test_a_stricter_umask_stays(self):
        node = self.start_with_umask(0o077)
        self.assertEqual(stat.S_IMODE((node.data / "state.1" / "CURRENT").stat().st_mode), 0o600)

    def test_existing_databases_are_closed(self):
        node = self.start_with_umask(0o022)
        self.cluster.stop()
        (node.data / "state.1").chmod(0o755)
        (node.data / "replaced-state").mkdir()
        (node.data / "lost-state.1-000012.sst").touch()
        (node.data / "ca.crt").touch()
        self.cluster.start()
        names = ("state.1", "replaced-state", "lost-state.1-000012.sst", "ca.crt", ".")
        modes = [stat.S_IMODE((node.data / name).stat().st_mode) for name in names]
        self.assertEqual(modes, [0o750, 0o750, 0o640, 0o644, 0o755])


if __name__ == "__main__":
    harness.main()
