#!/usr/bin/python3
"""Wrong broker options are refused at the start. No broker is needed."""

import subprocess

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
from harness import WORK

import cluster


class Options(harness.TestCase):
    def refused(self, *options):
        command = [
            gateways.PROGRAM,
            "--address",
            cluster.new_address(),
            "--endpoints",
            cluster.new_address(),
            *map(str, options),
        ]
        run = subprocess.run(command, capture_output=True, text=True, timeout=harness.seconds(10), check=False)
        self.assertEqual(run.returncode, 2, run.stderr)
        return run.stderr

    def test_the_two_read_ages_exclude_each_other(self):
        self.assertIn("cannot be combined", self.refused("--read-max-age", "2s", "--read-fallback-age", "5m"))

    def test_wrong(self):
        for url in ("http://ann:secret@host", "amqp://ann:secret@host:port", "ann:secret@host"):
            words = self.refused("--broker-url", url)
            self.assertIn("--broker-url", words)
            self.assertNotIn("secret", words)
        self.assertIn("xml", self.refused("--publish-format", "xml"))
        rows = WORK.new("rows") / "events.conf"
        for line, word in (
            ("OrderPaid = buy", "unknown action 'buy'. Use one of: sell, hold"),
            ("OrderPaid = deduct ordre=x", "ordre"),
            ("OrderPaid", "name = value"),
        ):
            rows.write_text(f"# ours\n{line}\n")
            words = self.refused("--events", rows)
            self.assertIn(word, words)
            self.assertIn("events.conf:2", words)


if __name__ == "__main__":
    harness.main()
