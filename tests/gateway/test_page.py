#!/usr/bin/python3
"""The gateway's API page in Chromium."""

import sys

import gateways  # first: it finds grpcio and the stubs
import harness

sys.path.insert(0, str(harness.SOURCES / "tests" / "console"))
import browser

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")


class Page(gateways.TestCase):
    def test_the_examples_place_an_order(self):
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        for method in ("Inventory.SetInv", "POST/api/v1/inventory/lock", "inventory.InventoryService.Sell"):
            page = chromium.open(f"http://{self.gateway.address}/api#{method}")
            self.addCleanup(page.close)
            page.wait("document.querySelector('nav a')")
            page.click("#send")
            page.wait("document.querySelector('#answer pre').textContent")
            self.assertRegex(page.text("#status"), "^200")
            self.assertEqual(page.complaints, [])
        self.assertEqual(self.stock_of(1), (0, 0))


if __name__ == "__main__":
    harness.main()
