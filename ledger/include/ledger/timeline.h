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

/* The values are stored. */
enum timeline_purpose {
    TIMELINE_SERVICE = 0,
    TIMELINE_REHEARSAL = 1, /* it succeeds no cluster */
    TIMELINE_READ_ONLY = 2, /* likewise; it also takes no commands, and its time stands still */
};

#define TIMELINE_ANCESTORS 32 /* older ones are dropped */

struct ledger_ancestor {
    uint64_t id;
    uint64_t known_index; /* its last entry that the recovery which left it knew of */
    int64_t left_ms;      /* Unix time of that recovery; 0: an earlier release did not record it */
};

/* All zero in a state that was never restored. */
struct ledger_timeline {
    uint64_t id; /* an earlier release that restores the state leaves the old id here */
    uint64_t predecessor_id;
    uint64_t branch_index; /* the last entry of the predecessor that the state contains */
    uint64_t start_index;  /* the timeline's own entries follow this index */
    enum timeline_purpose purpose;
    struct ledger_ancestor ancestors[TIMELINE_ANCESTORS]; /* the predecessor first */
    uint32_t ancestor_count;
};

/* Gives a new timeline its ancestors: the cluster that the state comes from, and that one's. */
bool ledger_timeline_inherit(struct ledger_store store, struct ledger_ancestor predecessor,
                             struct ledger_timeline *timeline, struct error *error);

bool ledger_timeline_load(struct ledger_store store, struct ledger_timeline *timeline,
                          struct error *error);
bool ledger_timeline_store(struct ledger_store store, const struct ledger_timeline *timeline,
                           struct error *error);

/* Revokes the tokens of all users. The users and their grants stay. */
bool ledger_drop_tokens(struct ledger *ledger, struct error *error);

#endif
