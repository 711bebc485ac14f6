/*
 * terms.h - an order's "terms": its sales channel and purchase limits (struct order_terms).
 *
 * The terms are stored in the order. A later command, such as a Release, therefore updates the
 * right quotas and counters without repeating the terms. A new order inherits the terms of the
 * order that it replaces. An order created by ReturnOrder with `hold_again` inherits those of the
 * returned order. The channel never changes. Later commands can add limits, and change their
 * maximums.
 */
#ifndef LEDGER_COMMANDS_ORDERS_TERMS_H
#define LEDGER_COMMANDS_ORDERS_TERMS_H

#include "commands/orders/order.h"

/* The slow path of ledger_resolve_terms. Call that function instead. */
enum ledger_verdict ledger_merge_terms(struct order_context *context);

/* Sets context->terms to the terms that the order will have after the command. Refuses a change of
 * channel, too many limits, and a limit whose end is too far ahead. Load the replaced order first.
 */
static inline enum ledger_verdict ledger_resolve_terms(struct order_context *context)
{
    const struct ledger_command *command = context->command;
    context->terms = context->order->record.terms;
    bool may_change =
        (command->channel.len | command->purchase_limits.len) != 0 || context->replaced != NULL;
    return may_change ? ledger_merge_terms(context) : LEDGER_OK;
}

/* Returns whether the command changes the order's purchase limits. */
static inline bool ledger_changes_limits(const struct order_context *context)
{
    return !bytes_equal(context->terms.limits, context->order->record.terms.limits);
}

/* Refuses a command that adds a purchase limit to an existing order whose units already exceed that
 * limit. `is_edit` means that the command replaces the order's open units, so only its sold units
 * count toward the limit. A forced command is not refused. */
enum ledger_verdict ledger_check_added_limits(const struct order_context *context, bool is_edit);
/* Refuses the lines that would raise the units counted against a purchase limit above its maximum,
 * unless the command is forced. A line that lacks stock is offered no more than the limits leave.
 * With `is_edit`, the lines replace the order's open units. */
void ledger_check_purchase_limits(const struct order_context *context, bool is_edit);
/* Reduces each line of a new order to the quantity that the purchase limits still allow for its
 * SKU. If they allow none, the line stays unchanged, and ledger_check_purchase_limits refuses
 * it. */
void ledger_reduce_to_allowances(const struct order_context *context, struct ledger_line *lines,
                                 uint32_t count);
/* Returns how many units of the SKU the purchase limits allow a new order that has no other SKU. */
int64_t ledger_new_order_allowance(const struct order_context *context, struct bytes sku);
/* Stores context->terms in the order, and counts the order's existing units against any new limits.
 * Call this before the command changes a line of the order. */
void ledger_apply_terms(const struct order_context *context);

#endif
