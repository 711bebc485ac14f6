/*
 * missing_levels.h - --zero-missing and --complete, which set a stock level to 0 if a feed omits
 * it. A stock level is one SKU in one warehouse. A feed is a stock list that states when its
 * quantities were valid.
 *
 * A feed covers the warehouses in which it has a row. With --sku-prefix, only the rows and stock
 * levels with that prefix are considered. With --zero-missing, a stock level is missing if its SKU
 * is in no row. With --complete, it is missing if no row has both its SKU and its warehouse.
 */
#ifndef CLUSTER_MISSING_LEVELS_H
#define CLUSTER_MISSING_LEVELS_H

#include "stock_list.h"

/* Appends a row with quantity 0 for each missing stock level. Does not change the ledger. Reports
 * an error and returns false if a call fails or a safety check refuses the feed, for example
 * because too many levels are missing. All stock levels that existed at *listed_index were seen. */
bool missing_levels_add(const struct import *import, struct stock_list *list,
                        uint64_t *listed_index);

/* Records in the ledger that the feed is complete for each warehouse that it covers. Stock levels
 * may have been created since missing_levels_add. If the feed omits any of those, appends rows for
 * them too. Returns false after reporting a failure. */
bool missing_levels_complete(const struct import *import, struct stock_list *list,
                             const char *import_id, uint64_t listed_index);

#endif
