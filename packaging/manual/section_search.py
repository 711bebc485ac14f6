"""A Sphinx builder whose search index has an entry for each section. Sphinx's own finds only whole pages."""

import html
from pathlib import Path

from docutils import nodes
from docutils.utils import new_document
from sphinx.application import Sphinx
from sphinx.builders.html import StandaloneHTMLBuilder

SEPARATOR = " › "  # static/ranking.js splits titles at it


class SectionSearchBuilder(StandaloneHTMLBuilder):  # type: ignore[misc]  # the lint runs without Sphinx
    name = "section-search"

    def index_page(self, pagename: str, doctree: nodes.document, title: str) -> None:
        """Each section is indexed as a document whose name is its URL."""
        for section in doctree.findall(nodes.section):
            heading, *body = (child.astext() for child in section if not isinstance(child, (nodes.section, nodes.raw)))
            label = html.escape(heading, quote=False)
            if section.parent is not doctree:
                label = title + SEPARATOR + label
            entry = new_document(pagename)
            entry += nodes.section("", nodes.title(text=label), nodes.paragraph(text=" ".join(body)))
            self.indexer.feed(f"{pagename}.html#{section['ids'][0]}", pagename, label, entry)

    def dump_search_index(self) -> None:
        """Sphinx's own method would first remove every entry that is not the name of a page."""
        with Path(self.outdir, self.searchindex_filename).open("w", encoding="utf-8") as file:
            self.indexer.dump(file, self.indexer_format)


def setup(app: Sphinx) -> None:
    app.add_builder(SectionSearchBuilder)
