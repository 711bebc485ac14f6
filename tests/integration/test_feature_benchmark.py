#!/usr/bin/python3
"""bench/features/run at a tiny size, with a real node, PostgreSQL and the client libraries."""

import re
import subprocess
import sys

import harness
from harness import SOURCES, WORK

sys.path += [str(SOURCES / "tests" / "interop"), str(SOURCES / "bench" / "features")]
import catalog

import tools


def run(*arguments):
    command = [SOURCES / "bench/features/run", "--repeat", "0", "--memory", "256MiB", *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def rows(output):
    return [[cell.strip() for cell in row.split("|")] for row in re.findall(r"^\| ([a-z].*) \|$", output, re.MULTILINE)]


class FeatureBenchmark(harness.TestCase):
    def setUp(self):
        tools.require("micromamba")

    def test_both_systems_agree_on_every_feature(self):
        tools.require("node", tools.PYTHON)
        done = run("--programs", harness.BUILD, "--levels", "1000")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual([row[0] for row in rows(done.stdout)], [feature.name for feature in catalog.FEATURES])
        without_calls = [name for name, _, _, _, calls, _ in rows(done.stdout) if calls == "0"]
        self.assertEqual(without_calls, ["watch", "restore"])

    def test_a_selected_feature_with_two_builds_and_two_sizes(self):
        done = run("--programs", harness.BUILD, harness.BUILD, "--levels", "1000", "2000", "--only", "feed-nightly-dry")
        self.assertEqual(done.returncode, 0, done.stderr)
        small, large = rows(done.stdout)
        self.assertEqual((small[:2], large[:2]), (["feed-nightly-dry", "20"], ["feed-nightly-dry", "40"]))
        self.assertEqual(len(large), len(small) + 3, "each system has its growth")

    def test_a_program_that_reports_less_work_fails_the_run(self):
        programs = WORK.new("programs")
        (programs / "holdfastd").symlink_to(harness.HOLDFASTD)
        (programs / "holdfast").write_text(f'#!/bin/sh\n"{harness.HOLDFAST}" "$@" | sed s/:10,/:9,/g\n')
        (programs / "holdfast").chmod(0o755)
        done = run("--programs", programs, "--levels", "1000", "--only", "import")
        self.assertEqual(done.returncode, 1)
        self.assertIn("import-warehouses: Holdfast's result: found", done.stderr)


if __name__ == "__main__":
    harness.main()
