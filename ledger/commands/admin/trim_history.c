/*
 * trim_history.c - purges history rows that are older than the setting history_retention. "Trim" in
 * function names means purge.
 *
 * Rows are purged oldest first, in the order of the change feed (changes.c). A change-feed record
 * is purged together with all the rows that it lists, once the newest of them has expired. The
 * remaining history therefore starts at the same position for every stock level.
 *
 * The newest change-feed record is always kept, as are rows that are not yet in a record. The feed
 * therefore never becomes empty. A consumer that has missed changes can then always be detected, by
 * comparing its position with the oldest remaining change (ledger_first_change).
 *
 * Nothing is purged until the rows of ledger version 1 have been added to the change feed (the
 * backfill, old_changes.c). If the setting history_awaits_export is on, a row is also kept until it
 * has been exported. The setting history_exported holds the last exported log index.
 *
 * Orders and stock levels may outlive their rows. Commands that read past quantities (SubmitCount,
 * and the users of past.h) refuse a time whose rows may have been purged. Purging fails only on a
 * store error, or if a listed row is missing.
 *
 * Format of the progress record (`index` is a log index, and `sub` numbers the rows of one entry):
 *
 *   last purged row        index u64, sub u32, time i64 (0 if nothing was purged)
 *   end of version 1 rows  index u64, sub u32, time i64 (0 if none remain to be backfilled)
 *   backfill progress      time of the last batch i64, key of the next row
 */
#include "commands/admin/history_upkeep.h"
#include "commands/admin/ledger_time.h"
#include "queries/changes.h"
#include "records/record_parts.h"
#include "records/store_access.h"

/* ---- the record ---- */

void history_progress_encode(struct buffer *out, const struct history_progress *progress)
{
    write_u8(out, RECORD_FORMAT);
    write_u64(out, progress->last.index);
    write_u32(out, progress->last.sub);
    write_i64(out, progress->last_ms);
    write_u64(out, progress->old_end.index);
    write_u32(out, progress->old_end.sub);
    write_i64(out, progress->old_end_ms);
    write_i64(out, progress->old_step_ms);
    write_bytes16(out, progress->old_from);
}

bool history_progress_decode(struct bytes value, struct history_progress *progress,
                             struct error *error)
{
    struct reader in = reader_of(value);
    if (!read_format(&in, "history", error)) {
        return false;
    }
    progress->last.index = read_u64(&in);
    progress->last.sub = read_u32(&in);
    progress->last_ms = read_time(&in);
    progress->old_end.index = read_u64(&in);
    progress->old_end.sub = read_u32(&in);
    progress->old_end_ms = read_time(&in);
    progress->old_step_ms = read_time(&in);
    progress->old_from = read_bytes16(&in);
    in.failed = in.failed || progress->old_from.len >= sizeof((struct ledger_key *)0)->data;
    return read_end(&in, "history", error);
}

static void convert_times(const struct ledger *ledger,
                          int64_t (*convert)(const struct time_record *times, int64_t ms),
                          struct history_progress *progress)
{
    progress->last_ms = convert(&ledger->times, progress->last_ms);
    progress->old_end_ms = convert(&ledger->times, progress->old_end_ms);
    progress->old_step_ms = convert(&ledger->times, progress->old_step_ms);
}

bool ledger_load_trimmed(struct ledger *ledger, struct error *error)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_HISTORY);
    struct bytes value;
    bool found;
    /* A due time of 0 makes the next entry look for rows to purge. A history_retention of 0
     * means that no row is ever purged. */
    ledger->history_due_ms = ledger->state.settings.history_retention != 0 ? 0 : INT64_MAX;
    ledger_key_of(&ledger->old_from, LEDGER_KIND_HISTORY, bytes_of(NULL, 0));
    if (!ledger_load(ledger, &key, &value, &found, error)) {
        return false;
    }
    if (!found) {
        return true;
    }
    if (!history_progress_decode(value, &ledger->history_progress, error)) {
        return false;
    }
    convert_times(ledger, time_from_stored, &ledger->history_progress);
    ledger_key_of(&ledger->old_from, LEDGER_KIND_HISTORY, ledger->history_progress.old_from);
    if (ledger->history_progress.old_end.index != 0) {
        ledger->history_due_ms = 0;
    }
    return true;
}

void ledger_save_trimmed(struct ledger *ledger)
{
    struct ledger_key key;
    struct buffer *encoded = ledger_encode_buffer(ledger);
    ledger->history_progress.old_from = ledger_key_bytes(&ledger->old_from);
    struct history_progress stored = ledger->history_progress;
    convert_times(ledger, time_to_stored, &stored);
    history_progress_encode(encoded, &stored);
    ledger_overwrite(ledger, ledger_key_meta(&key, LEDGER_META_HISTORY), buffer_bytes(encoded));
}

/* ---- purge times ---- */

bool ledger_trimmed_history(const struct ledger *ledger, struct ledger_position *last,
                            int64_t *last_ms)
{
    *last = ledger->history_progress.last;
    *last_ms = ledger->history_progress.last_ms;
    return last->index != 0;
}

int64_t ledger_incomplete_until_ms(const struct ledger *ledger, bool by_stock, int64_t since_ms)
{
    const struct history_progress *progress = &ledger->history_progress;
    /* A search by stock level misses only purged rows. Other searches use the change feed, which
     * also lacks the rows of ledger version 1 until they have been backfilled. */
    int64_t until_ms =
        by_stock || progress->old_end_ms == 0 ? progress->last_ms : progress->old_end_ms;
    return since_ms <= until_ms ? until_ms : 0;
}

bool ledger_history_waits(const struct ledger *ledger)
{
    return ledger->history_waits;
}

/* Returns whether the changes up to time_ms and `index` may be purged now. If they are too recent,
 * lowers ledger->history_due_ms to the time when they expire. If they await export, sets
 * ledger->history_waits. */
static bool is_due(struct ledger *ledger, int64_t time_ms, uint64_t index)
{
    const struct ledger_settings *settings = &ledger->state.settings;
    /* The retention starts at `now - elapsed`. That is normally time_ms. It is later if the clock
     * has since made a jump that does not count as elapsed time. The changes expire 1 ms after
     * their retention ends. */
    int64_t due_ms = ledger_now_ms(ledger) - ledger_elapsed_ms(ledger, time_ms) +
                     settings->history_retention + 1;
    if (due_ms > ledger_now_ms(ledger)) {
        if (due_ms < ledger->history_due_ms) {
            ledger->history_due_ms = due_ms;
        }
        return false;
    }
    ledger->history_waits =
        settings->history_awaits_export != 0 && index > (uint64_t)settings->history_exported;
    return !ledger->history_waits;
}

/* ---- purging change-feed records ---- */

/* The oldest record of the change feed. */
struct oldest {
    struct buffer *record; /* empty if there is no record */
    struct ledger_position last;
    bool is_only;     /* no newer record exists */
    bool has_summary; /* the record stores its rows' last time and total hash */
    bool damaged;
};

/* Scan callback. Copies the first record. If it is called for a second record, it clears is_only
 * and stops the scan. */
static bool visit_oldest(void *context, struct bytes key, struct bytes value)
{
    struct oldest *oldest = context;
    if (oldest->record->len != 0) {
        oldest->is_only = false;
        return false;
    }
    buffer_append_bytes(oldest->record, value);
    oldest->damaged = !ledger_key_read_changes(key, &oldest->last.index, &oldest->last.sub);
    return !oldest->damaged;
}

static void find_oldest(struct ledger *ledger, struct oldest *oldest)
{
    struct ledger_position last = ledger->history_progress.last;
    struct ledger_key from;
    ledger_key_changes(&from, last.index, last.sub + 1);
    *oldest = (struct oldest){.record = &ledger->due, .is_only = true};
    buffer_clear(oldest->record);
    ledger_scan(ledger, LEDGER_KIND_CHANGES, ledger_key_bytes(&from), bytes_of(NULL, 0),
                visit_oldest, oldest);
    if (oldest->damaged) {
        ledger_inconsistent(ledger, "invalid change feed key");
    }
}

/* Sets *count to the number of rows that the record lists, plus one for the record itself. Sets
 * *time_ms to the time of its last row. Returns false on error. */
static bool measure_oldest(struct ledger *ledger, struct oldest *oldest, uint32_t *count,
                           int64_t *time_ms, struct error *error)
{
    struct change_reader reader = change_reader_of(buffer_bytes(oldest->record));
    struct change change;
    struct history_record row;
    *count = 1;
    while (ledger_read_change(&reader, &change)) {
        ++*count;
    }
    if (!reader_finished(&reader.in) || *count == 1) {
        return ledger_contradiction(error, "the oldest changes are damaged");
    }
    oldest->has_summary = reader.has_summary;
    if (reader.has_summary) {
        *time_ms = time_from_stored(&ledger->times, reader.summary.last_ms);
        return true;
    }
    if (!ledger_load_change(ledger, &change, &row, error)) {
        return false;
    }
    *time_ms = row.time_ms;
    return true;
}

static void remove_oldest(struct ledger *ledger, const struct oldest *oldest)
{
    struct change_reader reader = change_reader_of(buffer_bytes(oldest->record));
    struct change change;
    struct ledger_key key;
    while (ledger_read_change(&reader, &change)) {
        struct hash128 hash =
            oldest->has_summary ? (struct hash128){0} : ledger_hash_change(ledger, &change);
        ledger_key_history(&key, change.level, change.at.index, change.at.sub);
        ledger_remove(ledger, &key, hash);
    }
    /* ledger_remove subtracts the given hash from the state digest. If the record has a summary,
     * the loop above passed 0 for each row, to avoid reading it. The rows' total hash is then
     * subtracted here, together with the record's own hash. */
    ledger_key_changes(&key, oldest->last.index, oldest->last.sub);
    struct hash128 hash = ledger_record_hash(&key, buffer_bytes(oldest->record));
    ledger_remove(ledger, &key, hash128_add(hash, reader.summary.rows_hash));
}

/* Purges due records, oldest first, within a budget of `rows_left` rows. The first record is purged
 * even if it exceeds the budget. Returns whether any were purged. */
static bool purge_due_records(struct ledger *ledger, uint32_t rows_left)
{
    struct oldest oldest;
    uint32_t count = 0;
    int64_t time_ms = 0;
    bool has_trimmed = false;
    for (;;) {
        find_oldest(ledger, &oldest);
        ledger->awaits_changes = oldest.is_only;
        if (oldest.is_only || ledger_failed(ledger) ||
            !measure_oldest(ledger, &oldest, &count, &time_ms, &ledger->error) ||
            !is_due(ledger, time_ms, oldest.last.index)) {
            return has_trimmed;
        }
        /* The record is due but exceeds the budget. A due time of 0 makes the next entry
         * continue. */
        if (has_trimmed && count > rows_left) {
            ledger->history_due_ms = 0;
            return true;
        }
        ledger_touch(ledger, count);
        remove_oldest(ledger, &oldest);
        rows_left -= count < rows_left ? count : rows_left;
        ledger->history_progress.last = oldest.last;
        ledger->history_progress.last_ms = time_ms;
        has_trimmed = true;
    }
}

void ledger_trim_history(struct ledger *ledger, uint32_t max_rows)
{
    ledger->history_due_ms = INT64_MAX; /* lowered below if a record will become due */
    ledger->history_waits = false;
    if (ledger->state.settings.history_retention != 0 && purge_due_records(ledger, max_rows)) {
        ledger_save_trimmed(ledger);
    }
}
