/*
 * level_search.c - searches the changes of all stock levels by SKU and warehouse, and then oldest
 * first. That is the order in which they are stored, so no row needs a lookup.
 *
 * A page ends after a row or after a stock level. Its cursor is a letter that says which, followed
 * by the key. A search fails on a storage error or an invalid cursor.
 */
#include "history.h"

#include <string.h>

#include "ledger/lot_queries.h"
#include "queries/history_walk.h"

enum { ROW_CURSOR = 'k', LEVEL_CURSOR = 'v' };

struct level_search {
    struct history_walk walk;
    struct history_search *search;
};

static enum level_need select_level(void *context, const struct stock_record *stock)
{
    const struct level_search *in = context;
    return ledger_history_may_match(in->search->filter, stock) ? LEVEL_WITH_ROWS : LEVEL_OMITTED;
}

/* Every format stores the actor verbatim, so most rows of other actors need no decoding. If the
 * range has an end, each row must be decoded to find it. */
static bool is_of_other_actor(const struct ledger_history_filter *filter, struct bytes value)
{
    return filter->actor.len != 0 && filter->until_ms == INT64_MAX &&
           memmem(value.data, value.len, filter->actor.data, filter->actor.len) == NULL;
}

static struct bytes row_cursor(struct ledger_key *key, struct stock_key level,
                               struct ledger_position at)
{
    ledger_key_history(key, level, at.index, at.sub);
    key->data[0] = ROW_CURSOR;
    return bytes_of(key->data, key->len);
}

static enum walk_step match_row(struct level_search *in, struct stock_key level,
                                struct ledger_position at, struct bytes value)
{
    struct history_search *search = in->search;
    const struct ledger_history_filter *filter = search->filter;
    struct history_record row;
    struct ledger_key cursor;
    if (!stored_history_decode(&search->ledger->times, value, &row, search->error)) {
        return WALK_FAIL;
    }
    if (row.time_ms >= filter->until_ms) {
        return WALK_NEXT_LEVEL;
    }
    row.index = at.index;
    row.sub = at.sub;
    in->walk.rows_read += lot_list_page_cost(row.lots);
    if (row.time_ms < filter->since_ms || !ledger_history_matches(filter, &row)) {
        return WALK_NEXT_ROW;
    }
    return search->visit(search->context, level.sku, level.warehouse, &row,
                         row_cursor(&cursor, level, at))
               ? WALK_NEXT_ROW
               : WALK_STOP;
}

static enum walk_step examine_row(void *context, const struct walked_level *level,
                                  struct ledger_position at, struct bytes value)
{
    struct level_search *in = context;
    struct ledger_key cursor;
    enum walk_step step = is_of_other_actor(in->search->filter, value)
                              ? WALK_NEXT_ROW
                              : match_row(in, level->key, at, value);
    if (step != WALK_NEXT_ROW || level->levels_read + in->walk.rows_read < in->walk.max_work) {
        return step;
    }
    buffer_append_bytes(in->walk.next_cursor, row_cursor(&cursor, level->key, at));
    return WALK_STOP;
}

static bool resume(struct history_walk *walk, struct bytes cursor)
{
    struct stock_key level;
    struct ledger_position at;
    if (cursor.len != 0 && cursor.data[0] == ROW_CURSOR &&
        ledger_key_read_history(bytes_of(cursor.data + 1, cursor.len - 1), &level, &at.index,
                                &at.sub)) {
        return history_walk_resume_within(walk, level, at);
    }
    return level_walk_resume(&walk->levels, cursor);
}

bool ledger_search_levels(struct history_search *search, struct bytes cursor)
{
    static const struct history_visitor visitor = {.select = select_level, .row = examine_row};
    const struct ledger_history_filter *filter = search->filter;
    struct time_bounds start = ledger_time_bounds(search->ledger, filter->since_ms);
    if (filter->since_ms > 0 && !ledger_narrow_by_changes(search->ledger, &start, search->error)) {
        return false;
    }
    if (filter->after_index >= search->ledger->clock.last_index) {
        return true;
    }
    struct level_search in = {
        .walk = {.levels = {.ledger = search->ledger,
                            .kind = LEDGER_KIND_STOCK,
                            .list_type = LEVEL_CURSOR,
                            .prefix = filter->sku_prefix,
                            .warehouse = filter->warehouse,
                            .select = level_select_from_set,
                            .selection = &filter->levels,
                            .max_work = LIMIT_PAGE_RECORDS,
                            .error = search->error},
                 .after_index =
                     filter->after_index > start.before ? filter->after_index : start.before,
                 .max_work = LIMIT_PAGE_RECORDS,
                 .avoids_tombstones = true,
                 .visitor = &visitor,
                 .context = &in,
                 .next_cursor = search->next_cursor},
        .search = search,
    };
    return resume(&in.walk, cursor) && history_walk_run(&in.walk);
}
