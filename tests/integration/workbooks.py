"""Writes .xlsx workbooks for tests, from the XML of their rows."""

import io
import zipfile
from collections.abc import Sequence
from xml.sax.saxutils import escape, quoteattr

RELATIONSHIP = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
# The number format of each cell style: a code, or the id of a built-in format.
FORMATS: tuple[str | int, ...] = (0, "00000", "dd\\.mm\\.yyyy hh:mm", 14)
PADDED, TIME, DAY = 1, 2, 3


def number(value: object, style: int = 0) -> str:
    """A numeric cell."""
    return f'<c s="{style}"><v>{value}</v></c>'


def row(*cells: str | int, at: int | None = None) -> str:
    """A row of texts, numbers, and cells that are XML already."""
    parts = (
        number(cell)
        if isinstance(cell, int)
        else cell
        if cell.startswith("<c")
        else f'<c t="inlineStr"><is><t>{escape(cell)}</t></is></c>'
        for cell in cells
    )
    address = f' r="{at}"' if at else ""
    return f"<row{address}>{''.join(parts)}</row>"


def relationships(*targets: tuple[str, str, str]) -> str:
    """A part that lists an id, a kind and a path for each target."""
    related = (
        f'<Relationship Id="{name}" Type="{RELATIONSHIP}/{kind}" Target="{path}"/>' for name, kind, path in targets
    )
    return f"<Relationships>{''.join(related)}</Relationships>"


def styles(formats: Sequence[str | int]) -> str:
    """The part with a cell style for each number format."""
    ids = [each if isinstance(each, int) else 164 + i for i, each in enumerate(formats)]
    codes = (
        f'<numFmt numFmtId="{ids[i]}" formatCode={quoteattr(each)}/>'
        for i, each in enumerate(formats)
        if isinstance(each, str)
    )
    cells = (f'<xf numFmtId="{each}"/>' for each in ids)
    return (
        f'<styleSheet><numFmts>{"".join(codes)}</numFmts><cellStyleXfs><xf numFmtId="14"/></cellStyleXfs>'
        f"<cellXfs>{''.join(cells)}</cellXfs></styleSheet>"
    )


def workbook(
    sheets: dict[str, str],
    strings: Sequence[str] = (),
    settings: str = "",
    prolog: str = "",
    *,
    formats: Sequence[str | int] = FORMATS,
    merged: Sequence[str] = (),
    table: str = "",
    table_count: int = 1,
    folder: str = "xl",
) -> bytes:
    """A workbook with these rows in each sheet. A sheet whose name begins with a dot is hidden.

    Each sheet has the `merged` ranges. The first sheet has `table_count` tables with the attributes in `table`.
    """
    listed = "".join(
        f'<sheet name="{name}" state="{"hidden" if name[0] == "." else "visible"}" r:id="s{i}"/>'
        for i, name in enumerate(sheets)
    )
    targets = [(f"s{i}", "worksheet", f"worksheets/{i}.xml") for i in range(len(sheets))]
    targets += [("t", "sharedStrings", f"/{folder}/sharedStrings.xml"), ("y", "styles", "styles.xml")]
    ranges = "".join(f'<x:mergeCell ref="{each}"/>' for each in merged)
    parts = {
        "workbook.xml": f'<workbook xmlns:r="{RELATIONSHIP}">{settings}<sheets>{listed}</sheets></workbook>',
        "_rels/workbook.xml.rels": relationships(*targets),
        "styles.xml": styles(formats),
        "sharedStrings.xml": f"<sst>{''.join(f'<si>{text}</si>' for text in strings)}</sst>",
    }
    for i, rows in enumerate(sheets.values()):
        parts[f"worksheets/{i}.xml"] = (
            f'{prolog}<x:worksheet xmlns:x="x"><x:sheetData>{rows}</x:sheetData>'
            f"<x:mergeCells>{ranges}</x:mergeCells></x:worksheet>"
        )
    if table:
        tables = [(f"a{i}", "table", "../tables/1.xml") for i in range(table_count)]
        parts["worksheets/_rels/0.xml.rels"] = relationships(*tables)
        parts["tables/1.xml"] = f"<table {table}/>"
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as archive:
        if folder != "xl":
            archive.writestr("_rels/.rels", relationships(("w", "officeDocument", f"{folder}/workbook.xml")))
        for path, text in parts.items():
            archive.writestr(f"{folder}/{path}", text)
    return out.getvalue()
