/*
 * return_order.h - taking sold units back, for ReturnOrder and Cancel.
 */
#ifndef LEDGER_COMMANDS_ORDERS_RETURN_ORDER_H
#define LEDGER_COMMANDS_ORDERS_RETURN_ORDER_H

#include "state.h"

/* Units that were sold and have not come back. */
int64_t ledger_returnable(const struct order_line *line);
/* Can ledger->lines come back to ledger->order? Lines that can't get a reason. */
bool ledger_judge_returns(struct ledger *ledger, struct error *error);
/* They do, to the stocks that were loaded while they were judged. The order is to be saved. */
bool ledger_take_back(struct ledger *ledger, const struct ledger_command *command,
                      struct error *error);

#endif
