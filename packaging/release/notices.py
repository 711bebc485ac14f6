"""The copyright notices and license texts of the libraries in a release, taken from their Debian packages."""

import functools
import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from common import ReleaseError, run

FILE_NAME = "THIRD-PARTY-NOTICES"
COMMON_LICENSES = Path("/usr/share/common-licenses")
INTRODUCTION = """\
These programs contain, or are distributed with, the libraries listed below. The libraries are unmodified builds from
Debian. The source code of each is the Debian source package of the given name and version. For the shared libraries in
lib/holdfast, these packages are in the file holdfast-library-sources-*.tar of the same release. You can replace such a
library with a compatible build of your own.

This file does not state the license of Holdfast itself.
"""


@dataclass(frozen=True, order=True)
class Notice:
    source: str  # the name and version of the source package
    text: str


@functools.cache
def library_packages() -> dict[str, str]:
    """Returns the package of each installed library, by its path without /usr: packages list either form."""
    listed = re.findall(r"^([\w.+-]+)(?::\w+)?: (?:/usr)?(/.*)$", run("dpkg-query", "--search", "*.so.*"), re.MULTILINE)
    return {path: package for package, path in listed}


def package_of(library: Path) -> str:
    package = library_packages().get(str(library.resolve()).removeprefix("/usr"))
    if package is None:
        raise ReleaseError(f"{library} is not from a Debian package, so its license is unknown.")
    return package


@functools.cache
def of_package(package: str) -> Notice:
    source = run("dpkg-query", "--show", "--showformat=${source:Package} ${source:Version}\n", package).splitlines()[0]
    return Notice(source, Path("/usr/share/doc", package, "copyright").read_text())


def of_compiled_in_libraries(raft_prefix: str) -> list[Notice]:
    """These are linked statically or compiled from headers, so ldd does not list them."""
    llhttp = "node-llhttp" if Path("/usr/share/llhttp/llhttp.c").exists() else "libllhttp-dev"
    if raft_prefix:
        version = Path(raft_prefix, "version").read_text().strip()
        raft = Notice(f"raft {version}", Path(raft_prefix, "copyright").read_text())
    else:
        raft = of_package("libraft-dev")
    return [raft, of_package(llhttp), of_package("libxxhash-dev")]


def write(directory: Path, notices: Iterable[Notice]) -> Path:
    """Debian's notices refer to the common licenses by path, so their texts are appended."""
    sections = {notice.source: notice.text for notice in sorted(notices)}
    referred = set(re.findall(rf"{COMMON_LICENSES}/([\w.-]*\w)", "".join(sections.values())))
    for path in sorted(COMMON_LICENSES.iterdir()):
        # The LGPL 3 is a set of additions to the GPL 3.
        if path.name in referred or path.name == "GPL-3":
            sections[str(path)] = path.read_text()
    directory.mkdir(parents=True, exist_ok=True)
    body = "".join(f"\n{'=' * 79}\n{title}\n{'=' * 79}\n\n{text}" for title, text in sections.items())
    (directory / FILE_NAME).write_text(INTRODUCTION + body)
    return directory / FILE_NAME
