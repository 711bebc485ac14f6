#!/usr/bin/python3
"""Logging in to the console of nodes that ask who calls, in Chromium."""

import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from cluster import history_of, ledger_pb2, reserve, set_stock
from test_access import AccessCase
from user import User

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")


class Login(AccessCase):
    size = 1  # no election interrupts a test

    def test_a_person_logs_in_and_out(self):
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        page = chromium.open(f"http://{self.cluster.nodes[0].client_address}/")
        page.wait("document.querySelector('#login') && document.readyState === 'complete'")
        self.assertEqual(page.run("document.querySelectorAll('nav').length"), 0)
        for token, outcome in (("wrong", "This token is invalid"), (self.admin, None)):
            page.click("input[name=token]")
            page.run("document.querySelector('input[name=token]').value = ''")
            page.write(token)
            page.press("Enter")
            if outcome:
                page.wait_text(outcome)
        page.wait("document.querySelector('nav') && document.querySelector('main h1')")
        self.assertNotIn(self.admin, page.run("document.cookie"))
        page.click("#logout", "Log out admin")
        page.wait_text("Log in", "h1")
        page.go(f"http://{self.cluster.nodes[0].client_address}/#/stocks")
        page.wait_text("Log in", "h1")

    def log_in(self, name):
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        user = User(chromium.open(f"http://{self.cluster.leader().client_address}/"), has_pointer=True)
        user.page.wait("document.querySelector('#login') && document.readyState === 'complete'")
        user.type("input[name=token]", self.add_token(name))
        user.page.press("Enter")
        user.page.wait("document.querySelector('nav') && document.querySelector('main h1')")
        return user

    def test_recording_a_shipment_needs_the_role_record(self):
        ledger, limit = self.cluster.leader().stubs.ledger, harness.seconds(10)
        ledger.SetStock(set_stock("JUG", 1), timeout=limit)
        ledger.Reserve(reserve("parcel", ("JUG", 1)), timeout=limit)
        ledger.Release(ledger_pb2.ReleaseRequest(order_id="parcel"), timeout=limit)
        self.set_user("sam", ledger_pb2.Grant(role=ledger_pb2.Grant.SELL))
        user = self.log_in("sam")
        user.visit("#/order/parcel", "Confirm")
        self.assertNotIn("Record shipment", user.buttons())
        self.set_user("sam", ledger_pb2.Grant(role=ledger_pb2.Grant.RECORD))
        user.page.reload()
        user.start("#/order/parcel", "Record shipment")
        user.press("Continue", "dialog")
        user.press("Ship 1 unit anyway", "dialog")
        user.sees("has shipped 1 unit", "#notices")

    def test_other_scopes_get_their_own_defaults(self):
        ledger, limit, grant = self.cluster.leader().stubs.ledger, harness.seconds(10), ledger_pb2.Grant
        for sku, warehouse in (("OWN-1", 5), ("OWN-1", 6), ("OWN-1", 7), ("FOREIGN", 5)):
            ledger.SetStock(set_stock(sku, warehouse, warehouse=warehouse), timeout=limit)
        self.set_user("lee", grant(role=grant.READ, warehouse=5, sku_prefix="OWN-"), grant(role=grant.STOCK, warehouse=6, sku_prefix="OWN-"))
        user = self.log_in("lee")
        user.page.complaints.clear()  # the login page comes with status 401
        identity = user.page.run("import('/console/calls.js').then(({identify}) => identify())")
        expected = [{"role": "READ", "skuPrefix": "OWN-", "warehouse": 5}, {"role": "STOCK", "skuPrefix": "OWN-", "warehouse": 6}]
        self.assertEqual(identity["grants"], [each | {"channel": ""} for each in expected])
        user.sees("of 1 stock level")
        user.visit("#/reports/abc", "All rows")
        user.visit("#/counts", "Open count")
        user.press("Open count")
        self.assertEqual(user.page.wait("document.querySelector('dialog [name=warehouse]').value"), "6")
        self.assertEqual(user.page.complaints, [])
        user.press("Close", "dialog")
        user.visit("#/search?q=own", "OWN-1 Warehouse 5, Warehouse 6 11")

    def test_the_keeper_of_one_warehouse_works_under_their_own_name(self):
        node = self.cluster.leader()
        self.set_user("kim", ledger_pb2.Grant(role=ledger_pb2.Grant.STOCK, warehouse=2))
        node.stubs.ledger.SetStock(set_stock("TEAPOT", 0, warehouse=2), timeout=harness.seconds(10))
        user = self.log_in("kim")
        user.sees("Sold out 1")
        user.sees("Open deliveries")
        user.visit("#/stock/TEAPOT?warehouse=2", "Adjust")
        user.press("Adjust")
        user.fill(units=5, reason="FOUND")
        self.assertNotIn("Your name", user.page.text("dialog"))
        user.press("Continue", "dialog")
        user.press("Add 5", "dialog")
        user.sees("On hand 5")
        self.assertEqual(history_of(node.stubs, "TEAPOT", 2)[-1].actor, "kim")

        user.pick("Move")
        user.choose("Ship")
        user.select("to", "Warehouse 1")
        user.press("Continue", "dialog")
        user.sees("Incoming +1", "dialog .preview")  # kim may not read the destination
        user.press("Ship 1 unit", "dialog")
        user.sees("On hand 4")

        # Lists show what is within the scope.
        node.stubs.ledger.SetStock(set_stock("ELSEWHERE", 1), timeout=harness.seconds(10))
        for order, sku, warehouse in (("here", "TEAPOT", 2), ("away", "ELSEWHERE", 1)):
            line = ledger_pb2.Line(sku=sku, warehouse=warehouse, quantity=1)
            node.stubs.ledger.Reserve(ledger_pb2.ReserveRequest(order_id=f"order-{order}", lines=[line]), timeout=harness.seconds(10))
        lists = {"orders": "order-here", "stocks": "TEAPOT", "changes": "TEAPOT", "transfers": "transfer-", "counts": "No counts", "approvals": "No pending"}
        for page, text in lists.items():
            user.visit(f"#/{page}", text)
            self.assertNotRegex(user.page.text("main"), "ELSEWHERE|order-away|Not available")
        user.page.wait("document.querySelector('#health.good')")


if __name__ == "__main__":
    harness.main()
