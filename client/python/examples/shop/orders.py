"""The shop's order database. It has no rules of its own, so you can replace SQLite with your database.

Each statement must commit at once, outside any transaction of your driver or framework. A rollback cannot take back a
parcel or a refund, so an order could get both. docs/guides/order-database.md shows how with psycopg and Django.
"""

import dataclasses
import json
import sqlite3
import threading
from typing import Any

Units = dict[str, int]  # a quantity for each SKU
IDLE = ("new", "closed", "ship", "shipped", "refunded")  # the statuses that need neither a step nor a review


@dataclasses.dataclass(frozen=True)
class Order:
    id: str
    status: str
    cart: Units  # the units to ship
    charged: Units  # the units that the customer pays for; more than the cart if staff have dropped some
    paid_at: str | None = None  # when the shop learned of the payment
    version: int = 0  # rises with each update


def to_row(order: Order) -> dict[str, Any]:
    cart, charged = json.dumps(order.cart, sort_keys=True), json.dumps(order.charged, sort_keys=True)
    return {**vars(order), "cart": cart, "charged": charged}


def from_row(row: sqlite3.Row) -> Order:
    return Order(**dict(row, cart=json.loads(row["cart"]), charged=json.loads(row["charged"])))


class Orders:
    """Threads can share one instance, and processes can share the file. Each statement commits at once."""

    def __init__(self, path: str) -> None:
        self.lock = threading.Lock()
        self.db = sqlite3.connect(path, isolation_level=None, check_same_thread=False)
        self.db.row_factory = sqlite3.Row
        self.write(
            "CREATE TABLE IF NOT EXISTS orders"
            " (id TEXT PRIMARY KEY, status TEXT, cart TEXT, charged TEXT, paid_at TEXT, version INTEGER)"
        )

    def read(self, query: str, **values: Any) -> list[Order]:
        with self.lock:
            return [from_row(row) for row in self.db.execute(query, values)]

    def write(self, statement: str, **values: Any) -> bool:
        with self.lock:
            return self.db.execute(statement, values).rowcount == 1

    def load(self, order_id: str) -> Order:
        found = self.read("SELECT * FROM orders WHERE id = :id", id=order_id)
        if not found:
            raise LookupError(f"there is no order {order_id}")
        return found[0]

    def load_or_add(self, order: Order) -> Order:
        statement = (
            "INSERT INTO orders VALUES (:id, :status, :cart, :charged, :paid_at, :version) ON CONFLICT DO NOTHING"
        )
        self.write(statement, **to_row(order))
        return self.load(order.id)

    def update(self, order: Order, **changes: Any) -> bool:
        """Stores the changes and returns True, unless the order has changed since it was loaded."""
        return self.write(
            "UPDATE orders SET status = :status, cart = :cart, charged = :charged, paid_at = :paid_at,"
            " version = version + 1 WHERE id = :id AND version = :version",
            **to_row(dataclasses.replace(order, **changes)),
        )

    def unfinished(self) -> list[Order]:
        """Returns the orders that wait for a step, a review or a partial refund."""
        return self.read(f"SELECT * FROM orders WHERE status NOT IN {IDLE} OR (status = 'shipped' AND charged != cart)")
