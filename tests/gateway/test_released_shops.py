#!/usr/bin/python3
"""A shop that was written against a released gateway fares no worse on today's."""

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import released
import seven_shops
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


class SevenShops(harness.TestCase):
    def test_the_only_change_is_that_a_refusal_may_become_one_sale(self):
        programs = (released.gateway_of(released.find(released.PREVIOUS)), gateways.PROGRAM)
        for situation in seven_shops.SITUATIONS:
            with self.subTest(situation):
                before, now = (seven_shops.play(self, situation, program)[0] for program in programs)
                for kind, was in before.items():
                    print(f"{situation}, {kind}: {was} -> {now[kind]}")
                    self.assertIn(now[kind], [was, seven_shops.SOLD] if was.reply == "expired" else [was], kind)
                self.assertEqual(now["has_cancelled"], seven_shops.REFUSED)


if __name__ == "__main__":
    harness.main()
