/*
 * purchase_limits.h - the counters of purchase limits.
 *
 * A purchase limit caps the units that several orders may take together, such as the orders of one
 * customer. The client that places an order chooses the limit's key and end time. The ledger keeps
 * one counter for each pair of key and end time.
 *
 * The counter covers all orders with that limit. It counts their units that are held, backordered,
 * or sold and not returned. Purging an order does not change the counter. The counter itself is
 * purged at the end time.
 *
 * A list of limits is encoded as in ledger/allocation.h. A limit that has ended is ignored.
 */
#ifndef LEDGER_COMMANDS_ALLOCATION_PURCHASE_LIMITS_H
#define LEDGER_COMMANDS_ALLOCATION_PURCHASE_LIMITS_H

#include "ledger/allocation.h"
#include "state.h"

/* Returns the union of the two lists. If both have a limit with the same key, end time and SKU, the
 * one in `newer` wins. The result lives in the record cache, or is one of the two lists. */
struct bytes ledger_merge_purchase_limits(struct ledger *ledger, struct bytes older,
                                          struct bytes newer);
/* Returns the limits that have not ended. The result lives in the record cache, or is `limits`. */
struct bytes ledger_current_purchase_limits(struct ledger *ledger, struct bytes limits);
/* Sets result->ended_limits, and a warning as the result's message if there are any. */
void ledger_report_ended_limits(struct ledger *ledger, const struct ledger_command *command,
                                struct ledger_result *result);

/* Adds `change` to the counter of each limit in `limits` that covers the SKU. Skips a counter if a
 * limit in the list `except` uses the same counter and covers the SKU too. */
void ledger_count_purchase(struct ledger *ledger, struct bytes limits, struct bytes except,
                           struct bytes sku, int64_t change);

/*
 * Checking a command writes nothing. It uses an in-memory "planned" value of each counter:
 * 1. ledger_begin_purchase_check sets the planned values to the stored values.
 * 2. ledger_plan_purchase accounts for units that were ordered earlier. For example, it subtracts
 *    the open units of an order that the command replaces.
 * 3. ledger_purchase_allowance returns how many units of a SKU may be added. If they are granted,
 *    the caller passes them to ledger_plan_purchase too.
 *
 * A counter may exceed a maximum, after a forced sale or if the maximum was lowered. A command that
 * does not raise the counter is allowed even then.
 */
void ledger_begin_purchase_check(struct ledger *ledger, struct bytes limits);
void ledger_plan_purchase(struct ledger *ledger, struct bytes limits, struct bytes sku,
                          int64_t change);
int64_t ledger_purchase_allowance(struct ledger *ledger, struct bytes limits, struct bytes sku);
/* Returns false if a counter's planned value exceeds both its maximum and its stored value. */
bool ledger_purchase_plan_fits(struct ledger *ledger, struct bytes limits);

/* Subtracts a counter's size from the purge budget *bytes_left, and purges the counter. If the
 * budget becomes negative, the purge is left to the next log entry instead. */
void ledger_purge_purchase_counter(struct ledger *ledger, int64_t when_ms, struct bytes id,
                                   int64_t *bytes_left);

#endif
