"""Seven kinds of shop, whose holds expire while the only gateway is away. Import it after gateways.py.

Each shop calls before the gateway's own late check has reached its order. That check and a restart follow.
"""

import collections
import threading
from concurrent.futures import ThreadPoolExecutor

import harness
from shops import CHECKED, Shop, new_order, outage, pay_by_call, wait_for_late_checks

from cluster import adjust_stock

ON_HAND, UNITS = 10, 2
# `sales` is how often the ledger has sold the order. `taken` also counts the shop's own adjustment.
Result = collections.namedtuple("Result", "reply sales taken")
SOLD, REFUSED = Result("ok", 1, 1), Result("expired", 0, 0)


class Order:
    def __init__(self, shop, is_answering):
        self.shop, self.is_answering = shop, is_answering
        self.id, self.product = new_order(CHECKED), shop.new_product(ON_HAND)
        self.action, self.reply = "deduct", None
        self.row = threading.Lock()
        shop.answers[self.id] = self.answer
        shop.hold(self.id, self.product, UNITS, 1)

    def answer(self, request):
        self.is_answering.wait()
        with self.row:
            request.act(self.action)

    def call(self):
        self.reply = pay_by_call(self.shop.gateway, "reduce", self.id, self.product) or "unavailable"
        return self.reply == "ok"

    def result(self):
        on_hand, reserved = self.shop.stock(self.product)
        return Result(self.reply, int(self.shop.state(self.id) == "DEDUCTED"), (ON_HAND - on_hand + reserved) / UNITS)


def retries(order):
    for _ in range(3):
        if order.call():
            return


def refunds(order):
    """The refund is made at once, but the order service learns of it only after its next question."""

    def answer_once_more(request):
        order.shop.answers[order.id] = "release"
        request.act("deduct")

    if not order.call():
        order.shop.answers[order.id] = answer_once_more


def takes_the_units(order):
    if not order.call():
        order.shop.ledger.AdjustStock(adjust_stock(str(order.product), -UNITS, order.id))


def ships_anyway(order):
    order.call()


def records_afterwards(order):
    order.action = "extend"
    order.call()
    order.action = "deduct"


def locks_the_row(order):
    """A variant of records_afterwards."""
    with order.row:
        order.call()


def has_cancelled(order):
    order.action = "release"
    order.call()


def never_calls(_order):
    pass


KINDS = (retries, refunds, takes_the_units, ships_anyway, records_afterwards, locks_the_row, has_cancelled, never_calls)


def play(case, situation):
    """Returns each kind's result, and the kinds that were reported as paid but expired."""

    def delay(request):
        have_called.wait()
        request.act("expire")

    case.cluster = case.open_cluster(1)
    shop = Shop(case, "--expiry-check-concurrency", "2")
    is_answering, have_called = threading.Event(), threading.Event()
    case.addCleanup(is_answering.set)
    case.addCleanup(have_called.set)
    if situation != "hanging order service":
        is_answering.set()
    wait_for_late_checks(shop.gateway)

    # The newest expiry is checked first, and occupies the only thread for late checks.
    newest = new_order(CHECKED)
    shop.answers[newest] = delay
    with outage("frozen" if situation == "outage" else "down", shop.gateway):
        orders = {kind: Order(shop, is_answering) for kind in KINDS}
        shop.hold(newest, shop.new_product(1), 1, 4 if situation == "outage" else 2)
        shop.wait_for_state("EXPIRED", newest)
    harness.wait_until(lambda: newest in shop.service.asked(), "no late check begins", 60)
    with ThreadPoolExecutor(len(orders)) as pool:
        list(pool.map(lambda kind: kind(orders[kind]), orders))
    is_answering.set()
    have_called.set()
    wait_for_late_checks(shop.gateway)
    shop.restart()
    wait_for_late_checks(shop.gateway)

    reported = {line["order"] for line in shop.gateway.log_events("paid order left expired")}
    results = {kind.__name__: order.result() for kind, order in orders.items()}
    return results, {kind.__name__ for kind, order in orders.items() if order.id in reported}
