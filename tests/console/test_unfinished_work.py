#!/usr/bin/python3
"""Work can be finished and found, whatever others have done meanwhile."""

import datetime
import json
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness
from team_case import MUNICH, Grant, TeamCase
from test_access import ask_http
from user import User


class Counts(TeamCase):
    def open_count(self, *quantities: int) -> list[str]:
        skus = [f"{self.tag}-{letter}" for letter, _ in zip("ABC", quantities, strict=False)]
        for sku, quantity in zip(skus, quantities, strict=True):
            self.command("SetStock", sku=sku, onHand=quantity)
        self.command("OpenCount", countId=self.tag)
        self.addCleanup(self.call, "CancelCount", countId=self.tag, requestId=f"end-{self.tag}")
        return skus

    def enter(self, name: str, totals: dict[str, int]) -> None:
        user = self.user(name)
        user.visit(f"#/count/{self.tag}", "Enter quantities")
        for sku, total in totals.items():
            user.enter(sku)
            user.type(f"[aria-label='Quantity of {sku}']", total)
        user.press(f"Submit {len(totals)} SKU")

    def test_a_line_that_has_moved_is_kept_and_goes_to_another_count(self) -> None:
        bob, skus = self.user("bob"), self.open_count(10, 10, 10)
        self.command("SubmitCount", countId=self.tag, lines=[{"sku": sku, "quantity": 6} for sku in skus])
        harness.instant()
        self.sell(1, skus[1])
        self.enter("bob", dict.fromkeys(skus, 4))
        bob.press("Add all", "dialog")
        self.preview(bob, f"units moved during the counting: {skus[1]}.")
        self.apply(bob, "Submitted 2 SKUs")
        self.command("PostCount", countId=self.tag)
        self.assertEqual([self.on_hand(sku) for sku in skus], [10, 5, 10])

        self.command("OpenCount", countId=f"{self.tag}-next")
        bob.sees("This count was closed without 4 units of 1 SKU. Move them")
        self.inspect(bob, "count-closed")
        bob.visit("#/counts", "Not sent yet")
        bob.press("View")
        bob.sees(f"{skus[1]}: 4", "dialog")
        self.inspect(bob, "draft-view")
        bob.press("Close", "dialog")
        bob.press("Resume")
        bob.press("Move lines")
        bob.sees(f"Count {self.tag}-next", "main h1")
        bob.quantity(f"Quantity of {skus[1]}", 4)
        bob.press("Submit 1 SKU")
        bob.sees("Count again", "dialog .told")  # it is only the second shelf
        self.command("CancelCount", countId=f"{self.tag}-next")

    def test_two_people_post_the_large_differences_of_each_other(self) -> None:
        skus = self.open_count(100, 100)
        self.require_approvals()
        for name, sku in zip(("ann", "bob"), skus, strict=True):
            self.enter(name, {sku: 50})
            self.apply(self.user(name), "Submitted")
        ann, bob = self.user("ann"), self.user("bob")
        ann.press("Review and post")
        ann.sees(f"Someone else must post the large differences that you counted: {skus[0]}.", "dialog .preview")
        self.inspect(ann, "post-in-part")
        self.apply(ann, "was posted in part")
        self.assertEqual([self.on_hand(sku) for sku in skus], [100, 50])
        bob.press("Review and post")
        self.apply(bob, "was posted.")
        self.assertEqual([self.on_hand(sku) for sku in skus], [50, 50])
        self.assertEqual(self.call("GetCount", countId=self.tag)["count"]["state"], "POSTED")

    def test_a_line_with_a_shelf_of_the_poster_is_named_and_left_out(self) -> None:
        skus = self.open_count(100, 100)
        self.require_approvals()
        ann, bob = self.user("ann"), self.user("bob")
        self.enter("ann", {skus[0]: 20})
        self.apply(ann, "Submitted")
        self.enter("bob", {skus[0]: 30, skus[1]: 50})
        bob.choose("Add")
        self.preview(bob)
        self.apply(bob, "Submitted")
        ann.press("Review and post")
        self.confirm(ann)
        ann.sees(f"must be posted by someone who did not count it: {skus[0]}.", "dialog .told")
        self.preview(ann, "Post 1 difference")
        self.apply(ann, "was posted in part")
        self.assertEqual([self.on_hand(sku) for sku in skus], [100, 50])


class Follower(TeamCase):
    size = 3

    def open_browser(self, address: str = "") -> User:
        page = self.browser.open(f"http://{self.cluster.followers()[0].client_address}/{address}")
        return User(page, has_pointer=True)

    @classmethod
    def add_token(cls, name: str) -> str:
        token, follower = super().add_token(name), cls.cluster.followers()[0].client_address
        harness.wait_until(lambda: ask_http(follower, "/", token)[0] == 200, "the follower knows the token")
        return str(token)

    def test_a_page_catches_up_without_a_change_in_the_feed(self) -> None:
        ann = self.user("ann")
        self.stock(1)
        ann.visit(f"#/count/{self.tag}", "not found")
        self.command("OpenCount", countId=self.tag)
        ann.sees("Enter quantities")
        ann.visit(f"#/transfer/{self.tag}", "not found")
        self.expect(5)
        ann.sees("Status in transit")
        ann.page.settled("0")
        self.command("CancelTransfer", transferId=self.tag)
        ann.sees("Status closed", timeout=60)


class Pages(TeamCase):
    def test_changes_are_chosen_by_sku_and_warehouse(self) -> None:
        ann = self.user("ann")
        self.stock(111)
        self.command("SetStock", sku=self.sku, warehouse=MUNICH, onHand=222)
        ann.visit("#/changes", self.sku)
        ann.type("main [name=sku]", self.sku)
        ann.page.press("Enter")
        ann.sees(f"Changes to {self.sku} in Hamburg")
        ann.sees("also stocked in Munich")
        self.inspect(ann, "changes")
        ann.select("warehouse", "Munich", "main")
        ann.sees(f"Changes to {self.sku} in Munich")
        ann.sees("+222")
        self.assertNotIn("+111", ann.page.text("main"))

    def test_a_closed_transfer_shows_its_lines_and_its_source(self) -> None:
        ann = self.user("ann")
        self.stock(9)
        self.command("ShipTransfer", transferId=self.tag, toWarehouse=MUNICH, lines=self.lines(7))
        self.command("ReceiveTransfer", transferId=self.tag)
        ann.visit("#/transfers?state=closed", f"{self.tag} Hamburg Munich closed 1 7")
        ann.visit(f"#/transfer/{self.tag}", "From Hamburg To Munich")

    def test_each_report_keeps_its_period_and_names_its_time(self) -> None:
        ann = self.user("ann")
        self.stock(1)
        ann.visit("#/overview", "By time of occurrence")
        ann.visit("#/reports/best-sellers", "By booking time: a sale")
        ann.select("warehouse", "Munich", "main")
        ann.page.wait("document.querySelector('.tabs a').href.includes('warehouse=2')")
        ann.press("Reorder", "main .tabs")
        ann.sees("Deliveries without an expected date are ignored")
        self.assertEqual(ann.page.run("document.querySelector('[name=days]').value"), "182")

    def test_back_restores_the_filter(self) -> None:
        ann = self.user("ann")
        self.stock(1)
        ann.visit("#/stocks", self.sku)
        ann.type("[aria-label='Filter Inventory']", self.sku)
        ann.press(self.sku, "main tbody")
        ann.sees("On hand 1 ")
        ann.page.run("history.back()")
        ann.quantity("Filter Inventory", self.sku)

    def test_a_period_is_refused_in_the_words_of_its_fields(self) -> None:
        ann = self.user("ann")
        for page in ("changes?", "reports/best-sellers?days=custom&"):
            ann.visit(f"#/{page}since=2020-02-02&until=2020-01-01", "the first day must not be after the last day")
        ann.visit("#/settings", "Settings")
        ann.page.complaints.clear()  # the refusals have status 400


class Messages(TeamCase):
    def test_a_refusal_names_no_shell_command(self) -> None:
        ann = self.user("ann")
        self.command("SetStock", sku=self.sku, onHand=4, lots=[{"lot": "L1", "quantity": 4}])
        self.command("BlockLot", sku=self.sku, lot="L1")
        adjust = {"sku": self.sku, "reason": "CHECKED"}
        for method, request, ending in (
            ("DeductNow", {"orderId": self.tag, "lines": self.lines(1)}, "close to expiry"),
            ("AdjustStock", {**adjust, "change": 1, "lots": [{"lot": "l1"}]}, "under Lots first"),
        ):
            for is_batch in (False, True):
                arguments = json.dumps([[{"method": method, "request": request}], is_batch, ""])
                sending = f"(calls) => calls.send(calls.newCommand(...{arguments}, Date.now()), () => {{}})"
                outcome = ann.page.run(f"import('/console/calls.js').then({sending})")
                self.assertRegex(outcome.get("results", [outcome])[0]["message"], f"{ending}$")

    def test_an_invalid_batch_names_no_index(self) -> None:
        ann = self.user("ann")
        ann.start("#/stocks", "Add SKU")
        ann.fill(sku=self.sku, onHand=1)
        ann.page.run("document.querySelector('dialog [name=name]').value = 'x'.repeat(5000)")
        self.preview(ann)
        with ann.page.tab.expect_response("**/Execute") as reply:
            self.confirm(ann)
        self.assertIn("commands[0]: ", reply.value.json()["message"])
        ann.sees("Nothing was changed: ", "dialog .told")
        self.assertNotIn("commands[", ann.page.text("dialog .told"))
        ann.page.complaints.clear()  # the refusal has status 400


class Forms(TeamCase):
    def test_a_form_asks_only_for_what_is_stored(self) -> None:
        ann = self.user("ann")
        self.expect(5)
        self.stock(5)
        self.command("Reserve", orderId=self.tag, lines=self.lines(1))
        self.require_approvals()
        self.command("AdjustStock", "AWAITS_APPROVAL", sku=self.sku, change=25, reason="FOUND")
        for address, button, expected in (
            (f"#/order/{self.tag}", "Extend", []),
            ("#/warehouses", "Add pool", []),
            (f"#/transfer/{self.tag}", "Cancel the rest", []),
            (f"#/stock/{self.sku}", "Edit item", []),
            ("#/warehouses", "Add warehouse", []),
            ("#/counts", "Open count", ["reason"]),
            (f"#/stock/{self.sku}", "Adjust", ["reason", "remark"]),
        ):
            ann.start(address, button)
            ann.sees("Continue", "dialog")
            self.inspect(ann, f"form-{button.replace(' ', '-')}")
            asked = ann.page.run("[...document.querySelectorAll('[name=reason], [name=remark]')].map(({name}) => name)")
            self.assertEqual(asked, expected, button)
            ann.press("Close", "dialog")
        ann.visit("#/approvals", "+25")
        ann.press("Approve", "main tbody")
        ann.sees("requested +25", "dialog")
        self.inspect(ann, "form-Approve")
        self.assertNotIn("Reason", ann.page.text("dialog"))

    def test_a_preview_names_the_user_only_if_that_is_stored(self) -> None:
        ann = self.user("ann")
        self.stock(5)
        self.command("Reserve", orderId=self.tag, lines=self.lines(1))
        self.expect(5)
        self.command("OpenCount", countId=self.tag, lines=[{"sku": self.sku}])
        for address, button, fields, is_stored in (
            (f"#/stock/{self.sku}", "Edit item", {"name": "Teapot"}, False),
            (f"#/order/{self.tag}", "Extend", {"duration": 5}, False),
            (f"#/transfer/{self.tag}", "Cancel the rest", {}, False),
            (f"#/count/{self.tag}", "Cancel count", {}, False),
            ("#/warehouses", "Add pool", {"pool": self.tag, "warehouses": 1}, False),
            ("#/warehouses", "Add warehouse", {"name": self.tag}, False),
            (f"#/order/{self.tag}", "Confirm", {}, True),
        ):
            ann.start(address, button)
            ann.fill(**fields)
            self.preview(ann, "Back")
            self.assertEqual("By ann" in ann.page.text("dialog"), is_stored, button)
            ann.page.press("Escape")
            ann.page.wait("!document.querySelector('dialog')")
        self.command("CancelCount", countId=self.tag)

    def test_new_ids_are_trimmed_and_lookalikes_are_questioned(self) -> None:
        ann, spaced = self.user("ann"), f"{self.tag}-OLD "
        self.stock(5)
        self.command("SetStock", sku=spaced, onHand=5)
        self.command("PutItem", sku=self.sku, barcode="036000291452")
        ann.start("#/stocks", "Add SKU")
        ann.fill(sku=f"{self.sku} ", onHand=3, reason=" ")
        self.is_told(ann, "Reason is blank")
        ann.fill(reason="NEW")
        self.is_told(ann, "already exists")
        ann.fill(sku=self.sku.lower(), barcode="0036000291452")
        self.preview(ann, f"looks like the existing SKU {self.sku}", f"belongs to {self.sku}", "I have checked")
        self.inspect(ann, "add-sku-doubts")
        ann.page.press("Escape")

        ann.start("#/orders", "New order")
        ann.page.wait("document.activeElement.selectionEnd > 0 && document.activeElement.selectionStart === 0")
        ann.page.write(f" {self.tag} ")
        for code in ("0036000291452", f"{self.sku} ", spaced):
            ann.enter(code)
        ann.activate("dialog summary")
        ann.fill(channel="app ")
        self.preview(ann)
        self.apply(ann, "holds 3 units")
        order = self.call("GetOrder", orderId=self.tag)["order"]
        self.assertEqual(order["channel"], "app")
        self.assertEqual({line["sku"]: line["open"] for line in order["lines"]}, {self.sku: 2, spaced: 1})

    def test_a_resumed_order_keeps_its_split(self) -> None:
        ann = self.user("ann")
        self.stock(5)
        self.command("PutPool", pool="all", warehouses=[1, 2])
        ann.visit("#/orders", "New order")
        ann.page.settled("0")
        ann.press("New order")
        ann.enter(self.sku)
        ann.activate("dialog summary")
        ann.tick("dialog [name=split]")
        ann.press("Close", "dialog")
        ann.press("Keep for later", "dialog")
        ann.press("Resume")
        ann.page.wait("document.querySelector('dialog[open] [name=split]').checked")

    def test_a_past_date_and_an_unknown_warehouse_get_a_caution(self) -> None:
        ann = self.user("ann")
        self.stock(5)
        ann.start(f"#/stock/{self.sku}", "Expect delivery")
        ann.fill(id=self.tag)
        self.preview(ann)
        self.assertNotRegex(ann.page.text("dialog"), "registered|in the past")
        ann.press("Back", "dialog")
        ann.select("to", "Another warehouse…")
        ann.fill(toOther=22)
        ann.page.locate("dialog [name=expected]").fill("2020-01-01")
        self.preview(ann, "Not a registered warehouse: 22", "The expected date is in the past")

    def test_refused_suggestions_are_not_listed_as_an_import(self) -> None:
        ann = self.user("keeper", Grant(role=Grant.STOCK))
        self.stock(50)
        for days in (1, 8, 15):
            occurred = (datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=days)).isoformat()
            self.command("DeductNow", orderId=f"{self.tag}-{days}", lines=self.lines(9), occurredAt=occurred)
        ann.start(f"#/reports/reorder?sku={self.sku}", "Apply suggestions")
        self.preview(ann)
        self.command("ChangeSettings", readOnly=True)
        self.addCleanup(self.command, "ChangeSettings", readOnly=False)
        self.confirm(ann)
        ann.sees("Nothing was changed", "dialog .told")
        ann.page.complaints.clear()  # the refusal has status 400
        ann.page.press("Escape")
        ann.visit("#/import", "No imports were made")


if __name__ == "__main__":
    harness.main()
