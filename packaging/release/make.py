#!/usr/bin/python3
"""Writes the files of a release, and their checksums, from a finished build. Run it as ./dev release."""

import argparse
import functools
import hashlib
import json
import platform
import re
import shutil
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

import bundle
import client_packages
import library_sources
import server_packages
from common import IS_CLONE, SOURCES, ReleaseError, copy_sources, run, version, write_tarball
from conda_libraries import CondaLibraries
from debian_libraries import DebianLibraries, source_packages

CHECKSUMS = "SHA256SUMS"
TARBALL_README = """\
Holdfast {version} for Linux on {machine}. The programs need glibc {glibc} or later, and no other library.

Run them from bin/, or install everything: tar -C /usr/local --strip-components=1 -xf {name}.tar.gz
To start a local three-node cluster: bin/holdfast playground

The manual is beside this file: open html/index.html in a browser, or read docs/README.md.
"""


class Build:
    """A Meson build directory, and the site that ./dev manual has built."""

    def __init__(self, directory: Path, manual: Path | None) -> None:
        self.directory = directory.resolve()
        self.manual = manual

    @property
    def site(self) -> Path:
        if self.manual is None or not (self.manual / "index.html").exists():
            raise ReleaseError("the manual's site is missing. Build it with ./dev manual, and name it with --manual.")
        return self.manual.resolve()

    @functools.cached_property
    def options(self) -> dict[str, Any]:
        """Read on first use, because the parts without programs need no build."""
        listed = json.loads((self.directory / "meson-info/intro-buildoptions.json").read_text())
        return {option["name"]: option["value"] for option in listed}

    def check_is_optimized(self) -> None:
        options = self.options
        if (
            options["optimization"] not in ("2", "3")
            or options["b_sanitize"] not in ("none", [])
            or options["b_coverage"]
        ):
            raise ReleaseError(
                f"{self.directory} is unoptimized or instrumented. Set HOLDFAST_BUILD to another directory."
            )

    @functools.cached_property
    def provider(self) -> bundle.Provider:
        if self.options["wraps"]:
            return CondaLibraries(Path(self.options["python"]).parents[1])
        return DebianLibraries(self.options["raft_prefix"])

    def install(self, work: Path, prefix: str) -> Path:
        """Returns a directory with the installed files, as they would be under `prefix`."""
        run("meson", "install", "-C", self.directory, "--no-rebuild", "--destdir", work / "installed")
        tree: Path = (work / "installed" / self.options["prefix"].lstrip("/")).rename(work / Path(prefix).name)
        for file in [*tree.rglob("*.service"), *tree.rglob("*.pc")]:
            file.write_text(file.read_text().replace(self.options["prefix"], prefix))
        return tree


def move_libraries(build: Build, tree: Path, libdir: str) -> None:
    """Meson's default libdir depends on the system, and on whether dpkg-dev was installed at the first set-up."""
    old, new = tree / build.options["libdir"], tree / libdir
    if old != new:
        new.mkdir(parents=True, exist_ok=True)
        for file in [*old.glob("libholdfast.*"), old / "pkgconfig"]:
            file.rename(new / file.name)
        if old != tree / "lib":  # which also has the systemd units
            old.rmdir()
    description = new / "pkgconfig/holdfast.pc"
    description.write_text(re.sub(r"(?m)^libdir=.*", f"libdir=${{prefix}}/{libdir}", description.read_text()))


def tarball(build: Build, output: Path, work: Path) -> None:
    tree = build.install(work, "/usr/local")
    move_libraries(build, tree, "lib")
    (tree / "lib/libholdfast.a").unlink()  # it needs the development files of the bundled libraries
    description = tree / "lib/pkgconfig/holdfast.pc"
    text = re.sub(r"(?m)^\w+\.private:.*\n", "", description.read_text())
    text = re.sub(r"(?m)^prefix=.*", "prefix=${pcfiledir}/../..", text)
    description.write_text(text.replace("Libs: ", "Libs: -Wl,-rpath,${libdir} "))

    glibc = bundle.add_libraries(tree, build.directory, build.provider)
    name = f"holdfast-{version()}-linux-{platform.machine()}"
    readme = TARBALL_README.format(version=version(), machine=platform.machine(), glibc=glibc, name=name)
    (tree / "share/doc/holdfast/README").write_text(readme)
    shutil.copy(SOURCES / "CHANGELOG.md", tree / "share/doc/holdfast")
    shutil.copytree(build.site, tree / "share/doc/holdfast/html")
    write_tarball(output / f"{name}.tar.gz", tree, name)
    print(f"   the programs need glibc {glibc} or later")


def server(build: Build, output: Path, work: Path) -> None:
    installed = build.install(work, "/usr/local")
    tree = work / "server"
    (tree / "bin").mkdir(parents=True)
    for program in server_packages.PROGRAMS:
        shutil.copy(installed / "bin" / program, tree / "bin")
    shutil.copytree(installed / "share/doc/holdfast/docs", tree / "share/doc/holdfast/docs")
    glibc = bundle.add_libraries(tree, build.directory, build.provider)
    server_packages.write_wheel(output, tree, glibc)
    server_packages.write_npm_package(output, tree)


def sources(build: Build, output: Path, work: Path) -> None:
    libraries = bundle.libraries_for(build.install(work, "/usr/local"), build.provider)
    packages = source_packages(libraries.values())
    library_sources.write(output / f"holdfast-library-sources-{version()}.tar", packages, work)


def debian(build: Build, output: Path, work: Path) -> None:
    tree = build.install(work, "/usr")
    move_libraries(build, tree, "lib/" + run("dpkg-architecture", "--query", "DEB_HOST_MULTIARCH").strip())
    run(SOURCES / "packaging/debs", output, build.site, "--prebuilt", tree, build.provider.write_notices(work, []))


def containers(output: Path, work: Path) -> None:
    shutil.copy(SOURCES / "packaging/container/Containerfile", output)
    shutil.copy(SOURCES / "packaging/kubernetes/holdfast.yaml", output)
    write_tarball(
        output / f"holdfast-chart-{version()}.tgz", copy_sources("packaging/helm", work / "chart"), "holdfast"
    )
    name = f"holdfast-compose-{version()}"
    for folder in ("compose", "monitoring"):
        copy_sources(f"packaging/{folder}", work / name / folder)
    write_tarball(output / f"{name}.tar.gz", work / name, name)


PROGRAM_PARTS: dict[str, Callable[[Build, Path, Path], None]] = {
    "sources": sources,  # first, because it fails on a machine that lacks updates
    "tarball": tarball,
    "server": server,
    "debian": debian,
}
SOURCE_PARTS: dict[str, Callable[[Path, Path], None]] = {
    "python": client_packages.python,
    "node": client_packages.node,
    "java": client_packages.java,
    "go": client_packages.go,
    "containers": containers,
}
PARTS = [*PROGRAM_PARTS, *SOURCE_PARTS]


def make(build: Build, output: Path, parts: list[str]) -> None:
    """Replaces `output` only when all parts are complete."""
    if output.exists() and not (output / CHECKSUMS).exists():
        raise ReleaseError(f"{output} exists and is not a release. Move it away first.")
    if IS_CLONE:  # the check needs Git, and the programs take their version from meson.build alone
        run(sys.executable, SOURCES / "tools/version.py", "--check")
    with tempfile.TemporaryDirectory() as temporary:
        files = Path(temporary, "release")
        files.mkdir()
        for part in parts:
            print(f"== {part}", flush=True)
            work = Path(temporary, part)
            work.mkdir()
            if part in PROGRAM_PARTS:
                PROGRAM_PARTS[part](build, files, work)
            else:
                SOURCE_PARTS[part](files, work)
        sums = [f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}\n" for file in sorted(files.iterdir())]
        (files / CHECKSUMS).write_text("".join(sums))
        if output.exists():
            shutil.rmtree(output)
        shutil.move(files, output)
    for file in sorted(output.iterdir()):
        print(f"{file.stat().st_size / 1e6:7.1f} MB  {file}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("output", type=Path)
    parser.add_argument("parts", nargs="*", help=f"default: all of {', '.join(PARTS)}")
    parser.add_argument("--manual", type=Path, help="the manual's site, for the tarball and the Debian packages")
    parser.add_argument("--unoptimized", action="store_true", help="accept any build; for tests")
    arguments = parser.parse_args()
    try:
        for part in arguments.parts:
            if part not in PARTS:
                raise ReleaseError(f"unknown part '{part}'. Choose from: {', '.join(PARTS)}.")
        build = Build(arguments.build, arguments.manual)
        parts = list(dict.fromkeys(arguments.parts)) or PARTS
        if not arguments.unoptimized and any(part in PROGRAM_PARTS for part in parts):
            build.check_is_optimized()
        make(build, arguments.output, parts)
    except ReleaseError as error:
        sys.exit(f"release: {error}")


if __name__ == "__main__":
    main()
