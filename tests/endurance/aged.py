#!/usr/bin/python3
"""Ages a ledger on a real node, and measures what short tests on new ledgers never meet. Prints JSON.

The part `days` runs a shop through simulated days (aged_shop.py), and calls every read on four of them. It reports the
longest turns of the event loop with their causes, and compares each read with a fully compacted copy of the ledger.
With --replay, three nodes then take those orders while many quotas start and lots expire (aged_midnight.py).

The part `due` compares the cost of many records that are due together with that of a tenth of them.

The part `disk` measures the space that a checkout takes, and how fast an idle node purges its history.

The part `purges` measures what compaction writes for the daily purges of a large history (aged_purges.py).

The part `cloud` needs --replay. Three nodes take those orders on cloud disks with a cold cache (aged_cloud.py).

Times are processor time, except for that rate and the replays.
"""

import argparse
import contextlib
import json
import random
import shutil
import subprocess
import time
import uuid

import aged_cloud
import aged_midnight
import aged_purges
import aged_reads
from aged_shop import Shop, lines_of
from endurance import log
from probed_node import DAY, HOUR, TOOLS, ProbedNode, api, command, compaction_bytes, dated_lot

# isort: split
import harness

from cluster import Cluster


@contextlib.contextmanager
def new_cluster():
    cluster = Cluster(1)
    try:
        yield cluster
    except BaseException:
        harness.WORK.keep = True
        raise
    finally:
        cluster.stop()


@contextlib.contextmanager
def new_node(days_ago):
    with new_cluster() as cluster:
        yield ProbedNode(cluster, days_ago)


@contextlib.contextmanager
def compacted_copy(probed):
    """Runs the node on a copy of its ledger that has no deleted records."""
    original = probed.node.data
    probed.stop()
    probed.node.data = shutil.copytree(original, original.with_name("compacted"))
    (state,) = probed.node.data.glob("state.*")
    subprocess.run([TOOLS / "compact-state", state], check=True)
    probed.start()
    yield
    probed.stop()
    shutil.rmtree(probed.node.data)
    probed.node.data = original
    probed.start()


def state_mib(probed):
    return round(probed.metric("holdfast_state_bytes") / 2**20)


def age(probed, days, daily_orders):
    shop = Shop(probed, daily_orders)
    shop.open()
    daily = []
    for day in range(1, days + 1):
        before_s = probed.process_s()
        before_bytes = compaction_bytes(probed.node)
        shop.run_day()
        daily.append(
            {
                "state_mib": state_mib(probed),
                "node_s": round(probed.process_s() - before_s, 2),
                "compaction_bytes": compaction_bytes(probed.node) - before_bytes,
            }
        )
        if day == days * 3 // 4:
            shop.purge_history()
        if day in {days * quarter // 4 for quarter in (1, 2, 3, 4)}:
            shop.report_till_sales()
            aged_ms = aged_reads.measure(shop)
        turns = sorted(probed.longest_turns_ms.items(), key=lambda item: -item[1])
        log(f"day {day}: {shop.orders} orders, {daily[-1]}; longest turn: {turns[0][1]:.0f} ms ({turns[0][0]})")
    with compacted_copy(probed):
        control_ms = aged_reads.measure(shop)
        compacted_mib = state_mib(probed)
    return {
        "orders": shop.orders,
        "longest_turns_ms": {cause: round(ms, 1) for cause, ms in turns[:15]},
        "aged_and_compacted_page_ms": {
            name: [round(ms, 2), round(control_ms[name], 2)] for name, ms in aged_ms.items()
        },
        "daily": daily,
        "compacted_mib": compacted_mib,
    }


def cost_of_due_records(kind, count):
    """Returns the node's processor time for the sweeps, and its longest turn."""
    with new_node(1) as probed:
        due = {"seconds": probed.now() + HOUR}
        skus = [f"sku-{i:06}" for i in range(count)]
        lots = [dated_lot("a", 5, due["seconds"])] if kind == "lots" else []
        with probed.measuring("set-up"):
            probed.execute(command("set_stock", sku=sku, on_hand=5, lots=lots) for sku in skus)
            if kind == "quotas":
                probed.execute(command("put_quota", sku=sku, channel="app", quantity=2, starts_at=due) for sku in skus)
            elif kind == "holds":
                probed.execute(command("reserve", order_id=sku, lines=lines_of([sku])) for sku in skus)
            elif kind == "limits":
                limit = {"maximum": 1, "until": due}
                probed.execute(
                    command("deduct_now", order_id=sku, lines=lines_of([sku]), purchase_limits=[{"key": sku, **limit}])
                    for sku in skus
                )
            probed.stop()  # after a mere flush, only the smaller ledger would still be in its memtable
            probed.start()
        before_s = probed.process_s()
        with probed.measuring("sweeps"):
            probed.advance(2 * HOUR)
            probed.write_entries(count // 100)  # each sweeps at least that many records
        node_s = probed.process_s() - before_s
        if kind != "limits":  # their end leaves no row
            assert probed.client.call("ListHistory", api.ListHistoryRequest(sku=skus[-1], since=due)).rows
        return {"node_s": round(node_s, 3), "longest_turn_ms": round(probed.longest_turns_ms["sweeps"], 1)}


def disk_use(orders=30_000):
    """Each checkout reserves and deducts three lines under a random UUID, and so writes six history rows."""
    draw = random.Random(1)
    skus = [f"sku-{i:05}" for i in range(1000)]
    with new_node(5) as probed:

        def compacted_bytes():
            with compacted_copy(probed):
                return probed.metric("holdfast_state_bytes")

        probed.execute([command("change_settings", order_retention={"seconds": DAY})])
        probed.execute(command("set_stock", sku=sku, on_hand=10_000) for sku in skus)
        empty = compacted_bytes()
        for _ in range(orders // 20):
            ids = [str(uuid.UUID(int=draw.getrandbits(128))) for _ in range(20)]
            probed.execute(command("reserve", order_id=each, lines=lines_of(draw.sample(skus, 3))) for each in ids)
            probed.execute(command("deduct", order_id=each) for each in ids)
        with_orders = compacted_bytes()
        probed.advance(3 * DAY)
        probed.write_entries(orders // 100)
        assert not probed.client.call("ListOrders", api.ListOrdersRequest()).orders
        with_history = compacted_bytes()

        last_old_row = api.ListHistoryRequest(all_skus=True, until={"seconds": probed.now() - DAY}, page_size=1)
        for _ in range(2):  # a newer change-feed record, so that all old ones can be purged
            probed.execute(command("adjust_stock", sku=sku, change=1, reason="DELIVERY") for sku in skus)
        probed.advance(DAY)
        began = time.monotonic()
        probed.execute([command("change_settings", history_retention={"seconds": HOUR})])
        harness.wait_until(lambda: not probed.client.call("ListHistory", last_old_row).rows, "the history stays", 120)
        return {
            "history_bytes_per_checkout": round((with_history - empty) / orders),
            "order_bytes_per_checkout": round((with_orders - with_history) / orders),
            "idle_purged_rows_per_s": round(6 * orders / (time.monotonic() - began)),
        }


def main():
    parts = ("days", "due", "disk", "purges", "cloud")
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=parts, nargs="+", default=parts)
    parser.add_argument("--days", type=int, default=60)
    parser.add_argument("--daily-orders", type=int, default=17_000)
    parser.add_argument("--due", type=int, default=100_000, help="the number of records that are due together")
    parser.add_argument("--state-mib", type=int, default=420, help="the size of the ledger for `purges`")
    parser.add_argument("--levels", type=int, default=1_000_000, help="the number of stock levels for `cloud`")
    parser.add_argument("--clients", type=int, default=1, help="the clients that replay orders in `cloud`")
    parser.add_argument("--replay", metavar="FILE", help="orders for `holdfast replay`")
    options = parser.parse_args()
    if options.days < 1 or options.daily_orders < 170 or options.due < 1000 or options.levels < 20_000:
        parser.error("use at least 1 day, 170 daily orders, 1000 due records and 20000 stock levels")
    if options.only is not parts and "cloud" in options.only and not options.replay:
        parser.error("the part `cloud` needs --replay")
    harness.begin()
    if "days" in options.only:
        with new_node(options.days) as probed:
            print(json.dumps(age(probed, options.days, options.daily_orders)), flush=True)
            if options.replay:
                aged_midnight.grow_to_three_nodes(probed)
                print(json.dumps(aged_midnight.run(probed.cluster, options.replay, options.due)), flush=True)
    if "due" in options.only:
        for kind in ("quotas", "lots", "limits", "holds"):
            costs = {count: cost_of_due_records(kind, count) for count in (options.due // 10, options.due)}
            print(json.dumps({kind: costs}), flush=True)
    if "disk" in options.only:
        print(json.dumps(disk_use()), flush=True)
    if "purges" in options.only:
        with new_node(days_ago=60) as probed:
            print(json.dumps(aged_purges.run(probed, options.state_mib)), flush=True)
    if "cloud" in options.only and options.replay:
        with new_cluster() as cluster:
            print(json.dumps(aged_cloud.run(cluster, options.replay, options.levels, options.clients)))


if __name__ == "__main__":
    main()
