/*
 * new_cluster.h - what every directory has that is made, by a program and not by its cluster, for
 * the only member of a new cluster: an id that no other cluster has, and a snapshot whose members
 * are that node alone. Who joins later gets the snapshot: there is no entry 1 that could name
 * founders.
 */
#ifndef NODE_NEW_CLUSTER_H
#define NODE_NEW_CLUSTER_H

#include "base/error.h"
#include "ledger/ledger.h"
#include "ledger/timeline.h"
#include "storage/snapshot.h"
#include "storage/state_store.h"

/* Never 0. */
bool new_cluster_random(uint64_t *number, struct error *error);
/* Fills the members of a snapshot whose index and term are set. `address` is where other nodes
 * connect. */
bool new_cluster_snapshot(uint64_t node_id, const char *address, struct snapshot *snapshot,
                          struct error *error);

/* Applies and commits one entry of the old cluster's log. `type` is an enum entry_type. */
bool new_cluster_apply(struct ledger *ledger, const struct state_store *state, uint64_t index,
                       unsigned type, struct bytes data, struct error *error);

/* Starts the timeline whose id and predecessor are set: records it in the state, and commits that
 * and any other pending change at its start index. That index is RESTORED_LOG_GAP above both the
 * state's and `highest_index`, so no index that a client has kept can mean two things. */
bool new_cluster_start_timeline(const struct state_store *state, uint64_t highest_index,
                                struct ledger_timeline *timeline, struct error *error);

#define TIME_TEXT_BYTES 40
/* Formats a time as 2026-11-20T07:35:00.000Z. Returns `text`. */
const char *new_cluster_time_text(int64_t time_ms, char text[TIME_TEXT_BYTES]);

#endif
