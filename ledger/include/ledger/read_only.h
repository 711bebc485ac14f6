/* read_only.h - opens a ledger that only answers queries, for example on a frozen view. */
#ifndef LEDGER_READ_ONLY_H
#define LEDGER_READ_ONLY_H

#include "ledger/ledger.h"

/*
 * Like ledger_open_knowing, but does not search for the next order to expire or purge. That search
 * steps over a tombstone for each recently closed order, which can cost more than the query.
 *
 * Do not apply entries to this ledger, and do not call ledger_next_due_ms, ledger_has_holds or
 * ledger_oldest_confirmed_ms.
 */
struct ledger *ledger_open_read_only(struct ledger_store store, uint16_t version_known,
                                     struct error *error);

#endif
