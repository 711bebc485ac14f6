#!/usr/bin/python3
"""The commands and options that messages suggest can be pasted into a shell, whatever the ids in them."""

import csv
import io
import os
import re
import subprocess

import grpc
import harness
from holdfast.v1 import ledger_pb2
from import_case import DONE, REFUSED, USAGE, ImportCase

NAMES = ("X$(touch ran)", "A>B", "RED MUG", "O'Neil", "L$1", "'`touch ran`\"!\\", "--wide", "=sh", "ü\t'*")


def table(*rows):
    text = io.StringIO()
    csv.writer(text).writerows(rows)
    return text.getvalue()


class Pasting(ImportCase):
    def shell(self, script, shell=("bash", "--norc")):
        empty = harness.WORK.new("shell")
        environment = {"PATH": f"{harness.HOLDFAST.parent}:{os.environ['PATH']}", "HOLDFAST_ENDPOINTS": self.endpoints}
        run = subprocess.run(
            [*shell, "-c", script], cwd=empty, env=environment, capture_output=True, text=True, check=False
        )
        self.assertEqual((run.returncode, list(empty.iterdir())), (0, []), f"{script}: {run.stderr}")
        return run.stdout

    def words(self, text):
        """The arguments that both bash and zsh read."""
        script = f"printf '%s\\0' {text}"
        printed = self.shell(script)
        self.assertEqual(self.shell(script, ("zsh", "-f")), printed)
        return printed.split("\0")[:-1]

    def do(self, command, *operands, status=DONE):
        run = harness.holdfast(*command.split(), "--endpoints", self.endpoints, "--", *operands)
        self.assertEqual(run.returncode, status, run.stdout + run.stderr)
        return run.stdout + run.stderr

    def paste(self, output, command, *names):
        """Runs the suggested command, which must have these names as arguments."""
        (line,) = re.findall(rf": +(holdfast {command} .*)", output)
        words = [word.removeprefix("--sku=") for word in self.words(line)]
        self.assertEqual([word for word in words if word in names], list(names), line)
        return self.shell(line.replace("DATE", "2099-03-04").replace("TIME", "2h"))

    def test_lots(self):
        for name in NAMES:
            self.do("stock set --lot L1 --expires 2099-01-01", name, 5)
            self.assertIn("L1", self.paste(self.do("lot trace", name, "L2", status=REFUSED), "lot list", name))
            self.paste(self.do("lot trace", name, "L1"), "stock history", name)
            self.paste(self.do("stock adjust --reason RECEIVE --lot L$2", name, 1), "lot put", name, "L$2")
            self.assertRegex(self.do("lot list", name), r"L\$2 +2099-03-04")

    def test_the_doubts_of_a_recall(self):
        for name in NAMES:
            self.do("stock set --lot L1 --expires 2099-01-01", name, 5)
            self.do("stock adjust --reason RECEIVE --lot L2 --expires 2099-02-01", name, 5)
            self.do("order sell", name, f"{name}=2")
            self.paste(self.do("lot block", name, "L1"), "stock mark", name)
            self.assertEqual(self.levels("inspection")[name], 5)

    def test_a_lot_that_resembles_a_recalled_one(self):
        for name in NAMES:
            self.do("stock set --lot L$1", name, 5)
            self.do("stock adjust --reason RECEIVE --lot L$-1", name, 3)
            self.do("order sell --lot L$-1", name, f"{name}=3")
            self.do("lot block", name, "L$1")
            self.paste(self.do("order return", name, f"{name}=1"), "lot block", name, "L$-1")
            self.paste(self.do("order return --lot L$-1=1", name, status=USAGE), "order return", name)
            self.assertEqual(self.levels("blocked")[name], 7)

    def test_shipped_and_retired_units(self):
        for name in NAMES:
            self.do("stock set --warehouse 2", name, 5)
            self.do("order reserve --confirm", name, f"{name}=2@2")
            self.do("order deduct", name)
            self.paste(self.do("order cancel", name, status=REFUSED), "order return", name)
            self.assertEqual(self.levels(), {f"{name}@2": 5})
            self.paste(self.do("stock retire", name, status=USAGE), "stock retire", name)

    def test_the_end_of_a_quarantine(self):
        for name in NAMES:
            self.do("stock set --lot L$1 --expires 2099-01-01", name, 5)
            self.do("stock adjust --reason RECEIVE --lot L2 --expires 2099-02-01", name, 5)
            self.do("order sell", name, f"{name}=2")
            self.paste(self.do("lot block", name, "L$1"), "stock mark", name)
            self.do("count open", name, name)
            self.do("count submit --lot L$1=5 --lot L2=3", name, f"{name}=8")
            self.paste(self.do("count post", name), "stock mark", name)
            self.assertEqual(self.levels("inspection")[name], 0)

    def test_lot_options(self):
        self.do("item put --barcode 4006381333931", "OTHER")
        for name in NAMES:
            for command, other_lines, expected in (
                ("order sell --scan (01)04006381333931(10)L1", (), f"{name}:LOT"),
                ("order sell --lot L$1", ("B=1",), f"{name}:L$1"),
                ("count submit --lot L$1 --lot L$2", (), "L$1=N"),
            ):
                message = self.do(command, "o", f"{name}=2", *other_lines, status=USAGE)
                self.assertEqual(self.words(re.findall(r"(?:write|as in) --lot (.*)", message)[0]), [expected])

    def test_stock(self):
        for name in NAMES:
            self.do("stock set", name, 5)
            self.paste(self.do("stock set", name, "+2", status=USAGE), "stock adjust", name)
            self.do("stock mark --as damaged", name, 2)
            self.paste(self.do("stock adjust --reason DAMAGE", name, -2), "stock mark", name)
            self.assertEqual(self.levels()[name], 3)
            self.do("stock policy --backorder-limit 5", name)
            self.paste(self.do("stock set", name, 0), "stock policy", name)
            self.assertEqual(self.levels("backorder_limit")[name], 0)

    def test_orders(self):
        for i, name in enumerate(NAMES):
            self.do("stock set", name, 5)
            self.do("stock set --warehouse 2", name, 5)
            self.do("order reserve", name, f"{name}=5@2")
            line = f"{name}=5@1"
            self.paste(self.do("order deduct", name, line, status=REFUSED), "order reserve", name, line)
            self.assertEqual(self.levels("reserved")[name], 5)
            self.paste(self.do("order sell --force", i, f"{name}=1"), "order list", name)
            self.do("stock policy --backorder-limit 5", name)
            self.paste(self.do("order reserve --allow-backorder", f"{name}2", f"{name}=1"), "order extend", f"{name}2")

    def test_counts_and_transfers(self):
        skus = [f"S{i}" for i in range(21)]
        self.load(table(("sku", "on_hand"), *((sku, 99) for sku in skus)))
        for name in (*NAMES, "week 12"):
            self.do("count open", name, "S0", "S1")
            self.do("count submit", name, "S0=1")
            self.assertIn("S1", self.paste(self.do("count post", name, status=REFUSED), "count show", name))
            self.do("count cancel", name)
            self.do("transfer ship --to 2", name, *(f"{sku}=2" for sku in skus))
            self.assertIn("S20", self.paste(self.do("transfer receive", name, "S0=1"), "transfer list", name))

    def test_locations(self):
        for i, name in enumerate((*NAMES, "N $(touch ran)", "Hall=2")):
            content = table(("sku", "warehouse", "on_hand"), (f"S{i}", name, 4), (f"S{i}", "Hall", 5))
            (option,) = re.findall(r"without (--location .*?): no warehouse", self.load(content, status=USAGE))
            filled_in = option.replace("NUMBER", "3", 1).replace("NUMBER", "4")
            self.assert_imports(content, {f"S{i}@3": 4, f"S{i}@4": 5}, *self.words(filled_in))
        self.assert_stops(content, "--location: expected", "--location", "North=1;South=2")

    def test_headings_and_rows(self):
        for rows, option, *given in (
            ((("sku", "on_hand", "Order ref $1"), ("A", 1, "o")), "--ignore"),
            ((("sku", "on_hand", "Stock location $1"), ("B", 1, 2), ("B", 1, 3)), "--map"),
            ((("$sku", "on_hand"), ("C", 1), ("$sku", "on_hand")), "--skip-rows", "--map", "sku=$sku"),
            ((("sku", "on_hand"), ("D", 1), ("E", 2), ("$1, Total", 3)), "--skip-rows"),
        ):
            message = self.load(table(*rows), *given, status=USAGE)
            self.load(table(*rows), *given, *self.words(re.findall(rf"{option} [^,\n]+", message)[0]))
        self.assertEqual(self.levels(), {"A": 1, "B@2": 1, "B@3": 1, "C": 1, "D": 1, "E": 2})


class Limits(ImportCase):
    def test_an_invalid_lot_or_channel_is_told_its_own_limit(self):
        ledger = self.cluster.leader().stubs.ledger
        for name in ("", "x" * 65, "x" * 256):
            for call, request in (
                (ledger.BlockLot, ledger_pb2.BlockLotRequest(request_id="r", sku="A", lot=name, reason="RECALL")),
                (ledger.PutQuota, ledger_pb2.PutQuotaRequest(request_id="r", sku="A", channel=name, quantity=1)),
            ):
                with self.assertRaises(grpc.RpcError) as refused:
                    call(request)
                self.assertIn(" 64 bytes", refused.exception.details())


if __name__ == "__main__":
    harness.main()
