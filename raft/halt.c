/*
 * halt.c - halts a replica whose state machine is damaged, and resumes it on a copy of another
 * member's state (docs/internals/repair.md).
 *
 * The log, term and vote are intact, so a halted replica still acknowledges entries and votes. It
 * cannot serve requests as leader, but it may be the only member whose log is complete enough to
 * win an election. It therefore still campaigns, after a delay. If it wins, the code that runs the
 * replica transfers leadership with replica_abdicate.
 */
#include <assert.h>

#include "base/planted.h"
#include "replica_internal.h"

void replica_halt(struct replica *replica, bool may_vote)
{
    replica->is_halted = true;
    replica->abstains = !may_vote || PLANTED(HALTED_IS_SILENT);
    /* Turn any leadership transfer in progress into an abdication, which does not wait for entries
     * to be applied. */
    replica->transfer.is_abdication = replica->transfer.to != 0;
}

void replica_end_halt(struct replica *replica)
{
    replica->is_halted = false;
    replica->abstains = false;
    entry_release(replica->applying); /* the entry whose background apply failed */
    replica->applying = NULL;
}

bool replica_avoids_leadership(const struct replica *replica)
{
    /* It is futile to wait for a candidate whose log is too short to get this replica's vote. */
    bool yields = replica->stall.fitness.has_backlog &&
                  replica->stall.shorter_candidate_ms <= replica->leader_contact_ms;
    return replica->is_halted || replica->stall.fitness.is_state_stalled || yields ||
           replica_resigned_recently(replica);
}

bool replica_postpones_campaign(const struct replica *replica)
{
    if (!replica_avoids_leadership(replica) || replica->state != REPLICA_FOLLOWER) {
        return false;
    }
    if (replica->abstains || PLANTED(HALTED_NEVER_CAMPAIGNS)) {
        return true;
    }
    /* The delay counts from the latest of three times: the last contact with a leader, this
     * replica's start, and the end of its own leadership. */
    uint64_t since_ms = replica->leader_contact_ms > replica->last_led_ms
                            ? replica->leader_contact_ms
                            : replica->last_led_ms;
    uint64_t delay_ms = REPLICA_HALTED_ELECTION_TIMEOUTS * (uint64_t)replica->election_timeout_ms;
    return replica->now_ms - since_ms < delay_ms && !PLANTED(HALTED_CAMPAIGNS_EARLY);
}

/*
 * `copy` describes a state received from another member. Returns true if the last entry that this
 * state has applied is known to be committed.
 *
 * Normally that requires the local commit index to reach the entry. A replica that abstains from
 * voting cannot wait for that: without its vote there may be no leader to advance the commit index.
 * Such a replica relies on the copy's sender, which applied the entry and so knew it to be
 * committed. The replica's own term must first have reached copy->sender_term. From then on,
 * nothing can replace the entry: leaders of that term or a later one keep it, and the replica
 * rejects leaders of earlier terms.
 */
static bool is_known_committed(const struct replica *replica, const struct replica_copy *copy)
{
    return copy->index <= replica->commit_index ||
           (replica->abstains && copy->sender_term <= replica->term);
}

bool replica_check_copy(struct replica *replica, const struct replica_copy *copy,
                        enum replica_fit *fit, struct error *error)
{
    assert(replica->started && !replica->in_call);
    if (copy->index == 0 || copy->index < replica->snapshot.index) {
        *fit = PLANTED(REPAIR_TOO_OLD) ? REPLICA_COPY_FITS : REPLICA_COPY_UNUSABLE;
        return true;
    }
    if (replica->install.in_progress || copy->index > replica->durable_index ||
        !is_known_committed(replica, copy)) {
        *fit = PLANTED(REPAIR_AHEAD_OF_LOG) ? REPLICA_COPY_FITS : REPLICA_COPY_IS_AHEAD;
        return true;
    }
    /* The copy matches the local log if the log has the same term at the copy's last index. If that
     * index is the snapshot's index, the snapshot supplies the term. */
    uint64_t term = replica->snapshot.term;
    if (copy->index > replica->snapshot.index &&
        !replica_term_of(replica, copy->index, &term, error)) {
        return false;
    }
    *fit = term == copy->term ? REPLICA_COPY_FITS : REPLICA_COPY_UNUSABLE;
    return true;
}

bool replica_resume(struct replica *replica, const struct replica_copy *copy, uint64_t now_ms,
                    struct error *error)
{
    assert(replica->is_halted && !replica->install.in_progress);
    if (!replica_call_begin(replica, now_ms, error)) {
        return false;
    }
    replica_end_halt(replica);
    replica->applied_index = copy->index;
    replica->applied_term = copy->term;
    if (copy->index > replica->commit_index) {
        replica->commit_index = copy->index;
    }
    if (replica->state == REPLICA_LEADER) {
        /* Like a new leader, start with nothing in flight, and serve requests only once the whole
         * log is applied. */
        replica->own_first_index = replica->last_index + 1;
        replica->inflight_bytes = 0;
        replica->barrier_index = replica->last_index;
    }
    return replica_call_end(replica, true, error);
}

void replica_discard_entries(struct replica *replica, uint64_t up_to)
{
    replica->discarded_index = up_to;
}
