#!/usr/bin/python3
"""Uploads each file of file_cases.py in Chromium, answers the console's questions, and checks the ledger.

Each case has a new node, as it has for the command line in tests/integration/test_file_cases.py.
"""

import base64
import datetime
import json
import pathlib
import re
import sys
import unittest
from collections.abc import Callable, Iterator, Sequence
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from file_cases import CASES, Case, Result, sheet, text
from holdfast.v1.ledger_pb2 import Grant
from test_access import AccessCase
from user import User, axe_source
from workbooks import workbook

from cluster import Cluster

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

CONTENTS = {"import": "Stock and items", "count": "Count sheet"}
LIST_OPTIONS = ("map", "ignore", "location", "skip-rows")
# The console asks about one column at a time.
EARLIER_ANSWERS = {"console-chinese-heads": ("--ignore", "锁定Qty")}
STOCK = text("sku,on_hand", "MUG,50", "POT,30", "00417,1")


class Shared:
    chromium: browser.Browser


def setUpModule() -> None:  # noqa: N802
    axe_source()
    Shared.chromium = browser.Browser()
    unittest.addModuleCleanup(Shared.chromium.close)


def entries_of(arguments: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Each option with its value, which is empty for a flag. A list gives one pair for each entry."""
    for argument, following in zip(arguments, [*arguments[1:], "--"], strict=False):
        if argument.startswith("--"):
            option, value = argument[2:], "" if following.startswith("--") else following
            for entry in value.split(",") if option in LIST_OPTIONS else [value]:
                yield option, entry


class Uploading(harness.TestCase):
    cluster: Cluster
    environment: dict[str, str] | None = None

    def holdfast(self, *arguments: object, stdin: bytes = b"") -> str:
        run = harness.holdfast(
            *arguments, endpoints=self.cluster.endpoints, input=stdin.decode(), environment=self.environment
        )
        self.assertEqual(run.returncode, 0, run.stderr)
        return str(run.stdout)

    def rows(self, *arguments: object) -> list[Any]:
        return [json.loads(line) for line in self.holdfast(*arguments).splitlines()]

    def levels(self, part: str = "on_hand") -> dict[str, int]:
        rows = self.rows("export", "stock", "--json")
        return {row["sku"] + (f"@{row['warehouse']}" if row["warehouse"] != 1 else ""): row[part] for row in rows}

    def items(self) -> dict[str, tuple[str, str]]:
        return {row["sku"]: (row["item_name"], row["barcode"]) for row in self.rows("export", "items", "--json")}

    def open_console(self, width: int = 1280, token: str = "", text: str = "Choose a file") -> None:
        self.page = Shared.chromium.open(f"http://{self.cluster.nodes[0].client_address}/#/import", width=width)
        self.addCleanup(self.page.tab.context.close)
        self.user = User(self.page, has_pointer=True)
        if token:
            self.page.wait("document.querySelector('#login') && document.readyState === 'complete'")
            self.user.type("input[name=token]", token)
            self.page.press("Enter")
            self.page.wait("document.querySelector('nav') && document.querySelector('main h1')")
            self.page.complaints.clear()  # the login page has the status 401
            self.user.visit("#/import", text)
        self.user.sees(text)
        self.user.keep_notices()
        self.page.run("localStorage.setItem('holdfast.actor', 'Ann')")
        self.addCleanup(lambda: self.assertEqual(self.page.complaints, []))

    def choose(self, content: bytes, kind: str = "import") -> None:
        path = harness.WORK.new("file") / "upload"
        path.write_bytes(content)
        if kind == "costs":
            self.user.visit("#/reports/value", "Value the stock")
        else:
            self.user.choose(CONTENTS[kind], "main")
        self.user.choose_file("Choose a file", path)

    def upload(self, content: bytes, kind: str = "import") -> None:
        self.choose(content, kind)
        self.wait_until_read()

    def wait_until_read(self) -> None:
        self.page.wait("document.querySelector('.file-form[aria-busy=false]')")

    def enter_now(self, name: str) -> None:
        """The field takes whole seconds, and a time on the full minute would stand for that minute."""
        second = self.page.run("Math.ceil(Date.now() / 1000)")
        second += second % 60 == 0
        self.page.wait(f"Date.now() > {second}100")
        local = f"new Date({second}000).toLocaleString('sv').replace(' ', 'T')"
        self.page.run(f"document.querySelector('dialog [name={name}]').value = {local}")

    def set_option(self, option: str, value: str) -> None:
        """Uses the choice of columns and "More options"."""
        tab = self.page.tab
        if option == "map":
            field, heading = value.split("=")
            tab.select_option(f"[name=column-{field}]", heading)
        else:
            self.page.run("document.querySelector('.file-form details').open = true")
            control = tab.locator(f"[name=option-{option}]")
            if value:
                control.select_option(value)
            else:
                control.click()
        self.wait_until_read()

    def answer(self, arguments: Sequence[str]) -> None:
        """Gives the options through the controls of the questions, and in no other way."""
        has_filled_in = False
        for option, value in entries_of(arguments):
            remedy = json.dumps({"option": option, "value": value})
            label = self.page.run(f"import('/console/imports/wording.js').then((all) => all.remedyLabel({remedy}))")
            button = self.page.locate(".question button", label)
            if value.isdigit() or not button.count():
                self.fill_in(option, value)
                has_filled_in = True
            else:
                button.click()
                self.wait_until_read()
        if has_filled_in:
            self.user.press("Use this choice", ".question")
            self.page.wait("!document.querySelector('.question select')")
            self.wait_until_read()

    def fill_in(self, option: str, value: str) -> None:
        subject, _, entry = value.rpartition("=")
        label = f"Warehouse for “{subject}”" if subject else "Warehouse for rows without one"
        if option == "map":
            label = "Column for " + self.page.run(
                f"import('/console/imports/wording.js').then((all) => all.fieldLabel('{subject}'))"
            )
        select = self.page.locate(".question label", label).locator("select")
        self.assertEqual(select.count(), 1, f"--{option} {value} is not offered: {self.page.text('.file-form')}")
        select.select_option(entry if option == "map" else "other")
        if option != "map":
            self.page.locate(".question label", f"{label}: number").locator("input").fill(entry)

    def preview(self, *texts: str) -> None:
        self.user.press("Continue", "dialog")
        self.page.wait("!document.querySelector('dialog .preview').hidden")
        for each in texts:
            self.user.sees(each, "dialog .preview")

    def apply(self) -> str:
        """Returns the notification."""
        self.page.click("dialog .preview button.first")
        return str(self.page.wait("window.notices.shift()")).removesuffix("✕")


class NewNode(Uploading):
    def setUp(self) -> None:
        self.cluster = self.open_cluster(1)


class AwkwardCells(NewNode):
    def test_a_location_with_an_equals_sign_is_mapped(self) -> None:
        self.open_console()
        self.upload(text("sku,warehouse,on_hand", "MUG,Hall=2,5", "MUG,$a; b,6"))
        self.user.sees("cannot match 2 locations to warehouses.", ".file-form")
        self.answer(["--location", "Hall=2=3,$a; b=4"])
        self.preview()
        self.apply()
        self.assertEqual(self.levels(), {"MUG@3": 5, "MUG@4": 6})

    def test_an_error_shows_the_whole_cell(self) -> None:
        cells = ("5; see --note", "6 without --lid", '7"; see --note')
        self.open_console()
        self.upload(text("sku,on_hand", *(f"S{i},{cell}" for i, cell in enumerate(cells))))
        for cell in cells:
            self.user.sees(f'"{cell}"', ".file-form")


class Wording(NewNode):
    SHOW = """async ([content, purpose, options]) => {
      const {FileForm} = await import('/console/imports/file_form.js');
      const form = new FileForm(new File([Uint8Array.fromBase64(content)], 'upload'), purpose);
      form.fixed = options;
      await form.read();
      return [...form.node.querySelectorAll('p, li, button')].map((each) => each.textContent);
    }"""

    def test_no_message_has_the_syntax_of_the_command_line(self) -> None:
        self.open_console()
        uploads = [(case.content, case.kind, {}) for case in CASES]
        uploads.append((text("sku,on_hand", "MUG,5", "Total,5"), "import", {"skip-rows": "Total"}))
        uploads.append((text("sku,on_hand,Rückstand", "Tür,5,1", encoding="cp1252"), "import", {}))
        uploads.append((text("sku,Stück", "MUG,5", encoding="cp1252"), "import", {}))
        shown = [
            line
            for content, kind, options in uploads
            for line in self.page.tab.evaluate(self.SHOW, [base64.b64encode(content).decode(), kind, options])
        ]
        self.assertIn("Line 3: skipped.", shown)
        self.assertEqual([line for line in shown if re.search(r"(^|\s)--[a-z]|\\x\w\w|\$'|: holdfast ", line)], [])


class Files(NewNode):
    """Has a test for each case."""

    def prepare(self, case: Case) -> None:
        # The console proposes the first registered warehouse for a file that names none.
        for warehouse, name in ({1: "Main", **case.warehouses} if case.warehouses else {}).items():
            self.holdfast("warehouse", "put", warehouse, "--name", name)
        if case.kind != "import":
            self.holdfast("import", "-", stdin=STOCK)
        if case.kind == "count":
            self.holdfast("count", "open", "c")
        self.open_console()
        self.upload(case.content, case.kind)
        for option, value in entries_of(case.options):
            if option == "as-of":
                self.enter_now("asOf")
            elif (
                option != "map" or "--encoding" not in case.remedy
            ):  # headings in another encoding cannot be chosen yet
                self.set_option(option, value)
        if case.kind == "count":
            self.enter_now("countedAt")

    def check_stop(self, case: Case) -> None:
        scope = "main" if case.kind == "costs" else "dialog"
        self.user.press("Calculate" if case.kind == "costs" else "Continue", scope)
        self.user.sees("Nothing was changed", scope)
        # The console offers options as controls, and has no summary of invalid lines.
        if "holds" in case.name:
            self.user.sees("looks like open holds", ".file-form")
        elif not re.search(r"--|=NUMBER|invalid lines", case.stop):
            self.assertIn(case.stop.lower(), self.page.text(".file-form").lower())

    def finish(self, case: Case) -> Result:
        if case.kind == "costs":
            self.user.press("Calculate")
            self.user.sees("The total on hand is")
            rows = "[...document.querySelector('section:has(.file-form) tbody').rows]"
            cells = self.page.run(f"{rows}.map(({{cells}}) => [...cells].map((cell) => cell.textContent))")
            return {row[0]: row[3] for row in cells if row[3]}
        self.preview()
        self.assertNotIn("not applied", self.apply())
        if case.kind == "count":
            lines = self.rows("count", "show", "c", "-o", "json")[1:]
            return {line["sku"]: line["counted"] for line in lines if line.get("counted")}
        return {level: units for level, units in self.levels().items() if units or level in (case.result or {})}

    def check(self, case: Case) -> None:
        self.prepare(case)
        if case.stop:
            self.check_stop(case)
            if case.result is None:
                return
            self.answer([*EARLIER_ANSWERS.get(case.name, ()), *case.remedy])
        if "--" not in case.note:  # the console names no options
            self.assertIn(case.note.lower(), self.page.text(".file-form").lower())
        self.assertEqual(self.finish(case), case.result)
        if case.items is not None:
            # Unlike the command line, the console takes names from a feed too.
            self.assertEqual(self.items(), {"MUG": ("Mug", "")} if case.name == "feed-with-names" else case.items)


def checker(case: Case) -> Callable[[Files], None]:
    """The test method for a case."""
    return lambda self: self.check(case)


for each in CASES:
    setattr(Files, "test_" + each.name.replace("-", "_"), checker(each))


class Tasks(NewNode):
    def test_questions_are_accessible_on_a_phone_and_can_be_taken_back(self) -> None:
        self.open_console(width=390)
        self.upload(text("sku,warehouse,qty", "MUG,East,12", "POT,West,5"))
        self.page.run("document.querySelector('.file-form details').open = true")
        self.assertEqual(self.user.problems(), [])
        self.user.press("Use this choice", ".question")
        self.user.sees("Make a choice in each list first", ".file-form")
        self.answer(["--location", "East=2,West=3"])
        self.user.sees("2 rows were read", ".file-form")
        self.user.press("Reset all choices", "dialog")
        self.user.sees("Warehouse for “East”", ".file-form")

    def test_orders_are_not_taken_for_stock(self) -> None:
        self.open_console()
        self.upload(text("order_id,sku,quantity", "A1,MUG,2"))
        self.user.press("Continue", "dialog")
        self.user.sees("Nothing was changed", "dialog")
        self.user.sees("looks like open holds", ".file-form")

    def test_an_import_of_names_is_listed_and_keeps_a_barcode(self) -> None:
        self.holdfast("item", "put", "MUG", "--barcode", "2001")
        self.open_console()
        self.upload(text("sku,item_name,barcode", "MUG,Mug,"))
        self.preview()
        self.apply()
        self.user.sees("no undo", "main tbody:has(.mark)")
        self.assertEqual(self.items(), {"MUG": ("Mug", "2001")})

    def test_policies_need_no_quantity(self) -> None:
        self.holdfast("import", "-", stdin=STOCK)
        self.open_console()
        self.upload(text("sku,name,safety_stock", "MUG,Mug,3", "POT,,"))
        self.preview("Apply 2 changes")
        self.apply()
        self.upload(text("sku,on_hand,safety_stock", "POT,,4", "00417,2,"))
        self.answer(["--skip-empty"])
        self.preview("Apply 2 changes")
        self.apply()
        self.assertEqual(self.levels(), {"MUG": 50, "POT": 30, "00417": 2})
        self.assertEqual(self.levels("safety_stock"), {"MUG": 3, "POT": 4, "00417": 0})
        self.upload(text("sku,Minimum", "JUG,4"))
        self.set_option("map", "low_stock_threshold=Minimum")
        self.user.press("Continue", "dialog")
        self.user.sees("needs a quantity beside its policy. Lines: 2", "dialog")

    def test_marks_apply_to_new_levels_and_other_values_are_named(self) -> None:
        self.holdfast("stock", "set", "JUG", 3)
        self.holdfast("stock", "mark", "JUG", 3, "--as", "damaged")
        self.open_console()
        self.upload(text("sku,on_hand,damaged,retired", "MUG,12,4,0", "POT,5,0,1", "JUG,7,2,0"))
        self.preview("Damaged 0 4", "marks the stock level as retired", "values of 1 row are not imported")
        self.apply()
        self.assertEqual((self.levels(), self.levels("damaged")), ({"MUG": 12, "JUG": 7}, {"MUG": 4, "JUG": 3}))

    def test_a_net_feed_adds_the_confirmed_orders(self) -> None:
        self.holdfast("import", "-", stdin=STOCK)
        self.holdfast("order", "reserve", "o", "MUG=4")
        self.holdfast("order", "confirm", "o")
        self.open_console()
        self.upload(text("sku,available", "MUG,8"))
        self.enter_now("asOf")
        self.user.press("Continue", "dialog")
        self.user.sees("only available", ".question")
        self.answer(["--net-of", "confirmed"])
        self.preview("The units that the feed leaves out are added")
        self.apply()
        self.assertEqual(self.levels()["MUG"], 12)

    def test_large_changes_are_announced_before_and_after(self) -> None:
        self.holdfast("import", "-", stdin=STOCK)
        self.holdfast("settings", "largest_adjustment=100", "larger_adjustments_wait=yes")
        self.open_console()
        self.upload(text("sku,on_hand", "MUG,150", "POT,400", "JUG,101"))
        self.preview("2 changes of more than 100 units will need another person's approval")
        self.assertEqual(self.apply(), "Imported 1 change from upload. 2 changes await approval.")

    def test_a_sale_in_the_minute_of_counting_is_refused(self) -> None:
        self.holdfast("import", "-", stdin=STOCK)
        self.holdfast("count", "open", "c")
        self.holdfast("stock", "adjust", "MUG", -1, "--reason", "DAMAGE")
        minute = self.rows("export", "history", "--json")[-1]["time"][:16]
        self.open_console()
        self.upload(text("sku,counted,counted_at", f"MUG,9,{minute}:00Z"), "count")
        self.user.press("Continue", "dialog")
        self.user.sees("sold or moved in the minute of counting: MUG", "dialog")

    def test_the_stock_value_is_exact(self) -> None:
        self.holdfast("import", "-", stdin=text("sku,on_hand", "MUG,9007199254740991", "POT,3", "JUG,1"))
        self.open_console(width=390)
        self.upload(text("sku,cost", "MUG,10", "POT,0.000001"), "costs")
        self.user.press("Calculate")
        self.user.sees("The total on hand is 90,071,992,547,409,910.00. It leaves out 1 stock level")
        exported = self.user.export("For programs").read_text()
        self.assertIn("MUG,1,9007199254740991,10.00,90071992547409910.00,", exported)
        self.assertIn("POT,1,3,0.000001,0.000003,", exported)
        self.assertEqual(self.user.problems(), [])

    def test_a_file_over_a_limit_is_refused(self) -> None:
        self.open_console()
        self.choose(b" " * ((20 << 20) + 1))
        self.user.sees("larger than 20 MiB")
        self.upload(text("sku,on_hand", *(f"S{number},1" for number in range(10001))))
        self.user.sees("more than 10,000 rows", ".file-form")


class Lots(NewNode):
    def lots(self):
        return {row["lot"]: row["on_hand"] for row in self.rows("export", "stock", "--json") if row.get("on_hand")}

    def setUp(self):
        super().setUp()
        self.holdfast("import", "-", stdin=text("sku,lot,expires,on_hand", "MILK,L1,2099-01-20,10"))
        self.open_console()

    def test_a_stock_list_with_the_same_total(self):
        self.upload(text("sku,batch,expiry,on_hand", "MILK,L2,20.02.2099,7", "MILK,,,3"))
        self.preview("Lot L2, expires 2099-02-20", "Lot L1")
        self.apply()
        self.assertEqual(self.lots(), {"L2": 7, "": 3})

    def test_lots_without_dates_are_read_on_request(self):
        self.upload(text("sku,batch,on_hand", "MILK,L2,7", "MILK,,3"))
        self.answer(["--by-lot"])
        self.preview("Lot L2", "Lot L1")

    def test_unread_lots_are_announced(self):
        self.upload(text("sku,batch,on_hand", "MILK,L2,12"))
        self.preview("The lots in this file are not read")

    def test_a_lot_without_its_leading_zeros_is_refused(self):
        self.holdfast("stock", "set", "MILK", "28", "--lot", "0012")
        self.holdfast("lot", "block", "MILK", "0012")
        self.upload(text("sku,lot,expires,on_hand", "MILK,12,2099-02-20,28"))
        self.user.sees("2099-02-20", "dialog")  # a sample of the column
        self.preview("Lot 12")
        self.user.activate("dialog .preview button.first")
        self.user.sees("leading zeros", "body")
        self.assertEqual(self.lots(), {"0012": 28})

    def test_a_recall_must_be_in_the_ledger(self):
        self.upload(text("sku,lot,expires,on_hand,recalled", "MILK,L1,,12,1"))
        self.user.press("Continue", "dialog")
        self.user.sees("is recalled in the file, but not in the ledger", "dialog")
        self.holdfast("lot", "block", "MILK", "L1")
        self.preview()
        self.apply()
        self.assertEqual(self.lots(), {"L1": 12})

    def test_a_count_sheet(self):
        self.holdfast("count", "open", "c")
        self.upload(text("sku,lot,expires,counted", "MILK,L1,,4", "MILK,L2,2099-02-20,5"), "count")
        self.enter_now("countedAt")
        self.preview("Lot L2, expires 2099-02-20: 5")
        self.apply()
        self.holdfast("count", "post", "c")
        self.assertEqual(self.lots(), {"L1": 4, "L2": 5})


class Scoped(Uploading, AccessCase):
    size = 1

    def log_in(self, name: str, grant: Grant) -> None:
        self.environment = {"HOLDFAST_TOKEN": self.admin}
        self.set_user(name, grant)
        self.open_console(width=390, token=self.add_token(name))

    def test_the_keeper_of_one_warehouse_imports_into_it(self) -> None:
        self.log_in("kim", Grant(role=Grant.STOCK, warehouse=2))
        self.holdfast("warehouse", "put", 1, "--name", "Hamburg")
        self.holdfast("warehouse", "put", 2, "--name", "Munich")
        self.upload(workbook(sheet(("SKU", "Name", "On hand"), ("MUG", "Mug", 12))))
        self.preview("On hand in Munich new 12", "names and barcodes of 1 SKU are not imported")
        self.assertEqual(self.apply(), "Imported 1 change from upload.")
        self.upload(text("sku,warehouse,on_hand", "MUG,2,13", "POT,1,5"))
        self.preview("1 row is skipped, because your role does not cover")
        self.apply()
        self.upload(text("sku,warehouse,on_hand", "JUG,,7"))
        self.preview("On hand in Munich new 7")
        self.apply()
        self.assertEqual((self.levels(), self.items()), ({"MUG@2": 13, "JUG@2": 7}, {}))

    def test_a_reader_is_offered_no_import(self) -> None:
        self.set_user("ray", Grant(role=Grant.READ))
        self.open_console(token=self.add_token("ray"), text="Not available with your role")
        self.assertEqual(self.user.buttons(), [])


class Reader(Uploading, AccessCase):
    size = 1

    def test_a_reader_closes_a_month_in_one_warehouse(self) -> None:
        self.environment = {"HOLDFAST_TOKEN": self.admin}
        self.holdfast("import", "-", stdin=text("sku,warehouse,on_hand", "CUP,3,10", "CUP,4,500"))
        for warehouse, reason in ((3, "DAMAGE"), (4, "THEFT")):
            self.holdfast("stock", "adjust", "CUP", -2, "--warehouse", warehouse, "--reason", reason)
        self.set_user("rita", Grant(role=Grant.READ, warehouse=3))
        self.open_console(width=390, token=self.add_token("rita"), text="Not available with your role")
        self.user.visit("#/reports/movements", "Closing stock 8")
        today = datetime.datetime.now().astimezone()
        self.user.select("days", f"{today:%B %Y}", "main")
        self.user.sees(f"Period: {today:%Y-%m}-01 00:00")
        self.user.sees("Adjustments by reason DAMAGE")
        self.assertNotIn("THEFT", self.page.text("main"))
        self.assertEqual(self.user.problems(), [])
        self.upload(text("sku,cost", "CUP,1.5"), "costs")
        self.user.press("Calculate")
        self.user.sees("The total on hand is 12.00. It covers only the stock that your roles allow.")


if __name__ == "__main__":
    harness.main()
