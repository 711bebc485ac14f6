/*
 * cutoffs.h - gives 0 units to the stock levels that a complete feed left out.
 *
 * A feed is an imported list of the quantities on hand at a stated time. The command CompleteImport
 * declares that a feed listed every stock level of a warehouse, or all those with a certain SKU
 * prefix. The ledger stores that declaration as a "cutoff".
 *
 * Each omitted stock level needs a feed row with 0 units. The importing client sends these rows for
 * the levels that exist. For a level that does not exist yet, the ledger adds the row later, when a
 * command that is dated before the feed first names the level. The row then acts like any other
 * feed row:
 * - An older report of the quantity on hand is refused as stale.
 * - An older movement, such as a delivery, is cancelled out by a correction.
 * - Undoing the import withdraws the row.
 *
 * A cutoff is in force while its import exists and has not been undone. A warehouse keeps at most
 * LIMIT_CUTOFFS cutoffs, and at most LIMIT_CUTOFFS_PER_PREFIX for one prefix. Older ones are
 * dropped.
 */
#ifndef LEDGER_COMMANDS_STOCK_CUTOFFS_H
#define LEDGER_COMMANDS_STOCK_CUTOFFS_H

#include "state.h"

/* Finds the newest complete feed that left the stock level out and is dated time_ms or later.
 * Returns that feed's cutoff, or NULL if there is none. `ignored_import` is the import_tag of an
 * import to skip, or 0. */
const struct cutoff *ledger_find_cutoff(struct ledger *ledger, const struct stock_slot *level,
                                        int64_t time_ms, int64_t ignored_import);

/* Adds the feed row with 0 units if a complete feed dated time_ms or later left the stock level
 * out. Does nothing if a stocktake, a feed or a SetStock has ever reported the level's quantity. */
void ledger_observe_cutoff(struct ledger *ledger, struct stock_slot *level, int64_t time_ms);

#endif
