#!/usr/bin/python3
"""With the smallest memory budget, a node survives the commands that load the most lots, and their replay."""

import harness  # first: it finds grpcio and the stubs

# isort: split
from holdfast.v1 import ledger_pb2 as api
from test_access import new_id
from test_memory import peak_mib

LEVELS, LOTS, PINNED_LINES, FITTING_LINES = 1200, 128, 1000, 300


def lines(first, end, quantity):
    return [{"sku": f"S{number:04}", "quantity": quantity} for number in range(first, end)]


class LotMemory(harness.TestCase):
    def send(self, method, verdict=api.OK, **fields):
        request = getattr(api, f"{method}Request")(request_id=new_id(), **fields)
        result = getattr(self.node.stubs.ledger, method)(request, timeout=harness.seconds(120))
        self.assertEqual(result.verdict, verdict, result.message)

    def restart(self):
        print(f"peak resident MiB: {peak_mib(self.node)}", flush=True)
        self.assertLess(peak_mib(self.node), 256)
        self.node.kill()
        self.node.start()
        self.cluster.leader(timeout=120)

    def setUp(self):
        self.cluster = self.open_cluster(1, flags=("--memory", "256MiB"))
        self.node = self.cluster.leader()

    def receive(self, name_bytes):
        lots = [{"lot": f"{number:0{name_bytes}}", "quantity": 1, "expires": "2099-01-01"} for number in range(LOTS)]
        for line in lines(0, LEVELS, LOTS):
            self.send("SetStock", sku=line["sku"], on_hand=LOTS, lots=lots)

    def test_a_refusal_needs_little_memory(self):
        self.receive(name_bytes=4)
        command = self.node.command()
        # The threads' stacks take about 272 MiB of this limit, although they are hardly used.
        self.node.command = lambda: ["prlimit", f"--data={342 << 20}", f"--stack={8 << 20}", *command]
        self.restart()
        for method in ("Reserve", "DeductNow"):
            self.send(method, api.LIMIT_EXCEEDED, order_id="wide", lines=lines(0, LEVELS, LOTS))
        self.restart()
        self.send("DeductNow", order_id="next", lines=lines(0, 1, 1))

    def test_the_widest_orders_stay_within_the_budget(self):
        self.receive(name_bytes=64)
        # A release is exempt from the limit, and loads the lots of every pinned line.
        for first in range(0, PINNED_LINES, 250):
            part = lines(first, first + 250, 1)
            self.send("Reserve", order_id="pinned", mode="ADD_LINES", lines=part, expires_after="2098-01-01")
        self.send("Release", order_id="pinned")

        parts = [lines(first, first + FITTING_LINES, LOTS) for first in range(0, LEVELS, FITTING_LINES)]
        for part in parts:
            self.send("Reserve", order_id="wide", mode="ADD_LINES", lines=part)
        self.send("Deduct", api.LIMIT_EXCEEDED, order_id="wide")
        for part in parts:
            self.send("Deduct", order_id="wide", lines=part)
        self.restart()
        order = self.node.stubs.ledger.GetOrder(api.GetOrderRequest(order_id="wide"), timeout=harness.seconds(120))
        self.assertEqual(order.order.state, api.Order.DEDUCTED)


if __name__ == "__main__":
    harness.main()
