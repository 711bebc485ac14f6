#!/usr/bin/python3
"""The shared client cases on current runtimes, with TLS to an IP address: the part `runtimes` of the full suite.

usage: test_runtimes.py [Node | Bun | Python | Java | Go]...
"""

import os
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # noqa: I001 - first: it finds grpcio and the stubs
import medusa_package
import prepare
import programs
import runtimes
import skips
from certificates import Certificates
from driver import Driver


class Runtime:
    """The tests of every runtime. A subclass provides `install`, which returns the command of its driver."""

    @classmethod
    def setUpClass(cls):
        cls.place = harness.WORK.new("runtime")
        cls.driver = cls.install(cls.place)

    def test_cases(self):
        programs.hold_to_cases(self, "--tls", *self.driver)

    def test_real_node(self):
        """As after the installation guide: the endpoint is an IP address, and the client has only the CA's file."""
        certificates = Certificates()
        cluster = self.new_cluster(1)
        cluster.nodes[0].environment = certificates.node("require")
        del cluster.nodes[0].environment["HOLDFAST_CLIENT_CERTS"]
        cluster.nodes[0].credentials = certificates.credentials
        cluster.start()
        driver = Driver(self.driver)
        self.addCleanup(driver.close)
        options = {"endpoints": cluster.endpoints, "tls": {"caFile": certificates.path("ca.crt")}}
        self.assertEqual(driver.ask(open=options).outcome().outcome, "ok")
        outcome = driver.ask(call="SetStock", request={"sku": "A", "onHand": "1"}, timeoutMs=30000).outcome()
        self.assertEqual((outcome.result or {}).get("verdict"), "OK", outcome)
        self.assertEqual(driver.ask(close=True).outcome().outcome, "ok")


class Node(Runtime, harness.TestCase):
    install = staticmethod(runtimes.node)

    def test_its_own_tests(self):
        command = [self.driver[0], "--test", "--test-reporter=tap", *self.place.glob("test/*.test.mjs")]
        environment = {**os.environ, "HOLDFASTD": str(harness.HOLDFASTD)}
        output = medusa_package.run(*command, directory=self.place, env=environment, timeout=harness.seconds(120))
        self.assertRegex(output, r"(?m)^# pass [1-9]")
        skips.relay_tap(output)


class Bun(harness.TestCase):
    def test_tls(self):
        """Bun runs the Node.js package, but has its own implementation of node:tls."""
        programs.hold_to_cases(self, "--only", "Tls", *runtimes.bun(harness.WORK.new("runtime")))


class Python(Runtime, harness.TestCase):
    install = staticmethod(runtimes.python)

    def test_cases_with_asyncio(self):
        programs.hold_to_cases(self, "--tls", *self.driver, "--asyncio")

    def test_its_own_tests(self):
        command = [self.driver[0], prepare.CLIENTS / "python" / "tests" / "test_client.py", "--verbose"]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        skips.relay_unittest(done.stderr)


class Java(Runtime, harness.TestCase):
    install = staticmethod(runtimes.java)


class Go(Runtime, harness.TestCase):
    install = staticmethod(runtimes.go)


if __name__ == "__main__":
    harness.main()
