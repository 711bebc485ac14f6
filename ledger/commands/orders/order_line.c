/*
 * order_line.c - see order_line.h.
 */
#include "commands/orders/order_line.h"

#include <assert.h>

#include "commands/orders/backorder.h"
#include "commands/stock/condition.h"

static void update_line(struct order_line *line, const struct line_change *change)
{
    assert(change->deducted >= 0 && change->returned >= 0);
    line->reserved += change->ordered;
    line->deducted += change->deducted;
    line->released += change->released;
    line->expired += change->expired;
    line->returned += change->returned;
    line->backordered += change->backordered;
    /* Only the last release can be reacquired. Reacquiring appears here as a negative release. */
    line->released_last =
        change->released > 0 ? change->released : line->released_last + change->released;
    assert(line->reserved <= LIMIT_QUANTITY && line->returned <= line->deducted);
    assert(line->released_last >= 0 && line->released_last <= line->released);
    assert(line->backordered >= 0 && order_line_held(line) >= 0);
}

void ledger_change_line(struct ledger *ledger, const struct order_slot *order,
                        struct order_line *line, const struct line_change *change)
{
    assert(history_op_is_of_order(change->op));
    assert(line >= order->lines && line < order->lines + order->record.line_count);
    int64_t held_before = order_line_held(line);
    update_line(line, change);
    if (change->backordered < 0 && line->backordered == 0) {
        ledger_leave_queue(ledger, order, line);
    }

    int64_t held = order_line_held(line) - held_before;
    struct stock_key level = STOCK_KEY_OF(line);
    if (change->returned != 0) {
        level.warehouse = ledger_destination(change->command, level.warehouse);
    }
    const struct posting posting = {
        .stock = change->stock != NULL ? change->stock : ledger_load_stock(ledger, level),
        .op = change->op,
        .change = {.on_hand = change->returned - change->deducted,
                   .reserved = held,
                   .backordered = change->backordered,
                   .confirmed = change->confirmed + (order->record.confirmed_ms != 0 ? held : 0)},
        .document = order->id,
        .command = change->command,
        .more_follows = change->more_follows,
    };
    assert(!quantities_are_zero(posting.change));
    if (change->returned != 0) {
        ledger_post_arrival(ledger, posting);
    } else {
        ledger_post(ledger, &posting);
    }
}
