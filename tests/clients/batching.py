"""Checks a client that batches concurrent calls against real nodes: today's, and the previous release's."""

import pathlib
import urllib.request

import harness
import released
from driver import Driver, Pending
from harness import seconds, wait_until

from cluster import Node

BURST = 40
STOCK = 1_000_000
TIMEOUT_MS = 60_000


def has_served(node: Node, method: str) -> bool:
    with urllib.request.urlopen(f"http://{node.client_address}/metrics", timeout=seconds(10)) as page:
        return f'method="holdfast.v1.Ledger/{method}"'.encode() in page.read()


class Shop:
    """A client and a node. SKU-n starts with STOCK + n units, so that a misplaced reply is noticed."""

    def __init__(self, test: harness.TestCase, command: tuple[object, ...], program: pathlib.Path) -> None:
        self.test = test
        cluster = test.open_cluster(1, program=program)
        (self.node,) = cluster.nodes
        self.driver = Driver(command)
        test.addCleanup(self.driver.close)
        test.assertEqual(self.driver.ask(open={"endpoints": cluster.endpoints}).outcome().outcome, "ok")
        self.rounds = 0
        for n in range(BURST):  # one at a time, so without a batch
            self.expect(self.begin("SetStock", sku=f"SKU-{n}", onHand=str(STOCK + n)), "OK")

    def begin(self, method: str, **request: object) -> Pending:
        return self.driver.ask(call=method, request=request, timeoutMs=TIMEOUT_MS)

    def expect(self, call: Pending, verdict: str) -> dict[str, dict[str, str]]:
        outcome = call.outcome()
        self.test.assertEqual((outcome.outcome, (outcome.result or {}).get("verdict")), ("answer", verdict), outcome)
        return dict(outcome.result)

    def reserve(self, name: str, sku: str, quantity: int) -> Pending:
        return self.begin("Reserve", orderId=f"{name}-{self.rounds}", lines=[{"sku": sku, "quantity": str(quantity)}])

    def burst(self, with_faults: bool) -> None:
        """The client finds all calls in its input at once."""
        self.rounds += 1
        with self.driver.stopped():
            orders = [self.reserve(f"order-{n}", f"SKU-{n}", 1) for n in range(BURST)]
            short = self.reserve("short", "SKU-0", 2 * STOCK)
            if with_faults:
                invalid = self.reserve("invalid", "SKU-0", -1)
                unknown_sku = self.begin("DeductNow", orderId="unknown", lines=[{"sku": "UNKNOWN", "quantity": "1"}])
        for each in orders:
            self.expect(each, "OK")
        self.expect(short, "INSUFFICIENT_STOCK")
        if with_faults:
            self.test.assertEqual(invalid.outcome().outcome, "invalid")
            self.test.assertEqual(unknown_sku.outcome().outcome, "answer")

        with self.driver.stopped():
            reads = [self.begin("GetStock", sku=f"SKU-{n}") for n in range(BURST)]
            unknown = self.begin("GetStock", sku="UNKNOWN")
        for n, each in enumerate(reads):
            stock = self.expect(each, "OK")["stock"]
            self.test.assertEqual((stock["onHand"], stock["reserved"]), (str(STOCK + n), str(self.rounds)))
        self.expect(unknown, "SKU_NOT_FOUND")

    def burst_is_batched(self) -> bool:
        self.burst(with_faults=False)
        return all(has_served(self.node, each) for each in ("Execute", "BatchGetStock"))


def run(test: harness.TestCase, *command: object) -> None:
    for program in (harness.HOLDFASTD, released.holdfastd()):
        shop = Shop(test, command, program)
        wait_until(shop.burst_is_batched, "the node has served batches", 30)
        shop.burst(with_faults=True)
