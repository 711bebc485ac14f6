#!/usr/bin/python3
"""Order events that come too early, too late or not at all. The broker is a stand-in."""

import json

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import shop_cases
from holdfast.v1 import ledger_pb2
from rocketmq_stand_in import Message
from shops import EVENTS, TOPIC, Shop, new_order
from test_access import AccessCase

from cluster import get_stock, set_stock


class OrderEvents(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)

    def open(self, *options, **events):
        self.shop = Shop(self, *options, **events)
        self.product, self.order = self.shop.new_product(50), new_order()
        return self.shop

    def tell(self, *names, quantity=3):
        for name in names:
            self.shop.publish(name, order_id=self.order, sku=self.product, quantity=quantity)

    def test_a_waiting_payment_survives_a_crash_and_keeps_its_timeout_behind_it(self):
        shop = self.open("--events-wait", "10m")
        self.tell("OrderPaid", "order_timeout")
        shop.drain()
        self.assertEqual((shop.metric("waiting_events"), shop.results(self.order)), (2, []))
        shop.gateway.kill()
        self.tell("inventory_lock")
        shop.gateway.start()
        self.assertEqual(shop.results(self.order, 2), ["StockReserved", "StockDeducted"])
        self.assertEqual(shop.stock(self.product), (47, 0))
        shop.wait_for_metric("events_total", 4)
        self.assertEqual(shop.broker.offsets["holdfast-events", (TOPIC, 0)], 4)

    def test_a_payment_can_be_sent_again_after_its_wait(self):
        shop = self.open("--events-wait", "1s")
        self.tell("OrderPaid")
        shop.results(self.order, 1)
        self.tell("inventory_lock", "OrderPaid")
        self.assertEqual(shop.results(self.order, 3), ["ORDER_NOT_FOUND", "StockReserved", "StockDeducted"])
        failure, _, success = (message["id"] for message in shop.messages[self.order])
        self.assertEqual((failure, success), (f"OrderPaid:{self.order}:ORDER_NOT_FOUND", f"OrderPaid:{self.order}"))

    def test_a_cancellation_undoes_no_more_than_it_lists(self):
        shop = self.open()
        a, b = {"sku": self.product, "quantity": 5}, {"sku": shop.new_product(50), "quantity": 2}
        shop.publish("OrderCreated", order_id=self.order, items=[a, b])
        for items in ([b], [a | {"quantity": 4}, b]):
            shop.publish("OrderCanceled", order_id=self.order, items=items)
        self.assertEqual(shop.results(self.order, 3), ["StockDeducted", "ORDER_CONFLICT", "ORDER_CONFLICT"])
        (line,) = shop.messages[self.order][1]["data"]["lines"]
        self.assertEqual((line["sku"], line["quantity"], line["available"]), (str(self.product), 0, 5))
        self.assertEqual((shop.stock(a["sku"]), shop.stock(b["sku"])), ((45, 0), (48, 0)))
        shop.logged("lines differ", order=self.order, sku=str(self.product))
        shop.wait_for_metric("mismatched_events_total", 2)

        # Split lines, a line without a quantity, postage and a fee without a SKU are no reason to refuse.
        items = [a | {"quantity": 1}, {"sku": b["sku"]}, {"sku": "postage"}, {"fee": 3}, a | {"quantity": 4}]
        for _ in range(2):
            shop.publish("OrderCanceled", order_id=self.order, items=items)
        self.assertEqual(shop.results(self.order, 5)[3:], ["StockReleased"] * 2)
        self.assertEqual((shop.stock(a["sku"]), shop.stock(b["sku"])), ((50, 0), (50, 0)))
        self.assertNotEqual(*(shop.messages[self.order][at]["id"] for at in (2, 3)))

    def test_a_cancellation_is_also_read_with_the_keys_of_sales_and_holds(self):
        rows = "Held = hold lines=positions sku=variant_id quantity=units\nOwn = cancel sku=product_id\n"
        shop = self.open(events=shop_cases.VARIANT_EVENTS + rows)
        self.assertEqual(shop_cases.cancel_a_variant(shop), [(10, 0)])

        line = {"product_id": 9, "variant_id": self.product}
        shop.publish("Held", order_id=self.order, positions=[line | {"units": 2}])
        shop.publish("Voided", order_id=self.order, items=[line | {"quantity": 1}])
        shop.publish("Voided", order_id=self.order, items=[line | {"units": 1}])
        shop.publish("Voided", order_id=self.order, items=[{"product_id": 9, "quantity": 2}])
        shop.publish("Own", order_id=self.order, items=[line | {"quantity": 2}])
        self.assertEqual(shop.results(self.order, 5)[1:], ["ORDER_CONFLICT"] * 4)
        self.assertEqual([each["data"]["lines"][0]["quantity"] for each in shop.messages[self.order][1:]], [1, 1, 0, 0])
        shop.publish("Voided", order_id=self.order, items=[line | {"units": 2}])
        self.assertEqual((shop.results(self.order, 6)[5], shop.stock(self.product)), ("StockReleased", (50, 0)))

    def test_a_cancellation_for_each_product_needs_ignore_lines(self):
        shop = self.open(events="Voided = cancel ignore-lines=yes\n")
        items = [{"sku": product, "quantity": 2} for product in (self.product, shop.new_product(50))]
        shop.publish("OrderCreated", order_id=self.order, items=items)
        for name in ("OrderCanceled", "Voided"):
            for item in items:
                shop.publish(name, order_id=self.order, **item)
        self.assertEqual(shop.results(self.order, 5)[1:], ["ORDER_CONFLICT"] * 2 + ["StockReleased"] * 2)
        self.assertIn("ignore-lines=yes", shop.messages[self.order][1]["data"]["message"])
        self.assertEqual([shop.stock(item["sku"]) for item in items], [(50, 0)] * 2)

    def test_a_payment_takes_what_is_held_when_its_wait_ends(self):
        shop = self.open("--events-wait", "1s", events="OrderPaid = deduct wait-for-lines=yes\n")
        self.tell("inventory_lock")
        unheld = str(shop.new_product(50))
        items = [
            {"sku": self.product, "quantity": 3},
            {"sku": "postage", "quantity": 1},
            {"sku": unheld, "quantity": 1},
        ]
        shop.publish("OrderPaid", order_id=self.order, items=items)
        self.assertEqual(shop.results(self.order, 2), ["StockReserved", "StockDeducted"])
        (line,) = shop.messages[self.order][1]["data"]["missing"]
        self.assertEqual((line["sku"], line["quantity"], line["available"]), (unheld, 1, 0))
        self.assertEqual((shop.metric("mismatched_events_total"), shop.stock(self.product)), (1, (47, 0)))

    def test_a_payment_need_not_wait_for_its_lines(self):
        shop = self.open("--events-wait", "10m", events="OrderPaid = deduct wait-for-lines=no\n")
        self.tell("inventory_lock")
        shop.publish(
            "OrderPaid", order_id=self.order, items=[{"sku": self.product, "quantity": 1}, {"sku": shop.new_product(5)}]
        )
        self.assertEqual(shop.results(self.order, 2), ["StockReserved", "StockDeducted"])
        self.assertEqual(shop.metric("mismatched_events_total"), 0)

    def test_each_early_release_waits_for_its_own_line(self):
        shop = self.open("--events-wait", "10m")
        products = [shop.new_product(50) for _ in range(3)]
        for product in products:
            shop.publish("inventory_release", order_id=self.order, sku=product, quantity=1)
        shop.publish("OrderPaid", order_id=(other := new_order()))
        for count, product in enumerate(products, 1):
            shop.publish("inventory_lock", order_id=self.order, sku=product, quantity=3)
            self.assertEqual(shop.results(self.order, 2 * count), ["StockReserved", "StockReleased"] * count)
            # A release that waits again stays unacknowledged, although the payment began to wait before that.
            harness.wait_until(
                lambda n=count: shop.broker.offsets["holdfast-events", (TOPIC, 0)] == n, "the offset", 30
            )
        for product in products:
            shop.publish("inventory_release", order_id=self.order, sku=product, quantity=1)
        shop.results(self.order, 9)
        self.assertEqual(([shop.stock(product) for product in products], shop.results(other)), ([(50, 2)] * 3, []))

    def test_a_release_can_be_sent_again_after_its_wait(self):
        shop = self.open("--events-wait", "1s")
        shop.hold(self.order, shop.new_product(5), 1, 600)
        self.tell("inventory_release")
        shop.results(self.order, 1)
        self.tell("inventory_lock", "inventory_release")
        self.assertEqual(shop.results(self.order, 3), ["QUANTITY_EXCEEDS_OPEN", "StockReserved", "StockReleased"])
        self.assertEqual(len({message["id"] for message in shop.messages[self.order]}), 3)

    def test_every_action_takes_a_source(self):
        rows = ["OrderCreated = sell", "OrderCanceled = cancel", "order_timeout = give-back", *EVENTS.splitlines()]
        rows += ["Paid = hold-paid", "Level = set", "Done = complete feed=Level", "Other = ignore"]
        shop = self.open(events="".join(f"{row} source=source\n" for row in rows))
        data = {"order_id": self.order, "sku": self.product, "quantity": 3}
        for source in ("/web", "/app"):
            shop.publish("OrderCreated", id="1", source=source, data=data)
        shop.publish("OrderCreated", id="2", data=data)
        self.assertEqual((shop.results(self.order, 3), shop.stock(self.product)), (["StockDeducted"] * 3, (47, 0)))

    def test_operations_are_logged_on_request(self):
        shop = self.open("--log-operations", "on")
        line = {"product_id": str(self.product), "order_id": self.order}
        for quantity in (51, 3):
            shop.post("/inventory/reserve", quantity=quantity, **line)
        shop.http("GET", f"/inventory/check/{self.product}")
        self.tell("inventory_release")
        shop.results(self.order, 1)
        refused, held, released = shop.logged("operation")
        self.assertEqual((refused["result"], held["cause"], held["result"]), ("FAILED_PRECONDITION", "Reserve", "OK"))
        self.assertIn("51 wanted", refused["response"])
        self.assertLessEqual((line | {"quantity": 3}).items(), json.loads(held["request"]).items())
        self.assertTrue(json.loads(held["response"])["success"])
        lines = [{"sku": str(self.product), "warehouse": 1, "quantity": 3}]
        self.assertEqual((released["cause"], released["result"]), ("inventory_release", "OK"))
        self.assertEqual(json.loads(released["request"]), {"order_id": self.order, "lines": lines})

    def hold_another_product_after(self, payment):
        shop = self.open()
        self.tell(payment, "inventory_lock")
        shop.results(self.order, 2)
        self.product = shop.new_product(50)
        self.tell("inventory_lock", "order_timeout")
        shop.drain()
        return shop.results(self.order, 3)

    def test_a_hold_after_its_sale_is_reported(self):
        results = self.hold_another_product_after("OrderPaid")
        self.assertEqual(results, ["StockReserved", "StockDeducted", "ORDER_DEDUCTED"])
        self.shop.logged("command failed", cause="inventory_lock", order=self.order, reason="ORDER_DEDUCTED")

    def test_a_hold_after_its_confirmation_joins_the_paid_order(self):
        results = self.hold_another_product_after("OrderConfirmed")
        self.assertEqual(results, ["StockReserved", "StockConfirmed", "StockReserved"])
        self.assertEqual(self.shop.ledger.GetStock(get_stock(str(self.product))).stock.confirmed, 3)

    def test_an_early_partial_release_takes_effect_once(self):
        shop = self.open()
        self.tell("inventory_release", "inventory_release", quantity=1)
        self.tell("inventory_lock")
        shop.results(self.order, 3)
        self.tell("inventory_release", quantity=1)
        self.assertEqual(shop.results(self.order, 4), ["StockReserved"] + ["StockReleased"] * 3)
        self.assertEqual(shop.stock(self.product), (50, 2))
        self.assertEqual(shop.gateway.log_events("operation"), [])

    def test_the_oldest_payment_stops_waiting_at_the_limits(self):
        shop = self.open("--events-wait", "10m")
        for number in range(17):
            shop.publish("OrderPaid", order_id=f"large-{number}", note="x" * 1_000_000)
            shop.drain()
        self.assertEqual((shop.results("large-0", 1), shop.metric("waiting_events")), (["ORDER_NOT_FOUND"], 16))
        for number in range(10_001 - 16):
            shop.publish("OrderPaid", order_id=f"s{number}")
        self.assertEqual(shop.results("large-1", 1), ["ORDER_NOT_FOUND"])
        shop.wait_for_metric("waiting_events", 10_000)

    def test_a_timeout_for_a_sold_order_is_logged_and_counted(self):
        shop = self.open()
        self.assertEqual(
            shop.post("/Inventory/Sell", orderSn=self.order, goodsInfo=[{"goodsId": self.product, "num": 3}]), 200
        )
        self.tell("order_reback", "order_timeout")
        shop.wait_for_metric("ignored_give_backs_total", 2)
        shop.logged("command failed", cause="order_reback", order=self.order, reason="ORDER_DEDUCTED")
        self.assertEqual((shop.results(self.order), shop.stock(self.product)), ([], (47, 0)))

    def test_a_timeout_spares_a_paid_order_after_the_ledger_was_read_only(self):
        shop = self.open()
        self.tell("inventory_lock", "OrderConfirmed")
        shop.drain()
        shop.ledger.ChangeSettings(ledger_pb2.ChangeSettingsRequest(read_only=True, request_id="on"))
        self.tell("order_timeout")
        shop.logged("events wait for the cluster")
        shop.ledger.ChangeSettings(ledger_pb2.ChangeSettingsRequest(read_only=False, request_id="off"))
        shop.drain()
        self.assertEqual(shop.stock(self.product), (50, 3))

    def test_failures_are_logged_at_a_limited_rate(self):
        shop = self.open()
        for _ in range(300):
            self.tell("OrderCreated", quantity=51)
        shop.results(self.order, 300)
        self.assertLess(len(shop.logged("command failed")), 300)

        def reports_the_rest():
            self.tell("OrderCreated", quantity=51)
            return any(line["suppressed"] for line in shop.gateway.log_events("command failed"))

        harness.wait_until(reports_the_rest, "no line counts the suppressed ones", 30)

    def test_deleted_events_are_reported_once(self):
        shop = self.open()
        shop.gateway.kill()
        with shop.broker.lock:
            shop.broker.queues[TOPIC, 0] += [Message(b"{}")] * 30
            shop.broker.begins[TOPIC, 0] = 30
        shop.gateway.start()
        shop.drain()
        shop.wait_for_metric("events_total", 1)
        self.assertEqual(shop.metric("deleted_events_total"), 30)
        shop.gateway.kill()
        shop.gateway.start()
        shop.drain()
        with shop.broker.lock:  # and while the gateway is connected
            shop.broker.queues[TOPIC, 0] += [Message(b"{}")] * 5
            shop.broker.begins[TOPIC, 0] = 37
        shop.drain()
        self.assertEqual(
            [(line["topic"], line["count"]) for line in shop.logged("events were deleted")], [(TOPIC, 30), (TOPIC, 5)]
        )


class DeniedLookups(AccessCase):
    size = 1

    def open(self, wait="10m", **scope):
        self.order = new_order()
        self.grant = ledger_pb2.Grant(role=ledger_pb2.Grant.SELL, **scope)
        self.set_user("gateway", self.grant)
        token = harness.WORK.new("token") / "token"
        token.write_text(self.add_token("gateway"))
        self.shop = Shop(self, "--events-wait", wait, "--token-file", token)
        self.sku = str(self.shop.new_product(50))
        return self.shop

    def test_a_payment_keeps_waiting_while_the_token_is_refused(self):
        shop = self.open()
        shop.publish("OrderPaid", order_id=self.order)
        shop.drain()
        self.set_user("gateway", ledger_pb2.Grant(role=ledger_pb2.Grant.BACKUP))
        shop.logged("events wait for the cluster")
        self.set_user("gateway", self.grant)
        shop.publish("inventory_lock", order_id=self.order, sku=self.sku, quantity=3)
        self.assertEqual(shop.results(self.order, 2), ["StockReserved", "StockDeducted"])

    def test_a_payment_waits_for_a_stock_level_in_scope(self):
        shop = self.open(warehouse=1)
        lines = [{"sku": sku, "quantity": 3} for sku in (self.sku, shop.new_product(50))]
        shop.publish("inventory_lock", order_id=self.order, **lines[0])
        shop.publish("OrderPaid", order_id=self.order, items=[*lines, {"sku": "postage"}])
        shop.wait_for_metric("waiting_events", 1)
        shop.publish("inventory_lock", order_id=self.order, **lines[1])
        self.assertEqual(shop.results(self.order, 3), ["StockReserved", "StockReserved", "StockDeducted"])

    def test_a_release_without_an_order_fails_within_a_scope(self):
        shop = self.open(wait="1s", warehouse=1)
        shop.publish("inventory_release", order_id=self.order, sku=self.sku, quantity=3)
        self.assertEqual(shop.results(self.order, 1), ["ORDER_NOT_FOUND"])

    def test_a_release_finds_an_order_that_is_partly_out_of_scope(self):
        shop = self.open(warehouse=1)
        shop.publish("inventory_release", order_id=self.order, sku=self.sku, quantity=3)
        shop.wait_for_metric("waiting_events", 1)
        shop.ledger.SetStock(set_stock(self.sku, 50, new_order(), warehouse=2))
        lines = [{"sku": self.sku, "warehouse": warehouse, "quantity": 3} for warehouse in (1, 2)]
        shop.ledger.Reserve(ledger_pb2.ReserveRequest(order_id=self.order, lines=lines))
        self.assertEqual(shop.results(self.order, 1), ["StockReleased"])


if __name__ == "__main__":
    harness.main()
