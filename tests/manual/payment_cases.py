"""Hard cases for the two checkouts of the manual. test_samples.py runs them after a guide's samples."""

import datetime
import itertools
import time
import types
from unittest import mock

import holdfast

SHIP, REFUND, REVIEW = "ship", "refunded", "review"


def check_decisions(ledger, deliver, unready):
    """`deliver(order_id, created)` runs the guide's code as if it had never stored a result, and returns its decision.

    `unready` is the decision for an order that cannot be deducted yet.
    """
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
    expect("backorder", unready)

    stock_and_hold("lots")
    ledger.set_policy(sku="lots", lots_required=True).raise_for_verdict()
    expect("lots", unready)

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


def check_sequences(guide):
    """Every order of four steps, behind an order that can never be settled."""
    guide.db.execute("INSERT INTO orders VALUES ('', '{}', 'cancelling', NULL)")
    now = datetime.datetime.now(datetime.UTC).isoformat()
    record = "UPDATE orders SET status = 'paid', paid_at = ? WHERE id = ? AND status = 'new'"
    steps = {
        "pay": lambda order_id: guide.db.execute(record, [now, order_id]),  # the webhook crashes after this
        "cancel": guide.cancel,
        "resume": lambda _: guide.resume(),
        "dispatch": guide.dispatch,
    }
    for sequence in itertools.permutations(steps):
        name = "-".join(sequence)
        guide.ledger.set_stock(sku=name, on_hand=1).raise_for_verdict()
        assert guide.begin_checkout(name, {name: 1}) == "go to payment"
        for step in sequence:
            steps[step](name)
        status = guide.on_payment_succeeded({"order_id": name})
        expected = ("shipped", 0) if name == "pay-resume-dispatch-cancel" else (REFUND, 1)
        assert (status, guide.ledger.get_stock(sku=name).stock.available) == expected, name


def check_pool(guide):
    ledger, placement = guide.ledger, {"pool": "europe", "split_lines": True}
    ledger.put_pool(pool="europe", warehouses=[1, 2]).raise_for_verdict()
    for warehouse, on_hand in ((1, 0), (2, 6)):
        ledger.set_stock(sku="CAP", warehouse=warehouse, on_hand=on_hand).raise_for_verdict()
    assert guide.begin_checkout("seven", {"CAP": 7}, **placement) == "only 6 CAP left"

    ledger.set_stock(sku="HAT", warehouse=2, on_hand=6).raise_for_verdict()  # unknown in the first warehouse
    assert guide.begin_checkout("hats", {"HAT": 7}, pool="europe") == "only 6 HAT left"

    # A late payment does not try the pool again.
    assert guide.begin_checkout("six", {"CAP": 6}, **placement) == "go to payment"
    ledger.release_all(order_id="six").raise_for_verdict()
    for warehouse, on_hand in ((1, 50), (2, 0)):
        ledger.set_stock(sku="CAP", warehouse=warehouse, on_hand=on_hand).raise_for_verdict()
    assert guide.on_payment_succeeded({"order_id": "six"}) == REFUND
    assert guide.begin_checkout("six-again", {"CAP": 6}, **placement) == "go to payment"


def expect_refusal(verdict, function, *arguments):
    try:
        function(*arguments)
    except holdfast.VerdictError as error:
        assert error.verdict_name == verdict, error
    else:
        raise AssertionError(f"expected {verdict}")


def check_sold_by_staff(guide):
    """Neither giving up nor a payment undoes what staff did, before or after the customer gave up."""
    ledger = guide.ledger
    for method, is_revived in itertools.product(("confirm", "deduct_all"), (False, True)):
        name = f"by-phone-{method}-{is_revived}"
        ledger.set_stock(sku=name, on_hand=1).raise_for_verdict()
        assert guide.begin_checkout(name, {name: 1}) == "go to payment"
        if is_revived:
            assert guide.give_up(name) == "closed"
            assert guide.begin_checkout(name, {name: 1}) == "start a new order"
        getattr(ledger, method)(order_id=name, reacquire=True).raise_for_verdict()
        assert guide.give_up(name) == ("closed" if is_revived else REVIEW)
        assert guide.on_payment_succeeded({"order_id": name}) == REVIEW
        assert ledger.get_stock(sku=name).stock.available == 0
        ledger.deduct_all(order_id=name).raise_for_verdict()
        assert guide.change(name, REVIEW, SHIP) and guide.dispatch(name)


def check_failed_refund(guide):
    """`resume` completes a cancellation, and repeats its refund until the provider accepts it."""
    guide.ledger.set_stock(sku="regret", on_hand=1).raise_for_verdict()
    assert guide.begin_checkout("regret", {"regret": 1}) == "go to payment"
    assert guide.on_payment_succeeded({"order_id": "regret"}) == SHIP
    assert guide.change("regret", SHIP, "cancelling")  # `cancel` crashes after this
    provider = mock.Mock(side_effect=[OSError("the provider is down"), None])
    with mock.patch.dict(guide.settle.__globals__, refund=provider):
        for status in ("refund", REFUND, REFUND):
            guide.resume()
            assert guide.load("regret")["status"] == status
    assert provider.call_args_list == [mock.call("regret")] * 2


def check_path(names, unready):
    guide = types.SimpleNamespace(**names)

    def deliver(order_id, created):
        paid_at = datetime.datetime.fromtimestamp(created, datetime.UTC).isoformat()
        guide.db.execute("REPLACE INTO orders VALUES (?, '{}', 'paid', ?)", [order_id, paid_at])
        return guide.on_payment_succeeded({"order_id": order_id})

    check_decisions(guide.ledger, deliver, unready)
    assert guide.on_payment_succeeded({"order_id": "missing"}) == REVIEW
    assert guide.change("missing", REVIEW, SHIP) and not guide.dispatch("missing")
    assert guide.cancel("missing") == REFUND
    check_pool(guide)
    check_sold_by_staff(guide)
    check_failed_refund(guide)
    check_sequences(guide)
    return guide


def check_deduct_at_payment(names):
    check_path(names, unready=REVIEW)


def check_deduct_at_dispatch(names):
    guide = check_path(names, unready=SHIP)
    ledger = guide.ledger
    ledger.set_stock(sku="TEA", on_hand=0).raise_for_verdict()
    ledger.set_policy(sku="TEA", backorder_limit=1, lots_required=True).raise_for_verdict()
    assert guide.begin_checkout("tea", {"TEA": 1}, allow_backorder=True) == "go to payment"
    assert guide.on_payment_succeeded({"order_id": "tea"}) == SHIP
    expect_refusal("INSUFFICIENT_STOCK", guide.dispatch, "tea")
    lots = [{"sku": "TEA", "lot": "L1", "quantity": 1}]
    ledger.adjust_stock(sku="TEA", change=1, reason="RECEIVE", lots=lots).raise_for_verdict()
    expect_refusal("LOT_REQUIRED", guide.dispatch, "tea")
    assert guide.dispatch("tea", lots)

    def release_and_deduct(**fields):
        """Staff release a unit after the first comparison. The Deduct of the rest is OK."""
        ledger.release_lines(order_id="cups", lines=[{"sku": "CUP", "quantity": 1}]).raise_for_verdict()
        return holdfast.Client.deduct_all(ledger, **fields)

    ledger.set_stock(sku="CUP", on_hand=2).raise_for_verdict()
    assert guide.begin_checkout("cups", {"CUP": 2}) == "go to payment"
    assert guide.on_payment_succeeded({"order_id": "cups"}) == SHIP
    with mock.patch.object(ledger, "deduct_all", release_and_deduct):
        assert not guide.dispatch("cups")
    assert (guide.load("cups")["status"], guide.cancel("cups")) == (REVIEW, REFUND)
    assert ledger.get_stock(sku="CUP").stock.available == 2
