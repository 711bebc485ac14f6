"""What LibreOffice Calc makes of a workbook."""

import json
import pathlib
import shutil
import subprocess
import unittest
from collections.abc import Sequence
from typing import NamedTuple

from harness import seconds

# A spreadsheet changes each of these if it reads them from CSV.
FRAGILE_SKUS = ("00123", "123", "1E5", "10.10", "DEC-10", "12345678901234567890", "=1+1")

required = unittest.skipUnless(
    shutil.which("soffice"), "LibreOffice is missing: apt-get install libreoffice-calc-nogui python3-uno"
)


class Cell(NamedTuple):
    kind: str  # text, number, date, formula or empty
    shown: str


class Workbook:
    def __init__(self, sheets: dict[str, list[list[list[str]]]]) -> None:
        self.sheets = {name: [[Cell(*cell) for cell in row] for row in rows] for name, rows in sheets.items()}
        header, *rows = self.sheets["Table"]
        self.heads = [cell.shown for cell in header]
        self.rows = [dict(zip(self.heads, row, strict=True)) for row in rows]
        lines = [(row[0].shown, row[1]) for row in self.sheets.get("Summary", [])]
        self.facts = dict(lines)
        self.notes = [cell.shown for label, cell in lines if label == "Note"]

    def kinds(self) -> set[str]:
        return {cell.kind for rows in self.sheets.values() for row in rows for cell in row}

    def place(self, sku: str, head: str) -> tuple[int, int]:
        """The row and the column of a cell in the first row of this SKU."""
        return [row[0].shown for row in self.sheets["Table"]].index(sku), self.heads.index(head)


def _run(jobs: list[dict[str, object]]) -> list[Workbook]:
    command = ["/usr/bin/python3", "-B", str(pathlib.Path(__file__).with_name("office_session.py"))]
    run = subprocess.run(
        command, input=json.dumps(jobs), stdout=subprocess.PIPE, text=True, timeout=seconds(400), check=True
    )
    return [Workbook(sheets) for sheets in json.loads(run.stdout)]


def read(*paths: pathlib.Path) -> list[Workbook]:
    return _run([{"path": str(path), "edits": []} for path in paths])


def edit(*jobs: tuple[pathlib.Path, Sequence[tuple[int, int, str]]]) -> list[Workbook]:
    """Types into cells of each workbook, given by row and column, and saves it."""
    return _run([{"path": str(path), "edits": edits} for path, edits in jobs])
