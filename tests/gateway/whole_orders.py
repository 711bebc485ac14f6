"""Calls and events that list all of an order or nothing, with their replies, to compare two gateways."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
from listed_orders import EVENTS, INVENTORY, Order, wait_until_acknowledged
from shops import Shop

POSTAGE = (999_999_999, 1)
LISTS = {
    "nothing": lambda _lines: [],
    "everything": lambda lines: lines,
    "a SKU twice": lambda lines: [(lines[0][0], 1), lines[1], (lines[0][0], 2)],
    "also postage": lambda lines: [*lines, POSTAGE],
    "no quantities": lambda lines: [(product, 0) for product, _ in lines],
}


def goods(path, key=None):
    def step(order, part):
        listed = [{"goodsId": product, "num": quantity} for product, quantity in part]
        return order.post(path, {"orderSn": order.id, "goodsInfo": listed}, key and order.id)

    return step


def event(name):
    def step(order, part):
        order.event(name, part)
        return order.shop.messages[order.id][-1]

    return step


def items(method):
    return lambda order, part: order.items(method, part)


def per_product(path):
    def step(order, part):
        return [order.post(path, {"order_id": order.id, "product_id": str(each), "quantity": n})[0] for each, n in part]

    return step


def whole(path):
    return lambda order, _part: order.post(path, {"order_id": order.id, "payment_id": "pay-1"})


def everything(step):
    return lambda order, _part: step(order, order.all)


SELL, LOCK = everything(goods("/Inventory/Sell")), everything(goods(INVENTORY + "Lock"))
HOLD, CREATED = everything(event("inventory_lock")), everything(event("OrderCreated"))
REBACK, UNLOCK, PAY = goods("/Inventory/Reback"), goods(INVENTORY + "Reback"), goods(INVENTORY + "Sell")
PAID, CANCELED = event("OrderPaid"), event("OrderCanceled")
STORIES = {
    "sale": (SELL, REBACK, REBACK, SELL),
    "sale with a key": (SELL, goods("/Inventory/Reback", key=True), goods("/Inventory/Reback", key=True)),
    "overtaken sale": (REBACK, SELL, REBACK),
    "held sale": (LOCK, REBACK, PAID),
    "paid lock": (LOCK, PAY, PAY, UNLOCK),
    "released lock": (LOCK, UNLOCK, UNLOCK, PAY),
    "overtaken lock": (UNLOCK, LOCK, UNLOCK),
    "rollback": (everything(items("DeductStock")), items("RollbackStock"), items("RollbackStock")),
    "shelf": (everything(per_product("/inventory/reserve")), whole("/inventory/deduct"), whole("/inventory/release")),
    "products": (everything(per_product("/api/v1/inventory/reserve")), whole("/api/v1/inventory/confirm")),
    "created": (CREATED, CANCELED, event("OrderClosed"), CREATED),
    "paid": (HOLD, event("OrderConfirmed"), PAID, PAID, everything(event("Refund")), CANCELED),
    "timed out": (HOLD, event("order_timeout"), PAID),
    "overtaken hold": (CANCELED, HOLD),
}


def switch(shop, program):
    """Restarts the shop's gateway as another program."""
    command = shop.gateway.command
    shop.drain()
    wait_until_acknowledged(shop)
    shop.gateway.kill()
    command[command.index("--address") - 1] = program
    shop.gateway.start()
    shop.drain()
    shop.gateway.wait_ready()


def open_shop(case, program):
    return Shop(case, events=EVENTS, ahead_s=0, program=program)


def play(case, first, later, steps_before):
    """Runs so many steps of every story on one program, and the rest on another. Returns the replies and the stock."""
    shop = open_shop(case, first)
    orders = {(story, listing): Order(shop) for story in STORIES for listing in LISTS}
    seen = {key: [] for key in orders}
    for number in range(max(map(len, STORIES.values()))):
        if number == steps_before:
            switch(shop, later)
        for (story, listing), order in orders.items():
            for step in STORIES[story][number : number + 1]:
                text = f"{step(order, LISTS[listing](order.all))} {order.taken()}"
                seen[story, listing].append(order.anonymize(text))
    return seen
