/*
 * filter.h - filters between the network and libraft's core. Each one works around a fault of
 * libraft 0.22.1 that messages from a real network can trigger. The rule numbers refer to
 * docs/internals/replication.md.
 *
 * The filters keep no state and do no I/O. Each one classifies or rewrites a single message. An
 * "append" is an AppendEntries message, and an "offer" is an InstallSnapshot message.
 */
#ifndef RAFT_FILTER_H
#define RAFT_FILTER_H

#include "raft/message.h"
#include "raft/replica.h"

/* ---- filter_shape.c: rule 15 ---- */

/* Returns true if a correct member with the id peer_id could have sent this message. Otherwise
 * stores the reason in `why`, and the message must be ignored. */
[[nodiscard]] bool filter_message_is_valid(uint64_t peer_id, const struct peer_message *message,
                                           struct error *why);

/*
 * Returns false if the append comes from another cluster, and must be ignored. A cluster's id is
 * the hash of its log entry 1 (rule 0). If the append contains entry 1, that entry's hash is
 * compared with cluster_id. The check uses the id because a joining node has no entry 1 of its own.
 */
bool filter_append_matches_cluster(const struct peer_message *append, uint64_t cluster_id);

/* ---- filter_term.c: rule 5 ---- */

/* Returns true if the AppendEntries is from an older term. Such a message must not be passed to
 * libraft, and is answered with filter_stale_append_rejection. */
bool filter_append_is_stale(const struct peer_message *append, uint64_t current_term);
struct peer_message filter_stale_append_rejection(const struct peer_message *append,
                                                  uint64_t current_term);
/* Like the two functions above, but for an InstallSnapshot. */
bool filter_offer_is_stale(const struct peer_message *offer, uint64_t current_term);
struct peer_message filter_stale_offer_rejection(const struct peer_message *offer,
                                                 uint64_t current_term);

/* The state of the receiving replica that determines whether a reply is stale. */
struct filter_reply_context {
    enum replica_state state;
    uint64_t current_term;
    bool has_sent_request; /* a request was sent to the peer over its current connection */
    uint64_t match_index;  /* leader only: highest index that the peer is known to have */
};
/* Returns true if the reply must be processed, and false if it is stale. */
bool filter_reply_is_current(const struct peer_message *reply,
                             const struct filter_reply_context *context);

/* ---- filter_vote.c: rule 6 ---- */

/* If `reply` denies a pre-vote, replaces its term with this node's current term. */
void filter_fix_pre_vote_denial(struct peer_message *reply, uint64_t current_term);

/* ---- filter_append.c: rules 7, 12 and 14 ---- */

/* One of the parts into which a received AppendEntries is split before it is passed to libraft. */
struct filter_append_part {
    size_t first; /* position of the part's first entry in the message */
    size_t count;
    uint64_t prev_log_index;
    uint64_t prev_log_term;
    uint64_t leader_commit;
};
/* An iterator over the parts of an AppendEntries. Initialize it to {0} and call filter_append_next
 * until that returns false. There is always at least one part. */
struct filter_append_cursor {
    size_t position;
    bool begun;
};
bool filter_append_next(const struct peer_message *append, struct filter_append_cursor *cursor,
                        struct filter_append_part *part);
/*
 * Handles an append whose prev_log_index lies before first_index, the start of the local log.
 * Rewrites the append so that it continues from the snapshot. The skipped entries are committed, so
 * they are known to match. If the append ends before the snapshot, it becomes a heartbeat at the
 * snapshot's index.
 */
void filter_append_skip_trimmed(struct peer_message *append, uint64_t first_index,
                                uint64_t snapshot_index, uint64_t snapshot_term);
/* Releases the append's entries, which turns it into a heartbeat. A follower does this when its
 * disk cannot keep up. */
void filter_append_drop_entries(struct peer_message *append);

#endif
