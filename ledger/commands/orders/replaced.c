/*
 * replaced.c - Reserve with `replaces`, which turns a cart into an order. The replaced order's
 * units count as available to the new order, and are released in the same step. No other customer
 * can take them in between, and the cart's own hold does not block the order.
 *
 * If the replaced order is unknown, it is stored as already released (a tombstone), so that a
 * delayed Reserve for that order holds nothing. An order with sold units cannot be replaced,
 * because it was paid for.
 *
 * From ledger version 4 on, the replaced order stores the new order's id in `replaced_by`. A late
 * payment (a Deduct or Confirm with `reacquire`) then cannot take the replaced order's units back.
 */
#include <assert.h>

#include "base/planted.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"

void ledger_load_replaced(struct order_context *context)
{
    if (context->command->replaces.len != 0) {
        context->replaced = ledger_load_order(context->ledger, context->command->replaces);
        assert(context->replaced != context->order);
    }
}

static int64_t deducted_units(const struct order_line *line)
{
    return line->deducted;
}

enum ledger_verdict ledger_check_replaced(const struct order_context *context)
{
    if (context->replaced != NULL && !PLANTED(SOLD_AND_REPLACED) &&
        ledger_order_has_units(&context->replaced->record, deducted_units)) {
        context->result->message = "the order to be replaced was already sold, in whole or in part";
        return LEDGER_ORDER_DEDUCTED;
    }
    return LEDGER_OK;
}

/* Returns true if the replaced order's `replaced_by` must still be set. It is set even on a closed
 * order, so that a late payment cannot reacquire that order. */
static bool needs_successor(const struct order_context *context)
{
    return ledger_has(context->ledger, FEATURE_FINAL_ORDERS) &&
           context->replaced->record.replaced_by.len == 0;
}

bool ledger_must_release_replaced(const struct order_context *context)
{
    const struct order_slot *replaced = context->replaced;
    return replaced != NULL &&
           (!replaced->found || replaced->record.state == ORDER_ACTIVE || needs_successor(context));
}

void ledger_release_replaced(const struct order_context *context, bool more_follows)
{
    struct ledger *ledger = context->ledger;
    const struct line_set *lines = context->lines;
    if (!ledger_must_release_replaced(context)) {
        return;
    }
    if (needs_successor(context)) {
        context->replaced->record.replaced_by = context->order->id;
    }
    if (!context->replaced->found) {
        ledger_leave_tombstone(ledger, context->replaced, context->command);
        return;
    }
    if (context->replaced->record.state != ORDER_ACTIVE) {
        ledger_save_order(ledger, context->replaced);
        return;
    }
    ledger_release_open_units(ledger, context->replaced, context->command,
                              more_follows ? lines : NULL);
    ledger_settle_order(ledger, context->replaced, ORDER_RELEASED);
    assert(context->replaced->record.state == ORDER_RELEASED);
}
