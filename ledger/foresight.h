/*
 * foresight.h - prefetching the records that the next commands of an entry will read.
 */
#ifndef LEDGER_FORESIGHT_H
#define LEDGER_FORESIGHT_H

#include "ledger/ledger.h"

#define LEDGER_COMMANDS_FORESEEN 3u
/* Goes on with a reader of its own, until that has read so many commands. */
void ledger_foresee(struct ledger *ledger, struct ledger_entry_reader *ahead, uint32_t until);

#endif
