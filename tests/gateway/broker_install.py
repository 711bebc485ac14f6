"""Installs a broker for the tests into build/deps, once, with its script in packaging/."""

import subprocess

import gateways  # noqa: F401 - first: it finds the integration tests' modules

# isort: split
from harness import SOURCES, seconds

CACHE = SOURCES / "build" / "deps"
MISSING_PREREQUISITE = 77  # exit status of a script


class Missing(Exception):
    """This machine lacks a prerequisite of a broker. The message says which."""


def install(script, directory):
    """A failed installation is an error, not a reason to skip."""
    command = [SOURCES / "packaging" / script, directory]
    run = subprocess.run(command, capture_output=True, text=True, timeout=seconds(180), check=False)
    if run.returncode == MISSING_PREREQUISITE:
        raise Missing(run.stderr.strip())
    if run.returncode != 0:
        raise RuntimeError(f"packaging/{script} failed:\n{run.stdout}{run.stderr}")
