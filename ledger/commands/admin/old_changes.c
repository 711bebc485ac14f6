/*
 * old_changes.c - backfills the change feed with the history rows that ledger version 1 wrote.
 *
 * The change feed is an index of all history rows in log order. Version 1 did not have it. The
 * command that raises the ledger version only stores the position at which the old rows end. The
 * backfill runs while later log entries are applied. It scans the history one stock level at a
 * time, and handles one batch of rows every OLD_CHANGES_PAUSE_MS.
 *
 * Each old row gets a change-feed record of its own. If the row belongs to an order, the row's time
 * is also added to the order's list of change times. That list omits the order's creation and
 * closing times (order.c).
 *
 * Until the backfill is complete, the change feed starts where the version was raised
 * (ledger_oldest_change), and no history is purged.
 *
 * The backfill fails only on a store error or a corrupt row.
 */
#include "commands/admin/history_upkeep.h"
#include "commands/orders/order.h"
#include "queries/changes.h"
#include "records/store_access.h"

void ledger_start_backfill(struct ledger *ledger)
{
    struct history_progress *history = &ledger->history_progress;
    if (!ledger_has_any(ledger, LEDGER_KIND_HISTORY)) {
        return;
    }
    history->old_end = (struct ledger_position){ledger->index, ledger->state.sub};
    history->old_end_ms = ledger_now_ms(ledger);
    history->old_step_ms = ledger_now_ms(ledger);
    ledger->history_due_ms = 0;
    ledger_save_trimmed(ledger); /* saves history_progress */
}

/* Returns true until the backfill has added all old rows to the change feed. */
bool ledger_has_unplaced_changes(const struct ledger *ledger)
{
    return ledger->history_progress.old_end.index != 0;
}

/* The state of the scan for one batch of old rows. */
struct old_rows {
    const struct ledger *ledger;
    struct buffer *found;       /* key, time and order id of each row found */
    struct ledger_position end; /* rows before this position are from ledger version 1 */
    uint32_t left;              /* number of rows that the batch may still examine */
    bool has_more;              /* the scan stopped before the end of the history */
    struct ledger_key next;     /* if has_more: the key at which to resume */
    struct error *error;
};

/* Scan callback that appends an old row to rows->found. Sets has_more to true when stopping the
 * scan, and to false otherwise. has_more is therefore false after a scan that reached the end of
 * the history. */
static bool collect_old_row(void *context, struct bytes key, struct bytes value)
{
    struct old_rows *rows = context;
    struct ledger_position at;
    struct stock_key level;
    struct history_record row;
    rows->has_more = true;
    if (rows->left == 0) {
        ledger_key_of(&rows->next, LEDGER_KIND_HISTORY, key);
        return false;
    }
    rows->left--;
    if (!ledger_key_read_history(key, &level, &at.index, &at.sub)) {
        return ledger_contradiction(rows->error, "invalid history key");
    }
    if (!ledger_position_is_before(at, rows->end)) { /* this level has no more old rows */
        ledger_key_history_end(&rows->next, level);
        return false;
    }
    if (!stored_history_decode(&rows->ledger->times, value, &row, rows->error)) {
        return false;
    }
    write_bytes16(rows->found, key);
    write_i64(rows->found, row.time_ms);
    write_bytes16(rows->found, row.order_id);
    rows->has_more = false;
    return true;
}

static void backfill_rows(struct ledger *ledger, struct bytes found)
{
    struct reader in = reader_of(found);
    while (reader_left(&in) > 0 && !ledger_failed(ledger)) {
        struct bytes key = read_bytes16(&in);
        int64_t time_ms = read_i64(&in);
        struct bytes order_id = read_bytes16(&in);
        struct change change;
        ledger_key_read_history(key, &change.level, &change.at.index, &change.at.sub);
        ledger_index_old_change(ledger, &change);
        if (order_id.len != 0) {
            record_cache_clear(&ledger->cache);
            ledger_note_order_time(ledger, order_id, time_ms);
        }
    }
}

/* Backfills up to rows->left rows, starting at ledger->old_from. */
static void backfill_batch(struct ledger *ledger, struct old_rows *rows)
{
    rows->next = ledger->old_from;
    rows->has_more = true;
    while (rows->has_more && rows->left > 0) {
        struct ledger_key from = rows->next;
        buffer_clear(rows->found);
        rows->has_more = false;
        ledger_scan(ledger, LEDGER_KIND_HISTORY, ledger_key_bytes(&from), bytes_of(NULL, 0),
                    collect_old_row, rows);
        backfill_rows(ledger, buffer_bytes(rows->found));
    }
}

void ledger_continue_backfill(struct ledger *ledger)
{
    struct history_progress *history = &ledger->history_progress;
    struct old_rows rows = {.ledger = ledger,
                            .found = &ledger->due,
                            .end = history->old_end,
                            .left = LIMIT_OLD_CHANGES_PER_STEP,
                            .error = &ledger->error};
    ledger->history_due_ms = history->old_step_ms + OLD_CHANGES_PAUSE_MS;
    if (ledger->history_due_ms > ledger_now_ms(ledger)) {
        return;
    }
    backfill_batch(ledger, &rows);
    if (rows.has_more) {
        ledger->old_from = rows.next;
        history->old_step_ms = ledger_now_ms(ledger);
        ledger->history_due_ms = history->old_step_ms + OLD_CHANGES_PAUSE_MS;
    } else {
        ledger_key_of(&ledger->old_from, LEDGER_KIND_HISTORY, bytes_of(NULL, 0));
        history->old_end = (struct ledger_position){0};
        history->old_end_ms = 0;
        history->old_step_ms = 0;
        ledger->history_due_ms = 0; /* some rows may be due for purging */
    }
    /* Charge the examined rows to the log entry's work limit. */
    ledger_touch(ledger, LIMIT_OLD_CHANGES_PER_STEP - rows.left);
    ledger_save_trimmed(ledger);
}
