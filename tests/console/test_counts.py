#!/usr/bin/python3
"""A count ends at the shelf, or the user is asked, whatever else is booked or counted meanwhile."""

import concurrent.futures
import dataclasses
import datetime
import pathlib
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness
from task_table import NO_STOCK, SAMPLE_DATA, TASKS, TaskCase, tasks_in_source
from team_case import HAMBURG, MUNICH, TeamCase
from user import User

# What each task says has happened on the shelf.
SHELF_CHANGES = {
    "setStock": -5,
    "adjustStock": 3,
    "markStock": -3,
    "moveStock": -1,
    "expectDelivery": 0,
    "receiveTransfer": 2,
    "cancelTransfer": 6,
    "confirmOrder": 0,
    "extendOrder": 0,
    "returnOrder": 2,
    "releaseOrder": 0,
    "cancelRest": 0,
    "cancelOrder": 6,
    "approveAdjustment": 25,
    "approveMany": 25,
    "rejectAdjustment": 0,
    "importFile": 3,
    "undoImport": -5,
    "writeOffLot": -3,
    "blockLot": 0,
    "unblockLot": 0,
    "changeMarks": 0,
}
SALES = {"openForm", "shipOrder", "recordShipment"}
OF_THE_COUNT = {"submitCount", "submitCountSheet", "postCount", "cancelCount"}
# Their stock levels do not exist before, so they cannot have been counted.
CREATING = {"addSku", SAMPLE_DATA}
WRITE_OFF = dataclasses.replace(TASKS["markStock"], selected={"to": "Written off"})
DOUBTS = "dialog .preview .doubts"


class Table(harness.TestCase):
    def test_it_knows_every_task(self) -> None:
        harmless = {name for name, task in TASKS.items() if task.second == NO_STOCK}
        self.assertEqual(tasks_in_source(), {*SHELF_CHANGES, *SALES, *OF_THE_COUNT, *CREATING, *harmless})


class CountCase(TeamCase):
    def open_count(self, name: str, *skus: str, warehouse: int = HAMBURG) -> None:
        self.command("OpenCount", countId=name, warehouse=warehouse, lines=[{"sku": sku} for sku in skus] or None)
        self.addCleanup(self.call, "CancelCount", countId=name, requestId=f"end-{name}")

    def counted(self, count: str = "") -> dict[str, int]:
        lines = self.call("ListCountLines", countId=count or self.tag)["lines"]
        return {line["sku"]: line["counted"] for line in lines}

    def has_doubts(self, user: User) -> bool:
        return bool(user.page.run(f"document.querySelector({DOUBTS!r}) !== null"))

    def type_total(self, user: User, sku: str, total: int) -> None:
        """Types as a person does, who does not choose a field."""
        user.enter(sku)
        user.page.wait(f"document.activeElement.ariaLabel === 'Quantity of {sku}'")
        user.keys(str(total), suffix=("Enter",))
        user.quantity(f"Quantity of {sku}", total)

    def post_on_command_line(self, count: str) -> str:
        """Returns the warnings."""
        run = harness.holdfast(
            "count", "post", count, endpoints=self.cluster.endpoints, environment={"HOLDFAST_TOKEN": self.admin}
        )
        self.assertEqual(run.returncode, 0, run.stderr)
        return str(run.stderr)


class EveryTask(CountCase, TaskCase):
    def check(self, name: str, is_booked_first: bool) -> str:
        task, ann = WRITE_OFF if name == "markStock" else TASKS[name], self.user("ann")
        warehouse = MUNICH if name == "receiveTransfer" else HAMBURG
        self.give(task)
        count = f"{self.tag}-count"

        def on_hand() -> int:
            return int(self.call("GetStock", sku=self.sku, warehouse=warehouse)["stock"]["onHand"])

        def book() -> None:
            ann.visit(self.filled(task.address), "")
            ann.page.settled("0")
            self.reach_preview(ann, task)
            if self.has_doubts(ann):
                self.assertFalse(is_booked_first, ann.page.text(DOUBTS))
                ann.tick("dialog [name=isChecked]")
            self.apply(ann)

        shelf = on_hand() + SHELF_CHANGES[name]
        self.open_count(count, self.sku, warehouse=warehouse)
        if is_booked_first:
            book()
            self.assertEqual(on_hand(), shelf)
        self.command("SubmitCount", countId=count, lines=self.lines(shelf))
        if not is_booked_first:
            book()
        ann.start(f"#/count/{count}", "Review and post")
        told = "document.querySelector('dialog .told').textContent"
        if "Count these SKUs again" in ann.page.wait(
            f"{told} || document.querySelector('.preview .first').textContent"
        ):
            self.assertEqual(on_hand(), shelf)
            return "recount"
        if self.has_doubts(ann):
            self.assertIn(f"{self.sku}, after it was counted", ann.page.text(DOUBTS))
            self.assertIn(f"{self.sku}: ", self.post_on_command_line(count))
            self.assertNotEqual(on_hand(), shelf, "the question was needless")
            return "asked"
        self.apply(ann, "was posted")
        self.assertEqual(on_hand(), shelf)
        return "shelf"

    def test_the_stock_ends_at_the_shelf_or_the_user_is_asked(self) -> None:
        for name in SHELF_CHANGES:
            for is_booked_first in (True, False):
                with self.subTest(name, is_booked_first=is_booked_first):
                    outcome = self.check(name, is_booked_first)
                    print(f"{name}, {'before' if is_booked_first else 'after'} the line: {outcome}")
                    self.assertTrue(outcome == "shelf" or not is_booked_first, outcome)
                self.doCleanups()


class Bookings(CountCase):
    def test_a_pending_request_is_named_before_and_after_the_posting(self) -> None:
        ann = self.user("ann")
        self.stock(100)
        self.require_approvals()
        self.open_count(self.tag, self.sku)
        self.command("SubmitCount", countId=self.tag, lines=self.lines(70))
        harness.instant()
        self.command("AdjustStock", "AWAITS_APPROVAL", sku=self.sku, change=-30, reason="LOST")

        def preview_approval(text: str) -> None:
            ann.visit("#/approvals", self.sku)
            ann.press("Approve", "main tbody")
            self.preview(ann)
            ann.sees(text, DOUBTS)
            self.inspect(ann, "approve-beside-count")
            ann.page.run("document.querySelector('dialog').close()")

        preview_approval(f"The open count {self.tag} already has {self.sku}: 70 counted")
        ann.start(f"#/count/{self.tag}", "Review and post")
        ann.sees("pending adjustment \u221230 as LOST", DOUBTS)
        self.inspect(ann, "post-beside-booking")
        ann.tick("dialog [name=isChecked]")
        self.apply(ann, "was posted")
        preview_approval(f"The count {self.tag} has booked \u221230 for {self.sku}")

    def test_each_line_of_a_pending_receipt_is_named(self) -> None:
        ann, small = self.user("ann"), f"{self.tag}-MUG"
        lines = [*self.lines(50), {"sku": small, "quantity": 2}]
        self.command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=HAMBURG, lines=lines)
        self.require_approvals()
        self.open_count(self.tag, small)
        self.command("SubmitCount", countId=self.tag, lines=lines[1:])
        harness.instant()
        self.command("ReceiveTransfer", "AWAITS_APPROVAL", transferId=self.tag)
        ann.start(f"#/count/{self.tag}", "Review and post")
        ann.sees(f"{small}, after it was counted: pending receipt", DOUBTS)
        self.assertIn(f"{small}: pending receipt of {self.tag}", self.post_on_command_line(self.tag))

    def test_the_bookings_of_many_lines_are_read_in_pages(self) -> None:
        ann, skus = self.user("ann"), [f"{self.tag}-{number:03}" for number in range(300)]
        lines = [{"sku": sku, "quantity": 2} for sku in skus]
        self.command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=HAMBURG, lines=lines)
        self.open_count(self.tag, *skus)
        self.command("SubmitCount", countId=self.tag, lines=lines)
        harness.instant()
        self.command("ReceiveTransfer", transferId=self.tag)
        ann.visit(f"#/count/{self.tag}", "Review and post")
        calls: list[str] = []
        ann.page.tab.on("request", lambda request: calls.append(request.url))
        ann.press("Review and post")
        ann.sees("The same applies to 280 more SKUs", DOUBTS)
        self.assertLessEqual(sum(url.endswith("History") for url in calls), 5, "one for each operation")
        self.assertIn("and 280 more", self.post_on_command_line(self.tag))

    def test_a_write_off_is_found_behind_an_hour_of_sales(self) -> None:
        ann = self.user("ann")
        self.stock(100000)
        self.open_count(self.tag, self.sku)
        self.command("SubmitCount", countId=self.tag, lines=self.lines(99998))
        harness.instant()
        for batch in range(12):
            sales = [{"orderId": f"{self.tag}-{batch}-{i}", "lines": self.lines(1)} for i in range(6000)]
            self.call("Execute", commands=[{"deductNow": sale} for sale in sales])
        self.command("MarkStock", sku=self.sku, quantity=2, fromCondition="SELLABLE", discard=True)
        self.assertEqual(self.on_hand(), 100000 - 72000 - 2)
        ann.start(f"#/count/{self.tag}", "Review and post")
        ann.sees("after it was counted: write-off \u22122", DOUBTS)
        self.assertNotIn("too many", ann.page.text(DOUBTS))

    def test_a_series_of_returns_is_questioned_once(self) -> None:
        ann = self.user("ann")
        self.stock(10)
        self.command("DeductNow", orderId=self.tag, lines=self.lines(5))
        self.open_count(self.tag, self.sku)
        self.command("SubmitCount", countId=self.tag, lines=self.lines(6))
        ann.start(f"#/count/{self.tag}", "Review and post")
        ann.sees("Post 1 difference", "dialog .preview")
        self.command("ReturnOrder", orderId=self.tag, lines=self.lines(1))
        self.confirm(ann)
        ann.sees("after it was counted: return +1", DOUBTS)
        self.command("ReturnOrder", orderId=self.tag, lines=self.lines(1))
        ann.tick("dialog [name=isChecked]")
        self.apply(ann, "was posted")

    def test_a_lot_is_compared_although_the_total_is_right(self) -> None:
        ann = self.user("ann")
        self.command(
            "SetStock", sku=self.sku, onHand=8, lots=[{"lot": "L1", "quantity": 4}, {"lot": "L2", "quantity": 4}]
        )
        self.open_count(self.tag, self.sku)
        found = [{"lot": "L1", "quantity": 2}, {"lot": "L2", "quantity": 6}]
        self.command("SubmitCount", countId=self.tag, lines=self.lines(8), lots=found)
        harness.instant()
        self.command("AdjustStock", sku=self.sku, change=-2, reason="DAMAGE", lots=[{"lot": "L1"}])
        ann.start(f"#/count/{self.tag}", "Review and post")
        ann.sees("after it was counted: adjustment \u22122", DOUBTS)
        self.assertIn(f"{self.sku}: adjustment -2", self.post_on_command_line(self.tag))

    def test_a_pending_transfer_is_named(self) -> None:
        ann, soon = self.user("ann"), str(datetime.date.today() + datetime.timedelta(10))
        self.command("SetStock", sku=self.sku, onHand=4, lots=[{"lot": "L1", "quantity": 4, "expires": soon}])
        self.command("SetPolicy", sku=self.sku, minShelfLife="2592000s")
        self.command("SetStock", sku=self.sku, warehouse=MUNICH, onHand=0)
        self.require_approvals()
        self.open_count(self.tag, self.sku, warehouse=MUNICH)
        self.command("SubmitCount", countId=self.tag, lines=self.lines(4))
        harness.instant()
        unblocking = {"toWarehouse": MUNICH, "lines": self.lines(4), "lots": [{"lot": "L1"}]}
        self.command("Transfer", "AWAITS_APPROVAL", **unblocking)
        ann.start(f"#/count/{self.tag}", "Review and post")
        ann.sees("after it was counted: pending transfer +4", DOUBTS)
        self.assertIn(f"{self.sku}: pending transfer +4", self.post_on_command_line(self.tag))

    def test_a_busy_sku_is_counted_at_the_first_attempt(self) -> None:
        ann, stop = self.user("ann"), threading.Event()
        self.stock(100000)
        self.open_count(self.tag, self.sku)

        def keep_selling() -> int:
            started, sales = time.monotonic(), 0
            while not stop.wait(max(0, started + sales / 20 - time.monotonic())):
                self.sell(1)
                sales += 1
            self.assertGreater(sales / (time.monotonic() - started), 18, "sales a second")
            return sales

        def await_sale() -> None:
            before = self.on_hand()
            harness.wait_until(lambda: self.on_hand() < before, "another sale")

        with concurrent.futures.ThreadPoolExecutor() as pool:
            selling = pool.submit(keep_selling)
            try:
                ann.visit(f"#/count/{self.tag}", "Enter quantities")
                ann.enter(self.sku)
                ann.page.wait(f"document.activeElement.ariaLabel === 'Quantity of {self.sku}'")
                await_sale()
                ann.keys("90000", suffix=("Enter",))
                ann.press("Submit and post")
                for button, notice in (("Submit 1 SKU", "Submitted"), ("Post 1 difference", "was posted")):
                    ann.sees(button, "dialog .preview")
                    self.assertFalse(self.has_doubts(ann))
                    await_sale()
                    self.confirm(ann)
                    self.assertIn(notice, ann.page.wait("window.notices.shift()"))
            finally:
                stop.set()
        (line,) = self.call("ListCountLines", countId=self.tag)["lines"]
        self.assertEqual(line["counted"], 90000)
        self.assertEqual(self.on_hand(), 100000 - selling.result() + line["difference"])


class Entering(CountCase):
    def start(self, user: User, *skus: str) -> None:
        for sku in skus:
            self.command("SetStock", sku=sku, onHand=10)
        self.open_count(self.tag, *skus)
        user.visit(f"#/count/{self.tag}", "Enter quantities")

    def test_a_scan_of_another_sku_is_not_counted_unless_the_user_says_so(self) -> None:
        ann, uncounted, stray = self.user("ann"), f"{self.tag}-MUG", f"{self.tag}-JUG"
        self.command("SetStock", sku=stray, onHand=10)
        self.start(ann, self.sku, uncounted)
        ann.sees(uncounted, "main tbody")
        ann.scan(self.sku, stray)
        ann.sees(f"{stray} is not in this count")
        self.inspect(ann, "count-stray-scan")
        ann.press("Submit 1 SKU")
        self.apply(ann, "Submitted 1 SKU")
        ann.press("Count it too")
        ann.scan(stray)
        ann.quantity(f"Quantity of {stray}", 2)
        ann.activate(f"[aria-label='Remove {stray}']")
        ann.scan(stray)
        ann.press("Leave it out")
        ann.press("Review and post")
        ann.sees(f"1 SKU was not counted, and will not be changed: {uncounted}.", "dialog .preview")
        self.inspect(ann, "post-uncounted")
        self.apply(ann, "was posted")
        self.assertEqual([self.on_hand(sku) for sku in (self.sku, stray)], [1, 10])

    def test_a_typed_sku_is_followed_by_its_quantity_or_by_the_next_code(self) -> None:
        ann, mug, barcode = self.user("ann"), f"{self.tag}-MUG", "22425"
        self.command("PutItem", sku=mug, barcode=barcode)
        self.start(ann, self.sku, mug)
        ann.enter(barcode)  # a slow scanner
        ann.quantity(f"Quantity of {mug}", 1)
        self.assertEqual(ann.page.settled("document.activeElement.name"), "scan")
        self.type_total(ann, self.sku, 12)
        ann.keys(mug, suffix=("Enter",))
        ann.page.wait(f"document.activeElement.ariaLabel === 'Quantity of {mug}'")
        ann.keys(self.sku, suffix=("Enter",))
        ann.quantity(f"Quantity of {self.sku}", 13)
        ann.quantity(f"Quantity of {mug}", 2)

    def test_a_number_that_is_a_sku_is_questioned(self) -> None:
        ann = self.user("ann")
        self.start(ann, "7101", "7102")
        self.type_total(ann, "7101", 7102)
        ann.sees("Is it the quantity of 7101?")
        self.inspect(ann, "count-number-or-sku")
        ann.press("It is the next SKU")
        ann.quantity("Quantity of 7101", 1)
        ann.quantity("Quantity of 7102", 1)
        self.type_total(ann, "7102", 7101)
        ann.press("It is the quantity")
        ann.quantity("Quantity of 7102", 7101)
        self.type_total(ann, "7101", 9)
        ann.press("Submit 2 SKUs")
        ann.sees("Submit 2 SKUs", "dialog .preview")
        self.assertNotIn("unmatched", ann.page.text("dialog .preview"))

    def test_a_moved_line_of_another_sku_is_questioned(self) -> None:
        ann, mug, jug = self.user("ann"), f"{self.tag}-MUG", f"{self.tag}-JUG"
        self.start(ann, self.sku)
        for sku in (mug, jug):
            self.command("SetStock", sku=sku, onHand=10)
        self.open_count(f"{self.tag}-next", mug)
        ann.scan(self.sku)
        ann.quantity(f"Quantity of {self.sku}", 1)
        self.command("CancelCount", countId=self.tag)
        ann.press("Move lines")
        ann.sees(f"Count {self.tag}-next", "main h1")
        ann.quantity(f"Quantity of {self.sku}", 1)
        ann.scan(jug)
        ann.press("Count it too")
        ann.press("Submit 2 SKUs")
        ann.sees(f"Not in this count: {self.sku}.", DOUBTS)

    def test_a_running_total_across_a_sale_needs_a_recount(self) -> None:
        ann = self.user("ann")
        self.start(ann, self.sku)
        self.type_total(ann, self.sku, 6)
        now = "import('/console/live.js').then(({ledgerNow}) => ledgerNow())"
        typed = ann.page.settled(now)
        harness.wait_until(lambda: time.time() * 1000 > typed + 2, "the first shelf is in the past")
        self.sell(1)
        sold = time.time() * 1000
        harness.wait_until(lambda: ann.page.run(now) > sold + 2, "the sale is in the browser's past")
        self.type_total(ann, self.sku, 10)
        ann.press("Submit 1 SKU")
        ann.sees("units moved during the counting", "dialog .told")
        ann.press("Close", "dialog")
        ann.sees("Recount needed")
        self.type_total(ann, self.sku, 9)
        ann.press("Submit 1 SKU")
        self.apply(ann, "Submitted 1 SKU")
        self.assertEqual(self.counted(), {self.sku: 9})
        ann.sees("Recount", "main tbody")  # nothing is left to count, so the page lists what was counted

    def test_each_repeated_sku_has_its_own_choice(self) -> None:
        ann, bob, mug = self.user("ann"), self.user("bob"), f"{self.tag}-MUG"
        self.start(ann, self.sku, mug)
        bob.visit(f"#/count/{self.tag}", "Enter quantities")
        for user, totals in ((ann, (9, 6)), (bob, (10, 4))):
            for sku, total in zip((self.sku, mug), totals, strict=True):
                self.type_total(user, sku, total)
        ann.press("Submit 2 SKUs")
        self.apply(ann, "Submitted")
        bob.press("Submit 2 SKUs")
        bob.sees("ann counted 9", f"dialog [data-sku={self.sku}]")
        bob.choose("Replace", f"dialog [data-sku={self.sku}]")
        self.is_told(bob, "1 SKU was submitted before")
        self.inspect(bob, "count-add-or-replace")
        bob.choose("Add", f"dialog [data-sku={mug}]")
        self.preview(bob, "9 10", "6 10")
        self.apply(bob, "Submitted")
        self.assertEqual(self.counted(), {self.sku: 10, mug: 10})


class TwoCounts(CountCase):
    def test_the_count_that_is_open_is_offered(self) -> None:
        ann, bob = self.user("ann"), self.user("bob")
        self.stock(10)
        for user, name in ((ann, self.tag), (bob, f"{self.tag}-2")):
            self.addCleanup(self.call, "CancelCount", countId=name, requestId=f"end-{name}")
            user.start("#/counts", "Open count")
            user.fill(id=name)
            self.preview(user)
        self.apply(ann, "is open")
        self.confirm(bob)
        bob.sees(f"The count {self.tag}, opened by ann", "dialog .told")
        self.inspect(bob, "count-already-open")
        bob.press("Go to that count", "dialog")
        bob.sees(f"Count {self.tag}", "main h1")

        bob.start("#/counts", "Open count")
        bob.fill(id=self.tag)
        self.is_told(bob, "There is already a count named")
        bob.fill(id=f"{self.tag}-2")
        self.is_told(bob, "already covers the whole warehouse")
        bob.press("Open another count", "dialog")
        self.apply(bob, "is open")

    def test_counts_of_other_skus_and_warehouses_are_not_offered(self) -> None:
        ann, mug = self.user("ann"), f"{self.tag}-MUG"
        self.stock(10)
        self.command("SetStock", sku=mug, onHand=10)
        self.open_count(self.tag, mug)
        self.open_count(f"{self.tag}-2", warehouse=MUNICH)
        ann.start("#/counts", "Open count")
        ann.scan(self.sku)
        self.preview(ann, "Open count of 1 SKU")
        ann.scan(mug)
        self.is_told(ann, f"already covers {mug}.")

    def test_a_shelf_of_a_sku_that_was_posted_without_a_difference_needs_a_recount(self) -> None:
        bob, following = self.user("bob"), f"{self.tag}-next"
        self.stock(10)
        self.open_count(self.tag, self.sku)
        self.open_count(following, self.sku)
        self.command("SubmitCount", countId=self.tag, lines=self.lines(10))
        bob.visit(f"#/count/{self.tag}", "Enter quantities")
        self.type_total(bob, self.sku, 4)
        bob.page.settled("0")
        self.command("PostCount", countId=self.tag)
        bob.press("Move lines")
        bob.sees(f"Count {following}", "main h1")
        bob.press("Submit 1 SKU")
        bob.sees(f"another count has posted a quantity meanwhile: {self.sku}.", "dialog .told")
        self.inspect(bob, "count-posted-meanwhile")
        bob.press("Close", "dialog")
        self.type_total(bob, self.sku, 14)
        bob.press("Submit 1 SKU")
        self.apply(bob, "Submitted")
        self.command("PostCount", countId=following)
        self.assertEqual(self.on_hand(), 14)


if __name__ == "__main__":
    harness.main()
