"""Writes .xlsx workbooks for tests, from the XML of their rows."""

import io
import zipfile
from collections.abc import Sequence
from xml.sax.saxutils import escape

RELATIONSHIP = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
# Cell styles 1 to 3.
STYLES = (
    '<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/><numFmt numFmtId="165" formatCode="dd\\.mm\\.yyyy hh:mm"/></numFmts>'
    '<cellStyleXfs><xf numFmtId="14"/></cellStyleXfs>'
    '<cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="14"/></cellXfs></styleSheet>'
)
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


def workbook(sheets: dict[str, str], strings: Sequence[str] = (), settings: str = "", prolog: str = "") -> bytes:
    """A workbook with these rows in each sheet. A sheet whose name begins with a dot is hidden."""
    listed = "".join(
        f'<sheet name="{name}" state="{"hidden" if name[0] == "." else "visible"}" r:id="s{i}"/>'
        for i, name in enumerate(sheets)
    )
    targets = [(f"s{i}", "worksheet", f"worksheets/{i}.xml") for i in range(len(sheets))]
    targets += [("t", "sharedStrings", "/xl/sharedStrings.xml"), ("y", "styles", "styles.xml")]
    related = "".join(
        f'<Relationship Id="{name}" Type="{RELATIONSHIP}/{kind}" Target="{path}"/>' for name, kind, path in targets
    )
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr(
            "xl/workbook.xml", f'<workbook xmlns:r="{RELATIONSHIP}">{settings}<sheets>{listed}</sheets></workbook>'
        )
        archive.writestr("xl/_rels/workbook.xml.rels", f"<Relationships>{related}</Relationships>")
        archive.writestr("xl/styles.xml", STYLES)
        archive.writestr("xl/sharedStrings.xml", f"<sst>{''.join(f'<si>{text}</si>' for text in strings)}</sst>")
        for i, rows in enumerate(sheets.values()):
            archive.writestr(
                f"xl/worksheets/{i}.xml",
                f'{prolog}<x:worksheet xmlns:x="x"><x:sheetData>{rows}</x:sheetData></x:worksheet>',
            )
    return out.getvalue()
