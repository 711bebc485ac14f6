#!/usr/bin/python3
"""The holdfast command and the cluster: its status and settings, wrong usage, help, and what is said where nobody answers."""

import collections
import json
import os
import socket
import subprocess
import time
import uuid

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, UNKNOWN, UNREACHED, USAGE, ClusterCase, CommandCase
from harness import HOLDFAST, seconds, slowed


class Bench(ClusterCase):
    def test_bench_checkout(self):
        options = ["--workload", "checkout", "--clients", "4", "--skus", "7", "--batch", "100", "--duration", "1s", "--ttl", "1h"]
        self.assertEqual(self.json_line("bench", *options, "--rate", "1")["errors"], 0)  # one call: 100 checkouts
        self.holdfast("stock", "adjust", "bench-0000001", "5", "--reason", "RECEIVE")
        self.assertEqual(self.json_line("bench", *options, "--rate", "400", "--keep-stock")["errors"], 0)  # 400 more
        orders = self.json_lines("order", "list", "--state", "any")
        self.assertEqual(len(orders), 500)
        self.assertEqual({uuid.UUID(order["order_id"]).version for order in orders}, {4})
        self.assertEqual({sum(line["reserved"] for line in order["lines"]) for order in orders}, {3})
        states = collections.Counter(order["state"] for order in orders)
        self.assertEqual(set(states), {"DEDUCTED", "RELEASED", "ACTIVE"})
        self.assertTrue(340 < states["DEDUCTED"] < 460, states)  # 400, within 6.7 standard deviations
        on_hand = sum(self.json_line("stock", "get", f"bench-{number:07}")["stock"]["on_hand"] for number in range(1, 8))
        self.assertEqual(on_hand, 7 * 10**12 + 5 - 3 * states["DEDUCTED"])


class Cluster(ClusterCase):
    def test_settings(self):
        def value(name):
            (setting,) = [each for each in self.json_lines("settings") if each["name"] == name]
            return setting["value"]

        self.assertEqual(value("default_ttl"), 1_800_000)
        self.holdfast("stock", "set", "cli-set", "10")
        told = self.holdfast("settings", "default-ttl=1h", "longest_ttl=2h", "--actor", "anna").stdout
        try:
            self.assertRegex(told, r"^OK, .*\ndefault_ttl: 30m -> 1h\nlongest_ttl: 7d -> 2h\nto revert: .*\n$")
            self.assertIn("to revert: holdfast settings default_ttl=30m longest_ttl=7d\n", told)
            changed = self.holdfast("settings", "most_lines=5", "largest_adjustment=2000", "keep_missing_marks=yes")
            reverted = self.holdfast(*changed.stdout.split("to revert: holdfast ")[1].split(), "--actor", "anna").stdout
            self.assertIn("most_lines: 5 -> 10,000\nlargest_adjustment: 2,000 -> any\nkeep_missing_marks: yes -> no", reverted)
            self.assertIn("\ndefault_ttl: 1h (unchanged)\n", self.holdfast("settings", "default-ttl=60m").stdout)
            self.assertEqual(value("default_ttl"), 3_600_000)
            self.assertRegex(self.holdfast("settings").stdout, r"default_ttl +1h +30m(.*\n)+last changed .* by anna\n$")
            long = self.json_line("order", "reserve", "cli-set-1", "cli-set=1", "--ttl", "3h", status=REFUSED)
            self.assertResult(long, "LIMIT_EXCEEDED")
            self.assertIn("longest_ttl (2h", long["message"])
            self.assertIn("longest_ttl must not exceed", self.json_line("settings", "longest_ttl=91d", status=REFUSED)["message"])
            self.holdfast("settings", "longest_ttl=2y", status=USAGE)
        finally:
            self.holdfast("settings", "default_ttl=30m", "longest_ttl=7d")

    def test_cluster(self):
        lines = self.json_lines("cluster", "status")
        self.assertEqual([line["endpoint"] for line in lines], self.cluster.endpoints.split(","))
        self.assertEqual(sorted(line["state"] for line in lines), ["FOLLOWER", "FOLLOWER", "LEADER"])
        for line in lines:
            self.assertLessEqual({"cluster_id", "node_id", "version", "term", "leader_id", "commit_index", "applied_index", "digest", "members"}, set(line))
            self.assertEqual(len(line["members"]), 3)
        self.cluster.wait_equal_digests()
        *checked, verdict = self.json_lines("cluster", "verify")
        self.assertEqual((verdict["verdict"], verdict["nodes"], verdict["wrong"], verdict["unchecked"]), ("EQUAL", 3, [], []))
        self.assertEqual({line["applied_index"] for line in checked}, {verdict["log_index"]})
        self.assertEqual([(line["violation_count"], line["violations"]) for line in checked], [(0, [])] * 3)
        self.assertEqual({line["digest"] for line in checked}, {line["recomputed_digest"] for line in checked})
        self.assertEqual(len({line["digest"] for line in checked}), 1)
        for verb in ("status", "verify"):
            out = self.holdfast("cluster", verb).stdout
            self.assertTrue(all(node.client_address in out for node in self.cluster.nodes), out)

    def test_bench(self):
        for arguments in ((), ("--batch", "10"), ("--distribution", "hot"), ("--distribution", "zipf", "--reads", "50"), ("--reads", "90", "--stale")):
            result = self.json_line("bench", "--clients", "8", "--skus", "50", "--duration", "300ms", *arguments)
            self.assertEqual(set(result), {"ops_per_s", "p50_ms", "p99_ms", "p999_ms", "max_ms", "errors", "seconds"})
            self.assertGreater(result["ops_per_s"], 0)
            self.assertEqual(result["errors"], 0)
            self.assertLessEqual(result["p50_ms"], result["max_ms"])
        self.cluster.check_sound()

    def test_endpoints(self):
        # From the environment; and one node of the cluster is enough, whoever leads.
        for node in self.cluster.nodes:
            run = self.run_holdfast("stock", "set", f"cli-env-{node.id}", "1", environment={"HOLDFAST_ENDPOINTS": node.client_address})
            self.assertIn("OK", run.stdout)
            # A node that is not there does no harm.
            self.run_holdfast("stock", "get", f"cli-env-{node.id}", endpoints=f"127.0.0.1:1,{node.client_address}")

    def test_usage(self):
        for arguments in (
            (),
            ("nonsense",),
            ("stock",),
            ("stock", "nonsense"),
            ("stock", "set", "apple"),
            ("stock", "set", "apple", "many"),
            ("stock", "set", "apple", "-1"),
            ("stock", "set", "apple", "9007199254740992"),
            ("stock", "set", "apple", "1", "2"),
            ("stock", "set", "", "1"),
            ("stock", "set", "x" * 256, "1"),
            ("stock", "set", "apple", "1", "--nonsense"),
            ("stock", "set", "apple", "1", "-o", "xml"),
            ("stock", "set", "apple", "1", "--timeout", "soon"),
            ("stock", "set", "apple", "1", "--timeout", "0"),
            ("stock", "set", "apple", "1", "--timeout"),
            ("stock", "set", "apple", "1", "--endpoints", "nowhere"),
            ("stock", "set", "apple", "1", "--endpoints", ""),
            ("stock", "set", "apple", "1", "--request-id", ""),
            ("stock", "adjust", "apple", "1"),
            ("stock", "adjust", "apple", "0", "--reason", "RECEIVE"),
            ("stock", "get"),
            ("stock", "check", "apple"),
            ("stock", "check", "apple=0"),
            ("stock", "check", "apple=-1"),
            ("stock", "check", "=1"),
            ("stock", "check", "apple=1@1.5"),
            ("order", "reserve", "order"),
            ("order", "reserve", "order", "apple"),
            ("order", "reserve", "order", "apple=1", "--ttl", "367d"),
            ("order", "get"),
            ("order", "get", "a", "b"),
            ("replay",),
            ("replay", "file.csv"),
            ("cluster", "status", "x"),
            ("playground", "--nodes", "2"),
            ("playground", "--port", "0"),
            ("bench", "--distribution", "nonsense"),
            ("bench", "--clients", "0"),
        ):
            with self.subTest(arguments=arguments):
                run = self.run_holdfast(*arguments, status=USAGE, environment={"HOLDFAST_ENDPOINTS": self.cluster.endpoints})
                self.assertEqual(run.stdout, "")

    def test_help_and_version(self):
        verbs = [
            ("playground",), ("stock", "set"), ("stock", "adjust"), ("stock", "get"), ("stock", "list"), ("stock", "check"), ("stock", "history"),
            ("order", "reserve"), ("order", "deduct"), ("order", "release"), ("order", "get"), ("replay",), ("cluster", "status"),
            ("cluster", "verify"), ("bench",),
        ]  # fmt: skip
        everything = self.run_holdfast("--help").stdout
        for verb in verbs:
            out = self.run_holdfast(*verb, "--help").stdout
            self.assertIn("holdfast " + " ".join(verb), out)
            self.assertIn("--endpoints", out)
            self.assertIn(verb[-1], everything)
            self.assertRegex(self.run_holdfast(*verb, "--version").stdout, r"^holdfast \d+\.\d+\.\d+\n$")
        self.assertRegex(self.run_holdfast("--version").stdout, r"^holdfast \d+\.\d+\.\d+\n$")

    def test_a_closed_pipe_and_a_full_disk(self):
        if os.path.exists("/dev/full"):
            with open("/dev/full", "w") as full:
                run = subprocess.run(
                    [HOLDFAST, "cluster", "status", "--endpoints", self.cluster.endpoints], stdout=full, stderr=subprocess.PIPE, text=True, check=False
                )
            self.assertNotEqual(run.returncode, 0)
            self.assertIn("No space left", run.stderr)


class NoAnswer(CommandCase):
    def test_no_cluster(self):
        for arguments in (("stock", "get", "apple"), ("stock", "set", "apple", "1"), ("order", "reserve", "o", "apple=1"), ("cluster", "status"), ("cluster", "verify")):
            begin = time.monotonic()
            run = self.run_holdfast(*arguments, "--timeout", "600ms", status=UNREACHED, endpoints="127.0.0.1:1")
            self.assertLess(time.monotonic() - begin, seconds(3))
            self.assertEqual(run.stdout, "")
            self.assertIn("127.0.0.1:1", run.stderr)
            self.assertLessEqual(run.stderr.count("\n"), 2, run.stderr)
        self.assertIn("playground", self.run_holdfast("stock", "get", "apple", "--timeout", "300ms", status=UNREACHED, endpoints="127.0.0.1:1").stderr)

    def test_a_port_that_is_no_node(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            address = f"127.0.0.1:{server.getsockname()[1]}"
            self.run_holdfast("stock", "get", "apple", "--timeout", "600ms", status=UNREACHED, endpoints=address)

    def test_a_read_without_a_quorum(self):
        """It names the way that is left, which a change does not have."""
        cluster = self.open_cluster(3)
        self.run_holdfast("stock", "set", "apple", "10", endpoints=cluster.endpoints)
        cluster.wait_equal_digests()
        for node in cluster.followers():
            node.kill()
        for verb, told in (("stock get apple", True), ("stock set apple 1", False)):
            run = self.run_holdfast(*verb.split(), "--timeout", f"{slowed(2):.0f}s", status=UNREACHED, endpoints=cluster.endpoints)
            self.assertIn("No quorum: 1 of 3 voters reachable", run.stderr)
            self.assertEqual("; to read without a leader, use --stale\n" in run.stderr, told, verb)
        self.assertIn(" 10 ", self.run_holdfast("stock", "get", "apple", "--stale", endpoints=cluster.endpoints).stdout)

    def test_outcome_unknown(self):
        """The leader has taken the command and then lost its followers: nobody knows, and the command says how to find out."""
        cluster = self.open_cluster(3)
        leader = cluster.leader()
        self.run_holdfast("stock", "set", "apple", "10", endpoints=cluster.endpoints)
        cluster.wait_equal_digests()
        for node in cluster.followers():
            node.pause()
        run = self.run_holdfast(
            "stock", "adjust", "apple", "5", "--reason", "RECEIVE", "--timeout", f"{slowed(2):.0f}s", "-o", "json",
            status=UNKNOWN, endpoints=leader.client_address,
        )  # fmt: skip
        told = json.loads(run.stdout)
        self.assertEqual(told["verdict"], "OUTCOME_UNKNOWN")
        self.assertIn(told["request_id"], run.stderr)
        for node in cluster.nodes:
            if node.paused:
                node.resume()
        cluster.wait_ready()
        # The same command under the same identity: it is done now, once, whatever had become of it.
        self.run_holdfast("stock", "adjust", "apple", "5", "--reason", "RECEIVE", "--request-id", told["request_id"], endpoints=cluster.endpoints)
        got = json.loads(self.run_holdfast("stock", "get", "apple", "-o", "json", endpoints=cluster.endpoints).stdout)
        self.assertEqual(got["stock"]["on_hand"], 15)
        cluster.check_sound()


if __name__ == "__main__":
    harness.main()
