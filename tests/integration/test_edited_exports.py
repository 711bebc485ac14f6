#!/usr/bin/python3
"""Export, edit and import on the command line, while the shop trades."""

import csv
import io
import re

import harness
from edited_exports import Shop
from holdfast.v1 import ledger_pb2
from import_case import DONE, REFUSED, FeedCase
from read_relay import ReadRelay
from test_mode import FULL

MILK = "sku,lot,expires,on_hand\nMILK,L1,2099-01-31,10\nMILK,L2,2099-02-27,5\n"


def edited(export, where, **cells):
    """Changes cells in the rows that have the values of `where`."""
    rows = list(csv.DictReader(io.StringIO(export)))
    out = io.StringIO()
    writer = csv.DictWriter(out, rows[0].keys(), lineterminator="\n")
    writer.writeheader()
    writer.writerows(row | cells if where.items() <= row.items() else row for row in rows)
    return out.getvalue()


class Random(FeedCase):
    def check(self, has_lots, has_time):
        for seed in range(8 if FULL else 1):
            with self.subTest(seed=seed):
                self.endpoints = self.open_cluster(1).endpoints if seed else self.endpoints
                shop = Shop(self.endpoints, seed, has_lots)
                edit = shop.edit(lambda shop=shop: shop.run("export", "stock"), has_time)
                options = ("--as-of", self.moment()) if has_time else ("--overwrite",)
                for more in (["--dry-run"], [], []):
                    messages = self.load(edit.content, *options, *more, status=REFUSED if edit.listed else DONE)
                    listed = re.findall(r"line (\d+): .*changed since", messages)
                    self.assertEqual(self.levels_in(edit, map(int, listed)), self.levels_in(edit, edit.listed))
                self.assertEqual(shop.ledger(), edit.ledger)

    @staticmethod
    def levels_in(edit, lines):
        rows = list(csv.reader(io.StringIO(edit.content)))
        return {tuple(rows[line - 1][:2]) for line in lines}

    def test_totals(self):
        self.check(has_lots=False, has_time=False)

    def test_lots(self):
        self.check(has_lots=True, has_time=False)

    def test_totals_with_a_time(self):
        self.check(has_lots=False, has_time=True)

    def test_lots_with_a_time(self):
        self.check(has_lots=True, has_time=True)


class Edits(FeedCase):
    def setUp(self):
        super().setUp()
        self.load("sku,on_hand\n00417,36\nMUG,40\nPOT,30\n")

    def export(self):
        return self.holdfast("export", "stock").stdout

    def test_an_unedited_export_changes_nothing(self):
        self.stock("mark", "POT", 3, "--as", "damaged")
        export = self.export()
        self.holdfast("order", "sell", "o", "MUG=4")
        self.stock("policy", "00417", "--safety-stock", 4)
        self.stock("retire", "POT")
        before = self.json_lines("stock", "history")
        for options in ([], ["--overwrite"], ["--as-of", "now"], ["--as-of", "now", "--marks", "--complete"]):
            self.assertEqual(self.agreed(export, *options), {"unchanged": 3})
        self.assertEqual(self.json_lines("stock", "history"), before)
        self.assertEqual(self.level("POT")["damaged"], 3)

    def test_an_unedited_row_is_no_observation(self):
        export, sold_at = self.export(), self.moment()
        self.assertEqual(self.apply(edited(export, {"sku": "POT"}, on_hand=35)), {"changed": 1, "unchanged": 2})
        self.holdfast("order", "sell", "till", "MUG=4", "--occurred-at", sold_at)
        self.assertEqual(self.levels(), {"00417": 36, "MUG": 36, "POT": 35})

    def test_an_edit_needs_overwrite(self):
        content = edited(self.export(), {"sku": "MUG"}, on_hand=45, safety_stock=2)
        self.assertEqual(self.load(content, status=REFUSED).count("use --overwrite"), 2)
        self.assertEqual(self.levels("available")["MUG"], 40)
        self.assertEqual(self.agreed(content, "--overwrite"), {"changed": 1, "unchanged": 2})
        self.assertEqual(self.levels("available")["MUG"], 43)

    def test_a_repeated_import_does_not_undo_a_sale(self):
        content = edited(self.export(), {"sku": "MUG"}, on_hand=45)
        self.load(content, "--overwrite")
        self.holdfast("order", "sell", "a", "MUG=2")
        self.assertIn("was applied earlier", self.load(content, "--overwrite"))
        self.holdfast("order", "sell", "b", "MUG=3")
        self.assertIn("was applied earlier", self.load(content, "--overwrite"))
        self.assertEqual(self.levels()["MUG"], 40)

    def test_a_second_edit_of_the_file_does_not_repeat_the_first(self):
        content = edited(self.export(), {"sku": "MUG"}, on_hand=45)
        self.load(content, "--overwrite")
        self.holdfast("order", "sell", "a", "MUG=5")
        content = edited(content, {"sku": "POT"}, on_hand=35)
        self.assertEqual(
            self.agreed(content, "--overwrite", status=REFUSED), {"changed": 1, "unchanged": 1, "refused": 1}
        )
        self.assertEqual(self.levels(), {"00417": 36, "MUG": 40, "POT": 35})

    def test_a_corrected_edit_applies_after_an_undo(self):
        export = self.export()
        self.holdfast("undo", self.summary(edited(export, {"sku": "MUG"}, on_hand=54), "--overwrite")["import_id"])
        self.load(edited(export, {"sku": "MUG"}, on_hand=45), "--overwrite")
        self.assertEqual(self.levels()["MUG"], 45)

    def test_an_edit_does_not_erase_a_new_shortfall(self):
        self.holdfast("order", "sell", "a", "MUG=40")
        content = edited(self.export(), {"sku": "MUG"}, on_hand=10)
        self.holdfast("order", "sell", "till", "MUG=3", "--force")
        self.assertIn("has changed since the export", self.load(content, "--overwrite", status=REFUSED))
        self.assertEqual(self.level("MUG")["shortfall"], 3)

    def test_an_earlier_time_keeps_the_unedited_lots(self):
        self.load(MILK)
        content = edited(self.export(), {"lot": "L2"}, on_hand=8)
        self.holdfast("order", "sell", "a", "MILK=3")
        self.stock("adjust", "MILK", "+2", "--reason", "RECEIVE", "--lot", "L0", "--expires", "2098-01-31")
        counted_at = self.moment()
        self.holdfast("order", "sell", "b", "MILK=3")
        self.load(content, "--as-of", counted_at)
        rows = csv.DictReader(io.StringIO(self.export()))
        lots = {row["lot"]: row["on_hand"] for row in rows if row["sku"] == "MILK" and row["on_hand"] not in ("", "0")}
        self.assertEqual(lots, {"L1": "6", "L2": "8"})

    def test_an_earlier_time_keeps_the_quantity_beside_edited_marks(self):
        content = edited(self.export(), {"sku": "MUG"}, damaged=2)
        self.holdfast("order", "sell", "a", "MUG=4")
        counted_at = self.moment()
        self.holdfast("order", "sell", "b", "MUG=1")
        self.load(content, "--as-of", counted_at, "--marks")
        self.assertEqual((self.levels()["MUG"], self.levels("damaged")["MUG"]), (35, 2))

    def test_an_edited_lot_does_not_erase_negative_unassigned_units(self):
        self.load(MILK)
        content = edited(self.export(), {"lot": "L2"}, on_hand=8)
        self.stock("set", "MILK", 12)
        before = self.level("MILK")
        self.load(content, "--as-of", "now", status=REFUSED)
        self.assertEqual(self.level("MILK"), before)

    def test_an_edit_applies_if_the_quantity_has_moved_back(self):
        content = edited(self.export(), {"sku": "MUG"}, on_hand=45)
        self.holdfast("order", "sell", "a", "MUG=2")
        self.stock("adjust", "MUG", "+2", "--reason", "RECEIVE")
        self.load(content, "--overwrite")
        self.assertEqual(self.levels()["MUG"], 45)

    def test_an_edit_revives_only_if_it_clears_retired(self):
        self.stock("retire", "MUG")
        export = self.export()
        content = edited(export, {"sku": "MUG"}, on_hand=9)
        self.assertIn("MUG stays retired", self.load(content, "--overwrite", "--dry-run"))
        self.assertIn("MUG stays retired", self.load(content, "--overwrite"))
        self.assertEqual((self.level("MUG")["on_hand"], self.level("MUG")["available"]), (9, 0))
        cleared = edited(self.export(), {"sku": "MUG"}, retired=0)
        self.assertEqual(self.apply(cleared), {"unchanged": 3})
        self.assertIn("would be reactivated", self.load(cleared, "--overwrite", "--dry-run"))
        self.assertIn("MUG was retired, and is on sale again", self.load(cleared, "--overwrite"))
        self.assertEqual(self.levels("available")["MUG"], 9)

    def test_clearing_retired_is_no_retry_of_an_earlier_edit(self):
        self.stock("retire", "MUG")
        content = edited(self.export(), {"sku": "MUG"}, on_hand=9)
        self.load(content, "--overwrite")
        content = edited(content, {"sku": "MUG"}, retired=0)
        self.assertEqual(self.agreed(content, "--overwrite"), {"changed": 1, "unchanged": 2})
        self.assertEqual(self.levels("available")["MUG"], 9)

    def test_a_new_level_of_a_retired_sku(self):
        self.stock("retire", "MUG")
        copy = edited(self.export(), {"sku": "MUG"}, warehouse=3, version="", retired=0)
        self.assertIn("is created as retired", self.assert_imports("sku,warehouse,on_hand\nMUG,2,5\n", {}))
        self.assertIn("is created as retired", self.assert_imports(copy, {}, "--overwrite"))
        self.assertIn("retired", self.assert_imports("sku,warehouse,on_hand\nMUG,4,5\n", {}, "--as-of", "now"))

    def test_an_edit_of_available_is_refused(self):
        self.holdfast("order", "reserve", "o", "POT=30")
        self.load(MILK)
        export, before = self.export(), self.json_lines("stock", "history")
        for where, cells in (
            ({"sku": "MUG"}, {"available": 45}),
            ({"sku": "MUG"}, {"available": 0, "low_stock_threshold": 3}),
            ({"sku": "MUG"}, {"available": "sold out"}),
            ({"sku": "POT"}, {"available": 5}),
            ({"lot": "L2"}, {"available": 7}),
        ):
            content = edited(export, where, **cells)
            for options in ([], ["--overwrite"], ["--as-of", "now"]):
                with self.subTest(cells=cells, options=options):
                    self.assertEqual(self.agreed(content, *options, status=REFUSED)["refused"], 1)
            self.assertIn("edit the column on_hand", self.load(content, status=REFUSED))
        self.load(edited(export, {"sku": "MUG"}, available=45), "--as-of", "now", "--complete", status=REFUSED)
        self.assertEqual(self.json_lines("stock", "history"), before)

    def test_available_is_not_compared_in_a_copied_row(self):
        export = self.export()
        for cells, level in (({"warehouse": 2}, "MUG@2"), ({"sku": "JUG"}, "JUG")):
            content = edited(export, {"sku": "MUG"}, version="", available=0, **cells)
            self.assert_imports(content, {level: 40}, "--overwrite")

    def test_a_zero_in_the_empty_available_of_a_lot_is_no_edit(self):
        self.load(MILK)
        content = edited(self.export(), {"available": ""}, available=0)
        for each in (content, re.sub(r"&available=\d+", "", content)):
            self.assertEqual(self.agreed(each, "--overwrite"), {"unchanged": 4})

    def test_available_may_follow_another_edit(self):
        self.stock("set", "BIG", 1200)
        self.load(MILK)
        content = edited(self.export(), {"sku": "MUG"}, on_hand=45, available=45)
        content = edited(content, {"sku": "POT"}, safety_stock=2, available=28)
        content = edited(edited(content, {"lot": "L2"}, on_hand=6), {"available": "15"}, available=16)
        content = edited(edited(content, {"sku": "BIG"}, available="1,200"), {"sku": "00417"}, available="")
        self.assertEqual(self.agreed(content, "--overwrite"), {"changed": 3, "unchanged": 2})
        self.assertEqual(self.levels("available"), {"00417": 36, "BIG": 1200, "MILK": 16, "MUG": 45, "POT": 28})

    def test_available_is_not_compared_if_it_is_ignored_or_was_not_recorded(self):
        content = edited(self.export(), {"sku": "MUG"}, available=45)
        self.assertEqual(self.agreed(content, "--ignore", "available"), {"unchanged": 3})
        self.assertEqual(self.agreed(re.sub(r"&available=\d+", "", content)), {"unchanged": 3})

    def test_edited_marks_need_the_option(self):
        self.stock("mark", "MUG", 3, "--as", "damaged")
        content = edited(self.export(), {"sku": "MUG"}, damaged=1)
        self.holdfast("order", "sell", "a", "MUG=2")
        self.assertIn("use --marks", self.load(content, "--overwrite", status=REFUSED))
        self.assertEqual(self.agreed(content, "--overwrite", "--marks"), {"changed": 1, "unchanged": 2})
        self.assertEqual((self.levels()["MUG"], self.levels("damaged")["MUG"]), (38, 1))

    def test_a_copied_row_creates_but_does_not_overwrite(self):
        export = edited(self.export(), {"sku": "MUG"}, version="")
        self.assert_imports(edited(export, {"sku": "MUG"}, sku="JUG"), {"JUG": 40}, "--overwrite")
        self.holdfast("order", "sell", "a", "JUG=2")
        messages = self.load(edited(export, {"sku": "MUG"}, sku="JUG", on_hand=41), "--overwrite", status=REFUSED)
        self.assertIn("was exported for another stock level", messages)
        self.assertEqual(self.levels()["JUG"], 38)

    def test_a_partly_sorted_sheet_with_a_time(self):
        export = self.export()
        self.holdfast("order", "sell", "a", "MUG=4", "POT=5")
        content = edited(edited(export, {"on_hand": "40"}, sku="POT"), {"on_hand": "30"}, sku="MUG")
        self.assertEqual(self.apply(content, "--complete", status=REFUSED), {"unchanged": 1, "refused": 2})
        self.assertEqual(self.levels(), {"00417": 36, "MUG": 36, "POT": 25})

    def test_a_level_whose_cell_is_in_another_row(self):
        export = edited(self.export(), {}, version="")
        self.holdfast("order", "sell", "a", "POT=4")
        (pot,) = edited(export, {"sku": "POT"}, exported="").splitlines(keepends=True)[3:]
        for cells, options in (
            ({"sku": "NEW"}, ["--overwrite"]),
            ({"sku": "OAR"}, ["--as-of", "now"]),
            ({"sku": "PAD", "on_hand": ""}, ["--as-of", "now", "--skip-empty"]),
        ):
            messages = self.load(edited(export, {"sku": "POT"}, **cells) + pot, *options, status=REFUSED)
            self.assertIn("POT exists, but its cell in the column exported is in another row", messages)
        self.assertEqual(self.levels(), {"00417": 36, "MUG": 40, "NEW": 30, "OAR": 30, "POT": 26})

    def test_rows_with_an_empty_cell_are_applied(self):
        export = edited(self.export(), {"sku": "POT"}, exported="", version="", on_hand=31)
        added = edited(export, {"sku": "POT"}, sku="NEW").splitlines(keepends=True)[3]
        self.load(export + added, "--overwrite")
        self.assertEqual(self.levels(), {"00417": 36, "MUG": 40, "NEW": 31, "POT": 31})

    def test_a_cell_whose_start_is_damaged(self):
        export = self.export()
        self.holdfast("order", "sell", "a", "00417=4")
        for content in (edited(export, {"sku": "00417"}, exported="#NAME?"), export.replace(",sku=", ",ku=")):
            self.assert_stops(content, "is damaged", "--overwrite")
            self.assertIn("00417 has a damaged cell", self.load(content, "--as-of", "now", status=REFUSED))
        self.assertEqual(self.levels()["00417"], 32)

    def test_a_copied_row_with_a_time_creates(self):
        self.assertEqual(self.apply(edited(self.export(), {"sku": "MUG"}, sku="JUG")), {"created": 1, "unchanged": 2})
        self.assertEqual(self.levels()["JUG"], 40)

    def test_a_lot_row_of_another_stock_level_is_refused(self):
        self.load(MILK)
        export = self.export()
        (mug,) = [row["exported"] for row in csv.DictReader(io.StringIO(export)) if row["sku"] == "MUG"]
        content = edited(export, {"lot": "L1"}, on_hand=11)
        (copied,) = [line for line in export.splitlines(keepends=True) if ",L2," in line]
        added = copied.replace(",L2,", ",L3,")
        self.assertEqual(self.apply(content + added[: added.index("sku=")] + mug + "\n", status=REFUSED)["refused"], 1)
        self.assertEqual(self.levels()["MILK"], 15)
        self.apply(content + added)
        self.assertEqual(self.levels()["MILK"], 21)

    def test_a_copied_row_does_not_rename(self):
        self.holdfast("item", "put", "POT", "--name", "Pot")
        content = "sku,name,on_hand,exported\n{0},Mug,40,sku=MUG&name=Mug&warehouse=1&on_hand=40\n"
        self.load(content.format("POT"), "--overwrite", status=REFUSED)
        self.load(content.format("JUG"), "--overwrite")
        names = {row["sku"]: row["item_name"] for row in self.json_lines("export", "items", "--json")}
        self.assertEqual(names, {"JUG": "Mug", "POT": "Pot"})

    def test_a_feed_refuses_only_the_level_with_a_changed_sku_or_a_damaged_cell(self):
        export = edited(self.export(), {"sku": "POT"}, on_hand=31)
        content = edited(
            edited(export, {"on_hand": "36"}, sku="417", on_hand=37), {"sku": "MUG"}, exported="sku=MUG&on"
        )
        for option in ("--complete", "--zero-missing"):
            messages = self.load(content, "--as-of", self.moment(), option, status=REFUSED)
            self.assertRegex(messages, "(?s)line 2: 00417 .*--restore-skus.*line 3: MUG has a damaged cell")
            self.assertEqual(self.levels(), {"00417": 36, "MUG": 40, "POT": 31})
        self.assertEqual(self.apply(content, "--restore-skus", status=REFUSED)["refused"], 1)
        self.assertEqual(self.levels(), {"00417": 37, "MUG": 40, "POT": 31})

    def test_a_feed_with_a_copy_whose_sku_resembles_the_original(self):
        export = self.export()
        copy = edited(export, {"sku": "MUG"}, sku="mug").splitlines(keepends=True)[2]
        content = edited(export, {"sku": "POT"}, on_hand=31) + copy
        self.assertEqual(self.apply(content, status=REFUSED), {"changed": 1, "unchanged": 1, "refused": 1})
        self.assertEqual(self.levels(), {"00417": 36, "MUG": 40, "POT": 31})

    def test_a_ledger_of_retired_levels_is_not_empty(self):
        export = self.export()
        self.holdfast("order", "sell", "a", "MUG=4")
        for sku in ("00417", "MUG", "POT"):
            self.stock("retire", sku)
        self.assertEqual(self.apply(export), {"unchanged": 3})
        self.assertEqual(self.level("MUG")["on_hand"], 36)

    def test_a_sku_that_a_spreadsheet_has_changed(self):
        pairs = [("00417", "417"), ("MUG", "Mug"), ("12E3", "12000"), ("4006381333931", "4,00638E+12"), (" PAD", "PAD")]
        for sku, altered in pairs:
            with self.subTest(sku):
                self.stock("set", sku, 7)
                rows = list(csv.DictReader(io.StringIO(self.export())))
                (cell,) = [row["sku"] for row in rows if row["sku"].removeprefix("'") == sku]
                content = edited(self.export(), {"sku": cell}, sku=altered, on_hand=8)
                self.assert_stops(content, "--restore-skus", "--overwrite")
                self.assert_imports(content, {sku: 8}, "--overwrite", "--restore-skus")

    def test_a_sku_that_a_spreadsheet_has_read_as_a_date_or_a_number(self):
        forms = {
            "DEC-10": ("10-Dec", "12/10/27", "12/01/10", "01.12.2010", "10. Dez", "10-déc.", "12月10日", "46366"),
            "MAR1": ("1-Mar",),
            "May-01": ("05/01/01",),
            "1-2": ("02/01/27", "2-Jan"),
            "2024-01": ("Jan-24", "2024-01-01", "2024/1/1", "45292"),
            "12-34": ("Dec-34", "12/1/34", "12754"),
            "1:30": ("01:30:00 AM",),
            "10.10": ("10.1", "10. Okt"),
            "1,000": ("1", "1000"),
            "50%": ("50.00%",),
            "12345678901234567890": ("12345678901234500000", "1.23456789012346E+019"),
        }
        for sku in forms:
            self.stock("set", sku, 30)
        export = self.export()
        for sku, altered in ((key, each) for key in forms for each in forms[key]):
            with self.subTest(altered):
                self.assert_stops(edited(export, {"sku": sku}, sku=altered), f'was exported as "{sku}"')
        content = edited(export, {"sku": "DEC-10"}, sku="10-Dec", on_hand=31)
        self.assertEqual(self.apply(content, status=REFUSED)["refused"], 1)
        self.assert_imports(content, {"DEC-10": 31}, "--overwrite", "--restore-skus")

    def test_a_copy_of_such_a_sku_is_a_new_sku(self):
        copies = {
            "DEC-10": ("DEC-11", "JAN-10", "MUG-10", "DECAL-10", "DEC-10-T", "10"),
            "1-2": ("1-3", "1-1", "2-1"),
            "10-12": ("10-12-1", "10-12-2", "10-12-02"),
            "2024-05": ("2024-05-2", "2024-05-30"),
            "12-34": ("12345",),
            "1.1": ("1.10",),
            "1005-2": ("1105-2",),
            "12345678901234567890": ("12345678901234567891",),
        }
        for sku in copies:
            self.stock("set", sku, 30)
        export = self.export()
        for sku, copy in ((key, each) for key in copies for each in copies[key]):
            self.assert_imports(edited(export, {"sku": sku}, sku=copy), {copy: 30})

    def test_a_neighbouring_number_is_a_new_sku(self):
        self.stock("set", "4006381333931", 7)
        self.assert_imports(edited(self.export(), {"on_hand": "7"}, sku="4006381333932"), {"4006381333932": 7})

    def test_other_columns_named_exported(self):
        self.assert_imports("sku,on_hand,exported\nMUG,7,yes\n", {"MUG": 7}, "--overwrite")
        self.assert_stops("sku,on_hand,exported\nMUG,8,sku=MUG&on_hand=x\n", "is damaged", "--overwrite")

    def test_policies_of_an_earlier_console_are_not_read(self):
        self.stock("policy", "MUG", "--safety-stock", 4)
        self.load("sku,on_hand,kept_back,low_from\nMUG,41,0,0\n", "--overwrite")
        self.assertEqual(self.levels("available")["MUG"], 37)

    def test_an_export_of_another_ledger_is_pointed_out(self):
        export = self.export()
        self.endpoints = self.open_cluster(1).endpoints
        self.stock("set", "MUG", 5)
        self.assertIn("--ignore exported,version", self.assert_imports(export, {"00417": 36, "POT": 30}))
        self.assert_imports(export, {"MUG": 40}, "--overwrite", "--ignore", "exported,version")

    def test_a_seeding_import_is_resumed(self):
        self.stock("mark", "MUG", 30, "--as", "damaged")
        export = self.export()
        self.endpoints = self.open_cluster(1).endpoints
        # Without that column, the import ends where an interrupted one does: before it marks the units.
        self.load(export, "--ignore", "damaged")
        self.assertEqual(self.levels("available")["MUG"], 40)
        self.load(export)
        self.assertEqual(self.levels("available")["MUG"], 10)

    def test_an_import_into_another_warehouse_is_resumed(self):
        self.stock("mark", "MUG", 30, "--as", "damaged")
        export = self.export()
        self.load(export, "--location", "1=2", "--ignore", "damaged")
        self.assertEqual(self.levels("available")["MUG@2"], 40)
        self.load(export, "--location", "1=2")
        self.assertEqual(self.levels("available")["MUG@2"], 10)

    def test_an_unedited_recall_is_not_repeated(self):
        self.load(MILK)
        self.holdfast("lot", "block", "MILK", "L1")
        export = self.export()
        self.holdfast("lot", "unblock", "MILK", "L1")
        self.load(export, "--overwrite")
        self.assertEqual(self.levels("available")["MILK"], 15)
        self.load(edited(export, {"lot": "L2"}, recalled=1), "--overwrite")
        self.assertEqual(self.levels("available")["MILK"], 10)

    def test_a_deleted_lot_row_is_listed(self):
        self.load(MILK)
        content = "".join(line for line in self.export().splitlines(keepends=True) if ",L2," not in line)
        self.assertIn("with 0 units if it is gone", self.load(content, "--overwrite", status=REFUSED))
        self.assertEqual(self.levels()["MILK"], 15)

    def test_reports_are_no_stock_lists(self):
        self.load(MILK.replace("2099-01-31", "2020-01-31"))
        self.holdfast("order", "sell", "a", "MUG=2")
        costs = self.directory / "costs.csv"
        costs.write_text("sku,unit_cost\nMUG,2\n")
        for report in (["best-sellers"], ["turnover"], ["abc"], ["reorder"], ["expiring"], ["value", "--costs", costs]):
            with self.subTest(report[0]):
                self.holdfast("report", *report, self.directory / "report.csv")
                self.assert_stops((self.directory / "report.csv").read_bytes(), "this is a report", "--overwrite")

    def test_similar_lists_of_other_systems_are_imported(self):
        self.assert_imports("sku,warehouse,on_hand,unit_cost,value\nA,1,2,3,6\n", {"A": 2})
        self.assert_imports("sku,lot,expires,days_left,on_hand\nB,L1,2099-01-31,99,4\n", {"B": 4})
        self.assert_imports("sku,on_hand,net_sold,class\nC,2,3,toys\n", {"C": 2}, "--ignore", "net_sold")


class Races(FeedCase):
    """Another user changes MUG after the import has looked it up."""

    def setUp(self):
        super().setUp()
        self.load("sku,on_hand\nMUG,40\nPOT,30\n")
        self.relay = ReadRelay(self, self.endpoints, "BatchGetStock")

    def edit(self, **cells):
        export = edited(self.holdfast("export", "stock").stdout, {"sku": "POT"}, on_hand=31)
        return edited(export, {"sku": "MUG", "lot": cells.pop("lot")} if "lot" in cells else {"sku": "MUG"}, **cells)

    def race(self, content, command, *options, status=REFUSED):
        if command:
            self.relay.after_read.append(lambda: self.holdfast(*command.split()))
        run = harness.holdfast("import", self.write(content), "--overwrite", *options, endpoints=self.relay.address)
        self.assertEqual((run.returncode, self.relay.after_read), (status, []), run.stderr)
        self.assertEqual("has changed during the import" in run.stderr, status == REFUSED, run.stderr)
        self.assertEqual(self.level("POT")["on_hand"], 31)
        return self.level("MUG")

    def test_a_sale(self):
        mug = self.race(self.edit(on_hand=50, safety_stock=2), "order sell o MUG=4")
        self.assertEqual((mug["on_hand"], mug["safety_stock"]), (36, 2))

    def test_a_sale_that_only_raises_the_shortfall(self):
        self.holdfast("order", "sell", "a", "MUG=41", "--force")
        mug = self.race(self.edit(on_hand=50), "order sell o MUG=4 --force")
        self.assertEqual((mug["on_hand"], mug["shortfall"]), (0, 5))

    def test_a_retirement(self):
        content = self.edit(on_hand=50)
        mug = self.race(content, "stock retire MUG")
        self.assertEqual((mug["on_hand"], mug["retired"]), (40, True))
        self.assertIn("stays retired", self.load(content, "--overwrite"))
        self.assertEqual((self.level("MUG")["on_hand"], self.level("MUG")["retired"]), (50, True))

    def test_a_retirement_in_the_log_entry_of_a_refusal(self):
        self.relay.around_execute = [
            ledger_pb2.Command(set_policy={"request_id": "a", "sku": "MUG", "low_stock_threshold": 3}),
            ledger_pb2.Command(retire_sku={"request_id": "b", "sku": "MUG"}),
        ]
        mug = self.race(self.edit(on_hand=50), None)
        self.assertEqual((mug["on_hand"], mug["retired"]), (40, True))

    def test_a_policy(self):
        mug = self.race(self.edit(on_hand=50, safety_stock=2), "stock policy MUG --safety-stock 9")
        self.assertEqual((mug["on_hand"], mug["safety_stock"]), (50, 9))

    def test_a_mark(self):
        mug = self.race(self.edit(damaged=1), "stock mark MUG 7 --as damaged", "--marks")
        self.assertEqual(mug["damaged"], 7)

    def test_a_count_that_moves_units_between_lots(self):
        self.stock("set", "MUG", 40, "--lot", "L1=30", "--lot", "L2=10")
        mug = self.race(self.edit(lot="L2", on_hand=12), "stock set MUG 40 --lot L1=25 --lot L2=10 --lot L3=5")
        self.assertEqual(mug["on_hand"], 40)

    def test_a_creation(self):
        content = edited(self.edit(on_hand=50), {"sku": "MUG"}, warehouse=2, version="")
        self.race(content, "stock set MUG 3 --warehouse 2")
        self.assertEqual(self.levels()["MUG@2"], 3)

    def test_changes_that_do_not_concern_the_edit(self):
        commands = ("order reserve o MUG=4", "stock policy MUG --low-stock 3", "stock mark MUG 1 --as damaged")
        for number, command in enumerate(commands, 1):
            content = self.edit(on_hand=50 + number, safety_stock=number)
            mug = self.race(content, command, status=DONE)
            self.assertEqual((mug["on_hand"], mug["safety_stock"]), (50 + number, number))
        self.assertEqual((mug["reserved"], mug["low_stock_threshold"], mug["damaged"]), (4, 3, 1))

    def test_an_empty_ledger_is_not_looked_up(self):
        export = self.write(self.edit(on_hand=50))
        self.endpoints = self.open_cluster(1).endpoints
        relay = ReadRelay(self, self.endpoints, "BatchGetStock")
        self.assertEqual(harness.holdfast("import", export, endpoints=relay.address).returncode, DONE)
        self.assertNotIn("BatchGetStock", dict(relay.calls))
        self.assertEqual(self.levels(), {"MUG": 50, "POT": 31})


if __name__ == "__main__":
    harness.main()
