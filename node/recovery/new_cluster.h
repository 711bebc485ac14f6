/*
 * new_cluster.h - helpers that --restore and --force-new-cluster share to create the data directory
 * of a new one-node cluster.
 *
 * Such a directory has a random cluster id, and a snapshot that lists the node as the only member.
 * A joining node normally learns the initial membership from log entry 1. This cluster's log has no
 * such entry, so joining nodes receive the snapshot instead.
 */
#ifndef NODE_NEW_CLUSTER_H
#define NODE_NEW_CLUSTER_H

#include "base/error.h"
#include "ledger/ledger.h"
#include "ledger/timeline.h"
#include "storage/snapshot.h"
#include "storage/state_store.h"

/* Generates a random nonzero number. */
[[nodiscard]] bool new_cluster_random(uint64_t *number, struct error *error);
/* Sets the membership of `snapshot` to a single voter with the peer address `address`. The
 * snapshot's index and term must already be set. */
[[nodiscard]] bool new_cluster_snapshot(uint64_t node_id, const char *address,
                                        struct snapshot *snapshot, struct error *error);

/* Applies and commits one entry of the old cluster's log. `type` is an enum entry_type. */
[[nodiscard]] bool new_cluster_apply(struct ledger *ledger, const struct state_store *state,
                                     uint64_t index, unsigned type, struct bytes data,
                                     struct error *error);

/*
 * Starts a new timeline: the history of the new cluster, which branches off from the old one. The
 * timeline's id and ancestors must already be set. Stores the timeline in the state. Then commits
 * the state, including any other pending changes, at the timeline's start index.
 *
 * The start index is at least max(applied index, highest_index) + RESTORED_LOG_GAP. A log index
 * that a client saved from the old cluster therefore cannot refer to a new entry. The index also
 * rises with the wall clock, so that two recoveries from the same source share no index.
 */
[[nodiscard]] bool new_cluster_start_timeline(const struct state_store *state,
                                              uint64_t highest_index,
                                              struct ledger_timeline *timeline,
                                              struct error *error);

/* Records that the recovery supersedes another cluster besides its predecessor. That cluster
 * becomes an ancestor with the predecessor's left_ms. Call it after ledger_timeline_inherit. */
void new_cluster_supersede(struct ledger_timeline *timeline, uint64_t cluster_id,
                           uint64_t known_index);

/* Prints whether the new cluster fences the earlier ones. */
void new_cluster_print_fencing(bool fences);

#define TIME_TEXT_BYTES 40
/* Formats a time as 2026-11-20T07:35:00.000Z. Returns `text`. */
const char *new_cluster_time_text(int64_t time_ms, char text[TIME_TEXT_BYTES]);

#endif
