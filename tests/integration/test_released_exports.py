#!/usr/bin/python3
"""Exports during an upgrade: today's command line with a node of the previous release, and the reverse."""

import re
import subprocess

import harness
import released
from import_case import ImportCase, text_of


class Upgrade(ImportCase):
    def setUp(self) -> None:
        self.cluster = self.open_cluster(1, program=released.holdfastd())
        self.endpoints = self.cluster.endpoints
        self.directory = harness.WORK.new("export")

    def earlier(self, *arguments: object) -> str:
        run = harness.spawn(
            [released.holdfast(), *map(str, arguments), "--endpoints", self.endpoints], stdout=subprocess.PIPE
        )
        output = run.communicate()[0].decode()
        self.assertEqual(run.returncode, 0, arguments)
        return output

    def test_the_files_stay_the_same(self) -> None:
        self.earlier("stock", "set", "=first", 9, "--actor", "ann", "--remark", 'a "b", c')
        self.earlier("import", self.write(text_of({f"s{number}": 9 for number in range(5000)})))
        self.earlier("import", self.write("sku,lot,expires,on_hand\nmilk,L1,2099-01-01,4\nmilk,L2,2099-02-01,4\n"))
        for command in (
            "warehouse put 2 --name Store",
            "stock transfer s1=2 --to 2",
            "transfer ship t s2=2 --to 2",
            "transfer receive t",
            "transfer ship u s5=2 milk=1 --to 2",
            "stock set s3 0 --warehouse 2",
            "stock policy s3 --low-stock 5 --backorder-limit 9",
            "order reserve o s3=12 milk=5 --allow-backorder",
            "order sell p s4=9 milk=1 --actor ann",
            "stock retire s4",
        ):
            self.earlier(*command.split())
        reads = [
            *(("export", kind) for kind in ("history", "transfers", "orders", "stock")),
            ("stock", "history", "--actor", "ann", "-o", "json"),
            ("stock", "history", "--last", 1500, "-o", "json"),
        ]
        value = ("report", "value", "--costs", self.write("sku,unit_cost\ns5,2\n"), "-")

        def check() -> None:
            for read in reads:
                # This release also records `available` in the column exported.
                output = re.sub(r"&available=\d+", "", self.holdfast(*read).stdout)
                self.assertEqual(output, self.earlier(*read), read)
            lines = zip(self.holdfast(*value).stdout.splitlines(), self.earlier(*value).splitlines(), strict=True)
            self.assertEqual([new for new, old in lines if not new.startswith(f"{old},")], [])  # it has more columns

        history = self.earlier("export", "history")
        check()
        node = self.cluster.nodes[0]
        self.assertEqual(node.terminate(), 0)
        node.program = harness.HOLDFASTD
        node.start()
        self.cluster.wait_ready()
        self.assertEqual(self.earlier("export", "history"), history)
        check()


if __name__ == "__main__":
    harness.main()
