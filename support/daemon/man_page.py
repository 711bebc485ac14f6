#!/usr/bin/python3
r"""Generates a server's man page from its template in docs/man and the options that its --help prints.

usage: man_page.py TEMPLATE HELP-FILE >PAGE

The template is in mdoc(7) format. These comment lines in it are replaced:

.\" OPTIONS             starts the list of options, which has the order and the descriptions of the option table.
.\" --NAME              starts a note, which follows that option's description. It must not repeat the description.
.\" END OF OPTIONS      ends the last note.
.\" RELOADED OPTIONS    becomes the names of the options that SIGHUP applies.
"""

import re
import sys
from pathlib import Path


class SourceError(Exception):
    pass


def sentence(text: str) -> str:
    """Escapes a description for roff, and capitalizes it unless it starts with a value, as in "on: ..."."""
    if not re.match(r"\w+:", text):
        text = text[0].upper() + text[1:]
    return "\\&" + text.replace("\\", "\\e").replace("-", "\\-") + ".\n"


def option_list(help_text: str, notes_text: str) -> str:
    options = re.findall(r"^  --([a-z-]+)(?: (\S+))? +(\S.*)$", help_text, re.MULTILINE)
    if not options or len(options) != help_text.count("\n  --"):
        raise SourceError("cannot parse the options in the help text")
    before, *parts = re.split(r'^\.\\" --(\S+)\n', notes_text, flags=re.MULTILINE)
    notes = dict(zip(parts[::2], parts[1::2], strict=True))
    if before or 2 * len(notes) != len(parts):
        raise SourceError('each note needs its own line .\\" --NAME, and an option has at most one note')
    items = [
        f".It Fl Fl {name}{f' Ar {value}' if value else ''}\n{sentence(text)}{notes.pop(name, '')}"
        for name, value, text in options
    ]
    if notes:
        raise SourceError(f"there are notes for unknown options: {', '.join(notes)}")
    return f".Bl -tag -width Ds\n{''.join(items)}.El\n"


def reloaded_options(help_text: str) -> str:
    found = re.search(r"need a restart:\n +(\S.*)", help_text)
    if found is None:
        raise SourceError("the help text does not list the options that SIGHUP applies")
    *others, last = (f".Fl Fl {name}" for name in found[1].split(", "))
    return " ,\n".join(others) + f"\nand\n{last}\n"


def split_at(text: str, marker: str) -> list[str]:
    parts = text.split(f'\n.\\" {marker}\n')
    if len(parts) != 2:
        raise SourceError(f'the line .\\" {marker} must occur exactly once')
    return [parts[0] + "\n", parts[1]]


def page(template: str, help_text: str) -> str:
    head, rest = split_at(template, "OPTIONS")
    notes, rest = split_at(rest, "END OF OPTIONS")
    middle, tail = split_at(rest, "RELOADED OPTIONS")
    return head + option_list(help_text, notes) + middle + reloaded_options(help_text) + tail


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    try:
        sys.stdout.write(page(*(Path(name).read_text(encoding="utf-8") for name in sys.argv[1:])))
    except SourceError as error:
        sys.exit(f"{sys.argv[1]}: {error}")
