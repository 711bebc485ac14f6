"""Every stage at which an order of five units can be cancelled, and every way to cancel it."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import listed_orders
from listed_orders import Order
from shops import CHECKED, Shop, new_order

from cluster import reserve

EVENTS = listed_orders.EVENTS + "ForcedParcel = ship force=yes\nLatePayment = deduct reacquire=yes\n"
REBACK = "/Inventory/Reback"
PARTLY_SHIPPED, SHIPPED = "partly shipped order cancelled", "shipped order cancelled"


def event(name, units=5):
    def step(order):
        result = order.event(name, [(order.products[0], units)])
        assert result.startswith("Stock"), (name, result)

    return step


def expire(answer=None):
    """With an answer, the late check covers the order."""

    def step(order):
        if answer is not None:
            order.id = new_order(CHECKED)
            order.shop.answers[order.id] = answer
        order.shop.ledger.Reserve(reserve(order.id, (str(order.products[0]), 5), ttl={"nanos": 10**6}))
        order.shop.wait_for_state("EXPIRED", order.id)

    return step


CONFIRM, PAY = event("PaidOrder"), event("OrderPaid")
RESTOCKED = {
    "sold": (event("OrderCreated"),),
    "deducted at payment": (event("inventory_lock"), PAY),
    "confirmed": (CONFIRM,),
    "shipped and returned": (CONFIRM, event("Parcel"), event("Refund")),
    "deducted by the late check": (expire("deduct"), PAY),
    "confirmed by the late check, and deducted at payment": (expire("confirm"), PAY),
    "reacquired by its payment": (expire(), event("LatePayment")),
    "reacquired, and returned in part": (expire(), event("LatePayment"), event("Refund", 1)),
}
TWO_HAVE_SHIPPED = {
    "partly shipped": (CONFIRM, event("Parcel", 2)),
    "the rest was released": (CONFIRM, event("Parcel", 2), event("inventory_release", 3)),
    "a parcel was reported after the release": (CONFIRM, event("inventory_release"), event("ForcedParcel", 2)),
    "reacquired and partly shipped": (expire("confirm"), event("OrderConfirmed"), event("Parcel", 2)),
}
ALL_HAVE_SHIPPED = {
    "shipped in parcels": (CONFIRM, event("Parcel", 2), event("Parcel", 3)),
    "deducted at dispatch": (event("inventory_lock"), event("OrderConfirmed"), PAY),
    "shipped without the released units": (CONFIRM, event("inventory_release", 3), event("Parcel", 2)),
}
STAGES = RESTOCKED | TWO_HAVE_SHIPPED | ALL_HAVE_SHIPPED

# Each returns "OK" or the reason of the failure.
BY_EVENT = {
    "event": lambda order: order.event("OrderCanceled").replace("StockReleased", "OK"),
    "event with lines": lambda order: order.event("OrderClosed", order.all).replace("StockReleased", "OK"),
}
BY_CALL = {
    "Reback": lambda order: str(order.goods(REBACK, order.all)).replace("200", "OK"),
    "Reback with a key": lambda order: str(order.goods(REBACK, [], order.id)).replace("200", "OK"),
}
WAYS = BY_EVENT | BY_CALL


def open_shop(case, **options):
    return Shop(case, events=EVENTS, **{"ahead_s": 0} | options)


def order_at(shop, stage):
    order = Order(shop, 5)
    for step in STAGES[stage]:
        step(order)
    return order


def cancel(order, way):
    """Returns the result, and the units that are then sold and held."""
    return WAYS[way](order), *order.taken()[0]
