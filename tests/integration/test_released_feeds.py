#!/usr/bin/python3
"""`holdfast import` and `holdfast undo` against a cluster that is still at ledger version 4."""

import harness
import released
from import_case import REFUSED, FeedCase, text_of


class AtVersion4(FeedCase):
    def setUp(self) -> None:
        self.cluster = self.open_cluster(1, program=released.holdfastd(), ledger_version=4)
        self.endpoints = self.cluster.endpoints
        self.directory = harness.WORK.new("import")

    def check_commands(self) -> None:
        self.load("sku,on_hand,inspection,backorder_limit\nA,10,10,0\nB,0,0,10\n")
        self.holdfast("order", "reserve", "o", "B=6", "--allow-backorder")
        self.assertEqual(self.apply(text_of({"A": 4}), "--zero-missing", "--sku-prefix", "A"), {"changed": 1})
        import_id = self.summary(text_of({"B": 100}), "--as-of", self.moment())["import_id"]

        feed = "sku,on_hand,damaged\nA,1,1\n"
        for options in ("--marks", "--complete", "--net-of backordered", "--net-of confirmed --orders-until 1h"):
            refusal = self.load(feed, "--as-of", "now", *options.split(), status=REFUSED)
            self.assertIn("requires ledger version 5", refusal)
        self.assert_stops(text_of({"A": -1}), "requires ledger version 5", "--as-of", "now", "--net-of", "confirmed")
        refusal = self.holdfast("undo", import_id, "--dry-run", status=REFUSED).stderr
        self.assertIn("requires ledger version 5", refusal)
        self.assertEqual(self.levels(), {"A": 4, "B": 100})

        self.assertEqual(self.json_lines("undo", import_id), [{"restored": 1, "skipped": 0, "import_id": import_id}])
        # At this version, the 6 overcommitted units do not count against the backorder limit.
        self.agreed("order,sku,quantity,backordered\nq,B,10,10\n")
        self.apply("SKU,In stock?,Stock\nA,1,-2\n", "--net-of", "confirmed")
        self.assertEqual(self.levels(), {"A": 0, "B": 0})
        self.holdfast("settings", "largest_adjustment=100")
        self.assertEqual(self.apply(text_of({"A": 101}), status=REFUSED), {"refused": 1})

        by_lot = "sku,lot,expires,on_hand\nC,L1,2020-01-20,4\n"
        self.assert_stops(by_lot, "requires ledger version 5", "--by-lot")
        self.assert_stops(by_lot, "shows as expired")
        self.assertIn("are not read", self.assert_imports(by_lot.replace("2020", "2099"), {"C": 4}))
        self.assertNotIn("lot", self.json_lines("export", "stock")[0])

    def test_with_a_node_of_the_previous_release(self) -> None:
        self.check_commands()

    def test_with_an_upgraded_node(self) -> None:
        node = self.cluster.nodes[0]
        self.assertEqual(node.terminate(), 0)
        node.program = harness.HOLDFASTD
        node.start()
        self.cluster.wait_ready()
        self.assertEqual(self.cluster.statuses()[0].ledger_version, 4)
        self.check_commands()


if __name__ == "__main__":
    harness.main()
