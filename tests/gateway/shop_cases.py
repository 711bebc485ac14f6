"""Stories of a shop that run against today's gateway and against a released one. Each returns the stock levels."""

import harness
from shops import CHECKED, new_order

VARIANT_EVENTS = "Placed = sell sku=variant_id\nVoided = cancel\n"


def take_units_after_the_expiry(shop):
    """Three holds are answered `expire` and paid late. The shop takes the units in three ways. The gateway restarts."""
    orders = {new_order(CHECKED): shop.new_product(10) for _ in range(3)}
    for order, product in orders.items():
        shop.hold(order, product, 3, 12)
    shop.wait_for_state("EXPIRED", *orders)
    harness.wait_until(lambda: orders.keys() <= set(shop.service.asked()), "a hold was not checked", 60)
    shop.wait_until_caught_up()
    shop.answers |= dict.fromkeys(orders, "deduct")

    subtracted, reduced, locked = orders.values()
    service, lock = "/inventory.InventoryService", new_order()
    statuses = [
        shop.http("PUT", f"/api/v1/inventory/{subtracted}", {"operation": "subtract", "quantity": 3})[0],
        shop.post(f"{service}/ReduceInventory", product_id=reduced, quantity=3),
        shop.post(f"{service}/Lock", orderSn=lock, goodsInfo=[{"goodsId": locked, "num": 3}]),
        shop.post(f"{service}/ConfirmInventoryReduce", lock_key=lock),
    ]
    assert statuses == [200] * 4, statuses
    shop.restart()
    return [shop.stock(product) for product in orders.values()]


def cancel_a_variant(shop):
    """Needs VARIANT_EVENTS."""
    order, variant = new_order(), shop.new_product(10)
    for name in ("Placed", "Voided"):
        shop.publish(name, order_id=order, items=[{"product_id": 9, "variant_id": variant, "quantity": 2}])
    assert shop.results(order, 2) == ["StockDeducted", "StockReleased"], shop.results(order)
    return [shop.stock(variant)]
