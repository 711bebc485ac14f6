/*
 * standby_contact.h - records how up to date a remote standby is.
 *
 * Once a second, the standby saves the time up to which its log contains every acknowledged write.
 * --force-new-cluster reports that time after the primary site is lost.
 *
 * The saved time is this node's wall clock minus the age of its state, which is the time since the
 * state was last known to be current (raft/freshness.c). The result depends on no other node's
 * clock. Neither a delayed message nor a deposed leader can make the standby appear more up to date
 * than it is.
 *
 * Threads: event loop only, except that the record is written in the thread pool.
 */
#ifndef NODE_STANDBY_CONTACT_H
#define NODE_STANDBY_CONTACT_H

#include "core/core.h"

/* Every write that was acknowledged before time_ms is in the log up to `index`. */
struct contact_record {
    int64_t time_ms; /* Unix time; 0 if unknown */
    uint64_t index;
};

/* Zero-initialize. It owns no memory. */
struct standby_contact {
    struct pool_work save; /* must be the first member */
    struct core *core;
    struct contact_record record; /* the sample that is being saved, or waits for a log sync */
    uint64_t state_ms;            /* record.time_ms on the monotonic clock */
    uint64_t sampled_ms;          /* monotonic time of the last sample */
    bool is_waiting;              /* `record` waits for its index to become durable */
    bool is_saving;               /* a write is running in the thread pool */
    bool is_saved;                /* the last write succeeded */
    bool has_warned;              /* a failure was logged, and no write has succeeded since */
    struct error error;
};

/* Takes a new sample, or saves the last one, if that is due. */
void standby_contact_upkeep(struct standby_contact *contact, struct core *core);

/* Loads the saved record, which is all zero if the directory has none. Fails only on a disk
 * error. */
[[nodiscard]] bool standby_contact_load(const struct data_directory *directory,
                                        struct contact_record *record, struct error *error);

#endif
