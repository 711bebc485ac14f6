#!/usr/bin/python3
"""Compares imports of holds with those of the previous release, and resumes an import of paid orders that was killed."""

import subprocess
from unittest import mock

import harness
import released
from import_case import ImportCase
from test_shopify_orders import AS_HOLDS, CREATED, TWO_LINES, order, text_of

STOCK = "sku,on_hand\nA,100\nB,100\n"
PENDING = [*order("#1", "pending", ("A", 1), ("B", 2)), *order("#2", "refunded", ("A", 4))]
STATUS = ("--map", "status=Financial Status")
FILES = [
    ("order,sku,quantity\n1,A,1\n2,B,2\n1,A,3\n3,A,500\n4,C,1\n",),
    ("order;sku;qty;status\r1;A;1;paid\r1;B;2;\r2;A;4;open\r2;B;8;2\r;;x;shipped\r",),
    ("order,sku,quantity,status\n1,A,1,odd\n",),
    ("order,sku,quantity,payment status,paid,shipped_at\n1,A,1,due,no,2020-01-01\n",),
    ("order,sku,quantity,state\n1,A,1,cancelled\n",),
    ("order,sku,quantity,source\n1,A,1,web\n2,A,1,pos\n",),
    ("order,sku,quantity,created_at\nold,A,1,2020-01-01 10:00\nnew,B,1,\n",),
    ("order,sku,quantity\n1,,1\n1,A,\n1,B,2\nx,Total,3\n", "--skip-no-sku", "--skip-empty", "--skip-rows", "Total"),
    ('order_sn\tstatus\tdetail\n1\t1\t[{"goods_id":"A","num":2}]\n2\t2\tbroken\n3\t1\t[]\n',),
    ("订单号,货号,数量,订单状态\n1,A,1,待付款\n2,B,2,已付款\n",),
    (f"order_id,sku,quantity,backordered,deducted,log_index,confirmed_at\n1,A,1,0,0,9,{CREATED}\n2,B,2,0,0,9,\n",),
    (text_of(TWO_LINES), *AS_HOLDS),
    (text_of(PENDING), *AS_HOLDS, *STATUS),
    (text_of(PENDING[::-1]), *AS_HOLDS, *STATUS),
    (text_of(PENDING[1:]), *AS_HOLDS, *STATUS),
]


class PreviousRelease(ImportCase):
    def outcome(self, program, content, *options):
        """The exit statuses and summaries of a dry run, an import and its repetition, and the resulting orders."""
        self.setUp()
        self.load(STOCK)
        results = []
        for extra in (("--dry-run",), (), ()):
            with mock.patch.object(harness, "HOLDFAST", program):
                run = harness.holdfast("import", self.write(content), *options, *extra, endpoints=self.endpoints)
            results.append((run.returncode, [line for line in run.stdout.splitlines() if "seconds" not in line]))
        orders = [(each["order_id"], each["lines"]) for each in self.json_lines("order", "list")]
        results.append((sorted(orders), self.levels("reserved"), self.levels("confirmed")))
        self.cluster.stop()
        return results

    def test_files_give_the_same_result_without_confirm(self):
        previous = released.holdfast()
        for file in FILES:
            with self.subTest(file):
                arguments = (*file, "--skip-paid")
                self.assertEqual(self.outcome(harness.HOLDFAST, *arguments), self.outcome(previous, *arguments))

    def test_its_holds_are_confirmed(self):
        self.load(STOCK)
        content = "order,sku,quantity\n1,A,1\n1,B,2\n"
        with mock.patch.object(harness, "HOLDFAST", released.holdfast()):
            self.load(content, "--ttl", "7d")
        self.load(content, "--confirm")
        self.assertEqual((self.levels("confirmed"), self.levels("reserved")), ({"A": 1, "B": 2}, {"A": 1, "B": 2}))


class Interrupted(ImportCase):
    def levels_beside_import(self):
        """A read waits for the import's batches in flight, which takes seconds in a sanitized node on a busy machine."""
        return self.json_lines("stock", "list", "--timeout", f"{harness.seconds(10):.0f}s")

    def test_a_killed_import_leaves_only_whole_confirmed_orders_and_resumes(self):
        count = 20_000
        self.load(f"sku,on_hand\nA,{count}\nB,{2 * count}\n")
        path = self.write(text_of([row for i in range(count) for row in order(f"#{i}", "paid", ("A", 1), ("B", 2))]))
        command = [harness.HOLDFAST, "import", path, "--confirm", "--endpoints", self.endpoints]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                harness.wait_until(lambda: self.levels_beside_import()[0]["reserved"] > 0, "the import begins", 60)
            finally:
                process.kill()
        a, b = self.levels_beside_import()
        self.assertEqual((a["confirmed"], b["confirmed"]), (a["reserved"], b["reserved"]))
        (summary,) = self.json_lines("import", path, "--confirm")
        self.assertGreater(summary["unchanged"], 0)
        self.assertEqual(summary["confirmed"] + summary["unchanged"], count)
        self.assertEqual(self.levels("confirmed"), {"A": count, "B": 2 * count})


if __name__ == "__main__":
    harness.main()
