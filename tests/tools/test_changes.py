"""./dev check sends each changed file to the suites that depend on it (tests/changes)."""

import pathlib
import subprocess
import unittest

CHANGES = pathlib.Path(__file__).resolve().parents[1] / "changes"


def suites_of(file):
    command = ["bash", "-ec", '. "$0"; suites_of "$1"', CHANGES, file]
    return set(subprocess.check_output(command, text=True).split())


class Suites(unittest.TestCase):
    def test_files_that_define_rules_reach_the_ledger_and_what_is_generated_from_them(self):
        for file in ("ledger/verdict_cases.md", "proto/methods.toml", "proto/holdfast/v1/ledger.proto"):
            with self.subTest(file):
                self.assertLessEqual({"ledger", "api", "manual"}, suites_of(file))

    def test_other_files_do_not_reach_the_ledger(self):
        for file in ("ledger/README.md", "proto/README.md", "rpc/meson.build"):
            with self.subTest(file):
                self.assertNotIn("ledger", suites_of(file))


if __name__ == "__main__":
    unittest.main(verbosity=2)
