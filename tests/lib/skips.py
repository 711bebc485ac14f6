"""Reports skipped test cases, so that the test runner can count and name them.

A test program prints one line `SKIPPED: <case>: <reason>` for each case that it skips, wholly or in part. It exits with
status 77 only if it skipped every case.
"""

import pathlib
import re
import sys
import unittest
from xml.etree import ElementTree

EXIT_SKIPPED = 77


def report(case, reason):
    """Reports one case. The line starts with a line break because unittest leaves its own line open."""
    print(f"\nSKIPPED: {case}: {' '.join(str(reason).split()) or 'no reason given'}", file=sys.stderr, flush=True)


def skip_program(reason):
    """Skips every case of this program, and exits."""
    report(pathlib.Path(sys.argv[0]).stem, reason)
    sys.exit(EXIT_SKIPPED)


def _case_ids(suite):
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from _case_ids(test)
        else:
            yield test.id()


class _Program(unittest.TestProgram):
    def runTests(self):
        self.case_ids = list(_case_ids(self.test))  # a suite drops its cases as they run
        super().runTests()


def run(**options):
    """Runs the calling program's unittest cases, reports the skipped ones, and returns the exit status."""
    program = _Program(module="__main__", exit=False, **{"verbosity": 2, **options})
    skipped = set()
    for test, reason in program.result.skipped:
        fixture = re.fullmatch(r"setUp(?:Class|Module) \((.*)\)", test.id())
        cases = [each for each in program.case_ids if each.startswith(f"{fixture[1]}.")] if fixture else [test.id()]
        for case in cases:
            report(case.removeprefix("__main__."), reason)
        skipped.update(cases)
    if not program.result.wasSuccessful() or not program.case_ids:
        return 1
    return EXIT_SKIPPED if skipped >= set(program.case_ids) else 0


def main(**options):
    """Replaces unittest.main()."""
    sys.exit(run(**options))


def relay_unittest(output):
    """Reports the skips in the output of a verbose unittest run."""
    for case, reason in re.findall(r"^\w+ \((\S+)\)(?:\n.*)?? \.\.\. skipped ['\"](.*)['\"]$", output, re.MULTILINE):
        report(case.removeprefix("__main__."), reason)


def relay_go(output):
    """Reports the skips in the output of `go test -v`."""
    for case in re.findall(r"^ *--- SKIP: (\S+)", output, re.MULTILINE):
        logged = re.search(rf"^=== \w+ +{re.escape(case)}\n +\S+\.go:\d+: (.*)", output, re.MULTILINE)
        report(case, logged[1] if logged else "")


def relay_tap(output):
    """Reports the skips in TAP output, such as that of `node --test`. A TODO case cannot fail, so it counts as one."""
    for case, reason in re.findall(r"^ *(?:not )?ok \d+ - (.*?) # (?:SKIP|TODO)\b(.*)$", output, re.MULTILINE):
        report(case, reason)


def relay_junit(directory):
    """Reports the skips in the JUnit XML files of a directory, such as Maven's target/surefire-reports."""
    for file in sorted(directory.glob("TEST-*.xml")):
        for case in ElementTree.parse(file).iter("testcase"):
            if (skipped := case.find("skipped")) is not None:
                report(f"{case.get('classname')}.{case.get('name')}", skipped.get("message", ""))
