#!/usr/bin/python3
"""A page or a preview makes as many calls for 28 rows as for 8."""

import collections
import datetime
import uuid

from team_case import HAMBURG, MUNICH, TeamCase, harness

SIZES = (8, 28)
# The console makes these by the clock.
POLLED = {"Status", "Watch", "Identify", "ListWarehouses", "ListWaitingAdjustments"}


class CallCounts(TeamCase):
    def setUp(self):
        super().setUp()
        self.ann = self.user("ann")

    def execute(self, kind, requests):
        commands = [{kind: {"requestId": str(uuid.uuid4()), **request}} for request in requests]
        results = self.call("Execute", commands=commands)["results"]
        self.assertEqual([result for result in results if result["verdict"] != "OK"], [])

    def check(self, prepare, act):
        """Compares the distinct requests, because a page repeats its own when news arrive."""
        counts = []
        for size in SIZES:
            self.next_case()
            self.ann.visit("#/settings", "Settings")
            self.skus = [f"{self.tag}-{i:02}" for i in range(size)]
            self.all_lines = [{"sku": sku, "quantity": 2} for sku in self.skus]
            self.execute(
                "setStock", ({"sku": sku, "onHand": 9, "lots": [{"lot": "L1", "quantity": 9}]} for sku in self.skus)
            )
            prepare()
            calls = set()

            def note(sent, calls=calls):
                if "/holdfast.v1." in sent.url:
                    calls.add((sent.url.rpartition("/")[2], sent.post_data))

            self.ann.page.tab.on("request", note)
            act()
            self.ann.page.settled("true")
            self.ann.page.tab.remove_listener("request", note)
            counts.append(collections.Counter(method for method, _ in calls if method not in POLLED))
        print(f"{self._testMethodName}: {counts[0].total()} and {counts[1].total()} calls")
        self.assertLess(counts[0].total(), 30, counts[0])
        self.assertEqual(counts[1] - counts[0], {})

    def upload(self, kind, head, rows):
        path = harness.WORK.new("sheet") / "sheet.csv"
        path.write_text("\n".join((head, *rows)))
        self.ann.visit("#/import", "Choose a file")
        self.ann.choose(kind, "main")
        self.ann.choose_file("Choose a file", path)

    def test_a_delivery(self):
        def prepare():
            self.command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=1, lines=self.all_lines)
            halves = [line | {"quantity": 1} for line in self.all_lines]
            self.command("ReceiveTransfer", transferId=self.tag, lines=halves, condition="DAMAGED")

        self.check(prepare, lambda: self.ann.visit(f"#/transfer/{self.tag}", f"{self.skus[-1]} Supplier 2 1 1 1"))

    def test_a_receipt_while_its_skus_sell(self):
        def prepare():
            self.command("ShipTransfer", transferId=self.tag, fromOutside=True, toWarehouse=1, lines=self.all_lines)

        def act():
            self.ann.start(f"#/transfer/{self.tag}", "Receive")
            self.ann.sees(self.skus[-1], "dialog")
            self.command("DeductNow", orderId=self.tag, lines=self.all_lines)
            self.command("AdjustStock", sku=self.skus[-1], change=2, reason="FOUND")
            self.preview(self.ann, "admin booked +2")

        self.check(prepare, act)

    def test_the_lists_of_transfers(self):
        def prepare():
            line = {"sku": self.skus[0], "quantity": 1}
            self.command("SetStock", sku=self.skus[0], onHand=100)
            ids = [{"transferId": f"{sku}-{state}"} for sku in self.skus for state in ("closed", "open")]
            self.execute("shipTransfer", (each | {"toWarehouse": MUNICH, "lines": [line]} for each in ids))
            self.execute("receiveTransfer", ids[::2])

        def act():
            self.ann.visit("#/transfers?state=closed", f"{self.skus[-1]}-closed Hamburg Munich")
            for query in ("", f"?sku={self.skus[0]}"):
                self.ann.visit(f"#/transfers{query}", f"{self.skus[-1]}-open Hamburg Munich")

        self.check(prepare, act)

    def test_a_shipment_with_lots(self):
        def prepare():
            lots = [{"sku": sku, "lot": "L1"} for sku in self.skus[::2]]
            self.command("Reserve", orderId=self.tag, lines=self.all_lines, lots=lots)

        def act():
            self.ann.start(f"#/order/{self.tag}", "Ship")
            self.ann.sees(f"{self.skus[-1]} Hamburg pick 2 of lot L1", "dialog")
            self.preview(self.ann, f"Ship {2 * len(self.skus)} units")

        self.check(prepare, act)

    def test_a_preview_of_lots(self):
        def act():
            lots = [{"sku": sku, "warehouse": HAMBURG, "lot": "L1", "expires": "", "quantity": 1} for sku in self.skus]
            lines = [{"sku": lot["sku"], "quantity": 1, "lots": [lot]} for lot in lots]
            rows = self.ann.page.tab.evaluate(
                """async (lines) => {
                  const {previewCountedLots} = await import('/console/lots/counts.js');
                  return (await previewCountedLots(lines, 1, new Map())).map(({changes}) => changes[0][0][0]);
                }""",
                lines,
            )
            self.assertEqual(rows, ["Lot L1"] * len(lots))

        self.check(lambda: None, act)

    def test_an_order_with_discarded_returns(self):
        def prepare():
            self.command("DeductNow", orderId=self.tag, lines=self.all_lines)
            self.command("ReturnOrder", orderId=self.tag, lines=self.all_lines, discard=True)

        self.check(prepare, lambda: self.ann.visit(f"#/order/{self.tag}", f"{self.skus[-1]} Hamburg write-off"))

    def test_a_lot_in_many_warehouses(self):
        def prepare():
            for warehouse in range(3, 3 + len(self.skus)):
                level = {"sku": self.skus[0], "warehouse": warehouse}
                self.command("SetStock", **level, onHand=9, lots=[{"lot": "L1", "quantity": 5}])
                self.command(
                    "MarkStock", **level, quantity=2, condition="INSPECTION", reason="RECALL_CHECK", force=True
                )

        def act():
            self.ann.visit(f"#/lot/{self.skus[0]}/L1", f"Warehouse {2 + len(self.skus)}: 2 units are in quarantine")

        self.check(prepare, act)

    def test_an_import_by_lot_with_new_skus(self):
        def act():
            rows = [f"{name},L1,7" for sku in self.skus for name in (sku, sku.lower())]
            self.upload("Stock and items", "sku,lot,on_hand", rows)
            self.ann.page.click("dialog summary", "More options")
            self.ann.page.click("dialog label", "Read by lot")
            self.preview(self.ann, f"looks like the existing SKU {self.skus[0]}", "Lot L1 in Hamburg 9 7")

        self.check(lambda: None, act)

    def test_a_count_sheet(self):
        def prepare():
            self.command("OpenCount", countId=self.tag, lines=[{"sku": sku} for sku in self.skus])

        def act():
            minute = datetime.datetime.now(datetime.UTC).replace(second=0, microsecond=0) - datetime.timedelta(
                minutes=5
            )
            self.upload("Count sheet", "sku,counted,counted_at", [f"{sku},7,{minute.isoformat()}" for sku in self.skus])
            self.ann.page.locate("dialog [name=count]").select_option(self.tag)
            self.preview(self.ann, f"Submit {len(self.skus)} SKUs")

        self.check(prepare, act)

    def test_a_search(self):
        self.check(lambda: None, lambda: self.ann.visit(f"#/search?q={self.tag}-", f"{self.skus[7]} Hamburg 9"))


if __name__ == "__main__":
    harness.main()
