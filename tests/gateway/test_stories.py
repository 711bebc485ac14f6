#!/usr/bin/python3
"""Each of the five services from end to end, as its callers, its messages and its timers use it."""

import contextlib
import re

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import goods_service_pb2 as goods
import goods_service_pb2_grpc
import grpc
import harness
import inventory_service_pb2 as locks
import inventory_service_pb2_grpc
import product_service_pb2 as products
import product_service_pb2_grpc
import shops
import stock_service_pb2 as stocks
import stock_service_pb2_grpc
from harness import wait_until
from holdfast.v1 import ledger_pb2
from shops import CHECKED, TTL_S, new_order, numbers

from cluster import execute, get_stock, history_of, set_stock

GUIDE = (harness.SOURCES / "docs/guides/gateway.md").read_text()
REFUSED = "FAILED_PRECONDITION"


class Shop(shops.Shop):
    """A shop that has copied the guide's configuration, and reads its stock through the gateway."""

    def __init__(self, case, *options):
        (lines,) = re.findall(r"```ini\n(.*?)```", GUIDE, re.DOTALL)
        path = harness.WORK.new("config") / "gateway.conf"
        path.write_text(lines)
        super().__init__(case, "--config", path, *options)

    def stock(self, product):
        status, body = self.http("GET", f"/api/v1/inventory/{product}")
        assert status == 200, body
        return body["available_quantity"] + body["reserved_quantity"], body["reserved_quantity"]


def status_of(call, request):
    try:
        call(request, timeout=harness.seconds(30))
    except grpc.RpcError as error:
        return error.code().name
    return "OK"


class Stories(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)

    def twice(self, expected, call, *arguments, **fields):
        self.assertEqual([call(*arguments, **fields) for _ in range(2)], [expected] * 2)

    @contextlib.contextmanager
    def outage(self, shop):
        """The leader and a follower are down, and the gateway has begun to fail fast."""
        survivor, follower = self.cluster.followers()
        self.cluster.wait_caught_up(survivor)
        lost = (self.cluster.leader(), follower)
        for node in lost:
            node.kill()
        try:
            shop.wait_for_metric("failing_fast", 1)
            shop.gateway.wait_ready()
            yield
        finally:
            for node in lost:
                node.start()
            self.cluster.wait_ready(60)
        shop.ledger = self.cluster.leader().stubs.ledger
        shop.wait_for_metric("failing_fast", 0)

    def reserve_by_product(self, shop, base, pay, timeout_key, product):
        """The orders of the two REST services. They sell 6 of 100 units, and return an order that holds 2."""

        def call(verb, order, quantity=2, **more):
            return shop.post(f"{base}/{verb}", product_id=product, quantity=quantity, order_id=order, **more)

        def placed(prefix="order-", seconds=TTL_S):
            order = new_order(prefix)
            self.assertEqual(call("reserve", order, **{timeout_key: seconds}), 200)
            return order

        self.assertEqual(call("reserve", new_order(), 101), 409)

        paid = placed()
        self.assertEqual((call("reserve", paid), shop.stock(product)), (200, (100, 2)))
        self.twice(200, call, pay, paid)
        self.twice(409, call, "release", paid)

        cancelled = placed()
        self.twice(200, call, "release", cancelled)
        self.twice(409, call, pay, cancelled)
        self.twice(409, call, "reserve", cancelled)

        timed_out = placed(seconds=1)
        wait_until(lambda: shop.stock(product) == (98, 0), "the hold does not expire", 30)
        self.twice(409, call, pay, timed_out)
        self.twice(200, call, "release", timed_out)

        notice_lost, unpaid = placed(CHECKED), placed(CHECKED)
        shop.check(notice_lost, "deduct")
        shop.check(unpaid, "release")
        self.twice(200, call, pay, notice_lost)
        self.assertEqual(call(pay, notice_lost, 3), 409)
        self.twice(200, call, "release", unpaid)

        refunded = placed()
        self.assertEqual(call(pay, refunded), 200)
        shop.ledger.Cancel(ledger_pb2.CancelRequest(order_id=refunded, request_id=refunded))
        self.twice(409, call, pay, refunded)

        overtaken = new_order()
        self.assertEqual([call(verb, overtaken) for verb in (pay, "reserve", pay)], [404, 200, 200])
        self.assertEqual(shop.stock(product), (94, 0))
        return placed()

    def test_every_read_sees_the_call_before_it(self):
        shop = Shop(self)
        for _ in range(50):
            product, order = next(numbers), new_order()
            self.assertEqual(shop.post("/inventory", product_id=product, initial_stock=20), 201)
            self.assertEqual(shop.stock(product), (20, 0))
            items = [{"product_id": product, "quantity": 5}]
            self.assertEqual(shop.post("/api/v1/inventory/lock", order_sn=order, items=items), 200)
            self.assertEqual(shop.stock(product), (20, 5))
            self.assertEqual(shop.post("/inventory.InventoryService/Sell", orderSn=order), 200)
            self.assertEqual(shop.stock(product), (15, 0))

    def test_reservations_by_product(self):
        """InventoryService, under /api/v1/inventory."""
        shop = Shop(self)
        stub = product_service_pb2_grpc.InventoryServiceStub(shop.gateway.channel)
        base, product = "/api/v1/inventory", "product-456"
        for operation, quantity in (("set", 90), ("add", 15), ("subtract", 5)):
            self.assertEqual(
                shop.http("PUT", f"{base}/{product}", {"quantity": quantity, "operation": operation})[0], 200
            )
        held = self.reserve_by_product(shop, base, "confirm", "reservation_timeout", product)
        with self.outage(shop):
            self.assertEqual(shop.http("GET", f"{base}/{product}")[1]["available_quantity"], 92)
            found = stub.CheckInventory(products.CheckInventoryRequest(product_id=product, required_quantity=93))
            self.assertEqual((found.available, found.current_quantity, found.reserved_quantity), (False, 94, 2))
            self.assertEqual(shop.post(f"{base}/confirm", order_id=held), 503)
        self.assertEqual((shop.post(f"{base}/confirm", order_id=held), shop.stock(product)), (200, (92, 0)))
        history = stub.GetInventoryHistory(products.GetInventoryHistoryRequest(product_id=product)).history
        self.assertEqual({row.operation_type for row in history}, {"reserve", "release", "update"})

    def test_sell_and_reback(self):
        """Inventory: Sell locks the goods, and a message or the timer settles the order."""
        shop = Shop(self, "--sell-holds", "on")
        stub = goods_service_pb2_grpc.InventoryStub(shop.gateway.channel)
        product = next(numbers)
        stub.SetInv(goods.GoodsInvInfo(goodsId=product, num=50))

        def call(method, order, num=3):
            return status_of(method, goods.SellInfo(orderSn=order, goodsInfo=[{"goodsId": product, "num": num}]))

        def placed(prefix="order-"):
            order = new_order(prefix)
            self.twice("OK", call, stub.Sell, order)
            return order

        def tell(order, *names):
            for name in names:
                shop.publish(name, OrderSn=order)
            shop.drain()

        self.assertEqual(call(stub.Sell, new_order(), 51), REFUSED)
        for message in ("order_reback", "order_timeout"):
            unpaid = placed()
            self.assertEqual(shop.stock(product), (50, 3))
            tell(unpaid, message, message)
            self.assertEqual((shop.results(unpaid, 2), shop.stock(product)), (["StockReleased"] * 2, (50, 0)))
            self.assertEqual(call(stub.Sell, unpaid), REFUSED)
        self.twice("OK", call, stub.Reback, placed())

        paid = placed()
        tell(paid, "OrderPaid", "order_timeout", "OrderPaid")
        self.assertEqual((call(stub.Sell, paid), shop.stock(product)), ("OK", (47, 0)))

        shipped_later = placed()
        tell(shipped_later, "OrderConfirmed", "order_timeout", "order_reback")
        self.assertEqual(shop.stock(product), (47, 3))
        tell(shipped_later, "OrderPaid")

        shop.check(placed(CHECKED), "deduct")  # the payment notice was lost
        shop.check(placed(CHECKED), "release")  # the timeout message was lost
        self.assertEqual(shop.stock(product), (41, 0))

        overtaken = new_order()
        tell(overtaken, "order_reback")
        self.assertEqual(call(stub.Sell, overtaken), REFUSED)

        held = placed()
        with self.outage(shop):
            self.assertEqual(stub.InvDetail(goods.GoodsInvInfo(goodsId=product)).num, 38)
            self.assertEqual(call(stub.Sell, new_order()), "UNAVAILABLE")
            shop.publish("order_reback", OrderSn=held)
        self.assertEqual((shop.results(held, 1), shop.stock(product)), (["StockReleased"], (41, 0)))

    def test_lock_sell_and_reback(self):
        """inventory.InventoryService: the order service refunds an order whose Sell fails."""
        shop = Shop(self)
        stub = inventory_service_pb2_grpc.InventoryServiceStub(shop.gateway.channel)
        product, other = next(numbers), next(numbers)
        stub.SetInventory(locks.SetInventoryRequest(product_id=product, stock=50))
        stub.SetInv(locks.GoodsInvInfo(goodsId=other, num=50))
        items = [{"product_id": product, "quantity": 10}, {"product_id": other, "quantity": 1}]

        def call(method, order):
            return status_of(method, locks.SellInfo(orderSn=order))

        def locked(prefix="order-"):
            order = new_order(prefix)
            self.twice(200, shop.post, "/api/v1/inventory/lock", order_sn=order, items=items)
            return order

        def state(order):
            return stub.GetReservationStatus(locks.OrderSn(orderSn=order)).status

        status, body = shop.http("POST", "/api/v1/inventory/lock", {"order_sn": "large", "items": items * 6})
        self.assertEqual((status, body["code"], body["order_sn"], len(body["fail_items"])), (409, 409, "large", 1))

        paid, cancelled = locked(), locked()
        self.assertEqual((state(paid), shop.stock(product)), (1, (50, 20)))
        self.twice("OK", call, stub.Sell, paid)
        self.twice(REFUSED, call, stub.Reback, paid)
        shop.publish("order_timeout", order_sn=paid)
        self.twice("OK", call, stub.Reback, cancelled)
        self.twice(REFUSED, call, stub.Sell, cancelled)
        self.assertEqual(call(stub.Sell, new_order()), "NOT_FOUND")

        timed_out, unpaid, notice_lost = new_order(), locked(), locked(CHECKED)
        self.assertTrue(
            stub.LockInventory(locks.LockInventoryRequest(lock_key=timed_out, items=items, timeout_seconds=1)).success
        )
        for _ in range(2):
            shop.publish("order_timeout", order_sn=unpaid)
        shop.check(notice_lost, "deduct")
        self.twice("OK", call, stub.Sell, notice_lost)
        wait_until(lambda: shop.stock(product) == (30, 0), "the unpaid orders keep their locks", 30)
        self.assertEqual(call(stub.Sell, timed_out), REFUSED)
        self.assertEqual(list(map(state, (paid, notice_lost, cancelled, timed_out, unpaid))), [2, 2, 3, 3, 3])

        for names in (("inventory_lock", "inventory_release"), ("inventory_release", "inventory_lock")):
            order = new_order()
            for name in names * 2:
                shop.publish(name, ProductID=product, Quantity=10, OrderID=order, EventID=name)
            self.assertEqual(sorted(shop.results(order, 4)), ["StockReleased"] * 2 + ["StockReserved"] * 2)
            self.assertEqual(shop.stock(product), (30, 0))

        held = locked()
        shop.gateway.kill()
        shop.gateway.start()
        shop.gateway.wait_ready()
        with self.outage(shop):
            batch = stub.BatchGetInventory(locks.BatchGetInventoryRequest(product_ids=[product, 999, other]))
            self.assertEqual([(each.stock, each.locked) for each in batch.inventories], [(30, 10), (48, 1)])
            self.assertEqual(len(stub.BatchGetInventory(locks.BatchGetInventoryRequest()).inventories), 0)
            self.assertEqual(call(stub.Sell, held), "UNAVAILABLE")
        self.assertEqual(call(stub.Sell, held), "OK")

        stub.AdjustStock(locks.AdjustStockInfo(goodsId=product, num=-11, reason="COUNT"))
        wait_until(
            lambda: any(b"LOW_STOCK" in body for _, body in shop.broker.bodies("holdfast-changes")), "no warning", 60
        )
        self.assertEqual(shop.ledger.GetStock(get_stock(str(other))).stock.low_stock_threshold, 10)
        newest = stub.GetInventoryHistory(locks.GetInventoryHistoryRequest(product_id=product)).history[0]
        period = locks.GetInventoryHistoryRequest(
            product_id=product, start_time=newest.created_at, end_time=newest.created_at
        )
        self.assertIn(newest, stub.GetInventoryHistory(period).history)

    def test_reserve_deduct_and_release(self):
        """shelf.Inventory, under /inventory."""
        shop = Shop(self)
        product = "P"
        self.assertEqual(shop.post("/inventory", product_id=product, initial_stock=60), 201)
        self.assertEqual(shop.post("/inventory/restock", product_id=product, quantity=41), 200)
        self.assertEqual(shop.post("/inventory/adjust", product_id=product, quantity=-1), 200)
        self.assertEqual(shop.http("PUT", f"/inventory/{product}/threshold", {"threshold": 95})[0], 200)
        held = self.reserve_by_product(shop, "/inventory", "deduct", "timeout_seconds", product)
        self.assertGreaterEqual(shop.http("POST", "/inventory/cleanup-expired", {})[1]["expired_count"], 1)
        with self.outage(shop):
            self.assertEqual(shop.http("GET", f"/inventory/check/{product}")[1]["available_stock"], 92)
            self.assertTrue(shop.http("POST", "/inventory/check/batch", {"product_ids": [product]})[1]["all_available"])
            self.assertIn(
                product, [each["product_id"] for each in shop.http("GET", "/inventory/low-stock")[1]["items"]]
            )
            self.assertEqual(shop.post("/inventory/deduct", order_id=held, product_id=product), 503)
        self.assertEqual(shop.post("/inventory/deduct", order_id=held, product_id=product, quantity=1), 200)
        self.twice(200, shop.post, "/inventory/deduct", order_id=held, product_id=product)
        self.assertEqual(shop.stock(product), (92, 0))

        # A delivery raises no alert, and a feed that zeroes many small stock levels raises one.
        shop.ledger.ChangeSettings(
            ledger_pb2.ChangeSettingsRequest(unusual_units=100, unusual_percent=20, request_id="alerts")
        )
        self.assertEqual(shop.post("/inventory/restock", product_id=product, quantity=500), 200)
        for units in (40, 0):
            shop.ledger.Execute(execute(*(set_stock(f"S{n}", units, import_id=f"feed-{units}") for n in range(500))))
        rows = [row for sku in (product, *(f"S{n}" for n in range(500))) for row in history_of(shop, sku)]
        self.assertEqual([row.import_id for row in rows if row.op == ledger_pb2.HistoryRow.UNUSUAL], ["feed-0"])

    def test_deduct_and_roll_back(self):
        """inventory.StockService: an order is sold when it is created, so it needs no payment notice."""
        shop = Shop(self)
        stub = stock_service_pb2_grpc.StockServiceStub(shop.gateway.channel)
        product, scarce = shop.new_product(50), shop.new_product(2)
        items = [{"sku_id": product, "quantity": 3}, {"sku_id": scarce, "quantity": 1}]

        def tell(*names):
            order = new_order()
            for count, name in enumerate(names, 1):
                shop.publish(name, order_id=order, items=items)
                shop.results(order, count)
            return shop.results(order)

        def call(method, order, lines):
            return method(stocks.OrderStockRequest(order_id=order, items=lines)).success

        self.assertEqual(tell("OrderCreated", "OrderCreated"), ["StockDeducted"] * 2)
        for end in ("OrderCanceled", "OrderClosed"):
            results = ["StockDeducted", "StockReleased", "StockReleased", "ORDER_RETURNED"]
            self.assertEqual(tell("OrderCreated", end, end, "OrderCreated"), results)
            self.assertEqual(tell(end, "OrderCreated"), ["StockReleased", "ORDER_RELEASED"])

        order = new_order()
        self.twice(True, call, stub.DeductStock, order, items)
        self.assertEqual(tell("OrderCreated", "OrderCanceled"), ["INSUFFICIENT_STOCK", "StockReleased"])
        self.assertFalse(call(stub.DeductStock, "short", items))
        shop.logged("command failed", cause="OrderCreated", reason="INSUFFICIENT_STOCK", sku=str(scarce))
        shop.logged("command failed", cause="DeductStock", reason="INSUFFICIENT_STOCK", order="short")
        for returned in (items[:1], items):
            self.twice(True, call, stub.RollbackStock, order, returned)
            self.assertFalse(call(stub.DeductStock, order, items))

        order = new_order()
        with self.outage(shop):
            self.assertEqual(stub.GetStock(stocks.SkuId(sku_id=product)).available_stock, 47)
            self.assertTrue(stub.CheckStock(stocks.CheckSkusRequest(items=items)).success)
            self.assertEqual(
                status_of(stub.DeductStock, stocks.OrderStockRequest(order_id="fast", items=items)), "UNAVAILABLE"
            )
            self.assertEqual(shop.metric("failed_fast_total"), 1)
            shop.publish("OrderCreated", order_id=order, items=items)
        self.assertEqual(shop.results(order, 1), ["StockDeducted"])
        self.assertEqual((shop.stock(product), shop.stock(scarce)), ((44, 0), (0, 0)))


if __name__ == "__main__":
    harness.main()
