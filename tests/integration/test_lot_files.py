#!/usr/bin/python3
"""Stock lists, feeds, count sheets and exports by lot."""

import datetime
import pathlib
import shlex

import harness
from holdfast.v1.ledger_pb2 import Grant
from import_case import REFUSED, USAGE, FeedCase
from test_access import AccessCase
from uploads import read_table
from workbooks import DAY, number, row, workbook

HEADER = "sku,lot,expires,on_hand\n"
MILK = HEADER + "MILK,L2,2099-02-20,20\nMUG,,,7\nMILK,,,3\nMILK,L1,2099-01-20,10\n"
MILK_LOTS = {"L1": 10, "L2": 20, "": 3}
SWAPPED = HEADER + "MILK,L2,2099-02-20,10\nMUG,,,7\nMILK,,,3\nMILK,L1,2099-01-20,20\n"
INCIDENTAL = {"exported", "created_at", "updated_at", "last_index", "log_index", "version", "actor", "reason"}


class LotCase(FeedCase):
    def do(self, *commands):
        for command in commands:
            self.holdfast(*shlex.split(command))

    def lots(self, field="on_hand", sku="MILK"):
        rows = self.json_lines("export", "stock")
        return {each.get("lot", ""): each.get(field) for each in rows if each["sku"] == sku and each.get("on_hand")}


class ManyLots(LotCase):
    def test_a_dry_run_knows_the_lots_of_other_warehouses(self):
        header = "sku,warehouse,lot,expires,on_hand\n"
        self.load(header + "".join(f"S{i:04},1,L,2099-01-20,1\n" for i in range(1010)))
        for warehouse, rows in ((2, 60), (3, 200)):
            dates = {i: "2099-01-21" if i in (990, 1005) else "2099-01-20" for i in range(1020 - rows, 1020)}
            content = header + "".join(f"S{i:04},{warehouse},L,{date},1\n" for i, date in dates.items())
            self.assertEqual(self.agreed(content, status=REFUSED), {"created": rows - 2, "refused": 2})


class Reading(LotCase):
    def test_the_rows_of_a_stock_level_are_one_observation(self):
        self.assertEqual(self.agreed(MILK), {"created": 2})
        self.assertEqual(self.lots(), MILK_LOTS)
        self.assertFalse(self.level("MUG").get("has_lots"))
        self.do("order sell o MILK=1 --lot L1")
        shuffled = HEADER + "".join(sorted(MILK.splitlines(keepends=True)[1:]))
        self.assertIn("is read by lot", self.load(shuffled))
        self.assertEqual(self.lots(), MILK_LOTS | {"L1": 9})

    def test_other_files_with_a_lot_column_keep_their_meaning(self):
        for content, levels, *options in (
            (MILK, {"MILK": 33, "MUG": 7}, "--sum-duplicates"),
            ("sku,lot,on_hand\nA,L1,4\n", {"A": 4}),
            ("sku,batch,expiry,on_hand\nB,L1,soon,4\n", {"B": 4}, "--sum-duplicates"),
            ('{"sku":"D","on_hand":1}\n{"sku":"E","on_hand":2,"lot":"L1"}\n', {"D": 1, "E": 2}),
        ):
            self.assertIn("are not read; use --by-lot", self.assert_imports(content, levels, *options))
        net = ("--as-of", "now", "--net-of", "confirmed")
        messages = self.assert_imports(HEADER + "C,L1,soon,4\n", {"C": 4}, *net)
        self.assertRegex(messages, "are not read; .* --by-lot without --net-of")
        self.assert_stops(MILK, "--by-lot without --net-of", *net)
        self.assertNotIn("--by-lot", self.assert_imports(HEADER + "F,L1,soon,4\n", {"F": 4}, "--ignore", "lot"))
        self.assertTrue(self.holdfast("export", "stock").stdout.splitlines()[0].endswith(",in_quotas,exported"))
        self.assertTrue(self.holdfast("export", "transfers").stdout.endswith(",log_index,condition\n"))

    def test_dates_without_lots_cause_a_warning(self):
        content = "sku,expires,on_hand\nA,2099-01-20,4\n"
        self.assertRegex(self.load(content), "warning: the expiry dates .* are not enforced")
        self.assertNotIn("not enforced", self.load(content, "--ignore", "expires"))

    def test_lots_can_follow_their_totals(self):
        self.assertIn("with --overwrite", self.load(MILK, "--sum-duplicates"))
        self.load(MILK, "--sum-duplicates", "--by-lot", status=REFUSED)
        self.load(MILK, "--sum-duplicates", "--by-lot", "--overwrite")
        self.assertEqual(self.lots(), MILK_LOTS)

    def test_options_request_lots(self):
        content = "sku,Batch No,Best before,qty\nMILK,L1,,4\nMILK,L1,2099-01-20,5\n"
        self.assert_stops(content, "to keep the lots, use --by-lot", "--ignore", "Best before")
        self.load(content, "--by-lot", "--sum-duplicates")
        self.assertEqual((self.lots(), self.lots("expires")), ({"L1": 9}, {"L1": "2099-01-20"}))
        messages = self.load("sku,Charge,qty\nTEA,T1,4\nTEA,,4\n", "--map", "lot=Charge")
        self.assertIn("line 2: the lot has no date", messages)
        self.assertIn("line 3: warning: the row without a lot equals the sum", messages)
        self.assertEqual(self.lots(sku="TEA"), {"T1": 4, "": 4})

    def test_date_formats(self):
        dates = ("2099-03-31", "31.03.2099", "3/31/2099", "20990331", "2099-03", "2099年3月31日", "2099-03-31 00:00:00")
        self.load(HEADER + "".join(f"MILK,L{i},{date},1\n" for i, date in enumerate(dates)), "--zone", "+08:00")
        self.assertEqual(list(self.lots("expires").values()), ["2099-03-31"] * len(dates))
        self.assertRegex(self.lots("lot_expires_at")["L0"], "^2099-03-31T16:00:00")
        self.load(HEADER + "A,L1,01/02/2099,1\nA,L2,9999-12-31,1\n", "--dates", "day-first")
        self.assertEqual(self.lots("expires", "A"), {"L1": "2099-02-01", "L2": ""})
        self.load(workbook({"Stock": row("sku", "lot", "expires", "on_hand") + row("B", 17, number(73050, DAY), 2)}))
        self.assertEqual(self.lots("expires", "B"), {"17": "2099-12-31"})

    def test_bad_input_changes_nothing(self):
        for rows, message, *options in (
            ("A,L1,01/02/2099,1", "--dates day-first"),
            ("A,L1,13/02/99,1", "not a valid date"),
            ("A,L1,73050,1", "not a valid date"),
            ("A,L1,2099-02-30,1", "not a valid date"),
            ("A,L1,2099-02-20T23:00:00Z,1", "not a valid date"),
            ("A,,2099-02-20,1", "has no lot"),
            ("A,L1,,-1", "is negative"),
            ("MILK,Total,,33", "looks like a total"),
            ("A,1.2E+11,,1", "--exact-ids"),
            (f"A,{'L' * 65},,1", "longer than 64 bytes"),
            ("MILK,L1,2099-01-21,1", "but on 2099-01-20 in line 5"),
            ("MILK,L1,2099-01-20,1", "repeats the lot of line 5"),
            ("MILK,L3,,", "would become 0", "--skip-empty"),
            (",L3,,1", "would become 0", "--skip-no-sku"),
            ("\n".join(f"A,L{i},,1" for i in range(129)), "too many lots"),
            ("", "omit --net-of", "--by-lot", "--as-of", "now", "--net-of", "unsellable"),
            ("", "needs a lot column", "--by-lot", "--ignore", "lot"),
        ):
            with self.subTest(rows[:30]):
                self.assertIn(message, self.load(f"{MILK}{rows}\n", *options, status=USAGE))
        self.assert_stops("sku,lot,expires,on_hand,recalled\nA,L1,,1,1\nA,L2,,1,maybe\n", "neither yes nor no")
        self.assert_stops("sku,lot,expires,on_hand,min_shelf_life\nA,L1,,1,30\n", "with a unit")
        self.assertEqual(self.json_lines("export", "stock"), [])

    def test_the_console_gets_the_lots(self):
        reading = read_table(self.cluster.nodes[0].client_address, MILK.encode())
        lots = {each["sku"]: [(lot["lot"], lot["quantity"]) for lot in each["lots"]] for each in reading["levels"]}
        self.assertEqual(lots, {"MILK": [("L1", 10), ("L2", 20)], "MUG": []})


class OtherSystems(LotCase):
    @staticmethod
    def fixture(name):
        return (pathlib.Path(__file__).resolve().parents[1] / "fixtures/lot_files" / name).read_bytes()

    def test_known_headings_are_read_by_lot(self):
        for name in ("lots-english", "lots-chinese", "lots-exp-date"):
            self.load(self.fixture(f"{name}.csv").replace(b"OLD", name.encode()))
            self.assertEqual(self.level(name)["blocked"], 5)

    def test_an_unread_future_date_stops_only_a_file_by_lot(self):
        for date in ("2026-01-31", "01/02/26", "20260131", "Jan 2026", "2026-01-31T00:00:00Z"):
            content = f"sku,batch,MHD,price,qty\nA,L1,{date},12.50,5\n"
            self.assert_stops(content, '--map expires="MHD"', "--by-lot")
        self.load(content.replace("2026", "2099"))
        self.load(content, "--by-lot", "--ignore", "MHD", "--overwrite")
        dated = HEADER + "A,L1,2026-01-31,5\n"
        self.assertEqual(self.agreed(dated, "--overwrite"), {"unchanged": 1})
        self.assertEqual(self.lots("expires", "A"), {"L1": "2026-01-31"})

    def test_a_file_with_an_empty_batch_column_has_totals(self):
        self.load(MILK)
        header = "sku,Batch,Expiry Date,on_hand\n"
        for date in ("", "2099-01-20", "N/A"):
            messages = self.load(f"{header}MILK,,{date},33\n", "--overwrite")
            self.assertEqual("not enforced" in messages, date != "")
            self.assertEqual(self.lots(), MILK_LOTS)
        self.do("count open c MILK")
        sheet = "sku,batch,expiry,counted\nMILK,,,33\n"
        submitted = harness.holdfast(
            "count", "submit", "c", "--file", "-", "--counted-at", "now", input=sheet, endpoints=self.endpoints
        )
        self.assertEqual(submitted.returncode, 0, submitted.stderr)
        self.do("count post c")
        self.assertEqual(self.lots(), MILK_LOTS)
        self.assert_stops(header + "A,,2020-01-20,1\nB,L1,2099-01-20,1\n", 'line 2: expires "2020-01-20" has no lot')

    def test_a_blocked_status_is_not_lost(self):
        content = self.fixture("lots-exported.csv")
        self.assert_stops(content, "this is a list of lots")
        self.assert_stops(content, '--map recalled="status"', "--ignore", "pinned")
        self.load(content, "--ignore", "pinned", "--map", "recalled=status")
        self.assertEqual(self.level("MILK")["blocked"], 118)

    def test_a_month_means_its_last_day(self):
        self.load(self.fixture("month-dates.csv"))
        self.assertEqual([lot["expires"] for lot in self.json_lines("lot", "list")], ["2027-03-31"] * 5)
        self.assert_stops(HEADER + "E,L1,2027.1,5\n", "not a valid date")

    def test_a_short_year_is_never_guessed_to_be_the_later_one(self):
        content = HEADER + "E,L1,27.03.31,5\n"
        self.assert_stops(content, "or use --dates day-first")
        self.assert_stops(content, "day or year first", "--dates", "month-first")
        self.load(content, "--dates", "day-first")
        self.assertEqual([lot["expires"] for lot in self.json_lines("lot", "list")], ["2031-03-27"])

    def test_a_cell_that_shows_a_month_means_its_last_day(self):
        self.load(self.fixture("month-cell.xlsx"))
        self.assertIn("2026-12-31", [lot["expires"] for lot in self.json_lines("lot", "list")])

    def test_several_columns_form_the_sku(self):
        sizes = self.fixture("sizes.csv")
        self.assert_stops(sizes, "--map sku=COLUMN+COLUMN", "--map", "sku=商品代码")
        self.assert_stops(sizes, "has no column", "--map", "sku=商品代码+size")
        self.assert_imports(
            sizes, {"SHIRT-蓝-M": 3, "SHIRT-蓝-L": 0, "SHIRT-红-M": 4}, "--map", "sku=商品代码+颜色+尺码"
        )

    def test_stores_become_warehouses(self):
        self.do("stock set CUP 1 --warehouse 3")
        stores, options = self.fixture("stores.csv"), ("--map", "warehouse=store", "--create-warehouses")
        self.assertIn("use --create-warehouses", self.load(stores, *options[:2], status=USAGE))
        self.load(stores + b"4,MUG,1\n", *options, status=USAGE)
        self.load(stores, *options, "--dry-run")
        self.assertNotIn("Harbour", self.holdfast("warehouse", "list").stdout)
        self.load(stores, *options)
        self.load(stores, *options)
        names = {each["warehouse"]: each["name"] for each in self.json_lines("warehouse", "list") if each["name"]}
        self.assertEqual(names, {4: "North Road", 5: "Harbour"})
        self.assertEqual(
            {each["warehouse"]: each["on_hand"] for each in self.json_lines("export", "stock")}, {3: 1, 4: 4, 5: 9}
        )

    def test_a_column_of_warehouse_numbers_is_offered(self):
        self.assert_stops(self.fixture("warehouse-column.csv"), '--map warehouse="wh_no"')

    def test_costs_with_thousands_separators(self):
        self.do("stock set CUP 1")
        folder = pathlib.Path(__file__).resolve().parents[1] / "fixtures/lot_files"
        value = ("report", "value", "-o", "json", "--costs")
        self.assertIn("1250.75", self.holdfast(*value, str(folder / "costs-grouped.csv")).stdout)
        refusal = self.holdfast(*value, str(folder / "costs-ambiguous.csv"), status=USAGE).stderr
        self.assertIn("line 3: the point in unit_cost may separate thousands", refusal)

    def test_encodings_keep_every_character(self):
        for content in ("sku,on_hand\n茶杯,1\n".encode(), self.fixture("lots-chinese.csv")):
            self.assert_stops(content, "the file is UTF-8", "--encoding", "gbk")
        self.assert_imports(self.fixture("vietnamese.csv"), {"AO-XL": 5}, "--encoding", "cp1258")
        self.assert_imports(b"sku,on_hand\nA~B\\C,2\n", {"A~B\\C": 2}, "--encoding", "shift_jis")

    def test_messages_say_how_to_continue(self):
        self.assert_stops("sku,on_hand\nA,1.5\n", "use a smaller unit")
        self.assertNotIn("pools", self.holdfast("export", "stock").stderr)
        self.do("pool put all 1")
        self.assertIn("quotas and pools are not exported", self.holdfast("export", "stock").stderr)


class ShopFiles(LotCase):
    JOINED = ("--map", "sku=Style+Color+Size")
    SIZES = "Style,Color,Size,on_hand\n"

    def test_a_subtotal_in_any_part_of_the_sku_stops(self):
        content = self.SIZES + "COAT,blue,M,3\nCOAT,blue,L,4\nCOAT,blue,Total,7\n"
        self.assert_stops(content, '--skip-rows "COAT+blue+Total",', *self.JOINED)
        self.assert_imports(content, {"COAT-blue-M": 3, "COAT-blue-L": 4}, *self.JOINED, "--skip-rows", "Total")

    def test_the_advice_for_a_subtotal_skips_only_that_row(self):
        for style, subtotal, name in (("SHIRT", "SHIRT,,Total,7", "SHIRT++Total"), ("CAP", "CAP,,,7", "CAP++")):
            content = self.SIZES + f"{style},red,M,3\n{style},red,L,4\n{subtotal}\n"
            self.assert_stops(content, f'--skip-rows "{name}",', *self.JOINED)
            self.assert_imports(content, {f"{style}-red-M": 3, f"{style}-red-L": 4}, *self.JOINED, "--skip-rows", name)
        content = self.SIZES + "HAT,red,M,3\nTIE,red,M,5\n"
        self.assert_imports(content, {"TIE-red-M": 5}, *self.JOINED, "--skip-rows", "HAT")

    def test_sizes_may_differ_in_an_unread_column(self):
        content = "Style,Color,Size,Fit,on_hand\nCOAT,blue,M,slim,3\nCOAT,blue,L,wide,4\n"
        self.assert_imports(content, {"COAT-blue-M": 3, "COAT-blue-L": 4}, *self.JOINED)
        self.assert_stops(content + "COAT,blue,L,slim,1\n", "the same SKU", *self.JOINED, "--sum-duplicates")

    def test_dates_without_lots_warn_in_many_languages(self):
        headings = ("data_validade", "Fecha de caducidad", "MHD", "Date de péremption", "Срок годности", "賞味期限")
        for heading in headings:
            content = f"sku,quantity,{heading}\nA,4,2020-01-20\n"
            self.assert_stops(content, "--date-as-lot")
            self.assertIn("not enforced", self.load(content.replace("2020", "2099"), "--dry-run"), heading)
            self.assertNotIn("not enforced", self.load(content, "--dry-run", "--ignore", heading))
        self.assertNotIn("not enforced", self.load("sku,quantity,exported\nA,4,2020-01-20\n", "--dry-run"))

    def test_a_date_can_be_the_lot(self):
        content = "sku,quantity,data_validade\nMILK,4,20/01/2020\nMILK,6,2099-02\nMILK,1,\n"
        dates = ("--map", "expires=data_validade")
        self.assert_stops(content, "--map expires=COLUMN", "--date-as-lot")
        self.assert_stops(content, "or use --date-as-lot", *dates)
        self.assert_imports(content, {"MILK": 11}, *dates, "--date-as-lot")
        self.assertEqual(self.lots(), {"2020-01-20": 4, "2099-02-28": 6, "": 1})
        self.assertEqual(self.level("MILK")["available"], 7)
        sheet = self.write("sku,counted,expires\nMILK,4,2020-01-20\nMILK,7,2099-02-28\n")
        self.do("count open c MILK", f"count submit c --file {sheet} --date-as-lot --counted-at now", "count post c")
        self.assertEqual(self.lots(), {"2020-01-20": 4, "2099-02-28": 7})

    def test_fractions_can_be_rounded_down(self):
        content = "sku,on_hand\nA1,32.9\nA2,5\nA3,0.5\nA4,2.9999999999999996\n"
        self.assert_stops(content, "use --round-down")
        messages = self.assert_imports(content, {"A1": 32, "A2": 5, "A3": 0, "A4": 3}, "--round-down")
        self.assertIn("lines 2, 4: the quantity is rounded down", messages)
        self.assertIn("line 5: the quantity is rounded to the whole number within a millionth", messages)
        self.assert_stops("sku,on_hand\nB,-0.5\n", "is negative", "--round-down")
        self.assert_stops("sku,on_hand\nB,1.200\n", "is ambiguous", "--round-down")
        self.assert_stops("sku,on_hand\nB,3 kg\n", "without a unit", "--round-down")
        self.assert_stops("sku,on_hand\nB1,1.5\nB2,2.7\nAll goods,4.2\n", "looks like a total", "--round-down")

    def test_a_second_ware_id_stops(self):
        content = "sku_id,ware_id,stock\nA,1,5\nB,2,7\n"
        self.assert_stops(content, "indicates a second location")
        self.assert_imports(content, {"A": 5, "B@2": 7}, "--map", "warehouse=ware_id")


class Recalls(LotCase):
    def follow_advice(self, *command):
        (advice,) = [line for line in self.holdfast(*command).stderr.splitlines() if "holdfast stock mark" in line]
        self.do(advice[advice.index("stock mark") :])

    def test_units_that_left_by_assumption_are_marked_until_a_count(self):
        self.do(
            "stock set MILK 20 --lot L1=10 --lot L2=10", "order sell o MILK=10", "stock policy MILK --lots-required"
        )
        self.follow_advice("lot", "block", "MILK", "L1")
        self.assertEqual(self.level("MILK")["available"], 0)
        self.do("count open c MILK", "count submit c MILK=10 --lot L1=4 --lot L2=6")
        self.follow_advice("count", "post", "c")
        self.assertEqual([self.level("MILK")[part] for part in ("available", "blocked", "inspection")], [6, 4, 0])
        self.assertNotIn("stock mark", self.holdfast("lot", "trace", "MILK", "L1").stderr)

    def test_the_trace_and_the_history_show_a_recall(self):
        self.do("stock set MILK 3", "order sell early MILK=1", "stock adjust MILK +5 --reason RECEIVE --lot L1")
        self.do("order sell maybe MILK=2", "order sell o MILK=1", "lot block MILK L1 --reason GLASS --actor kim")
        trace = self.holdfast("lot", "trace", "MILK", "L1")
        self.assertRegex(trace.stdout, "LOT .*kim .*blocked.*GLASS")
        self.assertIn("possible: order maybe took 2", trace.stderr)
        self.assertNotIn("early", trace.stderr)
        sale, recall = self.json_lines("export", "history")[-2:]
        self.assertEqual(sale["lots"], "L1=-1 (assumed)")
        self.assertEqual([recall[key] for key in ("lots", "blocked_change", "actor")], ["L1=0", 4, "kim"])

    def test_a_padded_lot_name_is_refused(self):
        self.assertIn(
            "ends with a space", self.holdfast("stock", "set", "A", "1", "--lot", "L1 ", status=REFUSED).stdout
        )
        self.holdfast("lot", "put", "A", "L1 ", "--expires", "none", status=REFUSED)

    def test_units_that_escape_a_recall_are_named(self):
        self.do("stock set MILK 10 --lot L1", "stock set MILK 5 --warehouse 2")
        recall = self.holdfast("lot", "block", "MILK", "L1").stderr
        self.assertIn("warehouse 2 has 5 sellable, and some units have no lot", recall)
        self.do("transfer ship po MILK=1 --to 1 --from-outside")
        self.assertIn("arrived without a lot", self.holdfast("transfer", "receive", "po").stdout)
        self.do("stock adjust MILK -10 --reason RECALL --lot L1")
        self.assertIn("blocks the 11", self.holdfast("stock", "set", "MILK", 11).stdout)

    def test_a_feed_does_not_free_the_units_of_a_false_sale(self):
        self.do("stock set MILK 10 --lot L1", "lot block MILK L1", "order sell o MILK=10 --lot L1 --force")
        self.assertIn("went back to their lot", self.load("sku,on_hand\nMILK,10\n", "--as-of", "now"))
        self.assertEqual(self.level("MILK")["blocked"], 10)

    def test_a_pending_date_is_shown_even_without_units(self):
        self.do("lot put MILK L1 --expires 2099-01-01", "settings largest_adjustment=5 larger_adjustments_wait=yes")
        for date in ("2099-02-03", "none"):
            self.holdfast("lot", "put", "MILK", "L1", "--expires", date, "--actor", "tom", status=REFUSED)
            self.assertIn(f"lot put --expires {date}", self.holdfast("stock", "waiting").stdout)
        self.assertEqual([each["change"] for each in self.json_lines("stock", "waiting")], [0, 0])

    def test_a_quarantine_covers_a_second_recall(self):
        self.do("stock set MILK 30 --lot L1=5 --lot L2=4 --lot L3", "order sell o MILK=9")
        self.follow_advice("lot", "block", "MILK", "L1")
        self.assertNotIn("stock mark", self.holdfast("lot", "block", "MILK", "L2").stderr)
        self.assertEqual([self.level("MILK")[part] for part in ("inspection", "available")], [21, 0])

    def test_an_import_and_its_undo_say_that_they_unblock_units(self):
        self.do("stock set MILK 33")
        import_id = self.summary(MILK, "--overwrite")["import_id"]
        self.do("lot block MILK L1")
        self.assertIn("sellable", self.holdfast("undo", import_id, "--dry-run").stderr)
        self.assertIn("and become sellable", self.holdfast("undo", import_id).stderr)
        self.assertNotIn("sellable", self.load(SWAPPED, "--overwrite"))
        self.assertIn("and become sellable", self.load(HEADER + "MILK,L1,,2\nMILK,L2,,31\n", "--overwrite"))

    def test_recalled_units_do_not_come_back_silently(self):
        self.do("stock set MILK 10 --lot L1", "lot block MILK L1", "stock adjust MILK -10 --reason RECALL --lot L1")
        receive = ("stock", "adjust", "MILK", "+2", "--reason", "RECEIVE")
        self.assertIn("arrived without a lot", self.holdfast(*receive).stdout)
        self.assertIn("has 10 without a lot", self.load("sku,on_hand\nMILK,10\n", "--overwrite"))
        self.assertIn('the recalled lot "L1"', self.holdfast(*receive, "--lot", "l-1", status=REFUSED).stdout)
        self.assertNotIn("resembles", self.holdfast(*receive, "--lot", "L-11").stderr)

    def test_a_file_by_lot_warns_of_units_without_a_lot(self):
        self.do("stock set MILK 10 --lot L1", "lot block MILK L1", "stock adjust MILK -10 --reason RECALL --lot L1")
        self.assertIn("no recall or date blocks", self.load(HEADER + "MILK,L2,,5\nMILK,,,10\n", "--overwrite"))

    def test_removed_marks_do_not_hide_that_units_become_sellable(self):
        self.do("stock set MILK 5 --lot L1", "stock mark MILK 1 --as damaged --lot L1", "lot block MILK L1")
        self.assertIn("and become sellable", self.load(HEADER + "MILK,L1,,0\nMILK,L2,,4\n", "--overwrite"))

    def test_an_approver_learns_of_a_recall(self):
        self.do("stock set MILK 10 --lot L1", "settings largest_adjustment=5 larger_adjustments_wait=yes")
        self.holdfast("stock", "set", "MILK", 10, "--lot", "L2", "--actor", "tom", status=REFUSED)
        self.do("lot block MILK L1")
        self.assertIn("of a blocked lot", self.holdfast("stock", "approve", 1, "--actor", "mia").stdout)

    def test_reports_leave_out_what_will_expire_unsold(self):
        today = datetime.datetime.now(datetime.UTC).date()
        for sku, days in (("SOON", 3), ("LATE", 300)):
            self.do(f"stock set {sku} 580 --as-of 28d --lot L1 --expires {today + datetime.timedelta(days=days)}")
            self.do(*(f"order sell {sku}-{day} {sku}=70 --occurred-at {day}d" for day in (24, 17, 10, 3)))
        rows = {each.get("sku"): each for each in self.json_lines("report", "reorder", "--lead-time", "14d")}
        self.assertGreaterEqual(rows["SOON"]["order_quantity"], 140)
        self.assertEqual(rows["LATE"]["order_quantity"], 0)
        rows = {each.get("sku"): each for each in self.json_lines("report", "turnover", "--by", "occurred")}
        self.assertLess(rows["SOON"]["days_of_cover"], 5)
        self.assertGreater(rows["LATE"]["days_of_cover"], 25)


class Updating(LotCase):
    def setUp(self):
        super().setUp()
        self.load(MILK)

    def test_the_same_total_with_other_lots_is_a_change(self):
        self.assertEqual(self.agreed(MILK, "--request-id", "again"), {"unchanged": 2})
        self.assertEqual(self.agreed(SWAPPED, status=REFUSED), {"refused": 1, "unchanged": 1})
        self.assertIn("lot L1 would change from 10 to 20", self.load(SWAPPED, "--overwrite", "--dry-run"))
        self.assertEqual(self.agreed(SWAPPED, "--overwrite"), {"changed": 1, "unchanged": 1})
        self.assertEqual(self.lots(), {"L1": 20, "L2": 10, "": 3})

    def test_a_feed_keeps_later_sales_and_can_be_undone(self):
        moment = self.moment()
        self.do("order sell o MILK=2 --lot L1")
        import_id = self.summary(SWAPPED, "--as-of", moment)["import_id"]
        self.assertEqual(self.lots(), {"L1": 18, "L2": 10, "": 3})
        preview = self.holdfast("undo", import_id, "--dry-run").stderr
        self.assertIn("lot L1 of MILK in warehouse 1 would change by -10", preview)
        changes = {each["lot"]: each["change"] for each in self.json_lines("undo", import_id)[0]["lots"]}
        self.assertEqual(changes, {"L1": -10, "L2": 10})
        self.assertEqual(self.lots(), MILK_LOTS | {"L1": 8})

    def test_omitted_blocked_lots_are_reported(self):
        self.do("lot block MILK L1")
        self.assertNotIn("kept their units", self.load(SWAPPED, "--overwrite"))
        self.assertIn("kept their units; if they are gone", self.load(HEADER + "MILK,L2,,19\n", "--overwrite"))
        self.assertRegex(self.load(HEADER + "MILK,,,5\n", "--as-of", self.moment()), "kept their units.*To be exact")

    def test_units_without_a_lot_include_omitted_blocked_lots(self):
        self.do("lot block MILK L1")
        content = HEADER + "MILK,L2,,20\nMILK,,,3\n"
        self.assertEqual(self.agreed(content, "--overwrite"), {"changed": 1})
        self.assertEqual(self.lots(), {"L1": 10, "L2": 20})

    def test_a_misspelled_lot_refuses_its_stock_level(self):
        self.do("stock set TEA 5 --lot 0012", "lot block TEA 0012")
        content = HEADER + "TEA,12,,5\nMILK,l1,,10\nMUG,,,{}\n"
        expected = {"refused": 2, "changed": 1}
        self.assertEqual(self.agreed(content.format(8), "--overwrite", status=REFUSED), expected)
        self.assertEqual(self.apply(content.format(9), "--complete", status=REFUSED), expected)
        refusal = self.load(HEADER + "TEA,12,,5\n", "--overwrite", status=REFUSED)
        self.assertIn("has lot 0012, but the file has 12", refusal)
        self.assertEqual((self.lots(), self.lots(sku="TEA")), (MILK_LOTS, {"0012": 5}))
        self.do("lot put TEA 12 --expires none")
        self.assertEqual(self.apply(HEADER + "TEA,12,,5\nTEA,0012,,0\n"), {"changed": 1})

    def test_an_undo_warns_of_the_lots_that_it_leaves(self):
        import_id = self.summary(SWAPPED.replace(",7", ",8"), "--overwrite")["import_id"]
        self.do("stock set MILK 34", "stock set MUG 9")
        messages = self.holdfast("undo", import_id).stderr
        self.assertIn("lots of MILK in warehouse 1 may still be those of the import; count it by lot", messages)
        self.assertNotIn("lots of MUG", messages)

    def test_a_conflicting_date_refuses_its_stock_level(self):
        content = "sku,warehouse,lot,expires,on_hand\nMILK,1,L1,2099-01-21,1\nMILK,2,L1,,1\nMUG,1,,,8\n"
        self.assertEqual(self.apply(content, status=REFUSED), {"refused": 2, "changed": 1})
        self.assertEqual(self.lots(), MILK_LOTS)

    def test_a_file_recalls_a_lot_but_never_lifts_a_recall(self):
        content = "sku,lot,expires,on_hand,recalled\nMILK,L1,,10,{}\nMILK,L2,,21,no\n"
        self.assertIn("would be recalled", self.load(content.format("yes"), "--overwrite", "--dry-run"))
        self.assertEqual(self.level("MILK")["available"], 33)
        for value in ("yes", "no"):
            self.apply(content.format(value))
            self.assertEqual(self.level("MILK")["available"], 21)

    def test_predictions_include_blocked_units(self):
        self.do("lot block MILK L1", "order reserve o MILK=15")
        self.assertEqual(self.apply(HEADER + "MILK,L2,,20\nMILK,,,13\n"), {"unchanged": 1})
        self.assertEqual(self.apply("sku,on_hand\nMILK,23\n", "--net-of", "unsellable"), {"unchanged": 1})
        for content in ("sku,on_hand\nMILK,24\n", SWAPPED, HEADER + "MILK,OLD,2020-01-20,50\n"):
            self.assertEqual(self.agreed(content, "--overwrite", status=REFUSED)["refused"], 1)
        self.assertEqual(self.lots(), MILK_LOTS)
        self.assertIn("but 30 in lots", self.load("sku,on_hand\nMILK,28\n", "--as-of", self.moment()))

    def test_a_net_figure_adds_marked_units_of_a_blocked_lot_once(self):
        self.do("lot block MILK L1", "stock mark MILK 2 --as damaged")
        feed = ("sku,on_hand\nMILK,23\n", "--net-of", "unsellable", "--as-of", self.moment())
        self.assertIn("corrected for the marked units", self.load(*feed, "--dry-run"))
        self.load(*feed)
        self.assertEqual(self.lots(), MILK_LOTS)

    def test_a_large_change_of_one_lot_awaits_approval(self):
        self.do("settings largest_adjustment=5 larger_adjustments_wait=yes")
        self.environment = {"HOLDFAST_ACTOR": "erp"}
        self.assertEqual(self.apply(SWAPPED, status=REFUSED)["pending_approval"], 1)

    def test_missing_levels_lose_all_but_their_blocked_lots(self):
        self.do("lot block MILK L1")
        for option in ("--complete", "--zero-missing"):
            self.apply(MILK)
            self.assertEqual(self.apply(HEADER + "MUG,,,7\n", option), {"zeroed": 1, "unchanged": 1})
            self.assertEqual(self.lots(), {"L1": 10})
        # Only blocked units are left, so nothing would be emptied and --force is not needed.
        self.do("stock set MUG 0")
        self.assertEqual(self.apply(HEADER + "MUG,,,0\n", "--complete"), {"unchanged": 2})

    def submit(self, rows, *options, status=0):
        path = self.write("sku,lot,expires,counted\n" + rows)
        arguments = ("count", "submit", "c", "--file", path, "--counted-at", self.counted_at)
        return self.holdfast(*arguments, *options, status=status).stderr

    def test_a_count_sheet(self):
        self.load(HEADER + "TEA,T1,2099-01-20,5\n")
        self.do("count open c")
        self.counted_at = self.moment()
        self.assertIn("would become 0", self.submit("MILK,L1,,4\nMILK,L2,,\n", "--skip-empty", status=USAGE))
        self.submit("MILK,L1,,4\nMILK,L2,,6\nTEA,T1,,\n", "--skip-empty")
        refusal = self.submit("TEA,T1,2099-01-21,5\nMILK,L1,,3\nMILK,L3,2099-03-20,2\nMILK,L1,,5\n", status=REFUSED)
        self.assertRegex(refusal, "line 2: TEA: LOT_CONFLICT.*2099-01-20")
        self.submit("TEA,,,2\n", "--by-lot", "--sum-duplicates")
        self.do("count post c MILK TEA")
        self.assertEqual((self.lots(), self.lots(sku="TEA")), ({"L1": 8, "L3": 2}, {"": 2}))

    def test_a_count_with_more_lots_than_fit_in_one_command(self):
        skus = [f"S{i}" for i in range(9)]
        self.load("sku,on_hand\n" + "".join(f"{sku},0\n" for sku in skus))
        self.holdfast("count", "open", "c", *skus)
        self.counted_at = self.moment()
        self.submit("".join(f"{sku},L{i},2099-01-20,1\n" for sku in skus for i in range(128)))
        self.do("count post c")
        self.assertEqual(len(self.lots(sku="S8")), 128)


class RoundTrip(LotCase):
    def state(self):
        return [
            {key: value for key, value in each.items() if key not in INCIDENTAL}
            for kind in ("stock", "transfers")
            for each in self.json_lines("export", kind)
        ]

    def move_to_new_cluster(self, *options, kinds=("stock", "transfers", "orders")):
        files = [self.holdfast("export", kind, *options).stdout for kind in kinds]
        self.endpoints = self.open_cluster(1).endpoints
        return "".join(self.load(content) for content in files * 2)

    def test_lots_dates_recalls_marks_and_policies_return(self):
        more = "TEA,=T1,2099-01-20,9\nTEA,Old,2020-01-20,4\nJAM,J1,2099-01-20,6\nOIL,O1,2099-01-20,6\n"
        self.load(MILK + more, "--zone", "+08:00", "--exact-ids")
        self.do(
            "order reserve o MILK=22 OIL=2",
            "stock mark MILK 2 --as damaged --lot L1",
            "stock mark MILK 1 --as inspection --lot L2",
            "stock mark MILK 1 --as inspection",
            "stock mark OIL 1 --as damaged",
            "transfer ship t MILK=5@1 JAM=6@1 MUG=1@1 --to 2 --lot MILK:L1=3 --lot MILK:L2=2",
            "transfer receive t MILK=1@1 --lot L1",
            "lot block MILK L1",
            "lot block JAM J1",
            "lot block OIL O1",
            "lot put NEW N1 --expires 2099-05-20",
            "lot block NEW N1",
            "stock set TEA 11",
            "stock retire TEA",
            "stock policy MILK --min-shelf-life 3d --shipping-window 36h",
            "stock policy MUG --lots-required",
        )
        expected = self.state()
        for options in ((), ("--json",)):
            self.move_to_new_cluster(*options)
            self.assertEqual(self.state(), expected)
        self.do("transfer receive t")
        available = self.levels("available")
        self.assertEqual((available["MILK@2"], available["JAM@2"]), (2, 0))

    def test_a_lot_that_was_recalled_in_transit(self):
        self.load(MILK)
        self.do("stock mark MILK 3 --as damaged --lot L2", "transfer ship d MILK=2@1 --to 2 --from damaged")
        self.do("transfer ship t MILK=10@1 --lot L1 --to 2 --expected 3d", "lot block MILK L1")
        self.assertIn("without expected_at", self.move_to_new_cluster())
        self.assertEqual((self.lots(), self.lots("lot_marked")["L2"]), ({"L2": 18, "": 3}, 1))
        self.do("transfer receive t", "transfer receive d")
        self.assertEqual(self.levels("available"), {"MILK": 20, "MILK@2": 0, "MUG": 7})

    def test_an_export_is_not_imported_without_its_lots(self):
        self.load(MILK)
        self.do("lot block MILK L1", "stock set MILK 28")
        export = self.holdfast("export", "stock").stdout
        self.assertEqual(self.agreed(export, "--overwrite"), {"unchanged": 2})
        self.endpoints = self.open_cluster(1).endpoints
        self.assert_stops(export, "needs a lot column", "--ignore", "lot", "--sum-duplicates")
        self.assert_stops(export.replace(",2099-02-20,", ",2099-03-20,"), "is not on the date")
        import_id = self.summary(export, "--sum-duplicates")["import_id"]
        self.assertEqual(self.level("MILK")["available"], 18)
        self.holdfast("undo", import_id)
        self.assertEqual(self.lots(), {})

    def test_an_export_warns_of_what_it_omits(self):
        self.do("stock set TEA 5", "stock policy TEA --min-shelf-life 3d")
        self.assertIn("use --by-lot", self.holdfast("export", "stock").stderr)
        self.move_to_new_cluster("--by-lot", kinds=["stock"])
        self.load(MILK)
        self.assertEqual(self.lots("min_shelf_life", "TEA"), {"": "3d"})
        self.do("order reserve o MILK=1 --lot L2")
        self.assertIn("pinned lots are not exported", self.holdfast("export", "orders").stderr)


class Roles(AccessCase):
    size = 1

    def test_no_units_are_imported_if_their_recall_is_denied(self):
        self.set_user("kim", Grant(role=Grant.STOCK, warehouse=2))
        as_kim = {"endpoints": self.cluster.endpoints, "environment": {"HOLDFAST_TOKEN": self.add_token("kim")}}
        content = "sku,warehouse,lot,expires,on_hand,recalled\nMILK,2,L1,2099-01-20,5,"
        denied = harness.holdfast("import", "-", input=content + "1\n", **as_kim)
        self.assertNotEqual(denied.returncode, 0)
        self.assertIn("no quantities were imported", denied.stderr)
        self.assertNotIn("MILK", harness.holdfast("export", "stock", **as_kim).stdout)
        allowed = harness.holdfast("import", "-", input=content + "0\n", **as_kim)
        self.assertEqual(allowed.returncode, 0, allowed.stderr)
        self.assertIn(",L1,2099-01-20,", harness.holdfast("export", "stock", **as_kim).stdout)


if __name__ == "__main__":
    harness.main()
