"""Debian's Chromium, driven by the DevTools protocol over a pipe: nothing but Python is needed.

Each message is JSON that ends with a NUL. https://chromedevtools.github.io/devtools-protocol/ describes the methods.
"""

import base64
import itertools
import json
import os
import pathlib
import select
import shutil
import subprocess
import tempfile
import time

PROGRAM = shutil.which(os.environ.get("HOLDFAST_CHROMIUM", "chromium"))
# Without the last ones it looks for its maker's hosts.
OPTIONS = (
    "--headless",
    "--disable-gpu",
    "--hide-scrollbars",
    "--no-first-run",
    "--disable-quic",
    "--disable-sync",
    "--disable-component-update",
    "--disable-background-networking",
)
KEYS = {"Enter": (13, "\r"), "Escape": (27, ""), "Tab": (9, "\t"), "ArrowLeft": (37, ""), "ArrowUp": (38, ""), "ArrowDown": (40, "")}
SHIFT = 8
# Returns where to click on an element. The page may move before the click arrives, so a click that misses is swallowed.
AIM = """(element) => {
  element.scrollIntoView({block: 'center'});
  const {x, y, width, height} = element.getClientRects()[0];
  window.aiming?.abort();
  const {signal} = (window.aiming = new AbortController());
  const guard = (event) => {
    if (!element.contains(event.target)) {
      event.preventDefault();
      event.stopImmediatePropagation();
    } else if (event.type === 'click') {
      window.aiming.abort();
    }
  };
  ['mousedown', 'click'].forEach((type) => addEventListener(type, guard, {capture: true, signal}));
  return [x + width / 2, y + height / 2];
}"""

# Runs before each document. It gives the console's calls and notifications the patience that harness.seconds gives a
# test's own limits, and provides whenSettled(work): that waits until no call is in flight and the page is drawn, and
# holds back further calls and live updates until `work` has finished.
PRELUDE = """(() => {
  const PATIENCE = 5;
  const NOTIFICATION_MS = 15000;
  const real = {fetch, setTimeout, timeout: AbortSignal.timeout, json: Response.prototype.json};
  let inFlight = 0;
  let hold;
  const counted = (promise) => (inFlight++, promise.finally(() => inFlight--));
  AbortSignal.timeout = (ms) => real.timeout.call(AbortSignal, ms * PATIENCE);
  window.setTimeout = (work, ms) => real.setTimeout.call(window, work, ms === NOTIFICATION_MS ? ms * PATIENCE : ms);
  window.fetch = async (url, options) => {
    if (options?.headers?.['Connect-Timeout-Ms']) {
      options.headers['Connect-Timeout-Ms'] *= PATIENCE;
    }
    while (hold) {
      await hold;
    }
    return counted(real.fetch.call(window, url, options));
  };
  Response.prototype.json = function () {
    return counted(real.json.call(this));
  };
  BroadcastChannel.prototype.addEventListener = function (type, listener) {
    EventTarget.prototype.addEventListener.call(this, type, (event) => (hold ? hold.then(() => listener(event)) : listener(event)));
  };
  window.whenSettled = async (work) => {
    do {
      await new Promise((done) => setTimeout(done, 10));
    } while (inFlight > 0);
    let release;
    hold = new Promise((done) => (release = done));
    try {
      for (let frames = 0; frames < 3; frames++) { // a chart is redrawn in the frame after the one that resized it
        await new Promise(requestAnimationFrame);
      }
      return await work();
    } finally {
      hold = undefined;
      release();
    }
  };
})()"""


def find(selector, text=""):
    """A JavaScript expression for the first visible element that matches, and has this text."""
    matches = f"(each) => each.checkVisibility() && each.textContent.includes({json.dumps(text)})"
    return f"[...document.querySelectorAll({json.dumps(selector)})].find({matches})"


class Browser:
    """One process. Each page has cookies and storage of its own, unless it is opened beside another one."""

    def __init__(self):
        self.profile = tempfile.mkdtemp(prefix="holdfast-chromium-")
        root = ("--no-sandbox",) if os.geteuid() == 0 else ()
        here_out, there_in = os.pipe()[::-1]
        there_out, here_in = os.pipe()[::-1]
        # Chromium reads from descriptor 3 and writes to 4. A shell moves the pipes there, because preexec_fn can deadlock with gRPC's threads.
        shell = ["sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >&2', "sh"]
        command = [PROGRAM, *OPTIONS, *root, f"--user-data-dir={self.profile}", "--remote-debugging-pipe", "about:blank"]
        self.log = open(pathlib.Path(self.profile) / "log", "wb")  # noqa: SIM115
        self.process = subprocess.Popen([*shell, *command], stdin=there_in, stdout=there_out, stderr=self.log)
        os.close(there_in)
        os.close(there_out)
        self.input, self.output = here_in, here_out
        self.ids = itertools.count(1)
        self.answers = {}
        self.pages = {}
        self.rest = b""

    def close(self):
        self.send("Browser.close")  # it may exit without an answer
        limit = time.monotonic() + 90
        while self.process.poll() is None and time.monotonic() < limit:
            if select.select([self.input], [], [], 0.1)[0] and not os.read(self.input, 1 << 20):
                break
        self.process.wait(30)
        os.close(self.input)
        os.close(self.output)
        self.log.close()
        shutil.rmtree(self.profile, ignore_errors=True)

    def _take(self, timeout):
        """Reads what has come: answers, and events, which go to their page."""
        if not select.select([self.input], [], [], timeout)[0]:
            return
        data = os.read(self.input, 1 << 20)
        if not data:
            raise AssertionError(f"the browser has ended: {pathlib.Path(self.log.name).read_text(errors='replace')[-2000:]}")
        *messages, self.rest = (self.rest + data).split(b"\0")
        for message in map(json.loads, messages):
            if "id" in message:
                self.answers[message["id"]] = message
            elif message.get("sessionId") in self.pages:
                self.pages[message["sessionId"]].on_event(message["method"], message["params"])

    def send(self, method, session=None, **params):
        number = next(self.ids)
        message = {"id": number, "method": method, "params": params} | ({"sessionId": session} if session else {})
        os.write(self.output, json.dumps(message).encode() + b"\0")
        return number

    def call(self, method, session=None, timeout=60, **params):
        number = self.send(method, session, **params)
        limit = time.monotonic() + timeout
        while number not in self.answers:
            if time.monotonic() > limit:
                raise AssertionError(f"the browser does not answer {method}")
            self._take(max(0, limit - time.monotonic()))
        answer = self.answers.pop(number)
        if "error" in answer:
            raise AssertionError(f"{method}: {answer['error']['message']}")
        return answer["result"]

    def open(self, url, width=1280, height=800, dark=False, beside=None):
        context = beside.context if beside else self.call("Target.createBrowserContext")["browserContextId"]
        target = self.call("Target.createTarget", url="about:blank", browserContextId=context)["targetId"]
        session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        page = self.pages[session] = Page(self, context, target, session)
        page.call("Page.enable")
        page.call("Runtime.enable")
        page.call("Log.enable")
        page.call("Page.addScriptToEvaluateOnNewDocument", source=PRELUDE)
        page.resize(width, height)
        page.set_colours("dark" if dark else "light")
        page.go(url)
        return page


class Page:
    def __init__(self, browser, context, target, session):
        self.browser = browser
        self.context = context
        self.target = target
        self.session = session
        self.complaints = []  # errors in its console
        self.on = {}  # what to do at an event, by its method

    def on_event(self, method, params):
        self.on.get(method, lambda _: None)(params)
        if method == "Runtime.exceptionThrown":
            details = params["exceptionDetails"]
            self.complaints.append(details.get("exception", {}).get("description", details["text"]))
        elif method == "Runtime.consoleAPICalled" and params["type"] in ("error", "assert"):
            self.complaints.append(" ".join(str(each.get("value", each.get("description"))) for each in params["args"]))
        elif method == "Log.entryAdded" and params["entry"]["level"] == "error":
            self.complaints.append(f"{params['entry']['text']} {params['entry'].get('url', '')}")

    def call(self, method, **params):
        return self.browser.call(method, self.session, **params)

    def send(self, method, **params):
        """Does not wait for the answer: for whoever is called at an event."""
        self.browser.send(method, self.session, **params)

    def close(self):
        self.browser.call("Target.closeTarget", targetId=self.target)

    def resize(self, width, height):
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)

    def set_colours(self, scheme):
        """Without animations, so that colours are never measured halfway."""
        features = {"prefers-color-scheme": scheme, "prefers-reduced-motion": "reduce"}
        self.call("Emulation.setEmulatedMedia", features=[{"name": name, "value": value} for name, value in features.items()])

    def go(self, url):
        self.call("Page.navigate", url=url)

    def reload(self):
        """Returns once the new document has replaced the old one."""
        self.run("void (window.isOld = true)")
        self.call("Page.reload")
        self.wait("!window.isOld && document.querySelector('main h1')")

    def settled(self, expression):
        """The value of a JavaScript expression, evaluated while the page has loaded its data and stands still."""
        return self.run(f"whenSettled(() => {expression})")

    def run(self, expression):
        """The value of a JavaScript expression; a promise is waited for."""
        answer = self.call("Runtime.evaluate", expression=expression, awaitPromise=True, returnByValue=True)
        if "exceptionDetails" in answer:
            raise AssertionError(f"{expression}: {answer['exceptionDetails'].get('exception', {}).get('description')}")
        return answer["result"].get("value")

    def _run_unless_navigating(self, expression):
        """Returns None if the page is replaced during the evaluation, as it is after a login."""
        try:
            return self.run(expression)
        except AssertionError as error:
            if not any(text in str(error) for text in ("Inspected target navigated", "context was destroyed", "Cannot find context")):
                raise
            return None

    def wait(self, condition, timeout=60):
        """Until a JavaScript expression is true. Its value."""
        limit = time.monotonic() + timeout
        look = f"(() => {{ try {{ const value = {condition}; return value instanceof Node || value }} catch {{ return null }} }})()"
        while not (value := self._run_unless_navigating(look)):
            if time.monotonic() > limit:
                raise AssertionError(f"still not so: {condition}\n{self.text()}")
            time.sleep(0.02)
        return value

    def wait_for(self, condition, what, timeout=60):
        """Takes events until a Python function returns true."""
        limit = time.monotonic() + timeout
        while not condition():
            if time.monotonic() > limit:
                raise AssertionError(f"still not so: {what}")
            self.browser._take(0.1)

    def text(self, selector="body"):
        return self.run(f"document.querySelector({json.dumps(selector)})?.innerText ?? ''")

    def wait_text(self, text, selector="body"):
        return self.wait(f"document.querySelector({json.dumps(selector)}).innerText.includes({json.dumps(text)})")

    def click(self, selector, text="", count=1):
        """As a mouse does. Of several elements, that with this text. With a count of 2, it is the second click of a double click."""
        limit = time.monotonic() + 60
        while True:
            place = self.wait(f"({AIM})({find(selector, text)})")
            for kind in ("mousePressed", "mouseReleased"):
                self.call("Input.dispatchMouseEvent", type=kind, x=place[0], y=place[1], button="left", clickCount=count)
            if not self._run_unless_navigating("window.aiming?.signal.aborted === false"):
                return
            if time.monotonic() > limit:
                raise AssertionError(f"{selector} {text} is covered or disabled\n{self.text()}")
            time.sleep(0.02)

    def write(self, text):
        """Where the focus is."""
        self.call("Input.insertText", text=text)

    def press(self, key, modifiers=0):
        code, text = KEYS.get(key, (ord(key.upper()) if len(key) == 1 else 0, key))
        self.call("Input.dispatchKeyEvent", type="keyDown", key=key, windowsVirtualKeyCode=code, text=text, modifiers=modifiers)
        self.call("Input.dispatchKeyEvent", type="keyUp", key=key, windowsVirtualKeyCode=code)

    def screenshot(self, path, whole=False):
        shot = self.call("Page.captureScreenshot", format="png", captureBeyondViewport=whole)
        pathlib.Path(path).write_bytes(base64.b64decode(shot["data"]))
