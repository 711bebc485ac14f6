/*
 * audit_orders.c - audits orders, backorders, transfers, and the request records that detect
 * retries.
 */
#include "audit_run.h"

#include <inttypes.h>

#include "commands/orders/backorder.h"
#include "commands/shared_ids.h"
#include "ledger/lot.h"

/* ---- orders ---- */

/* Checks that a backordered line is in its stock level's backorder queue. The line's waits_index
 * and waits_sub give its position in the queue. The stock record has members with the same names,
 * which give the start of the queue. No line may precede that start. */
static bool check_queue_entry(struct audit_run *run, struct bytes id, const struct order_line *line,
                              struct error *error)
{
    struct ledger_key key;
    ledger_key_backorder(&key, STOCK_KEY_OF(line), line->waits_index, line->waits_sub);
    struct bytes value;
    struct bytes order_id;
    enum store_result result = run->store.ops->get(run->store.store, LEDGER_KIND_BACKORDER,
                                                   ledger_key_bytes(&key), &value, error);
    run->expected_backorder_records++;
    if (result == STORE_ERROR) {
        return false;
    }
    if (result == STORE_ABSENT || !ledger_decode_queue_entry(value, &order_id) ||
        !bytes_equal(order_id, id)) {
        audit_violation(
            run, "order %.*s has a backorder for %.*s but is not in the backorder queue",
            (int)id.len, (const char *)id.data, (int)line->sku.len, (const char *)line->sku.data);
    }
    struct stock_record stock;
    struct error why;
    ledger_key_stock(&key, STOCK_KEY_OF(line));
    result = run->store.ops->get(run->store.store, LEDGER_KIND_STOCK, ledger_key_bytes(&key),
                                 &value, error);
    const struct ledger_position position = {line->waits_index, line->waits_sub};
    if (result == STORE_FOUND && stock_record_decode(value, &stock, &why) &&
        ledger_position_is_before(position,
                                  (struct ledger_position){stock.waits_index, stock.waits_sub})) {
        audit_violation(run, "order %.*s has a backorder for %.*s before the start of the queue",
                        (int)id.len, (const char *)id.data, (int)line->sku.len,
                        (const char *)line->sku.data);
    }
    return result != STORE_ERROR;
}

static bool check_queue_entries(struct audit_run *run, struct bytes id,
                                const struct order_record *order, struct error *error)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (order->lines[i].backordered > 0 &&
            !check_queue_entry(run, id, &order->lines[i], error)) {
            return false;
        }
    }
    return true;
}

/* Checks that the lines are sorted and that their stock levels exist. Returns the number of open
 * lines. */
static int64_t check_order_lines(struct audit_run *run, struct bytes id,
                                 const struct order_record *order)
{
    int64_t open_lines = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if (i > 0 && stock_compare(STOCK_KEY_OF(&line[-1]), STOCK_KEY_OF(line)) >= 0) {
            audit_violation(run, "order %.*s: line %" PRIu32 " is out of order", (int)id.len,
                            (const char *)id.data, i + 1);
        }
        uint64_t held = (uint64_t)order_line_held(line);
        const struct level_units units = {.held = held,
                                          .confirmed = order->confirmed_ms != 0 ? held : 0,
                                          .backordered = (uint64_t)line->backordered};
        if (!audit_refer_to_level(run, STOCK_KEY_OF(line), units)) {
            audit_violation(run, "order %.*s: line %" PRIu32 " refers to a missing stock level",
                            (int)id.len, (const char *)id.data, i + 1);
        }
        open_lines += order_line_open(line) > 0;
    }
    return open_lines;
}

/* Returns the line's deducted, released or expired units, whichever matches the given order state.
 * An order in one of these three states must have such units in at least one line. For any other
 * state, returns 1 so that the caller's check passes. */
static int64_t units_in_state(enum order_state state, const struct order_line *line)
{
    switch (state) {
    case ORDER_DEDUCTED:
        return line->deducted;
    case ORDER_RELEASED:
        return line->released;
    case ORDER_EXPIRED:
        return line->expired;
    default:
        return 1;
    }
}

/* Checks that the order's state, times and version-specific fields are consistent. */
static void check_order_consistency(struct audit_run *run, struct bytes id,
                                    const struct order_record *order)
{
    bool has_units_in_state = order->tombstone;
    bool has_version_2_fields = order->expires_ms != 0 ||
                                (order->request.id | order->request.fields) != 0 ||
                                order->changed.len != 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        has_units_in_state =
            has_units_in_state || units_in_state(order->state, &order->lines[i]) > 0;
    }
    if (!has_units_in_state) {
        audit_violation(run,
                        "order %.*s: closed in state %d, but no line has a quantity in that state",
                        (int)id.len, (const char *)id.data, (int)order->state);
    }
    /* Ledger version 2 added these fields, so no order in a version 1 ledger may have them. A
     * tombstone must not have them either. A tombstone is an order record without lines, whose only
     * purpose is to block its order id. */
    if (has_version_2_fields &&
        (order->tombstone ||
         (run->has_clock && !version_has(run->clock.ledger_version, FEATURE_ORDER_REQUESTS)))) {
        audit_violation(run, "order %.*s: %s has fields of ledger version 2", (int)id.len,
                        (const char *)id.data,
                        order->tombstone ? "a tombstone" : "a version 1 record");
    }
    /* Confirming and replacing orders need a ledger version that supports them, and a confirmed
     * order never expires. */
    if ((order->confirmed_ms != 0 || order->replaced_by.len != 0) && run->has_clock &&
        (!version_has(run->clock.ledger_version, FEATURE_CONFIRMED_ORDERS) ||
         (order->confirmed_ms != 0 && order->state == ORDER_EXPIRED))) {
        audit_violation(run,
                        "order %.*s: is confirmed and expired, or has fields of a later version",
                        (int)id.len, (const char *)id.data);
    }
    /* An unconfirmed order must expire after its creation, and an expired order must have been
     * closed after its expiry time. Orders created before ledger time was last set back are exempt,
     * because that correction can map their distinct timestamps to the same millisecond. */
    const struct time_record *times = &run->times;
    bool is_rewound = times->rewind_count != 0 && time_from_stored(times, order->created_ms) <=
                                                      times->rewinds[times->rewind_count - 1].to_ms;
    if (order->expires_ms != 0 && order->confirmed_ms == 0 && !is_rewound &&
        (order->expires_ms <= order->created_ms ||
         (order->state == ORDER_EXPIRED && order->expires_ms >= order->closed_ms))) {
        audit_violation(run,
                        "order %.*s: inconsistent times: created at %" PRId64
                        ", expires at %" PRId64 ", closed at %" PRId64,
                        (int)id.len, (const char *)id.data, order->created_ms, order->expires_ms,
                        order->closed_ms);
    }
}

bool audit_order(struct audit_run *run, struct bytes id, struct bytes value, struct error *error)
{
    struct error why;
    struct order_record order;
    run->audit->orders++;
    if (!audit_is_id(id)) {
        audit_violation(run, "invalid order key (%zu bytes)", id.len);
        return true;
    }
    if (!order_record_decode(value, &order, &run->order_lines, &why)) {
        audit_violation(run, "order %.*s: %s", (int)id.len, (const char *)id.data, why.text);
        return true;
    }
    audit_order_lots(run, id, &order);
    bool open = check_order_lines(run, id, &order) > 0;
    /* An order with open lines is active, and has neither a closing time nor a purge time. An
     * order without open lines is not active, and has both times. */
    if (open != (order.state == ORDER_ACTIVE) || open != (order.closed_ms == 0) ||
        open != (order.purge_ms == 0)) {
        audit_violation(run,
                        "order %.*s: state %d, closed at %" PRId64 ", trimmed at %" PRId64 ", %s",
                        (int)id.len, (const char *)id.data, (int)order.state, order.closed_ms,
                        order.purge_ms, open ? "and lines are open" : "and no line is open");
    }
    if (order.tombstone != (order.line_count == 0)) {
        audit_violation(run, "order %.*s: %s", (int)id.len, (const char *)id.data,
                        order.tombstone ? "a tombstone with lines"
                                        : "has no lines but is not a tombstone");
    }
    check_order_consistency(run, id, &order);
    if (open) {
        struct ledger_key row;
        ledger_key_expiry(&row, order.expires_hold_ms, id);
        run->records_to_expire++;
        return audit_due_row(run, &row, "the order's expiry row", id, error) &&
               check_queue_entries(run, id, &order, error);
    }
    struct ledger_key row;
    ledger_key_purge(&row, order.purge_ms, LEDGER_KIND_ORDER, id);
    audit_closed_order(run, &row, value);
    run->records_to_purge++;
    return audit_due_row(run, &row, "the order's purge row", id, error);
}

/* Counts backorder queue entries, and the TO_COVER rows that flag stock levels with both backorders
 * and free units. Each expected row is looked up when its order or stock level is checked. Only
 * stray rows remain to be detected, and they show as a total that is too high. */
bool audit_backorder(struct audit_run *run, struct bytes, struct bytes, struct error *)
{
    run->backorder_records++;
    return true;
}

/* ---- transfers and requests ---- */

/* Returns the amount that a quantity adds to a checksum of incoming units.
 *
 * An arrival record totals the units that transfers will bring to one stock level at one time. To
 * verify these totals, the audit compares a checksum of the transfer lines with a checksum of the
 * arrival records. The amount is proportional to the quantity, so lines of 2 and 3 units add the
 * same as one record of 5 units. */
static uint64_t arrival_checksum(struct bytes arrivals_key, int64_t quantity)
{
    return (uint64_t)quantity * (hash128_of(arrivals_key).low | 1);
}

static void sum_line_arrivals(struct audit_run *run, const struct transfer_record *transfer,
                              const struct transfer_line *line)
{
    const struct stock_key destination = {line->sku, transfer->to_warehouse};
    struct ledger_key key;
    struct lot_units item;
    ledger_key_arrivals(&key, destination, transfer->expected_ms);
    run->transfers_hash += arrival_checksum(ledger_key_bytes(&key), line->quantity);
    if (transfer->expected_ms == 0 || line->quantity == 0) {
        return;
    }
    for (struct reader in = reader_of(line->lots); lot_units_next(&in, &item);) {
        ledger_key_lot_arrivals(&key, destination, transfer->expected_ms, item.lot);
        run->transfers_hash +=
            arrival_checksum(ledger_key_bytes(&key), item.quantity - item.arrived);
    }
}

/* Checks that the stock levels at both ends of each line exist. */
static void check_transfer_levels(struct audit_run *run, struct bytes id,
                                  const struct transfer_record *transfer)
{
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        const struct transfer_line *line = &transfer->lines[i];
        const struct stock_key destination = {line->sku, transfer->to_warehouse};
        const struct level_units units = {.incoming = (uint64_t)line->quantity};
        bool has_source = transfer->from_outside ||
                          audit_refer_to_level(run, STOCK_KEY_OF(line), (struct level_units){0});
        if (!audit_refer_to_level(run, destination, units) || !has_source) {
            audit_violation(run, "transfer %.*s: line %" PRIu32 " refers to a missing stock level",
                            (int)id.len, (const char *)id.data, i + 1);
        }
    }
}

bool audit_transfer(struct audit_run *run, struct bytes id, struct bytes value, struct error *)
{
    struct error why;
    struct transfer_record transfer;
    if (!audit_is_id(id)) {
        audit_violation(run, "invalid transfer key (%zu bytes)", id.len);
        return true;
    }
    if (!transfer_record_decode(value, &transfer, &run->transfer_lines, &why)) {
        audit_violation(run, "transfer %.*s: %s", (int)id.len, (const char *)id.data, why.text);
        return true;
    }
    check_transfer_levels(run, id, &transfer);
    for (uint32_t i = 0; i < transfer.line_count; i++) {
        const struct transfer_line *line = &transfer.lines[i];
        if (i > 0 && stock_compare(STOCK_KEY_OF(&line[-1]), STOCK_KEY_OF(line)) >= 0) {
            audit_violation(run, "transfer %.*s: line %" PRIu32 " is out of order", (int)id.len,
                            (const char *)id.data, i + 1);
        }
        sum_line_arrivals(run, &transfer, line);
    }
    return true;
}

bool audit_closed_transfer(struct audit_run *run, struct bytes id, struct bytes value,
                           struct error *error)
{
    struct error why;
    struct transfer_record transfer;
    struct ledger_key row;
    if (!audit_is_id(id) || !transfer_record_decode(value, &transfer, &run->transfer_lines, &why)) {
        audit_violation(run, "cannot decode a closed transfer");
        return true;
    }
    check_transfer_levels(run, id, &transfer);
    bool is_closed = transfer.closed_ms != 0;
    for (uint32_t i = 0; i < transfer.line_count; i++) {
        is_closed = is_closed && transfer.lines[i].quantity == 0;
    }
    if (!is_closed) {
        audit_violation(run, "closed transfer %.*s is still in transit", (int)id.len,
                        (const char *)id.data);
    }
    run->records_to_purge++;
    ledger_key_purge(&row, transfer.purge_ms, LEDGER_KIND_CLOSED_TRANSFER, id);
    return audit_due_row(run, &row, "the purge row", id, error);
}

bool audit_arrivals(struct audit_run *run, struct bytes key, struct bytes value, struct error *)
{
    struct error why;
    int64_t quantity;
    if (!arrivals_record_decode(value, &quantity, &why)) {
        audit_violation(run, "%s", why.text);
    }
    run->arrivals_hash += arrival_checksum(key, quantity);
    return true;
}

/* Checks that both records of a shared request id exist, and agree on the owner and the hash of the
 * fields. `record` is either of the two. An id is shared if a user sends a new command under a
 * request id that another user has used. Such a request is stored as a result record and an alias
 * record (shared_ids.h). */
static bool check_shared_id(struct audit_run *run, struct bytes key,
                            const struct request_record *record, struct error *error)
{
    struct ledger_key other_key;
    struct request_record other;
    struct bytes value;
    struct error why;
    shared_id_other_key(&other_key, key, record);
    enum store_result result = run->store.ops->get(run->store.store, LEDGER_KIND_REQUEST,
                                                   ledger_key_bytes(&other_key), &value, error);
    if (result == STORE_ABSENT ||
        (result == STORE_FOUND &&
         (!request_record_decode(value, &other, &run->failed_lines, &why) ||
          other.owner != record->owner || !hash128_equal(other.fields, record->fields)))) {
        /* The message omits the key's first byte, 0xff, which is not printable. */
        audit_violation(run, "shared request id %.*s: its result and its alias do not match",
                        (int)key.len - 1, (const char *)key.data + 1);
    }
    return result != STORE_ERROR;
}

bool audit_request(struct audit_run *run, struct bytes id, struct bytes value, struct error *error)
{
    struct error why;
    struct request_record request;
    bool is_shared = shared_id_is_result(id) || shared_id_is_alias(id);
    if (!is_shared && !audit_is_id(id)) {
        audit_violation(run, "invalid request key (%zu bytes)", id.len);
        return true;
    }
    if (!request_record_decode(value, &request, &run->failed_lines, &why)) {
        audit_violation(run, "request %.*s: %s", (int)id.len, (const char *)id.data, why.text);
        return true;
    }
    if (is_shared && !check_shared_id(run, id, &request, error)) {
        return false;
    }
    if (shared_id_is_alias(id)) {
        return true; /* an alias has no purge row */
    }
    struct ledger_key row;
    ledger_key_purge(&row, request.purge_ms, LEDGER_KIND_REQUEST, id);
    run->records_to_purge++;
    return audit_due_row(run, &row, "the request's purge row", id, error);
}
