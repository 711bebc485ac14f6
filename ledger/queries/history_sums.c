/*
 * history_sums.c - sums the changes in a time range, by stock level and kind of change.
 *
 * For a stock level that has not changed since the start of the range, only its record is read. For
 * the others, all history rows in the range are read.
 *
 * The query fails on a storage error, on an invalid cursor, or if the `yield_hook` callback cancels
 * it.
 */
#include "history.h"

#include <assert.h>

enum { SUMS_CURSOR = 'm', ROWS_BETWEEN_YIELDS = 1024 };

struct sum_query {
    struct stock_walk walk; /* its context points to this struct */
    const struct ledger_history_filter *filter;
    const struct ledger_yield_hook *yield_hook;
    struct time_bounds bounds; /* the log position of the start of the range */
    ledger_sums_visit visit;
    void *context;
    struct buffer *next_cursor;
    struct ledger_kind_sum kinds[HISTORY_KINDS]; /* sums for the current stock level */
    /* True if a row of the current stock level has been added to `kinds`. */
    bool has_rows;
    /* The work done so far: the number of history rows and stock levels read. */
    uint64_t records_read;
    bool failed;
};

/* Adds `value` to *sum, saturating on overflow. */
static void add_saturating(int64_t *sum, int64_t value)
{
    if (__builtin_add_overflow(*sum, value, sum)) {
        *sum = value > 0 ? INT64_MAX : INT64_MIN;
    }
}

static void add_row(struct ledger_kind_sum *sum, const struct history_record *row)
{
    int64_t units = history_units(row);
    if (sum->count == 0 || units < sum->smallest) {
        sum->smallest = units;
    }
    if (units > sum->largest) {
        sum->largest = units;
    }
    sum->count++;
    add_saturating(&sum->units, units);
    add_saturating(&sum->on_hand_change, row->on_hand_after - row->on_hand_before);
    add_saturating(&sum->reserved_change, row->reserved_after - row->reserved_before);
}

/* Counts one history row or stock level as work done, and periodically calls the `yield_hook`
 * callback. Returns false if the query was cancelled. */
static bool record_progress(struct sum_query *sums)
{
    sums->records_read++;
    if (sums->yield_hook == NULL || sums->records_read % ROWS_BETWEEN_YIELDS != 0 ||
        sums->yield_hook->call(sums->yield_hook->context)) {
        return true;
    }
    sums->failed = true;
    return error_set(sums->walk.error, "the history summary was cancelled");
}

static bool sum_row(void *context, struct bytes key, struct bytes value)
{
    struct sum_query *sums = context;
    struct history_record row;
    (void)key;
    if (!record_progress(sums)) {
        return false;
    }
    if (!stored_history_decode(&sums->walk.ledger->times, value, &row, sums->walk.error)) {
        sums->failed = true;
        return false;
    }
    if (row.time_ms >= sums->filter->until_ms) {
        return false;
    }
    if (row.time_ms >= sums->filter->since_ms && !history_op_is_edit(row.op) &&
        ledger_history_matches(sums->filter, &row)) {
        assert(row.op < HISTORY_KINDS);
        add_row(&sums->kinds[row.op], &row);
        sums->has_rows = true;
    }
    return true;
}

/* Sums the changes of one stock level. Returns false on error, if the visitor stops, or if the work
 * limit for one page is reached. */
static bool sum_stock(void *context, struct bytes sku, uint32_t warehouse,
                      const struct stock_record *stock, struct bytes cursor)
{
    struct sum_query *sums = context;
    const struct ledger_history_filter *filter = sums->filter;
    struct ledger *ledger = sums->walk.ledger;
    if (!record_progress(sums)) {
        return false;
    }
    /* Read the history only if the level can have rows in the range, and is in the wanted
     * warehouse. */
    if (stock->updated_ms >= filter->since_ms && stock->created_ms < filter->until_ms &&
        (filter->warehouse == 0 || filter->warehouse == warehouse)) {
        memset(sums->kinds, 0, sizeof sums->kinds);
        sums->has_rows = false;
        if (filter->sku.len != 0 &&
            !ledger_narrow_by_stock(ledger, (struct stock_key){sku, warehouse}, &sums->bounds,
                                    sums->walk.error)) {
            sums->failed = true;
            return false;
        }
        struct ledger_key from;
        ledger_key_history(&from, (struct stock_key){sku, warehouse}, sums->bounds.before + 1, 0);
        struct ledger_key end;
        ledger_key_history_end(&end, (struct stock_key){sku, warehouse});
        if (!ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_HISTORY,
                                     ledger_key_bytes(&from), ledger_key_bytes(&end), sum_row, sums,
                                     sums->walk.error)) {
            sums->failed = true;
        }
        if (sums->failed ||
            (sums->has_rows && !sums->visit(sums->context, sku, warehouse, sums->kinds, cursor))) {
            return false;
        }
    }
    if (sums->records_read >= LIMIT_SUMMED_ROWS) {
        buffer_append_bytes(sums->next_cursor, cursor);
    }
    return sums->next_cursor->len == 0;
}

bool ledger_sum_changes(struct ledger *ledger, const struct ledger_history_filter *filter,
                        struct bytes cursor, const struct ledger_yield_hook *yield_hook,
                        ledger_sums_visit visit, void *context, struct buffer *next_cursor,
                        struct error *error)
{
    struct ledger_history_filter effective = *filter;
    struct sum_query sums = {
        .walk = {.ledger = ledger, .visit = sum_stock, .context = &sums, .error = error},
        .filter = &effective,
        .yield_hook = yield_hook,
        .bounds = ledger_time_bounds(ledger, filter->since_ms),
        .visit = visit,
        .context = context,
        .next_cursor = next_cursor,
    };
    struct stock_record stock;
    bool found;
    effective.until_ms = filter->until_ms != 0 ? filter->until_ms : INT64_MAX;
    buffer_clear(next_cursor);
    if (filter->sku.len == 0) {
        /* Find the start of the range once, instead of searching each level's history for it. */
        return ledger_narrow_by_changes(ledger, &sums.bounds, error) &&
               ledger_walk_stocks(&sums.walk, SUMS_CURSOR, cursor) && !sums.failed;
    }
    effective.warehouse = ledger_warehouse(filter->warehouse);
    if (!ledger_get_stock(ledger, filter->sku, effective.warehouse, &stock, &found, error)) {
        return false;
    }
    if (found) {
        sum_stock(&sums, filter->sku, effective.warehouse, &stock, bytes_of(NULL, 0));
    }
    return !sums.failed;
}
