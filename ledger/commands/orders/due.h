/*
 * due.h - expiring holds and purging records at the start of an entry.
 */
#ifndef LEDGER_COMMANDS_ORDERS_DUE_H
#define LEDGER_COMMANDS_ORDERS_DUE_H

#include "state.h"

/* Reads the lower bounds from the store. */
void ledger_load_due(struct ledger *ledger);
/* Makes ledger->first_confirmed_ms exact. */
void ledger_find_first_confirmed(struct ledger *ledger);
/* The head of an entry: expires and trims what is due, within bounds. */
void ledger_sweep(struct ledger *ledger, uint32_t command_count, size_t entry_bytes);

#endif
