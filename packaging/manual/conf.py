"""Sphinx's settings. They must work with the releases in Debian 12, Debian 13 and conda-forge."""

from pygments.lexers.special import TextLexer
from sphinx.highlighting import lexers

project = "Holdfast"
extensions = ["myst_parser", "links", "section_search"]

myst_all_links_external = True  # links.py resolves them
smartquotes = False  # it would turn the two hyphens of an option into a dash
highlight_language = "text"
lexers["csv"] = TextLexer()
pygments_style = "default"

html_theme = "basic"
templates_path = ["templates"]
html_static_path = ["static"]
html_permalinks_icon = "#"
html_copy_source = False
html_use_index = False
html_show_search_summary = False  # a page that is opened from disk cannot fetch other pages
