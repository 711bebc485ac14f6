/*
 * lost_log.c - handles a replica whose log has lost entries that it had acknowledged (rule 16 in
 * docs/internals/replication.md).
 *
 * Such a replica neither votes nor campaigns, because its vote could elect a leader that lacks
 * committed entries. It also moves to the next term. The leader of the old term believes that the
 * replica has the entries and would never resend them, but that leader steps down when it sees the
 * higher term.
 *
 * The leader of any later term was elected without this replica, and so has every entry that the
 * lost acknowledgements helped to commit. In that leader's log, those entries precede all entries
 * of its own term, and a follower stores entries in order. So once the replica has one durable
 * entry of a later term, its log is complete again, however much was lost.
 *
 * The owner (the code that embeds the replica) finds most losses at startup. But it cannot tell
 * that the entire data directory was replaced by an older copy. In that case a peer may remember a
 * later state of the directory (replica_note_reverted).
 *
 * If no peer remembers a later state, only the leader's behavior reveals the loss. The replica
 * rejects an append, because it lacks the previous entry. The leader knows that this entry was
 * acknowledged, so it drops the rejection as stale (rule 5) and sends the same append again, with
 * the same echo_ms (the last timestamp that it took from the replica).
 *
 * The leader would also repeat the append if the rejections were lost in transit. To tell the two
 * cases apart, the replica requests a read index after each rejection. An answer proves that the
 * replica's messages reach the leader. After LOST_LOG_ROUND_TRIPS such answers, the replica
 * concludes that it has lost entries.
 */
#include "base/planted.h"
#include "replica_internal.h"

/* The number of round trips after which the replica concludes that it has lost entries. One would
 * be enough on an ordered connection, but a full send queue can drop messages. */
#define LOST_LOG_ROUND_TRIPS 16

bool replica_has_lost_entries(const struct replica *replica)
{
    return replica->lost_term != 0 && !PLANTED(LOST_TAIL_VOTES);
}

void replica_accept_loss(struct replica *replica)
{
    replica->lost_term = 0;
    /* The entries that follow prove nothing about another loss (see replica_note_reverted). */
    replica->has_voted = true;
    replica->term_before_vote = 0;
}

void replica_vote_only_for(struct replica *replica, uint64_t last_index, uint64_t last_term)
{
    replica->electable_index = last_index;
    replica->electable_term = last_term;
}

bool replica_withholds_vote(const struct replica *replica, const struct peer_message *request)
{
    bool is_electable = replica->electable_index != 0 &&
                        request->request_vote.last_log_index == replica->electable_index &&
                        request->request_vote.last_log_term == replica->electable_term;
    return replica_has_lost_entries(replica) && !is_electable;
}

/* Returns the term of the last durable entry. */
static uint64_t durable_term(const struct replica *replica)
{
    const struct entry *durable = tail_get(&replica->tail, replica->durable_index);
    return durable != NULL ? durable->term : replica->snapshot.term;
}

void replica_check_caught_up(struct replica *replica)
{
    if (replica->lost_term != 0 && durable_term(replica) > replica->lost_term) {
        replica->lost_term = 0;
        replica->has_voted = false;
    }
}

void replica_note_vote(struct replica *replica)
{
    if (!replica->has_voted) {
        replica->has_voted = true;
        replica->term_before_vote = durable_term(replica);
    }
}

/* Moves to the term after lost_term and becomes a follower. Unlike advance_term, this works in any
 * state and needs no known leader. It feeds libraft a synthetic vote request from a candidate with
 * an empty log, and discards libraft's reply. */
static bool step_down(struct replica *replica, uint64_t peer_id, struct error *error)
{
    struct raft_message message = {
        .type = RAFT_REQUEST_VOTE,
        .request_vote = {.version = 2, /* libraft's message format */
                         .term = replica->lost_term + 1,
                         .candidate_id = peer_id,
                         .disrupt_leader = true},
    };
    replica->discard_messages = true;
    bool fed = replica_feed_message(replica, peer_id, &message, NULL, 0, error);
    replica->discard_messages = false;
    return fed;
}

bool replica_note_reverted(struct replica *replica, uint64_t peer_id, uint64_t term,
                           uint64_t now_ms, struct error *error)
{
    /* A durable entry from a term after the loss proves that the log is complete again. Entries
     * that arrived after this replica voted prove nothing, because that vote may have elected a
     * leader that lacks committed entries. So if the replica has voted, use the term of the last
     * entry that was durable before the vote. */
    uint64_t proven_term = replica->has_voted ? replica->term_before_vote : durable_term(replica);
    /* Ignore a report of a loss that is already known or already repaired, or whose term is
     * invalid. */
    if (term <= replica->lost_term || term < proven_term || term >= LIMIT_RAFT_NUMBER) {
        return true;
    }
    if (!replica_call_begin(replica, now_ms, error)) {
        return false;
    }
    replica->lost_term = term > replica->term ? term : replica->term;
    bool noted = replica->env.log_lost(replica->env.context, replica->lost_term, 0,
                                       replica->has_voted, error) &&
                 step_down(replica, peer_id, error);
    return replica_call_end(replica, noted, error);
}

/* Moves to the next term. libraft adopts a new term only from a message, so this feeds it a
 * synthetic append. libraft rejects the append, and nothing but the term changes. */
static bool advance_term(struct replica *replica, struct error *error)
{
    struct raft_message message = {
        .type = RAFT_APPEND_ENTRIES,
        .append_entries = {.term = replica->term + 1,
                           .prev_log_index = replica->last_index + 1,
                           .prev_log_term = replica->term},
    };
    replica->discard_messages = true;
    bool fed = replica_feed_message(replica, replica->leader_id, &message, NULL, 0, error);
    replica->discard_messages = false;
    return fed;
}

bool replica_check_repeated_append(struct replica *replica, const struct peer_message *append,
                                   struct error *error)
{
    struct replica_repeated_append *repeated = &replica->repeated;
    uint64_t prev_index = append->append_entries.prev_log_index;
    uint64_t echo_ms = append->append_entries.clock.echo_ms;
    /* Only a rejected append can reveal a loss. Otherwise stop tracking. */
    if (!replica->rejected || replica->install.in_progress) {
        repeated->term = 0;
        return true;
    }
    /* If this append differs from the tracked one, start counting again. */
    if (repeated->term != replica->term || repeated->prev_index != prev_index ||
        repeated->echo_ms != echo_ms) {
        *repeated = (struct replica_repeated_append){
            .term = replica->term, .prev_index = prev_index, .echo_ms = echo_ms};
        return true;
    }
    /* Request a read index to test the connection. replica_note_round_trip counts the answer. */
    if (repeated->round_trips < LOST_LOG_ROUND_TRIPS) {
        repeated->awaits_read_answer = true;
        replica->reads.wanted = true;
        return true;
    }
    replica->lost_term = replica->term;
    /* This leader has the entries, however the replica has voted. */
    return replica->env.log_lost(replica->env.context, replica->term, prev_index, false, error) &&
           (PLANTED(LOST_TAIL_KEEPS_TERM) || advance_term(replica, error));
}

void replica_note_round_trip(struct replica *replica)
{
    if (replica->repeated.awaits_read_answer) {
        replica->repeated.round_trips++;
    }
    replica->repeated.awaits_read_answer = false;
}
