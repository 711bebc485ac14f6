#!/usr/bin/python3
"""Checks which stalls excuse an unknown outcome. It needs no node and no clock."""

import pathlib
import unittest

import stall_rule
from stall_rule import Interval


def explains(*stalls, end=1020, timeout=1000):
    """All times are in milliseconds since the command started."""
    intervals = [Interval(start / 1000, stop / 1000) for start, stop in stalls]
    return stall_rule.explains_unknown(intervals, Interval(0, end / 1000), timeout / 1000)


class StallRule(unittest.TestCase):
    def test_no_stall_explains_nothing(self):
        self.assertFalse(explains())

    def test_a_stall_during_the_last_attempt_must_take_nearly_all_of_it(self):
        self.assertFalse(explains((970, 979)))
        self.assertFalse(explains((960, 999)))
        self.assertTrue(explains((960, 1001)))

    def test_a_stall_may_begin_before_the_last_attempt_and_end_after_the_command(self):
        self.assertTrue(explains((800, 1100)))

    def test_stalls_during_the_last_attempt_add_up(self):
        self.assertTrue(explains((955, 977), (982, 1004)))
        self.assertFalse(explains((950, 959), (964, 973), (978, 987), (992, 1001), (1006, 1015)))

    def test_a_stall_at_another_time_explains_nothing(self):
        for stall in ((-900, 0), (100, 400), (700, 960), (1010, 1300), (1020, 2000)):
            with self.subTest(stall):
                self.assertFalse(explains(stall))

    def test_a_slow_start_moves_the_deadline(self):
        self.assertTrue(explains((1150, 1200), end=1250))

    def test_an_earlier_stall_must_outlast_an_attempt(self):
        self.assertFalse(explains((100, 580)))
        self.assertTrue(explains((100, 600)))
        self.assertFalse(explains((100, 1000), end=4020, timeout=4000))
        self.assertTrue(explains((100, 1100), end=4020, timeout=4000))

    def test_a_command_that_ends_early_did_not_reach_its_deadline(self):
        self.assertFalse(explains((200, 300), end=300))

    def test_the_constants_are_those_of_the_client(self):
        source = pathlib.Path(__file__).resolve().parents[2] / "client" / "src"
        for file, name, seconds in (
            ("retry.h", "RETRY_LAST_ATTEMPT_MS", stall_rule.LAST_ATTEMPT),
            ("retry.c", "ATTEMPT_TIMEOUT_FLOOR_MS", stall_rule.MIN_ATTEMPT_TIMEOUT),
        ):
            self.assertRegex((source / file).read_text(), rf"#define {name} +{round(seconds * 1000)}\n")


if __name__ == "__main__":
    unittest.main()
