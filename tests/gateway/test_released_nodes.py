#!/usr/bin/python3
"""Today's gateway restocks what the previous release did, and loses no event while its cluster is upgraded."""

import collections
import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import gateways  # first: it finds grpcio and the stubs

# isort: split
import cancellations
import harness
import released
import test_released_upgrade
from holdfast.v1 import ledger_pb2 as pb
from shops import new_order

from cluster import Client, get_order, get_stock, reserve, set_stock

ON_HAND = 1_000_000


class SameStock(harness.TestCase):
    def play(self, node, gateway):
        self.cluster = self.open_cluster(1, program=node)
        shop = cancellations.open_shop(self, program=gateway)
        cases = itertools.product(cancellations.STAGES, cancellations.WAYS)
        return {(stage, way): cancellations.cancel(cancellations.order_at(shop, stage), way) for stage, way in cases}

    def test_only_the_event_for_a_shipped_order_differs(self):
        before = self.play(released.holdfastd(), released.gateway())
        self.assertEqual(self.play(released.holdfastd(), gateways.PROGRAM), before)
        now = self.play(harness.HOLDFASTD, gateways.PROGRAM)
        changed = {case for case in before if now[case] != before[case]}
        self.assertEqual(changed, set(itertools.product(cancellations.ALL_HAVE_SHIPPED, cancellations.BY_EVENT)))
        print(f"{len(before)} cancellations, of which {len(changed)} have changed")


class RollingUpgrade(harness.TestCase):
    replace = test_released_upgrade.Upgrade.replace
    raise_version = test_released_upgrade.Upgrade.raise_version

    def tell(self, order, *events):
        """Publishes each event twice, and returns the last result. The others must succeed."""
        for name, units in events:
            for _ in range(2):
                self.shop.publish(name, order_id=order, sku="MUG", quantity=units, event_id=f"{name}-{units}")
        *earlier, first, again = self.shop.results(order, 2 * len(events))
        self.assertEqual([each for each in earlier if not each.startswith("Stock")], [], order)
        self.assertEqual(first, again, order)
        self.events += 2 * len(events)
        return first

    def state(self, order):
        return pb.Order.State.Name(self.ledger.call("GetOrder", get_order(order)).order.state)

    def play_round(self):
        """Returns the number of units that stay sold."""
        sold, partly, late, shipped, called = (new_order() for _ in range(5))
        self.ledger.call("Reserve", reserve(late, ("MUG", 5), ttl={"nanos": 10**6}))
        self.assertEqual(self.tell(sold, ("OrderCreated", 5), ("OrderCanceled", 5)), "StockReleased")
        self.assertEqual(self.tell(partly, ("PaidOrder", 5), ("Parcel", 2), ("OrderCanceled", 5)), "StockReleased")
        harness.wait_until(lambda: self.state(late) == "EXPIRED", "the hold does not expire", 60)
        self.assertEqual(self.tell(late, ("LatePayment", 5), ("OrderCanceled", 5)), "StockReleased")
        self.assertEqual(self.tell(called, ("PaidOrder", 5), ("Parcel", 5)), "StockDeducted")
        status = harness.wait_until(
            lambda: (status := self.shop.post(cancellations.REBACK, orderSn=called)) < 500 and status, "no reply", 60
        )
        self.assertEqual((status, *map(self.state, (sold, late, called))), (200, *["RETURNED"] * 3))
        result = self.tell(shipped, ("PaidOrder", 5), ("Parcel", 5), ("OrderCanceled", 5))
        self.assertEqual(self.state(shipped), {"StockReleased": "RETURNED", "ORDER_CONFLICT": "DEDUCTED"}[result])
        self.shipped_orders[result] += 1
        return 2 + 5 * (result == "ORDER_CONFLICT")

    def feed(self, quantity):
        self.shop.publish("Level", sku="FED", quantity=quantity, as_of=int(time.time() * 1000))
        self.assertEqual(self.shop.results(None, quantity)[-1], "StockSet")
        self.assertEqual(self.ledger.call("GetStock", get_stock("FED")).stock.on_hand, quantity)
        self.events += 1

    def sell(self, is_done):
        sold = 0
        while not is_done.is_set():
            sold += self.play_round()
            self.feed(self.rounds + 1)
            self.rounds += 1
        return sold

    def test_no_event_is_lost_on_old_and_new_nodes_or_across_the_raise(self):
        def let_it_sell():
            goal = self.rounds + 2
            harness.wait_until(lambda: selling.done() or self.rounds >= goal, "the shop does not sell", 120)

        self.cluster = cluster = self.open_cluster(3, election_timeout_ms=1000, program=released.holdfastd())
        self.shop = cancellations.open_shop(self)
        self.ledger = Client([node.client_address for node in cluster.nodes])
        self.addCleanup(self.ledger.close)
        self.ledger.call("SetStock", set_stock("MUG", ON_HAND))
        self.environment, self.events, self.rounds, self.shipped_orders = {}, 0, 0, collections.Counter()
        is_done = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            selling = pool.submit(self.sell, is_done)
            try:
                first, *others = cluster.leader(), *cluster.followers()
                let_it_sell()
                self.replace(cluster, first, harness.HOLDFASTD)  # an old node leads
                let_it_sell()
                run = harness.holdfast("cluster", "transfer-leader", first.id, endpoints=cluster.endpoints)
                self.assertEqual(run.returncode, 0, run)
                for node in others:
                    let_it_sell()
                    self.replace(cluster, node, harness.HOLDFASTD)
                let_it_sell()
                self.raise_version(cluster)
                let_it_sell()
            finally:
                is_done.set()
            sold = selling.result()
        stock = self.ledger.call("GetStock", get_stock("MUG")).stock
        self.assertEqual((stock.on_hand, stock.reserved), (ON_HAND - sold, 0))
        self.assertEqual(set(self.shipped_orders), {"StockReleased", "ORDER_CONFLICT"})
        cluster.wait_equal_digests()
        print(f"{self.events} events in {self.rounds} rounds; shipped orders: {dict(self.shipped_orders)}")


if __name__ == "__main__":
    harness.main()
