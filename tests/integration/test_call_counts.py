#!/usr/bin/python3
"""The number of calls of an import, export or report does not grow with its rows, as long as they fit into a page."""

import collections
import csv
import datetime
import io
import json
import re
import shlex

import harness
from secured_node import SecuredNode

FILE_KINDS = harness.SOURCES / "cluster/commands/import/guards/unread_columns.h"
FEW, MANY = 3, 30
REFUSED, DENIED = 1, 3
BY_LOT = "sku,lot,expires,on_hand"
TRANSFERS = "transfer_id,sku,from_warehouse,to_warehouse,in_transit,created_at"
# The reports that need more than their name.
REPORTS = {
    "value": "--costs {costs}",
    "movements": "--since 1h --costs {costs}",
    "expiring": "--within 3650d",
    **dict.fromkeys(("best-sellers", "turnover", "abc", "reorder", "accuracy", "rates"), "--since 1h"),
}
EXPORTS = ("stock", "orders", "history", "warehouses", "transfers", "items")


def iso(ms):
    return datetime.datetime.fromtimestamp(ms / 1000, datetime.UTC).isoformat(timespec="milliseconds")


def odd_instant_ms():
    """A time of counting on a full minute would stand for that whole minute."""
    return round(datetime.datetime.fromisoformat(harness.instant()).timestamp() * 1000) | 1


class Shop:
    """Runs every kind of bulk work on a node of its own, with `size` rows of each kind."""

    def __init__(self, case, size, roles):
        self.case = case
        self.node = self.open_node()
        self.node.run("user", "set", "user", *roles)
        self.token = self.node.run("user", "token", "add", "user").strip()
        self.numbers = range(size)
        self.calls = {}  # by step
        self.kinds = set()
        self.expires = datetime.date.today() + datetime.timedelta(400)

    def open_node(self):
        return SecuredNode(self.case)

    def file(self, header, *templates):
        """Writes a file with a row for each template and number. The rows leave gaps between their SKUs."""
        rows = [each.format(i=f"{i:03}", w=100 + i, d=self.expires) for each in templates for i in self.numbers]
        return self.write("".join(f"{row}\n" for row in [header, *rows] if row))

    def write(self, content):
        path = self.node.directory / f"{len(list(self.node.directory.iterdir()))}.csv"
        path.write_text(content)
        return path

    def batch(self, *templates):
        self.node.run("batch", self.file("", *templates))

    def counters(self):
        counts = collections.Counter()
        for method, count in re.findall(r'(?m)^\w+_count\{method="([^"]+)".* (\d+)$', self.node.metrics()):
            counts[method] += int(count)
        return counts

    def step(self, name, command, status=0, token=None):
        before = self.counters()
        environment = {"HOLDFAST_TOKEN": token or self.token}
        done = harness.holdfast(*shlex.split(command), endpoints=self.node.address, environment=environment)
        self.case.assertEqual(done.returncode, status, (name, done))
        self.case.assertNotIn(name, self.calls)
        self.calls[name] = dict(self.counters() - before)
        self.case.assertTrue(self.calls[name], name)
        return done

    def calls_of(self, name, method):
        return sum(count for each, count in self.calls[name].items() if each.endswith(method))

    def load(self, kind, name, path, options="", status=0, token=None):
        """Imports the file after a dry run. Returns the summary."""
        self.kinds.add(kind)
        self.step(f"{name}, dry run", f"import {path} {options} --dry-run", status, token)
        return json.loads(self.step(name, f"import {path} {options} -o json", status, token).stdout)

    def feed(self, name, path, options="", status=0):
        return self.load("FILE_STOCK", name, path, f"--as-of {harness.instant()} {options}", status)

    def warehouses(self):
        admin = self.node.admin
        path = self.file("warehouse,enabled,name", "{w},1,Store {i}")
        self.load("FILE_WAREHOUSES", "warehouses", path, token=admin)
        path = self.file("warehouse,enabled,name", "{w},1,Shop {i}")
        self.load("FILE_WAREHOUSES", "other warehouses", path, "--overwrite", token=admin)
        path = self.file("sku,warehouse,on_hand", "SW,Depot {i},5")
        self.load("FILE_STOCK", "new locations", path, "--create-warehouses", token=admin)
        self.feed("a complete feed", self.file("sku,warehouse,on_hand", "SC,{w},5"), "--complete --sku-prefix SC")

    def totals(self):
        self.load("FILE_ITEMS", "items", self.file("sku,name", "S{i},Item {i}"))
        self.load("FILE_STOCK", "stock", self.file("sku,on_hand,damaged", "S{i},50,1"))
        self.load("FILE_STOCK", "other stock", self.file("sku,on_hand", "S{i},60"), "--overwrite")
        self.undo("created levels", self.load("FILE_STOCK", "new stock", self.file("sku,on_hand", "SN{i},5")))
        summary = self.feed("a feed", self.file("sku,on_hand", "S{i},70"))
        self.batch("stock set S{i} 80")
        self.undo("levels that were set since", summary)
        path = self.file("sku,on_hand,damaged", "S{i},90,5")
        as_of = harness.instant()
        self.batch("order sell sold-{i} S{i}=1")
        self.load("FILE_STOCK", "a feed with unsellable units", path, f"--as-of {as_of}", REFUSED)

    def undo(self, name, summary):
        for options in ("--dry-run", ""):
            self.step(f"undo {name} {options}", f"undo {summary['import_id']} {options}")

    def lots(self):
        both = ("SL{i},A,{d},10", "SL{i},B,{d},10")
        self.load("FILE_STOCK", "lots", self.file(BY_LOT, *both, "SL{i}-unlisted,A,{d},1"))
        self.load("FILE_STOCK", "other lots", self.file(BY_LOT, *both, "SL{i},C,{d},5"), "--overwrite")
        self.undo("lots", self.feed("a feed by lot", self.file(BY_LOT, *both, "SL{i},D,{d},5")))
        recalls = self.file(f"{BY_LOT},recalled", "SL{i},A,{d},10,0", "SL{i},B,{d},10,0", "SL{i},R-1,{d},1,1")
        self.feed("a feed with recalls", recalls)
        self.feed("a feed that misspells recalled lots", self.file(BY_LOT, *both, "SL{i},r1,{d},1"), status=REFUSED)
        self.load("FILE_STOCK", "an edited export", self.edited_export("A"), "--overwrite")
        path, as_of = self.edited_export("B"), harness.instant()
        self.batch("order sell lot-{i} SL{i}=1 --lot A")
        self.load("FILE_STOCK", "an edited export as a feed", path, f"--as-of {as_of}")

    def edited_export(self, lot):
        rows = list(csv.DictReader(io.StringIO(self.node.run("export", "stock", "--sku-prefix", "SL"))))
        for row in rows:
            if row["lot"] == lot and row["on_hand"]:
                row["on_hand"] = str(int(row["on_hand"]) + 2)
        out = io.StringIO()
        writer = csv.DictWriter(out, rows[0])
        writer.writeheader()
        writer.writerows(rows)
        return self.write(out.getvalue())

    def one_lot_in_many_warehouses(self):
        self.batch("stock set SM 5 --lot A=3 --warehouse {w}")
        self.step("a new date", f"lot put SM A --expires {self.expires}")
        self.step("a trace", "lot trace SM A")

    def holds(self):
        self.load("FILE_HOLDS", "holds", self.file("order,sku,quantity", "hold-{i},S{i},1"), "--ttl 1h")
        self.load("FILE_HOLDS", "paid orders", self.file("order,sku,quantity", "paid-{i},S{i},1"), "--confirm")
        exported = self.node.run("export", "orders").replace("hold-", "again-")
        self.load("FILE_HOLDS", "exported orders", self.write(exported))

    def transfers(self):
        path = self.file(TRANSFERS, f"truck-{{i}},S{{i}},1,2,2,{harness.instant()}")
        self.load("FILE_TRANSFERS", "transfers", path)
        self.in_transit_at = harness.instant()
        self.batch("transfer receive truck-{i}")
        self.load("FILE_TRANSFERS", "closed transfers", path)

    def counts(self):
        start_ms = odd_instant_ms() - 2000
        path = self.write(
            "sku,counted,counted_at\n" + "".join(f"S{i:03},7,{iso(start_ms - 2 * i)}\n" for i in self.numbers)
        )
        self.batch(
            "stock adjust S{i} +1 --reason RECEIVE", "stock mark SL{i} 1 --as inspection --reason RECALL_CHECK --force"
        )
        self.node.run("count", "open", "all")
        self.kinds.add("FILE_COUNT")
        self.step("a count with ambiguous times", f"count submit all --file {path}", REFUSED, self.node.admin)
        path = self.file("sku,lot,expires,counted", "SL{i},A,{d},9", "SL{i},B,{d},9")
        self.step("a count", f"count submit all --file {path} --counted-at {iso(odd_instant_ms())}", 0, self.node.admin)
        skus = " ".join(f"SL{i:03}" for i in self.numbers)
        self.step("posting a count", f"count post all {skus}", 0, self.node.admin)

    def reads(self):
        costs = self.file("sku,unit_cost", "S{i},1", "SL{i},1", "SL{i}-unlisted,1")
        with costs.open("a") as more:
            more.write("SC,1\nSM,1\nSW,1\n")
        self.kinds.add("FILE_COSTS")
        for name in EXPORTS:
            self.step(f"export {name}", f"export {name}")
        for name, options in REPORTS.items():
            self.step(f"report {name}", f"report {name} --sku-prefix S {options.format(costs=costs)}")
        self.step("a past value", f"report value --sku-prefix S --costs {costs} --at {self.in_transit_at}")
        self.step("policies from a report", "report reorder --sku-prefix S --since 1h --apply --force")
        self.step("count due", "count due", token=self.node.admin)

    def run(self):
        for part in (self.warehouses, self.totals, self.lots, self.one_lot_in_many_warehouses, self.holds):
            part()
        self.transfers()
        self.counts()
        self.reads()
        return self


class Calls(harness.TestCase):
    def compare(self, *roles):
        few, many = (Shop(self, size, roles).run() for size in (FEW, MANY))
        for name, calls in few.calls.items():
            with self.subTest(name):
                for method in {*calls, *many.calls[name]}:
                    self.assertEqual(many.calls[name].get(method), calls.get(method), method)
        kinds = re.search(r"enum file_kind\b.*?\}", FILE_KINDS.read_text(), re.DOTALL)
        self.assertEqual(few.kinds, set(re.findall(r"\bFILE_[A-Z_]+", kinds[0])), "add each kind of file to Shop")

    def test_without_a_scope(self):
        self.compare("admin")

    def test_with_a_scope(self):
        self.compare("stock:S", "sell:S")

    def test_an_id_in_use_outside_the_scope_stops_the_import(self):
        shop = Shop(self, 1, ["stock@2", "sell@2"])
        shop.batch("stock set A 5", "stock set A 5 --warehouse 2", "order reserve x A=1", "transfer ship y A=1 --to 3")
        holds = shop.write("order,sku,warehouse,quantity\nn,A,2,1\nx,A,2,1\n")
        shop.step("holds, dry run", f"import {holds} --dry-run", DENIED)
        shop.step("holds", f"import {holds}", DENIED)
        self.assertEqual(shop.calls_of("holds", "Execute"), 0)
        shipped = harness.instant()
        transfers = shop.write(f"{TRANSFERS}\nc,A,0,2,1,{shipped}\ny,A,0,2,1,{shipped}\n")
        shop.step("transfers, dry run", f"import {transfers} --dry-run", DENIED)
        shop.step("transfers", f"import {transfers}", DENIED)
        self.assertIn("\nc,", shop.node.run("export", "transfers"))

    def test_the_rows_before_a_denied_one_are_applied(self):
        shop = Shop(self, 1, ["read", "stock@2"])
        shipped = harness.instant()
        transfers = shop.write(f"{TRANSFERS}\nmine,A,0,2,1,{shipped}\nother,A,0,1,1,{shipped}\n")
        shop.step("transfers", f"import {transfers}", DENIED)
        self.assertIn("\nmine,", shop.node.run("export", "transfers"))
        warehouses = shop.write("warehouse,enabled,name\n2,yes,Mine\n1,yes,Other\n")
        self.assertNotIn("commands[", shop.step("warehouses", f"import {warehouses}", DENIED).stderr)
        self.assertIn("Mine", shop.node.run("export", "warehouses"))

    def test_a_few_holds_do_not_list_all_others(self):
        shop = Shop(self, 1100, ["admin"])
        shop.node.run("stock", "set", "S", "2000")
        many = shop.file("order,sku,quantity", "{w},S,1")
        shop.node.run("import", many)
        summary = json.loads(shop.step("again", f"import {many} -o json").stdout)
        self.assertEqual((summary["unchanged"], shop.calls_of("again", "ListOrders")), (1100, 2))
        path = shop.write("order,sku,quantity\n" + "".join(f"{each},S,1\n" for each in (100, "100a", 999, "999a")))
        summary = json.loads(shop.step("holds", f"import {path} --dry-run -o json").stdout)
        self.assertEqual((summary["held"], summary["unchanged"]), (2, 2))
        self.assertEqual((shop.calls_of("holds", "GetOrder"), shop.calls_of("holds", "ListOrders")), (0, 1))

    def test_a_few_transfers_do_not_list_all_others(self):
        shop = Shop(self, 2100, ["admin"])
        shop.node.run("stock", "set", "S", "5000")
        shipped = harness.instant()
        shop.node.run("import", shop.file(TRANSFERS, f"{{w}},S,1,2,1,{shipped}"))
        shop.node.run("transfer", "receive", "998")
        rows = "".join(f"\n{each},S,1,2,1,{shipped}" for each in (100, "100a", 998, 999, "999a"))
        done = shop.step("transfers", f"import {shop.write(TRANSFERS + rows)} --dry-run -o json")
        summary = json.loads(done.stdout)
        self.assertEqual((summary["created"], summary["unchanged"]), (2, 3))
        self.assertEqual(
            (shop.calls_of("transfers", "GetTransfer"), shop.calls_of("transfers", "ListTransfers")), (0, 2)
        )

    def test_a_batch_of_transfers_keeps_a_new_level_of_a_retired_sku_retired(self):
        shop = Shop(self, 1, ["admin"])
        shop.batch("stock set X 5 --warehouse 2", "stock retire X --warehouse 2")
        shipped = harness.instant()
        shop.node.run("import", shop.write(f"{TRANSFERS}\nD1,X,0,4,1,{shipped}\nT1,X,2,3,1,{shipped}\n"))
        levels = csv.DictReader(io.StringIO(shop.node.run("export", "stock")))
        retired = {level["warehouse"]: level["retired"] for level in levels}
        self.assertEqual((retired["2"], retired["4"]), ("1", "1"))

    def test_an_old_row_of_a_feed_does_not_fetch_the_old_history_of_others(self):
        shop = Shop(self, 2100, ["admin"])
        shop.node.run("stock", "set", "OLD", "5", "--as-of", "3d")
        shop.node.run("stock", "set", "BUSY", "5")
        shop.batch("stock adjust BUSY +1 --reason RECEIVE")
        now_ms = odd_instant_ms()
        shop.node.run("order", "sell", "later", "OLD=1", "BUSY=1")
        path = shop.write(f"sku,on_hand,damaged,as_of\nOLD,9,1,{iso(now_ms - 2 * 86400000)}\nBUSY,9,1,{iso(now_ms)}\n")
        shop.step("feed", f"import {path} --dry-run", REFUSED)
        self.assertEqual(shop.calls_of("feed", "ListHistory"), 2)

    def test_every_export_and_report_is_covered(self):
        commands = re.findall(r"(?m)^  (import|export|report)(?: (\S+))?  ", harness.holdfast("--help").stdout)
        covered = [("import", ""), *(("export", name) for name in EXPORTS), *(("report", name) for name in REPORTS)]
        self.assertCountEqual(commands, covered)


if __name__ == "__main__":
    harness.main()
