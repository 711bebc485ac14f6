/* shortages.h - for a CheckStock that failed, how many units of each SKU an order could get. */
#ifndef LEDGER_QUERIES_SHORTAGES_H
#define LEDGER_QUERIES_SHORTAGES_H

#include "commands/orders/order.h"

/* Visits the shortages that ledger_check_stock_shortages describes. The context is that of a new
 * order whose lines were placed. Overwrites context->lines. */
void ledger_find_shortages(struct order_context *context, ledger_shortage_visit visit, void *user);

#endif
