/*
 * net_orders.h - the units of confirmed orders that the sender of a net figure has subtracted, and
 * that the ledger therefore adds again. From ledger version 5 on.
 */
#ifndef LEDGER_COMMANDS_STOCK_NET_ORDERS_H
#define LEDGER_COMMANDS_STOCK_NET_ORDERS_H

#include "commands/stock/observation.h"

/* Computes the units that were open at the observation's time, in the orders that were confirmed by
 * its orders_until_ms. Returns NULL, or a message that explains why they cannot be determined. */
const char *ledger_net_order_units(struct ledger *ledger, const struct stock_slot *level,
                                   const struct observation *observation, int64_t *units);

#endif
