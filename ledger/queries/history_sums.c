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
#include <stdckdint.h>

#include "queries/history_walk.h"

enum { SUMS_CURSOR = 'm' };

struct sum_query {
    struct history_walk walk;
    const struct ledger_history_filter *filter;
    ledger_sums_visit visit;
    void *context;
    struct ledger_kind_sum kinds[HISTORY_KINDS]; /* sums for the current level */
    bool has_rows;                               /* a row has been added to `kinds` */
};

/* Adds `value` to *sum, saturating on overflow. */
static void add_saturating(int64_t *sum, int64_t value)
{
    if (ckd_add(sum, *sum, value)) {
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

static enum level_need select_level(void *context, const struct stock_record *stock)
{
    const struct sum_query *sums = context;
    return ledger_history_may_match(sums->filter, stock) ? LEVEL_WITH_ROWS : LEVEL_OMITTED;
}

static enum walk_step sum_row(void *context, const struct walked_level *, struct ledger_position,
                              struct bytes value)
{
    struct sum_query *sums = context;
    const struct level_walk *levels = &sums->walk.levels;
    struct history_record row;
    if (!stored_history_decode(&levels->ledger->times, value, &row, levels->error)) {
        return WALK_FAIL;
    }
    if (row.time_ms >= sums->filter->until_ms) {
        return WALK_NEXT_LEVEL;
    }
    if (row.time_ms >= sums->filter->since_ms && !history_op_is_edit(row.op) &&
        ledger_history_matches(sums->filter, &row)) {
        assert(row.op < HISTORY_KINDS);
        add_row(&sums->kinds[row.op], &row);
        sums->has_rows = true;
    }
    return WALK_NEXT_ROW;
}

static bool pass_sums(void *context, const struct walked_level *level)
{
    struct sum_query *sums = context;
    if (!sums->has_rows) {
        return true;
    }
    const struct bytes cursor =
        bytes_of(level->cursor.data, sums->filter->sku.len == 0 ? level->cursor.len : 0);
    bool wants_more =
        sums->visit(sums->context, level->key.sku, level->key.warehouse, sums->kinds, cursor);
    memset(sums->kinds, 0, sizeof sums->kinds);
    sums->has_rows = false;
    return wants_more;
}

bool ledger_sum_changes(struct ledger *ledger, const struct ledger_history_filter *filter,
                        struct bytes cursor, const struct ledger_yield_hook *yield_hook,
                        ledger_sums_visit visit, void *context, struct buffer *next_cursor,
                        struct error *error)
{
    static const struct history_visitor visitor = {select_level, sum_row, pass_sums};
    struct ledger_history_filter effective = *filter;
    struct time_bounds start = ledger_time_bounds(ledger, filter->since_ms);
    struct sum_query sums = {
        .walk = {.levels = {.ledger = ledger,
                            .kind = LEDGER_KIND_STOCK,
                            .list_type = SUMS_CURSOR,
                            .warehouse = filter->warehouse,
                            .max_work = LIMIT_SUMMED_ROWS,
                            .yield_hook = yield_hook,
                            .error = error},
                 .max_work = LIMIT_SUMMED_ROWS,
                 .visitor = &visitor,
                 .context = &sums,
                 .next_cursor = next_cursor},
        .filter = &effective,
        .visit = visit,
        .context = context,
    };
    struct stock_record stock;
    bool found;
    effective.until_ms = filter->until_ms != 0 ? filter->until_ms : INT64_MAX;
    buffer_clear(next_cursor);
    if (filter->sku.len == 0) {
        /* Find the start of the range once, instead of searching each level's history for it. */
        if (!ledger_narrow_by_changes(ledger, &start, error)) {
            return false;
        }
        sums.walk.after_index = start.before;
        return level_walk_resume(&sums.walk.levels, cursor) && history_walk_run(&sums.walk);
    }
    const struct stock_key level = {filter->sku, ledger_warehouse(filter->warehouse)};
    if (!ledger_get_stock(ledger, level.sku, level.warehouse, &stock, &found, error) ||
        (found && !ledger_narrow_by_stock(ledger, level, &start, error))) {
        return false;
    }
    sums.walk.after_index = start.before;
    return !found || history_walk_one(&sums.walk, level, &stock);
}
