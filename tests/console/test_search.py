#!/usr/bin/python3
"""A search that has read only a part of a long list must not say that nothing matches."""

import uuid

from shop_case import HAMBURG, ShopCase, harness, ledger_pb2

BATCH = 500


class LongLists(ShopCase):
    def setUp(self):
        super().setUp()
        user = self.open_shop(ledger_pb2.Grant(role=ledger_pb2.Grant.ADMIN))
        self.addCleanup(lambda: self.assertEqual(user.page.complaints, []))

    def execute(self, kind, requests):
        commands = [{kind: {"requestId": str(uuid.uuid4()), **request}} for request in requests]
        for first in range(0, len(commands), BATCH):
            reply = self.call("Execute", commands=commands[first : first + BATCH])
            self.assertEqual({result.verdict for result in reply.results}, {ledger_pb2.OK})

    def put_lots(self, first, end):
        self.execute("putLot", ({"sku": f"S{i // 100:04}", "lot": f"L{i}"} for i in range(first, end)))

    def test_lots(self):
        user = self.user
        self.command("PutLot", sku="YOGURT", lot="LAST")
        self.put_lots(0, 21_900)
        user.visit("#/search?q=last", "YOGURT")
        user.visit("#/search?q=other", "Nothing matches")
        self.put_lots(21_900, 100_000)
        user.visit("#/search?q=LAST", "No match so far")
        user.sees("Only the first lots were searched")
        user.press("Look in all lots")
        user.sees("YOGURT")

    def test_a_part_of_an_old_orders_id(self):
        self.command("DeductNow", orderId="web-4711", lines=[{"sku": "POT", "quantity": 1}])
        self.user.visit("#/search?q=4711", "web-4711")
        self.execute("setStock", ({"sku": f"S{i}", "onHand": 1} for i in range(2000)))
        self.user.visit("#/search?q=4711", "No match so far")
        self.user.press("Look in older orders")
        self.user.sees("web-4711")

    def test_the_filter_of_a_list_and_of_a_report(self):
        self.execute("setStock", ({"sku": f"S{i}", "onHand": 1} for i in range(10_000)))
        for page, field in (("stocks", "[placeholder='Filter by name']"), ("reports/abc", "section .finder")):
            for query, text in (("?sku=POT", "No rows match the filter"), ("", "No match so far")):
                self.user.visit(f"#/{page}{query}", "POT")
                self.user.type(f"main {field}", "absent")
                self.user.sees(text)

    def test_the_transfers_of_a_sku(self):
        page = "#/transfers?sku=POT&warehouse=2"
        self.user.visit(page, "No deliveries or transfers found")
        delivery = {"toWarehouse": HAMBURG, "fromOutside": True, "lines": [{"sku": "POT", "quantity": 1}]}
        self.execute("shipTransfer", ({"transferId": f"po-{i}", **delivery} for i in range(5001)))
        self.user.visit(page, "No match so far")


if __name__ == "__main__":
    harness.main()
