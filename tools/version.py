#!/usr/bin/python3
"""Prints the version number, which meson.build defines.

Package managers read their own manifests, so those and the manual hold copies. After changing meson.build, run this
program with --write to update the copies. --check lists the outdated ones.
"""

import argparse
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
NUMBER = r"\d+\.\d+\.\d+"
# By Git pathspec: what comes directly before a copy of the number.
COPIES = {
    "client/*.toml": r'name = "holdfast[\w-]*"\nversion = "|"holdfast[\w-]*==',
    "client/*.json": r'"name": "@holdfast/[\w-]+",\s+"version": "|"@holdfast/[\w-]+": "',
    "integrations/*.json": r'"name": "@holdfast/[\w-]+",\s+"version": "|"@holdfast/[\w-]+": "',
    "client/*pom.xml": r"<artifactId>holdfast-[\w-]+</artifactId>\s*<version>",
    "client/*go.mod": r"holdfast/client/go v",
    "packaging/*.yaml": r"^version: |^appVersion: |\bholdfast:",
    "*.md": r"<artifactId>holdfast-[\w-]+</artifactId>\s*<version>|holdfast/client/go v|\bholdfast[a-z_-]*[-_:]",
}


def version() -> str:
    (number,) = re.findall(rf"^  version: '({NUMBER})',$", (ROOT / "meson.build").read_text(), re.MULTILINE)
    return str(number)


def outdated_copies() -> Iterator[tuple[Path, str]]:
    """Yields each file that has another number, with its corrected text."""
    for pathspec, prefix in COPIES.items():
        for name in subprocess.check_output(["git", "ls-files", pathspec], cwd=ROOT, text=True).splitlines():
            text = (ROOT / name).read_text()
            corrected = re.sub(rf"({prefix}){NUMBER}(?!\.?\d)", rf"\g<1>{version()}", text, flags=re.MULTILINE)
            if corrected != text:
                yield ROOT / name, corrected


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    action = parser.add_mutually_exclusive_group()
    action.add_argument("--write", action="store_true", help="update the copies")
    action.add_argument("--check", action="store_true", help="fail if a copy is outdated")
    arguments = parser.parse_args()
    if arguments.write:
        for path, text in outdated_copies():
            path.write_text(text)
    elif arguments.check:
        outdated = [path for path, _ in outdated_copies()]
        for path in outdated:
            print(f"{path} does not have version {version()}. Run tools/version.py --write.", file=sys.stderr)
        return 1 if outdated else 0
    else:
        print(version())
    return 0


if __name__ == "__main__":
    sys.exit(main())
