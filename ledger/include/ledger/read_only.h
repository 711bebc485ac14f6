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

/*
 * Opens a read-only ledger that answers every query as `live` does now, and as cheaply: it inherits
 * the queue heads and due times. `view` must hold the same state as the store of `live`.
 *
 * ledger_new_view reads no record. ledger_load_view completes the ledger, and may run on another
 * thread. The caller closes the ledger, even if loading fails or is skipped.
 */
struct ledger *ledger_new_view(const struct ledger *live, struct ledger_store view);
[[nodiscard]] bool ledger_load_view(struct ledger *ledger, struct error *error);

/* Makes a ledger usable again after its store has given up a query. */
void ledger_discard_query(struct ledger *ledger);

#endif
