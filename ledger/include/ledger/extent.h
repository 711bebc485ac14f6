/*
 * extent.h - queries that a node uses to authorize a caller whose rights are limited to some
 * warehouses or SKUs. They show what an existing count (stocktake) or import covers, so that the
 * node can decide whether the caller may add to it. They return false on a storage error.
 */
#ifndef LEDGER_EXTENT_H
#define LEDGER_EXTENT_H

#include "ledger/ledger.h"

/* Sets *is_listed if the count has a line for the SKU, whether or not it was counted. */
bool ledger_count_lists_sku(struct ledger *ledger, const struct count_record *count,
                            struct bytes sku, bool *is_listed, struct error *error);

/* Like ledger_test_import, but calls test->accept only for the import's first stock level. If the
 * import has no stock level, calls it for the import's pending adjustments and cutoffs instead. A
 * cutoff is a warehouse and SKU prefix for which the import was declared complete
 * (commands/stock/cutoffs.h). An import that is unknown or empty is accepted. */
bool ledger_sample_import(struct ledger *ledger, struct bytes import_id,
                          struct ledger_import_test *test, struct error *error);

#endif
