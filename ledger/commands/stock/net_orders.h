/*
 * net_orders.h - support for stock reports that are net of orders, from ledger version 5 on.
 *
 * A client may subtract the units of confirmed orders from the quantity that it reports. The ledger
 * must add those units back to get on_hand.
 */
#ifndef LEDGER_COMMANDS_STOCK_NET_ORDERS_H
#define LEDGER_COMMANDS_STOCK_NET_ORDERS_H

#include "commands/stock/observation.h"

/* Sets *units to the number of units to add back. `observation` is the client's report. An order is
 * included only if it was confirmed at or before observation->orders_until_ms. It contributes the
 * units that were still open at observation->time_ms. Returns NULL, or a message that explains why
 * the number cannot be determined. */
const char *ledger_net_order_units(struct ledger *ledger, const struct stock_slot *level,
                                   const struct observation *observation, int64_t *units);

#endif
