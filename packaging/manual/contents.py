"""The manual's table of contents, as docs/README.md lists it. It decides which pages the site has, and their order."""

import os
import re
from pathlib import Path, PurePosixPath

SOURCES = Path(__file__).resolve().parents[2]
START = "docs/README.md"


def resolve(page: str, link: str) -> str:
    """Returns the target of a relative link. Like `page`, it is a path from the root of the sources."""
    return os.path.normpath(PurePosixPath(page).parent / link)


def linked_pages(page: str, text: str) -> list[str]:
    """Links to a section are cross-references, and do not list a page."""
    return [resolve(page, link) for link in re.findall(r"\]\(([\w./-]+\.md)\)", text)]


def with_subpages(page: str) -> list[str]:
    """The README of a folder under docs/ lists the pages of that folder."""
    folder = page.removesuffix("README.md")
    if folder == page or not folder.startswith("docs/"):
        return [page]
    return [page, *(each for each in linked_pages(page, (SOURCES / page).read_text()) if each.startswith(folder))]


def chapters() -> dict[str, list[str]]:
    """Returns the pages under each heading. A page that is listed twice keeps its first place."""
    _, *parts = re.split(r"^## (.*)", (SOURCES / START).read_text(), flags=re.MULTILINE)
    chapter_of: dict[str, str] = {}
    for heading, text in zip(parts[::2], parts[1::2], strict=True):
        for listed in linked_pages(START, text):
            for page in with_subpages(listed):
                chapter_of.setdefault(page, heading)
    return {heading: [page for page in chapter_of if chapter_of[page] == heading] for heading in parts[::2]}


def pages() -> list[str]:
    return [START, *(page for listed in chapters().values() for page in listed)]


def site_path(file: str) -> str:
    """Returns a file's path in the site, without a page's suffix: docs/operating/README.md is operating/index."""
    path = file.removeprefix("docs/") if file.startswith("docs/") else f"project/{file}"
    return re.sub(r"\bREADME$", "index", path.removesuffix(".md")).lower()
