#!/usr/bin/python3
"""Export, edit and import while the shop trades. The console and the command line read each other's exports."""

import csv
import io
import re

import test_files  # first: it finds the harness
from team_case import TeamCase
from test_files import NewNode, Uploading

import harness  # isort: skip
from edited_exports import Shop  # isort: skip
from unsellable_files import FEEDS, FILES, ZERO  # isort: skip

setUpModule = test_files.setUpModule  # noqa: N816
LOTS = b"sku,lot,expires,on_hand\nMILK,L1,2020-01-31,10\nMILK,L2,2099-02-27,5\n"


class Exporting(Uploading):
    def export(self, kind, address="#/stocks", text="MUG"):
        if kind == "command line":
            return self.holdfast("export", "stock")
        self.user.visit(address, text)
        return self.user.export(kind).read_text(encoding="utf-8-sig")

    def start_import(self, content):
        self.user.visit("#/import", "Choose a file")
        self.upload(content if isinstance(content, bytes) else content.encode())

    def run_import(self, content, *options):
        path = harness.WORK.new("file") / "edited"
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return harness.holdfast("import", path, *options, endpoints=self.cluster.endpoints)


class Random(Exporting):
    def saved(self, content):
        """The file as the user's editor saves it."""
        return content

    def import_in_console(self, content, has_time):
        self.start_import(content)
        if has_time:
            self.enter_now("asOf")
        self.preview()
        self.assertNotIn("not applied", self.apply())
        rows = "[...document.querySelectorAll('[aria-label=\"Changes not applied\"] [data-head=Row]')]"
        return self.page.settled(f"{rows}.map((cell) => cell.textContent)")

    def import_on_command_line(self, content, has_time):
        run = self.run_import(content, *(("--as-of", "now") if has_time else ("--overwrite",)))
        self.assertEqual(run.returncode, 0 if has_time else 1, run.stderr)
        return re.findall(r"line (\d+): .*changed since", run.stderr)

    def check(self, kind, importer, seed, has_lots=False):
        for has_time in (False, True):
            self.cluster = self.open_cluster(1)
            shop = Shop(self.cluster.endpoints, seed, has_lots)
            self.open_console()
            edit = shop.edit(lambda: self.export(kind), has_time)
            listed = importer(self.saved(edit.content), has_time)
            self.assertEqual(shop.ledger(), edit.ledger)
            rows = list(csv.reader(io.StringIO(edit.content)))
            self.assertEqual(
                *(
                    {tuple(rows[int(line) - 1][: 3 if kind == "As shown" else 2]) for line in lines}
                    for lines in (listed, edit.listed)
                )
            )
            self.doCleanups()

    def test_as_shown_in_the_console(self):
        self.check("As shown", self.import_in_console, 1)

    def test_for_programs_in_the_console(self):
        self.check("For programs", self.import_in_console, 2)

    def test_the_command_lines_export_in_the_console(self):
        self.check("command line", self.import_in_console, 3)

    def test_lots_in_the_console(self):
        self.check("command line", self.import_in_console, 4, has_lots=True)

    def test_as_shown_on_the_command_line(self):
        self.check("As shown", self.import_on_command_line, 5)

    def test_for_programs_on_the_command_line(self):
        self.check("For programs", self.import_on_command_line, 6)


class Edits(NewNode, Exporting):
    def setUp(self):
        super().setUp()
        self.holdfast("import", "-", stdin=b"sku,name,on_hand\n00417,Bolt,36\nMUG,Mug,40\nPOT,Pot,30\n")
        self.open_console()

    def test_one_edit_with_a_time_is_one_change(self):
        content = self.export("As shown").replace(",30,30,", ",30,35,")
        self.holdfast("order", "sell", "o", "MUG=4")
        self.start_import(content)
        self.user.sees("Each row's values at the time of the export", ".file-form")
        self.enter_now("asOf")
        self.preview("Apply 1 change")
        self.apply()
        self.assertEqual(self.levels(), {"00417": 36, "MUG": 36, "POT": 35})

    def inspect(self, name):
        TeamCase.inspect(self, self.user, name)

    def test_an_edit_whose_row_has_sold_is_imported_with_its_time(self):
        content = self.export("As shown").replace(",30,30,", ",30,35,")
        self.start_import(content)
        self.enter_now("asOf")
        field = "document.querySelector('dialog [name=asOf]')"
        edited_at = self.page.run(f"{field}.value")
        self.page.run(f"{field}.value = ''")
        self.preview("30 35 (+5)")
        self.holdfast("order", "sell", "o", "POT=1")
        self.assertIn("1 change was not applied", self.apply())
        self.user.sees("“Quantities as of”")
        self.user.sees("No imports were made from this browser")
        self.inspect("import-refused")

        self.start_import(content)
        self.user.press("Continue", "dialog")
        self.user.sees("“Quantities as of”", "dialog > .told")
        self.page.run(f"{field}.value = {edited_at!r}")
        self.preview("29 34 (+5)")
        self.inspect("import-as-of")
        self.apply()
        self.assertEqual(self.levels()["POT"], 34)
        self.user.sees("Undo", "[aria-label=Imports] tbody")

    def test_an_export_without_its_last_column_is_questioned(self):
        exports = [self.export(kind) for kind in ("For programs", "As shown")]
        self.holdfast("order", "sell", "o", "MUG=4")
        for content in exports:
            self.start_import("".join(line.rpartition(",")[0] + "\n" for line in content.splitlines()))
            self.preview("36 40 (+4)")
            self.user.sees("It replaces 1 quantity, which undoes", "dialog .doubts")
            self.inspect("import-lost-column")
            self.page.run("document.querySelector('dialog').close()")
        self.start_import("sku,name,on_hand,available\nMUG,Mug,40,40\n")
        self.preview("36 40 (+4)")
        self.assertIsNone(self.page.run("document.querySelector('dialog .doubts')"))

    def test_a_total_below_the_lots_gets_a_caution(self):
        self.holdfast("import", "-", stdin=LOTS.replace(b"2020", b"2098"))
        content = self.export("As shown")
        for total, is_below in ((12, True), (16, False)):
            self.start_import(content.replace(",15,15,", f",15,{total},"))
            self.preview(f"15 {total}")
            self.assertEqual("fewer units than the lots add up to" in self.page.text("dialog .preview"), is_below)
            self.inspect(f"import-lots-{total}")
            self.page.run("document.querySelector('dialog').close()")

    def test_a_count_sheet_is_compared_with_blocked_lots_and_with_its_count(self):
        self.holdfast("stock", "set", "M", 3, "--lot", "L1")
        self.holdfast("lot", "block", "M", "L1")
        self.holdfast("count", "open", "c", "M", "MUG")
        self.holdfast("count", "submit", "c", "MUG=30", "--actor", "Bob")
        self.upload(b"sku,lot,counted\nM,L1,5\nMUG,,10\nPOT,,1\n", "count")
        self.enter_now("countedAt")
        self.user.press("Continue", "dialog")
        self.user.sees("recalled or expired lot", ".file-form")
        self.inspect("sheet-blocked-lot")
        self.answer(["--ignore", "lot"])
        self.user.press("Continue", "dialog")
        self.user.sees("Bob counted 30", "dialog .repeats")
        self.inspect("sheet-add-or-replace")
        self.user.choose("Add")
        self.preview("30 40", "Not in this count: POT.")
        self.user.tick("dialog [name=isChecked]")
        self.apply()
        lines = self.rows("count", "show", "c", "-o", "json")[1:]
        self.assertEqual({line["sku"]: line["counted"] for line in lines}, {"M": 5, "MUG": 40, "POT": 1})

    def test_a_repeated_import_does_not_undo_a_sale(self):
        content = self.export("As shown").replace(",30,30,", ",30,35,")
        self.start_import(content)
        self.preview("Apply 1 change")
        self.apply()
        self.holdfast("order", "sell", "o", "POT=5")
        self.start_import(content.replace(",40,40,", ",40,41,"))
        self.preview("Apply 1 change", "has changed since the export")
        self.apply()
        self.assertEqual(self.levels(), {"00417": 36, "MUG": 41, "POT": 30})

    def test_an_earlier_time_keeps_the_unedited_lots(self):
        self.holdfast("import", "-", stdin=LOTS.replace(b"2020", b"2098"))
        content = self.export("command line").replace("\nMILK,1,5,", "\nMILK,1,8,")
        self.holdfast("order", "sell", "a", "MILK=3")
        self.start_import(content)
        self.enter_now("asOf")
        self.holdfast("order", "sell", "b", "MILK=1")
        self.preview()
        self.apply()
        self.assertEqual(self.rows("stock", "get", "MILK", "-o", "json")[0]["stock"]["on_hand"], 14)

    def test_changes_after_the_preview(self):
        self.holdfast("import", "-", stdin=b"sku,on_hand\nHELD,5\nSHORT,0\n")
        self.holdfast("order", "sell", "a", "SHORT=1", "--force")
        rows = ("00417,50,", "MUG,40,2", "POT,50,2", "HELD,50,2", "SHORT,50,", "NEW,50,2", "TAKEN,50,2")
        self.start_import("sku,on_hand,safety_stock\n" + "\n".join(rows))
        self.preview("Apply 11 changes")
        for command in (
            "stock retire 00417",
            "stock policy MUG --safety-stock 9",
            "order sell b POT=1",
            "order reserve c HELD=1",
            "order sell d SHORT=1 --force",
            "stock set TAKEN 20",
            "stock policy TAKEN --safety-stock 9",
        ):
            self.holdfast(*command.split())
        self.assertIn("6 changes were not applied", self.apply())
        self.assertEqual(
            self.levels(), {"00417": 36, "MUG": 40, "POT": 29, "HELD": 50, "SHORT": 0, "NEW": 50, "TAKEN": 20}
        )
        self.assertEqual(
            self.levels("safety_stock"), {"00417": 0, "MUG": 9, "POT": 2, "HELD": 2, "SHORT": 0, "NEW": 2, "TAKEN": 9}
        )
        self.assertTrue(self.levels("retired")["00417"])

    def test_a_retirement_in_the_log_entry_of_a_refusal(self):
        self.start_import("sku,on_hand\nMUG,50\n")
        self.preview("Apply 1 change")
        self.page.run("""{
            const real = fetch;
            window.fetch = async (url, options) => {
                if (!url.endsWith('/Execute')) return real(url, options);
                window.fetch = real;
                const commands = [
                    { setPolicy: { requestId: 'a', sku: 'MUG', lowStockThreshold: 3 } },
                    ...JSON.parse(options.body).commands,
                    { retireSku: { requestId: 'b', sku: 'MUG' } },
                ];
                const { results } = await (await real(url, { ...options, body: JSON.stringify({ commands }) })).json();
                return Response.json({ results: results.slice(1, -1) });
            };
        }; 0""")
        self.assertIn("1 change was not applied", self.apply())
        self.assertEqual((self.levels()["MUG"], self.levels("retired")["MUG"]), (40, True))

    def retry_after_a_lost_reply(self, is_lost):
        """`is_lost` is a JavaScript condition on the `text` of a reply."""
        self.start_import("sku,on_hand,safety_stock\nNEW,10,4\nMUG,50,4\n")
        self.preview("Apply 4 changes")
        self.holdfast("order", "reserve", "o", "MUG=1")
        self.page.run(f"""{{
            const real = fetch;
            window.fetch = async (url, options) => {{
                const reply = await real(url, options);
                const text = url.endsWith('/Execute') && await reply.clone().text();
                return text && {is_lost} ? new Promise(() => (window.isLost = true)) : reply;
            }};
        }}; 0""")
        self.page.click("dialog .preview button.first")
        self.page.wait("window.isLost")
        self.page.reload()
        self.user.press("Retry", "#notices")
        self.user.sees(": done", "#notices")
        available = {row["sku"]: row["available"] for row in self.rows("stock", "list", "-o", "json")}
        self.assertEqual(available, {"00417": 36, "MUG": 45, "NEW": 6, "POT": 30})

    def test_a_retry_after_a_reload_applies_the_policies(self):
        self.retry_after_a_lost_reply("true")

    def test_a_retry_recognizes_the_changes_that_were_sent_again(self):
        self.retry_after_a_lost_reply("!text.includes('VERSION_MISMATCH')")

    def test_a_displaced_cell_and_one_whose_start_is_damaged(self):
        bolt, mug, pot = csv.DictReader(io.StringIO(self.export("For programs")))
        self.holdfast("order", "sell", "o", "MUG=4", "POT=4")
        rows = [bolt, mug | {"exported": "#NAME?"}, pot | {"sku": "NEW"}, pot | {"exported": ""}]
        rows.append(pot | {"sku": "ADDED", "exported": ""})
        content = io.StringIO()
        csv.writer(content).writerows([bolt.keys(), *(row.values() for row in rows)])
        self.start_import(content.getvalue())
        self.enter_now("asOf")
        self.preview("Apply 2 changes", "is in another row", "is damaged")
        self.apply()
        self.assertEqual(self.levels(), {"00417": 36, "ADDED": 30, "MUG": 36, "NEW": 30, "POT": 26})

    def test_a_feed_skips_rows_without_their_own_exported_values(self):
        self.holdfast("stock", "set", "PAN", 20)
        rows = list(csv.DictReader(io.StringIO(self.export("For programs"))))
        bolt, mug, pan, pot = rows
        self.holdfast("order", "sell", "o", "POT=4")
        rows.append(mug | {"sku": "JUG"})
        bolt["sku"], pot["exported"], pan["exported"], mug["on_hand"] = "417", mug["exported"], "sku=PAN&on", 41
        content = io.StringIO()
        csv.writer(content).writerows([bolt.keys(), *(row.values() for row in rows)])
        self.start_import(content.getvalue())
        self.enter_now("asOf")
        self.preview("Apply 2 changes", "exported for another stock level", "is damaged", "the SKU differs")
        self.apply()
        self.assertEqual(self.levels(), {"00417": 36, "JUG": 40, "MUG": 41, "PAN": 20, "POT": 26})

    def test_the_page_states_the_limit_in_changes(self):
        self.user.visit("#/import", "10,000 rows and 10,000 changes")
        self.upload(b"sku,name,qty,low_stock_threshold\n" + b"".join(b"S%d,Cup,5,2\n" % i for i in range(4000)))
        self.user.press("Continue", "dialog")
        self.user.sees("12,000 changes do not fit", "dialog")

    def test_a_changed_sku_is_a_question(self):
        self.start_import(self.export("For programs").replace("\n00417,1,36,36,", "\n417,1,36,37,"))
        self.answer(["--restore-skus"])
        self.preview()
        self.apply()
        self.assertEqual(self.levels(), {"00417": 37, "MUG": 40, "POT": 30})

    def test_only_edited_names_change(self):
        content = self.export("As shown").replace(",Pot,", ",Teapot,").replace(",Bolt,", ",Screw,")
        for importer in ("console", "command line"):
            for sku, name in (("MUG", "Cup"), ("POT", "Pot"), ("00417", "Nut")):
                self.holdfast("item", "put", sku, "--name", name)
            if importer == "console":
                self.start_import(content)
                self.preview("The edited names of 1 SKU are not imported")
                self.apply()
            else:
                self.assertIn("name has changed since the export", self.run_import(content, "--overwrite").stderr)
            self.assertEqual([name for name, _ in self.items().values()], ["Nut", "Cup", "Teapot"])

    def test_blocked_units_cause_no_warning_about_dates(self):
        self.holdfast("import", "-", stdin=LOTS)
        content = self.export("As shown")
        self.assertIn("Blocked or expired", content)
        run = self.run_import(content)
        self.assertEqual((run.returncode, "warning" in run.stderr), (0, False), run.stderr)

    def test_lots_and_reports_are_no_stock_lists(self):
        self.holdfast("import", "-", stdin=LOTS)
        self.holdfast("order", "sell", "o", "MILK=1")
        views = ("lots", "lots?show=expiring", "reports/turnover", "reports/abc", "reports/reorder")
        for view in views:
            for kind in ("As shown", "For programs"):
                with self.subTest(view=view, kind=kind):
                    content = self.export(kind, f"#/{view}", "MILK")
                    run = self.run_import(content, "--overwrite")
                    self.assertEqual((run.returncode, "is not a stock list" in run.stderr), (2, True), run.stderr)
        self.start_import(content)
        self.user.sees("is not a stock list", ".file-form")


class Unsellable(NewNode, Exporting):
    def test_a_stock_list_asks(self):
        self.open_console()
        for number, file in enumerate(FILES):
            with self.subTest(file.content):
                self.holdfast("stock", "set", f"X{number}", 1)
                self.start_import(file.content.replace("X,", f"X{number},").replace("OK,", f"OK{number},"))
                self.user.press("Continue", "dialog")
                self.user.sees(file.message, ".question")
                self.answer(ZERO if "--map" in file.options else file.options)  # the console imports no recall
                self.preview()
                self.apply()
                self.assertEqual(
                    self.rows("stock", "get", f"X{number}", "-o", "json")[0]["stock"]["available"], file.available
                )

    def test_a_feed_skips_the_row(self):
        self.holdfast("import", "-", stdin=b"sku,on_hand,damaged\nKNOWN,9,4\nX,1,0\n")
        self.open_console()
        self.start_import(FILES[0].content + "KNOWN,10,4\n")
        self.enter_now("asOf")
        self.preview("1 row is skipped", FILES[0].message)
        self.apply()
        self.assertEqual(self.levels("available"), {"KNOWN": 6, "OK": 7, "X": 1})

    def test_a_feed_applies_a_row_that_does_not_raise_the_stock(self):
        self.open_console()
        for feed in FEEDS:
            with self.subTest(feed.content):
                self.holdfast("import", "-", stdin=feed.stock.encode())
                for line in feed.before:
                    self.holdfast(*line.split())
                self.start_import(feed.content)
                for option, value in test_files.entries_of(feed.options):
                    self.set_option(option, value)
                self.enter_now("asOf")
                for line in feed.after:
                    self.holdfast(*line.split())
                self.preview(
                    "applied, although the stock level has units", "skipped, because the stock level has units"
                )
                self.apply()
                available = {row["sku"]: row["available"] for row in self.rows("stock", "list", "-o", "json")}
                self.assertEqual({sku: available[sku] for sku in feed.available}, feed.available)

    def test_a_feed_whose_units_were_withheld_at_its_time(self):
        self.holdfast("import", "-", stdin=LOTS)
        self.holdfast("import", "-", stdin=b"sku,on_hand,damaged\nMORE,10,2\nREPAIRED,10,2\nTEA,9,0\n")
        self.open_console()
        rows = ("MILK,16,,2020-01-31", "TEA,20,,2020-01-31", "MORE,12,3,", "REPAIRED,12,2,")
        self.start_import("sku,on_hand,damaged,earliest_expiry\n" + "\n".join(rows))
        self.enter_now("asOf")
        for sku in ("MORE", "REPAIRED"):
            self.holdfast("stock", "mark", sku, 2, "--from", "damaged", "--as", "sellable")
        self.preview("Apply 2 changes")
        self.apply()
        available = {row["sku"]: row["available"] for row in self.rows("stock", "list", "-o", "json")}
        self.assertEqual(available, {"MILK": 6, "MORE": 10, "REPAIRED": 12, "TEA": 9})


if __name__ == "__main__":
    harness.main()
