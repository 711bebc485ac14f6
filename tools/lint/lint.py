#!/usr/bin/env python3.15
"""Checks files with the formatter, the linter and the type checker of their language. Run it as ./dev lint.

A check that cannot run fails. Files in exempt.txt are older than the checks, and are left out of most of them.
"""

import argparse
import re
import subprocess
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

import changed
import checks
import installs
from changed import EXEMPT

LANGUAGES = {
    ".bash": "shell",
    ".c": "c",
    ".cjs": "javascript",
    ".go": "go",
    ".h": "c",
    ".java": "java",
    ".js": "javascript",
    ".mjs": "javascript",
    ".py": "python",
    ".sh": "shell",
    ".ts": "javascript",
}


@dataclass(frozen=True)
class File:
    path: str
    language: str
    exempt: bool


def any_file(file: File) -> bool:
    return True


def new_file(file: File) -> bool:
    return not file.exempt


def new_unit(file: File) -> bool:
    """clang-tidy checks a header through the files that include it."""
    return new_file(file) and file.path.endswith(".c")


def new_source(file: File) -> bool:
    """Tests need no type annotations. The Python client's own test checks its types, against its generated modules."""
    return new_file(file) and not file.path.startswith(("tests/", "client/python/"))


def medusa_source(file: File) -> bool:
    return file.path.startswith("integrations/medusa/src/")


Selector = Callable[[File], bool]
FORMATTERS: list[tuple[str, Selector, Callable[[Sequence[str], bool], bool]]] = [
    ("c", any_file, checks.clang_format),
    ("shell", new_file, checks.shfmt),
    ("python", new_file, checks.ruff_format),
    ("javascript", new_file, checks.prettier),
    ("go", any_file, checks.gofmt),
    ("java", new_file, checks.google_java_format),
]
LINTERS: list[tuple[str, Selector, Callable[[Sequence[str]], bool]]] = [
    ("shell", any_file, checks.shellcheck),
    ("python", new_file, checks.ruff),
    ("python", new_source, checks.mypy),
    ("javascript", new_file, checks.eslint),
    ("javascript", medusa_source, checks.medusa_types),
    ("go", new_file, checks.go_vet),
    ("java", new_file, checks.checkstyle),
    ("c", new_unit, checks.clang_tidy),
]


def language_of(path: Path) -> str:
    """Returns the language of a file by its suffix or its interpreter line, or "" if it is not source code."""
    if path.suffix in LANGUAGES:
        return LANGUAGES[path.suffix]
    with path.open("rb") as file:
        interpreter = re.match(rb"#!.*\b(bash|sh|python3)$", file.readline(128))
    if interpreter is None:
        return ""
    return "python" if interpreter[1] == b"python3" else "shell"


def repository_files() -> list[str]:
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if listed.returncode != 0:
        sys.exit("lint: cannot list the files with git. Run it in a git clone.")
    return [path for path in listed.stdout.split("\0") if Path(path).is_file() and not Path(path).is_symlink()]


def changed_files(commit: str) -> list[str]:
    paths = repository_files()
    try:
        changes = changed.changed_since(commit)
    except changed.CheckAll as reason:
        print(f"Checking all files, because {reason}.", flush=True)
        return paths
    print(f"Checking the files that have changed since commit {commit[:7]}, and their includers.", flush=True)
    affected = changed.with_includers(changes, {path: language_of(Path(path)) for path in paths})
    return [path for path in paths if path in affected]


def run_check(check: Callable[..., bool], paths: Sequence[str], *options: bool) -> bool:
    if not paths:
        return True
    passed = False
    try:
        passed = check(paths, *options)
    except FileNotFoundError as error:
        print(f"{error.filename} was not found. Run ./dev deps to install it.")
    except installs.InstallError as error:
        print(error)
    print(f"{check.__name__.replace('_', '-'):<20}{len(paths):>5} checked  {'ok' if passed else 'FAILED'}", flush=True)
    return passed


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev lint", description=__doc__)
    parser.add_argument("--format", action="store_true", help="rewrite the files with the formatters; check nothing")
    selection = parser.add_mutually_exclusive_group()
    selection.add_argument(
        "--changed",
        nargs="?",
        const="",
        metavar="COMMIT",
        help=f"check the files that differ from COMMIT, and their includers (default: the commit in {changed.BASELINE})",
    )
    selection.add_argument("files", nargs="*", default=[], type=Path, help="paths relative to the root (default: all)")
    arguments = parser.parse_args()

    exempt = set(changed.entries(EXEMPT.read_text()))
    gone = sorted(path for path in exempt if not Path(path).exists())
    for path in gone:
        print(f"{EXEMPT} lists {path}, which does not exist. Remove the line, or update it if the file was moved.")
    for given in arguments.files:
        if not given.is_file():
            parser.error(f"{given} is not a file")
    if arguments.changed is not None:
        paths = changed_files(arguments.changed or changed.baseline())
    else:
        paths = [str(given.resolve().relative_to(Path.cwd())) for given in arguments.files] or repository_files()
    files = [File(path, language_of(Path(path)), path in exempt) for path in paths]

    def select(language: str, selector: Selector) -> list[str]:
        return [file.path for file in files if file.language == language and selector(file)]

    formatted = [
        run_check(formatter, select(language, selector), arguments.format)
        for language, selector, formatter in FORMATTERS
    ]
    if arguments.format:
        return 0 if all(formatted) else 1
    linted = [run_check(linter, select(language, selector)) for language, selector, linter in LINTERS]
    if not all(formatted):
        print("To fix the formatting, run ./dev format.")
    return 0 if all(formatted) and all(linted) and not gone else 1


if __name__ == "__main__":
    sys.exit(main())
