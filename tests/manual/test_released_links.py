#!/usr/bin/python3
"""Links to the pages and sections of the previous release's manual still have a target."""

import sys

import pages

sys.path.insert(0, str(pages.SOURCES / "tests" / "integration"))

import harness  # noqa: E402
import released  # noqa: E402


def targets(root):
    manual = [root / "README.md", root / "CHANGELOG.md", *(root / "docs").rglob("*.md")]
    return {f"{page.relative_to(root)}#{anchor}" for page in manual for anchor in pages.anchors(page.read_text())}


class ReleasedLinks(harness.TestCase):
    def test_every_page_and_anchor_remains(self):
        earlier = targets(released.sources_of(released.PREVIOUS))
        self.assertIn("README.md#place-your-first-order", earlier)
        lost = sorted(earlier - targets(pages.SOURCES))
        self.assertEqual(lost, [], 'keep the page, and leave <a id="ANCHOR"></a> in place of a heading')


if __name__ == "__main__":
    harness.main()
