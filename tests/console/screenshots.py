#!/usr/bin/python3
"""Takes a screenshot of every page of the console: light and dark, on a desktop and on a phone.

usage: screenshots.py DIRECTORY [NAME]...

The data is a made-up shop with twelve weeks of sales, on a cluster whose clocks start in the past. It needs the build
target tests/integration/holdfastd-next. docs/console.png is the top of overview-desktop-light.png.
"""

import datetime
import json
import pathlib
import random
import sys
import time
import urllib.request
import uuid
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from user import User

from cluster import Cluster

DAYS = 84
DAY = 86400
WAREHOUSES = {1: "Hamburg", 2: "Munich", 3: "Berlin store"}
GOODS = (
    "Stoneware mug, 350 ml",
    "Teapot, 1.2 l",
    "Linen tea towel",
    "Espresso cup",
    "Scented candle",
    "Dinner plate, 27 cm",
    "Glass vase",
    "Cotton apron",
    "Serving bowl",
    "Wool throw",
)
CODES = ("MUG", "POT", "TWL", "CUP", "CND", "PLT", "VAS", "APR", "BWL", "THR")
COLOURS = ("sage", "sand", "navy", "rust")
SKUS = {
    f"{code}-{COLOURS[(i + turn) % 4].upper()}": f"{title}, {COLOURS[(i + turn) % 4]}"
    for turn in range(4)
    for i, (code, title) in enumerate(zip(CODES, GOODS, strict=True))
}
PEOPLE = ("Mia", "Tom", "Aylin")
SCREENS = {"desktop": (1440, 900), "phone": (390, 844)}
# Name: the address, the text that shows that it has loaded, and the buttons to press.
VIEWS = {
    "overview": ("overview", "Total for the period:"),
    "inventory": ("stocks", "Cotton apron"),
    "stock": ("stock/MUG-SAGE", "Time"),
    "orders": ("orders", "Expires in"),
    "order": ("order/SO-9001", "Activity"),
    "transfers": ("transfers", "PO-2041"),
    "transfer": ("transfer/PO-2041", "Received"),
    "counts": ("counts", "aisle-4"),
    "count": ("count/aisle-4", "Difference"),
    "import": ("import", "Choose a file"),
    "approvals": ("approvals", "Tom"),
    "changes": ("changes", "Activity"),
    "warehouses": ("warehouses", "Munich"),
    "nodes": ("nodes", "Commit index"),
    "settings": ("settings", "default_ttl"),
    "search": ("search?q=mug", "Results"),
    "best-sellers": ("reports/best-sellers", "All rows"),
    "turnover": ("reports/turnover", "All rows"),
    "abc": ("reports/abc", "All rows"),
    "reorder": ("reports/reorder", "All rows"),
    "accuracy": ("reports/accuracy?days=365", "All rows"),
    "rates": ("reports/rates", "All rows"),
    "movements": ("reports/movements", "All rows"),
    "value": ("reports/value", "Value the stock"),
    "move-form": ("stock/MUG-SAGE", "Time", "More actions", "Move"),
    "stock-actions": ("stock/MUG-SAGE", "Time", "More actions"),
    "export": ("stocks", "Cotton apron", "Export"),
    "receive-form": ("transfer/PO-2041", "Received", "Receive"),
    "receive-preview": ("transfer/PO-2041", "Received", "Receive", "Continue"),
    "reorder-preview": ("reports/reorder", "All rows", "Apply suggestions", "Continue"),
}


class Shop:
    def __init__(self, cluster: Cluster, clock: pathlib.Path) -> None:
        self.address = cluster.leader().client_address
        self.cluster = cluster
        self.clock = clock
        self.dice = random.Random(3)
        self.batch: list[dict[str, object]] = []
        self.orders = 1000

    def call(self, method: str, **request: object) -> Any:
        body, headers = json.dumps(request).encode(), {"Content-Type": "application/json"}
        sent = urllib.request.Request(f"http://{self.address}/holdfast.v1.{method}", body, headers)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(sent) as reply:
            return json.load(reply)

    def do(self, kind: str, /, **request: object) -> None:
        self.batch.append({kind: {"requestId": str(uuid.uuid4()), "actor": self.dice.choice(PEOPLE), **request}})

    def flush(self) -> None:
        """Refusals are part of the picture: some orders find their goods sold out."""
        if self.batch:
            self.call("Ledger/Execute", commands=self.batch)
        self.batch = []

    def go_to(self, days_ago: int) -> None:
        set_clock(self.clock, days_ago)

        def has_arrived() -> bool:
            harness.holdfast("cluster", "confirm-time", "--force", endpoints=self.cluster.endpoints)
            now = datetime.datetime.fromisoformat(self.call("Cluster/Status")["ledgerTime"]).timestamp()
            return now > time.time() - days_ago * DAY - 60

        harness.wait_until(has_arrived, "the ledger's time follows the clocks", pause=0.2)

    def basket(self, warehouse: int) -> list[dict[str, object]]:
        skus = set(self.dice.choices(list(SKUS), [1 / (rank + 2) for rank in range(len(SKUS))], k=3))
        return [{"sku": sku, "warehouse": warehouse, "quantity": self.dice.randint(1, 4)} for sku in sorted(skus)]

    def open(self) -> None:
        for warehouse, name in WAREHOUSES.items():
            self.do("putWarehouse", warehouse=warehouse, name=name, kind="STORE" if "store" in name else "WAREHOUSE")
        for rank, (sku, name) in enumerate(SKUS.items()):
            self.do("putItem", sku=sku, name=name, barcode=f"40063813{rank:05d}")
            for warehouse in WAREHOUSES:
                self.do("setStock", sku=sku, warehouse=warehouse, onHand=20 + 700 // (rank + 2) // warehouse)
                self.do("setPolicy", sku=sku, warehouse=warehouse, lowStockThreshold=12)
        self.flush()

    def count(self, count_id: str, skus: list[str], post: bool) -> None:
        levels = self.call("Ledger/BatchGetStock", keys=[{"sku": sku} for sku in skus])["stocks"]
        found = [max(0, each["stock"]["onHand"] + self.dice.choice([0] * 12 + [-2, -1, 1])) for each in levels]
        counted = [{"sku": sku, "quantity": quantity} for sku, quantity in zip(skus, found, strict=True)]
        self.do("openCount", countId=count_id, lines=[{"sku": sku} for sku in skus], reason="CYCLE_COUNT")
        self.do("submitCount", countId=count_id, lines=counted if post else counted[:8])
        if post:
            self.do("postCount", countId=count_id)
        self.flush()

    def trade(self, days_ago: int) -> None:
        weekday = (datetime.datetime.now().astimezone() - datetime.timedelta(days_ago)).weekday()
        for _ in range(
            int((44 - days_ago / 5) * (1, 0.9, 0.95, 1.05, 1.25, 1.4, 0.7)[weekday] + self.dice.random() * 9)
        ):
            self.orders += 1
            order = f"SO-{self.orders}"
            lines = self.basket(self.dice.choice([1, 1, 1, 2, 2, 3]))
            is_paid = self.dice.random() < 0.92
            ttl = "1800s" if is_paid or days_ago == 0 else "1s"  # a step of the clocks extends holds
            self.do("reserve", orderId=order, lines=lines, ttl=ttl, actor="web-shop")
            if is_paid:
                self.do("deduct", orderId=order, actor="web-shop")
                if self.dice.random() < 0.1:
                    self.do("returnOrder", orderId=order, lines=lines[:1], reason="RETURN")
        self.flush()
        if days_ago % 7 == 5:
            for stock in self.call("Ledger/ListStock", pageSize=1000)["stocks"]:
                wanted = 4 + 480 // (list(SKUS).index(stock["sku"]) + 2) // stock["warehouse"]
                if stock["available"] < wanted and self.dice.random() < 0.85:
                    key = {"sku": stock["sku"], "warehouse": stock["warehouse"]}
                    self.do("adjustStock", **key, change=wanted - stock["available"] + 10, reason="RECEIVE")
            self.flush()
        if days_ago % 21 == 10:
            self.count(f"cycle-{(DAYS - days_ago) // 21 + 1}", self.dice.sample(list(SKUS), 25), post=True)
        if days_ago < 4:
            self.do("reserve", orderId=f"SO-{9004 - days_ago}", lines=self.basket(1), confirm=True, actor="web-shop")
            self.flush()

    def today(self) -> None:
        for number, (warehouse, days) in enumerate(((1, -1), (2, 1), (1, 2), (3, 4), (1, 9))):
            skus = self.dice.sample(list(SKUS), 4)
            self.do(
                "shipTransfer",
                transferId=f"PO-{2041 + number}",
                fromOutside=True,
                toWarehouse=warehouse,
                expectedAt=(datetime.datetime.now(datetime.UTC) + datetime.timedelta(days)).isoformat(),
                lines=[{"sku": sku, "quantity": 24 * self.dice.randint(1, 5)} for sku in skus],
                reason="PURCHASE",
            )
        self.do("markStock", sku="MUG-SAGE", quantity=2, condition="DAMAGED", reason="DAMAGE")
        self.do("changeSettings", largestAdjustment=50, largerAdjustmentsWait=True)
        self.do("adjustStock", sku="VAS-NAVY", change=72, reason="FOUND", remark="Pallet in aisle 9", actor="Tom")
        self.do("adjustStock", sku="PLT-SAND", warehouse=2, change=60, reason="FOUND", actor="Aylin")
        self.flush()
        self.count("aisle-4", list(SKUS)[10:24], post=False)


def set_clock(clock: pathlib.Path, days_ago: int) -> None:
    clock.with_suffix(".new").write_text(f"{-days_ago * DAY * 1000}\n")
    clock.with_suffix(".new").rename(clock)


def open_shop(cluster: Cluster) -> Shop:
    clock = cluster.directory / "clock"
    set_clock(clock, DAYS)
    for node in cluster.nodes:
        node.environment = {"HOLDFAST_TEST_CLOCK_FILE": str(clock), "HOLDFAST_TEST_SAME_VERSION": "1"}
    cluster.start()
    shop = Shop(cluster, clock)
    shop.open()
    for days_ago in range(DAYS - 1, -1, -1):
        shop.go_to(days_ago)
        shop.trade(days_ago)
    shop.today()
    return shop


def picture(page: browser.Page, directory: pathlib.Path, name: str) -> None:
    for screen, size in SCREENS.items():
        for colours in ("light", "dark"):
            page.resize(*size)
            page.set_colours(colours)
            page.settled("null")
            page.tab.screenshot(path=directory / f"{name}-{screen}-{colours}.png")


def take_screenshots(address: str, directory: pathlib.Path, names: list[str]) -> None:
    chromium = browser.Browser()
    try:
        page = chromium.open(f"http://{address}/")
        user = User(page, has_pointer=True)
        page.wait("document.querySelector('main h1') && document.querySelector('#health.good')")
        page.run("localStorage.setItem('holdfast.actor', 'Mia')")
        for name in (name for name in names if name != "login"):
            path, text, *buttons = VIEWS[name]
            page.resize(*SCREENS["desktop"])
            user.visit(f"#/{path}", text)
            for button in buttons:
                user.press(button, "dialog" if button == "Continue" else "main")
                page.wait(browser.find("dialog .preview" if button == "Continue" else "dialog, :popover-open"))
            picture(page, directory, name)
            page.run("document.querySelector('dialog')?.close()")
        if "login" in names:
            page.go(f"http://{address}/login")
            user.sees("Log in")
            picture(page, directory, "login")
        print(*page.complaints, sep="\n", end="", file=sys.stderr)
    finally:
        chromium.close()


def main(directory: str, *names: str) -> None:
    harness.begin()
    cluster = Cluster(3, election_timeout_ms=1000, program=harness.HOLDFASTD_NEXT)
    try:
        take_screenshots(open_shop(cluster).address, pathlib.Path(directory), list(names or (*VIEWS, "login")))
    finally:
        cluster.stop()


if __name__ == "__main__":
    main(*sys.argv[1:])
