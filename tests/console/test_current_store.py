#!/usr/bin/python3
"""With a store chosen, no page or form proposes another, except as the other end of a transfer."""

import dataclasses
import re

from task_table import CONSOLE, TASKS, TaskCase, harness
from team_case import HAMBURG, MUNICH, Grant, TeamCase

# The address of each page in main.js, and a text that shows that it has its data.
PAGES = {
    "overview": ("", "{tag}-2"),
    "stocks": ("?sku={sku}", "{sku}"),
    "stock": ("/{sku}", "Adjust"),
    "orders": ("", "{tag}-2"),
    "order": ("/{tag}-2", "Munich"),
    "changes": ("?sku={sku}", "{tag}-2"),
    "transfers": ("", "{tag}-2"),
    "transfer": ("/{tag}-2", "Munich"),
    "counts": ("", "{tag}-2"),
    "count": ("/{tag}-2", "Munich"),
    "lots": ("?sku={sku}", "Munich"),
    "approvals": ("", "{sku}"),
    "reports": ("/turnover", "All rows"),
    "import": ("", "Choose a file"),
    "nodes": ("", "leader"),
    "settings": ("", "Settings"),
}
# These are about all warehouses.
OF_THE_CHAIN = {"warehouses", "search", "lot"}
OTHER_END = {"moveStock", "receiveTransfer", "cancelTransfer"}
FOR_ALL_WAREHOUSES = {"editPool", "removePool"}
# The page's title, rows and choices. A stock level's page also lists the other warehouses that have its SKU.
SHOWN = """[...document.querySelectorAll('main :is(h1, .facts, tbody, select)')]
  .filter((each) => each.checkVisibility() && !each.closest('[aria-label$="by warehouse"]'))
  .map((each) => (each.selectedOptions?.[0] ?? each).textContent).join(' ')"""
PROPOSED = """[...document.querySelectorAll('dialog select')]
  .filter((each) => each.textContent.includes('Munich')).map((each) => [each.name, each.selectedOptions[0].text])"""


def in_munich(command):
    method, request = command
    if method == "ShipTransfer":
        request = request | {"toWarehouse": HAMBURG}
    if method in ("SetStock", "AdjustStock", "PutQuota", "OpenCount"):
        return method, request | {"warehouse": MUNICH}
    if "lines" in request and method != "SubmitCount":
        return method, request | {"lines": [line | {"warehouse": MUNICH} for line in request["lines"]]}
    return method, request


class ChosenStore(TaskCase):
    def setUp(self):
        super().setUp()
        self.ann = self.user("ann")
        self.stock(30)
        self.ann.visit("#/overview", "Net units sold")
        self.ann.select("warehouse", "Munich", "main")

    def stock(self, on_hand):
        for warehouse in (HAMBURG, MUNICH):
            self.command("SetStock", sku=self.sku, warehouse=warehouse, onHand=on_hand)

    def test_every_page(self):
        routes = re.findall(r"(?m)^  (\w+): \[\w+Page,", (CONSOLE / "main.js").read_text())
        self.assertEqual(set(routes), set(PAGES) | OF_THE_CHAIN)
        self.require_approvals()
        for warehouse in (HAMBURG, MUNICH):
            name, level = f"{self.tag}-{warehouse}", {"sku": self.sku, "warehouse": warehouse}
            self.command("AdjustStock", **level, change=8, reason="RECEIVE", lots=[{"lot": "L1"}])
            self.command("AdjustStock", "AWAITS_APPROVAL", **level, change=25, reason="FOUND")
            self.command("Reserve", orderId=name, lines=[level | {"quantity": 1}], confirm=True)
            self.command("ShipTransfer", transferId=name, fromOutside=True, toWarehouse=warehouse, lines=self.lines(1))
            self.command("OpenCount", countId=name, warehouse=warehouse, lines=[{"sku": self.sku}])
            self.addCleanup(self.command, "CancelCount", countId=name)
        self.ann.page.go(self.ann.page.tab.url.partition("?")[0])
        self.ann.page.reload()
        self.ann.keep_notices()
        for page, (rest, text) in PAGES.items():
            with self.subTest(page):
                self.ann.visit(self.filled(f"#/{page}{rest}"), self.filled(text))
                without_transfers = re.sub("HamburgMunich|MunichHamburg", "", self.ann.page.settled(SHOWN))
                self.assertNotRegex(without_transfers, f"Hamburg|{self.tag}-1|All warehouses")
        self.ann.visit("#/approvals", "1 more change is pending in other warehouses")
        self.inspect(self.ann, "approvals")

    def test_every_form(self):
        for name, task in TASKS.items():
            with self.subTest(name):
                self.give(dataclasses.replace(task, given=tuple(in_munich(each) for each in task.given)))
                if name == "receiveTransfer":
                    self.command("CancelTransfer", transferId=self.tag)
                    self.command("ShipTransfer", transferId=self.tag, toWarehouse=MUNICH, lines=self.lines(6))
                self.is_offered(self.ann, task)
                self.reach_preview(self.ann, task)
                for field, proposed in self.ann.page.run(PROPOSED):
                    if (name, field) != ("moveStock", "to"):
                        self.assertRegex(proposed, "Munich|Where it was sold from", field)
                if name not in OTHER_END | FOR_ALL_WAREHOUSES:
                    self.assertNotIn("Hamburg", self.ann.page.text("dialog h2") + self.ann.page.text("dialog .preview"))
            self.doCleanups()

    def test_a_look_at_another_store_does_not_move_later_scans(self):
        self.ann.visit(f"#/stocks?warehouse={HAMBURG}&sku={self.sku}", "Hamburg")
        self.ann.scan(self.sku)
        self.ann.sees(f"{self.sku} Munich", "main h1")
        other = self.browser.open(self.ann.page.tab.url.partition("#")[0] + "#/stocks", beside=self.ann.page)
        self.addCleanup(other.close)
        other.wait("document.querySelector('main [name=warehouse]').value === '2'")
        other.locate("main [name=warehouse]").select_option("1")
        self.ann.visit(f"#/stock/{self.sku}", f"{self.sku} Munich")

    def test_a_return_arrives_in_the_store(self):
        self.command("DeductNow", orderId=self.tag, lines=self.lines(2))
        self.ann.start(f"#/order/{self.tag}", "Take return")
        self.assertEqual(self.ann.page.run(PROPOSED), [["to", "Munich"]])
        self.inspect(self.ann, "return")


class OneStore(TeamCase):
    """Warehouse 1 has stock, and no name."""

    warehouses = {MUNICH: "Munich"}  # noqa: RUF012

    def setUp(self):
        super().setUp()
        for warehouse in (HAMBURG, MUNICH):
            self.command("SetStock", sku=self.sku, warehouse=warehouse, onHand=9)

    def test_a_user_who_may_change_only_one_store_starts_there(self):
        sam = self.user("sam", Grant(role=Grant.READ), Grant(role=Grant.STOCK, warehouse=MUNICH))
        sam.scan(self.sku)
        sam.sees(f"{self.sku} Munich", "main h1")
        sam.visit("#/stocks", self.sku)
        sam.select("warehouse", "Warehouse 1", "main")
        sam.press("Add SKU")
        self.assertEqual(sam.page.run(PROPOSED), [["warehouse", "Choose…"]])
        self.inspect(sam, "add-sku")

    def test_a_keeper_is_offered_warehouse_1_and_nothing_unknown(self):
        kim = self.user("kim", Grant(role=Grant.STOCK, warehouse=MUNICH))
        kim.start(f"#/stock/{self.sku}", "Move stock")
        self.assertEqual(kim.page.run(PROPOSED), [["from", "Munich"], ["to", "Choose…"]])
        self.inspect(kim, "move")
        self.is_told(kim, "No warehouse is chosen")
        kim.select("to", "Warehouse 1")
        self.preview(kim, "Warehouse 1")
        self.apply(kim, "in transit to Warehouse 1")
        kim.visit("#/transfers", "Munich Warehouse 1 in transit")


if __name__ == "__main__":
    harness.main()
