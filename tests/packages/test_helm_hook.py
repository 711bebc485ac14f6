#!/usr/bin/python3
"""The chart's upgrade check, in states that real nodes have only briefly. Scripts replace the status and the clock."""

import json
import pathlib
import subprocess
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "packaging/helm/files/check-quorum.sh"
POLL_SECONDS = 5
DEADLINE_SECONDS = 240  # of the Job
COMMITTED = 1000
PROGRAMS = {
    "holdfast": 'read -r now <clock; cat "status-$now"',
    "date": "cat clock",
    "sleep": f"read -r now <clock; echo $((now + {POLL_SECONDS})) >clock",
}
UP = {}
DOWN = None
STALLED = {"disk_stall": "the log has made no progress for 4 s"}


def status_lines(nodes, pods, standbys):
    """Each node is DOWN, or the fields in which it differs from a healthy one. The first one leads."""
    members = [
        {
            "node_id": number + 1,
            "role": "STANDBY" if number + 1 in standbys else "VOTER",
            "peer_address": f"holdfast-{number}.nodes:7071" if number < pods else "holdfast-2.elsewhere:7071",
        }
        for number in range(len(nodes))
    ]
    for number, fields in enumerate(nodes, 1):
        if fields is not DOWN:
            status = {"endpoint": "", "node_id": number, "state": "LEADER" if number == 1 else "FOLLOWER"}
            status |= {"leader_id": 1, "commit_index": COMMITTED, "applied_index": COMMITTED, "disk_stall": ""}
            yield json.dumps(status | {"members": members, "damage": []} | fields, separators=(",", ":"))


class Hook(unittest.TestCase):
    def check(self, nodes_at, status, message, external=0, standbys=()):
        """`nodes_at` returns the nodes at a given second. Returns the seconds that the check took.

        The last `external` nodes are not pods of the release. `standbys` holds node ids.
        """
        pods = len(nodes_at(0)) - external
        with tempfile.TemporaryDirectory() as name:
            directory = pathlib.Path(name)
            (directory / "clock").write_text("0\n")
            for second in range(0, DEADLINE_SECONDS, POLL_SECONDS):
                (directory / f"status-{second}").write_text("\n".join(status_lines(nodes_at(second), pods, standbys)))
            for program, text in PROGRAMS.items():
                (directory / program).write_text(f"#!/bin/sh\n{text}\n")
                (directory / program).chmod(0o755)
            environment = {"RELEASE": "holdfast", "NODES": "nodes", "LAST_POD": f"holdfast-{pods - 1}"}
            environment |= {"WAIT_SECONDS": "20", "PATH": f"{directory}:/usr/bin:/bin"}
            done = subprocess.run(
                ["sh", SCRIPT], cwd=directory, env=environment, capture_output=True, text=True, check=False
            )
            self.assertEqual((done.returncode, message in done.stdout + done.stderr), (status, True), done)
            return int((directory / "clock").read_text())

    def test_a_healthy_cluster_is_watched_briefly(self):
        self.assertEqual(self.check(lambda _: (UP, UP, UP), 0, "3 of 3 voters"), 20)

    def test_a_follower_that_has_lost_log_entries_is_down(self):
        self.check(lambda _: (UP, {"damage": [{"kind": "log"}]}, UP), 0, "3 of 3 voters")
        self.check(lambda _: (UP, {"damage": [{"kind": "log-tail"}]}, UP), 1, "voters are down: 2.")

    def test_a_stalled_voter_is_down(self):
        self.check(lambda _: (UP, STALLED, UP), 1, "voters are down: 2.")
        self.check(lambda _: (STALLED, UP, UP), 1, "voters are down: 1.")
        self.check(lambda second: (UP, STALLED if second > 10 else UP, UP), 1, "stalled or rejoined")

    def test_a_rollback_is_refused_while_an_update_advances(self):
        self.check(lambda second: (UP, UP, UP if second > 0 else DOWN), 1, "may still be advancing")
        self.check(lambda second: (UP, DOWN if second > 0 else UP, UP), 1, "may still be advancing")

    def test_a_pod_that_a_dns_cache_hides_is_not_taken_for_dead(self):
        self.check(lambda second: (UP, UP, UP if second > 40 else DOWN), 1, "may still be advancing")
        self.check(lambda second: (UP, UP, UP, UP if second > 40 else DOWN, UP), 1, "may still be advancing")

    def test_a_broken_last_pod_can_be_rolled_back(self):
        self.assertEqual(self.check(lambda _: (UP, UP, DOWN), 0, "2 of 3 voters"), 60)
        self.assertEqual(self.check(lambda _: (UP, UP, STALLED), 0, "2 of 3 voters"), 60)
        self.check(lambda _: (UP, UP, {"applied_index": 7, "damage": [{"kind": "state"}]}), 0, "The update can begin")

    def test_a_last_pod_that_stalls_intermittently_can_be_rolled_back(self):
        self.check(lambda second: (UP, UP, STALLED if second % 10 else UP), 0, "3 of 3 voters")
        self.check(lambda second: (UP, UP, UP if second % 10 else STALLED), 0, "2 of 3 voters")
        self.check(lambda second: (UP, UP, (UP if second % 10 else STALLED) | {"applied_index": 7}), 0, "2 of 3 voters")

    def test_an_update_that_resumes_after_a_stall_is_noticed(self):
        self.check(lambda second: (UP, DOWN if second > 40 else UP, UP if second > 30 else STALLED), 1, "just stopped")

    def test_only_voters_and_pods_of_the_release_are_watched(self):
        def catching_up(second):
            return UP, UP, UP, {"applied_index": second}

        def stopping(second):
            return UP, UP, UP, DOWN if second > 10 else UP

        for nodes_at in (catching_up, stopping):
            self.assertEqual(self.check(nodes_at, 0, "3 of 3 voters", external=1, standbys=[4]), 20)
            self.check(nodes_at, 1, "may still be advancing", external=1)
            self.check(nodes_at, 1, "may still be advancing", standbys=[4])

    def test_an_update_that_waits_for_a_pod_to_catch_up_is_noticed(self):
        def caught_up_late(second):
            return UP, DOWN if second > 25 else UP, UP if second > 15 else {"applied_index": second}

        self.check(caught_up_late, 1, "has just stopped")
        self.check(lambda second: (UP, UP, {"applied_index": second}), 1, "still catching up")

    def test_steady_lag_under_load_is_accepted(self):
        def under_load(second):
            index = COMMITTED + 100 * second
            return [{"commit_index": index, "applied_index": index - lag} for lag in (2, 10, 900)]

        self.check(under_load, 0, "3 of 3 voters")


if __name__ == "__main__":
    unittest.main()
