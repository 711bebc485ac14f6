#!/usr/bin/python3
"""In any order of its calls, messages and expiry checks, an order is sold once or returned once, and each reply says which.

Each API plays every pair of steps, random longer sequences, and steps that race. Every order has its own product.
`Outages` also draws two gateways, outages that outlast a hold, and an order service that fails.
`Restarts` has a shop that takes the units itself when it is told that a hold has expired.
"""

import collections
import itertools
import random
import threading
from concurrent.futures import ThreadPoolExecutor

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import harness
import test_mode
from harness import wait_until
from holdfast.v1 import ledger_pb2
from queue_cases import read_metrics
from shops import CHECKED, ON_TIME, PAYMENT_CALLS, TTL_S, Shop, new_order, outage, pay_by_call, wait_for_late_checks

from cluster import adjust_stock, history_of, reserve

ON_HAND, UNITS = 10, 2
# A paid order that is deducted has shipped. In the other states, the stock is untouched.
STOCK = dict.fromkeys(("held", "paid"), (ON_HAND, UNITS)) | dict.fromkeys(("sold", "shipped"), (ON_HAND - UNITS, 0))

# What a step means: the states in which it succeeds, and the state afterwards. In all others it fails.
RELEASE = {"held": "released", "paid": "released", "released": "released"}
CLOSE = {"new": "closed", "closed": "closed"}
SOLD = {"sold": "sold", "shipped": "shipped"}
CANCEL = RELEASE | CLOSE | {"sold": "returned", "returned": "returned"}
MEANINGS = {
    "hold": {"new": "held", "held": "held", "paid": "paid"},
    "hold until sold": {"new": "held", "held": "held", "paid": "paid"} | SOLD,
    "sell": {"new": "sold", "sold": "sold"},
    "confirm": {"held": "paid", "paid": "paid"} | SOLD,
    "deduct": {"held": "sold", "paid": "shipped"} | SOLD,
    "release line": RELEASE,
    "release": RELEASE | CLOSE,
    "time out": CLOSE | {"held": "released", "released": "released"},
    "cancel": CANCEL,
    "undo": CANCEL | {"shipped": "returned"},
}
NEED_THE_ORDER = ("confirm", "deduct", "release line")

# `way` is a path, the name of an event, or "check". `form` names the body.
Step = collections.namedtuple("Step", "meaning way form", defaults=("order",))
ENDINGS = [Step("time out", "order_timeout"), Step("cancel", "OrderCanceled")]
FOR_HOLDS = [
    *ENDINGS,
    Step("deduct", "OrderPaid"),
    Step("confirm", "OrderConfirmed"),
    Step("release line", "inventory_release", "line"),
    *(Step(action, "check") for action in ("deduct", "confirm", "release")),
]


class Order:
    def __init__(self, shop):
        self.shop = shop
        self.id = new_order(CHECKED)
        self.product = shop.new_product(ON_HAND)
        self.state = "new"
        self.waiting = []
        self.ignored = set()  # timeouts of a paid order; their duplicates get the stored refusal, and no result
        self.expected = []  # whether each result of an event is a success

    def send(self, step):
        """Returns whether a call succeeded, and None for the other steps."""
        product = {"order_id": self.id, "product_id": str(self.product)}
        line = product | {"quantity": UNITS, "timeout_seconds": TTL_S, "reservation_timeout": TTL_S}
        body = {
            "order": {"order_id": self.id},
            "product": product,
            "line": line,
            "keyed": line,
            "goods": {"orderSn": self.id, "goodsInfo": [{"goodsId": self.product, "num": UNITS}]},
            "items": {"order_id": self.id, "items": [{"sku_id": self.product, "quantity": UNITS}]},
        }[step.form]
        if step.way == "check":
            self.shop.check(self.id, step.meaning)
        elif not step.way.startswith("/"):
            self.shop.publish(step.way, **body)
            self.shop.drain()
        else:
            headers = {"Idempotency-Key": new_order()} if step.form == "keyed" else {}
            status, reply = self.shop.http("POST", step.way, body, headers)
            assert status in (200, 409) or reply["code"] in ("not_found", "failed_precondition"), reply
            return status == 200
        return None

    def apply(self, step):
        succeeds = self.state in MEANINGS[step.meaning]
        self.state = MEANINGS[step.meaning].get(self.state, self.state)
        return succeeds

    def play(self, step):
        reply = self.send(step)
        if reply is not None:
            succeeds = self.apply(step)
            never_locked = self.state == "closed" and step.way == "/inventory.InventoryService/Reback"
            assert reply == (succeeds and not never_locked), f"{step} returned {reply} for a {self.state} order"
        elif step.way != "check":
            self.waiting.append(step)
        elif self.state == "held":
            self.apply(step)
        while self.waiting and not (self.state == "new" and self.waiting[0].meaning in NEED_THE_ORDER):
            event = self.waiting.pop(0)
            succeeds = self.apply(event)
            if event.meaning == "time out" and not succeeds:
                self.ignored.add(event)
            if event not in self.ignored:
                self.expected.append(succeeds)
        results = self.shop.results(self.id, len(self.expected))
        assert [each.startswith("Stock") for each in results] == self.expected, f"{results} after {step}"
        assert self.shop.stock(self.product) == STOCK.get(self.state, (ON_HAND, 0)), f"not {self.state} after {step}"


def play(shop, steps):
    order = Order(shop)
    try:
        for step in steps:
            order.play(step)
        if order.state in ("held", "paid"):
            order.play(Step("deduct", "OrderPaid") if order.state == "paid" else ENDINGS[0])
    except AssertionError as error:
        raise AssertionError(f"{error}, in {steps}") from error
    return order.state


def race(shop, place, steps):
    """Whichever step wins, all replies agree with it."""
    order = Order(shop)
    order.play(place)
    with ThreadPoolExecutor(len(steps)) as pool:
        replies = list(pool.map(order.send, steps))
    stock = shop.stock(order.product)
    assert stock in (STOCK["sold"], (ON_HAND, 0)), (stock, steps)
    is_sold = stock == STOCK["sold"]
    for step, reply in zip(steps, replies, strict=True):
        assert reply in (None, (step.meaning == "deduct") == is_sold), (stock, steps, replies)
    allowed = {"StockDeducted", "ORDER_DEDUCTED"} if is_sold else {"StockReleased", "ORDER_RELEASED"}
    assert set(shop.results(order.id)) <= allowed, (stock, steps, shop.results(order.id))


class Interleavings(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)

    def check(self, place, *others, options=()):
        shop = Shop(self, "--events-wait", "10m", *options)
        chance = random.Random(test_mode.seed(1))
        count = 300 if test_mode.FULL else 30
        steps = [place, *others]
        sequences = [[place, first, second, first] for first, second in itertools.product(steps, repeat=2)]
        for _ in range(count):
            sequences.append(chance.choices(steps, k=6))
            sequences[-1].insert(chance.randrange(4), place)
        rivals = [step for step in others if step.meaning not in ("confirm", "cancel", "undo", "sell")]
        races = [chance.choices(rivals, k=4) for _ in range(count)]
        with ThreadPoolExecutor(32) as pool:
            ends = set(pool.map(lambda sequence: play(shop, sequence), sequences))
            list(pool.map(lambda racing: race(shop, place, racing), races))
        self.assertLessEqual({"sold", "returned"}, ends)
        self.assertLessEqual(ends, {"sold", "shipped", "returned", "released", "closed"})

    def test_product_service(self):
        base = "/api/v1/inventory"
        self.check(
            Step("hold", f"{base}/reserve", "line"),
            Step("confirm", f"{base}/paid"),
            *(Step("deduct", f"{base}/confirm", form) for form in ("order", "line", "keyed")),
            Step("release line", f"{base}/release", "line"),
            *FOR_HOLDS,
        )

    def test_shelf_service(self):
        self.check(
            Step("hold", "/inventory/reserve", "line"),
            *(Step("deduct", "/inventory/deduct", form) for form in ("order", "product", "line")),
            *(Step("release line", "/inventory/release", form) for form in ("product", "keyed")),
            Step("release", "/inventory/release"),
            *FOR_HOLDS,
        )

    def test_inventory_service(self):
        base = "/inventory.InventoryService"
        self.check(
            Step("hold", f"{base}/Lock", "goods"),
            Step("confirm", f"{base}/MarkPaid"),
            Step("deduct", f"{base}/Sell", "goods"),
            Step("release", f"{base}/Reback", "goods"),
            *FOR_HOLDS,
        )

    def test_goods_service(self):
        self.check(Step("sell", "/Inventory/Sell", "goods"), Step("undo", "/Inventory/Reback", "goods"), *ENDINGS)

    def test_goods_service_with_holds(self):
        self.check(
            Step("hold until sold", "/Inventory/Sell", "goods"),
            Step("undo", "/Inventory/Reback", "goods"),
            *FOR_HOLDS,
            options=("--sell-holds", "on"),
        )

    def test_stock_service(self):
        self.check(
            Step("sell", "/inventory.StockService/DeductStock", "items"),
            Step("sell", "OrderCreated", "items"),
            Step("cancel", "/inventory.StockService/RollbackStock", "items"),
            *ENDINGS,
        )


class LateOrder:
    """An order whose hold expires during an outage. Its steps are drawn at once, so that a seed repeats them."""

    HOLD_S = 4  # longer than the gap that a frozen gateway notices

    def __init__(self, shop, chance):
        self.shop = shop
        self.id = new_order(CHECKED)
        self.product = shop.new_product(UNITS)
        self.paid = chance.choice(["deduct", "deduct", "confirm", None])  # the order service's answer
        self.is_cancelled = self.is_resold = self.was_cancelled_unasked = False
        self.questions = 0  # the late ones so far
        self.failing_question = chance.choice([None, None, 1, 2])
        # The phases: before the expiry, after it, and while the gateways recover.
        self.phases = [[], [], []]
        payments = chance.choices(["OrderPaid", "OrderConfirmed"], k=chance.randrange(3)) if self.paid else []
        endings = chance.choices([[], ["cancel by event"], ["cancel by call"]], [3, 1, 1])[0]
        for step in (*payments, *endings, *chance.choice([[], [], ["resell"]])):
            self.phases[chance.randrange(3)].append(step)

    def answer(self, request):
        if request.question.get("expired"):
            self.questions += 1
            if self.questions == self.failing_question:
                return request.reply(503, b"")
        return request.act("release" if self.is_cancelled else self.paid or "expire")

    def place(self):
        self.shop.answers[self.id] = self.answer
        self.shop.hold(self.id, self.product, UNITS, self.HOLD_S)

    def play(self, phase):
        for step in self.phases[phase]:
            if step == "resell":
                request = reserve(new_order("resale-"), (str(self.product), UNITS), ttl={"seconds": 3600})
                self.is_resold = self.shop.ledger.Reserve(request).verdict == ledger_pb2.OK
            elif step.startswith("cancel"):
                self.is_cancelled = True
                self.was_cancelled_unasked = self.questions == 0 and self.shop.state(self.id) == "EXPIRED"
                if step == "cancel by event":
                    self.shop.publish("OrderCanceled", order_id=self.id)
                else:
                    self.cancel_by_call()
            else:
                self.shop.publish(step, order_id=self.id)

    def cancel_by_call(self):
        ledger = self.shop.ledger
        result = ledger.Cancel(ledger_pb2.CancelRequest(order_id=self.id, request_id=self.id))
        if result.verdict == ledger_pb2.ORDER_CONFLICT:  # this shop has shipped nothing
            ledger.ReturnOrder(ledger_pb2.ReturnOrderRequest(order_id=self.id, all=True, request_id=new_order()))

    def check(self, reported, reported_as_sold, reported_as_shipped, had_no_gateway):
        """Returns how the order has ended."""
        state = self.shop.state(self.id)
        rows = [row for row in history_of(self.shop, str(self.product)) if row.order_id == self.id]
        sales = sum(row.op == ledger_pb2.HistoryRow.DEDUCT for row in rows)
        story = f"{self.id} is {state} after {self.paid}, {self.phases}"
        assert sales <= 1, story
        if self.is_cancelled or not self.paid:
            # A cancellation that follows the answer "paid" can be overtaken by the payment event.
            # An order that was confirmed and then deducted has shipped, and no event returns it.
            steps = list(itertools.chain(*self.phases))
            may_have_shipped = "OrderPaid" in steps and ("OrderConfirmed" in steps or self.paid == "confirm")
            stays_sold = self.id in reported_as_sold or (may_have_shipped and self.id in reported_as_shipped)
            assert state in ("EXPIRED", "RELEASED", "RETURNED") or stays_sold, story
            assert not (sales and (self.was_cancelled_unasked or not self.paid)), story
            was_cancelled_first = not any(step.startswith("cancel") for step in self.phases[2])
            assert not (sales and had_no_gateway and was_cancelled_first), story
            return "cancelled" if self.is_cancelled else "unpaid"
        if state == "EXPIRED":
            assert self.is_resold and self.id in reported, story
            return "reported"
        assert self.id not in reported and not self.is_resold, story
        must_be_sold = any("OrderPaid" in steps for steps in self.phases)
        assert state == "DEDUCTED" or (state == "CONFIRMED" and not must_be_sold), story
        return "sold"


class Outages(harness.TestCase):
    def settle(self, shop, both):
        def is_idle(gateway):
            metrics = read_metrics(gateway)
            return not any(metrics[f"holdfast_gateway_{n}"] for n in ("expiry_pending_late_checks", "waiting_events"))

        for _ in range(2):  # an event can begin another late check
            shop.drain()
            wait_until(lambda: all(map(is_idle, both)), f"not idle; see {[each.log_path for each in both]}", 120, 0.2)

    def test_a_paid_order_is_sold_once_or_reported_and_a_cancelled_one_is_not_sold(self):
        self.cluster = self.open_cluster(1)
        shop = Shop(self, "--events-wait", "10m")
        both = [shop.gateway, shop.add_gateway(self)]
        chance = random.Random(test_mode.seed(1))
        outages = [("down", both), ("frozen", both), (chance.choice(["down", "frozen"]), [chance.choice(both)])]
        ends = collections.Counter()
        for kind, affected in outages * (4 if test_mode.FULL else 1):
            orders = [LateOrder(shop, chance) for _ in range(40)]
            marker = new_order(CHECKED)
            with outage(kind, *affected):
                for order in orders:
                    order.place()
                    order.play(0)
                shop.hold(marker, shop.new_product(1), 1, LateOrder.HOLD_S)
                shop.wait_for_state("EXPIRED", marker)
                for order in orders:
                    order.play(1)
            for order in orders:
                order.play(2)
            wait_until(lambda marker=marker: marker in shop.service.asked(), "no gateway catches up", 60)
            if chance.random() < 0.5:
                with outage("down", chance.choice(both)):
                    pass
            self.settle(shop, both)
            reported, sold, shipped = (
                {line["order"] for gateway in both for line in gateway.log_events(event)}
                for event in ("paid order lost", "cancelled order sold", "shipped order cancelled")
            )
            ends.update(order.check(reported, sold, shipped, affected is both) for order in orders)
        print(dict(ends))
        self.assertEqual(set(ends), {"sold", "reported", "cancelled", "unpaid"})


class SelfServedOrder:
    """Once it is paid, the order service answers `deduct` or `confirm`, even if the shop took the units itself."""

    def __init__(self, shop, both, chance):
        self.shop, self.both = shop, chance.sample(both, 2)
        self.id, self.product = new_order(CHECKED), shop.new_product(ON_HAND)
        self.paid = chance.choice(["deduct", "confirm"])
        # Either the hold is answered `expire` before the payment, or it is paid at once and too short to be checked.
        self.is_answered = chance.random() < 0.4
        tells_gateway = chance.random() < 0.7
        self.events = chance.choice([[], [], ["OrderPaid"], ["OrderConfirmed"]]) if tells_gateway else []
        self.calls = chance.choices(list(PAYMENT_CALLS), k=chance.randrange(3)) if tells_gateway else []
        self.is_resold = not (self.is_answered or tells_gateway) and chance.random() < 0.5
        self.waits_for_question = not self.is_answered and chance.random() < 0.7
        self.was_asked = threading.Event()
        self.replies = set()

    def answer(self, request):
        self.was_asked.set()
        request.act(self.paid)

    def place(self):
        if not self.is_answered:
            self.shop.answers[self.id] = "" if self.is_resold else self.answer  # no answer before the resale
        self.shop.hold(self.id, self.product, UNITS, 10 if self.is_answered else 1)

    def resell(self):
        if self.is_resold:
            self.shop.hold(new_order("resale-"), self.product, ON_HAND, 3600)
            self.shop.answers[self.id] = self.answer

    def call(self, name):
        targets = itertools.cycle(self.both)
        return wait_until(lambda: pay_by_call(next(targets), name, self.id, self.product), "no reply", 60)

    def pay(self):
        self.shop.answers[self.id] = self.answer
        if self.waits_for_question:  # so that the payment races with the reacquisition
            assert self.was_asked.wait(harness.seconds(120)), f"{self.id} is not asked about"
        for name in self.events:  # these come first, because an event may sell an order whose call was refused
            self.shop.publish(name, order_id=self.id)
            self.replies.add("ok" if self.shop.results(self.id, 1)[0].startswith("Stock") else "expired")
        with ThreadPoolExecutor(2) as pool:
            self.replies.update(pool.map(self.call, self.calls))
        if "expired" in self.replies or (self.is_answered and not self.replies):
            self.shop.ledger.AdjustStock(adjust_stock(str(self.product), -UNITS, self.id))

    def check(self, reported):
        on_hand, reserved = self.shop.stock(self.product)
        story = f"{on_hand} on hand and {reserved} reserved after {vars(self)}"
        assert len(self.replies) <= 1 and (self.id in reported) == self.is_resold, story
        if self.is_resold:
            return "reported"
        assert on_hand - reserved == ON_HAND - UNITS, story
        return "self-served" if self.shop.state(self.id) == "EXPIRED" else "sold" if self.replies else "sold unasked"


class Restarts(harness.TestCase):
    def play_round(self, shop, both, chance):
        orders = [SelfServedOrder(shop, both, chance) for _ in range(80)]
        answered = {order.id for order in orders if order.is_answered}
        for order in orders:
            order.place()
        shop.wait_for_state("EXPIRED", *answered, *(order.id for order in orders if order.is_resold))
        for order in orders:
            order.resell()
        wait_until(lambda: answered <= set(shop.service.asked()), "a hold was not checked", 60)
        for gateway in both:
            wait_for_late_checks(gateway)
        with ThreadPoolExecutor(len(orders)) as pool:
            payments = pool.map(SelfServedOrder.pay, orders)
            for gateway in chance.choices(both, k=3):
                with outage("down", gateway):
                    pass
            list(payments)
        for gateway in both:
            with outage("down", gateway):
                pass
            wait_for_late_checks(gateway)
        reported = {line["order"] for gateway in both for line in gateway.log_events("paid order lost")}
        return [order.check(reported) for order in orders]

    def test_a_paid_order_takes_its_units_once_or_is_reported(self):
        self.cluster = self.open_cluster(1)
        shop = Shop(self, "--events-wait", "10m", *ON_TIME, ahead_s=0)
        both = [shop.gateway, shop.add_gateway(self)]
        chance = random.Random(test_mode.seed(1))
        ends = collections.Counter()
        for _ in range(6 if test_mode.FULL else 1):
            ends.update(self.play_round(shop, both, chance))
        print(dict(ends))
        self.assertEqual(set(ends), {"self-served", "sold", "sold unasked", "reported"})


if __name__ == "__main__":
    harness.main()
