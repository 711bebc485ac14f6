/*
 * extent.h - queries with which a node decides whether a scoped caller may add to a count or an
 * import. They return false on a storage error.
 */
#ifndef LEDGER_EXTENT_H
#define LEDGER_EXTENT_H

#include "ledger/ledger.h"

/* Sets *is_listed if the count has a line for the SKU, whether or not it was counted. */
bool ledger_count_lists_sku(struct ledger *ledger, const struct count_record *count,
                            struct bytes sku, bool *is_listed, struct error *error);

/* Like ledger_test_import, but tests only the import's first stock level. If it has none, tests its
 * pending adjustments and cutoffs. An import that is unknown or empty is accepted. */
bool ledger_sample_import(struct ledger *ledger, struct bytes import_id,
                          struct ledger_import_test *test, struct error *error);

#endif
