#!/usr/bin/python3
"""Plays the stories of payment_story.py against the manual's two checkouts and the example shop."""

import itertools
import sys
from unittest import mock

import pages

sys.path += [str(pages.SOURCES / "tests" / folder) for folder in ("integration", "clients")]

import harness  # noqa: E402 (first: it finds grpcio and the stubs)

# isort: split
import test_mode  # noqa: E402
from payment_story import Story  # noqa: E402
from story_shops import GoShop, Guide  # noqa: E402

from cluster import Client  # noqa: E402

AT_PAYMENT, AT_DISPATCH = "Shop", "DispatchShop"
STORIES = 200 if test_mode.FULL else 25
MAX_STORIES_FOR_A_BUG = 1000
SITUATIONS = (
    *("crash", "interleaving", "delayed request", "expiry", "resale", "staff: Cancel", "staff: Release"),
    *("event after ship", "event after shipped", "event after refunded", "shipped", "refunded", "review"),
    *("staff: Confirm", "staff: Deduct", "expiry between actions", "expiry within an action"),
    *("dropped line", "review: approve", "review: cancel", "refunded difference"),
)
SITUATIONS_AT_DISPATCH = ("partial shipment", "review: mark as shipped")


class Case(harness.TestCase):
    def new_story(self, shop, *arguments):
        cluster = self.open_cluster(1)
        ledger = Client([cluster.endpoints], attempt_timeout=30)
        self.addCleanup(ledger.close)
        story = Story(ledger)
        story.shop = shop(self, cluster, story, *arguments)
        return story


class Shops(Case):
    def check(self, shop, *arguments):
        story = self.new_story(shop, *arguments)
        for seed in itertools.islice(itertools.count(test_mode.seed(1)), STORIES):
            story.play(seed)
            self.assertEqual(dict(story.violations), {})
        print(f"{STORIES} stories: {dict(sorted(story.seen.items()))}", flush=True)
        situations = SITUATIONS + (SITUATIONS_AT_DISPATCH if story.shop.deducts_at_dispatch else ())
        self.assertEqual([each for each in situations if story.seen[each] == 0], [])

    def test_deducting_at_payment(self):
        self.check(Guide, AT_PAYMENT)

    def test_deducting_at_dispatch(self):
        self.check(Guide, AT_DISPATCH)

    def test_the_go_shop(self):
        self.check(GoShop)

    def test_an_unpaid_order_that_staff_confirm_and_sell_in_part(self):
        story = self.new_story(GoShop)
        story.play(160042733)
        self.assertEqual(dict(story.violations), {})
        self.assertEqual(story.seen["returned after a partial sale"], 1)


class Bugs(Case):
    def check(self, broken_properties, shop, *arguments):
        story = self.new_story(shop, *arguments)
        for seed in range(1, MAX_STORIES_FOR_A_BUG + 1):
            story.play(seed)
            if broken_properties <= story.violations.keys():
                break
        print({name: cases[0] for name, cases in story.violations.items()}, flush=True)
        self.assertLessEqual(broken_properties, story.violations.keys())

    def test_dispatch_without_a_comparison(self):
        edit = ("if self.secured_units(order) == order.cart:\n            return", "if True:\n            return")
        self.check({"a unit is dispatched twice"}, Guide, AT_PAYMENT, edit)

    def test_trusting_the_deduct_at_dispatch(self):
        edit = (" and self.secured_units(order) == order.cart", "")
        # Staff must release a line just before the Deduct, which is rare among all the other actions.
        with mock.patch.multiple(
            Story,
            shop_actions=property(lambda story: [story.new_order, story.pay, story.dispatch]),
            ledger_actions=property(lambda story: [story.staff if story.dispatching else story.restock]),
        ):
            self.check({"unsold units are dispatched"}, Guide, AT_DISPATCH, edit)

    def test_giving_up_a_paid_order(self):
        edit = (
            'if order.status == "new":\n            self.orders.update(order, status="releasing")',
            "self.ledger.release_all(order_id=order_id)",
        )
        self.check({"a paid order is lost"}, Guide, AT_DISPATCH, edit)

    def test_giving_up_a_confirmed_order(self):
        self.check({"a sale by staff is undone"}, Guide, AT_PAYMENT, (", unless_confirmed=True", ""))

    def test_a_payment_that_cancels_an_order_in_review(self):
        edit = ("self.after_payment(order)", '"cancelling" if order.status == "review" else self.after_payment(order)')
        self.check({"a sale by staff is undone"}, Guide, AT_PAYMENT, edit)

    def test_a_refund_that_does_not_reach_the_provider(self):
        edit = ("self.send_refund(order.id, idempotency_key=order.id)", "pass")
        self.check({"a refund is lost"}, Guide, AT_PAYMENT, edit)

    def test_resuming_without_refunds(self):
        self.check({"resuming leaves an order unfinished"}, Guide, AT_PAYMENT, ("IDLE = (", "IDLE = ('refund', "))

    def test_a_refund_without_a_cancel(self):
        edit = ("self.ledger.cancel(order_id=order.id)", "pb.CommandResult(verdict=Verdict.OK)")
        self.check({"a refunded order keeps stock"}, Guide, AT_PAYMENT, edit)

    def test_a_webhook_that_ignores_the_stored_result(self):
        comment = "  # in case the order is unknown"
        edit = (comment, "\n        if (order := self.orders.load(order_id)).paid_at: self.sell(order)")
        self.check({"a stored result is decided again"}, Guide, AT_PAYMENT, edit)

    def test_an_approval_that_keeps_the_cart(self):
        self.check({"an order cannot leave review"}, Guide, AT_PAYMENT, (", cart=units", ""))

    def test_resuming_without_differences(self):
        self.check({"a difference is not refunded exactly"}, Guide, AT_PAYMENT, ("charged != cart", "FALSE"))

    def test_cancelling_shipped_units(self):
        edit = ('self.deduct_reasons(order) != {"SHOP_DISPATCH"}', "False")
        self.check({"the ledger differs from the shelf"}, Guide, AT_DISPATCH, edit)

    def test_dispatching_what_staff_have_shipped(self):
        edit = ('"SHOP_DISPATCH" in self.deduct_reasons(order) and ', "")
        self.check({"an order is dispatched twice"}, Guide, AT_DISPATCH, edit)

    def test_updates_without_optimistic_locking(self):
        self.check({"an order has two outcomes"}, Guide, AT_PAYMENT, (" AND version = :version", ""))


if __name__ == "__main__":
    harness.main()
