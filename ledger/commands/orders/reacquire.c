/*
 * reacquire.c - payments that arrive after the hold has ended. With `reacquire`, a Deduct or
 * Confirm can take back the units that expired, or that were freed by the Release that closed the
 * order. See hold.h.
 */
#include <assert.h>

#include "commands/orders/hold.h"
#include "commands/orders/order.h"

static int64_t expired_units(const struct order_line *line)
{
    return line->expired;
}

static int64_t units_released_on_close(const struct order_line *line)
{
    return line->released_last;
}

/* Returns true if the order has units left to reacquire. Even a DEDUCTED order can have some: the
 * units may be reacquired in several partial shipments, and the order is DEDUCTED before the last
 * one. */
static bool has_reacquirable_units(const struct order_context *context)
{
    const struct order_record *order = &context->order->record;
    /* In older ledger versions, a command without lines cannot reacquire the rest of a DEDUCTED
     * order. */
    if (!ledger_has(context->ledger, FEATURE_REACQUIRE_REST) && order->state == ORDER_DEDUCTED &&
        context->command->line_count == 0) {
        return false;
    }
    return ledger_order_has_units(order, order_line_reacquirable);
}

/* Returns true if the order must never be reacquired. Reacquiring a replaced order would sell its
 * goods twice, and reacquiring a RETURNED order would sell only part of it. */
static bool is_final(const struct order_context *context)
{
    const struct order_record *order = &context->order->record;
    return ledger_has(context->ledger, FEATURE_FINAL_ORDERS) &&
           (order->replaced_by.len != 0 || order_outcome(order) == ORDER_RETURNED);
}

bool ledger_can_reacquire(const struct order_context *context)
{
    return has_reacquirable_units(context) && !is_final(context);
}

enum ledger_verdict ledger_check_closed(const struct order_context *context, bool may_replay)
{
    const struct order_record *order = &context->order->record;
    assert(context->order->found && order->state != ORDER_ACTIVE);
    if (order->state == ORDER_DEDUCTED && may_replay && !has_reacquirable_units(context)) {
        context->result->replayed = true;
        return LEDGER_OK;
    }
    enum ledger_verdict verdict = ledger_closed_verdict(context);
    if (ledger_asks_to_reacquire(context->command) && is_final(context)) {
        return verdict;
    }
    /* If the order has units that could be reacquired, the verdict says whether they expired or
     * were released. This applies even if another part of the order was sold. */
    if (ledger_has(context->ledger, FEATURE_REACQUIRE_REST) &&
        ledger_order_has_units(order, expired_units)) {
        return LEDGER_ORDER_EXPIRED;
    }
    return ledger_order_has_units(order, units_released_on_close) ? LEDGER_ORDER_RELEASED : verdict;
}

/* The reacquirable units of a line are either all expired or all released, because a hold ends only
 * once. */
void line_change_reacquire(struct line_change *change, const struct order_line *line,
                           int64_t quantity)
{
    assert(quantity > 0 && quantity <= order_line_reacquirable(line));
    if (line->expired > 0) {
        change->expired -= quantity;
    } else {
        change->released -= quantity;
    }
}
