/*
 * past_stocks.c - computes stock levels as of a past time.
 *
 * If a stock level has not changed since that time, its current record is the answer. Otherwise the
 * answer is in the first history row after that time, because each row stores the quantities from
 * before its change. No older row is needed, so this works even for a stock level whose earlier
 * history has been purged.
 *
 * A query fails on a storage error or an invalid cursor.
 */
#include "history.h"
#include "queries/history_walk.h"

/* The first byte of this list's cursors. */
enum { PAST_CURSOR = 'p' };

struct past_query {
    struct history_walk walk;
    int64_t at_ms;
    struct ledger_past_stock stocks[HISTORY_WALK_BATCH]; /* of the levels in walk.batch */
    ledger_past_visit visit;
    void *context;
};

static enum level_need take_current(void *context, const struct stock_record *current)
{
    struct past_query *past = context;
    struct ledger_past_stock *stock = &past->stocks[past->walk.count];
    *stock = (struct ledger_past_stock){.found = current->created_ms <= past->at_ms,
                                        .created_ms = current->created_ms};
    if (!stock->found) {
        return LEVEL_OMITTED;
    }
    stock->on_hand = current->on_hand;
    stock->reserved = current->reserved;
    return current->updated_ms <= past->at_ms ? LEVEL_WITHOUT_ROWS : LEVEL_WITH_ROWS;
}

static enum walk_step take_first_later_row(void *context, const struct walked_level *level,
                                           struct ledger_position, struct bytes value)
{
    struct past_query *past = context;
    const struct level_walk *levels = &past->walk.levels;
    struct ledger_past_stock *stock = &past->stocks[level - past->walk.batch];
    struct history_record row;
    if (!stored_history_decode_numbers(&levels->ledger->times, value, &row, levels->error)) {
        return WALK_FAIL;
    }
    if (row.time_ms <= past->at_ms) {
        return WALK_NEXT_ROW; /* a row of ledger version 1 that the change feed does not have yet */
    }
    stock->on_hand = row.on_hand_before;
    stock->reserved = row.reserved_before;
    return WALK_NEXT_LEVEL;
}

static bool pass_stock(void *context, const struct walked_level *level)
{
    const struct past_query *past = context;
    return past->visit(past->context, level->key.sku, level->key.warehouse,
                       &past->stocks[level - past->walk.batch],
                       bytes_of(level->cursor.data, level->cursor.len));
}

static void begin_query(struct past_query *past, struct ledger *ledger, int64_t at_ms,
                        const struct history_visitor *visitor, struct buffer *next_cursor,
                        struct error *error)
{
    *past = (struct past_query){.walk = {.levels = {.ledger = ledger,
                                                    .kind = LEDGER_KIND_STOCK,
                                                    .list_type = PAST_CURSOR,
                                                    .max_work = LIMIT_PAGE_RECORDS,
                                                    .error = error},
                                         .max_work = UINT64_MAX,
                                         .visitor = visitor,
                                         .context = past,
                                         .next_cursor = next_cursor},
                                .at_ms = at_ms};
}

/* Leaves the result in past->stocks[0]. `bounds` is shared by all keys, so it narrows quickly. */
static bool compute_one(struct past_query *past, struct stock_key level, struct time_bounds *bounds)
{
    const struct level_walk *levels = &past->walk.levels;
    struct stock_record current;
    bool found;
    past->stocks[0] = (struct ledger_past_stock){.found = false};
    if (!ledger_get_stock(levels->ledger, level.sku, level.warehouse, &current, &found,
                          levels->error)) {
        return false;
    }
    if (!found || take_current(past, &current) != LEVEL_WITH_ROWS) {
        return true;
    }
    if (!ledger_narrow_by_stock(levels->ledger, level, bounds, levels->error)) {
        return false;
    }
    past->walk.after_index = bounds->before;
    return history_walk_one(&past->walk, level, &current);
}

bool ledger_get_past_stocks(struct ledger *ledger, int64_t at_ms, const struct ledger_line *keys,
                            uint32_t count, ledger_past_visit visit, void *context,
                            struct error *error)
{
    static const struct history_visitor visitor = {take_current, take_first_later_row, NULL};
    struct time_bounds bounds = ledger_time_bounds(ledger, at_ms + 1);
    struct buffer no_cursor = {0};
    struct past_query past;
    begin_query(&past, ledger, at_ms, &visitor, &no_cursor, error);
    for (uint32_t i = 0; i < count; i++) {
        const struct stock_key level = {keys[i].sku, ledger_warehouse(keys[i].warehouse)};
        if (!compute_one(&past, level, &bounds)) {
            return false;
        }
        if (!visit(context, level.sku, level.warehouse, &past.stocks[0], bytes_of(NULL, 0))) {
            return true;
        }
    }
    return true;
}

bool ledger_list_past_stock(struct ledger *ledger, int64_t at_ms, struct ledger_level_filter filter,
                            struct bytes cursor, ledger_past_visit visit, void *context,
                            struct buffer *next_cursor, struct error *error)
{
    static const struct history_visitor visitor = {take_current, take_first_later_row, pass_stock};
    struct time_bounds bounds = ledger_time_bounds(ledger, at_ms + 1);
    struct past_query past;
    buffer_clear(next_cursor);
    if (!ledger_narrow_by_changes(ledger, &bounds, error)) {
        return false;
    }
    begin_query(&past, ledger, at_ms, &visitor, next_cursor, error);
    past.walk.levels.prefix = filter.sku_prefix;
    past.walk.levels.warehouse = filter.warehouse;
    past.walk.after_index = bounds.before;
    past.walk.max_work = LIMIT_SUMMED_ROWS;
    past.visit = visit;
    past.context = context;
    return level_walk_resume(&past.walk.levels, cursor) && history_walk_run(&past.walk);
}
