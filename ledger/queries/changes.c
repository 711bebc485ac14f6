/*
 * changes.c - the index behind the change feed, which lists all history rows in log order.
 *
 * History rows are stored by stock level. A CHANGES record holds references to consecutive rows, so
 * a reader of the feed scans these records and fetches only the rows that it needs.
 *
 * A record is a sequence of references: SKU length u8, SKU, warehouse u32. The references of each
 * log entry are preceded by a marker: length 0, then the index u64 and sub u32 of the next row.
 * (`index` is the entry's log index, and `sub` numbers the rows within the entry.) The key of a
 * record is the position of its last row, so a scan that starts at any row's position first finds
 * the record that references that row.
 *
 * Until there are enough references for a record, they are buffered in the clock record, which
 * every entry writes anyway. Writing a record for each entry would make Reserve 10 % more expensive
 * (docs/internals/decisions.md, 17).
 *
 * From ledger version 4 on, a record ends with a summary: length 0, index 0, the sum of its rows'
 * hashes (2 x u64), and the time of its last row (i64). The summary lets the rows be purged without
 * being read. Each row would otherwise cost a random read of the oldest files.
 *
 * Invariant, from ledger version 2 on: each history row is referenced exactly once. Rows from
 * version 1 are added gradually (old_changes.c). Old rows are purged together with their references
 * (trim_history.c).
 *
 * Reads fail on a storage error, or if a referenced row is missing.
 */
#include "queries/changes.h"

#include <assert.h>
#include <inttypes.h>

#include "records/record_parts.h"
#include "records/store_access.h"

/* ---- writing ---- */

static uint8_t *put_number(uint8_t *at, uint64_t value, unsigned width)
{
    for (unsigned i = 0; i < width; i++) {
        *at++ = (uint8_t)(value >> (8 * i));
    }
    return at;
}

/* Appends a reference to a history row. `at` is the row's position, or NULL if the row directly
 * follows the previous one. */
static void write_reference(struct buffer *changes, const struct ledger_position *at,
                            struct stock_key level)
{
    /* Space for a marker (0, index, sub) and a reference (SKU length, SKU, warehouse). */
    uint8_t *end = buffer_reserve(changes, 1 + 8 + 4 + 1 + level.sku.len + 4);
    assert(level.sku.len >= 1 && level.sku.len <= UINT8_MAX);
    if (at != NULL) {
        *end++ = 0;
        end = put_number(end, at->index, 8);
        end = put_number(end, at->sub, 4);
    }
    *end++ = (uint8_t)level.sku.len;
    memcpy(end, level.sku.data, level.sku.len);
    end = put_number(end + level.sku.len, level.warehouse, 4);
    changes->len = (size_t)(end - changes->data);
}

struct hash128 ledger_hash_change(struct ledger *ledger, const struct change *change)
{
    struct ledger_key key;
    struct bytes row;
    ledger_key_history(&key, change->level, change->at.index, change->at.sub);
    if (!ledger_get(ledger, &key, &row)) {
        ledger_inconsistent(ledger, "change %" PRIu32 " at index %" PRIu64 " has no history row",
                            change->at.sub, change->at.index);
        return (struct hash128){0};
    }
    return ledger_record_hash(&key, row);
}

/* Appends the summary to the buffered changes. Rows that were buffered before the ledger was opened
 * must be read again, because the clock record does not store their hashes. There are fewer than
 * MIN_CHANGES_PER_RECORD such rows. */
static void write_summary(struct ledger *ledger)
{
    struct hash128 sum = ledger->state.changes_hash;
    struct change_reader reader = change_reader_of(buffer_bytes(&ledger->changes));
    struct change change;
    for (uint32_t i = 0; i < ledger->state.changes_loaded && ledger_read_change(&reader, &change);
         i++) {
        sum = hash128_add(sum, ledger_hash_change(ledger, &change));
    }
    write_u8(&ledger->changes, 0);
    write_u64(&ledger->changes, 0);
    write_u64(&ledger->changes, sum.low);
    write_u64(&ledger->changes, sum.high);
    write_i64(&ledger->changes, time_to_stored(&ledger->times, ledger_now_ms(ledger)));
}

static void store_changes(struct ledger *ledger)
{
    struct ledger_key key;
    if (ledger_has(ledger, FEATURE_PURGE_SUMMARIES)) {
        write_summary(ledger);
    }
    ledger_key_changes(&key, ledger->index, ledger->state.sub - 1);
    ledger_put(ledger, &key, NULL, buffer_bytes(&ledger->changes), NULL);
    buffer_clear(&ledger->changes);
    ledger->state.changes_count = 0;
    ledger->state.changes_loaded = 0;
    ledger->state.changes_hash = (struct hash128){0};
    /* Purging never removes the newest CHANGES record. awaits_changes is set if purging stopped for
     * that reason. Purging can continue now that there is a newer record. */
    if (ledger->awaits_changes) {
        ledger->history_due_ms = 0;
    }
}

void ledger_register_change(struct ledger *ledger, struct stock_key level, struct hash128 row_hash)
{
    uint32_t sub = ledger->state.sub++;
    if (!ledger_has(ledger, FEATURE_CHANGE_FEED)) {
        return;
    }
    bool is_first = ledger->changes.len == 0 || ledger->state.changes_index != ledger->index;
    const struct ledger_position at = {ledger->index, sub};
    write_reference(&ledger->changes, is_first ? &at : NULL, level);
    ledger->state.changes_index = ledger->index;
    ledger->state.changes_hash = hash128_add(ledger->state.changes_hash, row_hash);
    ledger->state.changes_count++;
    if (ledger->state.changes_count >= LIMIT_CHANGES_PER_RECORD) {
        store_changes(ledger);
    }
}

void ledger_end_changes(struct ledger *ledger)
{
    /* store_changes requires that the last buffered change belongs to this entry. That is always so
     * here. The previous entry left fewer than MIN_CHANGES_PER_RECORD changes in the buffer, so
     * this entry must have added some. */
    if (ledger->state.changes_count >= MIN_CHANGES_PER_RECORD) {
        store_changes(ledger);
    }
}

void ledger_index_old_change(struct ledger *ledger, const struct change *change)
{
    struct ledger_key key;
    ledger_key_changes(&key, change->at.index, change->at.sub);
    struct buffer *value = ledger_encode_buffer(ledger);
    write_reference(value, &change->at, change->level);
    ledger_put(ledger, &key, NULL, buffer_bytes(value), NULL);
}

/* ---- reading ---- */

/* Reads the summary, which must follow at least one change and must end the record. */
static void read_summary(struct change_reader *reader)
{
    struct reader *in = &reader->in;
    reader->summary.rows_hash.low = read_u64(in);
    reader->summary.rows_hash.high = read_u64(in);
    reader->summary.last_ms = read_time(in);
    in->failed = in->failed || reader->next.index == 0 || reader_left(in) != 0;
    reader->has_summary = !in->failed;
}

bool ledger_read_change(struct change_reader *reader, struct change *change)
{
    struct reader *in = &reader->in;
    if (reader_left(in) == 0) {
        return false;
    }
    uint8_t len = read_u8(in);
    if (len == 0) { /* a marker, or the summary if the index is 0 too */
        uint64_t index = read_u64(in);
        if (index == 0) {
            read_summary(reader);
            return false;
        }
        reader->next.index = index;
        reader->next.sub = read_u32(in);
        len = read_u8(in);
    }
    change->at = reader->next;
    change->level.sku = read_raw(in, len);
    change->level.warehouse = read_u32(in);
    reader->next.sub++;
    in->failed = in->failed || len == 0 || change->level.warehouse == 0 || change->at.index == 0;
    return !in->failed;
}

bool ledger_load_changes(struct ledger *ledger, struct bytes changes, struct error *error)
{
    struct change_reader reader = change_reader_of(changes);
    struct change change;
    buffer_clear(&ledger->changes);
    buffer_append_bytes(&ledger->changes, changes);
    ledger->state.changes_count = 0;
    while (ledger_read_change(&reader, &change)) {
        ledger->state.changes_count++;
    }
    ledger->state.changes_loaded = ledger->state.changes_count;
    return (reader_finished(&reader.in) && !reader.has_summary) ||
           ledger_contradiction(error, "the last changes are damaged");
}

/* Copies the first record of a scan. A copy is needed because the caller uses the store again while
 * it parses the record. */
static bool copy_record(void *context, struct bytes, struct bytes value)
{
    buffer_append_bytes(context, value);
    return false;
}

/* Returns the position from which the change feed lists every history row. Scans start there to
 * avoid two kinds of earlier keys: the tombstones of purged records, which are slow to skip, and
 * the changes from ledger version 1, of which only some have been added to the feed. */
static struct ledger_position first_position(const struct ledger *ledger)
{
    const struct history_progress *history = &ledger->history_progress;
    if (history->old_end.index != 0) {
        return history->old_end;
    }
    return history->last.index != 0
               ? (struct ledger_position){history->last.index, history->last.sub + 1}
               : (struct ledger_position){1, 0};
}

/* Copies into `record` the record that contains the first change at or after `at`. If no stored
 * record does, copies the buffered changes instead, which may be empty. */
static bool find_record(struct ledger *ledger, const struct ledger_position *at,
                        struct buffer *record, struct error *error)
{
    struct ledger_position first = first_position(ledger);
    if (ledger_position_is_before(first, *at)) {
        first = *at;
    }
    struct ledger_key from;
    ledger_key_changes(&from, first.index, first.sub);
    if (!ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_CHANGES, ledger_key_bytes(&from),
                                 bytes_of(NULL, 0), copy_record, record, error)) {
        return false;
    }
    if (record->len == 0) {
        buffer_append_bytes(record, buffer_bytes(&ledger->changes));
    }
    return true;
}

bool ledger_get_change(struct ledger *ledger, struct ledger_position at, struct bytes sku,
                       uint32_t warehouse, struct history_record *row, bool *found,
                       struct error *error)
{
    struct ledger_key key;
    ledger_key_history(&key, (struct stock_key){sku, warehouse}, at.index, at.sub);
    struct bytes value;
    if (!ledger_load(ledger, &key, &value, found, error)) {
        return false;
    }
    if (*found && !stored_history_decode(&ledger->times, value, row, error)) {
        return false;
    }
    row->index = at.index;
    row->sub = at.sub;
    return true;
}

bool ledger_load_change(struct ledger *ledger, const struct change *change,
                        struct history_record *row, struct error *error)
{
    bool found;
    return ledger_get_change(ledger, change->at, change->level.sku, change->level.warehouse, row,
                             &found, error) &&
           (found || ledger_contradiction(
                         error, "change %" PRIu32 " at index %" PRIu64 " has no history row",
                         change->at.sub, change->at.index));
}

static bool visit_record(struct bytes record, struct ledger_position *at,
                         ledger_change_ref_visit visit, void *context, struct error *error)
{
    struct change_reader reader = change_reader_of(record);
    struct change change;
    while (ledger_read_change(&reader, &change)) {
        if (ledger_position_is_before(change.at, *at)) {
            continue;
        }
        *at = reader.next;
        if (!visit(context, change.at, change.level.sku, change.level.warehouse)) {
            return true;
        }
    }
    return reader_finished(&reader.in) ||
           ledger_contradiction(error, "the changes after index %" PRIu64 " are damaged",
                                at->index);
}

bool ledger_list_change_refs(struct ledger *ledger, struct ledger_position *at,
                             ledger_change_ref_visit visit, void *context, struct error *error)
{
    struct buffer record = {0};
    bool ok = find_record(ledger, at, &record, error) &&
              visit_record(buffer_bytes(&record), at, visit, context, error);
    buffer_free(&record);
    return ok;
}

/* ---- reading changes with their history rows ---- */

struct row_visit {
    struct ledger *ledger;
    ledger_change_visit visit;
    void *context;
    struct error *error;
    bool failed;
};

static bool visit_row(void *context, struct ledger_position at, struct bytes sku,
                      uint32_t warehouse)
{
    struct row_visit *rows = context;
    const struct change change = {at, {sku, warehouse}};
    struct history_record row;
    rows->failed = !ledger_load_change(rows->ledger, &change, &row, rows->error);
    return !rows->failed && rows->visit(rows->context, sku, warehouse, &row);
}

bool ledger_list_changes(struct ledger *ledger, struct ledger_position *at,
                         ledger_change_visit visit, void *context, struct error *error)
{
    struct row_visit rows = {.ledger = ledger, .visit = visit, .context = context, .error = error};
    return ledger_list_change_refs(ledger, at, visit_row, &rows, error) && !rows.failed;
}

/* ---- transfers ---- */

/* A transfer writes a history row for its source, and then one for its destination. Rows for
 * corrections, alarms and superseded adjustments can lie between the two. The search for the
 * source's row first goes back this many rows, which is nearly always enough. */
#define ROWS_SEARCHED_FIRST 8

struct other_end {
    struct ledger_position at;
    struct bytes sku;
    uint32_t warehouse;
    bool is_inbound;
    uint32_t other; /* the warehouse of the other row; 0 if none was found */
    bool finished;
};

/* Scan callback that looks for the other row of a transfer, among the consecutive rows with the
 * same log entry and SKU. The known row is at end->at.
 * - If it is the destination's row (is_inbound), the source's row is the nearest earlier row with a
 *   different warehouse.
 * - If it is the source's row, the destination's row is the nearest later row with a different
 *   warehouse. */
static bool visit_end(void *context, struct ledger_position at, struct bytes sku,
                      uint32_t warehouse)
{
    struct other_end *end = context;
    if (end->is_inbound && !ledger_position_is_before(at, end->at)) {
        end->finished = true;
        return false;
    }
    bool same_entry_and_sku = at.index == end->at.index && bytes_equal(sku, end->sku);
    if (!same_entry_and_sku) {
        end->other = 0;
    } else if (warehouse != end->warehouse) {
        end->other = warehouse;
    }
    end->finished = !end->is_inbound && (!same_entry_and_sku || end->other != 0);
    return !end->finished;
}

static bool search_other_end(struct ledger *ledger, struct other_end *end, uint32_t first_sub,
                             struct error *error)
{
    struct ledger_position next = {end->at.index, first_sub};
    struct ledger_position before;
    bool ok;
    end->finished = false;
    do {
        before = next;
        ok = ledger_list_change_refs(ledger, &next, visit_end, end, error);
    } while (ok && !end->finished && ledger_position_is_before(before, next));
    return ok;
}

bool ledger_find_other_end(struct ledger *ledger, struct ledger_position at, struct bytes sku,
                           uint32_t warehouse, bool is_inbound, uint32_t *other,
                           struct error *error)
{
    struct other_end end = {.at = at, .sku = sku, .warehouse = warehouse, .is_inbound = is_inbound};
    bool ok = true;
    if (is_inbound) {
        /* The source's row comes before the destination's. Search a window of rows before `at`, and
         * widen it until the source is found or the window reaches the start of the log entry. */
        uint32_t first_sub = at.sub;
        for (uint64_t rows = ROWS_SEARCHED_FIRST; ok && end.other == 0 && first_sub > 0;
             rows *= 4) {
            first_sub = at.sub > rows ? at.sub - (uint32_t)rows : 0;
            ok = search_other_end(ledger, &end, first_sub, error);
        }
    } else {
        ok = search_other_end(ledger, &end, at.sub + 1, error);
    }
    *other = end.other;
    return ok;
}

/* ---- the start of the feed ---- */

struct ledger_position ledger_oldest_change(const struct ledger *ledger)
{
    if (!ledger_has(ledger, FEATURE_CHANGE_FEED)) { /* no change is indexed yet */
        return (struct ledger_position){ledger->clock.last_index + 1, 0};
    }
    return first_position(ledger);
}

bool ledger_first_change(struct ledger *ledger, struct ledger_position *first, bool *found,
                         struct error *error)
{
    const struct ledger_position beginning = {0, 0};
    struct buffer record = {0};
    bool ok = find_record(ledger, &beginning, &record, error);
    struct change_reader reader = change_reader_of(buffer_bytes(&record));
    struct change change = {0};
    *found = ledger_read_change(&reader, &change);
    *first = change.at;
    buffer_free(&record);
    return ok;
}
