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

    def test_reading_from_a_cold_cache(self) -> None:
        cluster = self.open_cluster(1)
        stock = [set_stock(f"sku-{number}", number + 1) for number in range(LEVELS)]
        cluster.leader().stubs.ledger.Execute(execute(*stock), timeout=seconds(30))
        self.assertEqual(cluster.nodes[0].terminate(), 0)
        cluster.start()
        ledger = cluster.leader().stubs.ledger
        misses = counter(cluster.nodes[0], "cache_misses")

        def read(first: int) -> None:
            skus = [f"sku-{number}" for number in range(first, first + ORDERS)]
            one = ledger.GetStock(ledger_pb2.GetStockRequest(sku=skus[0]), timeout=seconds(30))
            self.assertEqual(one.stock.available, first + 1)
            keys = [{"sku": sku} for sku in skus[:10]]
            batch = ledger.BatchGetStock(ledger_pb2.BatchGetStockRequest(keys=keys), timeout=seconds(30))
            self.assertEqual([each.stock.available for each in batch.stocks], list(range(first + 1, first + 11)))
            ledger.Execute(execute(reserve(f"order-{first}", (skus[0], 1))), timeout=seconds(30))
            request = ledger_pb2.GetAvailabilityRequest(skus=[*skus, f"unknown-{first}"])
            page = ledger.GetAvailability(request, timeout=seconds(30))
            self.assertEqual(page.available, [first, *range(first + 2, first + ORDERS + 1), 0])
            self.assertEqual(page.unknown_skus, [f"unknown-{first}"])

        with ThreadPoolExecutor(8) as callers:
            list(callers.map(read, range(0, LEVELS, ORDERS)))
        ledger.Execute(execute(set_stock("last", 1)), timeout=seconds(30))  # a commit publishes the misses
        self.assertEqual(counter(cluster.nodes[0], "cache_misses"), misses)
        self.assertEqual(counter(cluster.nodes[0], "prefetched"), LEVELS)


if __name__ == "__main__":
    harness.main()
