"""A Sphinx extension that makes the Markdown's links work in the site as they do in the repository."""

import collections
import posixpath
import re

import contents
from docutils import nodes
from sphinx.application import Sphinx

PAGES = {contents.site_path(page): page for page in contents.pages()}


def set_anchors(document: nodes.document) -> None:
    """Gives each section the anchor that GitHub and GitLab derive from its heading."""
    seen: collections.Counter[str] = collections.Counter()
    for section in document.findall(nodes.section):
        slug = re.sub(r"[^\w\- ]", "", section[0].astext().lower()).replace(" ", "-")
        section["ids"] = [f"{slug}-{seen[slug]}" if seen[slug] else slug]
        seen[slug] += 1


def plain_path(link: nodes.reference, path: str) -> list[nodes.Node]:
    """The site has no source files, so a link to one becomes its path, after the link's text if that says more."""
    code = nodes.literal(text=path)
    if f"/{path}".endswith("/" + link.astext().rstrip("/")):
        return [code]
    return [*link.children, nodes.Text(" ("), code, nodes.Text(")")]


def rewrite(app: Sphinx, document: nodes.document) -> None:
    name = app.env.docname
    set_anchors(document)
    for image in document.findall(nodes.image):
        image["uri"] = "/" + contents.site_path(contents.resolve(PAGES[name], image["uri"]))
    for link in list(document.findall(nodes.reference)):
        path, mark, anchor = link["refuri"].partition("#")
        if not path or re.match(r"[a-z]+:", path):
            continue
        target = contents.resolve(PAGES[name], path)
        if target in PAGES.values():
            relative = posixpath.relpath(contents.site_path(target), posixpath.dirname(name) or ".")
            link["refuri"] = f"{relative}.html{mark}{anchor}"
        else:
            link.replace_self(plain_path(link, target))


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", rewrite, priority=100)  # before Sphinx collects the headings and images
