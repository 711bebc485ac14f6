/*
 * history.c - searches the history. A search for one stock level scans that level's rows. All other
 * searches read the changes in log order (change_search.c), or by stock level (level_search.c).
 *
 * One call examines a bounded number of rows, whether or not they match, and returns the cursor of
 * the last row examined. The cursor for one stock level is a type letter followed by the row's key.
 *
 * A search fails on a storage error or an invalid cursor.
 */
#include "history.h"

#include <assert.h>

#include "base/codec.h"
#include "ledger/lot_queries.h"

enum { HISTORY_CURSOR = 'h' };
/* A search in log order looks each row up, which costs as much as scanning five. */
enum { LOOKED_UP_ROWS_PER_PAGE = LIMIT_PAGE_RECORDS / 5 };

/* ---- row filtering, shared by both kinds of search ---- */

bool ledger_history_matches(const struct ledger_history_filter *filter,
                            const struct history_record *row)
{
    return !history_op_is_of_warehouse(row->op) &&
           (filter->order_id.len == 0 ||
            (history_op_is_of_order(row->op) && bytes_equal(row->order_id, filter->order_id))) &&
           (filter->actor.len == 0 || bytes_equal(row->actor, filter->actor));
}

bool ledger_search_examine_row(struct history_search *search, struct stock_key level,
                               const struct history_record *row)
{
    const struct ledger_history_filter *filter = search->filter;
    search->examined += 1 + lot_list_page_cost(row->lots);
    if ((filter->warehouse == 0 || filter->warehouse == level.warehouse) &&
        ledger_history_matches(filter, row) &&
        !search->visit(search->context, level.sku, level.warehouse, row,
                       buffer_bytes(search->next_cursor))) {
        search->ended = true;
        return false;
    }
    return search->examined < search->max_examined;
}

/* ---- searching one stock level ---- */

static bool visit_row(void *context, struct bytes key, struct bytes value)
{
    struct history_search *search = context;
    const struct ledger_history_filter *filter = search->filter;
    struct stock_key level;
    struct history_record row;
    uint64_t index;
    uint32_t sub;
    if (!ledger_key_read_history(key, &level, &index, &sub)) {
        search->failed = true;
        return ledger_contradiction(search->error, "invalid history key");
    }
    if (!stored_history_decode(&search->ledger->times, value, &row, search->error)) {
        search->failed = true;
        return false;
    }
    row.index = index;
    row.sub = sub;
    if (row.time_ms < filter->since_ms || row.time_ms >= filter->until_ms) {
        return false; /* the scan has left the time range */
    }
    buffer_clear(search->next_cursor);
    write_u8(search->next_cursor, HISTORY_CURSOR);
    buffer_append_bytes(search->next_cursor, key);
    return ledger_search_examine_row(search, level, &row);
}

/* Parses a cursor into *at. Returns false unless it refers to a row of the filter's stock level. */
static bool read_cursor(const struct ledger_history_filter *filter, struct bytes cursor,
                        struct ledger_position *at)
{
    struct stock_key level;
    return cursor.len > 0 && cursor.data[0] == HISTORY_CURSOR &&
           ledger_key_read_history(bytes_of(cursor.data + 1, cursor.len - 1), &level, &at->index,
                                   &at->sub) &&
           bytes_equal(level.sku, filter->sku) && level.warehouse == filter->warehouse;
}

/* Sets *at to the position that corresponds to time_ms in the stock level's history. The rows
 * before that position are exactly those that are older than time_ms. */
static bool boundary(struct history_search *search, int64_t time_ms, struct ledger_position *at)
{
    struct time_bounds boundary = ledger_time_bounds(search->ledger, time_ms);
    if (!ledger_narrow_by_stock(search->ledger, STOCK_KEY_OF(search->filter), &boundary,
                                search->error)) {
        return false;
    }
    *at = (struct ledger_position){boundary.before + 1, 0};
    return true;
}

bool ledger_search_stock(struct history_search *search, struct bytes cursor)
{
    const struct ledger_history_filter *filter = search->filter;
    const struct store_ops *store = search->ledger->store.ops;
    struct ledger_position from = {0, 0};
    struct ledger_position to = {UINT64_MAX, UINT32_MAX};
    /* Start at the cursor, or else at the edge of the time range where the scan begins. visit_row
     * stops the scan at the other edge. */
    if (cursor.len != 0) {
        struct ledger_position at;
        if (!read_cursor(filter, cursor, &at)) {
            return error_refuse(
                search->error, ERROR_ARGUMENT,
                "invalid page token for this list; omit it to start from the first page");
        }
        if (filter->newest_first) {
            to = at;
        } else {
            from = (struct ledger_position){at.index, at.sub + 1};
        }
    } else if (!filter->newest_first && filter->since_ms > 0) {
        if (!boundary(search, filter->since_ms, &from)) {
            return false;
        }
    } else if (filter->newest_first && filter->until_ms <= search->ledger->clock.time_ms) {
        if (!boundary(search, filter->until_ms, &to)) {
            return false;
        }
    }
    struct ledger_key first;
    ledger_history_start(search->ledger, &first, STOCK_KEY_OF(filter), from.index, from.sub);
    struct ledger_key end;
    ledger_key_history(&end, STOCK_KEY_OF(filter), to.index, to.sub);
    void *handle = search->ledger->store.store;
    bool ok;
    if (filter->newest_first) {
        ok = store->scan_back(handle, LEDGER_KIND_HISTORY, ledger_key_bytes(&first),
                              ledger_key_bytes(&end), visit_row, search, search->error);
    } else {
        ok = store->scan(handle, LEDGER_KIND_HISTORY, ledger_key_bytes(&first),
                         ledger_key_bytes(&end), visit_row, search, search->error);
    }
    return ok && !search->failed;
}

/* ---- entry point ---- */

bool ledger_find_changes(struct ledger *ledger, const struct ledger_history_filter *filter,
                         struct bytes cursor, ledger_found_visit visit, void *context,
                         struct buffer *next_cursor, struct error *error)
{
    struct ledger_history_filter effective = *filter;
    struct error why;
    bool has_sku = filter->sku.len != 0;
    struct history_search search = {
        .ledger = ledger,
        .filter = &effective,
        .visit = visit,
        .context = context,
        .next_cursor = next_cursor,
        .max_examined = has_sku ? LIMIT_PAGE_RECORDS : LOOKED_UP_ROWS_PER_PAGE,
        .error = error,
    };
    effective.until_ms = filter->until_ms != 0 ? filter->until_ms : INT64_MAX;
    effective.warehouse = has_sku ? ledger_warehouse(filter->warehouse) : filter->warehouse;
    buffer_clear(next_cursor);
    if (filter->by_level) {
        assert(!has_sku && filter->order_id.len == 0 && !filter->newest_first);
        return ledger_search_levels(&search, cursor);
    }
    if (has_sku && !ledger_id_check("sku", filter->sku, &why)) {
        return true; /* an invalid SKU has no history */
    }
    bool searched =
        has_sku ? ledger_search_stock(&search, cursor) : ledger_search_changes(&search, cursor);
    if (search.ended || search.examined < search.max_examined) {
        buffer_clear(next_cursor); /* the visitor stopped the search, or no rows remain */
    }
    return searched;
}
