/*
 * cover.h - giving units that have arrived to backorders.
 */
#ifndef LEDGER_COMMANDS_ORDERS_COVER_H
#define LEDGER_COMMANDS_ORDERS_COVER_H

#include "state.h"

/* Has it units for those who wait? A stock has its row in the store as long as it has. */
static inline bool stock_is_to_cover(const struct stock_record *stock)
{
    return stock->backordered > 0 && stock_free(stock) > 0;
}
/* The stock has been written: it gets its row, or loses it. */
void ledger_note_to_cover(struct ledger *ledger, struct stock_slot *slot);
/* Reads ledger->has_to_cover from the store. */
void ledger_load_to_cover(struct ledger *ledger);
/* The end of an entry that has_to_cover: those who wait get what has come, within bounds. */
void ledger_cover(struct ledger *ledger);

#endif
