#!/usr/bin/python3
"""Hard cases for the two checkouts of the manual, which are in client/python/examples/shop."""

import concurrent.futures
import datetime
import itertools
import sys
from unittest import mock

import pages

sys.path += [str(pages.SOURCES / "tests" / folder) for folder in ("integration", "clients")]

import harness  # noqa: E402 (first: it finds grpcio and the stubs)

# isort: split
from story_shops import holdfast, open_shop  # noqa: E402


def lines(**units):
    return [{"sku": sku, "quantity": quantity} for sku, quantity in units.items()]


def in_hours(hours):
    return datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=hours)


class BothCheckouts:
    def setUp(self):
        self.shop = open_shop(self, self.open_cluster(1), self.program)
        self.ledger, self.orders = self.shop.ledger, self.shop.orders
        self.shop.send_refund = self.provider = mock.Mock()
        self.shop.alert = mock.Mock()

    def stock(self, **units):
        for sku, on_hand in units.items():
            self.ledger.set_stock(sku=sku, on_hand=on_hand).raise_for_verdict()

    def available(self, sku):
        return self.ledger.get_stock(sku=sku).stock.available

    def check_out(self, order_id, cart, **options):
        self.assertEqual(self.shop.begin_checkout(order_id, cart, **options), "go to payment")

    def buy(self, order_id, cart, **options):
        self.check_out(order_id, cart, **options)
        self.assertEqual(self.shop.on_payment_succeeded(order_id), "ship")

    def store(self, order_id, **changes):
        self.assertTrue(self.orders.update(self.orders.load(order_id), **changes))

    def assert_dispatch(self, order_id, may_leave, status):
        self.assertEqual((self.shop.dispatch(order_id), self.orders.load(order_id).status), (may_leave, status))

    def assert_refunds(self, *calls):
        for _ in range(2):
            self.shop.resume()
        self.assertEqual(self.provider.call_args_list, list(calls))
        self.assertEqual(self.orders.unfinished(), [])

    def assert_difference_refunded(self, order_id, **units):
        self.assert_refunds(mock.call(order_id, idempotency_key=f"{order_id}/difference", units=units))

    def assert_refused(self, method, order_id, message):
        before = self.orders.load(order_id)
        self.assertRaisesRegex(ValueError, message, method, order_id)
        self.assertEqual(self.orders.load(order_id), before)

    def buy_and_recall(self):
        self.stock(TEA=0)
        lots = [{"sku": "TEA", "lot": "L1", "quantity": 1}]
        self.ledger.adjust_stock(sku="TEA", change=1, reason="RECEIVE", lots=lots).raise_for_verdict()
        self.buy("tea", {"TEA": 1})
        self.ledger.block_lot(sku="TEA", lot="L1", reason="RECALL").raise_for_verdict()

    def test_payments_are_decided_the_same_if_the_result_was_not_stored(self):
        ledger, now = self.ledger, in_hours(0)

        def expect(order_id, decision, paid_at=now):
            for delivery in ("first", "duplicate"):
                self.store(order_id, status="paid", paid_at=paid_at.isoformat())
                self.assertEqual(self.shop.on_payment_succeeded(order_id), decision, (order_id, delivery))

        def stock_and_hold(name, on_hand=1, **options):
            self.stock(**{name: on_hand})
            self.check_out(name, {name: 1}, **options)

        stock_and_hold("cancelled")
        expect("cancelled", "ship")
        ledger.cancel(order_id="cancelled").raise_for_verdict()
        self.check_out("second-buyer", {"cancelled": 1})
        expect("second-buyer", "ship")
        expect("cancelled", "refunded")

        self.stock(backorder=1)
        ledger.set_policy(sku="backorder", backorder_limit=5).raise_for_verdict()
        self.check_out("backorder", {"backorder": 2}, allow_backorder=True)
        expect("backorder", self.status_if_not_deductible)

        stock_and_hold("lots")
        ledger.set_policy(sku="lots", lots_required=True).raise_for_verdict()
        expect("lots", self.status_if_not_deductible)

        stock_and_hold("late")
        ledger.release_all(order_id="late").raise_for_verdict()
        expect("late", "ship")

        stock_and_hold("too-late")
        ledger.release_all(order_id="too-late").raise_for_verdict()
        self.check_out("faster", {"too-late": 1})
        expect("too-late", "refunded")

        limits = [{"key": "ann", "maximum": 1, "until": in_hours(1)}]
        stock_and_hold("limited", 5, purchase_limits=limits)
        ledger.release_all(order_id="limited").raise_for_verdict()
        self.check_out("limited-again", {"limited": 1}, purchase_limits=limits)
        expect("limited", "refunded")

        stock_and_hold("replaced")
        self.check_out("successor", {"replaced": 1}, replaces="replaced")
        expect("replaced", "review")

        stock_and_hold("old")
        expect("old", "review", in_hours(-48))
        self.shop.secure(self.orders.load("old")).raise_for_verdict()  # as staff would
        self.assertEqual(self.shop.approve("old"), "ship")
        self.assert_dispatch("old", True, "shipped")

        self.assertNotEqual(self.shop.begin_checkout("never-held", {"old": 1}), "go to payment")
        expect("never-held", "review")

    def test_a_payment_for_an_unknown_order_can_only_be_refunded(self):
        self.assertEqual(self.shop.on_payment_succeeded("missing"), "review")
        self.assert_refused(self.shop.approve, "missing", "cancel it")
        self.assertEqual(self.shop.cancel("missing"), "refunded")

    def test_every_sequence_of_four_events_behind_an_order_that_always_fails(self):
        self.shop.on_payment_succeeded("")
        self.store("", status="cancelling")

        def pay_and_crash(order_id):
            with mock.patch.object(self.shop, "settle"):
                self.shop.on_payment_succeeded(order_id)

        events = {
            "pay": pay_and_crash,
            "cancel": self.shop.cancel,
            "resume": lambda _: self.shop.resume(),
            "dispatch": self.shop.dispatch,
        }
        for sequence in itertools.permutations(events):
            name = "-".join(sequence)
            self.stock(**{name: 1})
            self.check_out(name, {name: 1})
            for event in sequence:
                events[event](name)
            expected = ("shipped", 0) if name == "pay-resume-dispatch-cancel" else ("refunded", 1)
            self.assertEqual((self.shop.on_payment_succeeded(name), self.available(name)), expected, name)
        self.shop.alert.assert_called_with("", mock.ANY)

    def test_a_pool(self):
        ledger, placement = self.ledger, {"pool": "europe", "split_lines": True}
        ledger.put_pool(pool="europe", warehouses=[1, 2]).raise_for_verdict()
        for warehouse, on_hand in ((1, 0), (2, 6)):
            ledger.set_stock(sku="CAP", warehouse=warehouse, on_hand=on_hand).raise_for_verdict()
        self.assertEqual(self.shop.begin_checkout("seven", {"CAP": 7}, **placement), "only 6 CAP left")

        ledger.set_stock(sku="HAT", warehouse=2, on_hand=6).raise_for_verdict()  # unknown in the first warehouse
        self.assertEqual(self.shop.begin_checkout("hats", {"HAT": 7}, pool="europe"), "only 6 HAT left")

        # A late payment does not try the pool again.
        self.check_out("six", {"CAP": 6}, **placement)
        ledger.release_all(order_id="six").raise_for_verdict()
        for warehouse, on_hand in ((1, 50), (2, 0)):
            ledger.set_stock(sku="CAP", warehouse=warehouse, on_hand=on_hand).raise_for_verdict()
        self.assertEqual(self.shop.on_payment_succeeded("six"), "refunded")
        self.check_out("six-again", {"CAP": 6}, **placement)

    def test_neither_giving_up_nor_a_payment_undoes_a_sale_by_staff(self):
        for method, is_revived in itertools.product(("confirm", "deduct_all"), (False, True)):
            name = f"by-phone-{method}-{is_revived}"
            self.stock(**{name: 1})
            self.check_out(name, {name: 1})
            if is_revived:
                self.assertEqual(self.shop.give_up(name), "closed")
                self.assertEqual(self.shop.begin_checkout(name, {name: 1}), "start a new order")
            getattr(self.ledger, method)(order_id=name, reacquire=True).raise_for_verdict()
            self.assertEqual(self.shop.give_up(name), "closed" if is_revived else "review")
            self.assert_refused(self.shop.approve, name, "not a paid order in review")
            self.assertEqual(self.shop.on_payment_succeeded(name), "review")
            self.assertEqual(self.available(name), 0)
            if self.program == "DispatchShop" and method == "deduct_all":
                self.assertEqual(self.shop.mark_shipped(name), "shipped")
            else:
                self.shop.secure(self.orders.load(name)).raise_for_verdict()
                self.assertEqual(self.shop.approve(name), "ship")
                self.assert_dispatch(name, True, "shipped")
        self.assert_refunds()

    def test_resume_repeats_a_refund_until_the_provider_accepts_it(self):
        self.stock(MUG=1)
        self.buy("regret", {"MUG": 1})
        self.store("regret", status="cancelling")  # `cancel` crashes after this
        self.provider.side_effect = [OSError("the provider is down"), None]
        self.shop.resume()
        self.assertEqual(self.orders.load("regret").status, "refund")
        self.assert_refunds(*[mock.call("regret", idempotency_key="regret")] * 2)

    def drop_and_approve(self, order_id, **units):
        getattr(self.ledger, self.drop_method)(order_id=order_id, lines=lines(**units)).raise_for_verdict()
        self.assert_dispatch(order_id, False, "review")
        self.assertEqual(self.shop.approve(order_id), "ship")

    def test_after_dropped_lines_the_rest_ships_and_the_difference_is_refunded(self):
        self.stock(MUG=3, CUP=1)
        self.buy("set", {"MUG": 3, "CUP": 1})
        self.drop_and_approve("set", CUP=1)
        self.drop_and_approve("set", MUG=1)
        self.assert_dispatch("set", True, "shipped")
        self.assertEqual(self.orders.load("set").cart, {"MUG": 2})
        with mock.patch.object(self.shop, "send_refund", side_effect=OSError("the provider is down")):
            self.shop.resume()
        self.assert_difference_refunded("set", MUG=1, CUP=1)

    def test_an_order_that_is_cancelled_after_a_dropped_line_is_refunded_once(self):
        self.stock(MUG=1, CUP=1)
        self.buy("set", {"MUG": 1, "CUP": 1})
        self.drop_and_approve("set", CUP=1)
        self.shop.resume()
        self.assertEqual(self.shop.cancel("set"), "refunded")
        self.assert_refunds(mock.call("set", idempotency_key="set"))
        self.assert_refused(self.shop.approve, "set", "not a paid order in review")

    def test_approval_refuses_units_that_can_expire_or_were_not_paid_for(self):
        self.stock(MUG=5)
        self.check_out("held", {"MUG": 2})
        self.ledger.deduct_lines(order_id="held", lines=lines(MUG=1)).raise_for_verdict()
        self.store("held", status="review", paid_at=in_hours(0).isoformat())
        self.assert_refused(self.shop.approve, "held", "correct it")

        self.check_out("edited", {"MUG": 1})
        self.ledger.reserve(order_id="edited", lines=lines(MUG=2), mode="SET_LINES").raise_for_verdict()
        self.shop.on_payment_succeeded("edited")
        self.assert_dispatch("edited", False, "review")
        self.assert_refused(self.shop.approve, "edited", "correct it")

    def test_an_order_that_waits_in_an_added_step_is_not_paid_again(self):
        screen = mock.Mock(side_effect=[OSError("the fraud service is down"), "ship"])
        self.shop.steps = mock.Mock(return_value={**self.shop.steps(), "screening": screen})
        self.stock(MUG=1)
        self.buy("mug", {"MUG": 1})
        self.store("mug", status="screening")
        self.assertRaises(OSError, self.shop.settle, "mug")
        self.assertEqual(self.shop.begin_checkout("mug", {"MUG": 1}), "already paid")
        self.assert_dispatch("mug", False, "screening")
        self.shop.resume()
        self.shop.alert.assert_not_called()
        self.assert_dispatch("mug", True, "shipped")

    def test_resume_reports_a_status_without_a_step(self):
        self.stock(MUG=1)
        self.buy("mug", {"MUG": 1})
        self.store("mug", status="screening")
        self.shop.resume()
        self.shop.alert.assert_called_once_with("mug", "needs attention: its status is screening")

    def test_an_order_in_review_counts_as_paid_only_between_payment_and_refund(self):
        self.stock(MUG=1)
        self.check_out("mug", {"MUG": 1})
        self.ledger.confirm(order_id="mug").raise_for_verdict()
        for event, status, answer in (
            (self.shop.give_up, "review", "start a new order"),
            (self.shop.on_payment_succeeded, "review", "already paid"),
            (self.shop.cancel, "refunded", "start a new order"),
        ):
            self.assertEqual((event("mug"), self.shop.begin_checkout("mug", {"MUG": 1})), (status, answer))

    def test_a_missing_unit_that_is_written_off_first_does_not_go_to_a_backorder(self):
        self.stock(MUG=1)
        self.ledger.set_policy(sku="MUG", backorder_limit=1).raise_for_verdict()
        self.buy("missing", {"MUG": 1})
        self.check_out("waiting", {"MUG": 1}, allow_backorder=True)
        self.ledger.adjust_stock(sku="MUG", change=-1, reason="LOST", force=True).raise_for_verdict()
        self.assertEqual(self.shop.cancel("missing"), "refunded")
        stock = self.ledger.get_stock(sku="MUG").stock
        self.assertEqual((stock.on_hand, stock.reserved, stock.shortfall, stock.backordered), (0, 0, 0, 1))

    def test_threads_share_the_shop(self):
        self.stock(MUG=10)

        def serve(order_id):
            self.shop.begin_checkout(order_id, {"MUG": 1})
            self.shop.on_payment_succeeded(order_id)
            return self.shop.dispatch(order_id)

        order_ids = [f"order-{number}" for number in range(10)]
        requests = sorted(order_ids * 4)
        with concurrent.futures.ThreadPoolExecutor(8) as threads:
            self.assertEqual(list(itertools.compress(requests, threads.map(serve, requests))), order_ids)
        self.assertEqual(self.ledger.get_stock(sku="MUG").stock.on_hand, 0)
        self.assert_refunds()


class AtPayment(BothCheckouts, harness.TestCase):
    program, drop_method, status_if_not_deductible = "Shop", "return_order_lines", "review"

    def test_a_recall_does_not_stop_a_paid_order_as_the_guide_warns(self):
        self.buy_and_recall()
        self.assert_dispatch("tea", True, "shipped")
        self.assertIn("If you use lots at all", (pages.SOURCES / "docs/guides/checkout.md").read_text())

    def test_cancelling_keeps_the_part_that_staff_have_shipped(self):
        self.stock(MUG=5)
        self.shop.begin_checkout("mugs", {"MUG": 5})
        self.ledger.confirm(order_id="mugs").raise_for_verdict()
        self.ledger.deduct_lines(order_id="mugs", lines=lines(MUG=2)).raise_for_verdict()
        for _ in range(2):
            self.assertEqual((self.shop.cancel("mugs"), self.available("MUG")), ("review", 3))
        self.ledger.return_order_all(order_id="mugs").raise_for_verdict()
        self.assertEqual((self.shop.cancel("mugs"), self.available("MUG")), ("closed", 5))

    def test_cancelling_keeps_an_order_that_staff_have_shipped_in_full(self):
        self.stock(MUG=5)
        self.shop.begin_checkout("mugs", {"MUG": 5})
        self.ledger.confirm(order_id="mugs").raise_for_verdict()
        self.ledger.deduct_all(order_id="mugs").raise_for_verdict()
        self.assertEqual((self.shop.cancel("mugs"), self.available("MUG")), ("review", 0))

    def test_cancelling_restocks_a_missing_unit(self):
        self.stock(MUG=1)
        self.buy("missing", {"MUG": 1})
        self.assertEqual((self.shop.cancel("missing"), self.available("MUG")), ("refunded", 1))


class AtDispatch(BothCheckouts, harness.TestCase):
    program, drop_method, status_if_not_deductible = "DispatchShop", "release_lines", "ship"

    def receive(self, sku, units, **fields):
        self.ledger.adjust_stock(sku=sku, change=units, reason="RECEIVE", **fields).raise_for_verdict()

    def assert_waits(self, order_id, verdict):
        self.assertRaisesRegex(holdfast.VerdictError, verdict, self.shop.dispatch, order_id)
        self.assertEqual(self.orders.load(order_id).status, "ship")

    def ship_two_of_five(self):
        self.stock(MUG=2)
        self.ledger.set_policy(sku="MUG", backorder_limit=3).raise_for_verdict()
        self.buy("mugs", {"MUG": 5}, allow_backorder=True)
        self.ledger.deduct_lines(order_id="mugs", lines=lines(MUG=2)).raise_for_verdict()

    def crash_in_dispatch(self, order_id):
        with mock.patch.object(self.orders, "update", side_effect=SystemExit):
            self.assertRaises(SystemExit, self.shop.dispatch, order_id)

    def test_a_recall_stops_a_paid_order(self):
        self.buy_and_recall()
        self.assert_waits("tea", "INSUFFICIENT_STOCK")
        self.assertEqual(self.shop.cancel("tea"), "refunded")

    def test_dispatch_waits_for_a_backorder_and_its_lots(self):
        self.stock(TEA=0)
        self.ledger.set_policy(sku="TEA", backorder_limit=1, lots_required=True).raise_for_verdict()
        self.buy("tea", {"TEA": 1}, allow_backorder=True)
        self.assert_waits("tea", "INSUFFICIENT_STOCK")
        lots = [{"sku": "TEA", "lot": "L1", "quantity": 1}]
        self.receive("TEA", 1, lots=lots)
        self.assert_waits("tea", "LOT_REQUIRED")
        self.assertTrue(self.shop.dispatch("tea", lots))

    def test_safety_stock_keeps_a_backorder_waiting(self):
        self.stock(TEA=0)
        self.ledger.set_policy(sku="TEA", backorder_limit=5, safety_stock=1).raise_for_verdict()
        self.buy("tea", {"TEA": 1}, allow_backorder=True)
        self.receive("TEA", 1)
        self.assert_waits("tea", "INSUFFICIENT_STOCK")
        self.ledger.set_policy(sku="TEA", safety_stock=0).raise_for_verdict()
        self.assert_dispatch("tea", True, "shipped")

    def test_staff_release_a_unit_just_before_the_deduct(self):
        def release_and_deduct(**fields):
            self.ledger.release_lines(order_id="cups", lines=lines(CUP=1)).raise_for_verdict()
            return holdfast.Client.deduct_all(self.ledger, **fields)

        self.stock(CUP=2)
        self.buy("cups", {"CUP": 2})
        with mock.patch.object(self.ledger, "deduct_all", release_and_deduct):
            self.assert_dispatch("cups", False, "review")
        self.assertEqual((self.shop.cancel("cups"), self.available("CUP")), ("refunded", 2))

    def test_the_rest_of_a_partly_shipped_order_ships(self):
        self.ship_two_of_five()
        self.receive("MUG", 3)
        self.assert_dispatch("mugs", True, "shipped")
        self.assert_refunds()

    def test_resume_refunds_a_unit_that_came_back_before_the_last_parcel(self):
        self.ship_two_of_five()
        self.ledger.return_order_lines(order_id="mugs", lines=lines(MUG=1)).raise_for_verdict()
        self.receive("MUG", 3)
        self.assert_dispatch("mugs", False, "review")
        self.assertEqual(self.shop.approve("mugs"), "ship")
        self.assert_dispatch("mugs", True, "shipped")
        self.assert_difference_refunded("mugs", MUG=1)

    def test_swapping_a_size(self):
        self.stock(M=1, L=1)
        self.buy("shirt", {"M": 1})
        self.store("shirt", status="review")
        self.ledger.reserve(order_id="shirt", lines=lines(L=1), mode="SET_LINES").raise_for_verdict()
        self.assert_refused(self.shop.approve, "shirt", "correct it")
        self.store("shirt", charged={"L": 1})
        self.assertEqual(self.shop.approve("shirt"), "ship")
        self.assert_dispatch("shirt", True, "shipped")
        self.assertEqual((self.available("M"), self.available("L")), (1, 0))
        self.assert_refunds()

    def test_cancelling_a_partly_shipped_order_refunds_only_the_rest(self):
        self.ship_two_of_five()
        self.assertEqual((self.shop.cancel("mugs"), self.available("MUG")), ("review", 0))
        self.assertEqual(self.shop.mark_shipped("mugs"), "shipped")
        self.assert_dispatch("mugs", False, "shipped")
        self.assert_difference_refunded("mugs", MUG=3)
        self.receive("MUG", 3)
        self.assertEqual(self.available("MUG"), 3)

    def test_an_order_that_holds_units_cannot_be_marked_as_shipped(self):
        self.ship_two_of_five()
        self.ledger.release_lines(order_id="mugs", lines=lines(MUG=1)).raise_for_verdict()
        self.assert_dispatch("mugs", False, "review")
        self.assert_refused(self.shop.mark_shipped, "mugs", "still holds units")

    def test_after_a_crash_in_dispatch_an_order_can_ship_or_be_cancelled(self):
        self.stock(MUG=2)
        for order_id in ("wanted", "unwanted"):
            self.buy(order_id, {"MUG": 1})
            self.crash_in_dispatch(order_id)
        self.assertEqual(self.ledger.get_stock(sku="MUG").stock.on_hand, 0)
        self.assert_dispatch("wanted", True, "shipped")
        self.assertEqual((self.shop.cancel("unwanted"), self.available("MUG")), ("refunded", 1))

    def test_a_crash_in_dispatch_does_not_hide_an_earlier_parcel(self):
        self.ship_two_of_five()
        self.receive("MUG", 3)
        self.crash_in_dispatch("mugs")
        self.assertEqual((self.shop.cancel("mugs"), self.available("MUG")), ("review", 0))
        self.ledger.return_order_lines(order_id="mugs", lines=lines(MUG=3)).raise_for_verdict()
        self.assertEqual(self.shop.mark_shipped("mugs"), "shipped")
        self.assert_difference_refunded("mugs", MUG=3)

    def test_an_order_that_was_shipped_in_the_console_gets_no_second_parcel(self):
        self.stock(MUG=1)
        self.buy("mug", {"MUG": 1})
        self.ledger.deduct_lines(order_id="mug", lines=lines(MUG=1), reason="SHIPPED").raise_for_verdict()
        self.assert_dispatch("mug", False, "review")
        self.assertEqual(self.shop.mark_shipped("mug"), "shipped")
        self.assert_refunds()


if __name__ == "__main__":
    harness.main()
