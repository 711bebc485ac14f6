"""Calls every read of proto/methods.toml on the shop of aged_shop.py, and measures the event loop."""

import statistics
import tomllib

from aged_shop import lines_of
from probed_node import DAY, HOUR, api

# isort: split
import harness

METHODS = api.DESCRIPTOR.services_by_name["Ledger"].methods_by_name
REPETITIONS = 5


def all_reads():
    declared = tomllib.loads((harness.SOURCES / "proto" / "methods.toml").read_text())["Ledger"]
    commands = {field.message_type.name for field in api.Command.DESCRIPTOR.fields} | {"ExecuteRequest"}
    return {name for name in declared if METHODS[name].input_type.name not in commands}


def requests_of(shop):
    """Returns the fields of each request, by the method's name and an optional variant."""
    now = shop.node.now()
    skus = shop.counted[:100]
    count = {"count_id": f"count-{shop.day}"}
    return {
        "GetStock": {"sku": skus[0]},
        "BatchGetStock": {"keys": [{"sku": sku} for sku in skus]},
        "SumStock": {"skus": skus, "promise_by": {"seconds": now + DAY}},
        "GetAvailability": {"skus": shop.promoted[:24] + shop.fresh[:24], "pool": "stores", "channel": "app"},
        "CheckStock": {"lines": lines_of(skus)},
        "ListStock": {},
        "ListStock low": {"low_stock_only": True},
        "ListWaitingAdjustments": {},
        "GetItem": {"sku": skus[0]},
        "BatchGetItems": {"skus": skus},
        "SearchItems": {"query": "mug"},
        "SearchSkus": {"terms": [sku.swapcase() for sku in skus], "whole": True},
        "GetWarehouse": {"warehouse": 1},
        "ListWarehouses": {},
        "ListQuotas": {},
        "ListQuotas without a match": {"channel": "unknown"},
        "ListLots": {},
        "ListLots recalled": {"recalled_only": True},
        "ListLotStock": {},
        "ListLotStock expired": {"expires_before": {"seconds": now}},
        "TraceLot": {"sku": shop.fresh[0], "lot": f"day-{shop.day}"},
        "ListUnverifiedStock": {},
        "ListUnverifiedStock date check": {"date_check": True},
        "ListPools": {},
        "GetTransfer": {"transfer_id": f"transfer-{shop.day}-0"},
        "ListTransfers": {},
        "ListTransfers closed": {"closed": True},
        "GetCount": count,
        "ListCounts": {},
        "ListCounts with lines": {"with_lines": True},
        "ListCountLines different": {**count, "which": "DIFFERENT"},
        "ListCountLines to count": {**count, "which": "TO_COUNT"},
        "GetOrder": {"order_id": shop.paid[0]},
        "ListOrders": {},
        "ListOrders active": {"state": "ACTIVE"},
        "ListOrders expiring": {"state": "ACTIVE", "expires_before": {"seconds": now + HOUR}},
        "ListOrders confirmed": {"confirmed_only": True},
        "ListOrders closed": {"recently_closed": True},
        "GetSettings": {},
        "Identify": {},
        "ListUsers": {},
        "ListHistory": {"sku": skus[0]},
        "ListHistory newest": {"sku": skus[0], "newest_first": True},
        "ListHistory of all SKUs": {"all_skus": True},
        "ListHistory by stock level": {"all_skus": True, "by_stock_level": True},
        "ListHistory without a match": {"all_skus": True, "actor": "unknown"},
        "ListHistory of an order": {"order_id": shop.paid[0]},
        "SumHistory": {},
        "GetReport": {"kind": "REPORT_KIND_BEST_SELLERS", "since": {"seconds": now - 12 * HOUR}},
        "ListPastStock": {"at": {"seconds": now - 12 * HOUR}},
        "Watch": {"from_oldest": True},
    }


def call(node, method, fields):
    request = getattr(api, METHODS[method].input_type.name)(**fields)
    if method == "Watch":
        stream = node.node.stubs.ledger.Watch(request, timeout=harness.seconds(60), wait_for_ready=True)
        next(stream)
        stream.cancel()
        return
    if "page_size" in request.DESCRIPTOR.fields_by_name:
        request.page_size = 1000
    node.client.call(method, request)


def measure(shop):
    """Returns the event loop's median time for the first page of each read, in milliseconds."""
    node = shop.node
    requests = requests_of(shop)
    missing = all_reads() - {name.split()[0] for name in requests}
    assert not missing, f"add these reads to requests_of in {__file__}: {sorted(missing)}"
    medians = {}
    for name, fields in requests.items():
        times = []
        with node.measuring(name):
            for _ in range(REPETITIONS):
                before = node.loop_ms()
                call(node, name.split()[0], fields)
                times.append(node.loop_ms() - before)
        medians[name] = statistics.median(times)
    return medians
