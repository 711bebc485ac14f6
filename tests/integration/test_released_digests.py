#!/usr/bin/python3
"""Up to ledger version 3, random commands give the same results and digests as in release 71cdb36.

The entries come from the generator of that release, so they stay the same whatever today's generator learns. Both
ledgers apply them (tests/model/transcript.c), and the transcripts must be equal line by line.
"""

import collections
import itertools
import pathlib
import re
import subprocess
import sys
import unittest

import harness
import released

TODAY = harness.BUILD / "tests" / "model" / "ledger-transcript"
# First seed, number of seeds, commands per seed. The seed selects the kind of shop: see generate_sequence().
ORDINARY = [(3501, 98, 2000)]
SPECIAL = [(seed, 1, 2000) for seed in (7, 107, 207, 17, 67, 117, 167, 217, 267)]
WIDE = [(199, 1, 2000)]
# No command returns these.
ONLY_FROM_READS = {"WAREHOUSE_NOT_FOUND"}


def released_program() -> pathlib.Path:
    return released.transcript_of(released.find(released.SECOND))


def output_of(*command: object, given: bytes = b"") -> bytes:
    return subprocess.run(list(map(str, command)), input=given, stdout=subprocess.PIPE, check=True).stdout


class Digests(unittest.TestCase):
    def assert_same_transcript(self, runs: list[tuple[int, int, int]]) -> bytes:
        entries = b"".join(output_of(released_program(), "generate", *run) for run in runs)
        expected = output_of(released_program(), "apply", given=entries)
        actual = output_of(TODAY, "apply", given=entries)
        if actual != expected:
            entry = b""
            for was, now in itertools.zip_longest(expected.splitlines(), actual.splitlines(), fillvalue=b""):
                entry = was if was.startswith(b"seed ") else entry
                if was != now:
                    self.fail(f"first difference in {entry.decode()}:\n71cdb36: {was[:600]!r}\ntoday:   {now[:600]!r}")
            self.fail("the transcripts differ in their line ends")
        return expected

    def test_commands_of_every_kind(self) -> None:
        transcript = self.assert_same_transcript(ORDINARY + SPECIAL)
        verdicts = {each.decode() for each in re.findall(rb"^command \d+ (\w+)", transcript, re.MULTILINE)}
        header = released.find(released.SECOND).sources / "base" / "include" / "base" / "verdicts.h"
        known = set(re.findall(r"X\(([A-Z_]+), \d+,", header.read_text()))
        self.assertEqual(verdicts, known - ONLY_FROM_READS)
        versions = collections.Counter(re.findall(rb"^digest \w+ version (\d+)", transcript, re.MULTILINE))
        self.assertEqual(set(versions), {b"1", b"2", b"3"})
        self.assertGreater(min(versions.values()), 1000)

    def test_orders_with_thousands_of_lines(self) -> None:
        self.assert_same_transcript(WIDE)


if __name__ == "__main__":
    sys.exit(harness.skips.run())  # harness.main() would require a built node
