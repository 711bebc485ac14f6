"""A shop that sends its orders to a ledger in memory, and keeps its own books of them.

The books are lists of events. They share no code and no data with the ledger's history.
"""

import collections
import dataclasses
import heapq
import json
import os
import random
import subprocess

MINUTE = 60_000
DAY = 24 * 60 * MINUTE
WEEK = 7 * DAY
HOLD = 30 * MINUTE + 1  # a hold is still valid in its last millisecond


class Ledger:
    """The program driver.c. Steps are sent in batches, and each must have the verdict OK."""

    def __init__(self, program, *arguments):
        self.process = subprocess.Popen([program, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.pending = []
        if work_bytes := os.environ.get("REPORT_WORK_BYTES"):
            self.send(f"memory 0 0 {work_bytes}")

    def send(self, step):
        self.pending.append(step)
        if len(self.pending) == 500:
            self.flush()

    def flush(self):
        steps, self.pending = self.pending, []
        self.process.stdin.write("".join(f"{step}\n" for step in steps))
        self.process.stdin.flush()
        for step in steps:
            verdict = self.process.stdout.readline().strip()
            assert verdict == "OK", f"{step}: {verdict}"

    def report(self, **request):
        self.flush()
        print("report", json.dumps(request), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())

    def awaited_index(self, **request) -> int:
        self.flush()
        print("wait-for", json.dumps(request), file=self.process.stdin, flush=True)
        return int(self.process.stdout.readline())

    def scans(self) -> int:
        self.flush()
        print("scans", file=self.process.stdin, flush=True)
        return int(self.process.stdout.readline())

    def close(self):
        self.flush()
        self.process.communicate()
        assert self.process.returncode == 0


@dataclasses.dataclass
class Level:
    created: int
    on_hand: int = 0
    reserved: int = 0
    safety: int = 0
    threshold: int = 0
    incoming: int = 0
    expected_at: int = 0  # of the incoming units; 0 if unknown
    retired: bool = False
    states: list = dataclasses.field(default_factory=list)  # (time, on_hand, available) after each change
    events: list = dataclasses.field(default_factory=list)  # (time, figure, units)
    demand: list = dataclasses.field(default_factory=list)  # (time of the sale, time of this step, signed units)
    sales: list = dataclasses.field(default_factory=list)  # [time, order, units not yet returned]

    @property
    def available(self):
        return 0 if self.retired else max(0, self.on_hand - self.reserved - self.safety)


class Shop:
    """Stock levels, deliveries, holds and counts are made up; the order lines are the caller's."""

    def __init__(self, ledger, seed):
        self.ledger = ledger
        self.random = random.Random(seed)
        self.now = 0
        self.levels = {}  # by (sku, warehouse)
        self.counts = {}  # by id: (warehouse, time, [(sku, expected, counted)])
        self.expiries = []
        self.orders = 0
        self.skipped = collections.Counter()

    def change(self, key, step=None, on_hand=0, reserved=0, **figures):
        level = self.levels[key]
        if step:
            self.ledger.send(step)
        level.on_hand += on_hand
        level.reserved += reserved
        level.states.append((self.now, level.on_hand, level.available))
        level.events += [(self.now, figure, units) for figure, units in figures.items()]

    def advance(self, time):
        while self.expiries and self.expiries[0][0] <= time:
            self.now, key, units = heapq.heappop(self.expiries)
            self.ledger.send(f"at {self.now}")
            self.ledger.send("tick")
            self.change(key, reserved=-units, expiredUnits=units, endedHoldUnits=units)
        if time > self.now:
            self.now = time
            self.ledger.send(f"at {time}")

    def create(self, key, units):
        level = self.levels[key] = Level(self.now)
        self.change(key, "set {}@{} {}".format(*key, units), on_hand=units)
        if self.random.random() < 0.3:
            level.safety, level.threshold = self.random.choice((0, 2)), self.random.randint(1, 40)
            self.change(key, "policy {}@{} safety={} low={}".format(*key, level.safety, level.threshold))

    def order(self, key, units):
        """Sells the units, or as many as there are; a delivery usually arrives first if there are too few."""
        if key not in self.levels:
            self.create(key, self.random.randint(0, 200))
        level = self.levels[key]
        name = "{}@{}".format(*key)
        if level.available < units and self.random.random() < 0.9:
            delivered = units + self.random.randint(2, 100)
            self.change(key, f"adjust {name} +{delivered}", on_hand=delivered)
        self.skipped["units out of stock"] += max(0, units - level.available)
        units = min(units, level.available)
        if units == 0:
            return
        self.orders += 1
        order = f"o{self.orders}"
        way = self.random.random()
        if way < 0.5:
            self.change(key, f"sell {order} {name}={units}", on_hand=-units, sold=units)
        else:
            self.ledger.send(f"reserve {order} {name}={units}")
            self.change(key, f"deduct {order}", on_hand=-units, sold=units, endedHoldUnits=units)
        level.sales.append([self.now, order, units])
        level.demand.append((self.now, self.now, units))
        if way > 0.9 and level.available > 0:  # another shopper leaves
            held = min(units, level.available)
            self.change(key, f"reserve {order}-left {name}={held} ttl=30m", reserved=held)
            if way > 0.95:
                self.change(key, f"release {order}-left", reserved=-held, endedHoldUnits=held)
            else:
                heapq.heappush(self.expiries, (self.now + HOLD, key, held))

    def take_back(self, key, units):
        """Returns units of the latest orders that the ledger still has."""
        sales = self.levels[key].sales if key in self.levels else []
        while units > 0 and sales and sales[-1][0] > self.now - 80 * DAY:
            back = min(units, sales[-1][2])
            self.change(key, "return {} {}@{}={}".format(sales[-1][1], *key, back), on_hand=back, returned=back)
            self.levels[key].demand.append((sales[-1][0], self.now, -back))
            units -= back
            sales[-1][2] -= back
            if sales[-1][2] == 0:
                sales.pop()
        self.skipped["returned units without a recent order"] += units

    def count(self, count_id, warehouse, post=True):
        keys = [key for key, level in self.levels.items() if key[1] == warehouse and not level.retired]
        lines = []
        self.ledger.send(f"open {count_id} in={warehouse}")
        for key in self.random.sample(keys, min(30, len(keys))):
            level = self.levels[key]
            counted = max(level.reserved, level.on_hand + self.random.choice((0, 0, 0, 0, -3, -1, 2)))
            lines.append((key[0], level.on_hand, counted))
            self.ledger.send(f"submit {count_id} {key[0]}={counted}")
        if post:
            self.ledger.send(f"post {count_id}")
            self.counts[count_id] = (warehouse, self.now, lines)
            for sku, expected, counted in lines:
                self.change((sku, warehouse), on_hand=counted - expected)

    def expect(self, key, units, days):
        """The delivery has no date if `days` is 0."""
        self.orders += 1
        self.levels[key].incoming = units
        self.levels[key].expected_at = days and self.now + days * DAY
        date = f" expected={days}d" if days else ""
        self.ledger.send(f"ship t{self.orders} {key[0]}={units} to={key[1]} outside{date}")

    def retire(self, key):
        self.levels[key].retired = True
        self.change(key, "retire {}@{}".format(*key))

    def trade(self, lines):
        """Takes (time, sku, warehouse, units) in the order of time; negative units are returns. Counts each week."""
        next_count = None
        for time, sku, warehouse, units in lines:
            self.advance(time)
            (self.order if units > 0 else self.take_back)((sku, warehouse), abs(units))
            next_count = next_count or time + WEEK
            if time >= next_count:
                self.count(f"count-{time}", warehouse, post=self.random.random() < 0.85)
                next_count = time + WEEK
        self.advance(self.now + HOLD + MINUTE)
        keys = self.random.sample(sorted(self.levels), 20)
        for key, days in zip(keys[:10], (0, 1, 3, 5, 7, 8, 14, 21, 22, 180), strict=True):
            self.expect(key, self.random.randint(1, 300), days)
        for key in keys[10:]:
            self.retire(key)
