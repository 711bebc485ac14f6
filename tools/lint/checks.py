"""The formatters, linters and type checkers. Each takes paths relative to the root and returns whether they passed."""

import json
import os
import subprocess
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import installs

# Each LLVM release formats differently and has checks of its own. Debian 12 and 13 both package this one.
LLVM = 22
BUILD = Path(os.environ.get("HOLDFAST_BUILD", "build"))


def run(*command: str | Path, cwd: Path | None = None) -> bool:
    """Runs a command, and prints its output only if it fails."""
    result = subprocess.run(command, cwd=cwd, capture_output=True, text=True, errors="replace", check=False)
    if result.returncode != 0:
        print(result.stdout + result.stderr, end="", flush=True)
    return result.returncode == 0


def clang_format(files: Sequence[str], fix: bool) -> bool:
    return run(f"clang-format-{LLVM}", *(["-i"] if fix else ["--dry-run", "--Werror"]), *files)


def shfmt(files: Sequence[str], fix: bool) -> bool:
    return run("shfmt", "--indent", "4", "--write" if fix else "--diff", *files)


def ruff_format(files: Sequence[str], fix: bool) -> bool:
    return run(installs.python() / "bin/ruff", "format", "--no-cache", *([] if fix else ["--diff"]), *files)


def prettier(files: Sequence[str], fix: bool) -> bool:
    program = installs.node() / "node_modules/.bin/prettier"
    return run(program, "--print-width", "120", "--write" if fix else "--check", *files)


def gofmt(files: Sequence[str], fix: bool) -> bool:
    # gofmt exits with 0 when it finds differences.
    result = subprocess.run(["gofmt", "-w" if fix else "-d", *files], stdout=subprocess.PIPE, text=True, check=False)
    print(result.stdout, end="", flush=True)
    return result.returncode == 0 and not result.stdout


def google_java_format(files: Sequence[str], fix: bool) -> bool:
    packages = ["api", "code", "file", "parser", "tree", "util"]
    exports = [f"--add-exports=jdk.compiler/com.sun.tools.javac.{package}=ALL-UNNAMED" for package in packages]
    mode = ["--replace"] if fix else ["--dry-run", "--set-exit-if-changed"]
    main = "com.google.googlejavaformat.java.Main"
    return run("java", *exports, "-cp", installs.java() / "lib/*", main, "--aosp", *mode, *files)


def clang_tidy(files: Sequence[str]) -> bool:
    if not run("ninja", "-C", BUILD, "generated"):
        return False
    # Meson lists a file once for each program that contains it. Check it once, without the planted bugs.
    commands = json.loads((BUILD / "compile_commands.json").read_text())
    first: dict[str, object] = {}
    for command in sorted(commands, key=lambda command: "HOLDFAST_PLANT_BUGS" in command["command"]):
        command["command"] = command["command"].replace(" -mstringop-strategy=libcall", "")  # unknown to Clang
        first.setdefault(command["file"], command)
    database = BUILD / "lint"
    database.mkdir(exist_ok=True)
    (database / "compile_commands.json").write_text(json.dumps(list(first.values())))

    def check(file: str) -> bool:
        return run(f"clang-tidy-{LLVM}", "-p", database, "--quiet", "--warnings-as-errors=*", file)

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return all(list(pool.map(check, files)))


def shellcheck(files: Sequence[str]) -> bool:
    return run("shellcheck", "--external-sources", *files)


def ruff(files: Sequence[str]) -> bool:
    return run(installs.python() / "bin/ruff", "check", "--no-cache", *files)


def mypy(files: Sequence[str]) -> bool:
    # Files are checked folder by folder, because scripts in different folders may share a module name. The modules
    # that they import may be exempt or generated.
    options = ["--strict", "--follow-imports=silent", "--ignore-missing-imports", "--scripts-are-modules"]
    folders: dict[Path, list[str]] = {}
    for file in files:
        folders.setdefault(Path(file).parent, []).append(file)
    program = installs.python() / "bin/mypy"
    return all([run(program, *options, "--cache-dir", BUILD / "lint/mypy", *group) for group in folders.values()])


def eslint(files: Sequence[str]) -> bool:
    tools = installs.node()
    return run(tools / "node_modules/.bin/eslint", "--config", tools / "eslint.config.mjs", "--max-warnings=0", *files)


def medusa_types(files: Sequence[str]) -> bool:
    return run("/usr/bin/python3", "-B", "tests/clients/medusa_package.py")


def go_vet(files: Sequence[str]) -> bool:
    return all([run("go", "vet", ".", cwd=package) for package in sorted({Path(file).parent for file in files})])


def checkstyle(files: Sequence[str]) -> bool:
    main = "com.puppycrawl.tools.checkstyle.Main"
    return run("java", "-cp", installs.java() / "lib/*", main, "-c", installs.HERE / "checkstyle.xml", *files)
