#!/usr/bin/python3
"""The command line refuses what would change the wrong thing, and warns about other probable mistakes."""

import datetime
import re
import shlex
import subprocess
import sys
import urllib.request
from unittest import mock

import harness
from import_case import DONE, REFUSED, USAGE, ImportCase
from read_relay import ReadRelay
from secured_node import SecuredNode

sys.path.append(str(harness.SOURCES / "tests" / "manual"))
from mistakes import warnings_in

DENIED = UNREACHED = 3
STORE = "sku,on_hand\nA,7\n"


class MistakeCase(ImportCase):
    def setUp(self):
        super().setUp()
        self.add_stock()

    def add_stock(self):
        self.batch(
            "warehouse put 1 --name Main",
            "warehouse put 2 --name Store",
            "stock set A 100",
            "stock set B 100 --warehouse 2",
        )

    def do(self, command, status=DONE):
        return self.holdfast(*shlex.split(command), status=status)

    def batch_of(self, *lines):
        return f"batch {self.write(chr(10).join(lines))}"

    def batch(self, *lines):
        return self.do(self.batch_of(*lines))

    def quiet(self, command):
        run = self.do(command)
        self.assertEqual(warnings_in(run.stderr), [], command)
        return run.stdout

    def warned(self, command, message):
        run = self.do(command)
        self.assertEqual([message in each for each in warnings_in(run.stderr)], [True], f"{command}: {run.stderr}")
        return run.stdout

    def refused(self, command, message):
        before = self.json_lines("stock", "list")
        run = self.do(command, USAGE)
        self.assertIn(message, run.stderr)
        self.assertEqual((run.stdout, self.json_lines("stock", "list")), ("", before))
        return run.stderr


class UnusedWarehouse(MistakeCase):
    def form(self, line):
        return line

    def refused_twice(self, line, message):
        self.refused(f"{self.form(line)} --request-id refused -o json", message)
        return self.refused(f"{self.form(line)} --request-id refused", message)

    def applied_once(self, line):
        command = f"{self.form(line)} --request-id '{line}'"
        self.assertNotIn("already applied", self.quiet(command))
        self.assertIn("already applied", self.quiet(command))

    def test_an_order_in_two_warehouses(self):
        for verb in ("release", "deduct"):
            self.do(f"order reserve {verb} A=1@1 B=2@2 --confirm")
            message = self.refused_twice(f"order {verb} {verb} --warehouse Store", "also has units in warehouse 1")
            self.quiet(re.search(r"command: holdfast (.*)", message)[1])
            self.assertEqual(self.levels("reserved"), {"A": 1, "B@2": 0})
            self.refused_twice(f"order {verb} {verb} --warehouse 2", "but none in warehouse 2")
            self.applied_once(f"order {verb} {verb} --warehouse 1")
        self.assertEqual(self.levels(), {"A": 99, "B@2": 98})

    def test_an_order_in_one_warehouse_or_with_lines_or_unknown(self):
        self.batch("order reserve one B=2@2", "order reserve two A=1 B=2@2")
        self.applied_once("order deduct one --warehouse 2")
        self.applied_once("order release two B=2 --warehouse 2")
        forced = self.form("order deduct two --warehouse 1 --force") + " --request-id forced"
        self.quiet(forced)
        # The closed order looks the same as one whose released units could still be sold.
        self.assertIn("already applied", self.warned(forced, "the whole order"))
        self.applied_once("order release unknown --warehouse 2")
        self.assertIn("ORDER_NOT_FOUND", self.do(self.form("order deduct other --warehouse 2"), REFUSED).stdout)

    def test_a_late_payment_after_expiry(self):
        self.batch("order reserve p A=1 B=2@2 --ttl 1s", "order release p A=1", "order reserve o A=1 B=2@2 --ttl 1s")
        harness.wait_until(lambda: not any(self.levels("reserved").values()), "the holds to expire", 60)
        for option in ("--reacquire", "--force"):
            self.refused_twice(f"order deduct o --warehouse 2 {option}", "B=2@2")
        self.quiet(self.form("order deduct p --warehouse 2 --reacquire"))
        self.assertEqual(self.levels(), {"A": 100, "B@2": 98})

    def test_a_late_payment_after_a_release(self):
        self.batch("order reserve o B=2@2", "order release o")
        for option in ("--reacquire", "--force"):
            self.refused_twice(f"order deduct o --warehouse 1 {option}", "but none in warehouse 1")
        self.applied_once("order deduct o --warehouse 2 --reacquire")

    def test_a_late_payment_with_an_unknown_effect(self):
        for order, first, levels in (
            ("o", "order release o A=1", {"A": 100, "B@2": 98}),
            ("p", "order deduct p B=1@2", {"A": 99, "B@2": 96}),
        ):
            with self.subTest(first):
                self.batch(f"order reserve {order} A=1 B=2@2", first, f"order release {order}")
                self.warned(self.form(f"order deduct {order} --warehouse 2 --reacquire"), "the whole order")
                self.assertEqual(self.levels(), levels)

    def test_a_return(self):
        self.batch("order sell o A=1", "order sell p A=1", "order sell both A=1 B=1@2")
        self.refused_twice("order return o --all --warehouse 2", "--to 2")
        self.applied_once("order return o --all --warehouse 1")
        self.applied_once("order return p --all --warehouse 2 --to 2")
        self.warned(self.form("order return both --all --warehouse 2"), "the whole order")
        self.assertEqual(self.levels(), {"A": 99, "A@2": 1, "B@2": 100})

    def test_a_receipt(self):
        self.batch(
            "transfer ship po A=5 --to 1 --from-outside",
            *(f"transfer ship t{i} B=1@2 --to 1" for i in (1, 2)),
            "transfer ship both A=1 B=1@2 --to 3",
        )
        self.refused_twice("transfer receive po --warehouse 2", "--to 2")
        self.refused_twice("transfer receive t1 --warehouse 3", "--to 3")
        self.applied_once("transfer receive po --warehouse 2 --to 2")
        self.applied_once("transfer receive t1 --warehouse 1")
        self.applied_once("transfer receive t2 --warehouse 2")
        self.warned(self.form("transfer receive both --warehouse 2"), "the whole transfer")
        self.assertEqual(self.levels(), {"A": 99, "A@2": 5, "A@3": 1, "B": 2, "B@2": 97, "B@3": 1})

    def test_a_retry_of_what_an_earlier_release_sent(self):
        """That release sent the same request with and without the option."""
        self.batch("order reserve o A=1 B=1@2", "order sell p A=1", "transfer ship t A=1 --to 1 --from-outside")
        for i, line in enumerate(("order deduct o", "order return p --all", "transfer receive t")):
            self.do(f"{self.form(line)} --request-id {i}")
            self.assertIn("already applied", self.quiet(f"{self.form(line + ' --warehouse 2')} --request-id {i}"))


class UnusedWarehouseInBatch(UnusedWarehouse):
    def form(self, line):
        return self.batch_of(line)

    def test_earlier_lines_of_the_batch(self):
        self.do("order reserve o A=1 B=2@2")
        deduct = "order deduct o --warehouse 2"
        self.refused(self.batch_of("order sell other A=1", "order confirm o", deduct), ":3: --warehouse")
        self.warned(self.batch_of("order release o A=1", deduct), "the whole order")
        self.assertEqual(self.levels(), {"A": 100, "B@2": 98})


class Retirement(MistakeCase):
    def setUp(self):
        super().setUp()
        self.batch("stock set A 20 --warehouse 2", "stock set A 30 --warehouse 3", "stock set AB 1")

    def test_a_sku_in_several_warehouses(self):
        self.refused(self.batch_of("stock retire A"), "--warehouse")
        self.refused("stock retire B -o json", "on sale in warehouse 2")
        self.quiet("stock retire A --warehouse 2")
        message = self.refused("stock retire A --request-id r", "on sale in warehouse 3")
        command = re.search(r"run: holdfast (.*)", message)[1] + " --request-id r"
        self.assertRegex(self.quiet(command), r"^OK, retired in all warehouses\nSKU.*\n(A .*retired\n){3}$")
        self.assertEqual(self.levels(), {"AB": 1, "B@2": 100})
        listed = self.json_lines("stock", "list", "--include-retired")
        self.assertEqual([each["retired"] for each in listed], [True, True, True, False, False])
        self.assertEqual([each["replayed"] for each in self.json_lines(*command.split())], [True] * 3)

    def test_a_sku_that_is_on_sale_only_in_the_default_warehouse(self):
        self.batch("stock retire A --warehouse 2", "stock retire A --warehouse 3")
        self.quiet("stock retire A")
        self.quiet("stock retire AB --request-id r")
        self.assertEqual(self.levels(), {"B@2": 100})
        self.do("stock set B 1")
        self.quiet("stock retire B --warehouse 1")

    def test_what_all_warehouses_refuses(self):
        self.refused("stock retire A --all-warehouses --warehouse 2", "cannot be used together")
        self.refused(self.batch_of("stock retire A --all-warehouses"), "cannot be used in a batch")
        self.assertIn("SKU_NOT_FOUND", self.do("stock retire NONE --all-warehouses", REFUSED).stderr)

    def test_a_stock_level_is_created_meanwhile(self):
        relay = ReadRelay(self, self.endpoints, "SumStock")
        relay.after_read.append(lambda: self.do("stock set A 5 --warehouse 4"))
        run = harness.holdfast("stock", "retire", "A", "--all-warehouses", endpoints=relay.address)
        self.assertEqual(run.returncode, REFUSED)
        self.assertIn("gone on sale in warehouse 4", run.stderr)
        self.quiet("stock retire A --all-warehouses")
        self.assertEqual(self.levels(), {"AB": 1, "B@2": 100})


class Pool(MistakeCase):
    """Warehouse 1 has 2 of POT and 100 of A. Warehouse 2 has 3 of POT and 100 of B."""

    def setUp(self):
        super().setUp()
        self.batch("stock set POT 2", "stock set POT 3 --warehouse 2", "pool put all 1,2")

    def refusals(self, lines):
        """Yields the first line of each command's output, and its table rows."""
        order = f"o {lines} --pool all"
        for command in (f"order reserve {order}", f"order sell {order}", f"stock check {lines} --sources 1,2", None):
            run = self.do(command or self.batch_of(f"order reserve {order}"), REFUSED)
            first, *rows = run.stdout.splitlines()
            self.assertNotIn("does not exist", first)
            yield first, [row.split() for row in rows if not row.startswith(("SKU", "nothing"))]

    def test_only_the_shortage_is_named(self):
        for lines, available in (("POT=9 B=1", "3"), ("B=1 POT=9", "3"), ("B=1 POT=9 --split-lines", "5")):
            for first, rows in self.refusals(lines):
                self.assertEqual(rows, [["POT", "9", available]])
                self.assertNotIn("--split", first)

    def test_the_split_that_works_is_suggested(self):
        for lines, option, expected in (
            ("A=1 B=1", "--split", []),
            ("B=1 POT=4", "--split-lines", [["POT", "4", "3"]]),
        ):
            for first, rows in self.refusals(lines):
                self.assertEqual((re.findall(r"--split\S*", first), rows), ([option], expected))
            self.quiet(f"stock check {lines} --pool all {option}")

    def test_a_line_that_names_its_warehouse(self):
        for first, rows in self.refusals("POT=3@1 B=1"):
            self.assertEqual(rows, [["POT", "1", "3", "2", "INSUFFICIENT_STOCK"]])
            self.assertNotIn("--split", first)

    def test_a_purchase_limit(self):
        until = datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=9)
        for _, rows in self.refusals(f"POT=2 --limit c=1 --limit-until {until}"):
            self.assertEqual(rows, [["POT", "1", "2", "1", "LIMIT_EXCEEDED"]])


class Files(MistakeCase):
    def test_the_warehouse_of_a_file(self):
        self.assert_imports(STORE, {"A@2": 7}, "--warehouse", "Store")
        self.assert_imports(STORE, {"A": 7}, "--warehouse", 1, "--overwrite")
        rows = "sku,warehouse,on_hand\nC,2,1\nD,,5\nE,Store,9\n"
        for other in ("1", "0", "Main"):
            self.assert_stops(f"{rows}F,{other},2\n", "line 5: the row is for warehouse 1", "--warehouse", 2)
        self.assert_stops("sku,Magazyn,on_hand\nC,Main,1\n", "--map warehouse=", "--warehouse", 2)
        self.assert_stops("sku,name\nA,Apple\n", "--warehouse applies only", "--warehouse", 2)
        self.assert_stops(rows, "cannot be used together", "--warehouse", 2, "--empty-warehouse", 1)
        self.assert_imports(rows, {"C@2": 1, "D@2": 5, "E@2": 9}, "--warehouse", 2)
        self.load("order,sku,quantity\no,A,3\n", "--warehouse", 2)
        self.assertEqual(self.levels("reserved")["A@2"], 3)

    def test_a_location_that_no_row_has(self):
        self.assert_stops("order,sku,quantity\no,A,3\n", "use --warehouse", "--location", "Store=2")
        command = f"import {self.write(STORE)} --overwrite --location Store=2"
        self.refused(command, "use --warehouse")
        self.warned(f"{command} --empty-warehouse 2", "--location has no effect")
        self.assertEqual(self.levels(), {"A": 100, "A@2": 7, "B@2": 100})
        self.warned(f"{command},Main=1", "--location has no effect")
        self.assertEqual(self.levels()["A"], 7)
        self.write("sku,warehouse,on_hand\nC,1,3\n")
        self.quiet(command)

    def test_lists_add_up(self):
        pens = "Art,Shelf,quantity\nPEN,5,500\n"
        self.assert_stops(pens, "for the second time", "--map", "sku=Art,sku=Shelf")
        self.assert_imports(pens, {"PEN": 5}, "--map", "on_hand=Shelf", "--map", "sku=Art")
        self.assert_imports(pens, {"500": 5}, "--map", "on_hand=Shelf,sku=Art", "--map", "SKU=quantity")
        unread = "sku,on_hand,Order ref,Stock location\nC,1,o,2\nD,4,p,3\n"
        self.assert_stops(unread, '--ignore "Stock location"', "--ignore", "Order ref")
        self.assert_imports(unread, {"C": 1, "D": 4}, "--ignore", "Order ref", "--ignore", "Stock location")
        rows = "sku,warehouse,on_hand\nE,East,1\nF,West,5\nG,East,9\nH,East,2\n"
        options = "--location East=1,West=1, --location West=2 --skip-rows G --skip-rows H"
        self.assert_stops(rows, "--location: expected", "--location", "East", "--location", "West=2")
        self.assert_stops(rows, "the maximum is 4096", *["--ignore", "x" * 3000] * 2)
        self.assert_imports(rows, {"E": 1, "F@2": 5}, *options.split())

    def test_a_report_does_not_overwrite_costs(self):
        for content in ("Prices\nArt;Cost\nA;2\n", '{"sku":"A","cost":2}\n', "sku,unit_cost\nA,2\n"):
            costs = self.write(content)
            self.refused(f"report abc {costs}", "with --costs")
            self.assertEqual(costs.read_text(), content)
        self.refused(f"report value {costs} --costs {costs}", "would overwrite")
        self.refused(f"count due {costs}", "would overwrite")
        self.do("item put A --name Cost")
        report = self.directory / "report.csv"
        value = f"value --costs {costs}"
        for kind in (f"{value} -o json", f"{value} -o json", value, value, "abc", "abc", "turnover", "abc"):
            self.quiet(f"report {kind} {report}")
        self.assertIn("abc_class", report.read_text())

    def test_an_export_refuses_formats_that_it_cannot_write(self):
        self.refused(f"export stock {self.directory}/x.ods", "cannot write the .ods format")
        self.refused(f"export history {self.directory}/x.xlsx", "cannot write the .xlsx format")
        self.quiet(f"export stock {self.directory}/x.csv")
        self.assertIn("\nA,1,100,", (self.directory / "x.csv").read_text())


class Options(MistakeCase):
    def test_a_repeated_option(self):
        repeated = "stock set A 5 --warehouse 1 --warehouse 2"
        self.refused(repeated, '--warehouse is given twice, as "1" and "2"')
        self.refused(self.batch_of("stock set B 1 --warehouse 2", repeated), ":2: --warehouse is given twice")
        self.quiet("stock set A 5 --warehouse 2 --warehouse 2")
        self.quiet("--timeout 1m order reserve o A=1 --ttl 1m --ttl 60s --actor a --actor b --timeout 2m")

    def test_an_empty_variable(self):
        self.refused(f"import {self.write(STORE)} --overwrite --request-id --dry-run", "--request-id requires a value")
        self.refused("order reserve o A=1 --remark --confirm", "--remark requires a value")
        self.refused("--request-id --wide order reserve o A=1", "--request-id requires a value")
        self.quiet("order reserve o A=1 --remark=--confirm")
        self.assertEqual(self.json_lines("stock", "history", "A")[-1]["remark"], "--confirm")

    def test_minutes_for_months(self):
        for command in ("stock policy A --min-shelf-life ", "report expiring --within ", "settings history_retention="):
            self.warned(command + "84m", "84m means minutes")
            self.quiet(command + "84d")
            self.quiet(command + "1h24m")
        self.quiet("settings default_ttl=15m")


class Names(MistakeCase):
    def test_new_stock_in_an_unregistered_warehouse(self):
        self.batch("order sell o A=1", "order sell p A=2", "transfer ship t A=1 --to 2")
        store = self.write(STORE)
        for number, command in enumerate(
            (
                "order return o --all --to",
                "transfer receive t --to",
                "order return p A=1 --as damaged --to",
                "stock set A 1 --warehouse",
                "order sell till A=1 --force --warehouse",
                "order reserve market A=1 --force --confirm --warehouse",
                "stock transfer A=1 --to",
                "transfer ship u A=1 --to",
                f"import {store} --warehouse",
                f"import {store} --as-of now --warehouse",
            ),
            22,
        ):
            self.warned(f"{command} {number}", f"warehouse {number} is not registered")
            self.assertIn(f"A@{number}", self.levels())
        self.warned(f"import {store} --dry-run --warehouse 99", "warehouse 99 is not registered")
        self.quiet("order return p --all --to 22")
        self.quiet("order sell known A=1@22 NEW=1@2 --force")
        self.quiet("stock set A 9 --warehouse 22")
        self.quiet("stock transfer A=1 --to 2")
        self.write("sku,warehouse,on_hand\nA,Harbour,1\n")
        self.quiet(f"import {store} --create-warehouses --dry-run")

    def test_a_ledger_without_registered_warehouses(self):
        self.endpoints = self.open_cluster(1).endpoints
        self.quiet("stock set A 1 --warehouse 7")
        self.do("warehouse put 7 --name Store")
        self.quiet("stock set A 1")

    def test_reads_that_find_nothing(self):
        self.batch(
            "stock set MILK 5 --lot L1", "count open c", "transfer ship t A=1 --to 2", "quota put A web --quantity 1"
        )
        costs = self.write("sku,cost\nA,1\n")
        reports = (
            "expiring",
            "expiring --date-check",
            "abc",
            "best-sellers",
            "turnover",
            "reorder",
            "rates",
            "accuracy",
            "movements",
        )
        lists = ["stock list", "lot list", "export stock", "export history", f"report value --costs {costs}"]
        lists += [f"report {each}" for each in reports]
        others = (
            "stock history",
            "stock movements",
            "quota list",
            "count due",
            "order list --sku A",
            "lot trace MILK L1",
        )
        for command, name in (
            ("lot list MILK l1", 'lot "l1"'),
            ("lot list MILK l1 --recalled", 'lot "l1"'),
            ("lot list MIL L1 --warehouse Main", 'SKU "MIL"'),
            ("order list --sku a", 'SKU "a"'),
            ("quota list a", 'SKU "a"'),
            ("quota list --channel wbe", 'channel "wbe"'),
            *((f"{each} --warehouse 99", 'warehouse "99"') for each in (*lists, *others)),
            *((f"{each} --sku-prefix Z", 'prefix "Z"') for each in (*lists, "item search")),
        ):
            with self.subTest(command):
                self.warned(command, f"{name} is unknown, or outside your scope")

    def test_empty_results_for_known_names(self):
        self.batch(
            "lot put NEW L1 --expires 2099-01-01",
            "item put CUP --name Cup",
            "warehouse put 3 --name Empty",
            "stock set OLD 0 --warehouse 4",
            "stock retire OLD --warehouse 4",
            "quota put A web --quantity 1",
        )
        for command in (
            "lot list NEW L1",
            "lot list CUP",
            "lot list OLD --warehouse 4",
            "stock list --warehouse 3 --sku-prefix A",
            "quota list B --channel web",
        ):
            self.assertLessEqual(len(self.quiet(command).splitlines()), 1)

    def test_an_actor_without_changes_gets_a_hint_without_a_second_search(self):
        def searches():
            with urllib.request.urlopen(f"http://{self.endpoints}/metrics", timeout=harness.seconds(10)) as reply:
                return sum(map(int, re.findall(r'_count{method="[^"]*ListHistory".* (\d+)', reply.read().decode())))

        before = searches()
        self.assertIn('no changes by "nobody-" were found', self.do("stock history --actor nobody-").stderr)
        self.assertEqual(searches() - before, 1)

    def lookups(self):
        with urllib.request.urlopen(f"http://{self.endpoints}/metrics", timeout=harness.seconds(10)) as reply:
            return re.findall(r'.*method="[^"]*(?:ListWarehouses|BatchGetStock)".*', reply.read().decode())

    def test_json_batches_and_reads_with_rows_make_no_lookup(self):
        before = self.lookups()
        self.quiet("stock list --warehouse 2")
        self.quiet("stock list --warehouse 99 -o json")
        self.quiet("export stock --warehouse 99 --json")
        self.quiet("stock transfer A=1 --to 22 -o json")
        self.quiet(self.batch_of("stock transfer A=1 --to 23"))
        self.assertEqual(self.lookups(), before)
        self.warned("stock list --warehouse 99", "unknown")
        self.assertNotEqual(self.lookups(), before)


class FailedLookups(MistakeCase):
    def test_only_a_lookup_that_guards_the_stock_stops_the_command(self):
        self.batch("order reserve o A=1 B=1@2", "transfer ship t A=5 --to 1 --from-outside")
        self.environment = {"STAND_IN_NO_LOOKUPS": "1"}
        with mock.patch.object(harness, "HOLDFAST", harness.BUILD / "tests/unit/cluster/holdfast_faults"):
            self.warned("order deduct o --warehouse 2", "the whole order")
            self.assertIn("not executed", self.do("transfer receive t", UNREACHED).stderr)
            self.warned(self.batch_of("transfer receive t --warehouse 2 --yes"), "the whole transfer")
            self.quiet("stock list --warehouse 99")
            self.quiet("stock set A 1 --warehouse 22")
        self.assertEqual(self.levels(), {"A": 104, "A@22": 1, "B@2": 99})


class ScopedUser(MistakeCase):
    def setUp(self):
        self.node = SecuredNode(self)
        self.endpoints, self.directory = self.node.address, self.node.directory
        self.environment = {"HOLDFAST_TOKEN": self.node.admin}
        self.add_stock()

    def use_role(self, role):
        self.environment = {"HOLDFAST_TOKEN": self.node.add_token("ann", role)}

    def test_a_warehouse_without_lines(self):
        self.batch("order reserve own B=1@2", "order reserve both A=1 B=2@2", "transfer ship t A=5 --to 2")
        self.use_role("stock@2")
        self.refused("transfer receive t --warehouse 3", "--to 3")
        self.quiet("transfer receive t --warehouse 2")
        self.use_role("sell@2")
        self.quiet("order deduct own --warehouse 2")
        self.assertEqual(self.node.denied_calls(), {})
        self.assertIn("specify the lines", self.do("order release both --warehouse 2", DENIED).stderr)
        self.assertEqual(self.levels("reserved"), {"A@2": 0, "B@2": 2})

    def test_retiring_in_warehouses_outside_the_scope(self):
        self.do("stock set B 1")
        self.use_role("stock@1")
        self.do("stock retire B --all-warehouses", DENIED)
        self.assertEqual(self.levels(), {"A": 100, "B": 1})
        self.assertIn("cannot check the command", self.do("stock retire A").stderr)
        self.quiet("stock retire B --warehouse 1")

    def test_names_outside_the_scope(self):
        self.use_role("read@2")
        self.warned("lot list A", 'SKU "A" is unknown, or outside your scope')
        self.quiet("lot list B --warehouse 2")
        self.use_role("read:B")
        self.warned("lot list B L1", 'lot "L1" is unknown, or outside your scope')
        self.warned("stock list --warehouse 99", 'warehouse "99" is unknown, or outside your scope')
        self.assertEqual(self.node.denied_calls(), {})

    def test_new_stock(self):
        self.use_role("stock@22")
        self.warned("stock set A 1 --warehouse 22", "warehouse 22 is not registered")
        self.use_role("stock@2")
        self.quiet("stock set A 1 --warehouse 2")
        self.quiet("transfer ship t B=1@2 --to 23")  # the user may not read the destination
        self.assertEqual(self.levels(), {"A@2": 1, "B@2": 99})


class AdminToken(harness.TestCase):
    def test_a_token_without_access_control(self):
        token = harness.WORK.new("token") / "admin.token"
        token.write_text("0123456789abcdef0123\n")
        token.chmod(0o600)
        (node,) = self.open_cluster(1, flags=("--admin-token", token, "--access", "off")).nodes
        self.assertIn("--admin-token has no effect", node.log_events("options")[0]["message"])
        for access, count in (("off", 1), ("on", 0)):
            command = [*map(str, node.command()[:-1]), access, "--check-config"]
            run = subprocess.run(command, capture_output=True, text=True, check=True)
            self.assertEqual(len(warnings_in(run.stderr)), count, run.stderr)


if __name__ == "__main__":
    harness.main()
