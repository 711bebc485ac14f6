/* history_walk.c - see history_walk.h. */
#include "queries/history_walk.h"

#include <assert.h>

#include "commands/lines.h"

enum {
    RECORDS_BETWEEN_YIELDS = 1024,
    ROWS_BEFORE_SEEK = 10, /* consecutive unneeded rows; a seek costs about as much as 40 */
    SEEK_WORK = 20,        /* as in level_walk.c */
};

/* Increments levels_read or rows_read, and periodically calls the yield hook. Returns false if the
 * read was cancelled. */
static bool record_progress(struct history_walk *walk, uint64_t *counter)
{
    const struct ledger_yield_hook *hook = walk->levels.yield_hook;
    ++*counter;
    if (hook == NULL || (walk->levels_read + walk->rows_read) % RECORDS_BETWEEN_YIELDS != 0 ||
        hook->call(hook->context)) {
        return true;
    }
    walk->failed = true;
    return error_set(walk->levels.error, "the read was cancelled");
}

/* ---- reading a batch ---- */

static bool is_batch_open(const struct history_walk *walk)
{
    return walk->at < walk->count && !walk->is_stopped && !walk->failed;
}

static void end_level(struct history_walk *walk)
{
    const struct walked_level *ended = &walk->batch[walk->at++];
    walk->is_stopped =
        walk->visitor->end_level != NULL && !walk->visitor->end_level(walk->context, ended);
    if (!walk->is_stopped && ended->levels_read + walk->rows_read >= walk->max_work) {
        buffer_append(walk->next_cursor, ended->cursor.data, ended->cursor.len);
        walk->is_stopped = true;
    }
}

/* Ends levels until one needs rows. Returns false if the batch has none left. */
static bool find_level_with_rows(struct history_walk *walk)
{
    while (is_batch_open(walk) && !walk->batch[walk->at].needs_rows) {
        end_level(walk);
    }
    return is_batch_open(walk);
}

static bool visit_row(void *context, struct bytes key, struct bytes value)
{
    struct history_walk *walk = context;
    struct stock_key level;
    struct ledger_position at;
    if (!ledger_key_read_history(key, &level, &at.index, &at.sub)) {
        walk->failed = true;
        return ledger_contradiction(walk->levels.error, "invalid history key");
    }
    /* End the levels that sort before this row. */
    int order = 0;
    while (find_level_with_rows(walk) &&
           (order = stock_compare(walk->batch[walk->at].key, level)) < 0) {
        end_level(walk);
    }
    if (!is_batch_open(walk) || !record_progress(walk, &walk->rows_read)) {
        return false;
    }
    const struct walked_level *current = &walk->batch[walk->at];
    if (order > 0 || ledger_position_is_before(at, current->from)) {
        return ++walk->skipped < ROWS_BEFORE_SEEK;
    }
    walk->skipped = 0;
    enum walk_step step = walk->visitor->row(walk->context, current, at, value);
    walk->is_stopped = step == WALK_STOP;
    walk->failed = step == WALK_FAIL;
    if (step == WALK_NEXT_LEVEL) {
        end_level(walk);
    }
    return find_level_with_rows(walk);
}

/* Visits the batch, and empties it. Returns false if the walk has ended. */
static bool read_batch(struct history_walk *walk)
{
    struct ledger *ledger = walk->levels.ledger;
    bool scans_each_level = walk->avoids_tombstones && ledger->history_progress.last.index != 0;
    for (walk->at = 0; find_level_with_rows(walk);) {
        uint32_t last = scans_each_level ? walk->at : walk->count - 1;
        const struct walked_level *first = &walk->batch[walk->at];
        struct ledger_key from;
        struct ledger_key end;
        ledger_history_start(ledger, &from, first->key, first->from.index, first->from.sub);
        ledger_key_history_end(&end, walk->batch[last].key);
        walk->rows_read += scans_each_level ? SEEK_WORK : 0;
        walk->skipped = 0;
        if (!ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_HISTORY,
                                     ledger_key_bytes(&from), ledger_key_bytes(&end), visit_row,
                                     walk, walk->levels.error)) {
            walk->failed = true;
        }
        /* Unless the scan stopped in order to seek, its remaining levels have no more rows. */
        while (walk->skipped < ROWS_BEFORE_SEEK && walk->at <= last && is_batch_open(walk)) {
            end_level(walk);
        }
    }
    walk->count = 0;
    return !walk->failed && !walk->is_stopped;
}

/* ---- filling a batch ---- */

static struct walked_level *add_level(struct history_walk *walk, struct stock_key key,
                                      bool needs_rows)
{
    assert(walk->count < HISTORY_WALK_BATCH);
    struct walked_level *added = &walk->batch[walk->count++];
    ledger_key_stock(&added->cursor, key);
    added->cursor.data[0] = walk->levels.list_type;
    added->key = (struct stock_key){bytes_of(added->cursor.data + 1, key.sku.len), key.warehouse};
    added->from = (struct ledger_position){walk->after_index + 1, 0};
    added->needs_rows = needs_rows;
    added->levels_read = walk->levels_read;
    return added;
}

static void offer_level(struct history_walk *walk, struct stock_key key,
                        const struct stock_record *stock)
{
    enum level_need need = walk->visitor->select(walk->context, stock);
    if (need != LEVEL_OMITTED) {
        add_level(walk, key, need == LEVEL_WITH_ROWS && stock->last_index > walk->after_index);
    }
}

static bool visit_level(void *context, struct stock_key key, struct bytes value,
                        struct bytes cursor)
{
    struct history_walk *walk = context;
    struct stock_record stock;
    if (!stored_stock_decode(&walk->levels.ledger->times, value, &stock, walk->levels.error) ||
        !record_progress(walk, &walk->levels_read)) {
        walk->failed = true;
        return false;
    }
    offer_level(walk, key, &stock);
    if (walk->levels_read + walk->rows_read < walk->max_work) {
        return walk->count < HISTORY_WALK_BATCH || read_batch(walk);
    }
    if (read_batch(walk)) {
        buffer_append_bytes(walk->next_cursor, cursor);
        walk->is_stopped = true;
    }
    return false;
}

bool history_walk_run(struct history_walk *walk)
{
    if (!level_walk_in_batches(&walk->levels, visit_level, walk)) {
        return false;
    }
    if (read_batch(walk)) {
        buffer_append_bytes(walk->next_cursor, level_walk_rest(&walk->levels));
    }
    return !walk->failed;
}

bool history_walk_one(struct history_walk *walk, struct stock_key level,
                      const struct stock_record *stock)
{
    offer_level(walk, level, stock);
    read_batch(walk);
    buffer_clear(walk->next_cursor);
    return !walk->failed;
}

bool history_walk_resume_within(struct history_walk *walk, struct stock_key level,
                                struct ledger_position last)
{
    const struct level_walk *levels = &walk->levels;
    if (!bytes_begin_with(level.sku, levels->prefix) || level.sku.len > LIMIT_ID_BYTES ||
        (levels->warehouse != 0 && levels->warehouse != level.warehouse) ||
        last.sub == UINT32_MAX) {
        return error_refuse(
            levels->error, ERROR_ARGUMENT,
            "invalid page token for this list; omit it to start from the first page");
    }
    struct walked_level *added = add_level(walk, level, true);
    if (last.index > walk->after_index) {
        added->from = (struct ledger_position){last.index, last.sub + 1};
    }
    return level_walk_resume(&walk->levels, bytes_of(added->cursor.data, added->cursor.len));
}
