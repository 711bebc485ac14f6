#!/usr/bin/python3
"""The day of a user with `stock@2 sell@2`, in Chromium at both widths, with a scanner, while the node is killed once.

HOLDFAST_SCREENSHOTS names a directory for a picture of each step.
"""

import os
import pathlib
import sys
import uuid
from typing import Any, ClassVar

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from google.protobuf import json_format
from test_access import AccessCase
from user import User

from cluster import get_stock, ledger_pb2

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

HAMBURG, MUNICH = 1, 2
POT, MUG, TEA = "4006381333931", "4006381333948", "22425"
PAGES = {
    "overview": "Net units sold",
    "stocks": "Red teapot",
    "stock/POT": "Munich",
    "orders": "web-10442",
    "order/web-10442": "Red teapot",
    "transfers": "PO-7",
    "transfer/PO-7": "Red teapot",
    "counts": "No counts",
    "approvals": "Green tea",
    "changes": "Red teapot",
    "changes?sku=POT": "reserve",
    "search?q=teapot": "Munich",
    "import": "Import",
    "nodes": "Commit index",
    "settings": "default_ttl",
    **{
        f"reports/{name}": "All rows"
        for name in ("best-sellers", "turnover", "abc", "reorder", "accuracy", "rates", "movements")
    },
    "warehouses": "Hamburg",
}


class Desktop(AccessCase):
    size = 1
    screen: ClassVar[dict[str, Any]] = {"width": 1280, "height": 800}

    def command(self, method: str, verdict: str = "OK", **fields: object) -> None:
        request = getattr(ledger_pb2, f"{method}Request")(request_id=str(uuid.uuid4()))
        send = getattr(self.cluster.leader().stubs.ledger, method)
        result = send(json_format.ParseDict(fields, request), timeout=harness.seconds(10))
        self.assertEqual(ledger_pb2.Verdict.Name(result.verdict), verdict, result)

    def stock(self, sku: str, warehouse: int = MUNICH) -> Any:
        ledger = self.cluster.leader().stubs.ledger
        return ledger.GetStock(get_stock(sku, warehouse), timeout=harness.seconds(10)).stock

    def fill_shop(self) -> None:
        self.command("PutWarehouse", warehouse=HAMBURG, name="Hamburg")
        self.command("PutWarehouse", warehouse=MUNICH, name="Munich")
        for sku, name, barcode in (("POT", "Red teapot", POT), ("MUG", "Blue mug", MUG), ("TEA", "Green tea", TEA)):
            self.command("PutItem", sku=sku, name=name, barcode=barcode)
            self.command("SetStock", sku=sku, warehouse=MUNICH, onHand=20)
        self.command("SetStock", sku="ELSEWHERE", warehouse=HAMBURG, onHand=0)
        self.command("SetPolicy", sku="MUG", warehouse=MUNICH, lowStockThreshold=10)
        self.command("DeductNow", orderId="till-1", lines=[{"sku": "MUG", "warehouse": MUNICH, "quantity": 17}])
        self.command("Reserve", orderId="web-10442", lines=[{"sku": "POT", "warehouse": MUNICH, "quantity": 2}])
        expected = [{"sku": "POT", "quantity": 5}, {"sku": "MUG", "quantity": 2}]
        self.command("ShipTransfer", transferId="PO-7", fromOutside=True, toWarehouse=MUNICH, lines=expected)
        self.command("ChangeSettings", largestAdjustment=100, largerAdjustmentsWait=True)
        self.command("AdjustStock", "AWAITS_APPROVAL", sku="TEA", warehouse=MUNICH, change=300, reason="FOUND")

    def log_in(self) -> User:
        roles = (ledger_pb2.Grant.STOCK, ledger_pb2.Grant.SELL)
        self.set_user("kim", *(ledger_pb2.Grant(role=role, warehouse=MUNICH) for role in roles))
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        user = User(chromium.open(f"http://{self.cluster.leader().client_address}/", **self.screen), has_pointer=True)
        user.page.wait("document.querySelector('#login') && document.readyState === 'complete'")
        user.type("input[name=token]", self.add_token("kim"))
        user.page.press("Enter")
        user.page.wait("document.querySelector('nav') && document.querySelector('main h1')")
        user.page.complaints.clear()  # the login page comes with status 401
        return user

    def picture(self, name: str) -> None:
        if directory := os.environ.get("HOLDFAST_SCREENSHOTS"):
            self.user.page.tab.screenshot(path=f"{directory}/{self.screen['width']}-{name}.png")

    def apply(self, button: str, notice: str) -> None:
        self.user.press("Continue", "dialog")
        self.user.sees(button, "dialog .preview")
        self.user.press(button, "dialog .preview")
        self.notified(notice)

    def notified(self, notice: str) -> None:
        self.user.page.wait(f"window.notices.some((text) => text.includes({notice!r}))")
        self.user.page.wait("!document.querySelector('dialog')")

    def open_every_page(self) -> None:
        user = self.user
        for address, text in PAGES.items():
            user.visit(f"#/{address}", text)
            shown = user.page.settled("document.querySelector('main').innerText")
            self.assertNotRegex(shown, "ELSEWHERE|Not available|cannot be shown", address)
        user.press("Calculate totals")
        user.sees("Totals include 3 stock levels")
        self.assertEqual(user.page.complaints, [], "no page asks for more than the role covers")

    def receive_through_an_outage(self) -> None:
        """The node dies after it has applied the first receipt, and before its reply arrives."""
        user, node = self.user, self.cluster.nodes[0]
        user.visit("#/transfer/PO-7", "Receive")
        user.scan(POT, POT, POT)
        user.quantity("Arrived: POT", 3)
        self.picture("receive")
        requests: list[dict[str, Any]] = []

        def die(request: dict[str, Any]) -> bool:
            requests.append(request)
            node.kill()
            return True

        user.page.lose_replies(["ReceiveTransfer"], die, times=1)
        user.press("Continue", "dialog")
        user.press("Receive 3 units", "dialog .preview")
        user.sees("Retrying", "dialog .told")
        user.scan(MUG, POT, MUG, POT)
        user.sees("Kept to be sent next", "dialog")
        self.picture("outage")
        node.start()
        self.cluster.wait_ready()
        user.page.reload()
        user.keep_notices()
        user.sees("Not sent yet: Receive PO-7")
        self.picture("reminder")
        user.press("Resume")
        user.quantity("Arrived: MUG", 2)
        user.page.wait("!document.querySelector('dialog .waiting').textContent")
        self.apply("Receive 4 units", "It is complete")
        self.assertEqual((len(requests), self.stock("POT").on_hand, self.stock("MUG").on_hand), (1, 25, 5))

    def move(self) -> None:
        self.user.visit("#/transfers", "Move stock")
        self.user.press("Move stock")
        self.user.scan(POT, POT, "99999999")
        self.user.sees("is not a known SKU", "dialog")
        self.picture("move")
        self.user.activate("[aria-label='Dismiss 99999999']")
        self.apply("Ship 2 units", "in transit to Hamburg")
        self.assertEqual((self.stock("POT").on_hand, self.stock("POT", HAMBURG).incoming), (23, 2))

    def count(self) -> None:
        user = self.user
        user.visit("#/counts", "Open count")
        user.press("Open count")
        self.apply("Open count", "is open")
        user.sees("Enter quantities")
        user.scan(POT)
        user.page.click("[aria-label='Quantity of POT']")
        user.keys("62")
        user.scan(MUG, MUG, MUG, MUG)
        user.quantity("Quantity of MUG", 4)
        self.picture("count")
        user.press("Submit and post")
        user.press("Submit 2 SKUs", "dialog .preview")
        user.sees("Post 2 differences", "dialog .preview")
        self.picture("post")
        user.press("Post 2 differences", "dialog .preview")
        self.notified("was posted")
        self.assertEqual((self.stock("POT").on_hand, self.stock("MUG").on_hand), (62, 4))

    def import_a_file(self) -> None:
        path = harness.WORK.new("sheet") / "stock.csv"
        path.write_text("sku,on_hand\nPOT,60\nJUG,7\n")
        self.user.visit("#/import", "Choose a file")
        self.user.choose_file("Choose a file", path)
        self.apply("Apply 2 changes", "Imported 2 changes")
        self.assertEqual((self.stock("POT").on_hand, self.stock("JUG").on_hand), (60, 7))

    def look_things_up(self) -> None:
        user = self.user
        user.visit("#/overview", "Low stock 1 of 4")
        user.sees("MUG Blue mug 17")
        self.picture("overview")
        user.press("Low stock", "main .tiles")
        user.sees("Inventory", "main h1")
        user.page.wait("document.querySelector('main tbody').textContent.includes('MUG')")
        self.assertEqual(user.page.run("document.querySelectorAll('main tbody tr').length"), 1)
        self.picture("inventory")
        user.scan(TEA)
        user.sees("Awaiting approval")
        self.picture("stock")
        user.type("#search input", "10442")
        user.press("web-10442")
        user.sees("Order web-10442", "main h1")
        user.visit("#/reports/best-sellers", "Net units sold 17")
        user.visit("#/changes", "Red teapot")
        self.picture("changes")

    def approve(self) -> None:
        self.user.visit("#/approvals", "Green tea")
        self.user.tick("main .select-all input")
        self.picture("approvals")
        self.user.press("Approve 1 selected")
        self.apply("Approve 1 change", "Approved 1 change")
        self.assertEqual(self.stock("TEA").on_hand, 320)

    def test_the_keeper_of_one_warehouse_does_the_daily_tasks(self) -> None:
        self.fill_shop()
        self.user = self.log_in()
        self.open_every_page()
        self.receive_through_an_outage()
        self.move()
        self.count()
        self.import_a_file()
        self.look_things_up()
        self.approve()
        self.assertEqual(
            [each for each in self.user.page.complaints if "net::ERR" not in each and "503" not in each], []
        )
        self.assertEqual(self.user.page.run("Object.keys(localStorage).filter((key) => key.includes('draft'))"), [])


class Phone(Desktop):
    screen: ClassVar[dict[str, Any]] = {"width": 390, "height": 844}


if __name__ == "__main__":
    harness.main()
