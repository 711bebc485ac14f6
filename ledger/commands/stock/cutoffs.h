/*
 * cutoffs.h - complete feeds. CompleteImport declares that a feed listed every stock level of a
 * warehouse, or of a SKU prefix in it. The ledger stores that declaration as a "cutoff".
 *
 * The sender must send a row with 0 units for each existing stock level that the feed left out. For
 * a stock level that does not exist yet, the ledger adds that row itself. It does so when the level
 * is first named by a report that is older than the feed. From then on the ordinary rules apply:
 * the older observation is stale, an older movement is offset, and undoing the import withdraws the
 * row.
 *
 * A cutoff counts while its import exists and has not been undone. A warehouse keeps LIMIT_CUTOFFS
 * of them, and LIMIT_CUTOFFS_PER_PREFIX for one prefix; older ones are dropped.
 */
#ifndef LEDGER_COMMANDS_STOCK_CUTOFFS_H
#define LEDGER_COMMANDS_STOCK_CUTOFFS_H

#include "state.h"

/* Returns the cutoff of the newest complete feed that left the stock level out and is dated time_ms
 * or later, or NULL. Skips the import with the tag ignored_import, which may be 0. */
const struct cutoff *ledger_find_cutoff(struct ledger *ledger, const struct stock_slot *level,
                                        int64_t time_ms, int64_t ignored_import);

/* Records a feed row with 0 units if the stock level was never observed, and a complete feed dated
 * time_ms or later left it out. */
void ledger_observe_cutoff(struct ledger *ledger, struct stock_slot *level, int64_t time_ms);

#endif
