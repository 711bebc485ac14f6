/*
 * timeline.h - modifies a ledger's state after a restore or a forced new cluster, before the new
 * cluster starts. These modifications do not go through the log, so a running replica must never
 * make them.
 *
 * A timeline is the history of one cluster, and has that cluster's id. The timeline record is not
 * part of the state digest that replicas compare. An older release that does not know the record
 * therefore computes the same digest, and leaves the record in place.
 *
 * These functions leave their changes in the store, for the store's owner to commit.
 */
#ifndef LEDGER_TIMELINE_H
#define LEDGER_TIMELINE_H

#include "base/error.h"
#include "ledger/store.h"

struct ledger;

/* These values are stored on disk. */
enum timeline_purpose {
    TIMELINE_SERVICE = 0, /* a cluster in normal use */
    /* A trial restore, which does not replace the cluster that it was restored from. */
    TIMELINE_REHEARSAL = 1,
    TIMELINE_READ_ONLY = 2, /* a rehearsal that accepts no commands and whose time is frozen */
};

#define TIMELINE_ANCESTORS 32 /* older ones are dropped */

struct ledger_ancestor {
    uint64_t id;
    /* The highest log index of this ancestor that was known when its successor was created. */
    uint64_t known_index;
    /* When the successor was created, in Unix time. 0 if an older release created it. */
    int64_t left_ms;
};

/* All zero in a state that was never restored. */
struct ledger_timeline {
    /* The cluster's id. Older releases do not update this record when they restore a state. After
     * such a restore, this is still the id of the previous cluster. */
    uint64_t id;
    uint64_t predecessor_id;
    uint64_t branch_index; /* the last entry of the predecessor that the state contains */
    uint64_t start_index;  /* the timeline's own entries follow this index */
    enum timeline_purpose purpose;
    struct ledger_ancestor ancestors[TIMELINE_ANCESTORS]; /* the predecessor first */
    uint32_t ancestor_count;
};

/* Sets a new timeline's ancestors to `predecessor`, followed by the predecessor's ancestors. */
[[nodiscard]] bool ledger_timeline_inherit(struct ledger_store store,
                                           struct ledger_ancestor predecessor,
                                           struct ledger_timeline *timeline, struct error *error);

[[nodiscard]] bool ledger_timeline_load(struct ledger_store store, struct ledger_timeline *timeline,
                                        struct error *error);
[[nodiscard]] bool ledger_timeline_store(struct ledger_store store,
                                         const struct ledger_timeline *timeline,
                                         struct error *error);

/* Revokes the tokens of all users. The users and their grants stay. */
[[nodiscard]] bool ledger_drop_tokens(struct ledger *ledger, struct error *error);

#endif
