#!/usr/bin/python3
"""A feed's row with unsellable units never leaves more on sale than applying it would.

Each stock level has a twin with the same history, whose row shows no unsellable units and is therefore applied.
"""

import collections
import random
import re

import harness
import test_mode
from import_case import REFUSED, FeedCase

PAIRS = 40
NIGHTS = 3
# A header, a row, and the values of its cell {flag} that show unsellable units and that show none.
FORMS = [
    ("sku,on_hand,damaged", "{sku},{units},{flag}", "1", "0"),
    ("Handle,SKU,Location,Unavailable,On hand", "h,{sku},Shop,{flag},{units}", "2", "0"),
    ("source_code,sku,status,quantity", "default,{sku},{flag},{units}", "0", "1"),
    ("sku,on_hand,expiry_date", "{sku},{units},{flag}", "2020-01-31", "2099-01-31"),
]
AVAILABLE = ("sku,available,status", "{sku},{units},{flag}", "blocked", "active")
MARKS = ("sku,on_hand,damaged,expiry_date,safety_stock", "{sku},{units},{marks},{flag},{safety}", *FORMS[3][2:])
LOTS = (
    "sku,lot,expires,on_hand,damaged",
    "{sku},NEW,2099-01-31,{units},{flag}\n{sku},OLD,2020-01-31,{marks},0",
    *FORMS[0][2:],
)


class Twins(FeedCase):
    def setUp(self):
        super().setUp()
        self.random = random.Random(test_mode.seed(1))
        self.orders = 0
        self.outcomes = collections.Counter()

    def move(self, skus, earlier):
        """Books the same random movements for each stock level and its twin."""
        lines = []
        for sku in self.random.choices(skus, k=2 * len(skus)):
            units = self.random.randint(1, 9)
            self.orders += 1
            order = f"o{self.orders}{{0}}"
            line = self.random.choice(
                [
                    f"order sell {order} {{0}}={units} --force",
                    f"order sell {order} {{0}}={units} --force --occurred-at {earlier}",
                    f"stock adjust {{0}} +{units} --reason RECEIVE",
                    f"order reserve {order} {{0}}={units} --force --confirm",
                ]
            )
            lines += [line.format(sku), line.format(f"{sku}-twin")]
        path = self.directory / "batch"
        path.write_text("\n".join(lines))
        self.holdfast("batch", path)

    def check_twins(self, skus):
        available = self.levels("available")
        self.assertEqual([sku for sku in skus if available[sku] > available[f"{sku}-twin"]], [])
        return available

    def feed_of(self, form, skus):
        header, row, *flags = form
        rows = [header]
        for sku in skus:
            cells = {"units": self.random.randint(2, 40), "marks": self.random.choice((0, 0, 2, 15))}
            cells["units"] += cells["marks"] * (form is MARKS)
            cells["safety"] = self.random.choice(("", "", 0, 12))
            rows += [row.format(sku=sku, flag=flags[0], **cells), row.format(sku=f"{sku}-twin", flag=flags[1], **cells)]
        return "\n".join(rows) + "\n"

    def holds_of(self, skus):
        path = self.directory / "holds.csv"
        held = {sku: self.random.randint(1, 15) for sku in skus}
        rows = [f"h{sku}{twin},{sku}{twin},{units}\n" for sku, units in held.items() for twin in ("", "-twin")]
        path.write_text("order,sku,quantity\n" + "".join(rows))
        return path

    def check(self, form, *options, is_known=True):
        skus = [f"S{self.orders}-{number}" for number in range(PAIRS)]
        start = {sku: self.random.randint(0, 40) for sku in skus}
        self.load("sku,on_hand\n" + "".join(f"{sku},{units}\n{sku}-twin,{units}\n" for sku, units in start.items()))
        for _ in range(NIGHTS):
            earlier = self.moment()
            self.move(skus, earlier)
            as_of = self.moment()
            self.move(skus[::2], earlier)
            before = self.check_twins(skus)
            values = {"--held": self.holds_of(skus), "--orders-until": earlier}
            arguments = [word for option in options for word in (option, values.get(option)) if word]
            messages = self.load(self.feed_of(form, skus), "--as-of", as_of, *arguments, status=REFUSED)
            after = self.check_twins(skus)
            if is_known and form is not MARKS:  # whose rows may also lower the safety stock
                named = re.findall(r"line \d+: (\S+) has units that", messages)
                self.assertTrue(named, messages)
                self.assertEqual([sku for sku in named if after[sku] > before[sku]], [], "the safeguard still acts")
            for count, outcome in re.findall(r"(\d+) (?:such \w+ \w+ )?(applied|refused)", messages):
                self.outcomes[outcome] += int(count)
            self.move(skus, self.moment())
            self.check_twins(skus)

    def tearDown(self):
        print(f"# {self.id()}: {dict(self.outcomes)}", flush=True)
        self.assertEqual(set(self.outcomes), {"applied", "refused"})

    def test_quantities_on_hand(self):
        for form in FORMS:
            self.check(form)

    def test_net_quantities(self):
        for form in FORMS[::3]:
            self.check(form, "--net-of", "confirmed")
        self.check(FORMS[0], "--net-of", "backordered", is_known=False)
        self.check(FORMS[0], "--net-of", "confirmed", "--orders-until", is_known=False)

    def test_held_units(self):
        self.check(AVAILABLE, "--held")

    def test_rows_that_withhold_other_units(self):
        self.check(MARKS, "--marks")
        self.check(LOTS, is_known=False)


if __name__ == "__main__":
    harness.main()
