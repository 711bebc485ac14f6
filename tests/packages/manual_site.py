"""Checks of the manual's site, for test_release.py. A browser opens it from disk."""

import html.parser
import pathlib
import sys
import urllib.parse

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "console"))
import browser  # noqa: E402

# The first result of each search, and its heading.
SEARCHES = {
    "ORDER_CONFLICT": ("reference/verdicts.html#order_conflict", "ORDER_CONFLICT"),
    "restore": ("operating/backup.html#restoring-from-a-backup", "Restoring from a backup"),
    "recall": ("guides/lots.html#recall-a-lot", "Recall a lot"),
}


class Page(html.parser.HTMLParser):
    """`links` has each URL in the page, and whether the browser loads it without a click."""

    def __init__(self, path):
        super().__init__()
        self.ids, self.links = set(), set()
        self.feed(path.read_text())

    def handle_starttag(self, tag, attrs):
        for name, value in attrs:
            if name == "id":
                self.ids.add(value)
            elif name in ("href", "src", "action"):
                self.links.add((value, tag != "a"))


def broken_links(site):
    """Also reports a link that leaves the site's directory, and a file that a page loads from the network."""
    site = site.resolve()
    pages = {path: Page(path) for path in site.rglob("*.html")}
    assert len(pages) > 80, f"{site} has only {len(pages)} pages"

    def works(path, link, is_loaded):
        url = urllib.parse.urlsplit(link)
        if url.scheme or url.netloc:
            return not is_loaded
        target = (path.parent / urllib.parse.unquote(url.path)).resolve() if url.path else path
        return (
            target.is_relative_to(site) and target.is_file() and (not url.fragment or url.fragment in pages[target].ids)
        )

    return sorted(f"{path}: {link[0]}" for path, page in pages.items() for link in page.links if not works(path, *link))


def check_search(test, site):
    """Types each query into the page that the one before has led to, so that pages in subfolders are covered."""
    chromium = browser.Browser()
    test.addCleanup(chromium.close)
    page = chromium.open((site / "index.html").as_uri())
    page.tab.context.set_offline(True)
    for query, (section, heading) in SEARCHES.items():
        page.tab.get_by_role("searchbox").fill(query)
        page.tab.keyboard.press("Enter")
        page.tab.locator("#search-results li a").first.click()
        page.tab.wait_for_url(lambda url: "search.html" not in url)
        test.assertEqual(page.tab.url, f"{site.as_uri()}/{section}")
        shown = page.tab.locator(":target > :is(h1, h2, h3)").first
        test.assertEqual(shown.text_content().removesuffix("#"), heading)
        page.wait(
            "(({ top }) => top >= document.querySelector('header').offsetHeight && top < innerHeight)"
            "(document.querySelector(':target > *').getBoundingClientRect())"
        )
    test.assertEqual(page.complaints, [])
