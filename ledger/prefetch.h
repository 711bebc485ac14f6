/*
 * prefetch.h - prefetching the records that the next commands of an entry will read.
 */
#ifndef LEDGER_PREFETCH_H
#define LEDGER_PREFETCH_H

#include "ledger/ledger.h"

/* The number of commands to look ahead. */
#define LEDGER_PREFETCH_COMMANDS 3u

/* Advances the look-ahead reader until it has read `until` commands, and prefetches their
 * records. */
void ledger_prefetch(struct ledger *ledger, struct ledger_entry_reader *ahead, uint32_t until);

#endif
