#!/usr/bin/python3
"""Hundreds of late payment calls at once meet their deadline. They need the processor, so this test runs alone."""

import gateways  # noqa: F401 - first: it finds grpcio and the stubs

# isort: split
import grpc
import harness
from test_payment_calls import CallCase


class Bursts(CallCase):
    def test_a_burst_that_waits_for_threads_is_sold(self):
        """The order service needs over two seconds for all questions."""

        def answer(request):
            self.may_answer.wait(0.04)
            request.act("deduct")

        shop = self.open()
        self.assertEqual(self.pay_at_once(self.expired(answer, 500), 10), {grpc.StatusCode.OK})
        self.assertEqual(shop.stock(self.product), (0, 0))

    def test_a_hanging_order_service_makes_no_call_miss_its_deadline(self):
        shop = self.open()
        self.product = shop.new_product(10_000)
        for count, timeout in ((4, 1), (1500, 10)):
            self.assertEqual(
                self.pay_at_once(self.expired(self.hang, count), timeout), {grpc.StatusCode.FAILED_PRECONDITION}
            )


if __name__ == "__main__":
    harness.main()
