"""Measures what daily purges cost a large ledger: the writes of compaction, and the tombstones in a list of orders."""

import base64
import functools
import random
import time

from aged_shop import lines_of
from endurance import log
from probed_node import DAY, HOUR, api, command, compaction_bytes

# isort: split
import harness

DAYS = 16
SKUS = [f"sku-{i:04}" for i in range(1000)]
DAILY_SKUS = SKUS + [SKUS[100], SKUS[500], SKUS[900]] * 4000
DAILY_ORDERS = 17_000
ORDER_DAYS = 8


def sell(probed, name, skus, lines, **fields):
    orders = (skus[first : first + lines] for first in range(0, len(skus), lines))
    probed.execute(
        command("deduct_now", order_id=f"{name}-{number:06}", lines=lines_of(each), **fields)
        for number, each in enumerate(orders)
    )


def end_day(probed):
    """Purges what is due, flushes it, and waits until compaction has ended."""
    probed.advance(DAY - 6 * HOUR)
    probed.write_entries(200)
    probed.flush()
    level0 = functools.partial(probed.metric, "holdfast_state_level0_bytes")
    flushed = level0()
    probed.advance(6 * HOUR)
    # Level 0 need not become empty, because a full memtable may be flushed meanwhile.
    harness.wait_until(lambda: level0() < max(flushed, 1), "level 0 is not compacted", 600, pause=0.2)
    written = None
    while written != (written := compaction_bytes(probed.node)):
        time.sleep(1)


def grow_history(probed, state_mib):
    """Long remarks that cannot be compressed stand in for years of rows."""
    draw = random.Random(1)
    rounds = 0
    while probed.metric("holdfast_state_bytes") < state_mib * 2**20:
        for _ in range(20):
            texts = {name: base64.b64encode(draw.randbytes(189)).decode() for name in ("actor", "reason", "remark")}
            sell(probed, f"bulk-{rounds}", SKUS, 500, **texts)
            rounds += 1


def page_ms(probed):
    before_ms = probed.loop_ms()
    probed.client.call("ListOrders", api.ListOrdersRequest(page_size=1000))
    return round(probed.loop_ms() - before_ms, 1)


def run(probed, state_mib):
    retentions = {"history_retention": {"seconds": (DAYS + 1) * DAY + HOUR}, "order_retention": {"seconds": DAY}}
    probed.execute([command("change_settings", **retentions)])
    probed.execute(command("set_stock", sku=sku, on_hand=10**7) for sku in SKUS)
    for day in range(DAYS):
        sell(probed, f"early-{day:02}", DAILY_SKUS, 3)
        probed.advance(DAY)
    grow_history(probed, state_mib)
    end_day(probed)
    report = {"state_mib": round(probed.metric("holdfast_state_bytes") / 2**20), "compaction_mib": [], "page_ms": []}
    for day in range(DAYS):
        before = compaction_bytes(probed.node)
        sell(probed, f"late-{day:02}", DAILY_SKUS, 3)
        end_day(probed)
        report["compaction_mib"].append((compaction_bytes(probed.node) - before) >> 20)
        log(f"day {day + 1}: compaction wrote {report['compaction_mib'][-1]} MiB")
    (oldest,) = probed.client.call("ListHistory", api.ListHistoryRequest(all_skus=True, page_size=1)).rows
    assert oldest.time.seconds > probed.now() - (DAYS + 3) * DAY, "the history was not purged"
    probed.execute([command("change_settings", history_retention={"seconds": 365 * DAY})])
    for day in range(ORDER_DAYS):
        sell(probed, f"next-{day:02}", SKUS * (DAILY_ORDERS // len(SKUS)), 1)
        report["page_ms"].append(page_ms(probed))
        end_day(probed)
        report["page_ms"].append(page_ms(probed))
    return report
