#!/usr/bin/python3
"""Events that use the rules of ledger version 5. The broker is a stand-in, because the rules do not depend on it."""

import json
from typing import Any

import gateways  # first: it finds grpcio and the stubs
import goods_service_pb2
import harness
import rocketmq_stand_in
from harness import instant, wait_until
from holdfast.v1 import ledger_pb2
from test_access import ask_http

from cluster import get_stock, set_stock

TOPIC = "shop-events"
EVENTS = """
Sold = sell time=at
TillSale = sell force=yes
Shipped = deduct force=yes
Bought = hold-paid
MarketOrder = hold-paid force=yes
Withdrawn = give-back time=at
Returned = return
Moved = adjust force=yes actor=wms
Level = set
NetLevel = set net-of=backordered
SyncedLevel = set net-of=confirmed orders-until=synced_at
MarkedLevel = set damaged=blocked inspection=in_qa
Complete = complete feed=Level sku-prefix=NEW-
LotReceived = adjust lot=batch expires=best_before
LotLevel = set lots=batches lot=batch expires=best_before
LotShipped = deduct lot=batch
LotSold = sell lot=batch force=yes
LotReturned = return lot=batch
"""


class WarehouseEvents(gateways.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.open_class_cluster(1)
        cls.ledger = cls.cluster.leader().stubs.ledger
        cls.names = rocketmq_stand_in.Names(1)
        cls.addClassCleanup(cls.names.stop)
        cls.names.brokers[0].make(TOPIC)
        events = harness.WORK.new("events") / "events.conf"
        events.write_text(EVENTS)
        url = f"rocketmq://{cls.names.address}"
        cls.gateway = gateways.listening(cls.cluster.endpoints, url, "--events", events, "--events-from", TOPIC)
        cls.addClassCleanup(cls.gateway.stop)
        cls.gateway.start()
        for event in ("ready for events", "publishing changes"):
            wait_until(lambda event=event: cls.gateway.log_events(event), f"not {event}: {cls.gateway.log_path}", 20)

    def setUp(self) -> None:
        self.sku = str(self.new_product())

    def published(self, topic: str) -> list[Any]:
        return [json.loads(body) for _, body in self.names.bodies(topic)]

    def send(self, name: str, expected: str, **fields: object) -> Any:
        """Sends an event, checks the name of its result, and returns the result's data."""
        earlier = self.published("holdfast-answers")
        self.names.brokers[0].put(TOPIC, {"event": name, "sku": self.sku, "order_id": self.order, **fields})
        wait_until(
            lambda: len(self.published("holdfast-answers")) > len(earlier), f"no result: {self.gateway.log_path}"
        )
        results = self.published("holdfast-answers")
        for result in earlier:
            results.remove(result)
        self.assertEqual([result["event"] for result in results], [expected], results)
        return results[0]["data"]

    def expect(self, **numbers: int) -> None:
        stock = self.ledger.GetStock(get_stock(self.sku)).stock
        self.assertEqual({name: getattr(stock, name) for name in numbers}, numbers)

    def require_approvals(self) -> None:
        def change(limit: int) -> None:
            request = ledger_pb2.ChangeSettingsRequest(
                largest_adjustment=limit, larger_adjustments_wait=limit > 0, request_id=f"{self.order}-{limit}"
            )
            self.assertEqual(self.ledger.ChangeSettings(request).verdict, ledger_pb2.OK)

        change(100)
        self.addCleanup(change, 0)

    def test_events_with_too_many_lines_for_one_call_are_divided(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 12_001))
        expected = len(self.published("holdfast-answers")) + 3
        lines = [{"sku": self.sku, "quantity": 1}] * 4000
        broker = self.names.brokers[0]
        with broker.lock:  # one pull delivers all three events
            pulls, broker.pulls = broker.pulls, []
            for number in range(3):
                broker.pulls = pulls if number == 2 else []
                broker.put(TOPIC, {"event": "TillSale", "order_id": f"{self.order}-{number}", "items": lines})
        wait_until(lambda: len(self.published("holdfast-answers")) == expected, f"no results: {self.gateway.log_path}")
        self.expect(on_hand=1)

    def test_nothing_puts_a_retired_sku_on_sale(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 10))
        self.ledger.RetireSku(ledger_pb2.RetireSkuRequest(sku=self.sku, request_id=self.order))
        body = json.dumps({"goodsId": self.sku, "num": 8}).encode()
        self.assertEqual(ask_http(self.gateway.address, "/Inventory/SetInv", None, body)[0], 200)
        self.expect(on_hand=8, available=0, retired=True)
        self.send("Level", "StockSet", warehouse=2, quantity=5, as_of=instant())
        self.send("TillSale", "StockDeducted", warehouse=3, quantity=1)
        self.send("Moved", "StockAdjusted", warehouse=3, quantity=6, event_id="1")
        for warehouse in (2, 3):
            stock = self.ledger.GetStock(get_stock(self.sku, warehouse)).stock
            self.assertEqual((stock.on_hand, stock.available, stock.retired), (5, 0, True))

    def test_a_recalled_lot_does_not_return_in_another_spelling(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 0))
        self.send("LotReceived", "StockAdjusted", quantity=2, batch="AB-123", event_id="1")
        self.ledger.BlockLot(ledger_pb2.BlockLotRequest(sku=self.sku, lot="AB-123", request_id=self.order))
        received = self.send("LotReceived", "StockAdjustFailed", quantity=3, batch="AB123", event_id="2")
        fed = self.send(
            "LotLevel", "StockSetFailed", batches=[{"batch": "AB123", "quantity": 3}], quantity=3, as_of=instant()
        )
        self.assertEqual([received["reason"], fed["reason"]], ["LOT_CONFLICT"] * 2)
        self.expect(on_hand=2, available=0)

    def test_a_forced_sale_is_recorded_and_published_as_forced(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 1))
        self.send("OrderCreated", "StockDeductFailed", order_id="unforced", quantity=3)
        for _ in range(2):
            self.send("TillSale", "StockDeducted", quantity=3)
            self.expect(on_hand=0, shortfall=2)

        def changes() -> list[tuple[str, int, bool | None]]:
            rows = [each["data"] for each in self.published("holdfast-changes") if each["data"]["sku"] == self.sku]
            return [(row["op"], row["on_hand_change"], row.get("forced")) for row in rows if row["on_hand_change"]]

        wait_until(lambda: ("DEDUCT", -3, True) in changes(), changes)
        self.assertEqual(changes(), [("SET", 1, None), ("CORRECTION", 2, True), ("DEDUCT", -3, True)])

    def test_quotas_unusual_changes_and_metadata_are_published(self) -> None:
        def set_unusual_units(units: int) -> None:
            request = ledger_pb2.ChangeSettingsRequest(unusual_units=units, request_id=f"{self.order}-{units}")
            self.assertEqual(self.ledger.ChangeSettings(request).verdict, ledger_pb2.OK)

        def changes() -> dict[str, Any]:
            rows = (each["data"] for each in self.published("holdfast-changes"))
            return {row["op"]: row for row in rows if row["sku"] == self.sku}

        self.ledger.SetStock(set_stock(self.sku, 20))
        self.ledger.PutQuota(ledger_pb2.PutQuotaRequest(sku=self.sku, channel="app", quantity=4, request_id=self.order))
        set_unusual_units(5)
        self.addCleanup(set_unusual_units, 0)
        self.ledger.SetStock(set_stock(self.sku, 11, metadata='{"till": 7}'))
        wait_until(lambda: "UNUSUAL" in changes(), changes)
        quota, unusual = changes()["QUOTA"], changes()["UNUSUAL"]
        self.assertEqual((quota["channel"], quota["quota"], quota["available_after"]), ("app", 4, 16))
        self.assertEqual((unusual["unusual_change"], unusual["metadata"]), (-9, '{"till": 7}'))
        self.assertNotIn("channel", unusual)
        lines = [{"sku": self.sku, "quantity": 1}]
        self.ledger.Reserve(ledger_pb2.ReserveRequest(order_id=self.order, lines=lines, channel="app"))
        wait_until(lambda: "RESERVE" in changes(), changes)
        self.assertEqual(changes()["RESERVE"]["channel"], "app")

    def lots(self) -> dict[str, int]:
        rows = self.ledger.ListLotStock(ledger_pb2.ListLotStockRequest(sku=self.sku)).rows
        return {f"{row.lot} {row.expires}".strip(): row.quantity for row in rows}

    def test_events_name_lots_and_dates(self) -> None:
        batches = [{"batch": "A", "quantity": 4, "best_before": "2099-01-31"}]
        self.send("LotLevel", "StockSet", quantity=5, batches=batches, as_of=instant())
        # These events differ only in their lots, and the last one is a duplicate.
        receipt = {"quantity": 3, "occurred_at": instant()}
        for batch in ("B", "C", "C"):
            self.send("LotReceived", "StockAdjusted", batch=batch, best_before="2099-02-28", **receipt)
        self.assertEqual(self.lots(), {"A 2099-01-31": 4, "B 2099-02-28": 3, "C 2099-02-28": 3, "": 1})
        self.send("Bought", "StockConfirmed", quantity=6)
        picked = [{"sku": self.sku, "quantity": 3, "batch": batch} for batch in "BC"]
        self.send("LotShipped", "StockDeducted", items=picked)
        self.send("LotReturned", "StockReturned", quantity=1, batch="C")
        self.send("LotLevel", "StockSet", quantity=5, as_of=instant())
        self.assertEqual(self.lots(), {"A 2099-01-31": 4, "C 2099-02-28": 1})

    def test_a_recall_and_a_blocked_sale_are_published(self) -> None:
        def changes() -> dict[str, Any]:
            rows = (each["data"] for each in self.published("holdfast-changes"))
            return {row["op"]: row for row in rows if row["sku"] == self.sku}

        self.ledger.SetStock(set_stock(self.sku, 5, lots=[{"lot": "A", "quantity": 4}]))
        self.ledger.BlockLot(ledger_pb2.BlockLotRequest(sku=self.sku, lot="A", request_id=self.order))
        self.send("LotSold", "StockDeducted", quantity=1, batch="A")
        wait_until(lambda: "BLOCKED_SALE" in changes(), changes)
        recall, sale = changes()["LOT"], changes()["BLOCKED_SALE"]
        self.assertEqual((recall["blocked_after"], recall["available_after"]), (4, 1))
        self.assertEqual(sale["lots"], [{"lot": "A", "quantity": -1, "assumed": False}])
        self.assertEqual((sale["order_id"], sale["blocked_after"]), (self.order, 3))

    def test_forced_orders_shipments_and_losses_are_recorded(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 1))
        self.send("MarketOrder", "StockConfirmed", quantity=2)
        self.expect(confirmed=2, overcommitted=1)
        self.send("Shipped", "StockDeducted")
        self.send("Moved", "StockAdjusted", quantity=-4, event_id="loss")
        self.expect(on_hand=0, reserved=0, shortfall=5)

    def test_a_late_release_takes_back_what_a_net_figure_added(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 10))
        self.send("Bought", "StockConfirmed", quantity=3)
        released = instant()
        self.send("NetLevel", "StockSet", quantity=10, as_of=instant())
        self.expect(on_hand=13)
        self.send("Withdrawn", "StockReleased", at=released)
        self.expect(on_hand=10, reserved=0)

    def test_a_net_figure_leaves_out_only_the_orders_that_its_sender_knew(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 1))
        synced = instant()
        self.send("Bought", "StockConfirmed", quantity=1)
        self.send("SyncedLevel", "StockSet", quantity=1, as_of=instant(), synced_at=synced)
        self.expect(on_hand=1, available=0)

    def test_a_figure_that_is_net_of_backorders_may_be_negative(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 0))
        self.ledger.SetPolicy(ledger_pb2.SetPolicyRequest(sku=self.sku, backorder_limit=9, request_id=self.order))
        line = ledger_pb2.Line(sku=self.sku, quantity=4)
        self.ledger.Reserve(
            ledger_pb2.ReserveRequest(order_id=self.order, lines=[line], allow_backorder=True, confirm=True)
        )
        self.send("NetLevel", "StockSet", quantity=-1, as_of=instant())
        self.expect(on_hand=3, reserved=3, backordered=1)

    def test_marks_are_stated_and_their_removal_is_reported(self) -> None:
        self.send("MarkedLevel", "StockSet", quantity=10, blocked=4, in_qa=1, as_of=instant())
        self.expect(damaged=4, inspection=1, available=5)
        self.assertEqual(self.send("Level", "StockSet", quantity=2, as_of=instant())["removed_marks"], 3)

    def test_a_complete_feed_keeps_an_older_event_from_adding_a_sku(self) -> None:
        older, newer = instant(), instant()
        import_id = self.send("Complete", "ImportCompleted", as_of=newer)["import_id"]
        listed = self.send("Level", "StockSet", sku="NEW-LISTED", quantity=1, as_of=newer)
        self.assertEqual(listed["import_id"], import_id)
        omitted = self.send("Level", "StockSetFailed", sku="NEW-OMITTED", quantity=9, as_of=older)
        self.assertEqual(omitted["reason"], "COUNT_STALE")
        self.send("Level", "StockSet", quantity=9, as_of=older)  # outside the prefix

    def test_a_pending_change_is_reported_and_does_not_block_the_queue(self) -> None:
        self.ledger.SetStock(set_stock(self.sku, 600))
        self.require_approvals()
        pending = self.send("Moved", "StockAdjustFailed", quantity=-500, event_id="flood")
        self.assertEqual(pending["reason"], "AWAITS_APPROVAL")
        self.send("Moved", "StockAdjusted", quantity=-1, event_id="next")
        self.expect(on_hand=599)
        self.ledger.ApproveAdjustment(
            ledger_pb2.ApproveAdjustmentRequest(adjustment=pending["adjustment"], actor="mia", request_id=self.order)
        )
        self.send("Moved", "StockAdjusted", quantity=-500, event_id="flood")
        self.expect(on_hand=99)
        self.assertEqual(self.names.bodies("holdfast-unreadable"), [])

    def test_units_that_were_not_restocked_are_reported(self) -> None:
        sold = instant()
        self.ledger.SetStock(set_stock(self.sku, 600))
        self.require_approvals()
        self.send("Sold", "StockDeducted", quantity=5000, at=sold)
        [warning] = self.send("Returned", "StockReturned", quantity=1000, event_id="first")["warnings"]
        self.assertEqual((warning["reason"], warning["quantity"], warning["available"]), ("LIMIT_EXCEEDED", 1000, 100))
        self.expect(on_hand=700)

        # The APIs have no field for a warning, so the gateway logs it.
        reback = self.gateway.channel.unary_unary("/Inventory/Reback")
        reback(goods_service_pb2.SellInfo(orderSn=self.order).SerializeToString())
        [logged] = wait_until(lambda: self.gateway.log_events("returned units were not restocked"), "no warning")
        self.assertEqual((logged["sku"], logged["returned"], logged["restocked"]), (self.sku, 4000, 0))


if __name__ == "__main__":
    harness.main()
