"""The cases that the example of every client library passes: a small HTTP checkout service.

docs/guides/clients.md describes its requests.
"""

import concurrent.futures
import http.client
import json
import subprocess
import time
import uuid
from collections.abc import Sequence
from typing import Any

import harness
from driver import USERS_ENVIRONMENT
from harness import HOLDFASTD_NEXT, seconds, wait_until
from holdfast.v1 import ledger_pb2 as pb

from cluster import Client, get_order, get_stock, line, set_stock

Answer = tuple[int, Any]
OK = (200, {"verdict": "OK"})
REFUND = (409, {"action": "refund"})
REVIEW = (409, {"action": "review"})
LONG_AGO = 3 * 24 * 3600  # seconds; request ids are kept for one day


def refused(status: int, verdict: str) -> Answer:
    return status, {"verdict": verdict}


def lines(sku: str, quantity: int) -> list[dict[str, object]]:
    return [{"sku": sku, "quantity": quantity}]


class Shop:
    """The service, on a single node whose clock is three days behind until `catch_up`."""

    def __init__(self, test: harness.TestCase, command: Sequence[object]) -> None:
        self.test = test
        self.cluster = test.new_cluster(1, program=HOLDFASTD_NEXT)
        (self.node,) = self.cluster.nodes
        self.clock = self.cluster.directory / "clock"
        self.clock.write_text(f"{-LONG_AGO * 1000}\n")
        self.node.environment = {"HOLDFAST_TEST_CLOCK_FILE": str(self.clock), "HOLDFAST_TEST_SAME_VERSION": "1"}
        self.cluster.start()
        self.ledger = Client([self.cluster.endpoints])
        test.addCleanup(self.ledger.close)
        environment = {**USERS_ENVIRONMENT, "HOLDFAST_ENDPOINTS": self.cluster.endpoints, "PORT": "0"}
        log = self.cluster.directory / "service.log"
        with log.open("w") as file:
            process = harness.spawn(command, stdout=subprocess.PIPE, stderr=file, text=True, env=environment)
        test.enterContext(process)
        test.addCleanup(process.kill)
        announced = process.stdout.readline()
        test.assertRegex(announced, r"^listening on http://127\.0\.0\.1:\d+$", log.read_text())
        self.port = int(announced.rpartition(":")[2])

    def catch_up(self) -> None:
        self.clock.write_text("0\n")
        confirmed = harness.holdfast("cluster", "confirm-time", endpoints=self.cluster.endpoints)
        self.test.assertEqual(confirmed.returncode, 0, confirmed.stderr)

    def request(self, method: str, path: str, body: object = None) -> Answer:
        """Repeats the request after a 503, as the service asks its callers to."""
        text = body if body is None or isinstance(body, str) else json.dumps(body)
        deadline = time.monotonic() + seconds(20)
        while True:
            connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=seconds(20))
            try:
                connection.request(method, path, text, {"Content-Type": "application/json"} if text else {})
                response = connection.getresponse()
                content = response.read()
            finally:
                connection.close()
            if response.status != 503 or time.monotonic() > deadline:
                return response.status, json.loads(content) if content.startswith(b"{") else content

    def expect(self, answer: Answer, method: str, path: str, body: object = None) -> None:
        self.test.assertEqual(self.request(method, path, body), answer, (method, path, body))

    def expect_status(self, status: int, method: str, path: str, body: object = None) -> None:
        answer = self.request(method, path, body)
        self.test.assertEqual(answer[0], status, (method, path, body, answer))

    def stock_up(self, sku: str, on_hand: int) -> None:
        self.test.assertEqual(self.ledger.call("SetStock", set_stock(sku, on_hand, f"stock-{sku}")).verdict, pb.OK)

    def call(self, method: str, **fields: object) -> None:
        """Changes the ledger directly, as staff do."""
        request = getattr(pb, f"{method}Request")(**{"request_id": uuid.uuid4().hex, **fields})
        self.test.assertEqual(self.ledger.call(method, request).verdict, pb.OK)

    def pay(self, answer: Answer, order: str) -> None:
        for _ in range(2):
            self.expect(answer, "POST", f"/orders/{order}/pay")

    def expect_stock(self, sku: str, on_hand: int, reserved: int = 0) -> None:
        stock = self.ledger.call("GetStock", get_stock(sku)).stock
        self.test.assertEqual((stock.on_hand, stock.reserved), (on_hand, reserved))

    def sell(self, sku: str, quantity: int) -> str:
        """Stocks 10 units of a new SKU and sells some. Returns the order's id."""
        order = f"order-{sku}"
        self.stock_up(sku, 10)
        self.expect(OK, "PUT", f"/orders/{order}", {"lines": lines(sku, quantity)})
        self.expect(OK, "POST", f"/orders/{order}/pay")
        return order


def event(event_id: str, order: str, refunded: object, age: int = 0) -> dict[str, object]:
    return {"id": event_id, "created": int(time.time()) - age, "order_id": order, "lines": refunded}


def orders_are_held_paid_and_cancelled_once(shop: Shop) -> None:
    shop.stock_up("TEAPOT", 10)
    for _ in range(2):
        shop.expect(OK, "PUT", "/orders/paid", {"lines": lines("TEAPOT", 2)})
        shop.expect(OK, "PUT", "/orders/cancelled", {"lines": lines("TEAPOT", 3)})
    shop.expect((200, {"sku": "TEAPOT", "available": 5}), "GET", "/stock/TEAPOT")
    for _ in range(2):
        shop.expect(OK, "POST", "/orders/paid/pay")
        shop.expect(OK, "POST", "/orders/cancelled/cancel")
    shop.expect_stock("TEAPOT", 8)
    shop.expect(refused(409, "ORDER_DEDUCTED"), "POST", "/orders/paid/cancel")


def a_repeated_payment_for_a_cancelled_order_is_refunded(shop: Shop) -> None:
    shop.stock_up("LAMP", 1)
    shop.expect(OK, "PUT", "/orders/first-lamp", {"lines": lines("LAMP", 1)})
    shop.pay(OK, "first-lamp")
    shop.call("Cancel", order_id="first-lamp")
    shop.expect(OK, "PUT", "/orders/second-lamp", {"lines": lines("LAMP", 1)})
    shop.pay(OK, "second-lamp")
    shop.pay(REFUND, "first-lamp")
    shop.expect_stock("LAMP", 0)


def a_late_payment_gets_the_units_if_they_are_free(shop: Shop) -> None:
    shop.stock_up("VASE", 1)
    shop.call("Reserve", order_id="expired", lines=[line("VASE", 1)], ttl={"seconds": 1})
    wait_until(lambda: shop.ledger.call("GetOrder", get_order("expired")).order.state == pb.Order.EXPIRED, "expiry")
    shop.expect(OK, "PUT", "/orders/too-late", {"lines": lines("VASE", 1)})
    shop.expect(OK, "POST", "/orders/too-late/cancel")
    shop.pay(OK, "expired")
    shop.pay(REFUND, "too-late")
    shop.call("AdjustStock", sku="VASE", change=1, reason="RECEIVE")
    shop.pay(REFUND, "too-late")
    shop.expect_stock("VASE", 1)
    # The replayed refusal still has the state RELEASED, but a refund would now give the vase away.
    shop.call("Deduct", order_id="too-late", reacquire=True)
    shop.pay(REVIEW, "too-late")


def an_order_that_may_still_be_served_is_neither_refunded_nor_released(shop: Shop) -> None:
    shop.stock_up("JUG", 1)
    shop.call("SetPolicy", sku="JUG", backorder_limit=5)
    shop.call("Reserve", order_id="waiting", lines=[line("JUG", 2)], allow_backorder=True, confirm=True)
    shop.pay(REVIEW, "waiting")
    shop.expect(refused(409, "ORDER_CONFLICT"), "POST", "/orders/waiting/cancel")
    shop.expect_stock("JUG", 1, reserved=1)


def refusals_are_reported(shop: Shop) -> None:
    shop.stock_up("MUG", 0)
    shop.expect((200, {"sku": "MUG", "available": 0}), "GET", "/stock/MUG")
    shop.expect(refused(404, "SKU_NOT_FOUND"), "GET", "/stock/UNKNOWN")
    shop.expect(refused(409, "INSUFFICIENT_STOCK"), "PUT", "/orders/mugs", {"lines": lines("MUG", 1)})
    shop.expect(refused(404, "ORDER_NOT_FOUND"), "POST", "/orders/unknown/pay")
    shop.expect_status(404, "GET", "/nothing")


def invalid_requests_change_nothing(shop: Shop) -> None:
    order = shop.sell("BOWL", 4)
    for body in ("{", "[]", {}, {"lines": []}, {"lines": lines("BOWL", -1)}):
        shop.expect_status(400, "PUT", "/orders/invalid", body)
    complete = event("evt-invalid", order, lines("BOWL", 1))
    needed = ("id", "order_id", "lines")
    incomplete = [{name: value for name, value in complete.items() if name != left_out} for left_out in needed]
    for body in ("{", *incomplete, {**complete, "lines": []}, {**complete, "lines": None}, {**complete, "id": ""}):
        shop.expect_status(400, "POST", "/webhooks/refund", body)
    shop.expect_stock("BOWL", 6)


def a_repeated_refund_restocks_once(shop: Shop) -> None:
    order = shop.sell("PLATE", 5)
    first = event("evt-1", order, lines("PLATE", 1))
    for body in (first, first, event("evt-2", order, lines("PLATE", 1)), first):
        shop.expect(OK, "POST", "/webhooks/refund", body)
    shop.expect_stock("PLATE", 7)
    too_many = event("evt-3", order, lines("PLATE", 4))
    shop.expect(refused(409, "QUANTITY_EXCEEDS_OPEN"), "POST", "/webhooks/refund", too_many)


def a_refund_by_the_shop_itself_does_not_restock(shop: Shop) -> None:
    order = shop.sell("CUP", 3)
    shop.call("ReturnOrder", order_id=order, lines=[line("CUP", 1)])
    for refunded in (lines("CUP", 1), None):
        shop.expect(OK, "POST", "/webhooks/refund", event("evt-own", order, refunded) | {"metadata": {"restock": "no"}})
    shop.expect_stock("CUP", 8)
    for number, metadata in enumerate((None, {"restock": "yes", "ticket": 7})):
        returned = event(f"evt-cup-{number}", order, lines("CUP", 1))
        shop.expect(OK, "POST", "/webhooks/refund", returned | {"metadata": metadata})
    shop.expect_stock("CUP", 10)


def a_refund_that_first_arrives_after_days_restocks_once(shop: Shop) -> None:
    order = shop.sell("SPOON", 5)
    late = event("evt-late", order, lines("SPOON", 1), age=LONG_AGO)
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        answers = list(pool.map(lambda _: shop.request("POST", "/webhooks/refund", late), range(4)))
    shop.test.assertEqual(answers, [OK] * 4)
    shop.expect(OK, "POST", "/webhooks/refund", late)
    shop.expect_stock("SPOON", 6)


def a_refund_that_is_repeated_after_days_restocks_once(shop: Shop) -> None:
    """Begins three days ago, and ends at the present."""
    shop.stock_up("FORK", 10)
    sale = pb.DeductNowRequest(order_id="forks", lines=[line("FORK", 5)])
    shop.test.assertEqual(shop.ledger.call("DeductNow", sale).verdict, pb.OK)

    # The first delivery is booked directly, because the service's clock is not three days behind.
    shop.call("ReturnOrder", order_id="forks", lines=[line("FORK", 1)], request_id="refund:evt-timely")
    probe = pb.AdjustStockRequest(sku="no such SKU", change=1, reason="PROBE", request_id="probe")
    shop.test.assertEqual(shop.ledger.call("AdjustStock", probe).verdict, pb.SKU_NOT_FOUND)

    shop.catch_up()
    wait_until(lambda: not shop.ledger.call("AdjustStock", probe).replayed, "other request ids are purged", 30)
    for _ in range(2):
        shop.expect(OK, "POST", "/webhooks/refund", event("evt-timely", "forks", lines("FORK", 1), age=LONG_AGO))
    shop.expect_stock("FORK", 6)


def run(test: harness.TestCase, command: Sequence[object]) -> None:
    shop = Shop(test, command)
    a_refund_that_is_repeated_after_days_restocks_once(shop)
    orders_are_held_paid_and_cancelled_once(shop)
    a_repeated_payment_for_a_cancelled_order_is_refunded(shop)
    a_late_payment_gets_the_units_if_they_are_free(shop)
    an_order_that_may_still_be_served_is_neither_refunded_nor_released(shop)
    refusals_are_reported(shop)
    invalid_requests_change_nothing(shop)
    a_repeated_refund_restocks_once(shop)
    a_refund_that_first_arrives_after_days_restocks_once(shop)
    a_refund_by_the_shop_itself_does_not_restock(shop)
