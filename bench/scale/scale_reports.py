"""Best sellers on one node and in PostgreSQL, over the same history rows, and their effect on checkouts."""

import argparse
import concurrent.futures
import csv
import time
from pathlib import Path

from postgresql import PostgreSQL
from scale_cluster import Figures, Nodes, expect, workplace

CHECKOUTS_PER_LEVEL = 0.213  # sells from 40% of the SKUs
SELLING_SECONDS_MAX = 3600
TOP = 20
LOAD = """
create unlogged table exported ({columns});
\\copy exported from '{path}' csv header
create table history as select sku collate "C", time::timestamptz, op, on_hand_before::bigint, on_hand_after::bigint
    from exported;
drop table exported;
create index on history (sku, time);
vacuum analyze history;
checkpoint;
"""
QUERY = f"""
set work_mem = '256MB'; -- with the default, the groups spill to disk
select sku, sum(on_hand_before - on_hand_after) as sold from history
where op in ('DEDUCT', 'RETURN') and time > now() - interval '30 days' group by sku order by sold desc, sku limit {TOP}
"""


def best_sellers(nodes: Nodes, limit: int) -> tuple[list[str], float]:
    """Returns the rows as psql prints them, and the seconds that the command took."""
    begun = time.monotonic()
    output = nodes.run("report", "best-sellers", "-", "--limit", limit)
    seconds = time.monotonic() - begun
    return [f"{row['sku']}|{row['sold']}" for row in csv.DictReader(output.splitlines())], seconds


def movements_seconds(nodes: Nodes) -> float:
    begun = time.monotonic()
    nodes.run("report", "movements", "movements.csv")
    return time.monotonic() - begun


def postgresql_seconds(options: argparse.Namespace, history: Path, expected: list[str]) -> float:
    """Times the query with warm caches."""
    with history.open(encoding="utf-8-sig") as file:
        columns = ", ".join(f'"{name}" text' for name in next(csv.reader(file)))
    with workplace(options) as place:
        server = PostgreSQL()
        server.open(place, 1)
        server.query(LOAD.format(columns=columns, path=history))
        expect("PostgreSQL's best sellers", server.query(QUERY).splitlines(), expected)
        begun = time.monotonic()
        server.query(QUERY)
        return time.monotonic() - begun


def checkout_p99_ms(nodes: Nodes, *, with_reports: bool) -> float:
    """Runs checkouts for a twentieth of --seconds. The reports run without a pause."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(nodes.check_out, nodes.options.report_levels, max(1, nodes.options.seconds // 20))
        while with_reports and not running.done():
            best_sellers(nodes, TOP)
        return running.result()["p99_ms"]


def measure(options: argparse.Namespace) -> Figures:
    """Runs one round."""
    levels = options.report_levels
    with workplace(options) as place:
        nodes = Nodes(place, options, 1)
        nodes.stock(levels)
        nodes.check_out(levels, SELLING_SECONDS_MAX, "--orders", int(levels * CHECKOUTS_PER_LEVEL))
        time.sleep(options.ttl)  # the abandoned holds expire
        nodes.run("export", "history", "history.csv")
        nodes.settle()
        best_sellers(nodes, TOP)  # warms the caches, as for PostgreSQL; a first page always scans
        top, top_seconds = best_sellers(nodes, TOP)
        whole, whole_seconds = best_sellers(nodes, 0)
        expect("the start of the whole list", whole[:TOP], top)
        movement_seconds = movements_seconds(nodes)
        peer_seconds = postgresql_seconds(options, place.directory / "history.csv", top)
        # The state grows, so the baseline is taken both before and after.
        before, during, after = (checkout_p99_ms(nodes, with_reports=each) for each in (False, True, False))
    return {
        "ratio: best sellers time / PostgreSQL": top_seconds / peer_seconds,
        "ratio: whole list time / top 20": whole_seconds / top_seconds,
        "ratio: movement report time / whole list": movement_seconds / whole_seconds,
        "ratio: checkout p99 with reports / without": during / ((before + after) / 2),
        "best sellers: top 20 s": top_seconds,
        "best sellers: PostgreSQL s": peer_seconds,
        "best sellers: SKUs": len(whole),
    }
