/*
 * standby_contact.h - a remote standby records, once a second, up to which time its log has every
 * acknowledged write. --force-new-cluster reports that time after the other site is lost.
 *
 * The time is the node's wall clock minus the age of its state (raft/freshness.c), so it depends
 * on no other node's clock, and a delayed message or a deposed leader cannot make it too late.
 *
 * Threads: the loop's; the record is written in the pool.
 */
#ifndef NODE_STANDBY_CONTACT_H
#define NODE_STANDBY_CONTACT_H

#include "core/core.h"

/* Every write that was acknowledged before time_ms is in the log up to `index`. */
struct contact_record {
    int64_t time_ms; /* Unix time; 0: unknown */
    uint64_t index;
};

/* Zero-initialize. It owns no memory. */
struct standby_contact {
    struct pool_work save; /* first */
    struct core *core;
    struct contact_record record; /* being saved, or waiting for its entries to be durable */
    uint64_t state_ms;            /* monotonic: the same moment as record.time_ms */
    uint64_t sampled_ms;          /* monotonic */
    bool is_waiting;
    bool is_saving;
    bool is_saved;
    bool has_warned;
    struct error error;
};

/* Takes a new sample, or saves the last one, if that is due. */
void standby_contact_upkeep(struct standby_contact *contact, struct core *core);

/* The record is all zero if the directory has none. Fails only if the disk does. */
bool standby_contact_load(const struct data_directory *directory, struct contact_record *record,
                          struct error *error);

#endif
