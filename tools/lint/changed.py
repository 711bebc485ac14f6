"""Finds the files that may no longer pass the lint: those changed since a commit that passed, and their includers."""

import re
import subprocess
from collections.abc import Collection, Iterator
from pathlib import Path

BASELINE = Path("tools/lint/baseline.txt")
EXEMPT = Path("tools/lint/exempt.txt")
# A change to a file with one of these paths can change the result for any file.
SETTINGS = re.compile(
    r"(^|/)(\.clang-format|\.clang-tidy|ruff\.toml)$|^tools/lint/(?!baseline\.txt|exempt\.txt|changed\.py|lint\.py)"
)
C_INCLUDE = re.compile(r'^\s*#\s*include\s+["<]([^">]+)[">]', re.MULTILINE)
PYTHON_IMPORT = re.compile(r"^\s*(?:from|import)\s+([\w.]+)", re.MULTILINE)
PYTHON_NAMES = re.compile(r"^\s*from\s+([\w.]+)\s+import\s+(\([^)]*\)|.*)", re.MULTILINE)
SHELL_SOURCE = re.compile(r"^\s*(?:\.|source)\s+([\w./-]+)$", re.MULTILINE)
# ESLint checks one file at a time, and go vet whole packages, so their languages need no entry.
REFERENCES = {"c": C_INCLUDE, "python": PYTHON_IMPORT, "shell": SHELL_SOURCE}


class CheckAll(Exception):
    """The changed files cannot be found, or checking them is not enough. The message is the reason."""


def entries(text: str) -> list[str]:
    return [line for line in text.splitlines() if line and not line.startswith("#")]


def git(*arguments: str) -> str:
    return subprocess.run(["git", *arguments], capture_output=True, text=True, check=True).stdout


def baseline() -> str:
    (commit,) = entries(BASELINE.read_text())
    return commit


def changed_since(commit: str) -> set[str]:
    """Returns the paths that differ from the commit or have lost their exemption, including new and deleted files."""
    try:
        paths = set(git("diff", "-z", "--name-only", "--no-renames", commit, "--").split("\0"))
        exempt_then = entries(git("show", f"{commit}:{EXEMPT}"))
    except subprocess.CalledProcessError as error:
        raise CheckAll(f"commit {commit} is not in this clone") from error
    paths.update(git("ls-files", "-z", "--others", "--exclude-standard").split("\0"))
    paths.update(set(exempt_then) - set(entries(EXEMPT.read_text())))
    if settings := sorted(filter(SETTINGS.search, paths)):
        raise CheckAll(f"{settings[0]} has changed since commit {commit[:7]}")
    return paths - {""}


def references(path: str, language: str) -> Iterator[str]:
    """Yields how the path of each file that this one includes or imports ends."""
    text = Path(path).read_text(errors="replace")
    names = REFERENCES[language].findall(text)
    if language == "python":  # an imported name may be a module of the package
        imports = PYTHON_NAMES.findall(text)
        names += [f"{package}.{name}" for package, listed in imports for name in re.findall(r"\w+", listed)]
    for name in names:
        if language == "python":
            yield name.strip(".").replace(".", "/") + ".py"
        else:
            yield re.sub(r"^(\.\.?/)+", "", name).replace(".pb-c.h", ".proto")


def with_includers(paths: Collection[str], languages: dict[str, str]) -> set[str]:
    """Adds the files that include one of the paths, directly or not. If a name is ambiguous, every match counts."""
    includers: dict[str, list[str]] = {}
    for path, language in languages.items():
        if language in REFERENCES:
            for reference in references(path, language):
                includers.setdefault(reference, []).append(path)
    found: set[str] = set()
    pending = list(paths)
    while pending:
        path = pending.pop()
        if path not in found:
            found.add(path)
            parts = path.split("/")
            for start in range(len(parts)):
                pending += includers.get("/".join(parts[start:]), [])
    return found
