#!/usr/bin/python3
"""Logging in to the console of nodes that ask who calls, in Chromium."""

import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from test_access import AccessCase

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")


class Login(AccessCase):
    def test_a_person_logs_in_and_out(self):
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        page = chromium.open(f"http://{self.cluster.nodes[0].client_address}/")
        page.wait_text("Log in", "h1")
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


if __name__ == "__main__":
    harness.main()
