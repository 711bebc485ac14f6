/*
 * timeline.h - what a restore or a forced new cluster changes in a state before the new cluster
 * starts with it. No log entry makes these changes, and no running replica may make them.
 *
 * A timeline is the history of one cluster, and has that cluster's id. Its record is not part of
 * the digest, so releases that do not know it carry it along. The changes are in the store, and
 * its owner commits them.
 */
#ifndef LEDGER_TIMELINE_H
#define LEDGER_TIMELINE_H

#include "base/error.h"
#include "ledger/store.h"

struct ledger;

/* All zero in a state that was never restored. */
struct ledger_timeline {
    uint64_t id; /* an earlier release that restores the state leaves the old id here */
    uint64_t predecessor_id;
    uint64_t branch_index; /* the last entry of the predecessor that the state contains */
    uint64_t start_index;  /* the timeline's own entries follow this index */
};

bool ledger_timeline_load(struct ledger_store store, struct ledger_timeline *timeline,
                          struct error *error);
bool ledger_timeline_store(struct ledger_store store, const struct ledger_timeline *timeline,
                           struct error *error);

/* Revokes the tokens of all users. The users and their grants stay. */
bool ledger_drop_tokens(struct ledger *ledger, struct error *error);

#endif
