/*
 * audit_allocation.c - audits quotas, the counters of purchase limits, and pools.
 *
 * A quota sets aside units of a stock level for a sales channel. A purchase limit caps the units
 * that one buyer may order. A pool is a named list of warehouses.
 *
 * Quotas and purchase counters each store the total units ordered so far. The audit cannot
 * recompute those totals from the orders, because some of the orders may have been purged.
 */
#include <inttypes.h>

#include "audit_run.h"
#include "commands/allocation/quotas.h"

/* Checks the stock record's quota_count and quota_remaining against its quota table. Also checks
 * that the stock level has no backorders. */
static bool check_stock_level(struct audit_run *run, struct stock_key level,
                              const struct quota_table *table, struct error *error)
{
    struct stock_record stock;
    struct ledger_key key;
    struct bytes value;
    struct error why;
    enum store_result result =
        run->store.ops->get(run->store.store, LEDGER_KIND_STOCK,
                            ledger_key_bytes(ledger_key_stock(&key, level)), &value, error);
    if (result == STORE_ERROR) {
        return false;
    }
    if (result == STORE_ABSENT || !stock_record_decode(value, &stock, &why) ||
        stock.quota_count != table->count ||
        stock.quota_remaining != quota_table_remaining(table)) {
        audit_violation(run, "the quotas of " STOCK_KEY_FORMAT " do not match the stock level",
                        STOCK_KEY_ARGUMENTS(level));
    } else if (stock.backorder_limit != 0 || stock.backordered != 0) {
        audit_violation(run, "stock " STOCK_KEY_FORMAT " has both quotas and backorders",
                        STOCK_KEY_ARGUMENTS(level));
    }
    return true;
}

bool audit_quotas(struct audit_run *run, struct bytes key, struct bytes value, struct error *error)
{
    struct quota_table table;
    struct stock_key level;
    struct ledger_key row;
    struct error why;
    if (!ledger_key_read_stock(key, &level) || !quota_table_decode(value, &table, &why)) {
        audit_violation(run, "a quota table has an invalid key or record");
        return true;
    }
    run->quota_tables++;
    /* A quota table changes whenever one of its quotas starts or ends. The schedule has one row for
     * the table's next change, and one for its most recent change. The key of the second row holds
     * a mirrored time, which sorts after all future changes (quotas.h). A time of 0 means that
     * there is no such row. */
    const int64_t rows_ms[] = {quota_table_next_change_ms(&table),
                               quota_mirrored_ms(quota_table_last_change_ms(&table))};
    for (size_t i = 0; i < sizeof rows_ms / sizeof *rows_ms; i++) {
        if (rows_ms[i] == 0) {
            continue;
        }
        run->quota_changes++;
        if (!audit_row(run, ledger_key_quota_due(&row, rows_ms[i], level), "the quota schedule row",
                       level.sku, error)) {
            return false;
        }
    }
    return check_stock_level(run, level, &table, error);
}

/* Counts a schedule row. audit_quota_sums compares the total with the number that the quota tables
 * require. */
bool audit_quota_due(struct audit_run *run, struct bytes, struct bytes, struct error *)
{
    run->quota_due_rows++;
    return true;
}

void audit_quota_sums(struct audit_run *run)
{
    if (run->quota_tables != run->levels_with_quotas) {
        audit_violation(run, "%" PRIu64 " quota tables for %" PRIu64 " stock levels with quotas",
                        run->quota_tables, run->levels_with_quotas);
    }
    if (run->quota_due_rows != run->quota_changes) {
        audit_violation(run, "%" PRIu64 " quota schedule rows for %" PRIu64 " starts and ends",
                        run->quota_due_rows, run->quota_changes);
    }
}

bool audit_purchase_counter(struct audit_run *run, struct bytes key, struct bytes value,
                            struct error *error)
{
    struct purchase_counter counter;
    struct ledger_key row;
    struct error why;
    if (!ledger_key_is_purchase_counter(key) || !purchase_counter_decode(value, &counter, &why)) {
        audit_violation(run, "the counter of a purchase limit has an invalid key or record");
        return true;
    }
    run->records_to_purge++;
    ledger_key_purge(&row, counter.purge_ms, LEDGER_KIND_PURCHASE_COUNTER, key);
    return audit_due_row(run, &row, "the purge row", BYTES_LITERAL("a purchase limit"), error);
}

bool audit_pool(struct audit_run *run, struct bytes key, struct bytes value, struct error *)
{
    struct pool_record pool;
    struct error why;
    if (!audit_is_id(key) || !pool_record_decode(value, &pool, &why)) {
        audit_violation(run, "a pool has an invalid key or record");
    }
    return true;
}
