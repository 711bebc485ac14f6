/*
 * return_order.h - taking sold units back, for ReturnOrder and Cancel.
 */
#ifndef LEDGER_COMMANDS_ORDERS_RETURN_ORDER_H
#define LEDGER_COMMANDS_ORDERS_RETURN_ORDER_H

#include "commands/orders/order.h"

/* Selects the units to return, and sets a refusal reason on each line that cannot be returned. */
void ledger_check_returns(struct order_context *context);
/* Puts the selected units back on hand. The caller saves the order. */
void ledger_return_units(const struct order_context *context);
/* Returns whether the order has sold units that were not returned. */
bool ledger_has_returnable_units(const struct order_record *order);

#endif
