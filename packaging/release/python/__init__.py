"""The Holdfast node and command-line tool, for tests and local development."""

import os
import signal
import sys
from pathlib import Path


def program(name: str = "holdfastd") -> Path:
    """Returns the path of `holdfastd` or `holdfast`."""
    path = Path(__file__).resolve().parent / "bin" / name
    if not path.is_file():
        raise ValueError(f"holdfast-server has no program {name!r}. Use 'holdfastd' or 'holdfast'.")
    return path


def _execute(name: str) -> None:
    path = program(name)
    # Python ignores these signals, and the program would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(path, [str(path), *sys.argv[1:]])


def _holdfastd() -> None:
    _execute("holdfastd")


def _holdfast() -> None:
    _execute("holdfast")
