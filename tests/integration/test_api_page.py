#!/usr/bin/python3
"""The page to try the API in Chromium: as a newcomer uses it, with a mouse and with keys."""

import json
import pathlib
import shutil
import subprocess
import sys
import unittest

import harness  # first: it finds grpcio and the stubs

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "console"))
import browser

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

from harness import seconds

CAREFUL = "it's <img src=x onerror=document.title='owned'>"  # what people may call their goods


class ApiPage(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = browser.Browser()
        cls.addClassCleanup(cls.browser.close)
        cls.cluster = cls.open_class_cluster(1)
        cls.node = cls.cluster.leader()

    def open(self, method="", **options):
        self.page = self.browser.open(f"http://{self.node.client_address}/api#{method}", **options)
        self.addCleanup(self.page.close)
        self.page.wait("document.querySelector('nav a')")
        return self.page

    def request(self):
        return json.loads(self.page.run("document.querySelector('#body').value"))

    def fill(self, request):
        text = request if isinstance(request, str) else json.dumps(request)
        self.page.run("document.querySelector('#body').select()")
        self.page.write(text)

    def send(self):
        """The status line and the answer."""
        self.page.click("#send")
        self.page.wait("document.querySelector('#send').checkVisibility()")
        return self.page.text("#status"), json.loads(self.page.text("#answer pre"))

    def test_the_first_steps(self):
        page = self.open()
        for method in ("SetStock", "Reserve", "Deduct", "GetStock"):
            page.run("location.hash = ''")
            page.click("#first a", method)
            page.wait_text(method, "#method h1")
            status, answer = self.send()
            self.assertIn("200", status)
            self.assertEqual(answer["verdict"], "OK")
        self.assertEqual(answer["stock"]["onHand"], 8)

    def test_a_request_has_an_id_of_its_own(self):
        page = self.open("SetStock")
        first = self.request()["requestId"]
        self.assertFalse(self.send()[1]["replayed"])
        self.assertFalse(self.send()[1]["replayed"])
        second = self.request()["requestId"]
        self.assertNotEqual(second, first)
        page.click("#fresh input")
        self.assertTrue(self.send()[1]["replayed"])
        self.assertEqual(self.request()["requestId"], second)

    def test_after_a_failure_the_id_stays(self):
        self.open("SetStock")
        self.fill({"sku": "MUG", "onHand": 1, "requestId": "mine", "colour": "blue"})
        for _ in range(2):
            status, answer = self.send()
            self.assertIn("400", status)
            self.assertIn("colour", answer["message"])
        self.assertEqual(self.request()["requestId"], "mine")

    def test_text_stays_text(self):
        page = self.open("SetStock")
        self.fill({"sku": CAREFUL, "onHand": 1, "requestId": "careful"})
        self.assertEqual(self.send()[1]["stock"]["sku"], CAREFUL)
        self.assertEqual(page.run("document.querySelectorAll('img').length"), 0)
        self.assertEqual(page.run("document.title"), "SetStock - Holdfast API")

    @unittest.skipUnless(shutil.which("curl"), "apt-get install curl")
    def test_curl_does_the_same(self):
        self.open("SetStock")
        self.fill({"sku": CAREFUL, "onHand": 5, "requestId": "by curl"})
        told = subprocess.run(["sh", "-c", self.page.text("#curl")], capture_output=True, text=True, timeout=seconds(20), check=True)
        self.assertEqual(json.loads(told.stdout)["stock"]["sku"], CAREFUL)

    def test_what_is_no_json(self):
        page = self.open("SetStock")
        self.fill('{"sku": "MUG",')
        page.wait_text("Invalid JSON", "#wrong")
        self.assertIn("invalid_argument", self.send()[0])

    def test_a_field_is_put_in(self):
        page = self.open("Reserve")
        page.click("#request dt button", "sources")
        self.assertEqual(self.request()["sources"], [1])

    def test_keys(self):
        page = self.open()
        page.press("/")
        page.write("orderid")
        page.wait("!document.querySelector('nav a[href=\"#SetStock\"]').checkVisibility()")
        page.wait("document.querySelector('nav a[href=\"#Reserve\"]').checkVisibility()")
        page.run("document.querySelector('#search').select()")
        page.write("getst")
        page.press("Enter")
        page.wait_text("GetStock", "#method h1")
        page.wait("document.activeElement.id == 'body'")

    def test_a_stream(self):
        self.open("SetStock")
        self.send()
        page = self.open("Watch")
        page.click("#send")
        page.wait_text("TEAPOT", "#answer pre")
        page.click("#stop")
        page.wait_text("Stopped", "#status")

    def test_a_phone(self):
        page = self.open(width=360, height=740)
        page.click("nav a", "GetStock")
        page.wait("document.querySelector('#send').checkVisibility() && !document.querySelector('nav').checkVisibility()")
        self.assertLessEqual(page.run("document.documentElement.scrollWidth"), 360)
        page.click(".back")
        page.wait("document.querySelector('nav').checkVisibility()")


if __name__ == "__main__":
    harness.main()
