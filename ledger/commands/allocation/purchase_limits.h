/*
 * purchase_limits.h - the counters of purchase limits.
 *
 * The caller of an order chooses a limit's key and end time, and the ledger keeps one counter for
 * each such pair. It counts the units that the orders with that limit hold, have backordered or
 * have bought and not returned. A counter outlives purged orders, and is purged at its end.
 *
 * A list of limits is encoded as in ledger/allocation.h. A limit that has ended is ignored.
 */
#ifndef LEDGER_COMMANDS_ALLOCATION_PURCHASE_LIMITS_H
#define LEDGER_COMMANDS_ALLOCATION_PURCHASE_LIMITS_H

#include "ledger/allocation.h"
#include "state.h"

/* Returns the limits of both lists. If both have a limit with the same key, end and SKU, the one in
 * `newer` wins. The result lives in the record cache, or is one of the two lists. */
struct bytes ledger_merge_purchase_limits(struct ledger *ledger, struct bytes older,
                                          struct bytes newer);

/* Adds `change` units of the SKU to each counter that the limits have for it, unless `except` also
 * has that counter for it. */
void ledger_count_purchase(struct ledger *ledger, struct bytes limits, struct bytes except,
                           struct bytes sku, int64_t change);

/*
 * A check works on planned values of the counters, and writes nothing:
 * 1. ledger_begin_purchase_check sets them to the stored values.
 * 2. ledger_plan_purchase adds or removes the units that the command moves anyway.
 * 3. ledger_purchase_allowance returns how many units of a SKU may be added. If they are granted,
 *    the caller plans them too.
 *
 * A counter may exceed a maximum, after a forced sale or if the maximum was lowered. A command that
 * does not raise the counter is allowed even then.
 */
void ledger_begin_purchase_check(struct ledger *ledger, struct bytes limits);
void ledger_plan_purchase(struct ledger *ledger, struct bytes limits, struct bytes sku,
                          int64_t change);
int64_t ledger_purchase_allowance(struct ledger *ledger, struct bytes limits, struct bytes sku);
/* Returns false if the planned values raise a counter beyond a maximum. */
bool ledger_purchase_plan_fits(struct ledger *ledger, struct bytes limits);

/* Purges a counter, and subtracts its size from *bytes_left. If that makes *bytes_left negative,
 * the counter is left for the next entry. */
void ledger_purge_purchase_counter(struct ledger *ledger, int64_t when_ms, struct bytes id,
                                   int64_t *bytes_left);

#endif
