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

/* Calls test->accept for the import's first stock level only, whereas ledger_test_import calls it
 * for all of them. If the import has no stock level, tests its pending adjustments and cutoffs
 * (commands/stock/cutoffs.h) instead. An import that is unknown or empty is accepted. */
bool ledger_sample_import(struct ledger *ledger, struct bytes import_id,
                          struct ledger_import_test *test, struct error *error);

#endif
