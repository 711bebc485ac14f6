#!/usr/bin/python3
"""libholdfast, held to what the client packages are held to."""

import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # first: it finds grpcio and the stubs  # noqa: E402
import programs  # noqa: E402

DRIVER = harness.BUILD / "tests" / "clients" / "libholdfast-driver"


class Driver(harness.TestCase):
    def test_cases(self):
        programs.hold_to_cases(self, DRIVER)

    def test_leader_is_killed(self):
        programs.survive_the_leader(self, DRIVER)

    def test_stays_in_its_cluster(self):
        programs.stay_in_the_cluster(self, DRIVER)


class Rules(harness.TestCase):
    def test_ledger_version_8(self):
        command = [DRIVER.with_name("c-rules"), self.open_cluster(1).endpoints]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=harness.seconds(60))
        self.assertEqual(done.returncode, 0, done.stderr)


class Example(harness.TestCase):
    def test_checkout(self):
        programs.run_checkout(self, DRIVER.with_name("checkout"))


if __name__ == "__main__":
    harness.main()
