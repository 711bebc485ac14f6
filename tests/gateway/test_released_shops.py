#!/usr/bin/python3
"""A shop that was written against the previous release's gateway fares no worse on today's."""

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
import released
import seven_shops


class SevenShops(harness.TestCase):
    def test_the_only_change_is_that_a_refusal_may_become_one_sale(self):
        programs = (released.gateway(), gateways.PROGRAM)
        for situation in seven_shops.SITUATIONS:
            with self.subTest(situation):
                before, now = (seven_shops.play(self, situation, program)[0] for program in programs)
                for kind, was in before.items():
                    print(f"{situation}, {kind}: {was} -> {now[kind]}")
                    self.assertIn(now[kind], [was, seven_shops.SOLD] if was.reply == "expired" else [was], kind)
                self.assertEqual(now["has_cancelled"], seven_shops.REFUSED)


if __name__ == "__main__":
    harness.main()
