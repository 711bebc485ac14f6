#!/usr/bin/python3
"""The holdfast command on orders, and on several changes at once."""

import json
import re

import harness  # first: it finds grpcio and the stubs
from command import DONE, REFUSED, USAGE, ClusterCase


class Orders(ClusterCase):
    def test_orders(self):
        self.holdfast("stock", "set", "cli-order", "10")
        self.holdfast("stock", "set", "cli-order", "10", "--warehouse", "4")
        held = self.json_line("order", "reserve", "cli-1", "cli-order=2", "cli-order=3@4", "--ttl", "1h")
        self.assertResult(held, "OK", order_state="ACTIVE", replayed=False)
        self.assertTrue(held["expires_at"])
        self.assertResult(self.json_line("order", "reserve", "cli-1", "cli-order=3@4", "cli-order=2"), "OK", replayed=True)
        self.assertResult(self.json_line("order", "reserve", "cli-1", "cli-order=9", status=REFUSED), "ORDER_CONFLICT")
        short = self.json_line("order", "reserve", "cli-2", "cli-order=9", status=REFUSED)
        self.assertResult(short, "INSUFFICIENT_STOCK")
        self.assertEqual(short["failed_lines"][0]["available"], 8)
        self.assertResult(self.json_line("order", "reserve", "cli-1", "cli-order=1@9", "--add-lines", status=REFUSED), "SKU_NOT_FOUND")
        self.assertResult(self.json_line("order", "deduct", "cli-1", "cli-order=1"), "OK", order_state="ACTIVE")
        self.assertResult(self.json_line("order", "release", "cli-1", "cli-order=1@4"), "OK", order_state="ACTIVE")
        self.assertResult(self.json_line("order", "deduct", "cli-1", "cli-order=5", status=REFUSED), "QUANTITY_EXCEEDS_OPEN")

        order = self.json_line("order", "get", "cli-1")["order"]
        self.assertEqual(set(order), {"order_id", "state", "lines", "created_at", "expires_at", "actor", "reason"})
        self.assertEqual(order["state"], "ACTIVE")
        self.assertEqual(
            order["lines"],
            [
                {"sku": "cli-order", "warehouse": 1, "reserved": 2, "deducted": 1, "released": 0, "expired": 0, "returned": 0, "open": 1, "backordered": 0},
                {"sku": "cli-order", "warehouse": 4, "reserved": 3, "deducted": 0, "released": 1, "expired": 0, "returned": 0, "open": 2, "backordered": 0},
            ],
        )
        self.assertResult(self.json_line("order", "deduct", "cli-1"), "OK", order_state="DEDUCTED")
        self.assertIn("closed_at", self.json_line("order", "get", "cli-1")["order"])
        self.assertResult(self.json_line("order", "deduct", "cli-1"), "OK", replayed=True)
        self.assertResult(self.json_line("order", "release", "cli-1", status=REFUSED), "ORDER_DEDUCTED")
        self.assertResult(self.json_line("order", "release", "cli-never"), "OK", existed=False)
        said = self.holdfast("order", "release", "cli-mistyped").stdout
        self.assertEqual(said, "OK, the order is RELEASED; the order was not reserved, and a later reservation with this id will be refused\n")
        self.assertResult(self.json_line("order", "reserve", "cli-mistyped", "cli-order=1", status=REFUSED), "ORDER_RELEASED")
        self.holdfast("order", "reserve", "cli-known", "cli-order=1")
        for said in ("OK, the order is RELEASED\n", "OK (already applied), the order is RELEASED\n"):
            self.assertEqual(self.holdfast("order", "release", "cli-known").stdout, said)
        self.assertResult(self.json_line("order", "deduct", "cli-nowhere", status=REFUSED), "ORDER_NOT_FOUND")
        missing = self.json_line("order", "get", "cli-nowhere", status=REFUSED)
        self.assertEqual(missing["verdict"], "ORDER_NOT_FOUND")
        for verb in ("get", "reserve", "deduct"):
            extra = ["cli-order=2", "cli-order=3@4"] if verb == "reserve" else []
            run = self.holdfast("order", verb, "cli-1", *extra, status=DONE if verb != "reserve" else REFUSED)
            self.assertTrue(run.stdout)

    def test_orders_that_come_back(self):
        self.holdfast("cluster", "upgrade")  # a new cluster does so by itself, in a moment
        self.holdfast("stock", "set", "cli-back", "5")
        self.holdfast("order", "reserve", "cli-back-1", "cli-back=4")
        self.assertResult(self.json_line("order", "return", "cli-back-1", "--all", status=REFUSED), "QUANTITY_EXCEEDS_OPEN", order_state="ACTIVE")
        self.holdfast("order", "deduct", "cli-back-1")
        part = self.json_line("order", "return", "cli-back-1", "cli-back=1", "--request-id", "cli-back-r")
        self.assertResult(part, "OK", replayed=False, order_state="DEDUCTED")
        again = self.json_line("order", "return", "cli-back-1", "cli-back=1", "--request-id", "cli-back-r")
        self.assertResult(again, "OK", replayed=True, order_state="DEDUCTED")
        failed = self.json_line("order", "return", "cli-back-1", "--all", "--hold-again", "cli-back-2")
        self.assertResult(failed, "OK", order_state="RETURNED")
        self.assertIn("expires_at", failed)
        order = self.json_line("order", "get", "cli-back-2")["order"]
        self.assertEqual((order["state"], order["lines"][0]["open"]), ("ACTIVE", 3))
        self.assertEqual([row["op"] for row in self.json_lines("stock", "history", "cli-back")], ["SET", "RESERVE", "DEDUCT", "RETURN", "RETURN", "RESERVE"])

    def test_a_conflict_shows_what_the_order_has(self):
        self.holdfast("stock", "set", "cli-conflict", "10")
        self.holdfast("order", "reserve", "cli-conflict-1", "cli-conflict=2")
        conflict = self.holdfast("order", "reserve", "cli-conflict-1", "cli-conflict=3", status=REFUSED)
        self.assertRegex(conflict.stdout, r"REQUESTED +IN ORDER +REASON\ncli-conflict +1 +3 +2 +ORDER_CONFLICT")
        self.assertIn("see the column IN ORDER", conflict.stdout)
        short = self.holdfast("order", "reserve", "cli-conflict-2", "cli-conflict=9", status=REFUSED)
        self.assertRegex(short.stdout, r"REQUESTED +AVAILABLE +REASON\ncli-conflict +1 +9 +8 +INSUFFICIENT_STOCK")

    def test_an_order_of_which_a_part_was_sold(self):
        """Its state is what became of it, in JSON and in tables; a verdict may be about what was done last."""
        self.holdfast("stock", "set", "cli-part", "10")
        self.holdfast("order", "reserve", "cli-part-1", "cli-part=3")
        self.holdfast("order", "deduct", "cli-part-1", "cli-part=1")
        self.holdfast("order", "release", "cli-part-1")
        for again in (("extend", "cli-part-1", "--ttl", "1h"), ("reserve", "cli-part-1", "cli-part=5")):
            self.assertResult(self.json_line("order", *again, status=REFUSED), "ORDER_RELEASED", order_state="DEDUCTED")
            self.assertRegex(self.holdfast("order", *again, status=REFUSED).stdout, r"^ORDER_RELEASED: .* \(order state: DEDUCTED\)")
        self.assertEqual(self.json_line("order", "get", "cli-part-1")["order"]["state"], "DEDUCTED")
        self.assertRegex(self.holdfast("order", "get", "cli-part-1").stdout, r"\nstate +DEDUCTED\n")

    def batch(self, *lines, status=DONE, options=()):
        return self.holdfast("batch", "-", *options, status=status, input="\n".join(lines))

    def stock_of(self, *skus):
        return [self.json_line("stock", "get", sku)["stock"]["on_hand"] for sku in skus]

    def test_batch(self):
        for sku, number in (("cli pot", 5), ("cli-cup", 9), ("cli-set", 0)):
            self.holdfast("stock", "set", sku, number)
        bundle = ("# two sets", "stock adjust 'cli pot' -2 --reason BUNDLE", "", "holdfast stock adjust cli-cup -8 --reason BUNDLE",
                  json.dumps(["stock", "adjust", "cli-set", "+2", "--reason", "BUNDLE"]), "order reserve cli-batch-1 cli-set=2 --sources 3,1")  # fmt: skip
        answers = [self.batch(*bundle, options=("--request-id", "cli-batch")).stdout for _ in range(2)]
        for told in answers:
            self.assertEqual(re.findall(r"^line (\d): OK", told, re.M), ["2", "4", "5", "6"])
        self.assertRegex(answers[0], r"line 6: OK[^\n]*\nSKU +WAREHOUSE +QUANTITY\ncli-set +1 +2\n$")
        self.assertEqual(self.stock_of("cli pot", "cli-cup", "cli-set"), [3, 1, 2])  # the same request again changes nothing
        self.assertEqual(self.json_line("order", "get", "cli-batch-1")["order"]["lines"][0]["warehouse"], 1)
        # All or none, and the one that was refused is named.
        told = self.batch(*bundle[:5], status=REFUSED).stdout
        self.assertRegex(told, r"^line 4: INSUFFICIENT_STOCK: [^\n]*\n(.*\n)*nothing was changed\n$")
        self.assertEqual(self.stock_of("cli pot", "cli-cup", "cli-set"), [3, 1, 2])
        results = [json.loads(line) for line in self.batch(*bundle[:5], status=REFUSED, options=("-o", "json")).stdout.splitlines()]
        self.assertEqual([result["verdict"] for result in results], ["BATCH_REFUSED", "INSUFFICIENT_STOCK", "BATCH_REFUSED"])

    def test_batch_that_can_not_be_read(self):
        self.holdfast("stock", "set", "cli-bad", "5")
        good = "stock adjust cli-bad +1 --reason RECEIVE"
        for line, word in (("stock adjust cli-bad", "+N|-N"), ("stock get cli-bad", "cannot be used in a batch"), ("playground", "cannot be used in a batch"),
                           ("stock adjsut cli-bad 1", "unknown command"), ("stock set 'cli-bad 1", "quote"), ("[1]", "not a string"), (f"{good} -o json", "--output"),
                           ("stock set cli-bad 1 --help", "--help"), ("transfer ship t cli-bad=1 --to 1", "to itself"),
                           ("count submit c --file counted.csv", "--file cannot be used in a batch"),
                           ("count post c", "--incomplete"), ("count submit c cli-bad=1 --counted-at 0:00", "must include seconds"), ("order reserve o cli-bad=x", "cli-bad")):  # fmt: skip
            told = self.batch(good, line, good, status=USAGE).stderr
            self.assertRegex(told, r"(?m)^holdfast batch: standard input:2: .*" + re.escape(word), line)
            self.assertIn("nothing was changed", told)
        self.batch("# nothing", status=USAGE)
        self.holdfast("batch", "/nowhere", status=USAGE)
        self.assertEqual(self.stock_of("cli-bad"), [5])


if __name__ == "__main__":
    harness.main()
