"""The base of the tests of `holdfast import`: each test has an empty ledger of its own."""

import datetime
import json
import subprocess
import time
from pathlib import Path
from typing import Any

import harness
from harness import WORK, wait_until

DONE, REFUSED, USAGE = 0, 1, 2

Levels = dict[str, int]


class ImportCase(harness.TestCase):
    """Levels are named SKU in warehouse 1, and SKU@N in the others."""

    environment: dict[str, str] | None = None  # of the commands

    def setUp(self) -> None:
        self.cluster = self.open_cluster(1)
        self.endpoints = self.cluster.endpoints
        self.directory = WORK.new("import")

    def holdfast(self, *arguments: object, status: int = DONE) -> subprocess.CompletedProcess[str]:
        """Runs a command and checks its exit status."""
        run: subprocess.CompletedProcess[str] = harness.holdfast(
            *arguments, endpoints=self.endpoints, environment=self.environment
        )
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


def text_of(levels: dict[str, int]) -> str:
    """A stock list for warehouse 1."""
    return "sku,on_hand\n" + "".join(f"{sku},{on_hand}\n" for sku, on_hand in levels.items())


class FeedCase(ImportCase):
    def moment(self) -> str:
        """A time after all earlier commands, and before all later ones."""
        moment = time.time() + 0.02
        wait_until(lambda: time.time() > moment + 0.02, "the clock stands still")
        return datetime.datetime.fromtimestamp(moment, datetime.UTC).isoformat(timespec="milliseconds")

    def summary(self, content: str, *options: object, status: int = DONE) -> dict[str, Any]:
        """The last line of the output, without the duration and the figures that are 0."""
        last = self.json_lines("import", self.write(content), *options, status=status)[-1]
        return {name: value for name, value in last.items() if value and name not in ("seconds", "lines")}

    def figures(self, content: str, *options: object, status: int = DONE) -> dict[str, Any]:
        """The same without the id."""
        return {
            name: value for name, value in self.summary(content, *options, status=status).items() if name != "import_id"
        }

    def agreed(self, content: str, *options: object, status: int = DONE) -> dict[str, Any]:
        """Imports the content after a dry run, which must predict the figures and the exit status."""
        predicted = self.figures(content, *options, "--dry-run", status=status)
        figures = self.figures(content, *options, status=status)
        self.assertEqual(predicted, figures)
        return figures

    def apply(self, content: str, *options: object, status: int = DONE) -> dict[str, Any]:
        """The same for a feed of the present moment."""
        return self.agreed(content, "--as-of", self.moment(), *options, status=status)

    def stock(self, *arguments: object) -> None:
        self.holdfast("stock", *arguments)

    def level(self, sku: str) -> dict[str, Any]:
        return dict(self.json_lines("stock", "get", sku)[0]["stock"])
