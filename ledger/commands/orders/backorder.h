/*
 * backorder.h - promising units that are not there (backorder.c).
 */
#ifndef LEDGER_COMMANDS_ORDERS_BACKORDER_H
#define LEDGER_COMMANDS_ORDERS_BACKORDER_H

#include "commands/stock/stock.h"

/* The line has been judged. May what it lacks be promised? Then it has no reason any more, and
 * `backordered` says how much that is. */
void ledger_judge_wait(struct summed_line *line, const struct stock_slot *stock,
                       struct own_units own);
/* What is backordered of ledger->lines is promised to ledger->order, which has these lines, and
 * their stocks are loaded. The order is to be saved. */
bool ledger_promise_lines(struct ledger *ledger, struct bytes order_id,
                          const struct ledger_command *command, struct error *error);
/* So many units more are promised to the order's line, which waits for them behind all others. */
bool ledger_promise(struct ledger *ledger, struct bytes order_id,
                    const struct ledger_command *command, struct order_line *line,
                    struct stock_slot *stock, int64_t units, struct error *error);
/* It waits for so many less. The stock's own count is the caller's to change. */
bool ledger_wait_less(struct ledger *ledger, struct bytes order_id, struct order_line *line,
                      int64_t units, struct error *error);
/* The order of a place: what its record holds. */
bool ledger_read_waiting(struct bytes value, struct bytes *order_id);
bool ledger_order_waits(const struct order_record *order);
/* The result tells for what ledger->order waits. */
void ledger_show_waiting(struct ledger *ledger, struct ledger_result *result);

#endif
