#!/usr/bin/python3
"""docs/reference/gateway.md has each method of the services in gateway/proto/, and no other one: below the heading of its service, in a row's first column."""

import pathlib
import re
import sys
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]


def services():
    """{full name: its methods}, as the .proto files have them."""
    found = {}
    for path in sorted((SOURCES / "gateway" / "proto").glob("*.proto")):
        text = re.sub(r"//.*", "", path.read_text())
        package = re.search(r"^package (\S+);", text, re.MULTILINE)
        for name, body in re.findall(r"^service (\w+) \{(.*?)^\}", text, re.MULTILINE | re.DOTALL):
            found[f"{package[1]}.{name}" if package else name] = re.findall(r"\brpc (\w+)\(", body)
    return found


def rows(text):
    """{heading: the names in the first columns of its table, in order}."""
    found = {}
    for section in re.split(r"^## ", text, flags=re.MULTILINE)[1:]:
        heading, _, body = section.partition("\n")
        found[heading] = [name for names in re.findall(r"^\| ([^|]+) \|", body, re.MULTILINE)[1:] for name in names.split(", ")]
    return found


class Manual(unittest.TestCase):
    def test_each_method_has_its_place(self):
        manual = rows((SOURCES / "docs" / "reference" / "gateway.md").read_text())
        found = services()
        self.assertGreater(len(found), 0)
        for service, methods in found.items():
            self.assertIn(service, manual)
            self.assertEqual(sorted(manual[service]), sorted(methods), service)

    def test_the_guides_name_the_settings_that_shops_need(self):
        guides = SOURCES / "docs" / "guides"
        self.assertIn("fail-fast-after", (guides / "gateway.md").read_text())
        for setting in ("reject-publish", "table.expand.json.payload"):
            self.assertIn(setting, (guides / "brokers.md").read_text())


if __name__ == "__main__":
    sys.exit(not unittest.main(exit=False).result.wasSuccessful())
