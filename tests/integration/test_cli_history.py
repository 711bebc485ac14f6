#!/usr/bin/python3
"""The holdfast command on the past: who did what, what alarms and refusals tell, sums, exports, and answers that may be old."""

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, ROW_KEYS, USAGE, ClusterCase


class History(ClusterCase):
    def test_actor(self):
        """Who did it: as it is typed, else HOLDFAST_ACTOR, else the user."""
        cases = (({"USER": "ann"}, (), "ann"), ({"USER": "ann", "HOLDFAST_ACTOR": "shop"}, (), "shop"), ({"HOLDFAST_ACTOR": "shop"}, ("--actor", "bob"), "bob"),
                 ({"USER": "ann", "HOLDFAST_ACTOR": ""}, (), ""), ({"USER": "x" * 256}, (), ""))  # fmt: skip
        for number, (environment, options, _) in enumerate(cases):
            self.holdfast("stock", "set", "cli-actor", number, *options, environment=environment)
        rows = self.json_lines("stock", "history", "cli-actor")
        self.assertEqual([row["actor"] for row in rows], [actor for _, _, actor in cases])
        self.assertIn("HOLDFAST_ACTOR", self.holdfast("stock", "set", "cli-actor", "9", environment={"HOLDFAST_ACTOR": "x" * 256}, status=USAGE).stderr)

    def test_stale_reads(self):
        index = self.json_line("stock", "set", "cli-stale", "7")["log_index"]
        answer = self.json_line("stock", "get", "cli-stale", "--stale", "--min-index", index)
        self.assertEqual(answer["stock"]["on_hand"], 7)
        self.assertGreaterEqual(answer["log_index"], index)
        self.assertRegex(answer["age"], r"^\d+\.\d{3}s$")
        self.assertNotIn("age", self.json_line("stock", "get", "cli-stale", "--min-index", index))
        said = self.holdfast("stock", "history", "cli-stale", "--stale", "--min-index", index).stderr
        self.assertRegex(said, r"^holdfast stock history: as of log index \d+, at most \d+\.\d{3} s old\n$")

    def test_history_that_is_exported(self):
        """Of stocks that are retired, too. What the ledger is told is no more than what the file has."""
        self.holdfast("stock", "set", "cli-old", "10")
        self.holdfast("stock", "retire", "cli-old")
        last = self.json_line("stock", "adjust", "cli-old", "+1", "--reason", "R")["log_index"]
        path = harness.WORK.new("exported") / "history.csv"
        self.holdfast("export", "history", "--done", status=USAGE)
        self.holdfast("export", "history", "--done", path)
        self.assertIn(f"cli-old,1,{last},0,ADJUST,1,", path.read_text())
        (exported,) = [each["value"] for each in self.json_lines("settings") if each["name"] == "history_exported"]
        self.assertGreaterEqual(exported, last)

    def test_movements_of_what_was_promised(self):
        """No unit of it came or went."""
        self.holdfast("stock", "set", "cli-promised", "10")
        self.holdfast("stock", "policy", "cli-promised", "--backorder-limit", "9")
        self.holdfast("order", "reserve", "cli-promised-1", "cli-promised=15", "--allow-backorder")
        self.holdfast("order", "release", "cli-promised-1")
        shown = [line.split() for line in self.holdfast("stock", "movements", "cli-promised").stdout.splitlines()]
        self.assertEqual(shown[1:], [["cli-promised", "1", *row.split()] for row in ("SET 1 +10", "RESERVE 1 +10", "RELEASE 1 -10", "BACKORDER 1 5 promised")])

    def test_what_the_history_tells_beside_changes(self):
        self.holdfast("stock", "set", "cli-told", "10")
        self.holdfast("settings", "reserve_failed_events=yes")
        try:
            self.holdfast("order", "reserve", "cli-told-1", "cli-told=12", status=REFUSED)
        finally:
            self.holdfast("settings", "reserve_failed_events=no")
        self.holdfast("order", "reserve", "cli-told-2", "cli-told=8")
        self.holdfast("stock", "set", "cli-told", "5", "--force")
        shown = self.holdfast("stock", "history", "cli-told").stdout
        self.assertRegex(shown, r"RESERVE_FAILED +10 +0 +cli-told-1, 12 requested, 10 available\n")
        self.assertRegex(shown, r"OVERCOMMITTED +5 +8 +3 short, forced\n")
        rows = {row["op"]: row for row in self.json_lines("stock", "history", "cli-told")}
        self.assertEqual(set(rows["RESERVE_FAILED"]) - ROW_KEYS, {"requested", "available"})
        self.assertEqual(rows["OVERCOMMITTED"]["overcommitted"], 3)
        self.assertRegex(self.holdfast("stock", "movements", "cli-told").stdout, r"RESERVE_FAILED +1 +12 refused")
        exported = self.holdfast("export", "history").stdout
        self.assertRegex(exported, r"(?m)^sku,.*,requested,available,other_warehouse,approved_by,asked_by,")
        self.assertRegex(exported, r"(?m)^cli-told,1,.*,RESERVE_FAILED,.*,cli-told-1,.*,12,10,0,,,")
        self.holdfast("watch", "--op", "overcommitted,made_good,reserve_failed", "--from-oldest", "--exit-after", "2", "cli-told")


if __name__ == "__main__":
    harness.main()
