#!/usr/bin/python3
"""`holdfast report`, and the metric that counts stock levels. tests/reports checks the figures themselves."""

import csv
import datetime
import io
import json
import re
import urllib.request

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, USAGE, ClusterCase
from harness import WORK, seconds, wait_until

FIRST_DAY = datetime.datetime.now().astimezone().date().replace(day=1)
LAST_DAY = FIRST_DAY - datetime.timedelta(days=1)
THIS_MONTH, LAST_MONTH = f"{FIRST_DAY:%Y-%m}", f"{LAST_DAY:%Y-%m}"


def words_of(text):
    return [" ".join(line.split()) for line in text.splitlines()]


class Reports(ClusterCase):
    def batch(self, *lines):
        self.holdfast("batch", "-", input="".join(f"{line}\n" for line in lines))

    def shop(self, prefix):
        """Three SKUs that sold 80, 15 and 5 units, net. Returns the option that selects them."""
        self.batch(*(f"stock set {prefix}{name} 100" for name in "abc"))
        self.batch(f"item put {prefix}a --name =Apple", f"order sell {prefix} {prefix}a=90 {prefix}b=15 {prefix}c=5")
        self.holdfast("order", "return", prefix, f"{prefix}a=10")
        return "--sku-prefix", prefix

    def rows(self, report, *arguments):
        return self.json_lines("report", report, *arguments)

    def policy(self, sku):
        stock = self.json_line("stock", "get", sku)["stock"]
        return stock["safety_stock"], stock["low_stock_threshold"]

    def test_table_csv_json_and_api_agree(self):
        mine = self.shop("same-")
        rows = self.rows("best-sellers", *mine)
        self.assertEqual(
            rows[0], {"sku": "same-a", "sold": 90, "returned": 10, "net_sold": 80, "available": 20, "name": "=Apple"}
        )
        self.assertEqual([row["net_sold"] for row in rows], [80, 15, 5])
        url = f"http://{self.cluster.leader().client_address}/holdfast.v1.Ledger/GetReport?kind=REPORT_KIND_BEST_SELLERS&skuPrefix=same-"
        with urllib.request.urlopen(url, timeout=seconds(10)) as reply:
            self.assertEqual([row["netSold"] for row in json.load(reply)["rows"]], [80, 15, 5])
        sheet = list(csv.DictReader(io.StringIO(self.holdfast("report", "best-sellers", "-", *mine).stdout)))
        self.assertEqual([(row["net_sold"], row["name"]) for row in sheet], [("80", "'=Apple"), ("15", ""), ("5", "")])
        table = self.holdfast("report", "best-sellers", "--limit", "1", *mine).stdout
        self.assertRegex(table, r"same-a +90 +10 +80 +20 +=Apple\n\(total\) +110 +10 +100 +200\n")
        self.assertIn("Showing 1 of 3 rows", table)
        self.assertEqual([row["net_sold"] for row in self.rows("best-sellers", "--totals", *mine)], [100])
        slowest = self.rows("turnover", "--ascending", *mine)[0]
        self.assertEqual((slowest["sku"], slowest["days_of_cover"]), ("same-c", 19))

    def test_an_export_follows_all_pages(self):
        path = WORK.new("reports") / "many.csv"
        skus = [f"many-{number:04}" for number in range(5001)]
        self.holdfast("import", "-", input="sku,on_hand\n" + "".join(f"{sku},1\n" for sku in skus))
        self.holdfast("report", "abc", path, "--sku-prefix", "many-")
        self.assertEqual([row["sku"] for row in csv.DictReader(io.StringIO(path.read_text("utf-8-sig")))], skus)

    def test_a_cycle_count_of_a_class_and_its_accuracy(self):
        mine = self.shop("abc-")
        self.assertEqual([row["abc_class"] for row in self.rows("abc", *mine)], ["A", "B", "C"])
        opening = ("report", "abc", "--class", "B", "--open-count")
        self.assertIn("--warehouse", self.holdfast(*opening, "week", *mine, status=USAGE).stderr)
        self.assertIn(
            "no count was opened", self.holdfast(*opening, "week", "--warehouse", "9", *mine, status=REFUSED).stderr
        )
        self.holdfast(*opening, "week", "--warehouse", "1", *mine)
        missing = self.holdfast("count", "show", "week", "--to-count").stdout
        self.assertEqual(re.findall(r"abc-\w", missing), ["abc-b"])
        self.holdfast("count", "submit", "week", "abc-b=83")
        self.holdfast("count", "post", "week")
        self.assertEqual(
            self.rows("accuracy", *mine),
            [
                {
                    "count_id": "week",
                    "warehouse": 1,
                    "lines": 1,
                    "exact_lines": 0,
                    "accuracy": 0,
                    "units_over": 0,
                    "units_short": 2,
                }
            ],
        )

    def test_reorder_applies_its_suggestions_and_they_can_be_undone(self):
        mine = "--sku-prefix", "order-"
        self.batch(
            "stock set order-a 1", "stock set order-b 85", "stock set order-new 900", "order sell new order-new=800"
        )
        self.batch(*(f"order sell week-{days} order-a=99 order-b=15 --occurred-at {days}d" for days in (1, 8, 15)))
        first = self.rows("reorder", *mine)[0]  # 99 units a week, with a deviation of 9.95
        self.assertEqual(
            [first[name] for name in ("suggested_safety_stock", "suggested_low_stock_threshold", "order_quantity")],
            [16, 99, 213],
        )
        self.assertIn(
            "1 stock level with nothing available",
            self.holdfast("report", "reorder", "--apply", *mine, status=REFUSED).stderr,
        )
        self.assertEqual(self.policy("order-b"), (0, 0))
        notes = self.holdfast("report", "reorder", "--apply", "--force", *mine).stderr
        self.assertEqual((self.policy("order-a"), self.policy("order-b")), ((16, 99), (6, 15)))
        self.assertIn("skipped 1 stock level with too little history", notes)
        self.assertEqual(self.policy("order-new"), (0, 0))
        self.assertIn("already as suggested", self.holdfast("report", "reorder", "--apply", *mine).stderr)
        self.holdfast("undo", re.search(r"holdfast undo (\S+)", notes)[1])
        self.assertEqual(self.policy("order-a"), (0, 0))
        self.holdfast("report", "reorder", "--apply", "--keep-safety-stock", *mine)
        self.assertEqual(self.policy("order-a"), (0, 115))
        self.assertIn("percentage", self.holdfast("report", "reorder", "--service-level", "0.95", status=USAGE).stderr)
        self.assertIn("write 14d", self.holdfast("report", "reorder", "--lead-time", "14", status=USAGE).stderr)

    def test_reorder_explains_short_history_and_ignored_deliveries(self):
        mine = "--sku-prefix", "pre-"
        self.batch(
            "stock set pre-a 0",
            "stock policy pre-a --backorder-limit 500",
            "order reserve pre pre-a=200 --allow-backorder --confirm",
            "transfer ship pre-soon pre-a=20 --to 1 --from-outside --expected 2d",
            "transfer ship pre-late pre-a=500 --to 1 --from-outside --expected 180d",
        )
        [row] = self.rows("reorder", *mine)
        self.assertEqual((row["order_quantity"], row["incoming_due"], row["note"]), (180, 20, "too little history"))
        table = self.holdfast("report", "reorder", *mine).stdout
        self.assertIn("ignores 500 incoming units", table)
        self.assertIn("Too little history for 1 stock level", table)

    def test_reorder_ignores_recalled_lots_in_transit(self):
        self.batch(
            "stock set recall-a 7 --lot GOOD=2 --lot BAD=4",
            "transfer ship recall recall-a=7 --to 2 --expected 2d",
            "stock policy recall-a --warehouse 2 --backorder-limit 20",
            "order reserve recall recall-a=20@2 --allow-backorder --confirm",
            "lot block recall-a BAD --reason RECALL",
        )
        [row] = self.rows("reorder", "--sku-prefix", "recall-", "--warehouse", "2")
        self.assertEqual((row["order_quantity"], row["incoming_due"]), (17, 3))

    def test_by_occurred(self):
        mine = "--sku-prefix", "by-", "--since", "7d", "--totals"
        self.batch("stock set by-a 9", "order sell by-old by-a=2 --occurred-at 8d", "order sell by-new by-a=1")
        for report in ("best-sellers", "turnover", "abc"):
            with self.subTest(report):
                self.assertEqual(self.rows(report, *mine)[0]["net_sold"], 3)
                self.assertEqual(self.rows(report, *mine, "--by", "occurred")[0]["net_sold"], 1)

    def costs(self, sku):
        path = WORK.new("costs") / "costs.csv"
        path.write_text(f"sku,unit_cost\n{sku},2\n")
        return "--costs", path, "--sku-prefix", sku

    def values(self, *options):
        return [(row["warehouse"], row["on_hand"], row["in_transit"]) for row in self.rows("value", *options)]

    def test_case_39_goods_in_transit_are_valued_separately(self):
        mine = self.costs("road")
        self.batch(
            "stock set road 10",
            "transfer ship road road=6 --to 2",
            "transfer ship road-supplier road=500 --to 2 --from-outside",
        )
        self.assertRegex(
            self.holdfast("report", "value", *mine).stdout, r"\(total\) +4 +8.00\n\(in transit\) +6 +12.00\n"
        )
        self.assertEqual(self.values(*mine), [(1, 4, 0), (2, 0, 6)])
        self.assertEqual(self.values(*mine, "--warehouse", "1"), [(1, 4, 0)])
        [totals] = self.rows("value", *mine, "--totals")
        self.assertEqual([totals[key] for key in ("on_hand", "value", "in_transit", "in_transit_value")], [4, 8, 6, 12])

        self.holdfast("transfer", "receive", "road", "road=2")
        then = self.json_line("stock", "get", "road", "--warehouse", "2")["stock"]["updated_at"]

        def is_later():
            self.holdfast("stock", "adjust", "road", "+1", "--reason", "RECEIVE", "--warehouse", "3")
            return self.json_line("stock", "get", "road", "--warehouse", "3")["stock"]["updated_at"] != then

        self.holdfast("stock", "set", "road", "0", "--warehouse", "3")
        wait_until(is_later, "ledger time does not advance", 10)
        self.holdfast("transfer", "receive", "road")
        self.assertEqual(self.values(*mine, "--warehouse", "2"), [(2, 6, 0)])
        self.assertEqual(self.values(*mine, "--warehouse", "2", "--at", then), [(2, 2, 4)])

    def test_value_by_occurred(self):
        mine = *self.costs("late"), "--by", "occurred", "--at"
        self.batch(
            "stock set late 10 --as-of 9d",
            "transfer ship late late=6 --to 2 --occurred-at 7d",
            "transfer receive late --occurred-at 5d",
            "order sell late late=1 --occurred-at 3d",
        )
        self.assertEqual(self.values(*mine, "8d"), [(1, 10, 0)])
        self.assertEqual(self.values(*mine, "6d"), [(1, 4, 0), (2, 0, 6)])
        self.assertEqual(self.values(*mine, "2d"), [(1, 3, 0), (2, 6, 0)])

    def test_units_leave_transit_wherever_and_whenever_they_end(self):
        mine = *self.costs("detour"), "--by", "occurred", "--at"
        self.batch(
            "stock set detour 100 --as-of 9d",
            "transfer ship detour detour=10 --to 2 --occurred-at 8d",
            "transfer receive detour detour=5 --to 3 --occurred-at 6d",
            "transfer receive detour detour=1 --discard --occurred-at 4d",
            "transfer cancel detour --lost --occurred-at 2d",
        )
        self.assertEqual(self.values(*mine, "7d"), [(1, 90, 0), (2, 0, 10)])
        self.assertEqual(self.values(*mine, "5d"), [(1, 90, 0), (3, 5, 0), (2, 0, 5)])
        self.assertEqual(self.values(*mine, "3d"), [(1, 90, 0), (3, 5, 0), (2, 0, 4)])
        self.assertEqual(self.values(*mine, "1d"), [(1, 90, 0), (3, 5, 0)])
        self.assertEqual(self.values(*mine, "7d", "--cut-off", "3d"), [])
        self.assertEqual(self.values(*mine, "60h", "--cut-off", "3d"), [(1, 90, 0), (3, 5, 0), (2, 0, 4)])
        movements = "--sku-prefix", "detour", "--warehouse", "1"
        [row] = self.rows("movements", *self.costs("detour")[:2], *movements)
        self.assertEqual([row[name] for name in ("closing", "lost_in_transit", "lost_in_transit_value")], [90, 4, 8])
        table = words_of(self.holdfast("report", "movements", *self.costs("detour")[:2], *movements).stdout)
        self.assertEqual(table[0], "SKU WH OPENING OUT SETS CLOSING VALUE LOST IN TRANSIT")

    def test_a_value_from_before_the_retention_of_transfers_is_incomplete(self):
        self.batch(*(f"stock set {level} --as-of 100d" for level in ("old-1 5", "old-2 5", "old-2 5 --warehouse 2")))
        for sku, at, is_incomplete in (("old-1", "91d", 0), ("old-2", "89d", 0), ("old-2", "91d", 1)):
            run = self.holdfast("report", "value", *self.costs(sku), "--by", "occurred", "--at", at, "-o", "json")
            self.assertEqual(json.loads(run.stdout.splitlines()[0])["transit_incomplete"], is_incomplete)
            self.assertEqual("incomplete: units that were in transit" in run.stderr, is_incomplete)

    def closed_value(self, sku, at):
        options = *self.costs(sku), "--by", "occurred", "--cut-off", "5d", "--at", at
        [totals] = self.rows("value", *options, "--totals")
        return [totals[name] for name in ("on_hand", "in_transit", "transit_incomplete")]

    def test_a_value_is_incomplete_once_a_reused_id_replaces_its_transfer(self):
        for sku, ending in (("weekly", "receive"), ("recalled", "cancel"), ("sunk", "cancel --lost")):
            with self.subTest(ending):
                ship = f"transfer ship {sku} {sku}=10 --to 2 --yes"
                self.batch(f"stock set {sku} 100 --as-of 4d", f"{ship} --occurred-at 3d", f"transfer {ending} {sku}")
                self.assertEqual(self.closed_value(sku, "2d"), [90, 10, 0])
                self.batch(ship, f"transfer receive {sku}")
                self.assertEqual(self.closed_value(sku, "2d"), [90, 0, 1])
                self.assertEqual(self.closed_value(sku, "84h"), [100, 0, 0])

    def test_transfers_that_were_not_in_transit_leave_a_value_complete(self):
        self.batch(
            "stock set calm 100 --as-of 4d",
            "transfer ship calm calm=1 --to 2 --occurred-at 3d",
            "transfer receive calm --occurred-at 60h",
            *("transfer ship calm calm=2 --to 2 --yes", "transfer receive calm") * 2,
            "transfer ship calm calm=4 --to 2 --yes",
            "transfer ship calm-supplier calm=8 --to 2 --from-outside",
            "transfer receive calm-supplier",
            "transfer ship calm-supplier calm=8 --to 3 --from-outside --yes",
            "transfer cancel calm-supplier --lost",
        )
        self.assertEqual(self.closed_value("calm", "2d"), [100, 0, 0])

    def test_a_receipt_that_is_dated_before_its_shipment_counts_once(self):
        self.batch(
            "stock set early 100 --as-of 4d",
            "transfer ship early early=10 --to 2",
            "transfer receive early --occurred-at 3d",
        )
        self.assertEqual(self.closed_value("early", "2d"), [110, -10, 0])
        table = self.holdfast("report", "value", *self.costs("early"), "--by", "occurred", "--at", "2d").stdout
        self.assertRegex(table, r"\(total\) +110 +220.00\n\(in transit\) +-10 +-20.00\n")
        self.assertIn("received before the date of their shipment", table)

    def test_expired_holds(self):
        mine = self.shop("rate-")
        self.batch("order reserve lapses rate-c=3 --ttl 1s", "order reserve leaves rate-c=1")
        self.holdfast("order", "release", "leaves")
        [row] = wait_until(lambda: self.rows("rates", *mine), "the hold does not expire", 30)
        self.assertEqual((row["sku"], row["expired_units"], row["expiry_rate"]), ("rate-c", 3, 0.75))

    def test_value(self):
        mine = self.shop("value-")
        costs = WORK.new("costs") / "costs.csv"
        costs.write_text("SKU;Cost\nvalue-a;0,10\nvalue-b;1234.5678\nvalue-c;\nother;1\n")
        run = self.holdfast("report", "value", "-", "--costs", costs, *mine)
        self.assertEqual(
            run.stdout.splitlines()[1:],
            [
                "value-a,1,20,0.10,2.00,0,0.00,0,0.00,0,0",
                "value-b,1,85,1234.5678,104938.263,0,0.00,0,0.00,0,0",
                "value-c,1,95,,,0,,0,,0,0",
            ],
        )
        self.assertIn("no cost for 1 stock level", run.stderr)
        self.assertEqual(
            [row["value"] for row in self.rows("value", "--costs", costs, "--totals", *mine)], [104940.263]
        )
        self.assertEqual(
            [row["value"] for row in self.rows("value", "--costs", costs, "--totals", "--at", "1d", *mine)], [0]
        )
        for cost in ("1,234", "-1", "$5", "1.2.3", "2\nvalue-a;3"):
            with self.subTest(cost):
                costs.write_text(f"sku;unit_cost\nvalue-a;{cost}\n")
                run = self.holdfast("report", "value", "--costs", costs, status=USAGE)
                self.assertRegex(run.stderr, r"costs.csv: line \d")
                self.assertEqual(run.stdout, "")


class MonthEnd(ClusterCase):
    def shop(self, prefix, *commands):
        """Runs the commands, in which % stands for the prefix. Returns the option that selects their SKUs."""
        self.holdfast("batch", "-", input="".join(f"{line.replace('%', prefix)}\n" for line in commands))
        return "--sku-prefix", prefix

    def costs(self, *lines):
        path = WORK.new("costs") / "costs.csv"
        path.write_text("\n".join(["sku,unit_cost", *lines]) + "\n")
        return "--costs", path

    def test_a_month_closes_with_the_sales_that_were_uploaded_later(self):
        mine = self.shop(
            "late",
            f"stock set % 1245 --as-of {LAST_DAY}T08:00",
            f"order sell % %=26 --occurred-at {LAST_DAY}T18:00",
            "order sell %-2 %=1",
        )
        by_occurrence = *mine, "--by", "occurred", "--month"
        [last] = self.json_lines("report", "movements", *by_occurrence, LAST_MONTH)
        [this] = self.json_lines("report", "movements", *by_occurrence, THIS_MONTH)
        self.assertEqual([last[name] for name in ("opening", "sets", "sales", "closing")], [0, 1245, -26, 1219])
        self.assertEqual([this[name] for name in ("opening", "sets", "sales", "closing")], [1219, 0, -1, 1218])
        value = self.holdfast("report", "value", *self.costs("late,2"), *by_occurrence, LAST_MONTH).stdout
        self.assertIn("(total) 1,219 2438.00", words_of(value))
        self.assertIn(f"As of {LAST_DAY} 23:59:59", value)

    def test_a_cut_off_closes_a_period(self):
        mine = self.shop("cut", "stock set % 100 --as-of 20d", "order sell % %=59 --occurred-at 15d")
        options = *mine, "--by", "occurred", "--cut-off", "5d"
        closed = self.holdfast("report", "movements", *options, "--until", "6d").stdout
        self.assertEqual(words_of(closed)[1], "(total) 0 0")
        self.assertIn("Final, with a cut-off of 5d.", closed)
        recent = self.holdfast("report", "movements", *options, "--since", "6d", "-o", "json")
        row = json.loads(recent.stdout)
        self.assertEqual([row[name] for name in ("final", "late_added", "late_removed", "closing")], [0, 100, -59, 41])
        self.assertRegex(recent.stderr, r"not final until \d{4}.*\n.*units added: 100, units removed: 59")
        for at, words, final in ((("--at", "6d"), "final, with", 1), (("--at", "4d"), "until", 0), ((), "until", 0)):
            run = self.holdfast("report", "value", *self.costs("cut,1"), *options, *at, "--totals", "-o", "json")
            self.assertEqual([json.loads(run.stdout)[name] for name in ("on_hand", "final")], [41 * (1 - final), final])
            self.assertIn(words, run.stderr)
        for report in (("movements",), ("value", *self.costs("cut,1"))):
            self.assertIn("--by occurred", self.holdfast("report", *report, "--cut-off", "5d", status=USAGE).stderr)

    def test_both_reports_name_the_shortfall_that_separates_them(self):
        mine = self.shop("short-", "stock set %a 2", "stock set %b 4", "order sell % %a=5 --force")
        options = *mine, *self.costs("short-a,10", "short-b,1")
        booked = "--at", self.json_line("stock", "get", "short-a")["stock"]["updated_at"]
        self.assertIn("shortfall of 3 units worth 30.00", self.holdfast("report", "movements", *options).stdout)
        [movements] = self.json_lines("report", "movements", "--totals", *options)
        for when in ((), booked, (*booked, "--by", "occurred"), (*booked, "--by", "occurred", "--cut-off", "5d")):
            with self.subTest(when):
                [value] = self.json_lines("report", "value", "--totals", *options, *when)
                self.assertEqual((value["value"], value["shortfall_value"], movements["closing_value"]), (4, 30, -26))
                table = words_of(self.holdfast("report", "value", *options, *when).stdout)
                self.assertEqual(table[1:4], ["short-b 1 4 1.00 4.00", "(total) 4 4.00", "(shortfall) 3 30.00"])

    def test_every_report_prints_its_instants(self):
        costs = self.costs("a,1")
        reports = ["best-sellers", "turnover", "abc", "reorder", "accuracy", "rates", "movements"]
        period = rf"eriod: {LAST_MONTH}-01 00:00:00 \S+ to {THIS_MONTH}-01 00:00:00 \S+"
        for arguments, instants in [
            *(((report, "--month", LAST_MONTH), period) for report in reports),
            (("abc", *costs, "--month", LAST_MONTH), period),
            (("value", *costs, "--at", str(LAST_DAY)), rf"s of {LAST_DAY} 00:00:00"),
            (("value", *costs), r"s of \d{4}-"),
            (("expiring",), r"s of \d{4}-"),
        ]:
            with self.subTest(arguments):
                self.assertRegex(self.holdfast("report", *arguments).stdout, instants)
                self.assertRegex(self.holdfast("report", *arguments, "-").stderr, instants)
        self.holdfast("report", "value", *costs, "--month", LAST_MONTH, "--at", "1h", status=USAGE)
        self.holdfast("report", "movements", "--month", LAST_MONTH, "--since", "1h", status=USAGE)

    def test_adjustments_by_reason(self):
        changes = (("RECEIVE", 24), ("FOUND", 1), ("DAMAGE", -2), ("THEFT", -3))
        mine = self.shop("why", "stock set % 0", *(f"stock adjust % {n:+} --reason {why}" for why, n in changes))
        table = words_of(self.holdfast("report", "movements", *mine).stdout)
        self.assertEqual(table[:3], ["SKU WH OPENING ADJUSTED CLOSING", "why 1 0 +20 20", "(total) 0 +20 20"])
        self.assertIn("Adjustments: DAMAGE -2, FOUND +1, RECEIVE +24, THEFT -3", table)
        listed = self.holdfast("report", "movements", "-", "--reasons", *mine, *self.costs("why,0.5")).stdout
        self.assertEqual(
            listed.splitlines()[:3],
            [
                "sku,warehouse,reason,added,removed,adjustments,unit_cost,adjustments_value,name",
                "why,1,DAMAGE,0,-2,-2,0.50,-1.00,",
                "why,1,FOUND,1,0,1,0.50,0.50,",
            ],
        )
        totals = self.json_lines("report", "movements", "--reasons", "--totals", *mine)
        self.assertEqual({row["reason"]: row["adjustments"] for row in totals}, dict(changes))

    def test_values_are_exact_and_signed(self):
        mine = self.shop("cost-", "stock set %a 2", "stock set %b 4", "order sell % %a=5 %b=1 --force")
        options = *mine, *self.costs("cost-a,0.125")
        path = WORK.new("reports") / "month.csv"
        for _ in range(2):  # an earlier report is not mistaken for a file of costs
            notes = self.holdfast("report", "movements", path, *options).stderr
        self.assertIn("no cost for 1 stock level", notes)
        rows = list(csv.DictReader(io.StringIO(path.read_text("utf-8-sig"))))
        self.assertEqual(
            [[row[name] for name in ("closing", "unit_cost", "sales_value", "closing_value")] for row in rows],
            [["-3", "0.125", "-0.625", "-0.375"], ["3", "", "", ""]],
        )
        self.assertIn(
            "(value) 0.00 -0.625 0.25 -0.375", words_of(self.holdfast("report", "movements", *options).stdout)
        )
        self.assertIn("has unit costs", self.holdfast("report", "movements", options[-1], status=USAGE).stderr)
        self.holdfast("import", path, status=USAGE)

    def test_totals_cover_all_pages(self):
        skus = [f"many-{number:04}" for number in range(5001)]
        self.holdfast("import", "-", input="sku,on_hand\n" + "".join(f"{sku},2\n" for sku in skus))
        report = "report", "movements", "--sku-prefix", "many-"
        self.assertEqual([row["sku"] for row in self.json_lines(*report)], skus)
        table = words_of(self.holdfast(*report).stdout)
        self.assertEqual(table[20:22], ["many-0019 1 0 +2 2", "(total) 0 +10,002 10,002"])
        self.assertIn("Showing 20 of 5,001 rows; --limit 0 shows all.", table)

    def test_tables_of_changes_show_warehouse_1(self):
        self.shop("both", "stock set % 1 --actor both", "stock set % 2 --warehouse 2 --actor both")
        for command in ("movements", "history"):
            table = self.holdfast("stock", command, "--actor", "both").stdout
            self.assertRegex(table, r"both +1 +SET.*\n.*both +2 +SET")


class Metric(harness.TestCase):
    def test_stock_levels_with_a_shortfall_are_counted(self):
        cluster = self.open_cluster(1)
        steps = "stock set a 1\nstock set b 1\nstock set c 0\norder sell 1 a=3 b=1 --force\n"
        run = harness.holdfast("batch", "-", input=steps, endpoints=cluster.endpoints)
        self.assertEqual(run.returncode, 0, run.stderr)
        listed = harness.holdfast("stock", "list", "-o", "json", endpoints=cluster.endpoints).stdout
        self.assertIn('"shortfall":2', listed)

        def count():
            with urllib.request.urlopen(f"http://{cluster.endpoints}/metrics", timeout=seconds(10)) as reply:
                return re.findall(r"(?m)^holdfast_stock_shortfall_levels (\d+)", reply.read().decode())

        self.assertEqual(wait_until(count, "the stock levels are not counted", 30), ["1"])

    def test_stock_levels_are_counted_by_state(self):
        cluster = self.open_cluster(1)
        steps = [
            "set a 9",
            "set b 9",
            "set c 9",
            "set d 2",
            "set e 0",
            "set f 0",
            "set g 0",
            "policy d --low-stock 2",
            "retire g",
        ]
        run = harness.holdfast(
            "batch", "-", input="".join(f"stock {step}\n" for step in steps), endpoints=cluster.endpoints
        )
        self.assertEqual(run.returncode, 0, run.stderr)

        def counts():
            with urllib.request.urlopen(
                f"http://{cluster.nodes[0].client_address}/metrics", timeout=seconds(10)
            ) as reply:
                return dict(re.findall(r'holdfast_stock_levels\{state="(\w+)"\} (\d+)', reply.read().decode()))

        self.assertEqual(
            wait_until(counts, "the stock levels are not counted", 30), {"in_stock": "3", "low": "1", "sold_out": "2"}
        )


if __name__ == "__main__":
    harness.main()
