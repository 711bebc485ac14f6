#!/usr/bin/python3
"""A month has the right figures by time of occurrence, and with a cut-off it stays closed.

usage: test_month_end.py DRIVER
"""

import collections
import itertools
import math
import random
import sys
import unittest

sys.dont_write_bytecode = True

from expected_movements import MOVEMENTS, Change, Level, without_kinds  # noqa: E402
from movement_case import HOUR, KIND, NOTHING, START, Case, timestamp  # noqa: E402
from shop import DAY  # noqa: E402

MONTH = 30 * DAY
CUT_OFF = 5 * DAY
OCCURRED = {"byOccurred": True}
CLOSED = {"byOccurred": True, "cutOff": f"{CUT_OFF // 1000}s"}


def count(name, units):
    return f"open {name} A", f"submit {name} A={units}", f"post {name}"


class Figures(Case):
    def quantities(self, *days):
        """Of A at the start of each day. The movement report must agree with the other reports."""
        found = []
        for day in days:
            period = {"since": timestamp(START + day * DAY - 1), "until": timestamp(START + day * DAY), **OCCURRED}
            closing = self.ledger.report(kind=KIND, totalsOnly=True, **period)["totals"]["movements"]["closing"]
            for kind in ("REPORT_KIND_STOCK", "REPORT_KIND_TURNOVER"):
                self.assertEqual(self.ledger.report(kind=kind, **period)["totals"]["onHand"], closing, (kind, day))
            found.append(closing)
        return found

    def test_an_undone_feed_leaves_its_month(self):
        for version, closing in ((7, 999), (8, 9)):
            self.open_at_version(version)
            self.book(1, "set A 10")
            self.book(31, "set A 1000 as-of=-2d import=wrong")
            self.book(33, "undo wrong", "set A 9 as-of=-4d import=right")
            self.book(60)
            self.assertEqual(self.quantities(28, 30, 40), [10, closing, 9])
            self.assertEqual(self.row(0, 30)["closing"], 10)

    def test_each_feed_of_one_undo_is_withdrawn_at_its_own_time(self):
        self.book(1, "set A 10")
        self.book(29, "set A 1000 as-of=-1h import=first")
        self.book(31, "set A 500 as-of=-1h import=second")
        self.book(32, "sell o A=1 occurred=-4d", "sell p A=2 occurred=-36h")
        self.book(33, "undo first", "undo second")
        self.book(60)
        self.assertEqual(self.quantities(27, 30, 32, 40), [10, 9, 7, 7])

    def test_an_undo_that_changes_no_quantity_corrects_its_month(self):
        for (version, closing), later in itertools.product(
            ((7, 999), (8, 9)),
            (["set A 9 as-of=-1h import=right"], ["set A 9"], count("c", 9), ["set A 9 as-of=-1h import=wrong"]),
        ):
            self.open_at_version(version)
            self.book(1, "set A 10")
            self.book(29, "set A 1000 as-of=-1h import=wrong")
            self.book(29.5, "sell o A=1")
            self.book(32, *later)
            self.book(33, "undo wrong")
            self.assertEqual(self.closings(**CLOSED), f"{closing} 9 9", later)
            self.assertEqual(self.quantities(28, 30, 40), [10, closing, 9], later)
            self.assertEqual(self.closings(), "999 9 9", later)

    def test_a_count_after_an_undone_feed_finds_only_the_real_loss(self):
        self.book(1, "set A 10")
        self.book(10, "set A 1000 import=wrong")
        self.book(12, "sell o A=1 occurred=-3d")
        self.book(32, *count("c", 5))
        self.book(33, "undo wrong")
        self.book(34, "sell p A=2 occurred=-25d")
        self.book(60)
        self.assertEqual(self.row(0, 30, **OCCURRED)["closing"], 7)
        self.assertEqual(self.row(30, 60, **OCCURRED), {"opening": 7, "counts": -2, "closing": 5})

    def test_a_superseded_import_is_undone_in_the_first_open_month(self):
        for first in (["set A 10"], []):
            self.open()
            self.book(1, *first)
            self.book(29, "set A 1000 as-of=-1h import=wrong")
            self.book(32, "set A 10 as-of=-1h import=right")
            self.book(40, "undo wrong")
            self.assertEqual(self.closings(**CLOSED), "1000 10 10")
            self.assertEqual(self.closings(**OCCURRED), f"{10 * len(first)} 10 10")
            self.book(101, "undo right")
            self.book(130)
            self.assertEqual(self.quantities(30, 40, 110), [10 * len(first)] * 3)

    def test_an_undo_keeps_other_observations_with_the_same_time(self):
        figures = {"right": 9, "wrong": 1000, "worse": 500}
        for undone, counted_after in itertools.product(itertools.permutations(figures), range(3)):
            self.open()
            self.book(1, "set A 50")
            self.book(31, *(f"set A {units} as-of=-2d import={name}" for name, units in figures.items()))
            self.book(31.5, "sell o A=2 occurred=-4d")
            for step, name in enumerate(undone):
                if step == counted_after:
                    self.book(32 + step, *count("c", 7))
                self.book(32.5 + step, f"undo {name}")
                kept = [48, *(units for other, units in figures.items() if other not in undone[: step + 1])]
                self.assertEqual(self.quantities(29, 30), [48, kept[-1]], (undone, counted_after, step))
            self.assertEqual(self.closings(**CLOSED), "48 7 7", (undone, counted_after))

    def test_an_undo_keeps_a_set_or_unchanged_feed_with_the_same_time(self):
        for kept in ("set A 9 as-of=-2d", "set A 50 as-of=-2d import=unchanged"):
            self.open()
            self.book(1, "set A 50")
            self.book(31, kept, "set A 1000 as-of=-2d import=wrong")
            self.book(32, *count("c", 9))
            self.book(33, "undo wrong", "sell o A=2 occurred=-6d")
            self.assertEqual(self.quantities(29, 30, 33), [48, int(kept.split()[2]), 9], kept)

    def test_an_undone_observation_does_not_return_after_another_undo(self):
        third = "set A 7 as-of=-1h import=third"
        for later in (
            [third, "undo third"],
            [third, "set A 7 as-of=-30m import=fourth", "undo third", "undo fourth"],
        ):
            self.open()
            self.book(1, "set A 10")
            self.book(29, "set A 1000 as-of=-1h import=first")
            self.book(31, "set A 1000 as-of=-1h import=second")
            self.book(32, "undo first")
            self.book(33, *later)
            self.book(34, "sell o A=2 occurred=-7d")
            self.assertEqual(self.quantities(30, 32), [8, 1000], later)

    def test_an_undone_feed_that_changed_nothing_closes_as_if_never_imported(self):
        feed, twin = ((29, f"set A 10 as-of=-1h import={name}") for name in ("stale", "twin"))
        undo, undo_twin = (33, "undo stale"), (33, "undo twin")
        sale, counted = (30, "sell o A=2 occurred=-2d"), (32, *count("c", 8))
        unchanged, changed = ((32, f"set A {units} as-of=-1h import=next") for units in (10, 8))
        late_sale = (32.5, "sell o A=2 occurred=-108h")
        for first_closing, steps in (
            (8, [feed, sale, counted, undo]),
            (10, [feed, twin, sale, counted, undo]),
            (10, [feed, twin, sale, counted, undo_twin]),
            (10, [feed, (29, "set A 10 as-of=-1h"), sale, counted, undo]),
            (8, [feed, twin, sale, counted, undo, undo_twin]),
            (8, [feed, twin, sale, counted, undo_twin, undo]),
            (8, [feed, sale, (30, "set A 10 as-of=-25h import=twin"), unchanged, undo, undo_twin]),
            (8, [feed, (29, "set A 99 as-of=-1h import=twin"), sale, counted, undo, undo_twin]),
            (8, [feed, sale, undo]),
            (8, [feed, sale, unchanged, undo]),
            (8, [feed, counted, undo, (34, "sell o A=2 occurred=-6d")]),
            (8, [feed, changed, late_sale, undo]),
            (8, [(28.5, "set A 10 as-of=-24h import=earlier"), feed, changed, late_sale, undo]),
        ):
            undone = [step[1].split()[1] for step in steps if step[1].startswith("undo")]
            kept = [step for step in steps if not step[1].endswith(tuple(undone))]
            closings = []
            for played in (steps, kept):
                self.open()
                for step in ((1, "set A 10"), *played, (100,)):
                    self.book(*step)
                closings.append(self.closings(**OCCURRED))
                self.assertEqual(self.quantities(30), [first_closing], played)
            self.assertEqual(*(closing.replace("~", "") for closing in closings), steps)

    def test_an_undone_feed_that_changed_nothing_is_marked_if_it_followed_another(self):
        sale, changed = (30, "sell o A=2 occurred=-2d"), (32, "set A 8 as-of=-1h import=next")
        for (earlier, closings), later in itertools.product(
            (([], "8 8 8"), (["set A 10 as-of=-12h import=earlier"], "8~ 8~ 8")),
            ([sale, (32, *count("c", 8))], [sale, changed], [changed, (32.5, "sell o A=2 occurred=-108h")]),
        ):
            self.open()
            self.book(1, "set A 10")
            self.book(29, *earlier, "set A 10 as-of=-1h import=stale")
            for step in (*later, (33, "undo stale"), (100,)):
                self.book(*step)
            self.assertEqual(self.closings(**OCCURRED), closings, later)

    def test_feeds_that_are_undone_newest_first_include_no_later_upload(self):
        self.book(1, "set A 10")
        self.book(29, "set A 10 as-of=-2h import=first", "set A 99 as-of=-1h import=second")
        self.book(30, "undo second", "undo first")
        self.book(32, *count("c", 8))
        self.book(33, "sell o A=2 occurred=-5d")
        self.book(100)
        # The report cannot rule out an earlier feed without a row, so it marks the figures.
        self.assertEqual(self.closings(**OCCURRED), "8~ 8~ 8")

    def test_a_feed_that_only_an_undo_names_is_withdrawn(self):
        self.book(1, "set A 10")
        self.book(29, "set A 10 as-of=-3h import=first", "set A 10 as-of=-1h import=second")
        self.book(30, "sell o A=1 occurred=-26h", "undo second", "undo first")
        self.book(32, *count("c", 7))
        self.book(33, "sell p A=2 occurred=-5d")
        self.book(100)
        self.assertEqual(self.closings(**OCCURRED), "7~ 7~ 7")

    def test_an_undone_first_import_leaves_no_opening(self):
        self.book(31, "set A 1000 as-of=-1h import=wrong", "adjust A +2 occurred=-9d")
        self.book(33, "undo wrong")
        self.book(60)
        self.assertEqual(self.quantities(25, 32, 40), [2, 2, 2])

    def test_later_observations_do_not_move_an_offset(self):
        for later in (count("again", 10), ["set A 10 as-of=-1h import=feed"], ["set A 10"], ["set A 4"]):
            self.open()
            self.book(1, "set A 10")
            self.book(29, *count("c", 10))
            self.book(32, "sell o A=2 occurred=-4d")
            self.assertEqual(self.quantities(30), [10])
            self.book(35, *later)
            self.assertEqual(self.quantities(30), [10])
            self.assertEqual(self.row(0, 30, **OCCURRED), {"sets": 10, "sales": -2, "counts": 2, "closing": 10})

    def test_an_offset_finds_a_count_behind_feeds(self):
        self.book(1, "set A 10")
        self.book(29, *count("c", 10))
        self.book(31, "set A 10 as-of=-1h import=unchanged")
        self.book(32, "set A 7 as-of=-1h import=changed")
        self.book(33, "sell o A=2 occurred=-5d")
        self.assertEqual(self.quantities(30, 33), [10, 7])
        self.assertEqual(self.row(0, 30, **OCCURRED)["counts"], 2)

    def test_late_damage_revises_only_the_figures_that_left_it_out(self):
        net, whole = "set A 8 net-unsellable", "set A 10"
        stated = "set A 8 net-unsellable damaged=2"
        for first, second in itertools.permutations((net, whole, stated), 2):
            self.open()
            self.book(1, "set A 10")
            self.book(29, f"{first} as-of=-1h import=first")
            self.book(32, f"{second} as-of=-1h import=second")
            self.book(33, "mark A 2 from=sellable as=damaged occurred=-6d")
            self.assertEqual(self.closings(**CLOSED), "10 10 10", (first, second))
            self.assertEqual(self.quantities(28, 30, 33), [10, 10, 10], (first, second))

    def test_a_late_shipment_revises_the_figures_that_knew_its_order(self):
        for known in ("", "orders-until=-27d"):
            self.open()
            self.book(1, "set A 10")
            self.book(5, "reserve o A=2 confirm")
            self.book(29, f"set A 8 net-confirmed {known} as-of=-1h import=first")
            self.book(32, "set A 7")
            self.book(33, "deduct o occurred=-6d")
            self.assertEqual(self.closings(**CLOSED), "8 7 7", known)

    def test_a_count_takes_over_the_revision_of_a_feed_that_it_overrules(self):
        self.book(1, "set A 10", "reserve o A=2 confirm")
        self.book(20, "set A 7")
        self.book(31, "set A 5 net-confirmed as-of=-1h import=unchanged")
        self.book(32, "deduct o occurred=-20d")
        self.book(33, "set A 9 as-of=-4d")
        self.book(60)
        self.assertEqual(self.quantities(25, 30, 40), [7, 9, 9])

    def test_late_marks_remove_the_units_that_were_assumed_for_them(self):
        self.book(1, "set A 10 net-unsellable")
        self.book(29, "mark A 2 force from=damaged as=sellable occurred=-1h")
        self.book(32, "mark A 2 from=sellable as=damaged occurred=-5d")
        self.assertEqual(self.closings(**CLOSED), "10 10 10")

    def test_late_marks_remove_the_units_that_a_figure_assumed_for_them(self):
        self.book(1, "set A 10")
        self.book(31, "mark A 2 force from=damaged as=sellable occurred=-1h")
        self.book(32, "set A 10 net-unsellable as-of=-4d import=feed")
        self.book(33, "mark A 2 from=sellable as=damaged occurred=-4d")
        self.assertEqual(self.closings(**CLOSED), "10 10 10")

    def test_a_late_feed_replaces_the_units_that_were_assumed_after_it(self):
        self.book(1, "set A 10 net-unsellable")
        self.book(31, "mark A 2 force from=damaged as=sellable occurred=-1h")
        self.book(32, "set A 10 as-of=-4d import=feed")
        self.assertEqual(self.closings(**CLOSED), "10 10 10")

    def test_late_marks_reach_the_figure_that_preceded_their_assumption(self):
        for days, later in itertools.product((6, 2), ([], ["set A 10"], ["set A 10 net-unsellable"])):
            self.open()
            self.book(1, "set A 10")
            self.book(29, f"set A {8 if days == 6 else 10} net-unsellable")
            self.book(32, "mark A 2 force from=damaged as=sellable occurred=-1h")
            self.book(32.5, *later)
            self.book(33, f"mark A 2 from=sellable as=damaged occurred=-{days}d")
            self.assertEqual(self.closings(**CLOSED), "10 10 10", (days, later))
            self.assertEqual(self.quantities(30, 32, 40), [10, 10, 10], (days, later))

    def test_marks_that_are_never_reported_leave_a_quantity_estimated(self):
        """The shelf had 10 units on day 30 if they were damaged before the figure, and 8 if after it."""
        self.book(1, "set A 8")
        self.book(29, "set A 8 net-unsellable")
        self.book(32, "mark A 2 force discard from=damaged occurred=-1h")
        self.assertEqual(self.closings(**CLOSED), "10~ 8~ 8")

    def test_a_late_movement_revises_the_figures_that_left_its_lot_out(self):
        figures = {
            "net": "6 net-unsellable",
            "omitted": "6 by-lot lot=L2:6",
            "unnamed": "8 by-lot lot=L2:6",
            "listed": "8 by-lot lot=L1:2 lot=L2:6",
            "whole": "8",
        }
        for first, second in itertools.product(figures, repeat=2):
            self.open()
            self.book(1, "set A 11 lot=L1:4 lot=L2:7", "block A L1")
            self.book(29, f"set A {figures[first]} as-of=-1h import=first")
            self.book(32, f"set A {figures[second]} as-of=-1h import=second")
            self.book(33, "adjust A -2 lot=L1:2 occurred=-6d", "adjust A -1 lot=L2:1 occurred=-6d")
            self.assertEqual(self.closings(**CLOSED), "8 8 8", (first, second))
            self.assertEqual(self.quantities(28, 30, 33), [8, 8, 8], (first, second))

    def test_a_lot_is_left_out_only_while_it_was_blocked(self):
        for blocked, unblocked, figure in ((20, 31, 5), (20, 28, 7), (30, 31, 7)):
            self.open()
            self.book(1, "set A 10 lot=L1:4 lot=L2:6")
            steps = {blocked: "block A L1", unblocked: "unblock A L1", 29: f"set A {figure} net-unsellable"}
            for day, step in sorted(steps.items()):
                self.book(day, step)
            self.book(32, "set A 7")
            self.book(33, "adjust A -2 lot=L1:2 occurred=-6d", "adjust A -1 lot=L2:1 occurred=-6d")
            for day in (50, 52, 54):  # the lot's record forgets the first recall
                self.book(day, "block A L1")
                self.book(day + 1, "unblock A L1")
            self.assertEqual(self.closings(**CLOSED), "7 7 7", (blocked, unblocked))

    def test_a_late_delivery_first_repays_the_deficit_of_a_left_out_lot(self):
        self.book(1, "set A 6 lot=L2:6", "lot A L1", "block A L1")
        self.book(28, "sell o A=2 force lot=L1:2")
        self.book(29, "set A 6 by-lot lot=L2:6")
        self.book(32, "set A 9 by-lot lot=L1:3 lot=L2:6")
        self.book(33, "adjust A +5 force lot=L1:5 occurred=-6d")
        self.assertEqual(self.closings(**CLOSED), "9~ 9~ 9")

    def test_a_guessed_overlap_is_estimated_until_the_next_count(self):
        """Equal commands for two shelves: the damaged units are in the blocked lot (8), or in the other (10)."""
        for shelf in (8, 10):
            self.open()
            self.book(1, "set A 10 lot=L1:4 lot=L2:6", "block A L1")
            self.book(29, "set A 4 net-unsellable damaged=2")
            self.book(70, "reserve o A=1")
            for basis in (OCCURRED, {}):
                self.assertEqual(self.closings(**basis), "8~ 8~ 8~")
            self.book(101, *count("c", shelf))
            self.book(130)
            for basis in (OCCURRED, {}):
                mark = {"estimatedLevels": 1} if shelf != 8 else {}  # a count of 8 confirms the guess
                self.assertEqual(self.row(60, 90, **basis), {"opening": 8, "closing": 8} | mark)
                self.assertEqual(self.row(110, 120, **basis), {"opening": shelf, "closing": shelf})

    def test_a_total_that_rests_on_forgotten_lots_of_marks_is_estimated(self):
        self.book(1, "set A 13 lot=L1:2 lot=L2:11", "block A L2")
        self.book(2, "mark A 3 from=sellable as=damaged lot=L1:2 lot=L2:1")
        self.book(2, "mark A 2 from=sellable as=inspection lot=L2:2")
        self.book(20, "set A 10 by-lot lot=L1:0 lot=L2:10")
        self.book(25, "set A 0 net-unsellable as-of=-1h import=feed")
        self.book(26, "mark A 3 force discard from=damaged occurred=-10d lot=L1:2 lot=L2:1")
        self.book(27, "mark A 2 force discard from=inspection occurred=-5d lot=L2:2")
        for basis in (CLOSED, {}):
            self.assertEqual(self.closings(**basis), "7~ 7~ 7~")  # the shelf has 8

    def test_net_figures_and_late_damage_in_any_order(self):
        for seed in range(20):
            draw, level = random.Random(seed), Level()
            self.open()
            for day in range(1, 20):
                now = START + day * DAY
                if day == 1 or draw.random() < 0.5:
                    units, is_net = 1000 * day, draw.random() < 0.5
                    self.book(day, f"set A {units} {'net-unsellable' * is_net}")
                    level.observe("sets", units, now, now, is_net=is_net)
                else:
                    units, hours = draw.randint(1, 5), 24 * draw.randrange(day - 1) + 12
                    self.book(day, f"mark A {units} from=sellable as=damaged occurred=-{hours}h")
                    level.move(Change("adjustments", 0, now, now - hours * HOUR, marked=units))
            self.book(40)
            for first, (request, cut_off) in itertools.product(range(0, 20, 4), ((OCCURRED, 0), (CLOSED, CUT_OFF))):
                period = START + first * DAY, START + (first + 4) * DAY
                expected = level.summary(*period, by_occurred=True, cut_off=cut_off)
                self.assertEqual(self.rows(*period, **request)["A", 1], expected, (seed, first, cut_off))

    def test_late_sales_reduce_the_loss_that_a_count_found(self):
        self.book(1, "set A 500")
        self.book(10, *count("c", 400))
        self.book(11, "sell o A=60 occurred=-2d")
        common = {"opening": 500, "sales": -60, "closing": 400}
        self.assertEqual(self.row(2, 12, **OCCURRED), common | {"counts": -40})
        self.assertEqual(self.row(2, 12), common | {"counts": -100, "offsets": 60})
        self.assertEqual(self.ledger.report(kind="REPORT_KIND_ACCURACY")["totals"]["accuracy"]["unitsShort"], 40)

    def test_discarded_and_lost_units_count_when_that_occurred(self):
        destroyed = {"returns": 2, "deliveries": 7, "writeOffs": -9, "lostInTransit": 4}
        for version in (7, 8):
            self.open_at_version(version)
            self.book(1, "set A 100", "sell o A=2", "ship po A=7 to=1 outside", "ship t A=10 to=2", "receive t A=6")
            self.book(29, *count("c", 88))
            self.book(33, "return o discard occurred=-5d", "receive po discard occurred=-5d")
            self.book(33, "recall t lost occurred=-5d")
            months = [self.row(first, end, **OCCURRED) for first, end in ((2, 30), (30, 34))]
            unchanged = {"opening": 88, "closing": 88}
            self.assertEqual(months[:: 1 if version == 8 else -1], [unchanged | destroyed, unchanged])
            self.assertEqual(self.row(30, 34), unchanged | destroyed)
            december = {"since": timestamp(START), "until": timestamp(START + MONTH), **OCCURRED}
            returned = self.ledger.report(kind="REPORT_KIND_BEST_SELLERS", **december)["totals"]["returned"]
            self.assertEqual(returned, 2 if version == 8 else 0)

    def test_losses_in_transit_are_at_the_source(self):
        self.book(1, "set A 10", "ship t A=10 to=2", "receive t A=6", "ship po A=50 to=2 outside")
        self.book(3, "recall t lost", "recall po lost")
        self.assertEqual(self.row(2, 4), {"lostInTransit": 4})
        self.assertEqual(self.rows(START, START + MONTH)["A", 2], NOTHING | {"transfersIn": 6, "closing": 6})


class CutOff(Case):
    def finality(self, first_day=0, end_day=30, **request):
        period = {"since": timestamp(START + first_day * DAY), "until": timestamp(START + end_day * DAY)}
        pages = [
            self.ledger.report(kind=KIND, totalsOnly=only, **period, **CLOSED, **request) for only in (False, True)
        ]
        [answer] = {(page["isFinal"], page.get("finalAt")) for page in pages}
        return answer

    def test_late_sales_go_into_the_first_open_month(self):
        self.book(1, "set A 100")
        self.book(34, "sell o A=1 occurred=-10d")
        self.book(50, "sell p A=59 occurred=-25d")
        self.assertEqual(self.row(0, 30, **CLOSED), {"sets": 100, "sales": -1, "closing": 99})
        self.assertEqual(self.row(30, 60, **CLOSED), {"opening": 99, "sales": -59, "lateRemoved": -59, "closing": 40})
        self.assertEqual(self.row(0, 30, **OCCURRED)["sales"], -60)

    def test_the_last_millisecond_before_the_cut_off(self):
        self.book(1, "set A 100")
        for units, time in ((1, START + MONTH + CUT_OFF - 1), (2, START + MONTH + CUT_OFF)):
            self.assertFalse(self.finality()[0])
            self.ledger.send(f"at {time}")
            self.ledger.send(f"sell o{units} A={units} occurred=-20d")
        self.assertEqual((self.finality(), self.row(0, 30, **CLOSED)["sales"]), ((True, None), -1))

    def test_a_late_sale_does_not_move_an_opening_into_a_closed_month(self):
        for created in (32, 40):
            self.open()
            self.book(created, "set A 100")
            self.book(50, "sell o A=1 occurred=-25d")
            self.assertEqual(self.row(0, 30, **CLOSED), {})
            self.assertEqual(self.row(0, 30, **OCCURRED)["closing"], 100)
            self.assertEqual(self.row(30, 60, **CLOSED), {"sets": 101, "sales": -1, "lateRemoved": -1, "closing": 100})

    def test_a_late_approval_is_stated(self):
        self.book(1, "set A 100")
        self.book(29, "open c A", "submit c A=20")
        self.book(40, "post c")
        self.assertEqual(self.row(30, 60, **CLOSED), {"opening": 100, "counts": -80, "lateRemoved": -80, "closing": 20})

    def test_finality_goes_by_the_state_that_was_read(self):
        waiting = (False, timestamp(START + MONTH + CUT_OFF).replace("+00:00", "Z"))
        self.book(1, "set A 100")
        self.assertEqual(self.finality(), waiting)
        self.book(35.0001)  # an entry from before the cut-off may still be on its way
        self.assertEqual(self.finality(), waiting)
        self.book(36)
        self.assertEqual((self.finality(), self.finality(consistency="STALE")), ((True, None), waiting))
        self.book(36, "tick")
        self.assertEqual(self.finality(consistency="STALE"), (True, None))
        self.assertFalse(self.ledger.report(kind=KIND, until=timestamp(START + MONTH), **OCCURRED)["isFinal"])

    def test_later_pages_keep_the_cut_off_and_the_finality_of_the_first(self):
        request = {"kind": KIND, "until": timestamp(START + MONTH)}
        self.book(1, "set A 1", "set B 1")
        self.book(34)
        request["pageToken"] = self.ledger.report(**request, **CLOSED, maxRows=1)["nextPageToken"]
        self.book(36, "tick")
        self.assertFalse(self.ledger.report(**request, **CLOSED)["isFinal"])
        for other in (OCCURRED, OCCURRED | {"cutOff": "60s"}):
            self.assertIn("invalid page token", self.ledger.report(**request, **other)["error"])

    def test_an_offset_from_before_version_8_keeps_its_periods_open(self):
        self.open_at_version(7)
        self.book(1, "set A 10")
        self.book(29, *count("c", 10))
        self.book(32, "sell o A=2 occurred=-4d")
        self.upgrade(8)
        self.book(100, "tick")
        self.assertEqual([self.finality(day, day + 30) for day in (0, 30, 60)], [(False, None)] * 2 + [(True, None)])
        self.assertEqual(self.row(0, 30, **CLOSED)["provisionalLevels"], 1)


class Story:
    """Two warehouses whose tills, feeds, counts and transfers are reported up to three weeks late."""

    def __init__(self, ledger, seed, *, repeats_figures):
        self.ledger = ledger
        self.dice = random.Random(seed)
        self.repeats_figures = repeats_figures  # an observation may agree with the ledger
        self.levels = collections.defaultdict(Level)
        self.counts = {}  # by stock level: (id, time, units), until it is posted
        self.imports = {}  # by stock level: the id of its newest observation, if that can be undone
        self.feeds = collections.defaultdict(dict)  # by stock level and id: those that made a correction
        self.transfers = []
        self.seen = collections.Counter()
        self.now = self.late = 0

    def step(self, now):
        self.now = now
        self.late = self.dice.choice((0, self.dice.randrange(1, 4 * DAY), self.dice.randrange(1, 21 * DAY)))
        self.late = self.late if now - self.late > START else 0
        self.ledger.send(f"at {now}")
        for overdue in [key for key, (_, time, _) in self.counts.items() if time < now - 12 * DAY]:
            self.count(overdue, "")
        key = (f"S{self.dice.randrange(4 + (now - START) // (10 * DAY)):02}", self.dice.choice((1, 2)))
        actions = {self.sell: 8, self.deliver: 3, self.feed: 4, self.count: 2, self.undo: 2, self.ship: 2, self.end: 3}
        [action] = self.dice.choices(list(actions), list(actions.values()))
        (action if key in self.levels else self.create)(key, "{}@{}".format(*key))

    def move(self, step, key, *changes):
        self.ledger.send(step + (f" occurred=-{self.late}ms" if self.late else ""))
        for cause, units in changes:
            reason = "TEST" if cause == "adjustments" else ""
            self.levels[key].move(Change(cause, units, self.now, self.now - self.late, reason))

    def create(self, key, name):
        self.ledger.send(f"set {name} 50 as-of=-{self.late}ms")
        self.levels[key].observe("sets", 50, self.now, self.now - self.late)

    def sell(self, key, name):
        units = self.dice.randint(1, 9)
        self.move(f"sell o{self.now} {name}={units} force", key, ("sales", -units))
        self.seen.update(sold=units, sales_after_the_cut_off=self.late > CUT_OFF)

    def deliver(self, key, name):
        self.move(f"adjust {name} +20", key, ("adjustments", 20))

    def figure(self, key, time):
        expected = self.levels[key].quantity_at(time)
        error = self.dice.choice((-3, 2, 900, *[0, 0, 0] * self.repeats_figures))
        return expected + error if expected + error >= 0 else abs(expected) + 1

    def feed(self, key, name):
        level, time = self.levels[key], self.now - self.late
        if key not in self.counts and time > level.observations[-1].time:
            units = self.figure(key, time)
            self.imports.pop(key, None)
            if units != level.quantity_at(time):
                self.imports[key] = f"i{self.now}"
            self.ledger.send(f"set {name} {units} as-of=-{self.late}ms import=i{self.now}")
            level.observe("sets", units, self.now, time)
            if key in self.imports:
                self.feeds[key][self.imports[key]] = level.observations[-1]
            self.seen.update(feeds=1)

    def count(self, key, _):
        if key in self.counts:
            count_id, time, units = self.counts.pop(key)
            self.ledger.send(f"post {count_id}")
            self.levels[key].observe("counts", units, self.now, time)
            self.seen.update(counts=1)
        else:
            count_id, _, units = self.counts[key] = (f"c{self.now}", self.now, self.figure(key, self.now))
            self.imports.pop(key, None)
            self.ledger.send(f"open {count_id} {key[0]} in={key[1]}")
            self.ledger.send(f"submit {count_id} {key[0]}={units}")

    def undo(self, key, _):
        observations = self.levels[key].observations
        superseded = [
            (name, observations.index(feed))
            for name, feed in self.feeds[key].items()
            if feed in observations[:-1] and feed.time > self.now - 2 * MONTH
        ]
        if superseded and self.dice.random() < 0.5:
            name, position = self.dice.choice(superseded)
            self.ledger.send(f"undo {name}")
            self.levels[key].undo(self.now, position)
            self.seen.update(superseded_undos=1)
        elif key in self.imports:
            self.ledger.send(f"undo {self.imports.pop(key)}")
            self.levels[key].undo(self.now)
            self.seen.update(undos=1)

    def ship(self, key, name):
        if (key[0], 3 - key[1]) in self.levels:
            self.move(f"ship t{self.now} {name}=5 to={3 - key[1]} force", key, ("transfersOut", -5))
            self.transfers.append((f"t{self.now}", key, self.now))

    def end(self, *_):
        if not self.transfers:
            return
        transfer, source, shipped = self.transfers.pop(0)
        destination = (source[0], 3 - source[1])
        self.late = min(self.late, self.now - shipped - 2)
        ending = self.dice.choice(("received", "received", "discarded", "lost"))
        self.seen.update([ending])
        if ending == "received":
            self.move(f"receive {transfer}", destination, ("transfersIn", 5))
        elif ending == "discarded":
            self.move(f"receive {transfer} discard", destination)
            for cause, units in (("transfersIn", 5), ("writeOffs", -5)):
                self.levels[destination].discards.append(Change(cause, units, self.now, self.now - self.late))
        else:
            self.move(f"recall {transfer} lost", source)
            self.levels[source].losses.append(Change("lost", 5, self.now, self.now - self.late))


class Months(Case):
    MONTHS = 5

    def month(self, number):
        return START + number * MONTH, START + (number + 1) * MONTH

    def tell(self, seed, *, repeats_figures):
        """Returns the story, and each month's rows as they were when its cut-off passed."""
        self.open()
        story = Story(self.ledger, seed, repeats_figures=repeats_figures)
        closes = [self.month(number)[1] + CUT_OFF for number in range(self.MONTHS + 1)]
        times = story.dice.sample(range(START + HOUR, START + self.MONTHS * MONTH, 7), 1500)
        filed = []
        for now in sorted(times + closes):
            if now in closes:
                self.ledger.send(f"at {now}")
                self.ledger.send("tick")
                since, until = self.month(len(filed))
                filed.append(self.rows(since, until, maxRows=7, **CLOSED))
                period = {"since": timestamp(since), "until": timestamp(until)}
                self.assertTrue(self.ledger.report(kind=KIND, **period, **CLOSED)["isFinal"])
            else:
                story.step(now)
        return story, filed

    def check(self, story, filed, seen):
        for number, rows in enumerate(filed):
            self.assertEqual(self.rows(*self.month(number), **CLOSED), rows, number)
        for key, level in story.levels.items():
            rows = [month.get(key, NOTHING) for month in filed]
            openings = [row["opening"] for row in rows] + [level.quantity_at(math.inf)]
            self.assertEqual(openings, [0] + [row["closing"] for row in rows], key)
            for number, row in enumerate(rows):
                expected = level.summary(*self.month(number), by_occurred=True, cut_off=CUT_OFF)
                seen.update(rows=1, estimated=row["estimatedLevels"], moved_in=row["lateRemoved"] != 0)
                if not story.repeats_figures:
                    self.assertEqual(row, expected, (key, number))
                    continue
                exact = (*MOVEMENTS, "lostInTransit", *(() if row["estimatedLevels"] else ("offsets", "closing")))
                found, wanted = ([without_kinds(each)[name] for name in exact] for each in (row, expected))
                self.assertEqual(found, wanted, (key, number))
        self.assertEqual(-sum(row["sales"] for rows in filed for row in rows.values()), story.seen["sold"])

    def test_filed_months_never_change_and_equal_the_second_implementation(self):
        seen = collections.Counter()
        for seed, repeats_figures in itertools.product(range(8), (False, True)):
            with self.subTest(seed=seed, repeats_figures=repeats_figures):
                story, filed = self.tell(seed, repeats_figures=repeats_figures)
                self.check(story, filed, seen)
                seen += story.seen
        print("exercised:", dict(seen))
        kinds = "undos", "superseded_undos", "counts", "lost", "discarded", "moved_in"
        self.assertGreater(min(seen[name] for name in kinds), 100)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
