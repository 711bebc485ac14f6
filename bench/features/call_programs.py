"""Installs the client libraries for calls.py and calls.mjs. Holdfast's are built from this checkout."""

import shlex
from collections.abc import Callable
from pathlib import Path

import prepare
from prepare import medusa_package, tools

HERE = Path(__file__).resolve().parent
PSYCOPG = "psycopg[binary]==3.3.11"
NODE_POSTGRES = "pg@8.23.1"
PROGRAMS: dict[str, Callable[[], list[object]]] = {
    "python_holdfast": lambda: [*prepare.python_client(), HERE / "calls.py", "holdfast"],
    "python_postgresql": lambda: [tools.python_with(PSYCOPG), "-B", HERE / "calls.py", "postgresql"],
    "node_holdfast": lambda: ["node", HERE / "calls.mjs", "holdfast", medusa_package.built_client() / "dist/index.js"],
    "node_postgresql": lambda: ["node", HERE / "calls.mjs", "postgresql", tools.npm_with(NODE_POSTGRES) / "pg"],
}


def variables(command: str) -> dict[str, object]:
    """Returns the programs that the command names, and installs only their libraries."""
    return {name: shlex.join(map(str, words())) for name, words in PROGRAMS.items() if f"${name}" in command}
