#!/usr/bin/python3
"""Stock levels that are not in memory are read in batches, off the event loop, and the results stay exact."""

import collections
import random
import re
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import harness  # first: it finds grpcio and the stubs
from harness import seconds, wait_until
from holdfast.v1 import ledger_pb2

from cluster import Node, execute, list_all, reserve, set_stock, verdict_name

LEVELS = 5000
ON_HAND = 2
CALLS = 60
ORDERS = 50  # in each call


def counter(node: Node, name: str) -> int:
    with urllib.request.urlopen(f"http://{node.client_address}/metrics", timeout=seconds(10)) as page:
        return int(re.findall(rf"^holdfast_stock_{name}_total (\d+)$", page.read().decode(), re.MULTILINE)[0])


class Prefetch(harness.TestCase):
    def test_selling_from_a_cold_cache(self) -> None:
        cluster = self.open_cluster(3, election_timeout_ms=2000)
        stock = [set_stock(f"sku-{number}", ON_HAND) for number in range(LEVELS)]
        cluster.leader().stubs.ledger.Execute(execute(*stock), timeout=seconds(30))
        loaded = cluster.leader().status(5).applied_index
        for node in cluster.nodes:
            wait_until(lambda node=node: node.status(5).applied_index >= loaded, "a node does not catch up", 30)
        for node in cluster.nodes:
            self.assertEqual(node.terminate(), 0)  # which moves everything into the files
        cluster.start()
        ledger = cluster.leader().stubs.ledger

        def sell(call: int) -> list[tuple[str, str]]:
            skus = [f"sku-{number}" for number in random.Random(call).choices(range(LEVELS), k=ORDERS)]
            orders = [reserve(f"order-{call}-{place}", (sku, 1)) for place, sku in enumerate(skus)]
            reply = ledger.Execute(execute(*orders), timeout=seconds(30))
            return [(sku, verdict_name(result.verdict)) for sku, result in zip(skus, reply.results, strict=True)]

        with ThreadPoolExecutor(4) as callers:
            results = [result for call in callers.map(sell, range(CALLS)) for result in call]
        asked = collections.Counter(sku for sku, _ in results)
        granted = collections.Counter(sku for sku, verdict in results if verdict == "OK")
        self.assertEqual(granted, {sku: min(count, ON_HAND) for sku, count in asked.items()})

        cluster.check_sound()
        for node in cluster.nodes:
            misses, prefetched = counter(node, "cache_misses"), counter(node, "prefetched")
            self.assertGreaterEqual(misses + prefetched, len(asked))
            self.assertLess(misses, prefetched / 2, "prefetching begins after a few hundred misses")
        levels = list_all(ledger.ListStock, ledger_pb2.ListStockRequest(page_size=1000), "stocks")
        self.assertEqual({level.sku: level.reserved for level in levels if level.reserved}, granted)


if __name__ == "__main__":
    harness.main()
