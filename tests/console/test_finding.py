#!/usr/bin/python3
"""SKUs, lots and channels are found however they are typed, and a new one that looks like another is questioned."""

import browser
from team_case import MUNICH, PHONE, TeamCase, harness
from user import User

import released  # isort: skip
from cluster import set_stock  # isort: skip

SUGGESTED = "[...document.activeElement.list.options].map(({value}) => value).join()"


def upload(user, *rows):
    path = harness.WORK.new("sheet") / "sheet.csv"
    path.write_text("\n".join(("sku,on_hand", *rows)))
    user.visit("#/import", "Choose a file")
    user.choose_file("Choose a file", path)
    user.page.wait("document.querySelector('dialog[open]')")


class Lookups(TeamCase):
    def setUp(self):
        super().setUp()
        self.ann = self.user("ann")
        self.stock(30)

    def test_a_sku_field_takes_any_spelling_the_name_and_the_barcode(self):
        ann = self.ann
        self.command("PutItem", sku=self.sku, name=f"Teapot {self.tag}", barcode=f"400{self.tag}")
        for text in (self.sku.lower(), f"teapot {self.tag}", f"400{self.tag}", f"{self.sku} "):
            with self.subTest(text):
                ann.visit("#/changes", "Changes")
                ann.type("main [name=sku]", text)
                ann.page.press("Enter")
                ann.sees(f"Changes to {self.sku} in Hamburg")
                ann.visit("#/stocks", "Inventory")
                ann.type("main [name=sku]", text)
                ann.page.wait(f"location.hash === '#/stocks?sku={self.sku}'")
        ann.visit(f"#/changes?sku={self.sku.lower()}", f"Changes to {self.sku} in Hamburg")
        ann.visit(f"#/changes?sku={self.tag}-P", f"“{self.tag}-P” is not a known SKU or barcode. Did you mean")
        self.inspect(ann, "changes-unknown")
        ann.press(self.sku, "main .lookup")
        ann.sees(f"Changes to {self.sku} in Hamburg")
        for page in ("stocks", "lots", "reports/abc", "reports/value"):
            ann.visit(f"#/{page}?sku=absent", "No SKU starts with “absent”.")
        self.inspect(ann, "value-unknown")
        ann.visit("#/stocks", "Inventory")
        ann.type("main [name=sku]", self.tag.lower())
        ann.page.wait(f"{SUGGESTED} === '{self.sku}'")
        ann.sees(f"Showing {self.tag}.")
        self.inspect(ann, "inventory")

    def test_a_lot_is_found_in_any_case(self):
        ann = self.ann
        self.command("AdjustStock", sku=self.sku, change=3, reason="RECEIVE", lots=[{"lot": "Eb1"}])
        ann.visit("#/lots", "Eb1")
        ann.type("main [name=lot]", "eB1 ")
        ann.page.wait("location.hash === '#/lots?lot=Eb1'")
        ann.type("main [name=lot]", "e")
        ann.sees("There is no lot “e”. Did you mean: Eb1")
        self.inspect(ann, "lots")
        ann.press("Add lot")
        ann.fill(sku="absent", lot="L2")
        self.is_told(ann, "“absent” is not a known SKU or barcode.")
        self.inspect(ann, "add-lot")
        ann.fill(sku=self.sku.lower())
        self.preview(ann, f"Lot L2 of {self.sku}")

    def test_a_channel_that_would_bypass_a_quota_is_questioned(self):
        ann = self.ann
        self.command("PutQuota", sku=self.sku, channel="market", quantity=3, cap=True)
        ann.start("#/orders", "New order")
        ann.enter(self.sku)
        ann.page.click("dialog summary", "More options")
        ann.fill(channel="Market")
        ann.page.wait(f"{SUGGESTED} === 'market'")
        self.inspect(ann, "order")
        self.preview(ann, "The channel Market looks like market", "I have checked")
        self.inspect(ann, "order-channel")
        for channel in ("market", "app"):
            ann.press("Back", "dialog")
            ann.fill(channel=channel)
            self.preview(ann, f"Channel {channel}")
            self.assertNotIn("I have checked", ann.page.text("dialog"))
        sku = self.sku
        self.next_case()
        ann.start(f"#/stock/{sku}", "Add quota")
        ann.fill(channel="MARKET", quantity=1)
        self.inspect(ann, "quota")
        self.preview(ann, "The channel MARKET looks like market")

    def test_a_sku_without_a_name_is_found_and_its_look_alikes_are_questioned(self):
        ann = self.ann
        for sku in ("Tray-Oak", "TEA-01", "Äpfel-1"):
            self.command("SetStock", sku=sku, warehouse=MUNICH, onHand=1)
        ann.visit("#/search?q=tray", "Tray-Oak")
        ann.start("#/stocks", "Add SKU")
        ann.fill(sku="TRAY-OAK", onHand=1)
        self.preview(ann, "TRAY-OAK looks like the existing SKU Tray-Oak. Is it another product?")
        self.next_case()
        upload(ann, "tea-01,1", "Tray-Oak,2", "CUP_1,3", "cup-1,4", "Äpfel 1,5", "PLATE,6")
        self.preview(ann, "tea-01 looks like the existing SKU TEA-01", "cup-1 looks like CUP_1", "SKU Äpfel-1")
        self.assertNotRegex(ann.page.text("dialog .doubts"), "Tray|PLATE")
        self.assertEqual(ann.page.run("document.querySelectorAll('dialog .doubts p').length"), 1)
        self.inspect(ann, "import")
        self.next_case()
        upload(ann, "TEA-01,2", "PLATE,6")
        self.preview(ann, "Apply 2 changes")
        self.assertNotIn("I have checked", ann.page.text("dialog"))

    def test_reorder_keeps_its_own_period(self):
        self.ann.visit("#/reports/best-sellers?days=7", "All rows")
        for tab, days in (("ABC", 7), ("Reorder", 182), ("Best sellers", 30)):
            self.ann.press(tab, "main .tabs")
            self.ann.sees(tab, "main .tabs [aria-current]")
            self.assertEqual(self.ann.page.run("document.querySelector('main [name=days]').value"), str(days))


class Wording(TeamCase):
    def test_a_cancelled_order_says_so(self):
        ann = self.user("ann")
        self.stock(9)
        for method, status in (("Reserve", "Status cancelled Created"), ("DeductNow", "Status cancelled or returned")):
            self.command(method, orderId=method, lines=self.lines(1))
            self.command("Cancel", orderId=method)
            ann.visit(f"#/order/{method}", status)

    def test_the_history_of_an_order_has_the_write_offs_of_its_returns(self):
        self.stock(9)
        self.command("DeductNow", orderId=self.tag, lines=self.lines(4))
        for fields in ({"discard": True}, {"condition": "DAMAGED"}, {"discard": True}):
            self.command("ReturnOrder", orderId=self.tag, lines=self.lines(1), **fields)
        ann = self.user("ann")
        ann.visit(f"#/order/{self.tag}", "write-off")
        self.assertEqual(ann.page.text("main").count("write-off"), 2)

    def test_the_totals_of_warehouses_have_their_time(self):
        self.stock(9)
        ann = self.user("ann")
        ann.start("#/warehouses", "Calculate totals")
        ann.sees("They are from 20")
        self.inspect(ann, "warehouses")

    def test_the_connection_is_readable_on_a_small_phone(self):
        user = self.user("alexandra.lindqvist")
        user.sees("Connected", "#health")
        fits = """(() => {
          const text = document.createRange();
          text.selectNodeContents(document.querySelector('#health'));
          const [inner, outer] = [text, document.querySelector('#health')].map((each) => each.getBoundingClientRect());
          return inner.right <= outer.right + 1 && inner.bottom <= outer.bottom + 1 && outer.right <= innerWidth;
        })()"""
        for width in (320, PHONE[0]):
            user.page.resize(width, 600)
            self.assertTrue(user.page.settled(fits), width)
        self.inspect(user, "header")


class RollingUpgrade(harness.TestCase):
    def test_look_alikes_are_found_beside_the_previous_release(self):
        cluster = self.open_cluster(3, election_timeout_ms=3000, program=released.holdfastd())
        old, new = cluster.leader(), cluster.followers()[0]
        old.stubs.ledger.SetStock(set_stock("Tray-Oak", 2), timeout=harness.seconds(10))
        self.assertEqual(new.terminate(), 0)
        new.program = harness.HOLDFASTD
        new.start()
        cluster.wait_ready(60)
        cluster.wait_caught_up(new, 60)
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        user = User(chromium.open(f"http://{new.client_address}/#/stocks"), has_pointer=True)
        user.sees("Tray-Oak")

        def ask_old_node(route):
            url = f"http://{old.client_address}/holdfast.v1.Ledger/SearchSkus"
            headers = {"Content-Type": "application/json", "Connect-Protocol-Version": "1"}
            route.fulfill(response=route.fetch(url=url, headers=headers))

        for is_balanced in (False, True):
            if is_balanced:
                user.page.tab.route("**/SearchSkus", ask_old_node)
            user.visit("#/search?q=tRAY", "Tray-Oak")
            upload(user, "tray_oak,1")
            user.fill(actor="Ann")
            user.press("Continue", "dialog")
            user.sees("tray_oak looks like the existing SKU Tray-Oak", "dialog .preview")
            user.page.run("document.querySelector('dialog').close()")
            self.assertEqual(bool(user.page.complaints), is_balanced, user.page.complaints)


if __name__ == "__main__":
    harness.main()
