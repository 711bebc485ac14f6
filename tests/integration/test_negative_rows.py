#!/usr/bin/python3
"""`holdfast import` clamps the total of a stock level, and not each negative row."""

import harness
from import_case import REFUSED, FeedCase

CLAMP = ("--sum-duplicates", "--negative-as-zero")
BOLTS = "sku,on_hand\nBOLT,10\nBOLT,-8\nNUT,-9\nNUT,4\nPIN,5\n"
TOTALS = {"BOLT": 2, "NUT": 0, "PIN": 5}


class NegativeRows(FeedCase):
    def marks(self, sku):
        level = self.level(sku)
        return [level[name] for name in ("on_hand", "damaged", "inspection")]

    def test_a_stock_list(self):
        self.assert_stops(BOLTS, "use --negative-as-zero", "--sum-duplicates")
        self.assert_stops(BOLTS, "use --sum-duplicates", "--negative-as-zero")
        messages = self.assert_imports(BOLTS, TOTALS, *CLAMP)
        self.assertIn("lines 3, 4: a negative quantity is subtracted from the other rows", messages)
        self.assertNotIn("warning", messages)
        self.assertEqual(self.agreed(BOLTS, *CLAMP), {"unchanged": 3})
        changed = BOLTS.replace("-8", "-7")
        self.assertEqual(self.agreed(changed, *CLAMP, "--overwrite", status=REFUSED), {"unchanged": 2, "refused": 1})

    def test_a_negative_row_can_be_corrected_after_a_dry_run(self):
        self.load("sku,on_hand\nBOLT,7\n")
        self.load(BOLTS.replace("-8", "-80"), *CLAMP, "--overwrite", "--dry-run")
        self.assert_imports(BOLTS, TOTALS, *CLAMP, "--overwrite")

    def test_a_feed(self):
        self.apply(BOLTS, *CLAMP)
        self.assertEqual(self.levels(), TOTALS)

    def test_held_units_count_towards_the_total(self):
        self.assert_imports("sku,available,committed\nBOLT,-8,3\nBOLT,10,1\n", {"BOLT": 6}, *CLAMP)

    def test_a_platform_export_needs_no_option(self):
        self.assert_imports("SKU,In stock?,Stock\nBOLT,1,10\nBOLT,0,-8\n", {"BOLT": 2}, "--sum-duplicates")
        header = "Handle,SKU,Incoming,Committed,Unavailable,On hand (current)\n"
        self.load(header + "a,A,0,0,5,10\na,A,0,0,0,-8\nb,B,0,0,0,10\nb,B,0,0,3,-2\n", "--sum-duplicates")
        self.assertEqual([self.marks("A"), self.marks("B")], [[2, 0, 2], [8, 0, 3]])

    def test_marks_are_capped_at_the_total(self):
        content = "sku,on_hand,damaged,inspection\nA,10,3,4\nA,-5,,\nB,10,3,4\nB,-8,,\n"
        self.load(content, *CLAMP)
        self.assertEqual([self.marks("A"), self.marks("B")], [[5, 3, 2], [2, 2, 0]])
        self.apply("sku,on_hand,damaged,inspection\nA,10,,\nA,-1,,\nB,10,3,4\nB,-6,,\n", *CLAMP, "--marks")
        self.assertEqual([self.marks("A"), self.marks("B")], [[9, 3, 2], [4, 3, 1]])

    def test_marks_that_the_quantity_leaves_out_are_not_capped(self):
        self.apply("sku,on_hand,damaged\nA,10,7\nA,-8,\n", *CLAMP, "--marks", "--net-of", "unsellable")
        self.assertEqual(self.marks("A"), [9, 7, 0])

    def test_by_lot_the_added_units_are_reported(self):
        content = "sku,lot,on_hand\nBOLT,L1,10\nBOLT,L2,-8\nNUT,L1,4\nNUT,L1,-1\n"
        messages = self.assert_imports(content, {"BOLT": 10, "NUT": 4}, *CLAMP, "--by-lot")
        self.assertIn("adds 9 units to the file's total", messages)

    def test_the_changelogs_correction_changes_only_the_affected_level(self):
        self.stock("set", "PIN", 0)
        # Release 0.5.0 read BOLT's rows, 10 and -8, as 10.
        self.load("sku,on_hand,safety_stock\nBOLT,10,1\nPIN,9,1\n", status=REFUSED)
        imported_at = self.moment()
        self.holdfast("order", "sell", "order", "BOLT=1")
        self.stock("policy", "BOLT", "--safety-stock", 0)
        self.load("sku,on_hand\nBOLT,10\nBOLT,-8\n", *CLAMP, "--as-of", imported_at, "--request-id", "negative-rows")
        self.assertEqual(self.levels("available"), {"BOLT": 1, "PIN": 0})

    def test_each_row_is_rounded(self):
        self.assert_imports("sku,on_hand\nA,0.5\nA,0.5\n", {"A": 0}, "--sum-duplicates", "--round-down")


if __name__ == "__main__":
    harness.main()
