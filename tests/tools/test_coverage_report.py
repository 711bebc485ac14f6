"""tools/coverage_report.py sums the product code by folder and fails below the target."""

import json
import pathlib
import subprocess
import unittest

TOOL = pathlib.Path(__file__).resolve().parents[2] / "tools/coverage_report.py"


def report(files):
    summary = [{"filename": name, "line_covered": covered, "line_total": total} for name, covered, total in files]
    text = json.dumps({"files": summary})
    run = subprocess.run([TOOL, "/dev/stdin"], input=text, capture_output=True, text=True, check=False)
    return run.returncode, [" ".join(line.split()) for line in run.stdout.splitlines()[1:]]


class Report(unittest.TestCase):
    def test_product_code_is_summed_by_folder(self):
        files = [
            ("ledger/ledger.c", 40, 40),
            ("ledger/include/ledger/record.h", 10, 10),
            ("ledger/commands/orders/reserve.c", 35, 50),
            ("tests/sim/world.c", 0, 1000),
        ]
        rows = ["ledger 50 50 100.0 %", "ledger/commands 50 35 70.0 % below 85 %", "total 100 85 85.0 %"]
        self.assertEqual(report(files), (0, rows))

    def test_a_total_below_the_target_fails(self):
        self.assertEqual(report([("node/node.c", 849, 1000)])[0], 1)

    def test_an_empty_summary_fails(self):
        self.assertEqual(report([]), (1, []))


if __name__ == "__main__":
    unittest.main(verbosity=2)
