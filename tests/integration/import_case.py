"""The base of the tests of `holdfast import`: each test has an empty ledger of its own."""

import json
import subprocess
from pathlib import Path
from typing import Any

import harness
from harness import WORK

DONE, REFUSED, USAGE = 0, 1, 2

Levels = dict[str, int]


class ImportCase(harness.TestCase):
    """Levels are named SKU in warehouse 1, and SKU@N in the others."""

    def setUp(self) -> None:
        self.endpoints = self.open_cluster(1).endpoints
        self.directory = WORK.new("import")

    def holdfast(self, *arguments: object, status: int = DONE) -> subprocess.CompletedProcess[str]:
        """Runs a command and checks its exit status."""
        run: subprocess.CompletedProcess[str] = harness.holdfast(*arguments, endpoints=self.endpoints)
        self.assertEqual(run.returncode, status, f"holdfast {' '.join(map(str, arguments))}: {run.stdout} {run.stderr}")
        return run

    def json_lines(self, *arguments: object, status: int = DONE) -> list[Any]:
        """What a command prints with -o json."""
        return [json.loads(line) for line in self.holdfast(*arguments, "-o", "json", status=status).stdout.splitlines()]

    def write(self, content: str | bytes) -> Path:
        """Replaces the test's input file."""
        path: Path = self.directory / "file"
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        return path

    def load(self, content: str | bytes, *options: object, status: int = DONE) -> str:
        """Imports the content and returns the messages."""
        return self.holdfast("import", self.write(content), *options, status=status).stderr

    def levels(self, field: str = "on_hand") -> Levels:
        """One field of every stock level."""
        found = self.json_lines("stock", "list")
        return {
            each["sku"] + (f"@{each['warehouse']}" if each["warehouse"] != 1 else ""): each[field] for each in found
        }

    def assert_imports(self, content: str | bytes, levels: Levels, *options: object) -> str:
        """Checks that the import adds exactly these levels, and returns its messages."""
        before = self.levels()
        messages = self.load(content, *options)
        self.assertEqual(self.levels(), before | levels, messages)
        return messages

    def assert_stops(self, content: str | bytes, message: str, *options: object) -> str:
        """Checks that the file is refused with this message, and that nothing changes."""
        before = self.json_lines("stock", "list")
        messages = self.load(content, *options, status=USAGE)
        self.assertIn(message, messages)
        self.assertEqual(self.json_lines("stock", "list"), before)
        return messages
