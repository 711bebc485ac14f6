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
#include "queries/level_walk.h"

/* The first byte of this list's cursors. */
enum { PAST_CURSOR = 'p' };

struct first_row {
    struct ledger_past_stock *stock;
    struct error *error;
    bool failed;
};

static bool read_first_row(void *context, struct bytes key, struct bytes value)
{
    struct first_row *first = context;
    struct history_record row;
    (void)key;
    first->failed = !history_record_decode(value, &row, first->error);
    if (!first->failed) {
        first->stock->on_hand = row.on_hand_before;
        first->stock->reserved = row.reserved_before;
    }
    return false;
}

/* Computes one past stock level from the changes before bounds->time_ms. That bound is exclusive,
 * so it must be the requested time plus 1 ms. */
static bool compute_past_stock(struct ledger *ledger, struct stock_key level,
                               const struct stock_record *current, struct time_bounds *bounds,
                               struct ledger_past_stock *stock, struct error *error)
{
    *stock = (struct ledger_past_stock){.found = current->created_ms < bounds->time_ms,
                                        .created_ms = current->created_ms};
    if (!stock->found) {
        return true;
    }
    stock->on_hand = current->on_hand;
    stock->reserved = current->reserved;
    if (current->updated_ms < bounds->time_ms) {
        return true;
    }
    /* Search the history, so that this level's rows up to log index bounds->before are exactly
     * those before bounds->time_ms. */
    if (!ledger_narrow_by_stock(ledger, level, bounds, error)) {
        return false;
    }
    struct first_row first = {.stock = stock, .error = error};
    struct ledger_key from;
    ledger_history_start(ledger, &from, level, bounds->before + 1, 0);
    struct ledger_key end;
    ledger_key_history_end(&end, level);
    return ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_HISTORY,
                                   ledger_key_bytes(&from), ledger_key_bytes(&end), read_first_row,
                                   &first, error) &&
           !first.failed;
}

bool ledger_get_past_stocks(struct ledger *ledger, int64_t at_ms, const struct ledger_line *keys,
                            uint32_t count, ledger_past_visit visit, void *context,
                            struct error *error)
{
    struct time_bounds bounds = ledger_time_bounds(ledger, at_ms + 1);
    for (uint32_t i = 0; i < count; i++) {
        struct ledger_past_stock stock = {.found = false};
        struct stock_record current;
        uint32_t warehouse = ledger_warehouse(keys[i].warehouse);
        bool found;
        if (!ledger_get_stock(ledger, keys[i].sku, warehouse, &current, &found, error) ||
            (found && !compute_past_stock(ledger, (struct stock_key){keys[i].sku, warehouse},
                                          &current, &bounds, &stock, error))) {
            return false;
        }
        if (!visit(context, keys[i].sku, warehouse, &stock, bytes_of(NULL, 0))) {
            return true;
        }
    }
    return true;
}

struct past_list {
    struct level_walk walk;
    struct time_bounds bounds;
    ledger_past_visit visit;
    void *context;
    bool failed;
};

static bool list_one(void *context, struct stock_key level, struct bytes value, struct bytes cursor)
{
    struct past_list *list = context;
    struct ledger *ledger = list->walk.ledger;
    struct stock_record current;
    struct ledger_past_stock stock;
    if (!stored_stock_decode(&ledger->times, value, &current, list->walk.error) ||
        !compute_past_stock(ledger, level, &current, &list->bounds, &stock, list->walk.error)) {
        list->failed = true;
        return false;
    }
    return !stock.found || list->visit(list->context, level.sku, level.warehouse, &stock, cursor);
}

bool ledger_list_past_stock(struct ledger *ledger, int64_t at_ms, struct ledger_level_filter filter,
                            struct bytes cursor, ledger_past_visit visit, void *context,
                            struct buffer *next_cursor, struct error *error)
{
    struct past_list list = {
        .walk = {.ledger = ledger,
                 .kind = LEDGER_KIND_STOCK,
                 .list_type = PAST_CURSOR,
                 .prefix = filter.sku_prefix,
                 .warehouse = filter.warehouse,
                 .max_work = LIMIT_PAGE_RECORDS,
                 .error = error},
        .bounds = ledger_time_bounds(ledger, at_ms + 1),
        .visit = visit,
        .context = context,
    };
    bool ok = level_walk_resume(&list.walk, cursor) &&
              level_walk_in_batches(&list.walk, list_one, &list) && !list.failed;
    buffer_clear(next_cursor);
    buffer_append_bytes(next_cursor, level_walk_rest(&list.walk));
    return ok;
}
