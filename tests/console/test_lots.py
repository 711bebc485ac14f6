#!/usr/bin/python3
"""Lots and expiry dates in the console, at both widths.

HOLDFAST_SCREENSHOTS names a directory for a picture of each step.
"""

import datetime
import json
import pathlib
import sys
from typing import Any, ClassVar

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness
from shop_case import HAMBURG, MUNICH, ShopCase

from cluster import ledger_pb2

Grant = ledger_pb2.Grant
GTIN = "04006381333931"
DATES = {"L1": "2045-03-31", "L2": "2045-04-30"}
L1 = f"(01){GTIN}(17)450331(10)L1"
L2 = f"]d201{GTIN}10L2\x1d17450400"
STOCK_PAGE = "#/stock/MILK?warehouse=1"


def in_days(days):
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=days)).date().isoformat()


def milk(quantity, warehouse=HAMBURG):
    return [{"sku": "MILK", "warehouse": warehouse, "quantity": quantity}]


class LotCase(ShopCase):
    def open_dairy(self, grant=None, **lots):
        self.command("PutItem", sku="MILK", name="Whole milk 1 l", barcode=GTIN[1:])
        for warehouse in (HAMBURG, MUNICH):
            self.command("SetStock", sku="MILK", warehouse=warehouse, onHand=0)
        for lot, quantity in lots.items():
            self.receive(lot, quantity, DATES[lot])
        user = self.open_shop(grant or Grant(role=Grant.ADMIN))
        self.addCleanup(lambda: self.assertEqual(user.page.complaints, []))
        return user

    def receive(self, lot, quantity, expires, warehouse=HAMBURG):
        lots = [{"lot": lot, "expires": expires}]
        self.command("AdjustStock", sku="MILK", warehouse=warehouse, change=quantity, reason="RECEIVE", lots=lots)

    def lots(self, warehouse=HAMBURG, part="quantity"):
        return {row.lot: getattr(row, part) for row in self.call("ListLotStock", sku="MILK", warehouse=warehouse).rows}

    def stock(self):
        return self.call("GetStock", sku="MILK", warehouse=HAMBURG).stock

    def set_zone(self, zone):
        if not hasattr(self, "devtools"):
            self.devtools = self.user.page.tab.context.new_cdp_session(self.user.page.tab)
        self.devtools.send("Emulation.setTimezoneOverride", {"timezoneId": zone})

    def edit_lot(self, *values):
        """Fills the fields of the last lot, in their order. None keeps a value."""
        for i, value in enumerate(values):
            if value is not None:
                self.user.page.tab.locator(".lot-row").last.locator("input").nth(i).fill(str(value))

    def add_lot(self, *values):
        self.user.activate("[aria-label='Add a lot of MILK']")
        self.edit_lot(*values)

    def previews(self, name, *texts):
        self.user.press("Continue", "dialog")
        self.sees_preview(name, *texts)

    def sees_preview(self, name, *texts):
        for text in texts:
            self.user.sees(text, "dialog .preview")
        self.inspect(name)
        self.user.press("Back", "dialog .preview")

    def open_receipt(self):
        lines = [*milk(30, 0), {"sku": "POT", "quantity": 5}]
        self.command("ShipTransfer", transferId="po-1", toWarehouse=HAMBURG, fromOutside=True, lines=lines)
        self.user.visit("#/transfer/po-1", "MILK")
        self.user.press("Receive", "header.page")

    def sees_lot_rows(self, *rows):
        values = "[...row.querySelectorAll('input')].map((input) => input.value)"
        shown = f"[...document.querySelectorAll('.lot-row')].map((row) => {values})"
        self.user.page.wait(f"JSON.stringify({shown}) === JSON.stringify({json.dumps(rows)})")

    def listed_lots(self, *lots):
        cells = "[...document.querySelectorAll('main td[data-head=Lot]')].map((cell) => cell.textContent)"
        self.user.page.wait(f"{cells}.join() === {json.dumps(','.join(lots))}")


class Desktop(LotCase):
    def test_a_scanned_lot_is_received(self):
        user = self.open_dairy()
        self.set_zone("Asia/Tokyo")
        self.open_receipt()
        user.scan(L2, L2)
        user.sees("MILK: 2 of 30. Read: lot L2, expires 2045-04-30.", "dialog")
        self.apply("Receive 2 units", "Received 2 units")
        self.assertEqual(self.lots(), {"L2": 2})
        self.assertEqual(self.lots(part="expires_at")["L2"].ToJsonString(), "2045-04-30T15:00:00Z")

    def test_typed_lots_are_checked_and_survive_a_reload(self):
        user = self.open_dairy(L1=1)
        self.open_receipt()
        self.inspect("receive-empty")
        self.previews("receive-unassigned", "MILK: Units without a lot never expire")
        self.add_lot()
        self.is_told("A lot of MILK has no name")
        self.edit_lot(L1)
        self.is_told("looks like a whole barcode")
        self.edit_lot("")
        user.keys("L1", suffix=("Tab",))
        user.keys("03302045", gap=0.08)  # a fast typist
        user.keys("", suffix=("Tab",))
        self.edit_lot(None, None, 20)
        self.is_told("expires on 2045-03-31, not on 2045-03-30")
        self.edit_lot(None, DATES["L1"])
        self.add_lot("L2", DATES["L2"], 11)
        self.is_told("only 30 in transit")
        self.edit_lot(None, None, 10, 12)
        self.is_told("12 damaged, but only 10 arrived")
        self.edit_lot(None, None, None, 2)
        user.page.reload()
        user.keep_notices()
        user.press("Resume")
        user.sees("Without lot", "dialog")
        self.inspect("receive")
        self.previews("receive-preview", "New lot L2 MILK in Hamburg, expires 2045-04-30")
        self.apply("Receive 35 units", "It is complete")
        self.assertEqual(self.lots(), {"L1": 21, "L2": 10})
        self.assertEqual(self.lots(part="marked"), {"L1": 0, "L2": 2})

    def test_a_lot_is_traced_blocked_written_off_and_unblocked(self):
        user = self.open_dairy(L1=10, L2=2)
        self.command("DeductNow", orderId="named", lines=milk(2), lots=[{"lot": "L1"}])
        self.command("DeductNow", orderId="guessed", lines=milk(1))
        self.command("SetStock", sku="MILK", warehouse=MUNICH, onHand=4)
        self.command("Reserve", orderId="held", lines=milk(5))
        user.scan(L1)
        user.sees("guessed")
        self.assertRegex(
            user.page.text("table[aria-label^=Orders]"), r"(?s)guessed\s+1\s+assumed.*named\s+2\s+reported"
        )
        user.press("Block", "header.page")
        user.fill(reason="RECALL")
        self.previews("block", "7 units in Hamburg", "cannot cover 3 reserved units", "2 stock levels are unverified")
        self.apply("Block lot", "is blocked")
        self.assertEqual(self.stock().blocked, 7)
        user.sees("Blocked since")
        self.inspect("lot")

        user.visit("#/order/held", "MILK")
        user.press("Ship", "header.page")
        user.scan(L1)
        user.sees("Lot L1 of MILK is blocked. Put it aside", "dialog .problems")
        user.activate("dialog [aria-label^=Dismiss]")
        self.add_lot("L1", 1)
        self.is_told("is blocked, and must not be shipped")
        user.tick("dialog [name=force]")
        self.apply("Ship 1 unit anyway", "has shipped")
        user.visit(STOCK_PAGE, "blocked sale")

        user.visit("#/lot/MILK/L1", "held 1 reported")
        user.press("Write off")
        self.previews("write-off", "Lot L1 6 0")
        self.apply("Write off 6", "2 on hand now")
        self.assertEqual(self.lots(), {"L2": 2})
        user.visit("#/lots?show=blocked", "MILK")
        self.listed_lots("L1")
        user.press("L1")
        user.press("Unblock", "header.page")
        user.fill(reason="MISTAKE")
        self.apply("Unblock lot", "is unblocked")
        self.assertFalse(self.call("ListLots", recalledOnly=True).lots)

    def test_a_recall_from_the_receipt_to_the_exported_trace(self):
        user = self.open_dairy()
        self.command("SetStock", sku="MILK", onHand=1)
        self.open_receipt()
        user.scan(L1, L1, L1, L2, L2, L2)
        user.sees("MILK: 6 of 30", "dialog")
        self.apply("Receive 6 units", "Received 6 units")
        self.command("DeductNow", orderId="old-stock", lines=milk(1))
        self.command("Reserve", orderId="picked", lines=milk(1))
        user.visit("#/order/picked", "MILK")
        user.press("Ship", "header.page")
        user.sees("pick 1 of lot L1", "dialog")
        user.scan(L1)
        self.apply("Ship 1 unit", "has shipped")
        self.command("DeductNow", orderId="guessed", lines=milk(2))  # the picker took L2

        user.scan(L1)
        user.sees("old-stock", "table[aria-label^=Possible]")
        user.press("Block", "header.page")
        user.fill(reason="RECALL")
        self.apply("Block lot", "is blocked")
        user.sees("the 3 sellable units may include this lot")
        self.inspect("doubts")
        user.press("Quarantine")
        self.apply("Quarantine 3 units", "units quarantined")
        self.assertEqual(self.stock().available, 0)

        self.command("OpenCount", countId="fridge", warehouse=HAMBURG)
        user.visit("#/count/fridge", "Enter quantities")
        user.scan(L1, L1, L2)
        user.sees("MILK: 3")
        user.press("Submit 1 SKU")
        self.confirm("Submit 1 SKU", "Submitted 1 SKU")
        user.press("Review and post")
        self.confirm("Post 1 difference", "To end a quarantine of MILK, open lot L1")
        user.visit("#/lot/MILK/L1", "3 units are in quarantine")
        user.press("End quarantine")
        self.apply("Release 3 units", "3 units released")
        self.assertEqual((self.stock().available, self.stock().blocked, self.stock().inspection), (1, 2, 0))
        user.page.wait("!document.querySelector('main .caution')")

        trace = user.export("As shown", "section:has(table[aria-label^=Trace])")
        self.assertRegex(trace.read_text(), r"(?s)RECALL.*guessed.*picked.*po-1")

    def test_the_overview_the_search_and_a_move_know_lots(self):
        user = self.open_dairy(L1=4, L2=5)
        self.receive("OLD", 1, in_days(-3))
        self.receive("NEAR", 2, in_days(3))
        self.command("BlockLot", sku="MILK", lot="L1")
        user.visit("#/search?q=near", "Whole milk")
        self.listed_lots("NEAR")
        user.visit("#/overview", "4 units recalled or in quarantine. 1 unit too old to ship. 2 units to ship within")
        self.inspect("overview")
        user.visit(STOCK_PAGE, "NEAR")
        user.pick("Move")
        user.type("[aria-label='Quantity of MILK']", "\N{FULLWIDTH DIGIT THREE}")
        self.previews("move", "MILK: pick 2 of lot NEAR, 1 of lot L2")

    def test_policies_and_what_expires(self):
        user = self.open_dairy(L1=10)
        for lot, quantity, days in (("OLD", 1, -3), ("NEAR", 2, 3), ("SHORT", 4, 10)):
            self.receive(lot, quantity, in_days(days))
        self.receive("SOUTH", 6, in_days(5), MUNICH)
        self.command("SetStock", sku="MILK", onHand=25)
        user.visit(STOCK_PAGE, "Without lot")
        user.pick("Edit policy")
        user.fill(minShelfLife=4000, shippingWindow=7, reason="SUPPLIER")
        self.is_told("at most 3,660 days")
        user.fill(minShelfLife=5)
        user.select("lotsRequired", "Yes: every movement names its lot")
        self.inspect("policy")
        self.apply("Save policy", "18 available")
        self.assertTrue(self.stock().lots_required)
        user.sees("too close to expiry")
        self.assertRegex(user.page.text(".sum"), r"Blocked or expired\W+3\s+Short-dated\W+4\s+Reserved\W+0\s+Available")
        user.sees("blocked +2, short-dated +4")
        self.inspect("stock")
        user.visit("#/lots", "SOUTH")
        user.choose("Expiring", "main")
        self.listed_lots("OLD", "NEAR", "SOUTH", "SHORT")
        self.inspect("expiring")
        user.select("days", "Within 7 days", "main")
        self.listed_lots("OLD", "NEAR", "SOUTH")
        user.press("OLD")
        user.press("Correct date")
        self.set_time("expires", DATES["L2"])
        self.apply("Save date", "expires on 2045-04-30")
        self.assertEqual(self.stock().blocked, 2)

    def test_orders_with_required_lots(self):
        user = self.open_dairy(L1=10, L2=10)
        self.command("SetPolicy", sku="MILK", lotsRequired=True)
        user.visit("#/orders", "New order")
        user.press("New order")
        user.fill(id="o-1")
        user.enter("MILK")
        self.add_lot("L2", 3)
        self.apply("Hold 3 units", "holds 3 units")
        user.visit("#/order/o-1", "L2: 3 reserved")
        user.press("Ship", "header.page")
        user.press("Continue", "dialog")
        user.press("Ship 3 units", "dialog .preview")
        user.sees("MILK requires a lot for every unit", "dialog .told")
        user.sees("pick 3 of lot L2", "dialog")
        self.add_lot("L9", 2)
        self.is_told("There is no lot L9 of MILK")
        self.edit_lot("L2")
        user.scan(L1)
        user.sees("MILK: 3 of 3", "dialog")
        self.inspect("ship")
        self.apply("Ship 3 units", "has shipped")
        self.assertEqual(self.lots(), {"L1": 9, "L2": 8})
        user.press("Take return")
        user.scan(L2)
        user.select("to", "Munich")
        self.apply("Return 1 unit", "Returned 1 unit")
        self.assertEqual(self.lots(MUNICH), {"L2": 1})
        user.sees("L2: 2 shipped, 1 returned")
        self.inspect("order")

    def test_the_date_check_from_the_list_to_the_write_off(self):
        user = self.open_dairy()
        level = {"sku": "YOGURT", "warehouse": HAMBURG}
        old = in_days(-2)
        lots = [{"lot": "OLD", "quantity": 10, "expires": old}, {"lot": "NEW", "quantity": 10, "expires": DATES["L2"]}]
        self.command("SetStock", **level, onHand=20, lots=lots, asOf=f"{in_days(-5)}T00:00:00Z")
        sale = {"orderId": "till", "lines": [level | {"quantity": 10}], "occurredAt": f"{in_days(-4)}T00:00:00Z"}
        self.command("DeductNow", **sale, force=True)  # the customers took 6 of NEW
        user.visit("#/stock/YOGURT?warehouse=1", "Unverified: units moved without a scan")
        self.inspect("unverified")
        user.visit("#/overview", "1 shelf needs a date check")
        user.press("1 shelf needs a date check")
        user.sees(old)
        self.inspect("date-check")
        user.press("Count by lot")
        self.confirm("Open count of 1 SKU", "is open")
        user.sees("A total without lots does not finish the check")
        self.sees_lot_rows(["OLD", old, ""], ["NEW", DATES["L2"], ""])
        self.inspect("count-by-lot")
        for row, units in ((1, 6), (2, 4)):
            user.type(f".lot-row:nth-child({row}) input.number", units)
        user.press("Submit 1 SKU")
        self.confirm("Submit 1 SKU", "Submitted 1 SKU")
        user.press("Review and post")
        self.confirm("Post 1 difference", "was posted")
        user.visit("#/lots?show=dates", "No other shelf needs a date check")
        user.press("Write off")
        self.apply("Write off 6", "4 on hand now")
        user.sees("No shelf needs a date check")
        self.assertEqual(self.call("GetStock", **level).stock.available, 4)

    def test_the_date_check_begins_with_the_expired_lots_on_the_books(self):
        user = self.open_dairy(L1=5)
        user.visit("#/lots?show=dates", "No shelf needs a date check")
        self.assertNotIn("have expired", user.page.text("main"))
        self.receive("OLD", 10, in_days(-2), MUNICH)
        self.command("DeductNow", orderId="till", lines=milk(4, MUNICH), force=True)
        user.visit("#/lots?show=dates", "Take them off the shelf")
        self.listed_lots("OLD")
        self.inspect("expired")
        user.visit("#/lots?show=dates&warehouse=1", "No shelf needs a date check")

    def test_a_count_by_lot_finds_swapped_lots(self):
        user = self.open_dairy(L1=2, L2=5)
        self.command("OpenCount", countId="fridge", warehouse=HAMBURG)
        user.visit("#/count/fridge", "Enter quantities")
        user.scan(L2)
        user.sees("Read: lot L2")
        self.edit_lot(None, None, 4)
        self.add_lot("L3", "2045-05-31", 3)
        self.inspect("count")
        user.press("Submit 1 SKU")
        self.sees_preview("count-preview", "posting will empty: L1")
        self.apply("Submit 1 SKU", "Submitted 1 SKU")
        user.sees("L3: +3")
        user.press("Review and post")
        self.sees_preview("count-post", "Lot L3 +3")
        self.apply("Post 1 difference", "was posted")
        self.assertEqual(self.lots(), {"L2": 4, "L3": 3})


class Phone(Desktop):
    screen: ClassVar[dict[str, Any]] = {"width": 390, "height": 844}


class Rules(LotCase):
    def test_the_shared_barcode_cases(self):
        tab = self.open_dairy().page.tab
        fixture = json.loads((pathlib.Path(__file__).parents[1] / "fixtures/gs1.json").read_text())
        parse = """([code, year]) => import('/console/scanning/gs1.js')
          .then(({parseGs1}) => parseGs1(code, year)).catch((error) => error.message)"""
        names = {"gtin": "gtin", "lot": "lot", "expires": "expires", "best_before": "bestBefore"}
        for case in fixture["cases"]:
            with self.subTest(case["name"]):
                found = tab.evaluate(parse, [case["code"], fixture["year"]])
                if "error" in case:
                    self.assertIn(case["error"], found)
                else:
                    self.assertEqual(found, {name: case[key] for key, name in names.items() if key in case})

    def test_a_date_ends_at_local_midnight(self):
        tab = self.open_dairy().page.tab
        end_of = "async (date) => (await import('/console/lots/records.js')).expiryFields(date).expiresAt"
        for zone, date, end in (
            ("Pacific/Auckland", "2024-12-31", "2024-12-31T11"),
            ("Europe/Berlin", "2024-03-31", "2024-03-31T22"),  # a day of 23 hours
            ("America/Santiago", "2024-09-07", "2024-09-08T04"),  # the clocks skip midnight
        ):
            self.set_zone(zone)
            self.assertEqual(tab.evaluate(end_of, date), f"{end}:00:00.000Z", zone)

    def test_stock_tasks_with_required_lots_apply_once(self):
        user = self.open_dairy(L1=1)
        self.command("SetPolicy", sku="MILK", lotsRequired=True)
        user.visit(STOCK_PAGE, "Lots required")
        user.lose_first_replies()
        user.press("Adjust")
        user.fill(units=8, reason="RECEIVE")
        user.scan("(01)00036000291452(10)X")
        user.sees("is not MILK", "dialog")
        user.scan(L2)
        user.sees("Read: lot L2, expires 2045-04-30", "dialog")
        self.inspect("adjust")
        self.apply("Add 8", "applied only once")
        user.pick("Change condition")
        user.fill(units=2, reason="DAMAGE")
        self.is_told("requires a lot")
        user.fill(lot="L1")
        self.is_told("Lot L1 has only 1")
        user.fill(lot="L2")
        self.apply("Mark 2 as damaged", "applied only once")
        self.assertEqual(self.lots(part="marked"), {"L1": 0, "L2": 2})
        self.command("BlockLot", sku="MILK", lot="L2")
        user.pick("Move")
        self.add_lot(None, 6)
        user.scan(L2)  # names the lot of the six units, and adds none
        self.apply("Move 6 units", "Moved 6 units")
        self.assertEqual((self.lots(), self.lots(MUNICH)), ({"L1": 1, "L2": 2}, {"L2": 6}))
        user.visit("#/lots?lot=L2&warehouse=1", "blocked")
        user.press("Write off")
        self.apply("Write off 2", "applied only once")
        self.assertEqual((self.lots(), self.stock().damaged), ({"L1": 1}, 0))
        user.page.complaints[:] = [text for text in user.page.complaints if "ERR_CONNECTION_RESET" not in text]

    def test_a_count_by_lot_lists_the_likely_lots_of_many(self):
        user = self.open_dairy(L1=5)
        dates = {f"D{days}": in_days(days) for days in (-90, -5, -4, -3, -2, 2, 3, 4, 5)}
        for lot, expires in dates.items():
            self.command("PutLot", sku="MILK", lot=lot, expires=expires)
        self.command("BlockLot", sku="MILK", lot="D-90")
        self.command("DeductNow", orderId="till", lines=milk(4))
        user.visit(STOCK_PAGE, "Unverified")
        user.press("Count by lot")
        self.confirm("Open count of 1 SKU", "is open")
        others = [[lot, expires, ""] for lot, expires in dates.items() if lot not in ("D-5", "D5")]
        self.sees_lot_rows(*others, ["L1", DATES["L1"], ""])
        user.scan(f"(01){GTIN}(10)L1")  # a label without a date counts in the same row
        user.sees("Read: lot L1")
        user.visit(user.page.run("location.hash"), "Enter quantities")
        self.sees_lot_rows(*others, ["L1", DATES["L1"], "1"])
        user.press("Submit and post")
        user.sees("Lot D-90 of MILK has no quantity", "dialog")
        user.press("Close", "dialog")
        for row in range(1, len(others) + 1):
            user.type(f".lot-row:nth-child({row}) input.number", 0)
        user.press("Submit and post")
        user.press("Submit 1 SKU", "dialog .preview")
        self.confirm("Post 0 differences", "was posted")
        self.assertEqual(self.lots(), {"L1": 1})
        self.assertEqual(len(self.call("ListUnverifiedStock").rows), 0)

    def test_an_ordinary_count_takes_a_total(self):
        user = self.open_dairy(L1=1)
        self.command("OpenCount", countId="fridge", warehouse=HAMBURG)
        user.visit("#/count/fridge", "To enter a total, edit the quantity")
        user.enter("MILK")
        user.press("Submit 1 SKU")
        user.sees("A total does not finish a date check", "dialog .preview")
        self.confirm("Submit 1 SKU", "Submitted 1 SKU")

    def test_a_scan_passes_an_input_method(self):
        user = self.open_dairy()
        self.open_receipt()
        user.sees("MILK", "dialog")
        keys = [{"key": key} for key in f"01{GTIN}1026"]
        keys += [{"key": "Process", "code": code, "shiftKey": True} for code in ("ShiftLeft", "KeyA")]
        keys += [{"key": "Process", "code": code, "isComposing": True} for code in ("Digit0", "Digit7", "Enter")]
        script = """(keys) => {
            const field = document.querySelector('dialog [name=scan]');
            const events = keys.map((key) => new KeyboardEvent('keydown', {...key, bubbles: true}));
            const end = new CompositionEvent('compositionend', {bubbles: true});
            events.forEach((event) => field.dispatchEvent(event));
            field.value = 'A07';
            field.dispatchEvent(end);
        }"""
        user.page.tab.evaluate(script, keys)
        self.apply("Receive 1 unit", "Received 1 unit")
        self.assertEqual(self.lots(), {"26A07": 1})

    def test_a_recall_names_a_store_that_is_not_in_the_trace(self):
        user = self.open_dairy(L1=10, L2=10)
        self.command("Transfer", lines=milk(10), toWarehouse=MUNICH)  # the driver took L2
        self.command("BlockLot", sku="MILK", lot="L2")
        user.visit("#/lot/MILK/L2", "Munich: the 10 sellable units may include this lot")
        user.press("Quarantine")
        self.apply("Quarantine 10 units", "units quarantined")
        user.sees("Munich: 10 units are in quarantine until you have counted by lot")
        user.press("End quarantine")
        self.previews("early-release", "still unverified")

    def test_a_lot_can_be_blocked_if_the_list_of_unverified_stock_fails(self):
        user = self.open_dairy(L1=10)
        refusal = {"code": "resource_exhausted", "message": "too many calls"}
        user.page.tab.route("**/*.Ledger/ListUnverifiedStock", lambda route: route.fulfill(status=429, json=refusal))
        doubt = "Cannot tell which stock levels are unverified"
        user.visit(STOCK_PAGE, doubt)
        user.visit("#/overview", "Cannot tell which shelves need a date check")
        user.visit("#/lot/MILK/L1", doubt)
        user.press("Block", "header.page")
        user.fill(reason="RECALL")
        self.previews("block-without-list", doubt)
        self.apply("Block lot", "is blocked")
        self.assertEqual(self.stock().blocked, 10)
        user.visit("#/lots", "L1")
        user.page.complaints[:] = [each for each in user.page.complaints if "ListUnverifiedStock" not in each]

    def test_the_trace_says_how_a_lot_changed(self):
        user = self.open_dairy(L1=10)
        self.command("BlockLot", sku="MILK", lot="L1")
        self.command("UnblockLot", sku="MILK", lot="L1")
        self.command("PutLot", sku="MILK", lot="L1", expires=DATES["L2"])
        user.visit("#/lot/MILK/L1", "date changed")
        self.assertRegex(user.page.text("table[aria-label^=Trace]"), "(?s)date changed.*lot unblocked.*lot blocked")

    def test_a_posted_count_says_which_marks_remain(self):
        user = self.open_dairy(L2=10)
        self.command("MarkStock", sku="MILK", quantity=2, condition="DAMAGED")
        self.command("OpenCount", countId="fridge", warehouse=HAMBURG)
        self.command("SubmitCount", countId="fridge", lines=milk(10, 0), lots=[{"lot": "L2", "quantity": 10}])
        user.visit("#/count/fridge", "Enter quantities")
        user.press("Review and post")
        self.confirm("Post 0 differences", "2 units are still marked as damaged or in inspection")

    def test_an_exact_name_is_accepted_if_it_is_unique(self):
        user = self.open_dairy(L1=1)
        self.command("PutItem", sku="CREAM", name="Whole milk 1 l, extra rich")
        for sku in ("JAM-1", "JAM-2"):
            self.command("PutItem", sku=sku, name="Jam")
        self.command("OpenCount", countId="fridge", warehouse=HAMBURG)
        user.visit("#/count/fridge", "Enter quantities")
        user.enter("whole milk 1 l")
        user.sees("MILK: 1")
        user.enter("Jam")
        user.sees("“Jam” is not a known SKU or barcode. Did you mean")

    def test_an_edited_available_column_is_explained(self):
        user = self.open_dairy()
        self.command("SetStock", sku="MILK", onHand=77)
        user.visit("#/stocks?sku=MILK", "77")
        edited = harness.WORK.new("export") / "inventory.csv"
        edited.write_text(user.export("As shown").read_text().replace(",77,77,", ",70,77,"))
        self.assertIn(",70,77,", edited.read_text())
        user.visit("#/import", "Choose a file")
        user.choose_file("Choose a file", edited)
        user.sees("were read", "dialog")
        self.is_told("the column “Available” is computed and cannot be imported; edit “On hand” instead")

    def test_the_end_of_a_recall_is_approved(self):
        user = self.open_dairy(L1=30)
        self.command("BlockLot", sku="MILK", lot="L1")
        self.command("ChangeSettings", largestAdjustment=10, largerAdjustmentsWait=True)
        self.call("UnblockLot", requestId="end", sku="MILK", lot="L1")
        user.visit("#/approvals", "MILK")
        user.press("Approve", "main tbody")
        user.sees("End of a recall", "dialog")
        self.previews("unblock-approval", "Blocked units that go on sale")
        self.apply("Approve", "Approved +30")
        self.assertEqual(self.stock().available, 30)

    def test_a_total_below_the_lots_is_explained(self):
        user = self.open_dairy(L1=5, L2=5)
        self.command("SetStock", sku="MILK", onHand=8)
        user.visit(STOCK_PAGE, "Missing from lots")
        self.inspect("missing")
        user.visit("#/stocks", "needs a count by lot")
        self.assertNotIn("\N{MINUS SIGN}", user.page.text("main"))

    def test_a_bad_label_is_not_counted(self):
        user = self.open_dairy()
        self.open_receipt()
        for code, text in (
            (f"(01){GTIN}(17)450230(10)L1", "does not exist"),
            ("(01)00036000291452(10)X", "No SKU has the barcode 00036000291452 (lot X)"),
            ("(10)L1", "names no item"),
        ):
            user.enter(code)
            user.sees(text, "dialog .problems")
        self.is_told("3 scans are not counted")

    def test_an_empty_shelf_has_no_lots(self):
        user = self.open_dairy(L1=2)
        self.command("OpenCount", countId="fridge", warehouse=HAMBURG)
        user.visit("#/count/fridge", "Enter quantities")
        user.enter("MILK")
        user.type("[aria-label='Quantity of MILK']", 0)
        user.press("Submit 1 SKU")
        self.confirm("Submit 1 SKU", "Submitted 1 SKU")
        self.command("PostCount", countId="fridge")
        self.assertEqual(self.lots(), {})

    def test_the_keeper_of_one_warehouse_cannot_block(self):
        user = self.open_dairy(Grant(role=Grant.STOCK, warehouse=HAMBURG), L1=3)
        self.receive("L1", 5, DATES["L1"], MUNICH)
        self.open_receipt()
        user.enter(L1)
        self.apply("Receive 1 unit", "Received 1 unit")
        user.visit("#/lots", "Hamburg")
        self.listed_lots("L1")
        user.press("L1")
        user.sees("Only your warehouses are included")
        self.assertNotIn("Munich", user.page.text("main"))
        self.assertFalse({"Block", "Correct date"} & set(user.buttons()))
        user.press("Write off")
        user.fill(reason="DAMAGE")
        self.apply("Write off 4", "0 on hand now")
        self.assertEqual((self.lots(), self.lots(MUNICH)), ({}, {"L1": 5}))

    def test_an_approval_does_not_take_a_lot_for_the_total(self):
        user = self.open_dairy(L1=30, L2=1)
        self.command("ChangeSettings", largestAdjustment=10, largerAdjustmentsWait=True)
        self.call("SetStock", requestId="swap", sku="MILK", onHand=31, lots=[{"lot": "L2", "quantity": 31}])
        user.visit("#/approvals", "MILK")
        user.press("Approve", "main tbody")
        user.sees("Lot L2: 31", "dialog")
        self.previews("approval", "Largest change of the total or of one lot")
        self.apply("Approve", "31 on hand now")

    def test_a_reader_is_offered_no_changes(self):
        user = self.open_dairy(Grant(role=Grant.READ), L1=3)
        user.visit("#/lot/MILK/L1", "RECEIVE")
        self.assertFalse({"Block", "Correct date", "Write off"} & set(user.buttons()))


if __name__ == "__main__":
    harness.main()
