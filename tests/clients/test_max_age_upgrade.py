#!/usr/bin/python3
"""Each client keeps reading with max_age while a cluster is upgraded from the last release without it."""

import concurrent.futures
import pathlib
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness
import released
import test_smoke
from driver import Driver

from cluster import Client, set_stock

CLIENTS = (test_smoke.C, test_smoke.Go, test_smoke.Java, test_smoke.Node, test_smoke.Python)
MAX_AGE = 0.05
READ = {"sku": "TEA", "maxAge": f"{MAX_AGE:.3f}s"}
REPORT = {"kind": "REPORT_KIND_STOCK", "maxAge": "60s"}


class RollingUpgrade(harness.TestCase):
    def ask(self, driver, method, request):
        outcome = driver.ask(call=method, request=request, timeoutMs=60_000).outcome(70)
        self.assertEqual(outcome.outcome, "answer", (driver.process.args, outcome))
        return outcome.result

    def write_and_read(self, cluster, drivers, done):
        writer = Client([node.client_address for node in cluster.nodes])
        self.addCleanup(writer.close)
        while not done.is_set():
            writer.call("SetStock", set_stock("TEA", self.rounds + 1))
            time.sleep(MAX_AGE)  # every read must now see the write
            for driver in drivers:
                self.assertEqual(int(self.ask(driver, "GetStock", READ)["stock"]["onHand"]), self.rounds + 1)
            self.rounds += 1

    def wait_for_rounds(self, load):
        target = self.rounds + 10
        harness.wait_until(lambda: load.done() or self.rounds >= target, "ten rounds of reads", 120)
        if load.done():
            load.result()

    def test_no_read_fails_or_is_too_old(self):
        commands = [client().driver_command() for client in CLIENTS]
        cluster = self.open_cluster(3, program=released.find(released.FOURTH).holdfastd)
        drivers = [Driver(command) for command in commands]
        for driver in drivers:
            self.addCleanup(driver.close)
            self.assertEqual(driver.ask(open={"endpoints": cluster.endpoints}).outcome().outcome, "ok")

        # The C driver has no reports, so the command line stands in for it.
        report = harness.holdfast("report", "turnover", "--max-age", "1m", endpoints=cluster.endpoints)
        self.assertEqual(report.returncode, 0, report.stderr)
        for driver in drivers[1:]:
            self.assertNotIn("age", self.ask(driver, "GetReport", REPORT))
            self.assertIn("age", self.ask(driver, "GetReport", {**REPORT, "consistency": "STALE"}))
        for driver in drivers:  # a new client must recognize the refusal of GetStock too
            self.assertEqual(driver.ask(close=True).outcome().outcome, "ok")
            self.assertEqual(driver.ask(open={"endpoints": cluster.endpoints}).outcome().outcome, "ok")

        self.rounds = 0
        done = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            load = pool.submit(self.write_and_read, cluster, drivers, done)
            try:
                self.wait_for_rounds(load)
                for node in [*cluster.followers(), cluster.leader()]:
                    self.assertEqual(node.terminate(), 0)
                    node.program = harness.HOLDFASTD
                    node.start()
                    cluster.wait_ready(60)
                    self.wait_for_rounds(load)
            finally:
                done.set()
            load.result()

        # The clients send max_age again: these reads would fail if they were linearizable.
        for node in cluster.followers():
            node.kill()
        for driver in drivers:
            self.assertEqual(self.ask(driver, "GetStock", {**READ, "maxAge": "3600s"})["verdict"], "OK")


if __name__ == "__main__":
    harness.main()
