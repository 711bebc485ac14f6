"""`holdfast backup` over a stand-in for the client library, and a script in the place of holdfastd: which node is asked, what is written,
and what is left when something fails.

usage: backup_test.py PROGRAM [unittest argument]...
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = None

# What it checks is a table of 'a', and what it says is what the other file holds.
CHECKER = """#!/bin/sh
[ "$1" = --check-backup ] && [ -z "$HOLDFAST_DATA" ] && [ "$(cat "$2/backup")" = description ] || exit 9
[ "$(tr -d a <"$2/state/a.sst" | wc -c)" = 0 ] && [ "$(wc -c <"$2/state/a.sst")" = 250000 ] || exit 8
echo "stocks          912"
echo "orders          40117"
echo "history_rows    121034"
echo "digest          0000000000000000000000000000$(cat "$2/state/CURRENT")f"
%s
"""


class Backup(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.place = pathlib.Path(directory.name)
        self.target = self.place / "monday"
        self.checker = self.place / "holdfastd"
        self.check_with('echo "sound           yes"')

    def check_with(self, end):
        self.checker.write_text(CHECKER % end)
        self.checker.chmod(0o755)

    def run_backup(self, *arguments, **environment):
        clean = {name: value for name, value in os.environ.items() if not name.startswith(("HOLDFAST_", "STAND_IN_"))}
        command = [PROGRAM, "backup", self.target, "--holdfastd", self.checker, "--endpoints", "127.0.0.1:102", *arguments]
        return subprocess.run(command, env=clean | environment | {"HOLDFAST_DATA": "/none"}, capture_output=True, text=True, timeout=60, check=False,
                              stdin=subprocess.DEVNULL)

    def expect_nothing(self, run, status, words):
        self.assertEqual(run.returncode, status, run.stderr)
        self.assertIn(words, run.stderr)
        self.assertEqual(run.stdout, "")
        self.assertEqual([path.name for path in self.place.iterdir()], ["holdfastd"])

    def test_it_is_taken_from_whoever_has_least_to_do(self):
        run = self.run_backup("-o", "json")
        self.assertEqual((run.returncode, run.stderr), (0, ""))
        self.assertEqual(json.loads(run.stdout), {
            "directory": str(self.target), "cluster_id": "00000000000000c1", "node_id": 4, "log_index": 4711, "taken_at": "2026-09-21T14:13:20.123Z",
            "bytes": 250003, "stocks": 912, "orders": 40117, "history_rows": 121034, "digest": "0000000000000000000000000000104f"})
        self.assertEqual(sorted(path.name for path in self.target.rglob("*")), ["CURRENT", "a.sst", "backup", "state"])
        self.assertEqual(self.target.stat().st_mode & 0o777, 0o700)
        again = self.run_backup()
        self.assertEqual(again.returncode, 2)
        self.assertIn("already exists", again.stderr)

    def test_another_node_takes_over(self):
        run = self.run_backup(STAND_IN_BACKUP=" 104 -102")
        self.assertEqual((run.returncode, run.stderr), (0, ""))
        self.assertEqual(run.stdout.splitlines()[1].split()[:4], ["1", "4711", "244.1", "KiB"])

    def test_nobody_can(self):
        run = self.run_backup(STAND_IN_BACKUP=" 104 -102 101")
        self.expect_nothing(run, 3, "127.0.0.1:104: its disk is nearly full")
        self.assertIn("127.0.0.1:102: it is gone", run.stderr)
        self.expect_nothing(self.run_backup("--node", "3"), 3, "node 3 is unreachable")

    def test_a_copy_that_is_not_sound_is_not_kept(self):
        self.check_with('echo "sound           no: stock A: reserved 1, orders hold 2"; exit 1')
        self.expect_nothing(self.run_backup(), 1, "is corrupt and was discarded: stock A: reserved 1")
        self.check_with("kill -9 $$")
        self.expect_nothing(self.run_backup(), 1, "ended without a result (signal 9)")

    def test_the_next_node_is_tried_after_a_copy_that_is_not_sound(self):
        self.check_with('[ "$(cat "$2/state/CURRENT")" != 104 ] || { echo "sound           no: a.sst is damaged"; exit 1; }')
        run = self.run_backup("-o", "json")
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertIn("the backup from node 4 is corrupt and was discarded: a.sst is damaged", run.stderr)
        self.assertEqual(json.loads(run.stdout)["node_id"], 2)

    def test_a_name_that_leads_elsewhere(self):
        self.expect_nothing(self.run_backup(STAND_IN_BACKUP="/104"), 2, "an invalid file name")

    def test_what_an_interrupted_one_left(self):
        left = self.place / "monday.part" / "state"
        left.mkdir(parents=True)
        (left / "b.sst").write_text("old")
        (left.parent / "backup").write_text("old")
        self.assertEqual(self.run_backup().returncode, 0)
        self.assertEqual(sorted(path.name for path in self.target.rglob("*")), ["CURRENT", "a.sst", "backup", "state"])

    def test_one_that_runs_is_left_alone(self):
        part = self.place / "monday.part"
        part.mkdir()
        (part / "backup").write_text("mine")
        holder = subprocess.Popen(["flock", part, "sh", "-c", "echo held; read line"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        holder.stdout.readline()
        run = self.run_backup()
        self.assertEqual(run.returncode, 2)
        self.assertIn("another backup is being written to", run.stderr)
        self.assertEqual((part / "backup").read_text(), "mine")
        holder.communicate("\n")

    def test_without_a_program_that_checks(self):
        self.checker.unlink()
        run = self.run_backup()
        self.assertEqual(run.returncode, 2)
        self.assertIn("is not an executable file", run.stderr)
        self.assertEqual(list(self.place.iterdir()), [])


if __name__ == "__main__":
    PROGRAM = sys.argv.pop(1)
    unittest.main(verbosity=2)
