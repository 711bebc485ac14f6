/*
 * read_index.c - linearizable reads with the ReadIndex protocol, which does not write to the log
 * (Raft dissertation, section 6.4). Rule numbers refer to docs/internals/replication.md. The
 * "owner" is the code that uses the replica and receives its callbacks.
 *
 * A read may be answered only from a state that includes every write acknowledged before the read
 * arrived. Once a leader has committed an entry of its own term (rule 10), its commit index covers
 * all those writes, provided that no newer leader exists. A newer leader needs the votes of a
 * majority, so the leader can rule one out by asking the voters for their terms.
 *
 * Reads are batched into rounds:
 *   1. Reads join the next round (replica_read_join) while the previous round is in flight.
 *   2. In replica_tick, the leader records its commit index and sends READ_INDEX to the voters.
 *   3. When a majority, including the leader, confirms the term, read_confirmed is called.
 *   4. The owner answers the round's reads once it has applied the recorded index.
 *
 * A follower sends READ_ASK to its leader instead. The request joins the leader's next round like a
 * local read, and the confirmed index comes back in READ_ANSWER. That index also tells the follower
 * what is committed.
 *
 * Invariants:
 * - A read joins only a round that has not been sent. Otherwise the index could have been recorded
 *   and confirmed before the read arrived, and the read could miss a write that was acknowledged in
 *   between.
 * - A confirmation counts only for its own round. It must carry the number of the round in flight
 *   and echo the current term (rule 5). Round numbers are not reused within a term, even after a
 *   restart: a restarted leader leads in a later term, and a follower starts counting at a random
 *   number (the seed).
 * - A voter confirms by replying with the leader's term. A voter with a higher term may have
 *   elected a new leader. A voter with a lower term has elected no newer leader, but its reply does
 *   not count until it has reached the leader's term.
 * - A round uses the voters of the latest configuration at the time when it is sent. These voters
 *   suffice to detect any newer leader that existed by then. A membership change starts only after
 *   the previous one has committed (rule 11). The newer leader was therefore elected by the round's
 *   configuration or by the one before it. The two differ by one voter, so their majorities
 *   overlap. Every majority of the round's voters thus includes one that has a higher term and
 *   does not confirm.
 * - A membership change during a round does not affect the round's safety. It could stall the
 *   round, however, because a removed voter may be shut down. The round is therefore sent again to
 *   the new set of voters.
 * - Each round that a local read has joined ends exactly once, with read_confirmed or read_failed.
 *
 * Failures: messages can be lost, so unanswered requests are repeated after each heartbeat
 * interval. A change of leader fails all rounds. No round waits forever, because a leader without a
 * majority steps down after an election timeout, and a follower gives up on a silent leader after
 * the same time.
 */
#include <assert.h>

#include "base/planted.h"
#include "configuration.h"
#include "replica_internal.h"

void replica_reads_open(struct replica *replica, uint32_t seed)
{
    /* Each seed gets its own range of 2^32 round numbers. */
    replica->reads.number = (uint64_t)seed << 32;
    replica->reads.next_round = 1;
}

bool replica_read_join(struct replica *replica, uint64_t *round)
{
    struct replica_reads *reads = &replica->reads;
    assert(replica->started && !replica->in_call);
    if (replica->broken || (replica->state != REPLICA_LEADER && replica->leader_id == 0)) {
        return false;
    }
    if (PLANTED(READ_JOINS_SENT_ROUND) && reads->in_progress && reads->own_round != 0) {
        *round = reads->own_round;
        return true;
    }
    reads->wanted = true;
    *round = reads->next_round;
    return true;
}

/* ---- leader ---- */

static bool has_queued_reads(const struct replica *replica)
{
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        if (replica->peers[i].read_queued != 0) {
            return true;
        }
    }
    return replica->reads.wanted;
}

static bool voters_have_changed(const struct replica *replica)
{
    const struct replica_reads *reads = &replica->reads;
    uint64_t voters[LIMIT_NODES];
    size_t count = replica_voters(replica, voters);
    return count != reads->voter_count ||
           memcmp(voters, reads->voters, count * sizeof voters[0]) != 0;
}

static void request_confirmations(struct replica *replica)
{
    struct replica_reads *reads = &replica->reads;
    const struct peer_message request = {
        .type = PEER_READ_INDEX,
        .sent_term = replica->term,
        .read_index = {.round = reads->number},
    };
    reads->asked_ms = replica->now_ms;
    for (size_t i = 0; i < reads->voter_count; i++) {
        if (!reads->agreed[i]) {
            replica_send_message(replica, reads->voters[i], &request);
        }
    }
}

static void finish_confirmed_round(struct replica *replica, uint64_t index)
{
    struct replica_reads *reads = &replica->reads;
    reads->in_progress = false;
    if (reads->own_round != 0) {
        replica->env.read_confirmed(replica->env.context, reads->own_round, index);
    }
}

/* Completes the round in flight if a majority has confirmed it. */
static void complete_if_confirmed(struct replica *replica)
{
    struct replica_reads *reads = &replica->reads;
    size_t agreed = 0;
    for (size_t i = 0; i < reads->voter_count; i++) {
        if (reads->agreed[i]) {
            agreed++;
        }
    }
    if (agreed <= reads->voter_count / 2 && !PLANTED(READ_UNCONFIRMED)) {
        return;
    }
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        struct replica_peer *peer = &replica->peers[i];
        if (peer->read_in_flight != 0) {
            const struct peer_message answer = {
                .type = PEER_READ_ANSWER,
                .sent_term = replica->term,
                .read_answer = {.round = peer->read_in_flight, .index = reads->index},
            };
            peer->read_in_flight = 0;
            replica_send_message(replica, peer->id, &answer);
        }
    }
    finish_confirmed_round(replica, reads->index);
}

static void send_round(struct replica *replica)
{
    struct replica_reads *reads = &replica->reads;
    reads->number++;
    reads->index = replica->commit_index;
    reads->voter_count = replica_voters(replica, reads->voters);
    for (size_t i = 0; i < reads->voter_count; i++) {
        reads->agreed[i] = reads->voters[i] == replica->id;
    }
    request_confirmations(replica);
    complete_if_confirmed(replica); /* a sole voter is a majority by itself */
}

/* Moves all waiting reads, both local ones and those of followers, into the round in flight. */
static void start_queued_reads(struct replica *replica)
{
    struct replica_reads *reads = &replica->reads;
    reads->in_progress = true;
    /*
     * A round has two numbers, from separate sequences. reads->number identifies the round in
     * messages to peers, and own_round identifies it to the owner. own_round is 0 if no local read
     * is in the round.
     */
    reads->own_round = reads->wanted ? reads->next_round++ : 0;
    reads->wanted = false;
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        replica->peers[i].read_in_flight = replica->peers[i].read_queued;
        replica->peers[i].read_queued = 0;
    }
}

static bool is_resend_due(const struct replica *replica)
{
    return replica->now_ms >= replica->reads.asked_ms + replica->heartbeat_ms;
}

static void tick_as_leader(struct replica *replica)
{
    struct replica_reads *reads = &replica->reads;
    if (!replica_barrier_is_applied(replica) && !PLANTED(READ_BEFORE_BARRIER)) {
        return;
    }
    if (!reads->in_progress) {
        if (has_queued_reads(replica)) {
            start_queued_reads(replica);
            send_round(replica);
        }
    } else if (voters_have_changed(replica)) {
        send_round(replica);
    } else if (is_resend_due(replica)) {
        request_confirmations(replica);
    }
}

void replica_receive_read_index_result(struct replica *replica, uint64_t peer_id,
                                       const struct peer_message *result)
{
    struct replica_reads *reads = &replica->reads;
    if (!reads->in_progress || result->read_index_result.round != reads->number ||
        result->read_index_result.term != replica->term) {
        return;
    }
    for (size_t i = 0; i < reads->voter_count; i++) {
        if (reads->voters[i] == peer_id) {
            reads->agreed[i] = true;
        }
    }
    complete_if_confirmed(replica);
}

/* Adds a follower's request to the next round, unless it repeats a request that is in flight. */
void replica_receive_read_ask(struct replica *replica, struct replica_peer *peer,
                              const struct peer_message *ask)
{
    if (replica->state == REPLICA_LEADER && ask->sent_term == replica->term &&
        ask->read_ask.round != peer->read_in_flight) {
        peer->read_queued = ask->read_ask.round;
    }
}

/* ---- voter ---- */

void replica_receive_read_index(struct replica *replica, uint64_t peer_id,
                                const struct peer_message *request)
{
    const struct peer_message result = {
        .type = PEER_READ_INDEX_RESULT,
        .sent_term = request->sent_term,
        .read_index_result = {.round = request->read_index.round, .term = replica->term},
    };
    /* Rule 15: ignore a request from a second leader in this replica's own term. */
    if (replica->state != REPLICA_LEADER || request->sent_term != replica->term) {
        replica_send_message(replica, peer_id, &result);
    }
}

/* ---- follower ---- */

static void request_read_index(struct replica *replica)
{
    const struct peer_message ask = {
        .type = PEER_READ_ASK,
        .sent_term = replica->term,
        .read_ask = {.round = replica->reads.number},
    };
    replica->reads.asked_ms = replica->now_ms;
    replica_send_message(replica, replica->leader_id, &ask);
}

static bool is_voter(const struct replica *replica)
{
    uint64_t voters[LIMIT_NODES];
    size_t count = replica_voters(replica, voters);
    while (count > 0 && voters[count - 1] != replica->id) {
        count--;
    }
    return count > 0;
}

static void tick_as_follower(struct replica *replica)
{
    struct replica_reads *reads = &replica->reads;
    if (!reads->in_progress && reads->wanted) {
        start_queued_reads(replica);
        if (PLANTED(STANDBY_READS_LOCALLY) && !is_voter(replica)) {
            finish_confirmed_round(replica, replica->commit_index);
            return;
        }
        reads->number++;
        request_read_index(replica);
    } else if (reads->in_progress && is_resend_due(replica)) {
        request_read_index(replica);
    }
}

/*
 * Advances a follower's commit index to a read index from the leader, if the log is known to match
 * the leader's up to that index. Otherwise the read might wait for the next heartbeat.
 *
 * An entry must not be applied before libraft knows that it is committed (snapshot.c). The index is
 * therefore fed to libraft as a synthetic empty append from the leader, and libraft's reply is
 * discarded. The function needs the entry at `index` from the in-memory tail of the log. During a
 * snapshot install that tail is empty, so the function does nothing.
 */
static bool feed_commit(struct replica *replica, uint64_t index, struct error *error)
{
    const struct entry *entry = tail_get(&replica->tail, index);
    /* Do nothing unless the log is known to match the current leader's up to `index`, that index is
     * not committed here yet, and its entry is in memory. */
    if (replica->matched_term != replica->term || index > replica->matched_index ||
        index <= replica->commit_index || entry == NULL) {
        return true;
    }
    if (PLANTED(READ_ANSWER_UNTOLD)) {
        replica->commit_index = index;
        return true;
    }
    struct raft_message message = {
        .type = RAFT_APPEND_ENTRIES,
        .append_entries =
            {
                .term = replica->term,
                .prev_log_index = index,
                .prev_log_term = entry->term,
                .leader_commit = index,
            },
    };
    replica->discard_messages = true;
    bool fed = replica_feed_message(replica, replica->leader_id, &message, NULL, 0, error);
    replica->discard_messages = false;
    return fed;
}

bool replica_receive_read_answer(struct replica *replica, uint64_t peer_id,
                                 const struct peer_message *answer, struct error *error)
{
    struct replica_reads *reads = &replica->reads;
    uint64_t index = answer->read_answer.index;
    if (!reads->in_progress || peer_id != replica->leader_id ||
        answer->read_answer.round != reads->number) {
        return true;
    }
    if (!feed_commit(replica, index, error)) {
        return false;
    }
    replica_note_round_trip(replica);
    finish_confirmed_round(replica, index);
    return true;
}

/* ---- leader and follower ---- */

void replica_reads_tick(struct replica *replica)
{
    if (replica->state == REPLICA_LEADER) {
        tick_as_leader(replica);
    } else if (replica->leader_id != 0) {
        tick_as_follower(replica);
    }
}

uint64_t replica_reads_next_ms(const struct replica *replica)
{
    const struct replica_reads *reads = &replica->reads;
    bool leads = replica->state == REPLICA_LEADER;
    bool can_send = leads ? replica_barrier_is_applied(replica) : replica->leader_id != 0;
    if (!can_send) {
        return UINT64_MAX;
    }
    if (reads->in_progress) {
        return reads->asked_ms + replica->heartbeat_ms;
    }
    bool has_waiting_reads = leads ? has_queued_reads(replica) : reads->wanted;
    return has_waiting_reads ? replica->now_ms : UINT64_MAX;
}

void replica_reads_fail(struct replica *replica)
{
    struct replica_reads *reads = &replica->reads;
    /* Local reads may be waiting in two rounds: the one in flight and the next. 0 means none. */
    uint64_t own_round = reads->in_progress ? reads->own_round : 0;
    uint64_t next_round = reads->wanted ? reads->next_round++ : 0;
    reads->in_progress = false;
    reads->wanted = false;
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        replica->peers[i].read_queued = 0;
        replica->peers[i].read_in_flight = 0;
    }
    if (own_round != 0) {
        replica->env.read_failed(replica->env.context, own_round);
    }
    if (next_round != 0) {
        replica->env.read_failed(replica->env.context, next_round);
    }
}
