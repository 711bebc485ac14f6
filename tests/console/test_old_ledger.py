#!/usr/bin/python3
"""Below ledger version 7, the console reads and exports, and its tasks refuse."""

import os
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from user import User

from cluster import Node, get_stock, history_of, reserve, set_stock

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

COMMAND = "holdfast cluster upgrade --to 7"
PAGES = {
    "stock/TEAPOT": "order-1",
    "overview": "No confirmed orders are waiting",
    "stocks": "TEAPOT",
    "orders": "order-1",
    "orders?state=confirmed": "No ",
    "order/order-1": "Activity",
    "transfers": "No deliveries or transfers found",
    "transfers?state=closed": "No ",
    "transfer/truck": "Transfer not found",
    "counts": "No counts",
    "lots": "No ",
    "lots?show=dates": "No ",
    "lot/TEAPOT/L1": "Lot not found",
    "import": "No imports were made",
    "approvals": "No pending adjustments",
    "changes": "TEAPOT",
    "search?q=tea": "TEAPOT",
    "reports/best-sellers": "All rows",
    "warehouses": "No pools",
    "nodes": "is the leader",
    "settings": "Settings",
}
# Version 1 indexes the history only by stock level, so the node has no rows for these pages.
FROM_INDEXED_HISTORY = ("order/order-1", "changes", "reports/best-sellers")


class OldLedger(harness.TestCase):
    def open_console(self, node: Node) -> User:
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        user = User(chromium.open(f"http://{node.client_address}/#/stocks"), has_pointer=True)
        user.sees(COMMAND, "#version")
        return user

    def open_shop(self, version: int) -> tuple[Node, User]:
        node = self.open_cluster(1, ledger_version=version).nodes[0]
        node.stubs.ledger.SetStock(set_stock("TEAPOT", 20), timeout=harness.seconds(10))
        node.stubs.ledger.Reserve(reserve("order-1", ("TEAPOT", 2)), timeout=harness.seconds(10))
        self.assertEqual(node.status().ledger_version, version)
        return node, self.open_console(node)

    def inspect(self, user: User, name: str) -> None:
        for width, height in ((360, 740), (1280, 800)):
            user.page.resize(width, height)
            self.assertEqual(user.problems(), [], name)
            if directory := os.environ.get("HOLDFAST_SCREENSHOTS"):
                user.page.tab.screenshot(path=f"{directory}/{width}-{name}.png")

    def is_refused(self, user: User, **fields: object) -> None:
        """The open task refuses at once, and again when its form is submitted."""
        user.sees(COMMAND, "dialog .told")
        user.fill(actor="Ann", **fields)
        user.page.run("document.querySelector('dialog .told').replaceChildren()")
        user.press("Continue", "dialog")
        user.sees(COMMAND, "dialog .told")
        self.assertTrue(user.page.run("document.querySelector('dialog .preview').hidden"))

    def test_tasks_refuse_at_version_6_and_work_after_the_raise(self) -> None:
        node, user = self.open_shop(6)
        user.page.run("window.isSamePage = true")
        before = history_of(node.stubs, "TEAPOT")
        sheet = harness.WORK.new("sheet") / "stock.csv"
        sheet.write_text("sku,on_hand\nTEAPOT,30\n")

        user.visit("#/overview", "Cluster health")
        self.inspect(user, "version-notice")
        self.assertEqual(user.page.text().count("holdfast cluster upgrade"), 1)
        user.start("#/stock/TEAPOT", "Adjust")
        self.is_refused(user, units=3, reason="FOUND")
        self.inspect(user, "version-refusal")
        user.press("Close", "dialog")
        user.start("#/import", "Undo by id")
        self.is_refused(user, id="feed-1")
        user.press("Close", "dialog")
        user.choose_file("Choose a file", sheet)
        self.is_refused(user)
        self.assertEqual(history_of(node.stubs, "TEAPOT"), before)

        raised = harness.holdfast(*COMMAND.split()[1:], endpoints=node.client_address)
        self.assertEqual(raised.returncode, 0, raised.stderr)
        user.press("Continue", "dialog")
        user.press("Apply 1 change", "dialog .preview")
        user.sees("Imported 1 change", "#notices")
        self.assertEqual(node.stubs.ledger.GetStock(get_stock("TEAPOT"), timeout=harness.seconds(10)).stock.on_hand, 30)
        user.page.wait("document.querySelector('#version').hidden")
        user.press("Undo", "main tbody")
        user.press("Continue", "dialog")
        user.press("Undo import", "dialog .preview")
        user.sees("The import was undone", "#notices")
        user.visit("#/stock/TEAPOT", "On hand 20")
        self.assertTrue(user.page.run("window.isSamePage"))
        self.assertEqual(user.page.complaints, [])

    def test_pages_and_exports_work_at_every_version(self) -> None:
        for version in range(1, 7):
            with self.subTest(version=version):
                _, user = self.open_shop(version)
                for address, text in PAGES.items():
                    user.visit(f"#/{address}", "" if version == 1 and address in FROM_INDEXED_HISTORY else text)
                    self.assertEqual(
                        user.page.settled("document.querySelector('.trouble.bad').textContent"), "", address
                    )
                    self.assertNotRegex(user.page.text("main"), "needs ledger version|Cannot tell", address)
                    self.assertEqual(user.page.text("main").count("holdfast cluster upgrade"), 1, address)
                user.visit("#/orders", "order-1")
                self.assertIn("order-1", user.export("As shown").read_text())
                # The browser logs each read that the node refuses.
                self.assertEqual([each for each in user.page.complaints if "status of 400" not in each], [])
            self.doCleanups()

    def test_the_notice_ends_when_a_new_cluster_has_raised_itself(self) -> None:
        cluster = self.new_cluster(3)
        first, second, late = cluster.nodes
        first.start()
        second.start()
        cluster.leader()
        user = self.open_console(first)
        user.sees("A new cluster raises it automatically", "#version")
        user.press("Add SKU")
        self.is_refused(user, sku="TEAPOT", onHand=4)

        late.start()
        user.page.wait("document.querySelector('#version').hidden")
        user.press("Continue", "dialog")
        user.page.click("dialog .preview .first")
        user.sees("TEAPOT", "#notices")
        user.visit("#/stock/TEAPOT", "On hand 4")


if __name__ == "__main__":
    harness.main()
