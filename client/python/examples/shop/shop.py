"""A checkout that deducts at payment. docs/guides/checkout.md explains it, and has a diagram of the statuses.

To sell one order, start a playground and run: python shop.py
"""

import os
import uuid
from collections import Counter
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any

import holdfast
from holdfast import Verdict
from holdfast.v1 import ledger_pb2 as pb

from orders import IDLE, Order, Orders, Units

# In these states, the ledger has neither held nor sold units for an order.
ENDED = (pb.Order.EXPIRED, pb.Order.RELEASED, pb.Order.RETURNED)
# These refusals mean that a late payment cannot have its units back.
UNITS_GONE = (Verdict.INSUFFICIENT_STOCK, Verdict.LIMIT_EXCEEDED, Verdict.SKU_NOT_FOUND, Verdict.WAREHOUSE_DISABLED)
# The shop refunds only units that the order no longer has, so a refund webhook must not return them again.
REFUND_METADATA = {"restock": "no"}


class Shop:
    def __init__(self, ledger: holdfast.Client, orders: Orders) -> None:
        self.ledger = ledger
        self.orders = orders

    # ---- Replace these two with your own ----

    def send_refund(self, order_id: str, idempotency_key: str, units: Units | None = None) -> None:
        """Asks the payment provider to refund these units, or else the whole payment. Must raise on failure.

        Attach REFUND_METADATA to the refund, so that the provider includes it in the refund's event.
        """
        print("refund:", order_id, units or "in full", REFUND_METADATA)

    def alert(self, order_id: str, problem: object) -> None:
        print("alert:", order_id, problem)

    # ---- Steps, and resuming them ----

    def steps(self) -> dict[str, Callable[[Order], str]]:
        return {"paid": self.sell, "releasing": self.release, "cancelling": self.restock, "refund": self.refund}

    def settle(self, order_id: str) -> str:
        """Runs the order's pending steps, and returns its status. Each step returns the next status."""
        steps = self.steps()
        while (order := self.orders.load(order_id)).status in steps:
            next_status = steps[order.status](order)
            self.orders.update(order, status=next_status)
        return order.status

    def resume(self) -> None:
        for order in self.orders.unfinished():
            try:
                if order.status == "shipped":
                    self.refund_difference(order)
                elif (status := self.settle(order.id)) not in IDLE:  # review, or a status that lacks its step
                    self.alert(order.id, f"needs attention: its status is {status}")
            except Exception as error:  # one order must not hold up the others
                self.alert(order.id, error)

    # ---- Checkout ----

    def begin_checkout(self, order_id: str, cart: Units, **options: Any) -> str:
        order = self.orders.load_or_add(Order(order_id, "new", cart=cart, charged=cart))
        if order.paid_at and order.status not in ("releasing", "cancelling", "refund", "refunded"):
            return "already paid"
        if order.status != "new" or order.cart != cart:
            return "start a new order"
        return self.reserve(order, **options)

    def reserve(self, order: Order, **options: Any) -> str:
        lines = [pb.Line(sku=sku, quantity=quantity) for sku, quantity in order.cart.items()]
        result = self.ledger.reserve(order_id=order.id, lines=lines, ttl=timedelta(minutes=15), **options)
        if result.ok:
            return "go to payment"
        if result.verdict in (Verdict.ORDER_RELEASED, Verdict.ORDER_EXPIRED, Verdict.ORDER_CONFLICT):
            return "start a new order"
        if result.failed_lines and result.verdict != Verdict.LIMIT_EXCEEDED:
            shortages = self.ledger.check_stock(lines=lines, **options).shortages
            return ", ".join(f"only {each.available} {each.sku} left" for each in shortages) or "not enough stock"
        return f"cannot order: {result.message}"

    # ---- Payment ----

    def on_payment_succeeded(self, order_id: str) -> str:
        self.orders.load_or_add(Order(order_id, "review", cart={}, charged={}))  # in case the order is unknown
        while (order := self.orders.load(order_id)).paid_at is None:
            self.orders.update(order, status=self.after_payment(order), paid_at=datetime.now(UTC).isoformat())
        return self.settle(order_id)

    def after_payment(self, order: Order) -> str:
        if order.status == "new":
            return "paid"
        if order.status == "closed":
            return "releasing"  # leads to a refund, unless staff have sold the order since it was closed
        return order.status

    def sell(self, order: Order) -> str:
        assert order.paid_at is not None
        paid_at = datetime.fromisoformat(order.paid_at)
        result = self.secure(order, request_id=f"payment-{order.id}", requested_at=paid_at)
        has_ended = self.ledger.get_order(order_id=order.id).order.state in ENDED
        if result.ok:
            return "refund" if has_ended else "ship"
        return "refund" if has_ended and result.verdict in UNITS_GONE else "review"

    def secure(self, order: Order, **request: Any) -> pb.CommandResult:
        """Makes the units the customer's, so that they no longer expire."""
        return self.ledger.deduct_all(order_id=order.id, reacquire=True, **request)

    # ---- Giving up ----

    def give_up(self, order_id: str) -> str:
        order = self.orders.load(order_id)
        if order.status == "new":
            self.orders.update(order, status="releasing")
        return self.settle(order_id)

    def release(self, order: Order) -> str:
        result = self.ledger.release_all(order_id=order.id, unless_confirmed=True)
        if result.order_state not in ENDED:  # staff have confirmed or sold the order
            return "review"
        return "refund" if order.paid_at else "closed"

    def refund(self, order: Order) -> str:
        self.send_refund(order.id, idempotency_key=order.id)
        return "refunded"

    # ---- Dispatch ----

    def dispatch(self, order_id: str) -> bool:
        order = self.orders.load(order_id)
        if order.status != "ship":
            return False
        if self.secured_units(order) == order.cart:
            return self.orders.update(order, status="shipped")
        self.orders.update(order, status="review")
        return False

    def secured_units(self, order: Order) -> Units:
        in_ledger = self.ledger.get_order(order_id=order.id).order
        if not self.is_secured(in_ledger):
            return {}
        units: Counter[str] = Counter()
        for line in in_ledger.lines:  # one for each SKU and warehouse
            units[line.sku] += line.open + line.deducted - line.returned
        return {sku: quantity for sku, quantity in units.items() if quantity > 0}

    def is_secured(self, in_ledger: pb.Order) -> bool:
        return bool(in_ledger.state == pb.Order.DEDUCTED)

    # ---- Cancellation ----

    def cancel(self, order_id: str) -> str:
        self.give_up(order_id)  # also completes a pending sale, which must not follow the Cancel
        while (order := self.orders.load(order_id)).status in ("ship", "review"):
            if self.orders.update(order, status="cancelling"):
                break
        return self.settle(order_id)

    def restock(self, order: Order) -> str:
        result = self.ledger.cancel(order_id=order.id)
        if result.verdict == Verdict.ORDER_CONFLICT:  # staff have confirmed it, so its sold units may have shipped
            self.ledger.release_all(order_id=order.id, reason="PARTLY_SHIPPED")
            return "review"
        result.raise_for_verdict()
        return "refund" if order.paid_at else "closed"

    # ---- Review ----

    def approve(self, order_id: str, status: str = "ship") -> str:
        """Ends a review. The units that the order has in the ledger become its cart."""
        order = self.orders.load(order_id)
        if order.status != "review" or not order.paid_at:
            raise ValueError(f"{order_id} is not a paid order in review")
        units = self.secured_units(order)
        if not units or Counter(units) - Counter(order.charged):
            raise ValueError(f"{order_id} has secured {units}, and paid for {order.charged}; correct it or cancel it")
        self.orders.update(order, status=status, cart=units)
        return self.settle(order_id)

    def refund_difference(self, order: Order) -> None:
        dropped = dict(Counter(order.charged) - Counter(order.cart))
        self.send_refund(order.id, idempotency_key=f"{order.id}/difference", units=dropped)
        self.orders.update(order, charged=order.cart)


def demonstrate(shop_class: type[Shop], database: str) -> None:
    endpoints = os.environ.get("HOLDFAST_ENDPOINTS", "127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072")
    with holdfast.Client(endpoints) as ledger:
        shop = shop_class(ledger, Orders(database))
        shop.resume()
        ledger.set_stock(sku="DEMO-TEAPOT", on_hand=10).raise_for_verdict()
        order_id = uuid.uuid4().hex
        print("checkout:", shop.begin_checkout(order_id, {"DEMO-TEAPOT": 2}))
        print("payment:", shop.on_payment_succeeded(order_id))
        print("dispatch:", shop.dispatch(order_id))


if __name__ == "__main__":
    demonstrate(Shop, "shop.db")
