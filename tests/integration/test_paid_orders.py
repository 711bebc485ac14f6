#!/usr/bin/python3
"""`holdfast import --confirm`, as the migration guide uses it, and the messages of `holdfast import` that lead to it.

Shopify's order export is in test_shopify_orders.py.
"""

import datetime
import os
import pathlib
import re
import subprocess
import sys

import harness
from import_case import DONE, REFUSED, ImportCase

sys.path.insert(0, str(harness.SOURCES / "tests" / "manual"))
import pages  # noqa: E402

GUIDE = 'docs/guides/migrating.md, "Paid orders"'
SECTION = (harness.SOURCES / "docs/guides/migrating.md").read_text().split("\n## Paid orders\n")[1].split("\n## ")[0]
PAID, COMMANDS = (block.text for block in pages.blocks(SECTION))
# The guide of release 0.7.0 gave this recipe instead.
RECIPE = """holdfast import paid.csv --ttl 7d &&
    tail -n +2 paid.csv | cut -d, -f1 | tr -d '"' | sort -u | xargs -t -r -d '\\n' -n 1 holdfast order confirm --"""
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

    def follow(self, paid=PAID, status=0, commands=RECIPE):
        (self.directory / "paid.csv").write_text(paid)
        path = f"{harness.HOLDFAST.parent}:{os.environ['PATH']}"
        environment = {**os.environ, "PATH": path, "HOLDFAST_ENDPOINTS": self.endpoints}
        done = subprocess.run(
            ["sh", "-ec", commands], cwd=self.directory, env=environment, capture_output=True, text=True, check=False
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
        self.follow(commands=COMMANDS)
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
        for order in ("#1001", "#1002"):
            self.holdfast("order", "confirm", order, "--reacquire")
        self.assertEqual(self.levels("available"), AVAILABLE)

    def test_an_oversold_order(self):
        paid = PAID.replace("\n", "\r\n")
        self.follow(paid + "#1003,JUG,3\r\n", status=REFUSED)
        self.follow(paid)
        self.holdfast("order", "reserve", "#1003", "JUG=3", "--confirm", "--force")
        self.assertEqual(self.levels("confirmed"), {"TEAPOT": 3, "MUG": 1, "JUG": 5})


class Confirm(ImportCase):
    def setUp(self):
        super().setUp()
        self.load("sku,on_hand\nTEAPOT,5\nMUG,4\nJUG,2\n")

    def confirm(self, content, *options, status=DONE):
        """Returns the summary's figures other than 0, which a dry run must predict."""
        predicted, summary = (
            {name: value for name, value in line.items() if value and name != "seconds"}
            for extra in (("--dry-run",), ())
            for line in self.json_lines("import", self.write(content), "--confirm", *options, *extra, status=status)
        )
        self.assertEqual(predicted, summary)
        return summary

    def history(self):
        return self.holdfast("export", "history").stdout

    def test_separators_and_line_ends(self):
        self.assertEqual(self.confirm(PAID.replace("\n", "\r")), {"orders": 2, "confirmed": 2, "confirmed_units": 6})
        for separator in ",;\t":
            summary = self.confirm(PAID.replace(",", separator))
            self.assertEqual(summary, {"orders": 2, "unchanged": 2, "unchanged_units": 6})
        self.assertEqual(self.levels("confirmed"), {"TEAPOT": 3, "MUG": 1, "JUG": 2})

    def test_statuses(self):
        content = (
            "order,sku,quantity,status,created_at\n"
            "a,MUG,1,paid,2020-01-01 10:00\nb,MUG,1,open,\nc,MUG,7,shipped,\na,JUG,1,shipped,\n"
            "d,JUG,2,open,2020-01-01 10:00\na,MUG,1,2,not a time\n"
        )
        summary = {"orders": 4, "confirmed": 1, "confirmed_units": 2, "held": 1, "held_units": 1}
        self.assertEqual(self.confirm(content), summary | {"skipped": 2, "skipped_units": 10, "left_out": 2})
        self.assertEqual((self.levels("confirmed")["MUG"], self.levels("reserved")["MUG"]), (2, 3))

    def test_orders_with_a_list_of_lines(self):
        content = 'order_sn\tstatus\tdetail\n1\t2\t[{"sku":"MUG","num":2}]\n2\t3\t[{"sku":"MUG","num":9}]\n'
        summary = {"orders": 2, "confirmed": 1, "confirmed_units": 2, "skipped": 1, "skipped_units": 9, "left_out": 1}
        self.assertEqual(self.confirm(content), summary)

    def test_a_paid_order_gets_the_last_unit_before_a_cart(self):
        summary = self.confirm("order,sku,quantity,status\ncart,JUG,2,open\nsale,JUG,1,paid\n", status=REFUSED)
        self.assertEqual((summary["refused_units"], self.levels("confirmed")["JUG"]), (2, 1))

    def test_an_oversold_order_does_not_stop_the_others(self):
        content = PAID + "#1003,JUG,3\n"
        self.assertEqual(self.confirm(content, status=REFUSED)["confirmed"], 2)
        self.holdfast("order", "reserve", "#1003", "JUG=3", "--confirm", "--force")
        self.assertEqual(self.confirm(content)["unchanged"], 3)

    def test_a_refused_order_is_confirmed_once_there_is_stock(self):
        content = "order,sku,quantity\na,CUP,1\n"
        self.confirm(content, status=REFUSED)
        self.load("sku,on_hand\nCUP,1\n")
        self.assertEqual(self.confirm(content)["confirmed"], 1)

    def test_existing_holds_are_confirmed_and_a_repeat_after_shipping_changes_nothing(self):
        self.load("order,sku,quantity\n#1002,MUG,1\n#1002,JUG,2\n")
        self.holdfast("order", "deduct", "#1002", "JUG=1")
        self.holdfast("order", "reserve", "#1001", "TEAPOT=3", "--channel", "web")
        self.holdfast("order", "reserve", "cart", "MUG=1")
        self.assertEqual(self.confirm(PAID)["confirmed"], 2)
        self.assertEqual(self.levels("confirmed"), {"TEAPOT": 3, "MUG": 1, "JUG": 1})
        self.holdfast("order", "deduct", "#1001")
        self.holdfast("order", "deduct", "#1002", "MUG=1")
        before = self.history()
        self.assertEqual(self.confirm(PAID)["unchanged"], 2)
        self.assertEqual(self.history(), before)

    def test_an_imported_hold_that_has_shipped_needs_nothing(self):
        self.load(PAID)
        self.holdfast("order", "deduct", "#1001")
        self.assertEqual(self.confirm(PAID)["unchanged_units"], 3)

    def test_an_order_that_was_cancelled_since_gets_a_warning(self):
        self.confirm(PAID)
        self.assertNotIn("warning", self.load(PAID, "--confirm"))
        self.holdfast("order", "release", "#1001")
        self.assertIn("line 2: warning: units of the order were released", self.load(PAID, "--confirm"))
        self.assertEqual(self.levels("reserved")["TEAPOT"], 0)

    def test_existing_orders_that_lack_units_are_refused(self):
        self.holdfast("order", "reserve", "#1001", "MUG=1")
        self.load("order,sku,quantity\n#1002,MUG,1\n#1002,JUG,2\n")
        self.holdfast("order", "release", "#1002", "JUG=1")
        self.assertEqual(self.confirm(PAID, status=REFUSED), {"orders": 2, "refused": 2, "refused_units": 6})
        self.holdfast("order", "deduct", "#1002")
        self.assertEqual(self.confirm(PAID, status=REFUSED)["refused"], 2)

    def test_an_expired_hold_is_refused_until_it_is_reacquired(self):
        self.load(PAID, "--ttl", "1s")
        harness.wait_until(lambda: self.json_lines("order", "list") == [], "the holds expire")
        self.assertIn("order confirm --reacquire", self.load(PAID, "--confirm", status=REFUSED))
        for order in ("#1001", "#1002"):
            self.holdfast("order", "confirm", order, "--reacquire")
        self.assertNotIn("warning", self.load(PAID, "--confirm"))
        self.assertEqual(self.levels("available"), AVAILABLE)

    def test_reacquiring_is_advised_only_if_it_works(self):
        self.load("sku,on_hand\nCUP,99\n")
        for order, commands, message, can_reacquire in (
            ("a", ["reserve a CUP=2", "deduct a"], "is already deducted and", False),
            ("b", ["reserve b CUP=2", "release b CUP=1", "deduct b"], "is already deducted in part", False),
            ("c", ["sell c CUP=2", "return c --all"], "is RETURNED", False),
            ("d", ["reserve d CUP=2", "reserve next CUP=2 --replaces d"], "is RELEASED", False),
            ("e", ["release e"], "is RELEASED", False),
            ("f", ["reserve f CUP=2", "release f"], "is RELEASED", True),
            ("g", ["reserve g CUP=2", "release g", "deduct g --reacquire"], "is already deducted and", False),
        ):
            with self.subTest(commands):
                for command in commands:
                    self.holdfast("order", *command.split())
                messages = self.load(f"order,sku,quantity\n{order},CUP,2\n", "--confirm", status=REFUSED)
                self.assertIn(message, messages)
                self.assertEqual("--reacquire" in messages, can_reacquire)
                self.holdfast("order", "confirm", order, "--reacquire", status=DONE if can_reacquire else REFUSED)

    def test_the_expired_rest_of_a_deducted_order_can_be_reacquired(self):
        self.holdfast("order", "reserve", "a", "TEAPOT=3", "--ttl", "1s")
        harness.wait_until(lambda: self.json_lines("order", "list") == [], "the hold expires")
        self.holdfast("order", "deduct", "a", "TEAPOT=1", "--reacquire")
        messages = self.load("order,sku,quantity\na,TEAPOT,3\n", "--confirm", status=REFUSED)
        self.assertRegex(messages, "already deducted in part.*order confirm --reacquire")
        self.holdfast("order", "confirm", "a", "--reacquire")
        self.assertEqual(self.levels("confirmed")["TEAPOT"], 2)

    def test_ambiguous_files(self):
        self.holdfast("order", "reserve", "cart", "MUG=1")
        start = "order,sku,quantity"
        for message, content in {
            "live carts": self.holdfast("export", "orders").stdout,
            "both paid and open rows": f"{start},status\na,MUG,1,paid\nb,MUG,1,open\na,JUG,1,open\n",
            "line 3: the row has no status": f"{start},status\na,MUG,1,refunded\na,JUG,1,\n",
            "line 1: the row has no status": '{"order":"a","sku":"MUG","qty":1}\n'
            '{"order":"b","sku":"MUG","qty":1,"status":"open"}\n',
            "replace it with paid": f"{start},status\na,MUG,1,processing\n",
            "applies only to a file of orders": "sku,on_hand\nCUP,1\n",
        }.items():
            with self.subTest(message):
                self.assert_stops(content, message, "--confirm")

    def test_orders_that_look_like_another_kind_of_file_need_map(self):
        for header, row, mapped in (
            ("order-id,sku,product-name,quantity-to-ship", "a,MUG,Mug,1", "order=order-id,quantity=quantity-to-ship"),
            ("Auftrag,sku,quantity", "b,MUG,1", "order=Auftrag"),
        ):
            with self.subTest(header):
                self.assert_stops(f"{header}\n{row}\n", "--map order=COLUMN,sku=COLUMN,quantity=COLUMN", "--confirm")
                self.assertEqual(self.confirm(f"{header}\n{row}\n", "--map", mapped)["confirmed"], 1)

    def test_unread_columns_that_may_be_a_status(self):
        self.load("sku,on_hand\nCUP,9\n")
        values = {"Payment Status": "paid", "state": "", "is_paid": "0", "qty_shipped": "1", "stage": "Shipped"}
        for column, value in values.items():
            with self.subTest(column):
                content = f"order,sku,quantity,{column}\n{column},CUP,1,{value}\n"
                self.assert_stops(content, f'the column "{column}" is not read', "--confirm")
                self.assertEqual(self.confirm(content, "--ignore", column)["confirmed"], 1)

    def test_an_open_order_with_a_payment(self):
        content = "order,sku,quantity,status,paid_at\na,MUG,1,paid,2020-01-01 10:00\nb,MUG,1,open,{}\n"
        self.assert_stops(content.format("2020-01-01 10:00"), "although its status is open", "--confirm")
        summary = self.confirm(content.format(""))
        self.assertEqual((summary["confirmed"], summary["held"]), (1, 1))

    def test_an_order_without_a_payment_time(self):
        content = "order,sku,quantity,pay_time\na,MUG,1,{}\n"
        self.assert_stops(content.format("NULL"), "indicates an order that is not paid", "--confirm")
        self.assertEqual(self.confirm(content.format("2020-01-01 10:00"))["confirmed"], 1)

    def test_the_advice_keeps_a_partly_shipped_row(self):
        content = "order,sku,quantity,qty_shipped\na,MUG,3,1\n"
        self.assertNotIn("remove", self.assert_stops(content, "only unshipped units", "--confirm"))

    def test_harmless_unread_columns(self):
        content = "order,sku,quantity,is_paid,qty_shipped,deadline,position\na,MUG,1,yes,0,2020-01-01,1\n"
        self.assertEqual(self.confirm(content)["confirmed"], 1)

    def test_held_adds_what_the_import_holds(self):
        holds = self.directory / "holds"
        holds.write_text(
            "order,sku,quantity,status,since\n"
            "a,CUP,1,paid,2020-01-01 10:00\nb,CUP,2,open,\nc,CUP,4,shipped,\nd,CUP,8,open,2020-01-01 10:00\n"
        )
        messages = self.assert_imports("sku,available\nCUP,20\n", {"CUP": 23}, "--held", holds, "--confirm")
        self.assertIn("line 5: warning", messages)
        self.holdfast("import", holds, "--confirm")
        self.assertEqual(self.levels("available")["CUP"], 20)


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
        self.assertRegex(self.assert_stops(content, "line 2: the order is paid"), f"--confirm.*{re.escape(GUIDE)}")
        self.assertIn("lines 2, 4, 6: skipped", self.load(content, "--skip-paid"))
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
