#!/usr/bin/python3
"""Applies a feed while orders run, undoes it, and checks every stock level after each step."""

import feed_shop
import harness


class FeedLevels(harness.TestCase):
    def test_levels_are_exact_after_a_feed_and_its_undo(self) -> None:
        for rows in (1_000, 10_000):
            with self.subTest(rows=rows):
                cluster = self.open_cluster(1)
                feed_shop.apply_and_undo(cluster, rows)
                cluster.stop()


if __name__ == "__main__":
    harness.main()
