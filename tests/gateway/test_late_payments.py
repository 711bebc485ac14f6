#!/usr/bin/python3
"""Paid orders whose holds have expired, because the gateway, the order service or the payment event was late."""

import threading
import time

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
from holdfast.v1 import ledger_pb2
from shops import CHECKED, EVENTS, Shop, new_order, outage
from test_access import AccessCase

from cluster import history_of, set_stock

PENDING = "expiry_pending_late_checks"
CANCELLED_SALES = "sold_cancelled_orders_total"
LONGER_THAN_A_GAP_S = 4


class ShopCase(harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(1)  # a new gateway would ask about the orders of earlier tests

    def open(self, *options, **events):
        self.shop = Shop(self, *options, **events)
        self.shop.wait_for_metric(PENDING, 0)
        self.product = self.shop.new_product(2)
        return self.shop

    def expired(self, answer=None, prefix=CHECKED):
        order = new_order(prefix)
        self.shop.hold(order, self.product, 2, seconds=1)
        self.shop.wait_for_state("EXPIRED", order)
        if answer is not None:
            self.shop.answers[order] = answer
        return order

    def cancel(self, order):
        self.shop.ledger.Cancel(ledger_pb2.CancelRequest(order_id=order, request_id=new_order()))

    def lost(self):
        return {line["order"] for line in self.shop.gateway.log_events("paid order lost")}


class Outages(ShopCase):
    def check_twenty_paid_orders(self, kind):
        shop = self.open()
        product = shop.new_product(23)
        paid = [new_order(CHECKED) for _ in range(20)]
        cancelled, unknown, foreign = new_order(CHECKED), new_order(CHECKED), new_order("cart-")
        with outage(kind, shop.gateway):
            for order in (*paid, cancelled, unknown, foreign):
                shop.hold(order, product, 1, LONGER_THAN_A_GAP_S)
            shop.answers |= dict.fromkeys((*paid, foreign), "deduct") | {cancelled: "release"}
            shop.wait_for_state("EXPIRED", *paid, cancelled, unknown, foreign)
            shop.hold("resale", product, 8, 3600)
        shop.wait_for_metric("lost_orders_total", 5)
        shop.wait_for_metric(PENDING, 0)
        sold = {order for order in paid if shop.state(order) == "DEDUCTED"}
        self.assertEqual((len(sold), self.lost()), (15, set(paid) - sold))
        self.assertEqual((shop.metric("reacquired_orders_total"), shop.stock(product)), (15, (8, 8)))
        self.assertEqual({shop.state(order) for order in (cancelled, unknown, foreign)}, {"EXPIRED"})
        self.assertNotIn(foreign, shop.service.asked())
        question = next(each for _, _, each in shop.service.requests if each["order_id"] == cancelled)
        lines = [{"sku": str(product), "warehouse": 1, "quantity": 1}]
        self.assertEqual((question["expired"], question["lines"]), (True, lines))

    def test_the_only_gateway_is_down(self):
        self.check_twenty_paid_orders("down")

    def test_the_only_gateway_is_frozen(self):
        self.check_twenty_paid_orders("frozen")

    def test_a_lost_order_is_not_sold_when_units_come_back(self):
        shop = self.open()
        with outage("down", shop.gateway):
            order = self.expired("deduct")
            shop.hold("resale", self.product, 1, 3600)
        shop.logged("paid order lost", order=order)
        with outage("down", shop.gateway):
            self.cancel("resale")
        shop.wait_for_metric("lost_orders_total", 1)
        self.assertEqual(shop.stock(self.product), (2, 0))

    def test_a_cancellation_right_after_the_answer_is_seen(self):
        def cancel_then_answer_paid(request):
            shop.answers[order] = "release"
            self.cancel(order)
            request.act("deduct")

        shop = self.open()
        with outage("down", shop.gateway):
            order = self.expired(cancel_then_answer_paid)
        shop.wait_for_state("RELEASED", order)
        self.assertNotIn(ledger_pb2.HistoryRow.DEDUCT, [row.op for row in history_of(shop, str(self.product))])

    def test_a_check_resumes_after_a_crash_between_its_steps(self):
        for answer, state in (("deduct", "DEDUCTED"), ("release", "RELEASED")):
            with self.subTest(answer):
                shop = self.open() if answer == "deduct" else self.shop
                self.product = shop.new_product(2)
                with outage("down", shop.gateway):
                    order = self.expired(self.answer_only_while_expired)
                shop.logged("late_check", order=order)
                with outage("down", shop.gateway):
                    self.assertEqual(shop.state(order), "CONFIRMED")
                    shop.answers[order] = answer
                shop.wait_for_state(state, order)

    def answer_only_while_expired(self, request):
        request.act("deduct" if self.shop.state(request.question["order_id"]) == "EXPIRED" else "")

    def test_a_cancelled_order_that_is_sold_before_the_second_answer_is_reported(self):
        shop = self.open()
        with outage("down", shop.gateway):
            order = self.expired(self.answer_only_while_expired)
        shop.logged("late_check", order=order)
        shop.ledger.Deduct(ledger_pb2.DeductRequest(order_id=order))
        shop.answers[order] = "release"
        shop.wait_for_metric(CANCELLED_SALES, 1)
        shop.logged("cancelled order sold", order=order)
        with outage("down", shop.gateway):
            pass
        shop.wait_for_metric(CANCELLED_SALES, 1)
        self.assertEqual(shop.stock(self.product), (0, 0))
        with outage("down", shop.gateway):
            shop.ledger.ReturnOrder(ledger_pb2.ReturnOrderRequest(order_id=order, all=True, request_id=order))
        shop.wait_for_metric(PENDING, 0)
        self.assertEqual(shop.metric(CANCELLED_SALES), 0)

    def test_a_cancelled_order_that_is_sold_during_the_second_question_is_reported(self):
        def answer(request):
            if shop.state(order) == "EXPIRED":
                request.act("deduct")
            else:
                shop.ledger.Deduct(ledger_pb2.DeductRequest(order_id=order))
                request.act("release")

        shop = self.open()
        with outage("down", shop.gateway):
            order = self.expired(answer)
        shop.logged("cancelled order sold", order=order)
        self.assertEqual(shop.stock(self.product), (0, 0))

    def test_the_second_answer_does_not_restock_an_earlier_shipment(self):
        shop, order, answers = self.open(), new_order(CHECKED), iter(["confirm"])
        shop.answers[order] = lambda request: request.act(next(answers, "release"))
        with outage("down", shop.gateway):
            shop.hold(order, self.product, 2, LONGER_THAN_A_GAP_S)
            shipped = [{"sku": str(self.product), "quantity": 1}]
            shop.ledger.Deduct(ledger_pb2.DeductRequest(order_id=order, lines=shipped, request_id=order))
            harness.wait_until(lambda: shop.stock(self.product) == (1, 0), "the rest does not expire", 60, 0.1)
        shop.wait_for_metric(PENDING, 0)
        self.assertEqual((shop.metric("reacquired_orders_total"), shop.metric(CANCELLED_SALES)), (1, 0))
        self.assertEqual(shop.stock(self.product), (1, 0))

    def test_an_order_that_the_shop_has_reacquired_is_left_alone(self):
        shop = self.open()
        with outage("down", shop.gateway):
            order = self.expired("release")
            shop.ledger.Confirm(ledger_pb2.ConfirmRequest(order_id=order, reacquire=True, request_id=order))
        shop.wait_for_metric(PENDING, 0)
        self.assertEqual((shop.state(order), shop.service.asked()), ("CONFIRMED", []))

    def test_live_checks_pass_late_ones_that_hang(self):
        ended = threading.Event()
        self.addCleanup(ended.set)
        shop = self.open("--expiry-check-concurrency", "2")
        product, late = shop.new_product(10), [new_order(CHECKED) for _ in range(4)]
        with outage("down", shop.gateway):
            for order in late:
                shop.hold(order, product, 1, 1)
                shop.answers[order] = lambda _: ended.wait()
            shop.wait_for_state("EXPIRED", *late)
        harness.wait_until(shop.service.asked, "no late check begins", 30)
        live = new_order(CHECKED)
        shop.answers[live] = "confirm"
        shop.hold(live, product, 1, 600)
        shop.wait_for_state("CONFIRMED", live)
        self.assertEqual(len(set(shop.service.asked()) & set(late)), 1)

    def test_the_window_is_shorter_than_the_retention_of_request_ids(self):
        shop = self.open("--expiry-check-window", "2d")
        self.assertEqual([line["window_ms"] for line in shop.logged("options")], [23 * 3_600_000])

    def test_holds_before_the_window_are_not_asked_about(self):
        shop = self.open("--expiry-check-window", "1m")  # the gateway's clock is further ahead than that
        with outage("down", shop.gateway):
            self.expired("deduct")
        shop.wait_for_metric(PENDING, 0)
        self.assertEqual(shop.service.asked(), [])

    def test_an_order_without_an_answer_is_reported_when_the_window_ends(self):
        shop = self.open("--expiry-check-window", "10m")
        with outage("down", shop.gateway):
            order = self.expired("")
        shop.logged("late_check", order=order, level="warning")
        shop.gateway.clock.set(3600)
        shop.logged("late_check", order=order, level="error")
        shop.wait_for_metric("expiry_abandoned_late_checks_total", 1)


class PaymentEvents(ShopCase):
    def pay(self, order, name="OrderPaid"):
        count = len(self.shop.results(order)) + 1
        self.shop.publish(name, order_id=order)
        return self.shop.results(order, count)[-1]

    def test_the_order_service_decides(self):
        shop = self.open(events="OrderPaid = deduct reacquire=yes\n")
        cancelled = self.expired("release")
        self.assertEqual((self.pay(cancelled), shop.stock(self.product)), ("ORDER_EXPIRED", (2, 0)))
        shop.logged("cancelled order paid", order=cancelled)
        unknown = self.expired("expire")
        self.assertEqual((self.pay(unknown), self.lost()), ("ORDER_EXPIRED", {unknown}))
        paid = self.expired("confirm")
        self.assertEqual([self.pay(paid), self.pay(paid)], ["StockDeducted"] * 2)
        self.assertEqual(shop.stock(self.product), (0, 0))

    def expired_backlog(self, count, answer):
        product, orders = self.shop.new_product(count), [new_order(CHECKED) for _ in range(count)]
        for order in orders:
            self.shop.hold(order, product, 1, 1)
        self.shop.wait_for_state("EXPIRED", *orders)
        with outage("down", self.shop.gateway):  # so that no later search finds these orders
            pass
        self.shop.wait_for_metric(PENDING, 0)
        self.shop.service.requests.clear()
        self.shop.answers |= dict.fromkeys(orders, answer)
        return orders

    def check_all_sold(self, orders):
        self.assertEqual([self.shop.results(order, 1) for order in orders], [["StockDeducted"]] * len(orders))
        self.assertEqual(self.lost(), set())

    def test_a_backlog_that_outlasts_the_wait_is_served_in_order(self):
        def answer_slowly(request):
            time.sleep(0.4)  # 24 answers take longer than the wait of 6 s
            request.act("confirm")

        shop = self.open("--events-wait", "0", "--expiry-check-timeout", "2s", "--expiry-check-concurrency", "1")
        orders = self.expired_backlog(12, answer_slowly)
        for order in orders:
            shop.publish("OrderPaid", order_id=order)
        self.check_all_sold(orders)
        self.assertEqual(list(dict.fromkeys(shop.service.asked())), orders)

    def test_a_backlog_beyond_the_limit_of_waiting_events_fails_no_payment(self):
        def answer_when_full(request):
            is_full.wait()
            request.act("confirm")

        is_full, padding = threading.Event(), "x" * 1_000_000
        self.addCleanup(is_full.set)
        shop = self.open()
        orders = self.expired_backlog(19, answer_when_full)
        for count, order in enumerate(orders, 1):
            shop.publish("OrderPaid", order_id=order, padding=padding)
            shop.wait_for_metric("waiting_events", min(count, 17))  # the 17th exceeds 16 MiB
        is_full.set()
        self.check_all_sold(orders)

    def test_a_lost_order_is_sold_after_the_steps_in_the_runbook(self):
        shop = self.open()
        order = self.expired()
        shop.hold("resale", self.product, 2, 3600)
        shop.answers[order] = "deduct"
        self.assertEqual((self.pay(order), self.lost()), ("ORDER_EXPIRED", {order}))
        shop.ledger.SetStock(set_stock(str(self.product), 4, new_order()))
        shop.ledger.Confirm(ledger_pb2.ConfirmRequest(order_id=order, reacquire=True, request_id=order))
        self.assertEqual((self.pay(order), shop.stock(self.product)), ("StockDeducted", (2, 2)))

    def test_a_confirmation_and_its_duplicate(self):
        shop = self.open()
        order = self.expired("confirm")
        self.assertEqual([self.pay(order, "OrderConfirmed") for _ in range(2)], ["StockConfirmed"] * 2)
        self.cancel(order)
        self.assertEqual((self.pay(order, "OrderConfirmed"), shop.stock(self.product)), ("ORDER_RELEASED", (2, 0)))

    def test_a_payment_waits_for_an_order_service_that_lags(self):
        shop = self.open("--events-wait", "0")
        order = self.expired("extend")
        shop.publish("OrderPaid", order_id=order)
        harness.wait_until(shop.service.asked, "the order service is not asked", 30)
        shop.drain()
        shop.answers[order] = "deduct"
        self.assertEqual(shop.results(order, 1), ["StockDeducted"])

    def test_without_an_answer_the_payment_fails_and_can_be_sent_again(self):
        shop = self.open("--events-wait", "1s", "--expiry-check-timeout", "2s")
        order = self.expired("")
        self.assertEqual((self.pay(order), self.lost()), ("ORDER_EXPIRED", {order}))
        shop.answers[order] = "confirm"
        shop.wait_for_state("CONFIRMED", order)
        self.assertEqual(self.pay(order), "StockDeducted")
        self.assertEqual(len({message["id"] for message in shop.messages[order]}), 2)

    def test_without_an_order_service_only_the_option_reacquires(self):
        shop = self.open(events=EVENTS + "PaidLate = deduct reacquire=yes\n")
        refused = self.expired(prefix="order-")
        self.assertEqual((self.pay(refused), self.lost()), ("ORDER_EXPIRED", {refused}))

        released = new_order()
        shop.hold(released, self.product, 2, 600)
        self.cancel(released)
        self.assertEqual(self.pay(released, "PaidLate"), "ORDER_RELEASED")

        resold, paid = self.expired(prefix="order-"), self.expired(prefix="order-")
        self.assertEqual([self.pay(paid, "PaidLate") for _ in range(2)], ["StockDeducted"] * 2)
        self.assertEqual((self.pay(resold, "PaidLate"), self.lost()), ("ORDER_EXPIRED", {refused, resold}))
        self.assertEqual((shop.stock(self.product), shop.service.asked()), ((0, 0), []))

    def test_a_window_of_zero_asks_nothing(self):
        shop = self.open("--expiry-check-window", "0")
        with outage("down", shop.gateway):
            order = self.expired("deduct")
        self.assertEqual((self.pay(order), shop.service.asked()), ("ORDER_EXPIRED", []))


class ScopedToken(AccessCase):
    size = 1

    def test_the_role_sell_for_one_warehouse_is_enough(self):
        self.set_user("gateway", ledger_pb2.Grant(role=ledger_pb2.Grant.SELL, warehouse=1))
        token = harness.WORK.new("token") / "token"
        token.write_text(self.add_token("gateway"))
        shop = Shop(self, "--token-file", token)
        order = new_order(CHECKED)
        with outage("down", shop.gateway):
            shop.hold(order, shop.new_product(2), 2, 1)
            shop.answers[order] = "deduct"
            shop.wait_for_state("EXPIRED", order)
        shop.wait_for_state("DEDUCTED", order)

    def test_a_token_that_does_not_work_drops_no_order(self):
        self.set_user("renewed", ledger_pb2.Grant(role=ledger_pb2.Grant.SELL))
        token, valid = harness.WORK.new("token") / "token", self.add_token("renewed")
        token.write_text(valid)
        shop = Shop(self, "--token-file", token)
        order = new_order(CHECKED)
        with outage("down", shop.gateway):
            shop.hold(order, shop.new_product(2), 2, 1)
            shop.answers[order] = "extend"
            shop.wait_for_state("EXPIRED", order)
        harness.wait_until(lambda: order in shop.service.asked(), "the order service is not asked", 30)
        token.write_text("hf_" + "unknown" * 7)
        shop.wait_for_metric("expiry_scan_failing", 1)
        shop.gateway.clock.set(1800)  # the next question is due
        shop.logged("late_check", order=order, level="warning")
        shop.answers[order] = "deduct"
        token.write_text(valid)
        shop.wait_for_state("DEDUCTED", order)


class ReleasedOrders(harness.TestCase):
    def play(self, count, *names):
        """The events wait in the broker in this order. Returns the orders."""
        self.cluster = self.open_cluster(1)
        self.shop = shop = Shop(self, "--sell-holds", "on")
        self.product, orders = shop.new_product(count), [new_order() for _ in range(count)]
        for order in orders:
            self.assertEqual(
                shop.post("/Inventory/Sell", orderSn=order, goodsInfo=[{"goodsId": self.product, "num": 1}]), 200
            )
        with outage("down", shop.gateway):
            for name in names:
                for order in orders:
                    shop.publish(name, order_id=order)
        shop.drain()
        return orders

    def check_reported(self, orders):
        self.assertEqual(self.shop.metric("paid_released_orders_total"), len(orders))
        self.assertEqual(self.shop.metric("lost_orders_total"), 0)
        for order in orders:
            self.shop.logged("released order paid", order=order)

    def test_payments_that_their_timeouts_overtake_are_reported(self):
        self.check_reported(self.play(40, "order_timeout", "OrderPaid"))
        self.assertEqual(self.shop.stock(self.product), (40, 0))

    def test_timeouts_after_their_payments_are_not_reported(self):
        self.play(40, "OrderPaid", "order_timeout")
        self.check_reported([])
        self.assertEqual(self.shop.stock(self.product), (0, 0))

    def test_a_duplicate_payment_of_an_order_that_was_cancelled_later_is_not_reported(self):
        [order] = self.play(1, "OrderConfirmed", "OrderCanceled", "OrderConfirmed")
        self.assertEqual(self.shop.results(order, 3), ["StockConfirmed", "StockReleased", "ORDER_RELEASED"])
        self.check_reported([])


if __name__ == "__main__":
    harness.main()
