"""The verbs of `holdfast` against a real node, with injected faults (stand_in.py): what they print, and what they return.

usage: verbs_test.py PROGRAM [unittest argument]...
"""
import datetime
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import time
import unittest

from stand_in import PROGRAM, environment, harness, holdfast, holdfast_watched, lines_of, made_orders
from stalls import Stalls  # after stand_in, which finds tests/integration

X = ("stock set x 9",)
SHIPPED = (*X, "stock set x 0 --warehouse 7", "transfer ship t x=1 --to 7")
TIME = r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$"
TOMORROW_MS = str(int(time.time() + 86400) * 1000)


def past_hour():
    """Returns a function that turns MM:SS, up to 40:00, into a point in time that has passed. A node's clock may be that far behind."""
    start = datetime.datetime.now(datetime.timezone.utc).replace(second=0, microsecond=0) - datetime.timedelta(minutes=41)
    return lambda clock: (start + datetime.timedelta(minutes=int(clock[:2]))).strftime("%Y-%m-%dT%H:%M") + clock[2:] + "Z"


def changes(count):
    """So many changes of x, which leave 1, 2, ... units."""
    return [f"stock set x {number + 1} --reason '\x1b[2J'" for number in range(count)]


class Changes(unittest.TestCase):
    def test_set_stock(self):
        result = holdfast("stock", "set", "a\"\\pple", "10", "-o", "json", "--request-id", "r1")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(result.stdout.count(b"\n"), 1)
        self.assertNotIn(b": ", result.stdout)
        (got,) = lines_of(result)
        for key in ("created_at", "updated_at"):
            self.assertRegex(got["stock"].pop(key), TIME)
        self.assertEqual(got["stock"].pop("last_index"), got.pop("log_index"))
        self.assertRegex(got["stock"].pop("observed_at"), TIME)
        self.assertEqual(got.pop("correction"), 10)
        added = {"confirmed": 0, "damaged": 0, "inspection": 0, "shortfall": 0, "sellable": 10, "available_if_enabled": 10, "in_quotas": 0}
        self.assertEqual({key: got["stock"].pop(key) for key in added}, added)
        self.assertEqual(got, {
            "verdict": "OK", "replayed": False, "message": "done", "log_position": 0,
            "order_state": "STATE_UNSPECIFIED", "existed": False, "failed_lines": [],
            "stock": {"sku": "a\"\\pple", "warehouse": 1, "on_hand": 10, "reserved": 0, "available": 10, "version": 1,
                      "low_stock_threshold": 0, "safety_stock": 0, "retired": False, "incoming": 0,
                      "overcommitted": 0,
                      "backorder_limit": 0, "backordered": 0},
            "request_id": "r1"})

    def test_tables(self):
        result = holdfast("stock", "set", "apple", "10")
        self.assertEqual(result.stdout.decode(), "OK, new stock level\nSKU    WAREHOUSE  ON HAND  RESERVED  AVAILABLE  VERSION\n"
                                                 "apple          1       10         0         10        1\n")

    def test_adjust_takes_signed_numbers(self):
        self.assertEqual(holdfast("stock", "adjust", "apple", "-3", "--reason", "DAMAGE").returncode, 1)
        (got,) = lines_of(holdfast("stock", "adjust", "sku-000005", "-3", "--reason", "DAMAGE", "-o", "json",
                                   STAND_IN_STOCKS="9"))
        self.assertEqual(got["stock"]["on_hand"], 2)
        (got,) = lines_of(holdfast("stock", "adjust", "sku-000005", "+3", "--reason", "DAMAGE", "-o", "json",
                                   STAND_IN_STOCKS="9"))
        self.assertEqual(got["stock"]["on_hand"], 8)
        for change, told in (("5", b"+5"), ("+5", b"+5"), ("-4", b"-4")):
            result = holdfast("stock", "adjust", "sku-000005", change, "--reason", "R", STAND_IN_STOCKS="9")
            self.assertEqual(result.stdout.splitlines()[0], b"OK, changed by " + told)

    def test_set_takes_no_change(self):
        for change in ("+7", "-3", "+0"):
            result = holdfast("stock", "set", "sku-000005", change, STAND_IN_STOCKS="9")
            self.assertEqual((result.returncode, result.stdout), (2, b""))
            self.assertIn(f"holdfast stock adjust sku-000005 {change} --reason REASON".encode(), result.stderr)

    def test_a_warehouse_has_one_name(self):
        """--warehouse, for every verb that takes SKUs; "apple@2" is a SKU like any other, and what else may be meant is told."""
        verbs = (("stock", "set", "x", "1"), ("stock", "adjust", "x", "1", "--reason", "R"), ("stock", "get", "x"), ("stock", "history", "x"),
                 ("stock", "check", "x=1"), ("order", "reserve", "o", "x=1"), ("order", "deduct", "o", "x=1"), ("order", "release", "o", "x=1"))
        for verb in verbs:
            self.assertIn(holdfast(*verb, "--warehouse", "2").returncode, (0, 1), verb)
        result = holdfast("stock", "set", "apple@2", "5", "-o", "json")
        self.assertEqual((result.returncode, result.stderr, lines_of(result)[0]["stock"]["sku"]), (0, b"", "apple@2"))
        result = holdfast("stock", "set", "apple@2", "5")
        self.assertEqual(result.stdout.splitlines()[0], b"OK, new stock level; for apple in warehouse 2, use --warehouse 2")
        self.assertEqual(holdfast("stock", "set", "apple@2", "5", "--warehouse", "1").stdout.splitlines()[0], b"OK, new stock level")
        self.assertIn(b"; for apple in warehouse 2, use --warehouse 2\n", holdfast("stock", "get", "apple@2").stderr)
        self.assertIn(b"; for apple in warehouse 2, use --warehouse 2\n", holdfast("stock", "adjust", "apple@2", "1", "--reason", "R").stdout)
        for plain in ("apple@", "@2", "apple@x", "apple@+2", "apple@-2", "apple@4294967296"):
            self.assertNotIn(b"--warehouse", holdfast("stock", "get", plain).stderr)
        # A person at a terminal is asked before there is a SKU of that name, and not after.
        status, shown = holdfast_watched("stock", "set", "apple@2", "5")
        self.assertEqual((status, "for apple in warehouse 2, use --warehouse 2; to create a SKU with that name, add --warehouse 1" in shown), (2, True), shown)
        self.assertEqual(holdfast_watched("stock", "set", "apple@2", "5", "--warehouse", "1")[0], 0)
        self.assertEqual(holdfast_watched("stock", "set", "apple@2", "5", "-o", "json")[0], 0)

    def test_what_was_done_before_and_by_which_attempt(self):
        """A verb whose own first attempt got no answer does not say that somebody else had done it."""
        for fault, said in (("REPLAYED", b"OK (already applied)"), ("RETRIED", b"OK (already applied; confirmed by a retry)")):
            result = holdfast("stock", "set", "x", "1", STAND_IN_FAULT=f"{fault}:1")
            self.assertEqual((result.returncode, result.stdout[:len(said)]), (0, said))

    def test_a_refusal_tells_the_way_out(self):
        for verb, verdict, way in (
                (("stock", "adjust", "x", "1", "--reason", "R"), "SKU_NOT_FOUND", b"; to create the stock level, use holdfast stock set\n"),
                (("stock", "set", "x", "1", "--expected-version", "1"), "VERSION_MISMATCH", b"; the stock level does not exist\n"),
                (("stock", "reject", "1"), "ADJUSTMENT_NOT_FOUND", b"; to list pending adjustments, run: holdfast stock waiting\n"),
                (("order", "deduct", "o"), "ORDER_EXPIRED", b"; to sell it anyway if stock is available, use --reacquire\n"),
                (("order", "release", "o"), "ORDER_DEDUCTED", b"; to return sold units, use holdfast order return\n"),
                (("order", "extend", "o", "--ttl", "1h"), "ORDER_EXPIRED", b"; to hold its lines again, use holdfast order reserve with a new order id\n"),
                (("order", "sell", "o", "x=1"), "ORDER_DEDUCTED", b"; to sell more, use a new order id\n"),
                (("transfer", "ship", "t", "x=1", "--to", "2"), "ALREADY_EXISTS", b"; to see the transfer, use holdfast transfer list, with --closed if it was received\n"),
                (("transfer", "receive", "t"), "TRANSFER_STATE", b"; to list open transfers, run: holdfast transfer list\n"),
                (("transfer", "cancel", "t"), "TRANSFER_STATE", b"; to list open transfers, run: holdfast transfer list\n")):
            self.assertIn(way, holdfast(*verb, STAND_IN_FAULT=f"{verdict}:1").stdout)
        approvals = (*X, "settings largest_adjustment=1 larger_adjustments_wait=yes")
        self.assertIn(b"; to approve it, another user runs: holdfast stock approve 1\n", holdfast("stock", "adjust", "x", "5", "--reason", "R", "--actor", "ann", given=approvals).stdout)
        # What was given already is no way out.
        self.assertNotIn(b"--reacquire", holdfast("order", "deduct", "o", "--reacquire", STAND_IN_FAULT="ORDER_RELEASED:1").stdout)
        self.assertIn(b"; to change existing lines, use --set-lines\n", holdfast("order", "reserve", "o", "x=1", "--add-lines", STAND_IN_FAULT="ORDER_CONFLICT:1").stdout)
        self.assertRegex(holdfast("count", "submit", "open", "still=5", "--counted-at", "2020-11-20 7:35Z", STAND_IN_FAULT="COUNT_STALE:1").stdout,
                         rb"; --counted-at was read as 2020-11-20 \d\d:35:00 ")
        # There it was the other order that was sold.
        self.assertNotIn(b"a new order id", holdfast("order", "sell", "o", "x=1", "--replaces", "p", STAND_IN_FAULT="ORDER_DEDUCTED:1").stdout)

    def test_settings(self):
        """What the cluster tells of each makes the table, and what is understood of a change."""
        self.assertRegex(holdfast("settings").stdout.decode(), r"(?s)^SETTING +VALUE +DEFAULT\n.*longest_ttl +7d +7d  \w")
        shown = holdfast("settings", "--wide", given=["settings history_awaits_export=yes --actor anna"]).stdout.decode()
        self.assertRegex(shown, r"longest_ttl +7d +7d +1s +366d  \w")
        self.assertRegex(shown, r"largest_adjustment +any +any +1 +9,007,199,254,740,991  \w")
        self.assertRegex(shown, r"history_awaits_export +yes +no +[A-Za-z]")
        self.assertRegex(shown, r"last changed 20.* by anna\n$")
        (largest,) = [each for each in lines_of(holdfast("settings", "-o", "json")) if each["name"] == "largest_adjustment"]
        self.assertTrue(largest.pop("about"))
        self.assertEqual(largest, {"name": "largest_adjustment", "kind": "NUMBER", "value": 0, "default_value": 0, "least": 1, "most": 9007199254740991, "zero": "any"})
        for word, status, said in (
                ("longest-ttl=5d", 0, ""), ("largest_adjustment=any", 0, ""), ("largest_adjustment=0", 0, ""), ("history_awaits_export=off", 0, ""),
                ("longest_ttl", 2, 'is not of the form NAME=VALUE, such as default_ttl=15m; to show all settings, omit the arguments'),
                ("longest_tll=5d", 2, 'unknown setting "longest_tll"; did you mean longest_ttl?'),
                ("longest_ttl=0", 2, "longest_ttl: 0 is not between 1s and 366d"),
                ("longest_ttl=15", 2, "longest_ttl: 15 needs a unit: 15s, 15m, 15h or 15d"),
                ("history_retention=365", 2, "365d"),
                ("largest_adjustment=none", 2, "not a whole number; it also accepts any"),
                ("history_retention=always", 2, "; it also accepts forever"),
                ("largest_adjustment=-1", 2, "largest_adjustment"),
                ("history_awaits_export=perhaps", 2, 'history_awaits_export must be yes or no, not "perhaps"')):
            result = holdfast("settings", word)
            self.assertEqual((result.returncode, said in result.stderr.decode()), (status, True), (word, result))
        # What would be gone for good, a person at a terminal must have meant; a program is taken at its word.
        status, shown = holdfast_watched("settings", "history_retention=5d")
        self.assertEqual((status, "permanently delete history older than 5d; to confirm, use --remove-history" in shown), (2, True), shown)
        self.assertEqual(holdfast_watched("settings", "history_retention=5d", "--remove-history")[0], 0)
        self.assertEqual(holdfast_watched("settings", "history_retention=forever")[0], 0)
        self.assertEqual(holdfast("settings", "history_retention=5d").returncode, 0)

    def test_users(self):
        """What users may do is told in the words by which it is said."""
        at = past_hour()
        given = ("@" + at("10:00"), "user set ann sell stock@2:TEA --limits '100/s burst=200 at-once=20, Reserve 50/s' --remark 'the shop'",
                 "user token add ann --ttl 1m", "user token add ann --actor root")
        shown = holdfast("user", "list", given=given).stdout.decode()
        self.assertRegex(shown, r"USER +ROLES +LIMITS +TOKENS +REMARK\nann +sell, stock@2:TEA +100/s burst=200 at-once=20, Reserve 50/s +[0-9a-f]{8} expired 20\S+ \S+, [0-9a-f]{8} +the shop\n$")
        self.assertRegex(holdfast("user", "list", "--wide", given=given).stdout.decode(), r"CHANGED +CHANGED BY +REMARK\n.* 20\S+ \S+ +root +the shop\n$")
        (ann,) = lines_of(holdfast("user", "list", "-o", "json", given=given))
        self.assertEqual(ann["grants"][1], {"role": "STOCK", "sku_prefix": "TEA", "warehouse": 2})
        self.assertEqual([set(token) for token in ann["tokens"]], [{"id", "added_at", "expires_at"}, {"id", "added_at"}])
        self.assertIn("ann has roles: sell, stock@2:TEA\n", holdfast("user", "set", "ann", "sell", "stock@2:TEA").stdout.decode())
        result = holdfast("user", "set", "ann", "sell", "--limits", "500/s burst=2000, ListOrders at-once=2")
        self.assertIn("ann has roles: sell; limits: 500/s burst=2000, ListOrders at-once=2\n", result.stdout.decode())
        for words, status, said in (("100/s burst=200 at-once=20, Reserve 50/s", 0, ""), ("Reserve", 2, "a limit needs a rate"), ("Reserve 5/s 6", 2, 'invalid limit "6"'), ("0/s", 2, "calls per second")):
            result = holdfast("user", "set", "ann", "sell", "--limits", words)
            self.assertEqual((result.returncode, said in result.stderr.decode()), (status, True), (words, result))
        # A token that may have been taken is one that nobody has seen.
        unknown = holdfast("user", "token", "add", "ann", STAND_IN_FAULT="OUTCOME_UNKNOWN:1")
        self.assertEqual((unknown.returncode, unknown.stdout), (4, b""))
        self.assertRegex(unknown.stderr.decode(), r"if `holdfast user list` shows the token [0-9a-f]{8}, revoke it; then try again\n$")
        self.assertNotIn("hf_", unknown.stderr.decode())

    def test_when_shelves_were_counted(self):
        """A minute stands for all of it, and a time before the opening for all until then. `sold` changes soon after 07:30:11 and 07:35:01."""
        at = past_hour()
        given = ("@" + at("10:00"), "stock set still 5", "stock set sold 7", "@" + at("30:11"), "order sell a sold=1",
                 "@" + at("30:40"), "count open open still sold", "@" + at("35:01"), "order sell b sold=1", "@" + at("40:00"))
        sent = {"STAND_IN_FAULT": "REPLAYED:1"}  # whatever is sent succeeds
        for words, time, status in (
                ("still=5", "07:35", 0), ("sold=5", "07:35", 1), ("sold=5", "07:35:30", 0), ("sold=5", "07:35:00.001", 0), ("still=5 sold=5", "07:35", 1),
                # Opened at 07:30:40: the ledger takes these for the opening.
                ("still=5", "07:30", 0), ("sold=5", "07:30:10", 1), ("sold=5", "07:30:35", 0), ("still=5", "07:30:10", 0), ("sold=5", "07:30:40", 0),
                ("sold=5", "07:20", 0)):  # not the same any more: to be refused by the ledger, with its own words
            result = holdfast("count", "submit", "open", *words.split(), "--counted-at", at(time[3:]), given=given, **sent)
            self.assertEqual(result.returncode, status, (words, time, result.stderr))
            if status == 1:
                self.assertRegex(result.stderr, rb"sold or moved in the same minute .*: sold; nothing was submitted. Recount these SKUs, or include seconds, such as 14:05:30. Seconds do not help .* opening of the count\n$")
        self.assertEqual(holdfast("count", "submit", "closed", "sold=5", "--counted-at", "2020-11-20 07:35Z", **sent).returncode, 0)  # the ledger says so
        for time, status in (("now", 0), ("0:00:01", 0), ("10m", 2), ("today", 2), ("noon", 2)):
            self.assertEqual(holdfast("count", "submit", "open", "sold=5", "--counted-at", time, **sent).returncode, status, time)

    def test_what_was_done_is_told(self):
        """Where neither a stock nor an order shows it."""
        for verb, told in (
                ("stock transfer x=1 --to 7", "moved to warehouse 7"),
                ("transfer ship t x=1 --to 7", "in transit to warehouse 7 (complete it with holdfast transfer receive)"),
                ("transfer ship t x=1 --to 7 --from-outside", "incoming to warehouse 7 (complete it with holdfast transfer receive)"),
                ("transfer receive t", "received"),
                ("transfer cancel t", "cancelled; outstanding units are back in their source warehouse, if they had one"),
                ("warehouse put 7 --enable", "new holds are enabled"),
                ("warehouse put 7 --disable", "new holds are disabled")):
            self.assertEqual(holdfast(*verb.split(), given=SHIPPED[:2] if "ship" in verb else SHIPPED).stdout.decode(), f"OK, {told}\n", verb)
        self.assertEqual(holdfast("transfer", "receive", "t", "x=1", given=SHIPPED).stdout, b"OK, received\nthe transfer is complete\n")
        self.assertRegex(holdfast("transfer", "ship", "t", "x=1", "--to", "7", "--expected", "2020-11-20", given=SHIPPED[:2]).stdout,
                         rb"; due 2020-11-20 23:59:59 .* \(overdue, so its units cannot be promised\)\n$")
        self.assertNotIn(b"overdue", holdfast("transfer", "ship", "t", "x=1", "--to", "7", "--expected", "1h", given=X).stdout)
        self.assertEqual(holdfast("warehouse", "put", "7", "--name", "x").stdout, b"OK\n")
        self.assertIn(b"OK, retired; to sell it again, use holdfast stock set --reactivate\n", holdfast("stock", "retire", "sku-000005", STAND_IN_STOCKS="9").stdout)

    def test_a_known_order_with_other_lines(self):
        """Two things may have been meant: another order, or more SKUs for this one."""
        hint = b"; use --add-lines to add other SKUs, or --set-lines to replace its lines\n"
        self.assertIn(hint, holdfast("order", "reserve", "o", "x=1", STAND_IN_FAULT="ORDER_CONFLICT:1").stdout)
        self.assertNotIn(hint, holdfast("order", "reserve", "o", "x=1", "--add-lines", STAND_IN_FAULT="ORDER_CONFLICT:1").stdout)

    def test_release_of_an_order_that_nobody_knows(self):
        """It is released for good: what programs count on, and what a person mostly did not mean."""
        result = holdfast("order", "release", "typo")
        self.assertEqual((result.returncode, result.stdout),
                         (0, b"OK, the order is RELEASED; the order was not reserved, and a later reservation with this id will be refused\n"))
        self.assertEqual(holdfast_watched("order", "release", "typo", "-o", "json")[0], 0)
        status, shown = holdfast_watched("order", "release", "typo")
        self.assertEqual((status, shown.startswith("holdfast order release: order typo not found; nothing was changed; ")), (1, True), shown)
        self.assertIn("a later reservation with this id will be refused", holdfast_watched("order", "release", "typo", "--unseen")[1])
        known = {"STAND_IN_STOCKS": "9", "STAND_IN_HOLD": "known:sku-000005:2"}
        self.assertEqual(holdfast_watched("order", "release", "known", **known), (0, "OK, the order is RELEASED\n"))

    def test_an_order_that_is_to_be_replaced_is_known(self):
        """A cart that never was ends for good, too; who mistypes one at a terminal would keep the right one held."""
        for verb in ("reserve", "sell"):
            words = ("order", verb, "o", "sku-000005=1", "--replaces")
            status, shown = holdfast_watched(*words, "typo", STAND_IN_STOCKS="9")
            self.assertEqual((status, shown), (1, f"holdfast order {verb}: order typo not found; nothing was changed; to continue without it, omit --replaces\n"))
            self.assertEqual(holdfast(*words, "typo", STAND_IN_STOCKS="9").returncode, 0)
            self.assertEqual(holdfast_watched(*words, "known", STAND_IN_STOCKS="9", STAND_IN_HOLD="known:sku-000005:2")[0], 0)

    def test_options_that_do_not_go_together(self):
        for options, told in ((("--add-lines", "--set-lines"), b"cannot be used together\n"), (("--split",), b"--split requires --sources")):
            result = holdfast("order", "reserve", "o", "sku-000005=1", *options, STAND_IN_STOCKS="9")
            self.assertEqual((result.returncode, result.stdout), (2, b""))
            self.assertIn(told, result.stderr)

    def test_sources(self):
        words = ("order", "reserve", "o", "sku-000002=5", "--sources", "2,1")
        for more in ((), ("sku-000005=1",), ("sku-000005=1", "--split")):
            self.assertRegex(holdfast(*words, *more, STAND_IN_STOCKS="9").stdout, rb"no warehouse in --sources has enough stock .*\n.*\nsku-000002 +5 +2\n$")
        result = holdfast(*words, "--warehouse", "2", STAND_IN_STOCKS="9")
        self.assertEqual((result.returncode, result.stdout), (2, b""))
        self.assertIn(b"--warehouse and --sources cannot be used together", result.stderr)

    def test_refusal(self):
        result = holdfast("order", "reserve", "o", 'a"b\n=5', "-o", "json", given=["stock set 'a\"b\n' 2"])
        self.assertEqual(result.returncode, 1)
        (got,) = lines_of(result)
        self.assertEqual(got["verdict"], "INSUFFICIENT_STOCK")
        self.assertEqual(got["failed_lines"], [{"sku": "a\"b\n", "warehouse": 1, "requested": 5, "available": 2,
                                                "reason": "INSUFFICIENT_STOCK"}])

    def test_reserve(self):
        result = holdfast("order", "reserve", "o", "sku-000007=5@1", "--ttl", "10m", "-o", "json", STAND_IN_STOCKS="9")
        self.assertEqual((result.returncode, lines_of(result)[0]["order_state"]), (0, "ACTIVE"))
        self.assertEqual(holdfast("order", "deduct", "o").returncode, 1)

    def test_unknown_outcome_tells_the_identity(self):
        result = holdfast("stock", "set", "x", "1", "-o", "json", STAND_IN_FAULT="OUTCOME_UNKNOWN:1")
        self.assertEqual(result.returncode, 4)
        self.assertIn(b"--request-id made-by-the-library", result.stderr)
        self.assertEqual(lines_of(result)[0]["request_id"], "made-by-the-library")
        result = holdfast("order", "reserve", "o", "x=1", "--request-id", "mine", STAND_IN_FAULT="OUTCOME_UNKNOWN:1")
        self.assertIn(b"--request-id mine", result.stderr)
        result = holdfast("order", "reserve", "o", "x=1", STAND_IN_FAULT="OUTCOME_UNKNOWN:1")
        self.assertEqual(result.returncode, 4)
        self.assertIn(b"run the same command again within 24 hours with --request-id made-by-the-library", result.stderr)

    def test_the_suggested_request_id_can_be_pasted(self):
        name = "O'Neil $1 *"
        result = holdfast("stock", "set", "x", "1", "--request-id", name, STAND_IN_FAULT="OUTCOME_UNKNOWN:1")
        script = b"printf '<%s>' " + result.stderr.split(b"--request-id ")[1]
        self.assertEqual(subprocess.check_output(["bash", "-c", script], text=True), f"<{name}>")


class Reads(unittest.TestCase):
    def test_get(self):
        result = holdfast("stock", "get", "sku-000003", "nope", "-o", "json", STAND_IN_STOCKS="9")
        self.assertEqual(result.returncode, 1)
        first, second = lines_of(result)
        self.assertEqual((first["verdict"], first["stock"]["on_hand"]), ("OK", 3))
        self.assertEqual((second["verdict"], second["stock"]["sku"]), ("SKU_NOT_FOUND", "nope"))
        result = holdfast("stock", "get", "sku-000003", "nope", STAND_IN_STOCKS="9")
        self.assertEqual(result.returncode, 1)
        self.assertIn(b"; to search all warehouses, run: holdfast stock get SKU --all-warehouses\n", result.stderr)
        self.assertIn(b"nope", result.stderr)

    def test_orders_are_listed(self):
        given = ("stock set a 5", "stock set a 0 --warehouse 2", "stock policy a --warehouse 2 --backorder-limit 2",
                 "order reserve order-1 a=5 a=2@2 --allow-backorder", "order deduct order-1 a=1")
        result = holdfast("order", "list", given=given)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertRegex(result.stdout.decode(), r"(?s)ORDER +STATE +LINES +HELD +BACKORDERED +SOLD +EXPIRES\norder-1 +ACTIVE +2 +4 +2 +1 +20")
        orders = lines_of(holdfast("order", "list", "--sku", "a", "-o", "json", given=given))
        self.assertEqual([order["order_id"] for order in orders], ["order-1"])
        self.assertEqual(holdfast("order", "list", "--sku", "b", "-o", "json", given=given).stdout, b"")
        self.assertEqual(holdfast("order", "list", "--state", "EXPIRED").stdout, holdfast("order", "list", "--state", "expired").stdout)  # as tables write it
        for warehouse, expected in (("2", ["order-1"]), ("3", [])):
            result = holdfast("order", "list", "--warehouse", warehouse, "-o", "json", given=given)
            self.assertEqual((result.returncode, [order["order_id"] for order in lines_of(result)]), (0, expected))
        for wrong in (["--expires-within", "1h", "--state", "any"], ["--state", "open"]):
            self.assertEqual(holdfast("order", "list", *wrong).returncode, 2, wrong)

    def test_lists_page_to_the_end(self):
        for count in (0, 1, 1000, 1001, 2500):
            result = holdfast("stock", "list", "-o", "json", STAND_IN_STOCKS=str(count))
            self.assertEqual([line["on_hand"] for line in lines_of(result)], list(range(count)))
            result = holdfast("stock", "list", STAND_IN_STOCKS=str(count))
            self.assertEqual(len(result.stdout.splitlines()), count + 1)

    def test_history(self):
        result = holdfast("stock", "history", "x", "-o", "json", given=changes(2), STAND_IN_PAGED="1")
        rows = lines_of(result)
        self.assertEqual(len(rows), 2)  # two pages
        self.assertEqual((rows[0]["op"], rows[0]["on_hand_change"], rows[0]["reason"]), ("SET", 1, "\x1b[2J"))
        self.assertNotIn(b"\x1b", result.stdout)
        result = holdfast("stock", "history", "x", given=changes(2))
        self.assertIn(b"\\x1b[2J", result.stdout)
        self.assertNotIn(b"\x1b", result.stdout)

    def test_the_last_changes(self):
        for count, last, levels in ((5, 2, [4, 5]), (5, 1, [5]), (5, 5, [1, 2, 3, 4, 5]), (2, 9, [1, 2])):
            rows = lines_of(holdfast("stock", "history", "x", "--last", str(last), "-o", "json", given=changes(count), STAND_IN_PAGED="1"))
            self.assertEqual([row["on_hand_after"] for row in rows], levels)
        self.assertEqual(holdfast("stock", "history", "x", "--last", "2", given=changes(5), STAND_IN_PAGED="1").stdout.count(b"SET"), 2)
        self.assertEqual(holdfast("stock", "history", "x", "--last", "0").returncode, 2)

    def test_history_of_all_and_of_an_order(self):
        three = {"given": changes(3), "STAND_IN_PAGED": "1"}
        rows = lines_of(holdfast("stock", "history", "--newest-first", "-o", "json", **three))
        self.assertEqual([(row["on_hand_after"], row["sku"], row["warehouse"]) for row in rows], [(3, "x", 1), (2, "x", 1), (1, "x", 1)])
        rows = lines_of(holdfast("stock", "history", "--last", "2", "--newest-first", "-o", "json", **three))
        self.assertEqual([row["on_hand_after"] for row in rows], [3, 2])
        self.assertIn(b"may be missing: they were purged, or", holdfast("stock", "history", STAND_IN_PURGED="1000", **three).stderr)
        result = holdfast("stock", "history", "--since", "1h", STAND_IN_PURGED="1000", **three)
        self.assertEqual((result.returncode, result.stderr), (0, b""))
        self.assertEqual(result.stdout.splitlines()[0].split(), b"TIME SKU WH OP CHANGE HELD ORDER, REASON".split())  # nothing in the others
        order = {"given": (*X, "order reserve o x=2", "order deduct o x=1", "order release o"), "STAND_IN_PAGED": "1"}
        # The history of an order of the first ledger version is incomplete: its SKUs are asked, too, and what both tell is shown once.
        for purged in ("0", TOMORROW_MS):
            result = holdfast("order", "history", "o", "-o", "json", STAND_IN_PURGED=purged, **order)
            self.assertEqual(([row["op"] for row in lines_of(result)], result.stderr), (["RESERVE", "DEDUCT", "RELEASE"], b""))

    def test_an_export_goes_on_from_a_file(self):
        """Of two changes it has the first, and what is no longer kept is told."""
        for purged, told in (("0", b""), (TOMORROW_MS, b"may be missing: they were purged\n")):
            first = lines_of(holdfast("stock", "history", "-o", "json", given=changes(2)))[0]
            with tempfile.NamedTemporaryFile("w", suffix=".csv") as file:
                file.write(f"time,log_index,op\n{first['time']},{first['log_index']},SET\n2020-01-01T00:00:00Z,1,SET\n")
                file.flush()
                result = holdfast("export", "history", "--json", "--after", file.name, given=changes(2), STAND_IN_PURGED=purged)
            self.assertEqual(([row["on_hand_after"] for row in lines_of(result)], result.returncode), ([2], 0))
            self.assertEqual(told in result.stderr, True, result.stderr)
            self.assertEqual(bool(result.stderr), bool(told))

    def test_an_export_of_a_purged_period(self):
        for purged, options, is_noted in (("1000", ("--since", "1h"), False), (TOMORROW_MS, ("--since", "1h"), True), (TOMORROW_MS, (), False)):
            result = holdfast("export", "history", *options, given=changes(2), STAND_IN_PURGED=purged)
            self.assertEqual((result.returncode, b"they were purged" in result.stderr), (0, is_noted))

    def test_times_as_people_type_them(self):
        for time in ("9:00", "23:59:59", "2h", "1h30m", "now", "today", "yesterday", "2020-11-20", "20.11.2020", "2020-11-20 07:35", "2020-11-20T07:35:00Z", "1605857700"):
            self.assertEqual(holdfast("stock", "history", "--since", time).returncode, 0, time)
        for time in ("25:00", "9:60", "nine", "5", "2026-13-01", "2026-02-30", "11/10/2026", "-2h", "9:00x", "99999d"):
            result = holdfast("stock", "history", f"--since={time}")
            self.assertEqual(result.returncode, 2, time)
            self.assertIn(b"--since: '" + time.encode(), result.stderr)
        for verb in (("stock", "get", "a", "--at"), ("stock", "movements", "--since")):
            self.assertIn(b"'9999-01-01' is in the future\n", holdfast(*verb, "9999-01-01").stderr, verb)  # tomorrow may be near
        for words in (("stock", "history", "--until", "tomorrow"), ("stock", "movements", "--since", "17:00", "--until", "18:00"),
                      ("transfer", "ship", "t", "x=1", "--to", "2", "--expected", "tomorrow")):
            self.assertEqual(holdfast(*words, given=X).returncode, 0, words)

    def test_movements(self):
        at = past_hour()
        given = ["@" + at("10:00"), *(step for sku in "ab" for step in (f"stock set {sku} 10", *(f"order reserve {sku}{n} {sku}={n}" for n in (1, 2, 4))))]
        stocks = lines_of(holdfast("stock", "movements", "--until", at("40"), "-o", "json", given=given))
        self.assertEqual([(stock["sku"], [(kind["op"], kind["units"], kind["mean"]) for kind in stock["kinds"]]) for stock in stocks],
                         [(sku, [("SET", 10, 10), ("RESERVE", 7, 2.333)]) for sku in ("a", "b")])
        self.assertEqual(len(holdfast("stock", "movements", given=given).stdout.splitlines()), 1 + 4)

    def test_stocks_of_a_past_time(self):
        at = past_hour()
        given = ("@" + at("10:00"), "stock set a 5", "stock set b 5", "@" + at("36:00"), "stock set not-yet 5")
        then = ("--at", at("35"))
        result = holdfast("stock", "get", "a", "none", *then, "-o", "json", given=given)
        found, missing = lines_of(result)
        self.assertRegex(found.pop("created_at"), TIME)
        self.assertEqual((result.returncode, found, missing), (1,
            {"sku": "a", "warehouse": 1, "verdict": "OK", "on_hand": 5, "reserved": 0},
            {"sku": "none", "warehouse": 1, "verdict": "SKU_NOT_FOUND", "on_hand": 0, "reserved": 0}))
        result = holdfast("stock", "get", "not-yet", *then, given=given)
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, rb"not-yet: SKU_NOT_FOUND: no data for that time; its history starts at 20.*:\d\d:\d\d ")
        self.assertEqual([stock["sku"] for stock in lines_of(holdfast("stock", "list", *then, "-o", "json", given=given))], ["a", "b"])
        many = {"given": given[:1], "STAND_IN_STOCKS": "2500"}
        self.assertEqual(len(holdfast("stock", "get", *(f"sku-{i:06d}" for i in range(2500)), *then, **many).stdout.splitlines()), 2501)
        self.assertEqual(len(holdfast("stock", "list", *then, **many).stdout.splitlines()), 2501)
        self.assertEqual(holdfast("stock", "list", "--at", "1h", "--low").returncode, 2)

    WATCH = ("watch", "--op", "set,low_stock", "--from-oldest", "--exit-after", "2")
    EVENTS = ("stock set apple 5 --reason '\x1b[2J'", "stock policy apple --low-stock 6")

    def test_watch(self):
        result = holdfast(*self.WATCH, "--wide", given=self.EVENTS)
        rows = result.stdout.decode().splitlines()
        self.assertEqual((result.returncode, len(rows)), (0, 3))
        self.assertRegex(rows[1], r"SET +apple +1 +\+5 +5 +0 +\\x1b\[2J$")
        self.assertRegex(rows[2], r"5 available \(low-stock threshold: 6\)$")
        self.assertRegex(result.stderr, rb"^holdfast watch: to resume, use: --from \S+\n$")
        lines = [line for line in lines_of(holdfast(*self.WATCH, "-o", "json", given=self.EVENTS)) if set(line) != {"position"}]
        self.assertEqual([set(line) for line in lines], [{"position", "sku", "warehouse", "change"}] * 2)
        self.assertNotIn("available", lines[0]["change"])
        self.assertEqual([lines[1]["change"][name] for name in ("available", "low_stock_threshold")], [5, 6])
        expiring = ("watch", "--op", "expiring", "--expiring", "1h", "--from-oldest", "--exit-after", "1")
        held = (*X, "order reserve order-9 x=1 --ttl 10m")
        self.assertRegex(holdfast(*expiring, given=held).stdout.decode(), "EXPIRING +order-9, until 20")
        lines = lines_of(holdfast(*expiring, "-o", "json", given=held))
        self.assertEqual(set(lines[-1]), {"position", "expiring"})
        # Without an event, a line tells a program where to go on.
        with subprocess.Popen([PROGRAM, "watch", "-o", "json"], env=environment(held), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as idle:
            first = idle.stdout.readline()
            idle.terminate()
        self.assertRegex(first, rb'^{"position":"[^"]+"}\n$')
        for wrong in (["--from", "p", "--from-oldest"], ["--op", "nothing"], ["--op", "set,"], ["--op", "expiring"], ["--expiring", "367d"], ["--exit-after", "0"]):
            self.assertEqual(holdfast("watch", *wrong).returncode, 2, wrong)
        for unknown in ("nothing", "unrecognised"):  # the word for what has none
            self.assertIn(f'--op: invalid value "{unknown}"; expected one of SET, ADJUST, '.encode(), holdfast("watch", "--op", f"set,{unknown}").stderr)

    def test_lines_are_as_long_as_the_terminal(self):
        """Where there is none, each row is one line, unless COLUMNS is set."""
        alarm = "5 available (low-stock threshold: 6)\n"
        self.assertEqual(holdfast_watched(*self.WATCH, given=self.EVENTS)[1].count(alarm), 0)
        self.assertEqual(holdfast_watched(*self.WATCH, given=self.EVENTS, columns=120)[1].count(alarm), 1)
        self.assertLessEqual(max(map(len, holdfast(*self.WATCH, given=self.EVENTS, COLUMNS="80").stdout.splitlines())), 80)
        self.assertEqual(holdfast(*self.WATCH, given=self.EVENTS, COLUMNS="").stdout.decode().count(alarm), 1)

    def test_a_reader_that_has_seen_enough(self):
        """head closes the pipe: no word, and the status of what was done."""
        for verb, status in ((["stock", "list"], 0), (["stock", "get", "sku-000001", "nope"], 1), (["stock", "set", "x", "1"], 0), (["help"], 0)):
            for form in ("json", "table"):
                reads, writes = os.pipe()
                os.close(reads)
                result = subprocess.run([PROGRAM, *verb, *(["-o", form] if verb != ["help"] else [])], stdout=writes, stderr=subprocess.PIPE,
                                        env=environment(STAND_IN_STOCKS="2500"), timeout=60, check=False)
                os.close(writes)
                said = [line for line in result.stderr.splitlines() if b"SKU_NOT_FOUND" not in line]
                self.assertEqual((result.returncode, said), (status, []), verb)

    def test_check_and_order(self):
        (checked,) = lines_of(holdfast("stock", "check", "x=1", "-o", "json", given=X))
        self.assertEqual(checked, {"available": True, "failed_lines": [], "log_index": checked["log_index"]})
        result = holdfast("order", "get", "o", "-o", "json", given=X)
        (missing,) = lines_of(result)
        self.assertEqual((result.returncode, missing), (1, {"verdict": "ORDER_NOT_FOUND", "log_index": missing["log_index"]}))

    ONE_ANSWER = (("stock", "get", "x"), ("stock", "check", "x=1"), ("order", "get", "o"))
    ROWS = (("stock", "list"), ("stock", "history", "x"))

    def test_stale_answers_tell_their_age(self):
        old = rb": as of log index [1-9]\d*, at most \d+\.\d{3} s old\n$"
        for verb in self.ONE_ANSWER:
            result = holdfast(*verb, "--stale", "-o", "json", given=changes(2))
            self.assertRegex(lines_of(result)[0]["age"], r"^\d+\.\d{3}s$")
            self.assertEqual(result.stderr, b"")
            self.assertRegex(holdfast(*verb, "--stale", given=changes(2)).stderr, f"^holdfast {verb[0]} {verb[1]}".encode() + old)
        for verb in self.ROWS:  # the oldest page's, and no word of it in the rows
            for form in ("json", "table"):
                result = holdfast(*verb, "--stale", "-o", form, given=changes(2), STAND_IN_PAGED="1")
                self.assertRegex(result.stderr, f"^holdfast {verb[0]} {verb[1]}".encode() + old)
        self.assertIn(b"at most 1.234 s old", result.stderr)

    def test_answers_that_are_not_stale_tell_none(self):
        for verb in self.ONE_ANSWER:
            result = holdfast(*verb, "--min-index", "1", "-o", "json", given=X)
            self.assertEqual(("age" in lines_of(result)[0], result.stderr), (False, b""))
        for verb in self.ONE_ANSWER + self.ROWS:
            self.assertEqual(holdfast(*verb, "--min-index", "1", given=X).stderr, b"")
            self.assertEqual(holdfast(*verb, "--min-index", "-1", given=X).returncode, 2)

    def test_a_stale_answer_waits_for_its_index(self):
        for verb in self.ONE_ANSWER:
            result = holdfast(*verb, "--stale", "--min-index", "700", "--timeout", "300ms", given=X)
            self.assertEqual((result.returncode, result.stdout), (3, b""))


class PastValue(unittest.TestCase):
    GIVEN = ("stock set x 9 --as-of 9d", "transfer ship t x=6 --to 2 --occurred-at 7d")

    def in_transit(self, *steps, **faults):
        with tempfile.TemporaryDirectory() as directory:
            costs = pathlib.Path(directory) / "costs.csv"
            costs.write_text("sku,unit_cost\nx,2\n")
            options = ("--costs", costs, "--by", "occurred", "--at", "6d", "--totals", "-o", "json")
            result = holdfast("report", "value", *options, given=(*self.GIVEN, *steps), **faults)
        self.assertEqual(result.returncode, 0, result.stderr)
        return lines_of(result)[0]["in_transit"]

    def test_a_transfer_that_closes_during_the_report_counts_once(self):
        self.assertEqual([self.in_transit(STAND_IN_ARRIVAL=step) for step in "1234"], [6] * 4)

    def test_a_reused_id_does_not_hide_the_closed_transfer(self):
        self.assertEqual(self.in_transit("transfer receive t", "transfer ship t x=1 --to 2 --yes"), 6)


class Waiting(unittest.TestCase):
    """What takes a while says so on a terminal, and nowhere else."""

    def test_a_call(self):
        environment()  # starts the node, which is not part of the measured time
        began = time.monotonic()
        status, shown = holdfast_watched("stock", "set", "x", "1", STAND_IN_SLOW="1500")
        took = time.monotonic() - began
        self.assertEqual(status, 0)
        waiting = r" s: waiting for a response from [\d.]+:\d+\x1b\[K"
        self.assertRegex(shown, rf"^\r1{waiting}(\r\d+{waiting})*\r\x1b\[KOK, new stock level\n")
        # The count continues if the call takes longer, with one line for each second that has passed.
        counted = [int(seconds) for seconds in re.findall(r"\r(\d+) s: ", shown)]
        self.assertEqual(counted, sorted(set(counted)))
        self.assertLessEqual(counted[-1], took)
        self.assertEqual(holdfast_watched("stock", "get", "x")[1].count("waiting for a response"), 0)
        self.assertEqual(holdfast("stock", "set", "x", "1", STAND_IN_SLOW="1500").stderr, b"")

    def test_ctrl_c(self):
        """It ends the wait, and the identity of what may have been done is told; then the program ends by the signal, as shells expect."""
        press = (b"waiting for a response", b"\x03")
        status, shown = holdfast_watched("stock", "adjust", "x", "5", "--reason", "R", press=press, STAND_IN_SLOW="60000")
        self.assertEqual(status, -signal.SIGINT)
        self.assertIn("holdfast stock adjust: interrupted; the change may have been applied; to get the result, run the same command again within 24 "
                      "hours with --request-id made-by-the-library\n", shown)

    def test_counted_work(self):
        with tempfile.NamedTemporaryFile("w", suffix=".csv") as file:
            file.write(made_orders(1))
            file.flush()
            for verb in (["bench", "--duration", "300ms", "--skus", "2000"], ["replay", file.name, "--stock", "9"]):
                shown = holdfast_watched(*verb)[1]
                self.assertRegex(shown, r"\r[\d,]+ of [\d,]+ [a-z ]+\x1b\[K", verb)


class Bench(unittest.TestCase):
    def test_figures(self):
        for args in ([], ["--clients", "1000"], ["--batch", "10", "--clients", "4", "--inflight", "4"],
                     ["--distribution", "hot", "--skus", "1"], ["--distribution", "zipf", "--reads", "50"], ["--reads", "100"],
                     ["--workload", "checkout"], ["--workload", "checkout", "--batch", "10", "--reads", "50"]):
            skus = [] if "--skus" in args else ["--skus", "50"]
            result = holdfast("bench", "--duration", "200ms", *skus, "-o", "json", *args)
            self.assertEqual(result.returncode, 0, result.stderr)
            (got,) = lines_of(result)
            self.assertEqual(list(got), ["ops_per_s", "p50_ms", "p99_ms", "p999_ms", "max_ms", "errors", "seconds"])
            self.assertEqual(got["errors"], 0)
            self.assertGreater(got["ops_per_s"], 0)
            self.assertTrue(got["p50_ms"] <= got["p99_ms"] <= got["p999_ms"] <= got["max_ms"])
            self.assertTrue(0.2 <= got["seconds"] < 20)

    def test_a_rate_is_kept(self):
        """The run ends with the reply to its last call, so a stall lowers the measured rate."""
        environment()  # starts the node, which is not part of the measured time
        with tempfile.TemporaryDirectory() as directory:
            stalls = Stalls(pathlib.Path(directory))
            try:
                (got,) = lines_of(holdfast("bench", "--duration", "1s", "--skus", "5", "--rate", "400", "--batch", "2", "-o", "json"))
            finally:
                stalls.stop()
        self.assertEqual(got["errors"], 0)
        self.assertAlmostEqual(got["ops_per_s"] * got["seconds"], 400, delta=3)
        self.assertLess(got["seconds"], 400 / 300 + stalls.allowance)
        self.assertLessEqual(got["ops_per_s"], 402)

    def test_errors_are_counted_and_told(self):
        result = holdfast("bench", "--duration", "100ms", "--skus", "5", "-o", "json", STAND_IN_FAULT="UNREACHABLE:9")
        self.assertEqual((result.returncode, lines_of(result)[0]["errors"]), (0, 1))
        self.assertIn(b"1 error; first error: UNREACHABLE", result.stderr)
        self.assertEqual(holdfast("bench", STAND_IN_FAULT="UNREACHABLE:1").returncode, 3)


if __name__ == "__main__":
    harness.main()
