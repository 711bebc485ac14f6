#!/usr/bin/python3
"""What a preview says is what happens."""

import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness
from team_case import HAMBURG, MUNICH, TeamCase


class Previews(TeamCase):
    def test_a_receipt_with_damaged_units_and_approvals(self) -> None:
        ann = self.user("ann")
        self.expect(100)
        self.require_approvals()
        ann.start(f"#/transfer/{self.tag}", "Receive")
        ann.fill(arrived0=24, damaged0=10)
        self.preview(ann, "0 24")
        self.assertNotIn("approval", ann.page.text("dialog"))
        self.apply(ann, "Received 24 units")
        ann.start(f"#/transfer/{self.tag}", "Receive")
        ann.fill(arrived0=30, damaged0=2)
        self.is_told(ann, "Receive the 2 damaged units first, and then the other 28")
        self.inspect(ann, "receipt-mixed")
        ann.fill(arrived0=28, damaged0=0)
        self.preview(ann, "This needs approval")
        self.apply(ann, "is pending")
        self.assertEqual(self.on_hand(), 24)

    def test_a_pending_receipt_is_shown_on_the_transfer_and_in_the_form(self) -> None:
        ann, text = self.user("ann"), f"awaits approval, including +28 of {self.sku}"
        self.expect(60)
        self.require_approvals()
        self.command("ReceiveTransfer", "AWAITS_APPROVAL", transferId=self.tag, lines=self.lines(28))
        ann.visit(f"#/transfer/{self.tag}", text)
        self.inspect(ann, "transfer-pending")
        ann.press("Receive")
        ann.sees(text, "dialog")
        self.inspect(ann, "receipt-pending")
        self.preview(ann, text, "I have checked")

    def test_a_second_request_names_the_first(self) -> None:
        ann = self.user("ann")
        self.stock(120)
        self.require_approvals()
        ann.start(f"#/stock/{self.sku}", "Adjust")
        ann.fill(units=150, reason="FOUND")
        self.preview(ann, "This needs approval")
        self.apply(ann, "is pending")
        ann.press("Adjust")
        ann.fill(units=150, reason="FOUND")
        self.preview(ann, f"Already awaiting approval: ann requested +150 of {self.sku} at", "I have checked")
        self.inspect(ann, "second-request")
        ann.press("Back", "dialog")
        ann.choose("Remove")
        ann.fill(units=3, reason="LOST")
        self.preview(ann, "120 117")
        self.apply(ann, "117 on hand now")

    def test_an_approval_names_the_missing_units(self) -> None:
        ann = self.user("ann")
        self.stock(150)
        self.require_approvals()
        self.command("AdjustStock", "AWAITS_APPROVAL", sku=self.sku, change=-140, reason="LOST")
        self.sell(30)
        ann.visit("#/approvals", self.sku)
        ann.press("Approve", "main tbody")
        self.preview(ann, "Expect a refusal", "only 120 can be removed")
        self.inspect(ann, "approval-shortage")
        ann.tick("dialog [name=isChecked]")
        self.confirm(ann)
        ann.sees("Refused", "dialog .told")
        ann.press("Close", "dialog")
        self.command("AdjustStock", sku=self.sku, change=20, reason="FOUND")
        self.command("AdjustStock", "AWAITS_APPROVAL", sku=self.sku, change=-25, reason="LOST")
        ann.visit("#/approvals", "\u221225")
        ann.tick(".select-all input")
        ann.press("Approve 2 selected")
        self.preview(ann, "140 0", "Expect a refusal of \u221225")
        self.inspect(ann, "approvals-shortage")
        ann.tick("dialog [name=isChecked]")
        self.apply(ann, "1 change was not approved")
        self.assertEqual(self.on_hand(), 0)

    def test_a_reference_that_is_in_transit_is_refused_before_the_preview(self) -> None:
        ann = self.user("ann")
        self.stock(5)
        self.expect(7)
        for button in ("Expect delivery", "Move stock"):
            ann.start(f"#/stock/{self.sku}", button)
            if button == "Move stock":
                ann.choose("Ship")
            ann.fill(id=self.tag)
            self.is_told(ann, f"{self.tag} is already in transit, with 7 units")
            self.inspect(ann, f"reference-{button.split()[0]}")
            ann.fill(id=f"{self.tag}-{button}")
            self.preview(ann)
            self.apply(ann)

    def test_an_extension_beyond_the_settings_is_refused_before_the_preview(self) -> None:
        ann = self.user("ann")
        self.stock(5)
        self.command("Reserve", orderId=self.tag, lines=self.lines(1))
        ann.start(f"#/order/{self.tag}", "Extend")
        ann.select("unit", "days from now")
        ann.fill(duration=8)
        self.is_told(ann, "at most 7 d from now")
        self.inspect(ann, "extend-too-long")
        self.command("ChangeSettings", longestHold="604800s")
        self.addCleanup(self.command, "ChangeSettings", longestHold="7776000s")
        self.command("Extend", "LIMIT_EXCEEDED", orderId=self.tag, ttl="604800s")
        ann.fill(duration=7)
        self.is_told(ann, "at most 7 d in total")
        ann.fill(duration=6)
        self.preview(ann)
        self.apply(ann, "is held until")

    def test_a_removal_names_the_damaged_units(self) -> None:
        ann = self.user("ann")
        self.stock(11)
        self.command("MarkStock", sku=self.sku, quantity=4, condition="DAMAGED")
        ann.start(f"#/stock/{self.sku}", "Adjust")
        ann.choose("Remove")
        ann.fill(units=9, reason="LOST")
        self.is_told(ann, "Only 7 can be removed: 11 on hand, of which 4 damaged")
        self.inspect(ann, "adjust-shortage")
        ann.fill(units=7)
        self.preview(ann, "11 4")
        self.apply(ann, "4 on hand now")

    def test_a_change_above_the_limit_is_refused_before_the_preview(self) -> None:
        ann = self.user("ann")
        self.stock(5)
        self.command("ChangeSettings", largestAdjustment=20)
        self.addCleanup(self.end_approvals)
        self.command("AdjustStock", "LIMIT_EXCEEDED", sku=self.sku, change=21, reason="FOUND")
        ann.start(f"#/stock/{self.sku}", "Adjust")
        ann.fill(units=21, reason="FOUND")
        self.is_told(ann, "the settings allow at most 20")
        ann.fill(units=20)
        self.preview(ann)
        self.apply(ann, "25 on hand now")

    def test_a_shipment_names_the_recalled_lot(self) -> None:
        ann, lots = self.user("ann"), [{"lot": "L1", "quantity": 4}]
        self.command("SetStock", sku=self.sku, onHand=4, lots=lots)
        self.command("Reserve", orderId=self.tag, lines=self.lines(2))
        self.command("Reserve", orderId=f"{self.tag}-pinned", lines=self.lines(2), lots=[{"lot": "L1"}])
        self.command("BlockLot", sku=self.sku, lot="L1")
        ann.start(f"#/order/{self.tag}", "Ship")
        self.is_told(ann, "only 0 can be shipped: 4 on hand, of which 4 in blocked or expired lots")
        ann.press("Close", "dialog")
        self.command("AdjustStock", sku=self.sku, change=9, reason="RECEIVE", lots=[{"lot": "L2"}])
        self.command("Deduct", "LOT_BLOCKED", orderId=f"{self.tag}-pinned", lines=self.lines(2))
        ann.start(f"#/order/{self.tag}-pinned", "Ship")
        self.is_told(ann, f"has reserved lot L1 of {self.sku}, which is blocked")
        ann.press("Close", "dialog")
        ann.start(f"#/order/{self.tag}", "Ship")
        self.preview(ann, "13 11")
        self.apply(ann, "has shipped 2 units")

    def test_several_approvals_of_one_level_add_up(self) -> None:
        ann = self.user("ann")
        self.stock(20)
        self.require_approvals()
        for change in (200, 300):
            self.command("AdjustStock", "AWAITS_APPROVAL", sku=self.sku, change=change, reason="FOUND")
        ann.visit("#/approvals", "+300")
        ann.tick(".select-all input")
        ann.press("Approve 2 selected")
        self.preview(ann, "20 220", "220 520")
        self.apply(ann, "Approved 2 changes")
        self.assertEqual(self.on_hand(), 520)

    def test_a_pending_sku_says_that_its_item_was_saved(self) -> None:
        ann = self.user("ann")
        self.require_approvals()
        ann.start("#/stocks", "Add SKU")
        ann.fill(sku=self.sku, name="Teapot", onHand=50)
        self.preview(ann, "This needs approval")
        self.apply(ann, "The name of the item was saved, but the stock has not changed")
        self.assertEqual(self.call("GetItem", sku=self.sku)["item"]["name"], "Teapot")

    def test_a_refused_order_names_the_quota_or_the_split(self) -> None:
        ann = self.user("ann")
        self.stock(10)
        self.command("SetStock", sku=self.sku, warehouse=MUNICH, onHand=4)
        self.command("PutQuota", sku=self.sku, channel="app", quantity=6)
        self.command("PutPool", pool="all", warehouses=[HAMBURG, MUNICH])
        ann.visit("#/orders", "New order")
        ann.page.settled("0")
        ann.press("New order")
        ann.enter(self.sku)
        ann.type(f"[aria-label='Quantity of {self.sku}']", 5)
        self.is_told(ann, f"only 4 of 5 available. The quota of {self.sku} for app protects 6 units.")
        ann.activate("dialog summary")
        ann.select("pool", "all")
        self.is_told(ann, "Select “Split the order”")
        self.inspect(ann, "order-split")
        ann.tick("dialog [name=split]")
        self.preview(ann)
        self.apply(ann, "holds 5 units")


if __name__ == "__main__":
    harness.main()
