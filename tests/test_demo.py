"""test_demo.py BUILD: runs tests/demo with only the standard library and the two programs that it may use."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

DEMO = pathlib.Path(__file__).resolve().with_name("demo")
BUILD = pathlib.Path(sys.argv.pop(1)).resolve()


class Demo(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for program in ("node/holdfastd", "cluster/holdfast"):
            link = self.directory / program
            link.parent.mkdir()
            link.symlink_to(BUILD / program)

    def demo(self, *arguments, status):
        # -I and -S hide every installed Python package.
        command = [sys.executable, "-I", "-S", DEMO, self.directory, *arguments]
        run = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
        self.assertEqual(run.returncode, status, run.stdout + run.stderr)
        return run

    def test_generated_orders_survive_a_failover(self):
        run = self.demo(status=0)
        self.assertIn("killed the leader", run.stderr)
        self.assertRegex(run.stdout, r"orders +2,000 in ")
        self.assertRegex(run.stdout, r"state digests +[0-9a-f]{32} on all 3 nodes at index [1-9]")
        self.assertTrue(run.stdout.endswith("No changes were lost or applied twice.\n"), run.stdout)

    def test_a_missing_file_is_a_usage_error(self):
        self.assertIn("no such file", self.demo(self.directory / "absent.csv", status=2).stderr)

    def test_a_file_with_too_few_orders_is_a_usage_error(self):
        path = self.directory / "orders.csv"
        path.write_text("time,invoice,stock_code,quantity\n2010-12-01 08:00:00,1,TEAPOT,1\n")
        self.assertIn("the demo needs 8", self.demo(path, status=2).stderr)

    def test_a_missing_program_is_named(self):
        (self.directory / "node/holdfastd").unlink()
        self.assertIn("holdfastd is missing", self.demo(status=1).stderr)


if __name__ == "__main__":
    unittest.main()
