/*
 * backorder.c - backorders, which promise units to an order before they are in stock. A stock level
 * caps its backorders with `backorder_limit`. A Reserve must opt in with `allow_backorder`, so
 * other callers never get OK for missing goods.
 *
 * Backordered units are counted separately from held units, in both the stock level and the order
 * line, so a backorder never takes units that another order holds.
 *
 * Each stock level has a queue of backordered lines. A queue entry's key contains the position of
 * the history row that created the backorder. If a line's backorder grows, the whole line moves to
 * the end of the queue. Otherwise a client could secure an early position with one unit, and later
 * raise the quantity to a hundred. A line whose backorder shrinks keeps its position, and an order
 * inherits the position of the order that it replaces.
 *
 * cover.c allocates arriving units to the queue. Invariant: a stock level's `backordered` is the
 * sum over its backordered lines. These functions fail only on a storage error.
 */
#include "commands/orders/backorder.h"

#include <assert.h>

#include "commands/orders/order.h"
#include "commands/stock/stock.h"
#include "records/store_access.h"

/* ---- checks ---- */

void ledger_check_backorder(const struct ledger *ledger, struct summed_line *line,
                            struct own_units own)
{
    const struct stock_slot *stock = line->stock;
    if (line->reason == LEDGER_VERDICT_UNSPECIFIED) {
        return; /* the line is in stock; only a refused line can become a backorder */
    }
    /* The units that are already promised to other orders, and count against the limit. */
    int64_t other_backorders = stock->record.backordered - own.backordered;
    if (ledger_has(ledger, FEATURE_OVERCOMMIT_IS_BACKORDER)) {
        /* If orders hold more units than are in stock, the excess also counts against the limit. */
        other_backorders += stock_overcommitted(&stock->record);
    }
    /* `allowance` is the maximum number of units that this line may backorder. If the line was
     * refused for lack of stock, it may use the part of the limit that other orders have not used.
     * Any other refusal, such as a retired SKU, allows no new backorders. In both cases the order
     * keeps the backorders that it already has or inherits from a replaced order
     * (own.backordered). */
    int64_t allowance = line->reason == LEDGER_INSUFFICIENT_STOCK
                            ? stock->record.backorder_limit - other_backorders
                            : own.backordered;
    allowance = allowance > own.backordered ? allowance : own.backordered;
    int64_t missing = line->quantity - line->available;
    if (missing > allowance) {
        /* The line stays refused. Report the largest quantity that would have been accepted. */
        line->available += allowance;
        return;
    }
    line->reason = LEDGER_VERDICT_UNSPECIFIED;
    line->backordered = missing;
    assert(missing > 0);
    line->keeps_place = missing <= own.backordered;
}

void ledger_keep_backorder(struct summed_line *line, int64_t backordered)
{
    int64_t missing = line->quantity - line->available;
    if (line->reason != LEDGER_VERDICT_UNSPECIFIED && missing <= backordered) {
        line->reason = LEDGER_VERDICT_UNSPECIFIED;
        line->backordered = missing;
    }
}

/* ---- queue entries ---- */

/* waits_index and waits_sub are the line's position in the queue: the log index and the sequence
 * number of the history row that created the backorder. */
static void make_queue_key(struct ledger_key *key, const struct order_line *line)
{
    ledger_key_backorder(key, STOCK_KEY_OF(line), line->waits_index, line->waits_sub);
}

/* Encodes the value of a queue entry into ledger->value. */
static struct bytes encode_queue_entry(struct ledger *ledger, struct bytes order_id)
{
    struct buffer *value = ledger_encode_buffer(ledger);
    write_u8(value, 1); /* format */
    buffer_append_bytes(value, order_id);
    return buffer_bytes(value);
}

bool ledger_decode_queue_entry(struct bytes value, struct bytes *order_id)
{
    struct reader in = reader_of(value);
    struct error why;
    uint8_t format = read_u8(&in);
    *order_id = read_raw(&in, reader_left(&in));
    return format == 1 && ledger_id_check("order_id", *order_id, &why);
}

void ledger_leave_queue(struct ledger *ledger, const struct order_slot *order,
                        const struct order_line *line)
{
    struct ledger_key key;
    make_queue_key(&key, line);
    ledger_remove(ledger, &key, ledger_record_hash(&key, encode_queue_entry(ledger, order->id)));
}

/* ---- creating backorders ---- */

static void add_backorder_at(const struct order_context *context, struct order_line *line,
                             int64_t units, struct ledger_position position)
{
    struct ledger *ledger = context->ledger;
    struct stock_slot *stock = ledger_load_stock(ledger, STOCK_KEY_OF(line));
    const struct line_change change = {.op = HISTORY_BACKORDER,
                                       .command = context->command,
                                       .ordered = units,
                                       .backordered = units};
    assert(units > 0 && context->command->allow_backorder);
    line->waits_index = position.index;
    line->waits_sub = position.sub;
    if (stock->record.backordered == 0) { /* otherwise an older backorder heads the queue */
        stock->record.waits_index = position.index;
        stock->record.waits_sub = position.sub;
    }
    ledger_change_line(ledger, context->order, line, &change);
    struct ledger_key key;
    make_queue_key(&key, line);
    ledger_put(ledger, &key, NULL, encode_queue_entry(ledger, context->order->id), NULL);
}

/* Returns the position at the end of the queue, which is that of the next history row. */
static struct ledger_position queue_tail(const struct ledger *ledger)
{
    return (struct ledger_position){ledger->index, ledger->state.sub};
}

void ledger_add_backorder(const struct order_context *context, struct order_line *line,
                          int64_t units)
{
    assert(context->order->record.state == ORDER_ACTIVE);
    if (line->backordered > 0) {
        ledger_leave_queue(context->ledger, context->order, line);
    }
    add_backorder_at(context, line, units, queue_tail(context->ledger));
}

void ledger_backorder_lines(const struct order_context *context)
{
    uint32_t at = 0;
    uint32_t replaced_at = 0;
    for (uint32_t i = 0; i < context->lines->count; i++) {
        const struct summed_line *line = &context->lines->items[i];
        struct ledger_position position = queue_tail(context->ledger);
        if (line->backordered == 0) {
            continue;
        }
        if (line->keeps_place) { /* take the position that the replaced order has just vacated */
            const struct order_line *other =
                ledger_order_line(context->replaced, &replaced_at, line);
            assert(other != NULL);
            position = (struct ledger_position){other->waits_index, other->waits_sub};
        }
        struct order_line *order_line = ledger_order_line(context->order, &at, line);
        assert(order_line != NULL && order_line->backordered == 0);
        add_backorder_at(context, order_line, line->backordered, position);
    }
}
