#!/usr/bin/python3
"""Damaged units, units in inspection, lost goods and closed transfers, through the holdfast command."""

import csv
import io
from typing import Any

import harness  # first: it finds grpcio and the stubs
from command import DONE, REFUSED, USAGE, ClusterCase


class Conditions(ClusterCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.open_class_cluster(1)

    def run_line(self, line: str, status: int = DONE) -> str:
        run = self.holdfast(*line.split(), status=status)
        return str(run.stdout + run.stderr)

    def level(self, sku: str, warehouse: int = 1) -> list[int]:
        stock = self.json_line("stock", "get", sku, "--warehouse", warehouse)["stock"]
        return [stock[name] for name in ("on_hand", "damaged", "inspection", "sellable", "available")]

    def history(self, sku: str, warehouse: int = 1) -> list[dict[str, Any]]:
        return list(self.json_lines("stock", "history", sku, "--warehouse", warehouse))

    def test_mark_and_write_off(self) -> None:
        self.run_line("stock set vase 10")
        self.run_line("stock mark vase 4 --as inspection")
        self.assertIn("3 damaged, 1 in inspection", self.run_line("stock mark vase 3 --from inspection --as damaged"))
        self.assertEqual(self.level("vase"), [10, 3, 1, 6, 6])
        self.run_line("stock mark vase 1 --from inspection --as sellable")
        self.run_line("stock mark vase 2 --from damaged --discard")
        self.assertEqual(self.level("vase"), [8, 1, 0, 7, 7])
        self.assertIn("damaged 0 to 3, inspection 4 to 1", self.run_line("stock history vase --wide"))
        rows = [row for row in csv.DictReader(io.StringIO(self.holdfast("export", "history").stdout))]
        self.assertEqual(
            [(row["op"], row["available_after"], row["damaged_after"]) for row in rows if row["sku"] == "vase"],
            [("SET", "10", "0"), ("MARK", "6", "0"), ("MARK", "6", "3"), ("MARK", "7", "3"), ("WRITE_OFF", "7", "1")],
        )

    def test_a_mark_overcommits_only_with_force(self) -> None:
        self.run_line("stock set jug 5")
        self.run_line("order reserve jug-1 jug=4")
        self.assertIn("use --force", self.run_line("stock mark jug 2 --as damaged", REFUSED))
        self.run_line("stock mark jug 2 --as damaged --force")
        self.assertEqual(
            (self.history("jug")[-1]["op"], self.history("jug")[-1]["overcommitted"]), ("OVERCOMMITTED", 1)
        )
        self.run_line("order deduct jug-1", REFUSED)

    def test_ambiguous_options_are_refused(self) -> None:
        for line, message in (
            ("stock mark cup 1", "--as or --discard is required"),
            ("stock mark cup 1 --as sellable", "--from is required"),
            ("stock mark cup 1 --discard", "--from is required"),
            ("stock mark cup 1 --as damaged --from damaged", "must differ"),
            ("stock mark cup 0 --as damaged", "quantity"),
            ("stock mark cup 1 --as broken", "sellable, damaged, inspection"),
            ("order return o --all --as damaged --discard", "--discard"),
            ("order return o --all --to 2 --hold-again p", "--hold-again cannot be used"),
        ):
            with self.subTest(line):
                self.assertIn(message, self.run_line(line, USAGE))

    def test_a_backorder_never_takes_a_broken_or_redirected_return(self) -> None:
        self.run_line("stock set lamp 3 --warehouse 2")
        self.run_line("order sell lamp-1 lamp=3@2")
        self.run_line("stock policy lamp --backorder-limit 5 --warehouse 2")
        self.run_line("order reserve lamp-2 lamp=1@2 --allow-backorder")
        for option in ("--as damaged", "--to 1", "--discard"):
            self.run_line(f"order return lamp-1 lamp=1@2 {option}")
        self.assertEqual(self.json_line("order", "get", "lamp-2")["order"]["lines"][0]["backordered"], 1)
        self.assertEqual(self.json_line("order", "get", "lamp-1")["order"]["state"], "RETURNED")
        self.assertEqual((self.level("lamp", 2), self.level("lamp")), ([1, 1, 0, 0, 0], [1, 0, 0, 1, 1]))
        self.assertEqual({row["available_after"] for row in self.history("lamp", 2)[1:]}, {0})

    def test_a_cancelled_transfer_restocks_its_source(self) -> None:
        self.run_line("stock set wok 4")
        self.run_line("transfer ship van wok=4 --to 2")
        self.assertIn("back in their source warehouse", self.run_line("transfer cancel van --reason MISTAKE"))
        self.assertEqual(self.level("wok")[0], 4)

    def test_a_partial_return_says_that_units_came_back(self) -> None:
        self.run_line("stock set bowl 2")
        self.run_line("order sell bowls bowl=2")
        for expected in ("units returned; the rest of the order is still DEDUCTED", "the order is RETURNED"):
            self.assertEqual(self.run_line("order return bowls bowl=1"), f"OK, {expected}\n")

    def test_lost_units_are_written_off_and_the_transfer_is_kept(self) -> None:
        self.run_line("stock set pan 10")
        self.run_line("transfer ship truck pan=10 --to 2")
        self.assertEqual([row["op"] for row in self.history("pan", 2)], ["CREATE"], "nothing has arrived")
        self.run_line("transfer receive truck pan=7")
        self.run_line("transfer receive truck pan=1 --as damaged --to 3")
        self.run_line("transfer list truck --closed", REFUSED)
        self.assertEqual(
            self.run_line("transfer cancel truck --lost --reason LOST"),
            "OK, cancelled; outstanding units are written off as lost\n",
        )
        self.assertEqual([self.level("pan", warehouse)[:2] for warehouse in (1, 2, 3)], [[0, 0], [7, 0], [1, 1]])
        self.assertEqual((self.history("pan")[-1]["op"], self.history("pan")[-1]["requested"]), ("LOST", 2))

        self.assertEqual(self.json_lines("transfer", "list"), [])
        self.run_line("transfer list truck", REFUSED)
        (line,) = self.json_line("transfer", "list", "truck", "--closed")["progress"]
        self.assertEqual(line, {"sku": "pan", "warehouse": 1, "shipped": 10, "received": 8, "lost": 2, "cancelled": 0})
        self.assertRegex(self.run_line("transfer list --closed"), r"truck +2 .* 10 +8 +2\n")
        self.assertRegex(self.run_line("transfer list truck --closed"), r"pan +1 +10 +8 +2\n")
        self.run_line("transfer ship truck pan=1@2 --to 1")


if __name__ == "__main__":
    harness.main()
