"""The run without options, from a fresh seed. It must be valid, and exercise what the manual promises."""

import re
import unittest

import chaos


class DefaultTest(unittest.TestCase):
    def test_the_default_run(self):
        store = chaos.fresh_store("default")
        status, output = chaos.run(store, timeout=340)
        print(output, flush=True)
        self.assertEqual(status, 0)
        chaos.assert_default_coverage(self, output)
        self.assertRegex(output, r"\nduplicates +\d+: [1-9]\d* in the log entry .*, [1-9]\d* after a restart")
        self.assertRegex(output, r"\nexpiries +\d+: [1-9]\d* during faults")
        self.assertRegex(output, r"\njoining +\d+ .*: [1-9]\d* answered")
        self.assertRegex(output, r"\nexpiry +valid")
        faults = re.findall(r"(?m)^ +[0-9.]+ s  (\S+)", output)
        self.assertEqual(
            faults[:6],
            ["partition-leader", "kill-leader", "pause-leader", "power-cut-all", "member-replace", "links-slow"],
        )
        self.assertIn(f"\nfaults       {len(faults)}: ", output)
        self.assertIn('"event":"installed"', (store / "latest" / "n6.log").read_text())


if __name__ == "__main__":
    chaos.skip_unless_possible()
    unittest.main()
