"""The client cases fail a client that is wrong only now and then: no check is repeated until it passes.

The client is libholdfast, with a fault injected into the outcomes that its driver reports.
"""

import contextlib
import io
import itertools
import pathlib
import sys
import types
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # noqa: I001 - first: it finds grpcio and the stubs
import case
import cases
import run_cases

DRIVER = harness.BUILD / "tests" / "clients" / "libholdfast-driver"


def stall_of(seconds):
    """Makes the cases measure this stall, whatever the machine does."""
    measured = contextlib.nullcontext(types.SimpleNamespace(seconds=seconds))
    return unittest.mock.patch.object(case, "StallMeter", return_value=measured)


def faulty(group, name, falsify):
    """Returns a case in which `falsify(case, line)` may change each outcome that the driver reports."""

    class Faulty(group):
        def begin(self, *arguments, **options):
            call = super().begin(*arguments, **options)
            outcome = call.outcome

            def falsified(**limits):
                reported = outcome(**limits)
                falsify(self, reported.line)
                return reported

            call.outcome = falsified
            return call

    return Faulty(name)


class WrongClient(harness.TestCase):
    def run_cases(self, tests):
        """Returns whether the run passed, its counts and its output."""
        runner = run_cases.Runner([DRIVER])
        with contextlib.redirect_stdout(io.StringIO()) as output:
            passed = runner.run(tests)
        return passed, runner.counts, output.getvalue()

    def test_wrong_in_one_of_ten_runs(self):
        """Every tenth command that a node executed is reported as not executed. No stall excuses that."""
        executed = itertools.count(1)

        def falsify(test, line):
            if line["outcome"] != "unknown":
                return
            its_own = [each for each in test.attempts() if each.message.request_id == line["request"]["requestId"]]
            # One call of each run counts: a run repeats its call after a stall.
            if any(each.step.executed for each in its_own) and not hasattr(test, "number"):
                test.number = next(executed)
                if test.number % 10 == 0:
                    line["outcome"] = "notExecuted"

        with stall_of(3600):
            tests = [faulty(cases.Doubt, "test_unknown_stays_unknown", falsify) for _ in range(10)]
            passed, counts, output = self.run_cases(tests)
        self.assertEqual((passed, counts), (False, {"passed": 9, "failed": 1, "skipped": 0}), output)
        self.assertIn("may have been executed", output)

    def assert_fails_at_once(self, wrong, stall):
        """Only the first outcome is wrong, so the case would pass if it tried again."""
        seen = []

        def falsify(_, line):
            seen.append(line)
            if len(seen) == 1:
                line["outcome"] = wrong

        with stall_of(stall):
            passed, _, output = self.run_cases([faulty(cases.Doubt, "test_not_executed", falsify)])
        self.assertEqual((passed, len(seen)), (False, 1), output)
        self.assertIn("AssertionError", output)

    def test_needless_doubt_without_a_stall(self):
        self.assert_fails_at_once("unknown", stall=0)

    def test_impossible_outcome_despite_a_stall(self):
        self.assert_fails_at_once("refused", stall=3600)

    def test_cases_that_never_ran_fail_the_run(self):
        """The driver cannot be started again after the first case, which ends the runner's only thread."""
        driver = unittest.mock.Mock(**{"is_usable.side_effect": [True, False]})
        tests = [unittest.mock.Mock(**{"takes_long.return_value": False}) for _ in range(2)]
        with (
            unittest.mock.patch.object(run_cases, "Driver", side_effect=[driver, OSError("cannot start")]),
            unittest.mock.patch.object(run_cases, "SIDE_BY_SIDE", 1),
            contextlib.redirect_stderr(io.StringIO()),
        ):
            passed, _, output = self.run_cases(tests)
        self.assertFalse(passed, output)
        self.assertIn("only 1 of 2 cases ran", output)

    def test_only_a_stall_repeats_a_trial(self):
        test = cases.Time("test_cancelled_in_a_pause")
        test.driver = unittest.mock.Mock()
        for stall, trials in ((0, 1), (1, case.MAX_STALLS)):
            trial = unittest.mock.Mock(side_effect=case.Inconclusive("too late"))
            with stall_of(stall), contextlib.redirect_stdout(io.StringIO()), self.assertRaises(AssertionError):
                test.repeat_after_stalls(trial)
            self.assertEqual(trial.call_count, trials)


if __name__ == "__main__":
    harness.main()
