"""The reports, calculated from a shop's books by the definitions in docs/guides/reports.md."""

import collections
import math
import statistics

from shop import DAY, WEEK


def rounded(amount):
    return math.floor(amount + 0.5)


def ratio(part, whole):
    return part / whole if part > 0 and whole > 0 else 0


def level_sums(level, since, until):
    sums = collections.Counter()
    for time, figure, units in level.events:
        sums[figure] += units if since <= time < until else 0
    start = max(since, level.created)
    ends = [time for time, _, _ in level.states[1:]] + [math.inf]
    for (time, on_hand, available), end in zip(level.states, ends, strict=True):
        length = min(end, until) - max(time, start)
        if length > 0:
            sums["averageOnHand"] += on_hand * length / (until - start)
            sums["onHand"] = sums["sellable"] = on_hand
            sums["on sale"] += 0 if level.retired else length
            sums["sold out"] += 0 if level.retired or available else length
    sums["per day"] = (sums["sold"] - sums["returned"]) / max(1, (until - start) / DAY)
    sums["available"], sums["incoming"] = level.available, level.incoming
    if not level.retired:
        sums["stockLevels"] = 1
        sums["soldOutLevels"] = int(level.available == 0)
        sums["lowLevels"] = int(0 < level.available <= level.threshold)
    return sums


def row_of(sums):
    copied = "sold returned onHand sellable averageOnHand endedHoldUnits expiredUnits available incoming stockLevels lowLevels soldOutLevels"
    net = sums["sold"] - sums["returned"]
    return {name: sums[name] for name in copied.split()} | {
        "netSold": net,
        "turnover": ratio(net, sums["averageOnHand"]),
        "daysOfCover": sums["sellable"] / sums["per day"] if net > 0 and sums["per day"] > 0 else None,
        "stockOutRate": ratio(sums["sold out"], sums["on sale"]),
        "expiryRate": ratio(sums["expiredUnits"], sums["endedHoldUnits"]),
    }


def available_intervals(level, since, until):
    ends = [time for time, _, _ in level.states[1:]] + [math.inf]
    for (time, _, available), end in zip(level.states, ends, strict=True):
        if available and max(time, since) < min(end, until):
            yield max(time, since), min(end, until)


def weekly_demand(level, since, until):
    """Returns the demand of each week, oldest first, and the length of the history. No weeks without demand."""

    def age(time):
        return (until - 1 - time) // DAY

    daily = collections.Counter()
    times = []
    for sold_at, time, units in level.demand:
        if since <= sold_at and time < until:
            daily[age(sold_at)] += units
            times.append(sold_at)
    if not any(daily.values()):
        return [], 0
    stocked = set()
    for start, end in available_intervals(level, since, until):
        stocked.update(range(age(end - 1), age(start) + 1))
        times.append(start)
    implied = {day + back for day, units in daily.items() if units and day not in stocked for back in range(7)}
    days = [daily[day] for day in sorted(stocked | implied) if day <= age(max(since, level.created))]
    weeks = [sum(days[7 * week : 7 * week + 7]) for week in range(max(1, len(days) // 7))]
    return weeks[::-1], until - min(times)


def too_little_history(level):
    return {
        "weeklyForecast": 0,
        "suggestedSafetyStock": level.safety,
        "suggestedLowStockThreshold": level.threshold,
        "orderQuantity": 0,
        "shortHistoryLevels": 1,
    }


def advice(level, demand, due, lead_weeks, service_level, keep_safety_stock):
    forecasts = [demand[0]]
    for units in demand[1:]:
        forecasts.append(forecasts[-1] + 0.3 * (units - forecasts[-1]))
    errors = [abs(units - forecast) for units, forecast in zip(demand[1:], forecasts, strict=False)] or [0]
    naive_errors = [abs(units - before) for units, before in zip(demand[1:], demand, strict=False)] or [0]
    weekly = forecasts[-1]
    variance = max(weekly, statistics.fmean(error**2 for error in errors))
    safety = rounded(statistics.NormalDist().inv_cdf(service_level) * math.sqrt(variance * lead_weeks))
    reorder_point = rounded(weekly * lead_weeks + safety)
    withheld = level.safety if keep_safety_stock else safety
    position = level.on_hand - level.reserved + due
    return {
        "weeklyForecast": weekly,
        "incomingDue": due,
        "shortHistoryLevels": 0,
        "safetyStock": level.safety,
        "lowStockThreshold": level.threshold,
        "suggestedSafetyStock": withheld,
        "suggestedLowStockThreshold": max(0, reorder_point - withheld),
        "orderQuantity": rounded(reorder_point - position + weekly) if position <= reorder_point else 0,
        "forecastError": statistics.fmean(errors[-8:]),
        "lastWeekError": statistics.fmean(naive_errors[-8:]),
    }


def accuracy(lines):
    exact = sum(expected == counted for _, expected, counted in lines)
    return {
        "lines": len(lines),
        "exactLines": exact,
        "accuracy": ratio(exact, len(lines)),
        "unitsOver": sum(max(0, counted - expected) for _, expected, counted in lines),
        "unitsShort": sum(max(0, expected - counted) for _, expected, counted in lines),
    }


class Books:
    """The figures of a selection. Rows are dictionaries by (SKU or count, warehouse)."""

    def __init__(self, shop, since, until, warehouse=0, prefix=""):
        self.since, self.until, self.warehouse, self.now = since, until, warehouse, shop.now
        self.levels = {
            key: level for key, level in shop.levels.items() if key[0].startswith(prefix) and warehouse in (0, key[1])
        }
        self.sums = {key: level_sums(level, since, until) for key, level in self.levels.items()}
        by_sku = collections.defaultdict(collections.Counter)
        total = collections.Counter()
        for (sku, _), sums in self.sums.items():
            by_sku[sku, warehouse].update(sums)
            total.update(sums)
        self.skus = {key: row_of(sums) for key, sums in by_sku.items()}
        self.totals = row_of(total)
        self.counts = {
            (count_id, place): selected
            for count_id, (place, time, lines) in shop.counts.items()
            if warehouse in (0, place) and max(since, shop.now - 90 * DAY + 1) <= time < until
            if (selected := [line for line in lines if line[0].startswith(prefix)])
        }

    def best_sellers(self):
        return {key: row for key, row in self.skus.items() if row["sold"] or row["returned"]}

    def turnover(self):
        return {key: row for key, row in self.skus.items() if row["sold"] or row["returned"] or row["averageOnHand"]}

    def rates(self):
        return {key: row for key, row in self.skus.items() if row["stockOutRate"] or row["expiredUnits"]}

    def abc(self):
        rows = {key: row for key, row in self.skus.items() if row["sold"] or row["returned"] or row["stockLevels"]}
        sales = collections.Counter(max(0, row["netSold"]) for row in rows.values())
        total = sum(units * skus for units, skus in sales.items())
        classes = {}
        for units in sales:
            above = sum(more * skus for more, skus in sales.items() if more > units)
            classes[units] = "A" if above * 100 < 80 * total else "B" if above * 100 < 95 * total else "C"
        return {key: row | {"abcClass": classes[max(0, row["netSold"])]} for key, row in rows.items()}

    def reorder(self, lead_weeks=1, service_level=0.95, keep_safety_stock=False):
        rows = {}
        for key, level in self.levels.items():
            demand, history = weekly_demand(level, self.since, self.until)
            due = level.incoming if 0 < level.expected_at <= self.now + lead_weeks * WEEK else 0
            if level.retired or not demand:
                continue
            if history < 2 * WEEK:
                rows[key] = row_of(self.sums[key]) | {"reorder": too_little_history(level)}
            elif any(demand):
                rows[key] = row_of(self.sums[key]) | {
                    "reorder": advice(level, demand, due, lead_weeks, service_level, keep_safety_stock)
                }
        return rows

    def accuracy(self):
        return {key: {"accuracy": accuracy(lines)} for key, lines in self.counts.items()}

    def days(self):
        days = [dict.fromkeys(("sold", "returned", "expiredUnits"), 0) for _ in range(self.since, self.until, DAY)]
        for level in self.levels.values():
            for time, figure, units in level.events:
                if self.since <= time < self.until and figure in days[0]:
                    days[(time - self.since) // DAY][figure] += units
        return days

    def low_stock(self):
        rows = [(key, row_of(sums)) for key, sums in self.sums.items() if sums["lowLevels"] or sums["soldOutLevels"]]
        return dict(sorted(rows, key=lambda each: (-each[1]["netSold"], each[0]))[:20])
