#!/usr/bin/python3
"""Late observations and movements from the command line: `stock set --as-of`, `--occurred-at`, counts and approvals."""

import json

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, USAGE, ClusterCase


class Observations(ClusterCase):
    def stock(self, sku: str) -> dict[str, object]:
        return dict(self.json_line("stock", "get", sku)["stock"])

    def require_approvals(self) -> None:
        self.holdfast("settings", "largest_adjustment=100", "larger_adjustments_wait=yes")
        self.addCleanup(self.holdfast, "settings", "largest_adjustment=0", "larger_adjustments_wait=no")

    def pending(self, *command: str) -> str:
        result = self.json_line(*command, "--actor", "tom", status=REFUSED)
        self.assertEqual(result["verdict"], "AWAITS_APPROVAL")
        return str(result["adjustment"])

    def test_a_stock_level_that_is_set_again_ends_a_pending_set(self) -> None:
        self.holdfast("stock", "set", "AGAIN", "600")
        self.require_approvals()
        number = self.pending("stock", "set", "AGAIN", "40")
        self.assertEqual(
            self.json_line("stock", "approve", number, "--actor", "Tom", status=REFUSED)["verdict"], "NOT_APPROVED"
        )
        self.holdfast("stock", "set", "AGAIN", "600", "--actor", "bob")
        self.assertEqual(
            self.json_line("stock", "approve", number, "--actor", "mia", status=REFUSED)["verdict"], "COUNT_STALE"
        )
        self.assertEqual(self.stock("AGAIN")["on_hand"], 600)

    def test_damage_is_removed_once_in_either_order(self) -> None:
        for sku in ("POSTED", "APPROVED"):
            self.holdfast("stock", "set", sku, "600")
        self.require_approvals()
        numbers = {}
        for sku in ("POSTED", "APPROVED"):
            numbers[sku] = self.pending("stock", "adjust", sku, "-200", "--reason", "DAMAGE")
            self.holdfast("count", "open", sku, sku)
            self.holdfast("count", "submit", sku, f"{sku}=400", "--actor", "bob")
        self.holdfast("stock", "approve", numbers["APPROVED"], "--actor", "mia")
        for sku in ("POSTED", "APPROVED"):
            self.holdfast("count", "post", sku, "--actor", "mia")
        self.holdfast("stock", "approve", numbers["POSTED"], "--actor", "mia", status=REFUSED)
        self.assertEqual([self.stock(sku)["on_hand"] for sku in ("POSTED", "APPROVED")], [400, 400])
        self.holdfast("cluster", "verify")

    def test_posting_names_the_bookings_that_it_may_repeat(self) -> None:
        skus = ("BROKEN", "ASKED", "SOLD", "OPPOSITE", "EARLIER", "LISTED")
        for sku in skus:
            self.holdfast("stock", "set", sku, "600")
        self.holdfast("count", "open", "twice", *skus)
        self.holdfast("stock", "adjust", "EARLIER", "-1", "--reason", "LOST")
        self.holdfast("count", "submit", "twice", *(f"{sku}=598" for sku in skus))
        harness.instant()
        self.require_approvals()
        for sku in ("BROKEN", "LISTED"):
            self.holdfast("stock", "adjust", sku, "-2", "--reason", "DAMAGE", "--actor", "tom")
        number = self.pending("stock", "adjust", "ASKED", "-200", "--reason", "LOST")
        self.addCleanup(self.holdfast, "stock", "reject", number, "--reason", "MISTAKE", "--actor", "mia")
        self.holdfast("order", "sell", "beside", "SOLD=2")
        self.holdfast("stock", "adjust", "OPPOSITE", "2", "--reason", "FOUND")
        self.assertEqual(self.holdfast("count", "post", "twice", "SOLD").stderr, "")
        self.assertIn("LISTED: adjustment -2", self.holdfast("count", "post", "twice", "LISTED").stderr)
        posted = self.holdfast("count", "post", "twice", "-o", "json")
        self.assertEqual(json.loads(posted.stdout)["verdict"], "OK")
        warning, *named = posted.stderr.splitlines()
        self.assertIn("they are booked twice", warning)
        self.assertEqual(
            [line.split(": ", 1)[1].split(" at ")[0] for line in named],
            ["ASKED: pending adjustment -200 as LOST by tom", "BROKEN: adjustment -2 as DAMAGE by tom"],
        )
        self.assertEqual(self.stock("BROKEN")["on_hand"], 596)

    def test_a_second_shelf_after_a_sale(self) -> None:
        self.holdfast("stock", "set", "SHELVES", "10")
        self.holdfast("count", "open", "shelves", "SHELVES")
        self.assertIn("nothing has been counted", self.holdfast("count", "show", "shelves").stdout)
        early = self.holdfast(
            "count", "submit", "shelves", "SHELVES=6", "--counted-at", "2020-11-20 07:35:30Z", status=REFUSED
        )
        self.assertIn("COUNT_STALE: --counted-at is before the count was opened; check the date", early.stdout)
        self.holdfast("count", "submit", "shelves", "SHELVES=10")
        self.assertIn("no differences", self.holdfast("count", "show", "shelves", "--different").stdout)
        self.holdfast("count", "submit", "shelves", "SHELVES=6")
        self.holdfast("order", "sell", "between", "SHELVES=2")
        refused = self.json_line("count", "submit", "shelves", "SHELVES=2", "--add", status=REFUSED)
        self.assertEqual(refused["verdict"], "COUNT_STALE")
        self.assertIn("either", refused["message"])
        advice = "still holds only the first quantity.*count all shelves again and submit the total"
        self.assertRegex(refused["message"], advice)
        path = harness.WORK.new("count") / "shelf.csv"
        path.write_text("sku,counted\nSHELVES,2\n")
        from_file = ("count", "submit", "shelves", "--file", str(path), "--counted-at", "now")
        self.assertRegex(self.holdfast(*from_file, "--add", status=REFUSED).stderr, advice)
        self.assertIn("use --add)", self.holdfast(*from_file).stderr)
        self.assertIn(
            "replaced (to count another shelf, use --add)",
            self.holdfast("count", "submit", "shelves", "SHELVES=8").stdout,
        )
        self.holdfast("count", "post", "shelves")
        self.assertEqual(self.stock("SHELVES")["on_hand"], 8)

    def test_a_quantity_net_of_paid_orders(self) -> None:
        self.holdfast("stock", "set", "NET", "10")
        self.holdfast("order", "reserve", "paid", "NET=3")
        self.holdfast("order", "confirm", "paid")
        self.holdfast("stock", "set", "NET", "7", "--net-of", "confirmed,unsellable")
        self.holdfast("order", "deduct", "paid")
        self.assertEqual(self.stock("NET")["on_hand"], 7)
        self.assertIn(
            "--net-of must be", self.holdfast("stock", "set", "NET", "7", "--net-of", "reserved", status=USAGE).stderr
        )

    def test_an_older_feed_arrives_last(self) -> None:
        self.holdfast("stock", "set", "OVERTAKEN", "3", "--as-of", "10m")
        self.assertEqual(
            self.json_line("stock", "set", "OVERTAKEN", "9", "--as-of", "20m", status=REFUSED)["verdict"], "COUNT_STALE"
        )
        self.assertEqual(self.stock("OVERTAKEN")["on_hand"], 3)
        self.assertIn("observed_at", self.stock("OVERTAKEN"))

    def test_a_feed_says_less_than_is_held(self) -> None:
        self.holdfast("stock", "set", "SHORT", "10", "--as-of", "1h")
        self.holdfast("order", "reserve", "held", "SHORT=3")
        self.assertIn("correction: -8", self.holdfast("stock", "set", "SHORT", "2", "--as-of", "5m").stdout)
        stock = self.stock("SHORT")
        self.assertEqual((stock["on_hand"], stock["overcommitted"], stock["available"]), (2, 1, 0))

    def test_a_late_sale_is_offset_in_the_history(self) -> None:
        self.holdfast("stock", "set", "LATE", "0", "--as-of", "10m")
        self.holdfast("order", "sell", "late", "LATE=2", "--occurred-at", "20m")
        rows = self.json_lines("stock", "history", "LATE")
        self.assertEqual(
            sorted((row["op"], row["on_hand_change"]) for row in rows), [("CORRECTION", 2), ("DEDUCT", -2), ("SET", 0)]
        )
        self.assertTrue(all(row["occurred_at"] < row["time"] for row in rows))
        self.holdfast("cluster", "verify")


if __name__ == "__main__":
    harness.main()
