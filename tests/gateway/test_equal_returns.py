#!/usr/bin/python3
"""The node keeps the id of a return event for months, unless the gateway derived it from the event's content."""

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import released
from holdfast.v1 import ledger_pb2 as pb
from shops import Shop
from time_travel import TravellingNode

import cluster

EVENTS = "Returned = return\nReturnedLot = return lot=lot\n"


class EqualReturns(harness.TestCase):
    def check(self, program):
        traveller = TravellingNode(self, days_ago=3)
        self.cluster = traveller.cluster
        shop = Shop(self, events=EVENTS, program=program)
        kinds = {  # by order: the event, its other fields, and how often two deliveries restock
            "plain": ("Returned", {}, 2),
            "in-a-warehouse": ("Returned", {"warehouse": 1}, 2),
            "with-a-lot": ("ReturnedLot", {"lot": "L1"}, 2),
            "long-" + "o" * 230: ("Returned", {}, 2),
            "with-an-id": ("Returned", {"event_id": "rma-501"}, 1),
            "with-a-uuid": ("Returned", {"event_id": "0123456789abcdef" * 2}, 1),
        }
        products = {order: shop.new_product(5) for order in kinds}
        for order, product in products.items():
            shop.ledger.PutLot(pb.PutLotRequest(sku=str(product), lot="L1", request_id=f"lot-{product}"))
            shop.ledger.DeductNow(pb.DeductNowRequest(order_id=order, lines=[cluster.line(str(product), 5)]))

        def deliver(count):
            for order, (event, fields, _) in kinds.items():
                shop.publish(event, order_id=order, sku=products[order], quantity=1, **fields)
                self.assertEqual(shop.results(order, count), ["StockReturned"] * count, order)
            return {order: shop.stock(product)[0] for order, product in products.items()}

        self.assertEqual([deliver(1), deliver(2)], [dict.fromkeys(kinds, 1)] * 2)
        traveller.advance_to(0)
        self.assertEqual(deliver(3), {order: restocks for order, (_, _, restocks) in kinds.items()})

    def test_this_gateway(self):
        self.check(gateways.PROGRAM)

    def test_the_previous_release(self):
        self.check(released.gateway())


if __name__ == "__main__":
    harness.main()
