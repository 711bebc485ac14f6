#!/usr/bin/python3
"""jepsen/run-workload on a real cluster: every workload, with the leader killed meanwhile, gives a history that all checkers call valid.

They mostly wait, so several go side by side, each with stocks and orders of its own. Those that change something for the whole cluster go alone, and
last: one closes warehouses.
"""

import subprocess

import harness  # first: it finds grpcio and the stubs

from archive_faults import Clock
from harness import WORK, holdfast, seconds, wait_until

AGAINST = harness.BUILD / "jepsen" / "run-workload"
RECHECK = harness.BUILD / "jepsen" / "recheck"
TOGETHER = (
    ("orders", "torn", "idempotency", "events"), ("holds", "queries", "single", "membership"), ("expiry", "checkout", "transfers", "batches"),
    ("undone", "fulfilment", "backorders", "counts"), ("retail",), ("shelf",), ("settings",), ("policies",),
)  # fmt: skip
SECONDS = round(harness.slowed(3))


class Against(harness.TestCase):
    def setUp(self):
        self.directory = WORK.new("stores")

    def open_raised(self, nodes):
        """The checkers go by the newest rules."""
        cluster = self.open_cluster(nodes)
        wait_until(lambda: holdfast("cluster", "upgrade", "--endpoints", cluster.endpoints).returncode == 0, "the ledger is raised", 20, 0.2)
        return cluster

    def against(self, endpoints, workload, store, *arguments):
        command = [AGAINST, "--endpoints", endpoints, "--workload", workload, "--store", store, *arguments]
        return harness.spawn(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def finish(self, process):
        output, _ = process.communicate(timeout=seconds(60))
        self.assertNotIn("Sanitizer", output)
        return output

    def wait_for_load(self, store):
        """The stocks are set, and the load is on: the first block of the history is written."""
        history = store / "history.edn"
        wait_until(lambda: history.exists() and b":read-" in history.read_bytes(), "no load in " + str(history), 20)

    def test_workloads_with_a_leader_killed(self):
        cluster = self.open_raised(3)
        # No call is given up before the next leader is there: what a workload does at its beginning and end has to be done.
        words = ("--time", SECONDS, "--clients", 6, "--timeout", round(1000 * seconds(2)), "--resends")
        for workloads in TOGETHER:
            rate = 1200 // (1 + len(workloads))
            running = [self.against(cluster.endpoints, each, self.directory / each, "--rate", rate, *words) for each in workloads]
            for workload in workloads:
                self.wait_for_load(self.directory / workload)
            leader = cluster.leader()
            leader.kill()
            leader.start()
            cluster.wait_ready()
            for workload, process in zip(workloads, running):
                with self.subTest(workload):
                    output = self.finish(process)
                    self.assertEqual(process.returncode, 0, output)
                    self.assertIn(f"{workload}: valid", output)
                    self.assertTrue((self.directory / workload / "results.edn").exists())

    def test_the_same_store_again(self):
        """A directory with a history is left alone, and gives the same verdict to recheck; a seed is good for one run on a cluster."""
        cluster = self.open_raised(1)
        store = self.directory / "twice"
        process = self.against(cluster.endpoints, "single", store, "--time", 2, "--seed", 5)
        output = self.finish(process)
        self.assertEqual(process.returncode, 0, output)
        first = (store / "history.edn").read_bytes()
        process = self.against(cluster.endpoints, "single", store, "--time", 1)
        self.assertIn("history.edn", self.finish(process))
        self.assertEqual(process.returncode, 2)
        self.assertEqual((store / "history.edn").read_bytes(), first)
        process = self.against(cluster.endpoints, "single", self.directory / "other", "--time", 1, "--seed", 5)
        self.assertIn("this seed was used in an earlier run", self.finish(process))
        self.assertEqual(process.returncode, 2)
        done = subprocess.run([RECHECK, store], capture_output=True, text=True, timeout=seconds(60), check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_shelf_workload_while_ledger_time_lags(self):
        """By the client's clock, a report of ten seconds ago is in the ledger's future."""
        clock = Clock()
        clock.set(-18)
        cluster = self.new_cluster(1, program=harness.HOLDFASTD_NEXT)
        cluster.nodes[0].environment = clock.node_env
        cluster.start()
        process = self.against(cluster.endpoints, "shelf", self.directory / "lagging", "--time", SECONDS)
        output = self.finish(process)
        self.assertEqual(process.returncode, 0, output)
        self.assertRegex(output, r"(?m)^shelf +valid")

    def test_a_ledger_version_that_the_checkers_do_not_support(self):
        cluster = self.open_cluster(1, ledger_version=6)
        process = self.against(f"{cluster.endpoints},127.0.0.1:1", "single", self.directory / "old", "--time", 1)
        self.assertIn("the ledger has version 6, but the checkers need version 7", self.finish(process))
        self.assertEqual(process.returncode, 2)

    def test_what_cannot_be_run(self):
        process = self.against("127.0.0.1:1", "single", self.directory / "nobody", "--timeout", 300)
        self.assertIn("can't be set", self.finish(process))
        self.assertEqual(process.returncode, 2)
        for arguments in (("--clients", 0), ("--rate", "x"), ("--time", -1), ("--unknown",)):
            process = self.against("127.0.0.1:1", "single", self.directory / "no", *arguments)
            self.finish(process)
            self.assertEqual(process.returncode, 2, arguments)
        process = self.against("127.0.0.1:1", "nothing", self.directory / "no")
        self.assertIn("unknown workload nothing", self.finish(process))
        self.assertEqual(process.returncode, 2)


if __name__ == "__main__":
    harness.main()
