/*
 * stock.h - loading and saving a stock level, and checking a line against it. Its quantities change
 * only through postings (posting.h).
 */
#ifndef LEDGER_COMMANDS_STOCK_STOCK_H
#define LEDGER_COMMANDS_STOCK_STOCK_H

#include "state.h"

/* The stock level of a command that names a single SKU. */
static inline struct stock_key command_stock_key(const struct ledger_command *command)
{
    return (struct stock_key){command->sku, ledger_warehouse(command->warehouse)};
}

/* Returns the slot in the record cache. A stock level that does not exist has a slot too. */
struct stock_slot *ledger_load_stock(struct ledger *ledger, struct stock_key level);
/* Bypasses the cache, for a query. The slot must not be saved. */
void ledger_read_stock(struct ledger *ledger, struct stock_key level, struct stock_slot *slot);
/* Saves a change of the stock level, without a history row. */
void ledger_save_stock(struct ledger *ledger, struct stock_slot *slot);
/* The same for bookkeeping that is no change of the stock level: updated_ms and last_index stay. */
void ledger_store_stock(struct ledger *ledger, struct stock_slot *slot);
/* Records that the stock level was counted now; the caller saves it. If the count `changes`
 * on_hand, earlier counts become stale. */
void ledger_note_counted(const struct ledger *ledger, struct stock_slot *slot, bool changes);
void ledger_result_stock(struct ledger_result *result, const struct ledger_command *command,
                         const struct stock_slot *slot);

/* ---- checks of a line whose `stock` is loaded ---- */

/* Stores `available` in the line, and a refusal reason if that is too little. */
void ledger_judge_line(struct summed_line *line, int64_t available);

/* Units of a stock level that a new hold replaces. */
struct own_units {
    int64_t held;
    int64_t waiting; /* backordered */
};
/* The same against what would be available without those units. A retired SKU is not found. */
void ledger_judge_free(struct summed_line *line, struct own_units own);
/* The same for a new hold, which also needs an enabled warehouse. It can always keep own.held. */
void ledger_judge_hold(struct summed_line *line, struct own_units own);

#endif
