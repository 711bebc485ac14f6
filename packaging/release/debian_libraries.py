"""The libraries of a build with Debian's packages, and their notices."""

import functools
import re
import shutil
import sysconfig
from collections.abc import Iterable
from pathlib import Path

import notices
from common import ReleaseError, run
from notices import Notice

COMMON_LICENSES = Path("/usr/share/common-licenses")
INTRODUCTION = """\
These programs contain, or are distributed with, the libraries listed below. Unless its notice says otherwise, a library
is an unmodified build from Debian, and its source code is the Debian source package of the given name and version. For
the shared libraries in lib/holdfast, these packages are in the file holdfast-library-sources-*.tar of the same release.
You can replace such a library with a compatible build of your own.

This file does not state the license of Holdfast itself.
"""
# A GCC from outside Debian installs newer copies of these, which then replace Debian's in every program.
GCC_RUNTIME = ("libgcc_s.so.", "libstdc++.so.")
GCC_RUNTIME_NOTICE = """\
This library is not Debian's. It came with a separately installed GCC, and its debug information was removed. Its source
code is part of GCC (https://gcc.gnu.org/releases.html), and is not in holdfast-library-sources-*.tar. Its license is
the GNU GPL 3 with the GCC Runtime Library Exception, as the following notice of Debian's GCC states.

"""


@functools.cache
def library_packages() -> dict[str, str]:
    """Returns the package of each installed library, by its path without /usr: packages list either form."""
    listed = re.findall(r"^([\w.+-]+)(?::\w+)?: (?:/usr)?(/.*)$", run("dpkg-query", "--search", "*.so.*"), re.MULTILINE)
    return {path: package for package, path in listed}


def package_of(library: Path) -> str | None:
    """Returns None for a runtime library of a GCC from outside Debian."""
    package = library_packages().get(str(library.resolve()).removeprefix("/usr"))
    if package is None and not library.name.startswith(GCC_RUNTIME):
        raise ReleaseError(
            f"{library} is not from a Debian package, so its license is unknown. Build the release on an unmodified"
            " Debian, for example with: tests/packages/fresh-clone 12 -- release"
        )
    return package


@functools.cache
def of_package(package: str) -> Notice:
    source = run("dpkg-query", "--show", "--showformat=${source:Package} ${source:Version}\n", package).splitlines()[0]
    return Notice(source, Path("/usr/share/doc", package, "copyright").read_text())


def common_licenses(found: Iterable[Notice], *others: str) -> list[Notice]:
    """Debian's notices refer to the common licenses by path. Returns their texts, and those of `others`."""
    names = {*re.findall(rf"{COMMON_LICENSES}/([\w.-]*\w)", "".join(notice.text for notice in found)), *others}
    return [Notice(str(path), path.read_text()) for path in sorted(COMMON_LICENSES.iterdir()) if path.name in names]


def source_packages(libraries: Iterable[Path]) -> set[str]:
    return {of_package(package).source for library in libraries if (package := package_of(library))}


class DebianLibraries:
    def __init__(self, raft_prefix: str) -> None:
        self.raft_prefix = raft_prefix

    def find(self, name: str) -> Path | None:
        path = Path("/usr/lib", sysconfig.get_config_var("MULTIARCH"), name)
        return path if path.exists() else None

    def is_glibc(self, library: Path) -> bool:
        return package_of(library) == "libc6"

    def copy(self, library: Path, target: Path) -> None:
        shutil.copyfile(library, target)
        if package_of(library) is None:
            run("strip", "--strip-debug", target)

    def notice_of(self, library: Path) -> Notice:
        if package := package_of(library):
            return of_package(package)
        return Notice(library.resolve().name, GCC_RUNTIME_NOTICE + of_package("libstdc++6").text)

    def compiled_in(self) -> list[Notice]:
        """These are linked statically or compiled from headers, so ldd does not list them."""
        llhttp = "node-llhttp" if Path("/usr/share/llhttp/llhttp.c").exists() else "libllhttp-dev"
        if self.raft_prefix:
            version = Path(self.raft_prefix, "version").read_text().strip()
            raft = Notice(f"raft {version}", Path(self.raft_prefix, "copyright").read_text())
        else:
            raft = of_package("libraft-dev")
        return [raft, of_package(llhttp), of_package("libxxhash-dev")]

    def write_notices(self, directory: Path, bundled: Iterable[Path]) -> Path:
        found = sorted([*self.compiled_in(), *map(self.notice_of, bundled)])
        sections = list({notice.source: notice for notice in found}.values())
        # The LGPL 3 is a set of additions to the GPL 3.
        return notices.write(directory, INTRODUCTION, sections + common_licenses(sections, "GPL-3"))
