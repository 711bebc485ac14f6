"""A test case in which several users work in one ledger, each in a browser of their own. Each case has its own SKU."""

import itertools
import json
import os
import pathlib
import sys
import uuid
from typing import Any, ClassVar

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from test_access import AccessCase, ask_http
from user import User

from cluster import ledger_pb2

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

Grant = ledger_pb2.Grant
HAMBURG, MUNICH = 1, 2
OUT_OF_DATE = "the preview was out of date"
PHONE = (360, 740)
numbers = itertools.count(100)


class TeamCase(AccessCase):
    size = 1
    warehouses: ClassVar[dict[int, str]] = {HAMBURG: "Hamburg", MUNICH: "Munich"}
    browser: browser.Browser
    users: ClassVar[dict[str, User]]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.browser = browser.Browser()
        cls.addClassCleanup(cls.browser.close)
        cls.users = {}
        for warehouse, name in cls.warehouses.items():
            cls.command("PutWarehouse", warehouse=warehouse, name=name)

    def setUp(self) -> None:
        super().setUp()
        self.next_case()
        for name, user in self.users.items():
            user.page.tab.evaluate("(key) => sessionStorage.removeItem(key)", f"holdfast.store {json.dumps(name)}")

    def next_case(self) -> None:
        self.tag = f"T{next(numbers)}"
        self.sku = f"{self.tag}-POT"
        for user in self.users.values():
            user.page.run("document.querySelector('dialog')?.close(); localStorage.clear(); window.notices = []")
            user.page.wait("!document.querySelector('dialog')")

    def tearDown(self) -> None:
        for user in self.users.values():
            complaints, user.page.complaints = user.page.complaints, []
            self.assertEqual(complaints, [])

    @classmethod
    def call(cls, method: str, **request: object) -> Any:
        address = cls.cluster.leader().client_address
        path, body = f"/holdfast.v1.Ledger/{method}", json.dumps(request).encode()
        status, _, text = ask_http(address, path, cls.admin, body, {"Connect-Protocol-Version": "1"})
        assert status == 200, text
        return json.loads(text)

    @classmethod
    def command(cls, method: str, verdict: str = "OK", **request: object) -> Any:
        result = cls.call(method, requestId=str(uuid.uuid4()), **request)
        assert result["verdict"] == verdict, result
        return result

    def lines(self, quantity: int) -> list[dict[str, object]]:
        return [{"sku": self.sku, "quantity": quantity}]

    def stock(self, on_hand: int) -> None:
        self.command("SetStock", sku=self.sku, onHand=on_hand)

    def sell(self, quantity: int, sku: str = "") -> None:
        self.command("DeductNow", orderId=str(uuid.uuid4()), lines=[{"sku": sku or self.sku, "quantity": quantity}])

    def expect(self, quantity: int) -> None:
        self.command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=1, lines=self.lines(quantity))

    def on_hand(self, sku: str = "") -> int:
        return int(self.call("GetStock", sku=sku or self.sku)["stock"]["onHand"])

    def require_approvals(self) -> None:
        self.command("ChangeSettings", largestAdjustment=20, largerAdjustmentsWait=True, largerDeliveriesWait=True)
        self.addCleanup(self.end_approvals)

    def end_approvals(self) -> None:
        for each in self.call("ListWaitingAdjustments")["adjustments"]:
            self.command("RejectAdjustment", adjustment=each["adjustment"])
        self.command("ChangeSettings", largestAdjustment=0, largerAdjustmentsWait=False, largerDeliveriesWait=False)

    def open_browser(self, address: str = "") -> User:
        return User(self.browser.open(f"http://{self.cluster.leader().client_address}/{address}"), has_pointer=True)

    def log_in(self, user: User, name: str) -> None:
        """Starts at the login page."""
        user.page.wait("document.querySelector('#login') && !document.querySelector('#unloaded')")
        token = self.add_token(name)
        user.type("input[name=token]", token)
        user.page.press("Enter")
        user.page.wait("document.querySelector('nav') && document.querySelector('main h1')")
        user.page.complaints.clear()  # the login page comes with status 401

    def user(self, name: str, *grants: Any) -> User:
        """Logs in once for all cases of the class. Default: an administrator."""
        if name not in self.users:
            self.set_user(name, *(grants or [Grant(role=Grant.ADMIN)]))
            user = self.open_browser("#/settings")
            self.log_in(user, name)
            user.keep_notices()
            self.users[name] = user
        return self.users[name]

    def preview(self, user: User, *texts: str) -> None:
        user.press("Continue", "dialog")
        for text in texts or [""]:
            user.sees(text, "dialog .preview")

    def is_told(self, user: User, text: str) -> None:
        user.press("Continue", "dialog")
        user.sees(text, "dialog .told")

    def confirm(self, user: User) -> None:
        user.page.click("dialog .preview .first")

    def is_asked(self, user: User) -> bool:
        """Whether the preview has a question."""
        return bool(user.page.run("Boolean(document.querySelector('dialog .preview .doubts'))"))

    def apply(self, user: User, notice: str = "") -> None:
        self.confirm(user)
        self.assertIn(notice, user.page.wait("window.notices.shift()"))
        user.page.wait("!document.querySelector('dialog')")

    def inspect(self, user: User, name: str) -> None:
        """Checks accessibility and width on a phone and a desktop. HOLDFAST_SCREENSHOTS names a folder for pictures."""
        for width, height in (PHONE, (1280, 800)):
            user.page.resize(width, height)
            self.assertEqual(user.problems(), [], name)
            if directory := os.environ.get("HOLDFAST_SCREENSHOTS"):
                user.page.tab.screenshot(path=f"{directory}/{width}-{name}.png")
