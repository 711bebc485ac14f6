#!/usr/bin/python3
"""Buyers over HTTP/1.1 keep buying beyond capacity, and no healthy load is refused.

tests/unit/rpc/server/test_shedder.c checks the decisions on simulated time.
"""

import asyncio
import collections
import re

import http_callers  # first: it finds grpcio and the stubs

# isort: split
import harness
import link
from test_flash_sale_load import metric

from cluster import get_order

CAPACITY = 100  # orders per second
PATIENCE = 1
SHED = "holdfast_calls_shed_total"


class Buyers:
    """Callers that share a pool of connections, and close the connection of a call that times out."""

    def __init__(self, address):
        self.address = address.split(":")
        self.idle = []

    async def call(self, data, timeout=PATIENCE, half_closes=False):
        """Returns the HTTP status, or None after a timeout."""
        reader, writer = self.idle.pop() if self.idle else await asyncio.open_connection(*self.address)
        writer.write(data)
        if half_closes:
            writer.write_eof()
        try:
            status = await asyncio.wait_for(self.read_response(reader), timeout)
        except TimeoutError:
            status = None
        if status is None or half_closes:
            writer.close()
        else:
            self.idle.append((reader, writer))
        return status

    @staticmethod
    async def read_response(reader):
        while b" 100 " in (head := await reader.readuntil(b"\r\n\r\n"))[:13]:
            pass
        await reader.readexactly(int(re.search(rb"content-length: (\d+)", head)[1]))
        return int(head.split()[1])

    async def offer(self, requests, per_second, **options):
        async def call_at(delay, data):
            await asyncio.sleep(delay)
            return await self.call(data, **options)

        return await asyncio.gather(*(call_at(i / per_second, data) for i, data in enumerate(requests)))

    def run(self, *coroutines):
        async def run_all():
            try:
                return await asyncio.gather(*coroutines)
            finally:
                while self.idle:
                    self.idle.pop()[1].close()

        return asyncio.run(run_all())


class AtLeader(http_callers.TestCase):
    size = 1

    def setUp(self):
        self.open_route(self.size, 1_000_000 // CAPACITY, election_timeout_ms=4000 if self.size > 1 else 1000)
        self.set_stock("1", 1_000_000)
        self.buyers = Buyers(self.address)

    def orders(self, count, name="sale", sku="1", headers=None):
        return [self.api.reserve(f"{name}-{i}", sku, headers) for i in range(int(count))]

    async def while_shedding(self):
        """Makes the calls that must not be refused, while buyers of the same address are."""
        await asyncio.to_thread(harness.wait_until, lambda: metric(self.address, SHED), "a buyer is refused")
        statuses = []
        for i in range(5):
            requests = [
                self.api.pay(f"paid-{i}"),
                self.api.release(f"unpaid-{i}"),
                *self.api.report_orders(f"till{i}", "2"),
            ]
            requests += self.api.paid_orders(f"confirmed{i}", "2")
            statuses += await asyncio.gather(*(self.buyers.call(data, 30) for data in requests))
        job = self.orders(5, "job", "2", {"Connect-Timeout-Ms": "30000"})
        return statuses + await self.buyers.offer(job, CAPACITY, timeout=30)

    def check_sale(self, headers):
        self.set_stock("2", 1000)
        for data in self.orders(5, "paid", "2") + self.orders(5, "unpaid", "2"):
            self.assertEqual(self.call(data), 200)
        seconds = 16  # if the sale begins with a stall, shedding takes six seconds to clear the queue
        orders = self.orders(3 * CAPACITY * seconds, headers=headers)
        statuses, others = self.buyers.run(self.buyers.offer(orders, 3 * CAPACITY), self.while_shedding())
        self.assertEqual(set(others), {200})
        self.assertEqual(metric(self.address, SHED), statuses.count(429))
        second_half = collections.Counter(statuses[len(orders) // 2 :])
        self.assertGreater(second_half[200], 0.7 * CAPACITY * seconds / 2, second_half)
        self.assertGreater(second_half[200] + second_half[429], 0.98 * second_half.total(), second_half)
        self.check_orders(statuses)

    def check_orders(self, statuses):
        """Returns the number of holds."""
        self.wait_for_metric("holdfast_calls", 1)  # the request for the metrics
        ledger = self.ledger
        held = [ledger.GetOrder(get_order(f"sale-{i}")).HasField("order") for i in range(len(statuses))]
        self.assertFalse({(429, True), (409, True), (200, False)} & set(zip(statuses, held, strict=True)))
        self.assertEqual(self.stock_of("1")[1], sum(held))
        return sum(held)

    def test_three_times_capacity(self):
        self.check_sale(None)

    def test_three_times_capacity_with_a_deadline(self):
        self.check_sale({"Connect-Timeout-Ms": "900"})

    def test_a_sale_sells_out_exactly(self):
        self.set_stock("1", 4 * CAPACITY)
        (statuses,) = self.buyers.run(self.buyers.offer(self.orders(3 * CAPACITY * 7), 3 * CAPACITY))
        self.assertLessEqual({200, 409, 429}, set(statuses))
        self.assertEqual(self.check_orders(statuses), 4 * CAPACITY)

    def test_a_healthy_load_with_a_pause(self):
        async def pause():
            await asyncio.sleep(3)
            self.leader.pause()
            await asyncio.sleep(2)
            self.leader.resume()

        rate = int(0.8 * CAPACITY)
        statuses, _ = self.buyers.run(self.buyers.offer(self.orders(rate * 11), rate), pause())
        self.assertEqual(set(statuses), {200, None})
        self.assertEqual(set(statuses[:rate] + statuses[-rate:]), {200})

    def test_a_burst(self):
        steady = self.buyers.offer(self.orders(CAPACITY * 2, "steady"), CAPACITY / 2)
        statuses, others = self.buyers.run(self.buyers.offer(self.orders(3 * CAPACITY), 10 * CAPACITY), steady)
        self.assertEqual(set(statuses + others), {200, None})

    def test_a_patient_job(self):
        (statuses,) = self.buyers.run(self.buyers.offer(self.orders(5 * CAPACITY), 3 * CAPACITY, timeout=30))
        self.assertEqual(set(statuses), {200})

    def test_a_patient_job_that_half_closes(self):
        job = self.buyers.offer(self.orders(5 * CAPACITY), 3 * CAPACITY, timeout=30, half_closes=True)
        self.assertEqual(set(*self.buyers.run(job)), {200})


class AtFollower(AtLeader):
    route = "follower"
    size = 3


class AtGateway(AtLeader):
    route = "gateway"


class DistantNodes(http_callers.TestCase):
    """A shop that is far below capacity times out while the links between the nodes are slow."""

    RATE = 400
    TIMEOUT = 0.5

    def check_recovery(self, round_trip):
        self.cluster = self.new_cluster(3, election_timeout_ms=4000)
        links = link.link_peer_ports(self.cluster, self.cluster.nodes)

        def set_round_trip(seconds):
            for each in links:
                each.delay = seconds / 2

        for each in links:
            self.addCleanup(each.close)
        self.cluster.start()
        self.set_stock("1", 1_000_000)
        set_round_trip(round_trip)
        buyers, api = Buyers(self.cluster.leader().client_address), http_callers.NodeAPI()

        async def slow_down():
            await asyncio.sleep(3)
            set_round_trip(0.7)
            await asyncio.sleep(7)
            set_round_trip(round_trip)
            invalid = await buyers.offer([api.reserve(f"invalid-{i}", "") for i in range(150)], 10)
            self.assertEqual(invalid[-1], 400)
            return await buyers.offer([api.reserve(f"patient-{i}", "1") for i in range(200)], 10_000, timeout=30)

        orders = [api.reserve(f"sale-{i}", "1") for i in range(30 * self.RATE)]
        statuses, patient = buyers.run(buyers.offer(orders, self.RATE, timeout=self.TIMEOUT), slow_down())
        self.assertIn(429, statuses[: 11 * self.RATE])
        recovered = collections.Counter(statuses[25 * self.RATE :])
        self.assertEqual(recovered[429], 0, recovered)
        self.assertGreater(recovered[200], 0.9 * recovered.total(), recovered)
        self.assertEqual(set(patient), {200})

    def test_shedding_ends_at_2_ms(self):
        self.check_recovery(0.002)

    def test_shedding_ends_at_70_ms(self):
        self.check_recovery(0.07)

    def test_shedding_ends_at_180_ms(self):
        self.check_recovery(0.18)


if __name__ == "__main__":
    harness.main()
