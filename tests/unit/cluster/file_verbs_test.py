"""The verbs of `holdfast` that read files, against a real node (stand_in.py): that an import sends each row once, and that a replay does
exactly what its definition says, held against a second reading of it in a few lines of Python.

usage: file_verbs_test.py PROGRAM [unittest argument]...
"""
import csv
import gzip
import io
import os
import pathlib
import subprocess
import tempfile
import time
import unittest

import saved_files
from stand_in import PROGRAM, environment, harness, holdfast, lines_of, made_orders


def expected_replay(text, stock):
    """Figures and final stocks of a replay with one client."""
    invoices = {}
    stocks = {}
    for row in csv.DictReader(io.StringIO(text)):
        stocks[row["stock_code"]] = stock
        invoices.setdefault(row["invoice"], []).append((row["stock_code"], int(row["quantity"])))
    figures = dict(orders=0, granted=0, refused=0, skipped=0, returned_units=0, units_sold=0)
    for invoice, lines in invoices.items():
        sums = {}
        for sku, quantity in lines:
            quantity = -quantity if invoice.startswith("C") else quantity
            if quantity > 0:
                sums[sku] = sums.get(sku, 0) + quantity
        if not sums:
            figures["skipped"] += 1
        elif invoice.startswith("C"):
            for sku, quantity in sums.items():
                stocks[sku] += quantity
                figures["returned_units"] += quantity
        else:
            granted = all(stocks[sku] >= quantity for sku, quantity in sums.items())
            figures["orders"] += 1
            figures["granted" if granted else "refused"] += 1
            for sku, quantity in sums.items() if granted else ():
                stocks[sku] -= quantity
                figures["units_sold"] += quantity
    return figures, stocks


def got_returns(text):
    """How many invoices return something."""
    rows = csv.DictReader(io.StringIO(text))
    return len({row["invoice"] for row in rows if row["invoice"].startswith("C") and int(row["quantity"]) < 0})


def doubtful_returns(text):
    """How many invoices begin with C and have quantities above 0 only."""
    signs = {}
    for row in csv.DictReader(io.StringIO(text)):
        signs.setdefault(row["invoice"], set()).add((int(row["quantity"]) > 0) - (int(row["quantity"]) < 0))
    return sum(invoice.startswith("C") and 1 in found and -1 not in found for invoice, found in signs.items())


class Replay(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.TemporaryDirectory()
        self.addCleanup(self.directory.cleanup)

    def path(self, name):
        return os.path.join(self.directory.name, name)

    def replay(self, text, *args, **env):
        with open(self.path("orders.csv"), "w", newline="", encoding="utf-8") as file:
            file.write(text)
        return holdfast("replay", self.path("orders.csv"), "-o", "json", *args, STAND_IN_STATE=self.path("state"), **env)

    def stocks(self):
        with open(self.path("state"), encoding="utf-8") as file:
            return {sku: (int(on_hand), int(reserved)) for sku, on_hand, reserved in (line.rstrip("\n").rsplit(" ", 2) for line in file)}

    def assert_exact(self, text, stock, *args):
        result = self.replay(text, "--stock", str(stock), *args)
        self.assertEqual(result.returncode, 0, result.stderr)
        figures, stocks = expected_replay(text, stock)
        doubtful = doubtful_returns(text)
        self.assertEqual(b"the prefix C marks a return" in result.stderr, doubtful > 0, result.stderr)
        self.assertEqual(result.stderr.count(b"\n"), int(doubtful > 0), result.stderr)
        (got,) = lines_of(result)
        self.assertEqual({key: got[key] for key in figures}, figures)
        self.assertEqual(list(got), ["orders", "granted", "refused", "skipped", "returned_units", "units_sold", "seconds",
                                     "orders_per_s", "lines_per_s", "p50_ms", "p99_ms", "max_ms"])
        self.assertEqual(self.stocks(), {sku: (on_hand, 0) for sku, on_hand in stocks.items()})
        return got

    def test_one_client_does_what_the_definition_says(self):
        refusals = 0
        for seed in range(4):
            for stock in (0, 1, 7, 40, 1000000):
                got = self.assert_exact(made_orders(seed, invoices=60), stock)
                refusals += 0 < got["refused"] < got["orders"]
        self.assertGreater(refusals, 4, "the files are too tame to tell granted from refused")

    def test_batches_change_nothing(self):
        for batch in (2, 7, 100, 10000):
            self.assert_exact(made_orders(9), 30, "--batch", str(batch))

    def test_a_batch_beyond_the_limits_is_split(self):
        # 30 orders of 900 lines: 27,000 lines, and SKUs so long that a call of 10,000 lines would pass 4 MiB.
        rows = [f"t,{order},{'x' * 240}-{line},1" for order in range(30) for line in range(900)]
        text = "time,invoice,stock_code,quantity\n" + "\n".join(rows) + "\n"
        self.assert_exact(text, 20, "--batch", "30")
        rows = [f"t,C{order},s{line},-1" for order in range(3) for line in range(9000)]
        self.assert_exact("time,invoice,stock_code,quantity\n" + "\n".join(rows) + "\n", 0, "--batch", "3")

    def test_many_clients_keep_the_sums(self):
        text = made_orders(3, invoices=2000)
        figures, stocks = expected_replay(text, 60)
        for args in (["--clients", "64"], ["--clients", "16", "--batch", "5"], ["--clients", "16384"]):
            result = self.replay(text, "--stock", "60", *args, STAND_IN_SHUFFLE="1")
            self.assertEqual(result.returncode, 0, result.stderr)
            (got,) = lines_of(result)
            self.assertEqual(got["orders"], figures["orders"])
            self.assertEqual(got["orders"], got["granted"] + got["refused"])
            self.assertEqual((got["skipped"], got["returned_units"]), (figures["skipped"], figures["returned_units"]))
            after = self.stocks()
            self.assertEqual(set(after), set(stocks))
            self.assertTrue(all(on_hand >= 0 and reserved == 0 for on_hand, reserved in after.values()))
            self.assertEqual(sum(on_hand for on_hand, _ in after.values()),
                             60 * len(stocks) + got["returned_units"] - got["units_sold"])

    def test_a_file_without_orders(self):
        self.assert_exact("time,invoice,stock_code,quantity\n", 5)
        self.assert_exact("time,invoice,stock_code,quantity\nt,1,x,-1\n", 5)

    def test_gzip(self):
        text = made_orders(5, invoices=50)
        path = self.path("orders.csv.gz")
        with gzip.open(path, "wb") as file:
            file.write(text.encode())
        result = holdfast("replay", path, "--stock", "9", "-o", "json")
        figures, _ = expected_replay(text, 9)
        (got,) = lines_of(result)
        self.assertEqual({key: got[key] for key in figures}, figures)

    def test_standard_input(self):
        for text, status, word in ((made_orders(5, invoices=50), 0, b""), ("x\n", 2, b"standard input: line 1: missing header")):
            result = subprocess.run([PROGRAM, "replay", "-", "--stock", "9", "-o", "json"], input=text.encode(), env=environment(), capture_output=True, timeout=60, check=False)
            self.assertEqual(result.returncode, status, result.stderr)
            self.assertIn(word, result.stderr)

    def test_it_stops_at_an_order_that_was_there(self):
        text = "time,invoice,stock_code,quantity\nt,1,x,1\nt,2,x,1\nt,3,x,1\n"
        # Command 1 is the SetStock, then Reserve and Deduct of each order.
        for fault in ("REPLAYED:4", "ORDER_DEDUCTED:4", "ORDER_CONFLICT:4", "ORDER_EXPIRED:4"):
            result = self.replay(text, "--stock", "9", STAND_IN_FAULT=fault)
            self.assertEqual(result.returncode, 1)
            self.assertEqual(result.stdout, b"")
            self.assertRegex(result.stderr, b"order 2 already exists .*another client created it during this replay")
        self.assertEqual(self.stocks()["x"], (8, 0), "it went on after the failure")

    def assert_refused(self, text, words, *args, **env):
        """Exit status 1 with these words, and the ledger is as it was."""
        before = {f"sku-{number:06d}": number for number in range(int(env["STAND_IN_STOCKS"]))}
        result = self.replay(text, *args, **env)
        self.assertEqual((result.returncode, result.stdout), (1, b""))
        self.assertIn(words, result.stderr)
        self.assertIn(b"nothing was changed", result.stderr)
        self.assertEqual({sku: on_hand for sku, (on_hand, _) in self.stocks().items() if on_hand > 0}, {sku: n for sku, n in before.items() if n > 0})

    def test_stocks_that_are_there_stay_as_they_are(self):
        text = "time,invoice,stock_code,quantity\n" + "".join(f"t,1,sku-{number:06d},1\n" for number in range(9, 0, -1))
        self.assert_refused(text, b"already have stock levels: sku-000004, sku-000003, sku-000002 and 1 more; ", "--stock", "7", STAND_IN_STOCKS="5")
        result = self.replay(text, "--stock", "7", "--overwrite", STAND_IN_STOCKS="5")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(self.stocks(), {"sku-000000": (0, 0)} | {f"sku-{number:06d}": (6, 0) for number in range(1, 10)})

    def test_held_units_and_orders_that_are_there_are_never_overwritten(self):
        text = "time,invoice,stock_code,quantity\n" + "".join(f"t,{number},sku-000008,1\n" for number in range(40))
        hold = {"STAND_IN_STOCKS": "9", "STAND_IN_HOLD": "shop-1:sku-000008:5"}
        self.assert_refused(text, b"5 units of sku-000008 are reserved, more than --stock 4", "--stock", "4", "--overwrite", **hold)
        self.assertEqual(self.stocks()["sku-000008"], (8, 5))
        self.assertEqual(self.replay(text, "--stock", "5", "--overwrite", **hold).returncode, 0)
        hold["STAND_IN_HOLD"] = "39:sku-000008:5"
        self.assert_refused(text, b"orders in this file already exist: 39; ", "--stock", "50", "--overwrite", **hold)

    def test_a_dry_run_changes_nothing(self):
        text = made_orders(6)
        figures, stocks = expected_replay(text, 10**6)
        result = self.replay(text, "--stock", "1000000", "--dry-run")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(lines_of(result), [{
            "lines": text.count("\n") - 1, "orders": figures["orders"], "returns": got_returns(text), "skipped": figures["skipped"],
            "units_ordered": figures["units_sold"], "returned_units": figures["returned_units"], "skus": len(stocks), "existing_skus": 0,
            "existing_orders": 0}])
        self.assertTrue(all(on_hand == 0 for on_hand, _ in self.stocks().values()))
        result = self.replay("time,invoice,stock_code,quantity\nt,1,sku-000003,1\n", "--stock", "9", "--dry-run", STAND_IN_STOCKS="5")
        self.assertEqual((result.returncode, lines_of(result)[0]["existing_skus"]), (1, 1))
        self.assertIn(b"use --overwrite", result.stderr)

    def test_a_replay_after_a_retry_is_our_own(self):
        text = "time,invoice,stock_code,quantity\nt,1,x,1\nt,2,x,1\n"
        for command in (4, 5):
            result = self.replay(text, "--stock", "9", STAND_IN_FAULT=f"RETRIED:{command}")
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertEqual(lines_of(result)[0]["granted"], 2)

    def test_any_other_refusal_stops_it(self):
        text = "time,invoice,stock_code,quantity\nt,1,x,1\nt,C2,x,-1\n"
        for command, word in ((1, b"the stock of x"), (2, b"order 1: Reserve"), (3, b"order 1: Deduct"), (4, b"return C2")):
            result = self.replay(text, "--stock", "9", STAND_IN_FAULT=f"OVERFLOW:{command}")
            self.assertEqual(result.returncode, 1, command)
            self.assertIn(word, result.stderr)
            self.assertIn(b"OVERFLOW", result.stderr)

    def test_no_answer_has_its_exit_codes(self):
        text = "time,invoice,stock_code,quantity\nt,1,x,1\nt,C2,x,-1\n"
        for command in (1, 2, 3, 4):
            result = self.replay(text, "--stock", "9", STAND_IN_FAULT=f"UNREACHABLE:{command}")
            self.assertEqual(result.returncode, 3, result.stderr)
            result = self.replay(text, "--stock", "9", STAND_IN_FAULT=f"OUTCOME_UNKNOWN:{command}")
            self.assertEqual(result.returncode, 4, result.stderr)
            self.assertIn(b"made-by-the-library", result.stderr)

    def test_a_bad_file_sends_nothing(self):
        for text, word in ((b"time,invoice,stock_code,quantity\nt,1,x,1\nt,1,x\n", b"line 3: the row has 3 cells"),
                           (b"x\n", b"line 1: missing header"), (b"", b"empty"),
                           (b"time,invoice,stock_code,quantity\nt,1,x,9007199254740991\nt,1,x,1\n", b"exceeds 2^53-1")):
            path = self.path("bad.csv")
            with open(path, "wb") as file:
                file.write(text)
            result = holdfast("replay", path, "--stock", "1", STAND_IN_STATE=self.path("state"))
            self.assertEqual(result.returncode, 2)
            self.assertIn(word, result.stderr)
            self.assertIn(b"bad.csv", result.stderr)
            self.assertFalse(os.path.exists(self.path("state")), "a client was opened")


class FilesAsPeopleSaveThem(unittest.TestCase):
    """Each form in saved_files.py gives the result of the clean file, or an error that says what to do."""

    def replay(self, content, *args):
        with tempfile.TemporaryDirectory() as directory:
            path, state = pathlib.Path(directory) / "orders.csv", pathlib.Path(directory) / "state"
            path.write_bytes(content if isinstance(content, bytes) else content.encode())
            result = holdfast("replay", str(path), "--stock", "100", "-o", "json", *args, STAND_IN_STATE=str(state))
            figures = {name: value for line in lines_of(result) for name, value in line.items() if isinstance(value, int)}
            return result, figures, state.read_text(encoding="utf-8") if state.exists() else None

    def test_equivalent_forms(self):
        _, figures, stocks = self.replay(saved_files.CLEAN)
        self.assertEqual((figures["units_sold"], figures["returned_units"], figures["refused"]), (18, 2, 1))
        for name, content in saved_files.EQUIVALENT.items():
            with self.subTest(name):
                result, got, state = self.replay(content)
                self.assertEqual((got, state), (figures, stocks), result.stderr)

    def test_other_orders(self):
        for name, (content, units) in saved_files.OTHER_ORDERS.items():
            with self.subTest(name):
                _, got, _ = self.replay(content)
                self.assertEqual((got["units_sold"], got["returned_units"]), units)

    def test_refused_forms(self):
        for name, (content, message) in saved_files.REFUSED.items():
            with self.subTest(name):
                result, _, state = self.replay(content)
                self.assertEqual((result.returncode, state), (2, None))
                self.assertIn(message, result.stderr)

    def test_a_code_page_that_is_named(self):
        result, _, stocks = self.replay(saved_files.CP1252, "--encoding", "cp1252")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn("Crème brûlée 99 0\n", stocks)


class Import(unittest.TestCase):
    def run_import(self, text, *args, **env):
        with tempfile.TemporaryDirectory() as directory:
            path = pathlib.Path(directory) / "list"
            path.write_text(text, encoding="utf-8")
            result = holdfast("import", str(path), "-o", "json", *args, STAND_IN_STATE=f"{directory}/state", **env)
            state = pathlib.Path(directory) / "state"
            return result, state.read_text(encoding="utf-8") if state.exists() else None

    def test_every_row_is_sent_once(self):
        """Calls that are answered in any order, and more rows than go into one."""
        rows = {f"s{number}": number % 97 for number in range(12_345)}
        text = "sku,on_hand\n" + "".join(f"{sku},{on_hand}\n" for sku, on_hand in rows.items())
        result, state = self.run_import(text, STAND_IN_SHUFFLE="1")
        self.assertEqual((result.returncode, result.stderr.splitlines()[1:]), (0, [b"holdfast import: columns read: sku, on_hand"]))
        self.assertEqual(lines_of(result)[0]["created"], len(rows))
        self.assertEqual({line.split()[0]: int(line.split()[1]) for line in state.splitlines()}, rows)

    def test_lines_of_an_order_stand_apart(self):
        text = "order,sku,quantity\n" + "".join(f"{number % 700},sku-{3000 + number:06d},1\n" for number in range(2100)) + "0,sku-003000,1\n"
        result, state = self.run_import(text, STAND_IN_STOCKS="6000")
        _, columns, expiry = result.stderr.splitlines()
        self.assertEqual((result.returncode, columns), (0, b"holdfast import: columns read: order, sku, quantity"))
        self.assertRegex(expiry, rb"^holdfast import: 700 holds will expire ")
        told = lines_of(result)[0]
        self.assertEqual((told["lines"], told["orders"], told["held"]), (2101, 700, 700))
        held = {line.split()[0]: int(line.split()[2]) for line in state.splitlines() if not line.endswith(" 0")}
        self.assertEqual(held, {f"sku-{3000 + number:06d}": 1 + (number == 0) for number in range(2100)})

    def test_no_answer_has_its_exit_codes(self):
        text = "sku,on_hand\n" + "".join(f"s{number},1\n" for number in range(10))
        for fault, status in (("UNREACHABLE", 3), ("OUTCOME_UNKNOWN", 4)):
            result, _ = self.run_import(text, STAND_IN_FAULT=f"{fault}:5")
            self.assertEqual((result.returncode, result.stdout), (status, b""))
            self.assertRegex(result.stderr, rb"stopped after 9 of 10 stock levels: no node answered .*; run the same command again to resume\n$")

    def test_a_bad_file_sends_nothing(self):
        result, state = self.run_import("sku,on_hand\na,1\nb,x\n")
        self.assertEqual((result.returncode, result.stdout, state), (2, b"", None))
        self.assertRegex(result.stderr, rb'list: line 3: on_hand "x" is not .*\nholdfast import: 1 invalid line; nothing was changed\n$')

    def test_a_header_that_fits_no_list(self):
        """What is missing is told of the list that it comes closest to; of one that could be any, of a stock list."""
        for header, words in (("name,price", b"expected a line with the columns sku,on_hand above"), ("x", b"expected a line with the columns sku,on_hand above"),
                              ("product,qty", b"no column sku;"), ("sku,price", b"no column on_hand;"), ("order,qty", b"no column sku;"),
                              ("warehouse,name", b"no column enabled;"), ('{"name": "x", "price": 1}', b"the object has no field sku,on_hand;")):
            with self.subTest(header=header):
                result, state = self.run_import(header + "\n")
                self.assertEqual((result.returncode, result.stdout, state), (2, b"", None))
                self.assertIn(words, result.stderr)


class ShopTables(unittest.TestCase):
    """Tables as the databases of shops have them, and their programs write them: what is on hand, and which orders hold some."""

    SOON, PAST = (time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(time.time() + ahead)) for ahead in (600, -600))

    def setUp(self):
        self.directory = tempfile.TemporaryDirectory()
        self.addCleanup(self.directory.cleanup)

    def path(self, name):
        return os.path.join(self.directory.name, name)

    def run_import(self, text, *args, status=0, **env):
        """Figures that are not 0, the stocks there are by then, and the words."""
        pathlib.Path(self.path("table")).write_text(text, encoding="utf-8", newline="")
        zone = () if "--zone" in args else ("--zone", "UTC")
        result = holdfast("import", self.path("table"), "-o", "json", *zone, *args, STAND_IN_STATE=self.path("state"), **env)
        self.assertEqual(result.returncode, status, result.stderr)
        told = {name: value for line in lines_of(result) for name, value in line.items() if value and name not in ("seconds", "import_id")}
        state = pathlib.Path(self.path("state"))
        stocks = {line.split()[0]: (int(line.split()[1]), int(line.split()[2])) for line in state.read_text("utf-8").splitlines()} if state.exists() else {}
        return told, stocks, result.stderr.decode()

    def test_what_is_there_and_what_is_held(self):
        """As sqlite3 writes it. What can be sold, a calculated column, plays no part."""
        told, stocks, words = self.run_import(
            "product_id,total_quantity,reserved_quantity,available_quantity,created_at,updated_at\r\n"
            f'product-1,10,3,7,"{self.PAST}","{self.PAST}"\r\nproduct-2,5,0,5,"{self.PAST}","{self.PAST}"\r\n')
        self.assertEqual((told, stocks), ({"lines": 2, "created": 2}, {"product-1": (10, 0), "product-2": (5, 0)}))
        self.assertIn("is read as a stock list, with product_id as sku, total_quantity as on_hand\n", words)

    def test_what_is_left_and_what_is_held(self):
        """As psql writes it. What is held is on hand, too; of a stock that was oversold less than nothing is left."""
        told, stocks, words = self.run_import(
            "id,product_id,available_stock,reserved_stock,version,low_stock_threshold\n1,8c1f,7,3,12,5\n2,99aa,-2,3,12,\n")
        self.assertEqual((told, stocks), ({"lines": 2, "created": 2}, {"8c1f": (10, 0), "99aa": (1, 0)}))
        self.assertIn("; on_hand is available_stock plus reserved_stock\n", words)
        told, stocks, words = self.run_import("sku_id,available_stock,version\n1,-2,1\n", status=2)
        self.assertIn('available "-2" is negative', words)

    LOCKS = (
        "id\torder_sn\tstatus\tdetail\tlock_time\tcreated_at\tdeleted_at\n"
        f'1\tsn-1\t1\t[{{"goods_id": "sku-000008", "num": 2, "warehouse_id": 1}}, {{"Goods": "sku-000005", "Num": 1}}]\t{PAST}.475\t{PAST}\tNULL\n'
        f'2\tsn-2\t2\t[{{"goods_id": "sku-000008", "num": 5}}]\t{PAST}.475\t{PAST}\tNULL\n'
        f'3\tsn-3\t3\t[{{"goods_id": "sku-000008", "num": 5}}]\t{PAST}.475\t{PAST}\tNULL\n'
        f'4\tsn-4\t1\t[{{"goods_id": "sku-000008", "num": 5}}]\t{PAST}.475\t{PAST}\t{PAST}.475\n'
        f"5\tsn-5\t1\tNULL\t{PAST}.475\t{PAST}\tNULL\n")

    def test_locked_orders_with_their_goods_in_a_cell(self):
        """As mysql --batch writes it."""
        stock = "id\tgoods\tstocks\tversion\tlock_stocks\talert_threshold\tdeleted_at\n1\t421\t10\t7\t2\t10\tNULL\n2\t422\t9\t7\t0\tNULL\tNULL\n"
        told, stocks, words = self.run_import(stock + f"3\t423\t9\t7\t0\tNULL\t{self.PAST}.475\n")
        self.assertEqual((told, stocks), ({"lines": 2, "created": 2, "left_out": 1}, {"421": (10, 0), "422": (9, 0)}))
        self.assertIn("goods as sku, stocks as on_hand, alert_threshold as low_stock_threshold; if stocks excludes reserved", words)
        told, stocks, words = self.run_import(self.LOCKS, "--skip-paid", STAND_IN_STOCKS="9")
        self.assertEqual((told, stocks["sku-000008"], stocks["sku-000005"]), ({"lines": 2, "orders": 1, "held": 1, "left_out": 4}, (8, 2), (5, 1)))
        self.assertIn("is read as open holds, with order_sn as order, lock_time as since; times without a zone are read as +00:00", words)

    def test_what_is_left_and_a_list_of_what_is_held(self):
        pathlib.Path(self.path("locks")).write_text(self.LOCKS, encoding="utf-8")
        stock = "goods,stocks\nsku-000008,8\nsku-000005,0\n"
        told, stocks, words = self.run_import(stock, "--held", self.path("locks"))
        self.assertEqual((told, stocks), ({"lines": 2, "created": 2}, {"sku-000008": (10, 0), "sku-000005": (1, 0)}))
        self.assertIn(f"on_hand is stocks plus the units held in {self.path('locks')}\n", words)
        # What would be counted twice, or not at all, is refused, and so is a list that is none.
        for text, said in (("goods,stocks\nsku-000008,8\n", "an order holds sku-000005 in warehouse 1, which is missing from the stock list"),
                           ("goods,available_stock,reserved_stock\nsku-000008,8,2\nsku-000005,1,1\n", "reserved_stock already accounts for reserved units; omit --held"),
                           ("goods,total_stock\nsku-000008,8\nsku-000005,1\n", "total_stock already accounts for reserved units; omit --held"),
                           (self.LOCKS, "--held applies only to a stock list"),
                           ("goods,stocks\nsku-000008,-3\nsku-000005,1\n", 'on_hand "-3" plus 2 reserved gives -1 on hand, which is out of range')):
            with self.subTest(said):
                self.assertIn(said, self.run_import(text, "--held", self.path("locks"), status=2)[2])
        self.assertIn("no such file", self.run_import(stock, "--held", self.path("nowhere"), status=2)[2].lower())

    def test_reservations(self):
        """As psql writes them: those that are over are left out by their status, or by their end."""
        told, stocks, words = self.run_import(
            "id,product_id,order_id,quantity,status,expires_at,created_at\n"
            f"1,sku-000008,o1,2,active,{self.SOON}+00,{self.PAST}.123456+00\n2,sku-000008,o2,1,confirmed,{self.SOON}+00,{self.PAST}+00\n"
            f"3,sku-000008,o3,1,cancelled,{self.SOON}+00,{self.PAST}+00\n4,sku-000008,o4,1,active,{self.PAST}+00,{self.PAST}+00\n", "--skip-paid", STAND_IN_STOCKS="9")
        self.assertEqual((told, stocks["sku-000008"]), ({"lines": 2, "orders": 2, "held": 1, "ended": 1, "left_out": 2}, (8, 2)))
        self.assertIn("order o4 skipped: its hold expired at", words)

    def test_tables_that_are_none_of_them(self):
        for text, said in (("goods,quantity,operation_type,order_sn\n1,2,lock,sn\n", "indicates a change log"),
                           ("product_id,order_id,quantity,status\np,o,1,odd\n", 'status "odd" is not a known hold status'),
                           ("order_sn,status,detail\nsn,1,lots\n", 'detail "lots" is not an array of objects'),
                           ('order_sn,detail\nsn,"[{""goods"": 1, ""num"": 0}]"\n', 'line 2: the list of goods: line 1: quantity "0" is not between'),
                           ('order_sn,detail\nsn,"[{""goods"": 1}]"\n', "line 2: the list of goods: line 1: the object has no field quantity")):
            with self.subTest(said):
                told, stocks, words = self.run_import(text, status=2)
                self.assertEqual((told, stocks), ({}, {}))
                self.assertIn(said, words)

    def test_a_table_without_its_names(self):
        told, stocks, _ = self.run_import("1\t421\t10\t\\N\n2\t422\t0\t\\N\n", "--columns", "id,goods,stocks,deleted_at")
        self.assertEqual((told, stocks), ({"lines": 2, "created": 2}, {"421": (10, 0), "422": (0, 0)}))

    def test_zones(self):
        text = f"order,sku,quantity,until\no1,sku-000003,1,{self.SOON}\n"
        result, env = [], {"STAND_IN_STOCKS": "5"}
        for zone in ("UTC", "+01:00", "-01:00", "Asia/Shanghai"):
            told = self.run_import(text, "--dry-run", "--zone", zone, **env)[0]
            result.append((told.get("held", 0), told.get("ended", 0)))
        self.assertEqual(result, [(1, 0), (0, 1), (1, 0), (0, 1)])
        for zone in ("Asia/Nowhere", "+25:00", "../etc"):
            self.assertIn("--zone: unknown time zone", self.run_import(text, "--zone", zone, status=2)[2])


class Numbers(unittest.TestCase):
    """One is told as one, and many as many."""

    def assert_told(self, words, verb, text, *args, **env):
        with tempfile.TemporaryDirectory() as directory:
            path = pathlib.Path(directory) / "file.csv"
            path.write_text(text, encoding="utf-8")
            result = holdfast(*verb, str(path), *args, **env)
        self.assertIn(words, result.stderr.decode())

    def test_lines_that_are_wrong(self):
        for bad, words in ((21, "and 1 more line\n"), (22, "and 2 more lines\n")):
            self.assert_told(words, ("import",), "sku,on_hand\n" + "a,x\n" * bad)

    def test_what_was_done_before_it_stopped(self):
        for rows, words in ((1, "stopped after 0 of 1 stock level: "), (2, "stopped after 1 of 2 stock levels: ")):
            self.assert_told(words, ("import",), "sku,on_hand\n" + "".join(f"s{row},1\n" for row in range(rows)), STAND_IN_FAULT=f"UNREACHABLE:{rows}")
        for fault, words in (("OVERFLOW:4", "stopped after 1 order: "), ("OVERFLOW:2", "stopped after 0 orders: ")):
            self.assert_told(words, ("replay",), "time,invoice,stock_code,quantity\nt,1,x,1\nt,2,x,1\n", "--stock", "9", STAND_IN_FAULT=fault)

    def test_units(self):
        orders = "time,invoice,stock_code,quantity\nt,1,sku-000003,1\n"
        for stock, words in (("1", "them all to 1 unit, use"), ("2", "them all to 2 units, use")):
            self.assert_told(words, ("replay",), orders, "--stock", stock, STAND_IN_STOCKS="5")
        for held, words in (("1", "1 unit of sku-000003 is reserved"), ("2", "2 units of sku-000003 are reserved")):
            self.assert_told(words, ("replay",), orders, "--stock", "0", "--overwrite", STAND_IN_STOCKS="5", STAND_IN_HOLD=f"shop:sku-000003:{held}")

    def test_skus_of_a_count(self):
        for rows, words in (("still,5", "1 SKU was refused: "), ("still,5\nquiet,5", "2 SKUs were refused: ")):
            self.assert_told(words, ("count", "submit", "open", "--file"), f"sku,counted\n{rows}\n", "--counted-at", "now", given=["count open open"], STAND_IN_FAULT="COUNT_STALE:1")


if __name__ == "__main__":
    harness.main()
