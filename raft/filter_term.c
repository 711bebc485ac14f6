/*
 * filter_term.c - filters stale requests and replies (docs/internals/replication.md, rule 5). The
 * files cited below are libraft's, except for read_index.c.
 *
 * Requests from an older term are not passed to libraft. libraft would reject a stale AppendEntries
 * with an uninitialized last_log_index (recv_append_entries.c, `goto reply`), and would even answer
 * a stale InstallSnapshot with success. The garbage index could make the leader commit entries that
 * no follower has.
 *
 * The replica sends a rejection itself instead of ignoring the request. Suppose that this node is
 * one term ahead of a live leader, which is the only node that sends it messages. If this node
 * ignored those messages, it would stay cut off. The rejection shows the leader the higher term,
 * and the leader steps down (Raft dissertation, section 3.3 and figure 3.1).
 *
 * Every reply echoes the term in which its request was sent. These replies are dropped:
 * - A reply to a request from an earlier term. It refers to another election, or to a log that may
 *   have changed since.
 * - A vote result, unless this node is a candidate. libraft reads candidate_state, and may adopt
 *   the result's term, before it checks that it is a candidate (recv_request_vote_result.c). A late
 *   reply could make the node abandon a healthy leader.
 * - A rejection of entries that the peer is known to have, which must be an old message. For a
 *   follower in the probe state, libraft would set next_index below match_index and then send only
 *   empty messages forever (progress.c, progressMaybeDecrement; replication.c, the unsigned
 *   difference in sendAppendEntries).
 * - A reply that arrives before any request was sent over the current connection. Replies to read
 *   requests are exempt, because their round number identifies the request (read_index.c).
 */
#include <assert.h>

#include "base/planted.h"
#include "filter.h"

bool filter_append_is_stale(const struct peer_message *append, uint64_t current_term)
{
    return append->append_entries.term < current_term && !PLANTED(STALE_APPEND_FED);
}

static struct peer_message rejection(uint64_t sent_term, uint64_t rejected, uint64_t current_term)
{
    return (struct peer_message){
        .type = PEER_APPEND_ENTRIES_RESULT,
        .sent_term = sent_term,
        .append_entries_result =
            {
                .term = current_term,
                .rejected = rejected > 0 ? rejected : 1, /* 0 would mean success */
                .last_log_index = 0,
            },
    };
}

struct peer_message filter_stale_append_rejection(const struct peer_message *append,
                                                  uint64_t current_term)
{
    return rejection(append->sent_term, append->append_entries.prev_log_index, current_term);
}

bool filter_offer_is_stale(const struct peer_message *offer, uint64_t current_term)
{
    return offer->install_snapshot.term < current_term;
}

struct peer_message filter_stale_offer_rejection(const struct peer_message *offer,
                                                 uint64_t current_term)
{
    return rejection(offer->sent_term, offer->install_snapshot.index, current_term);
}

bool filter_reply_is_current(const struct peer_message *reply,
                             const struct filter_reply_context *context)
{
    if (reply->sent_term != context->current_term && !PLANTED(OLD_ECHO_COUNTS)) {
        return false;
    }
    if (reply->type == PEER_READ_INDEX_RESULT) {
        return context->state == REPLICA_LEADER;
    }
    if (reply->type == PEER_READ_ANSWER) {
        return context->state == REPLICA_FOLLOWER;
    }
    if (!context->has_sent_request && !PLANTED(OLD_CONNECTION_COUNTS)) {
        return false;
    }
    if (reply->type == PEER_REQUEST_VOTE_RESULT) {
        return context->state == REPLICA_CANDIDATE || PLANTED(LATE_VOTE_COUNTS);
    }
    assert(reply->type == PEER_APPEND_ENTRIES_RESULT);
    if (context->state != REPLICA_LEADER) {
        return false;
    }
    /* A higher term must reach libraft, so that this leader steps down. */
    if (reply->append_entries_result.term > context->current_term) {
        return true;
    }
    /* 0 means success. A rejection of an index that the peer is known to have is an old message. */
    uint64_t rejected = reply->append_entries_result.rejected;
    return rejected == 0 || rejected > context->match_index || PLANTED(LATE_REJECTION_COUNTS);
}
