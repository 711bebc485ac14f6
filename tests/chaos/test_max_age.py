"""No read is older than its max_age while leaders are deposed by partitions.

A second run plants a bug that lets a node answer without catching up. The checker must then find reads that are too old.
"""

import re
import unittest

import chaos

RUN = ("--workload", "queries", "--nemesis", "partition-leader", "--nodes", "3", "--clients", "18", "--seed", "1")


class MaxAge(unittest.TestCase):
    def run_queries(self, name, *options):
        """Returns the exit status, the number of reads with max_age, and the number of those that were too old."""
        store = chaos.fresh_store(name)
        status, output = chaos.run(store, *RUN, "--time", "25s", "--rate", "300", *options, timeout=80)
        print(output, flush=True)
        history = (store / "latest" / "history.edn").read_text()
        self.assertTrue(re.search(r":f :stop-partition.* :packets [1-9]", history), "no partition dropped a packet")
        return status, *(int(re.findall(rf"{fact} (\d+)", output)[0]) for fact in ("bounded-reads", "beyond-max-age"))

    def test_no_read_is_too_old(self):
        status, reads, too_old = self.run_queries("valid")
        self.assertEqual((status, too_old), (0, 0))
        self.assertGreater(reads, 100)

    def test_an_old_read_is_caught(self):
        status, _, too_old = self.run_queries("planted", "--planted", "stale-read")
        self.assertEqual(status, 1)
        self.assertGreater(too_old, 0)


if __name__ == "__main__":
    chaos.skip_unless_possible()
    unittest.main()
