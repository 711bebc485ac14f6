#!/usr/bin/python3
"""A call or an event that lists a part of an order puts no more than that part on sale. The broker is a stand-in."""

import concurrent.futures
import random
import time

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
from holdfast.v1 import ledger_pb2
from listed_orders import EVENTS, INVENTORY, Order
from shops import TTL_S, Shop, new_order

from cluster import set_stock

SELL, REBACK = "/Inventory/Sell", "/Inventory/Reback"
POSTAGE = (999_999_999, 1)


class ShopCase(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)

    def setUp(self):
        self.shop = Shop(self, "--events-wait", "10m", events=EVENTS, ahead_s=0)

    def new_order(self, path=None, *quantities):
        order = Order(self.shop, *quantities)
        if path:
            self.assertEqual(order.goods(path, order.all), 200)
        return order, *order.products


class Calls(ShopCase):
    def test_reback_restocks_the_listed_goods(self):
        order, a, b = self.new_order(SELL)
        for part, key, taken in (
            ([(a, 1)], None, [(2, 0), (2, 0)]),
            ([(a, 1)], "second", [(1, 0), (2, 0)]),
            ([(b, 0), POSTAGE], "second", [(1, 0), (0, 0)]),
            ([], None, [(0, 0), (0, 0)]),
            ([(a, 2)], None, [(0, 0), (0, 0)]),
        ):
            for _ in range(2):
                self.assertEqual((order.goods(REBACK, part, key), order.taken()), (200, taken), part)

    def test_a_retry_that_covers_the_rest_is_still_a_retry(self):
        order, a = self.new_order(SELL, 2)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            self.assertEqual(set(pool.map(lambda _: order.goods(REBACK, [(a, 1)]), range(16))), {200})
        self.assertEqual(order.taken(), [(1, 0)])

    def test_reback_of_more_than_is_left_or_of_nothing_changes_nothing(self):
        order, a, _ = self.new_order(SELL)
        order.goods(REBACK, [(a, 2)])
        self.assertEqual([order.goods(REBACK, [part]) for part in ((a, 3), (a, -1), POSTAGE)], [400, 400, 200])
        self.assertEqual(order.taken(), [(1, 0), (2, 0)])
        self.assertEqual([line["sku"] for line in order.logged("lines differ")], [str(POSTAGE[0])])

    def test_a_retry_after_the_payment_restocks_nothing(self):
        order, a, _ = self.new_order(INVENTORY + "Lock")
        self.assertEqual((order.goods(REBACK, [(a, 1)]), order.event("OrderPaid")), (200, "StockDeducted"))
        self.assertEqual((order.goods(REBACK, [(a, 1)]), order.taken()), (200, [(2, 0), (2, 0)]))

    def test_a_retry_with_another_time_restocks_nothing(self):
        order, a, _ = self.new_order(INVENTORY + "Lock")

        def reback(age_ms):
            body = {"orderSn": order.id, "goodsInfo": [{"goodsId": a, "num": 1}]}
            return self.shop.http("POST", REBACK, body, {"occurred-at": str(int(time.time() * 1000) - age_ms)})[0]

        self.assertEqual((reback(1000), order.event("OrderPaid")), (200, "StockDeducted"))
        self.assertEqual((reback(0) == 200, order.taken()), (False, [(2, 0), (2, 0)]))

    def test_a_part_that_overtakes_its_sale_closes_the_order(self):
        order, a, _ = self.new_order()
        self.assertEqual((order.goods(REBACK, [(a, 1)]), order.goods(SELL, order.all)), (200, 400))

    def test_reback_releases_the_listed_goods(self):
        order, a, b = self.new_order(INVENTORY + "Lock")
        for _ in range(2):
            self.assertEqual((order.goods(INVENTORY + "Reback", [(a, 3)]), order.taken()), (200, [(0, 0), (0, 2)]))
        self.assertEqual((order.goods(INVENTORY + "Sell", [(b, 2)]), order.logged("lines differ")), (200, []))
        self.assertEqual((order.goods(INVENTORY + "Reback", [(b, 1)]), order.taken()), (400, [(0, 0), (2, 0)]))

    def test_reback_releases_from_the_listed_warehouse(self):
        order, a = self.new_order(None, 3)
        self.shop.ledger.SetStock(set_stock(str(a), 10, new_order(), warehouse=2))
        goods = [{"goodsId": a, "num": 3, "warehouseId": warehouse} for warehouse in (1, 2)]
        for method, listed in (("Lock", goods), ("Reback", goods[1:])):
            self.assertEqual(order.post(INVENTORY + method, {"orderSn": order.id, "goodsInfo": listed})[0], 200)
        self.assertEqual([self.shop.stock(a, warehouse)[1] for warehouse in (1, 2)], [3, 0])

    def test_a_sell_of_a_part_stays_whole_and_is_logged(self):
        order, a, b = self.new_order(INVENTORY + "Lock")
        for _ in range(2):
            self.assertEqual((order.goods(INVENTORY + "Sell", [(a, 3)]), order.taken()), (200, [(3, 0), (2, 0)]))
        self.assertEqual([(line["sku"], line["in_order"]) for line in order.logged("lines differ")], [(str(b), 2)])

    def test_goods_under_unknown_keys_are_refused(self):
        order, a, b = self.new_order(INVENTORY + "Lock")
        line = {"product_id": str(a), "quantity": 1}
        for path in ("/inventory/release", "/inventory/deduct", "/api/v1/inventory/confirm"):
            for fields in (
                {"items": [line]},
                {"SkuId": a},
                {"product_id": "", "goods_id": a},
                {"product_id": a, "qty": 1},
            ):
                status, reply = order.post(path, {"order_id": order.id} | fields)
                self.assertEqual((status, order.taken()), (400, [(0, 3), (0, 2)]), (path, fields))
            self.assertIn("quantity", reply["message"])
        for fields, taken in (
            (line | {"sku": "MUG-RED", "count": 7}, [(0, 2), (0, 2)]),
            ({"product_id": b, "payment_id": 7}, [(0, 2), (0, 0)]),
            ({"items": None, "payment_id": 7}, [(0, 0), (0, 0)]),
        ):
            self.assertEqual(
                (order.post("/inventory/release", {"order_id": order.id} | fields)[0], order.taken()), (200, taken)
            )

    def test_a_second_rollback_needs_a_key(self):
        order, a, b = self.new_order()
        order.items("DeductStock", order.all)
        self.assertEqual([order.items("RollbackStock", [(a, 2)])["success"] for _ in range(2)], [True, True])
        refusal = order.items("RollbackStock", [(a, 1), (b, 1)])
        self.assertEqual((refusal["success"], order.taken()), (False, [(1, 0), (2, 0)]))
        self.assertIn("idempotency-key", refusal["message"])
        self.assertTrue(order.items("RollbackStock", [(a, 1)], "rest")["success"])
        self.assertEqual(order.taken(), [(0, 0), (2, 0)])


class Events(ShopCase):
    def paid_order(self):
        order, a, b = self.new_order()
        self.assertEqual(order.event("PaidOrder", order.all), "StockConfirmed")
        return order, a, b

    def test_ship_deducts_each_parcel_once(self):
        order, a, b = self.paid_order()
        for event_id, shipped in (("p1", 1), ("p1", 1), ("p2", 2), ("p1", 2)):
            self.assertEqual(order.event("Parcel", [(a, 1)], event_id=event_id), "StockDeducted")
            self.assertEqual(order.taken(), [(shipped, 3 - shipped), (0, 2)])
        self.assertEqual(order.event("Parcel", [(a, 2), (b, 1)], event_id="p3"), "QUANTITY_EXCEEDS_OPEN")
        self.assertEqual([order.event("Parcel", [(b, 1)]) for _ in range(2)], ["StockDeducted"] * 2)
        self.assertEqual(order.taken(), [(2, 1), (1, 1)])
        self.assertEqual(order.event("OrderPaid", [(a, 1), (b, 1)]), "StockDeducted")
        self.assertEqual((order.taken(), order.logged("lines differ")), ([(3, 0), (2, 0)], []))

    def test_a_parcel_waits_for_its_order(self):
        order, a, _ = self.new_order()
        order.publish("Parcel", [(a, 1)], event_id="p1")
        self.shop.wait_for_metric("waiting_events", 1)
        self.assertEqual(
            (order.event("PaidOrder", order.all), order.next_result()), ("StockConfirmed", "StockDeducted")
        )
        self.assertEqual(order.event("Parcel", [(a, 1)], event_id="p1"), "StockDeducted")
        self.assertEqual(order.taken(), [(1, 2), (0, 2)])

    def test_deduct_stays_whole_and_names_ship(self):
        order, a, _ = self.paid_order()
        self.assertEqual([order.event("OrderPaid", [(a, 1)]) for _ in range(2)], ["StockDeducted"] * 2)
        (line,) = order.logged("lines differ")
        self.assertIn("action ship", line["message"])
        self.assertEqual(order.taken(), [(3, 0), (2, 0)])

    def test_a_payment_waits_for_a_listed_stock_level(self):
        for payment, result, taken in (
            ("OrderPaid", "StockDeducted", (2, 0)),
            ("OrderConfirmed", "StockConfirmed", (0, 2)),
        ):
            order, *_ = self.new_order()
            with self.shop.broker.lock:
                order.publish("inventory_lock", order.all[:1])
                order.publish(payment, [*order.all, POSTAGE])
            self.shop.drain()
            self.assertEqual(self.shop.results(order.id), ["StockReserved"])
            order.publish("inventory_lock", order.all[1:])
            self.assertEqual(self.shop.results(order.id, 3), ["StockReserved", "StockReserved", result])
            self.assertEqual((order.taken()[1], order.logged("lines differ")), (taken, []))

    def test_a_payment_does_not_wait_until_its_hold_expires(self):
        order, _, b = self.new_order()
        order.event("inventory_lock", order.all[:1])
        order.publish("OrderPaid", order.all)
        self.shop.drain()
        self.assertEqual(self.shop.metric("waiting_events"), 1)
        self.shop.gateway.clock.set(TTL_S - 9)
        self.assertEqual((order.next_result(), order.taken()), ("StockDeducted", [(3, 0), (0, 0)]))
        self.assertEqual([line["sku"] for line in self.shop.messages[order.id][1]["data"]["missing"]], [str(b)])

    def test_a_hold_that_is_refused_in_the_payments_batch_is_missing(self):
        order, _, b = self.new_order(None, 3, 200)
        with self.shop.broker.lock:
            self.shop.broker.withheld["shop", 0] = 3
            for line in order.all:
                order.publish("inventory_lock", [line])
            order.publish("OrderPaid", order.all)
            self.shop.broker.withheld["shop", 0] = 0
        self.shop.drain()
        self.assertEqual(self.shop.results(order.id, 3), ["StockReserved", "INSUFFICIENT_STOCK", "StockDeducted"])
        self.assertEqual([line["sku"] for line in self.shop.messages[order.id][2]["data"]["missing"]], [str(b)])

    def test_a_backlog_of_holds_and_payments_is_batched(self):
        def log_index():
            return self.shop.ledger.GetStock(ledger_pb2.GetStockRequest(sku=str(a))).log_index

        _, a = self.new_order(None, 1)
        self.shop.gateway.kill()
        orders = [new_order() for _ in range(100)]
        for each in orders:
            for name in ("inventory_lock", "OrderPaid"):
                self.shop.publish(name, order_id=each, sku=a, quantity=1)
        before = log_index()
        self.shop.gateway.start()
        self.assertEqual(self.shop.results(orders[-1], 2), ["StockReserved", "StockDeducted"])
        self.assertEqual((self.shop.stock(a), self.shop.metric("mismatched_events_total")), ((0, 0), 0))
        self.assertLess(log_index() - before, 50)


class RandomParts(ShopCase):
    """Each way takes an order, a part and a key or id, and returns whether it has succeeded."""

    def line_call(self, path):
        def call(order, part, key):
            bodies = [{"order_id": order.id, "product_id": str(each), "quantity": units} for each, units in part]
            statuses = {order.post(path, body, key and f"{key}-{body['product_id']}")[0] for body in bodies}
            return statuses == {200}

        return call

    def event(self, name):
        return lambda order, part, key: order.event(name, part, **({"event_id": key} if key else {})).startswith(
            "Stock"
        )

    def goods(self, path):
        return lambda order, part, key: order.goods(path, part, key) == 200

    def ways(self):
        """name: (the way, the units that it takes, the change of (sold, held) for each unit)"""
        release, ship, give_back = ("held", (0, -1)), ("held", (1, -1)), ("sold", (-1, 0))
        return {
            "Reback of a sale": (self.goods(REBACK), *give_back),
            "Reback of a hold": (self.goods(REBACK), *release),
            "Reback of a lock": (self.goods(INVENTORY + "Reback"), *release),
            "RollbackStock": (lambda order, part, key: order.items("RollbackStock", part, key)["success"], *give_back),
            "ReleaseInventory": (self.line_call("/api/v1/inventory/release"), *release),
            "ConfirmInventory": (self.line_call("/api/v1/inventory/confirm"), *ship),
            "Release": (self.line_call("/inventory/release"), *release),
            "Deduct": (self.line_call("/inventory/deduct"), *ship),
            "release": (self.event("inventory_release"), *release),
            "ship": (self.event("Parcel"), *ship),
            "return": (self.event("Refund"), *give_back),
            "cancel of a sale": (self.event("OrderCanceled"), "sold", (0, 0)),
            "cancel of a hold": (self.event("OrderCanceled"), "held", (0, 0)),
        }

    def place(self, chance, units):
        order = Order(self.shop, *(chance.randint(4, 9) for _ in range(chance.randint(1, 3))))
        ways = {
            "sold": [
                self.goods(SELL),
                self.event("OrderCreated"),
                lambda order, part, _: order.items("DeductStock", part)["success"],
            ],
            "held": [
                self.goods(INVENTORY + "Lock"),
                self.event("inventory_lock"),
                self.event("PaidOrder"),
                self.line_call("/inventory/reserve"),
                self.line_call("/api/v1/inventory/reserve"),
            ],
        }
        way = chance.choice(ways[units])
        for _ in range(2):
            self.assertTrue(way(order, order.all, None))
            self.assertEqual(order.taken(), [(n, 0) if units == "sold" else (0, n) for _, n in order.all])
        return order

    def check_order(self, chance, way, units, change):
        order = self.place(chance, units)
        left, sent = dict(order.all), []
        for step in range(5):
            # The second part equals the first. Each leaves a unit, so that none lists the whole order.
            part = [(each, chance.randint(1, min(2, n - 1) if step else 1)) for each, n in left.items() if n > 1]
            part = sent[0][0] if step == 1 else chance.sample(part, chance.randint(min(1, len(part)), len(part)))
            if not part:
                break
            key = new_order("key-") if step == 1 or chance.random() < 0.5 else None
            before = order.taken()
            succeeded = way(order, part, key)
            for product, was, now in zip(order.products, before, order.taken(), strict=True):
                listed = dict(part).get(product, 0)
                done = (was[0] + listed * change[0], was[1] + listed * change[1])
                # Without a key, the same units again count as a retry.
                self.assertIn(now, [done] if key or step == 0 else [done, was], (part, key))
                left[product] -= listed if now != was else 0
            if key or step == 0:
                self.assertEqual(succeeded, change != (0, 0))
            sent.append((part, key))
            after = order.taken()
            for retry in (sent[-1], chance.choice(sent)):
                way(order, *retry)
                self.assertEqual(order.taken(), after, retry)

    def test_stock_changes_by_no_more_than_was_listed(self):
        chance = random.Random(1)
        for name, arguments in self.ways().items():
            for number in range(3):
                with self.subTest(name, number=number):
                    self.check_order(chance, *arguments)


if __name__ == "__main__":
    harness.main()
