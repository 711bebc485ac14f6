"""The client packages. Each is built by its language's own tool, in a copy of the sources."""

import shutil
from pathlib import Path

from common import copy_sources, run, version, write_tarball


def copy_client(language: str, work: Path) -> Path:
    copy_sources("proto", work / "proto")
    return copy_sources(f"client/{language}", work / "client" / language)


def python(output: Path, work: Path) -> None:
    run("python3.15", "-m", "venv", work / "venv")
    run(work / "venv/bin/pip", "wheel", "--no-deps", "--wheel-dir", output, copy_client("python", work))


def node(output: Path, work: Path) -> None:
    package = copy_client("node", work)
    run("npm", "ci", "--ignore-scripts", "--no-audit", cwd=package)
    run("npm", "pack", "--pack-destination", output, cwd=package)

    medusa = copy_sources("integrations/medusa", work / "medusa")
    run("npm", "ci", "--ignore-scripts", "--no-audit", cwd=medusa)
    (medusa / "node_modules/@holdfast").mkdir()
    (medusa / "node_modules/@holdfast/client").symlink_to(package)
    run("npm", "pack", "--pack-destination", output, cwd=medusa)


def java(output: Path, work: Path) -> None:
    package = copy_client("java", work)
    run("mvn", "--batch-mode", "--quiet", "-Prelease", "-Dmaven.test.skip", "package", cwd=package)
    name = f"holdfast-client-{version()}"
    for suffix in (".jar", "-sources.jar", "-javadoc.jar"):
        shutil.copy(package / "target" / f"{name}{suffix}", output)
    shutil.copy(package / "pom.xml", output / f"{name}.pom")


def go(output: Path, work: Path) -> None:
    name = f"holdfast-go-{version()}"
    write_tarball(output / f"{name}.tar.gz", copy_sources("client/go", work / name), name)
