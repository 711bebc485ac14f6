#!/usr/bin/python3
"""Fails each disk call of each operation once (README.md)."""

import collections
import difflib
import os
import pathlib
import re
import signal
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness  # noqa: E402, I001
import test_mode  # noqa: E402
from disk import Fault, Kind, faults_of  # noqa: E402
from operations import OPERATIONS, Site  # noqa: E402
from process import ReportedError  # noqa: E402

SAMPLE = int(os.environ.get("HOLDFAST_SWEEP_SAMPLE", "0"))  # faults for each operation; 0: all
MAX_FAILURES = 5  # of one operation, after which its sweep ends
SEED = test_mode.seed(1)
RUN_FAILURES = (AssertionError, TimeoutError, subprocess.TimeoutExpired)  # the timeouts are hangs
ROCKSDB_ASSERTION = re.compile(r"rocksdb::.*Assertion `")


class OlderManifestError(Exception):
    """After a wrong read of its MANIFEST, RocksDB made an older state permanent, and the node refuses to start."""


def perform(site, step, errors):
    """After a reported error, the step is repeated: first with the same processes, and then after a restart."""
    for recover in (None, site.recover):
        try:
            return step(site)
        except ReportedError as error:
            if not site.disk.has_failed:
                raise AssertionError(f"an error without a fault: {error}") from error
            errors.append(error)
        if recover is not None:
            recover()
    return step(site)


def check_exits(site):
    for node in site.nodes:
        node.stop()
        log = node.log.read_text(errors="replace")
        signals = {-status for status in node.statuses if status < 0}
        accepted = {signal.SIGABRT} if ROCKSDB_ASSERTION.search(log) else set()
        assert signals <= accepted, f"node {node.id} ended with {node.statuses}"
        assert "Sanitizer" not in log and "runtime error:" not in log, f"node {node.id} has a sanitizer's report"
        assert "do not match its digest" not in log, f"an audit of node {node.id} has a finding"


def run(site, operation, fault):
    """Returns the answers of the operation and its aftermath, and the errors that were reported on the way."""
    errors = []
    site.reset(operation.hours_later)
    site.disk.prepare(fault)
    for step in operation.prepare:
        step(site)
    site.disk.arm()
    try:
        answers = [perform(site, step, errors) for step in operation.steps]
        site.disk.disarm()
        if operation.aftermath and site.node.process is None:
            site.restart()
        answers += [perform(site, step, errors) for step in operation.aftermath]
    except ReportedError as error:
        is_misread = fault.kind in (Kind.FLIPPED_BIT, Kind.FALSE_END) and "/MANIFEST-" in fault.call
        if is_misread and re.search(r"has applied entry \d+, but had applied", site.node.log.read_text()):
            raise OlderManifestError from error
        raise AssertionError(f"no recovery after a restart: {error}") from error
    check_exits(site)
    return answers, errors


def compare(answers, expected):
    for number, (answer, right) in enumerate(zip(answers, expected, strict=True)):
        if answer != right:
            lines = [re.split(r"(?<=[})]),", str(each)) for each in (right, answer)]
            difference = "\n".join(difflib.unified_diff(*lines, "without a fault", "with it", n=0, lineterm=""))
            raise AssertionError(f"step {number} has a wrong answer:\n{difference[:1500]}")


class Sweep(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = Site()
        cls.addClassCleanup(cls.site.reset, 0)

    def report(self, title, error):
        nodes = "".join(node.describe() for node in self.site.nodes)
        print(f"\n{title}: {error}\n{nodes}", file=sys.stderr)

    def trace(self, name):
        operation = OPERATIONS[name]
        try:
            answers, _ = run(self.site, operation, Fault(Kind.TRACE))
        except RUN_FAILURES as error:
            self.report(f"{name}: no fault", error)
            raise
        calls = self.site.disk.traced_calls()
        return answers, {(call, nth) for call, nth in calls if re.search(operation.calls, call)}

    def outcome(self, operation, fault, expected):
        try:
            answers, errors = run(self.site, operation, fault)
        except OlderManifestError:
            return "older MANIFEST"
        compare(answers, expected)
        assert not errors or fault.kind != Kind.SHORT_READS, errors
        return "reported" if errors else "absorbed" if self.site.disk.has_failed else "not reached"

    def sweep(self, name):
        operation = OPERATIONS[name]
        expected, calls = self.trace(name)
        self.assertNotRegex(str(expected), r'"violationCount": [1-9]|"isConsistent": false')
        if operation.beyond:
            calls -= self.trace(operation.beyond)[1]
        self.assertTrue(calls and any(expected))
        faults = faults_of(calls, SEED, SAMPLE)
        outcomes = collections.Counter()
        failures = []
        for fault in [Fault(Kind.SHORT_READS), *faults]:
            try:
                outcomes[self.outcome(operation, fault, expected)] += 1
            except RUN_FAILURES as error:
                self.report(f"{name}: {fault}", error)
                failures.append(str(fault))
                if len(failures) == MAX_FAILURES:
                    break
        counts = ", ".join(f"{count} {outcome}" for outcome, count in sorted(outcomes.items()))
        print(f"\n{'' if SAMPLE else 'NOTE: '}{name}: {len(calls)} calls; faults: {counts}", file=sys.stderr)
        self.assertEqual(failures, [])
        # Timers and the order of threads decide whether some calls occur.
        self.assertLessEqual(outcomes["not reached"], max(len(faults) // 3, 3))


for _name in OPERATIONS:
    setattr(Sweep, f"test_{_name}", lambda self, name=_name: self.sweep(name))

if __name__ == "__main__":
    harness.main()
