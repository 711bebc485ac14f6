#!/usr/bin/python3
"""Confirmed orders, divided lines and late payments, through the holdfast command."""

import csv
import io
import urllib.request

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, ClusterCase


class Confirm(ClusterCase):
    def stock(self, sku: str) -> dict:
        return self.json_line("stock", "get", sku)["stock"]

    def oldest_age(self) -> float:
        node = self.cluster.nodes[0]
        self.run_holdfast("order", "list", endpoints=node.client_address)  # the node has applied all earlier commands
        with urllib.request.urlopen(f"http://{node.client_address}/metrics", timeout=harness.seconds(10)) as answer:
            lines = answer.read().decode().splitlines()
        (sample,) = (line for line in lines if line.startswith("holdfast_oldest_confirmed_order_age_seconds "))
        return float(sample.split()[1])

    def test_paid_units_stay_off_sale(self) -> None:
        self.holdfast("stock", "set", "paid", "2")
        self.holdfast("order", "reserve", "paid-1", "paid=2")
        confirmed = self.json_line("order", "confirm", "paid-1")
        self.assertResult(confirmed, "OK", order_state="ACTIVE", replayed=False)
        self.assertRegex(confirmed["expires_at"], "^2200-01-01T00:00:00")
        self.holdfast("stock", "set", "paid", "2")
        self.assertEqual([self.stock("paid")[key] for key in ("on_hand", "confirmed", "available")], [2, 2, 0])
        self.assertIn("2 confirmed", self.holdfast("stock", "get", "paid").stdout)
        self.assertResult(self.json_line("order", "deduct", "paid-1"), "OK", order_state="DEDUCTED")

    def test_forgotten_orders_are_visible(self) -> None:
        self.holdfast("stock", "set", "old", "9")
        self.assertIn("does not expire", self.holdfast("order", "reserve", "old-z", "old=1", "--confirm").stdout)
        for order in ("old-a", "old-cart"):
            self.holdfast("order", "reserve", order, "old=1")
        self.holdfast("order", "confirm", "old-a")
        listed = self.json_lines("order", "list", "--confirmed")
        self.assertEqual([order["order_id"] for order in listed], ["old-z", "old-a"])
        self.assertTrue(0 < self.oldest_age() < harness.seconds(60))
        rows = csv.DictReader(io.StringIO(self.holdfast("export", "orders").stdout))
        exported = {row["order_id"]: bool(row["confirmed_at"]) for row in rows if row["sku"] == "old"}
        self.assertEqual(exported, {"old-z": True, "old-a": True, "old-cart": False})
        for order in ("old-z", "old-a"):
            self.holdfast("order", "deduct", order)
        self.assertEqual(self.oldest_age(), 0)

    def test_a_replaced_cart_is_not_sold_again(self) -> None:
        self.holdfast("stock", "set", "twice", "5")
        self.holdfast("order", "reserve", "cart", "twice=2")
        self.holdfast("order", "sell", "successor", "twice=2", "--replaces", "cart")
        late = self.json_line("order", "deduct", "cart", "--reacquire", status=REFUSED)
        self.assertIn("replaced by order successor", late["message"])
        self.assertEqual(self.stock("twice")["on_hand"], 3)
        self.assertEqual(self.json_line("order", "get", "cart")["order"]["replaced_by"], "successor")
        self.assertNotIn("--reacquire", self.holdfast("order", "deduct", "cart", status=REFUSED).stdout)

    def test_a_line_is_divided(self) -> None:
        for warehouse in ("1", "2"):
            self.holdfast("stock", "set", "pair", "1", "--warehouse", warehouse)
        self.holdfast("stock", "check", "pair=2", "--sources", "1,2", "--split", status=REFUSED)
        checked = self.json_line("stock", "check", "pair=2", "--sources", "1,2", "--split-lines")
        held = self.json_line("order", "reserve", "pair-1", "pair=2", "--sources", "1,2", "--split-lines")
        self.assertEqual([(line["warehouse"], line["quantity"]) for line in held["placed_lines"]], [(1, 1), (2, 1)])
        self.assertEqual(checked["placed_lines"], held["placed_lines"])

    def test_a_missing_warehouse_is_named(self) -> None:
        self.holdfast("stock", "set", "far", "2", "--warehouse", "2")
        self.holdfast("order", "reserve", "far-1", "far=2", "--sources", "1,2")
        for command in ("deduct", "release"):
            self.assertIn("far=1@2", self.holdfast("order", command, "far-1", "far=1", status=REFUSED).stdout)
        self.holdfast("order", "deduct", "far-1")
        self.assertIn("far=1@2", self.holdfast("order", "return", "far-1", "far=1", status=REFUSED).stdout)


if __name__ == "__main__":
    harness.main()
