/*
 * history_sums.c - sums the changes in a time range, by stock level and kind of change.
 *
 * For a stock level that has not changed since the start of the range, only its record is read. For
 * the others, all history rows in the range are read. They are read for a batch of levels in one
 * scan, because a seek for each level costs more than its rows, and grows with the number of files.
 *
 * The query fails on a storage error, on an invalid cursor, or if the `yield_hook` callback cancels
 * it.
 */
#include "history.h"

#include <assert.h>

#include "commands/lines.h"
#include "queries/level_walk.h"

enum {
    SUMS_CURSOR = 'm',
    ROWS_BETWEEN_YIELDS = 1024,
    BATCH_LEVELS = 32,
    ROWS_BEFORE_SEEK = 10, /* consecutive unneeded rows; a seek costs about as much as 40 */
};

struct batch_level {
    struct ledger_key cursor; /* SUMS_CURSOR in place of the kind, then the stock key */
    struct stock_key level;   /* points into `cursor` */
    uint64_t levels_read;     /* sum_query.levels_read, up to this level */
};

struct sum_query {
    struct level_walk walk;
    const struct ledger_history_filter *filter;
    const struct ledger_yield_hook *yield_hook;
    struct time_bounds bounds; /* the log position of the start of the range */
    ledger_sums_visit visit;
    void *context;
    struct buffer *next_cursor;
    struct batch_level levels[BATCH_LEVELS]; /* those that can have rows in the range */
    uint32_t count;
    uint32_t at;                                 /* the level whose history is being read */
    uint32_t skipped;                            /* consecutive rows that were not needed */
    struct ledger_kind_sum kinds[HISTORY_KINDS]; /* sums for levels[at] */
    bool has_rows;                               /* a row has been added to `kinds` */
    /* The work done so far. */
    uint64_t levels_read;
    uint64_t rows_read;
    bool is_page_full;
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

/* Increments levels_read or rows_read, and periodically calls the `yield_hook` callback. Returns
 * false if the query was cancelled. */
static bool record_progress(struct sum_query *sums, uint64_t *counter)
{
    ++*counter;
    if (sums->yield_hook == NULL ||
        (sums->levels_read + sums->rows_read) % ROWS_BETWEEN_YIELDS != 0 ||
        sums->yield_hook->call(sums->yield_hook->context)) {
        return true;
    }
    sums->failed = true;
    return error_set(sums->walk.error, "the history summary was cancelled");
}

static bool is_batch_open(const struct sum_query *sums)
{
    return sums->at < sums->count && !sums->is_page_full && !sums->failed;
}

/* Passes the sums of levels[at] to the visitor, and moves to the next level. The page is full if
 * the visitor stops, or if the work limit is reached. */
static void end_level(struct sum_query *sums)
{
    const struct batch_level *ended = &sums->levels[sums->at++];
    const struct stock_key level = ended->level;
    const struct bytes cursor =
        bytes_of(ended->cursor.data, sums->filter->sku.len == 0 ? ended->cursor.len : 0);
    if (sums->has_rows) {
        sums->is_page_full =
            !sums->visit(sums->context, level.sku, level.warehouse, sums->kinds, cursor);
        memset(sums->kinds, 0, sizeof sums->kinds);
        sums->has_rows = false;
    }
    if (!sums->is_page_full && ended->levels_read + sums->rows_read >= LIMIT_SUMMED_ROWS) {
        buffer_append_bytes(sums->next_cursor, cursor);
        sums->is_page_full = true;
    }
}

static bool sum_row(void *context, struct bytes key, struct bytes value)
{
    struct sum_query *sums = context;
    struct stock_key level;
    uint64_t index;
    uint32_t sub;
    struct history_record row;
    if (!ledger_key_read_history(key, &level, &index, &sub)) {
        sums->failed = true;
        return ledger_contradiction(sums->walk.error, "invalid history key");
    }
    /* Finish the levels that sort before this row. */
    int order = 0;
    while (is_batch_open(sums) &&
           (order = stock_compare(sums->levels[sums->at].level, level)) < 0) {
        end_level(sums);
    }
    if (!is_batch_open(sums) || !record_progress(sums, &sums->rows_read)) {
        return false;
    }
    if (order > 0 || index <= sums->bounds.before) {
        return ++sums->skipped < ROWS_BEFORE_SEEK;
    }
    sums->skipped = 0;
    if (!stored_history_decode(&sums->walk.ledger->times, value, &row, sums->walk.error)) {
        sums->failed = true;
    } else if (row.time_ms >= sums->filter->until_ms) {
        end_level(sums);
    } else if (row.time_ms >= sums->filter->since_ms && !history_op_is_edit(row.op) &&
               ledger_history_matches(sums->filter, &row)) {
        assert(row.op < HISTORY_KINDS);
        add_row(&sums->kinds[row.op], &row);
        sums->has_rows = true;
    }
    return is_batch_open(sums);
}

/* Sums the changes of the batch, and empties it. Returns false on error, or if the page is full. */
static bool sum_batch(struct sum_query *sums)
{
    const struct ledger_store *store = &sums->walk.ledger->store;
    for (sums->at = 0; is_batch_open(sums);) {
        struct ledger_key from;
        struct ledger_key end;
        ledger_history_start(sums->walk.ledger, &from, sums->levels[sums->at].level,
                             sums->bounds.before + 1, 0);
        ledger_key_history_end(&end, sums->levels[sums->count - 1].level);
        sums->skipped = 0;
        if (!store->ops->scan(store->store, LEDGER_KIND_HISTORY, ledger_key_bytes(&from),
                              ledger_key_bytes(&end), sum_row, sums, sums->walk.error)) {
            sums->failed = true;
        }
        /* Unless the scan stopped in order to seek, the remaining levels have no more rows. */
        while (sums->skipped < ROWS_BEFORE_SEEK && is_batch_open(sums)) {
            end_level(sums);
        }
    }
    sums->count = 0;
    return !sums->failed && !sums->is_page_full;
}

/* Adds the level to the batch if it can have rows in the range.
 * Returns false on error, or if the page is full. */
static bool add_level(struct sum_query *sums, struct bytes sku, uint32_t warehouse,
                      const struct stock_record *stock, struct bytes cursor)
{
    const struct ledger_history_filter *filter = sums->filter;
    if (!record_progress(sums, &sums->levels_read)) {
        return false;
    }
    if (stock->updated_ms >= filter->since_ms && stock->created_ms < filter->until_ms) {
        struct batch_level *added = &sums->levels[sums->count++];
        ledger_key_stock(&added->cursor, (struct stock_key){sku, warehouse});
        added->cursor.data[0] = SUMS_CURSOR;
        added->level = (struct stock_key){bytes_of(added->cursor.data + 1, sku.len), warehouse};
        added->levels_read = sums->levels_read;
    }
    if (sums->levels_read + sums->rows_read < LIMIT_SUMMED_ROWS) {
        return sums->count < BATCH_LEVELS || sum_batch(sums);
    }
    if (sum_batch(sums)) {
        buffer_append_bytes(sums->next_cursor, cursor);
    }
    return false;
}

static bool visit_level(void *context, struct stock_key level, struct bytes value,
                        struct bytes cursor)
{
    struct sum_query *sums = context;
    struct stock_record stock;
    if (!stored_stock_decode(&sums->walk.ledger->times, value, &stock, sums->walk.error)) {
        sums->failed = true;
        return false;
    }
    sums->walk.visitor_work = sums->rows_read;
    return add_level(sums, level.sku, level.warehouse, &stock, cursor);
}

bool ledger_sum_changes(struct ledger *ledger, const struct ledger_history_filter *filter,
                        struct bytes cursor, const struct ledger_yield_hook *yield_hook,
                        ledger_sums_visit visit, void *context, struct buffer *next_cursor,
                        struct error *error)
{
    struct ledger_history_filter effective = *filter;
    struct sum_query sums = {
        .walk = {.ledger = ledger,
                 .kind = LEDGER_KIND_STOCK,
                 .list_type = SUMS_CURSOR,
                 .warehouse = filter->warehouse,
                 .max_work = LIMIT_SUMMED_ROWS,
                 .yield_hook = yield_hook,
                 .error = error},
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
        if (!ledger_narrow_by_changes(ledger, &sums.bounds, error) ||
            !level_walk_resume(&sums.walk, cursor) ||
            !level_walk_in_batches(&sums.walk, visit_level, &sums)) {
            return false;
        }
        if (sum_batch(&sums)) {
            buffer_append_bytes(next_cursor, level_walk_rest(&sums.walk));
        }
        return !sums.failed;
    }
    effective.warehouse = ledger_warehouse(filter->warehouse);
    if (!ledger_get_stock(ledger, filter->sku, effective.warehouse, &stock, &found, error)) {
        return false;
    }
    if (found) {
        const struct stock_key level = {filter->sku, effective.warehouse};
        if (!ledger_narrow_by_stock(ledger, level, &sums.bounds, error)) {
            return false;
        }
        add_level(&sums, level.sku, level.warehouse, &stock, bytes_of(NULL, 0));
        sum_batch(&sums);
    }
    return !sums.failed;
}
