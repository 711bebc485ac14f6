/*
 * stall.c - keeps a replica with a stalled or slow disk from stopping the cluster (rule 17 in
 * docs/internals/replication.md).
 *
 * A leader applies only what its own disk has, so its disk delays every command. It cannot transfer
 * leadership either, because that waits for its log. Instead it "resigns": it stops sending and
 * receiving messages. The followers then elect another leader, and libraft steps down for lack of a
 * quorum, without a write.
 *
 * This file only drops messages and delays campaigns. Raft tolerates both, so a wrong decision
 * cannot affect safety.
 */
#include "base/planted.h"
#include "replica_internal.h"

/* A leader waits this many times as long as its followers took. Equally slow disks can differ by a
 * few syncs, because their batches and segments begin at different times. */
#define SLOWER_FACTOR 4
/* The longest such wait, in stall timeouts. The followers may have been absent rather than slow. */
#define MAX_WAIT_TIMEOUTS 10

uint64_t replica_stall_timeout_ms(const struct replica *replica)
{
    return replica->election_timeout_ms > REPLICA_STALL_MS ? replica->election_timeout_ms
                                                           : REPLICA_STALL_MS;
}

/* Returns how long a write has been pending without any write completing. */
static uint64_t pending_ms(const struct replica *replica)
{
    if (replica->write_count == 0) {
        return 0;
    }
    uint64_t queued_ms = replica->writes[replica->write_head].queued_ms;
    uint64_t written_ms = replica->stall.written_ms;
    return replica->now_ms - (queued_ms > written_ms ? queued_ms : written_ms);
}

uint64_t replica_stalled_ms(const struct replica *replica)
{
    uint64_t ms = pending_ms(replica);
    return ms >= REPLICA_STALLED_TIMEOUTS * replica_stall_timeout_ms(replica) ? ms : 0;
}

void replica_stall_written(struct replica *replica)
{
    replica->stall.write_ms = pending_ms(replica);
    replica->stall.written_ms = replica->now_ms;
}

uint64_t replica_write_ms(const struct replica *replica)
{
    uint64_t ms = pending_ms(replica);
    return ms > replica->stall.write_ms ? ms : replica->stall.write_ms;
}

void replica_set_fitness(struct replica *replica, const struct replica_fitness *fitness)
{
    replica->stall.fitness = *fitness;
}

enum peer_condition replica_condition(const struct replica *replica)
{
    if (replica->abstains || replica_has_lost_entries(replica)) {
        return PEER_ABSTAINING;
    }
    if (replica->is_halted) {
        return PEER_HALTED;
    }
    if (replica_stalled_ms(replica) != 0) {
        return PEER_LOG_STALLED;
    }
    return replica->stall.fitness.is_state_stalled ? PEER_STATE_STALLED : PEER_FIT;
}

uint64_t replica_resignations(const struct replica *replica)
{
    return replica->stall.resignations;
}

bool replica_is_resigning(const struct replica *replica)
{
    return replica->state == REPLICA_LEADER && replica->stall.resigned_term == replica->term;
}

bool replica_resigned_recently(const struct replica *replica)
{
    return replica->stall.resigned_term != 0 &&
           replica->now_ms - replica->stall.resigned_ms < REPLICA_RESIGNED_MS;
}

/* Returns how long the followers took for the slowest entry that they have committed since the last
 * tick. */
static uint64_t followers_ms(const struct replica *replica)
{
    for (size_t i = 0; i < replica->write_count; i++) {
        const struct replica_write *write =
            &replica->writes[(replica->write_head + i) % LIMIT_LOG_WRITES];
        if (write->last_index > replica->stall.commit_index) {
            return replica->now_ms - write->queued_ms;
        }
    }
    return 0;
}

static void extend_deadline(struct replica *replica, uint64_t wait_ms)
{
    uint64_t max_ms = MAX_WAIT_TIMEOUTS * replica_stall_timeout_ms(replica);
    uint64_t deadline_ms = replica->now_ms + (wait_ms < max_ms ? wait_ms : max_ms);
    if (deadline_ms > replica->stall.deadline_ms) {
        replica->stall.deadline_ms = deadline_ms;
    }
}

/* Returns true if the followers alone have committed the whole log, and this leader is late. */
static bool is_behind_its_followers(struct replica *replica)
{
    struct replica_stall *stall = &replica->stall;
    /* The commit index exceeds the durable index only if the followers alone are a quorum. */
    if (replica->commit_index <= replica->durable_index) {
        stall->awaited_index = 0;
        stall->deadline_ms = 0;
        return false;
    }
    if (stall->awaited_index <= replica->durable_index) {
        stall->awaited_index = replica->commit_index;
        extend_deadline(replica, replica_stall_timeout_ms(replica));
    }
    if (stall->commit_index < replica->commit_index) {
        extend_deadline(replica, SLOWER_FACTOR * followers_ms(replica));
        stall->commit_index = replica->commit_index;
    }
    /* If later entries are uncommitted, the followers have stalled too, as on a shared disk. */
    return replica->now_ms >= stall->deadline_ms && replica->commit_index == replica->last_index;
}

/* Returns true if the log is stalled, and the other voters could do without this leader even though
 * they are behind. That must hold for a stall timeout, because nodes on a shared disk stall and
 * recover at slightly different times. */
static bool is_stalled_beside_fit_quorum(struct replica *replica)
{
    struct replica_stall *stall = &replica->stall;
    uint64_t timeout_ms = replica_stall_timeout_ms(replica);
    uint64_t ms = pending_ms(replica);
    bool is_much_slower = ms / SLOWER_FACTOR >= stall->fitness.quorum_write_ms ||
                          ms >= MAX_WAIT_TIMEOUTS * timeout_ms;
    if (!stall->fitness.has_fit_quorum || !is_much_slower) {
        stall->no_faster_quorum_ms = replica->now_ms;
    }
    return replica_stalled_ms(replica) != 0 &&
           replica->now_ms - stall->no_faster_quorum_ms >= timeout_ms &&
           !PLANTED(STALLED_AWAITS_LAGGARD);
}

void replica_stall_tick(struct replica *replica)
{
    struct replica_stall *stall = &replica->stall;
    if (replica->state != REPLICA_LEADER || replica_is_resigning(replica)) {
        stall->awaited_index = 0;
        stall->deadline_ms = 0;
        stall->no_faster_quorum_ms = replica->now_ms;
        return;
    }
    if ((is_behind_its_followers(replica) || is_stalled_beside_fit_quorum(replica)) &&
        !PLANTED(STALLED_LEADS_ON)) {
        stall->resigned_term = replica->term;
        stall->resigned_ms = replica->now_ms;
        stall->resignations++;
    }
}

static bool may_change_term_or_vote(const struct replica *replica,
                                    const struct peer_message *message)
{
    switch (message->type) {
    case PEER_REQUEST_VOTE: /* including a pre-vote, which promises a vote */
    case PEER_REQUEST_VOTE_RESULT:
    case PEER_TIMEOUT_NOW:
        return true;
    case PEER_APPEND_ENTRIES:
        return message->append_entries.term > replica->term;
    case PEER_APPEND_ENTRIES_RESULT:
        return message->append_entries_result.term > replica->term;
    case PEER_INSTALL_SNAPSHOT:
        return message->install_snapshot.term > replica->term;
    default:
        return false;
    }
}

bool replica_stall_drops(const struct replica *replica, const struct peer_message *message)
{
    /* The term and vote are synced on the event loop (rule 3). On a stalled disk, that would block
     * the node, which could then neither refuse calls nor report the stall. */
    return replica_is_resigning(replica) ||
           (pending_ms(replica) >= replica_stall_timeout_ms(replica) &&
            may_change_term_or_vote(replica, message) && !PLANTED(STALLED_STORES_TERM));
}
