/*
 * lot_sweep.h - keeps the totals `blocked` and `short_dated` of stock levels up to date.
 *
 * A command refreshes each stock level that it loads. The sweep at the start of each log entry
 * refreshes the others, so that reads and events follow dates and recalls. It works through the
 * LOT_DUE rows, each of which has a time and a stock level.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_SWEEP_H
#define LEDGER_COMMANDS_LOTS_LOT_SWEEP_H

#include "state.h"

/* The two smallest times mark rows that are due at once, and that cover a range of stock levels.
 * The range begins at the row's stock level. */
enum {
    LOT_DUE_REST_OF_SKU = 0,    /* a lot was recalled, unblocked or given another date */
    LOT_DUE_REST_OF_LEDGER = 1, /* ledger time was set back */
    LOT_DUE_FIRST_TIME_MS = 2,
};

/* Updates the stock level's totals, and writes a LOT history row if they change. `command` supplies
 * the row's actor and reason, and may be NULL. */
void ledger_refresh_lots(struct ledger *ledger, struct stock_slot *level,
                         const struct ledger_command *command);
/* Refreshes the first stock levels of the command's SKU, and leaves the others to the sweep. */
void ledger_refresh_sku(struct ledger *ledger, const struct ledger_command *command);
/* Leaves all stock levels of the SKU to the sweep. An empty SKU means the whole ledger. */
void ledger_schedule_lot_refresh(struct ledger *ledger, struct bytes sku);
/* Moves a stock level's LOT_DUE row. A time of 0 means no row. */
void ledger_move_lot_due(struct ledger *ledger, struct stock_key level, int64_t from_ms,
                         int64_t to_ms);

void ledger_load_lot_due(struct ledger *ledger);
void ledger_sweep_lots(struct ledger *ledger);

#endif
