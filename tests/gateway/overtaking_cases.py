"""Cases for every real broker: events are read as they were meant, and may overtake each other."""

import harness
import queue_cases
from holdfast.v1 import ledger_pb2

from cluster import get_order, reserve, set_stock

EVENTS = "OrderPaid = deduct\nGoodsReceived = adjust\n"
EVENTS += "PaidLate = deduct reacquire=yes\nReturned = return source=source\n"
EVENTS += "Placed = sell sku=variant_id\nVoided = cancel\nTakenBack = return\n"


class Overtaking(queue_cases.QueueCase):
    def start(self):
        events = harness.WORK.new("events") / "events.conf"
        events.write_text(EVENTS)
        self.product = self.new_stock(100)
        self.ledger.SetStock(set_stock(str(self.product), 100, f"{self.order}-2", warehouse=2))
        self.options = ("--events", events, "--events-wait", "10m")
        self.gateway = self.start_gateway(*self.options)
        self.orders = [{"order_id": f"{self.order}-{n}", "sku": self.product, "quantity": 1} for n in range(20)]
        return self.open_shop("*")

    def levels(self):
        return [self.stock_of(self.product, warehouse)[0] for warehouse in (1, 2)]

    def check_all_sold(self, shop):
        sold = set()
        while len(sold) < len(self.orders):
            [(key, result)] = shop.hear()
            self.assertNotIn("Failed", key, result)
            if key == "StockDeducted":
                sold.add(result["id"])
        self.assertEqual(self.stock_of(self.product), (80, 0))

    def test_lines_are_in_the_warehouse_of_their_event(self):
        shop = self.start()
        shop.send(
            "OrderCreated", {"order_id": "a1", "warehouse_id": 2, "items": [{"sku": self.product, "quantity": 3}]}
        )
        self.assertEqual((shop.hear()[0][0], self.levels()), ("StockDeducted", [100, 97]))

    def send_receipt(self, shop, source, data):
        shop.send(
            "GoodsReceived", {"specversion": "1.0", "type": "GoodsReceived", "id": "1", "source": source, "data": data}
        )

    def test_ids_are_unique_only_within_their_source(self):
        shop = self.start()
        for source, quantity, warehouse in [("/dock/a", 12, 1), ("/dock/b", 12, 1), ("/site/2", 7, 2)] * 2:
            self.send_receipt(shop, source, {"sku": self.product, "quantity": quantity, "warehouse": warehouse})
        self.assertEqual(({key for key, _ in shop.hear(6)}, self.levels()), ({"StockAdjusted"}, [124, 107]))

    def line(self, product, quantity=2):
        return {"order_id": self.order, "sku": product, "quantity": quantity}

    def test_a_cancellation_is_read_with_the_keys_of_its_sale(self):
        shop = self.start()
        items = [{"product_id": 9, "variant_id": self.product, "quantity": 2}]
        for name, result, on_hand in (("Placed", "StockDeducted", 98), ("Voided", "StockReleased", 100)):
            shop.send(name, {"order_id": self.order, "items": items})
            self.assertEqual((shop.hear()[0][0], self.stock_of(self.product)), (result, (on_hand, 0)))

    def check_fallback_headers(self, prefix):
        """For a broker whose own binding of CloudEvents has another prefix."""

        def is_booked(name, event_id, source, fields=(), **properties):
            before = self.stock_of(self.product)
            headers = {f"{prefix}id": event_id, f"{prefix}source": source}
            shop.send(name, self.line(self.product, 1) | dict(fields), headers=headers, **properties)
            self.assertEqual(shop.hear()[0][0], "StockReturned")
            return self.stock_of(self.product) != before

        shop = self.start()
        shop.send("OrderCreated", self.line(self.product, 20))
        shop.hear()
        self.assertEqual([is_booked("TakenBack", each, "/a") for each in "121"], [True, True, False])
        self.assertEqual([is_booked("TakenBack", "1", "/b") for _ in range(2)], [True, False])
        self.assertEqual([is_booked("Returned", "1", each) for each in "aba"], [True, True, False])
        # Beside any other id, neither header counts.
        fields = {"source": "shop"}
        self.assertEqual([is_booked("Returned", each, each, fields, message_id="m") for each in "34"], [True, False])
        fields |= {"event_id": "e"}
        self.assertEqual([is_booked("Returned", each, each, fields) for each in "56"], [True, False])

    def test_a_payment_that_waited_in_the_broker_takes_the_free_units(self):
        shop = self.start()
        self.gateway.stop()
        self.ledger.Reserve(reserve(self.order, (str(self.product), 2), ttl={"seconds": 1}))
        shop.send("PaidLate", {"order_id": self.order})
        harness.wait_until(
            lambda: self.ledger.GetOrder(get_order(self.order)).order.state == ledger_pb2.Order.EXPIRED, "expiry", 30
        )
        self.start_gateway(*self.options)
        self.assertEqual((shop.hear()[0][0], self.stock_of(self.product)), ("StockDeducted", (98, 0)))

    def test_a_payment_waits_for_the_lines_that_it_lists(self):
        shop = self.start()
        a, b = self.line(self.product), self.line(self.new_stock(100))
        shop.send("inventory_lock", a)
        shop.send("OrderPaid", {"order_id": self.order, "items": [a, b]})
        self.wait_for_metrics(self.gateway, waiting_events=1)
        shop.send("inventory_lock", b)
        heard = shop.hear(3)
        self.assertEqual([key for key, _ in heard], ["StockReserved", "StockReserved", "StockDeducted"])
        self.assertNotIn("missing", heard[2][1]["data"])
        self.assertEqual([self.stock_of(line["sku"]) for line in (a, b)], [(98, 0)] * 2)

    def test_a_release_waits_for_its_line(self):
        shop = self.start()
        a, b = self.line(self.product), self.line(self.new_stock(100))
        shop.send("inventory_lock", a)
        shop.send("inventory_release", b)
        self.wait_for_metrics(self.gateway, waiting_events=1)
        for name, line in (("inventory_lock", b), ("inventory_release", a), ("inventory_release", b)):
            shop.send(name, line)
        self.assertEqual([key for key, _ in shop.hear(5)], ["StockReserved"] * 2 + ["StockReleased"] * 3)
        self.assertEqual([self.stock_of(line["sku"]) for line in (a, b)], [(100, 0)] * 2)

    def test_killed_while_payments_wait(self):
        shop = self.start()
        for order in self.orders:
            shop.send("OrderPaid", order)
            shop.send("order_timeout", order)
            shop.send("OrderClosed", {"order_id": f"other-{order['order_id']}"})
        self.wait_for_metrics(self.gateway, waiting_events=40, events_total=20)
        self.gateway.kill()
        self.gateway.start()
        self.wait_for_metrics(self.gateway, waiting_events=40)
        for order in self.orders:
            shop.send("inventory_lock", order)
        self.check_all_sold(shop)
        self.wait_for_metrics(self.gateway, waiting_events=0, ignored_give_backs_total=20)
        self.assertEqual(self.gateway.log_events("waiting for the broker"), [])
