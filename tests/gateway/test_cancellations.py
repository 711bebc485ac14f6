#!/usr/bin/python3
"""A cancellation restocks what is sold but has not shipped, and reports the units that it leaves sold."""

import itertools
import json

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
from cancellations import (
    ALL_HAVE_SHIPPED,
    BY_CALL,
    BY_EVENT,
    PARTLY_SHIPPED,
    REBACK,
    RESTOCKED,
    SHIPPED,
    TWO_HAVE_SHIPPED,
    WAYS,
    cancel,
    open_shop,
    order_at,
)
from holdfast.v1 import ledger_pb2 as pb
from listed_orders import wait_until_acknowledged
from shops import new_order
from test_access import ask_http
from test_door import DoorCase
from time_travel import DAY, TravellingNode

from cluster import execute, reserve, set_stock


def require_lots(order, is_required):
    policy = pb.SetPolicyRequest(sku=str(order.products[0]), lots_required=is_required, request_id=new_order())
    assert order.shop.ledger.SetPolicy(policy).verdict == pb.OK


class Cancellations(harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(1)
        self.shop = open_shop(self)

    def check(self, stages, ways, result, keeps_units, logged=None):
        for stage, way in itertools.product(stages, ways):
            with self.subTest(stage, way=way):
                order = order_at(self.shop, stage)
                sold = order.taken()[0][0] if keeps_units else 0
                self.assertEqual([cancel(order, way), cancel(order, way)], [(result, sold, 0)] * 2)
                lines = [event for event in (PARTLY_SHIPPED, SHIPPED) for _ in order.logged(event)]
                self.assertEqual(lines, [logged] * 2 if logged else [])

    def test_units_that_have_not_shipped_are_restocked(self):
        self.check(RESTOCKED, WAYS, "OK", keeps_units=False)

    def test_a_partly_shipped_order_keeps_its_shipped_units(self):
        self.check(TWO_HAVE_SHIPPED, WAYS, "OK", keeps_units=True, logged=PARTLY_SHIPPED)

    def test_an_event_does_not_restock_a_shipped_order(self):
        self.check(ALL_HAVE_SHIPPED, BY_EVENT, "ORDER_CONFLICT", keeps_units=True, logged=SHIPPED)

    def test_reback_restocks_a_shipped_order(self):
        self.check(ALL_HAVE_SHIPPED, BY_CALL, "OK", keeps_units=False)

    def test_a_refused_event_succeeds_under_another_id_after_the_return(self):
        order = order_at(self.shop, "shipped in parcels")
        self.assertEqual(cancel(order, "event"), ("ORDER_CONFLICT", 5, 0))
        order.event("Refund", order.all)
        self.assertEqual(cancel(order, "event"), ("OK", 0, 0))
        refusal, _, success = self.shop.messages[order.id][-3:]
        self.assertEqual(refusal["id"], success["id"] + ":ORDER_CONFLICT")

    def test_two_cancellations_in_one_batch_restock_once(self):
        order = order_at(self.shop, "deducted by the late check")
        wait_until_acknowledged(self.shop)
        self.shop.gateway.kill()
        for name in ("OrderCanceled", "OrderClosed"):
            order.publish(name)
        self.shop.gateway.start()
        self.assertEqual((self.shop.results(order.id, 3)[1:], order.taken()), (["StockReleased"] * 2, [(0, 0)]))

    def test_units_without_a_lot_are_restocked_although_lots_are_required(self):
        late = "confirmed by the late check, and deducted at payment"
        for stage, way in ((late, "event"), (late, "Reback with a key"), ("deducted at dispatch", "Reback")):
            with self.subTest(stage, way=way):
                order = order_at(self.shop, stage)
                require_lots(order, True)
                self.assertEqual([cancel(order, way), cancel(order, way)], [("OK", 0, 0)] * 2)
                self.assertEqual(order.logged(SHIPPED), [])

    def test_a_forced_return_gives_the_same_stock_as_a_cancel(self):
        def stock_after_reback(stage, counted):
            order = order_at(self.shop, stage)
            sku = str(order.products[0])
            if counted is not None:  # a count from before the sale, which leaves a shortfall if it is below 5
                sold = self.shop.ledger.ListHistory(pb.ListHistoryRequest(order_id=order.id)).rows[-1].time
                request = pb.SetStockRequest(sku=sku, on_hand=counted, request_id=new_order())
                request.as_of.FromMilliseconds(sold.ToMilliseconds() - 1)
                self.assertEqual(self.shop.ledger.SetStock(request).verdict, pb.OK)
                self.assertEqual(self.shop.ledger.GetStock(pb.GetStockRequest(sku=sku)).stock.shortfall, 5 - counted)
            require_lots(order, True)
            self.assertEqual(order.goods(REBACK, []), 200)
            stock = self.shop.ledger.GetStock(pb.GetStockRequest(sku=sku)).stock
            return stock.on_hand, stock.reserved, stock.available, stock.shortfall, stock.overcommitted

        for counted in (None, 2):
            self.assertEqual(
                stock_after_reback("deducted at dispatch", counted), stock_after_reback("deducted at payment", counted)
            )


class Roles(DoorCase):
    size = 1

    def test_a_caller_must_be_allowed_to_force_a_return_without_lots(self):
        def reback(user):
            token = self.add_token(user)
            status, _, text = ask_http(gateway.address, REBACK, token, json.dumps({"orderSn": "o"}).encode())
            return status, "lots_required" in text, ledger.GetStock(pb.GetStockRequest(sku="1")).stock.available

        ledger = self.cluster.leader().stubs.ledger
        gateway = self.open_gateway()
        for user, role in (("shop", pb.Grant.SELL), ("till", pb.Grant.RECORD)):
            self.set_user(user, pb.Grant(role=role))
        ledger.Execute(execute(set_stock("1", 9)))
        ledger.Reserve(reserve("o", ("1", 5), confirm=True))
        ledger.Deduct(pb.DeductRequest(order_id="o", request_id="deduct"))
        ledger.SetPolicy(pb.SetPolicyRequest(sku="1", lots_required=True, request_id="policy"))
        self.assertEqual(reback("shop"), (400, True, 4))
        self.assertIn("the role record", gateway.log_events(SHIPPED)[0]["message"])
        self.assertEqual(reback("till"), (200, False, 9))


class PurgedHistory(harness.TestCase):
    def test_an_order_is_restocked_if_the_history_does_not_show_who_confirmed_it(self):
        def is_purged():
            return not shop.ledger.ListHistory(pb.ListHistoryRequest(order_id=late.id)).rows

        traveller = TravellingNode(self, days_ago=3)
        self.cluster = traveller.cluster
        shop = open_shop(self, ahead_s=-3 * DAY)
        shop.ledger.ChangeSettings(pb.ChangeSettingsRequest(history_retention={"seconds": 3600}, request_id="1h"))
        late = order_at(shop, "reacquired by its payment")
        for batch in range(3):  # the history is purged in groups of rows
            shop.ledger.Execute(execute(*(set_stock(f"filler-{batch}-{i}", 1) for i in range(500))))
        shop.gateway.clock.set(0)
        traveller.advance_to(0)
        harness.wait_until(is_purged, "the history is not purged", 60)
        self.assertEqual(cancel(late, "event"), ("OK", 0, 0))
        self.assertEqual(cancel(order_at(shop, "shipped in parcels"), "event"), ("ORDER_CONFLICT", 5, 0))


if __name__ == "__main__":
    harness.main()
