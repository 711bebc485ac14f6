#!/usr/bin/python3
"""Quotas, pools, new orders and their history in the console, at both widths.

HOLDFAST_SCREENSHOTS names a directory for a picture of each step.
"""

import pathlib
import sys
import time
from typing import Any, ClassVar

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness
from shop_case import HAMBURG, MUNICH, ShopCase

from cluster import ledger_pb2

MARKUP = '{"note":"<img src=x><b>bold</b>"}'
QUOTAS = "table[aria-label^=Quotas]"
Grant = ledger_pb2.Grant


class Desktop(ShopCase):
    def activities(self, count: int) -> list[str]:
        cells = "[...document.querySelectorAll('main td[data-head=Activity]')]"
        self.user.page.wait(f"{cells}.length === {count}")
        return list(self.user.page.run(f"{cells}.map((cell) => cell.textContent)"))

    def test_a_quota_is_put_edited_and_removed(self) -> None:
        user = self.open_shop(Grant(role=Grant.STOCK))
        user.start("#/stock/POT?warehouse=1", "Add quota")
        user.fill(channel="app", quantity=8, priority=3)
        self.set_time("endsAt", "2001-01-01T12:00")
        self.is_told("Until must be in the future")
        self.set_time("endsAt", "2090-01-01T12:00")
        user.select("limit", "only its share")
        self.inspect("quota-form")
        self.apply("Save quota for app", "20 on hand now, 12 available")
        before = self.call("ListQuotas").quotas[0]
        self.assertEqual((before.channel, before.quantity, before.priority, before.cap), ("app", 8, 3, True))

        self.command("Reserve", orderId="app-1", channel="app", lines=[{"sku": "POT", "quantity": 3}])
        user.sees("In quotas −5", "main .sum")
        user.page.wait("document.querySelector('td[data-head=Used]').textContent === '3'")
        cells = f"[...document.querySelectorAll('{QUOTAS} td')].map((cell) => cell.textContent).slice(0, 8)"
        self.assertEqual(user.page.run(cells), ["app", "active", "3", "until 2090-01-01 12:00:00", "8", "3", "5", "5"])
        self.assertNotIn("disabled", user.page.text("main"))
        self.inspect("quotas")

        user.pick("Set")
        user.fill(onHand=10, reason="COUNT")
        user.press("Continue", "dialog")
        user.sees("Available 12 2", "dialog .preview")
        user.page.press("Escape")

        user.press("Edit", QUOTAS)
        user.fill(quantity=10)
        self.apply("Save quota for app", "20 on hand now, 10 available")
        after = self.call("ListQuotas").quotas[0]
        self.assertEqual((after.quantity, after.used, after.priority, after.cap), (10, 3, 3, True))
        self.assertEqual(after.ends_at, before.ends_at)

        user.press("Remove", QUOTAS)
        self.apply("Remove quota", "20 on hand now, 17 available")
        self.assertEqual(list(self.call("ListQuotas").quotas), [])
        user.visit("#/orders", "app-1")
        self.assertNotIn("New order", user.buttons())
        self.assertEqual(user.page.complaints, [])

    def test_positions_and_pools(self) -> None:
        user = self.open_shop(Grant(role=Grant.STOCK))
        user.visit("#/warehouses", "53.55,9.99")
        user.press("Edit", "table[aria-label=Warehouses] tbody tr:last-child")
        user.fill(position="48.14,11.58")
        self.apply("Save warehouse", "Munich was saved")
        user.sees("48.14,11.58")

        user.press("Add pool")
        user.fill(pool="germany", warehouses="Munich, 2")
        self.is_told("Munich is listed twice")
        user.fill(warehouses="Munich, 1")
        self.apply("Save pool", "Pool germany was saved")
        user.sees("Munich, Hamburg")
        self.assertEqual(list(self.call("ListPools").pools[0].warehouses), [MUNICH, HAMBURG])
        self.inspect("pools")

        user.press("Edit", "table[aria-label=Pools]")
        user.fill(warehouses="Hamburg")
        self.apply("Save pool", "Pool germany was saved")
        self.assertEqual(list(self.call("ListPools").pools[0].warehouses), [HAMBURG])
        user.press("Remove", "table[aria-label=Pools]")
        self.apply("Remove pool", "Pool germany was removed")
        user.sees("No pools")
        self.assertEqual(user.page.complaints, [])

    def begin_order(self, order_id: str, quantity: int) -> None:
        self.user.press("New order")
        self.user.fill(id=order_id)
        self.user.enter("POT")
        self.user.type("dialog input[aria-label='Quantity of POT']", quantity)

    def limit_order(self, until: str) -> None:
        self.user.activate("dialog summary")
        self.user.fill(limitKey="c-17")
        self.is_told("A purchase limit needs a key, a maximum and an end")
        self.user.fill(limitMaximum=4)
        self.set_time("limitUntil", until)

    def test_the_seller_of_one_channel_creates_orders(self) -> None:
        user = self.open_shop(Grant(role=Grant.SELL, channel="app"))
        self.command("PutWarehouse", warehouse=MUNICH, position="48.14,11.58")
        self.command("PutPool", pool="germany", warehouses=[HAMBURG, MUNICH])
        self.command("PutQuota", sku="POT", warehouse=HAMBURG, channel="app", quantity=20)
        until = f"{time.gmtime().tm_year + 2}-01-01T12:00"

        user.visit("#/orders?state=any", "No orders found.")
        user.visit("#/orders", "No open orders. Choose All to see closed ones.")
        self.begin_order("plain", 21)
        self.is_told("POT: only 20 of 21 available")
        user.type("dialog input[aria-label='Quantity of POT']", 2)
        self.inspect("order-form")
        self.apply("Hold 2 units", "Order plain holds 2 units")
        self.assertEqual(self.call("GetOrder", orderId="plain").order.channel, "app")

        self.begin_order("partial", 6)
        self.limit_order(until)
        user.select("kind", "Sold now")
        user.select("pool", "germany")
        user.select("fill", "Grant as many units as possible")
        user.fill(near="48,11")
        self.inspect("order-options")
        user.page.lose_replies(["DeductNow"], lambda _: True, times=1)  # the retry must report the same grant
        self.apply("Sell up to 6 units", "Order partial was granted only in part. POT: 4 of 6.")
        lines = self.call("GetOrder", orderId="partial").order.lines
        self.assertEqual([(line.warehouse, line.deducted) for line in lines], [(MUNICH, 4)])

        self.begin_order("beyond", 1)
        self.limit_order(until)
        self.is_told("POT: the purchase limit allows 0 more")
        self.inspect("order-beyond-limit")
        user.press("Close", "dialog")
        user.press("Discard", "dialog")

        user.visit("#/order/partial", "Channel app")
        user.sees(f"4 units for c-17 until {until.replace('T', ' ')}")
        self.inspect("order")
        for address, text in (("stock/POT?warehouse=1", "In quotas"), ("warehouses", "germany")):
            user.visit(f"#/{address}", text)
            self.assertEqual({"Add quota", "Add pool", "Edit", "Remove"} & set(user.buttons()), set())
        self.assertEqual([each for each in user.page.complaints if "net::ERR" not in each], [])

    def test_a_shortage_counts_the_best_warehouse_of_the_pool(self) -> None:
        user = self.open_shop(Grant(role=Grant.SELL))
        self.command("SetStock", sku="POT", warehouse=MUNICH, onHand=30)
        self.command("PutPool", pool="germany", warehouses=[HAMBURG, MUNICH])
        user.visit("#/orders", "No open orders")
        self.begin_order("large", 99)
        user.activate("dialog summary")
        user.select("pool", "germany")
        self.is_told("POT: only 30 of 99 available")
        self.command("PutWarehouse", warehouse=HAMBURG, enabled=False)
        self.command("SetStock", sku="POT", warehouse=MUNICH, onHand=31)
        self.is_told("POT: only 31 of 99 available")

    def test_history_and_settings(self) -> None:
        user = self.open_shop(Grant(role=Grant.READ))
        self.command("ChangeSettings", unusualUnits=5, unusualPercent=10)
        self.command("PutQuota", sku="POT", warehouse=HAMBURG, channel="app", quantity=4)
        self.command("AdjustStock", sku="POT", warehouse=HAMBURG, change=-9, reason="LOST", metadata=MARKUP)
        for address in ("#/stock/POT?warehouse=1", "#/changes"):
            user.visit(address, "unusually large change of −9")
            user.sees("quota for app set to 4")
            user.sees(MARKUP)
            self.assertFalse(user.page.run("Boolean(document.querySelector('main td :is(img, b)'))"))
            self.inspect(address[2:7])
            user.select("activity", "Quotas", "main")
            self.assertEqual(self.activities(1), ["quota"])
            user.select("activity", "Unusual changes", "main")
            user.sees("unusually large")
            self.assertEqual(self.activities(1), ["unusual"])
        self.command("SetStock", sku="POT", warehouse=MUNICH, onHand=90)
        self.assertEqual(self.activities(2), ["unusual", "unusual"])
        user.visit("#/settings", "unusual_units")
        user.sees("unusual_percent")
        self.assertEqual(user.page.complaints, [])


class Phone(Desktop):
    screen: ClassVar[dict[str, Any]] = {"width": 390, "height": 844}


if __name__ == "__main__":
    harness.main()
