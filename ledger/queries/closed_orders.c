/* closed_orders.c - see closed_orders.h. */
#include "queries/closed_orders.h"

#include "base/codec.h"
#include "commands/admin/ledger_time.h"
#include "records/store_access.h"

enum {
    ORDERS_PER_SCAN = 128,
    /* Other records share the queue, and a batch of commands leaves thousands of request ids with
     * one time. After this many rows of one time and kind, a new scan starts below them. */
    ROWS_BEFORE_SEEK = 8,
    RECORDS_PER_SCAN = 16, /* starting a scan costs about as much as reading this many rows */
    KEY_HEAD_BYTES = 9,    /* the time and the kind */
};

/* Continues with the last row that has this time. */
static void move_to_end_of(struct closed_walk *walk, int64_t when_ms)
{
    ledger_key_purge(&walk->below, when_ms, (enum ledger_kind)UINT8_MAX, bytes_of(NULL, 0));
}

static uint64_t time_of(struct bytes key)
{
    struct reader in = reader_of(key);
    return read_u64_be(&in);
}

bool closed_walk_start(struct closed_walk *walk, const struct ledger *ledger, struct bytes position)
{
    *walk = (struct closed_walk){0};
    if (position.len == 0) {
        walk->pivot_ms = ledger_order_purge_ms(ledger, INT64_MAX);
        move_to_end_of(walk, walk->pivot_ms);
        return true;
    }
    struct reader in = reader_of(position);
    uint64_t pivot_ms = read_u64(&in);
    struct bytes key = read_raw(&in, reader_left(&in));
    if (in.failed || pivot_ms >= LIMIT_DUE_MS || key.len < KEY_HEAD_BYTES ||
        key.len >= sizeof walk->below.data || time_of(key) > LIMIT_DUE_MS) {
        return false;
    }
    walk->pivot_ms = (int64_t)pivot_ms;
    ledger_key_of(&walk->below, LEDGER_KIND_PURGE, key);
    return true;
}

void closed_walk_position(const struct closed_walk *walk, struct buffer *out)
{
    write_u64(out, (uint64_t)walk->pivot_ms);
    buffer_append_bytes(out, ledger_key_bytes(&walk->below));
}

struct closed_scan {
    struct closed_walk *walk;
    struct buffer *orders;
    uint32_t order_count;
    uint32_t alike_rows; /* consecutive rows with the time and kind of the last one */
    bool is_stopped;
    bool is_damaged;
};

static bool visit_row(void *context, struct bytes key, struct bytes)
{
    struct closed_scan *scan = context;
    struct closed_walk *walk = scan->walk;
    int64_t when_ms;
    enum ledger_kind kind;
    struct bytes id;
    if (!ledger_key_read_purge(key, &when_ms, &kind, &id)) {
        scan->is_damaged = true;
        return false;
    }
    struct bytes head = bytes_of(key.data, KEY_HEAD_BYTES);
    struct bytes last_head = bytes_of(ledger_key_bytes(&walk->below).data, KEY_HEAD_BYTES);
    scan->alike_rows = bytes_equal(head, last_head) ? scan->alike_rows + 1 : 1;
    bool seeks = kind != LEDGER_KIND_ORDER && scan->alike_rows == ROWS_BEFORE_SEEK;
    /* The position becomes a page token, which must not reveal the ids of other records. */
    ledger_key_of(&walk->below, LEDGER_KIND_PURGE, kind == LEDGER_KIND_ORDER ? key : head);
    if (kind == LEDGER_KIND_ORDER) {
        write_bytes16(scan->orders, id);
        write_u16(scan->orders, (uint16_t)(sizeof(uint64_t) + key.len));
        closed_walk_position(walk, scan->orders);
        scan->order_count++;
    }
    walk->records++;
    scan->is_stopped =
        seeks || scan->order_count == ORDERS_PER_SCAN || walk->records >= LIMIT_PAGE_RECORDS;
    return !scan->is_stopped;
}

bool closed_walk_advance(struct closed_walk *walk, struct ledger *ledger, struct buffer *orders,
                         struct error *error)
{
    const struct ledger_key below = walk->below; /* the bounds must not change during the scan */
    int64_t below_ms = (int64_t)time_of(ledger_key_bytes(&below));
    bool is_above_pivot = below_ms > walk->pivot_ms;
    /* Below first_purge_ms there are only deleted rows, which the store would have to step over. */
    int64_t from_ms = larger(ledger->first_purge_ms, is_above_pivot ? walk->pivot_ms + 1 : 0);
    struct closed_scan scan = {.walk = walk, .orders = orders};
    struct ledger_key from;
    walk->records += RECORDS_PER_SCAN;
    if (from_ms <= below_ms &&
        !ledger->store.ops->scan_back(
            ledger->store.store, LEDGER_KIND_PURGE,
            ledger_key_bytes(ledger_key_due_from(&from, LEDGER_KIND_PURGE, from_ms)),
            ledger_key_bytes(&below), visit_row, &scan, error)) {
        return false;
    }
    if (scan.is_damaged) {
        return ledger_contradiction(error, "invalid purge key");
    }
    if (!scan.is_stopped) {
        walk->is_done = is_above_pivot;
        move_to_end_of(walk, LIMIT_DUE_MS);
    }
    return true;
}
