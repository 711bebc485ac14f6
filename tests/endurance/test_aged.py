#!/usr/bin/python3
"""Runs a few small days of aged.py. It fails if a read is missing there, or a node does not compact after a flush."""

import aged
import aged_reads
import harness


class Aged(harness.TestCase):
    def test_every_read_is_measured(self):
        with aged.new_node(days_ago=3) as probed:
            report = aged.age(probed, days=3, daily_orders=200)
            probed.cluster.check_sound()
        self.assertEqual(report["orders"], 600)
        self.assertGreater(report["daily"][-1]["compaction_bytes"], 0)
        measured = {name.split()[0] for name, times in report["aged_and_compacted_page_ms"].items() if min(times) > 0}
        self.assertEqual(measured, aged_reads.all_reads())


if __name__ == "__main__":
    harness.main()
