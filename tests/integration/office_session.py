"""Opens workbooks in LibreOffice Calc. libreoffice.py runs it with Debian's Python, which has the module uno.

Standard input has a list of jobs as JSON: the "path" of a workbook, and optionally "edits", each a row, a column and
what is typed there. An edited workbook is saved. Standard output gets each workbook's sheets.
"""

import json
import pathlib
import subprocess
import sys
import tempfile
import time
import uuid
from typing import Any

import uno  # type: ignore[import-not-found]

START_SECONDS = 300
DATE_FORMAT = 2  # a bit of com.sun.star.util.NumberFormat


def connect(office: "subprocess.Popen[bytes]", pipe: str) -> Any:
    local = uno.getComponentContext()
    resolver = local.ServiceManager.createInstanceWithContext("com.sun.star.bridge.UnoUrlResolver", local)
    deadline = time.monotonic() + START_SECONDS
    while office.poll() is None and time.monotonic() < deadline:
        try:
            context = resolver.resolve(f"uno:pipe,name={pipe};urp;StarOffice.ComponentContext")
            return context.ServiceManager.createInstanceWithContext("com.sun.star.frame.Desktop", context)
        except uno.getClass("com.sun.star.connection.NoConnectException"):
            time.sleep(0.2)
    raise RuntimeError("LibreOffice did not start")


def setting(name: str, value: object) -> Any:
    return uno.createUnoStruct("com.sun.star.beans.PropertyValue", Name=name, Value=value)


def describe(document: Any, cell: Any) -> list[str]:
    """The cell's type, and the text that it shows."""
    kind = cell.Type.value.lower()
    if kind == "value":
        kind = "date" if document.NumberFormats.getByKey(cell.NumberFormat).Type & DATE_FORMAT else "number"
    return [kind, cell.String]


def cells_of(document: Any, sheet: Any) -> list[list[list[str]]]:
    cursor = sheet.createCursor()
    cursor.gotoEndOfUsedArea(False)
    columns, rows = range(cursor.RangeAddress.EndColumn + 1), range(cursor.RangeAddress.EndRow + 1)
    return [[describe(document, sheet.getCellByPosition(column, row)) for column in columns] for row in rows]


def run_job(desktop: Any, job: dict[str, Any]) -> dict[str, Any]:
    url = pathlib.Path(job["path"]).as_uri()
    xlsx = setting("FilterName", "Calc MS Excel 2007 XML")
    document = desktop.loadComponentFromURL(url, "_blank", 0, (setting("Hidden", True), xlsx))
    for row, column, typed in job["edits"]:
        document.Sheets[0].getCellByPosition(column, row).FormulaLocal = typed
    if job["edits"]:
        document.storeAsURL(url, (xlsx,))
    sheets = {sheet.Name: cells_of(document, sheet) for sheet in document.Sheets}
    document.close(True)
    return sheets


def main() -> None:
    pipe = uuid.uuid4().hex
    with tempfile.TemporaryDirectory() as profile:
        options = ["--headless", "--norestore", f"--accept=pipe,name={pipe};urp;"]
        with subprocess.Popen(["soffice", f"-env:UserInstallation=file://{profile}", *options], stdout=2) as office:
            try:
                desktop = connect(office, pipe)
                try:
                    json.dump([run_job(desktop, job) for job in json.load(sys.stdin)], sys.stdout)
                finally:
                    desktop.terminate()
                office.wait(START_SECONDS)
            finally:
                office.kill()


if __name__ == "__main__":
    main()
