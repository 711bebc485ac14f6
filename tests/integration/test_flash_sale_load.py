#!/usr/bin/python3
"""Real nodes keep selling beyond their capacity, and heavy loads within it lose no call.

tests/unit/node/core/overload_test.c checks the same on simulated time.
"""

import json
import re
import time
import urllib.request

import harness  # first: it finds grpcio and the stubs

# isort: split
from cluster import deduct, get_stock, reserve, set_stock, verdict_name

SLOW_LEADER = harness.BUILD / "tests/integration/holdfastd-slow-leader"
CAPACITY = 100  # orders per second
SECONDS = 8


def metric(address, name):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://{address}/metrics", timeout=harness.seconds(10)) as response:
        return int(re.search(rf"(?m)^{name} (\d+)$", response.read().decode())[1])


def successes(calls):
    return sum(call.exception() is None and verdict_name(call.result().verdict) == "OK" for call in calls)


class BeyondCapacity(harness.TestCase):
    def test_three_times_as_many_buyers_call_a_follower(self):
        cluster = self.new_cluster(3, program=SLOW_LEADER, election_timeout_ms=1000)
        for node in cluster.nodes:
            node.environment["SLOW_LEADER_LINE_US"] = str(1_000_000 // CAPACITY)
        cluster.start()
        leader, ledger = cluster.leader(), cluster.followers()[0].stubs.ledger
        ledger.SetStock(set_stock("sale", 1_000_000))
        ledger.SetStock(set_stock("paid", 1_000_000))
        count, orders_per_payment = 3 * CAPACITY * SECONDS, 60
        for i in range(0, count, orders_per_payment):
            ledger.Reserve(reserve(f"paid-{i}", ("paid", 1)))
        orders, payments, reads, start = [], [], [], time.monotonic()
        for i in range(count):
            time.sleep(max(0, start + SECONDS * i / count - time.monotonic()))
            orders.append(ledger.Reserve.future(reserve(f"sale-{i}", ("sale", 1)), timeout=1))
            if i % orders_per_payment == 0:
                payments.append(ledger.Deduct.future(deduct(f"paid-{i}"), timeout=1))
                reads.append(leader.stubs.ledger.GetStock.future(get_stock("paid"), timeout=1))
        self.assertEqual(successes(reads), len(reads), "the follower's connection crowds out another one")
        self.assertGreater(successes(orders[count // 2 :]), 0.7 * CAPACITY * SECONDS / 2)
        self.assertGreaterEqual(successes(payments[-20:]), 19)
        cluster.check_sound()
        holds = ledger.GetStock(get_stock("sale")).stock.reserved
        self.assertLessEqual(successes(orders), holds)
        self.assertGreater(successes(orders), 0.9 * holds)  # the start and the end are a large part of so short a sale
        for name in ("holdfast_queue_timeouts_total", "holdfast_queue_overtakes_total"):
            self.assertGreater(metric(cluster.leader().client_address, name), CAPACITY)


class WithinCapacity(harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(3, election_timeout_ms=1000)

    def run_holdfast(self, *arguments):
        done = harness.holdfast(*arguments, endpoints=self.cluster.endpoints)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_thousands_of_checkouts_in_flight(self):
        callers = ("--clients", 1 if harness.SANITIZED else 12, "--inflight", 1024)
        figures = json.loads(self.run_holdfast("bench", "--workload=checkout", *callers, "--duration=5s", "-o", "json"))
        self.assertGreater(figures["ops_per_s"], 0)
        self.assertEqual(figures["errors"], 0)

    def test_an_import_of_holds(self):
        ledger = self.cluster.leader().stubs.ledger
        ledger.SetStock(set_stock("tea", 30_000))
        path = harness.WORK.new("import") / "holds.csv"
        path.write_text("order,sku,quantity\n" + "".join(f"order-{i},tea,1\n" for i in range(30_000)))
        self.run_holdfast("import", path)
        self.assertEqual(ledger.GetStock(get_stock("tea")).stock.reserved, 30_000)


class WithinCapacityThroughFollower(WithinCapacity):
    def run_holdfast(self, *arguments):
        follower = self.cluster.followers()[0].client_address
        done = harness.holdfast(*arguments, "--leader-hints=off", endpoints=follower)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout


if __name__ == "__main__":
    harness.main()
