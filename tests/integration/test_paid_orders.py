#!/usr/bin/python3
"""The migration guide's recipe for paid, unshipped orders, and the messages of `holdfast import` that lead to it."""

import datetime
import os
import pathlib
import re
import subprocess
import sys

import harness
from import_case import REFUSED, ImportCase

sys.path.insert(0, str(harness.SOURCES / "tests" / "manual"))
import pages  # noqa: E402

GUIDE = 'docs/guides/migrating.md, "Paid orders"'
SECTION = (harness.SOURCES / "docs/guides/migrating.md").read_text().split("\n## Paid orders\n")[1].split("\n## ")[0]
PAID, RECIPE = (block.text for block in pages.blocks(SECTION))
SHOPIFY = (
    "Handle,SKU,Incoming,Committed,Unavailable,On hand (current)\nt,TEAPOT,0,3,0,5\nm,MUG,0,1,0,4\nj,JUG,0,2,0,2\n"
)
XARGS_FAILED = 123
AVAILABLE = {"TEAPOT": 2, "MUG": 3, "JUG": 0}


class RecipeCase(ImportCase):
    def start(self, node_environment):
        self.cluster = self.new_cluster(1)
        self.cluster.nodes[0].environment = node_environment
        self.cluster.start()
        self.endpoints = self.cluster.endpoints
        self.directory = harness.WORK.new("paid")
        self.assertIn(GUIDE, self.load(SHOPIFY))

    def follow(self, paid=PAID, status=0):
        (self.directory / "paid.csv").write_text(paid)
        path = f"{harness.HOLDFAST.parent}:{os.environ['PATH']}"
        environment = {**os.environ, "PATH": path, "HOLDFAST_ENDPOINTS": self.endpoints}
        done = subprocess.run(
            ["sh", "-c", RECIPE], cwd=self.directory, env=environment, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)

    def orders(self, *options):
        return sorted(order["order_id"] for order in self.json_lines("order", "list", *options))


class DaysLater(RecipeCase):
    def setUp(self):
        self.clock = harness.WORK.new("clock") / "offset"
        self.clock.write_text("+0\n")
        # Holds keep their remaining time if only the wall clock steps, so the monotonic clock must advance too.
        (library,) = pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")
        self.start({"LD_PRELOAD": str(library), "FAKETIME_TIMESTAMP_FILE": str(self.clock), "FAKETIME_NO_CACHE": "1"})

    def test_paid_orders_outlast_every_ttl_and_a_cart_does_not(self):
        self.holdfast("order", "reserve", "cart", "MUG=2")
        self.follow()
        self.assertEqual(self.orders("--confirmed"), ["#1001", "#1002"])
        self.assertEqual(self.levels("available"), AVAILABLE | {"MUG": 1})
        self.holdfast("order", "reserve", "week", "TEAPOT=1", "--ttl", "7d")

        later = self.clock.with_name("later")
        later.write_text("+8d\n")
        later.replace(self.clock)
        harness.wait_until(lambda: self.orders() == ["#1001", "#1002"], "the unconfirmed holds expire")
        self.assertEqual(self.levels("available"), AVAILABLE)


if harness.SANITIZED:  # libfaketime would replace the sanitizer's clock as well
    del DaysLater


class Recipe(RecipeCase):
    def setUp(self):
        self.start({})

    def history(self):
        return self.holdfast("export", "history").stdout

    def test_a_second_run_changes_nothing_even_after_a_shipment(self):
        self.follow()
        self.holdfast("order", "deduct", "#1001")
        before = self.history(), self.json_lines("stock", "list")
        self.follow()
        self.assertEqual((self.history(), self.json_lines("stock", "list")), before)

    def test_a_cart_with_the_id_of_a_paid_order_is_not_confirmed(self):
        self.holdfast("order", "reserve", "#1001", "MUG=1")
        self.follow(status=REFUSED)
        self.assertEqual(self.orders("--confirmed"), [])

    def test_a_file_with_quoted_cells(self):
        self.follow(re.sub(r"[^,\n]+", r'"\g<0>"', PAID))
        self.assertEqual(self.orders("--confirmed"), ["#1001", "#1002"])

    def test_an_order_of_an_earlier_import_has_expired(self):
        self.load(PAID, "--ttl", "3s")
        harness.wait_until(lambda: self.orders() == [], "the holds expire")
        self.follow(status=XARGS_FAILED)
        self.assertIn("`holdfast order confirm 'ORDER' --reacquire`", SECTION)
        for order in ("#1001", "#1002"):
            self.holdfast("order", "confirm", order, "--reacquire")
        self.assertEqual(self.levels("available"), AVAILABLE)

    def test_an_oversold_order(self):
        paid = PAID.replace("\n", "\r\n")
        self.follow(paid + "#1003,JUG,3\r\n", status=REFUSED)
        self.follow(paid)
        self.holdfast("order", "reserve", "#1003", "JUG=3", "--confirm", "--force")
        self.assertEqual(self.levels("confirmed"), {"TEAPOT": 3, "MUG": 1, "JUG": 5})


class Messages(ImportCase):
    environment = {"TZ": "UTC"}

    def setUp(self):
        super().setUp()
        self.load("sku,on_hand\nMUG,20\n")

    def expiry(self, order):
        (found,) = (each for each in self.json_lines("order", "list") if each["order_id"] == order)
        return f"{datetime.datetime.fromisoformat(found['expires_at']):%F %T} +00:00"

    def test_the_expiry_of_the_new_holds(self):
        content = "order,sku,quantity,ttl\na,MUG,1,2h\nb,MUG,1,\nc,MUG,1,1h\ntoo-many,MUG,99,3h\n"
        self.assertIn("3 holds would expire between", self.load(content, "--dry-run", status=REFUSED))
        messages = self.load(content, status=REFUSED)
        self.assertIn(f"3 holds will expire between {self.expiry('b')} and {self.expiry('a')}", messages)
        self.assertIn(GUIDE, messages)
        self.assertNotIn("warning", messages)
        self.assertNotIn("expire", self.load(content, status=REFUSED))
        messages = self.load("order,sku,quantity\nd,MUG,1\n")
        self.assertIn(f"1 hold will expire at {self.expiry('d')}", messages)

    def test_confirmed_orders_of_an_export_do_not_expire(self):
        self.holdfast("order", "reserve", "paid", "MUG=1", "--confirm")
        exported = self.holdfast("export", "orders").stdout.replace("paid", "copy")
        self.assertNotIn(GUIDE, self.load(exported, "--dry-run") + self.load(exported))
        self.assertEqual(self.levels("confirmed"), {"MUG": 2})

    def test_skipped_rows_that_may_be_paid(self):
        statuses = ("paid", "shipped", "Confirmed", "cancelled", "已付款", "open")
        content = "order,sku,quantity,status\n" + "".join(f"o-{each},MUG,1,{each}\n" for each in statuses)
        self.assertRegex(self.load(content), f"lines 2, 4, 6: warning: skipped 3 rows .*{re.escape(GUIDE)}")
        self.assertEqual(self.levels("reserved"), {"MUG": 1})

    def test_closed_rows_get_no_warning(self):
        content = "order,sku,quantity,status,deleted_at\na,MUG,1,shipped,\nb,MUG,1,paid,2020-01-01 10:00\n"
        self.assertNotIn("warning", self.load(content))

    def test_an_old_order_is_skipped_with_a_warning(self):
        messages = self.load("order,sku,quantity,created_at\nold,MUG,3,2020-01-01 10:00\n")
        self.assertRegex(messages, f"warning: skipped 1 expired order.*{re.escape(GUIDE)}")

    def test_a_file_of_held_units_gets_neither_message(self):
        holds = self.directory / "holds"
        holds.write_text("order,sku,quantity,status\na,JUG,1,paid\nb,JUG,2,open\n")
        messages = self.assert_imports("sku,available\nJUG,4\n", {"JUG": 6}, "--held", holds)
        self.assertNotRegex(messages, "warning|expire")


if __name__ == "__main__":
    harness.main()
