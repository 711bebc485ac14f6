#!/usr/bin/python3
"""A gateway's start does not sell an expired order that the shop may have refunded, or served in another way."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import shop_cases
import test_mode
from expiry_checks import Checks, Relay, outcomes
from holdfast.v1 import ledger_pb2
from shops import CHECKED, ON_TIME, PAYMENT_CALLS, Shop, new_order, outage, pay_by_call, wait_for_late_checks
from test_access import AccessCase

from cluster import execute, reserve, set_stock

SELL = ledger_pb2.Grant.SELL


class Helpers:
    def open(self, *options, **settings):
        self.shop = Shop(self, *options, **settings)
        self.shop.wait_until_caught_up()
        return self.shop

    def open_plain_gateway(self, *options, endpoints=None):
        """It has no expiry check."""
        gateway = gateways.Gateway(endpoints or self.cluster.endpoints, *options)
        self.addCleanup(gateway.stop)
        gateway.start()
        gateway.wait_ready()
        return gateway

    def expired(self, product, answer, count=1):
        orders = [new_order(CHECKED) for _ in range(count)]
        for order in orders:
            self.shop.answers[order] = answer
            self.shop.hold(order, product, 2, 1)
        self.shop.wait_for_state("EXPIRED", *orders)
        return orders


class ShopCase(Helpers, harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(1)


class Answers(ShopCase):
    def test_units_that_the_shop_took_itself_are_not_sold_again(self):
        shop = self.open(*ON_TIME, ahead_s=0)
        self.assertEqual(shop_cases.take_units_after_the_expiry(shop), [(7, 0)] * 3)
        self.assertEqual(shop.metric("lost_orders_total"), 0)

    def test_new_gateways_ask_nothing_about_answered_carts(self):
        shop = self.open(*ON_TIME, ahead_s=0)
        carts = [new_order(CHECKED) for _ in range(3000 if test_mode.FULL else 30)]
        product = shop.new_product(len(carts))
        for at in range(0, len(carts), 100):
            ttl = {"seconds": 10 + at // 100}
            shop.ledger.Execute(execute(*(reserve(cart, (str(product), 1), ttl=ttl) for cart in carts[at : at + 100])))
        harness.wait_until(lambda: shop.stock(product)[1] == 0, "the carts do not expire", 120, 0.2)
        harness.wait_until(lambda: set(shop.service.asked()) == set(carts), "a cart was not checked", 120, 0.2)
        shop.wait_until_caught_up()
        shop.service.requests.clear()
        shop.service.answer = lambda request: request.reply(404, b"")
        for gateway in [shop.add_gateway(self) for _ in range(4)]:
            wait_for_late_checks(gateway)
            self.assertEqual(gateway.log_events("late_check"), [])
        self.assertEqual(shop.service.asked(), [])

    def test_a_late_answer_is_final_except_for_a_payment_event(self):
        shop = self.open()
        product = shop.new_product(10)
        with outage("down", shop.gateway):
            orders = self.expired(product, "expire") + self.expired(product, "release")
        shop.wait_until_caught_up()
        shop.service.requests.clear()
        shop.answers |= dict.fromkeys(orders, "deduct")
        shop.restart()
        self.assertEqual((shop.service.asked(), shop.stock(product)), ([], (10, 0)))
        for _ in range(2):
            shop.publish("OrderPaid", order_id=orders[0])
        self.assertEqual((shop.results(orders[0], 2), shop.stock(product)), (["StockDeducted"] * 2, (8, 0)))

    def test_a_late_answer_stops_a_gateway_that_is_already_asking(self):
        def answer_paid_later(request):
            shop.answers[order] = "expire"
            is_asking.set()
            may_answer.wait()
            request.act("deduct")

        shop, is_asking, may_answer = self.open(), threading.Event(), threading.Event()
        self.addCleanup(may_answer.set)
        product = shop.new_product(10)
        with outage("down", shop.gateway):
            [order] = self.expired(product, answer_paid_later)
        harness.wait_until(is_asking.is_set, "no late check begins", 60)
        wait_for_late_checks(shop.add_gateway(self))
        may_answer.set()
        shop.logged("paid order left expired", order=order)
        self.assertEqual(shop.stock(product), (10, 0))

    def test_starts_without_an_answer_do_not_count_as_one(self):
        shop = self.open()
        product = shop.new_product(10)
        [order] = self.expired(product, "")
        for _ in range(18 if test_mode.FULL else 2):  # a hold has 16 request ids
            with outage("down", shop.gateway):
                shop.service.requests.clear()
            harness.wait_until(shop.service.asked, "the order service is not asked", 60)
        shop.answers[order] = "deduct"
        shop.restart()
        self.assertEqual(shop.stock(product), (8, 0))


class ChangedHolds(Checks, harness.TestCase):
    """Each hold is answered `expire` first. The gateway has about four seconds to ask."""

    def answer_expire(self, **ttls):
        self.cluster = self.open_cluster(1)
        self.service = self.open_service(lambda request: request.act("expire"))
        gateway = self.open_checker(self.service.url, ahead=20)
        for name, ttl in ttls.items():
            self.hold(name, ttl=ttl)
        self.expect(gateway, left_to_expire=len(ttls))
        gateway.stop()
        self.service.requests.clear()
        self.service.answer = lambda request: request.act("deduct")

    def seconds_left(self, name):
        return self.get(name).expires_at.ToMilliseconds() / 1000 - time.time()

    def wait_for(self, name, *states):
        harness.wait_until(lambda: self.state(name) in states, f"{name} is not {states}", 90, 0.2)

    @test_mode.timing
    def test_an_answer_outlasts_a_short_failover_but_not_an_extension(self):
        self.answer_expire(a=30, b=31, c=32, extended=30)
        for name, seconds in {"a": 2, "b": 2, "c": 2, "extended": 7}.items():
            request = ledger_pb2.ExtendRequest(order_id=self.prefix + name, request_id=name)
            request.ttl.FromMilliseconds(int((self.seconds_left(name) + seconds) * 1000))
            self.call("Extend", request)
        self.wait_for("extended", "EXPIRED")
        wait_for_late_checks(self.open_checker(self.service.url))
        self.assertEqual(set(self.service.asked()), {self.prefix + "extended"})
        self.assertEqual(self.get("extended").state, ledger_pb2.Order.DEDUCTED)

    @test_mode.timing
    def test_a_paid_answer_that_came_too_late_overrules_it(self):
        self.answer_expire(a=30)
        relay = Relay(self.cluster.leader().client_address, lambda: self.wait_for("a", "EXPIRED", "CONFIRMED"))
        self.addCleanup(relay.stop)
        ahead = round(self.seconds_left("a")) - 11
        gateway = self.open_checker(self.service.url, *ON_TIME, ahead=ahead, endpoints=relay.address)
        harness.wait_until(lambda: self.get("a").state == ledger_pb2.Order.DEDUCTED, "it is not sold", 90, 0.2)
        self.assertNotIn("deducted", outcomes(gateway))


class DelayedRecords(Checks, harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(1)

    def set_read_only(self, on):
        self.call("ChangeSettings", ledger_pb2.ChangeSettingsRequest(read_only=on, request_id=new_order()))

    def wait_for_expiry(self, *names):
        harness.wait_until(lambda: all(self.state(name) == "EXPIRED" for name in names), "no expiry", 90, 0.1)

    @test_mode.timing
    def test_an_answer_that_the_ledger_refused_is_recorded_later(self):
        service = self.open_service(
            lambda request: request.act("deduct" if self.name_in(request) in paid else "expire")
        )
        paid = {"paid"}
        gateway = self.open_checker(service.url, ahead=0)
        self.hold("cart", "paid", ttl=30)
        self.set_read_only(True)
        gateway.clock.set(16)
        self.expect(gateway, left_to_expire=1, given_up=1)
        self.wait_for_expiry("cart", "paid")
        paid.add("cart")  # the shop takes these units itself
        self.set_read_only(False)
        wait_for_late_checks(gateway)
        wait_for_late_checks(self.open_checker(service.url))
        self.assertEqual(service.asked().count(self.prefix + "cart"), 1)
        self.assertEqual((self.state("cart"), self.get("paid").state), ("EXPIRED", ledger_pb2.Order.DEDUCTED))

    def test_a_read_only_ledger_raises_the_alert_only_for_orders_that_may_be_paid(self):
        service = self.open_service(lambda request: request.act(self.name_in(request)))
        names = ("expire", "release", "deduct", "invalid")
        self.hold(*names, ttl=1)
        self.set_read_only(True)
        self.wait_for_expiry(*names)
        gateway = self.open_checker(service.url)
        harness.wait_until(lambda: len(gateway.log_events("late_check")) == len(names), "no lookup fails", 60)
        self.assertEqual(service.asked(), [])
        gateway.clock.set(2 * 3600)
        wait_for_late_checks(gateway)
        abandoned = {line["order"] for line in gateway.log_events("late_check") if "gave up" in line["message"]}
        self.assertEqual(abandoned, {self.prefix + "deduct", self.prefix + "invalid"})

    @test_mode.timing
    def test_an_answer_just_after_the_expiry_stops_a_gateway_that_is_already_asking(self):
        def answer(request):
            is_late = request.question.get("expired", False)
            asking[is_late].set()
            may_answer[is_late].wait(harness.seconds(90))
            request.act("deduct" if is_late else "expire")

        asking, may_answer = ({False: threading.Event(), True: threading.Event()} for _ in range(2))
        service = self.open_service(answer)
        # The clock goes back as the check reads the order, so the gateway waits for the answer beyond the expiry.
        relay = Relay(self.cluster.leader().client_address, lambda: first.clock.set(-300), f"{self.prefix}a".encode())
        self.addCleanup(relay.stop)
        first = self.open_checker(service.url, "--expiry-check-window", "0", ahead=10, endpoints=relay.address)
        self.hold("a", ttl=15)
        harness.wait_until(asking[False].is_set, "no check begins", 60)
        self.wait_for_expiry("a")
        second = self.open_checker(service.url)
        harness.wait_until(asking[True].is_set, "no late check begins", 60)
        may_answer[False].set()
        self.expect(first, left_to_expire=1)
        may_answer[True].set()
        wait_for_late_checks(second)
        self.assertEqual((self.state("a"), len(second.log_events("paid order left expired"))), ("EXPIRED", 1))


class Calls(ShopCase):
    def test_a_refused_order_is_reported_and_not_sold(self):
        shop, plain = self.open(), self.open_plain_gateway()
        product = shop.new_product(100)
        with outage("down", shop.gateway):
            unasked, *refused = self.expired(product, "deduct", 1 + len(PAYMENT_CALLS))
            for call, order in zip(PAYMENT_CALLS, refused, strict=True):
                self.assertEqual([pay_by_call(plain, call, order, product) for _ in range(2)], ["expired"] * 2, call)
        shop.wait_until_caught_up()
        self.assertEqual((shop.state(unasked), shop.stock(product)), ("DEDUCTED", (98, 0)))
        self.assertEqual({line["order"] for line in shop.logged("paid order left expired")}, set(refused))
        self.assertEqual(shop.metric("lost_orders_total"), len(refused))
        shop.publish("OrderPaid", order_id=refused[0])
        self.assertEqual((shop.results(refused[0], 1), shop.stock(product)), (["StockDeducted"], (96, 0)))

    def test_calls_that_are_retried_through_an_outage_all_succeed(self):
        def retry(order):
            return harness.wait_until(lambda: pay_by_call(shop.gateway, "reduce", order, product), "no reply", 90, 0.1)

        shop = self.open()
        product = shop.new_product(80)
        with ThreadPoolExecutor(40) as pool, outage("down", shop.gateway):
            orders = self.expired(product, "deduct", 40)
            replies = pool.map(retry, orders)
        shop.wait_until_caught_up()
        shop.restart()
        self.assertEqual((list(replies), shop.stock(product)), (["ok"] * 40, (0, 0)))

    def open_relayed_gateway(self, before_decline):
        relay = Relay(self.cluster.leader().client_address, before_decline, b"late-payment-")
        self.addCleanup(relay.stop)
        return self.open_plain_gateway(endpoints=relay.address)

    def test_a_call_succeeds_once_if_a_late_check_overtakes_it(self):
        def answer_on_signal(request):
            signals[request.question["order_id"]].wait(harness.seconds(60))
            request.act("confirm")

        def overtake():
            signals[order].set()
            harness.wait_until(lambda: shop.state(order) != "EXPIRED", "it is not reacquired", 60)

        shop, plain = self.open("--expiry-check-concurrency", "16"), self.open_relayed_gateway(overtake)
        cases = [(call, new_order(CHECKED), shop.new_product(10)) for call in PAYMENT_CALLS]
        signals = {order: threading.Event() for _, order, _ in cases}
        with outage("down", shop.gateway):
            for _, order, product in cases:
                shop.answers[order] = answer_on_signal
                part = ledger_pb2.ReleaseRequest(order_id=order, lines=[{"sku": str(product), "quantity": 1}])
                batch = execute(reserve(order, (str(product), 6), ttl={"seconds": 1}), part)
                batch.atomic, batch.request_id = True, order
                shop.ledger.Execute(batch)
            shop.wait_for_state("EXPIRED", *signals)
        for call, order, product in cases:
            self.assertEqual([pay_by_call(plain, call, order, product) for _ in range(3)], ["ok"] * 3, call)
            sold = 2 if "line" in call else 0 if call == "mark paid" else 5
            self.assertEqual(shop.stock(product), (10 - sold, 5 - sold), call)

    def test_a_call_does_not_say_expired_while_the_order_can_be_sold(self):
        def cut():
            raise ConnectionError

        shop, plain = self.open(), self.open_relayed_gateway(cut)
        product = shop.new_product(10)
        with outage("down", shop.gateway):
            [order] = self.expired(product, "deduct")
            status, reply = shop.http("POST", "/inventory/deduct", {"order_id": order}, gateway=plain)
            self.assertEqual((status, reply["code"]), (503, "unavailable"))
            self.assertNotIn("expired", reply["message"])
        shop.wait_until_caught_up()
        self.assertEqual((pay_by_call(shop.gateway, "reduce", order, product), shop.stock(product)), ("ok", (8, 0)))


class Parts(ShopCase):
    def hold_two_products(self, seconds=1, prefix=CHECKED):
        self.order = new_order(prefix)
        self.a, self.b = ({"sku": str(self.shop.new_product(10)), "quantity": units} for units in (5, 2))
        request = ledger_pb2.ReserveRequest(order_id=self.order, lines=[self.a, self.b], ttl={"seconds": seconds})
        self.shop.ledger.Reserve(request)
        self.shop.wait_for_state("EXPIRED" if seconds == 1 else "ACTIVE", self.order)
        self.shop.answers[self.order] = "deduct"

    def sell_a(self):
        request = ledger_pb2.DeductRequest(order_id=self.order, lines=[self.a], reacquire=True, request_id=self.order)
        self.shop.ledger.Deduct(request)

    def stocks(self):
        return [self.shop.stock(line["sku"]) for line in (self.a, self.b)]

    def test_the_rest_of_an_order_that_was_sold_late_is_left_alone(self):
        shop = self.open()
        with outage("down", shop.gateway):
            self.hold_two_products()
            self.sell_a()
        shop.wait_until_caught_up()
        self.assertEqual((self.stocks(), shop.service.asked()), ([(5, 0), (10, 0)], []))

    def test_a_sale_during_the_question_is_seen(self):
        def sell_then_answer(request):
            self.sell_a()
            request.act("deduct")

        shop = self.open()
        with outage("down", shop.gateway):
            self.hold_two_products()
            shop.answers[self.order] = sell_then_answer
        shop.wait_until_caught_up()
        self.assertEqual(self.stocks(), [(5, 0), (10, 0)])

    def pay(self, *items):
        """Returns the SKUs that are reported."""
        self.shop.publish("OrderPaid", order_id=self.order, items=items)
        harness.wait_until(lambda: "StockDeducted" in self.shop.results(self.order), "it is not sold", 60)
        return [line["sku"] for line in self.shop.gateway.log_events("lines differ") if line["order"] == self.order]

    def test_reacquired_units_that_the_payment_does_not_list_are_reported(self):
        shop = self.open(events="OrderPaid = deduct reacquire=yes\n")
        for prefix in (CHECKED, "order-"):
            self.hold_two_products(prefix=prefix)
            shop.publish("inventory_release", order_id=self.order, **self.b)
            self.assertEqual(self.pay(self.a), [self.b["sku"]])
        shop.wait_for_metric("mismatched_events_total", 2)
        with outage("down", shop.gateway):  # the start reacquires this order before its payment arrives
            self.hold_two_products()
            shop.answers[self.order] = "confirm"
        shop.wait_for_state("CONFIRMED", self.order)
        self.assertEqual(self.pay(self.a), [self.b["sku"]])

    def test_other_payments_neither_wait_for_their_lines_nor_are_reported(self):
        self.open("--events-wait", "10m", events="OrderPaid = deduct\nHeld = hold sku=variant\n")
        self.hold_two_products()
        self.assertEqual(self.pay(self.a, self.b, {"sku": "postage"}), [])
        self.hold_two_products()
        self.assertEqual(self.pay(*({"product_id": 9, "variant": line["sku"]} for line in (self.a, self.b))), [])
        self.hold_two_products()
        self.assertEqual(self.pay(), [])

    def test_a_part_of_an_order_that_never_expired_is_not_reported_as_reacquired(self):
        shop = self.open("--events-wait", "10m")
        self.hold_two_products(3600)
        self.assertEqual(self.pay(self.a, {"sku": "postage"}), [self.b["sku"]])
        self.assertIn("action ship", shop.logged("lines differ")[0]["message"])


class Users(Helpers, AccessCase):
    size = 1

    def token_option(self, **grant):
        name, path = new_order("user-"), harness.WORK.new("token") / "token"
        self.set_user(name, ledger_pb2.Grant(**grant))
        path.write_text(self.add_token(name))
        return "--token-file", path

    def test_a_refusal_binds_the_gateways_of_other_users(self):
        shop = self.open(*self.token_option(role=SELL))
        seller = self.open_plain_gateway(*self.token_option(role=SELL))
        reader = self.open_plain_gateway("--access", "on", *self.token_option(role=ledger_pb2.Grant.READ))
        product, caller = shop.new_product(10), self.token_option(role=SELL)[1].read_text()
        with outage("down", shop.gateway):
            first, second = self.expired(product, "deduct", 2)
            self.assertEqual(pay_by_call(seller, "reduce", first, product), "expired")
            self.assertEqual(pay_by_call(reader, "reduce", second, product, caller), "expired")
        shop.wait_until_caught_up()
        self.assertEqual(shop.stock(product), (10, 0))

    def test_an_order_that_is_partly_out_of_scope_is_refused_as_expired(self):
        shop, order = self.open(*self.token_option(role=SELL, warehouse=1)), new_order()
        sku = str(shop.new_product(10))
        shop.ledger.SetStock(set_stock(sku, 10, new_order(), warehouse=2))
        shop.ledger.Reserve(reserve(order, (sku, 2, 1), (sku, 2, 2), ttl={"seconds": 1}))
        shop.wait_for_state("EXPIRED", order)
        self.assertEqual(pay_by_call(shop.gateway, "line", order, sku), "expired")

    def test_a_cart_of_another_channel_is_no_failure(self):
        shop = self.open(*self.token_option(role=SELL, channel="web"))
        self.expired(shop.new_product(10), "expire")
        shop.restart()
        self.assertEqual(shop.gateway.log_events("late_check"), [])


if __name__ == "__main__":
    harness.main()
