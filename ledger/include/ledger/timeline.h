/*
 * timeline.h - the changes that a restore or a forced new cluster makes to a state before the new
 * cluster starts. No log entry makes these changes, and no running replica may make them.
 *
 * A timeline is the history of one cluster, and has that cluster's id. Its record is not part of
 * the digest, so older releases preserve it without understanding it. These functions leave their
 * changes in the store, for its owner to commit.
 */
#ifndef LEDGER_TIMELINE_H
#define LEDGER_TIMELINE_H

#include "base/error.h"
#include "ledger/store.h"

struct ledger;

/* These values are stored on disk. */
enum timeline_purpose {
    TIMELINE_SERVICE = 0,
    TIMELINE_REHEARSAL = 1, /* does not replace its predecessor */
    TIMELINE_READ_ONLY = 2, /* a rehearsal that accepts no commands and whose time is frozen */
};

#define TIMELINE_ANCESTORS 32 /* older ones are dropped */

struct ledger_ancestor {
    uint64_t id;
    uint64_t known_index; /* its last log index known to the recovery that branched from it */
    int64_t left_ms;      /* Unix time of that recovery; 0 if an older release did not record it */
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

/* Sets a new timeline's ancestors to `predecessor`, followed by the predecessor's ancestors. */
bool ledger_timeline_inherit(struct ledger_store store, struct ledger_ancestor predecessor,
                             struct ledger_timeline *timeline, struct error *error);

bool ledger_timeline_load(struct ledger_store store, struct ledger_timeline *timeline,
                          struct error *error);
bool ledger_timeline_store(struct ledger_store store, const struct ledger_timeline *timeline,
                           struct error *error);

/* Revokes the tokens of all users. The users and their grants stay. */
bool ledger_drop_tokens(struct ledger *ledger, struct error *error);

#endif
