#!/usr/bin/python3
"""A node stays within --memory under a load that would fill larger caches and buffers.

Long ids and texts fill them quickly. HOLDFAST_TEST_LEVELS, HOLDFAST_TEST_NODES and HOLDFAST_TEST_MEMORY_MIB make a longer run.
"""

import os
import pathlib
import random
import re
from concurrent.futures import ThreadPoolExecutor

import harness  # first: it finds grpcio and the stubs
from harness import seconds
from holdfast.v1 import cluster_pb2, ledger_pb2

from cluster import Cluster, Node, execute, reserve, set_stock, verdict_name

LEVELS = int(os.environ.get("HOLDFAST_TEST_LEVELS", "80000"))
NODES = int(os.environ.get("HOLDFAST_TEST_NODES", "1"))
MEMORY_MIB = int(os.environ.get("HOLDFAST_TEST_MEMORY_MIB", "256"))
BATCH = 1000
TEXTS = dict.fromkeys(("actor", "reason", "remark", "trace_id"), "t" * 250)


def sku(number: int) -> str:
    return f"{number:08}-" + "x" * 230


def peak_mib(node: Node) -> int:
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text()
    return int(re.findall(r"VmHWM:\s*(\d+) kB", status)[0]) >> 10


class Memory(harness.TestCase):
    def assert_within_budget(self, cluster: Cluster, after: str) -> None:
        peaks = [peak_mib(node) for node in cluster.nodes]
        print(f"peak resident MiB after {after}: {peaks}", flush=True)
        # A quarter of the budget is for an overload, which this is not.
        self.assertLess(max(peaks), MEMORY_MIB * 3 // 4, after)

    def test_loading_selling_reporting_and_replaying(self) -> None:
        cluster = self.open_cluster(NODES, election_timeout_ms=5000, flags=("--memory", f"{MEMORY_MIB}MiB"))
        ledger = cluster.leader().stubs.ledger

        def send(commands: list[object]) -> None:
            reply = ledger.Execute(execute(*commands), timeout=seconds(60))
            self.assertEqual({verdict_name(result.verdict) for result in reply.results}, {"OK"})

        def load(first: int) -> None:
            send(
                [
                    set_stock(sku(number), 1000, request_id=sku(number), **TEXTS)
                    for number in range(first, first + BATCH)
                ]
            )

        def sell(first: int) -> None:
            pick = random.Random(first).randrange
            send([reserve(f"order-{first + n}", (sku(pick(LEVELS)), 1)) for n in range(BATCH)])

        def export(kind: str) -> int:
            request = ledger_pb2.GetReportRequest(kind=f"REPORT_KIND_{kind}", max_rows=5000)
            rows = 0
            while True:
                page = ledger.GetReport(request, timeout=seconds(120))
                rows += len(page.rows)
                request.page_token = page.next_page_token
                if not request.page_token:
                    return rows

        with ThreadPoolExecutor(4) as callers:
            list(callers.map(load, range(0, LEVELS, BATCH)))
            self.assert_within_budget(cluster, "loading")
            list(callers.map(sell, range(0, LEVELS // 10, BATCH)))
            self.assert_within_budget(cluster, "selling")

            verify = cluster.leader().stubs.cluster.Verify.future(cluster_pb2.VerifyRequest(), timeout=seconds(120))
            exports = callers.map(export, ("ABC", "TURNOVER"))
            list(callers.map(sell, range(LEVELS, LEVELS + LEVELS // 10, BATCH)))
            self.assertEqual(list(exports), [LEVELS, LEVELS])
            self.assertEqual(verify.result().violation_count, 0)
            self.assert_within_budget(cluster, "two reports and a verification while selling")

        cluster.nodes[0].kill()
        cluster.nodes[0].start()
        harness.wait_until(cluster.nodes[0].serving, "the node does not serve again", timeout=120)
        self.assert_within_budget(cluster, "a restart")


if __name__ == "__main__":
    harness.main()
