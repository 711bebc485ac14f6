"""Random stories of customers, a payment provider, staff and crashes, played against a shop of story_shops.py.

The story keeps the real shelves, and records each broken property in `violations`. A shop calls `interrupt` between any
two of its steps, where it may crash or somebody else may act.
"""

import collections
import random
import uuid

from harness import wait_until
from holdfast.v1 import ledger_pb2 as pb

from cluster import get_order, get_stock, line

SHELVES = {"SOCKS": 4, "LACES": 2}
CARTS = ({"SOCKS": 1}, {"SOCKS": 2}, {"LACES": 1}, {"SOCKS": 1, "LACES": 1}, {"SOCKS": 2, "LACES": 1})
ACTIONS_PER_STORY = 60
CRASH_CHANCE, INTERLEAVING_CHANCE, DELAY_CHANCE, EXPIRY_CHANCE = 0.04, 0.1, 0.5, 0.3
CHANCE_BEFORE_CALL = 0.4  # of an interleaving, while the shop's request is on the network
SHIP, SHIPPED, REFUND, REVIEW, CLOSED = "ship", "shipped", "refunded", "review", "closed"
UNFINISHED = ("paid", "releasing", "cancelling", "refund")
GO_TO_PAYMENT = "go to payment"


class Crash(BaseException):
    """Ends the shop's process, so its code cannot handle it."""


class Story:
    def __init__(self, ledger):
        self.ledger = ledger
        self.shop = None
        self.violations = collections.defaultdict(list)  # for each property, the seeds and orders that broke it
        self.seen = collections.Counter()
        self.depth = 0  # of nested actions
        self.is_calm = True  # nothing interrupts the shop
        self.calls = 0  # from the shop to the ledger

    def require(self, condition, broken_property, order):
        if not condition:
            self.violations[broken_property].append(f"seed {self.seed}, {order}")

    def ledger_id(self, order, request_id=None):
        """The order's id in the ledger, which `expire` changes. A retry names the same order as its first attempt."""
        current = self.successors.get(order, order)
        return self.first_ids.setdefault((order, request_id), current) if request_id else current

    def send(self, method, **fields):
        if "order_id" in fields:
            fields["order_id"] = self.ledger_id(fields["order_id"])
        return self.ledger.call(method, getattr(pb, f"{method}Request")(request_id=uuid.uuid4().hex, **fields))

    def in_ledger(self, order):
        return self.ledger.call("GetOrder", get_order(self.ledger_id(order))).order

    def units(self, order, *, with_open):
        units = collections.Counter()
        for each in self.in_ledger(order).lines:
            units[each.sku] += each.deducted - each.returned + (each.open if with_open else 0)
        return +units

    # ---- between two steps of the shop ----

    def interrupt(self, *, before_call=False):
        if self.is_calm:
            return
        if self.depth == 1 and self.random.random() < (CHANCE_BEFORE_CALL if before_call else INTERLEAVING_CHANCE):
            # A cancellation after the shop's last look at the ledger is one of a shipped order, which the guide forbids.
            self.protected = None if before_call else self.dispatching
            self.seen["interleaving"] += 1
            is_in_shop = self.shop.is_reentrant and self.random.random() < 0.5
            self.act(self.shop_actions if is_in_shop else self.ledger_actions)
            self.protected = None
        if self.random.random() < CRASH_CHANCE:
            self.seen["crash"] += 1
            raise Crash

    def call_ledger(self, call):
        """Makes one of the shop's calls. If the shop crashes first, the request may still arrive later."""
        try:
            self.interrupt(before_call=True)
        except Crash:
            if self.random.random() < DELAY_CHANCE:
                self.delayed.append(call)
            raise
        self.calls += self.depth == 1
        reply = call()
        self.interrupt()
        return reply

    def reserve(self, order, call):
        """Makes the shop's Reserve through `call(expires)`. If `expires` is true, the TTL must be a millisecond."""
        expires = not self.is_calm and self.random.random() < EXPIRY_CHANCE and not self.in_ledger(order).order_id
        reply = call(expires)
        if expires:
            wait_until(lambda: self.in_ledger(order).state != pb.Order.ACTIVE, "the hold expires")
            self.seen["expiry"] += self.in_ledger(order).state == pb.Order.EXPIRED
            self.disturbed.add(order)
        return reply

    def refund(self, order, idempotency_key, units=None):
        """The provider's refund of some units, or else of the whole payment."""
        self.interrupt()
        self.refund_calls[order] += 1
        first = self.refunds[order].setdefault(idempotency_key, units)
        self.require(first == units, "two refunds have the same key", order)
        self.interrupt()

    # ---- actions that go through the shop ----

    def pick(self, orders):
        """Picks the order of the interrupted action, or else a recent one, so that several actions meet in it."""
        if self.depth > 1 and self.current in orders:
            return self.current
        order = self.random.choice(list(orders)[-3:]) if orders else None
        if self.depth == 1:
            self.current = order
        return order

    def open_checkout(self, order, cart):
        was_paid = self.shop.status(order) in (SHIP, SHIPPED)
        if self.shop.begin_checkout(order, cart) == GO_TO_PAYMENT:
            self.require(not was_paid, "a paid order is sent to payment", order)
            self.require(self.sessions.setdefault(order, cart) == cart, "an order is edited during payment", order)

    def new_order(self):
        order = f"{self.shop.name}-{self.seed}-{len(self.carts)}"
        if self.depth == 1:
            self.current = order
        self.carts[order] = self.random.choice(CARTS)
        self.open_checkout(order, self.carts[order])

    def second_tab(self):
        if order := self.pick(self.sessions):
            self.open_checkout(order, self.random.choice([self.sessions[order], self.random.choice(CARTS)]))

    def give_up(self):
        if order := self.pick(self.sessions):
            if self.shop.status(order) not in (SHIP, SHIPPED):
                self.disturbed.add(order)
            self.shop.give_up(order)

    def deliver(self, order):
        """The provider's event for the order's only payment. It may be a repeat, or have a new id."""
        number = self.events[order] = self.events.get(order, 0) + (self.random.random() < 0.5)
        stored, calls = self.shop.status(order), self.calls
        self.shop.pay(order, f"event-{order}-{number}")
        if stored in (SHIP, SHIPPED, REFUND, REVIEW) and self.depth == 1:
            self.seen[f"event after {stored}"] += 1
            is_unchanged = self.shop.status(order) == stored and order not in self.cancelled
            self.require(self.calls == calls or not is_unchanged, "a stored result is decided again", order)

    def pay(self):
        if order := self.pick(self.sessions):
            self.deliver(order)

    def dispatch_order(self, order):
        outer, self.dispatching = self.dispatching, order
        try:
            if self.shop.dispatch(order):
                self.send_parcel(order)
        except Crash:
            self.crashed_dispatches.add(order)
            raise
        finally:
            self.dispatching = outer
            # The warehouse looks for a shipped order without a parcel only when no other packer is working on it.
            if order in self.crashed_dispatches and order != outer:
                self.crashed_dispatches.remove(order)
                if self.shop.status(order) == SHIPPED and self.unsent(order):
                    self.send_parcel(order)

    def unsent(self, order):
        return collections.Counter(self.shop.cart(order)) - self.sent[order]

    def send_parcel(self, order):
        self.require(self.unsent(order), "an order is dispatched twice", order)
        self.require(self.units(order, with_open=False) == self.shop.cart(order), "unsold units are dispatched", order)
        self.take_from_shelves(self.unsent(order), order)

    def dispatch(self):
        if order := self.pick(self.events):
            self.dispatch_order(order)

    def cancel(self):
        if order := self.pick(self.sessions):
            self.disturbed.add(order)
            self.cancelled.add(order)
            self.shop.cancel(order)

    def resume(self):
        self.shop.resume()

    def review(self):
        if order := self.pick([order for order in self.events if self.shop.status(order) == REVIEW]):
            self.end_review(order)

    def is_kept_as_shipped(self, order):
        """In a shop that deducts at payment, the ledger takes the sale of an order that staff confirmed for a shipment."""
        return not self.shop.deducts_at_dispatch and self.in_ledger(order).HasField("confirmed_at")

    def end_review(self, order):
        """Staff follow "End a review" in the guide. Returns the status that the order should then have."""
        if order in self.events and self.random.random() < 0.7:
            self.send("Confirm" if self.shop.deducts_at_dispatch else "Deduct", order_id=order)
            if self.units(order, with_open=True) - self.sent[order]:
                self.seen["review: approve"] += 1
                self.shop.approve(order)
                return SHIP
        self.cancelled.add(order)
        if not self.sent[order]:
            self.seen["review: cancel"] += 1
            self.shop.cancel(order)
            if self.shop.status(order) == REVIEW and self.is_kept_as_shipped(order):
                # Its units have not left, so staff return them.
                assert self.send("ReturnOrder", order_id=order, all=True).verdict == pb.OK
                self.shop.cancel(order)
            return REFUND if order in self.events else CLOSED
        self.send("Release", order_id=order)
        for sku, quantity in (self.units(order, with_open=False) - self.sent[order]).items():
            assert self.send("ReturnOrder", order_id=order, lines=[line(sku, quantity)]).verdict == pb.OK
        self.seen["review: mark as shipped"] += 1
        self.shop.mark_shipped(order)
        return SHIPPED

    # ---- actions in the ledger alone ----

    def take_from_shelves(self, cart, order):
        self.shelves.subtract(cart)
        self.sent[order].update(cart)
        self.require(all(self.shelves[sku] >= 0 for sku in cart), "a unit is dispatched twice", order)

    def take_back(self, method, order, **lines):
        """Staff take units from an order, but restock none that may have left. Returns whether they did."""
        if order == self.protected or self.shop.status(order) == SHIPPED or (self.sent[order] and method != "Release"):
            return False
        if self.send(method, order_id=order, **lines).verdict != pb.OK:
            return False
        self.disturbed.add(order)
        self.promised.pop(order, None)
        return True

    def staff(self):
        if order := self.pick(self.sessions):
            method = self.random.choice(["Cancel", "Release", "ReturnOrder"])
            lines = {} if method == "Cancel" else {"lines": [line(self.random.choice(list(self.sessions[order])), 1)]}
            self.seen[f"staff: {method}"] += self.take_back(method, order, **lines)

    def pick_line(self):
        """Picks an order of several lines that is ready to ship, and one of its lines."""
        ready = [order for order in self.events if len(self.sessions[order]) > 1 and self.shop.status(order) == SHIP]
        order = self.pick(ready)
        return order, order and line(*self.random.choice(list(self.sessions[order].items())))

    def drop_line(self):
        order, dropped = self.pick_line()
        if order:
            method = "Release" if self.shop.deducts_at_dispatch else "ReturnOrder"
            self.seen["dropped line"] += self.take_back(method, order, lines=[dropped])

    def sell(self, method, order, **lines):
        """Staff confirm or deduct. The shop may undo that only if it is asked to cancel. Returns whether they did."""
        sold = self.units(order, with_open=False)
        if self.send(method, order_id=order, **lines).verdict != pb.OK:
            return False
        self.promised[order] = self.units(order, with_open=method == "Confirm")
        if method == "Deduct":
            self.disturbed.add(order)
        if self.shop.deducts_at_dispatch:
            self.take_from_shelves(self.units(order, with_open=False) - sold, order)
        return True

    def staff_sale(self):
        if order := self.pick(self.sessions):
            unit = {"lines": [line(next(iter(self.sessions[order])), 1)]}
            method, lines = self.random.choice([("Confirm", {}), ("Confirm", {}), ("Deduct", {}), ("Deduct", unit)])
            self.seen[f"staff: {method}"] += self.sell(method, order, **lines)

    def ship_part(self):
        order, part = self.pick_line()
        if order:
            self.seen["partial shipment"] += self.sell("Deduct", order, lines=[part])

    def expire(self):
        """Lets a complete hold expire now.

        Neither a command nor a clock jump shortens a TTL. A copy with a TTL of a millisecond therefore replaces the
        order, and receives all later calls.
        """
        order = self.pick(self.sessions)
        if order is None:
            return
        held = self.in_ledger(order)
        is_complete = all(each.open == each.reserved for each in held.lines)
        if held.state != pb.Order.ACTIVE or held.HasField("confirmed_at") or not is_complete:
            return
        lines = [pb.Line(sku=each.sku, warehouse=each.warehouse, quantity=each.open) for each in held.lines]
        self.successors[order] = f"{order}-expired"
        result = self.send("Reserve", order_id=order, replaces=held.order_id, lines=lines, ttl={"nanos": 10**6})
        assert result.verdict == pb.OK, result
        wait_until(lambda: self.in_ledger(order).state == pb.Order.EXPIRED, "the hold expires")
        self.disturbed.add(order)
        self.seen["expiry between actions" if self.depth == 1 else "expiry within an action"] += 1

    def resell(self):
        sku = self.random.choice(list(SHELVES))
        if self.send("DeductNow", order_id=uuid.uuid4().hex, lines=[line(sku, 1)]).verdict == pb.OK:
            self.seen["resale"] += 1
            self.take_from_shelves({sku: 1}, "a resale")

    def restock(self):
        sku = self.random.choice(list(SHELVES))
        assert self.send("AdjustStock", sku=sku, change=2, reason="RECEIVE").verdict == pb.OK
        self.shelves[sku] += 2

    def deliver_delayed_request(self):
        if self.delayed:
            self.seen["delayed request"] += 1
            self.delayed.pop(self.random.randrange(len(self.delayed)))()

    # ---- the story ----

    @property
    def shop_actions(self):
        rare = [self.second_tab, self.give_up, self.cancel, self.resume, self.review]
        return rare + [self.new_order, self.pay, self.dispatch] * 3

    @property
    def ledger_actions(self):
        frequent = [self.staff, self.staff_sale, self.expire, self.drop_line]
        frequent += [self.ship_part] if self.shop.deducts_at_dispatch else []
        return [self.resell, self.restock, self.deliver_delayed_request] + frequent * 2

    def act(self, actions):
        self.depth += 1
        try:
            self.random.choice(actions)()
        except Crash:
            pass
        finally:
            self.depth -= 1
        self.check_final_statuses()

    def check_final_statuses(self):
        for order in self.events:
            status = self.shop.status(order)
            if status in (SHIPPED, REFUND) or order in self.outcomes:
                self.require(self.outcomes.setdefault(order, status) == status, "an order has two outcomes", order)

    def finish(self):
        """Lets everybody complete their work."""
        self.shop.resume()
        for order in self.carts:
            self.require(self.shop.status(order) not in UNFINISHED, "resuming leaves an order unfinished", order)
        for order in [order for order in self.carts if order in self.events or self.sent[order]]:
            self.deliver(order)  # a customer who has received goods pays in the end
            self.dispatch_order(order)
            status = self.shop.status(order)
            self.seen[status] += 1
            self.require(status in (SHIPPED, REFUND, REVIEW), "a paid order has no outcome", order)
            self.require(status == SHIPPED or order in self.disturbed, "a paid order is lost", order)
        while self.delayed:
            self.deliver_delayed_request()
        for order, units in self.promised.items():
            is_kept = order in self.cancelled or units <= self.units(order, with_open=True)
            self.require(is_kept, "a sale by staff is undone", order)
        for order in self.carts:
            if self.shop.status(order) == REVIEW:
                outcome = self.end_review(order)
                if outcome == SHIP:
                    self.dispatch_order(order)
                    outcome = SHIPPED
                self.require(self.shop.status(order) == outcome, "an order cannot leave review", order)
        self.shop.resume()

    def check_books(self):
        refund_calls = self.refund_calls.copy()
        self.shop.resume()
        self.require(self.refund_calls == refund_calls, "a completed refund is repeated", "resume")
        self.check_final_statuses()
        for order in self.carts:
            status, is_refunded = self.shop.status(order), self.shop.is_refunded(order)
            self.require(is_refunded or status != REFUND, "a refund is lost", order)
            self.require(not is_refunded or (status == REFUND and order in self.events), "a refund is not due", order)
            if status in (REFUND, CLOSED):
                self.require(not self.units(order, with_open=True), f"a {status} order keeps stock", order)
            self.require((status == SHIPPED) == bool(self.sent[order]), "a parcel has no shipped order", order)
            missing = status == SHIPPED and collections.Counter(self.sessions[order]) - self.sent[order]
            due = [missing] if missing else []
            self.require(self.shop.partial_refunds(order) == due, "a difference is not refunded exactly", order)
            self.seen["refunded difference"] += len(due)
            if status != SHIPPED:
                self.send("Release", order_id=order)  # staff may have confirmed it and sold a part
                result = self.send("Cancel", order_id=order)
                if result.verdict == pb.ORDER_CONFLICT and self.is_kept_as_shipped(order):
                    self.seen["returned after a partial sale"] += 1
                    result = self.send("ReturnOrder", order_id=order, all=True)
                assert result.verdict == pb.OK, (order, result)
        for sku, units in self.shelves.items():
            stock = self.ledger.call("GetStock", get_stock(sku)).stock
            self.require((stock.on_hand, stock.reserved) == (units, 0), "the ledger differs from the shelf", sku)

    def play(self, seed):
        self.seed, self.random = seed, random.Random(seed)
        self.shelves = collections.Counter(SHELVES)
        self.carts = {}  # of every order
        self.sessions = {}  # the cart of each order that went to payment
        self.events = {}  # the number of the last event of each paid order
        self.outcomes = {}
        self.sent = collections.defaultdict(collections.Counter)  # the units that have left for each order
        self.cancelled, self.crashed_dispatches = set(), set()
        self.disturbed = set()  # the orders that have a reason not to ship
        self.promised = {}  # the units of each order that staff have confirmed or sold
        self.refund_calls = collections.Counter()
        self.refunds = collections.defaultdict(dict)  # of each order, by idempotency key
        self.successors, self.first_ids = {}, {}  # see ledger_id
        self.delayed = []
        self.current = self.dispatching = self.protected = None
        for sku, units in SHELVES.items():
            for warehouse, on_hand in ((1, units), (2, 0)):
                assert self.send("SetStock", sku=sku, warehouse=warehouse, on_hand=on_hand).verdict == pb.OK
        self.is_calm = False
        for _ in range(ACTIONS_PER_STORY):
            self.act(self.shop_actions + self.ledger_actions)
        self.is_calm = True
        self.finish()
        self.check_books()
