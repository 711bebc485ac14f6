#!/usr/bin/python3
"""The five client libraries, of the previous release and of today, keep working while a cluster is upgraded."""

import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness
import released
import test_smoke
from driver import Driver

import tools
from cluster import set_stock

CLIENTS = ("C", "Go", "Java", "Node", "Python")
STOCK = 1_000_000
MAX_AGE = 0.05
READ = {"sku": "TEA", "maxAge": f"{MAX_AGE:.3f}s"}


def released_go_driver():
    """The release's own tests also generate its code again, which a later Go formats differently."""
    package = released.sources() / "client" / "go"

    def build(place):
        command = ["go", "build", "-buildvcs=false", "-o", place, "./internal/driver"]
        subprocess.run(command, cwd=package, env={**os.environ, **tools.GO_ENVIRONMENT}, check=True)

    return [tools.cached(f"go-client-{released.PREVIOUS}", build) / "driver"]


def released_driver(client):
    """The release's own tests compile its package and its driver."""
    if client == "Go":
        return released_go_driver()
    released.built("tests/clients/libholdfast-driver")
    released.built("tests/integration/stubs.stamp")
    code = f"import json, test_smoke; print(json.dumps(test_smoke.{client}().driver_command(), default=str))"
    environment = {**os.environ, "HOLDFAST_BUILD": str(released.BUILD), "HOLDFAST_TOOLS": str(tools.PLACE)}
    directory = released.sources() / "tests" / "clients"
    output = subprocess.check_output([sys.executable, "-B", "-c", code], cwd=directory, env=environment, text=True)
    return json.loads(output.splitlines()[-1])


class NewCluster(harness.TestCase):
    """The checkout of the smoke test, at the newest ledger version."""

    ask, call, assert_stock = test_smoke.Checkout.ask, test_smoke.Checkout.call, test_smoke.Checkout.assert_stock

    def check_out(self, command):
        self.driver_command = lambda: command
        test_smoke.Checkout.test_checkout(self)

    def test_the_released_clients(self):
        for client in CLIENTS:
            with self.subTest(client):
                self.check_out(released_driver(client))

    def test_a_released_c_program_with_the_new_library(self):
        library = harness.BUILD / "client" / "libholdfast.so.0"
        command = ["env", f"LD_PRELOAD={library}", *released_driver("C")]  # an RPATH would override LD_LIBRARY_PATH
        loaded = subprocess.check_output([*command[:2], "ldd", command[2]], text=True)
        self.assertEqual([line.split()[0] for line in loaded.splitlines() if "libholdfast" in line], [str(library)])
        self.check_out(command)


class RollingUpgrade(harness.TestCase):
    def ask(self, driver, method, request):
        outcome = driver.ask(call=method, request=request, timeoutMs=60_000).outcome(70)
        self.assertEqual(outcome.outcome, "answer", (driver.process.args, outcome))
        return outcome.result

    def sell_and_read(self, drivers, done):
        while not done.is_set():
            for number, driver in enumerate(drivers):
                order = {"orderId": f"{self.rounds}-{number}"}
                reserved = self.ask(driver, "Reserve", {**order, "lines": [{"sku": "TEA", "quantity": "1"}]})
                self.assertEqual((reserved["verdict"], self.ask(driver, "Deduct", order)["verdict"]), ("OK", "OK"))
            left = STOCK - (self.rounds + 1) * len(drivers)
            time.sleep(MAX_AGE)  # every read must now see the sales
            for driver in drivers:
                self.assertEqual(int(self.ask(driver, "GetStock", READ)["stock"]["onHand"]), left)
            self.rounds += 1

    def wait_for_rounds(self, load):
        target = self.rounds + 3
        harness.wait_until(lambda: load.done() or self.rounds >= target, "three rounds of sales", 120)
        if load.done():
            load.result()

    def test_no_call_fails_and_no_read_is_too_old(self):
        commands = [*map(released_driver, CLIENTS), *(getattr(test_smoke, each)().driver_command() for each in CLIENTS)]
        cluster = self.open_cluster(3, program=released.holdfastd())
        cluster.leader().stubs.ledger.SetStock(set_stock("TEA", STOCK), timeout=harness.seconds(10))
        drivers = [Driver(command) for command in commands]
        for driver in drivers:
            self.addCleanup(driver.close)
            self.assertEqual(driver.ask(open={"endpoints": cluster.endpoints}).outcome().outcome, "ok")

        self.rounds = 0
        done = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            load = pool.submit(self.sell_and_read, drivers, done)
            try:
                self.wait_for_rounds(load)
                for node in [*cluster.followers(), cluster.leader()]:
                    self.assertEqual(node.terminate(), 0)
                    node.program = harness.HOLDFASTD
                    node.start()
                    cluster.wait_ready(60)
                    self.wait_for_rounds(load)
                harness.wait_until(
                    lambda: harness.holdfast("cluster", "upgrade", endpoints=cluster.endpoints).returncode == 0,
                    "the ledger version is raised",
                    60,
                )
                self.wait_for_rounds(load)
            finally:
                done.set()
            load.result()

        # These reads would fail if they were linearizable.
        for node in cluster.followers():
            node.kill()
        for driver in drivers:
            self.assertEqual(self.ask(driver, "GetStock", {**READ, "maxAge": "3600s"})["verdict"], "OK")


if __name__ == "__main__":
    harness.main()
