"""Hard cases for the payment code of the checkout and outbox guides. test_samples.py runs them after a guide's samples."""

import datetime
import itertools
import time
import types

SHIP, REFUND, REVIEW = "ship", "refund", "review"


def check(ledger, deliver):
    """`deliver(order_id, created)` runs the guide's code as if it had never stored a result, and returns its decision."""
    now = int(time.time())

    def expect(order_id, decision, created=now):
        for delivery in ("first", "duplicate"):
            found = deliver(order_id, created)
            assert found == decision, f"{order_id}, {delivery} delivery: {found}, expected {decision}"

    def hold(order_id, sku, quantity=1, **fields):
        ledger.reserve(order_id=order_id, lines=[{"sku": sku, "quantity": quantity}], **fields).raise_for_verdict()

    def stock_and_hold(name, on_hand=1, **fields):
        ledger.set_stock(sku=name, on_hand=on_hand).raise_for_verdict()
        hold(name, name, **fields)

    stock_and_hold("cancelled")
    expect("cancelled", SHIP)
    ledger.cancel(order_id="cancelled").raise_for_verdict()
    hold("second-buyer", "cancelled")
    expect("second-buyer", SHIP)
    expect("cancelled", REFUND)

    ledger.set_stock(sku="backorder", on_hand=1).raise_for_verdict()
    ledger.set_policy(sku="backorder", backorder_limit=5).raise_for_verdict()
    hold("backorder", "backorder", 2, allow_backorder=True)
    expect("backorder", REVIEW)

    stock_and_hold("lots")
    ledger.set_policy(sku="lots", lots_required=True).raise_for_verdict()
    expect("lots", REVIEW)

    stock_and_hold("late")
    ledger.release_all(order_id="late").raise_for_verdict()
    expect("late", SHIP)

    stock_and_hold("too-late")
    ledger.release_all(order_id="too-late").raise_for_verdict()
    hold("faster", "too-late")
    expect("too-late", REFUND)

    limits = [{"key": "ann", "maximum": 1, "until": datetime.datetime.fromtimestamp(now + 3600, datetime.UTC)}]
    stock_and_hold("limited", 5, purchase_limits=limits)
    ledger.release_all(order_id="limited").raise_for_verdict()
    hold("limited-again", "limited", purchase_limits=limits)
    expect("limited", REFUND)

    stock_and_hold("replaced")
    hold("successor", "replaced", replaces="replaced")
    expect("replaced", REVIEW)

    stock_and_hold("old")
    expect("old", REVIEW, now - 2 * 24 * 3600)
    expect("unknown", REVIEW)


def check_webhook(names):
    def deliver(order_id, created):
        return names["on_payment_succeeded"]({"id": order_id, "order_id": order_id, "created": created})

    check(names["ledger"], deliver)


def check_outbox(names):
    guide = types.SimpleNamespace(**names)

    def status(order_id):
        return guide.db.execute("SELECT status FROM orders WHERE id = ?", [order_id]).fetchone()[0]

    def deliver(order_id, created):
        requested_at = datetime.datetime.fromtimestamp(created, datetime.UTC).isoformat()
        guide.db.execute("REPLACE INTO orders VALUES (?, 'paid')", [order_id])
        row = [f"payment-{order_id}", requested_at, order_id]
        guide.db.execute("INSERT INTO outbox VALUES (?, ?, ?, 'deduct')", row)
        guide.send_outbox()
        return status(order_id)

    check(guide.ledger, deliver)

    guide.record_payment("missing")
    assert status("missing") == "review"

    guide.enqueue("", "deduct")  # invalid, and ahead of all later rows
    steps = {
        "pay": guide.record_payment,
        "cancel": guide.cancel,
        "send": lambda _: guide.send_outbox(),
        "dispatch": lambda order_id: guide.change(order_id, "ship", "shipped"),
    }
    for sequence in itertools.permutations(steps):
        name = "-".join(sequence)
        guide.ledger.set_stock(sku=name, on_hand=1).raise_for_verdict()
        guide.db.execute("INSERT INTO orders VALUES (?, 'new')", [name])
        guide.ledger.reserve(order_id=name, lines=[{"sku": name, "quantity": 1}]).raise_for_verdict()
        for step in (*sequence, "pay", "send"):
            steps[step](name)
        expected = ("shipped", 0) if name == "pay-send-dispatch-cancel" else ("refund", 1)
        assert (status(name), guide.ledger.get_stock(sku=name).stock.available) == expected, name
