#!/usr/bin/python3
"""Exports and searches of the history: periods, file formats, scopes, and changes while they run."""

import csv
import datetime
import gzip
import io
import json
import re
import subprocess
import urllib.request

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from holdfast.v1 import ledger_pb2 as api
from import_case import REFUSED, USAGE, FeedCase, text_of
from secured_node import SecuredNode

from cluster import Client, list_all

DENIED = 3


def rows_of(text):
    return list(csv.DictReader(io.StringIO(text.removeprefix("\ufeff"), newline="")))


def calls_of(address):
    """The ledger calls that a node has answered."""
    with urllib.request.urlopen(f"http://{address}/metrics", timeout=harness.seconds(30)) as response:
        text = response.read().decode()
    return sum(map(int, re.findall(r"(?m)^holdfast_call_duration_seconds_count\{.*\} (\d+)$", text)))


class ExportCase(FeedCase):
    def export(self, *arguments):
        return rows_of(self.holdfast("export", *arguments).stdout)

    def batch(self, lines):
        self.holdfast("batch", self.write("\n".join(lines)))

    def export_around(self, kind, change):
        """Calls `change` while the export waits to write its first page, which exceeds the pipe's capacity."""
        command = [harness.HOLDFAST, "export", kind, "--endpoints", self.endpoints]
        with harness.spawn(command, stdout=subprocess.PIPE, bufsize=0, pipesize=4096) as running:
            first = running.stdout.read(1)
            change()
            text = (first + running.stdout.read()).decode()
        self.assertEqual(running.returncode, 0)
        return rows_of(text)


class History(ExportCase):
    def test_a_period(self):
        self.batch(["stock set B 1", "stock set A 1"])
        since = self.moment()
        self.batch(["stock set B 2", "stock set A 2", "stock set A 2 --warehouse 2"])
        until = self.moment()
        self.batch(["stock set A 3", "stock set C 3"])

        def found(*options):
            return [row["sku"] + row["on_hand_after"] for row in self.export("history", *options)]

        self.assertEqual(found("--since", since, "--until", until), ["A2", "A2", "B2"])
        self.assertEqual(found("--since", since, "--warehouse", 1), ["A2", "A3", "B2", "C3"])
        self.assertEqual(found("--until", since, "--sku-prefix", "B"), ["B1"])
        self.assertEqual(found("--month", "2020-01"), [])
        # The start is inclusive, and the end is not.
        time = next(row["time"] for row in self.export("history") if row["sku"] == "C")
        self.assertIn("C3", found("--since", time))
        self.assertNotIn("C3", found("--until", time))

        first = self.directory / "first.csv"
        self.holdfast("export", "history", first, "--until", since)
        self.assertEqual(found("--after", first, "--until", until), ["A2", "A2", "B2"])
        for options, message in (
            (("--done", "--since", since), "complete export"),
            (("--done", "--until", until), "complete export"),
            (("--done", "--month", "2020-01"), "complete export"),
            (("--after", first, "--month", "2020-01"), "both set the start"),
            (("--after", first, "--since", since), "both set the start"),
            (("--since", until, "--until", since), "--until"),
        ):
            run = self.holdfast("export", "history", self.directory / "refused.csv", *options, status=USAGE)
            self.assertIn(message, run.stderr)
        self.assertEqual(list(self.directory.glob("refused*")), [])

    def test_done_continues_only_a_recorded_export(self):
        """Otherwise A's first change could be purged, although no file has it."""
        self.batch(["stock set A 1"])
        since = self.moment()
        self.batch(["stock set B 1"])
        first, second = self.directory / "first.csv", self.directory / "second.csv"

        def recorded():
            return next(each["value"] for each in self.json_lines("settings") if each["name"] == "history_exported")

        for options in (("--since", since), ("--sku-prefix", "B")):
            self.holdfast("export", "history", first, *options)
            run = self.holdfast("export", "history", second, "--after", first, "--done", status=REFUSED)
            self.assertIn("was not recorded with --done", run.stderr)
            self.assertEqual((recorded(), second.exists()), (0, False))

        self.holdfast("export", "history", first, "--done")
        for sku in "CD":
            last = self.json_lines("stock", "set", sku, 1)[0]["log_index"]
            self.holdfast("export", "history", second, "--after", first, "--done")
            self.assertEqual([row["sku"] for row in rows_of(second.read_text())], [sku])
            self.assertGreaterEqual(recorded(), last)
            second.replace(first)

    def test_the_origin_of_a_receipt_is_the_last_column(self):
        self.batch(["warehouse put 2 --name Store", "stock set A 9", "transfer ship inside A=1 --to 2"])
        self.batch(
            ["transfer ship outside A=2 --to 2 --from-outside", "transfer receive inside", "transfer receive outside"]
        )
        for columns in (["channel", "from_outside"], ["blocked_change", "from_outside"]):
            rows = self.export("history")
            self.assertEqual(list(rows[0])[-2:], columns)
            origins = {(row["order_id"], row["op"]): row["from_outside"] for row in rows if row["from_outside"]}
            self.assertEqual(origins, {("inside", "TRANSFER_IN"): "0", ("outside", "TRANSFER_IN"): "1"})
            self.holdfast("lot", "put", "A", "L1", "--expires", "2099-01-01")
        lines = self.json_lines("export", "history")
        self.assertEqual([line["from_outside"] for line in lines if "from_outside" in line], [0, 1])

    def test_changes_during_an_export_belong_to_the_next(self):
        skus = [f"s{number:04}" for number in range(2500)]
        self.load(text_of(dict.fromkeys(skus, 5)))
        rows = self.export_around("history", lambda: self.batch(["order sell o s0000=1 s2400=1", "stock set t 1"]))
        self.assertEqual([(row["sku"], row["op"]) for row in rows], [(sku, "SET") for sku in skus])

    def test_invalid_requests(self):
        ledger = self.cluster.leader().stubs.ledger
        for fields in (
            {"by_stock_level": True, "sku": "A"},
            {"by_stock_level": True, "all_skus": True, "order_id": "o"},
            {"by_stock_level": True, "all_skus": True, "newest_first": True},
            {"all_skus": True, "sku_prefix": "A"},
            {"all_skus": True, "after_log_index": 1},
            {"by_stock_level": True, "all_skus": True, "page_token": "6b41"},
        ):
            with self.assertRaises(grpc.RpcError, msg=fields) as refused:
                ledger.ListHistory(api.ListHistoryRequest(**fields))
            self.assertEqual(refused.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)

    def test_a_search_by_actor_keeps_the_log_order(self):
        """The search in log order needs 15 calls. The scan takes over after the first, which has some of the rows."""
        for part in range(3):
            self.batch([f"stock set {sku}{part} 1 --actor ann" for sku in "zma"] + ["stock set b 1 --actor anna"])
            self.load(text_of({f"s{part}-{number}": 1 for number in range(9500)}))
        self.batch(["stock set y 1 --actor ann", "stock set c 1 --actor ann"])
        request = api.ListHistoryRequest(all_skus=True, actor="ann")
        expected = [row.sku for row in list_all(self.cluster.leader().stubs.ledger.ListHistory, request, "rows")]
        self.assertEqual(len(expected), 11)

        def found(*options):
            before = calls_of(self.endpoints)
            rows = self.json_lines("stock", "history", "--actor", "ann", *options)
            self.assertLess(calls_of(self.endpoints) - before, 10, options)
            return [row["sku"] for row in rows]

        self.assertEqual(found(), expected)
        self.assertEqual(found("--newest-first"), expected[::-1])
        self.assertEqual(found("--last", 7), expected[-7:])
        self.assertEqual(found("--last", 20, "--newest-first"), expected[::-1])
        self.assertEqual(len(self.holdfast("stock", "history", "--actor", "ann").stdout.splitlines()), 12)


class Lots(ExportCase):
    def test_lots_and_levels_from_several_pages(self):
        """Each level has one to three lots, or none, and a later level gets its first lot during the export."""
        lots = {
            (f"s{number:04}", f"L{lot}"): number + 1 for number in range(0, 1500, 2) for lot in range(number % 3 + 1)
        }
        plain = {f"s{number:04}": 7 for number in range(1, 1500, 2)}
        self.load(text_of(plain))
        lines = "".join(f"{sku},{lot},2099-01-01,{quantity}\n" for (sku, lot), quantity in lots.items())
        self.load(f"sku,lot,expires,on_hand\n{lines}")
        before = calls_of(self.endpoints)
        self.export("stock")
        self.assertLess(calls_of(self.endpoints) - before, 15)

        receipt = ("stock", "adjust", "s1001", 3, "--reason", "RECEIVE", "--lot", "new", "--expires", "2099-01-01")
        rows = self.export_around("stock", lambda: self.holdfast(*receipt))
        found = {(row["sku"], row["lot"]): int(row["on_hand"]) for row in rows if row["on_hand"] != "0"}
        self.assertEqual(found, lots | {(sku, ""): 7 for sku in plain} | {("s1001", "new"): 3})

    def test_a_new_lot_after_a_sold_out_level(self):
        """The search for the sold-out level's lots passes 10,000 levels, one of which then gets a lot."""
        skus = [f"s{number:05}".ljust(200, "x") for number in range(10500)]
        sold_out, received = skus[999], skus[5000]
        self.load(text_of(dict.fromkeys(skus, 0)))
        lot = ("--reason", "RECEIVE", "--lot", "L", "--expires", "2099-01-01")
        self.holdfast("stock", "adjust", sold_out, 1, *lot)
        command = [harness.HOLDFAST, "export", "stock", "--endpoints", self.endpoints]
        # The export is at most 200 rows ahead of the reader.
        with harness.spawn(command, stdout=subprocess.PIPE, pipesize=4096) as running:
            lines = [running.stdout.readline()]
            self.holdfast("order", "sell", "o", f"{sold_out}=1")
            lines += [running.stdout.readline() for _ in range(1500)]
            self.holdfast("stock", "adjust", received, 3, *lot)
            lines += running.stdout.readlines()
        self.assertEqual(running.returncode, 0)
        rows = rows_of(b"".join(lines).decode())
        stocked = [(row["sku"], row["lot"], row["on_hand"]) for row in rows if row["on_hand"] not in ("", "0")]
        self.assertEqual(stocked, [(received, "L", "3")])


class InTransit(ExportCase):
    """`report value` with enough transfers that their history is read in one scan."""

    def in_transit(self, *options):
        costs = self.write("sku,unit_cost\ns00,1\n")
        rows = self.json_lines("report", "value", "--costs", costs, *options)
        return {(row["sku"], row["warehouse"]): row["in_transit"] for row in rows if row["in_transit"]}

    def test_past_times(self):
        skus = [f"s{number:02}" for number in range(20)]

        def for_each(*lines):
            self.batch([line.format(sku) for sku in skus for line in lines])

        def check(options, units):
            self.assertEqual(self.in_transit(*options), {(sku, 3): units for sku in skus}, options)

        self.batch(["warehouse put 2 --name Two", "warehouse put 3 --name Three"])
        for_each("stock set {0} 5000 --as-of 9d", "stock set {0} 99 --warehouse 2 --as-of 9d")
        for_each("transfer ship a{0} {0}=4@1 {0}=6@2 --to 3 --occurred-at 7d", "transfer ship b{0} {0}=20 --to 3")
        shipped = self.moment()
        for_each("transfer receive a{0} {0}=1@2 --occurred-at 5d", "transfer cancel b{0}")
        received = self.moment()
        check((), 9)
        for_each("transfer receive a{0}")
        self.moment()
        for_each("transfer ship a{0} {0}=50 --to 3 --yes")
        check((), 50)
        check(("--at", shipped), 30)
        check(("--at", received), 9)
        check(("--at", "6d", "--by", "occurred"), 10)
        check(("--at", "4d", "--by", "occurred"), 9)
        self.assertEqual(self.in_transit("--at", shipped, "--sku-prefix", "s1"), {(sku, 3): 30 for sku in skus[10:]})

    def test_a_long_history_ends_the_scan(self):
        """The scan has one page, which ends within the history of C. The rest is read for each SKU."""
        self.load(text_of(dict.fromkeys("ABCD", 5)))
        self.holdfast("transfer", "ship", "t", "A=1", "B=2", "C=3", "D=4", "--to", 2)
        self.batch(["stock adjust C +1 --reason RECEIVE"] * 1200)
        self.holdfast("transfer", "receive", "t", "B=1", "C=1")
        self.load(text_of({f"CC{number}": 1 for number in range(12000)}))
        moment = self.moment()
        before = calls_of(self.endpoints)
        found = self.in_transit("--at", moment, "--warehouse", 2)
        self.assertEqual(found, {("A", 2): 1, ("B", 2): 1, ("C", 2): 2, ("D", 2): 4})
        self.assertLess(calls_of(self.endpoints) - before, 30)  # 13 of them list the stock levels

    def test_a_user_who_may_read_only_one_end(self):
        node = SecuredNode(self)
        skus = [f"s{number:02}" for number in range(20)]
        node.run("import", self.write(text_of(dict.fromkeys(skus, 5))))
        node.run("transfer", "ship", "t", *(f"{sku}=2" for sku in skus), "--to", 2)
        node.run("transfer", "receive", "t", "s00=1")
        report = ("report", "value", "--costs", self.write("sku,unit_cost\ns00,1\n"), "--at", self.moment())
        for role in ("read@1", "read@2", "read"):
            environment = {"HOLDFAST_TOKEN": node.add_token(role.replace("@", "-"), role)}
            run = harness.holdfast(*report, endpoints=node.address, environment=environment)
            self.assertEqual((run.returncode, "units in transit are left out" in run.stderr), (0, role != "read"), run)

    def test_a_receipt_outside_the_scope_makes_the_value_incomplete(self):
        node = SecuredNode(self)
        node.run("stock", "set", "s", 100)
        node.run("transfer", "ship", "t", "s=10", "--to", 2)
        node.run("stock", "set", "s", 0, "--warehouse", 2)
        node.run("order", "sell", "short", "s=3@2", "--force")
        node.run("transfer", "receive", "t", "s=4")
        node.run("user", "set", "ends", "read@1", "read@2")
        tokens = node.run("user", "token", "add", "ends").strip(), node.add_token("all", "read")
        report = ("report", "value", "--costs", self.write("sku,unit_cost\ns,1\n"), "--warehouse", 2, "--totals")

        def check(*expected):
            for basis in ("booked", "occurred"):
                words = *report, "--at", self.moment(), "--by", basis, "-o", "json"
                for token, figures in zip(tokens, expected, strict=True):
                    run = harness.holdfast(*words, endpoints=node.address, environment={"HOLDFAST_TOKEN": token})
                    self.assertEqual(run.returncode, 0, run)
                    totals = json.loads(run.stdout)
                    self.assertEqual((totals["in_transit"], totals["transit_incomplete"]), figures, run)

        check((6, 0), (6, 0))
        node.run("transfer", "receive", "t", "s=5", "--to", 3)
        check((6, 1), (1, 0))


LISTS = (
    "stock list",
    "stock list --at now",
    "stock list --at now --warehouse 1",
    "stock history",
    "stock history --actor ann",
    "stock movements",
    "item search",
    "order list",
    "order history wide",
    "lot list",
    "lot list --all",
    "lot list --unverified",
    "lot trace hot L",
    "quota list",
    "count list",
    "count show whole",
    "count due --every-c 30d",
    "warehouse list",
    "pool list",
    "transfer list",
    "transfer list --closed",
    "report expiring --within 1000d",
    "export stock",
    "export orders --all",
    "export history",
    "export warehouses",
    "export transfers",
    "export items",
    "report value --costs COSTS",
    "report value --costs COSTS --at now",
    "report value --costs COSTS --at now --by occurred",
)


class Calls(ExportCase):
    def fill(self, count):
        """Gives each list at least `count` rows."""
        expires = (datetime.date.today() + datetime.timedelta(days=100)).isoformat()
        lots = "".join(f"s{number},L{lot},{expires},50\n" for number in range(count) for lot in (1, 2))
        self.load(f"sku,lot,expires,on_hand\n{lots}hot,L,{expires},1000000\n")
        for first in range(0, count, 100):
            lines = [
                line.format(number, number + 2)
                for number in range(first, min(count, first + 100))
                for line in (
                    "warehouse put {1} --name store-{1}",
                    "pool put p{0} 1,{1}",
                    "item put s{0} --name item-{0}",
                    "quota put s{0} app --quantity 1",
                    "order reserve o{0} s{0}=1",
                    "order sell sale{0} hot=1 --actor ann",
                    "transfer ship open{0} s{0}=1 --to 2",
                    "transfer ship closed{0} s{0}=1 --to 2",
                    "transfer receive closed{0}",
                    "count open c{0} s{0} --warehouse 2",
                    "stock set due{0} 1 --warehouse 2",
                )
            ]
            self.batch(lines)
        self.holdfast("order", "reserve", "wide", *(f"s{number}=1" for number in range(count)))
        self.holdfast("count", "open", "whole")
        counted = self.write(f"sku,lot,expires,counted\n{lots}")
        self.holdfast("count", "submit", "whole", "--file", counted, "--counted-at", self.moment())

    def test_no_list_makes_a_call_for_each_row(self):
        self.fill(100)
        costs = self.write("sku,unit_cost\nhot,1\n")
        for command in LISTS:
            with self.subTest(command):
                before = calls_of(self.endpoints)
                words = [costs if word == "COSTS" else word for word in command.split()]
                self.assertGreaterEqual(len(self.json_lines(*words)), 100)
                self.assertLess(calls_of(self.endpoints) - before, 12)

    def test_count_due_makes_calls_only_for_long_counts(self):
        long = [f"s{number:04}" for number in range(1001)]
        self.load(text_of(dict.fromkeys([*"ABCDEFG", *long], 1)))

        def due():
            before = calls_of(self.endpoints)
            skus = "".join(row["sku"] for row in self.json_lines("count", "due", "--every-c", "30d"))
            return skus, calls_of(self.endpoints) - before

        _, base = due()
        for commands, skus, calls in (
            (["open long " + " ".join(long), "submit long s0000=1"], "ABCDEFG", 2),
            (["open a A"], "BCDEFG", 2),
            (["open b B", "submit b B=1"], "CDEFG", 2),
            (["open c C D", "submit c C=1"], "EFG", 2),
            (["open e E", "submit e E=1", "post e"], "FG", 2),
            (["open f F", "submit f F=1", "cancel f"], "FG", 2),
            (["open whole", "submit whole F=1"], "", 5),
        ):
            for command in commands:
                self.holdfast("count", *command.split())
            self.assertEqual(due(), (skus, base + calls), commands[-1])

    def test_long_counts_shorten_the_page(self):
        skus = [f"s{number:04}" for number in range(1000)]
        self.load(text_of(dict.fromkeys(skus, 0)))
        for name in "abcde":
            self.holdfast("count", "open", name, *skus)
            self.holdfast("count", "cancel", name)
        call = self.cluster.leader().stubs.ledger.ListCounts
        first = call(api.ListCountsRequest(with_lines=True))
        second = call(api.ListCountsRequest(with_lines=True, page_token=first.next_page_token))
        self.assertEqual([[count.count_id for count in page.counts] for page in (first, second)], [[*"abc"], [*"de"]])
        self.assertEqual([line.sku for line in second.counts[0].lines], skus)
        self.assertEqual([len(count.lines) for count in call(api.ListCountsRequest()).counts], [0] * 5)

    def test_a_scoped_user_gets_only_the_lines_of_its_counts(self):
        node = SecuredNode(self)
        node.run("import", self.write("sku,warehouse,on_hand\na1,1,1\na2,1,1\nb,1,1\na1,2,1\n"))
        for words in ("own a1", "mixed a2 b", "elsewhere a1 --warehouse 2"):
            node.run("count", "open", *words.split())
        for role, expected in (
            ("read@1", {"mixed": ["a2", "b"], "own": ["a1"]}),
            ("read:a", {"elsewhere": ["a1"], "own": ["a1"]}),
        ):
            token = node.add_token(re.sub(r"\W", "-", role), role)
            client = Client([node.address], token=token)
            self.addCleanup(client.close)
            counts = client.call("ListCounts", api.ListCountsRequest(with_lines=True)).counts
            self.assertEqual({count.count_id: [line.sku for line in count.lines] for count in counts}, expected)

    def test_long_transfers_shorten_the_page(self):
        lines = [f"s{number:04}=1" for number in range(1500)]
        self.load(text_of({line[:-2]: 0 for line in lines}))
        for name in "abc":
            self.holdfast("transfer", "ship", name, *lines, "--to", 1, "--from-outside")
        page = self.cluster.leader().stubs.ledger.ListTransfers(api.ListTransfersRequest(with_lines=True))
        self.assertEqual([len(transfer.lines) for transfer in page.transfers], [1500, 1500])
        found = [(row["transfer_id"], row["sku"] + "=" + row["in_transit"]) for row in self.export("transfers")]
        self.assertEqual(found, [(name, line) for name in "abc" for line in lines])


class FileNames(ExportCase):
    def test_gzip(self):
        self.load(text_of({f"s{number}": number for number in range(3000)}))
        for kind, name, options in (("history", "h.csv", ()), ("history", "h.jsonl", ("--json",)), ("items", "i", ())):
            self.holdfast("export", kind, self.directory / name, *options)
            self.holdfast("export", kind, self.directory / f"{name}.GZ", *options)
            compressed = (self.directory / f"{name}.GZ").read_bytes()
            self.assertEqual(gzip.decompress(compressed), (self.directory / name).read_bytes())
        self.stock("set", "new", 1)
        self.assertEqual(
            [row["sku"] for row in self.export("history", "--after", self.directory / "h.csv.GZ")], ["new"]
        )
        self.holdfast("export", "stock", self.directory / "stock.csv.gz")
        self.holdfast("import", self.directory / "stock.csv.gz")

    def test_a_failed_write_of_gzip_is_reported(self):
        (self.directory / "full.csv.gz").symlink_to("/dev/full")
        run = self.holdfast("export", "history", self.directory / "full.csv.gz", "--done", status=USAGE)
        self.assertIn("No space left", run.stderr)

    def test_other_formats_are_refused(self):
        self.stock("set", "A", 1)
        for name in ("h.parquet", "h.XLSB", "h.csv.zst", "h.zip", "h.parquet.gz", "h.tar.gz", "h.jsonl", "h.json.gz"):
            (self.directory / name).write_text("before")
            for command in ("export history", "export stock", "report abc"):
                run = self.holdfast(*command.split(), self.directory / name, status=USAGE)
                self.assertIn("name with .csv", run.stderr)
            self.assertEqual((self.directory / name).read_text(), "before")
        for name in ("h", "h.txt", "h.2026-12", "zip", "h.zip.csv"):
            self.holdfast("export", "history", self.directory / name)
            self.assertEqual(len(rows_of((self.directory / name).read_text())), 1)


class Scopes(harness.TestCase):
    def test_an_export_has_the_history_of_the_levels_that_its_user_may_read(self):
        node = SecuredNode(self)
        levels = [
            (f"{letter}{number:03}", warehouse) for letter in "ABC" for number in range(600) for warehouse in (1, 2)
        ]
        path = node.directory / "stock.csv"
        path.write_text("sku,warehouse,on_hand\n" + "".join(f"{sku},{warehouse},1\n" for sku, warehouse in levels))
        node.run("import", path)

        def run(token, *words):
            return harness.holdfast(*words, endpoints=node.address, environment={"HOLDFAST_TOKEN": token})

        def levels_in(done):
            return [(row["sku"], row["warehouse"]) for row in map(json.loads, done.stdout.splitlines())]

        node.run("user", "set", "two", "read@1:A", "read@2:C")
        users = {
            node.run("user", "token", "add", "two").strip(): 1200,
            node.add_token("store", "read@2"): 1800,
            node.add_token("brand", "read:B"): 1200,
            node.add_token("shop", "availability"): 0,
        }
        for token, count in users.items():
            self.assertEqual(len(levels_in(run(token, "export", "history", "--json"))), count)
            for options in ((), ("--sku-prefix", "A"), ("--sku-prefix", "B1"), ("--warehouse", 1)):
                history, stock = (run(token, "export", kind, "--json", *options) for kind in ("history", "stock"))
                self.assertEqual(
                    (history.returncode, levels_in(history)), (stock.returncode, levels_in(stock)), options
                )
                self.assertEqual(history.returncode, 0 if levels_in(history) else DENIED)

        for name, lines in (("a", ["A000=1"]), ("ab", ["A001=1", "B001=1"]), ("b", ["B002=1"])):
            node.run("transfer", "ship", name, *lines, "--to", 2)
        for token in users:
            exported = run(token, "export", "transfers", "--json").stdout.splitlines()
            readable = {name for name in ("a", "ab", "b") if run(token, "transfer", "list", name).returncode == 0}
            self.assertEqual({json.loads(line)["transfer_id"] for line in exported}, readable)


if __name__ == "__main__":
    harness.main()
