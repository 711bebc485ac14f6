"""What others have written down of the API: tables of C headers (X-macros), and those of ledger/verdict_cases.md, which a test runs against the ledger."""

import pathlib
import re
from dataclasses import dataclass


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
