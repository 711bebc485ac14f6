#!/usr/bin/python3
"""Inventory, the service without a package, called by Python's grpcio: each operation, with its answers and its errors."""

import gateways  # first: it finds grpcio and the stubs
import goods_service_pb2 as shop
import goods_service_pb2_grpc
from cluster import reserve
from holdfast.v1 import ledger_pb2


def sell_info(order, *lines):
    """Lines as (product, num)."""
    return shop.SellInfo(orderSn=order, goodsInfo=[shop.GoodsInvInfo(goodsId=product, num=num) for product, num in lines])


class Inventory(gateways.TestCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.service = goods_service_pb2_grpc.InventoryStub(cls.gateway.channel)

    def new_stock(self, num):
        product = self.new_product()
        self.service.SetInv(shop.GoodsInvInfo(goodsId=product, num=num))
        return product

    def test_stocks(self):
        product = self.new_stock(10)
        self.assertEqual(self.service.InvDetail(shop.GoodsInvInfo(goodsId=product)), shop.GoodsInvInfo(goodsId=product, num=10))
        self.assertRefused("NOT_FOUND", self.service.InvDetail, shop.GoodsInvInfo(goodsId=self.new_product()))
        self.assertRefused("INVALID_ARGUMENT", self.service.SetInv, shop.GoodsInvInfo(num=3))
        self.assertRefused("INVALID_ARGUMENT", self.service.SetInv, shop.GoodsInvInfo(goodsId=product, num=-3))
        self.assertEqual(self.stock_of(product), (10, 0))

    def test_sold_at_once_and_given_back(self):
        a, b = self.new_stock(10), self.new_stock(2)
        order = sell_info(self.order, (a, 3), (b, 2))
        for _ in range(2):
            self.service.Sell(order)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (0, 0)))
        self.assertRefused("FAILED_PRECONDITION", self.service.Sell, sell_info(self.order, (a, 1)), "deducted")
        for _ in range(2):
            self.service.Reback(order)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((10, 0), (2, 0)))
        self.assertRefused("FAILED_PRECONDITION", self.service.Sell, order, "returned")
        self.assertEqual(self.stock_of(a), (10, 0))

    def test_all_or_none(self):
        a, b = self.new_stock(10), self.new_stock(1)
        order = sell_info(self.order, (a, 3), (b, 2))
        self.assertRefused("FAILED_PRECONDITION", self.service.Sell, order, f"{b}: 2 wanted, 1 available")
        self.assertRefused("NOT_FOUND", self.service.Sell, sell_info(self.order + "-2", (a, 3), (self.new_product(), 1)))
        # The caller gave this order up: goods that arrive must not be sold to it by an attempt that comes late.
        self.service.SetInv(shop.GoodsInvInfo(goodsId=b, num=5))
        self.assertRefused("FAILED_PRECONDITION", self.service.Sell, order, "not enough stock")
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((10, 0), (5, 0)))
        self.service.Sell(sell_info(self.order + "-3", (a, 3), (b, 2)))

    def test_a_refusal_by_a_quota_ends_with_its_advice(self):
        product = self.new_stock(10)
        self.ledger.PutQuota(ledger_pb2.PutQuotaRequest(sku=str(product), channel="app", quantity=8, request_id=self.order))
        words = f"can take: {product}: 5 wanted, 2 available; to see them, run: holdfast quota list"
        self.assertRefused("FAILED_PRECONDITION", self.service.Sell, sell_info(self.order, (product, 5)), words)

    def test_given_back_before_it_is_sold(self):
        product = self.new_stock(10)
        order = sell_info(self.order, (product, 3))
        self.service.Reback(order)
        self.assertRefused("FAILED_PRECONDITION", self.service.Sell, order, "released")
        self.assertEqual(self.stock_of(product), (10, 0))

    def test_what_is_held_is_not_sold_twice(self):
        product = self.new_stock(10)
        self.ledger.Reserve(reserve(self.order, (str(product), 3)))
        self.assertRefused("FAILED_PRECONDITION", self.service.Sell, sell_info(self.order, (product, 3)))
        self.assertEqual(self.stock_of(product), (10, 3))

    def test_bad_orders(self):
        product = self.new_stock(10)
        for order in (sell_info(self.order), sell_info("", (product, 1)), sell_info(self.order, (product, 0)), sell_info(self.order, (0, 1))):
            self.assertRefused("INVALID_ARGUMENT", self.service.Sell, order)
        self.assertRefused("INVALID_ARGUMENT", self.service.Reback, sell_info(""))
        self.assertEqual(self.stock_of(product), (10, 0))


if __name__ == "__main__":
    gateways.harness.main()
