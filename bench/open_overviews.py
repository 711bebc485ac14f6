"""Makes the calls of open Overview pages, one for each store, as console/pages/overview.js does. Used by chain-size.

usage: open_overviews.py ADDRESS STORES SECONDS
"""

import concurrent.futures
import contextlib
import http.client
import json
import random
import re
import sys
import time
from collections.abc import Callable

Request = dict[str, object]
HEADERS = {"Content-Type": "application/json"}
NEXT_PAGE = re.compile(rb'"nextPageToken": ?"(\w+)"')
AGE = re.compile(rb'"age": ?"([\d.]+)s"')
TIMEOUT_SECONDS = 10
UNLIMITED = 1_000_000


class Console:
    """One store's browser. The methods that poll return the seconds until their next call."""

    def __init__(self, address: str, store: int, timeout: float = TIMEOUT_SECONDS) -> None:
        self.connection = http.client.HTTPConnection(address, timeout=timeout)
        self.store = store

    def close(self) -> None:
        """The next call reconnects."""
        self.connection.close()

    def post(self, method: str, request: Request) -> http.client.HTTPResponse:
        """Raises OSError if the call fails."""
        self.connection.request("POST", f"/holdfast.v1.{method}", json.dumps(request).encode(), HEADERS)
        reply = self.connection.getresponse()
        if reply.status != http.HTTPStatus.OK:
            raise OSError(f"{method}: {reply.read()!r}")
        return reply

    def read(self, method: str, max_pages: int, **fields: object) -> None:
        """Reads a list without parsing its rows, which would take more time than the node needs."""
        request: Request = {"consistency": "STALE", "pageSize": 1000, **fields}
        for _ in range(max_pages):
            token = NEXT_PAGE.search(self.post(f"Ledger/{method}", request).read()[-2000:])
            if token is None:
                return
            request["pageToken"] = token[1].decode()

    def lists(self) -> float:
        """The costly lists."""
        self.read("ListWarehouses", 10)
        self.read("ListOrders", 12, confirmedOnly=True, warehouse=self.store, pageSize=100)
        self.read("ListTransfers", 5)
        self.read("ListLots", 5, recalledOnly=True)
        self.read("ListLotStock", 20, warehouse=self.store, expiresBefore="9999-12-31T23:59:59Z")
        self.read("ListUnverifiedStock", 1, warehouse=self.store, dateCheck=True, pageSize=100)
        return 60

    def search(self, max_pages: int) -> None:
        """The costly part of a scoped user's search: the store's latest 2,000 changes."""
        request: Request = {"allSkus": True, "newestFirst": True, "warehouse": self.store}
        wanted = 2000
        for _ in range(max_pages):
            page = json.load(self.post("Ledger/ListHistory", request | {"pageSize": min(wanted, 1000)}))
            wanted -= len(page["rows"])
            request["pageToken"] = page["nextPageToken"]
            if wanted == 0 or not page["nextPageToken"]:
                return

    def summary(self) -> float:
        """The cached report."""
        request: Request = {"kind": "REPORT_KIND_OVERVIEW", "warehouse": self.store, "maxRows": 6, "byOccurred": True}
        age = AGE.search(self.post("Ledger/GetReport", request | {"consistency": "STALE", "maxAge": "86400s"}).read())
        return 15 if age and float(age[1]) > 15 else 3

    def status(self) -> float:
        """The Overview and the menu together read the approvals about as often as the status."""
        self.post("Cluster/Status", {}).read()
        self.read("ListWaitingAdjustments", 1)
        return 2


def watch(address: str, store: int, end: float) -> int:
    """Follows the store's changes. Returns 1 if the stream ends early."""
    with contextlib.closing(Console(address, store)) as console, contextlib.suppress(OSError):
        for _ in console.post("Ledger/Watch", {"warehouses": [store]}):
            if time.monotonic() >= end:
                return 0
    return 1


def poll(address: str, store: int, end: float) -> int:
    """Polls like a page that was opened at a random time. Returns the number of failures."""
    draw = random.Random(store)
    failures = 0
    with contextlib.closing(Console(address, store)) as console:
        periods: dict[Callable[[], float], float] = {console.lists: 60, console.summary: 15, console.status: 2}
        due = {part: time.monotonic() + draw.uniform(0, period) for part, period in periods.items()}
        while max(min(due.values()), time.monotonic()) < end:
            part = min(due, key=due.__getitem__)
            time.sleep(max(0, due[part] - time.monotonic()))
            try:
                rest = part()
            except OSError:
                failures += 1
                rest = 2
                console.close()
            due[part] = time.monotonic() + rest
    return failures


def main() -> None:
    """Prints the number of failed calls."""
    address, stores, end = sys.argv[1], int(sys.argv[2]), time.monotonic() + float(sys.argv[3])
    with concurrent.futures.ThreadPoolExecutor(max(1, 2 * stores)) as pool:
        tasks = [pool.submit(task, address, store + 1, end) for store in range(stores) for task in (watch, poll)]
        print(sum(task.result() for task in tasks))


if __name__ == "__main__":
    main()
