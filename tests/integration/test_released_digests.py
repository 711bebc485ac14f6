#!/usr/bin/python3
"""At each released ledger version, random commands give the same results and digests as in the releases.

The entries come from the generator of the release, so they stay the same whatever today's generator learns. Both
ledgers apply them (tests/model/transcript.c), and the transcripts must be equal line by line. For the
releases that introduced a ledger version, entries and the hash of their transcript are in tests/fixtures/transcripts.
"""

import collections
import functools
import hashlib
import itertools
import lzma
import re
import subprocess
import sys
import unittest

import harness
import released

TODAY = harness.BUILD / "tests" / "model" / "ledger-transcript"
RECORDED = harness.SOURCES / "tests" / "fixtures" / "transcripts"
FIRST_RECORDED = 3  # its entries also cover versions 1 and 2
# First seed, number of seeds, commands per seed. The seed selects the kind of shop: see generate_sequence().
ORDINARY = [(3501, 98, 2000)]
SPECIAL = [(seed, 1, 2000) for seed in (7, 107, 207, 17, 67, 117, 167, 217, 267)]
BACKDATED = [(seed, 1, 2000) for seed in range(6, 306, 10)]
WIDE = [(199, 1, 2000)]
WITH_LOTS = [(1000050, 20, 2000)]
RUNS = ORDINARY + SPECIAL + BACKDATED + WITH_LOTS


def output_of(*command: object, given: bytes = b"") -> bytes:
    return subprocess.run(list(map(str, command)), input=given, stdout=subprocess.PIPE, check=True).stdout


@functools.cache
def generated(*runs: tuple[int, int, int]) -> bytes:
    return b"".join(output_of(released.transcript(), "generate", *run) for run in runs)


class PreviousRelease(unittest.TestCase):
    def assert_same_transcript(self, entries: bytes, version: int = released.LEDGER_VERSION) -> bytes:
        expected = output_of(released.transcript(), "apply", version, given=entries)
        actual = output_of(TODAY, "apply", version, given=entries)
        if actual != expected:
            entry = b""
            for was, now in itertools.zip_longest(expected.splitlines(), actual.splitlines(), fillvalue=b""):
                entry = was if was.startswith(b"seed ") else entry
                if was != now:
                    self.fail(
                        f"first difference in {entry.decode()}:\n{released.VERSION}: {was[:600]!r}\ntoday:   {now[:600]!r}"
                    )
            self.fail("the transcripts differ in their line ends")
        return expected

    def test_commands_of_every_kind(self) -> None:
        transcript = self.assert_same_transcript(generated(*RUNS))
        verdicts = {each.decode() for each in re.findall(rb"^command \d+ (\w+)", transcript, re.MULTILINE)}
        header = released.sources() / "support/base/include/base/verdicts.h"
        known = set(re.findall(r"X\(([A-Z_]+), \d+,", header.read_text()))
        self.assertEqual(verdicts, known)
        versions = collections.Counter(map(int, re.findall(rb"^digest \w+ version (\d+)", transcript, re.MULTILINE)))
        self.assertEqual(set(versions), set(range(1, released.LEDGER_VERSION + 1)))
        self.assertGreater(min(versions.values()), 1000)

    def test_recorded_entries(self) -> None:
        for version in range(FIRST_RECORDED, released.LEDGER_VERSION + 1):
            with self.subTest(version=version):
                entries = lzma.decompress((RECORDED / f"{version}.entries.xz").read_bytes())
                transcript = output_of(TODAY, "apply", version, given=entries)
                if hashlib.sha256(transcript).hexdigest() != (RECORDED / f"{version}.sha256").read_text().strip():
                    self.assert_same_transcript(entries, version)  # shows the first difference
                    self.fail("the transcript is not the recorded one, in the previous release either")

    def test_orders_with_thousands_of_lines(self) -> None:
        self.assert_same_transcript(generated(*WIDE))

    def test_every_option_of_every_command_succeeds_at_the_newest_version(self) -> None:
        unused = output_of(released.transcript(), "unused", given=generated(*RUNS))
        self.assertEqual(unused.decode().splitlines(), [])


if __name__ == "__main__":
    sys.exit(harness.skips.run())  # harness.main() would require a built node
