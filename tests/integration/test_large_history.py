#!/usr/bin/python3
"""`export history --after` reads a file beyond the limits of an import, in bounded memory."""

import gzip
import os
import subprocess

import harness
from import_case import USAGE, ImportCase

MIB = 1 << 20
IMPORT_MIB = 1024
IMPORT_LINES = 1 << 26


class LargeHistory(ImportCase):
    def padded(self, options, filler, copies):
        """A compressed export with copies of `filler` before its last change. They are members of the gzip file."""
        self.holdfast("stock", "set", "A", 1, "--remark", "REMARK")
        self.holdfast("stock", "set", "B", 1)
        *head, last = self.holdfast("export", "history", *options).stdout.encode().splitlines(keepends=True)
        self.holdfast("stock", "set", "C", 1)
        start, middle, end = map(gzip.compress, (b"".join(head), filler(head[-1]), last))
        return self.write(start + middle * copies + end)

    def check(self, path):
        command = [harness.HOLDFAST, "export", "history", "--after", path, "--endpoints", self.endpoints]
        with harness.spawn(command, stdout=subprocess.PIPE, text=True) as run:
            rows = run.stdout.read().splitlines()[1:]
            _, status, usage = os.wait4(run.pid, 0)
        self.assertEqual((status, [row.split(",")[0] for row in rows]), (0, ["C"]))
        self.assertLess(usage.ru_maxrss * 1024, IMPORT_MIB * MIB / 2)  # AddressSanitizer keeps 256 MiB of freed memory

    def check_bytes(self, *options):
        self.check(self.padded(options, lambda row: row.replace(b"REMARK", b"x" * (MIB // 32)) * 32, IMPORT_MIB + 1))

    def check_lines(self, *options):
        self.check(self.padded(options, lambda _: b"\n" * MIB, IMPORT_LINES // MIB + 1))

    def test_bytes_of_csv(self):
        self.check_bytes()

    def test_bytes_of_json(self):
        self.check_bytes("--json")

    def test_lines_of_csv(self):
        self.check_lines()

    def test_lines_of_json(self):
        self.check_lines("--json")

    def test_an_import_keeps_its_limit(self):
        content = gzip.compress(b"sku,on_hand\n") + gzip.compress(b"\n" * MIB) * (IMPORT_LINES // MIB + 1)
        self.assertIn("exceeds the limit", self.load(content, status=USAGE))


if __name__ == "__main__":
    harness.main()
