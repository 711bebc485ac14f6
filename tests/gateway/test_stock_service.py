#!/usr/bin/python3
"""inventory.StockService, called by Python's grpcio: each operation, with its answers and its errors."""

import gateways  # first: it finds grpcio and the stubs
import harness
import stock_service_pb2 as shop
import stock_service_pb2_grpc
from cluster import get_order, set_stock, verdict_name


def items(*lines):
    return [shop.StockItem(sku_id=sku, quantity=quantity) for sku, quantity in lines]


def order_stock(order, *lines):
    """Lines as (sku, quantity)."""
    return shop.OrderStockRequest(order_id=order, items=items(*lines))


class StockService(gateways.TestCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.service = stock_service_pb2_grpc.StockServiceStub(cls.gateway.channel)

    def new_stock(self, on_hand):
        sku = self.new_product()
        self.assertEqual(verdict_name(self.ledger.SetStock(set_stock(str(sku), on_hand)).verdict), "OK")
        return sku

    def assertFailed(self, reply, *failed):
        """Failed items as (sku, quantity, available)."""
        self.assertFalse(reply.success, reply)
        self.assertNotEqual(reply.message, "")
        self.assertEqual([(each.sku_id, each.quantity, each.available) for each in reply.fail_items], list(failed))

    def test_stocks(self):
        a, b, unknown = self.new_stock(10), self.new_stock(0), self.new_product()
        self.assertEqual(self.service.GetStock(shop.SkuId(sku_id=a)), shop.SkuStock(sku_id=a, available_stock=10, sellable=True))
        both = self.service.BatchGetStock(shop.SkuIds(sku_ids=[b, a])).stocks
        self.assertEqual([(each.sku_id, each.available_stock, each.sellable) for each in both], [(b, 0, False), (a, 10, True)])
        self.assertRefused("NOT_FOUND", self.service.GetStock, shop.SkuId(sku_id=unknown), str(unknown))
        self.assertRefused("NOT_FOUND", self.service.BatchGetStock, shop.SkuIds(sku_ids=[a, unknown]), str(unknown))
        self.assertRefused("INVALID_ARGUMENT", self.service.GetStock, shop.SkuId())

    def test_a_late_rollback_is_in_the_newer_observation(self):
        sku = self.new_stock(10)
        order = order_stock(self.order, (sku, 2))
        self.assertTrue(self.service.DeductStock(order).success)
        returned = harness.instant()
        self.ledger.SetStock(set_stock(str(sku), 10))
        self.assertTrue(self.service.RollbackStock(order, metadata=[("occurred-at", returned)]).success)
        self.assertEqual(self.stock_of(sku), (10, 0))

    def test_can_it_be_sold(self):
        a, b, unknown = self.new_stock(10), self.new_stock(1), self.new_product()
        self.assertTrue(self.service.CheckStock(shop.CheckSkusRequest(items=items((a, 10), (b, 1)))).success)
        short = self.service.CheckStock(shop.CheckSkusRequest(items=items((a, 1), (b, 2), (unknown, 1))))
        self.assertFailed(short, (b, 2, 1), (unknown, 1, 0))
        self.assertRefused("INVALID_ARGUMENT", self.service.CheckStock, shop.CheckSkusRequest())
        self.assertEqual(self.stock_of(a), (10, 0))

    def test_deducted_and_rolled_back(self):
        a, b = self.new_stock(10), self.new_stock(5)
        order = order_stock(self.order, (a, 3), (b, 2))
        for _ in range(2):
            self.assertTrue(self.service.DeductStock(order).success)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (3, 0)))

        one = order_stock(self.order, (b, 2))
        for _ in range(2):
            self.assertTrue(self.service.RollbackStock(one).success)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (5, 0)))
        for _ in range(2):
            self.assertTrue(self.service.RollbackStock(order).success)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((10, 0), (5, 0)))
        again = self.service.DeductStock(order)
        self.assertEqual((again.success, again.message), (False, "the order was returned"))
        self.assertEqual(self.stock_of(a), (10, 0))

    def test_each_sku_comes_back_once(self):
        """Also where more of it was sold."""
        sku = self.new_stock(10)
        self.service.DeductStock(order_stock(self.order, (sku, 5)))
        for _ in range(2):
            self.assertTrue(self.service.RollbackStock(order_stock(self.order, (sku, 1), (sku, 1))).success)
        self.assertFailed(self.service.RollbackStock(order_stock(self.order, (sku, 3))), (sku, 3, 0))
        self.assertEqual(self.stock_of(sku), (7, 0))

    def roll_back(self, key, *items):
        return self.service.RollbackStock(order_stock(self.order, *items), metadata=[("idempotency-key", key)])

    def test_each_key_is_a_rollback_of_its_own(self):
        a, b = self.new_stock(10), self.new_stock(10)
        self.service.DeductStock(order_stock(self.order, (a, 3), (b, 1)))
        for key, on_hand in (("r1", 8), ("r1", 8), ("r2", 9), ("r1", 9), ("r3", 10), ("r3", 10), ("r2", 10)):
            self.assertTrue(self.roll_back(key, (a, 1)).success, key)
            self.assertEqual(self.stock_of(a), (on_hand, 0), key)
        self.assertFailed(self.roll_back("r4", (a, 1), (b, 1)), (a, 1, 0))
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((10, 0), (9, 0)))
        self.assertTrue(self.roll_back("r1", (a, 1), (b, 1)).success)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((10, 0), (10, 0)))

    def test_a_key_is_not_reused_for_another_quantity(self):
        sku = self.new_stock(10)
        self.service.DeductStock(order_stock(self.order, (sku, 5)))
        self.assertFailed(self.roll_back("r1", (sku, 6)), (sku, 6, 5))
        self.assertTrue(self.roll_back("r1", (sku, 1)).success)
        self.assertFalse(self.roll_back("r1", (sku, 2)).success)
        self.assertEqual(self.stock_of(sku), (6, 0))

    def test_more_than_was_deducted(self):
        """Nothing comes back then, and the right number can still be named."""
        a, b = self.new_stock(10), self.new_stock(10)
        self.service.DeductStock(order_stock(self.order, (a, 3), (b, 3)))
        self.assertFailed(self.service.RollbackStock(order_stock(self.order, (a, 3), (b, 4))), (b, 4, 3))
        self.assertFailed(self.service.RollbackStock(order_stock(self.order, (a, 3), (self.new_product(), 1))), (b + 1, 1, 0))
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (7, 0)))
        self.assertTrue(self.service.RollbackStock(order_stock(self.order, (a, 3), (b, 3))).success)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((10, 0), (10, 0)))

    def test_all_or_none(self):
        a, b = self.new_stock(10), self.new_stock(1)
        order = order_stock(self.order, (a, 3), (b, 2))
        self.assertFailed(self.service.DeductStock(order), (b, 2, 1))
        self.assertEqual(verdict_name(self.ledger.GetOrder(get_order(self.order)).verdict), "ORDER_NOT_FOUND")
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((10, 0), (1, 0)))

    def test_rolled_back_before_it_is_deducted(self):
        sku = self.new_stock(10)
        order = order_stock(self.order, (sku, 3))
        self.assertTrue(self.service.RollbackStock(order).success)
        late = self.service.DeductStock(order)
        self.assertEqual((late.success, late.message), (False, "the order was released"))
        self.assertEqual(self.stock_of(sku), (10, 0))

    def test_bad_orders(self):
        sku = self.new_stock(10)
        self.service.DeductStock(order_stock(self.order, (sku, 3)))
        for order in (order_stock(self.order + "-2"), order_stock("", (sku, 1)), order_stock(self.order + "-2", (sku, 0))):
            self.assertRefused("INVALID_ARGUMENT", self.service.DeductStock, order)
        for order in (order_stock(self.order), order_stock("", (sku, 1)), order_stock(self.order, (sku, 2), (sku, -1)), order_stock(self.order, (0, 1))):
            self.assertRefused("INVALID_ARGUMENT", self.service.RollbackStock, order)
        self.assertEqual(self.stock_of(sku), (7, 0))


if __name__ == "__main__":
    gateways.harness.main()
