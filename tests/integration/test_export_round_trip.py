#!/usr/bin/python3
"""The exports of a ledger, imported into an empty cluster, give the same ledger."""

import collections
import csv
import datetime
import json
import os
import pathlib
import random
import shlex
from collections.abc import Iterator, Sequence
from typing import Any

import harness  # first: it finds grpcio and the stubs
from command import DONE, REFUSED, USAGE, CommandCase
from harness import WORK

EXPORTS = ("warehouses", "stock", "items", "transfers", "orders")
# What says when or by whom something was written, or counts the writes.
INCIDENTAL = {
    "created_at", "updated_at", "counted_at", "observed_at", "last_index", "log_index", "version", "actor", "reason",
    "exported",
}  # fmt: skip
TRANSFER_KEYS = ("transfer_id", "to_warehouse", "from_outside", "expected_at", "condition", "lines")
SEEDS = int(os.environ.get("HOLDFAST_ROUND_TRIPS", "2"))


def essence(record: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in record.items() if key not in INCIDENTAL}


class Ledger:
    def __init__(self, case: CommandCase) -> None:
        self.case = case
        self.endpoints = case.open_cluster(1, election_timeout_ms=100).endpoints

    def run(self, *words: object, status: int = DONE) -> Any:
        return self.case.run_holdfast(*words, status=status, endpoints=self.endpoints)

    def do(self, *commands: str) -> None:
        for command in commands:
            self.run(*shlex.split(command))

    def read(self, *words: object) -> list[Any]:
        return [json.loads(line) for line in self.run(*words, "-o", "json").stdout.splitlines()]

    def export(self, *options: str) -> dict[str, pathlib.Path]:
        directory = WORK.new("export")
        for name in EXPORTS:
            self.run("export", name, directory / name, *options)
        return {name: directory / name for name in EXPORTS}

    def load(self, files: dict[str, pathlib.Path], names: Sequence[str] = EXPORTS) -> None:
        for name in names:
            self.run("import", files[name])

    def state(self) -> dict[str, Any]:
        holds = {}
        queues = collections.defaultdict(list)
        for order in self.read("order", "list"):
            for line in (line for line in order["lines"] if line["open"] > 0):
                level = (line["sku"], line["warehouse"])
                holds[order["order_id"], *level] = (line["open"], line["backordered"], "confirmed_at" in order)
                if line["backordered"] > 0:
                    queues[level].append((line["backorder_index"], line["backorder_sub"], order["order_id"]))
        transfers = [self.read("transfer", "list", each["transfer_id"])[0] for each in self.read("transfer", "list")]
        return {
            "warehouses": [essence(each) for each in self.read("warehouse", "list")],
            "stock": [essence(each) for each in self.read("export", "stock")],
            "items": [essence(each) for each in self.read("item", "search")],
            "holds": holds,
            "queues": {level: [order for *_, order in sorted(queue)] for level, queue in queues.items()},
            "transfers": [[each.get(key) for key in TRANSFER_KEYS] for each in transfers],
            "incoming": [(each["sku"], each["incoming"]) for each in self.read("stock", "list")],
        }


def random_commands(seed: int, count: int) -> Iterator[str]:
    """Few stock levels and small numbers, so that the rules meet. Many of the commands are refused."""
    draw = random.Random(seed)  # noqa: S311

    def level() -> str:
        return f"{draw.choice('ABCD')} --warehouse {draw.randint(1, 2)}"

    def lines() -> str:
        return " ".join(
            f"{sku}={draw.randint(1, 5)}@{draw.randint(1, 2)}" for sku in draw.sample("ABCD", draw.randint(1, 2))
        )

    for sku in "ABCD":
        for warehouse in (1, 2):
            yield f"stock set {sku} 12 --warehouse {warehouse}"
            yield f"stock policy {sku} --warehouse {warehouse} --backorder-limit 30"
    for step in range(count):
        order = f"o{draw.randint(1, 30)}"
        transfer = f"t{draw.randint(1, 4)}"
        usual = [
            f"order reserve {order} {lines()} --allow-backorder --ttl 1d",
            f"order reserve {order} {lines()} --allow-backorder --set-lines",
            f"order reserve {order} {lines()} --allow-backorder --add-lines",
            f"order confirm {order}",
            f"order deduct {order} {lines()}",
            f"stock mark {level()} 1 --as {draw.choice(['damaged', 'inspection'])} --force",
            f"transfer ship {transfer} {draw.choice('ABCD')}=2@1 --to {draw.randint(2, 3)}",
            f"transfer ship {transfer} {draw.choice('ABCD')}=3 --to 1 --from-outside --expected 2040-01-01",
            f"transfer receive {transfer} {draw.choice('ABCD')}=1@1",
            f"item put {draw.choice('ABCD')} --name '=item, \"{step}\"' --barcode 00{step}",
        ]
        obstacles = [
            f"stock set {level()} {draw.randint(0, 12)} --force",
            f"stock policy {level()} --safety-stock {draw.randint(0, 6)} --low-stock {draw.randint(0, 3)}",
            f"stock policy {level()} --backorder-limit {draw.randint(0, 3)}",
            f"stock retire {level()}",
            f"warehouse put {draw.randint(1, 2)} --name W{step} {draw.choice(['--disable', '--enable'])}",
        ]
        yield draw.choice(obstacles if step > count * 0.8 or draw.random() < 0.05 else usual + usual[:1] * 4)


def random_lot_commands(seed: int, count: int) -> Iterator[str]:
    """Mixes commands for lots into random_commands. Lot L0 has expired."""
    draw = random.Random(seed)  # noqa: S311
    yield "item put A --name Apple"  # an empty export in JSON cannot be imported
    for step, command in enumerate(random_commands(seed, count)):
        yield command
        sku, number = draw.choice("ABC"), draw.randrange(3)
        level = f"{sku} --warehouse {draw.randint(1, 2)}"
        expires = datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=20 * number - 10)
        receipt = f"stock adjust {level} +4 --reason RECEIVE --lot L{number} --expires {expires}"
        others = [
            f"stock mark {level} 1 --as {draw.choice(['damaged', 'inspection'])} --lot L{number} --force",
            f"transfer ship lots{step} {sku}=2@1 --to 2 --lot L{number}={draw.randint(1, 2)}",
            f"transfer ship lots{step} {sku}=1@1 --to 2 --from damaged",
            f"lot {draw.choice(['block', 'unblock'])} {sku} L{number}",
            f"stock policy {level} {draw.choice(['--min-shelf-life 15d', '--shipping-window 15d', '--lots-required'])}",
        ]
        yield draw.choice([receipt, receipt, *others])


class RoundTrip(CommandCase):
    maxDiff = None

    def copy(self, source: Ledger, *options: str, names: Sequence[str] = EXPORTS) -> Ledger:
        """Also checks that the dry run agrees, and that a second import changes nothing."""
        files = source.export(*options)
        target = Ledger(self)
        for name in names:
            (foreseen,) = target.read("import", files[name], "--dry-run")
            (done,) = target.read("import", files[name])
            self.assertEqual({key: done[key] for key in foreseen}, foreseen, name)
        state = source.state()
        self.assertEqual(target.state(), state)
        changes = len(target.read("stock", "history"))
        target.load(files)
        self.assertEqual((target.state(), len(target.read("stock", "history"))), (state, changes))
        target.run("cluster", "verify")
        return target

    def waiting_orders(self) -> Ledger:
        source = Ledger(self)
        source.do("stock set Q 1", "stock policy Q --backorder-limit 5")
        source.do("order reserve 999 Q=2 --allow-backorder", "order reserve 1000 Q=1 --allow-backorder")
        return source

    def assert_999_is_served_first(self, target: Ledger) -> None:
        target.do("stock adjust Q +1 --reason RECEIVE")
        waits = [target.read("order", "get", order)[0]["order"]["lines"][0]["backordered"] for order in (999, 1000)]
        self.assertEqual(waits, [0, 1])

    def test_backorders_keep_their_order(self) -> None:
        self.assert_999_is_served_first(self.copy(self.waiting_orders()))

    def test_an_export_of_an_earlier_release_is_ordered_by_age(self) -> None:
        files = self.waiting_orders().export()
        rows = list(csv.reader(files["orders"].read_text(encoding="utf-8-sig").splitlines()))
        released = rows[0].index("backordered") + 1
        files["orders"].write_text("".join(",".join(row[:released]) + "\n" for row in rows))
        target = Ledger(self)
        target.load(files)
        self.assert_999_is_served_first(target)

    def test_an_interrupted_import_is_completed(self) -> None:
        source = self.waiting_orders()
        files = source.export()
        target = Ledger(self)
        target.load(files, ["stock"])
        target.do("order reserve 999 Q=1 --reason IMPORT")  # its held units, without the backordered ones
        target.load(files, ["orders"])
        self.assertEqual(target.state(), source.state())

    def test_holds_that_would_be_refused_today(self) -> None:
        source = Ledger(self)
        source.do(
            "stock set SAFE 5", "order reserve a SAFE=2", "order reserve b SAFE=2", "stock policy SAFE --safety-stock 3"
        )
        source.do(
            "stock set OLD 5", "order reserve c OLD=2", "transfer ship t OLD=1 --to 3", "stock retire OLD --warehouse 1"
        )
        source.do(
            "stock set SHORT 5",
            "order reserve d SHORT=3 --confirm",
            "order reserve e SHORT=2",
            "stock set SHORT 1 --force",
        )
        source.do("stock set FAR 5 --warehouse 2", "order reserve f FAR=2@2", "warehouse put 2 --disable")
        source.do("warehouse put 7 --name 2")  # an export's 2 is a number, not this name
        source.do("stock set BROKEN 5", "stock mark BROKEN 2 --as damaged", "stock mark BROKEN 1 --as inspection")
        target = self.copy(source)
        self.assertEqual(len(target.read("order", "list")), 6)

    def test_holds_never_overcommit_more_than_the_export_says(self) -> None:
        source = Ledger(self)
        source.do("stock set A 5", "order reserve a A=3", "order reserve b A=2", "stock set A 4 --force")
        files = source.export()
        target = Ledger(self)
        target.do("stock set A 3")
        for options in (["--dry-run"], []):
            refused = target.run("import", files["orders"], *options, status=REFUSED)
            self.assertRegex(refused.stderr, r"order b: 2 of A .*requested, but \d available")
        (level,) = target.read("stock", "list")
        self.assertEqual((level["on_hand"], level["reserved"]), (3, 3))

    def test_an_active_level_follows_a_retired_one(self) -> None:
        source, target = Ledger(self), Ledger(self)
        source.do("stock set A 5", "stock set A 7 --warehouse 2", "stock retire A --warehouse 1")
        for warehouse in (1, 2):
            path = WORK.new("export") / "stock.csv"
            source.run("export", "stock", path, "--warehouse", warehouse)
            target.run("import", path)
        self.assertEqual(target.state(), source.state())

    def test_a_lot_that_resembles_a_recalled_one(self) -> None:
        source = Ledger(self)
        source.do("stock set A 7 --lot 1-12=3 --lot 11-2=4", "lot block A 1-12")
        self.assertEqual(self.copy(source).read("stock", "list")[0]["available"], 4)

    def test_a_further_installment_of_a_delivery(self) -> None:
        source, target = Ledger(self), Ledger(self)
        target.do("transfer ship po A=5 --to 1 --from-outside", "transfer receive po")
        source.do("transfer ship po A=2 --to 1 --from-outside")
        path = source.export("--json")["transfers"]
        path.write_text(json.dumps(json.loads(path.read_text()) | {"created_at": "2020-11-20T07:35:00Z"}))
        self.assertEqual(target.read("import", path)[0]["created"], 1)
        target.do("transfer receive po")
        self.assertEqual(target.read("import", path)[0]["unchanged"], 1)
        self.assertEqual(target.read("stock", "list")[0]["on_hand"], 7)

    def test_an_edited_export_leaves_retired_levels_retired(self) -> None:
        ledger = Ledger(self)
        ledger.do("stock set OLD 5", "stock retire OLD --warehouse 1")
        changes = ledger.read("stock", "history")
        (done,) = ledger.read("import", ledger.export()["stock"], "--overwrite")
        self.assertEqual((done["unchanged"], ledger.read("stock", "history")), (1, changes))

    def test_a_transfer_that_was_received_is_not_shipped_again(self) -> None:
        source = Ledger(self)
        source.do("stock set A 5", "transfer ship t A=2 --to 2")
        target = self.copy(source)
        target.do("transfer receive t")
        (again,) = target.read("import", source.export()["transfers"])
        self.assertEqual((again["unchanged"], target.read("transfer", "list")), (1, []))

    def test_an_exported_transfer_is_not_shipped_again_after_its_receipt(self) -> None:
        ledger = Ledger(self)
        ledger.do("stock set A 5", "transfer ship t A=2 --to 2")
        path = ledger.export("--json")["transfers"]
        ledger.do("transfer receive t")
        (again,) = ledger.read("import", path)
        self.assertEqual((again["unchanged"], ledger.read("transfer", "list")), (1, []))
        path.write_text(json.dumps(json.loads(path.read_text()) | {"created_at": "2020-11-20T07:35:00Z"}))
        self.assertEqual(ledger.read("import", path)[0]["created"], 1)

    def test_a_transfer_that_left_long_ago_is_not_deducted_again(self) -> None:
        source = Ledger(self)
        source.do("stock set A 5", "transfer ship t A=4 --to 2")
        files = source.export("--json")
        row = json.loads(files["transfers"].read_text()) | {"created_at": "2020-11-20T07:35:00Z"}
        files["transfers"].write_text(json.dumps(row) + "\n")
        target = Ledger(self)
        target.load(files, ["stock", "transfers"])
        (departure,) = [row for row in target.read("export", "history") if row["op"] == "TRANSFER_OUT"]
        self.assertEqual(departure["occurred_at"], "2020-11-20T07:35:00.000Z")
        self.assertEqual(target.state(), source.state())

    def test_unsellable_goods_in_transit_stay_unsellable(self) -> None:
        source = Ledger(self)
        source.do("stock set A 9", "stock mark A 5 --as damaged", "transfer ship t A=2 --to 2 --from damaged")
        source.do("stock set B 3", "stock mark B 3 --as inspection", "transfer ship u B=3 --to 2 --from inspection")
        source.do("stock set C 5", "stock mark C 3 --as damaged", "order reserve o C=2")
        source.do("transfer ship v C=3 --to 2 --from damaged", "stock retire C --warehouse 1")
        target = self.copy(source)
        target.do("transfer receive t", "transfer receive u")
        arrived = [each for each in target.read("export", "stock", "--warehouse", 2) if each["on_hand"] > 0]
        self.assertEqual([(each["damaged"], each["inspection"]) for each in arrived], [(2, 0), (0, 3)])

        path = source.export()["transfers"]
        path.write_text(path.read_text().replace("INSPECTION", "BROKEN"))
        self.assertIn("use SELLABLE, DAMAGED or INSPECTION", target.run("import", path, status=USAGE).stderr)

    def test_shortfalls_are_kept(self) -> None:
        source = Ledger(self)
        source.do("stock set A 1", "order sell a A=4 --force")
        source.do("stock set HELD 2", "order reserve h HELD=2", "order sell b HELD=3 --force")
        source.do("stock set OLD 1", "transfer ship t OLD=1 --to 2", "order sell c OLD=2 --force")
        source.do("stock retire OLD --warehouse 1")
        target = self.copy(source)
        self.assertEqual([each["shortfall"] for each in target.read("export", "stock", "--warehouse", 1)], [3, 1, 2])
        history = source.read("export", "history", "--sku-prefix", "A")
        self.assertEqual([row["forced"] for row in history if row["op"] in ("SET", "DEDUCT")], [0, 1])

    def test_a_shortfall_is_read_only_from_an_export_without_units(self) -> None:
        ledger = Ledger(self)
        path = WORK.new("foreign") / "stock.csv"
        for text in ("sku,on_hand,shortfall\nA,0,7\n", "sku,on_hand,log_index,shortfall\nB,4,1,7\n"):
            path.write_text(text)
            ledger.run("import", path)
        levels = [(each["on_hand"], each["shortfall"]) for each in ledger.read("export", "stock")]
        self.assertEqual(levels, [(0, 0), (4, 0)])

    def test_random_ledgers(self) -> None:
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                source = Ledger(self)
                for command in random_commands(seed, 120):
                    run = harness.holdfast(*shlex.split(command), endpoints=source.endpoints)
                    self.assertIn(run.returncode, (DONE, REFUSED), (command, run.stderr))
                self.assertTrue(source.state()["queues"], "no order waits")
                names = EXPORTS if seed % 2 == 0 else ("stock", "orders", "transfers", "items", "warehouses")
                self.copy(source, *(["--json"] if seed % 2 else []), names=names)

    def test_random_ledgers_with_lots(self) -> None:
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                source = Ledger(self)
                for command in random_lot_commands(seed, 60):
                    run = harness.holdfast(*shlex.split(command), endpoints=source.endpoints)
                    self.assertIn(run.returncode, (DONE, REFUSED), (command, run.stderr))
                self.assertTrue(any(each.get("blocked") for each in source.read("stock", "list")))
                names = EXPORTS if seed % 2 == 0 else ("stock", "orders", "transfers", "items", "warehouses")
                self.copy(source, *(["--json"] if seed % 2 else []), names=names)


if __name__ == "__main__":
    harness.main()
