#!/usr/bin/python3
"""The gate's test of each client package: a checkout on a real node, and the unit tests that do not depend on timing.

usage: test_smoke.py [C | Go | Java | Node | Python | AsyncPython | Medusa]...

prepare.py compiles the packages. The complete tests are test_c.py, test_go.py and so on, in the suite `full`.
"""

import os
import pathlib
import re
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness
import medusa_package
import prepare
import programs
import skips
from driver import Driver
from secured_node import SecuredNode

from cluster import get_stock

CALL_SECONDS = 60
# From integrations/medusa/test. Some of the other cases must finish before a hold expires.
MEDUSA_CASES = (
    "a reservation is held before its commit and confirmed after it",
    "two lines that share an item are held together or not at all",
    "a fulfillment deducts the last units, and its cancellation holds them again",
    "a step whose reply is lost is applied once",
)


class Checkout:
    """The cases that all clients share. A subclass provides the command of its driver."""

    def ask(self, **line):
        outcome = self.driver.ask(**line, timeoutMs=int(harness.seconds(CALL_SECONDS) * 1000)).outcome(2 * CALL_SECONDS)
        self.assertEqual(outcome.outcome, "answer", outcome)
        return outcome

    def call(self, method, verdict="OK", **request):
        result = self.ask(call=method, request=request).result
        self.assertEqual(result["verdict"], verdict, result)
        return result

    def assert_stock(self, on_hand, reserved):
        """Reads through the client, and directly from the node: the C driver reports only the units on hand."""
        self.assertEqual(int(self.call("GetStock", sku="TEAPOT")["stock"]["onHand"]), on_hand)
        stock = programs.ask(self.cluster, "GetStock", get_stock("TEAPOT")).stock
        self.assertEqual((stock.on_hand, stock.reserved), (on_hand, reserved))

    def test_checkout(self):
        def teapots(quantity):
            return [{"sku": "TEAPOT", "quantity": str(quantity)}]

        command = self.driver_command()
        self.cluster = self.open_cluster(1)
        self.driver = Driver(command)
        self.addCleanup(self.driver.close)
        self.assertEqual(self.driver.ask(open={"endpoints": self.cluster.endpoints}).outcome().outcome, "ok")

        self.call("GetStock", "SKU_NOT_FOUND", sku="TEAPOT")
        self.call("SetStock", sku="TEAPOT", onHand="10")
        self.call("Reserve", orderId="paid", lines=teapots(4))
        self.call("Reserve", orderId="abandoned", lines=teapots(5))
        self.call("Reserve", "INSUFFICIENT_STOCK", orderId="refused", lines=teapots(2))
        page = self.ask(call="GetAvailability", request={"skus": ["MUG", "TEAPOT"], "maxAge": "2s"}).result
        self.assertEqual((page["available"], page["unknownSkus"]), (["0", "1"], ["MUG"]))
        self.assert_stock(on_hand=10, reserved=9)

        # The order holds enough for two such deductions, so a retry that was executed again would change the stock.
        payment = {"orderId": "paid", "requestId": "payment", "requestedAt": harness.instant()}
        first = self.call("Deduct", **payment, lines=teapots(2))
        retry = self.call("Deduct", **payment, lines=teapots(2))
        self.assertEqual([result.get("replayed", False) for result in (first, retry)], [False, True])
        self.call("Deduct", "IDEMPOTENCY_MISMATCH", **payment, lines=teapots(1))
        self.assert_stock(on_hand=8, reserved=7)

        self.call("Release", orderId="abandoned")
        self.call("Deduct", orderId="paid")
        self.assert_stock(on_hand=6, reserved=0)

        self.assertEqual(self.driver.ask(close=True).outcome().outcome, "ok")
        self.assertEqual(self.driver.close(), 0)

    def run_cases(self, *names):
        selection = [f"--only={name}" for name in names]
        command = [sys.executable, prepare.HERE / "run_cases.py", *selection, *self.driver_command()]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_command_is_applied_once(self):
        self.run_cases(
            "test_same_request",
            "test_lost_answer",
            "test_refused_by_a_node",
            "test_definite_failures_keep_the_doubt",
            "test_deadline_keeps_the_doubt",
        )

    def test_bounded_staleness(self):
        self.run_cases("BoundedStaleness")

    def test_token_rotation(self):
        self.run_cases("TokenRotation")

    def test_token_rotation_on_a_real_node(self):
        command = self.driver_command()
        node = SecuredNode(self)
        token_file = node.directory / "consumer.token"
        old = node.add_token("consumer", "stock")
        token_file.write_text(old)
        self.driver = Driver(command)
        self.addCleanup(self.driver.close)
        opened = self.driver.ask(open={"endpoints": node.address, "tokenFile": str(token_file)})
        self.assertEqual(opened.outcome().outcome, "ok")
        self.call("SetStock", sku="BEFORE", onHand="10")
        request = {"watch": {"fromOldest": True}, "timeoutMs": int(harness.seconds(CALL_SECONDS) * 1000)}
        watch = self.driver.ask(**request, events=2)
        node.wait_for_streams(1)

        token_file.write_text(node.add_token("consumer", "stock"))
        self.call("GetStock", sku="BEFORE")  # the C driver reloads the file
        node.revoke("consumer", old)
        node.wait_for_denied_watches(1)
        node.run("stock", "set", "AFTER", 10)

        outcome = watch.outcome()
        self.assertEqual(outcome.outcome, "answer", outcome)
        self.assertEqual(outcome.events, self.driver.ask(**request, events=2).outcome().events)
        self.assertEqual(node.denied_calls(), {})


class C(Checkout, harness.TestCase):
    def driver_command(self):
        return [harness.BUILD / "tests" / "clients" / "libholdfast-driver"]


class Go(Checkout, harness.TestCase):
    def driver_command(self):
        return [prepare.go_client() / "driver"]

    def test_unit_tests(self):
        package = prepare.CLIENTS / "go"
        sources = "".join((package / f"{name}_test.go").read_text() for name in ("endpoints", "identity", "retry"))
        names = re.findall(r"(?m)^func (Test\w+)", sources)
        program = prepare.go_client() / "unit-tests"
        output = medusa_package.run(program, "-test.v", f"-test.run=^({'|'.join(names)})$", directory=package)
        self.assertCountEqual(re.findall(r"(?m)^--- PASS: (\w+)", output), names)


class Java(Checkout, harness.TestCase):
    def driver_command(self):
        return ["java", *prepare.JAVA_OPTIONS, "-cp", prepare.java_client(), "holdfast.cases.Driver"]


class Node(Checkout, harness.TestCase):
    def driver_command(self):
        return ["node", prepare.node_client() / "node.mjs"]

    def test_tls_to_an_ip_address(self):
        """Only this client checks the address itself."""
        self.run_cases("TlsOverIpv4")

    def test_unit_tests(self):
        files = [f"test/{name}.test.mjs" for name in ("endpoints", "errors", "plain", "requests", "retry", "transport")]
        package = medusa_package.built_client()
        output = medusa_package.run("node", "--test", "--test-reporter=tap", *files, directory=package)
        self.assertRegex(output, r"(?m)^# pass [1-9]")
        skips.relay_tap(output)


class Python(Checkout, harness.TestCase):
    def driver_command(self):
        return [*prepare.python_client(), prepare.HERE / "drivers" / "python_client.py"]

    def test_unit_tests(self):
        program = prepare.CLIENTS / "python" / "tests" / "test_client.py"
        classes = ("Tokens", "Mistakes", "Exiting", "Unsent", "Failover")
        command = [*prepare.python_client(), program, "--verbose", *classes]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        skips.relay_unittest(done.stderr)


class AsyncPython(Checkout, harness.TestCase):
    def driver_command(self):
        return [*prepare.python_client(), prepare.HERE / "drivers" / "python_client.py", "--asyncio"]


class Medusa(harness.TestCase):
    def test_checkout(self):
        # Optimizing PGlite's WebAssembly would take longer than the cases.
        options = ("--liftoff-only", "--test-reporter=tap", f"--test-name-pattern=^({'|'.join(MEDUSA_CASES)})$")
        environment = {**os.environ, "HOLDFASTD": str(harness.HOLDFASTD)}
        module = medusa_package.built_module()
        output = medusa_package.run("node", *options, "test/reservations.mjs", directory=module, env=environment)
        self.assertCountEqual(re.findall(r"(?m)^ok \d+ - ([^#\n]*)$", output), MEDUSA_CASES, output)


if __name__ == "__main__":
    harness.main()
