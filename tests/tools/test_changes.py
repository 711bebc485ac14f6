"""./dev check sends each changed file to the suites that depend on it (tests/changes)."""

import json
import pathlib
import subprocess
import unittest

CHANGES = pathlib.Path(__file__).resolve().parents[1] / "changes"


def suites_of(file):
    command = ["bash", "-ec", '. "$0"; suites_of "$1"', CHANGES, file]
    return set(subprocess.check_output(command, text=True).split())


def checked_tests(file, tests):
    """Returns the tests that ./dev check runs after a change to the file, given the suites of each test."""
    listed = json.dumps([{"name": name, "suite": [f"holdfast:{each}" for each in tests[name]]} for name in tests])
    script = '. "$0"; listed=$2; meson() { echo "$listed"; }; quick_tests build $(suites_of "$1")'
    return set(subprocess.check_output(["bash", "-ec", script, CHANGES, file, listed], text=True).split())


class Suites(unittest.TestCase):
    def test_files_that_define_rules_reach_the_ledger_and_what_is_generated_from_them(self):
        for file in ("ledger/verdict_cases.md", "proto/methods.toml", "proto/holdfast/v1/ledger.proto"):
            with self.subTest(file):
                self.assertLessEqual({"ledger", "api", "manual"}, suites_of(file))

    def test_other_files_do_not_reach_the_ledger(self):
        for file in ("ledger/README.md", "proto/README.md", "rpc/meson.build"):
            with self.subTest(file):
                self.assertNotIn("ledger", suites_of(file))

    def test_the_tests_of_a_test_tool_run_only_when_that_tool_changes(self):
        tests = {
            "long": ["sim", "full"],
            "simulator": ["sim", "sim-self", "full"],
            "shelf": ["model", "shelf-self", "full"],
            "checkers": ["jepsen", "jepsen-self", "full"],
        }
        for file, expected in (
            ("tests/sim/checks.c", {"simulator"}),
            ("tests/shelf/main.c", {"shelf"}),
            ("tests/lib/planted.c", {"simulator", "shelf"}),
            ("jepsen/runner/main.c", {"checkers"}),
            ("tests/unit/jepsen/test_edn.c", {"checkers"}),
            ("ledger/commands/items.c", set()),
        ):
            with self.subTest(file):
                self.assertEqual(checked_tests(file, tests), expected)


if __name__ == "__main__":
    unittest.main(verbosity=2)
