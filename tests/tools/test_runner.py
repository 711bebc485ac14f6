"""tools/testing leaves no test out, and reports every kind of failure."""

import contextlib
import io
import itertools
import os
import pathlib
import re
import select
import subprocess
import sys
import tempfile
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCES / "tools/testing"))
import plan  # noqa: E402
from steps import Steps  # noqa: E402

PATIENT_SECONDS = 600


def sample(name, *suites):
    return plan.Test(name, frozenset(suites))


class Plan(unittest.TestCase):
    def test_the_gate_runs_each_of_its_tests_once(self):
        tests = [sample("unit", "raft"), sample("parser", "rpc", "asan"), sample("long", "asan", "full")]
        self.assertEqual(plan.gate(tests, tests), ([tests[0]], [tests[1]]))

    def test_a_test_that_the_sanitized_build_lacks_runs_in_the_plain_one(self):
        tests = [sample("parser", "asan")]
        self.assertEqual(plan.gate(tests, []), (tests, []))

    def test_browsers_are_split_from_the_other_tests(self):
        tests = [sample("page", "console", "integration"), sample("types", "console"), sample("cli", "integration")]
        self.assertEqual(plan.split_browsers(tests), (tests[:1], tests[1:]))

    def test_every_test_is_in_exactly_one_part_of_each_build(self):
        suites = {suite for part in plan.PARTS.values() for suite in part.suites} | {"full", "a new suite"}
        tests = [sample(" ".join(pair), *pair) for pair in itertools.combinations_with_replacement(suites - {"*"}, 2)]
        for build in (plan.PLAIN, plan.ASAN):
            names = [name for name, part in plan.PARTS.items() if part.build == build]
            self.assertCountEqual([test for name in names for test in plan.part(name, tests)], tests)

    def test_a_thread_test_that_does_not_exist_is_an_error(self):
        with self.assertRaisesRegex(plan.PlanError, "storage_id_filter"):
            plan.part("tsan", [])

    def test_the_quick_suite_is_a_listed_part_of_the_gate(self):
        lines = (SOURCES / plan.QUICK_TESTS).read_text().splitlines()
        listed = [sample(line) for line in lines if not line.startswith("#")]
        self.assertEqual(plan.quick([*listed, sample("not listed")]), listed)
        with self.assertRaisesRegex(plan.PlanError, f"do not exist: {listed[0].name}$"):
            plan.quick(listed[1:])
        with self.assertRaisesRegex(plan.PlanError, f"not in the gate: {listed[0].name}$"):
            plan.quick([sample(listed[0].name, "full"), *listed[1:]])

    def test_the_gate_can_leave_out_exactly_the_quick_suite(self):
        lines = (SOURCES / plan.QUICK_TESTS).read_text().splitlines()
        tests = [sample("not listed"), *(sample(line) for line in lines if not line.startswith("#"))]
        self.assertEqual(plan.without_quick(tests[:-1], tests), tests[:1])

    def test_the_nightly_workflow_and_the_manual_list_every_part(self):
        workflow = (SOURCES / ".github/workflows/tests.yml").read_text()
        self.assertCountEqual(re.findall(r"^ +- ([a-z-]+)$", workflow, re.MULTILINE), plan.PARTS)
        sanitized = [name for name, part in plan.PARTS.items() if part.build != plan.PLAIN]
        self.assertCountEqual(re.findall(r"debian: 13, part: ([a-z-]+)", workflow), sanitized)
        manual = (SOURCES / "docs/internals/testing.md").read_text()
        self.assertEqual([name for name in plan.PARTS if f"| `{name}` |" not in manual], [])


class Results(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.output = self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def assert_summary(self, steps, status, last_line):
        self.assertEqual((steps.summarize(), self.output.getvalue().splitlines()[-1]), (status, last_line))

    def test_a_run_in_which_nothing_ran_fails(self):
        self.assert_summary(Steps(PATIENT_SECONDS), 1, "0 passed, 0 failed")

    def test_each_command_of_a_step_counts(self):
        steps = Steps(PATIENT_SECONDS)
        self.assertTrue(steps.run({"first": ["true"]}))
        self.assert_summary(steps, 0, "1 passed, 0 failed")
        self.assertFalse(steps.run({"bad": ["false"], "good": ["true"]}))
        self.assert_summary(steps, 1, "2 passed, 1 failed")
        self.assertIn("FAILED: bad", self.output.getvalue())

    def test_a_step_that_hangs_is_stopped_and_fails(self):
        steps = Steps(0)
        self.assertFalse(steps.run({"hangs": ["sleep", "infinity"]}))
        self.assertEqual(steps.summarize(), 1)
        self.assertIn("HOLDFAST_TEST_SECONDS", self.output.getvalue())

    def test_no_process_outlives_its_step(self):
        pipe = self.directory / "pipe"
        os.mkfifo(pipe)
        reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        Steps(PATIENT_SECONDS).run({"leaves a child": ["sh", "-c", 'exec >"$0"; sleep 3600 &', str(pipe)]})
        self.assertTrue(select.select([reader], [], [], PATIENT_SECONDS)[0], "the child still holds the pipe")

    def test_meson_tests_count_singly_and_an_empty_selection_fails(self):
        tests = "".join(f"test('{name}', find_program('{name}'))\n" for name in ("true", "false"))
        (self.directory / "meson.build").write_text(f"project('sample')\n{tests}")
        build = self.directory / "build"
        subprocess.run(["meson", "setup", build, self.directory], stdout=subprocess.DEVNULL, check=True)
        for arguments, last_line in (([], "1 passed, 1 failed"), (["--suite", "none"], "0 passed, 1 failed")):
            steps = Steps(PATIENT_SECONDS)
            steps.run_meson_tests(build, {"sample": arguments})
            self.assert_summary(steps, 1, last_line)
        steps = Steps(PATIENT_SECONDS)
        steps.run_meson_tests(build, {"one": ["true"], "both": [], "neither": ["--suite", "none"]})
        self.assert_summary(steps, 1, "2 passed, 2 failed")


if __name__ == "__main__":
    unittest.main(verbosity=2)
