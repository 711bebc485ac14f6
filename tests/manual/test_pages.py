#!/usr/bin/python3
"""Checks the links and code blocks of all Markdown files, and that the generated reference pages are up to date."""

import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import pages
from pages import SOURCES

sys.path.insert(0, str(SOURCES / "packaging/manual"))
import contents  # noqa: E402

BUILD = pathlib.Path(os.environ.get("HOLDFAST_BUILD", SOURCES / "build"))
PAGES = pages.find_pages()


@functools.cache
def citing_sources():
    """The C files of the product that mention a page."""
    command = ["git", "-c", f"safe.directory={SOURCES}", "grep", "--untracked", "-l", "docs/"]
    paths = ["--", "*.[ch]", ":!tests", ":!jepsen", ":!bench"]
    found = subprocess.run([*command, *paths], cwd=SOURCES, capture_output=True, text=True, check=True)
    return [SOURCES / name for name in found.stdout.splitlines()]


def statements(source):
    """Returns C source without comments, and with adjacent string literals joined."""
    return re.sub(r'(?<!\\)"\s+"', "", re.sub(r"/\*.*?\*/", "", source, flags=re.DOTALL))


def cited_sections(source):
    """Yields a page and a title for each statement that has both a page and a quoted, capitalized title."""
    for statement in re.split(r";\n|\n\n", statements(source)):
        if page := re.search(r"\bdocs/[a-z/-]+\.md", statement):
            yield from ((page[0], title) for title in re.findall(r'\\"([A-Z][\w ]+)\\"', statement))


class Links(unittest.TestCase):
    maxDiff = None

    def test_every_link_has_a_target(self):
        self.assertIn(SOURCES / "docs/guides/checkout.md", PAGES)
        broken = [f"{page.relative_to(SOURCES)}: {link}" for page in PAGES for link in pages.broken_links(page)]
        self.assertEqual(broken, [])

    def test_a_broken_link_is_found(self):
        page = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "page.md"
        page.write_text(
            "# A `b`, c\n```sh\n# comment\n```\n[1](#a-b-c) [2](page.md#comment) [3\n4](gone.md) `[5](x)`\n"
        )
        self.assertEqual(pages.broken_links(page), ["page.md#comment", "gone.md"])

    def test_every_page_is_in_the_table_of_contents(self):
        """The site has only the pages that are listed there."""
        listed = {SOURCES / page for page in contents.pages()}
        self.assertEqual([page for page in PAGES if SOURCES / "docs" in page.parents and page not in listed], [])

    def test_pages_named_in_the_sources_exist(self):
        """Messages, man pages and comments refer to pages by their paths."""
        # git grep leaves out ignored files, such as the output of an earlier build. The checkout may be another user's.
        command = ["git", "-c", f"safe.directory={SOURCES}", "grep", "--untracked", "-IoE", r"\bdocs/[a-z/-]+\.md"]
        paths = ["--", ":!tests"]
        found = subprocess.run([*command, *paths], cwd=SOURCES, capture_output=True, text=True, check=True)
        missing = [line for line in found.stdout.splitlines() if not (SOURCES / line.rpartition(":")[2]).exists()]
        self.assertEqual(missing, [])

    def test_sections_named_in_messages_exist(self):
        cited = [each for path in citing_sources() for each in cited_sections(path.read_text())]
        self.assertIn(("docs/operating/disks.md", "Listing lost orders"), cited)
        missing = [(page, title) for page, title in cited if f"# {title}\n" not in (SOURCES / page).read_text()]
        self.assertEqual(missing, [])

    def test_messages_say_where_a_page_is(self):
        """A bare path means nothing to someone who has no clone; see base/manual_page.h."""
        bare = re.compile(r"""(?<!manual_page\(")(?<!the manual's )\bdocs/[a-z/-]+\.md""")
        self.assertEqual([path for path in citing_sources() if bare.search(statements(path.read_text()))], [])

    def test_the_runbooks_of_the_alerts_exist(self):
        rules = (SOURCES / "packaging/monitoring/holdfast.rules.yml").read_text()
        sections = re.findall(r"^ +runbook: (\S+)#(\S+)$", rules, re.MULTILINE)
        self.assertTrue(sections)
        missing = [f"{page}#{to}" for page, to in sections if to not in pages.anchors((SOURCES / page).read_text())]
        self.assertEqual(missing, [])


def numbers_in(text):
    """A range, such as 0.4–0.6, counts as one number."""
    return set(re.findall(r"(?<!\w)\d+(?:[.,–]\d+)*", text))


def unmeasured_figures(rows, performance):
    """The numbers in each row that the linked section lacks. A row without a link uses that of the row above."""
    parts = re.split(r"^(## .*)", performance, flags=re.MULTILINE)
    sections = {
        anchor: body
        for heading, body in zip(parts[1::2], parts[2::2], strict=True)
        for anchor in pages.anchors(heading + body)
    }
    section, missing = "", []
    for row in rows:
        if link := re.search(r"performance\.md#([\w-]+)", row):
            section = sections[link[1]]
        missing += sorted(numbers_in(row) - numbers_in(section))
    return missing


class Figures(unittest.TestCase):
    def test_the_readme_quotes_the_performance_page(self):
        tables = re.findall(r"(?:^\|.*\n)+", (SOURCES / "README.md").read_text(), re.MULTILINE)
        (table,) = (each for each in tables if "performance.md#" in each)
        rows = table.splitlines()[2:]
        self.assertTrue(all(map(numbers_in, rows)), table)
        self.assertEqual(unmeasured_figures(rows, (SOURCES / "docs/internals/performance.md").read_text()), [])

    def test_a_wrong_figure_is_found_in_any_row(self):
        performance = "## One\n4,050 a second, 33 ms, 3.1 times\n## Two\n0.4–0.6 s, 35 ms\n"
        rows = [
            "| [a](performance.md#one) | 4,050/s, p99 35 ms |",
            "| b | 3.1 times, about 3 times, 4 times |",
            "| [c](performance.md#two) | 35 |",
        ]
        self.assertEqual(unmeasured_figures(rows, performance), ["35", "3", "4"])


class Blocks(unittest.TestCase):
    maxDiff = None

    def test_every_block_is_run_or_marked(self):
        problems = []
        for page in PAGES:
            text = page.read_text()
            blocks = pages.blocks(text)
            self.assertEqual(
                len(re.findall(r"^ *```", text, re.MULTILINE)), 2 * len(blocks), f"{page}: unpaired fences"
            )
            problems += [f"{page}:{block.line}: {why}" for block in blocks if (why := pages.block_problem(block))]
            if re.search(r"^\S.*\n\n {4,}\S", pages.FENCE.sub("", text), re.MULTILINE):
                problems.append(f"{page}: an indented code block; use a fenced one")
        self.assertEqual(problems, [])

    def test_an_outdated_excerpt_is_found(self):
        (block,) = pages.blocks("<!-- from: client/go/examples/shop/main.go -->\n```go\npackage other\n```\n")
        self.assertIn("differs", pages.block_problem(block))


class Reference(unittest.TestCase):
    def check(self, *arguments):
        command = [sys.executable, SOURCES / "tools/generate_reference.py", "--check", "--build", BUILD, *arguments]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def test_it_is_up_to_date(self):
        done = self.check()
        self.assertEqual(done.returncode, 0, f"\n{done.stdout}{done.stderr}")

    def test_a_stale_page_is_reported(self):
        copy = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "reference"
        page = shutil.copytree(SOURCES / "docs/reference", copy) / "limits.md"
        stale = page.read_text().replace("| 255 bytes |", "| 256 bytes |")
        page.write_text(stale)
        done = self.check("--pages", copy)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"out of date: .*limits\.md.* Run tools/generate_reference\.py")
        self.assertEqual(page.read_text(), stale)


if __name__ == "__main__":
    unittest.main()
