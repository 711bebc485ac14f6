"""Recognizes the warnings about probable mistakes in a command line, which no correct script may get."""

import re

WARNING = re.compile(
    r"^.*(?:has no effect(?: without lines|, because)|or outside your scope"
    r"|is not registered(?:, but|; check)|means minutes).*$",
    re.MULTILINE,
)


def warnings_in(output):
    return WARNING.findall(output)
