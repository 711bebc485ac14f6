"""What others have written down of the API: tables of C headers (X-macros), and those of ledger/verdict_cases.md, which a test runs against the ledger."""

import pathlib
import re
from dataclasses import dataclass

BATCH = 22  # among the commands: no member of Command, but an ExecuteRequest

def _macro_rows(header: pathlib.Path, macro: str) -> str:
    """The rows of a table, as one line without comments."""
    text = re.sub(r"/\*.*?\*/", "", header.read_text(encoding="utf-8"), flags=re.DOTALL)
    body = re.search(rf"#define {macro}\(.*?\)\s*\\\n(.*?[^\\])\n", text, re.DOTALL)
    if body is None:
        raise ValueError(f"{header} has no table {macro}")
    return re.sub(r"\s*\\\n\s*", " ", body.group(1))


@dataclass(frozen=True)
class Answer:
    """A verdict or a status: its name, number, HTTP status and words."""

    name: str
    number: int
    http: int
    words: str


def answers(header: pathlib.Path, macro: str) -> list[Answer]:
    """The rows of VERDICTS or RPC_STATUSES."""
    rows = re.findall(r'X\((\w+), (\d+), (\d+), "([^"]*)"\)', _macro_rows(header, macro))
    return [Answer(name, int(number), int(http), words) for name, number, http, words in rows]


@dataclass(frozen=True)
class CommandRow:
    """What a command can't do without, by the names of ledger.proto."""

    needed: frozenset[str]
    needs_request_id: bool


def commands(header: pathlib.Path) -> dict[int, CommandRow]:
    """The rows of LEDGER_COMMANDS, by their numbers in Command."""
    rows = re.findall(r"X\((\d+), \w+, \w+, (BY_\w+), ([^{]*), \{", _macro_rows(header, "LEDGER_COMMANDS"))
    return {
        int(number): CommandRow(frozenset(re.findall(r"F\((\w+)\)", needed)), identity == "BY_REQUEST")
        for number, identity, needed in rows
    }


def verdicts_by_command(page: pathlib.Path) -> dict[str, set[str]]:
    """The verdicts that each section of ledger/verdict_cases.md has in its table; the sections of commands are named as their methods."""
    found: dict[str, set[str]] = {}
    section = ""
    for line in page.read_text(encoding="utf-8").splitlines():
        if line.startswith("## "):
            section = line.removeprefix("## ")
        elif row := re.match(r"\| .*? \| ([A-Z_]{2,}) \| ", line):
            found.setdefault(section, set()).add(row.group(1))
    return found
