/*
 * backorder.h - promising units that are not in stock, and the queue of the lines that wait for
 * them.
 */
#ifndef LEDGER_COMMANDS_ORDERS_BACKORDER_H
#define LEDGER_COMMANDS_ORDERS_BACKORDER_H

#include "commands/orders/order.h"

/* Follows ledger_judge_hold. If the missing units may be promised, clears the line's reason and
 * sets its `backordered`. */
void ledger_judge_wait(struct summed_line *line, struct own_units own);
/* The same for a line that may go on waiting for that many units, but for no more. */
void ledger_keep_waiting(struct summed_line *line, int64_t waiting);
/* Promises the backordered units of context->lines to the order, which has just received these
 * lines. */
void ledger_promise_lines(const struct order_context *context);
/* Adds backordered units to a line of the order, which moves to the end of the queue. */
void ledger_promise(const struct order_context *context, struct order_line *line, int64_t units);
/* Removes the line's entry from the queue. */
void ledger_leave_queue(struct ledger *ledger, const struct order_slot *order,
                        const struct order_line *line);
/* Decodes a queue entry. */
bool ledger_read_waiting(struct bytes value, struct bytes *order_id);

#endif
