"""The methods, fields and events of ledger version 4 and later, used through a driver on a real node.

The packages have no code for any of them. Every command is sent twice under one request id, as after a crash, and must
take effect once.
"""

import datetime
import itertools

from driver import Driver
from harness import instant


def lines(sku, quantity, **more):
    return [{"sku": sku, "quantity": str(quantity), **more}]


class Shelf:
    def __init__(self, test, driver):
        self.test = test
        self.driver = driver
        self._ids = itertools.count()
        self._began = instant()

    def read(self, method, **request):
        outcome = self.driver.ask(call=method, request=request).outcome()
        self.test.assertEqual(outcome.outcome, "answer", outcome)
        return outcome.result

    def send(self, method, verdict="OK", **request):
        request |= {"requestId": f"request-{next(self._ids)}", "requestedAt": self._began}
        first, again = (self.read(method, **request) for _ in range(2))
        self.test.assertEqual((first["verdict"], again["verdict"]), (verdict, verdict), first)
        return first

    def expect(self, sku, warehouse=1, **numbers):
        stock = self.read("GetStock", sku=sku, warehouse=warehouse)["stock"]
        self.test.assertEqual({name: int(stock.get(name, 0)) for name in numbers}, numbers)

    def items(self):
        self.send("PutItem", sku="POT", name="Blue teapot", barcode="4006381333931")
        self.send("PutItem", sku="POT", barcode="")  # an empty field is sent; an absent one is not
        [item] = self.read("SearchItems", query="tea")["items"]
        self.test.assertEqual((item["name"], item.get("barcode", "")), ("Blue teapot", ""))
        self.test.assertEqual(self.read("GetItem", sku="POT")["item"], item)

    def paid_orders(self):
        self.send("SetStock", sku="PAID", onHand="3")
        self.send("SetStock", sku="PAID", warehouse=2, onHand="3")
        self.send("Reserve", orderId="cart", lines=lines("PAID", 1))
        self.send("Confirm", orderId="cart")
        self.test.assertIn("confirmedAt", self.read("GetOrder", orderId="cart")["order"])
        self.send(
            "Reserve",
            orderId="divided",
            lines=lines("PAID", 4),
            sources=[1, 2],
            split=True,
            splitLines=True,
            confirm=True,
        )
        self.expect("PAID", confirmed=3, available=0)
        self.expect("PAID", 2, confirmed=2, available=1)

    def late_reports(self):
        self.send("SetStock", sku="LATE", onHand="10")
        dropped, observed = instant(), instant()
        self.send("DeductNow", orderId="sale", lines=lines("LATE", 2))
        self.send("SetStock", sku="LATE", onHand="9", asOf=observed, importId="feed")
        self.expect("LATE", onHand=7)
        self.send("SetStock", "COUNT_STALE", sku="LATE", onHand="10", asOf=dropped)
        self.send("AdjustStock", sku="LATE", change="-1", reason="DAMAGE", occurredAt=dropped)
        self.expect("LATE", onHand=7)

    def undo(self):
        self.send("SetStock", sku="WRONG", onHand="5")
        self.send("SetStock", sku="WRONG", onHand="500", importId="mistake")
        undo = self.send("UndoImport", importId="mistake")["undo"]
        self.test.assertEqual((undo["restored"], undo["done"]), ("1", True))
        self.expect("WRONG", onHand=5)

    def conditions(self):
        self.send("SetStock", sku="CUP", onHand="9")
        self.send("MarkStock", sku="CUP", quantity="2", condition="DAMAGED")
        self.send("MarkStock", sku="CUP", quantity="1", fromCondition="DAMAGED", discard=True)
        self.expect("CUP", onHand=8, damaged=1, sellable=7)
        self.send("DeductNow", orderId="cups", lines=lines("CUP", 3))
        self.send("ReturnOrder", orderId="cups", lines=lines("CUP", 1), destination=2, condition="INSPECTION")
        self.expect("CUP", 2, onHand=1, inspection=1, available=0)
        self.send("ReturnOrder", orderId="cups", all=True)
        self.expect("CUP", onHand=7)

    def lost_goods(self):
        self.send("SetStock", sku="BOX", onHand="5")
        self.send("ShipTransfer", transferId="van", lines=lines("BOX", 3), toWarehouse=2)
        self.send("ReceiveTransfer", transferId="van", lines=lines("BOX", 1), condition="DAMAGED")
        self.send("CancelTransfer", transferId="van", lost=True)
        total = self.read("GetTransfer", transferId="van", closed=True)["transfer"]["total"]
        self.test.assertEqual((total["received"], total["lost"]), ("1", "2"))
        self.expect("BOX", onHand=2)

    def forced_sale(self):
        self.send("SetStock", sku="TILL", onHand="1")
        self.send("DeductNow", orderId="till", lines=lines("TILL", 3), force=True)
        self.expect("TILL", onHand=0, shortfall=2)
        rows = self.read("ListHistory", orderId="till")["rows"]
        self.test.assertEqual([row["forced"] for row in rows if row["op"] == "DEDUCT"], [True])

    def complete_feed(self):
        older, newer = instant(), instant()
        self.send("CompleteImport", importId="full", skuPrefix="FEED-", asOf=newer)
        self.send("SetStock", "COUNT_STALE", sku="FEED-OLD", onHand="9", asOf=older, importId="older")
        self.send("SetStock", sku="FEED-NEW", onHand="10", damaged="4", asOf=newer, importId="full")
        dry_run = self.send("UndoImport", importId="full", dryRun=True)
        corrected = [(line["sku"], line["quantity"]) for line in dry_run["correctedLines"]]
        self.test.assertEqual(corrected, [("FEED-NEW", "-10")])
        self.expect("FEED-NEW", onHand=10, damaged=4)
        self.send("SetStock", sku="FEED-NEW", onHand="10", damaged="0")  # 0 is stated, and not omitted
        self.expect("FEED-NEW", available=10)

    def flash_sale(self):
        until = f"{datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1):%Y-%m-%dT%H:%M:%SZ}"
        terms = {"channel": "app", "purchaseLimits": [{"key": "ann", "maximum": "2", "until": until}]}
        self.send("SetStock", sku="SALE", onHand="10")
        self.send("PutQuota", sku="SALE", channel="app", quantity="6", cap=True, endsAt=until)
        self.expect("SALE", available=4, inQuotas=6)
        self.send("Reserve", "LIMIT_EXCEEDED", orderId="greedy", lines=lines("SALE", 3), **terms)
        partial = self.send(
            "Reserve", orderId="ann", lines=lines("SALE", 3), fill="FILL_UNITS", metadata='{"ad":7}', **terms
        )
        self.test.assertEqual([line["quantity"] for line in partial["placedLines"]], ["2"])
        order = self.read("GetOrder", orderId="ann")["order"]
        self.test.assertEqual((order["channel"], order["purchaseLimits"][0]["until"][:19]), ("app", until[:19]))
        self.test.assertEqual(self.read("ListHistory", orderId="ann")["rows"][0]["metadata"], '{"ad":7}')
        [quota] = self.read("ListQuotas", sku="SALE")["quotas"]
        self.test.assertEqual((quota["used"], quota["available"]), ("2", "4"))
        self.send("RemoveQuota", sku="SALE", channel="app")
        self.expect("SALE", available=8, inQuotas=0)

    def pools(self):
        self.send("SetStock", sku="NEAR", onHand="1")
        self.send("SetStock", sku="NEAR", warehouse=2, onHand="1")
        self.send("PutWarehouse", warehouse=2, position="52.52,13.405")
        self.send("PutPool", pool="all", warehouses=[1, 2])
        self.test.assertEqual(self.read("ListPools")["pools"], [{"pool": "all", "warehouses": [1, 2]}])
        sale = self.send("DeductNow", orderId="near", lines=lines("NEAR", 1), pool="all", near="52,13")
        self.test.assertEqual(sale["placedLines"][0]["warehouse"], 2)
        self.send("RemovePool", pool="all")

    def lots(self):
        early = {"lot": "L1", "quantity": "4", "expires": "2099-03-31", "expiresAt": "2099-03-31T22:00:00Z"}
        self.send("PutLot", sku="MILK", lot="L2", expires="2099-06-30")
        self.send("SetStock", sku="MILK", onHand="10", lots=[early, {"lot": "L2", "quantity": "6"}])
        [sold] = self.send("DeductNow", orderId="milk", lines=lines("MILK", 1))["lots"]
        self.test.assertEqual((sold["lot"], sold["quantity"], sold["assumed"]), ("L1", "-1", True))
        self.send("BlockLot", sku="MILK", lot="L1")
        self.expect("MILK", onHand=9, blocked=3, available=6)
        self.send("DeductNow", "LOT_BLOCKED", orderId="recalled", lines=lines("MILK", 1), lots=[{"lot": "L1"}])
        [lot] = self.read("ListLots", recalledOnly=True)["lots"]
        self.test.assertEqual((lot["lot"], lot["expiresAt"][:19]), ("L1", "2099-03-31T22:00:00"))
        rows = self.read("ListLotStock", sku="MILK")["rows"]
        self.test.assertEqual(
            [(row["state"], row["quantity"]) for row in rows], [("RECALLED", "3"), ("AVAILABLE", "6")]
        )
        [level] = self.read("ListUnverifiedStock", sku="MILK")["rows"]
        self.test.assertEqual((level["reason"], level["sellable"]), ("UNSCANNED", "6"))
        rows = self.read("TraceLot", sku="MILK", lot="L1")["rows"]
        self.test.assertEqual(
            [(row["op"], row.get("orderId", "")) for row in rows], [("SET", ""), ("DEDUCT", "milk"), ("LOT", "")]
        )
        self.send("UnblockLot", sku="MILK", lot="L1")
        self.send("SetPolicy", sku="MILK", lotsRequired=True)
        self.send("DeductNow", "LOT_REQUIRED", orderId="unnamed", lines=lines("MILK", 1))
        self.send("SetPolicy", sku="MILK", lotsRequired=False)  # false is stated, and not omitted
        self.send("DeductNow", orderId="rest", lines=lines("MILK", 9))

    def shipped_order(self):
        self.send("SetStock", sku="GONE", onHand="5")
        self.send("Reserve", orderId="gone", lines=lines("GONE", 5), confirm=True)
        self.send("Deduct", orderId="gone", lines=lines("GONE", 5))
        self.test.assertEqual(self.send("Cancel", "ORDER_CONFLICT", orderId="gone")["orderState"], "DEDUCTED")
        self.expect("GONE", available=0)
        self.send("ReturnOrder", orderId="gone", all=True)
        self.expect("GONE", available=5)

    def retired_sku(self):
        self.send("SetStock", sku="OLD", onHand="10")
        self.send("RetireSku", sku="OLD")
        for warehouse in (1, 2):
            self.test.assertTrue(self.send("SetStock", sku="OLD", warehouse=warehouse, onHand="8")["stock"]["retired"])
            self.expect("OLD", warehouse, onHand=8, available=0)
        self.send("SetStock", sku="OLD", onHand="7", reactivate=True)
        self.expect("OLD", available=7)
        self.expect("OLD", 2, available=0)

    def repeated_delivery(self):
        delivery = {"transferId": "po-7", "lines": lines("TEA", 50), "fromOutside": True, "toWarehouse": 1}
        self.send("ShipTransfer", **delivery)
        self.send("ReceiveTransfer", transferId="po-7", lines=lines("TEA", 50))
        self.send("ShipTransfer", "ALREADY_EXISTS", **delivery)
        self.expect("TEA", onHand=50, incoming=0)
        self.send("ShipTransfer", reuseId=True, **delivery)
        self.send("ReceiveTransfer", transferId="po-7", lines=lines("TEA", 50))
        self.expect("TEA", onHand=100)

    def misspelt_recall(self):
        self.send("SetStock", sku="JAM", onHand="2", lots=[{"lot": "AB-123", "quantity": "2"}])
        self.send("BlockLot", sku="JAM", lot="AB-123")
        self.send("AdjustStock", "LOT_CONFLICT", sku="JAM", change="3", reason="RECEIVE", lots=[{"lot": "AB123"}])
        self.expect("JAM", onHand=2, available=0)

    def events(self):
        self.send("SetStock", sku="LAST", warehouse=2, onHand="1")
        self.send("DeductNow", orderId="last", lines=lines("LAST", 1, warehouse=2))
        self.send("PutWarehouse", warehouse=2, enabled=False)
        watch = {"fromOldest": True, "skus": ["LAST"], "ops": ["SOLD_OUT", "WAREHOUSE_DISABLED"]}
        sold_out, disabled = self.driver.ask(watch=watch, events=2, timeoutMs=20000).outcome().events
        change = sold_out["change"]
        self.test.assertEqual((change["op"], change["availableAfter"]), ("SOLD_OUT", "0"))  # present, although 0
        self.test.assertEqual((disabled["warehouse"], disabled["warehouseChange"].get("enabled", False)), (2, False))


def run(test, *command):
    cluster = test.open_cluster(1)
    driver = Driver(command)
    test.addCleanup(driver.close)
    test.assertEqual(driver.ask(open={"endpoints": cluster.endpoints}).outcome().outcome, "ok")
    shelf = Shelf(test, driver)
    shelf.send("PutWarehouse", warehouse=2, name="Store")
    for case in (
        shelf.items,
        shelf.paid_orders,
        shelf.late_reports,
        shelf.undo,
        shelf.conditions,
        shelf.lost_goods,
        shelf.forced_sale,
        shelf.complete_feed,
        shelf.flash_sale,
        shelf.pools,
        shelf.lots,
        shelf.shipped_order,
        shelf.retired_sku,
        shelf.repeated_delivery,
        shelf.misspelt_recall,
        shelf.events,
    ):
        with test.subTest(case.__name__):
            case()
