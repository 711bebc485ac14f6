#!/usr/bin/python3
"""Requests that touch far more than their bytes say: all are answered, others are served meanwhile, and no turn of any node's loop is long."""

import harness  # first: it finds grpcio and the stubs
from cluster import deduct, execute, get_order, get_stock, reserve, set_stock, verdict_name
from harness import seconds, wait_until
from holdfast.v1.ledger_pb2 import Command, ExecuteRequest, ExtendRequest, Order, ReserveRequest

LINES = 2000
DEDUCTS = 200
ORDERS = 10 if not harness.SANITIZED else 3  # they take some seconds
ITERATION_MAX_CPU_MS = 50  # node/node_loop.c


class Heavy(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)

    def setUp(self):
        self.ledger = self.cluster.leader().stubs.ledger
        self.skus = [f"{self._testMethodName[5:20]}-{number}" for number in range(LINES)]  # no other test's

    def set_all(self, on_hand):
        sets = [set_stock(sku, on_hand) for sku in self.skus]
        for result in self.ledger.Execute(execute(*sets), timeout=seconds(60)).results:
            self.assertEqual(verdict_name(result.verdict), "OK")

    def assertShortTurns(self):
        """By the processor's time. A busy machine may stretch one turn; a loop that does heavy work has a long one each second, on every node."""
        turns = [(node.id, turn) for node in self.cluster.nodes for turn in node.log_events("slow-turn")]
        long = [(number, turn) for number, turn in turns if turn["cpu_ms"] >= ITERATION_MAX_CPU_MS * harness.TIME_FACTOR]
        self.assertLess(len(long), 3, long)

    def test_late_payments_of_a_long_order(self):
        self.set_all(1)
        order = reserve("long", *[(sku, 1) for sku in self.skus])
        order.ttl.FromMilliseconds(1)
        self.assertEqual(verdict_name(self.ledger.Reserve(order, timeout=seconds(60)).verdict), "OK")
        wait_until(lambda: self.ledger.GetOrder(get_order("long")).order.state == Order.EXPIRED, "the order does not expire")
        self.set_all(0)
        late = deduct("long")
        late.reacquire = True
        request = execute(*[late] * DEDUCTS)
        self.assertLess(len(request.SerializeToString()), 12 * DEDUCTS + 100)
        answer = self.ledger.Execute.future(request, timeout=seconds(120))
        served = 0
        while not answer.done():
            self.ledger.GetStock(get_stock(self.skus[0]), timeout=seconds(60))
            served += 1
        results = answer.result().results
        self.assertEqual(len(results), DEDUCTS)
        self.assertEqual({verdict_name(result.verdict) for result in results}, {"INSUFFICIENT_STOCK"})
        self.assertEqual(len(results[0].failed_lines), LINES)
        self.assertEqual(len(results[-1].failed_lines), 1)
        places = [(result.log_index, result.log_position) for result in results]
        self.assertEqual(places, sorted(places))
        self.assertGreater(len({index for index, _ in places}), DEDUCTS // 4, "one entry held more than its budget")
        self.assertGreater(served, 0)
        self.assertShortTurns()

    def test_places_of_a_long_order_are_told_within_bounds(self):
        self.set_all(1)
        order = reserve("placed", *[(sku, 1) for sku in self.skus])
        order.sources.append(1)
        self.assertEqual(len(self.ledger.Reserve(order, timeout=seconds(60)).placed_lines), LINES)
        again = reserve("placed", (self.skus[0], 1))
        again.sources.append(1)
        again.mode = ReserveRequest.ADD_LINES
        reply = self.ledger.Execute(execute(*[again] * 1000), timeout=seconds(120))
        self.assertEqual({verdict_name(result.verdict) for result in reply.results}, {"OK"})
        self.assertEqual(len(reply.results[0].placed_lines), LINES)
        self.assertEqual(len(reply.results[-1].placed_lines), 0)
        self.assertLess(reply.ByteSize(), 4 << 20)

    def test_the_longest_atomic_batch(self):
        """Done, refused by its last command, and refused for what it touches: no turn of a loop is long."""
        self.ledger.SetStock(set_stock("crowd", 20000))
        orders = [reserve(f"crowd-{number}", ("crowd", 1)) for number in range(10000)]
        done = execute(*orders)
        done.atomic, done.request_id = True, "crowd-1"
        results = self.ledger.Execute(done, timeout=seconds(120)).results
        self.assertEqual([verdict_name(result.verdict) for result in results], ["OK"] * 10000)
        refused = execute(*[deduct(order.order_id) for order in orders[:-1]], deduct("nobody"))
        refused.atomic, refused.request_id = True, "crowd-2"
        verdicts = [verdict_name(result.verdict) for result in self.ledger.Execute(refused, timeout=seconds(120)).results]
        self.assertEqual(verdicts, ["BATCH_REFUSED"] * 9999 + ["ORDER_NOT_FOUND"])
        stock = self.ledger.GetStock(get_stock("crowd")).stock
        self.assertEqual((stock.on_hand, stock.reserved), (20000, 10000))

        self.set_all(1)
        self.assertEqual(verdict_name(self.ledger.Reserve(reserve("wide", *[(sku, 1) for sku in self.skus]), timeout=seconds(60)).verdict), "OK")
        extends = [ExtendRequest(order_id="wide", ttl={"seconds": 3600 + number}) for number in range(10000)]
        heavy = ExecuteRequest(atomic=True, request_id="wide-1", commands=[Command(extend=extend) for extend in extends])
        verdicts = [verdict_name(result.verdict) for result in self.ledger.Execute(heavy, timeout=seconds(120)).results]
        self.assertEqual((verdicts.count("LIMIT_EXCEEDED"), verdicts.count("BATCH_REFUSED")), (1, 9999))
        self.assertShortTurns()

    def test_the_longest_order_and_the_longest_batch(self):
        skus = [f"long-{number}" for number in range(10000)]
        results = self.ledger.Execute(execute(*[set_stock(sku, 100) for sku in skus]), timeout=seconds(120)).results
        self.assertEqual([verdict_name(result.verdict) for result in results], ["OK"] * len(skus))
        for number in range(ORDERS):
            order = f"longest-{number}"
            self.assertEqual(verdict_name(self.ledger.Reserve(reserve(order, *[(sku, 1) for sku in skus]), timeout=seconds(60)).verdict), "OK")
            self.assertEqual(verdict_name(self.ledger.Deduct(deduct(order), timeout=seconds(60)).verdict), "OK")
        self.assertEqual(self.ledger.GetStock(get_stock(skus[-1])).stock.on_hand, 100 - ORDERS)
        self.assertShortTurns()


if __name__ == "__main__":
    harness.main()
