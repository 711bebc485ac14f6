"""Starts Debian's Chromium with Playwright, and has the helpers that the tests of web pages share.

If HOLDFAST_FIREFOX names a program, such as firefox-esr, the tests use that instead, through WebDriver BiDi.
"""

import json
import os
import pathlib
import re
import shutil
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "interop"))

import tools

PROGRAM = shutil.which(os.environ.get("HOLDFAST_CHROMIUM", "chromium"))
FIREFOX = os.environ.get("HOLDFAST_FIREFOX")
# The newer release needs a BiDi command for media features that Debian's Firefox lacks.
PACKAGES = ("playwright==1.58.0" if FIREFOX else "playwright==1.66.1", "greenlet==3.5.6")
TIMEOUT_SECONDS = 60


def install():
    """Makes Playwright importable. Its own browsers are not downloaded."""
    tools.python_packages(*PACKAGES)


def find(selector, text=""):
    """A JavaScript expression for the first visible element that matches, and has this text."""
    matches = f"(each) => each.checkVisibility() && each.textContent.includes({json.dumps(text)})"
    return f"[...document.querySelectorAll({json.dumps(selector)})].find({matches})"


class Browser:
    """One process. Each page has its own cookies and storage, unless it is opened beside another one."""

    def __init__(self):
        install()
        from playwright.sync_api import sync_playwright  # noqa: PLC0415

        self.playwright = sync_playwright().start()
        if FIREFOX:
            self.chromium = self.playwright.firefox.launch(channel="moz-firefox", executable_path=shutil.which(FIREFOX))
            return
        self.chromium = self.playwright.chromium.launch(
            executable_path=PROGRAM, chromium_sandbox=os.geteuid() != 0, args=["--disable-gpu", "--disable-quic"]
        )

    def close(self):
        self.chromium.close()
        self.playwright.stop()

    def open(self, url, width=1280, height=800, dark=False, beside=None):
        # Motion is reduced so that colors are never measured in the middle of an animation.
        # Firefox can emulate neither option.
        options = {} if FIREFOX else {"is_mobile": width < 600, "reduced_motion": "reduce"}
        context = beside.tab.context if beside else self.chromium.new_context(**options)
        context.set_default_timeout(TIMEOUT_SECONDS * 1000)
        page = Page(context.new_page())
        page.resize(width, height)
        if not FIREFOX:
            page.set_colours("dark" if dark else "light")
        page.go(url)
        return page


class Page:
    """Shorthands for `tab`, which is Playwright's page. `complaints` collects the errors in its console."""

    def __init__(self, tab):
        self.tab = tab
        self.complaints = []
        tab.add_init_script(path=pathlib.Path(__file__).with_name("prelude.js"))
        tab.on("pageerror", lambda error: self.complaints.append(error.stack or error.message))
        tab.on("console", self._on_console)

    def _on_console(self, message):
        if message.type in ("error", "assert"):
            self.complaints.append(f"{message.text} {message.location['url']}")

    def close(self):
        self.tab.close()

    def resize(self, width, height):
        self.tab.set_viewport_size({"width": width, "height": height})

    def set_colours(self, scheme):
        self.tab.emulate_media(color_scheme=scheme)

    def go(self, url):
        self.tab.goto(url, wait_until="commit")

    def reload(self):
        self.tab.reload()
        self.wait("document.querySelector('main h1')")

    def run(self, expression):
        """Returns the value of a JavaScript expression. A promise is awaited, and a function is called."""
        return self.tab.evaluate(expression)

    def settled(self, expression):
        """Like run(), but evaluates while the page has loaded its data and does not change."""
        return self.run(f"whenSettled(() => {expression})")

    def wait(self, condition, timeout=TIMEOUT_SECONDS):
        """Waits until a JavaScript expression is true, and returns its value. An exception counts as false."""
        from playwright.sync_api import TimeoutError as Timeout  # noqa: PLC0415

        check = f"() => {{ try {{ const value = {condition}; return value instanceof Node || value }} catch {{ return null }} }}"
        try:
            return self.tab.wait_for_function(check, polling=20, timeout=timeout * 1000).json_value()
        except Timeout:
            raise AssertionError(f"still false after {timeout} s: {condition}\n{self.text()}") from None

    def text(self, selector="body"):
        return self.run(f"document.querySelector({json.dumps(selector)})?.innerText ?? ''")

    def wait_text(self, text, selector="body"):
        return self.wait(f"document.querySelector({json.dumps(selector)}).innerText.includes({json.dumps(text)})")

    def locate(self, selector, text=""):
        """Like find(), but returns a locator."""
        pattern = re.compile(re.escape(text)) if text else None  # a plain string would ignore case
        return self.tab.locator(selector, has_text=pattern).filter(visible=True).first

    def click(self, selector, text=""):
        self.locate(selector, text).click()

    def write(self, text):
        """Inserts text at the focus."""
        if FIREFOX:  # Playwright would press its keys as fast as a scanner
            self.tab.evaluate("(text) => document.execCommand('insertText', false, text)", text)
        else:
            self.tab.keyboard.insert_text(text)

    def press(self, key):
        self.tab.keyboard.press(key)

    def lose_replies(self, methods, is_lost, times=None):
        """Resets the connection after the node has executed a call of these methods, if is_lost(request) is true."""

        def on_request(route):
            reply = route.fetch(timeout=TIMEOUT_SECONDS * 1000)
            if is_lost(route.request.post_data_json):
                route.abort("connectionreset")
            else:
                route.fulfill(response=reply)

        self.tab.route(re.compile(rf"\.Ledger/({'|'.join(methods)})$"), on_request, times=times)
