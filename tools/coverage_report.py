#!/usr/bin/env python3.15
"""Prints the line coverage of the C product code by folder, from gcovr's JSON summary. Run it as ./dev coverage.

Exits with 1 if the total is below the target.
"""

import argparse
import json
import sys
from collections import Counter
from pathlib import Path, PurePosixPath

TARGET_PERCENT = 85
PRODUCT = {"api", "client", "cluster", "gateway", "ledger", "node", "raft", "rpc", "storage", "support"}


def folder_of(path: PurePosixPath) -> str:
    """Returns the component and its first subfolder. A public header counts with its component."""
    folders = path.parts[:-1][:2]
    return folders[0] if folders[-1] == "include" else "/".join(folders)


def row(name: str, covered: int, total: int) -> str:
    mark = f"  below {TARGET_PERCENT} %" if 100 * covered < TARGET_PERCENT * total else ""
    return f"{name:<22}{total:>8}{covered:>9}{100 * covered / total:>9.1f} %{mark}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("summary", type=Path, help="the output of gcovr --json-summary")
    covered: Counter[str] = Counter()
    lines: Counter[str] = Counter()
    for file in json.loads(parser.parse_args().summary.read_text())["files"]:
        path = PurePosixPath(file["filename"])
        if path.parts[0] in PRODUCT and file["line_total"] > 0:
            covered[folder_of(path)] += file["line_covered"]
            lines[folder_of(path)] += file["line_total"]
    if not lines:
        sys.exit("coverage: the summary lists no product code. Check that the tests ran.")

    print(f"{'folder':<22}{'lines':>8}{'covered':>9}{'coverage':>11}")
    for folder in sorted(lines):
        print(row(folder, covered[folder], lines[folder]))
    print(row("total", covered.total(), lines.total()))
    return 0 if 100 * covered.total() >= TARGET_PERCENT * lines.total() else 1


if __name__ == "__main__":
    sys.exit(main())
