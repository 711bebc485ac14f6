"""The project's Markdown pages: their code blocks, links and anchors.

Every block of commands or code is run by test_samples.py, unless an HTML comment on the line above it says otherwise:

    <!-- not run: REASON -->    it cannot be run in a test
    <!-- run by: PATH -->       that test runs it
    <!-- compiled by: PATH -->  it is a fragment, which that test compiles
    <!-- from: PATH -->         it is an exact excerpt of that file or of a class in it, which a test runs
    <!-- file: NAME -->         it is saved under this name for a later block, as is a block of data

`<!-- all samples not run: REASON -->` and `<!-- all samples run by: PATH -->` apply to a whole page.
`<!-- continues: PAGE -->` means that a page's Python code extends the program of that page.
"""

import collections
import dataclasses
import os
import pathlib
import re
import textwrap

SOURCES = pathlib.Path(__file__).resolve().parents[2]
MARKS = ("not run", "run by", "compiled by", "from", "file")
RUNNABLE = {"sh", "console", "python"}
DATA = {"clojure", "csv", "ini", "json", "text", "xml", "yaml"}
FENCE = re.compile(r"^(?: *<!-- (.*?) -->\n)?( *)```(.*)\n((?:.*\n)*?)\2```$", re.MULTILINE)


@dataclasses.dataclass(frozen=True)
class Block:
    line: int
    language: str
    text: str
    mark: str  # one of MARKS, or ""
    argument: str

    @property
    def is_run(self):
        return self.language in RUNNABLE and not self.mark


def find_pages(root=SOURCES):
    """All Markdown files of the sources, without build directories and installed packages."""
    found = []
    for directory, folders, files in os.walk(root):
        folders[:] = [
            name
            for name in folders
            if not name.startswith((".", "build"))
            and name not in ("node_modules", "target", "dist", "subprojects")
            and not os.path.exists(os.path.join(directory, name, "build.ninja"))
        ]
        found += [pathlib.Path(directory, name) for name in files if name.endswith(".md")]
    return sorted(found)


def blocks(text):
    whole_page = re.search(r"^<!-- all samples (.*?) -->$", text, re.MULTILINE)
    found = []
    for match in FENCE.finditer(text):
        mark, _, argument = (match[1] or (whole_page[1] if whole_page else "")).partition(": ")
        line = text.count("\n", 0, match.start(3)) + 1
        found.append(Block(line, match[3], textwrap.dedent(match[4]), mark, argument))
    return found


def continued_page(page):
    """The page whose program this page extends, or None."""
    found = re.search(r"^<!-- continues: (.*?) -->$", page.read_text(), re.MULTILINE)
    return page.parent / found[1] if found else None


def is_excerpt(text, source):
    return text in source or textwrap.indent(text, "    ") in source


def block_problem(block):
    """Why a block is neither run nor properly marked, or None."""
    if block.mark not in ("", *MARKS) or (block.mark and not block.argument):
        return f"invalid mark {block.mark!r}; tests/manual/pages.py lists the marks"
    if block.mark in ("run by", "compiled by", "from") and not (SOURCES / block.argument).is_file():
        return f"{block.argument} does not exist"
    if block.mark == "from" and not is_excerpt(block.text, (SOURCES / block.argument).read_text()):
        return f"the block differs from {block.argument}; copy it again"
    if not block.mark and block.language not in RUNNABLE | DATA:
        return f"a block in the language {block.language!r} cannot be run; mark it as tests/manual/pages.py describes"
    return None


def anchors(text):
    """The anchors that GitHub and GitLab make of the headings."""
    prose = FENCE.sub("", text)
    seen = collections.Counter()
    found = set()
    for heading in re.findall(r"^#+ (.*)", prose, re.MULTILINE):
        slug = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        found.add(f"{slug}-{seen[slug]}" if seen[slug] else slug)
        seen[slug] += 1
    return found


def links(page):
    """The local links of a page, each as its text, the file that it names, and the anchor."""
    prose = re.sub(r"`[^`\n]*`", "", FENCE.sub("", page.read_text()))
    for link in re.findall(r"\]\(([^)\s]*)\)", prose):
        if not re.match(r"[a-z]+:", link):
            path, _, anchor = link.partition("#")
            yield link, (page.parent / path).resolve() if path else page, anchor


def broken_links(page):
    return [
        link
        for link, target, anchor in links(page)
        if not target.exists() or (anchor and (target.suffix != ".md" or anchor not in anchors(target.read_text())))
    ]
