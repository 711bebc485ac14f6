#!/usr/bin/python3
"""The console of an upgraded node whose ledger version has not been raised yet."""

import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from user import User

from cluster import get_stock, reserve, set_stock

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

PAGES = {
    "stock/TEAPOT": "order-1",
    "overview": "No confirmed orders are waiting",
    "stocks": "TEAPOT",
    "orders": "order-1",
    "order/order-1": "Activity",
    "transfers": "No deliveries or transfers found",
    "transfer/truck": "Transfer not found",
    "counts": "No counts",
    "lots": "Lots need ledger version 5",
    "approvals": "No pending adjustments",
    "changes": "TEAPOT",
    "search?q=tea": "TEAPOT",
    "reports/best-sellers": "All rows",
    "warehouses": "No named warehouses",
}


class OldLedger(harness.TestCase):
    def test_pages_and_an_import_work_at_ledger_version_3(self) -> None:
        cluster = self.open_cluster(1, ledger_version=3)
        node, limit = cluster.nodes[0], harness.seconds(10)
        node.stubs.ledger.SetStock(set_stock("TEAPOT", 20), timeout=limit)
        node.stubs.ledger.Reserve(reserve("order-1", ("TEAPOT", 2)), timeout=limit)
        self.assertEqual(cluster.statuses()[0].ledger_version, 3)

        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        user = User(chromium.open(f"http://{node.client_address}/#/stock/TEAPOT"), has_pointer=True)
        user.sees("On hand 20")
        for address, text in PAGES.items():
            user.visit(f"#/{address}", text)
            self.assertNotRegex(user.page.text("main"), "Pools|All activity", address)
            self.assertNotIn("Add quota", user.buttons())

        user.visit("#/orders", "order-1")
        user.press("New order")
        user.fill(id="order-2", actor="Ann")
        user.enter("TEAPOT")
        self.assertNotIn("More options", user.page.text("dialog"))
        user.quantity("Quantity of TEAPOT", 1)
        self.assertNotIn("Lot", user.page.text("dialog") + user.page.text("#pages"))
        user.press("Continue", "dialog")
        user.press("Hold 1 unit", "dialog .preview")
        user.sees("Order order-2 holds 1 unit", "#notices")

        sheet = harness.WORK.new("sheet") / "stock.csv"
        sheet.write_text("sku,on_hand,name\nTEAPOT,30,Red teapot\n")
        user.visit("#/import", "Choose a file")
        user.choose_file("Choose a file", sheet)
        user.fill(actor="Ann")
        user.press("Continue", "dialog")
        user.sees("need ledger version 4", "dialog .told")
        user.select("column-item_name", "Not imported")
        user.sees("Columns not read: name", "dialog")
        user.press("Continue", "dialog")
        user.sees("This import cannot be undone", "dialog .preview")
        user.press("Apply 1 change", "dialog")
        user.sees("Imported 1 change", "#notices")
        self.assertEqual(node.stubs.ledger.GetStock(get_stock("TEAPOT"), timeout=limit).stock.on_hand, 30)
        self.assertEqual(user.page.complaints, [], "the node has refused no call")

        user.visit("#/orders", "order-1")
        user.choose("Confirmed", "main")
        user.sees("Not available: this ListOrdersRequest needs ledger version 4")
        self.assertNotIn("order-1", user.page.text("main"))


if __name__ == "__main__":
    harness.main()
