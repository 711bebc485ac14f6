/*
 * hold.h - checking lines and adding them to an order. Reserve shares these steps with DeductNow,
 * ReturnOrder and CheckStock. They work on context->lines.
 *
 * The "replaced order" is the order that the command names in `replaces`, such as a cart. The
 * command releases that order, and may reuse its units.
 */
#ifndef LEDGER_COMMANDS_ORDERS_HOLD_H
#define LEDGER_COMMANDS_ORDERS_HOLD_H

#include "commands/orders/order.h"

/* ---- hold.c ---- */

/* Returns the confirmation time that the order will have after the command, or 0 if it stays
 * unconfirmed. The first of these that applies is used:
 * - the order's own confirmation time
 * - the confirmation time of the open order that it replaces
 * - the current time, if the command confirms the order */
int64_t ledger_confirmation_ms(const struct order_context *context);
/* Loads the stock levels, and sets a refusal reason on each line that is not available. The units
 * of the replaced order count as available. So do the units of `edited`, which is the order being
 * edited, or NULL. `may_backorder` allows backorders. If context->confirmed_ms is set, the units to
 * hold must also be physically present. */
void ledger_check_availability(struct order_context *context, struct order_slot *edited,
                               bool may_backorder);
/* Like ledger_check_line_hold, but also applies the stock level's quotas. `freed` describes the
 * units of the replaced order, and `kept` the units that this order already has. */
void ledger_check_line_for_order(const struct order_context *context, struct summed_line *line,
                                 struct own_units freed, struct own_units kept);
/* Refuses to confirm an existing order if any of its held units are missing. Overwrites
 * context->lines. */
enum ledger_verdict ledger_check_confirmable(struct order_context *context);
/* Returns true if the command's lines have the same quantities as in the order. With `whole`, the
 * command and the order must have the same set of lines. Otherwise lines that appear in only one of
 * the two are ignored. A line that asks for more than the order has gets the reason ORDER_CONFLICT.
 * Backordered units count only if the command allows backorders. */
bool ledger_order_has_lines(const struct order_context *context, bool whole);
/* Removes from context->lines the lines that the order already has. */
void ledger_drop_known_lines(const struct order_context *context);
/* Returns true if the command extends the hold of an existing order. */
bool ledger_extends_hold(const struct order_context *context);
/* Returns true if the command extends or confirms an existing order, changes its purchase limits,
 * or must release a replaced order. */
bool ledger_changes_hold(const struct order_context *context);

/* Adds the lines to the order, with no units yet. The order must not have any of them. */
void ledger_merge_lines(const struct order_context *context);
/* Holds the lines and saves the order, creating it if necessary. The lines must be available, and
 * the order must not have any of them yet. */
void ledger_hold(const struct order_context *context);

/* ---- replaced.c ---- */

/* Loads the replaced order into context->replaced, if the command names one. */
void ledger_load_replaced(struct order_context *context);
/* Refuses the command if any units of the replaced order have been sold. */
enum ledger_verdict ledger_check_replaced(const struct order_context *context);
/* Returns true if ledger_release_replaced has anything to do. */
bool ledger_must_release_replaced(const struct order_context *context);
/* Releases the replaced order. Set `more_follows` if the caller is about to change the stock levels
 * of context->lines again. Their stock alerts are then evaluated only after that second change. */
void ledger_release_replaced(const struct order_context *context, bool more_follows);

/* ---- reacquire.c ---- */

static inline bool ledger_asks_to_reacquire(const struct ledger_command *command)
{
    return command->reacquire || command->force;
}

/* Returns true if a closed order may reacquire its units: take them from stock again after its hold
 * has expired or was released. */
bool ledger_can_reacquire(const struct order_context *context);
/* Returns the verdict of a Deduct or Confirm on a closed order. If `may_replay` is set and the
 * order was sold in full, returns OK and sets the result's `replayed` flag. Otherwise returns a
 * refusal. */
enum ledger_verdict ledger_check_closed(const struct order_context *context, bool may_replay);
/* Updates `change` so that it reopens `quantity` expired or released units of the line. */
void line_change_reacquire(struct line_change *change, const struct order_line *line,
                           int64_t quantity);

/* ---- fill.c ---- */

/* Reduces context->lines to the units that can be granted. Call it after checking a new order that
 * accepts partial fulfillment (`fill`). Returns true if it reduced the lines. The caller must then
 * check them again. Returns false if no line was refused, or if no units can be granted. */
bool ledger_reduce_to_granted(const struct order_context *context);
/* Returns true if the command has `fill` and the same fields as the request that created the order,
 * and the order still answers that request. context->lines must be the command's lines, unplaced.
 */
bool ledger_repeats_partial_order(const struct order_context *context,
                                  struct order_request request);

/* ---- placement.c ---- */

/* If the command names candidate warehouses (`sources` or `pool`), rebuilds context->lines with a
 * warehouse chosen for each line. Returns a refusal only if the pool cannot be used. */
enum ledger_verdict ledger_place_lines(struct order_context *context);

/* ---- set_lines.c ---- */

/* These functions check and apply a Reserve that edits an ACTIVE order (mode SET_LINES). */
enum ledger_verdict ledger_check_set_lines(struct order_context *context);
void ledger_apply_set_lines(struct order_context *context);

#endif
