/*
 * hold.h - giving lines to an order: the steps that Reserve shares with DeductNow, ReturnOrder and
 * CheckStock. They work on context->lines.
 */
#ifndef LEDGER_COMMANDS_ORDERS_HOLD_H
#define LEDGER_COMMANDS_ORDERS_HOLD_H

#include "commands/orders/order.h"

/* ---- hold.c ---- */

/* When the order will have been confirmed: its own time, that of the open order that it replaces,
 * or now if the command confirms it. 0 if it stays unconfirmed. */
int64_t ledger_confirmation(const struct order_context *context);
/* Loads the stock levels, and gives a reason to each line that is not available. Units of the
 * replaced order count as available, and so do those of `edited`, which may be NULL. With
 * context->confirmed_ms, the units to hold must also be present. */
void ledger_judge_stocks(struct order_context *context, struct order_slot *edited, bool may_wait);
/* Refuses to confirm an existing order that holds units that are not present. Overwrites the lines.
 */
enum ledger_verdict ledger_check_confirmable(struct order_context *context);
/* Whether the order has exactly the quantity of each line that it has at all, and with `whole` all
 * the lines and no others. Lines of which it has less get a reason. Backordered units count only if
 * the command allows them. */
bool ledger_order_has_lines(const struct order_context *context, bool whole);
/* Removes the lines that the order has. */
void ledger_drop_known_lines(const struct order_context *context);
/* Whether the command moves the expiry of an existing order. */
bool ledger_is_prolonged(const struct order_context *context);
/* Whether it changes anything about an existing order besides its lines. */
bool ledger_changes_hold(const struct order_context *context);

/* Adds the lines to the order, which has none of them. They have no units yet. */
void ledger_merge_lines(const struct order_context *context);
/* Holds the lines, which are available, for an order that is new or has none of them. Saves it. */
void ledger_hold(const struct order_context *context);

/* ---- replaced.c ---- */

void ledger_load_replaced(struct order_context *context);
enum ledger_verdict ledger_check_replaced(const struct order_context *context);
/* Whether ledger_release_replaced has anything to do. */
bool ledger_has_replaced(const struct order_context *context);
/* Releases the replaced order. With `more_comes` the caller posts to the stock level of each line
 * again, and alerts wait for that. */
void ledger_release_replaced(const struct order_context *context, bool more_comes);

/* ---- reacquire.c ---- */

/* Whether a closed order has units that the end of its hold gave back, and may take them again. */
bool ledger_can_reacquire(const struct order_context *context);
/* The refusal of Deduct or Confirm for a closed order. With `was_done`, an order that was sold in
 * full makes it a replay instead. */
enum ledger_verdict ledger_check_closed(const struct order_context *context, bool was_done);
/* Adds to a change of the line that so many of those units are open again. */
void line_change_reacquire(struct line_change *change, const struct order_line *line,
                           int64_t quantity);

/* ---- placement.c ---- */

/* If the command names sources, sets the lines anew, each with its warehouse. */
void ledger_place_lines(struct order_context *context);

/* ---- set_lines.c ---- */

/* The two steps of a Reserve with SET_LINES, for an ACTIVE order. */
enum ledger_verdict ledger_check_set_lines(struct order_context *context);
void ledger_apply_set_lines(struct order_context *context);

#endif
