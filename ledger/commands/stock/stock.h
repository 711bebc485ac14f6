/*
 * stock.h - loading and saving a stock level, and checking whether it has enough units for a line
 * of a command. A stock level's quantities change only through postings (posting.h).
 */
#ifndef LEDGER_COMMANDS_STOCK_STOCK_H
#define LEDGER_COMMANDS_STOCK_STOCK_H

#include "state.h"

/* Returns the stock level key of a command that names a single SKU. */
static inline struct stock_key command_stock_key(const struct ledger_command *command)
{
    return (struct stock_key){command->sku, ledger_warehouse(command->warehouse)};
}

/*
 * Returns the stock level's slot, which is its decoded copy in the record cache. A stock level that
 * does not exist has a slot too. During a command, the first load also brings the level's lots up
 * to date, which may write to the store (lots/lot_sweep.h).
 */
struct stock_slot *ledger_load_stock(struct ledger *ledger, struct stock_key level);
/* Like ledger_load_stock, but never writes. */
struct stock_slot *ledger_load_stock_as_stored(struct ledger *ledger, struct stock_key level);
/* Reads a stock level for a query, bypassing the cache. The slot must not be saved. */
void ledger_read_stock(struct ledger *ledger, struct stock_key level, struct stock_slot *slot);
/* Saves a change of the stock level, without a history row. */
void ledger_save_stock(struct ledger *ledger, struct stock_slot *slot);
/* Saves internal bookkeeping. Unlike ledger_save_stock, leaves updated_ms and last_index
 * unchanged. */
void ledger_save_stock_bookkeeping(struct ledger *ledger, struct stock_slot *slot);
/* Returns false, and sets the result's message, if the command's expected_last_index is not met. */
bool ledger_check_last_index(const struct ledger_command *command, const struct stock_slot *slot,
                             struct ledger_result *result);
/*
 * Records that the stock level was counted now. SetStock and UndoImport call this too. The caller
 * saves the stock level. Pass true for `changes` if the command is about to change on_hand. Earlier
 * stocktakes of the level then become stale.
 */
void ledger_note_counted(const struct ledger *ledger, struct stock_slot *slot, bool changes);
/* Copies the stock level into the command's result. */
void ledger_result_stock(struct ledger_result *result, const struct ledger_command *command,
                         const struct stock_slot *slot);

/* ---- checks of a line whose `stock` is loaded ---- */

/* Checks the line against `available`, and stores that number in the line. Sets a refusal reason if
 * too few units are available or the stock level does not exist. */
void ledger_check_line_available(struct summed_line *line, int64_t available);

/* Units that an order already has in a stock level, and that its new hold replaces. */
struct own_units {
    int64_t held;
    int64_t backordered; /* promised, but not in stock */
    /*
     * Adjusts for sales channel quotas. The check withholds stock_record.quota_remaining -
     * unprotected units from this order. For example, if quotas set 10 units aside and this order
     * may take 4 of them, `unprotected` is 4. A negative value withholds additional units
     * (allocation/quotas.c).
     */
    int64_t unprotected;
};
/* Checks the line against the units that would be available if `own` were released. A retired SKU
 * is refused with SKU_NOT_FOUND. */
void ledger_check_line_replacing(struct summed_line *line, struct own_units own);
/* Checks a line of a new hold like ledger_check_line_replacing, and also requires an enabled
 * warehouse. A quantity up to own.held is always accepted. */
void ledger_check_line_hold(struct summed_line *line, struct own_units own);

#endif
