#!/usr/bin/python3
"""Finding, filtering and selecting rows in Chromium, approvals, and the first visit to an empty ledger."""

import datetime

from test_tasks import Case, Shared, call, command, harness, level, lines, sell_weekly, setUpModule
from user import User

__all__ = ["setUpModule"]


class Lists(Case):
    def test_suggestions_follow_the_filter_and_withhold_nothing(self) -> None:
        sell_weekly(self.tag, (self.pot, 4), (self.mug, 9))
        self.user.visit(f"#/reports/reorder?sku={self.tag}-", "Red teapot")
        self.user.tick(f"[aria-label='Select {self.mug}']")
        self.user.type("main section .finder", "teapot")  # this also drops the selected row
        self.user.press("Apply suggestions")
        self.preview("Red teapot Low-stock threshold")
        self.apply("Save policy", "You can undo this")
        self.assertGreater(level(self.pot, "lowStockThreshold")[0], 0)
        self.assertEqual(level(self.pot, "safetyStock") + level(self.mug, "safetyStock", "lowStockThreshold"), [0] * 3)

    def test_inventory_is_filtered_by_name_and_selected_at_once(self) -> None:
        user = self.user
        user.visit(f"#/stocks?sku={self.tag}-", "Red teapot")
        user.tick("main .select-all input")
        user.sees("Edit 2 policies")
        user.tick("main .select-all input")
        user.type("[placeholder='Filter by name']", "teapot")
        self.page.wait(f"{self.column(1)} === '{self.pot}'")
        user.press("Edit policies")
        user.fill(lowStockThreshold=5, reason="SEASON")
        self.preview()
        self.apply("Save policy", "20 on hand now")
        self.assertEqual(level(self.pot, "lowStockThreshold") + level(self.mug, "lowStockThreshold"), [5, 0])

    def test_orders_are_listed_newest_first_and_found_by_a_part_of_their_id(self) -> None:
        user, orders = self.user, [f"web-{self.tag}-{letter}" for letter in "bac"]
        for order in orders:
            harness.instant()
            command("DeductNow", orderId=order, lines=lines((self.pot, 1)))
        user.visit(f"#/orders?sku={self.pot}&state=DEDUCTED", orders[0])
        self.page.wait(f"{self.column(0)} === '{','.join(reversed(orders))}'")
        self.assertEqual(self.page.run(self.column(1)), "sold,sold,sold")
        user.type("#search input", f"{self.tag}-a".lower())
        self.page.wait(f"document.querySelector('table[aria-label=Orders] tbody').innerText.includes('{orders[1]}')")
        user.press("Look in older orders")
        user.sees("Orders", "main h1")
        self.page.wait(f"{self.column(0)} === '{orders[1]}'")

    def test_changes_are_filtered_by_date(self) -> None:
        self.user.visit(f"#/changes?sku={self.pot}", "set")
        day = datetime.timedelta(days=2)
        now = datetime.datetime.now(datetime.UTC)
        for name, when, is_shown in (("since", now + day, 0), ("since", now - day, 1), ("until", now - day, 0)):
            self.page.locate(f"main [name={name}]").fill(when.date().isoformat())
            self.page.wait(f"document.querySelectorAll('main tbody tr').length === {is_shown}")

    def test_large_changes_are_announced_shown_and_approved_together(self) -> None:
        user, jug = self.user, f"{self.tag}-JUG"
        command("SetStock", sku=jug, onHand=1)
        command("ChangeSettings", largestAdjustment=100, largerAdjustmentsWait=True)
        self.addCleanup(command, "ChangeSettings", largestAdjustment=0, largerAdjustmentsWait=False)
        user.visit(f"#/stock/{self.pot}", "Adjust")
        user.press("Adjust")
        user.fill(units=100, reason="FOUND")
        self.preview("20 120")
        self.assertNotIn("needs approval", self.page.text("dialog"))
        user.press("Back", "dialog")
        user.fill(units=300)
        self.preview("This needs approval")
        self.apply("Add 300", "is pending")
        user.sees("Awaiting approval")
        user.sees("+300")

        for sku in (self.mug, jug):
            command("AdjustStock", "AWAITS_APPROVAL", sku=sku, change=200, reason="FOUND", actor="Tom")
        user.visit("#/approvals", jug)
        user.tick("main .select-all input")
        self.check_accessibility()
        user.press("Approve 3 selected")
        self.preview("50 250 (+200)", "This skips 1 request of your own")
        self.apply("Approve 2 changes", "Approved 2 changes")
        self.assertEqual(level(self.pot) + level(self.mug) + level(jug), [20, 250, 201])
        self.assertEqual(len(call("ListWaitingAdjustments")["adjustments"]), 1)


class FirstVisit(harness.TestCase):
    def test_an_empty_ledger_offers_three_first_steps(self) -> None:
        node = self.open_cluster(1).leader()
        user = User(Shared.chromium.open(f"http://{node.client_address}/", width=390), has_pointer=True)
        self.addCleanup(user.page.close)
        user.sees("There is no stock yet")
        self.assertNotIn("Net units sold", user.page.text("main"))
        self.assertEqual(user.problems(), [])
        user.press("Add SKU")
        user.sees("Barcode", "dialog")
        user.press("Close", "dialog")
        user.press("Import a file")
        user.sees("Import", "main h1")
        user.visit("#/overview", "There is no stock yet")
        user.press("Load sample data")
        user.fill(actor="Ann")
        user.press("Continue", "dialog")
        user.press("Add 6 sample SKUs", "dialog")
        user.sees("Net units sold 123")
        user.sees("Low stock 1 of 6 stock levels Sold out 1")
        user.sees("Open deliveries 1 none overdue Orders to ship 1")
        bars = "[...document.querySelectorAll('.days rect.series-0')].filter((bar) => bar.height.baseVal.value > 0)"
        user.page.wait(f"{bars}.length > 20")
        user.visit("#/reports/reorder", "SAMPLE-SENCHA")
        self.assertNotIn("Too little history", user.page.text("main"))
        self.assertEqual(user.page.complaints, [])


if __name__ == "__main__":
    harness.main()
