/*
 * missing_levels.h - --zero-missing and --complete, which set a stock level to 0 if a feed omits
 * it. A feed is a stock list with observation times.
 *
 * A feed covers the warehouses in which it has a row. With --sku-prefix, only the rows and stock
 * levels with that prefix count. With --zero-missing, a stock level is missing if its SKU is in no
 * row. With --complete, it is missing if no row has both its SKU and its warehouse.
 */
#ifndef CLUSTER_MISSING_LEVELS_H
#define CLUSTER_MISSING_LEVELS_H

#include "stock_list.h"

/* Appends a row with quantity 0 for each missing stock level. Does not change the ledger. Returns
 * false after reporting a failed call, or that a safeguard refuses the feed. */
bool missing_levels_add(const struct import *import, struct stock_list *list);

/* Declares the feed complete in each warehouse that it covers, and then appends the rows of the
 * missing stock levels that have been created since missing_levels_add. Returns false after
 * reporting a failure. */
bool missing_levels_complete(const struct import *import, struct stock_list *list,
                             const char *import_id);

#endif
