/*
 * net_orders.c - computes the units to add back to a stock report that excludes confirmed orders.
 * For example, a client with 10 units on the shelf and 3 in confirmed orders reports 7, and this
 * file computes the 3. Such a report is an "observation". See net_orders.h.
 *
 * The client knew only the orders that were confirmed by the time orders_until (until_ms below).
 * These are the "known orders". The sum starts with the stock level's confirmed units at that time,
 * taken from the history. The changes in later history rows of known orders are then added. Each
 * row stores its order's confirmation time, which shows whether the order is known.
 *
 * The history does not show how many of the backordered units belong to confirmed orders. That
 * number is therefore summed from the current backorder queue, and the changes since orders_until
 * are subtracted.
 *
 * An order edit after orders_until may lower the sum. It never raises the sum, because the client
 * cannot have known about the added units.
 *
 * A row is "booked" when the ledger writes it (row->time_ms). A "dated row" also has the time at
 * which its change really occurred (row->occurred_ms). Dated rows are linked in a chain (past.h).
 */
#include "commands/stock/net_orders.h"

#include "commands/orders/backorder.h"
#include "commands/orders/order.h"
#include "records/store_access.h"

static const char LONG_QUEUE[] = "the stock level has too many backorders to add them to a net "
                                 "figure; send a figure that is not net of backordered units";

struct order_units {
    int64_t time_ms;  /* the time of the observation */
    int64_t until_ms; /* the client knew the orders that were confirmed by this time */
    /* True if the report also excludes backordered units, and there were some at until_ms. */
    bool has_backorders;
    int64_t units;
    /* `released` counts the units that known orders released in the log entry `index`. An order
     * that replaces a known order in the same entry inherits those units. */
    uint64_t index;
    int64_t released;
};

static bool is_of_known_order(const struct order_units *sum, const struct history_record *row)
{
    if (row->confirmed_ms == 0) { /* ledger version 4 did not store confirmed_ms */
        return row->confirmed_after < row->confirmed_before;
    }
    return row->confirmed_ms <= sum->until_ms;
}

static int64_t change_of(const struct order_units *sum, const struct history_record *row)
{
    const struct stock_quantities change = history_change(row);
    return change.confirmed + (sum->has_backorders ? change.backordered : 0);
}

/* Returns whether the row was booked between until_ms and the observation. The caller passes only
 * rows that were booked after until_ms.
 *
 * add_later_row counts these rows, and add_dated_row skips them. add_dated_row could miss some,
 * because it sees only the chain of dated rows, and a SetStock can reset that chain
 * (can_omit_observed_state in observation.c). */
static bool is_before_observation(const struct order_units *sum, const struct history_record *row)
{
    return row->time_ms <= sum->time_ms && sum->until_ms < sum->time_ms;
}

/* Adds a change that occurred by the time of the observation, but was booked after it. Returns
 * false if the sum becomes too large. */
static bool add_dated_row(void *context, const struct history_record *row)
{
    struct order_units *sum = context;
    if (is_of_known_order(sum, row) && row->occurred_ms <= sum->time_ms &&
        !is_before_observation(sum, row)) {
        sum->units += change_of(sum, row);
    }
    return is_within_expected(sum->units);
}

/* Accounts for a row that was booked after until_ms. Returns false if a sum becomes too large. */
static bool add_later_row(void *context, const struct history_record *row)
{
    struct order_units *sum = context;
    if (!is_of_known_order(sum, row)) {
        return true;
    }
    if (sum->has_backorders) {
        /* The sum includes the current backorders. Reverse each later change to get the backorders
         * at until_ms. */
        sum->units -= history_change(row).backordered;
    }
    if (row->index != sum->index) {
        sum->index = row->index;
        sum->released = 0;
    }
    int64_t change = change_of(sum, row);
    if (is_before_observation(sum, row)) {
        /* An edit must not raise the sum. A row may add only the units that known orders released
         * earlier in the same log entry. A negative change increases `released`, unless the row is
         * a sale (DEDUCT). Dated rows and filled backorders (COVER) are exempt from this limit. */
        if (row->occurred_ms == 0 && row->op != HISTORY_COVER) {
            change = smaller(change, sum->released);
            sum->released -= row->op == HISTORY_DEDUCT ? 0 : change;
        }
        sum->units += change;
    }
    return is_within_expected(sum->units) && is_within_expected(sum->released);
}

/* ---- the backorder queue ---- */

struct queue_walk {
    struct buffer order_ids;
    uint32_t count;
};

static bool collect_order_id(void *context, struct bytes, struct bytes value)
{
    struct queue_walk *walk = context;
    struct bytes order_id;
    /* For an invalid entry, store an id that no order can have. The caller then reports the missing
     * order. */
    write_bytes16(&walk->order_ids,
                  ledger_decode_queue_entry(value, &order_id) ? order_id : BYTES_LITERAL("\xff"));
    return ++walk->count <= LIMIT_DATED_ROWS;
}

static int64_t backordered_in(const struct order_record *order, struct stock_key level)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (stock_compare(STOCK_KEY_OF(&order->lines[i]), level) == 0) {
            return order->lines[i].backordered;
        }
    }
    return 0;
}

/* Adds the units that known orders currently have on backorder. Returns NULL, or an error message
 * if the queue is too long. */
static const char *add_queued_backorders(struct ledger *ledger, const struct stock_slot *level,
                                         struct order_units *sum)
{
    struct queue_walk walk = {0};
    struct ledger_key first;
    struct ledger_key end;
    ledger_key_backorder(&first, level->key, level->record.waits_index, level->record.waits_sub);
    ledger_key_backorder(&end, level->key, UINT64_MAX, 0);
    ledger_scan(ledger, LEDGER_KIND_BACKORDER, ledger_key_bytes(&first), ledger_key_bytes(&end),
                collect_order_id, &walk);
    bool is_too_long = walk.count > LIMIT_DATED_ROWS;
    struct reader ids = reader_of(buffer_bytes(&walk.order_ids));
    while (!is_too_long && reader_left(&ids) > 0) {
        const struct order_slot *order = ledger_load_order(ledger, read_bytes16(&ids));
        if (!order->found) {
            ledger_inconsistent(ledger, "a backorder queue entry names no order");
        } else if (order->record.confirmed_ms != 0 && order->record.confirmed_ms <= sum->until_ms) {
            sum->units += backordered_in(&order->record, level->key);
        }
    }
    buffer_free(&walk.order_ids);
    return is_too_long ? LONG_QUEUE : NULL;
}

const char *ledger_net_order_units(struct ledger *ledger, const struct stock_slot *level,
                                   const struct observation *observation, int64_t *units)
{
    struct order_units sum = {.time_ms = observation->time_ms,
                              .until_ms = observation->orders_until_ms != 0
                                              ? observation->orders_until_ms
                                              : observation->time_ms};
    struct booked_stock booked;
    const char *refusal = ledger_booked_at(ledger, level, sum.until_ms, observation->from, &booked);
    *units = 0;
    if (refusal != NULL) {
        return refusal;
    }
    sum.has_backorders =
        (observation->net_of & NET_OF_BACKORDERED) != 0 && booked.quantities.backordered != 0;
    sum.units = booked.quantities.confirmed;
    if (sum.units == 0 && !sum.has_backorders) {
        return NULL;
    }
    if (sum.has_backorders && level->record.backordered != 0) {
        refusal = add_queued_backorders(ledger, level, &sum);
    }
    bool has_later_rows = booked.next_row.index != 0;
    if (refusal == NULL && has_later_rows) {
        refusal = ledger_visit_dated(ledger, level, booked.next_row, add_dated_row, &sum);
    }
    if (refusal == NULL && has_later_rows && (sum.has_backorders || sum.until_ms < sum.time_ms)) {
        int64_t last_ms = sum.has_backorders ? INT64_MAX : sum.time_ms;
        refusal = ledger_visit_rows(ledger, level, booked.next_row, last_ms, add_later_row, &sum);
    }
    *units = larger(sum.units, 0);
    return refusal;
}
