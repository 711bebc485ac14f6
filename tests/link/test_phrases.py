"""test_phrases.py HOLDFASTD: the node still has the phrases that released programs, stored data and the chart match."""

import pathlib
import re
import sys
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]
NODE = pathlib.Path(sys.argv.pop(1))
# Add a new phrase here, but never change one.
RELEASED = {
    "NEEDS_LEDGER_VERSION": "needs ledger version",
    "CANNOT_AUTHENTICATE": "cannot authenticate callers",
    "AUTHENTICATION_REQUIRED": "authentication is required",
    "WAITING_TO_JOIN": "waiting to join a cluster",
    "ORDER_REPLACED": "was replaced by",
    "CHANNEL": " channel",
    "LIST_QUOTAS": "holdfast quota list",
    "LOTS_WITHHELD": "some lots are",
    "COUNT_LOTS_FIRST": "count the stock level by lot first",
    "BECOME_SELLABLE": "and become sellable",
    "REPORTED_AS_SOLD": "reported as sold",
    "UNDER_ANOTHER_NAME": "under another name",
    "NOT_BLOCKED": "no recall or date blocks",
    "REACHED_ENTRY": ", but had reached entry ",
    "OF_TERM": " of term ",
}
# These are defined in raft/include/raft/message.h and proto/methods.toml.
DEFINED_ELSEWHERE = (" is registered with incarnation ", "specify sku_prefix and warehouse")
# The command line also searches messages for the name of an option and for the path of a field.
NAMES = ("run holdfastd --force-new-cluster", "commands[%u]")


class Phrases(unittest.TestCase):
    maxDiff = None

    def test_the_header_has_the_released_phrases(self):
        header = (SOURCES / "support/base/include/base/phrases.h").read_text()
        self.assertEqual(dict(re.findall(r'#define PHRASE_(\w+) +"(.*)"', header)), RELEASED)

    def test_the_node_contains_them(self):
        program = NODE.read_bytes()
        phrases = (*RELEASED.values(), *DEFINED_ELSEWHERE, *NAMES)
        missing = [phrase for phrase in phrases if phrase.encode() not in program]
        self.assertEqual(missing, [])

    def test_the_chart_matches_no_others(self):
        hook = (SOURCES / "packaging/helm/files/check-quorum.sh").read_text()
        matched = re.findall(re.escape('"error":"[^"]*') + "([^'|]+)", hook)
        self.assertEqual(set(matched), {RELEASED["AUTHENTICATION_REQUIRED"], RELEASED["WAITING_TO_JOIN"]})


if __name__ == "__main__":
    unittest.main(verbosity=2)
