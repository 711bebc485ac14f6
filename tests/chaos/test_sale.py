"""A flash sale to 10,000 buyers, with partitions and killed leaders. It must be valid.

The runner extends the run until all buyers were answered. Three shorter runs have a planted bug each, one for each
limit, and the sale checker must name the violated limit.
"""

import re
import unittest

import chaos

BUYERS = 10_000
FAULTS = "partition-leader,partition-halves,kill-leader"
SALE = ("--workload", "sale", "--nemesis", FAULTS, "--clients", "30", "--seed", "1")


class SaleTest(unittest.TestCase):
    def test_the_sale_keeps_its_limits(self) -> None:
        store = chaos.fresh_store("sale")
        status, output = chaos.run(store, *SALE, "--time", "60s", "--rate", chaos.RATE, timeout=120)
        print(output, flush=True)
        self.assertEqual(status, 0)
        self.assertRegex(output, r"(?m)^sale +valid")
        buyers = re.findall(r"  buyers (\d+)", output)
        self.assertGreaterEqual(int(buyers[0]), BUYERS)
        history = (store / "latest" / "history.edn").read_text()
        self.assertTrue(re.search(r":f :stop-partition.* :packets [1-9]", history), "no partition dropped a packet")
        self.assertTrue(":f :start-kill-leader" in history, "no leader was killed")

    def expect_violation(self, bug: str, reason: str) -> None:
        short = ("--nodes", "3", "--time", "20s", "--extend", "0", "--rate", "400")
        status, output = chaos.run(chaos.fresh_store(bug), *SALE, *short, "--planted", bug, timeout=60)
        print(output, flush=True)
        self.assertEqual(status, 1)
        self.assertRegex(output, r"(?m)^sale +invalid")
        self.assertIn(reason, output)

    def test_overselling_is_caught(self) -> None:
        self.expect_violation("sale-stays-on-hand", "is oversold by")

    def test_an_exceeded_limit_is_caught(self) -> None:
        self.expect_violation("purchase-not-counted", "exceeds the purchase limit")

    def test_a_taken_share_is_caught(self) -> None:
        self.expect_violation("quota-always-borrows", "takes another channel's protected units")


if __name__ == "__main__":
    chaos.skip_unless_possible()
    unittest.main()
