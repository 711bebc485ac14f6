/*
 * due.h - expiring holds and purging records at the start of a log entry.
 */
#ifndef LEDGER_COMMANDS_ORDERS_DUE_H
#define LEDGER_COMMANDS_ORDERS_DUE_H

#include "state.h"

/* Reads the earliest expiry, purge and confirmation times from the store. */
void ledger_load_due(struct ledger *ledger);
/* Recomputes ledger->first_confirmed_ms, the earliest confirmation time of any open order. After
 * confirmed orders have changed, that field is only a lower bound until this is called. */
void ledger_find_first_confirmed(struct ledger *ledger);
/* Expires holds, purges records and trims the history, up to the limits for one entry. Runs before
 * the entry's commands. */
void ledger_sweep(struct ledger *ledger, uint32_t command_count, size_t entry_bytes);

#endif
