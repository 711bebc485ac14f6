#!/usr/bin/python3
"""The holdfast command on stocks: what there is, what can be sold and promised, and what it answers in JSON."""

import harness  # first: it finds grpcio and the stubs
from cluster import execute, set_stock
from command import REFUSED, ROW_KEYS, STOCK_KEYS, USAGE, ClusterCase
from harness import seconds


class Stocks(ClusterCase):
    def test_stock(self):
        created = self.json_line("stock", "set", "cli-apple", "10", "--actor", "ann", "--reason", "STOCKTAKE", "--remark", "first")
        self.assertResult(created, "OK", replayed=False)
        self.assertEqual(set(created["stock"]), STOCK_KEYS)
        self.assertEqual([created["stock"][name] for name in ("sku", "warehouse", "on_hand", "reserved", "available")], ["cli-apple", 1, 10, 0, 10])
        self.assertIsInstance(created["stock"]["version"], int)
        self.assertRegex(created["stock"]["created_at"], r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$")
        self.assertTrue(created["request_id"])

        # The id that was made can be given again.
        self.assertResult(self.json_line("stock", "set", "cli-apple", "10", "--reason", "STOCKTAKE", "--request-id", created["request_id"]), "OK", replayed=True)
        again = self.json_line("stock", "set", "cli-apple", "11", "--reason", "STOCKTAKE", "--request-id", created["request_id"], status=REFUSED)
        self.assertResult(again, "IDEMPOTENCY_MISMATCH")

        # -N is a number.
        self.assertEqual(self.json_line("stock", "adjust", "cli-apple", "-3", "--reason", "DAMAGE")["stock"]["on_hand"], 7)
        self.assertEqual(self.json_line("stock", "adjust", "cli-apple", "+5", "--reason", "RECEIVE")["stock"]["on_hand"], 12)
        self.assertEqual(self.json_line("stock", "adjust", "cli-apple", "1", "--reason", "RECEIVE")["stock"]["on_hand"], 13)
        self.assertResult(self.json_line("stock", "adjust", "cli-apple", "-100", "--reason", "DAMAGE", status=REFUSED), "INSUFFICIENT_STOCK")
        self.assertResult(self.json_line("stock", "adjust", "cli-none", "1", "--reason", "RECEIVE", status=REFUSED), "SKU_NOT_FOUND")
        self.assertResult(self.json_line("stock", "set", "cli-apple", "1", "--expected-version", "99", status=REFUSED), "VERSION_MISMATCH")
        self.json_line("stock", "set", "cli-apple", "3", "--warehouse", "2")
        for said in ("OK, new stock level", "OK", "OK"):  # the same number again makes nothing new
            self.assertEqual(self.holdfast("stock", "set", "cli-new", "3").stdout.splitlines()[0], said)

        got = self.json_lines("stock", "get", "cli-apple", "cli-none", status=REFUSED)
        self.assertEqual([(each["verdict"], each["stock"]["sku"]) for each in got], [("OK", "cli-apple"), ("SKU_NOT_FOUND", "cli-none")])
        self.assertEqual(set(got[0]["stock"]) - {"counted_at"}, STOCK_KEYS)
        self.assertEqual(self.json_line("stock", "get", "cli-apple", "--warehouse", "2")["stock"]["on_hand"], 3)

        rows = self.json_lines("stock", "history", "cli-apple")
        self.assertEqual({frozenset(row) for row in rows}, {frozenset(ROW_KEYS)})
        self.assertEqual([(row["op"], row["on_hand_change"]) for row in rows], [("SET", 10), ("ADJUST", -3), ("ADJUST", 5), ("ADJUST", 1)])
        self.assertEqual([rows[0][name] for name in ("actor", "reason", "remark")], ["ann", "STOCKTAKE", "first"])
        self.assertEqual(self.json_lines("stock", "history", "cli-apple", "--last", "2"), rows[-2:])
        self.holdfast("stock", "history", "cli-none", status=REFUSED)

        for verb in (("get", "cli-apple"), ("history", "cli-apple"), ("list",)):
            out = self.holdfast("stock", *verb).stdout
            self.assertIn("cli-apple" if verb[0] != "history" else "RECEIVE", out)
        self.assertRegex(self.holdfast("stock", "history", "cli-apple", "--wide").stdout, r"ann +STOCKTAKE, first\n")

    def test_policy(self):
        self.holdfast("stock", "set", "cli-shelf", "10")
        kept = self.json_line("stock", "policy", "cli-shelf", "--safety-stock", "4")
        self.assertEqual([kept["stock"][name] for name in ("available", "safety_stock", "low_stock_threshold")], [6, 4, 0])
        self.assertIn("OK, safety stock: 4, low-stock threshold: 6", self.holdfast("stock", "policy", "cli-shelf", "--low-stock", "6").stdout)
        self.assertEqual(self.json_line("stock", "get", "cli-shelf")["stock"]["safety_stock"], 4)
        alarm = self.json_lines("stock", "history", "cli-shelf")[-1]
        self.assertEqual([alarm[name] for name in ("op", "available", "low_stock_threshold", "safety_stock")], ["LOW_STOCK", 6, 6, 4])
        self.assertRegex(self.holdfast("stock", "history", "cli-shelf").stdout, r"LOW_STOCK +10 +0 +6 available \(low-stock threshold: 6\)\n$")
        for shown in (("get", "cli-shelf"), ("list", "--low")):
            self.assertRegex(self.holdfast("stock", *shown).stdout, r"cli-shelf +1 +10 +0 +6 +1  low, 4 safety stock\n")
        self.holdfast("order", "reserve", "cli-shelf-1", "cli-shelf=7", status=REFUSED)
        self.holdfast("stock", "set", "cli-plenty", "10")
        low = [stock["sku"] for stock in self.json_lines("stock", "list", "--low")]
        self.assertIn("cli-shelf", low)
        self.assertNotIn("cli-plenty", low)
        self.holdfast("stock", "policy", "cli-shelf", status=USAGE)
        self.holdfast("stock", "policy", "cli-none", "--safety-stock", "1", status=REFUSED)

    def test_a_second_person(self):
        """What is too much for one waits for another; the settings go back, for the cluster is everybody's."""
        self.holdfast("stock", "set", "cli-much", "100")
        self.holdfast("settings", "largest_adjustment=10", "larger_adjustments_wait=yes")
        try:
            asked = self.json_line("stock", "adjust", "cli-much", "-60", "--reason", "DAMAGE", "--actor", "tom", "--request-id", "cli-much-1", status=REFUSED)
            self.assertResult(asked, "AWAITS_APPROVAL")
            number = asked["adjustment"]
            said = self.holdfast("stock", "set", "cli-much", "30", "--actor", "tom", status=REFUSED).stdout
            self.assertRegex(said, rf"^AWAITS_APPROVAL: .*; to approve it, another user runs: holdfast stock approve {number + 1}\n")
            self.assertRegex(self.holdfast("stock", "waiting").stdout, rf"(?m)^ *{number} +cli-much +1 +100 +-60 .* tom +stock adjust, DAMAGE$")
            (first, second) = self.json_lines("stock", "waiting")
            self.assertEqual([first[name] for name in ("adjustment", "set", "change", "on_hand", "request_id")], [number, False, -60, 100, "cli-much-1"])
            self.assertEqual([second[name] for name in ("adjustment", "set", "change")], [number + 1, True, -70])

            self.assertResult(self.json_line("stock", "approve", number, "--actor", "tom", status=REFUSED), "NOT_APPROVED")
            self.holdfast("order", "sell", "cli-much-1", "cli-much=5")
            done = self.json_line("stock", "approve", number, "--actor", "mia")
            self.assertEqual(done["stock"]["on_hand"], 35)
            again = self.json_line("stock", "adjust", "cli-much", "-60", "--reason", "DAMAGE", "--actor", "tom", "--request-id", "cli-much-1")
            self.assertResult(again, "OK", replayed=True)
            self.assertIn("adjustment rejected", self.holdfast("stock", "reject", number + 1, "--actor", "mia", "--reason", "MISCOUNTED").stdout)
            gone = self.holdfast("stock", "approve", number + 1, "--actor", "mia", status=REFUSED).stdout
            self.assertRegex(gone, r"^ADJUSTMENT_NOT_FOUND: .*holdfast stock waiting\n")
            self.assertEqual(self.json_lines("stock", "waiting"), [])
        finally:
            self.holdfast("settings", "largest_adjustment=any", "larger_adjustments_wait=no")
        done, refused = self.json_lines("stock", "history", "cli-much")[-2:]
        self.assertEqual([done[name] for name in ("op", "on_hand_change", "actor", "approved_by")], ["ADJUST", -60, "tom", "mia"])
        self.assertEqual([refused[name] for name in ("op", "on_hand_change", "actor", "reason", "requested", "asked_by")],
                         ["REJECTED", 0, "mia", "MISCOUNTED", -70, "tom"])
        self.assertRegex(self.holdfast("stock", "history", "cli-much").stdout, r"REJECTED +35 +0 +-70, requested by tom, MISCOUNTED\n")
        self.assertRegex(self.holdfast("stock", "history", "cli-much", "--wide").stdout, r"tom +approved by mia, DAMAGE\n")
        self.holdfast("stock", "approve", "none", status=USAGE)

    def test_an_import_waits_too(self):
        path = harness.WORK.new("imports") / "stock.csv"
        path.write_text("sku,on_hand\ncli-few,5\ncli-many,500\n")
        self.holdfast("settings", "largest_adjustment=10", "larger_adjustments_wait=yes")
        try:
            for _ in range(2):  # the same import again does not ask for it once more
                told = self.holdfast("import", path, status=REFUSED, environment={"HOLDFAST_ACTOR": "tom"})
                self.assertIn("is pending approval", told.stdout + told.stderr)
                self.assertRegex(told.stdout, r"(?s)refused +0\n.*pending_approval +1\n")
                (waiting,) = self.json_lines("stock", "waiting")
                self.assertEqual((waiting["sku"], waiting["change"]), ("cli-many", 500))
            self.holdfast("stock", "approve", waiting["adjustment"], "--actor", "mia")
            self.holdfast("import", path)
        finally:
            self.holdfast("settings", "largest_adjustment=any", "larger_adjustments_wait=no")

    def test_presale(self):
        self.holdfast("stock", "set", "cli-soon", "2")
        self.assertIn("backorder limit: 10", self.holdfast("stock", "policy", "cli-soon", "--backorder-limit", "10").stdout)
        self.holdfast("stock", "check", "cli-soon=12", status=REFUSED)
        self.assertEqual(self.holdfast("stock", "check", "cli-soon=12", "--allow-backorder").stdout, "all lines are available or can be backordered\n")
        short = self.json_line("stock", "check", "cli-soon=13", "--allow-backorder", status=REFUSED)
        self.assertEqual(short["failed_lines"][0]["available"], 12)
        self.holdfast("order", "reserve", "cli-soon-1", "cli-soon=5", status=REFUSED)
        self.holdfast("order", "reserve", "cli-soon-1", "cli-soon=5", "--ttl", "30d", status=REFUSED)
        held = self.json_line("order", "reserve", "cli-soon-1", "cli-soon=5", "--allow-backorder", "--ttl", "30d")
        self.assertEqual(held["backordered_lines"], [{"sku": "cli-soon", "warehouse": 1, "quantity": 3}])
        self.assertRegex(self.holdfast("order", "reserve", "cli-soon-2", "cli-soon=1", "--allow-backorder").stdout, r"BACKORDERED\ncli-soon +1 +1\n")
        self.assertIn("still has backordered units", self.holdfast("order", "deduct", "cli-soon-1", status=REFUSED).stdout)
        self.assertRegex(self.holdfast("stock", "get", "cli-soon").stdout, r"cli-soon +1 +2 +2 +0 +1  4 backordered\n")
        self.holdfast("stock", "adjust", "cli-soon", "+3", "--reason", "RECEIVE")
        waits = [self.json_line("order", "get", f"cli-soon-{i}")["order"]["lines"][0]["backordered"] for i in (1, 2)]
        self.assertEqual(waits, [0, 1])
        self.holdfast("order", "deduct", "cli-soon-1")
        rows = self.json_lines("stock", "history", "cli-soon")
        self.assertEqual([(row["op"], row["reserved_change"], row["backordered_change"]) for row in rows[1:]],
                         [("POLICY", 0, 0), ("RESERVE", 2, 0), ("BACKORDER", 0, 3), ("BACKORDER", 0, 1), ("ADJUST", 0, 0),
                          ("COVER", 3, -3), ("DEDUCT", -5, 0)])

    def test_retire(self):
        self.holdfast("stock", "set", "cli-old", "10")
        self.holdfast("order", "reserve", "cli-old-1", "cli-old=3")
        self.assertEqual(self.json_line("stock", "retire", "cli-old")["stock"]["retired"], True)
        self.assertNotIn("cli-old", [stock["sku"] for stock in self.json_lines("stock", "list")])
        self.assertEqual(self.json_line("stock", "get", "cli-old")["stock"]["available"], 0)
        self.assertIn(" or is retired there\n", self.holdfast("order", "reserve", "cli-old-2", "cli-old=1", status=REFUSED).stdout)
        self.holdfast("stock", "check", "cli-old=1", status=REFUSED)
        self.holdfast("order", "deduct", "cli-old-1")
        self.holdfast("stock", "set", "cli-old", "7", "--reactivate")
        self.assertIn("cli-old", [stock["sku"] for stock in self.json_lines("stock", "list")])
        self.holdfast("order", "reserve", "cli-old-2", "cli-old=1")
        self.holdfast("stock", "retire", "cli-none", status=REFUSED)

    def test_orders_that_hold_more_than_there_is(self):
        self.holdfast("stock", "set", "cli-few", "5")
        self.holdfast("order", "reserve", "cli-few-1", "cli-few=2")
        self.holdfast("order", "reserve", "cli-few-2", "cli-few=3")
        self.assertIn("--force", self.holdfast("stock", "set", "cli-few", "3", status=REFUSED).stdout)
        self.assertEqual(self.json_line("stock", "set", "cli-few", "3", "--force")["stock"]["overcommitted"], 2)
        self.assertRegex(self.holdfast("stock", "get", "cli-few").stdout, r"cli-few +1 +3 +5 +0 +2  2 overcommitted\n")
        self.assertIn("cli-few", [stock["sku"] for stock in self.json_lines("stock", "list", "--overcommitted")])
        self.assertEqual([order["order_id"] for order in self.json_lines("order", "list", "--sku", "cli-few")], ["cli-few-1", "cli-few-2"])
        self.holdfast("order", "deduct", "cli-few-2")  # whoever pays first has it
        self.assertResult(self.json_line("order", "deduct", "cli-few-1", status=REFUSED), "INSUFFICIENT_STOCK")
        self.holdfast("stock", "adjust", "cli-few", "+2", "--reason", "RECEIVE")
        self.assertNotIn("cli-few", [stock["sku"] for stock in self.json_lines("stock", "list", "--overcommitted")])
        self.holdfast("order", "deduct", "cli-few-1")
        self.holdfast("stock", "adjust", "cli-few", "-2", "--reason", "LOSS", status=REFUSED)
        self.assertEqual(self.json_line("stock", "adjust", "cli-few", "-2", "--reason", "LOSS", "--force")["stock"]["shortfall"], 2)

    def test_a_refusal_that_was_kept(self):
        self.holdfast("stock", "set", "cli-kept", "1")
        ask = ("stock", "adjust", "cli-kept", "-5", "--reason", "DAMAGE", "--request-id", "cli-kept")
        first = self.holdfast(*ask, status=REFUSED).stdout.splitlines()[0]
        again = self.holdfast(*ask, status=REFUSED).stdout.splitlines()[0]
        self.assertRegex(first, "^INSUFFICIENT_STOCK: .")
        self.assertEqual(again, first.replace(": ", " (stored result for this request id): ", 1))

    def test_stock_list_goes_to_the_end(self):
        leader = self.cluster.leader().stubs.ledger
        skus = [f"cli-list-{number:05d}" for number in range(2500)]
        leader.Execute(execute(*(set_stock(sku, 1) for sku in skus)), timeout=seconds(30))
        rows = self.json_lines("stock", "list")
        self.assertEqual({frozenset(row) - {"counted_at"} for row in rows}, {frozenset(STOCK_KEYS)})
        self.assertEqual([row["sku"] for row in rows if row["sku"].startswith("cli-list-")], skus)
        self.assertEqual([row["sku"] for row in self.json_lines("stock", "list", "--sku-prefix", "cli-list-0")], skus)

    def test_stocks_that_begin_alike(self):
        for sku, warehouse in (("cli-alike-a", 1), ("cli-alike-a", 2), ("cli-alike-b", 1), ("cli-alik", 1)):
            self.holdfast("stock", "set", sku, "0", "--warehouse", str(warehouse))
        for when in ((), ("--at", "now")):
            for more, expected in (
                ((), [("cli-alike-a", 1), ("cli-alike-a", 2), ("cli-alike-b", 1)]),
                (("--warehouse", "1"), [("cli-alike-a", 1), ("cli-alike-b", 1)]),
                (("--warehouse", "3"), []),
            ):
                rows = self.json_lines("stock", "list", "--sku-prefix", "cli-alike", *more, *when)
                self.assertEqual([(row["sku"], row["warehouse"]) for row in rows], expected, (more, when))
        self.holdfast("stock", "adjust", "cli-alike-b", "+1", "--reason", "RECEIVE")
        low = self.json_lines("stock", "list", "--sku-prefix", "cli-alike", "--low", "--warehouse", "1")
        self.assertEqual([row["sku"] for row in low], ["cli-alike-a"])

    def test_stock_check(self):
        self.holdfast("stock", "set", "cli-check", "5")
        self.holdfast("stock", "set", "a=b", "1")
        fine = self.json_line("stock", "check", "cli-check=5", "a=b=1")
        self.assertEqual((fine["available"], fine["failed_lines"]), (True, []))
        short = self.json_line("stock", "check", "cli-check=6", status=REFUSED)
        self.assertFalse(short["available"])
        line = {"sku": "cli-check", "warehouse": 1, "requested": 6, "available": 5, "reason": "INSUFFICIENT_STOCK"}
        self.assertEqual(short["failed_lines"], [line])
        self.assertEqual(self.json_line("stock", "check", "cli-check=1@2", status=REFUSED)["failed_lines"][0]["warehouse"], 2)

        # What a cart holds counts as free for the order that takes its place.
        self.holdfast("order", "reserve", "cli-check-cart", "cli-check=4")
        self.holdfast("stock", "check", "cli-check=5", status=REFUSED)
        self.holdfast("stock", "check", "cli-check=5", "--replaces", "cli-check-cart")

    def test_sums_and_promises(self):
        self.holdfast("stock", "set", "cli-sum", "10")
        self.holdfast("stock", "set", "cli-sum", "5", "--warehouse", "88")
        self.holdfast("warehouse", "put", "88", "--disable")
        self.holdfast("order", "reserve", "cli-sum-1", "cli-sum=3")
        for transfer, number, when in (("soon", 20, ("--expected", "1h")), ("late", 300, ("--expected", "3d")), ("some-day", 4000, ())):
            self.holdfast("transfer", "ship", f"cli-sum-{transfer}", f"cli-sum={number}", "--to", "1", "--from-outside", *when)
        got = self.json_line("stock", "get", "cli-sum", "--all-warehouses")
        self.assertEqual([got[name] for name in ("verdict", "on_hand", "reserved", "available", "incoming")], ["OK", 15, 3, 7, 4320])
        self.assertEqual([(place["stock"]["warehouse"], place["disabled"]) for place in got["places"]], [(1, False), (88, True)])
        self.assertEqual(set(got["places"][0]["stock"]), STOCK_KEYS)
        self.assertRegex(self.holdfast("stock", "get", "cli-sum", "--all-warehouses").stdout, r"cli-sum +88 +5 +0 +0  new holds disabled\ncli-sum +all +15 +3 +7")
        promised = [self.json_line("stock", "promise", "cli-sum", "--by", by)["promisable"] for by in ("now", "tomorrow", "1d", "4d", "9999-01-01", "2001-01-01 07:00")]
        self.assertEqual(promised, [7, 27, 27, 327, 327, 7])
        self.assertRegex(self.holdfast("stock", "promise", "cli-sum", "--by", "1d").stdout, r"cli-sum +all +7 +20 +27  4,000 undated\n(.*\n)+cli-sum +1  no date +4,000\ncli-sum +1  \d{4}-.* 20\n$")
        missing = self.json_lines("stock", "promise", "cli-sum", "cli-none", "--by", "1d", status=REFUSED)
        self.assertEqual([sum["verdict"] for sum in missing], ["OK", "SKU_NOT_FOUND"])
        self.assertIn("does not exist in any warehouse", self.holdfast("stock", "get", "cli-none", "--all-warehouses", status=REFUSED).stderr)
        for wrong in (("promise", "cli-sum"), ("promise", "cli-sum", "--by", "friday"), ("get", "cli-sum", "--all-warehouses", "--warehouse", "2")):
            self.holdfast("stock", *wrong, status=USAGE)


if __name__ == "__main__":
    harness.main()
