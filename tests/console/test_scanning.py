#!/usr/bin/python3
"""Scanning in Chromium: a scan lands in no other field, survives failures, and is counted exactly once."""

import datetime
import json
from typing import Any

import browser
from test_tasks import HAMBURG, MUNICH, Case, Shared, call, command, harness, ledger_time, level, lines, setUpModule
from user import User

__all__ = ["setUpModule"]

FORM = "[...document.querySelectorAll('dialog :is(input, select)')].map((each) => [each.value, each.checked])"


class ScanCase(Case):
    def open_count(self) -> None:
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}, {"sku": self.mug}])
        self.user.visit(f"#/count/{self.tag}", "Enter quantities")

    def expect(self, *expected: tuple[str, int]) -> None:
        command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=HAMBURG, lines=lines(*expected))
        self.user.visit(f"#/transfer/{self.tag}", "Receive")

    def start(self, address: str, button: str) -> None:
        self.close_dialog()
        self.user.start(address, button)

    def counted(self) -> dict[str, Any]:
        return {line["sku"]: line for line in call("ListCountLines", countId=self.tag)["lines"]}

    def reload(self) -> None:
        self.page.reload()
        self.user.keep_notices()


class Scans(ScanCase):
    def test_a_scan_after_a_typed_quantity_is_one_scan(self) -> None:
        user = self.user
        command("PutItem", sku=self.mug, barcode="22425")
        self.open_count()
        user.scan(self.barcode)
        self.page.click(f"[aria-label='Quantity of {self.pot}']")
        user.keys("62")
        user.scan("22425")
        user.quantity(f"Quantity of {self.mug}", 1)
        user.quantity(f"Quantity of {self.pot}", 62)
        self.assertEqual(self.page.run("[document.activeElement.name, document.activeElement.value]"), ["scan", ""])
        user.press("Submit 2 SKUs")
        self.sees_preview("Red teapot 62")
        self.apply("Submit 2 SKUs", "Submitted")
        self.assertEqual({sku: line["counted"] for sku, line in self.counted().items()}, {self.pot: 62, self.mug: 1})

    def test_scanners_end_with_enter_tab_both_or_nothing(self) -> None:
        self.open_count()
        for total, suffix in enumerate((("Enter",), ("Tab",), ("Enter", "Enter"), ("Tab", "Enter"), ()), 1):
            self.page.run(f"{browser.find('main button', 'Cancel count')}.focus()")
            self.user.scan(self.barcode, suffix=suffix)
            self.user.quantity(f"Quantity of {self.pot}", total)
            self.assertEqual(self.page.run("document.activeElement.textContent"), "Cancel count")
            self.assertIsNone(self.page.run("document.querySelector('dialog')"))
            self.assertEqual(self.page.run("document.querySelector('[name=scan]').value"), "")

    def test_a_scan_changes_no_field_of_any_form(self) -> None:
        code = "M1 2026 a"  # it would choose an option, fill a date, and press a button
        for button in ("Set", "Adjust", "Change condition", "Edit policy", "Move", "Expect delivery"):
            self.start(f"#/stock/{self.pot}", button)
            controls = self.page.tab.locator("dialog form :is(input, select, button)").filter(visible=True)
            before = self.page.settled(FORM)
            for control in controls.element_handles():
                with self.subTest(button, control=control.evaluate("(each) => each.outerHTML")):
                    control.focus()
                    self.user.scan(code)
                    self.assertEqual(self.page.settled(FORM), before)
                    self.assertFalse(self.page.run("document.querySelector('dialog form').hidden"))
            self.user.sees(code, "dialog")
            self.page.run("localStorage.clear(); localStorage.setItem('holdfast.actor', 'Ann')")

    def test_a_scan_does_not_confirm_a_preview(self) -> None:
        self.start(f"#/stock/{self.pot}", "Adjust")
        self.user.fill(units=5, reason="FOUND")
        self.preview("20 25")
        self.user.scan(self.barcode)
        self.user.sees("was ignored", "dialog .told")
        self.assertEqual(self.page.settled("document.querySelector('dialog .preview .first').disabled"), False)
        self.assertEqual(self.user.sent, [])

    def test_a_scan_presses_no_shortcut_and_opens_its_sku(self) -> None:
        command("PutItem", sku=self.mug, barcode=f"s/2a{self.tag}")
        self.user.visit(f"#/stock/{self.pot}", "Adjust")
        length = self.page.run("history.length")
        self.user.scan(f"s/2a{self.tag}")
        self.user.sees(self.mug, "main h1")
        self.assertIsNone(self.page.run("document.querySelector('dialog')"))
        self.assertLessEqual(self.page.run("history.length"), length + 1)

    def test_fast_typing_is_no_scan(self) -> None:
        self.start(f"#/stock/{self.pot}", "Adjust")
        self.user.fill(reason="FOUND")
        self.page.click("dialog [name=units]")
        self.user.keys("125", gap=0.06, suffix=("Enter",))
        self.user.sees("20 145", "dialog .preview")

    def test_scans_after_the_last_submission_are_submitted_or_discarded(self) -> None:
        user = self.user
        self.open_count()
        command("SubmitCount", countId=self.tag, lines=lines((self.pot, 12)))
        user.press("Review and post")
        self.sees_preview("20 12")
        user.scan(self.barcode)  # even behind the preview
        user.press("Post 1 difference", "dialog")
        user.sees("Not submitted yet: 1 unit of 1 SKU", "dialog .told")
        self.check_accessibility()
        user.press("Submit them", "dialog")
        user.sees("Choose whether to add or to replace", "dialog[open] .told")
        user.choose("Add")
        self.preview("12 13")
        user.press("Submit 1 SKU", "dialog")
        self.assertIn("Submitted", self.page.wait("window.notices.shift()"))

        user.sees("20 13", "dialog .preview")
        user.scan(self.mug)
        user.press("Post 1 difference", "dialog")
        user.sees("Not submitted yet", "dialog .told")
        user.sent.clear()
        user.press("Discard them", "dialog")
        self.apply("Post 1 difference", "was posted")
        self.assertEqual(level(self.pot) + level(self.mug), [13, 50])

    def test_a_delivery_is_received_by_scan(self) -> None:
        user, other = self.user, f"{self.tag}-JUG"
        command("SetStock", sku=other, onHand=1)
        self.expect((self.pot, 10), (self.mug, 6))
        user.scan(self.barcode, self.barcode, other)  # the first one opens the form
        user.sees("is not among these lines", "dialog")
        user.quantity(f"Arrived: {self.pot}", 2)
        user.quantity(f"Arrived: {self.mug}", 0)
        self.refused("1 scan is not counted")
        user.activate(f"[aria-label='Dismiss {other}']")
        self.preview("20 22")
        user.scan(self.barcode)  # returns to the form
        user.quantity(f"Arrived: {self.pot}", 3)
        self.preview("20 23", "13 units stay in transit")
        self.apply("Receive 3 units", "13 still in transit")
        self.assertEqual(level(self.pot) + level(self.mug), [23, 50])
        self.assertNotIn("Not sent yet", self.page.text("main"))

    def test_an_order_is_shipped_by_scan(self) -> None:
        command("Reserve", orderId=self.tag, lines=lines((self.pot, 5), (self.mug, 2)))
        self.start(f"#/order/{self.tag}", "Ship")
        self.user.scan(self.barcode, self.mug, self.barcode)
        self.preview("20 18", "50 49")
        self.apply("Ship 3 units", "has shipped 3 units")

    def test_an_unknown_code_offers_matches_and_closing_asks_first(self) -> None:
        user, new = self.user, f"9{self.barcode}"
        command("PutItem", sku=self.mug, name=f"Mug of {self.tag}x clay")
        self.start("#/transfers", "Expect delivery")
        user.fill(id=self.tag)
        user.enter(f"{self.tag}x")
        user.scan(new, new)
        user.sees(f"2 scans: “{new}” is not a known SKU or barcode", "dialog")
        self.refused("3 scans are not counted")
        self.check_accessibility()
        user.press(f"{self.mug} Mug of", "dialog")
        user.quantity(f"Quantity of {self.mug}", 1)
        user.press("Add as a new SKU", "dialog")
        user.quantity(f"Quantity of {new}", 2)
        self.page.press("Escape")
        user.sees("Not sent yet: 3 units of 2 SKUs", "dialog .told")
        self.preview("Not yet stocked in Hamburg")
        self.apply("Expect 3 units", "is expected")

        user.press("Expect delivery")
        user.scan(self.barcode)
        user.press("Close", "dialog")
        user.press("Discard", "dialog")
        user.press("Expect delivery")
        self.assertEqual(self.page.settled("document.querySelectorAll('dialog .lines li').length"), 0)

    def test_a_form_is_resumed_after_a_reload(self) -> None:
        user = self.user
        command("SetStock", sku=self.pot, warehouse=MUNICH, onHand=9)
        self.start("#/stocks", "Move stock")
        user.select("from", "Munich")
        user.select("to", "Hamburg")
        user.scan(self.barcode, self.barcode)
        user.quantity(f"Quantity of {self.pot}", 2)
        self.reload()
        user.sees("Not sent yet: Move stock, 2 units of 1 SKU")
        self.check_accessibility()
        user.press("Resume")
        self.preview("On hand in Munich 9 7", "On hand in Hamburg 20 22")
        self.apply("Move 2 units", "Moved")

    def test_every_form_questions_an_implausible_quantity(self) -> None:
        user = self.user
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}])
        line = f"[aria-label='Quantity of {self.pot}']"
        user.visit(f"#/count/{self.tag}", "Enter quantities")
        user.scan(self.barcode)
        user.type(line, 6222425)
        stock = f"#/stock/{self.pot}"
        for address, button, field, fields in (
            (f"#/count/{self.tag}", "Submit 1 SKU", "", {}),
            ("#/stocks", "Add SKU", "[name=onHand]", {"sku": f"{self.tag}-NEW"}),
            (stock, "Expect delivery", line, {"id": self.tag}),
            (stock, "Edit policy", "[name=safetyStock]", {"reason": "SEASON"}),
            (stock, "Set", "[name=onHand]", {"reason": "COUNT"}),
            (stock, "Adjust", "[name=units]", {"reason": "FOUND"}),
        ):
            self.start(address, button)
            user.fill(**fields)
            if field:
                user.type(f"dialog {field}", 6222425)
                self.preview()
            self.sees_preview("Unusually large: 6,222,425")
            self.page.click("dialog .preview .first")
            self.assertEqual(self.page.settled("document.querySelector('dialog .preview .first').disabled"), False)
            self.assertEqual(user.sent, [])
        user.tick("dialog [name=isChecked]")
        self.apply("Add 6,222,425", "6,222,445 on hand now")
        self.start(stock, "Adjust")
        user.fill(units=5000, reason="FOUND")
        self.preview("Add 5,000")
        self.assertNotIn("Unusually large", self.page.text("dialog"))

    def test_a_new_sku_takes_a_name_and_a_scanned_barcode(self) -> None:
        new = f"{self.tag}-NEW"
        self.start("#/stocks", "Add SKU")
        self.user.fill(sku=new, name="Jug", onHand=4)
        self.user.scan(f"7{self.barcode}")
        self.preview("Name Jug", f"Barcode 7{self.barcode}", "not stocked 4")
        self.apply(f"Add {new}", "4 on hand now")
        item = call("GetItem", sku=new)["item"]
        self.assertEqual((item["name"], item["barcode"]), ("Jug", f"7{self.barcode}"))


class Failures(ScanCase):
    def setUp(self) -> None:
        super().setUp()
        self.page.run("sessionStorage.clear()")

    def tearDown(self) -> None:
        self.page.complaints[:] = [each for each in self.page.complaints if "Failed to load resource" not in each]
        super().tearDown()

    def open_tab(self) -> User:
        page = Shared.chromium.open(f"http://{Shared.address}/#/count/{self.tag}", beside=self.page)
        self.addCleanup(page.close)
        user = User(page, has_pointer=True)
        user.sees("Enter quantities")
        return user

    def test_scans_during_an_outage_keep_their_times(self) -> None:
        user, node = self.user, Shared.cluster.nodes[0]
        self.open_count()
        self.page.tab.route("**/*.Ledger/ListStock", lambda route: route.abort())  # the outage outlasts the reload
        node.kill()
        try:
            user.scan(self.barcode, self.mug, self.barcode)
            user.sees("3 scans are stored in this browser")
            self.check_accessibility()
            draft = f"localStorage[Object.keys(localStorage).find((key) => key.endsWith(' {self.tag}'))]"
            scanned_ms = json.loads(self.page.run(draft))["scans"][0]["at"]
        finally:
            node.start()
            Shared.cluster.wait_ready()
        harness.wait_until(lambda: ledger_time() * 1000 > scanned_ms + 10, "the time of the scan has passed")
        command("DeductNow", orderId=self.tag, lines=lines((self.pot, 1)))
        self.reload()
        user.sees("3 scans are stored in this browser")
        self.page.tab.unroute("**/*.Ledger/ListStock")
        user.press("Submit 2 SKUs")
        self.sees_preview("Red teapot 2")
        self.apply("Submit 2 SKUs", "Submitted")
        line = self.counted()[self.pot]
        self.assertEqual((line["counted"], line["expected"]), (2, 20))
        self.assertAlmostEqual(datetime.datetime.fromisoformat(line["countedAt"]).timestamp(), scanned_ms / 1000, 2)

    def test_a_submission_whose_tab_is_closed_is_applied_once(self) -> None:
        self.open_count()
        command("SubmitCount", countId=self.tag, lines=lines((self.pot, 12)))
        other = self.open_tab()
        other.page.run(
            """const real = fetch;
            void (window.fetch = (url, options) =>
              real(url, options).then((reply) => (url.match('/(SubmitCount|Execute)$') ? Promise.reject(new TypeError()) : reply)))"""
        )
        other.scan(self.barcode, self.barcode)
        other.press("Submit 1 SKU")
        other.choose("Add")
        other.press("Continue", "dialog")
        other.press("Submit 1 SKU", "dialog")
        other.sees("Retrying", "dialog .told")
        other.scan(self.barcode)  # not a part of the submission
        other.quantity(f"Quantity of {self.pot}", 1)
        other.page.close()
        self.page.reload()
        self.user.sees("Submit 1 SKU: done", "#notices")
        self.user.keep_notices()
        self.user.quantity(f"Quantity of {self.pot}", 1)
        self.assertEqual(self.counted()[self.pot]["counted"], 14)

    def test_two_tabs_share_a_list_and_send_it_once(self) -> None:
        self.open_count()
        other = self.open_tab()
        self.user.scan(self.barcode)
        other.quantity(f"Quantity of {self.pot}", 1)
        other.scan(self.barcode)
        self.user.quantity(f"Quantity of {self.pot}", 2)
        other.press("Submit 1 SKU")
        other.sees("Red teapot 2", "dialog .preview")
        self.user.press("Submit 1 SKU")
        self.sees_preview("Red teapot 2")
        self.apply("Submit 1 SKU", "Submitted")
        other.page.wait("!document.querySelector('main .lines li')")
        other.press("Submit 1 SKU", "dialog")
        other.sees("sent in another tab", "dialog .told")

    def test_scans_that_were_not_sent_are_not_resent_after_a_reload(self) -> None:
        self.expect((self.pot, 3))
        self.user.scan(self.barcode, self.barcode)
        self.preview("20 22")
        refusal = {"code": "failed_precondition", "message": "read-only"}
        self.page.tab.route(
            "**/*.Ledger/ReceiveTransfer",
            lambda route: route.fulfill(status=400, headers={"holdfast-node": "1"}, json=refusal),
            times=1,
        )
        self.user.press("Receive 2 units", "dialog")
        self.user.sees("Nothing was changed", "dialog .told")
        self.reload()
        self.user.press("Resume")
        self.preview("20 22")
        self.apply("Receive 2 units", "1 still in transit")
        self.assertEqual(level(self.pot), [22])

    def test_scans_that_another_tab_resends_do_not_return_to_the_list(self) -> None:
        self.open_count()
        other = self.open_tab()
        self.expect((self.pot, 6))
        self.user.scan(self.barcode, self.barcode)
        self.preview("20 22")
        held: list[Any] = []
        for page in (self.page, other.page):
            page.tab.route("**/*.Ledger/ReceiveTransfer", lambda route: held.append(route), times=1)  # noqa: PLW0108
        self.user.press("Receive 2 units", "dialog")
        harness.wait_until(lambda: self.page.run("true") and len(held) == 1, "the first tab has sent the scans")
        other.page.reload()
        harness.wait_until(lambda: self.page.run("true") and len(held) == 2, "the second tab has resent them")
        refusal = {"code": "failed_precondition", "message": "read-only"}
        held[0].fulfill(status=400, headers={"holdfast-node": "1"}, json=refusal)
        self.user.sees("read-only", "dialog .told")
        self.assertIn("could not be confirmed", self.page.text("dialog .told"))
        held[1].continue_()
        other.sees("Receive 2 units: done", "#notices")
        self.user.press("Retry", "dialog")
        self.page.wait("!document.querySelector('dialog')")
        self.assertEqual(level(self.pot), [22])
        self.assertNotIn("Not sent yet", self.page.text("main"))

    def overwrite_draft_later(self) -> str:
        """Returns a script that acts as a tab which has read the draft now, and writes it when the script runs."""
        key = self.page.run("Object.keys(localStorage).find((key) => key.startsWith('holdfast.draft '))")
        content = self.page.run(f"localStorage[{json.dumps(key)}]")
        return f"localStorage.setItem({json.dumps(key)}, {json.dumps(content)})"

    def test_a_tab_that_overwrites_the_list_loses_no_scan(self) -> None:
        self.open_count()
        other = self.open_tab()
        self.user.scan(self.barcode)
        self.user.quantity(f"Quantity of {self.pot}", 1)
        overwrite = self.overwrite_draft_later()
        self.user.scan(self.barcode, self.barcode)
        other.quantity(f"Quantity of {self.pot}", 3)
        other.page.run(overwrite)
        other.scan(self.barcode)
        self.user.quantity(f"Quantity of {self.pot}", 4)
        self.user.press("Submit 1 SKU")
        self.sees_preview("Red teapot 4")
        self.apply("Submit 1 SKU", "Submitted")
        self.assertEqual(self.counted()[self.pot]["counted"], 4)

    def test_a_tab_that_overwrites_the_list_does_not_restore_sent_scans(self) -> None:
        self.expect((self.pot, 6))
        self.user.scan(self.barcode, self.barcode)
        self.preview("20 22")
        overwrite = self.overwrite_draft_later()
        held: list[Any] = []
        self.page.tab.route("**/*.Ledger/ReceiveTransfer", lambda route: held.append(route), times=1)  # noqa: PLW0108
        self.user.press("Receive 2 units", "dialog")
        harness.wait_until(lambda: self.page.run("true") and len(held) == 1, "the scans are sent")
        self.page.run(overwrite)
        held[0].continue_()
        self.page.wait("!document.querySelector('dialog')")
        self.assertEqual(level(self.pot), [22])
        self.assertEqual(self.page.run("Object.keys(localStorage).filter((key) => key.includes('draft'))"), [])

    def test_scans_of_an_expired_request_wait_for_a_decision(self) -> None:
        expired = {"verdict": "REQUEST_EXPIRED", "message": "expired", "failedLines": [], "logIndex": "0"}
        self.expect((self.pot, 6))
        for answer, is_returned in (("Applied: discard", False), ("Not applied: return", True)):
            self.user.scan(self.barcode, self.barcode)
            self.preview("20 22")
            self.page.tab.route(
                "**/*.Ledger/ReceiveTransfer",
                lambda route: route.fulfill(headers={"holdfast-node": "1"}, json=expired),
                times=2,
            )
            self.user.press("Receive 2 units", "dialog")
            self.assertIn("Not applied: return", self.page.wait("window.notices.shift()"))
            self.page.reload()
            self.user.sees("may have been applied", "#notices")
            self.user.sees("Receive")
            self.assertNotIn("Not sent yet", self.page.text())
            self.page.click("#notices button", answer)
            self.user.keep_notices()
            self.assertEqual("Not sent yet" in self.page.settled("document.body.innerText"), is_returned)
        self.user.press("Receive")
        self.preview("20 22")
        self.apply("Receive 2 units", "4 still in transit")

    def test_a_refused_receipt_returns_its_scans(self) -> None:
        self.expect((self.pot, 3))
        self.user.scan(self.barcode, self.barcode)
        self.preview("20 22")

        def overtake(route: Any) -> None:
            """Another receipt arrives after the preview was checked."""
            command("ReceiveTransfer", transferId=self.tag, lines=lines((self.pot, 2)))
            route.fallback()

        self.page.tab.route("**/*.Ledger/ReceiveTransfer", overtake, times=1)
        self.user.press("Receive 2 units", "dialog")
        self.user.sees("Refused", "dialog .told")
        self.user.quantity(f"Arrived: {self.pot}", 2)

    def test_a_scan_before_the_page_has_loaded_is_counted(self) -> None:
        command("OpenCount", countId=self.tag, lines=[{"sku": self.pot}])
        self.page.tab.route("**/*.Ledger/GetCount", lambda route: route.abort())
        self.user.visit(f"#/count/{self.tag}", "may be out of date")
        self.user.scan(self.barcode, self.barcode)
        self.page.tab.unroute("**/*.Ledger/GetCount")
        self.user.quantity(f"Quantity of {self.pot}", 2)


class Clock(harness.TestCase):
    def test_the_time_of_scans_advances_while_the_cluster_is_idle(self) -> None:
        cluster = self.open_cluster(3, election_timeout_ms=3000)
        for node in (cluster.leader(), cluster.followers()[0]):
            page = Shared.chromium.open(f"http://{node.client_address}/")
            self.addCleanup(page.close)
            page.wait("document.querySelector('main h1')")
            page.run("import('/console/live.js').then((live) => void (window.live = live))")
            last_entry = node.status().ledger_time.ToMilliseconds()
            page.wait(f"Date.parse(live.health.status.ledgerTime) > {last_entry} + 4000")
            self.assertEqual(node.status().ledger_time.ToMilliseconds(), last_entry, "the cluster is idle")
            page.wait("Math.abs(live.ledgerNow() - Date.now()) < 1000")


if __name__ == "__main__":
    harness.main()
