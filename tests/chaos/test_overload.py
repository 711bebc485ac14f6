"""Checkouts on leaders that are slow enough to skip reservations, while the leadership moves. The run must be valid."""

import os
import re
import sys
import unittest

import chaos

SLOW_LEADER = os.path.realpath(sys.argv.pop(1))


class OverloadTest(unittest.TestCase):
    def test_skipping_keeps_the_history_valid(self) -> None:
        os.environ["SLOW_LEADER_LINE_US"] = "4000"
        store = chaos.fresh_store("overload")
        load = ("--workload", "checkout", "--clients", "200", "--rate", "2000", "--time", "45s", "--seed", "1")
        faults = ("--nodes", "3", "--nemesis", "leader-transfer,kill-leader", "--program", SLOW_LEADER)
        status, output = chaos.run(store, *load, *faults, timeout=90)
        print(output, flush=True)
        self.assertEqual(status, 0)
        logs = "".join(path.read_text() for path in (store / "latest").glob("**/*.log"))
        self.assertTrue(re.search(r'"overtakes":[1-9]', logs), "no leader that had skipped a call gave up its queue")


if __name__ == "__main__":
    chaos.skip_unless_possible()
    unittest.main()
