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
/* A stall is reported after this many stall timeouts, so that a cluster of slow disks stays
 * healthy. */
#define REPORT_TIMEOUTS 3

static uint64_t stall_timeout_ms(const struct replica *replica)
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
    return ms >= REPORT_TIMEOUTS * stall_timeout_ms(replica) ? ms : 0;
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
    uint64_t max_ms = MAX_WAIT_TIMEOUTS * stall_timeout_ms(replica);
    uint64_t deadline_ms = replica->now_ms + (wait_ms < max_ms ? wait_ms : max_ms);
    if (deadline_ms > replica->stall.deadline_ms) {
        replica->stall.deadline_ms = deadline_ms;
    }
}

void replica_stall_tick(struct replica *replica)
{
    struct replica_stall *stall = &replica->stall;
    /* The commit index exceeds the durable index only if the followers alone are a quorum. */
    if (replica->state != REPLICA_LEADER || replica_is_resigning(replica) ||
        replica->commit_index <= replica->durable_index) {
        stall->awaited_index = 0;
        stall->deadline_ms = 0;
        return;
    }
    if (stall->awaited_index <= replica->durable_index) {
        stall->awaited_index = replica->commit_index;
        extend_deadline(replica, stall_timeout_ms(replica));
    }
    if (stall->commit_index < replica->commit_index) {
        extend_deadline(replica, SLOWER_FACTOR * followers_ms(replica));
        stall->commit_index = replica->commit_index;
    }
    /* If later entries are uncommitted, the followers have stalled too, as on a shared disk. */
    if (replica->now_ms >= stall->deadline_ms && replica->commit_index == replica->last_index &&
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
           (pending_ms(replica) >= stall_timeout_ms(replica) &&
            may_change_term_or_vote(replica, message) && !PLANTED(STALLED_STORES_TERM));
}
