/*
 * extent.h - queries that a node uses to authorize a caller whose rights are limited to some
 * warehouses or SKUs. They show what an existing count (stocktake) or import covers, so that the
 * node can decide whether the caller may add to it. They return false on a storage error.
 */
#ifndef LEDGER_EXTENT_H
#define LEDGER_EXTENT_H

#include "ledger/ledger.h"

/* Sets *is_listed if the stocktake `count` has a line for the SKU, even if that line has no counted
 * quantity yet. */
[[nodiscard]] bool ledger_count_lists_sku(struct ledger *ledger, const struct count_record *count,
                                          struct bytes sku, bool *is_listed, struct error *error);

/* Tests a sample of what the import covers, and sets test->is_accepted. Unlike ledger_test_import,
 * this function calls test->accept only for the import's first stock level.
 *
 * If the import has no stock level, test->accept is called for the import's pending adjustments and
 * cutoffs instead. A cutoff declares that the import lists all stock of a warehouse and SKU prefix
 * (commands/stock/cutoffs.h). An import that is unknown or empty is accepted. */
[[nodiscard]] bool ledger_sample_import(struct ledger *ledger, struct bytes import_id,
                                        struct ledger_import_test *test, struct error *error);

#endif
