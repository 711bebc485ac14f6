/* backorder.h - promising units that are not in stock, and the queue of backordered lines. */
#ifndef LEDGER_COMMANDS_ORDERS_BACKORDER_H
#define LEDGER_COMMANDS_ORDERS_BACKORDER_H

#include "commands/orders/order.h"

/* Accepts a refused line if its missing units can be backordered: clears its refusal reason and
 * sets its `backordered`. `own` gives the units that are already held or backordered, either by
 * this order or by the order that it replaces. Call this after ledger_check_line_hold. */
void ledger_check_backorder(const struct ledger *ledger, struct summed_line *line,
                            struct own_units own);
/* Like ledger_check_backorder, but accepts the line only if the order's existing backorder is large
 * enough. `backordered` is the number of units in that backorder. */
void ledger_keep_backorder(struct summed_line *line, int64_t backordered);
/* Creates a backorder for each line of context->lines whose `backordered` is not 0. Call it right
 * after adding those lines to the order. */
void ledger_backorder_lines(const struct order_context *context);
/* Adds backordered units to a line of the order, and moves that line to the end of the queue. */
void ledger_add_backorder(const struct order_context *context, struct order_line *line,
                          int64_t units);
/* Removes the line's entry from the queue. */
void ledger_leave_queue(struct ledger *ledger, const struct order_slot *order,
                        const struct order_line *line);
/* Decodes a queue entry into its order id. Returns false if the entry is invalid. */
bool ledger_decode_queue_entry(struct bytes value, struct bytes *order_id);

#endif
