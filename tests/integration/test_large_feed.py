#!/usr/bin/python3
"""Stock lists and feeds that are large enough to be sorted on disk, on a real node."""

import harness
from import_case import FeedCase, text_of

ROWS = 100_003  # with SKUs of 250 bytes, these fill more than one run


class LargeFeed(FeedCase):
    def test_import_then_complete_feed(self) -> None:
        levels = {f"s{number * 7919 % ROWS:x<249}": 1 + number % 50 for number in range(ROWS)}
        self.assertEqual(self.figures(text_of(levels)), {"created": ROWS})
        missing, changed, *_ = levels
        del levels[missing]
        levels |= {changed: 99, "new": 3}
        self.assertEqual(
            self.figures(text_of(levels), "--as-of", self.moment(), "--complete"),
            {"created": 1, "changed": 1, "zeroed": 1, "unchanged": ROWS - 2},
        )
        self.assertEqual(self.levels().items() ^ levels.items(), {(missing, 0)})


if __name__ == "__main__":
    harness.main()
