"""Installs the peers from conda-forge, into the cache of the tests (tests/interop/tools.py)."""

import pathlib
import sys

from workplace import Failure

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests"))
from interop import tools

# The latest that conda-forge has. They are pinned so that published figures can be reproduced.
VERSIONS = {"etcd": "3.4.16", "postgresql": "18.6", "redis-server": "8.8.0"}


def programs_of(package: str, *names: str) -> list[str]:
    """Returns the paths of these programs of a package. Installs the package on first use, which needs micromamba."""
    release = f"{package}={VERSIONS[package]}"

    def install(place: pathlib.Path) -> None:
        tools.conda_environment(place / "prefix", release)

    try:
        place = tools.cached(f"conda-{package}-{VERSIONS[package]}", install)
    except (tools.Missing, RuntimeError) as error:
        raise Failure(f"cannot install {release} from conda-forge: {error}") from error
    return [str(place / "prefix" / "bin" / name) for name in names]
