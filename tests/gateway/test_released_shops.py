#!/usr/bin/python3
"""A shop that was written against the gateway of 0.3.0 ends with the same stock on today's."""

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import released
import shop_cases
from shops import ON_TIME, Shop


class ReleasedShops(harness.TestCase):
    def check(self, story, expected):
        for program in (released.gateway_of(released.find(released.FIFTH)), gateways.PROGRAM):
            self.cluster = self.open_cluster(1)
            shop = Shop(self, *ON_TIME, events=shop_cases.VARIANT_EVENTS, ahead_s=0, program=program)
            self.assertEqual(story(shop), expected, program)

    def test_units_that_the_shop_took_itself(self):
        self.check(shop_cases.take_units_after_the_expiry, [(7, 0)] * 3)

    def test_a_cancellation_with_the_keys_of_its_sale(self):
        self.check(shop_cases.cancel_a_variant, [(10, 0)])


if __name__ == "__main__":
    harness.main()
