/*
 * due.c - expires orders and purges old records at the start of each log entry. Both sweeps scan
 * index rows that are sorted by time and then by id. The stock history is trimmed at the same point
 * (trim_history.c).
 *
 * Each entry has a budget for this work: a fixed amount, plus as much work as the entry's commands
 * can create for later sweeps. With only a fixed budget, large entries could make the backlog grow
 * forever. The budget relies on these bounds:
 * - A command creates at most one order to expire, and two records to purge: a request and an
 *   order.
 * - A command with `replaces` can create a third record, but gets the budget of two commands. That
 *   is because ledger.c estimates the number of commands from the entry's size, and such a command
 *   has at least twice the minimum size.
 * - An order line's size in a stored record is less than four times its size in the log entry.
 *
 * One command exceeds these bounds. A ReturnOrder with `hold_again` and no lines is small, but
 * creates an order with all the returned lines. A backlog of such orders is cleared by the entries
 * that the leader proposes when it is idle.
 *
 * Expiry times are stored in "hold time", a clock that stops during outages. It equals ledger time
 * minus clock.credits_ms. An order counts as expired only once it has been swept. If the sweep
 * lags, orders thus expire late, in order of expiry time and then of id. Commands and reads can
 * rely on the order's record alone, and need not know how far the sweep has progressed. An order
 * whose expiry equals the hold time has not expired yet.
 *
 * These functions fail on a storage error, or if a row has no matching record. The invariants in
 * order.c rule out the latter.
 */
#include "commands/orders/due.h"

#include <inttypes.h>

#include "base/codec.h"
#include "commands/admin/history_upkeep.h"
#include "commands/allocation/purchase_limits.h"
#include "commands/allocation/quotas.h"
#include "commands/counts/count.h"
#include "commands/guard.h"
#include "commands/lots/lot_sweep.h"
#include "commands/orders/order.h"
#include "commands/shared_ids.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/imports.h"
#include "records/purge_row.h"
#include "records/store_access.h"

/* A scan that collects up to `limit` rows whose time is before `now_ms`. */
struct due_scan {
    struct buffer *keys; /* alternating keys and values, each prefixed with its length */
    int64_t now_ms;
    uint64_t latest_ms; /* the latest time that a valid key can have */
    uint32_t limit;
    uint32_t count;
    int64_t next_ms; /* time of the first row not collected, or INT64_MAX if there is none */
    bool damaged;
};

static bool due_scan_visit(void *context, struct bytes key, struct bytes value)
{
    struct due_scan *scan = context;
    struct reader in = reader_of(key);
    uint64_t when = read_u64_be(&in);
    if (in.failed || when > scan->latest_ms || value.len > UINT16_MAX) {
        scan->damaged = true;
        return false;
    }
    if ((int64_t)when >= scan->now_ms || scan->count == scan->limit) {
        scan->next_ms = (int64_t)when;
        return false;
    }
    write_bytes16(scan->keys, key);
    write_bytes16(scan->keys, value);
    scan->count++;
    return true;
}

/* Collects the due rows of a kind. `first_ms` is a lower bound of the times in their queue. */
static void scan_due(struct ledger *ledger, enum ledger_kind kind, int64_t first_ms,
                     struct due_scan *scan)
{
    struct ledger_key from;
    queues_skip_to(&ledger->queues, ledger_key_due_from(&from, kind, first_ms));
    scan->latest_ms =
        kind == LEDGER_KIND_EXPIRY ? ORDER_CONFIRMED_ROWS_MS + LIMIT_TIME_MS : LIMIT_DUE_MS;
    buffer_clear(scan->keys);
    ledger_scan(ledger, kind, ledger_key_bytes(&from), bytes_of(NULL, 0), due_scan_visit, scan);
    if (scan->damaged) {
        ledger_inconsistent(ledger, "a row of kind %c has no time in its key", kind);
    }
}

/* Returns the next expiry time, or INT64_MAX if there is none. Confirmed orders never expire. */
static int64_t first_expiry(const struct due_scan *scan)
{
    return scan->next_ms < ORDER_CONFIRMED_ROWS_MS ? scan->next_ms : INT64_MAX;
}

void ledger_find_first_confirmed(struct ledger *ledger)
{
    /* Find the oldest confirmed order in the expiry index. A confirmed order's row has the time
     * ORDER_CONFIRMED_ROWS_MS plus the confirmation time. That sum is too far in the future ever to
     * be due, and it sorts these rows oldest first. */
    struct due_scan scan = {.keys = &ledger->due, .next_ms = INT64_MAX};
    scan_due(ledger, LEDGER_KIND_EXPIRY, ORDER_CONFIRMED_ROWS_MS + ledger->first_confirmed_ms,
             &scan);
    ledger->first_confirmed_ms =
        scan.next_ms == INT64_MAX ? INT64_MAX : scan.next_ms - ORDER_CONFIRMED_ROWS_MS;
    ledger->first_confirmed_changed = false;
}

int64_t ledger_oldest_confirmed_ms(const struct ledger *ledger)
{
    return ledger->first_confirmed_ms == INT64_MAX
               ? 0
               : time_from_stored(&ledger->times, ledger->first_confirmed_ms);
}

void ledger_load_due(struct ledger *ledger)
{
    /* With now_ms at 0, the scans collect no rows and only find the time of the first one. */
    struct due_scan expiry = {.keys = &ledger->due, .next_ms = INT64_MAX};
    struct due_scan purge = expiry;
    scan_due(ledger, LEDGER_KIND_EXPIRY, 0, &expiry);
    scan_due(ledger, LEDGER_KIND_PURGE, 0, &purge);
    ledger->first_expiry_hold_ms = first_expiry(&expiry);
    ledger->first_purge_ms = purge.next_ms;
    ledger_find_first_confirmed(ledger);
}

/* ---- expiry ---- */

/* Loads the order of an expiry row. NULL after a storage error. */
static struct order_slot *load_due_order(struct ledger *ledger, struct bytes key)
{
    int64_t expires_hold_ms;
    struct bytes id;
    if (!ledger_key_read_expiry(key, &expires_hold_ms, &id)) {
        ledger_inconsistent(ledger, "invalid expiry key");
        return NULL;
    }
    struct order_slot *order = ledger_load_order(ledger, id);
    if (order->record.state != ORDER_ACTIVE || order->record.expires_hold_ms != expires_hold_ms) {
        ledger_inconsistent(ledger, "an expiry row does not match the expiry time of order %.*s",
                            (int)id.len, (const char *)id.data);
    }
    return ledger_failed(ledger) ? NULL : order;
}

static void sweep_expiry(struct ledger *ledger, uint32_t order_limit, uint64_t line_limit)
{
    struct due_scan scan = {
        .keys = &ledger->due,
        .now_ms = ledger_hold_now_ms(ledger),
        .limit = order_limit,
        .next_ms = INT64_MAX,
    };
    if (ledger->first_expiry_hold_ms >= scan.now_ms) {
        return;
    }
    scan_due(ledger, LEDGER_KIND_EXPIRY, ledger->first_expiry_hold_ms, &scan);
    struct reader keys = reader_of(buffer_bytes(scan.keys));
    uint64_t lines = 0;
    ledger_renew_lot_budget(ledger);
    while (reader_left(&keys) > 0) {
        record_cache_clear(&ledger->cache);
        struct order_slot *order = load_due_order(ledger, read_bytes16(&keys));
        (void)read_bytes16(&keys); /* skip the row's value */
        if (order == NULL) {
            return;
        }
        lines += order->record.line_count;
        if (lines > line_limit || ledger->guard.lots_left < 0) {
            scan.next_ms = order->record.expires_hold_ms;
            break;
        }
        /* Passing NULL as the command records the units as expired instead of released. */
        ledger_release_open_units(ledger, order, NULL, NULL);
        ledger_settle_order(ledger, order, ORDER_EXPIRED);
    }
    ledger->first_expiry_hold_ms = first_expiry(&scan);
}

static_assert(LIMIT_LINES <= LIMIT_EXPIRED_LINES_PER_ENTRY, "each entry can expire any order");
static_assert((1 + LIMIT_TRIMMED_COUNT_LINES) * COUNT_LINE_BYTES < LIMIT_TRIMMED_BYTES_PER_ENTRY,
              "each entry can trim a part of any count");
/* The left side bounds the size of an order record: a SKU and 112 bytes for each line, plus
 * its lots, and UINT16_MAX bytes for the rest. */
static_assert(LIMIT_LINES * (LIMIT_ID_BYTES + 112) + LIMIT_DOCUMENT_LOT_BYTES + UINT16_MAX <
                  LIMIT_TRIMMED_BYTES_PER_ENTRY,
              "each entry can trim any order");

/* ---- purging ---- */

/* Purges a count (stocktake) and its lines, and subtracts a fixed size from *bytes_left for each
 * line. A large count is purged over several log entries. *bytes_left becomes negative if work
 * remains. */
static void purge_count(struct ledger *ledger, int64_t when_ms, struct bytes id,
                        int64_t *bytes_left)
{
    struct ledger_key row;
    ledger_key_purge(&row, when_ms, LEDGER_KIND_COUNT, id);
    struct count_slot *count = ledger_load_count(ledger, id);
    if (!count->found || count->record.purge_ms != when_ms) {
        ledger_inconsistent(ledger, "a purge row does not match the purge time of count %.*s",
                            (int)id.len, (const char *)id.data);
        return;
    }
    uint32_t lines = count->record.totals.lines;
    lines = lines < LIMIT_TRIMMED_COUNT_LINES ? lines : LIMIT_TRIMMED_COUNT_LINES;
    *bytes_left -= (1 + (int64_t)lines) * COUNT_LINE_BYTES;
    if (*bytes_left < 0) {
        return;
    }
    if (ledger_purge_count(ledger, count, id)) {
        ledger_remove_row(ledger, &row);
    } else {
        *bytes_left = -1;
    }
}

/* Purges one record and subtracts its size from *bytes_left. If that makes *bytes_left negative,
 * the record is left for the next entry. */
static void purge_record(struct ledger *ledger, int64_t when_ms, enum ledger_kind kind,
                         struct bytes id, int64_t *bytes_left)
{
    struct ledger_key key;
    ledger_key_of(&key, kind, id);
    struct bytes value;
    struct order_record order;
    struct request_record request;
    struct transfer_record transfer;
    bool matches = ledger_get(ledger, &key, &value);
    if (matches && kind == LEDGER_KIND_ORDER) {
        matches =
            order_record_decode(value, &order, &ledger->decoded_order_lines, &ledger->error) &&
            order.purge_ms == when_ms;
    } else if (matches && kind == LEDGER_KIND_CLOSED_TRANSFER) {
        matches = transfer_record_decode(value, &transfer, &ledger->decoded_transfer_lines,
                                         &ledger->error) &&
                  transfer.purge_ms == when_ms;
    } else if (matches) {
        matches = request_record_decode(value, &request, &ledger->failed, &ledger->error) &&
                  request.purge_ms == when_ms;
    }
    if (!matches) {
        ledger_inconsistent(ledger, "a purge row does not match the purge time of record %c %.*s",
                            kind, (int)id.len, (const char *)id.data);
        return;
    }
    *bytes_left -= (int64_t)value.len;
    if (*bytes_left < 0) {
        return;
    }
    ledger_remove(ledger, &key, ledger_record_hash(&key, value));
    if (kind == LEDGER_KIND_REQUEST && shared_id_is_result(id)) {
        ledger_remove_alias(ledger, id, &request);
    }
    ledger_key_purge(&key, when_ms, kind, id);
    ledger_remove_row(ledger, &key);
}

/* Like purge_record for an order, but does not read the order. `row` is the value of the order's
 * purge row, and holds a summary with the record's hash and size. Returns false if the row has no
 * summary. */
static bool purge_summarized_order(struct ledger *ledger, int64_t when_ms, struct bytes id,
                                   struct bytes row, int64_t *bytes_left)
{
    struct ledger_key key;
    struct order_summary summary;
    if (!order_summary_decode(row, &summary)) {
        return false;
    }
    *bytes_left -= summary.bytes;
    if (*bytes_left >= 0) {
        ledger_remove(ledger, ledger_key_order(&key, id), summary.hash);
        ledger_key_purge(&key, when_ms, LEDGER_KIND_ORDER, id);
        ledger_remove(ledger, &key, ledger_record_hash(&key, row));
    }
    return true;
}

static void purge_by_kind(struct ledger *ledger, int64_t when_ms, enum ledger_kind kind,
                          struct bytes id, int64_t *bytes_left)
{
    record_cache_clear(&ledger->cache);
    switch (kind) {
    case LEDGER_KIND_COUNT:
        purge_count(ledger, when_ms, id, bytes_left);
        break;
    case LEDGER_KIND_ADJUSTMENT:
        ledger_expire_adjustment(ledger, when_ms, id, bytes_left);
        break;
    case LEDGER_KIND_PURCHASE_COUNTER:
        ledger_purge_purchase_counter(ledger, when_ms, id, bytes_left);
        break;
    case LEDGER_KIND_IMPORT:
        ledger_purge_import(ledger, when_ms, id, bytes_left);
        break;
    default:
        purge_record(ledger, when_ms, kind, id, bytes_left);
    }
}

static void sweep_purge(struct ledger *ledger, uint32_t limit, int64_t byte_limit)
{
    struct due_scan scan = {
        .keys = &ledger->due,
        .now_ms = ledger_retention_now_ms(ledger),
        .limit = limit,
        .next_ms = INT64_MAX,
    };
    if (ledger->first_purge_ms >= scan.now_ms) {
        return;
    }
    scan_due(ledger, LEDGER_KIND_PURGE, ledger->first_purge_ms, &scan);
    /* Reset first_purge_ms before the loop. The loop may reschedule a record instead of purging it,
     * which lowers first_purge_ms to the record's new time. */
    ledger->first_purge_ms = INT64_MAX;
    struct reader keys = reader_of(buffer_bytes(scan.keys));
    while (reader_left(&keys) > 0 && !ledger_failed(ledger)) {
        int64_t when_ms;
        enum ledger_kind kind;
        struct bytes id;
        if (!ledger_key_read_purge(read_bytes16(&keys), &when_ms, &kind, &id)) {
            ledger_inconsistent(ledger, "invalid purge key");
            return;
        }
        struct bytes row = read_bytes16(&keys);
        if (kind != LEDGER_KIND_ORDER ||
            !purge_summarized_order(ledger, when_ms, id, row, &byte_limit)) {
            purge_by_kind(ledger, when_ms, kind, id, &byte_limit);
        }
        if (byte_limit < 0) {
            scan.next_ms = when_ms;
            break;
        }
    }
    ledger->first_purge_ms = smaller(ledger->first_purge_ms, scan.next_ms);
}

void ledger_sweep(struct ledger *ledger, uint32_t command_count, size_t entry_bytes)
{
    uint32_t entry_lines = (uint32_t)(entry_bytes / LEDGER_LINE_MIN_BYTES);
    if (ledger_quotas_due_ms(ledger) <= ledger_now_ms(ledger)) {
        ledger_sweep_quotas(ledger);
    }
    if (ledger->first_lot_ms <= ledger_now_ms(ledger)) {
        ledger_sweep_lots(ledger);
    }
    /* Each budget is a fixed amount, plus what the entry's commands can create (see the top of
     * this file). */
    sweep_expiry(ledger, LIMIT_EXPIRED_ORDERS_PER_ENTRY + command_count,
                 LIMIT_EXPIRED_LINES_PER_ENTRY + (uint64_t)entry_lines);
    sweep_purge(ledger, LIMIT_TRIMMED_RECORDS_PER_ENTRY + 2 * command_count,
                (int64_t)(LIMIT_TRIMMED_BYTES_PER_ENTRY + 8 * entry_bytes));
    if (ledger->history_due_ms > ledger_now_ms(ledger) || ledger_failed(ledger)) {
        return;
    }
    /* Rows from ledger version 1 are added to the change feed before any history is trimmed. */
    if (ledger->history_progress.old_end.index != 0) {
        ledger_continue_backfill(ledger);
    } else {
        ledger_trim_history(ledger, LIMIT_TRIMMED_ROWS_PER_ENTRY + entry_lines);
    }
}

bool ledger_has_holds(const struct ledger *ledger)
{
    return ledger->first_expiry_hold_ms != INT64_MAX;
}

int64_t ledger_next_due_ms(const struct ledger *ledger)
{
    /* A row becomes due one millisecond after its time. */
    int64_t expiry = ledger->first_expiry_hold_ms == INT64_MAX
                         ? INT64_MAX
                         : ledger->first_expiry_hold_ms + ledger->clock.credits_ms + 1;
    int64_t purge = ledger->first_purge_ms == INT64_MAX
                        ? INT64_MAX
                        : ledger_time_of_retention(ledger, ledger->first_purge_ms) + 1;
    int64_t first = smaller(smaller(expiry, purge),
                            smaller(ledger->history_due_ms, ledger_quotas_due_ms(ledger)));
    first = smaller(first, larger(ledger->first_lot_ms, ledger_now_ms(ledger)));
    /* The next entry is due immediately if there are still units to allocate to backorders
     * (cover.c). */
    return ledger->has_to_cover && ledger_now_ms(ledger) < first ? ledger_now_ms(ledger) : first;
}
