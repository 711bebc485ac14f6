#!/usr/bin/python3
"""The ledger's rules that keep shipped, retired and recalled units off sale, as a user of the console meets them."""

import os

import test_files  # first: it finds the harness
from file_cases import text
from test_edits import Exporting

import harness  # isort: skip
from rule_cases import Level, Step, cases, levels_of, post, send_json  # isort: skip

setUpModule = test_files.setUpModule  # noqa: N816
# How the console words each refusal.
REFUSALS = {
    "This order has shipped": "ORDER_CONFLICT",
    "Confirm only if this is a further installment": "ALREADY_EXISTS",
    "resembles the recalled lot": "LOT_CONFLICT",
}


class Console(Exporting):
    """Has a method for each call in rule_cases.py, which does the same with a task and returns the verdict."""

    options: dict[str, int] = {}

    def setUp(self):
        self.cluster = self.open_cluster(1, **self.options)
        self.address = self.cluster.leader().client_address
        for warehouse in (1, 2, 3):
            self.holdfast("warehouse", "put", warehouse, "--name", f"Store {warehouse}")
        self.open_console()

    def inspect(self, name):
        if directory := os.environ.get("HOLDFAST_SCREENSHOTS"):
            self.page.tab.screenshot(path=f"{directory}/{name}.png")
        self.assertEqual(self.user.problems(), [], name)

    def given(self, method, **request):
        self.assertEqual(send_json(self.address, Step(method, request)), "OK")

    def is_told(self, message):
        self.user.press("Continue", "dialog")
        self.user.sees(message, "dialog .told")
        return self.page.text("dialog .told")

    def refusal(self, message):
        self.page.press("Escape")
        if (discard := self.page.locate("dialog .told button", "Discard")).count():
            discard.click()
        self.page.wait("!document.querySelector('dialog')")
        return next((verdict for words, verdict in REFUSALS.items() if words in message), message)

    def submit(self, confirms=False):
        """Goes through the open form. A question in the preview is answered only if `confirms`."""
        told = "document.querySelector('dialog .told').innerText"
        self.user.press("Continue", "dialog")
        self.page.wait(f"{told} || !document.querySelector('dialog .preview').hidden")
        if message := self.page.run(told):
            return self.refusal(message)
        if confirms:
            self.inspect("installment")
            self.user.tick("dialog [name=isChecked]")
        if not self.page.run("document.querySelector('dialog .preview').checkValidity()"):
            return self.refusal(self.page.text("dialog .doubts"))
        self.page.click("dialog .preview button.first")
        message = self.page.wait(f"window.notices.shift() ?? {told}")
        if "not applied" in message:
            return self.refusal(
                self.page.wait("document.querySelector('[aria-label=\"Changes not applied\"]').innerText")
            )
        return self.refusal(message) if self.page.run("!!document.querySelector('dialog[open]')") else "OK"

    def open_cancellation(self, order_id):
        self.user.visit(f"#/order/{order_id}", "Take return")
        if "Cancel order" not in self.user.buttons():
            return False
        self.user.press("Cancel order")
        self.user.fill(reason="MISTAKE")
        return True

    def do_Cancel(self, order_id):
        return self.submit() if self.open_cancellation(order_id) else "ORDER_CONFLICT"

    def do_ReturnOrder(self, order_id, **_):
        if post(self.address, "GetOrder", {"order_id": order_id})["order"].get("confirmedAt"):
            self.assertTrue(self.open_cancellation(order_id))
            self.user.tick("dialog [name=mistake]")
        else:
            self.user.start(f"#/order/{order_id}", "Take return")
        return self.submit()

    def do_DeductNow(self, **request):
        """The console forces no new order, so a till sends it."""
        return send_json(self.address, Step("DeductNow", request))

    def open_set(self, sku, warehouse, on_hand):
        address = f"#/stock/{sku}?warehouse={warehouse}"
        if warehouse in levels_of(self.address, sku):
            self.user.start(address, "Set quantity")
        else:
            self.user.visit(address, "Set quantity")
            self.user.press("Set quantity")
        self.user.fill(onHand=on_hand, reason="COUNT")

    def do_SetStock(self, sku, warehouse, on_hand, *, reactivate=False, as_of=None, lots=None):
        if lots:
            self.start_import(text("sku,lot,expires,on_hand", *(f"{sku},{x['lot']},,{x['quantity']}" for x in lots)))
            self.set_option("by-lot", "")
        elif as_of:
            self.start_import(text("sku,warehouse,on_hand", f"{sku},{warehouse},{on_hand}"))
            self.enter_now("asOf")
        else:
            self.open_set(sku, warehouse, on_hand)
        if reactivate:
            self.preview("retired", "Put it on sale again")
            self.inspect("set-retired-preview")
            self.user.press("Back", "dialog")
            self.user.tick("dialog [name=reactivate]")
            self.inspect("set-retired")
        return self.submit()

    def do_AdjustStock(self, sku, warehouse, change, reason, lots):
        self.user.start(f"#/stock/{sku}?warehouse={warehouse}", "Adjust")
        self.user.fill(units=change, reason=reason, lot=lots[0]["lot"])
        return self.submit()

    def do_ShipTransfer(self, transfer_id, to_warehouse, lines, *, reuse_id=False, **_):
        self.user.start(f"#/stock/{lines[0]['sku']}?warehouse=1", "Expect delivery")
        self.user.fill(id=transfer_id)
        self.user.select("to", f"Store {to_warehouse}")
        self.user.type(f"[aria-label='Quantity of {lines[0]['sku']}']", lines[0]["quantity"])
        return self.submit(confirms=reuse_id)

    def do_ReceiveTransfer(self, transfer_id):
        self.user.start(f"#/transfer/{transfer_id}", "Receive")
        return self.submit()


class Table(Console):
    def check(self, group):
        chosen = [case for case in cases() if case.sku.startswith(group)]
        self.assertTrue(chosen)
        for case in chosen:
            with self.subTest(case.sku):
                for step in case.given:
                    self.assertEqual(send_json(self.address, step), step.verdict, step)
                for step in case.steps:
                    self.assertEqual(getattr(self, f"do_{step.method}")(**step.request), step.verdict, step)
                self.assertEqual(levels_of(self.address, case.sku), case.levels)

    def test_cancellations(self):
        self.check("cancel")

    def test_retirements(self):
        self.check("retired")

    def test_deliveries(self):
        self.check("delivery")

    def test_recalls(self):
        self.check("recall")

    def test_no_group_is_left_out(self):
        self.assertEqual({case.sku.split("-")[0] for case in cases()}, {"cancel", "retired", "delivery", "recall"})


class Neighbours(Console):
    def test_a_mistaken_sale_of_a_confirmed_order_is_not_added_after_a_count(self):
        self.given("SetStock", sku="MUG", on_hand=10)
        self.given("Reserve", order_id="o", lines=[{"sku": "MUG", "quantity": 3}], confirm=True)
        self.given("Deduct", order_id="o")
        harness.instant()
        self.given("SetStock", sku="MUG", on_hand=10)
        self.open_cancellation("o")
        self.is_told("select “The sale was a mistake”")
        self.inspect("cancel-shipped")
        self.user.tick("dialog [name=mistake]")
        self.assertEqual(self.submit(), "OK")
        self.assertEqual(levels_of(self.address, "MUG"), {1: Level(10, 10)})

    def test_only_an_edited_cell_of_an_import_reactivates(self):
        self.holdfast("import", "-", stdin=text("sku,on_hand", "A,30", "B,40", "C,50"))
        for sku in "ABC":
            self.given("RetireSku", sku=sku)
        header, a, b, _ = self.export("command line").splitlines()
        cells = b.split(",")
        cells[header.split(",").index("retired")] = "0"
        self.start_import(text(header, a.replace("A,1,30,", "A,1,31,"), ",".join(cells)))
        self.preview("1 retired stock level will be on sale again", "1 stock level stays retired")
        self.apply()
        self.start_import(text("sku,warehouse,on_hand", "C,1,51", "C,2,5"))
        self.preview("2 stock levels stay retired")
        self.inspect("import-retired")
        self.apply()
        self.assertEqual(self.levels(), {"A": 31, "B": 40, "C": 51, "C@2": 5})
        self.assertEqual(self.levels("available"), {"A": 0, "B": 40, "C": 0, "C@2": 0})
        self.user.start("#/stock/A", "Expect delivery")
        self.user.fill(id="po")
        self.preview("Retired in Store 1, so these units will not go on sale: A")

    def test_a_lot_that_resembles_a_recalled_one_can_be_added(self):
        self.holdfast("stock", "set", "M", 3, "--lot", "1-12")
        self.holdfast("lot", "block", "M", "1-12")
        self.user.start("#/stock/M", "Adjust")
        self.user.fill(units=4, reason="RECEIVE", lot="11-2")
        self.preview()
        self.page.click("dialog .preview button.first")
        self.user.sees("use “Add lot” under Lots first", "dialog .told")
        self.inspect("recalled-spelling")
        self.user.press("Close", "dialog")
        self.user.start("#/lots", "Add lot")
        self.user.fill(sku="M", lot="11-2")
        self.inspect("add-lot")
        self.assertEqual(self.submit(), "OK")
        self.assertEqual(self.do_AdjustStock("M", 1, 4, "RECEIVE", [{"lot": "11-2"}]), "OK")
        self.assertEqual(levels_of(self.address, "M"), {1: Level(7, 4)})

    def test_an_unread_lot_that_is_recalled_stops_an_import(self):
        self.holdfast("stock", "set", "M", 3, "--lot", "L1")
        self.start_import(text("sku,warehouse,lot,on_hand", "M,2,L1,5", "T,2,L1,7"))
        self.holdfast("lot", "block", "M", "L1")
        self.is_told("Answer the question about the file first")
        self.user.sees("recalled or expired lot", ".file-form")
        self.answer(["--by-lot"])
        self.assertEqual(self.submit(), "OK")
        self.assertEqual([levels_of(self.address, sku)[2] for sku in "MT"], [Level(5, 0), Level(7, 7)])

    def test_an_edit_of_available_is_refused(self):
        self.holdfast("import", "-", stdin=text("sku,on_hand", "JUG,0", "MUG,40", "POT,30"))
        content = self.export("As shown").replace("Store 1,0,0,", "Store 1,9,0,").replace(",30,30,", ",35,35,")
        self.start_import(content)
        self.preview("Apply 1 change", "1 row is skipped, because the column “Available” is computed", "Lines: 2.")
        self.apply()
        self.assertEqual(self.levels(), {"JUG": 0, "MUG": 40, "POT": 35})

    def test_a_pool_names_only_what_no_warehouse_has(self):
        self.holdfast("import", "-", stdin=text("sku,warehouse,on_hand", "TEAPOT,1,2", "PLATE,2,9"))
        self.given("PutPool", pool="all", warehouses=[1, 2])
        self.user.visit("#/orders", "New order")
        self.page.settled("0")
        self.user.press("New order")
        for sku in ("TEAPOT", "PLATE"):
            self.user.enter(sku)
            self.user.type(f"[aria-label='Quantity of {sku}']", 3)
        self.user.activate("dialog summary")
        self.user.select("pool", "all")
        self.assertEqual(self.is_told("TEAPOT"), "TEAPOT: only 2 of 3 available.")
        self.user.type("[aria-label='Quantity of TEAPOT']", 2)
        self.assertNotIn("PLATE", self.is_told("Select “Split the order”"))


class BeforeTheUpgrade(Console):
    options = {"ledger_version": 7}

    def test_an_unconfirmed_order_is_not_cancelled_after_its_rest(self):
        self.given("SetStock", sku="MUG", on_hand=10)
        self.given("Reserve", order_id="o", lines=[{"sku": "MUG", "quantity": 10}])
        self.given("Deduct", order_id="o", lines=[{"sku": "MUG", "quantity": 4}])
        self.user.start("#/order/o", "Cancel the rest")
        self.user.fill(reason="NOT_PAID")
        self.assertEqual(self.submit(), "OK")
        self.assertFalse(self.open_cancellation("o"))
        self.assertEqual(levels_of(self.address, "MUG"), {1: Level(6, 6)})

    def test_a_retired_level_is_set_only_to_reactivate_it(self):
        for sku in ("A", "B"):
            self.given("SetStock", sku=sku, on_hand=10)
            self.given("RetireSku", sku=sku)
        self.open_set("A", 1, 12)
        self.is_told("To keep it retired, use Adjust")
        self.user.tick("dialog [name=reactivate]")
        self.assertEqual(self.submit(), "OK")
        self.open_set("B", 1, 12)
        self.is_told("To keep it retired, use Adjust")
        self.holdfast("cluster", "upgrade", "--to", 8)
        self.assertEqual(self.submit(), "OK")
        self.assertEqual((self.levels(), self.levels("available")), ({"A": 12, "B": 12}, {"A": 12, "B": 0}))


if __name__ == "__main__":
    harness.main()
