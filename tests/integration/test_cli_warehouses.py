#!/usr/bin/python3
"""The holdfast command in the warehouse: its master data, what goes from one to another, deliveries, and stocktakings."""

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, USAGE, ClusterCase


class Warehouses(ClusterCase):
    def test_warehouses(self):
        self.holdfast("stock", "set", "cli-far", "10", "--warehouse", "77")
        self.holdfast("warehouse", "list", "77", status=REFUSED)  # nobody has put it, and it takes holds
        self.holdfast("order", "reserve", "cli-far-1", "cli-far=1@77")
        self.assertResult(self.json_line("warehouse", "put", "77", "--name", "Far away", "--contact", "ann", "--disable"), "OK")
        short = self.json_line("order", "reserve", "cli-far-2", "cli-far=1@77", status=REFUSED)
        self.assertResult(short, "WAREHOUSE_DISABLED")
        self.assertEqual([line["reason"] for line in short["failed_lines"]], ["WAREHOUSE_DISABLED"])
        self.holdfast("order", "deduct", "cli-far-1")
        self.holdfast("warehouse", "put", "77", "--enable", "--contact", "")
        self.holdfast("order", "reserve", "cli-far-2", "cli-far=1@77")
        (listed,) = [each for each in self.json_lines("warehouse", "list") if each["warehouse"] == 77]
        self.assertEqual(listed, self.json_line("warehouse", "list", "77"))
        self.assertEqual([listed[name] for name in ("name", "contact", "enabled")], ["Far away", "", True])
        self.assertRegex(self.holdfast("warehouse", "list").stdout, r"77 +Far away +yes")
        self.holdfast("warehouse", "put", "77", "--enable", "--disable", status=USAGE)
        self.holdfast("warehouse", "put", "0", status=USAGE)

    def test_a_name_is_accepted_wherever_a_number_is(self):
        self.holdfast("warehouse", "put", "31", "--name", "North Hall")
        self.holdfast("warehouse", "put", "32", "--name", "Köln")
        self.holdfast("stock", "set", "named", "20", "--warehouse", "north hall")
        self.holdfast("stock", "transfer", "named=5@North Hall", "--to", "Köln")
        self.holdfast("transfer", "ship", "named-1", "named=2", "--warehouse", "North Hall", "--to", "Köln")
        self.holdfast("transfer", "receive", "named-1", "named=2@North Hall")
        placed = self.json_line("order", "reserve", "named-1", "named=8", "--sources", "Köln,31")["placed_lines"]
        self.assertEqual([line["warehouse"] for line in placed], [31])
        self.holdfast("batch", "-", input="order sell named-2 named=1 --warehouse Köln\nstock set named 3\n")
        levels = self.json_lines("stock", "list", "--sku-prefix", "named")
        self.assertEqual([(each["warehouse"], each["on_hand"]) for each in levels], [(1, 3), (31, 13), (32, 6)])
        self.cluster.wait_equal_digests()  # any node may answer a stale read
        by_number = self.json_line("stock", "get", "named", "--warehouse", "31", "--stale")
        self.assertEqual(by_number["stock"]["warehouse"], 31)
        self.holdfast("warehouse", "put", "Köln", "--kind", "STORE")
        self.assertEqual([self.json_line("warehouse", "list", "Köln")[key] for key in ("warehouse", "kind")], [32, "STORE"])
        self.assertIn("stock@32:TEA", self.holdfast("user", "set", "named", "stock@Köln:TEA").stdout)

    def test_a_name_is_never_guessed(self):
        for number, name in ((41, "Depot"), (42, "DEPOT"), (43, "Twin"), (44, "Twin"), (45, "46")):
            self.holdfast("warehouse", "put", number, "--name", name)
        for name, number in (("DEPOT", 42), ("46", 46)):
            self.assertEqual(self.json_line("stock", "set", "exact", "1", "--warehouse", name)["stock"]["warehouse"], number)
        for name, problem in (
            ("depot", r"matches several warehouses: Depot \(41\), DEPOT \(42\)"),
            ("Twin", r"matches several warehouses: Twin \(43\), Twin \(44\)"),
            ("Dep", r'no warehouse is named "Dep"; use a number or one of: .*Depot \(41\)'),
        ):
            refused = self.holdfast("stock", "set", "guessed", "1", "--warehouse", name, status=USAGE)
            self.assertRegex(refused.stderr, problem)
            lines = f"stock set guessed 1\norder sell guessed guessed=1@{name}\n"
            self.assertRegex(self.holdfast("batch", "-", input=lines, status=USAGE).stderr, "input:2: .*" + problem)
        self.assertEqual(self.json_lines("stock", "list", "--sku-prefix", "guessed"), [])

    def test_transfer(self):
        self.holdfast("stock", "set", "cli-moved", "10")
        self.holdfast("order", "reserve", "cli-moved-1", "cli-moved=3")
        self.assertResult(self.json_line("stock", "transfer", "--to", "5", "cli-moved=4", "--reason", "REPLENISH"), "OK")
        short = self.json_line("stock", "transfer", "--to", "5", "cli-moved=4", status=REFUSED)
        self.assertResult(short, "INSUFFICIENT_STOCK")
        self.assertEqual(short["failed_lines"][0]["available"], 3)
        self.assertEqual(self.json_line("stock", "get", "cli-moved", "--warehouse", "5")["stock"]["on_hand"], 4)
        (came,) = self.json_lines("stock", "history", "cli-moved", "--warehouse", "5")
        went = self.json_lines("stock", "history", "cli-moved")[-1]
        self.assertEqual([(row["op"], row["on_hand_change"], row["reason"], row["other_warehouse"]) for row in (went, came)],
                         [("TRANSFER_OUT", -4, "REPLENISH", 5), ("TRANSFER_IN", 4, "REPLENISH", 1)])
        self.assertRegex(self.holdfast("stock", "history", "cli-moved").stdout, r"TRANSFER_OUT .* to warehouse 5, REPLENISH\n")
        self.assertRegex(self.holdfast("stock", "history", "cli-moved", "--warehouse", "5").stdout, r"TRANSFER_IN .* from warehouse 1, REPLENISH\n")
        watched = self.json_lines("watch", "cli-moved", "--op", "transfer_in", "--from-oldest", "--exit-after", "1")
        self.assertEqual([line["change"]["other_warehouse"] for line in watched if "change" in line], [1])
        self.assertEqual((went["log_index"], went["request_id"]), (came["log_index"], came["request_id"]))
        self.holdfast("stock", "transfer", "cli-moved=1", status=USAGE)
        self.holdfast("stock", "transfer", "--to", "5", "cli-moved=1@5", status=USAGE)

    def test_shipment(self):
        self.holdfast("stock", "set", "cli-sent", "10")
        ship = ("transfer", "ship", "cli-ship", "cli-sent=6", "--to", "6")
        self.assertResult(self.json_line(*ship, "--expected", "2d", "--actor", "ann"), "OK")
        self.assertResult(self.json_line(*ship, status=REFUSED), "ALREADY_EXISTS")
        there = self.json_line("stock", "get", "cli-sent", "--warehouse", "6")["stock"]
        self.assertEqual([there["on_hand"], there["incoming"]], [0, 6])
        for line, names_none in (("cli-sent=1@6", True), ("cli-sent=7", False)):
            told = self.holdfast("transfer", "receive", "cli-ship", line, status=REFUSED).stdout
            self.assertEqual("each line must name its source warehouse" in told, names_none, told)
            self.assertEqual("to record surplus units, use holdfast stock adjust" in told, not names_none, told)
        told = self.holdfast("transfer", "receive", "cli-ship", "cli-sent=2").stdout
        self.assertRegex(told, r"^OK, received\nSKU +FROM WAREHOUSE +IN TRANSIT\ncli-sent +1 +4\n$")
        transfer = self.json_line("transfer", "list", "cli-ship")
        self.assertEqual(transfer["lines"], [{"sku": "cli-sent", "warehouse": 1, "quantity": 4}])
        self.assertEqual([transfer[name] for name in ("to_warehouse", "from_outside", "actor")], [6, False, "ann"])
        self.assertTrue(transfer["expected_at"])
        (listed,) = [each for each in self.json_lines("transfer", "list") if each["transfer_id"] == "cli-ship"]
        self.assertEqual((listed["line_count"], "lines" in listed), (1, False))  # none would be untrue
        self.assertRegex(self.holdfast("transfer", "list", "cli-ship").stdout, r"cli-sent +1 +4")
        self.holdfast("transfer", "cancel", "cli-ship")
        self.assertEqual(self.json_line("stock", "get", "cli-sent")["stock"]["on_hand"], 8)
        self.assertResult(self.json_line("transfer", "receive", "cli-ship", status=REFUSED), "TRANSFER_STATE")
        self.holdfast("transfer", "list", "cli-ship", status=REFUSED)
        # A slip makes a stock that nobody wanted: so it is said that there was none.
        told = self.holdfast("transfer", "ship", "cli-delivery", "cli-bought=9", "--to", "6", "--from-outside").stdout
        self.assertRegex(told, r"\nnew stock level in warehouse 6: cli-bought\n$")
        self.assertNotIn("new stock", self.holdfast("transfer", "ship", "cli-more", "cli-bought=9", "--to", "6", "--from-outside").stdout)
        self.assertIn("new stock level in warehouse 66: cli-sent\n", self.holdfast("stock", "transfer", "cli-sent=1", "--to", "66").stdout)
        self.assertRegex(self.holdfast("transfer", "list", "cli-delivery").stdout, r"cli-bought +outside +9\n")
        self.holdfast("transfer", "receive", "cli-delivery")
        lines = [f"cli-many-{number:02}=1" for number in range(23)]
        self.holdfast("transfer", "ship", "cli-long", *lines, "--to", "6", "--from-outside")
        told = self.holdfast("transfer", "receive", "cli-long", lines[0]).stdout
        self.assertRegex(told, r"\ncli-many-20 +outside +1\nand 2 more lines; to see them, run: holdfast transfer list cli-long\n$")
        self.assertEqual(self.json_line("stock", "get", "cli-bought", "--warehouse", "6")["stock"]["on_hand"], 9)

    def test_count(self):
        for sku, units in (("cli-cup", "10"), ("cli-jug", "5"), ("cli-pan", "5")):
            self.holdfast("stock", "set", sku, units)
        self.holdfast("order", "reserve", "cli-cup-1", "cli-cup=4", "cli-jug=4")
        opened = self.json_line("count", "open", "cli-count", "cli-cup", "cli-jug", "cli-pan", "--reason", "yearly")
        self.assertEqual(opened["count"], {"lines": 3, "counted": 0, "posted": 0})
        missing = self.json_lines("count", "show", "cli-count", "--to-count")
        self.assertEqual([line["sku"] for line in missing[1:]], ["cli-cup", "cli-jug", "cli-pan"])
        self.holdfast("count", "submit", "cli-count", "cli-cup=9", "cli-jug=2", "--actor", "ann")
        self.holdfast("order", "sell", "cli-cup-2", "cli-cup=1")  # goes on while people count
        self.assertResult(self.json_line("count", "submit", "cli-count", "cli-none=1", status=REFUSED), "SKU_NOT_FOUND")
        count, cup, _ = self.json_lines("count", "show", "cli-count")
        self.assertEqual([count[name] for name in ("state", "whole", "reason")], ["OPEN", False, "yearly"])
        self.assertEqual([cup[name] for name in ("expected", "counted", "difference", "on_hand", "actor")], [10, 9, -1, 9, "ann"])
        self.assertIn("SKUs with differences: 2; surplus units: 0, missing units: 4\n", self.holdfast("count", "show", "cli-count", "--different").stdout)

        refused = self.holdfast("count", "post", "cli-count", status=REFUSED)  # one was not counted
        self.assertIn("uncounted SKUs: 1; nothing was posted.", refused.stderr)
        self.assertEqual(self.json_line("stock", "get", "cli-cup")["stock"]["on_hand"], 9)
        posted = self.json_line("count", "post", "cli-count", "--incomplete", "--request-id", "cli-post")
        self.assertEqual(posted["count"], {"lines": 3, "counted": 2, "posted": 2})
        self.assertEqual([(line["sku"], line["requested"], line["available"]) for line in posted["failed_lines"]], [("cli-jug", 4, 2)])
        self.assertEqual([self.json_line("stock", "get", sku)["stock"]["on_hand"] for sku in ("cli-cup", "cli-jug", "cli-pan")], [8, 2, 5])
        self.assertEqual(self.json_lines("stock", "history", "cli-cup")[-1]["op"], "COUNT")
        self.assertEqual([line["posted"] for line in self.json_lines("count", "show", "cli-count")[1:]], [True, True])
        self.assertResult(self.json_line("count", "submit", "cli-count", "cli-cup=1", status=REFUSED), "COUNT_CLOSED")
        self.assertResult(self.json_line("count", "post", "cli-count", "--request-id", "cli-post"), "OK", replayed=True)

        self.assertResult(self.json_line("count", "open", "cli-count", status=REFUSED), "ALREADY_EXISTS")
        self.holdfast("count", "open", "cli-count-2", "--warehouse", "78", "--strict")
        self.holdfast("count", "cancel", "cli-count-2")
        # Of a whole warehouse, where what is missing has no line. Some SKUs alone end nothing.
        for sku in ("cli-far-a", "cli-far-b", "cli-far-c"):
            self.holdfast("stock", "set", sku, "5", "--warehouse", "79")
        self.holdfast("count", "open", "cli-count-3", "--warehouse", "79")
        self.holdfast("count", "submit", "cli-count-3", "cli-far-a=5")
        self.holdfast("count", "post", "cli-count-3", "cli-far-a")
        self.assertIn("uncounted SKUs: 2;", self.holdfast("count", "post", "cli-count-3", status=REFUSED).stderr)
        self.assertIn("\nSKUs not counted and left unchanged: 2\n", self.holdfast("count", "post", "cli-count-3", "--incomplete").stdout)
        self.holdfast("count", "open", "cli-count-4", "cli-cup")
        self.holdfast("count", "submit", "cli-count-4", "cli-cup=8")
        self.holdfast("count", "post", "cli-count-4")
        states = {each["count_id"]: each["state"] for each in self.json_lines("count", "list")}
        self.assertEqual([states["cli-count"], states["cli-count-2"]], ["POSTED", "CANCELLED"])
        self.assertRegex(self.holdfast("count", "list").stdout, r"cli-count-2 +78 +CANCELLED +all +0 +0")
        self.holdfast("count", "show", "cli-none", status=REFUSED)
        for wrong in (("submit", "cli-count"), ("submit", "cli-count", "cli-cup"), ("submit", "cli-count", "cli-cup=-1"), ("open",),
                      ("submit", "cli-count", "cli-cup=1", "--counted-at", "noon"), ("show", "cli-count", "--different", "--to-count")):
            self.holdfast("count", *wrong, status=USAGE)


if __name__ == "__main__":
    harness.main()
