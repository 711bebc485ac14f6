/*
 * scan_arrivals.c - finds the incoming units that a reorder can count on. They are all sellable,
 * because a transfer of unsellable units cannot have an expected time.
 */
#include "reports/level_table.h"
#include "reports/scan.h"
#include "state.h"

struct arrival_scan {
    struct report_scan *scan;
    int64_t due_ms;
    struct level_table *due;
};

static bool add_arrival(void *context, struct bytes key, struct bytes value)
{
    struct arrival_scan *walk = context;
    struct report_scan *scan = walk->scan;
    struct stock_key level;
    int64_t expected_ms;
    int64_t units;
    if (!ledger_key_read_arrivals(key, &level, &expected_ms)) {
        return report_scan_check(scan, ledger_contradiction(scan->error, "invalid arrivals key"));
    }
    if (!bytes_begin_with(level.sku, scan->sku_prefix) || !report_scan_step(scan)) {
        return false;
    }
    if (expected_ms == 0 || expected_ms > walk->due_ms ||
        (scan->warehouse != 0 && level.warehouse != scan->warehouse)) {
        return true;
    }
    return report_scan_check(
        scan, arrivals_record_decode(value, &units, scan->error) &&
                  level_table_add(walk->due, level, units, "expected arrivals", scan));
}

bool report_scan_arrivals(struct report_scan *scan, int64_t due_ms, struct level_table *due)
{
    const struct ledger_store *store = &scan->ledger->store;
    struct arrival_scan walk = {scan, due_ms, due};
    report_scan_check(scan, store->ops->scan(store->store, LEDGER_KIND_ARRIVALS, scan->sku_prefix,
                                             bytes_of(NULL, 0), add_arrival, &walk, scan->error));
    level_table_sort(due);
    return !scan->failed;
}
