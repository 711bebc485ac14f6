"""./dev installs only what a command needs. It runs here on a small project, with a fake package manager."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]
PROJECT = """project('small')
test('quick', find_program('true'), suite: 'ledger')
test('slow', find_program('true'), suite: ['chaos', 'full'])
"""
OPTIONS = "option('raft_prefix', type: 'string')\noption('tests', type: 'boolean')\n"
# A system on which nothing is installed. Its sources have every package except those in $UNAVAILABLE.
FAKES = {
    "dpkg-query": "exit 1",
    "pkg-config": "exit 1",
    "sudo": 'exec "$@"',
    "apt-get": 'case " $* " in *" install "*) echo "$*" >>installed ;; esac',
    "apt-cache": """shift; for name; do
        case " $UNAVAILABLE " in *" $name "*) ;; *) echo " $name | 0.22.1-1 | mirror Packages" ;; esac
    done""",
}


class DevCase(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(SOURCES / "dev", self.directory)
        (self.directory / "meson.build").write_text(PROJECT)
        (self.directory / "meson_options.txt").write_text(OPTIONS)
        for name, text in FAKES.items():
            self.write_script(f"bin/{name}", text)

    def write_script(self, name, text):
        path = self.directory / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)

    def dev(self, arguments, status=0, **variables):
        """Returns the output, and the packages that were installed."""
        installed = self.directory / "installed"
        installed.write_text("")
        environment = {"PATH": f"{self.directory / 'bin'}:{os.environ['PATH']}"} | variables
        command = [self.directory / "dev", *arguments.split()]
        done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done)
        return done.stdout + done.stderr, set(installed.read_text().split())


class NamedTests(DevCase):
    def test_only_a_test_of_the_full_suite_installs_its_packages(self):
        for arguments, is_full in (("quick", False), ("slow", True), ("quick slow", True), ("--suite chaos", True)):
            with self.subTest(arguments):
                output, installed = self.dev(f"test {arguments}")
                self.assertRegex(output, r"Ok: +[12]")
                self.assertIn("libcmocka-dev", installed)
                self.assertEqual("postgresql" in installed, is_full)

    def test_a_listing_or_a_wrong_name_does_not(self):
        for arguments, status, expected in (("--list", 0, "slow"), ("quik", 1, "no test named quik")):
            output, installed = self.dev(f"test {arguments}", status)
            self.assertIn(expected, output)
            self.assertNotIn("postgresql", installed)


if __name__ == "__main__":
    unittest.main(verbosity=2)
