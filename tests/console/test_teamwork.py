#!/usr/bin/python3
"""Two users do the same work at once, while the shop sells."""

import concurrent.futures
import datetime
import json
import pathlib
import re
import sys
import threading
import time
from collections.abc import Callable
from typing import ClassVar

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness
from task_table import ADDS, ASKS, NO_STOCK, SAMPLE_DATA, TASKS, TaskCase, tasks_in_source
from team_case import HAMBURG, MUNICH, OUT_OF_DATE, TeamCase
from user import User

PARTS = ("onHand", "reserved", "confirmed", "damaged", "inspection", "incoming", "blocked")
# The tasks that book a part of a document, and can therefore book it again.
IN_PARTS = ("receiveTransfer", "shipOrder", "recordShipment", "returnOrder")


class Table(harness.TestCase):
    def test_it_knows_every_task(self) -> None:
        self.assertEqual(tasks_in_source(), {*TASKS, SAMPLE_DATA})


class EveryTask(TaskCase):
    def quantities(self) -> dict[tuple[str, int, str], int]:
        levels = self.call("ListStock", skuPrefix=self.sku)["stocks"]
        return {(each["sku"], each["warehouse"], part): each[part] for each in levels for part in PARTS}

    def state(self) -> object:
        order = self.call("GetOrder", orderId=self.tag).get("order")
        return self.quantities(), order, self.call("ListCountLines", countId=self.tag)["lines"]

    def check_previewed_difference(self, preview: str, before: dict[tuple[str, int, str], int]) -> None:
        differences = {key: value - before[key] for key, value in self.quantities().items() if value != before[key]}
        previewed = {}
        for label, place, by in re.findall(r"(On hand|Damaged)(?: in (\w+))? \d+ \d+ \((.\d+)\)", preview):
            key = (self.sku, MUNICH if place == "Munich" else HAMBURG, "onHand" if label == "On hand" else "damaged")
            previewed[key] = int(by.replace("\u2212", "-"))
        self.assertTrue(previewed, preview)
        self.assertEqual(differences, previewed)

    def check(self, name: str) -> None:
        task, ann, bob = TASKS[name], self.user("ann"), self.user("bob")
        self.give(task)
        for user in (ann, bob):
            user.visit(self.filled(task.address), "")
            user.page.settled("0")
            self.reach_preview(user, task)
        untouched = self.state()
        self.apply(ann)
        before, quantities = self.state(), self.quantities()
        if name not in ("cancelCount", "rejectAdjustment"):
            self.assertNotEqual(before, untouched)
        self.confirm(bob)
        answer = bob.page.wait("document.querySelector('dialog .told')?.textContent || window.notices.shift()")
        self.assertEqual(self.state(), before, answer)
        if task.second in (ASKS, ADDS):
            self.assertIn(OUT_OF_DATE, answer)
        if task.second == ADDS:
            self.check_question(bob)
            preview = " ".join(bob.page.text("dialog .preview").split())
            bob.tick("dialog [name=isChecked]")
            self.apply(bob)
            self.check_previewed_difference(preview, quantities)

    def check_question(self, user: User) -> None:
        named = rf"Since you began this form, ann [a-z ]+ \+?\d of {self.sku} at [\d -]*\d\d:\d\d:\d\d"
        self.assertRegex(user.page.text("dialog .doubts"), named)

    def check_open_form(self, name: str) -> None:
        task, ann, bob = TASKS[name], self.user("ann"), self.user("bob")
        self.give(task)
        for user in (ann, bob):
            user.visit(self.filled(task.address), "")
            user.page.settled("0")
        self.fill_form(bob, task)
        self.reach_preview(ann, task)
        self.assertFalse(self.is_asked(ann))
        self.apply(ann)
        before = self.state()
        if bob.page.run("!document.querySelector('dialog form').hidden"):
            bob.press("Continue", "dialog")
        told = "document.querySelector('dialog .told')?.textContent"
        bob.page.wait(f"{told} || document.querySelector('dialog .preview .first').checkVisibility()")
        if task.second == ADDS or name in IN_PARTS:
            self.check_question(bob)
            self.inspect(bob, f"booked-meanwhile-{name}")
        if not bob.page.run(told):
            self.confirm(bob)
            is_held = "document.querySelector('dialog [name=isChecked]:invalid')"
            bob.page.wait(f"{told} || {is_held} || window.notices.shift()")
        if name == "extendOrder":  # both hold it for five hours from their own now, which must not add up
            expiry = datetime.datetime.fromisoformat(self.call("GetOrder", orderId=self.tag)["order"]["expiresAt"])
            self.assertAlmostEqual(expiry.timestamp() - time.time(), 5 * 3600, delta=600)
        else:
            self.assertEqual(self.state(), before)

    def check_all(self, check: Callable[[str], None]) -> None:
        for name in (name for name, task in TASKS.items() if task.second != NO_STOCK):
            with self.subTest(name):
                check(name)
            self.doCleanups()

    def test_a_booking_after_the_preview_is_not_repeated(self) -> None:
        self.check_all(self.check)

    def test_a_booking_while_the_form_is_open_is_not_repeated(self) -> None:
        self.check_all(self.check_open_form)

    def test_a_plan_for_a_document_cannot_omit_its_basis(self) -> None:
        plan = "{steps: [{method: 'Deduct', request: {orderId: 'o'}}]}"
        check = f"import('/console/forms/review.js').then((review) => review.checkSteps({plan}, '')).catch(String)"
        self.assertIn("needs a basis", self.user("ann").page.run(check))


class BusySku(TaskCase):
    def test_it_is_adjusted_received_and_shipped_at_the_first_attempt(self) -> None:
        ann, stop = self.user("ann"), threading.Event()
        self.stock(100000)
        self.expect(30)
        self.command("Reserve", orderId=self.tag, lines=self.lines(6))

        def keep_selling() -> int:
            started, sales = time.monotonic(), 0
            while not stop.wait(max(0, started + sales / 20 - time.monotonic())):
                self.sell(1)
                sales += 1
            print(f"{sales} sales, {sales / (time.monotonic() - started):.1f} a second")
            return sales

        with concurrent.futures.ThreadPoolExecutor() as pool:
            selling = pool.submit(keep_selling)
            try:
                for name in ("adjustStock", "receiveTransfer", "shipOrder"):
                    ann.visit(self.filled(TASKS[name].address), TASKS[name].button)
                    self.fill_form(ann, TASKS[name])
                    opened = self.on_hand()
                    harness.wait_until(lambda at=opened: self.on_hand() < at, "a sale follows the opening")
                    self.preview(ann)
                    self.assertFalse(self.is_asked(ann))
                    previewed = self.on_hand()
                    harness.wait_until(lambda at=previewed: self.on_hand() < at, "a sale follows the preview")
                    self.apply(ann)
            finally:
                stop.set()
        self.assertEqual(self.on_hand(), 100000 + 3 + 2 - 2 - selling.result())

    def start_adjustment(self, user: User) -> None:
        self.stock(100000)
        user.visit(self.filled(TASKS["adjustStock"].address), TASKS["adjustStock"].button)
        self.fill_form(user, TASKS["adjustStock"])

    def test_a_user_with_a_rate_limit_adjusts_it(self) -> None:
        eve = self.user("eve")
        self.addCleanup(self.users.pop("eve").page.close)  # the browser logs each refused call as an error
        limit = {"method": "ListHistory", "perSecond": 3}
        self.command("SetUser", user="eve", grants=[{"role": "STOCK"}], limits=[limit])
        self.start_adjustment(eve)
        self.sell(1)
        self.preview(eve)
        self.apply(eve)
        self.assertEqual(self.on_hand(), 100002)
        self.assertEqual({"status of 429" in each for each in eve.page.complaints}, {True})

    def test_more_bookings_after_the_preview_than_can_be_checked_cause_a_question(self) -> None:
        ann = self.user("ann")
        self.start_adjustment(ann)
        self.preview(ann)
        for batch in range(21):
            loss = {"sku": self.sku, "change": -1, "reason": "LOSS"}
            commands = [{"adjustStock": {**loss, "requestId": f"{self.tag}-{batch}-{i}"}} for i in range(1000)]
            self.call("Execute", commands=commands)
        self.confirm(ann)
        ann.sees("Too much was booked", "dialog .doubts")
        self.assertEqual(self.on_hand(), 79000)
        ann.tick("dialog [name=isChecked]")
        self.apply(ann)
        self.assertEqual(self.on_hand(), 79003)


class Counts(TeamCase):
    def open_count(self, on_hand: int, *users: User) -> None:
        self.stock(on_hand)
        self.command("OpenCount", countId=self.tag)
        for user in users:
            user.visit(f"#/count/{self.tag}", "Enter quantities")

    def scan(self, user: User, sku: str, times: int, total: int) -> None:
        for _ in range(times):
            user.enter(sku)
        user.quantity(f"Quantity of {sku}", total)

    def type_total(self, user: User, total: int, sku: str = "") -> None:
        user.enter(sku or self.sku)
        user.type(f"[aria-label='Quantity of {sku or self.sku}']", total)

    def counted(self, count: str = "") -> dict[str, int]:
        return {
            line["sku"]: line["counted"] for line in self.call("ListCountLines", countId=count or self.tag)["lines"]
        }

    def between_scans(self, user: User, method: str, **request: object) -> None:
        """The browser only estimates the ledger's time, so this keeps a distance from the scans on both sides."""
        now = "import('/console/live.js').then(({ledgerNow}) => ledgerNow())"
        scanned = user.page.run(now)
        harness.wait_until(lambda: time.time() * 1000 > scanned + 2, "the last scan is in the past")
        self.command(method, **request)
        booked = time.time() * 1000
        harness.wait_until(lambda: user.page.run(now) > booked + 2, "the command is in the browser's past")

    def test_the_second_shelf_does_not_replace_the_first(self) -> None:
        ann, bob = self.user("ann"), self.user("bob")
        self.open_count(55, ann, bob)
        for user, total in ((ann, 30), (bob, 25)):
            self.type_total(user, total)
            user.press("Submit 1 SKU")
            user.sees(f"{self.sku} {total}", "dialog .preview")
        self.apply(ann, "Submitted")
        self.confirm(bob)
        bob.sees("Choose whether to add or to replace", "dialog .told")
        self.inspect(bob, "count-add-or-replace")
        bob.choose("Add")
        self.preview(bob, "30 55")
        self.apply(bob, "Submitted")
        self.assertEqual(self.counted(), {self.sku: 55})

    def test_a_sale_between_scans_needs_a_recount_but_a_hold_does_not(self) -> None:
        ann, held = self.user("ann"), f"{self.tag}-MUG"
        self.command("SetStock", sku=held, onHand=2)
        self.open_count(10, ann)
        self.scan(ann, self.sku, 6, 6)
        self.scan(ann, held, 1, 1)
        self.command("Reserve", orderId=f"{self.tag}-hold", lines=[{"sku": held, "quantity": 1}])
        self.between_scans(ann, "DeductNow", orderId=self.tag, lines=self.lines(3))
        self.scan(ann, self.sku, 4, 10)
        self.scan(ann, held, 1, 2)
        ann.press("Submit 2 SKUs")
        ann.sees(f"units moved during the counting: {self.sku}.", "dialog .preview")
        self.inspect(ann, "count-leaves-out")
        self.apply(ann, "Submitted 1 SKU")
        self.assertEqual(self.counted(), {held: 2})
        ann.sees("Recount needed")
        self.inspect(ann, "count-recount")

        ann.type(f"[aria-label='Quantity of {self.sku}']", 7)
        ann.press("Submit and post")
        self.confirm(ann)
        ann.sees("Post 0 differences", "dialog .preview")
        self.assertEqual(self.counted(), {held: 2, self.sku: 7})

    def test_a_sale_between_scans_that_is_reported_after_the_submission_needs_a_recount(self) -> None:
        ann = self.user("ann")
        self.open_count(10, ann)
        self.scan(ann, self.sku, 2, 2)
        self.between_scans(ann, "Reserve", orderId=f"{self.tag}-hold", lines=self.lines(1))
        occurred = self.call("GetOrder", orderId=f"{self.tag}-hold")["order"]["createdAt"]
        self.scan(ann, self.sku, 1, 3)
        ann.press("Submit 1 SKU")
        self.apply(ann, "Submitted 1 SKU")
        (line,) = self.call("ListCountLines", countId=self.tag)["lines"]
        self.assertEqual((line["counted"], line["stale"]), (3, False))
        self.command("DeductNow", orderId=self.tag, lines=self.lines(1), occurredAt=occurred)
        ann.press("Review and post")
        ann.sees("Count these SKUs again first", "dialog .told")
        self.command("PostCount", "COUNT_STALE", countId=self.tag)

    def test_a_difference_that_was_adjusted_is_questioned(self) -> None:
        ann, bob = self.user("ann"), self.user("bob")
        self.open_count(7, ann)
        self.command("SubmitCount", countId=self.tag, lines=self.lines(9))
        ann.press("Review and post")
        ann.sees("7 9 (+2)", "dialog .preview")
        bob.start(f"#/stock/{self.sku}", "Adjust")
        bob.fill(units=2, reason="FOUND")
        self.preview(bob, f"The open count {self.tag} already has {self.sku}: 9 counted")
        self.inspect(bob, "adjust-open-count")
        bob.tick("dialog [name=isChecked]")
        self.apply(bob, "9 on hand now")
        self.confirm(ann)
        ann.sees("after it was counted: adjustment +2 as FOUND by bob", "dialog .preview")
        self.inspect(ann, "post-adjusted")
        self.confirm(ann)
        self.assertEqual(ann.page.settled("document.querySelector('dialog [name=isChecked]').validity.valid"), False)
        self.assertEqual(self.on_hand(), 9)


class Documents(TeamCase):
    def test_the_second_receipt_is_asked_again_and_told_the_real_rest(self) -> None:
        ann, bob = self.user("ann"), self.user("bob")
        self.expect(30)
        for user in (ann, bob):
            user.start(f"#/transfer/{self.tag}", "Receive")
            user.fill(arrived0=10)
            self.preview(user, "20 units stay in transit")
        self.apply(ann, "20 still in transit")
        self.confirm(bob)
        bob.sees(OUT_OF_DATE, "dialog .told")
        bob.sees("10 units stay in transit", "dialog .preview")
        self.inspect(bob, "receipt-out-of-date")
        self.assertEqual(self.on_hand(), 10)
        bob.tick("dialog [name=isChecked]")
        self.apply(bob, "10 still in transit")

    def test_a_kept_list_keeps_its_basis(self) -> None:
        ann = self.user("ann")
        self.expect(10)
        ann.start(f"#/transfer/{self.tag}", "Receive")
        self.command("ReceiveTransfer", transferId=self.tag, lines=self.lines(4))
        ann.fill(arrived0=4)
        ann.press("Close", "dialog")
        ann.press("Keep for later", "dialog")
        ann.page.reload()
        ann.keep_notices()
        ann.press("Resume")
        self.preview(ann, f"received 4 of {self.sku} at")
        ann.tick("dialog [name=isChecked]")
        self.apply(ann, "2 still in transit")
        ann.start(f"#/transfer/{self.tag}", "Receive")
        self.preview(ann, "8 10")
        self.assertFalse(self.is_asked(ann))

    def keep_receipt(self, user: User) -> None:
        self.expect(10)
        user.start(f"#/transfer/{self.tag}", "Receive")
        user.fill(arrived0=4)
        user.press("Close", "dialog")
        user.press("Keep for later", "dialog")
        user.sees("Not sent yet")

    def test_a_list_that_was_stored_without_a_basis_counts_from_its_first_units(self) -> None:
        ann = self.user("ann")
        self.keep_receipt(ann)
        ann.page.settled(
            """Object.keys(localStorage).filter((key) => key.startsWith('holdfast.draft')).forEach((key) => {
              const content = JSON.parse(localStorage[key]);
              delete content.fields.openedAt;
              localStorage[key] = JSON.stringify(content);
            })"""
        )
        self.command("ReceiveTransfer", transferId=self.tag, lines=self.lines(4))
        ann.press("Resume")
        self.preview(ann, f"received 4 of {self.sku} at")

    def test_sales_do_not_hide_a_booking_from_a_kept_list(self) -> None:
        ann = self.user("ann")
        self.stock(30000)
        self.keep_receipt(ann)
        for batch in range(11):  # more rows than a form reads
            orders = [f"{self.tag}-{batch}-{number}" for number in range(2000)]
            self.call("Execute", commands=[{"deductNow": {"orderId": each, "lines": self.lines(1)}} for each in orders])
        self.command("AdjustStock", sku=self.sku, change=-1, reason="LOST")
        ann.press("Resume")
        self.preview(ann, "7,999 8,003")
        self.assertFalse(self.is_asked(ann))
        self.command("ReceiveTransfer", transferId=self.tag, lines=self.lines(4))
        self.confirm(ann)
        ann.sees(f"received 4 of {self.sku} at", "dialog .doubts")

    def test_only_a_booking_that_may_be_the_same_units_is_questioned(self) -> None:
        ann, mug, other = self.user("ann"), [{"sku": f"{self.tag}-MUG", "quantity": 5}], f"{self.tag}-other"
        self.stock(20)
        self.command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=1, lines=self.lines(9) + mug)
        self.command("ShipTransfer", transferId=other, fromOutside=True, toWarehouse=1, lines=self.lines(4))
        ann.start(f"#/transfer/{self.tag}", "Receive")
        ann.type(f"[aria-label='Arrived: {self.tag}-MUG']", 0)
        ann.type(f"[aria-label='Arrived: {self.sku}']", 4)
        self.command("ReceiveTransfer", transferId=self.tag, lines=mug)
        self.command("ReceiveTransfer", transferId=other)
        self.command("AdjustStock", sku=self.sku, change=-1, reason="LOST")
        self.command("DeductNow", orderId=self.tag, lines=self.lines(2))
        self.command("ReturnOrder", orderId=self.tag, all=True)
        self.preview(ann, "23 27")
        self.assertFalse(self.is_asked(ann))
        self.command("AdjustStock", sku=self.sku, change=4, reason="RECEIVE")
        self.confirm(ann)
        ann.sees(f"booked +4 of {self.sku} at", "dialog .doubts")
        ann.tick("dialog [name=isChecked]")
        self.command("AdjustStock", sku=self.sku, change=1, reason="RECEIVE")  # a series cannot hold the form up
        self.apply(ann, "Received 4 units")

    def test_a_loss_is_not_booked_again_with_another_task(self) -> None:
        ann = self.user("ann")
        self.stock(20)
        ann.start(f"#/stock/{self.sku}", "Adjust")
        ann.choose("Remove")
        ann.fill(units=2, reason="DAMAGE")
        self.command("MarkStock", sku=self.sku, quantity=2, fromCondition="SELLABLE", discard=True)
        self.preview(ann, f"wrote off 2 of {self.sku} at", "I have checked")

    def check_cancelled_rest(self, *, confirm: bool) -> None:
        ann = self.user("ann")
        self.stock(20)
        self.command("Reserve", orderId=self.tag, confirm=confirm, lines=self.lines(5))
        self.command("Deduct", orderId=self.tag, lines=self.lines(2))
        ann.start(f"#/order/{self.tag}", "Cancel the rest")
        self.assertNotIn("Cancel order", ann.buttons())
        ann.fill(reason="NOT_PAID")
        self.preview(ann, "3 0", "2 shipped units stay sold")
        self.inspect(ann, "cancel-the-rest")
        self.apply(ann, "is closed")
        self.assertEqual(self.call("GetStock", sku=self.sku)["stock"]["available"], 18)
        harness.wait_until(lambda: "Cancel the rest" not in ann.buttons(), "the page of the closed order")
        self.assertIn("Take return", ann.buttons())
        self.assertNotIn("Cancel order", ann.buttons())

    def test_a_partly_shipped_order_offers_to_cancel_the_rest(self) -> None:
        self.check_cancelled_rest(confirm=True)

    def test_so_does_one_that_was_never_confirmed(self) -> None:
        self.check_cancelled_rest(confirm=False)

    def test_an_order_whose_rest_has_expired_is_not_cancelled(self) -> None:
        ann = self.user("ann")
        self.stock(20)
        held = {"reserve": {"orderId": self.tag, "ttl": "1s", "lines": self.lines(5)}}
        shipped = {"deduct": {"orderId": self.tag, "lines": self.lines(2)}}
        self.call("Execute", atomic=True, requestId=self.tag, commands=[held, shipped])
        harness.wait_until(lambda: self.call("GetOrder", orderId=self.tag)["order"]["lines"][0]["expired"], "expiry")
        ann.visit(f"#/order/{self.tag}", "Take return")
        self.assertNotIn("Cancel order", ann.buttons())

    def test_a_whole_return_lists_its_lines(self) -> None:
        ann = self.user("ann")
        self.stock(10)
        self.command("DeductNow", orderId=self.tag, lines=self.lines(3))
        ann.start(f"#/order/{self.tag}", "Take return")
        ann.fill(units0=0)
        self.is_told(ann, "Enter a quantity for at least one SKU")
        ann.fill(units0=3)
        self.preview(ann, "7 10")
        with ann.page.tab.expect_request("**/ReturnOrder") as sent:
            self.apply(ann, "Returned 3 units")
        self.assertEqual(json.loads(sent.value.post_data)["lines"], [{"sku": self.sku, "warehouse": 1, "quantity": 3}])

    def test_a_reason_must_not_contradict_the_direction(self) -> None:
        ann = self.user("ann")
        self.stock(20)
        self.command("ShipTransfer", transferId=self.tag, toWarehouse=MUNICH, lines=self.lines(5))
        ann.start(f"#/transfer/{self.tag}", "Cancel the rest")
        ann.fill(reason="LOST")
        self.is_told(ann, "does not write the units off")
        ann.choose("Lost in transit")
        self.preview(ann)
        self.apply(ann, "is closed")
        ann.start(f"#/stock/{self.sku}", "Adjust")
        ann.fill(units=2, reason="lost")
        self.is_told(ann, "but this adds units")
        ann.choose("Remove")
        ann.fill(reason="FOUND")
        self.is_told(ann, "but this removes units")
        ann.fill(reason="LOST")
        self.preview(ann)
        self.apply(ann, "13 on hand now")


class Settings(TeamCase):
    """Another user changes a record while its form is open."""

    def test_a_policy(self) -> None:
        ann = self.user("ann")
        self.stock(20)
        ann.start(f"#/stock/{self.sku}", "Edit policy")
        self.command("SetPolicy", sku=self.sku, safetyStock=3, minShelfLife="86400s")
        ann.fill(reason="SEASON")
        self.is_told(ann, "There are no changes to save")
        ann.fill(lowStockThreshold=5)
        self.preview(ann, "0 5")
        self.assertFalse(self.is_asked(ann))
        self.command("SetPolicy", sku=self.sku, lowStockThreshold=7)
        self.confirm(ann)
        ann.sees("someone changed “Low-stock threshold” from 0 to 7", "dialog .doubts")
        self.inspect(ann, "policy-changed")
        ann.tick("dialog [name=isChecked]")
        self.apply(ann)
        stock = self.call("GetStock", sku=self.sku)["stock"]
        self.assertEqual((stock["lowStockThreshold"], stock["safetyStock"], stock["minShelfLife"]), (5, 3, "86400s"))

    def test_a_quota(self) -> None:
        ann, quota = self.user("ann"), {"sku": self.sku, "channel": "app", "endsAt": "2090-01-01T00:00:00.500Z"}
        self.stock(20)
        self.command("PutQuota", quantity=3, **quota)
        ann.visit(f"#/stock/{self.sku}", "Quotas")
        ann.press("Edit", "table[aria-label^=Quotas]")
        self.command("PutQuota", quantity=8, cap=True, **quota)
        ann.fill(priority=2)
        self.preview(ann, "Quantity 8 8")
        self.inspect(ann, "quota-changed")
        self.apply(ann, "was saved")
        ann.pick("Add quota")
        ann.fill(channel="app", quantity=1)
        self.is_told(ann, "The channel app already has a quota of 8")
        self.inspect(ann, "quota-exists")
        (now,) = self.call("ListQuotas", sku=self.sku)["quotas"]
        self.assertEqual((now["quantity"], now["priority"], now["cap"], now["endsAt"]), (8, 2, True, quota["endsAt"]))

    def test_a_pool(self) -> None:
        ann = self.user("ann")
        self.command("PutPool", pool=self.tag, warehouses=[HAMBURG, 77])
        ann.visit("#/warehouses", self.tag)
        ann.press("Edit", "table[aria-label=Pools]")
        self.assertEqual(ann.page.wait("document.querySelector('dialog [name=warehouses]').value"), "Hamburg, 77")
        self.inspect(ann, "pool")
        self.command("PutPool", pool=self.tag, warehouses=[HAMBURG, MUNICH])
        self.is_told(ann, "There are no changes to save")
        ann.fill(warehouses="Hamburg, 78")
        self.is_told(ann, "Warehouse 78 is not registered")
        ann.fill(warehouses="77, Hamburg")
        self.preview(ann, "from Hamburg, Warehouse 77 to Hamburg, Munich")
        self.inspect(ann, "pool-changed")

    def test_an_item_and_a_warehouse(self) -> None:
        ann = self.user("ann")
        self.stock(20)
        ann.start(f"#/stock/{self.sku}", "Edit item")
        self.command("PutItem", sku=self.sku, name="Kettle", barcode="4006381333931")
        ann.fill(name="Teapot")
        self.preview(ann, "changed “Name” from none to Kettle")
        self.inspect(ann, "item-changed")
        ann.tick("dialog [name=isChecked]")
        self.apply(ann, "was saved")
        item = self.call("GetItem", sku=self.sku)["item"]
        self.assertEqual((item["name"], item["barcode"]), ("Teapot", "4006381333931"))
        ann.visit("#/warehouses", "Munich")
        ann.press("Edit", "table[aria-label=Warehouses] tbody tr:last-child")
        self.command("PutWarehouse", warehouse=MUNICH, contact="Bob")
        ann.fill(address="Marienplatz")
        self.preview(ann)
        self.apply(ann, "was saved")
        warehouse = self.call("GetWarehouse", warehouse=MUNICH)["warehouse"]
        self.assertEqual((warehouse["address"], warehouse["contact"]), ("Marienplatz", "Bob"))

    def test_the_date_of_a_lot(self) -> None:
        ann = self.user("ann")
        self.command("SetStock", sku=self.sku, onHand=4, lots=[{"lot": "L1", "quantity": 4}])
        ann.start(f"#/lot/{self.sku}/L1", "Correct date")
        self.command("PutLot", sku=self.sku, lot="L1", expires="2090-01-01")
        self.is_told(ann, "There are no changes to save")
        ann.page.locate("dialog [name=expires]").fill("2091-01-01")
        self.preview(ann, "from none to 2090-01-01")
        self.inspect(ann, "date-changed")


class UnnamedWarehouse(TeamCase):
    warehouses: ClassVar[dict[int, str]] = {}

    def test_sample_data_is_loaded_once_and_its_warehouse_stays_in_use(self) -> None:
        ann, bob = self.user("ann"), self.user("bob")
        for user in (ann, bob):
            user.start("#/overview", "Load sample data")
            self.preview(user)
        self.apply(ann, "was loaded")
        bob.page.tab.route("**/SumHistory", lambda route: route.abort())  # as when the node's large reads are busy
        self.confirm(bob)
        bob.sees("ann booked +40 of SAMPLE-TEAPOT", "dialog .preview")
        bob.page.click("dialog .preview .doubts input")
        self.confirm(bob)
        bob.sees("Refused", "dialog .told")
        self.assertEqual(self.on_hand("SAMPLE-TRAY"), 22)

        ann.start("#/warehouses", "Add warehouse")
        self.assertEqual(ann.page.wait("document.querySelector('dialog [name=number]').value"), "2")
        ann.fill(name="Store", number=1)
        self.preview(ann, "Warehouse 1 already has stock")
        self.inspect(ann, "add-warehouse")
        ann.press("Back", "dialog")
        ann.fill(number=2)
        self.preview(ann)
        self.apply(ann, "Store was saved")
        ann.sees("Store")
        for address, button, field, expected in (
            ("#/orders", "New order", "warehouse", ["1", "2", "other"]),
            ("#/transfers", "Move stock", "from", ["1", "2", "other"]),
            ("#/order/sample-1010", "Take return", "to", ["0", "1", "2"]),
        ):
            ann.start(address, button)
            select = f"document.querySelector('dialog [name={field}]')"
            self.assertEqual(ann.page.wait(f"[...{select}.options].map(({{value}}) => value)"), expected)
            self.assertEqual(ann.page.run(f"{select}.value"), expected[0])
            ann.press("Close", "dialog")


if __name__ == "__main__":
    harness.main()
