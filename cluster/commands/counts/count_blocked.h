/*
 * count_blocked.h - keeps a count sheet from selling the units of recalled and expired lots.
 *
 * If a sheet has a lot column but is not read by lot, its totals add unassigned units, which are
 * never blocked. As in a stock list (stock_file/unsellable.h), such a row stops the file unless the
 * ledger already withholds as many units.
 */
#ifndef CLUSTER_COUNT_BLOCKED_H
#define CLUSTER_COUNT_BLOCKED_H

#include "count_list.h"

/* Explains the stop, and names the options that settle it, also in `remedies` unless it is nullptr.
 */
void count_blocked_describe(const struct count_list *list, struct error *text,
                            struct remedies *remedies);
/* Returns false after reporting such rows, or a failed call. */
[[nodiscard]] bool count_blocked_check(const struct count_list *list, const struct import *import,
                                       uint32_t warehouse);

#endif
