/* other_warehouses.h - the message for a line whose units the order has in other warehouses. */
#ifndef LEDGER_OTHER_WAREHOUSES_H
#define LEDGER_OTHER_WAREHOUSES_H

#include "commands/orders/order.h"

/* For a line of context->lines that exceeds the order's units in its warehouse. If the order has
 * the SKU elsewhere too, sets a message with lines that the order would accept in its place. */
void ledger_explain_other_warehouses(const struct order_context *context,
                                     const struct summed_line *line, line_units units);

#endif
