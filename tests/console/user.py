"""A user of the console, who has either a pointer or only a keyboard. Tests name controls by their visible text."""

import functools
import json
import pathlib
import sys
import time
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "interop"))

import browser

import tools

AXE = "axe-core@4.14.2"
MAX_TAB_STOPS = 300
SCANNER_GAP_SECONDS = 0.008
TYPING_GAP_SECONDS = 0.12
SUFFIXES = {"Enter": {"text": "\r", "windowsVirtualKeyCode": 13}, "Tab": {"windowsVirtualKeyCode": 9}}
GROUP_SEPARATOR = {"key": "]", "code": "BracketRight", "modifiers": 2}  # Ctrl+]
CHECK = """(async () => {
  const scope = document.querySelector('dialog[open]') ?? document.documentElement;
  const {violations} = await axe.run(scope, {resultTypes: ['violations'], preload: false});
  const found = violations
    .filter(({impact}) => impact === 'serious' || impact === 'critical')
    .flatMap(({id, nodes}) => nodes.map(({html}) => `${id}: ${html}`));
  return scope.scrollWidth > scope.clientWidth ? [...found, 'it scrolls sideways'] : found;
})()"""
COMMANDS = (
    "Execute SetStock AdjustStock MarkStock SetPolicy PutItem PutWarehouse ApproveAdjustment RejectAdjustment "
    "Transfer ShipTransfer ReceiveTransfer CancelTransfer OpenCount SubmitCount PostCount CancelCount UndoImport "
    "Confirm Extend Deduct Release Cancel ReturnOrder PutLot BlockLot UnblockLot"
)


@functools.cache
def axe_source() -> str:
    return (tools.npm_with(AXE) / "axe-core" / "axe.min.js").read_text()


class User:
    def __init__(self, page: browser.Page, has_pointer: bool) -> None:
        self.page = page
        self.has_pointer = has_pointer
        self.sent: list[dict[str, Any]] = []
        # Simulated keys carry their own times, far from those of real keys, so the machine's speed does not matter.
        self._key_time = time.time() + 86400

    @functools.cached_property
    def _devtools(self) -> Any:
        return self.page.tab.context.new_cdp_session(self.page.tab)

    def lose_first_replies(self) -> None:
        """From now on the node executes each command, but its reply arrives only when the console retries."""

        def is_lost(request: dict[str, Any]) -> bool:
            if request.get("dryRun"):
                return False
            self.sent.append(request)
            return not request.get("resent")

        self.page.lose_replies(COMMANDS.split(), is_lost)

    def visit(self, address: str, text: str) -> None:
        """Opens a page anew, and waits until it shows this text."""
        self.page.run(
            f"""document.querySelector('main h1').dataset.left = true;
            history.replaceState(null, '', '#/left');
            void (location.hash = {json.dumps(address)})"""
        )
        self.page.wait("document.querySelector('main h1:not([data-left])')")
        self.sees(text)

    def sees(self, text: str, selector: str = "main", timeout: int = 60) -> None:
        """Waits for a text. Line breaks and cell borders count as spaces."""
        shown = f"{browser.find(selector)}.innerText.replace(/\\s+/g, ' ')"
        self.page.wait(f"{shown}.includes({json.dumps(text)})", timeout)

    def keep_notices(self) -> None:
        """Moves each notification out of the way, and keeps its text in `window.notices`: it would expire by itself."""
        self.page.run(
            """window.notices = [];
            new MutationObserver(() => [...document.querySelector('#notices').children].forEach((notice) => {
              window.notices.push(notice.textContent);
              notice.remove();
            })).observe(document.querySelector('#notices'), {childList: true})"""
        )

    def _tab_to(self, target: str) -> None:
        """Presses Tab or Shift+Tab until the element that this expression finds has the focus."""
        direction = f"""(() => {{
          const target = {target};
          const position = document.activeElement.compareDocumentPosition(target);
          return position === 0 ? 'here' : position & Node.DOCUMENT_POSITION_FOLLOWING ? 'ahead' : 'behind';
        }})()"""
        for _ in range(MAX_TAB_STOPS):
            where = self.page.wait(direction)
            if where == "here":
                return
            self.page.press("Shift+Tab" if where == "behind" else "Tab")
        raise AssertionError(f"the keyboard does not reach {target}")

    def activate(self, selector: str, text: str = "", key: str = "Enter") -> None:
        if self.has_pointer:
            self.page.click(selector, text)
        else:
            self._tab_to(browser.find(selector, text))
            self.page.press(key)

    def press(self, text: str, within: str = "main") -> None:
        """Activates the button or link that has this text."""
        self.activate(f"{within} :is(button, a)", text)

    def pick(self, text: str, dropdown: str = "More actions", within: str = "main") -> None:
        """Opens a dropdown, and activates the item that has this text."""
        self.press(dropdown, within)
        self.press(text, ":popover-open")

    def start(self, address: str, button: str) -> None:
        """Opens a page and one of its tasks. A stock level's page has all but Adjust in a dropdown."""
        if address.startswith("#/stock/") and button != "Adjust":
            self.visit(address, "Adjust")
            self.pick(button)
        else:
            self.visit(address, button)
            self.press(button)

    def buttons(self) -> list[str]:
        """The buttons that the page offers, including those in closed dropdowns."""
        offered = "[...document.querySelectorAll('main button')].filter((each) => !each.closest('[hidden]'))"
        return list(self.page.settled(f"{offered}.map((each) => each.textContent)"))

    def tick(self, selector: str) -> None:
        self.activate(selector, key=" ")

    def _focus(self, selector: str) -> None:
        if self.has_pointer:
            self.page.click(selector)
        else:
            self._tab_to(browser.find(selector))

    def type(self, selector: str, text: object) -> None:
        self._focus(selector)
        self.page.run("document.activeElement.select()")
        self.page.write(str(text))

    def fill(self, **fields: object) -> None:
        for name, value in fields.items():
            self.type(f"dialog [name={name}]", value)

    def keys(self, text: str, gap: float = TYPING_GAP_SECONDS, suffix: tuple[str, ...] = ()) -> None:
        """Presses keys wherever the focus is, with this many seconds between them."""
        self._key_time += 1
        pressed = [GROUP_SEPARATOR if key == "\x1d" else {"key": key, "text": key} for key in text]
        pressed += [{"key": key, **SUFFIXES[key]} for key in suffix]
        self.page.run("window.scannerIsTyping = true")
        for i, key in enumerate(pressed, 1):
            if i == len(pressed):
                self.page.run("window.scannerIsTyping = false")
            self._key_time += gap
            for kind in ("keyDown", "keyUp"):
                self._devtools.send("Input.dispatchKeyEvent", {"type": kind, "timestamp": self._key_time, **key})

    def scan(self, *codes: str, suffix: tuple[str, ...] = ("Enter",)) -> None:
        """Scans each code, wherever the focus is."""
        for code in codes:
            self.keys(code, SCANNER_GAP_SECONDS, suffix)

    def enter(self, text: str) -> None:
        """Types into the scan field, and presses Enter."""
        self.type("[name=scan]", text)
        self.page.press("Enter")

    def quantity(self, label: str, expected: object) -> None:
        """Waits until the field with this label has this value."""
        field = browser.find(f"input[aria-label={json.dumps(label)}]")
        self.page.wait(f"{field}.value === {json.dumps(str(expected))}")

    def select(self, name: str, text: str, within: str = "dialog") -> None:
        """Chooses an option with the arrow keys: a headless browser has no popup to click in."""
        target = browser.find(f"{within} select[name={name}]")
        if self.has_pointer:
            self.page.wait(f"({target}.focus(), true)")
        else:
            self._tab_to(target)
        options, chosen = self.page.run(f"[[...{target}.options].map(({{text}}) => text), {target}.selectedIndex]")
        steps = options.index(text) - chosen
        for _ in range(abs(steps)):
            self.page.press("ArrowDown" if steps > 0 else "ArrowUp")

    def choose(self, text: str, within: str = "dialog") -> None:
        """Chooses a radio button."""
        label = browser.find(f"{within} .choice label", text)
        if self.has_pointer:
            self.page.click(f"{within} .choice label", text)
            return
        self._tab_to(f"{label}.parentNode.querySelector(':checked')")
        for _ in range(self.page.run(f"{label}.parentNode.elements.length")):
            if not self.page.run(f"{label}.control.checked"):
                self.page.press("ArrowDown")

    def choose_file(self, button: str, path: pathlib.Path) -> None:
        with self.page.tab.expect_file_chooser() as chooser:
            self.press(button)
        chooser.value.set_files(path)

    def export(self, kind: str, within: str = "main") -> pathlib.Path:
        with self.page.tab.expect_download() as download:
            self.pick(kind, "Export", within)
        return pathlib.Path(download.value.path())

    def problems(self) -> list[str]:
        """The serious findings of axe-core in the open dialog or else the page, and whether either is too wide."""
        if not self.page.run("'axe' in window"):
            self.page.run(axe_source() + "; undefined")
        return list(self.page.settled(CHECK))  # axe-core misjudges elements that a live update removes while it runs
