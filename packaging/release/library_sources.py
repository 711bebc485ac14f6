"""The Debian source packages of the bundled libraries. The LGPL and the GPL require them beside the binaries.

All libraries are included, so that no license has to be classified. apt verifies each file against the archive's signed
index. It works in a directory of its own, so the machine needs no deb-src entries and stays unchanged.
"""

import re
from collections.abc import Iterable
from pathlib import Path

from common import ReleaseError, run, write_tarball

README = """\
The source code of the libraries in lib/holdfast, as Debian source packages. To unpack one with Debian's patches applied,
run: dpkg-source --extract NAME_VERSION.dsc

"""


def source_entries() -> list[str]:
    """Returns a deb-src line for each Debian archive that this machine installs packages from."""
    fields = "deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)"
    listed = run("apt-get", "indextargets", "--format", fields, "Identifier: Packages", "Origin: Debian")
    if not listed.strip():
        raise ReleaseError("apt knows no Debian archive to download the libraries' sources from. Run apt-get update.")
    return sorted(set(listed.splitlines()))


def check_available(packages: list[str], options: list[str]) -> None:
    listed = run("apt-cache", *options, "showsrc", "--only-source", *(each.split()[0] for each in packages))
    available = {" ".join(found) for found in re.findall(r"(?ms)^Package: (\S+)$.*?^Version: (\S+)$", listed)}
    if missing := [each for each in packages if each not in available]:
        raise ReleaseError(
            f"the Debian mirror no longer has the sources of {', '.join(missing)}, because newer versions replace them. "
            "Run apt-get update and apt-get upgrade, and try again. For files that you do not pass on, name the parts "
            "that you need, such as: ./dev release tarball debian"
        )


def write(target: Path, packages: Iterable[str], work: Path) -> None:
    """Each package is a name and a version, with a space between them."""
    wanted = sorted(packages)
    state, tree = work / "apt", work / "sources"
    for directory in (state / "lists/partial", state / "parts", tree):
        directory.mkdir(parents=True)
    (state / "sources.list").write_text("".join(f"{entry}\n" for entry in source_entries()))
    places = {"Etc::SourceList": "sources.list", "Etc::SourceParts": "parts", "State::Lists": "lists", "Cache": ""}
    options = [f"--option=Dir::{name}={state / place}" for name, place in places.items()]
    run("apt-get", *options, "--error-on=any", "update")
    check_available(wanted, options)
    exact = [each.replace(" ", "=") for each in wanted]
    run("apt-get", *options, "source", "--download-only", "--only-source", *exact, cwd=tree)
    (tree / "README").write_text(README + "".join(f"{each}\n" for each in wanted))
    write_tarball(target, tree, target.stem)
