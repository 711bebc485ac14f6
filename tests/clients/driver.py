"""Speaks with a driver: a small program in the language of a client package, which uses the package as any program would.

It reads one JSON object a line, and writes one for each as it ends, in any order; what it logs goes to stderr. Calls run beside each other. One driver
serves many cases in turn, each with a client that it opens and closes. The end of its input ends it.

    {"id": 1, "open": {"endpoints": "127.0.0.1:4001,127.0.0.1:4002", "token": "may be absent", "leaderHints": true}}
        -> {"id": 1, "outcome": "ok"}; "lacks": ["cancel"] names what the language's client can't do at all
    {"id": 2, "call": "Reserve", "request": {"orderId": "o1", "lines": [{"sku": "A", "quantity": "1"}]}, "timeoutMs": 3000}
        -> {"id": 2, "outcome": "answer", "result": {"verdict": "OK", ...}, "requestId": "..."}
    {"id": 3, "cancel": 2}
        -> {"id": 3, "outcome": "ok"}, and call 2 ends as "cancelled"
    {"id": 4, "watch": {"position": "..."}, "events": 3, "timeoutMs": 20000}
        -> {"id": 4, "outcome": "answer", "events": [...]}, once so many events with a `change` or `warehouseChange` have come; others do not count
    {"id": 5, "close": true}
        -> {"id": 5, "outcome": "ok"}, once all calls under way have ended as "closed"

Instead of "token", "tokenFile" names a file that the client reloads. If the client cannot, its driver does so before each call.
With "tls": {"caFile": "ca.crt"}, the client connects with TLS and trusts that authority.

Requests, results and events are protobuf's JSON of the messages. Without `timeoutMs` the client's default holds. The outcomes of a call: "answer", whatever
the verdict; "notExecuted"; "unknown", with the `request` to be sent again, request id and time included; "invalid", "denied", "unsupported", "refused";
"closed" and "cancelled", with `mayHaveBeenExecuted`; "outOfRange", of a watch. All but "answer" have a `message`.
"""

import contextlib
import json
import os
import signal
import subprocess
import threading
import time

from harness import seconds

# The harness tunes grpcio for itself. A package has to do without that.
USERS_ENVIRONMENT = {name: value for name, value in os.environ.items() if name != "GRPC_CLIENT_CHANNEL_BACKUP_POLL_INTERVAL_MS"}


class Outcome:
    """What a driver said of one call; an absent key is None."""

    def __init__(self, line):
        self.line = line

    def __getattr__(self, name):
        return self.line.get(name)

    def __repr__(self):
        return json.dumps(self.line)


class Pending:
    """A call that may not have ended yet."""

    def __init__(self, driver, number):
        self.number = number
        self._driver = driver
        self._done = threading.Event()
        self._line = None
        self.ended_at = None  # time.monotonic()

    def end(self, line):
        self._line = line
        self.ended_at = time.monotonic()
        self._done.set()

    def has_ended(self):
        return self._done.is_set()

    def outcome(self, within=60):
        """`within`: seconds on an idle machine, as a limit for what hangs."""
        if not self._done.wait(seconds(within)):
            raise AssertionError(f"the driver has said nothing of request {self.number} within {seconds(within):.0f} s")
        if self._line is None:
            raise AssertionError(f"the driver has ended by itself, with status {self._driver.process.wait()}, before request {self.number} had")
        return Outcome(self._line)


class Driver:
    def __init__(self, command):
        # It ends with its input, and so with this process, however that ends.
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=USERS_ENVIRONMENT)
        self._lock = threading.Lock()
        self._pending = {}
        self._count = 0
        self._has_ended = False
        threading.Thread(target=self._listen, daemon=True).start()

    def ask(self, **line):
        """Sends a request, and returns at once."""
        with self._lock:
            self._count += 1
            pending = Pending(self, self._count)
            if self._has_ended:
                pending.end(None)
                return pending
            self._pending[pending.number] = pending
            self.process.stdin.write(json.dumps({"id": pending.number, **line}).encode() + b"\n")
            self.process.stdin.flush()
        return pending

    def _listen(self):
        for text in self.process.stdout:
            line = json.loads(text)
            with self._lock:
                pending = self._pending.pop(line["id"])
            pending.end(line)
        self.process.stdout.close()
        with self._lock:
            self._has_ended = True
            left, self._pending = self._pending, {}
        for pending in left.values():
            pending.end(None)

    @contextlib.contextmanager
    def stopped(self):
        """Its process stands still meanwhile."""
        self.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def is_usable(self):
        return not self._has_ended

    def close(self):
        self.process.stdin.close()
        try:
            return self.process.wait(seconds(10))
        except subprocess.TimeoutExpired:
            self.process.kill()
            return self.process.wait()
