"""A checkout that confirms at payment, and deducts at dispatch. docs/guides/deduct-at-dispatch.md explains it.

To sell one order, start a playground and run: python dispatch_shop.py
"""

from collections.abc import Sequence
from typing import Any

from holdfast.v1 import ledger_pb2 as pb

from orders import Order
from shop import ENDED, Shop, demonstrate


class DispatchShop(Shop):
    def secure(self, order: Order, **request: Any) -> pb.CommandResult:
        return self.ledger.confirm(order_id=order.id, reacquire=True, **request)

    def is_secured(self, in_ledger: pb.Order) -> bool:
        return in_ledger.HasField("confirmed_at") or super().is_secured(in_ledger)

    def dispatch(self, order_id: str, lots: Sequence[dict[str, Any]] = ()) -> bool:
        order = self.orders.load(order_id)
        if order.status != "ship":
            return False
        if self.secured_units(order) == order.cart:
            self.ledger.deduct_all(order_id=order_id, lots=lots, reason="SHOP_DISPATCH").raise_for_verdict()
            # The Deduct is also OK if staff have shipped everything, or have just released a line.
            if "SHOP_DISPATCH" in self.deduct_reasons(order) and self.secured_units(order) == order.cart:
                return self.orders.update(order, status="shipped")
        self.orders.update(order, status="review")
        return False

    def deduct_reasons(self, order: Order) -> set[str]:
        history = self.ledger.list_history_iter(order_id=order.id)
        return {row.reason for row in history if row.op == pb.HistoryRow.DEDUCT}

    def restock(self, order: Order) -> str:
        result = self.ledger.release_all(order_id=order.id)  # first, so that no part can ship after the check
        if result.order_state not in ENDED:
            if self.deduct_reasons(order) != {"SHOP_DISPATCH"}:
                return "review"  # staff have shipped some units
            self.ledger.return_order_all(order_id=order.id)  # if this is refused, so is the Cancel
        return super().restock(order)

    def mark_shipped(self, order_id: str) -> str:
        """Ends the review of an order whose sold units have all left."""
        if self.ledger.get_order(order_id=order_id).order.state == pb.Order.ACTIVE:
            raise ValueError(f"{order_id} still holds units; release them, or approve the order to ship them")
        return self.approve(order_id, status="shipped")


if __name__ == "__main__":
    demonstrate(DispatchShop, "dispatch.db")
