"""tools/test_results.py counts and names every skipped case, and fails those that CI does not allow."""

import json
import pathlib
import subprocess
import tempfile
import unittest

TOOL = pathlib.Path(__file__).resolve().parents[2] / "tools/test_results.py"
RULES = '[[skip]]\ntest = "replay_*"\nreason = "no data set"\nwhy = "It is not ours."\n'


def count(*tests, ci=False):
    """Takes (name, result, output) for each test. Returns the counts and the lines that name failures and skips."""
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        records = [
            {"name": f"holdfast:suite / {test}", "result": result, "stdout": output, "duration": 1, "returncode": 0}
            for test, result, output in tests
        ]
        (directory / "log").write_text("".join(json.dumps(record) + "\n" for record in records))
        (directory / "rules").write_text(RULES)
        command = [TOOL, "log", "findings", "--allowed-skips", "rules"]
        environment = {"CI": "true"} if ci else {}
        run = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=True)
        return run.stdout.strip(), (directory / "findings").read_text().splitlines()


class Results(unittest.TestCase):
    def test_every_result_but_success_and_skip_is_a_failure(self):
        results = ["OK", "EXPECTEDFAIL", "FAIL", "ERROR", "TIMEOUT", "INTERRUPT", "UNEXPECTEDPASS"]
        counts, findings = count(*[("a", result, "") for result in results])
        self.assertEqual((counts, len(findings)), ("2 5 0", 5))

    def test_a_passing_program_does_not_hide_its_skipped_cases(self):
        outputs = {
            "SKIPPED: mounts: needs root": "mounts: needs root",
            "mounts (Disks.mounts) ... skipped 'needs root'\nOK (skipped=1)": "mounts (Disks.mounts): needs root",
            "SKIPPED: Disks.mounts: needs root\nmounts ... skipped 'needs root'": "Disks.mounts: needs root",
            "[  SKIPPED ] mounts\n[  SKIPPED ] 1 test(s), listed below:\n[  SKIPPED ] mounts": "mounts: no reason given",
            "ok 1 - first\nnot ok 2 # SKIP mounts": "mounts: no reason given",
            "ok 2 - mounts # SKIP needs root": "mounts: needs root",
            "SKIPPED: mounts: needs root\nok 2 # SKIP mounts": "mounts: needs root",
            "..s\nOK (skipped=1)": "unnamed case: no reason given",
        }
        for output, named in outputs.items():
            with self.subTest(output):
                self.assertEqual(count(("a", "OK", output)), ("1 0 1", [f"skipped: a: {named}"]))

    def test_a_program_that_is_skipped_entirely(self):
        self.assertEqual(count(("a", "SKIP", "no browser\n")), ("0 0 1", ["skipped: a: all cases: no browser"]))

    def test_a_note_of_a_passing_test_is_repeated(self):
        self.assertEqual(count(("a", "OK", "other\nNOTE: Go 1.26\n")), ("1 0 0", ["note: a: Go 1.26"]))

    def test_ci_allows_only_the_listed_test_with_the_listed_reason(self):
        self.assertEqual(count(("replay_1", "OK", "SKIPPED: year: no data set here"), ci=True)[0], "1 0 1")
        self.assertEqual(count(("replay_1", "OK", "SKIPPED: year: no compiler"), ci=True)[0], "1 1 0")
        self.assertEqual(count(("files", "OK", "SKIPPED: year: no data set here"), ci=True)[0], "1 1 0")
        self.assertEqual(count(("files", "SKIP", ""), ci=True)[0], "0 1 0")


if __name__ == "__main__":
    unittest.main(verbosity=2)
