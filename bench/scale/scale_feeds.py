"""The processor time of imports and feeds, in one node and the importer, including the compaction that follows."""

import argparse
import json

from scale_cluster import Figures, Nodes, expect, workplace

STORES = 100
CHANGED_EVERY = 10


def import_us(nodes: Nodes, skus: int, *, is_feed: bool) -> float:
    """Imports all levels from a file that is sorted by store, and returns the processor time for each row."""
    rows = "".join(
        f"{4_000_000_000_000 + sku * 2654435761 % 2**32},@,{107 if is_feed and sku % CHANGED_EVERY == 0 else 100}\n"
        for sku in range(skus)
    )
    with (nodes.place.directory / "stock.csv").open("w") as file:
        file.write("sku,warehouse,on_hand\n")
        file.writelines(rows.replace("@", str(store + 1)) for store in range(STORES))
    before: float = nodes.place.cpu_seconds()
    summary = json.loads(nodes.run("import", "stock.csv", "-o", "json", *(["--as-of", "now"] if is_feed else [])))
    nodes.settle()
    after: float = nodes.place.cpu_seconds()
    expect("applied rows", summary["created"] + summary["changed"] + summary["unchanged"], skus * STORES)
    expect("changed rows", summary["changed"], len(range(0, skus, CHANGED_EVERY)) * STORES if is_feed else 0)
    return (after - before) * 1e6 / (skus * STORES)


def measure(options: argparse.Namespace) -> Figures:
    """Runs one round, with a tenth of the levels and then with all of them."""
    figures = {}
    for size, levels in (("small", options.feed_levels // 10), ("large", options.feed_levels)):
        with workplace(options) as place:
            nodes = Nodes(place, options, 1)
            figures[f"{size} import: CPU us"] = import_us(nodes, levels // STORES, is_feed=False)
            figures[f"{size} feed: CPU us"] = import_us(nodes, levels // STORES, is_feed=True)
    return figures | {
        "ratio: feed row CPU / a tenth of the levels": figures["large feed: CPU us"] / figures["small feed: CPU us"],
        "ratio: feed CPU / import": figures["large feed: CPU us"] / figures["large import: CPU us"],
    }
