#!/usr/bin/python3
"""test_dev_configure.py DEV: a build directory whose set-up was killed, at whatever point, is set up again; one that is whole is left alone. The
project is a small one of this test, and what kills is a ninja of its own, which meson calls at both ends of writing the build's files."""

import fcntl
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

DEV = pathlib.Path(sys.argv.pop(1)).resolve()
BUILD = "build-sanitize"


class Configure(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="holdfast-dev-"))
        self.addCleanup(shutil.rmtree, self.directory)
        shutil.copy(DEV, self.directory / "dev")
        shutil.copytree(DEV.parent / "tools/packages", self.directory / "tools/packages")
        (self.directory / "meson.build").write_text("project('small', 'c')\nexecutable('small', 'small.c')\n")
        (self.directory / "meson_options.txt").write_text("option('raft_prefix', type: 'string')\n")
        (self.directory / "small.c").write_text("int main(void)\n{\n    return 0;\n}\n")
        self.build = self.directory / BUILD

    def configure(self, killed_at=None):
        """With a ninja that kills all of it, meson and ./dev too, when it is called with this word."""
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("HOLDFAST_", "NINJA", "MESON"))}
        if killed_at is not None:
            ninja = self.directory / "ninja"
            ninja.write_text(f'#!/bin/sh\ncase "$*" in *{killed_at}*) kill -KILL 0 ;; esac\nexec {shutil.which("ninja")} "$@"\n')
            ninja.chmod(0o755)
            environment["NINJA"] = str(ninja)
        run = subprocess.run(
            [self.directory / "dev", "configure-sanitize"], env=environment, capture_output=True, text=True, start_new_session=True, check=False
        )
        if killed_at is not None:
            # ./dev has ended; meson, which was killed with it, has done so when its lock is free.
            with (self.build / "meson-private" / "meson.lock").open() as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
        return run

    def assert_configured(self):
        run = self.configure()
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertIn(f"configuring {BUILD}", run.stderr)
        subprocess.run(["ninja", "-C", self.build, "reconfigure", "small"], stdout=subprocess.DEVNULL, check=True)

    def test_a_set_up_that_was_killed(self):
        for word, has_build_file in (("--version", False), ("compdb", True)):
            with self.subTest(word):
                shutil.rmtree(self.build, ignore_errors=True)
                self.assertEqual(self.configure(killed_at=word).returncode, -signal.SIGKILL)
                self.assertEqual((self.build / "build.ninja").exists(), has_build_file)
                self.assert_configured()

    def test_killed_after_one_that_failed(self):
        (self.directory / "small.c").rename(self.directory / "other.c")
        self.assertEqual(self.configure().returncode, 1)
        (self.directory / "other.c").rename(self.directory / "small.c")
        self.assertEqual(self.configure(killed_at="compdb").returncode, -signal.SIGKILL)
        self.assert_configured()

    def test_a_whole_one_stays(self):
        self.assert_configured()
        before = (self.build / "build.ninja").stat().st_mtime_ns
        run = self.configure()
        self.assertEqual((run.returncode, run.stderr), (0, ""))
        self.assertEqual((self.build / "build.ninja").stat().st_mtime_ns, before)

    def test_one_that_is_under_way(self):
        (self.build / "meson-private").mkdir(parents=True)
        with (self.build / "meson-private" / "meson.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            run = self.configure()
            self.assertEqual(run.returncode, 1)
            self.assertIn(f"another process is configuring {BUILD}", run.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
