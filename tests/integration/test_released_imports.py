#!/usr/bin/python3
"""Repeats, resumes and corrects imports of release 0.5.0, which clamped each negative row."""

import secrets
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

    def test_repeating_an_import_that_left_the_quantity_as_it_was(self):
        self.load("sku,on_hand\nBOLT,10\n")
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
        affected = "".join(BOLTS.splitlines(keepends=True)[:3])
        self.load(affected, *CLAMP, "--as-of", as_of, "--request-id", "negative-rows")
        self.assertEqual(self.levels(), {"BOLT": 1, "NUT": 0, "PIN": 3, "RIVET": 600})

    def test_correcting_a_stock_list(self):
        self.import_and_sell()
        self.check_correction(self.imported_at)

    def test_correcting_a_feed(self):
        as_of = self.moment()
        self.import_and_sell("--as-of", as_of)
        self.check_correction(as_of)


class RepeatedByAnotherUser(ImportsOfRelease050):
    """The ledger executes another user's request with a known id as a new one if its quantity differs."""

    def setUp(self):
        self.directory = harness.WORK.new("import")
        token = secrets.token_urlsafe(32)
        token_file = self.directory / "token"
        token_file.touch(0o600)
        token_file.write_text(token)
        self.cluster = self.new_cluster(1, flags=("--access", "on", "--admin-token", token_file))
        self.cluster.nodes[0].token = token
        self.cluster.start()
        self.endpoints = self.cluster.endpoints
        self.environment = {"HOLDFAST_TOKEN": token}

    def change_user(self):
        self.holdfast("user", "set", "bea", "admin")
        self.environment = {"HOLDFAST_TOKEN": self.holdfast("user", "token", "add", "bea").stdout.strip()}

    def import_and_sell(self, *options, **arguments):
        import_id = super().import_and_sell(*options, **arguments)
        self.change_user()
        return import_id

    def check_repeat(self, *options, content=BOLTS):
        if "--as-of" not in options:
            super().check_repeat(*options, content=content)
            return
        self.import_and_sell(*options, content=content)
        self.load(content, *CLAMP, *options)
        self.assertEqual([self.levels()[sku] for sku in ("BOLT", "PIN")], [1, 3])  # corrected, with the sales kept

    def test_release_050_applies_nothing_twice_either(self):
        self.import_and_sell("--overwrite")
        with mock.patch.object(harness, "HOLDFAST", released.find(released.SEVENTH).holdfast):
            self.assertEqual(self.figures(BOLTS, *CLAMP, "--overwrite"), {"unchanged": 4})

    def test_an_import_of_this_release_is_applied_once(self):
        self.load("sku,on_hand\nBOLT,7\n")
        self.assertEqual(self.agreed(BOLTS, *CLAMP, "--overwrite"), {"created": 3, "changed": 1})
        self.holdfast("order", "sell", "order", "BOLT=1")
        self.change_user()
        self.assertEqual(self.agreed(BOLTS, *CLAMP, "--overwrite"), {"unchanged": 4})
        self.assertEqual(self.levels()["BOLT"], 1)


if __name__ == "__main__":
    harness.main()
