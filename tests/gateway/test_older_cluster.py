#!/usr/bin/python3
"""The gateway checks no ledger version. A command that the ledger is too old for fails, and its event waits."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
from listed_orders import EVENTS, Order
from shops import Shop

RAISE = "holdfast cluster upgrade --to 7"
REBACK = "/Inventory/Reback"


class OlderCluster(harness.TestCase):
    def open_shop(self, version):
        self.cluster = self.open_cluster(1, ledger_version=version)
        return Shop(self, events=EVENTS + "LatePayment = deduct reacquire=yes\n", ahead_s=0)

    def raise_version(self):
        run = harness.holdfast(*RAISE.split()[1:], endpoints=self.cluster.endpoints)
        self.assertEqual(run.returncode, 0, run)

    def test_it_sells_at_version_6(self):
        shop = self.open_shop(6)
        called, paid, unpaid = (Order(shop, 5) for _ in range(3))
        self.assertEqual(called.goods("/Inventory/Sell", called.all), 200)
        for order in (paid, unpaid):
            self.assertEqual(order.event("inventory_lock", order.all), "StockReserved")
        self.assertEqual((paid.event("OrderPaid"), unpaid.event("order_timeout")), ("StockDeducted", "StockReleased"))
        self.assertEqual([order.taken() for order in (called, paid, unpaid)], [[(5, 0)], [(5, 0)], [(0, 0)]])
        self.assertEqual(self.cluster.leader().status().ledger_version, 6)

    def test_events_wait_at_version_4_and_a_timeout_spares_a_paid_order(self):
        shop = self.open_shop(4)
        paid, unpaid, later = (Order(shop, 5) for _ in range(3))
        paid.event("PaidOrder", paid.all)
        unpaid.event("inventory_lock", unpaid.all)
        paid.publish("order_timeout")
        unpaid.publish("order_timeout")
        later.publish("OrderCreated", later.all)
        self.assertIn(RAISE, shop.logged("events wait for the cluster")[0]["message"])
        self.assertEqual([order.taken() for order in (paid, unpaid, later)], [[(0, 5)], [(0, 5)], [(0, 0)]])
        shop.restart()
        self.raise_version()
        self.assertEqual((unpaid.next_result(), later.next_result()), ("StockReleased", "StockDeducted"))
        self.assertEqual([order.taken() for order in (paid, unpaid, later)], [[(0, 5)], [(0, 0)], [(5, 0)]])

    def test_an_outage_does_not_hide_the_command_to_run(self):
        shop = self.open_shop(4)
        (node,) = self.cluster.nodes
        node.kill()
        shop.publish("order_timeout", order_id="unpaid")
        shop.logged("events wait for the cluster")
        node.start()
        harness.wait_until(
            lambda: RAISE in shop.logged("events wait for the cluster")[-1]["message"], "no advice is logged", 60
        )

    def test_a_call_fails_at_version_4_with_the_command_to_run(self):
        shop = self.open_shop(4)
        order = Order(shop, 5)
        status, reply = order.post(REBACK, {"orderSn": order.id, "goodsInfo": [{"goodsId": order.products[0]}]})
        self.assertEqual((status, reply["code"]), (400, "failed_precondition"))
        self.assertIn(RAISE, reply["message"])
        self.raise_version()
        self.assertEqual((order.goods(REBACK, order.all), order.goods("/Inventory/Sell", order.all)), (200, 400))

    def test_a_late_payment_waits_at_version_3(self):
        shop = self.open_shop(3)
        order = Order(shop, 5)
        shop.hold(order.id, order.products[0], 5, 1)
        shop.wait_for_state("EXPIRED", order.id)
        order.publish("LatePayment")
        self.assertIn(RAISE, shop.logged("events wait for the cluster")[0]["message"])
        self.raise_version()
        self.assertEqual((order.next_result(), order.taken()), ("StockDeducted", [(5, 0)]))


if __name__ == "__main__":
    harness.main()
