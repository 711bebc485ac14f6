#!/usr/bin/python3
"""A payment call runs its order's late check before it is refused as expired."""

import threading
from concurrent.futures import ThreadPoolExecutor

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import grpc
import harness
import inventory_service_pb2
import inventory_service_pb2_grpc
import seven_shops
import test_mode
from expiry_checks import Relay
from holdfast.v1 import ledger_pb2
from seven_shops import REFUSED, SOLD, Result
from shops import CHECKED, PAYMENT_CALLS, Shop, new_order, pay_by_call

from cluster import reserve


class SevenShops(harness.TestCase):
    def check(self, situation, **expected):
        expected |= dict.fromkeys(("records_afterwards", "locks_the_row", "has_cancelled"), REFUSED)
        expected["never_calls"] = Result(None, 1, 1)
        results, reported = seven_shops.play(self, situation)
        self.assertEqual(results, expected)
        self.assertEqual(reported, {kind for kind, result in results.items() if not result.sales} - {"has_cancelled"})

    def test_after_a_restart(self):
        self.check("restart", retries=SOLD, refunds=SOLD, takes_the_units=SOLD, ships_anyway=SOLD)

    def test_with_a_hanging_order_service(self):
        self.check(
            "hanging order service",
            retries=REFUSED,
            refunds=REFUSED,
            takes_the_units=Result("expired", 0, 1),
            ships_anyway=REFUSED,
        )


class CallCase(harness.TestCase):
    """The holds are too short for the expiry check, so the call is the first to ask."""

    def open(self, *options, relay=None):
        self.cluster = self.open_cluster(1)
        endpoints = None
        if relay is not None:
            server = Relay(self.cluster.leader().client_address, *relay)
            self.addCleanup(server.stop)
            endpoints = server.address
        self.shop = Shop(self, *options, endpoints=endpoints)
        self.shop.wait_until_caught_up()
        self.product = self.shop.new_product(1000)
        self.may_answer = threading.Event()
        self.addCleanup(self.may_answer.set)
        return self.shop

    def expired(self, answer, count=1, prefix=CHECKED):
        orders = [new_order(prefix) for _ in range(count)]
        for order in orders:
            self.shop.answers[order] = answer
            self.shop.hold(order, self.product, 2, 1)
        self.shop.wait_for_state("EXPIRED", *orders)
        return orders

    def hang(self, request):
        self.may_answer.wait()
        request.act("deduct")

    def paid_then(self, second):
        def answer(request):
            self.shop.answers[request.question["order_id"]] = second
            request.act("deduct")

        return answer

    def pay(self, order, call="reduce"):
        return pay_by_call(self.shop.gateway, call, order, self.product)

    def pay_at_once(self, orders, timeout):
        """Returns the set of gRPC statuses."""
        stub = inventory_service_pb2_grpc.InventoryServiceStub(self.shop.gateway.channel)
        calls = [stub.Sell.future(inventory_service_pb2.SellInfo(orderSn=order), timeout=timeout) for order in orders]
        return {call.code() for call in calls}


class Calls(CallCase):
    def test_every_kind_of_call_sells_once(self):
        shop = self.open()
        for answer, stock in (("deduct", (986, 0)), ("confirm", (974, 2))):
            for call, order in zip(PAYMENT_CALLS, self.expired(answer, len(PAYMENT_CALLS)), strict=True):
                self.assertEqual([self.pay(order, call) for _ in range(2)], ["ok"] * 2, (answer, call))
            self.assertEqual(shop.stock(self.product), stock)
        self.assertEqual((shop.metric("reacquired_orders_total"), shop.metric("lost_orders_total")), (14, 0))

    def test_a_call_in_time_asks_nothing(self):
        shop, order = self.open(), new_order(CHECKED)
        shop.hold(order, self.product, 2, 3600)
        self.assertEqual((self.pay(order), shop.service.asked()), ("ok", []))

    def test_a_refusal_alone_raises_no_alert(self):
        shop = self.open()
        for answer in ("expire", "release", "extend"):
            self.assertEqual(self.pay(*self.expired(answer)), "expired")
        self.assertEqual((shop.stock(self.product), shop.metric("lost_orders_total")), ((1000, 0), 0))

    def test_a_paid_order_whose_units_are_gone_is_reported(self):
        shop = self.open()
        [order] = self.expired("")
        shop.hold(new_order(), self.product, 999, 3600)
        shop.answers[order] = "deduct"
        self.assertEqual((self.pay(order), shop.stock(self.product)), ("expired", (1000, 999)))
        shop.logged("paid order lost", order=order)
        shop.wait_until_caught_up()
        shop.service.requests.clear()
        self.check_unasked(order)

    def test_a_call_for_a_part_logs_that_the_rest_was_reacquired(self):
        shop, order = self.open(), new_order(CHECKED)
        other = shop.new_product(10)
        shop.answers[order] = "confirm"
        shop.ledger.Reserve(reserve(order, (str(self.product), 2), (str(other), 3), ttl={"seconds": 1}))
        [whole] = self.expired("confirm")
        self.assertEqual(shop.post("/inventory/release", order_id=order, product_id=str(other)), 200)
        self.assertEqual([self.pay(each, "line") for each in (whole, order)], ["ok"] * 2)
        [line] = shop.logged("other units reacquired")
        self.assertEqual((line["order"], line["in_call"], line["in_order"]), (order, 2, 5))
        self.assertEqual(shop.post("/inventory/release", order_id=order, product_id=str(other)), 200)
        self.assertEqual(shop.stock(other), (10, 0))

    def test_duplicates_that_overlap_both_succeed_and_sell_once(self):
        def answer(request):
            if len(shop.service.requests) >= 2:
                self.may_answer.set()
            self.may_answer.wait()
            request.act("confirm")

        shop, order = self.open(), new_order(CHECKED)
        shop.answers[order] = answer
        shop.hold(order, self.product, 6, 1)
        shop.wait_for_state("EXPIRED", order)
        with ThreadPoolExecutor(2) as pool:
            self.assertEqual(list(pool.map(self.pay, [order] * 2, ["line"] * 2)), ["ok"] * 2)
        self.assertEqual(shop.stock(self.product), (998, 4))

    @test_mode.timing
    def test_waiting_calls_do_not_crowd_out_a_second_question(self):
        shop = self.open("--expiry-check-concurrency", "1")
        self.pay_at_once(self.expired(self.paid_then("release"), 10), 10)
        asked = shop.service.asked()
        self.assertEqual((len(asked), asked[::2], shop.stock(self.product)), (20, asked[1::2], (1000, 0)))

    def check_unasked(self, order):
        self.assertEqual((self.pay(order), self.shop.service.asked()), ("expired", []))

    def test_another_prefix_is_not_checked(self):
        self.open()
        self.check_unasked(*self.expired("deduct", prefix="other-"))

    def test_an_expiry_before_the_window_is_not_checked(self):
        for window in ("0", "5m"):  # the gateway's clock is more than six minutes ahead
            self.open("--expiry-check-window", window)
            self.check_unasked(*self.expired("deduct"))

    def test_request_retention_shortens_the_window(self):
        shop = self.open("--expiry-check-window", "10h")
        request = ledger_pb2.ChangeSettingsRequest(request_retention={"seconds": 3 * 3600}, request_id=new_order())
        self.assertEqual(shop.ledger.ChangeSettings(request).verdict, ledger_pb2.OK)
        shop.gateway.clock.set(9000)
        [order] = self.expired("deduct")
        self.assertEqual((self.pay(order, "keyed sell"), shop.service.asked()), ("expired", []))

    def test_an_unfinished_check_is_queued_and_the_refusal_stays(self):
        shop = self.open()
        [order] = self.expired(self.hang)
        self.assertEqual([self.pay(order) for _ in range(3)], ["expired"] * 3)
        self.assertEqual(len(shop.logged("late_check", order=order)), 1)  # the retries did not ask
        self.assertEqual(shop.metric("lost_orders_total"), 0)
        self.may_answer.set()
        shop.wait_for_metric("lost_orders_total", 1)
        shop.wait_until_caught_up()
        self.assertEqual((self.pay(order), shop.stock(self.product)), ("expired", (1000, 0)))
        self.assertEqual(shop.metric("lost_orders_total"), 1)

    def test_a_cancellation_between_the_questions_is_not_sold(self):
        shop = self.open()
        [order] = self.expired(self.paid_then("release"))
        self.assertEqual(shop.post("/inventory/deduct", order_id=order), 409)
        self.assertEqual((shop.state(order), shop.stock(self.product)), ("RELEASED", (1000, 0)))

    @test_mode.timing
    def test_a_cancelled_order_is_refused_even_if_its_release_fails(self):
        def cut():
            if not self.may_answer.is_set():
                raise ConnectionError

        shop = self.open(relay=(cut, b"EXPIRY_CHECK"))
        [order] = self.expired(self.paid_then("release"))
        self.assertEqual(self.pay(order), "expired")
        self.may_answer.set()
        shop.wait_for_state("RELEASED", order)

    def test_a_second_question_without_an_answer_is_asked_again(self):
        shop = self.open()
        [order] = self.expired(self.paid_then(""))
        self.assertEqual((self.pay(order), shop.stock(self.product)), ("ok", (998, 0)))
        shop.answers[order] = "release"
        shop.logged("cancelled order sold", order=order)

    @test_mode.timing
    def test_calls_wait_for_their_turn_to_ask(self):
        def answer(request):
            asking.append(request)
            peaks.append(len(asking))
            self.may_answer.wait(0.05)
            asking.remove(request)
            request.act("deduct")

        asking, peaks = [], []
        self.open("--expiry-check-concurrency", "2")
        self.assertEqual(self.pay_at_once(self.expired(answer, 10), 10), {grpc.StatusCode.OK})
        self.assertEqual((len(peaks), max(peaks)), (20, 2))

    @test_mode.timing
    def test_a_stopping_gateway_finishes_the_check_of_a_call(self):
        shop = self.open()
        [order] = self.expired(self.hang)
        with ThreadPoolExecutor(1) as pool:
            reply = pool.submit(self.pay, order)
            harness.wait_until(shop.service.asked, "the call does not ask", 60)
            shop.gateway.process.terminate()
            shop.logged("stopping")
            self.may_answer.set()
            self.assertEqual(reply.result(), "ok")
        self.assertEqual(shop.gateway.process.wait(harness.seconds(20)), 0)


if __name__ == "__main__":
    harness.main()
