#!/usr/bin/python3
"""test_at_leisure.py AT_LEISURE: whatever of it is refused, the command runs, and its exit status is the answer."""

import os
import shutil
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[0] / "lib"))
import skips  # noqa: E402

NOBODY = 65534
AT_ONCE = 6


class AtLeisure(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.mkdtemp(prefix="holdfast-at-leisure-")
        self.addCleanup(shutil.rmtree, self.directory)
        os.chmod(self.directory, 0o755)
        self.program = os.path.join(self.directory, "at-leisure")
        shutil.copy(AT_LEISURE, self.program)
        os.chmod(self.program, 0o755)
        self.who = {"user": NOBODY, "group": NOBODY, "extra_groups": []} if os.getuid() == 0 else {}

    def begin(self, *command, **options):
        return subprocess.Popen([self.program, *command], start_new_session=True, stdout=subprocess.PIPE, text=True, **options)

    def ends(self, process, status, output):
        self.assertEqual((process.communicate(timeout=30)[0], process.returncode), (output, status))

    def test_commands_status(self):
        self.ends(self.begin("sh", "-c", "echo done; exit 7"), 7, "done\n")

    def test_many_at_once_without_root(self):
        for process in [self.begin("echo", "done", **self.who) for _ in range(AT_ONCE)]:
            self.ends(process, 0, "done\n")

    def test_no_more(self):
        process = self.begin("sh", "-c", "echo begun; read -r word; echo $word", stdin=subprocess.PIPE)
        self.assertEqual(process.stdout.readline(), "begun\n")
        if os.sched_getscheduler(process.pid) != os.SCHED_IDLE:
            process.communicate("", timeout=30)
            self.skipTest("nothing is idle here")
        self.assertEqual(subprocess.run([self.program, "--no-more", str(process.pid)], check=False).returncode, 0)
        self.assertEqual(os.sched_getscheduler(process.pid), os.SCHED_OTHER)
        self.assertEqual(process.communicate("done\n", timeout=30)[0], "done\n")

    def test_a_session_of_its_own(self):
        """It is as its caller is when it begins, and hears of --no-more like that."""
        command = f"setsid {self.program} --too sh -c 'read -r word; echo $word; chrt --pid $$ | head -1'"
        process = self.begin("sh", "-c", f"echo begun; {command}; :", stdin=subprocess.PIPE)
        self.assertEqual(process.stdout.readline(), "begun\n")
        if os.sched_getscheduler(process.pid) != os.SCHED_IDLE:
            process.communicate("", timeout=30)
            self.skipTest("nothing is idle here")
        process.stdin.write("idle\n")
        self.assertIn("SCHED_IDLE", process.communicate(timeout=30)[0])
        process = subprocess.run(["sh", "-c", command], input="other\n", stdout=subprocess.PIPE, text=True, timeout=30, check=False)
        self.assertIn("SCHED_OTHER", process.stdout)

    def test_no_more_of_its_sessions(self):
        process = self.begin("sh", "-c", "setsid sh -c 'echo begun; read -r word; chrt --pid $$ | head -1'; :", stdin=subprocess.PIPE)
        self.assertEqual(process.stdout.readline(), "begun\n")
        self.assertEqual(subprocess.run([self.program, "--no-more", str(process.pid)], check=False).returncode, 0)
        self.assertIn("SCHED_OTHER", process.communicate("\n", timeout=30)[0])

    def test_policy_refused(self):
        refusing = os.path.join(self.directory, "chrt")
        with open(refusing, "w", encoding="utf-8") as file:
            file.write("#!/bin/sh\necho 'failed to set policy' >&2\nexit 1\n")
        os.chmod(refusing, 0o755)
        self.ends(self.begin("nice", env={"PATH": f"{self.directory}:{os.environ['PATH']}"}), 0, "19\n")


if __name__ == "__main__":
    AT_LEISURE = os.path.abspath(sys.argv.pop(1))
    skips.main()
