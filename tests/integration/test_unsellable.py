#!/usr/bin/python3
"""An import does not sell units that its file shows as not for sale."""

import datetime
import json
import subprocess

import harness
from import_case import REFUSED, FeedCase, text_of
from unsellable_files import FEEDS, FILES, HEALTHY


class Files(FeedCase):
    def test_a_stock_list_stops(self):
        for number, file in enumerate(FILES):
            with self.subTest(file.content):
                content = file.content.replace("X,", f"X{number},")
                self.stock("set", f"X{number}", 1)
                self.assert_stops(content, file.options[0], "--overwrite", "--dry-run")
                self.assert_stops(content, file.message, "--overwrite")
                self.agreed(content, "--overwrite", *file.options)
                self.assertEqual(self.levels("available")[f"X{number}"], file.available)

    def test_a_feed_refuses_only_that_stock_level(self):
        for number, file in enumerate(FILES):
            with self.subTest(file.content):
                content = file.content.replace("X,", f"X{number},").replace("OK,", f"OK{number},")
                self.stock("set", f"X{number}", 1)
                options = ("--complete", "--sku-prefix", f"X{number}")
                self.assertEqual(self.apply(content, *options, status=REFUSED), {"created": 1, "refused": 1})
                self.assertEqual((self.levels()[f"X{number}"], self.levels()[f"OK{number}"]), (1, 7))
                self.apply(content, *file.options)
                self.assertEqual(self.levels("available")[f"X{number}"], file.available)

    def test_healthy_files_are_imported(self):
        for number, content in enumerate(HEALTHY):
            for options in (["--overwrite"], ["--as-of", "now"]):
                with self.subTest(content, options=options):
                    self.stock("set", "X", 1)
                    self.load(content, *options, "--request-id", f"file-{number}")
                    self.assertEqual(self.levels("available")["X"], 10)

    def test_an_ignored_flag_sells_the_units(self):
        for sku, header, flag in (("A", "attribute_set_code,qty", "is_in_stock"), ("B", "ID,Stock", "In stock?")):
            content = f"sku,{header},{flag}\n{sku},1,10,0\n"
            self.assert_stops(content, "to sell them, use --ignore")
            self.assert_imports(content, {sku: 10}, "--ignore", flag)

    def test_a_quantity_in_stock_is_no_flag(self):
        content = "sku,on_hand,reserved,in_stock\nA,10,0,10\nB,4,4,0\n"
        self.assert_imports(content, {"A": 10, "B": 4})

    def test_units_that_the_ledger_withholds_are_no_reason_to_stop(self):
        self.load("sku,lot,expires,on_hand\nMILK,L1,2020-01-31,4\nMILK,L2,2099-01-31,6\nMUG,,,9\n")
        self.stock("mark", "MUG", 4, "--as", "damaged")
        self.apply("sku,on_hand,inspection\nMUG,11,4\n")
        self.apply("sku,on_hand,damaged\nMUG,11,1\n")
        self.apply("sku,on_hand,expiry\nMILK,4,2020-01-31\nMILK,7,2099-01-31\n", "--sum-duplicates")
        self.assertEqual(self.levels("available"), {"MILK": 7, "MUG": 7})
        self.apply("sku,on_hand,damaged\nMUG,6,9\n", "--net-of", "unsellable")
        self.assertEqual(self.levels("available")["MUG"], 6)

    def test_an_unread_lot_that_the_ledger_has_blocked(self):
        self.load("sku,lot,expires,on_hand\nM,L0,2020-01-31,2\nM,L1,2099-01-31,4\nM,L2,2099-01-31,6\nT,L1,,1\n")
        self.holdfast("lot", "block", "M", "L1")
        for store, (heading, lot) in enumerate((("lot", "L1"), ("Batch No", "L1"), ("lot", "L0")), 2):
            content = f"sku,warehouse,{heading},on_hand\nM,{store},{lot},5\nT,{store},L1,7\n"
            self.assert_stops(content, "part of a recalled or expired lot", "--dry-run")
            self.assert_stops(content, "use --by-lot")
            self.assertEqual(self.apply(content, status=REFUSED), {"created": 1, "refused": 1})
            self.load(content, "--by-lot", "--overwrite")
            self.assertEqual((self.levels()[f"M@{store}"], self.levels("available")[f"M@{store}"]), (5, 0))
        self.assert_stops('{"sku":"A","on_hand":1}\n{"sku":"M","warehouse":5,"lot":"L1","on_hand":5}\n', "line 2")
        store = "sku,lot,on_hand\nM,L1,5\nM,L2,3\n"
        self.assert_imports(store, {"M@5": 3}, "--warehouse", 5, "--sum-duplicates", "--zero-unsellable")
        self.assert_imports(store, {"M@6": 8}, "--warehouse", 6, "--sum-duplicates", "--ignore", "lot")
        self.apply("sku,lot,on_hand\nM,L0,2\nM,L1,4\nM,L2,9\n", "--sum-duplicates")  # the ledger withholds them
        self.assertEqual(self.levels("available")["M"], 9)
        self.holdfast("lot", "unblock", "M", "L1")
        self.assert_imports(store, {"M@7": 8}, "--warehouse", 7, "--sum-duplicates")

    def test_a_count_sheet_with_an_unread_lot_that_is_blocked(self):
        self.load("sku,lot,expires,on_hand\nM,L1,2099-01-31,3\nM,L2,2099-01-31,6\n")
        self.holdfast("lot", "block", "M", "L1")

        def count(name, content, *options, status=0):
            self.holdfast("count", "open", name, "M")
            sheet = ("--file", self.write(content), "--counted-at", harness.instant())
            messages = self.holdfast("count", "submit", name, *sheet, *options, status=status).stderr
            self.holdfast("count", "post", name, "--incomplete")
            return messages, self.levels("available")["M"]

        more = "sku,Batch No,counted\nM,L1,5\nM,L2,6\n"
        as_json = '{"sku":"M","counted":6}\n{"sku":"M","lot":"L1","counted":5}\n'
        for name, content in (("csv", more), ("json", as_json)):
            messages, available = count(name, content, status=2)
            self.assertIn("part of a recalled or expired lot", messages)
            self.assertEqual(available, 6)
        self.assertEqual(count("by-lot", more, "--by-lot")[1], 6)
        self.assertEqual(count("withheld", more.replace("L2,6", "L2,7"))[1], 7)
        self.assertEqual(count("ignored", more.replace("L1,5", "L1,9"), "--ignore", "Batch No")[1], 10)

    def test_a_new_lot_that_resembles_a_recalled_one(self):
        self.stock("set", "M", 3, "--lot", "AB-123")
        self.holdfast("lot", "block", "M", "AB-123")
        content = "sku,warehouse,lot,expires,on_hand\nM,2,AB123,,5\nM,3,AB124,,6\nT,2,AB123,,7\n"
        self.assertEqual(self.agreed(content, status=REFUSED), {"created": 2, "refused": 1})
        self.assertEqual(self.apply(content, status=REFUSED), {"unchanged": 2, "refused": 1})
        self.assertIn("holdfast lot put", self.load(content, status=REFUSED))
        self.holdfast("lot", "put", "M", "AB123", "--expires", "none")
        self.assertEqual(self.agreed(content), {"created": 1, "unchanged": 2})

    def test_the_dry_run_compares_lot_names_as_the_ledger_does(self):
        pairs = [("0012", "12"), ("12", "0-012"), ("0A-1", "a1"), ("00", "0"), ("A-01", "A1"), ("12", "120")]
        for number, (recalled, _) in enumerate(pairs):
            self.stock("set", f"M{number}", 3, "--lot", recalled)
            self.holdfast("lot", "block", f"M{number}", recalled)
        rows = "".join(f"M{number},2,{new},,5\n" for number, (_, new) in enumerate(pairs))
        figures = self.agreed("sku,warehouse,lot,expires,on_hand\n" + rows, status=REFUSED)
        self.assertEqual(figures, {"created": 2, "refused": 4})

    def test_a_new_lot_that_resembles_one_that_the_file_recalls(self):
        rows = "M,1,AB-123,,1,3\nM,2,AB123,,,5\nM,3,AB124,,,6\nT,2,AB123,,,7\n"
        figures = self.agreed("sku,warehouse,lot,expires,recalled,on_hand\n" + rows, status=REFUSED)
        self.assertEqual(figures, {"created": 3, "refused": 1})

    def test_an_exported_lot_that_resembles_a_recalled_one(self):
        self.stock("set", "M", 5, "--lot", "AB123", "--warehouse", 2)
        self.stock("set", "T", 7, "--lot", "1-12=3", "--lot", "11-2=4")
        self.holdfast("lot", "block", "T", "1-12")
        export = self.holdfast("export", "stock").stdout
        self.endpoints = self.open_cluster(1).endpoints
        self.stock("set", "M", 3, "--lot", "AB-123")
        self.holdfast("lot", "block", "M", "AB-123")
        self.assertEqual(self.agreed(export, status=REFUSED), {"created": 1, "refused": 1})
        self.assertEqual(self.levels("available"), {"M": 0, "T": 4})

    def test_marks_that_were_removed_after_the_feed(self):
        for sku in ("SCRAPPED", "REPAIRED", "MORE", "BEFORE"):
            self.stock("set", sku, 10, "--damaged", 2)
        self.stock("mark", "BEFORE", 2, "--from", "damaged", "--as", "sellable")
        earlier = self.moment()
        self.stock("mark", "SCRAPPED", 2, "--from", "damaged", "--discard")
        for sku in ("REPAIRED", "MORE"):
            self.stock("mark", sku, 2, "--from", "damaged", "--as", "sellable")
        self.holdfast("order", "sell", "o", "BEFORE=1")
        feed = "sku,on_hand,damaged\nSCRAPPED,12,2\nREPAIRED,12,2\nMORE,12,3\nBEFORE,12,2\n"
        self.assertEqual(self.figures(feed, "--as-of", earlier, status=REFUSED), {"changed": 2, "refused": 2})
        self.assertEqual(self.levels("available"), {"SCRAPPED": 10, "REPAIRED": 12, "MORE": 10, "BEFORE": 9})

    def test_the_earliest_expiry_of_a_total(self):
        self.load("sku,lot,expires,on_hand\nMILK,L1,2020-01-31,5\nMILK,L2,2099-01-31,10\nTEA,,,9\n")
        self.stock("mark", "TEA", 1, "--as", "damaged")
        self.apply("sku,on_hand,earliest_expiry\nMILK,16,2020-01-31\n")
        for feed in (
            "sku,on_hand,earliest_expiry\nTEA,20,2020-01-31\n",
            "sku,on_hand,expiry\nMILK,20,2020-01-31\n",
            "sku,on_hand,earliest_expiry,damaged\nMILK,20,2020-01-31,7\n",
        ):
            self.assertEqual(self.apply(feed, status=REFUSED), {"refused": 1})
        self.assertEqual(self.levels("available"), {"MILK": 11, "TEA": 8})

    def test_midnight_is_a_date(self):
        now = datetime.datetime.now(datetime.UTC)
        hours_east = 12 - now.hour  # it is about noon there, so the date does not change during the test
        today, zone = now.date(), ("--zone", f"{hours_east:+03d}:00")
        rows = f"sku,on_hand,expiry\nA,1,{today}T00:00:00Z\nB,2,{today}T00:00:00.000+14:00\n"
        self.assert_imports(rows, {"A": 1, "B": 2}, *zone)
        self.assert_stops(f"sku,on_hand,expiry\nC,1,{today - datetime.timedelta(days=1)}T00:00:00Z\n", "expired", *zone)

    def test_a_date_whose_year_may_come_first(self):
        year = datetime.datetime.now(datetime.UTC).year % 100
        content = "sku,on_hand,expiry\nA,1,{:02}.03.{:02}\n"
        self.assert_stops(content.format(year + 1, year - 1), "as expired")
        self.assert_stops(content.format(year + 1, 15), "as expired", "--dates", "day-first")
        self.assert_imports(content.format(year + 1, 15), {"A": 1})

    def test_force_does_not_accept_a_subtotal(self):
        self.assertEqual(self.apply(FILES[-1].content, "--complete", "--force", status=REFUSED)["refused"], 1)
        messages = self.load(text_of({"NEW": 1}), "--as-of", "now", "--complete", "--keep-unassigned", status=REFUSED)
        self.assertIn("add --force", messages)

    def test_a_plugin_with_the_expiry_of_the_product(self):
        self.assert_stops("sku,on_hand,Meta: _expiry_date\nA,1,2020-01-31\n", "as expired")

    def test_a_stale_row_is_not_refused(self):
        earlier = self.moment()
        self.stock("set", "A", 10)
        self.assertEqual(self.agreed("sku,on_hand,damaged\nA,10,4\n", "--as-of", earlier), {"stale": 1})

    def test_an_export_with_as_many_units_without_a_lot(self):
        self.load(
            "sku,lot,expires,on_hand\nJ,L1,2099-01-31,10\nJ,L2,2099-02-27,20\nJ,,,30\nK,,,1\n", "--keep-unassigned"
        )
        export = self.holdfast("export", "stock").stdout
        self.endpoints = self.open_cluster(1).endpoints
        self.assert_imports(export, {"J": 60, "K": 1})

    def test_an_edited_export_with_more_marks(self):
        self.stock("set", "A", 10)
        row = json.loads(self.holdfast("export", "stock", "--json").stdout) | {"on_hand": 14, "damaged": 4}
        self.assert_stops(json.dumps(row), "use --marks", "--overwrite")
        self.load(json.dumps(row), "--overwrite", "--marks")
        self.assertEqual((self.levels(), self.levels("available")), ({"A": 14}, {"A": 10}))


class SoldOut(FeedCase):
    def test_a_feed_lowers_the_stock_and_the_named_option_corrects_it(self):
        for number, file in enumerate(FILES):
            with self.subTest(file.content):
                content = file.content.replace("X,", f"X{number},").replace("OK,", f"OK{number},")
                self.stock("set", f"X{number}", 100)
                as_of = ("--as-of", self.moment())
                self.assertEqual(self.agreed(content, *as_of, status=REFUSED), {"created": 1, "changed": 1})
                self.assertEqual(self.levels()[f"X{number}"], max(10, file.available))
                messages = self.load(content, *as_of, status=REFUSED)
                self.assertRegex(messages, f"(?s){file.message}.*1 such row was applied anyway")
                self.load(content, *as_of, *file.options)
                self.assertEqual(self.levels("available")[f"X{number}"], file.available)

    def test_a_row_is_compared_with_the_level_at_its_time(self):
        for feed in FEEDS:
            with self.subTest(feed.content):
                self.load(feed.stock)
                for line in feed.before:
                    self.holdfast(*line.split())
                as_of = self.moment()
                for line in feed.after:
                    self.holdfast(*line.split())
                messages = self.load(feed.content, "--as-of", as_of, *feed.options, status=REFUSED)
                self.assertEqual(messages.count("would go on sale"), len(feed.available), messages)
                self.assertIn(f"{sum(sku.startswith('UP') for sku in feed.available)} refused", messages)
                available = self.levels("available")
                self.assertEqual({sku: available[sku] for sku in feed.available}, feed.available)

    def test_the_advice_keeps_the_units_that_a_feed_leaves_out(self):
        feed = ("sku,on_hand,damaged\nA,3,1\n", "--as-of", "now", "--net-of")
        self.assertIn("use --net-of confirmed,unsellable", self.load(*feed, "confirmed", status=REFUSED))
        self.load(*feed, "confirmed,unsellable")


class OtherStops(FeedCase):
    def test_a_paid_order_among_holds(self):
        holds = "order,sku,quantity,status\n{0}1,{0},2,paid\n{0}2,{0},1,pending\n"
        for sku, option, reserved in (("A", "--confirm", 3), ("B", "--skip-paid", 1)):
            self.stock("set", sku, 10)
            self.assert_stops(holds.format(sku), option)
            self.load(holds.format(sku), option)
            self.assertEqual(self.levels("reserved")[sku], reserved)

    def test_the_warehouses_0_and_1(self):
        content = "sku,warehouse,on_hand\nA,0,5\nB,1,7\n"
        self.assert_stops(content, "--location 0=1")
        self.assert_imports(content, {"A": 5, "B": 7}, "--location", "0=1")
        self.assert_imports("sku,warehouse,on_hand\nC,0,5\nD,00,7\nE,,1\n", {"C": 5, "D": 7, "E": 1})

    def test_a_day_is_no_time(self):
        self.assert_stops(text_of({"A": 30}), '--as-of "2026-11-20 00:00"', "--as-of", "20.11.2026")
        self.assert_stops(text_of({"A": 30}), "has no time of day", "--as-of", "yesterday")
        self.assert_imports(text_of({"A": 30}), {"A": 30}, "--as-of", "2026-11-20 00:00")


class NewCluster(harness.TestCase):
    MILK = "sku,lot,expires,on_hand\nMILK,L1,2020-01-31,10\n"

    def test_an_import_waits_for_the_ledger_version(self):
        cluster = self.new_cluster(3)
        first, *others = cluster.nodes
        first.start()
        harness.wait_until(lambda: first.status() is not None, "the node answers")
        path = harness.WORK.new("file") / "milk.csv"
        path.write_text(self.MILK)
        command = [harness.HOLDFAST, "import", path, "-o", "json", "--endpoints", cluster.endpoints]
        with harness.spawn(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as run:
            for node in others:
                node.start()
            output, messages = run.communicate(timeout=harness.seconds(60))
        self.assertEqual(run.returncode, 0, messages)
        self.assertTrue(json.loads(output)["import_id"])
        stock = json.loads(harness.holdfast("stock", "get", "MILK", "-o", "json", endpoints=cluster.endpoints).stdout)
        self.assertEqual((stock["stock"]["on_hand"], stock["stock"]["available"]), (10, 0))


class LargeFiles(FeedCase):
    def test_a_count_of_totals_with_more_lots_than_a_command_may_load(self):
        skus = [f"S{i}" for i in range(330)]
        rows = "".join(f"{sku},L{i},1\n" for sku in skus for i in range(125))
        limit = ("--timeout", f"{harness.seconds(10):.0f}s")  # a sanitized node needs 10 s of processor time
        self.load("sku,lot,on_hand\n" + rows, "--by-lot", *limit)
        self.holdfast("count", "open", "c")
        sheet = self.write("sku,counted\n" + "".join(f"{sku},125\n" for sku in skus))
        (summary,) = self.json_lines("count", "submit", "c", "--counted-at", "now", "--file", sheet, *limit)
        self.assertEqual(summary["submitted"], len(skus))

    def test_an_undo_counts_the_created_levels_that_remain(self):
        self.load(text_of({"EMPTY": 0, "OLD": 5}))
        levels = {f"N{i}": 2 for i in range(1200)} | {"EMPTY": 3, "OLD": 9}
        import_id = self.summary(text_of(levels), "--overwrite")["import_id"]
        self.stock("adjust", "N1", "+4", "--reason", "RECEIVE")
        self.holdfast("order", "sell", "o", "N2=1")
        preview = self.holdfast("undo", import_id, "--dry-run").stderr
        self.assertIn("1,199 stock levels that the import created would remain, with 0 units", preview)
        self.assertEqual(self.json_lines("undo", import_id)[0]["created_remaining"], 1199)


if __name__ == "__main__":
    harness.main()
