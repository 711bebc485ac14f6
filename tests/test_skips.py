"""Every skipped case is named on a line of its own: tests/lib/skips.py."""

import contextlib
import io
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent / "lib"))
import skips

TESTS = pathlib.Path(__file__).resolve().parent
PROGRAM = '''
import unittest, skips

class Some(unittest.TestCase):
    def test_passes(self):
        pass

    def test_fails(self):
        self.fail()

    def test_whole(self):
        """A case with a description."""
        self.skipTest("no tool")

    def test_part(self):
        with self.subTest("ipv6"):
            self.skipTest("no address")

class Group(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        raise unittest.SkipTest("no root")

    def test_one(self):
        pass

    def test_two(self):
        pass

skips.main()
'''


def skipped_in(output):
    return re.findall(r"^SKIPPED: (.*)$", output, re.MULTILINE)


def run(*cases):
    environment = {**os.environ, "PYTHONPATH": str(TESTS / "lib"), "PYTHONDONTWRITEBYTECODE": "1"}
    command = [sys.executable, "-c", PROGRAM, *cases]
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)


def relayed(relay, source):
    with contextlib.redirect_stderr(io.StringIO()) as output:
        relay(source)
    return skipped_in(output.getvalue())


class Skips(unittest.TestCase):
    def test_lines_and_exit_status(self):
        whole = "Some.test_whole: no tool"
        for cases, status, lines in (
            (["Some.test_passes"], 0, []),
            (["Some.test_passes", "Some.test_whole"], 0, [whole]),
            (["Some.test_fails", "Some.test_whole"], 1, [whole]),
            (["Some.test_part"], 0, ["Some.test_part [ipv6]: no address"]),
            (["Some.test_whole", "Group"], 77, [whole, "Group.test_one: no root", "Group.test_two: no root"]),
            (["-k", "no_such_case"], 1, []),
        ):
            with self.subTest(cases):
                done = run(*cases)
                self.assertEqual((done.returncode, skipped_in(done.stderr)), (status, lines), done.stderr)

    def test_nested_unittest(self):
        output = run("Some.test_passes", "Some.test_whole", "Group").stderr
        self.assertEqual(relayed(skips.relay_unittest, output), ["Some.test_whole: no tool", "Group: no root"])

    def test_nested_go(self):
        output = (
            "=== RUN   TestA\n    a_test.go:7: no tool\n--- SKIP: TestA (0.00s)\n=== RUN   TestB\n--- PASS: TestB\n"
        )
        self.assertEqual(relayed(skips.relay_go, output), ["TestA: no tool"])

    def test_nested_tap(self):
        output = "ok 1 - first\n    ok 2 - second # SKIP no tool\nnot ok 3 - third # TODO\n"
        self.assertEqual(relayed(skips.relay_tap, output), ["second: no tool", "third: no reason given"])

    def test_nested_junit(self):
        with tempfile.TemporaryDirectory() as name:
            cases = '<testcase classname="A" name="a"><skipped message="no tool"/></testcase><testcase name="b"/>'
            (pathlib.Path(name) / "TEST-A.xml").write_text(f"<testsuite>{cases}</testsuite>")
            self.assertEqual(relayed(skips.relay_junit, pathlib.Path(name)), ["A.a: no tool"])

    def test_programs_that_can_skip_report_it(self):
        """unittest.main() names no skipped case, so such a program ends with skips.main() or harness.main()."""
        can_skip = re.compile(r"skipTest|SkipTest|unittest\.skip|^import tools\b", re.MULTILINE)
        texts = {path: path.read_text() for path in TESTS.rglob("*.py")}
        has_plain_main = re.compile(r"^ +(sys\.exit\(.*)?unittest\.main\(", re.MULTILINE)
        self.assertEqual(
            [path for path, text in texts.items() if can_skip.search(text) and has_plain_main.search(text)], []
        )


if __name__ == "__main__":
    skips.main()
