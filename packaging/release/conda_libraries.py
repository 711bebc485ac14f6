"""The libraries of a build with packages from conda-forge: their notices, and what must change before they are bundled."""

import configparser
import json
import re
import shutil
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import notices
from common import SOURCES, ReleaseError, run
from notices import Notice

# Only root can create this directory, so nobody else can plant a configuration file or a plugin in it.
NO_PREFIX = b"/nonexistent"
INTRODUCTION = """\
These programs contain, or are distributed with, the libraries listed below. libraft, llhttp and rabbitmq-c are compiled
from their authors' unmodified releases. The others are the conda-forge packages of the given name, version and build,
whose recipes name their source code. The copies in lib/holdfast differ from the packages in two ways: their symbol
tables are removed, and the directory in which they were installed is replaced with /nonexistent. You can replace such a
library with a compatible build of your own.

This build is for your own machines. It comes without the libraries' source code, and without the text of the GNU GPL 3
(https://www.gnu.org/licenses/gpl-3.0.txt), which some of these licenses require if you pass it on.

This file does not state the license of Holdfast itself.
"""


def read_texts(files: list[Path]) -> str:
    return "\n".join(file.read_text(errors="replace") for file in sorted(files) if file.is_file())


class CondaLibraries:
    def __init__(self, environment: Path) -> None:
        self.environment = environment
        records = [json.loads(path.read_text()) for path in environment.glob("conda-meta/*.json")]
        self.packages: dict[str, dict[str, Any]] = {record["name"]: record for record in records}

    def find(self, name: str) -> Path | None:
        path = self.environment / "lib" / name
        return path if path.exists() else None

    def is_glibc(self, library: Path) -> bool:
        return re.match(r"(lib(c|dl|m|pthread|resolv|rt|util)|ld-linux-x86-64)\.so\.", library.name) is not None

    def copy(self, library: Path, target: Path) -> None:
        """conda writes the environment's path into libraries, which would load files from there on any machine."""
        prefix = bytes(self.environment)

        def replace(string: re.Match[bytes]) -> bytes:
            return string[0].replace(prefix, NO_PREFIX).ljust(len(string[0]), b"\0")

        shutil.copyfile(library, target)
        run("strip", "--strip-unneeded", target)
        target.write_bytes(re.sub(re.escape(prefix) + rb"[^\0]*", replace, target.read_bytes()))

    def notice_of(self, library: Path) -> Notice:
        path = library.resolve()
        if path.is_relative_to(self.environment.resolve()):
            file = str(path.relative_to(self.environment.resolve()))
            for name, record in self.packages.items():
                if file in record["files"]:
                    return self.notice_of_package(name)
        raise ReleaseError(f"{library} is not from a package in {self.environment}, so it cannot be bundled.")

    def notice_of_package(self, name: str) -> Notice:
        """Most packages leave their license in the package cache. GCC's libraries install theirs."""
        record = self.packages[name]
        cached = list(Path(record["extracted_package_dir"], "info/licenses").rglob("*"))
        installed = [self.environment / file for file in record["files"] if file.startswith("share/licenses/")]
        if not (text := read_texts(cached) or read_texts(installed)):
            raise ReleaseError(
                f"the license of {name} is not in conda's package cache. Run ./dev clean, and try again."
            )
        return Notice(f"{name} {record['version']} {record['build']} ({record['license']})", text)

    def compiled_in(self) -> list[Notice]:
        """The wraps are linked statically, and XXH3 is compiled from its header."""
        found = [self.notice_of_package("xxhash")]
        for path in sorted(SOURCES.glob("subprojects/*.wrap")):
            wrap = configparser.ConfigParser(interpolation=None)
            wrap.read(path)
            directory = path.parent / wrap["wrap-file"]["directory"]
            if not (text := read_texts(list(directory.glob("LICENSE*")))):
                raise ReleaseError(f"{directory} has no license file. Remove the directory, and try again.")
            found.append(Notice(f"{path.stem} ({wrap['wrap-file']['source_url']})", text))
        return found

    def write_notices(self, directory: Path, bundled: Iterable[Path]) -> Path:
        return notices.write(directory, INTRODUCTION, sorted({*self.compiled_in(), *map(self.notice_of, bundled)}))
