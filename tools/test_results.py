#!/usr/bin/python3
"""Counts the results in a Meson test log, and names every failed test and every skipped case.

Prints "PASSED FAILED SKIPPED" on standard output. PASSED and FAILED count test programs. SKIPPED counts cases, also
those of a program that passed. A test reports a skipped case with a line "SKIPPED: case: reason"; the forms that
unittest, cmocka and TAP use are recognized too. In CI, a skip that tests/allowed-skips.toml does not list is a failure.
A line "NOTE: text" is repeated in the findings, because Meson hides the output of a test that passes.
"""

import argparse
import fnmatch
import json
import os
import re
import sys
import tomllib
from dataclasses import dataclass
from pathlib import Path

ALLOWED_SKIPS = Path(__file__).resolve().parents[1] / "tests/allowed-skips.toml"
TAIL_LINES = 60
NO_REASON = "no reason given"
SKIP_LINES = [
    re.compile(pattern, re.MULTILINE)
    for pattern in (
        r"\bSKIPPED: (?P<case>.+?): (?P<reason>.+)$",
        r"^(?P<case>.+?) \.\.\. skipped ['\"](?P<reason>.*)['\"]$",  # unittest
        r"^\[  SKIPPED \] (?P<case>\w+)$",  # cmocka
        r"^(?:not )?ok \d+ (?:- )?(?P<case>.*?) ?# SKIP ?(?P<reason>.*)$",  # TAP
    )
]
NOTE_LINE = re.compile(r"^NOTE: (.+)$", re.MULTILINE)
UNITTEST_TOTAL = re.compile(r"^(?:OK|FAILED) \(.*skipped=(\d+)", re.MULTILINE)


@dataclass(frozen=True)
class Skip:
    test: str
    case: str
    reason: str


def skips_in(test: str, output: str, skipped_entirely: bool) -> list[Skip]:
    """Returns the skipped cases of one test. Our own line takes precedence over a framework's line for the same skip."""
    skips: list[Skip] = []
    for pattern in SKIP_LINES:
        known = {text for skip in skips for text in (skip.case, skip.reason)}
        for match in pattern.finditer(output):
            case, reason = match["case"], match.groupdict().get("reason", "")
            if case not in known and reason not in known:
                skips.append(Skip(test, case or reason, reason if case and reason else NO_REASON))
    skips = list(dict.fromkeys(skips))
    unnamed = sum(int(total) for total in UNITTEST_TOTAL.findall(output)) - len(skips)
    skips += [Skip(test, "unnamed case", NO_REASON)] * unnamed
    if skipped_entirely and not skips:
        lines = output.strip().splitlines()
        skips.append(Skip(test, "all cases", lines[-1] if lines else NO_REASON))
    return skips


def is_allowed(skip: Skip, rules: list[dict[str, str]]) -> bool:
    return any(fnmatch.fnmatch(skip.test, rule["test"]) and rule["reason"] in skip.reason for rule in rules)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("log", type=Path, help="Meson's testlog.json")
    parser.add_argument("findings", type=Path, help="a file to append one line to for each failure, note and skip")
    parser.add_argument("--allowed-skips", type=Path, default=ALLOWED_SKIPS)
    arguments = parser.parse_args()
    rules = tomllib.loads(arguments.allowed_skips.read_text()).get("skip", [])
    in_ci = os.environ.get("CI") == "true"

    passed = failed = skipped = 0
    with arguments.findings.open("a", encoding="utf-8") as findings:
        for line in arguments.log.read_text(encoding="utf-8").splitlines():
            record = json.loads(line)
            test = re.split(r" / |:", record["name"])[-1]  # Meson puts the project and the suites before the name
            result = record["result"]
            output = f"{record.get('stdout') or ''}\n{record.get('stderr') or ''}"
            if result in ("OK", "EXPECTEDFAIL"):
                passed += 1
            elif result != "SKIP":
                failed += 1
                heading = f"{test} ({result} after {record['duration']:.0f} s, exit code {record['returncode']})"
                print(f"FAILED: {heading}", file=findings)
                print(f"\n-- {heading}", *output.splitlines()[-TAIL_LINES:], sep="\n   ", file=sys.stderr)
            for note in NOTE_LINE.findall(output):
                print(f"note: {test}: {note}", file=findings)
            for skip in skips_in(test, output, result == "SKIP"):
                if in_ci and not is_allowed(skip, rules):
                    failed += 1
                    print(f"FAILED: {test}: CI does not allow skipping {skip.case}: {skip.reason}", file=findings)
                else:
                    skipped += 1
                    print(f"skipped: {test}: {skip.case}: {skip.reason}", file=findings)
    print(passed, failed, skipped)


if __name__ == "__main__":
    main()
