#!/usr/bin/python3
"""The commands that rely on the rules of ledger version 7 refuse an older ledger, and name the command that raises it."""

import harness
from import_case import REFUSED, USAGE, ImportCase

from cluster import Stubs, set_stock

RAISE = "cluster upgrade --to 7"
FILES = [
    "sku,on_hand\nNEW,5\n",
    "sku,on_hand,as_of\nFED,5,2026-11-20 07:35\n",
    "order,sku,quantity\nheld,NEW,1\n",
    "warehouse,enabled\n2,1\n",
    "sku,name\nNEW,Jug\n",
]


class AtVersion6(ImportCase):
    def setUp(self):
        self.cluster = self.open_cluster(1, ledger_version=6)
        self.endpoints = self.cluster.endpoints
        self.directory = harness.WORK.new("import")

    def state(self):
        return [self.json_lines(*words.split()) for words in ("stock history", "warehouse list", "export items")]

    def assert_refused(self, commands, status=REFUSED):
        before = self.state()
        for command in commands:
            self.assertIn(f"run: holdfast {RAISE}\n", self.holdfast(*command, status=status).stderr)
        self.assertEqual(self.state(), before)

    def test_imports_and_undos(self):
        stubs = Stubs(self.endpoints)
        self.addCleanup(stubs.close)
        stubs.ledger.SetStock(set_stock("OLD", 3, import_id="old"), timeout=harness.seconds(30))
        commands = [("undo", "old")]
        for number, content in enumerate(FILES):
            (self.directory / str(number)).write_text(content)
            commands.append(("import", self.directory / str(number)))
        commands = [(*command, *options) for command in commands for options in (["--dry-run"], [])]
        commands.append(("report", "reorder", "--apply"))
        self.assert_refused(commands)
        self.holdfast(*RAISE.split())
        for command in commands:
            self.holdfast(*command)
        self.assertEqual(self.levels("available"), {"OLD": 0, "NEW": 4, "FED": 5})

    def test_a_partly_shipped_order_is_not_restocked(self):
        for line in ("stock set A 9", "order reserve o A=4 --confirm", "order deduct o A=1"):
            self.holdfast(*line.split())
        self.assert_refused([("order", "cancel", "o")])
        self.assert_refused([("batch", self.write("order cancel o\n"))], USAGE)
        self.holdfast(*RAISE.split())
        self.assertIn("ORDER_CONFLICT", str(self.holdfast("order", "cancel", "o", status=REFUSED)))


if __name__ == "__main__":
    harness.main()
