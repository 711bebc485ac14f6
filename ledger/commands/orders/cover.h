/* cover.h - covering backorders, that is, allocating free units to them. */
#ifndef LEDGER_COMMANDS_ORDERS_COVER_H
#define LEDGER_COMMANDS_ORDERS_COVER_H

#include "state.h"

/* Returns true if the stock level has both backorders and free units. It has a TO_COVER row in the
 * store exactly while this is true. */
static inline bool stock_is_to_cover(const struct stock_record *stock)
{
    return stock->backordered > 0 && stock_free(stock) > 0;
}
/* Adds or removes the stock level's TO_COVER row. Call it when stock_is_to_cover has changed. */
void ledger_update_to_cover_row(struct ledger *ledger, struct stock_slot *slot);
/* Sets ledger->has_to_cover to whether the store has any TO_COVER row. */
void ledger_load_to_cover(struct ledger *ledger);
/* Allocates free units to backorders, up to the work limit of one log entry. Call it at the end of
 * an entry if ledger->has_to_cover is set. */
void ledger_cover(struct ledger *ledger);

#endif
