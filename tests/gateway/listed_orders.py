"""An order of 3+2, or of other quantities, and every way in which a shop can list a part of it."""

import re

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
from harness import wait_until
from shops import TOPIC, new_order

EVENTS = """
OrderPaid = deduct
OrderConfirmed = confirm
PaidOrder = hold-paid
Parcel = ship
Refund = return
Received = adjust
Damaged = mark as=damaged
Level = set
"""
STOCK = 100
INVENTORY = "/inventory.InventoryService/"
STOCK_SERVICE = "/inventory.StockService/"


def wait_until_acknowledged(shop):
    offset, messages = ("holdfast-events", (TOPIC, 0)), shop.broker.queues[TOPIC, 0]
    wait_until(lambda: shop.broker.offsets[offset] == len(messages), "events are not acknowledged", 60)


class Order:
    """A part is a list of (product, quantity)."""

    def __init__(self, shop, *quantities):
        self.shop, self.id = shop, new_order()
        self.all = [(shop.new_product(STOCK), quantity) for quantity in quantities or (3, 2)]
        self.products = [product for product, _ in self.all]
        self._results = 0

    def taken(self):
        """(sold, held) of each product."""
        return [(STOCK - on_hand, held) for on_hand, held in map(self.shop.stock, self.products)]

    def post(self, path, body, key=None):
        return self.shop.http("POST", path, body, {"Idempotency-Key": key} if key else {})

    def goods(self, path, part, key=None):
        """A call with a SellInfo. Returns the status."""
        goods = [{"goodsId": product, "num": quantity} for product, quantity in part]
        return self.post(path, {"orderSn": self.id, "goodsInfo": goods}, key)[0]

    def items(self, method, part, key=None):
        """A call of inventory.StockService. Returns the response."""
        items = [{"sku_id": product, "quantity": quantity} for product, quantity in part]
        return self.post(STOCK_SERVICE + method, {"order_id": self.id, "items": items}, key)[1]

    def publish(self, name, part=(), **fields):
        items = [{"sku": product, "quantity": quantity} for product, quantity in part]
        self.shop.publish(name, order_id=self.id, **({"items": items} if items else {}), **fields)

    def next_result(self):
        self._results += 1
        return self.shop.results(self.id, self._results)[self._results - 1]

    def event(self, name, part=(), **fields):
        self.publish(name, part, **fields)
        return self.next_result()

    def anonymize(self, text):
        """Removes what differs between two orders of the same kind."""
        text = re.sub(r"[0-9a-f]{32}", "HASH", text.replace(self.id, "ORDER"))
        for number, product in enumerate(self.products):
            text = re.sub(rf"\b{product}\b", f"PRODUCT{number}", text)
        return text

    def logged(self, event):
        return [line for line in self.shop.gateway.log_events(event) if line.get("order") == self.id]
