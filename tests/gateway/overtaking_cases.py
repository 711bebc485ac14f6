"""Cases for every real broker: events are read as they were meant, and may overtake each other."""

import harness
import queue_cases

from cluster import set_stock

EVENTS = "OrderPaid = deduct\nGoodsReceived = adjust source=source\n"


class Overtaking(queue_cases.QueueCase):
    def start(self):
        events = harness.WORK.new("events") / "events.conf"
        events.write_text(EVENTS)
        self.product = self.new_stock(100)
        self.ledger.SetStock(set_stock(str(self.product), 100, f"{self.order}-2", warehouse=2))
        self.gateway = self.start_gateway("--events", events, "--events-wait", "10m")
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
