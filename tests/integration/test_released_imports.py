#!/usr/bin/python3
"""Repeats, resumes and corrects imports of release 0.5.0, which clamped each negative row."""

from unittest import mock

import harness
import released
from import_case import DONE, REFUSED, FeedCase

CLAMP = ("--sum-duplicates", "--negative-as-zero")
BOLTS = "sku,on_hand,damaged\nBOLT,10,3\nBOLT,-8,\nNUT,-9,\nPIN,5,1\nRIVET,600,\n"


class ImportsOfRelease050(FeedCase):
    def import_and_sell(self, *options, content=BOLTS, status=DONE):
        with mock.patch.object(harness, "HOLDFAST", released.find(released.SEVENTH).holdfast):
            import_id = self.summary(content, *CLAMP, *options, status=status)["import_id"]
        self.imported_at = self.moment()
        self.holdfast("order", "sell", "order", "BOLT=1", "PIN=2")
        self.assertEqual(self.levels()["BOLT"], 9)
        return import_id

    def check_repeat(self, *options, content=BOLTS):
        import_id = self.import_and_sell(*options, content=content)
        before = self.json_lines("stock", "list")
        summary = self.summary(content, *CLAMP, *options, status=REFUSED)
        self.assertEqual(summary, {"import_id": import_id, "unchanged": len(before) - 1, "refused": 1})
        self.assertIn("BOLT adds up to 2, but an earlier import", self.load(content, *CLAMP, *options, status=REFUSED))
        self.assertEqual(self.json_lines("stock", "list"), before)

    def test_repeating_an_import_that_created_the_levels(self):
        self.check_repeat("--overwrite")

    def test_repeating_an_import_that_overwrote_them(self):
        self.load("sku,on_hand\nBOLT,1\nNUT,1\nPIN,1\n")
        self.check_repeat("--overwrite")

    def test_repeating_a_feed(self):
        self.check_repeat("--as-of", self.moment(), "--marks")

    def test_repeating_a_platform_export_with_capped_marks(self):
        header = "Handle,SKU,Incoming,Committed,Unavailable,On hand (current)\n"
        rows = "b,BOLT,0,0,1,10\nb,BOLT,0,0,3,-8\np,PIN,0,0,0,5\n"
        self.check_repeat("--as-of", self.moment(), "--marks", content=header + rows)

    def test_resuming_an_import_that_was_applied_in_part(self):
        self.holdfast("settings", "largest_adjustment=100")
        self.import_and_sell("--overwrite", status=REFUSED)
        self.holdfast("settings", "largest_adjustment=1000")
        figures = self.agreed(BOLTS, *CLAMP, "--overwrite", status=REFUSED)
        self.assertEqual(figures, {"created": 1, "unchanged": 2, "refused": 1})
        self.assertEqual(self.levels(), {"BOLT": 9, "NUT": 0, "PIN": 3, "RIVET": 600})

    def check_correction(self, as_of):
        """Follows the changelog's advice, which must keep the sales."""
        self.load(BOLTS, *CLAMP, "--as-of", as_of, "--request-id", "negative-rows")
        self.assertEqual(self.levels(), {"BOLT": 1, "NUT": 0, "PIN": 3, "RIVET": 600})

    def test_correcting_a_stock_list(self):
        self.import_and_sell()
        self.check_correction(self.imported_at)

    def test_correcting_a_feed(self):
        as_of = self.moment()
        self.import_and_sell("--as-of", as_of)
        self.check_correction(as_of)


if __name__ == "__main__":
    harness.main()
