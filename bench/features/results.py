"""Reduces an output to two numbers that both systems must agree on."""

import io
import re
import zipfile
from typing import NamedTuple


class Result(NamedTuple):
    """The number of rows, and the sum of one field."""

    rows: int
    total: int = 0

    @property
    def size(self) -> int:
        """Returns the number of rows, or the number that a one-line summary reports."""
        return self.total if self.rows == 1 and self.total else self.rows


def summarize(output: bytes, field: str) -> Result:
    """Reads a workbook, JSON lines, `name value` lines, or CSV with a header and without quoted commas."""
    if output.startswith(b"PK"):
        sheet = zipfile.ZipFile(io.BytesIO(output)).read("xl/worksheets/sheet1.xml")
        return Result(sheet.count(b"</row>") - 1)
    if not field:
        has_header = output[:1] not in (b"{", b"")
        return Result(output.count(b"\n") - has_header)
    header, _, rows = output.partition(b"\n")
    if (name := field.encode()) in (names := header.split(b",")):
        column = names.index(name)
        values = [row.split(b",", column + 1)[column] for row in rows.splitlines()]
    else:
        label = b'"%b":' if output.startswith(b"{") else b"%b +"
        values = re.findall(label % name + rb"(-?\d+)", output)
    return Result(len(values), sum(map(int, values)))
