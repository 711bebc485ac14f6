#!/usr/bin/python3
"""Builds the manual as a static site with search, which works from disk. Run it as ./dev manual."""

import argparse
import shutil
import sys
import tempfile
from pathlib import Path

import contents
from contents import SOURCES
from sphinx.cmd.build import build_main

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "release"))

import debian_libraries  # noqa: E402
import notices  # noqa: E402
from common import ReleaseError, version  # noqa: E402
from conda_libraries import CondaLibraries  # noqa: E402

# The site keeps only these of Sphinx's files. Older releases also add jQuery, which the templates do not load.
SPHINX_FILES = {
    "doctools.js",
    "documentation_options.js",
    "language_data.js",
    "pygments.css",
    "searchtools.js",
    "sphinx_highlight.js",
}
INTRODUCTION = """\
This site was generated with Sphinx. The following files in _static come from the projects whose notices are below:
{files}.

This file does not state the license of Holdfast itself.
"""


def copy_pages(directory: Path) -> None:
    """Copies the pages and images to their places in the site, and adds the table of contents to the first page."""
    images = [
        str(path.relative_to(SOURCES)) for suffix in ("png", "svg") for path in SOURCES.glob(f"docs/**/*.{suffix}")
    ]
    for file in (*contents.pages(), *images):
        copy = directory / (contents.site_path(file) + (".md" if file.endswith(".md") else ""))
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(SOURCES / file, copy)
    with (directory / "index.md").open("a") as index:
        for heading, pages in contents.chapters().items():
            entries = "\n".join(map(contents.site_path, pages))
            index.write(f"\n```{{toctree}}\n:hidden:\n:caption: {heading}\n\n{entries}\n```\n")


def remove_unused_files(site: Path) -> None:
    used = SPHINX_FILES | {file.name for file in (HERE / "static").iterdir()}
    unused = [file for file in (site / "_static").iterdir() if file.name not in used]
    for file in (*unused, site / ".buildinfo", site / "objects.inv"):
        file.unlink()


def write_notices(site: Path) -> None:
    if Path(sys.prefix, "conda-meta").exists():
        packages = CondaLibraries(Path(sys.prefix))
        found = [packages.notice_of_package(name) for name in ("sphinx", "snowballstemmer", "pygments")]
    else:
        names = ("libjs-sphinxdoc", "python3-snowballstemmer", "python3-pygments")
        found = [debian_libraries.of_package(name) for name in names]
        found += debian_libraries.common_licenses(found)
    notices.write(site, INTRODUCTION.format(files=", ".join(sorted(SPHINX_FILES))), found)


def build(output: Path) -> None:
    """Replaces `output` only when the site is complete."""
    if output.exists() and not (output / "searchindex.js").exists():
        raise ReleaseError(f"{output} exists and is not the manual. Move it away first.")
    with tempfile.TemporaryDirectory() as temporary:
        pages, site, cache = (Path(temporary, name) for name in ("pages", "site", "cache"))
        copy_pages(pages)
        options = ["-q", "-W", "--keep-going", "-b", "section-search", "-D", f"release={version()}"]
        if build_main([*options, "-c", str(HERE), "-d", str(cache), str(pages), str(site)]) != 0:
            raise ReleaseError("Sphinx failed or warned (see above). Its paths are those of the pages in the site.")
        remove_unused_files(site)
        write_notices(site)
        if output.exists():
            shutil.rmtree(output)
        output.parent.mkdir(parents=True, exist_ok=True)
        shutil.move(site, output)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("output", type=Path, help="the directory to create or replace")
    output: Path = parser.parse_args().output
    try:
        build(output)
    except ReleaseError as error:
        sys.exit(f"manual: {error}")
    print(f"The manual is in {output / 'index.html'}")


if __name__ == "__main__":
    main()
