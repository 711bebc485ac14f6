#!/usr/bin/python3
"""`holdfast import` and `export` on a real cluster: what a file does once, twice, after it was broken off, and while orders go on."""

import calendar
import csv
import io
import json
import signal
import subprocess
import time

import harness  # first: it finds grpcio and the stubs
from holdfast.v1 import ledger_pb2

from cluster import adjust_stock, list_all, verdict_name
from harness import HOLDFAST, WORK, seconds, wait_until

DONE, REFUSED, USAGE = 0, 1, 2


class FilesCase(harness.TestCase):
    """Each test has its own SKUs on one cluster."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)
        cls.directory = WORK.new("files")

    def holdfast(self, *arguments, status=DONE, endpoints=None):
        run = harness.holdfast(*arguments, endpoints=endpoints or self.cluster.endpoints)
        self.assertEqual(run.returncode, status, f"holdfast {' '.join(map(str, arguments))}: {run.stdout} {run.stderr}")
        return run

    def write(self, name, text):
        path = self.directory / name
        path.write_text(text, encoding="utf-8", newline="")
        return path

    def figures(self, path, *arguments, status=DONE, endpoints=None):
        """What an import tells, without its seconds; and its words."""
        run = self.holdfast("import", path, "-o", "json", *arguments, status=status, endpoints=endpoints)
        told = json.loads(run.stdout)
        told.pop("seconds", None)
        told.pop("import_id", None)
        return told, run.stderr

    def stocks(self, prefix, endpoints=None):
        """(on hand, reserved) by SKU and warehouse."""
        out = self.holdfast("stock", "list", "-o", "json", endpoints=endpoints).stdout
        found = map(json.loads, out.splitlines())
        return {(stock["sku"], stock["warehouse"]): (stock["on_hand"], stock["reserved"]) for stock in found if stock["sku"].startswith(prefix)}

    def time_ahead(self, ahead):
        self.until = int(time.time()) + ahead
        return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.until))

    def assert_held_until(self, order):
        """The time that the file told last. The ledger's clock differs from this one, and the command takes its time."""
        found = json.loads(self.holdfast("order", "get", order, "-o", "json").stdout)["order"]["expires_at"]
        self.assertAlmostEqual(calendar.timegm(time.strptime(found[:19], "%Y-%m-%dT%H:%M:%S")), self.until, delta=60)

    def last_index(self):
        return json.loads(self.holdfast("stock", "check", "any=1", "-o", "json", status=REFUSED).stdout)["log_index"]


def told(lines, created=0, changed=0, unchanged=0, refused=0):
    return {"lines": lines, "created": created, "changed": changed, "unchanged": unchanged, "refused": refused, "left_out": 0}


def told_holds(lines, orders, held=0, unchanged=0, ended=0, refused=0):
    return {"lines": lines, "orders": orders, "held": held, "unchanged": unchanged, "ended": ended, "refused": refused, "left_out": 0}


class Stocks(FilesCase):
    def test_the_same_file_twice_changes_nothing(self):
        path = self.write("twice.csv", "\ufeffSKU;Quantity;Warehouse\r\ntwice-a;10;1\r\ntwice-b;5;2\r\n")
        self.assertEqual(self.figures(path, "--dry-run")[0], told(2, created=2))
        self.assertEqual(self.stocks("twice-"), {})
        self.assertEqual(self.figures(path)[0], told(2, created=2))
        self.assertEqual(self.stocks("twice-"), {("twice-a", 1): (10, 0), ("twice-b", 2): (5, 0)})
        self.holdfast("order", "reserve", "twice-1", "twice-a=3")
        self.holdfast("order", "deduct", "twice-1")
        # Saved by another program, and sorted: the same list all the same.
        again = self.write("again.jsonl", '{"sku":"twice-b","on_hand":5,"warehouse":2}\n{"sku":"twice-a","on_hand":10}\n')
        for file in (path, again):
            for options in ((), ("--overwrite",)):
                self.assertEqual(self.figures(file, *options)[0], told(2, unchanged=2), (file, options))
        self.assertEqual(self.stocks("twice-"), {("twice-a", 1): (7, 0), ("twice-b", 2): (5, 0)})

    def test_stocks_that_are_there(self):
        self.holdfast("stock", "set", "there-a", "4")
        self.holdfast("stock", "set", "there-b", "9")
        self.holdfast("order", "reserve", "there-1", "there-b=7")
        path = self.write("there.csv", "sku,on_hand\nthere-a,6\nthere-b,5\nthere-c,1\n")
        figures, words = self.figures(path, status=REFUSED)
        self.assertEqual(figures, told(3, created=1, refused=2))
        self.assertIn(f"{path}: line 2: there-a already has 4 on hand; to set it to 6, use --overwrite\n", words)
        figures, words = self.figures(path, "--overwrite", "--dry-run", status=REFUSED)
        self.assertEqual(figures, told(3, changed=1, unchanged=1, refused=1))
        self.assertIn("line 2: there-a has 4 on hand, and would be set to 6\n", words)
        held = "line 3: there-b has 7 units reserved, more than 5; release or deduct orders, or use a higher quantity\n"
        self.assertIn(held, words)
        for changed in (1, 0):
            figures, words = self.figures(path, "--overwrite", status=REFUSED)
            self.assertEqual(figures, told(3, changed=changed, unchanged=2 - changed, refused=1))
            self.assertIn(held, words)
        # Mended, the same file does the rest.
        self.holdfast("order", "release", "there-1")
        self.assertEqual(self.figures(path, "--overwrite")[0], told(3, changed=1, unchanged=2))
        self.assertEqual(self.stocks("there-"), {("there-a", 1): (6, 0), ("there-b", 1): (5, 0), ("there-c", 1): (1, 0)})
        # It is done, until somebody wants it anew.
        self.holdfast("stock", "set", "there-a", "1")
        self.assertEqual(self.figures(path, "--overwrite")[0], told(3, unchanged=3))
        self.assertEqual(self.figures(path, "--overwrite", "--request-id", "anew")[0], told(3, changed=1, unchanged=2))

    def test_retired_stocks(self):
        self.holdfast("stock", "set", "old-a", "3")
        self.holdfast("stock", "retire", "old-a")
        path = self.write("old.csv", "sku,on_hand\nold-a,3\n")
        for options in (("--dry-run",), ()):
            figures, words = self.figures(path, *options, status=REFUSED)
            self.assertEqual(figures, told(1, refused=1))
            self.assertIn("line 2: old-a is retired; to sell it again, use holdfast stock set --reactivate\n", words)
        self.assertEqual(self.stocks("old-"), {})
        path = self.write("old.csv", "sku,on_hand\nold-a,4\n")
        for options in (("--dry-run",), ()):
            figures, words = self.figures(path, "--overwrite", *options)
            self.assertEqual(figures, told(1, changed=1))
            self.assertIn("line 2: old-a stays retired; to sell it, use holdfast stock set --reactivate\n", words)
        self.assertEqual(self.stocks("old-"), {})

    def test_a_list_that_changed_nothing_is_known_too(self):
        self.holdfast("stock", "set", "equal-a", "10")
        path = self.write("equal.csv", "sku,on_hand\nequal-a,10\n")
        self.assertEqual(self.figures(path, "--overwrite")[0], told(1, unchanged=1))
        self.holdfast("order", "sell", "equal-1", "equal-a=3")
        self.assertEqual(self.figures(path, "--overwrite")[0], told(1, unchanged=1))
        self.assertEqual(self.stocks("equal-"), {("equal-a", 1): (7, 0)})

    def test_what_was_counted(self):
        for sku in ("counted-a", "counted-b", "counted-c"):
            self.holdfast("stock", "set", sku, "10")
        self.holdfast("count", "open", "counted")
        path = self.write("counted.csv", "Article;Qty;Shelf\ncounted-a;4;1\ncounted-b;0;2\ncounted-a;5;3\ncounted-x;1;3\n")
        self.holdfast("count", "submit", "counted", "--file", path, status=USAGE)  # when?
        opened = int(time.time())
        wait_until(lambda: int(time.time()) > opened, "the clock stands still")  # or the count would precede the stock levels
        now = time.strftime("%Y-%m-%d %H:%M:%S.001")  # never a full minute, which would stand for all of it
        submit = ("count", "submit", "counted", "--file", path, "--counted-at", now, "-o", "json")
        run = self.holdfast(*submit, status=REFUSED)
        self.assertEqual(json.loads(run.stdout), {"skus": 3, "submitted": 2, "refused": 1})
        self.assertIn("line 5: counted-x: SKU_NOT_FOUND", run.stderr)
        self.holdfast("order", "sell", "counted-1", "counted-a=2")
        self.holdfast("stock", "set", "counted-x", "1")
        self.assertEqual(json.loads(self.holdfast(*submit).stdout), {"skus": 3, "submitted": 3, "refused": 0})
        lines = [json.loads(line) for line in self.holdfast("count", "show", "counted", "-o", "json").stdout.splitlines()[1:]]
        self.assertEqual({line["sku"]: (line["expected"], line["counted"]) for line in lines if line["sku"] != "counted-x"},
                         {"counted-a": (10, 9), "counted-b": (10, 0)})
        late = self.write("late.jsonl", '{"sku": "counted-c", "counted": 11, "counted_at": "' + now + '", "warehouse": 2}\n')
        self.assertIn("is for warehouse 2", self.holdfast("count", "submit", "counted", "--file", late, status=USAGE).stderr)
        self.holdfast("count", "cancel", "counted")
        self.assertIn("COUNT_CLOSED", self.holdfast("count", "submit", "counted", "--file", path, "--counted-at", "now", status=REFUSED).stderr)

    def test_what_was_counted_in_the_minute_of_a_change(self):
        """Nobody can tell whether the shelf was looked at before it or after it."""
        for sku in ("minute-a", "minute-b"):
            self.holdfast("stock", "set", sku, "10")
        self.holdfast("count", "open", "minute", "minute-a", "minute-b")
        # After the opening: a minute that had ended before it would be refused for that reason instead.
        self.holdfast("stock", "adjust", "minute-a", "+1", "--reason", "RECEIVE")
        changed = json.loads(self.holdfast("stock", "get", "minute-a", "-o", "json").stdout)["stock"]["updated_at"][:16]
        path = self.write("minute.csv", f"sku,counted,counted_at\nminute-a,9,{changed}Z\nminute-b,9,{self.time_ahead(5)}\n")
        run = self.holdfast("count", "submit", "minute", "--file", path, "-o", "json", status=REFUSED)
        self.assertEqual(json.loads(run.stdout), {"skus": 2, "submitted": 1, "refused": 1})
        self.assertIn("line 2: minute-a was sold or moved in the same minute as its counted_at", run.stderr)
        # On the command line all is refused.
        run = self.holdfast("count", "submit", "minute", "minute-a=9", "--counted-at", changed + "Z", status=REFUSED)
        self.assertIn(": minute-a; nothing was submitted", run.stderr)

    def test_a_version_keeps_what_was_sold_meanwhile(self):
        path = self.write("version.csv", "sku,on_hand\nversion-a,10\nversion-b,10\n")
        self.figures(path)
        version = json.loads(self.holdfast("stock", "get", "version-a", "-o", "json").stdout)["stock"]["version"]
        self.holdfast("order", "reserve", "version-1", "version-b=1")
        self.holdfast("order", "deduct", "version-1")
        path = self.write("version.csv", f"sku,on_hand,version\nversion-a,12,{version}\nversion-b,12,{version}\nversion-c,3,\n")
        for dry_run in (("--dry-run",), ()):
            figures, words = self.figures(path, "--overwrite", *dry_run, status=REFUSED)
            self.assertEqual(figures, told(3, created=1, changed=1, refused=1))
            self.assertIn("line 3: version-b has changed since the export and now has 9 on hand", words)
        self.assertEqual(self.stocks("version-"), {("version-a", 1): (12, 0), ("version-b", 1): (9, 0), ("version-c", 1): (3, 0)})
        # 0 is the version of a stock that is not there.
        figures, words = self.figures(self.write("new.csv", "sku,on_hand,version\nversion-a,5,0\n"), "--overwrite", status=REFUSED)
        self.assertEqual(figures, told(1, refused=1))
        self.assertIn("version-a has changed since", words)

    def test_a_bad_line_changes_nothing(self):
        before = self.last_index()
        rows = "".join(f"bad-{number},{number}\n" for number in range(50)) + "".join(f"bad-{number},six\n" for number in range(50, 80))
        run = self.holdfast("import", self.write("bad.csv", "sku,on_hand\n" + rows), status=USAGE)
        self.assertEqual(run.stdout, "")
        self.assertIn('bad.csv: line 52: on_hand "six" is not a whole number; write only digits, without a unit\n', run.stderr)
        self.assertRegex(run.stderr, r"and 10 more lines\n.*30 invalid lines; nothing was changed\n$")
        self.assertEqual(run.stderr.count("\n"), 24)
        for text in ("sku,price\nbad-1,3\n", "sku,on_hand,safety_stock\nbad-1,3,-1\n", "", "[1,2]\n"):
            self.holdfast("import", self.write("bad.csv", text), status=USAGE)
        self.assertEqual((self.stocks("bad-"), self.last_index()), ({}, before))

    def test_broken_off_and_given_again_while_orders_go_on(self):
        count = 60_000
        path = self.write("broken.csv", "sku,on_hand\n" + "".join(f"broken-{number:05d},10\n" for number in range(count)))
        process = harness.spawn([HOLDFAST, "import", path, "--endpoints", self.cluster.endpoints], stdout=subprocess.DEVNULL)
        self.addCleanup(process.kill)

        def begun():
            """The import is paused during each check, so it cannot finish while a slow check is running."""
            process.send_signal(signal.SIGCONT)
            time.sleep(0.05)
            process.send_signal(signal.SIGSTOP)
            return harness.holdfast("stock", "get", "broken-00000", endpoints=self.cluster.endpoints).returncode == DONE

        wait_until(begun, "the import does not begin", timeout=120)
        process.kill()
        process.wait(timeout=seconds(10))
        self.assertLess(len(self.stocks("broken-")), count, "the import was done before it could be broken off")
        self.holdfast("order", "reserve", "broken-1", "broken-00000=4")
        self.holdfast("order", "deduct", "broken-1")
        figures, _ = self.figures(path)
        self.assertEqual((figures["refused"], figures["created"] + figures["unchanged"]), (0, count))
        self.assertGreater(figures["unchanged"], 0)
        expected = {(f"broken-{number:05d}", 1): (10, 0) for number in range(count)}
        expected["broken-00000", 1] = (6, 0)
        self.assertEqual(self.stocks("broken-"), expected)


class Policies(FilesCase):
    def policies(self, prefix):
        """(on hand, low_stock_threshold, safety_stock) by SKU."""
        found = map(json.loads, self.holdfast("stock", "list", "-o", "json").stdout.splitlines())
        return {stock["sku"]: (stock["on_hand"], stock["low_stock_threshold"], stock["safety_stock"]) for stock in found if stock["sku"].startswith(prefix)}

    def test_a_new_list_brings_its_policies(self):
        path = self.write("kept.csv", "sku,on_hand,low_stock_threshold,safety_stock\nkept-a,10,5,2\nkept-b,10,,3\nkept-c,10,0,\n")
        self.assertEqual(self.figures(path, "--dry-run")[0], told(3, created=3))
        self.assertEqual(self.policies("kept-"), {})
        self.assertEqual(self.figures(path)[0], told(3, created=3))
        self.assertEqual(self.policies("kept-"), {"kept-a": (10, 5, 2), "kept-b": (10, 0, 3), "kept-c": (10, 0, 0)})
        # Whatever has become of them since, the same file changes nothing.
        self.holdfast("stock", "policy", "kept-a", "--low-stock", "7")
        self.holdfast("stock", "policy", "kept-c", "--low-stock", "1")
        self.holdfast("order", "sell", "kept-1", "kept-a=1")
        for options in ((), ("--overwrite",)):
            self.assertEqual(self.figures(path, *options)[0], told(3, unchanged=3))
        self.assertEqual(self.policies("kept-"), {"kept-a": (9, 7, 2), "kept-b": (10, 0, 3), "kept-c": (10, 1, 0)})

    def test_policies_of_stocks_that_are_there(self):
        for sku in ("shelf-a", "shelf-b", "shelf-c"):
            self.holdfast("stock", "set", sku, "10")
            self.holdfast("stock", "policy", sku, "--low-stock", "4", "--safety-stock", "1")
        path = self.write("shelf.csv", "sku,on_hand,low_stock_threshold,safety_stock\nshelf-a,10,4,0\nshelf-b,10,,\nshelf-c,12,6,1\n")
        stays = "line 2: shelf-a already has low_stock_threshold 4 and safety_stock 1; to set low_stock_threshold 4 and safety_stock 0, use --overwrite\n"
        for options in (("--dry-run",), ()):
            figures, words = self.figures(path, *options, status=REFUSED)
            self.assertEqual(figures, told(3, unchanged=1, refused=2))
            self.assertIn(stays, words)
        figures, words = self.figures(path, "--overwrite", "--dry-run")
        self.assertEqual(figures, told(3, changed=2, unchanged=1))
        self.assertIn("line 4: shelf-c has 10 on hand, and would be set to 12\n", words)
        self.assertIn("line 4: shelf-c has low_stock_threshold 4 and safety_stock 1, and would have low_stock_threshold 6 and safety_stock 1\n", words)
        self.assertEqual(self.figures(path, "--overwrite")[0], told(3, changed=2, unchanged=1))
        after = {"shelf-a": (10, 4, 0), "shelf-b": (10, 4, 1), "shelf-c": (12, 6, 1)}
        self.assertEqual(self.policies("shelf-"), after)
        self.holdfast("stock", "policy", "shelf-a", "--safety-stock", "9")
        self.assertEqual(self.figures(path, "--overwrite")[0], told(3, unchanged=3))
        self.assertEqual(self.policies("shelf-"), after | {"shelf-a": (10, 4, 9)})


class Holds(FilesCase):
    def test_open_holds_of_another_system(self):
        rows = "order,sku,quantity,since,until\nheld-1,held-a,2,{0},{1}\nheld-2,held-a,1,{0},{0}\nheld-1,held-b,1,{0},{1}\nheld-3,held-b,9,{0},{1}\n"
        path = self.write("holds.csv", rows.format("2026-01-01 10:00Z", "{until}").format(until=self.time_ahead(3600)))
        # The stock list comes first; whoever forgets it can mend that.
        figures, words = self.figures(path, status=REFUSED)
        self.assertEqual(figures, told_holds(4, 3, ended=1, refused=2))
        self.assertIn("line 3: order held-2 skipped: its hold expired at 2026-01-01", words)
        self.assertIn("line 2: order held-1: held-a has no stock level or is retired; import the stock list first\n", words)
        self.figures(self.write("held.csv", "sku,on_hand\nheld-a,5\nheld-b,5\n"))
        short = "line 5: order held-3: 9 of held-b requested, but "
        for options in (("--dry-run",), ()):
            figures, words = self.figures(path, *options, status=REFUSED)
            self.assertEqual(figures, told_holds(4, 3, held=1, ended=1, refused=1))
            self.assertIn(short, words)
        self.assertEqual(self.stocks("held-"), {("held-a", 1): (5, 2), ("held-b", 1): (5, 1)})
        self.assert_held_until("held-1")
        # Paid, and the file comes again.
        self.holdfast("stock", "set", "held-b", "20")
        self.holdfast("order", "deduct", "held-1")
        self.assertEqual(self.figures(path, "--dry-run")[0], told_holds(4, 3, held=1, unchanged=1, ended=1))
        self.assertEqual(self.figures(path)[0], told_holds(4, 3, held=1, unchanged=1, ended=1))
        self.assertEqual(self.figures(path)[0], told_holds(4, 3, unchanged=2, ended=1))
        self.assertEqual(self.stocks("held-"), {("held-a", 1): (3, 0), ("held-b", 1): (19, 9)})

    def test_a_hold_of_a_retired_stock(self):
        self.holdfast("stock", "set", "gone-a", "9")
        self.holdfast("stock", "retire", "gone-a")
        path = self.write("gone.csv", "order,sku,quantity\ngone-1,gone-a,2\n")
        for options in (("--dry-run",), ()):
            figures, words = self.figures(path, *options, status=REFUSED)
            self.assertEqual(figures, told_holds(1, 1, refused=1))
            self.assertIn("order gone-1: gone-a has no stock level or is retired; import the stock list first\n", words)

    def test_a_hold_without_an_end(self):
        self.holdfast("stock", "set", "open-a", "9")
        path = self.write("open.csv", f"order,sku,quantity,since\nopen-1,open-a,2,{self.time_ahead(-7200)}\n")
        figures, words = self.figures(path)
        self.assertEqual(figures, told_holds(1, 1, ended=1))
        self.assertIn("; for longer holds, use --ttl\n", words)
        self.assertEqual(self.figures(path, "--ttl", "3h")[0], told_holds(1, 1, held=1))

    def test_orders_that_are_there(self):
        """Whoever made them, and whatever has become of them: a dry run and the import come to the same, each time."""
        self.holdfast("stock", "set", "here-a", "99")
        for order in ("here-held", "here-long", "here-paid", "here-other"):
            self.holdfast("order", "reserve", order, "here-a=2")
        self.holdfast("order", "deduct", "here-paid")
        rows = "here-held,here-a,2,\nhere-long,here-a,2,{}\nhere-paid,here-a,2,\nhere-other,here-a,3,\nhere-new,here-a,2,\n"
        path = self.write("here.csv", "order,sku,quantity,until\n" + rows.format(self.time_ahead(7200)))
        for held, unchanged in ((2, 1), (0, 3)):
            for options in (("--dry-run",), ()):
                figures, words = self.figures(path, *options, status=REFUSED)
                self.assertEqual(figures, told_holds(5, 5, held=held, unchanged=unchanged, refused=2), options)
                self.assertIn("order here-paid: already exists and is DEDUCTED\n", words)
                self.assertIn("order here-other: already exists with different lines and was not changed\n", words)
        self.assert_held_until("here-long")

    def test_an_order_that_is_there_stays(self):
        self.holdfast("stock", "set", "kept-a", "9")
        self.holdfast("order", "reserve", "kept-1", "kept-a=2")
        path = self.write("kept.csv", "order,sku,quantity\nkept-1,kept-a,3\n")
        for options in (("--dry-run",), ()):
            figures, words = self.figures(path, *options, status=REFUSED)
            self.assertEqual(figures, told_holds(1, 1, refused=1))
            self.assertIn("order kept-1: already exists with different lines and was not changed\n", words)
        self.assertEqual(self.stocks("kept-"), {("kept-a", 1): (9, 2)})


class Exports(harness.TestCase):
    SKUS = ("=1+1", "+49", "-5", "@a", "'=x", " blank ", "536366.0", "#N/A", 'a,"b";c', "line\nbreak", "0012", "cr\u00e8me", "plain")

    def test_a_new_cluster_from_an_export(self):
        first = self.open_cluster(1)
        second = self.open_cluster(1)
        directory = WORK.new("export")
        stub = first.leader().stubs.ledger
        for number, sku in enumerate(self.SKUS):
            run = harness.holdfast("stock", "set", sku, 10 + number, "--warehouse", 1 + number % 2, endpoints=first.endpoints)
            self.assertEqual(run.returncode, DONE, run.stderr)
        self.assertEqual(harness.holdfast("order", "reserve", "o", "plain=1", endpoints=first.endpoints).returncode, DONE)
        self.assertEqual(harness.holdfast("stock", "policy", "=1+1", "--low-stock", "3", "--safety-stock", "2", endpoints=first.endpoints).returncode, DONE)
        self.assertEqual(harness.holdfast("stock", "policy", "plain", "--backorder-limit", "50", endpoints=first.endpoints).returncode, DONE)
        stocks = list_all(stub.ListStock, ledger_pb2.ListStockRequest(page_size=1000), "stocks")
        for name in ("stock.csv", "stock.jsonl"):
            path = directory / name
            run = harness.holdfast("export", "stock", path, *(["--json"] if name.endswith("jsonl") else []), endpoints=first.endpoints)
            self.assertEqual((run.returncode, run.stdout, run.stderr), (DONE, "", ""))
            self.assertEqual(sorted(file.name for file in directory.iterdir() if file.suffix == ".part"), [])
            exact = ["--exact-ids"] if name.endswith("jsonl") else []
            run = harness.holdfast("import", path, "-o", "json", *exact, endpoints=second.endpoints)
            self.assertEqual(run.returncode, DONE, run.stderr)
            found = list_all(second.leader().stubs.ledger.ListStock, ledger_pb2.ListStockRequest(page_size=1000), "stocks")
            self.assertEqual([self.content(stock) for stock in found], [self.content(stock) for stock in stocks])
        # What is held moves along, until the same time.
        self.assertEqual(harness.holdfast("order", "reserve", "p", "plain=2", "@a=1@2", "--ttl", "2h", endpoints=first.endpoints).returncode, DONE)
        self.assertEqual(harness.holdfast("order", "deduct", "p", "plain=1", endpoints=first.endpoints).returncode, DONE)
        self.assertEqual(harness.holdfast("order", "release", "unseen", endpoints=first.endpoints).returncode, DONE)
        waits = ("order", "reserve", "w", "plain=40", "--allow-backorder", "--ttl", "30d")
        self.assertEqual(harness.holdfast(*waits, endpoints=first.endpoints).returncode, DONE)
        path = directory / "orders.csv"
        self.assertEqual(harness.holdfast("export", "orders", path, endpoints=first.endpoints).returncode, DONE)
        for dry, held, unchanged in ((["--dry-run"], 3, 0), ([], 3, 0), ([], 0, 3)):
            run = harness.holdfast("import", path, "-o", "json", *dry, endpoints=second.endpoints)
            self.assertEqual(run.returncode, DONE, run.stderr)
            told = json.loads(run.stdout)
            self.assertEqual((told["lines"], told["orders"], told["held"], told["unchanged"]), (4, 3, held, unchanged))
        old, new = (self.open_orders(cluster) for cluster in (first, second))
        self.assertEqual({name: order[0] for name, order in old.items()}, {"o": {"plain": 1}, "p": {"plain": 1, "@a": 1}, "w": {"plain": 40}})
        for name, (lines, end) in old.items():
            self.assertEqual(new[name][0], lines)
            self.assertAlmostEqual(new[name][1], end, delta=seconds(2))
        rows = [json.loads(line) for line in harness.holdfast("export", "orders", "--all", "--json", endpoints=first.endpoints).stdout.splitlines()]
        self.assertEqual([(row["order_id"], row["quantity"], row["deducted"]) for row in rows], [("o", 1, 0), ("p", 1, 0), ("p", 1, 1), ("w", 40, 0)])
        # No cell is a formula, and the file says that it is UTF-8.
        text = (directory / "stock.csv").read_bytes().decode()
        self.assertTrue(text.startswith("\ufeffsku,warehouse,on_hand,"))
        for row in csv.reader(io.StringIO(text[1:], newline="")):
            self.assertNotIn(row[0][0], "=+-@")

    def test_warehouses_move_to_a_new_cluster(self):
        first, second = self.open_cluster(1), self.open_cluster(1)
        directory = WORK.new("export")

        def holdfast(cluster, *arguments, status=DONE):
            run = harness.holdfast(*arguments, endpoints=cluster.endpoints)
            self.assertEqual(run.returncode, status, run.stderr)
            return run

        def figures(path, *arguments, status=DONE):
            run = holdfast(second, "import", path, "-o", "json", *arguments, status=status)
            return [json.loads(run.stdout)[name] for name in ("lines", "created", "changed", "unchanged", "refused")], run.stderr

        def listed(cluster):
            found = map(json.loads, holdfast(cluster, "warehouse", "list", "-o", "json").stdout.splitlines())
            return [[each[name] for name in ("warehouse", "name", "address", "contact", "kind", "enabled")] for each in found]

        holdfast(first, "warehouse", "put", 2, "--name", "=North", "--address", 'Way 1,\n"x"', "--disable")
        holdfast(first, "warehouse", "put", 70000, "--name", "\u00e9", "--contact", "ann", "--kind", "STORE")
        for name, options in (("warehouses.csv", ()), ("warehouses.jsonl", ("--json",))):
            path = directory / name
            holdfast(first, "export", "warehouses", path, *options)
            is_new = name.endswith("csv")
            self.assertEqual(figures(path, "--dry-run")[0], [2, 2 * is_new, 0, 2 * (not is_new), 0])
            self.assertEqual(figures(path)[0], [2, 2 * is_new, 0, 2 * (not is_new), 0])
            self.assertEqual(listed(second), listed(first))
        # What people have said since stays, unless the file is to be right.
        holdfast(second, "warehouse", "put", 2, "--enable")
        counts, words = figures(path, status=REFUSED)
        self.assertEqual(counts, [2, 0, 0, 1, 1])
        self.assertIn("line 1: warehouse 2 already exists with different values; to change it", words)
        counts, words = figures(path, "--overwrite", "--dry-run")
        self.assertEqual(counts, [2, 0, 1, 1, 0])
        self.assertIn("would be changed", words)
        self.assertEqual(figures(path, "--overwrite")[0], [2, 0, 1, 1, 0])
        self.assertEqual(listed(second), listed(first))
        bad = directory / "bad.csv"
        bad.write_text(f"warehouse,enabled,name\n3,perhaps,x\n4,yes,{'y' * 256}\n5,no,\n5,no,\n0,1,\n")
        words = holdfast(second, "import", bad, status=USAGE).stderr
        for each in ("must be yes or no", "longer than 255 bytes", "is a duplicate of line 4", "line 6", "nothing was changed"):
            self.assertIn(each, words)
        bad.write_text("sku,warehouse,enabled\nTEAPOT,3,1\n")
        self.assertIn("is not allowed in a list of warehouses", holdfast(second, "import", bad, status=USAGE).stderr)
        self.assertEqual(listed(second), listed(first))

    def content(self, stock):
        return stock.sku, stock.warehouse, stock.on_hand, stock.low_stock_threshold, stock.safety_stock, stock.backorder_limit

    def open_orders(self, cluster):
        """What is held and until when, by order."""
        found = map(json.loads, harness.holdfast("order", "list", "-o", "json", endpoints=cluster.endpoints).stdout.splitlines())
        return {
            order["order_id"]: (
                {line["sku"]: line["open"] for line in order["lines"]},
                calendar.timegm(time.strptime(order["expires_at"][:19], "%Y-%m-%dT%H:%M:%S")),
            )
            for order in found
        }

    def test_all_pages(self):
        cluster = self.open_cluster(1)
        directory = WORK.new("export")
        count = 2_300
        (directory / "in.csv").write_text("sku,on_hand\n" + "".join(f"s{number:04d},{number}\n" for number in range(count)))
        self.assertEqual(harness.holdfast("import", directory / "in.csv", endpoints=cluster.endpoints).returncode, DONE)
        for number in range(250):  # one stock whose history has several pages
            self.change(cluster, number)
        rows = list(csv.DictReader(io.StringIO(harness.holdfast("export", "stock", endpoints=cluster.endpoints).stdout)))
        self.assertEqual([(row["sku"], int(row["on_hand"])) for row in rows], [(f"s{number:04d}", number + 250 * (number == 7)) for number in range(count)])
        self.assertTrue(all(int(row["log_index"]) >= int(row["last_index"]) > 0 for row in rows))
        rows = list(csv.DictReader(io.StringIO(harness.holdfast("export", "history", endpoints=cluster.endpoints).stdout)))
        self.assertEqual([row["sku"] for row in rows], sorted([f"s{number:04d}" for number in range(count)] + ["s0007"] * 250))
        self.assertEqual([int(row["on_hand_after"]) for row in rows if row["sku"] == "s0007"], list(range(7, 258)))
        lines = [json.loads(line) for line in harness.holdfast("export", "history", "--json", endpoints=cluster.endpoints).stdout.splitlines()]
        self.assertEqual([(line["sku"], line["log_index"]) for line in lines], [(row["sku"], int(row["log_index"])) for row in rows])
        self.assertEqual((lines[0]["op"], lines[0]["reason"]), ("SET", "IMPORT"))

    def test_histories_that_go_on_from_each_other(self):
        cluster = self.open_cluster(1)
        directory = WORK.new("export")

        def run(*arguments, status=DONE):
            run = harness.holdfast(*arguments, endpoints=cluster.endpoints)
            self.assertEqual(run.returncode, status, run.stderr)
            return run

        def rows(name):
            return list(csv.DictReader(io.StringIO((directory / name).read_text(encoding="utf-8-sig"), newline="")))

        run("stock", "set", "=a", 10)
        run("stock", "set", "b", 10)
        run("stock", "policy", "b", "--low-stock", 5, "--safety-stock", 1)
        run("export", "history", directory / "1.csv")
        run("order", "sell", "o", "b=6")
        run("stock", "set", "c", 1)
        run("export", "history", directory / "2.jsonl", "--json", "--after", directory / "1.csv")
        told = run("export", "history", directory / "3.csv", "--after", directory / "2.jsonl").stderr
        self.assertRegex(told, "no changes since .*2.jsonl; no file was written\n$")
        self.assertFalse((directory / "3.csv").exists())
        run("stock", "adjust", "=a", 1, "--reason", "RECEIVE")
        run("export", "history", directory / "3.csv", "--after", directory / "2.jsonl")
        second = [json.loads(line) for line in (directory / "2.jsonl").read_text().splitlines()]
        self.assertEqual([(row["sku"], row["op"], row["low_stock_threshold"], row["safety_stock"]) for row in second],
                         [("b", "DEDUCT", 0, 0), ("b", "LOW_STOCK", 5, 1), ("c", "SET", 0, 0)])
        self.assertEqual([(row["sku"], row["op"]) for row in rows("3.csv")], [("'=a", "ADJUST")])
        # All together have each change once.
        run("export", "history", directory / "all.csv")
        parts = [(row["sku"], int(row["log_index"]), int(row["sub"])) for row in [*rows("1.csv"), *second, *rows("3.csv")]]
        self.assertEqual(sorted(parts), sorted((row["sku"], int(row["log_index"]), int(row["sub"])) for row in rows("all.csv")))
        # The last file is not to be lost, nor taken for what it isn't.
        self.assertIn("would overwrite the --after file", run("export", "history", directory / "1.csv", "--after", directory / "1.csv", status=USAGE).stderr)
        run("export", "stock", directory / "stock.csv")
        run("export", "history", "--after", directory / "stock.csv", status=USAGE)
        self.assertEqual([row["op"] for row in rows("1.csv")], ["SET", "SET", "POLICY"])

    def change(self, cluster, number):
        result = cluster.leader().stubs.ledger.AdjustStock(adjust_stock("s0007", 1, f"change-{number}"))
        self.assertEqual(verdict_name(result.verdict), "OK")

    def test_no_cluster_leaves_the_file_as_it_was(self):
        path = WORK.new("export") / "stock.csv"
        path.write_text("before")
        run = harness.holdfast("export", "stock", path, "--timeout", "300ms", endpoints="127.0.0.1:1")
        self.assertEqual((run.returncode, path.read_text(), len(list(path.parent.iterdir()))), (3, "before", 1))


class Faults(harness.TestCase):
    def test_the_leader_is_killed(self):
        cluster = self.open_cluster(3)
        count = 40_000
        path = WORK.new("faults") / "stock.csv"
        path.write_text("sku,on_hand\n" + "".join(f"k{number:05d},{number}\n" for number in range(count)))
        leader = cluster.leader()
        process = harness.spawn([HOLDFAST, "import", path, "--endpoints", cluster.endpoints], stdout=subprocess.DEVNULL)
        self.addCleanup(process.kill)
        wait_until(lambda: harness.holdfast("stock", "get", "k00000", endpoints=cluster.endpoints).returncode == DONE, "the import does not begin")
        leader.kill()
        self.assertEqual(process.wait(timeout=seconds(60)), DONE)
        leader.start()
        cluster.wait_ready()
        found = list_all(cluster.leader().stubs.ledger.ListStock, ledger_pb2.ListStockRequest(page_size=1000), "stocks")
        self.assertEqual([(stock.sku, stock.on_hand) for stock in found], [(f"k{number:05d}", number) for number in range(count)])
        cluster.check_sound()


if __name__ == "__main__":
    harness.main()
