"""A test case with an empty ledger, two warehouses and a user who is logged in to the console."""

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

from cluster import ledger_pb2

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

HAMBURG, MUNICH = 1, 2


class ShopCase(AccessCase):
    size = 1
    screen: ClassVar[dict[str, Any]] = {"width": 1280, "height": 800}

    @classmethod
    def setUpClass(cls) -> None:
        """Starts no shared cluster, because each test needs an empty ledger."""

    def setUp(self) -> None:
        super().setUp()
        super().setUpClass()

    def call(self, method: str, **fields: object) -> Any:
        request = json_format.ParseDict(fields, getattr(ledger_pb2, f"{method}Request")())
        return getattr(self.cluster.leader().stubs.ledger, method)(request, timeout=harness.seconds(10))

    def command(self, method: str, **fields: object) -> None:
        result = self.call(method, requestId=str(uuid.uuid4()), **fields)
        self.assertEqual(ledger_pb2.Verdict.Name(result.verdict), "OK", result)

    def open_shop(self, *grants: Any) -> User:
        self.command("PutWarehouse", warehouse=HAMBURG, name="Hamburg", position="53.55,9.99")
        self.command("PutWarehouse", warehouse=MUNICH, name="Munich")
        for warehouse in (HAMBURG, MUNICH):
            self.command("SetStock", sku="POT", warehouse=warehouse, onHand=20)
        self.set_user("kim", *grants)
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        user = User(chromium.open(f"http://{self.cluster.leader().client_address}/", **self.screen), has_pointer=True)
        user.page.wait("document.querySelector('#login') && document.readyState === 'complete'")
        user.type("input[name=token]", self.add_token("kim"))
        user.page.press("Enter")
        user.page.wait("document.querySelector('nav') && document.querySelector('main h1')")
        user.page.complaints.clear()  # the login page comes with status 401
        user.keep_notices()
        self.user = user
        return user

    def inspect(self, name: str) -> None:
        if directory := os.environ.get("HOLDFAST_SCREENSHOTS"):
            self.user.page.tab.screenshot(path=f"{directory}/{self.screen['width']}-{name}.png")
        self.assertEqual(self.user.problems(), [], name)

    def set_time(self, name: str, value: str) -> None:
        self.user.page.locate(f"dialog [name={name}]").fill(value)

    def is_told(self, text: str) -> None:
        self.user.press("Continue", "dialog")
        self.user.sees(text, "dialog .told")

    def apply(self, button: str, notice: str) -> None:
        self.user.press("Continue", "dialog")
        self.confirm(button, notice)

    def confirm(self, button: str, notice: str) -> None:
        self.user.press(button, "dialog .preview")
        self.user.page.wait(f"window.notices.some((text) => text.includes({notice!r}))")
        self.user.page.wait("!document.querySelector('dialog')")
