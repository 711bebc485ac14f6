"""./dev installs only what a command needs, and nothing if it cannot work.

It runs here on a small project, with a fake package manager.
"""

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
        (self.directory / ".git").mkdir()
        self.write_script("packaging/libraft", '[ -z "$NO_DEBIAN_ARCHIVE" ]')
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


class Systems(DevCase):
    def assert_refused(self, reason, **variables):
        for command in ("demo", "build", "test", "deps", "release tarball"):
            with self.subTest(command):
                output, installed = self.dev(command, 1, **variables)
                self.assertIn(reason, output)
                self.assertIn("docker build -t holdfast .", output)
                self.assertEqual(installed, set())

    def test_an_old_bash(self):
        self.write_script("old-bash", "BASH_VERSION='3.2.57(1)-release'")
        self.assert_refused("bash 3.2.57(1)-release is too old", BASH_ENV=str(self.directory / "old-bash"))

    def test_no_apt(self):
        path = self.directory / "without-apt"
        path.mkdir()
        for name in ("bash", "dirname", "mkdir", "readlink"):
            (path / name).symlink_to(shutil.which(name))
        self.assert_refused("apt-get was not found", PATH=str(path))

    def test_packages_that_are_not_available(self):
        self.assert_refused("lack libisal-dev node-llhttp.", UNAVAILABLE="libisal-dev libllhttp-dev node-llhttp")

    def test_no_source_of_libraft(self):
        self.assert_refused("lack libraft-dev 0.22.1", UNAVAILABLE="libraft-dev", NO_DEBIAN_ARCHIVE="1")

    def test_the_available_packages_decide(self):
        alternatives = {"libllhttp-dev", "node-llhttp", "libraft-dev"}
        self.assertEqual(self.dev("deps")[1] & alternatives, {"libllhttp-dev", "libraft-dev"})
        self.assertEqual(self.dev("deps", UNAVAILABLE="libllhttp-dev libraft-dev")[1] & alternatives, {"node-llhttp"})

    def test_a_complete_system_needs_no_root(self):
        self.write_script("bin/dpkg-query", "echo installed")
        self.write_script("bin/apt-get", "exit 100")
        self.dev("deps", UNAVAILABLE="libraft-dev")

    def test_no_clone(self):
        (self.directory / ".git").rmdir()
        for command in ("test", "test --full", "test quick", "check", "lint", "release"):
            output, installed = self.dev(command, 1)
            self.assertIn("requires a Git clone", output)
            self.assertEqual(installed, set())
        self.assertIn("gcc", self.dev("deps")[1])


if __name__ == "__main__":
    unittest.main(verbosity=2)
