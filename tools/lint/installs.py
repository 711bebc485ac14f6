"""Installs the linters that Debian does not package, in the versions that the files in this folder name."""

import fcntl
import functools
import hashlib
import os
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

HERE = Path(__file__).resolve().parent
TOOLS = Path(os.environ.get("HOLDFAST_TOOLS", HERE.parents[1] / "build/deps/tools")).resolve()


class InstallError(Exception):
    """A linter could not be installed."""


def install(name: str, manifests: Sequence[str], *commands: Sequence[str]) -> Path:
    """Returns a directory in which `commands` have run on copies of `manifests`, and reuses it until they change."""
    directory = TOOLS / f"lint-{name}"
    stamp = directory / "installed"
    version = hashlib.sha256(b"".join((HERE / manifest).read_bytes() for manifest in manifests)).hexdigest()
    TOOLS.mkdir(parents=True, exist_ok=True)
    with (TOOLS / f"lint-{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if stamp.exists() and stamp.read_text() == version:
            return directory
        if directory.exists():
            shutil.rmtree(directory)
        directory.mkdir()
        for manifest in manifests:
            shutil.copy(HERE / manifest, directory)
        for command in commands:
            run = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)
            if run.returncode != 0:
                raise InstallError(f"cannot install the {name} linters: {' '.join(command)}\n{run.stdout}{run.stderr}")
        stamp.write_text(version)
    return directory


@functools.cache
def python() -> Path:
    return install(
        "python",
        ["requirements.txt"],
        ["python3.15", "-m", "venv", "."],
        ["bin/pip", "install", "--quiet", "--requirement", "requirements.txt"],
    )


@functools.cache
def node() -> Path:
    return install("node", ["package.json", "package-lock.json", ".npmrc", "eslint.config.mjs"], ["npm", "ci"])


@functools.cache
def java() -> Path:
    return install(
        "java", ["pom.xml"], ["mvn", "--batch-mode", "--quiet", "dependency:copy-dependencies", "-DoutputDirectory=lib"]
    )
