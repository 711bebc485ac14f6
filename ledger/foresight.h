/*
 * foresight.h - prefetching the records that the next commands of an entry will read.
 */
#ifndef LEDGER_FORESIGHT_H
#define LEDGER_FORESIGHT_H

#include "ledger/ledger.h"

#define LEDGER_COMMANDS_FORESEEN 3u
/* Advances the look-ahead reader until it has read `until` commands, and prefetches their
 * records. */
void ledger_foresee(struct ledger *ledger, struct ledger_entry_reader *ahead, uint32_t until);

#endif
