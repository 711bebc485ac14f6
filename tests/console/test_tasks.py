#!/usr/bin/python3
"""A stock keeper's tasks in Chromium. Each runs with a mouse on a desktop, on a phone, and by keyboard alone.

The first reply to every command is lost, so each task also shows that its change is applied exactly once. Every form
and preview is checked with axe-core, in light colours on the desktop and in dark ones on the phone. All cases share one
browser and one node, and each has its own SKUs.
"""

import datetime
import itertools
import json
import pathlib
import sys
import unittest
import urllib.request
import uuid
from typing import Any, ClassVar

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from user import User, axe_source

from cluster import Cluster

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

HAMBURG, MUNICH = 1, 2
numbers = itertools.count(100)


class Shared:
    chromium: browser.Browser
    cluster: Cluster
    address: str


def call(method: str, service: str = "Ledger", **request: object) -> Any:
    url = f"http://{Shared.address}/holdfast.v1.{service}/{method}"
    sent = urllib.request.Request(url, json.dumps(request).encode(), {"Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(sent, timeout=harness.seconds(10)) as reply:
        return json.load(reply)


def ledger_time() -> float:
    return datetime.datetime.fromisoformat(call("Status", "Cluster")["currentTime"]).timestamp()


def command(method: str, verdict: str = "OK", **request: object) -> None:
    result = call(method, requestId=str(uuid.uuid4()), **request)
    if result["verdict"] != verdict:
        raise AssertionError(f"{method}: {result}")


def sell_weekly(order: str, *sold: tuple[str, int]) -> None:
    """Gives the stock levels enough history for a forecast."""
    for days in (1, 8, 15):
        occurred = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=days)
        command("DeductNow", orderId=f"{order}-{days}", lines=lines(*sold), occurredAt=occurred.isoformat())


def level(sku: str, *parts: str, warehouse: int = HAMBURG) -> list[int]:
    stock = call("GetStock", sku=sku, warehouse=warehouse)["stock"]
    return [stock[part] for part in parts or ("onHand",)]


def lines(*pairs: tuple[str, int], warehouse: int = 0) -> list[dict[str, object]]:
    return [{"sku": sku, "quantity": quantity, "warehouse": warehouse} for sku, quantity in pairs]


def setUpModule() -> None:  # noqa: N802
    axe_source()
    cluster = Cluster(1, election_timeout_ms=1000)
    unittest.addModuleCleanup(cluster.stop)
    cluster.start()
    Shared.cluster = cluster
    Shared.address = cluster.nodes[0].client_address
    Shared.chromium = browser.Browser()
    unittest.addModuleCleanup(Shared.chromium.close)
    command("PutWarehouse", warehouse=HAMBURG, name="Hamburg")
    command("PutWarehouse", warehouse=MUNICH, name="Munich")


class Case(harness.TestCase):
    """One tab for all cases of a class."""

    screen: ClassVar[dict[str, Any]] = {"width": 1280, "height": 800}
    has_pointer = True
    user: User

    @classmethod
    def setUpClass(cls) -> None:
        cls.user = User(Shared.chromium.open(f"http://{Shared.address}/#/settings", **cls.screen), cls.has_pointer)
        cls.addClassCleanup(cls.user.page.close)
        cls.user.sees("Settings", "main h1")
        cls.user.lose_first_replies()
        cls.user.keep_notices()
        cls.user.page.run("localStorage.setItem('holdfast.actor', 'Ann')")

    def setUp(self) -> None:
        self.page = self.user.page
        self.close_dialog()
        self.user.sent.clear()
        self.page.run("window.notices = []")
        self.page.run(
            "Object.keys(localStorage).forEach((key) => key.includes('draft') && localStorage.removeItem(key))"
        )
        self.tag = f"T{next(numbers)}"
        self.pot, self.mug, self.barcode = f"{self.tag}-POT", f"{self.tag}-MUG", f"4006381333{self.tag[1:]}"
        # The name comes first: the open page may look it up, and cache it, as soon as there is stock.
        command("PutItem", sku=self.pot, name="Red teapot", barcode=self.barcode)
        command("SetStock", sku=self.pot, onHand=20)
        command("SetStock", sku=self.mug, onHand=50)

    def tearDown(self) -> None:
        complaints = [each for each in self.page.complaints if "ERR_CONNECTION_RESET" not in each]
        self.page.complaints.clear()
        self.assertEqual(complaints, [])

    def close_dialog(self) -> None:
        self.page.run("document.querySelector('dialog')?.close()")
        self.page.wait("!document.querySelector('dialog')")  # it is removed in the next frame

    def check_accessibility(self) -> None:
        if self.has_pointer:  # the keyboard's screen is the same as the desktop's
            self.assertEqual(self.user.problems(), [])

    def preview(self, *texts: str) -> None:
        self.page.wait("document.querySelector('dialog[open]')")
        self.check_accessibility()
        self.user.sent.clear()
        self.user.press("Continue", "dialog")
        self.sees_preview(*texts)

    def sees_preview(self, *texts: str) -> None:
        for text in texts:
            self.user.sees(text, "dialog .preview")
        self.check_accessibility()
        self.assertEqual(self.user.sent, [], "a preview changes nothing")

    def apply(self, button: str, notice: str) -> None:
        self.user.press(button, "dialog .preview")
        self.assertIn(notice, self.page.wait("window.notices.shift()"))
        self.page.wait("!document.querySelector('dialog')")
        self.assertEqual(self.user.sent[1], {**self.user.sent[0], "resent": True})
        self.user.sent.clear()

    def refused(self, problem: str) -> None:
        self.user.press("Continue", "dialog")
        self.user.sees(problem, "dialog .told")

    def sheet(self, text: str | bytes) -> pathlib.Path:
        path: pathlib.Path = harness.WORK.new("sheet") / f"{self.tag}.csv"
        path.write_bytes(text.encode() if isinstance(text, str) else text)
        return path

    def column(self, position: int) -> str:
        """A JavaScript expression for the texts of a column of the last table, joined by commas."""
        rows = "[...[...document.querySelectorAll('main tbody')].at(-1).rows]"
        return f"{rows}.map((row) => row.cells[{position}].textContent).join()"


class Desktop(Case):
    def test_a_delivery_is_expected_and_received_in_part_and_damaged(self) -> None:
        user, po = self.user, f"{self.tag}-PO"
        user.visit("#/transfers", "Expect delivery")
        user.press("Expect delivery")
        user.fill(id=po)
        user.scan(self.barcode, self.mug)
        user.quantity(f"Quantity of {self.mug}", 1)
        user.type(f"[aria-label='Quantity of {self.pot}']", 10)
        user.type(f"[aria-label='Quantity of {self.mug}']", 6)
        self.preview(f"{self.pot} Red teapot Incoming in Hamburg 0 10 (+10)")
        self.apply("Expect 16 units", "is expected")
        self.assertEqual(level(self.pot, "onHand", "incoming"), [20, 10])

        user.visit(f"#/transfer/{po}", "Receive")
        user.press("Receive")
        user.type(f"[aria-label='Arrived: {self.pot}']", 7)
        user.type(f"[aria-label='Of which damaged: {self.pot}']", 2)
        self.preview("On hand in Hamburg 20 27 (+7)", "Damaged in Hamburg 0 2 (+2)", "3 units stay in transit")
        self.apply("Receive 13 units", "3 still in transit")
        self.assertEqual(level(self.pot, "onHand", "damaged", "incoming") + level(self.mug), [27, 2, 3, 56])

        user.sees("partly received")
        user.sees("2", "main td[data-head='Of which damaged']:not(:empty)")
        user.press("Cancel the rest")
        self.preview("Incoming in Hamburg 3 0")
        self.apply("Cancel 3 units", "is closed")
        self.assertEqual(level(self.pot, "onHand", "incoming"), [27, 0])

    def test_the_legend_of_a_stock_level_begins_with_its_time(self) -> None:
        self.user.visit(f"#/stock/{self.pot}", "Now:")
        self.assertRegex(self.page.text(".graph .legend"), r"^Now:\s+\d+ on hand\s+\d+ reserved$")

    def test_a_stock_level_has_one_main_action(self) -> None:
        user, tools = self.user, "header.page .tools"
        user.visit(f"#/stock/{self.pot}?warehouse={MUNICH}", "not stocked")
        self.assertEqual(self.page.text(tools).splitlines(), ["More actions", "Set quantity"])
        user.visit(f"#/stock/{self.pot}", "Adjust")
        self.assertEqual(self.page.text(tools).splitlines(), ["More actions", "Adjust"])
        user.press("More actions")
        self.check_accessibility()
        user.press("Edit policy")
        user.press("Close", "dialog")
        self.page.wait("document.activeElement.textContent === 'More actions'")
        self.assertNotIn("Edit policy", self.page.text(tools))

    def test_adjust_warns_of_an_open_delivery(self) -> None:
        user, po = self.user, f"{self.tag}-PO"
        command("ShipTransfer", transferId=po, fromOutside=True, toWarehouse=HAMBURG, lines=lines((self.pot, 12)))
        user.visit(f"#/stock/{self.pot}", "Adjust")
        user.press("Adjust")
        user.fill(units=12, reason="RECEIVE")
        self.preview("booked twice", "Add 12 anyway")
        user.press("Back", "dialog")
        user.press("Show its deliveries", "dialog")
        user.sees(f"Transfers of {self.pot}")
        self.page.wait(f"{self.column(0)} === '{po}'")

    def test_stock_is_moved_and_shipped(self) -> None:
        user = self.user
        user.start(f"#/stock/{self.pot}", "Move")
        user.type(f"[aria-label='Quantity of {self.pot}']", 4)
        self.preview("On hand in Hamburg 20 16", "On hand in Munich 0 4")
        self.apply("Move 4 units", "Moved 4 units to Munich")
        self.assertEqual(level(self.pot) + level(self.pot, warehouse=MUNICH), [16, 4])

        user.pick("Move")
        user.choose("Ship")
        user.select("from", "Munich")
        user.select("to", "Hamburg")
        user.scan(self.barcode, self.barcode, self.barcode)
        self.preview("On hand in Munich 4 1", "Incoming in Hamburg 0 3")
        self.apply("Ship 3 units", "in transit to Hamburg")
        self.assertEqual(level(self.pot, "onHand", "incoming") + level(self.pot, warehouse=MUNICH), [16, 3, 1])

    def test_an_order_is_extended_confirmed_shipped_and_returned(self) -> None:
        user = self.user
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 5), (self.mug, 2)), ttl="3600s")
        user.visit(f"#/order/{self.tag}", "Extend")
        user.press("Extend")
        user.fill(duration=48)
        self.preview("Hold expires")
        self.apply("Extend hold", "is held until")
        expiry = datetime.datetime.fromisoformat(call("GetOrder", orderId=self.tag)["order"]["expiresAt"])
        self.assertAlmostEqual(expiry.timestamp() - ledger_time(), 48 * 3600, delta=3600)

        user.press("Confirm")
        self.preview("Status open confirmed")
        self.apply("Confirm order", "was confirmed")
        self.assertEqual(level(self.pot, "confirmed"), [5])

        user.press("Ship")
        user.type(f"[aria-label='Ship: {self.mug}']", 1)
        self.preview("On hand in Hamburg 20 15", "1 unit stays held")
        self.apply("Ship 6 units", "has shipped 6 units")

        user.press("Take return")
        user.type(f"[aria-label='Returned: {self.pot}']", 2)
        user.select("condition", "In inspection")
        self.preview("On hand in Hamburg 15 17 (+2)", "In inspection in Hamburg 0 2")
        self.apply("Return 2 units", "Returned 2 units")
        self.assertEqual(
            level(self.pot, "onHand", "inspection") + level(self.mug, "onHand", "reserved"), [17, 2, 49, 1]
        )

    def test_an_order_is_cancelled(self) -> None:
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 2)))
        self.user.visit(f"#/order/{self.tag}", "Cancel order")
        self.user.press("Cancel order")
        self.user.fill(reason="CUSTOMER_CANCELLED")
        self.preview("On hand in Hamburg 18 20", "Sold units go back on sale")
        self.apply("Cancel order", "was cancelled")
        self.assertEqual(level(self.pot, "onHand", "reserved"), [20, 0])

    def test_a_loss_that_has_happened_is_recorded_anyway(self) -> None:
        user = self.user
        user.visit(f"#/stock/{self.pot}", "Adjust")
        user.press("Adjust")
        user.choose("Remove")
        user.fill(units=23, reason="LOST")
        self.assertNotIn("Record this anyway", self.page.text("dialog"))
        self.refused("Only 20 on hand")
        user.tick("dialog [name=force]")
        self.preview("On hand 20 0", "Shortfall 0 3 (+3)", "recorded as forced")
        self.apply("Remove 23 anyway", "The shortfall is 3")
        user.sees("shortfall of 3")
        user.sees("forced, LOST")

        user.press("Adjust")
        user.fill(units=5, reason="FOUND")
        self.preview("On hand 0 2 (+2)", "Shortfall 3 0")
        self.apply("Add 5", "2 on hand now")

    def test_a_count_is_opened_scanned_reviewed_and_posted(self) -> None:
        user = self.user
        user.visit("#/counts", "Open count")
        user.press("Open count")
        user.fill(id=self.tag)
        user.choose("Selected SKUs")
        user.scan(self.pot, self.mug)
        self.preview("Count of some SKUs in Hamburg")
        self.apply("Open count of 2 SKUs", "is open")

        user.sees("0 of 2")
        user.scan(self.barcode, self.barcode, "0000", self.barcode, self.mug)
        user.sees("“0000” is not a known SKU or barcode")
        user.type(f"[aria-label='Quantity of {self.mug}']", 50)
        self.check_accessibility()
        user.press("Submit 2 SKUs")
        self.sees_preview("Red teapot 3")
        self.apply("Submit 2 SKUs", "Submitted 2 SKUs")

        user.activate("[aria-label='Dismiss 0000']")
        user.choose("Differences", "main")
        self.page.wait(f"{self.column(3)} === '\u221217'")
        user.press("Review and post")
        self.sees_preview("Red teapot 20 3 (\u221217)")
        self.apply("Post 1 difference", "was posted")
        self.assertEqual(level(self.pot) + level(self.mug), [3, 50])
        self.assertEqual(call("GetCount", countId=self.tag)["count"]["state"], "POSTED")

    def test_a_count_is_submitted_and_posted_in_three_clicks(self) -> None:
        user = self.user
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}])
        user.visit(f"#/count/{self.tag}", "Enter quantities")
        user.scan(self.barcode, self.barcode)
        user.press("Submit and post")
        self.sees_preview("Red teapot 2")
        user.press("Submit 1 SKU", "dialog")
        user.sees("Red teapot 20 2 (\u221218)", "dialog .preview")
        self.assertIn("Submitted 1 SKU", self.page.wait("window.notices.shift()"))
        self.assertEqual(level(self.pot), [20])
        user.sent.clear()
        self.apply("Post 1 difference", "was posted")
        self.assertEqual(level(self.pot), [2])

    def test_a_sheet_is_imported_and_undone(self) -> None:
        user, new = self.user, f"{self.tag}-NEW"
        rows = f'{self.pot};Hamburg;35;4;\r\n{self.mug};Hamburg;50;;\r\n{new};munich;8;;"Jug; ""large"""\r\n'
        user.visit("#/import", "Choose a file")
        user.choose_file("Choose a file", self.sheet(f"\ufeffArticle;Location;Qty;Minimum;Name\r\n{rows}"))
        user.press("Read “Location” as Warehouse", "dialog")
        user.sees("3 rows were read", "dialog")
        user.select("column-low_stock_threshold", "Minimum")
        user.sees("Minimum as low_stock_threshold", "dialog")
        self.preview("On hand in Hamburg 20 35 (+15)", "threshold in Hamburg 0 4", "On hand in Munich new 8")
        self.apply("Apply 4 changes", "Imported 4 changes")
        self.assertEqual(level(self.pot, "onHand", "lowStockThreshold") + level(new, warehouse=MUNICH), [35, 4, 8])
        self.assertEqual(call("GetItem", sku=new)["item"]["name"], 'Jug; "large"')

        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 3)))
        user.sees(f"{self.tag}.csv")
        user.press("Undo", "main tbody tr:first-child")
        self.preview("On hand in Hamburg 32 17", "threshold in Hamburg 4 0", "import created remains, with 0 units")
        self.apply("Undo import", "2 stock levels restored. 1 stock level that the import created remains")
        self.assertEqual(level(self.pot, "onHand", "lowStockThreshold") + level(new, warehouse=MUNICH), [17, 0, 0])

    def test_many_policies_are_edited_at_once(self) -> None:
        user = self.user
        user.visit(f"#/stocks?sku={self.tag}-", "Red teapot")
        user.press("Edit policies")
        user.fill(lowStockThreshold=5, reason="SEASON")
        self.preview(f"{self.mug} Low-stock threshold in Hamburg 0 5")
        self.apply("Save 2 policies", "2 policies were saved")

        user.tick(f"[aria-label='Select {self.pot}']")
        user.press("Edit 1 policy")
        user.fill(safetyStock=20, reason="SEASON")
        self.preview("leaves nothing for sale in 1 stock level")
        self.apply("Save policy", "0 available")
        parts = ("lowStockThreshold", "safetyStock")
        self.assertEqual(level(self.pot, *parts) + level(self.mug, *parts), [5, 20, 5, 0])

    def test_an_item_is_edited_and_units_are_marked(self) -> None:
        user = self.user
        user.start(f"#/stock/{self.pot}", "Edit item")
        user.fill(name="<b>Blue</b> teapot")
        self.preview("Name Red teapot <b>Blue</b> teapot")
        self.apply("Save item", "was saved")
        user.sees("<b>Blue</b> teapot · Hamburg", "main h1")
        self.assertEqual(call("GetItem", sku=self.pot)["item"]["barcode"], self.barcode)

        user.pick("Change condition")
        user.fill(units=3, reason="DAMAGE")
        self.preview("Damaged 0 3", "Available 20 17")
        self.apply("Mark 3 as damaged", "17 available")
        self.assertEqual(level(self.pot, "onHand", "damaged"), [20, 3])

    def test_a_warehouse_is_added_and_edited(self) -> None:
        user, number = self.user, next(numbers)
        user.visit("#/warehouses", "Munich")
        user.press("Add warehouse")
        user.fill(name=f"Store {number}", number=number)
        self.preview(f"Name none Store {number}")
        self.apply("Save warehouse", "was saved")
        user.sees(f"Store {number}")
        user.press("Edit", "main tbody tr:last-child")
        user.tick("dialog [name=enabled]")
        self.preview("Accepts orders yes no", "goes off sale")
        self.apply("Save warehouse", "was saved")
        saved = call("GetWarehouse", warehouse=number)["warehouse"]
        self.assertEqual((saved["name"], saved["enabled"]), (f"Store {number}", False))

    def test_a_cycle_count_is_opened_from_an_abc_class(self) -> None:
        user = self.user
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 1), (self.mug, 40)))
        user.visit(f"#/reports/abc?sku={self.tag}-", "Class A 1 SKU 40 units sold")
        user.press("Open cycle count")
        user.fill(id=self.tag)
        self.preview(f"{self.mug} to count")
        self.apply("Open count of 1 SKU", "is open")
        to_count = call("ListCountLines", countId=self.tag, which="TO_COUNT")["lines"]
        self.assertEqual([line["sku"] for line in to_count], [self.mug])

        user.press("Cancel count")
        self.preview("Status open cancelled")
        self.apply("Cancel count", "was cancelled")
        self.assertEqual(call("GetCount", countId=self.tag)["count"]["state"], "CANCELLED")

    def test_reorder_suggestions_are_applied(self) -> None:
        user = self.user
        sell_weekly(self.tag, (self.pot, 4), (self.mug, 9))
        command("SetStock", sku=f"{self.tag}-NEW", onHand=900)
        command("DeductNow", orderId=self.tag, lines=lines((f"{self.tag}-NEW", 800)))
        user.visit(f"#/reports/reorder?sku={self.tag}-", "Red teapot")
        user.sees("Too little history for 1 stock level")
        user.press("Apply suggestions")
        self.preview("Low-stock threshold in Hamburg 0")
        previewed = self.page.run(
            "[...document.querySelectorAll('dialog .changes tbody tr')].map((row) => "
            "[row.querySelector('.name').textContent, Number(row.cells[2].textContent.replaceAll(',', ''))])"
        )
        self.apply("Save 2 policies", "You can undo this")
        self.assertEqual(dict(previewed), {sku: level(sku, "lowStockThreshold")[0] for sku in (self.pot, self.mug)})
        self.assertGreater(min(dict(previewed).values()), 0)
        self.assertEqual(level(self.pot, "safetyStock"), [0])

    def test_a_report_can_go_by_the_time_of_occurrence(self) -> None:
        sell_weekly(self.tag, (self.pot, 4))
        self.user.visit(f"#/reports/best-sellers?sku={self.pot}&days=7", "Net units sold 12")
        self.user.visit(f"#/reports/best-sellers?sku={self.pot}&days=7&by=occurred", "Net units sold 4")

    def test_one_search_finds_skus_names_barcodes_orders_and_transfers(self) -> None:
        user, order, truck = self.user, f"order-{self.tag}", f"truck-{self.tag}"
        command("PutItem", sku=self.mug, name=f"Mug of {self.tag}x clay")
        command("Reserve", orderId=order, lines=lines((self.pot, 1)))
        command("ShipTransfer", transferId=truck, toWarehouse=MUNICH, lines=lines((self.pot, 1)))
        user.visit("#/counts", "Counts")
        searches = ((f"{self.tag}-p".lower(), self.pot), (f"clay {self.tag}x", self.mug), (self.barcode, self.pot))
        for text, found in (*searches, (order, order), (truck, truck)):
            user.type("#search input", text)
            user.sees(f"Results for “{text}”")
            links = self.page.run("[...document.querySelectorAll('main tbody a')].map((link) => link.textContent)")
            self.assertEqual(links, [found])
        for text, title in ((truck, f"Transfer {truck}"), (order, f"Order {order}"), (self.barcode, self.pot)):
            user.type("#search input", text)
            user.sees(f"Results for “{text}”")
            self.page.press("Enter")
            user.sees(title, "main h1")

    def test_the_menu_leads_to_a_pending_approval(self) -> None:
        user = self.user
        command("ChangeSettings", largestAdjustment=10, largerAdjustmentsWait=True)
        self.addCleanup(command, "ChangeSettings", largestAdjustment=0, largerAdjustmentsWait=False)
        command("AdjustStock", "AWAITS_APPROVAL", sku=self.pot, change=30, reason="FOUND", actor="Tom")
        user.visit("#/overview", "Pending approvals 1")
        if self.screen["width"] < 600:
            self.assertEqual(self.page.run("document.querySelector('#pages').checkVisibility()"), False)
            user.press("Menu", "#top")
        user.sees("Approvals 1 pending", "#pages")
        self.check_accessibility()
        user.press("Approvals", "#pages")
        user.sees("Approvals", "main h1")
        user.sees("Red teapot")
        self.check_accessibility()
        user.press("Approve", "main tbody")
        self.preview("On hand 20 50")
        self.apply("Approve +30", "Approved +30")
        self.assertEqual(level(self.pot), [50])
        self.page.wait("document.querySelector('#pages .badge').hidden")


class Phone(Desktop):
    screen: ClassVar[dict[str, Any]] = {"width": 360, "height": 740, "dark": True}


class Keyboard(Desktop):
    has_pointer = False


class Guards(Case):
    """Invalid input, and changes that others make meanwhile."""

    def check_accessibility(self) -> None:
        """The tasks check these dialogs."""

    def start_import(self, text: str | bytes) -> None:
        self.close_dialog()
        self.user.visit("#/import", "Choose a file")
        self.user.choose_file("Choose a file", self.sheet(text))

    def test_a_sheet_with_problems_changes_nothing(self) -> None:
        rows = (
            f"{self.pot},1,1",
            f'{self.mug},"1,000",1',
            "5.36E+05,1,1",
            f"{self.pot},2,1",
            "A,1,Rome",
            "B,1,1,7",
            ",3,1",
        )
        self.start_import("sku,on_hand,warehouse\n" + "\n".join(rows))
        self.refused("Nothing was changed")
        for problem in (
            'Line 3: on_hand "1,000" is ambiguous',
            'Line 4: sku "5.36E+05" looks like an id that was converted to a number',
            f'Line 5: sku "{self.pot}" is a duplicate of line 2',
            "Warehouse for “Rome”",
            "Line 7: the row has 4 cells",
            "Line 8: missing sku",
        ):
            self.user.sees(problem, ".file-form")
        self.assertEqual(level(self.pot), [20])

    def test_a_file_that_is_no_sheet_is_refused(self) -> None:
        for content, problem in (
            (b"sku,on_hand\nCAF\xc9,1\n", "not valid UTF-8"),
            (b"PK\x03\x04", "workbook is damaged"),
            (b'sku,on_hand\n"A,1\nB,2\n', "quote"),
            (b"sku,on_hand\n", "has no rows"),
        ):
            self.start_import(content)
            self.user.press("Continue", "dialog")
            self.user.sees(problem, "dialog")

    def test_an_import_does_not_overwrite_a_sale_since_the_preview(self) -> None:
        self.start_import(f"sku\ton_hand\n{self.pot}\t30\n{self.mug}\t60\n".encode("utf-16"))
        self.preview("20 30")
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 1)))
        self.apply("Apply 2 changes", "1 change was not applied")
        self.user.sees("The stock level changed after the preview")
        self.assertEqual(level(self.pot) + level(self.mug), [19, 60])

    def test_an_edited_export_skips_what_was_sold_since(self) -> None:
        formula = f"{self.tag}-X "
        command("SetStock", sku=formula, onHand=20)
        path = self.sheet("")
        exported = harness.holdfast("export", "stock", path, "--sku-prefix", f"{self.tag}-", endpoints=Shared.address)
        self.assertEqual(exported.returncode, 0, exported.stderr)
        command("DeductNow", orderId=self.tag, lines=lines((self.mug, 1)))
        self.start_import(path.read_text().replace(",1,20,", ",1,25,").replace(",1,50,", ",1,55,"))
        self.preview("1 row is skipped")
        self.apply("Apply 2 changes", "Imported 2 changes")
        self.assertEqual(level(self.pot) + level(formula) + level(self.mug), [25, 25, 49])

    def test_a_sheet_with_a_time_keeps_the_sales_since(self) -> None:
        moment = int(ledger_time()) + 2  # the field takes whole seconds
        harness.wait_until(lambda: ledger_time() > moment + 0.01, "the sheet's time has passed")
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 3)))
        self.start_import(f"sku,on_hand\n{self.pot},30\n")
        local = f"new Date({moment}000).toLocaleString('sv').replace(' ', 'T')"
        self.page.wait(f"document.querySelector('dialog [name=asOf]').value = {local}")
        self.preview("17 27 (+10)", "are added to the file's quantities")
        self.apply("Apply 1 change", "Imported 1 change")
        self.assertEqual(level(self.pot), [27])

    def test_scans_survive_a_reload_and_a_later_sale_is_no_difference(self) -> None:
        user = self.user
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}])
        user.visit(f"#/count/{self.tag}", "Enter quantities")
        user.scan(self.barcode)
        user.type(f"[aria-label='Quantity of {self.pot}']", 19)
        draft = f"localStorage[Object.keys(localStorage).find((key) => key.endsWith(' {self.tag}'))]"
        scanned_ms = self.page.run(f"JSON.parse({draft}).entries[0].at")
        harness.wait_until(lambda: ledger_time() * 1000 > scanned_ms + 10, "the time of the scan has passed")
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 5)))
        self.page.reload()
        user.keep_notices()
        user.press("Submit 1 SKU")
        self.sees_preview("Red teapot 19")
        self.apply("Submit 1 SKU", "Submitted")
        user.press("Review and post")
        self.sees_preview("15 14 (\u22121)")
        self.apply("Post 1 difference", "was posted")
        self.assertEqual(level(self.pot), [14])

    def test_a_scan_outside_of_the_scan_field_is_not_misread(self) -> None:
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}])
        self.user.visit(f"#/count/{self.tag}", "Enter quantities")
        self.user.keys(self.barcode, suffix=("Enter",))  # a slow scanner; digits are shortcuts on other pages
        self.user.type(f"[aria-label='Quantity of {self.pot}']", self.barcode)
        self.user.press("Submit 1 SKU")
        self.user.sees("looks like a barcode", "dialog .told")

    def test_a_large_import_is_previewed_and_undone_whole(self) -> None:
        skus = [f"{self.tag}-{number:04d}" for number in range(1100)]  # the ledger undoes 1,000 at a time
        self.start_import("sku,qty\n" + "".join(f"{sku},7\n" for sku in skus))
        self.preview("1,100 stock levels are new")
        self.user.press("Show all 1,100 changes", "dialog")
        self.user.sees(skus[-1], "dialog .preview")
        self.apply("Apply 1,100 changes", "Imported 1,100 changes")
        self.assertEqual(level(skus[0]) + level(skus[-1]), [7, 7])
        self.user.sees(f"{self.tag}.csv")
        self.user.press("Undo", "main tbody tr:first-child")
        self.preview("Show all 1,100 changes")
        self.apply("Undo import", "1,100 stock levels restored")
        self.assertEqual(level(skus[0]) + level(skus[-1]), [0, 0])

    def test_a_second_shelf_is_added(self) -> None:
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}])
        command("SubmitCount", countId=self.tag, lines=lines((self.pot, 12)))
        self.user.visit(f"#/count/{self.tag}", "Enter quantities")
        self.user.scan(self.barcode, self.barcode)
        self.user.press("Submit 1 SKU")
        self.user.sees("Choose whether to add or to replace", "dialog .told")
        self.user.choose("Replace")
        self.preview("Red teapot 12 2", "replaces the earlier quantity")
        self.user.press("Back", "dialog")
        self.user.choose("Add")
        self.preview("Red teapot 12 14")
        self.apply("Submit 1 SKU", "Submitted")
        self.assertEqual(call("ListCountLines", countId=self.tag)["lines"][0]["counted"], 14)

    def test_a_receipt_is_all_or_nothing(self) -> None:
        user = self.user
        command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=HAMBURG, lines=lines((self.pot, 10)))
        user.visit(f"#/transfer/{self.tag}", "Receive")
        user.press("Receive")
        user.fill(arrived0=11)
        self.refused("only 10 in transit")
        user.fill(arrived0=3, damaged0=4)
        self.refused("4 damaged, but only 3 arrived")
        user.fill(arrived0=10)
        self.preview("20 30")
        command("ReceiveTransfer", transferId=self.tag, lines=lines((self.pot, 1)))
        user.press("Receive 10 units", "dialog")
        user.sees("only 9 in transit", "dialog .told")
        self.assertEqual(level(self.pot, "onHand", "damaged", "incoming"), [21, 0, 9])

    def test_a_move_needs_available_units_and_another_warehouse(self) -> None:
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 15)))
        self.user.start(f"#/stock/{self.pot}", "Move")
        self.user.type(f"[aria-label='Quantity of {self.pot}']", 6)
        self.refused("only 5 available in Hamburg")
        self.user.select("to", "Hamburg")
        self.refused("The source and the destination are the same")

    def test_cancelling_does_not_restock_what_shipped_after_the_preview(self) -> None:
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 5)))
        self.user.visit(f"#/order/{self.tag}", "Cancel order")
        self.user.press("Cancel order")
        self.user.fill(reason="NOT_PAID")
        self.preview("Held by this order")
        command("Deduct", orderId=self.tag)
        self.user.press("Cancel order", "dialog .preview")
        self.user.sees("This order has shipped", "dialog .told")
        self.assertEqual(level(self.pot), [15])

    def test_a_late_payment_confirms_a_released_order(self) -> None:
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 5)))
        command("Release", orderId=self.tag)
        self.user.visit(f"#/order/{self.tag}", "Confirm")
        self.user.press("Confirm")
        self.preview("reserved again if they are still available")
        self.apply("Confirm order", "was confirmed")
        self.assertEqual(level(self.pot, "reserved", "confirmed"), [5, 5])

    def test_a_count_is_not_posted_with_a_difference_that_was_not_previewed(self) -> None:
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}, {"sku": self.mug}])
        command("SubmitCount", countId=self.tag, lines=lines((self.pot, 19)))
        self.user.visit(f"#/count/{self.tag}", "Review and post")
        self.user.press("Review and post")
        self.sees_preview("20 19")
        command("SubmitCount", countId=self.tag, lines=lines((self.mug, 5)))
        self.user.press("Post 1 difference", "dialog")
        self.user.sees("the preview was out of date", "dialog .told")
        self.user.sees("50 5", "dialog .preview")
        self.assertEqual(level(self.pot) + level(self.mug), [20, 50])
        self.apply("Post 2 differences", "was posted")
        self.assertEqual(level(self.pot) + level(self.mug), [19, 5])

    def test_an_order_is_not_cancelled_after_a_part_has_shipped(self) -> None:
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 5)))
        self.user.visit(f"#/order/{self.tag}", "Cancel order")
        self.user.press("Cancel order")
        self.user.fill(reason="NOT_PAID")
        self.preview("Held by this order in Hamburg 5 0")
        command("Deduct", orderId=self.tag, lines=lines((self.pot, 2)))
        self.user.press("Cancel order", "dialog .preview")
        self.user.sees("use “Cancel the rest”", "dialog .told")
        self.assertEqual(level(self.pot, "onHand", "reserved"), [18, 3])

    def test_a_double_click_or_a_held_key_does_not_skip_the_preview(self) -> None:
        self.user.visit(f"#/stock/{self.pot}", "Adjust")
        self.user.press("Adjust")
        self.user.fill(units=5, reason="FOUND")
        self.preview("20 25")
        tab = self.page.tab
        # Playwright's keyboard cannot repeat a key without pressing it first.
        devtools = tab.context.new_cdp_session(tab)
        devtools.send("Input.dispatchKeyEvent", {"type": "keyDown", "key": "Enter", "text": "\r", "autoRepeat": True})
        tab.keyboard.up("Enter")
        self.page.locate("dialog .preview button", "Add 5").hover()
        tab.mouse.down(click_count=2)  # only the second click of a double click
        tab.mouse.up(click_count=2)
        self.assertIs(self.page.settled("document.querySelector('dialog .preview .first').disabled"), False)
        self.assertEqual(self.user.sent, [])
        self.apply("Add 5", "25 on hand now")

    def test_a_selected_suggestion_is_the_one_in_the_table(self) -> None:
        sell_weekly(self.tag, (self.pot, 9))
        self.user.visit(f"#/reports/reorder?sku={self.pot}", "Red teapot")
        cell = "document.querySelector('main td[data-head=\"Suggested threshold\"]').textContent"
        before = self.page.settled(cell)
        self.user.type("main [name=lead]", 70)
        suggested = self.page.wait(f"{cell} !== '{before}' && {cell}")
        self.user.tick(f"[aria-label='Select {self.pot}']")
        self.user.press("Apply 1 selected")
        self.preview(f"Low-stock threshold in Hamburg 0 {suggested} ")


class Rules(Case):
    """Forced movements, commands that wait, warnings, and results that surprise."""

    def check_accessibility(self) -> None:
        """The tasks check these dialogs."""

    def start(self, address: str, button: str, **fields: object) -> None:
        self.close_dialog()
        self.user.start(address, button)
        self.user.fill(**fields)

    def require_approvals(self) -> None:
        command("ChangeSettings", largestAdjustment=10, largerAdjustmentsWait=True)
        self.addCleanup(command, "ChangeSettings", largestAdjustment=0, largerAdjustmentsWait=False)

    def approve(self, text: str, *preview: str) -> None:
        self.user.visit("#/approvals", text)
        self.user.press("Approve", "main tbody")
        self.preview(*preview)

    def test_a_refused_shipment_is_recorded_anyway(self) -> None:
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 5)))
        command("SetStock", sku=self.pot, onHand=2, force=True)
        self.start(f"#/order/{self.tag}", "Ship")
        self.refused("only 2 can be shipped")
        self.user.tick("dialog [name=force]")
        self.preview("Shortfall in Hamburg 0 3")
        self.apply("Ship 5 units anyway", "has shipped 5 units")
        self.assertEqual(level(self.pot, "onHand", "shortfall"), [0, 3])

    def test_the_shipment_of_a_released_order_is_recorded(self) -> None:
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 5)))
        command("Release", orderId=self.tag)
        command("Reserve", orderId=f"{self.tag}-cart", lines=lines((self.pot, 20)))
        self.start(f"#/order/{self.tag}", "Record shipment")
        self.preview("On hand in Hamburg 20 15", "recorded as forced")
        self.apply("Ship 5 units anyway", "has shipped 5 units")
        self.assertEqual(level(self.pot, "onHand", "overcommitted"), [15, 5])

    def test_a_move_that_has_happened_is_recorded_anyway(self) -> None:
        self.start(f"#/stock/{self.pot}", "Move")
        self.user.type(f"[aria-label='Quantity of {self.pot}']", 21)
        self.refused("only 20 available")
        self.user.tick("dialog [name=force]")
        self.preview("Shortfall in Hamburg 0 1", "On hand in Munich 0 21")
        self.apply("Move 21 units anyway", "Moved 21 units")
        self.assertEqual(level(self.pot, "shortfall") + level(self.pot, warehouse=MUNICH), [1, 21])

    def test_damaged_units_are_shipped_and_received_as_damaged(self) -> None:
        command("MarkStock", sku=self.pot, quantity=3, condition="DAMAGED")
        self.start(f"#/stock/{self.pot}", "Move")
        self.user.choose("Ship")
        self.user.fill(id=self.tag)
        self.user.select("condition", "Damaged")
        self.page.run("document.querySelector('dialog [name=expected]').value = '2099-01-01'")
        self.refused("Leave it empty")
        self.page.run("document.querySelector('dialog [name=expected]').value = ''")
        self.preview("Damaged in Hamburg 3 2")
        self.apply("Ship 1 unit", "in transit to Munich")
        self.start(f"#/transfer/{self.tag}", "Receive")
        self.user.sees("Condition Damaged")
        self.preview("Damaged in Munich 0 1")
        self.apply("Receive 1 unit", "It is complete")
        self.assertEqual(level(self.pot, "damaged") + level(self.pot, "damaged", warehouse=MUNICH), [2, 1])

    def test_a_lost_transfer_waits_and_is_approved(self) -> None:
        command("ShipTransfer", transferId=self.tag, toWarehouse=MUNICH, lines=lines((self.pot, 15)))
        self.require_approvals()
        self.start(f"#/transfer/{self.tag}", "Cancel the rest", reason="LOST", actor="Tom")
        self.user.choose("Lost in transit")
        self.preview()
        self.apply("Write off 15 units", "is pending")
        self.assertEqual(level(self.pot, "incoming", warehouse=MUNICH), [15])
        self.page.run("localStorage.setItem('holdfast.actor', 'Ann')")
        self.approve(f"Cancellation of {self.tag}", "Units removed")
        self.apply("Approve \u221215", "Approved")
        self.assertEqual(level(self.pot) + level(self.pot, "incoming", warehouse=MUNICH), [5, 0])

    def test_an_approved_undo_is_continued_and_names_what_needs_attention(self) -> None:
        skus = [f"{self.tag}-{number:04d}" for number in range(1001)]  # two parts
        rows = [{"setStock": {"sku": sku, "onHand": 70, "importId": self.tag, "requestId": sku}} for sku in skus]
        call("Execute", commands=rows)
        command("Reserve", orderId=self.tag, lines=lines((skus[0], 2)))
        self.require_approvals()
        command("UndoImport", "AWAITS_APPROVAL", importId=self.tag, actor="Tom")
        self.approve(f"Undo of import {self.tag}", f"{skus[0]} Needs attention in Hamburg overcommitted", "70 0")
        self.assertEqual(level(skus[0]), [70])
        self.apply("Approve undo", f"1,001 stock levels restored. {skus[0]} in Hamburg: overcommitted")
        self.assertEqual(level(skus[0]) + level(skus[-1]), [0, 0])

    def test_an_undo_names_a_level_that_it_cannot_restore(self) -> None:
        command("SetStock", sku=self.pot, onHand=700, importId=self.tag)
        command("SetStock", sku=self.pot, onHand=690)
        self.start("#/import", "Undo by id", id=f"{self.tag}-unknown")
        self.refused("This import cannot be undone")
        self.user.fill(id=self.tag)
        self.preview("Needs attention in Hamburg not restored", "changes no quantity")
        self.apply("Undo import", f"{self.pot} in Hamburg: not restored")

    def test_a_return_says_which_units_were_not_restocked(self) -> None:
        sold = harness.instant()
        command("SetStock", sku=self.pot, onHand=20)
        self.require_approvals()
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 500)), occurredAt=sold)
        self.start(f"#/order/{self.tag}", "Take return")
        self.preview()
        self.apply("Return 500 units", "only 10 of 500 units restocked")
        self.assertEqual(level(self.pot), [30])

    def test_a_mistaken_sale_is_cancelled_after_a_recount(self) -> None:
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 3), (self.mug, 1)))
        harness.instant()
        command("SetStock", sku=self.pot, onHand=20)
        self.start(f"#/order/{self.tag}", "Cancel order", reason="MISTAKE")
        self.preview("20 23", f"Set or counted since the sale: {self.pot}. ")
        self.user.press("Back", "dialog")
        self.user.tick("dialog [name=mistake]")
        self.preview("20 20", "49 50")
        self.apply("Cancel order", "was cancelled")
        self.assertEqual(level(self.pot) + level(self.mug), [20, 50])

    def test_previews_point_out_results_that_surprise(self) -> None:
        command("MarkStock", sku=self.pot, quantity=3, condition="DAMAGED")
        command("SetPolicy", sku=self.pot, backorderLimit=8)
        self.start(f"#/stock/{self.pot}", "Adjust", units=3, reason="DAMAGE")
        self.user.choose("Remove")
        self.preview("leaves the 3 that are damaged or in inspection")
        self.start(f"#/stock/{self.pot}", "Set", onHand=0, reason="COUNT")
        self.preview("8 units can still be backordered", "3 units will no longer count as damaged")

        command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=HAMBURG, lines=lines((self.mug, 4)))
        command("ReceiveTransfer", transferId=self.tag)
        self.start(f"#/stock/{self.mug}", "Expect delivery", id=self.tag)
        self.preview("was already received (4 units")

    def test_the_settings_of_version_5_are_listed(self) -> None:
        self.user.visit("#/settings", "keep_missing_marks")
        self.user.sees("larger_deliveries_wait")


class Failures(Case):
    """Replies that arrive late or never. Each case reloads the tab, which also leaves its notifications in place."""

    REFUSAL = """new Response('{"code": "failed_precondition", "message": "read-only"}',
                              {status: 400, headers: {'holdfast-node': '1'}})"""

    def setUp(self) -> None:
        super().setUp()
        self.page.run("sessionStorage.clear()")
        self.page.reload()

    def check_accessibility(self) -> None:
        """The tasks check these dialogs."""

    def intercept(self, method: str, handler: str) -> None:
        """Calls of this method go to a JavaScript expression, which has `request` and `send()`. It replaces any other."""
        self.page.run(
            f"""window.realFetch ??= fetch;
            void (window.fetch = async (url, options) => {{
              const [request, send] = [JSON.parse(options.body), () => realFetch(url, options)];
              return url.match('/({method})$') ? {handler} : send();
            }})"""
        )

    def test_an_unconfirmed_change_can_only_be_retried(self) -> None:
        user = self.user
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}])
        command("SubmitCount", countId=self.tag, lines=lines((self.pot, 12)))
        user.visit(f"#/count/{self.tag}", "Enter quantities")
        user.scan(self.barcode, self.barcode)
        user.press("Submit 1 SKU")
        self.user.sees("Choose whether to add or to replace", "dialog .told")
        user.choose("Add")
        self.preview("12 14")
        self.intercept("SubmitCount|Execute", f"request.resent ? {self.REFUSAL} : send()")
        user.press("Submit 1 SKU", "dialog")
        user.sees("could not be confirmed", "dialog .told")
        user.sees("Close Retry", "dialog .preview")
        user.press("Close", "dialog .preview")
        user.sees("could not be confirmed: read-only", "#notices")
        self.intercept("SubmitCount|Execute", "send()")
        user.press("Retry", "#notices")
        user.sees("Submitted 1 SKU", "#notices")
        self.assertEqual(self.page.run("document.querySelectorAll('main .lines li').length"), 0)
        self.assertEqual(call("ListCountLines", countId=self.tag)["lines"][0]["counted"], 14)

    def test_a_change_that_was_in_flight_during_a_reload_may_have_been_applied(self) -> None:
        user = self.user
        user.visit(f"#/stock/{self.pot}", "Adjust")
        user.press("Adjust")
        user.fill(units=5, reason="FOUND")
        self.preview("20 25")
        self.intercept("AdjustStock", "send().catch(() => new Promise(() => (window.isLost = true)))")
        user.press("Add 5", "dialog")
        self.page.wait("window.isLost")
        self.page.reload()
        self.intercept("AdjustStock", self.REFUSAL)
        user.press("Retry", "#notices")
        user.sees("could not be confirmed: read-only", "#notices")
        self.intercept("AdjustStock", "send()")
        user.press("Retry", "#notices")
        user.sees("Add 5: done", "#notices")
        self.assertEqual(level(self.pot), [25])

    def test_an_interrupted_undo_is_completed(self) -> None:
        user, skus = self.user, [f"{self.tag}-{number:04d}" for number in range(2001)]  # three parts
        call(
            "Execute",
            commands=[{"setStock": {"sku": sku, "onHand": 7, "importId": self.tag, "requestId": sku}} for sku in skus],
        )
        user.visit("#/import", "Undo by id")
        user.press("Undo by id")
        user.fill(id=self.tag)
        self.preview("Show all 2,001 changes")
        self.intercept(
            "UndoImport", f"request.requestId === (window.first ??= request.requestId) ? send() : {self.REFUSAL}"
        )
        user.press("Undo import", "dialog")
        user.sees("Only a part of this change was applied", "dialog .told")
        self.assertEqual(level(skus[0]) + level(skus[-1]), [0, 7])
        self.page.reload()
        user.press("Retry", "#notices")
        user.sees("Undo import: done", "#notices")
        self.assertEqual(level(skus[-1]), [0])

    def test_a_late_reply_does_not_replace_newer_numbers(self) -> None:
        user = self.user
        user.visit(f"#/stock/{self.pot}", "On hand 20")
        refresh = "void document.querySelector('main select').dispatchEvent(new Event('change'))"
        self.intercept(
            "BatchGetItems", "window.release ? send() : new Promise((done) => (window.release = done)).then(send)"
        )
        self.page.run(refresh)
        self.page.wait("window.release !== undefined")
        self.page.settled("0")
        command("AdjustStock", sku=self.pot, change=5, reason="FOUND")
        self.page.run(refresh)
        user.sees("On hand 25")
        self.page.run("release()")
        self.assertEqual(self.page.settled("document.querySelector('.sum dd').textContent"), "25")


class Pages(Case):
    def stock_shop(self) -> int:
        """Fills a new warehouse with sales, a return, low stock, a count, a delivery and a paid order."""
        warehouse = next(numbers)
        for sku, on_hand in ((self.pot, 20), (self.mug, 50)):
            command("SetStock", sku=sku, warehouse=warehouse, onHand=on_hand)
        command("SetPolicy", sku=self.mug, warehouse=warehouse, lowStockThreshold=20)
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 20), (self.mug, 36), warehouse=warehouse))
        command("ReturnOrder", orderId=self.tag, lines=lines((self.mug, 6), warehouse=warehouse))
        command("Reserve", orderId=f"{self.tag}-paid", confirm=True, lines=lines((self.mug, 2), warehouse=warehouse))
        command("OpenCount", countId=self.tag, warehouse=warehouse)
        command("SubmitCount", countId=self.tag, lines=lines((self.pot, 0), (self.mug, 17)))
        command("PostCount", countId=self.tag)
        delivery = {"fromOutside": True, "toWarehouse": warehouse, "expectedAt": "2020-01-01T00:00:00Z"}
        command("ShipTransfer", transferId=f"{self.tag}-PO", lines=lines((self.pot, 40)), **delivery)
        return warehouse

    def exported(self, kind: str = "For programs") -> list[str]:
        return self.user.export(kind).read_text("utf-8-sig").splitlines()

    def test_both_exports_of_the_inventory_can_be_imported(self) -> None:
        self.addCleanup(self.page.run, "localStorage.clear(); localStorage.setItem('holdfast.actor', 'Ann')")
        command("SetStock", sku=self.pot, warehouse=MUNICH, onHand=1200)
        command("SetPolicy", sku=self.pot, warehouse=MUNICH, safetyStock=3)
        self.user.visit(f"#/stocks?sku={self.pot}&warehouse={MUNICH}", "Red teapot")
        self.assertEqual(
            [line.rpartition(",")[0] for line in self.exported("As shown")],
            [
                "SKU,Name,Warehouse,Available,On hand,Reserved,Safety stock",
                f"{self.pot},Red teapot,Munich,1197,1200,0,3",
            ],
        )
        for kind in ("As shown", "For programs"):
            command("SetStock", sku=self.pot, warehouse=MUNICH, onHand=1200)
            self.user.visit(f"#/stocks?sku={self.pot}&warehouse={MUNICH}", "1,197")
            path = self.user.export(kind)
            path.write_text(path.read_text().replace(",1200,", ",1300,"))
            self.user.visit("#/import", "Choose a file")
            self.user.choose_file("Choose a file", path)
            self.preview("On hand in Munich 1,200 1,300")
            self.apply("Apply 1 change", "Imported 1 change")
            self.assertEqual(level(self.pot, warehouse=MUNICH), [1300])

    def test_the_history_is_exported_as_shown_and_as_released(self) -> None:
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 2)))
        command("Deduct", orderId=self.tag, reason="SALE", actor="Tom", metadata='{"till":4}')
        self.user.visit(f"#/changes?sku={self.pot}", "till")
        heads, sale, *_ = self.exported("As shown")
        self.assertEqual(
            heads, "Time,Activity,On hand change,On hand after,Reserved change,Available,Reference,Details,By"
        )
        self.assertEqual(heads.split(","), self.page.tab.locator("main th").all_text_contents())
        self.assertRegex(sale, rf'^[\d-]+ [\d:]+,sale,-2,18,-2,18,{self.tag},"SALE; {{""till"":4}}",Tom$')
        heads, sale, *_ = self.exported()
        self.assertEqual(
            heads,
            "time,what,on_hand,on_hand_after,reserved,reserved_after,order,why,who,approved_by,available,occurred,metadata",
        )
        self.assertRegex(sale, rf'^\S+Z,deduct,-2,18,-2,0,{self.tag},SALE,Tom,,18,,"{{""till"":4}}"$')

        self.user.visit("#/changes", "till")
        self.user.type("main .finder", f"{self.pot} quantity set")
        self.page.wait(f"{self.column(1)} === '{self.pot} Red teapot'")
        imported = harness.holdfast("import", self.user.export("As shown"), endpoints=Shared.address)
        self.assertNotEqual(imported.returncode, 0, imported.stdout)
        self.assertIn("indicates a history of changes", imported.stderr)

    def test_the_overview_shows_what_needs_attention(self) -> None:
        warehouse = self.stock_shop()
        with self.page.tab.expect_request(lambda call: "maxAge" in (call.post_data or "")):
            self.user.visit(f"#/overview?warehouse={warehouse}", "Net units sold 50 6 returned")
        for text in (
            "Low stock 1 of 2 stock levels Sold out 1",
            "Open deliveries 1 1 overdue Orders to ship 1",
            "Total for the period: 56 sold 6 returned",
            f"{self.mug} 30 {self.pot} Red teapot 20",
            "15 left",
            f"{self.tag}-PO",
            f"{self.tag}-paid",
            "Node 1 connected",
        ):
            self.user.sees(text)
        self.assertRegex(self.page.text("main"), r"Figures from \d+ s ago")
        command("ReturnOrder", orderId=self.tag, lines=lines((self.pot, 1), warehouse=warehouse))
        self.user.sees("Net units sold 49", timeout=300)  # the slower the node, the longer the page rests
        self.user.press("Low stock", "main .tiles")
        self.page.wait(f"location.hash === '#/stocks?show=low&warehouse={warehouse}'")

    def test_reports_show_and_export_the_numbers_of_the_node(self) -> None:
        where = f"warehouse={self.stock_shop()}"
        self.user.visit(f"#/reports/best-sellers?{where}", "Net units sold 50")
        rows = [f"{self.mug},,30,36,6,15", f"{self.pot},Red teapot,20,20,0,0"]
        self.assertEqual(self.exported(), ["sku,name,net_sold,sold,returned,available", *rows])
        self.assertEqual(self.exported("As shown"), ["SKU,Name,Net sold,Sold,Returned,Available now", *rows])
        self.user.press("Accuracy", "main .tabs")
        self.user.sees("Accuracy 50.0% 1 of 2 lines matched Units missing 3")
        self.assertIn(",50.0%,", self.exported("As shown")[1])
        self.assertNotIn("retained history", self.page.text("main"))
        self.user.select("days", "Choose dates…", "main")
        self.page.wait("location.hash.includes('until=') && !document.querySelector('main .busy')")
        self.user.sees("Accuracy 50.0%")
        self.user.select("days", "Last 365 days", "main")
        self.user.sees("This period reaches beyond the retained history")
        self.user.visit(
            f"#/reports/best-sellers?{where}&days=custom&since=2021-03-01&until=2021-03-31", "Net units sold 0"
        )

    def test_a_list_is_sorted_and_filtered_across_its_pages(self) -> None:
        skus = [f"{self.tag}-{number:03d}" for number in range(250)]
        commands = [{"setStock": {"sku": sku, "onHand": 1000 + i}} for i, sku in enumerate(skus)]
        call("Execute", commands=commands, atomic=True, requestId=self.tag)
        self.user.visit(f"#/stocks?sku={self.tag}-", "Next page")
        self.user.press("On hand", "main thead")
        self.page.wait(f"{self.column(1)}.startsWith('{self.pot},{self.mug},{skus[0]},')")
        self.user.press("On hand", "main thead")
        self.page.wait(f"{self.column(1)}.startsWith('{skus[249]},{skus[248]},')")
        self.assertEqual([row.split(",")[0] for row in self.exported()[1:]], [*reversed(skus), self.mug, self.pot])
        self.user.press("Show more (52 left)")
        self.user.sees("Red teapot")

        self.user.visit("#/changes", "Next page")
        self.user.type("main .finder", f"teapot {self.tag}-")
        self.page.wait(f"{self.column(1)} === '{self.pot} Red teapot'")

    def test_every_page_is_accessible_in_both_widths_and_colours(self) -> None:
        where = f"warehouse={self.stock_shop()}"
        pages = {
            f"overview?{where}": "15 left",
            f"stocks?{where}": "Red teapot",
            f"stock/{self.mug}?{where}": "return",
            f"orders?sku={self.mug}": "confirmed",
            f"order/{self.tag}": "sale",
            f"transfers?sku={self.pot}": "overdue",
            f"transfer/{self.tag}-PO": "Red teapot",
            "counts": "posted",
            f"count/{self.tag}": "Red teapot",
            f"changes?{where}": "Red teapot",
            f"search?q={self.tag}": "Red teapot",
            "import": "from this browser.",
            "warehouses": "Munich",
            "nodes": "Commit index",
            "settings": "default_ttl",
        } | {
            f"reports/{name}?{where}": "All rows"
            for name in ("best-sellers", "turnover", "abc", "reorder", "accuracy", "rates")
        }
        self.addCleanup(self.page.resize, **self.screen)
        for address, text in pages.items():
            self.user.visit(f"#/{address}", text)
            for width, colours in ((360, "dark"), (1280, "light")):
                with self.subTest(address, width=width):
                    self.page.resize(width, 800)
                    self.page.set_colours(colours)
                    self.page.wait(f"matchMedia('(width: {width}px) and (prefers-color-scheme: {colours})').matches")
                    self.assertEqual(self.user.problems(), [])


if __name__ == "__main__":
    harness.main()
