#!/usr/bin/python3
"""The samples in the previous release's manual run with today's programs, except for those in released_breaks.toml."""

import dataclasses
import pathlib
import re
import shutil
import subprocess
import tomllib
import unittest

import pages
from test_samples import ISOLATED, harness, run_pages

# isort: split
import released


@dataclasses.dataclass(frozen=True)
class Rewording:
    page: str
    sample: str
    upgraded: str


@dataclasses.dataclass(frozen=True)
class Break(Rewording):
    step: str


def read_entries():
    listed = tomllib.loads(pathlib.Path(__file__).with_name("released_breaks.toml").read_text())
    kinds = {"break": Break, "reworded": Rewording}
    return [kinds[kind](**fields) for kind, entries in listed.items() for fields in entries]


def samples_of(page):
    return "".join(block.text for block in pages.blocks(page.read_text()) if block.is_run or block.mark == "file")


def check_entry(entry, root, changelog):
    assert entry.sample in samples_of(root / entry.page), f"no sample of that page has this text: {entry}"
    if isinstance(entry, Break):
        step = " ".join(entry.step.split())
        sections = " ".join(changelog.partition("\n## ")[2].partition("\n## ")[0].split())
        assert step and step in sections, f"CHANGELOG.md lacks the upgrade step of {entry}"


def run_edited(root, page, entries):
    """Runs the page in a copy of its folder, in which it finds the page that it continues."""
    copy = harness.WORK.new("manual")
    for name in {page, *(entry.page for entry in entries)}:
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        for each in (root / name).parent.glob("*.md"):
            shutil.copy(each, (copy / name).parent)
    for entry in entries:
        (copy / entry.page).write_text((copy / entry.page).read_text().replace(entry.sample, entry.upgraded))
    return run_pages(copy / page)


def check_page(root, page, entries):
    status, output = run_edited(root, page, entries)
    assert status == 0, f"{output}\nIf this break is deliberate, list it in tests/manual/released_breaks.toml."
    for entry in entries:
        if entry.page == page:
            status, _ = run_edited(root, page, [each for each in entries if each is not entry])
            assert status != 0, f"the sample still works, so remove its entry: {entry}"


class ListedBreaks(harness.TestCase):
    def test_each_names_a_sample_and_an_upgrade_step(self):
        for entry in read_entries():
            check_entry(entry, released.sources(), (pages.SOURCES / "CHANGELOG.md").read_text())


class Checks(harness.TestCase):
    BREAK = Break("page.md", "--old", "--version", "Replace `--old` with `--version`.")

    def setUp(self):
        self.root = harness.WORK.new("root")
        (self.root / "page.md").write_text("```sh\nholdfast --old\nholdfast help\n```\n")

    def test_a_break_must_be_listed(self):
        check_page(self.root, "page.md", [self.BREAK])
        with self.assertRaisesRegex(AssertionError, "If this break is deliberate"):
            check_page(self.root, "page.md", [])

    def test_an_entry_whose_sample_passes_is_an_error(self):
        with self.assertRaisesRegex(AssertionError, "still works.*holdfast help"):
            check_page(self.root, "page.md", [self.BREAK, Break("page.md", "holdfast help", "true", "")])

    def test_the_step_must_be_in_the_unreleased_part(self):
        step, previous = "\nReplace `--old`\n  with `--version`.\n", f"\n## {released.VERSION}\n"
        check_entry(self.BREAK, self.root, f"\n## Unreleased{step}{previous}")
        with self.assertRaisesRegex(AssertionError, "lacks the upgrade step"):
            check_entry(self.BREAK, self.root, f"\n## Unreleased{previous}{step}")


class Manual(harness.TestCase):
    def test_it_has_samples(self):
        self.assertGreater(len(pages_with_samples()), 20)


def pages_with_samples():
    root = released.sources()
    return [
        str(page.relative_to(root))
        for page in pages.find_pages(root)
        if any(block.is_run for block in pages.blocks(page.read_text()))
    ]


def add_test(page):
    def test(_):
        check_page(released.sources(), page, read_entries())

    setattr(Manual, "test_" + re.sub(r"\W", "_", page.removesuffix(".md")), test)


if __name__ == "__main__":
    if subprocess.run([*ISOLATED, "true"], capture_output=True, check=False).returncode != 0:
        harness.skip_program("the samples need network and process namespaces, which unshare cannot create here")
    try:
        for each in pages_with_samples():
            add_test(each)
    except unittest.SkipTest as missing:
        harness.skip_program(str(missing))
    harness.main()
