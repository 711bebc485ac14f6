/*
 * lot_sweep.h - keeps two totals of each stock level up to date: `blocked`, the units in lots that
 * must not be shipped, and `short_dated`, the units in lots that expire too soon for new holds.
 *
 * These totals change as lots age or are recalled. To refresh a stock level is to recompute them. A
 * command refreshes each stock level that it loads. A sweep at the start of each log entry
 * refreshes the other stock levels that are due, so that reads and events show current totals.
 *
 * The sweep's schedule is stored as LOT_DUE rows. Each has a due time and a stock level.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_SWEEP_H
#define LEDGER_COMMANDS_LOTS_LOT_SWEEP_H

#include "state.h"

/* Updates the stock level's totals, and writes a LOT history row if they change. `command` supplies
 * the row's actor and reason, and may be NULL. */
void ledger_refresh_lots(struct ledger *ledger, struct stock_slot *level,
                         const struct ledger_command *command);
/*
 * Refreshes as many stock levels of the command's SKU as the work budget allows, and schedules the
 * rest for the sweep. If any of them has lots, at least one history row names the lot.
 */
void ledger_refresh_sku(struct ledger *ledger, const struct ledger_command *command);
/* Advances to the SKU's next stock level, and returns false if there is none. Start with the
 * warehouse 0. */
bool ledger_next_level_of_sku(struct ledger *ledger, struct stock_key *level);
/* Schedules all stock levels of the SKU for the sweep. An empty SKU means the whole ledger. */
void ledger_schedule_lot_refresh(struct ledger *ledger, struct bytes sku);
/*
 * Reschedules a stock level's refresh: removes its LOT_DUE row at from_ms, and adds one at to_ms.
 * Pass 0 for either time to skip that step.
 */
void ledger_move_lot_due(struct ledger *ledger, struct stock_key level, int64_t from_ms,
                         int64_t to_ms);

/* Sets ledger->first_lot_ms to the time of the earliest LOT_DUE row. */
void ledger_load_lot_due(struct ledger *ledger);
/* Refreshes the stock levels that are due, until the work budget runs out. */
void ledger_sweep_lots(struct ledger *ledger);

#endif
