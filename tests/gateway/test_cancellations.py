#!/usr/bin/python3
"""A cancellation restocks what is sold but has not shipped, and reports the units that it leaves sold."""

import itertools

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
from time_travel import DAY, TravellingNode

from cluster import execute, set_stock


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

    def test_a_refused_return_is_reported_and_can_be_repeated(self):
        def require_lots(is_required):
            sku = str(order.products[0])
            self.shop.ledger.SetPolicy(pb.SetPolicyRequest(sku=sku, lots_required=is_required, request_id=new_order()))

        order = order_at(self.shop, "deducted at dispatch")
        require_lots(True)
        self.assertEqual((order.goods(REBACK, []), order.taken()), (400, [(5, 0)]))
        self.assertIn("lots_required", order.logged(SHIPPED)[0]["message"])
        require_lots(False)
        self.assertEqual((order.goods(REBACK, []), order.taken()), (200, [(0, 0)]))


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
