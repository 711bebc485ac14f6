/*
 * repair_leader.c - transfers leadership away from a leader whose state is damaged.
 *
 * The leader transfers leadership in four cases:
 * - It is halted and cannot apply entries.
 * - Its records do not match their digest, so its verdicts may be wrong, and a voter is sound.
 * - It is about to install a "staged copy", which is an intact state fetched from another node. If
 *   it stayed the leader, clients would wait while the copy catches up with the log.
 * - A follower needs a snapshot, which a damaged leader must not send, and no copy is being
 *   fetched.
 *
 * Otherwise it remains the leader. Damaged files that have not halted the node therefore do not
 * reduce availability, and neither does a mismatch that all members share.
 */
#include "base/planted.h"
#include "core/core_private.h"
#include "repair_internal.h"

/* The next three durations are counted in election timeouts. */
#define STAGED_COPY_MAX_WAIT 4 /* maximum time that a staged copy waits for a new leader */
/* After this leader has refused to send a snapshot, it tries for this long to transfer leadership.
 * If the follower still needs the snapshot, Raft requests it again within this time. */
#define SNAPSHOT_REQUEST_LIFETIME 8
/* Minimum gap between leadership transfers made for a follower that needs a snapshot, or for a
 * mismatch within one term. Each transfer delays commands. */
#define MIN_TRANSFER_GAP 10

static_assert(SNAPSHOT_REQUEST_LIFETIME > REPLICA_OFFER_ELECTION_TIMEOUTS,
              "a snapshot request must outlast the offer interval");

static uint64_t election_timeouts_ms(const struct core *core, unsigned count)
{
    return (uint64_t)count * core->config.election_timeout_ms;
}

void repair_note_refused_snapshot(struct core *core)
{
    core->repair.refused_snapshot_ms = core_now_ms(core);
}

static bool was_tried(const struct repair *repair, uint64_t id)
{
    for (size_t i = 0; i < repair->tried_count; i++) {
        if (repair->tried[i] == id) {
            return true;
        }
    }
    return false;
}

/* Returns true if the voter would be a better leader than one with a mismatch. A voter with a low
 * disk or a closed client port would only hand leadership back. */
static bool is_improvement(const struct core *core, uint64_t id)
{
    return repair_seems_sound(core, id) && contacts_disk(&core->contacts, id) != PEER_DISK_LOW &&
           fitness_reachability(core, id) != UNREACHABLE;
}

/* Returns true if the voter may become the successor. It must not report that it is unfit.
 * Unless the leader is halted, the voter also must not be known to be damaged, and must not need a
 * snapshot. */
static bool is_candidate(const struct core *core, uint64_t id)
{
    struct error ignored;
    /* Wrong verdicts are worse than the pause in which this leader installs its copy. */
    bool is_worse = core->repair.staged_ms != 0 && repair_knows_mismatch(core, id);
    return fitness_may_lead(core, id, &ignored) &&
           (core_is_halted(core) || (repair_answer_of(core, id) != REPAIR_DAMAGED && !is_worse &&
                                     (!damage_is_mismatch(core) || is_improvement(core, id)) &&
                                     !leadership_needs_snapshot(core, id)));
}

static bool is_untried_candidate(const struct core *core, uint64_t id)
{
    return is_candidate(core, id) && !was_tried(&core->repair, id);
}

static uint64_t best_successor(const struct core *core, bool must_be_untried)
{
    return leadership_best_successor(core, must_be_untried ? is_untried_candidate : is_candidate,
                                     fitness_progress);
}

/* Chooses the next target, and starts over once all have been tried. Targets rotate because a
 * voter may ignore the transfer before it has reported that it is unfit. */
static uint64_t choose_successor(struct core *core)
{
    struct repair *repair = &core->repair;
    if (repair->tried_term != core->term || repair->tried_count == LIMIT_NODES ||
        best_successor(core, true) == 0) {
        repair->tried_term = core->term;
        repair->tried_count = 0;
    }
    return best_successor(core, true);
}

bool repair_has_sound_successor(const struct core *core)
{
    return core_leads(core) && damage_is_mismatch(core) && best_successor(core, false) != 0;
}

bool repair_postpones_switch(struct core *core)
{
    struct repair *repair = &core->repair;
    if (repair->staged_ms == 0) {
        repair->staged_ms = core_now_ms(core);
    }
    return core_leads(core) && !core_is_halted(core) && choose_successor(core) != 0 &&
           core_now_ms(core) - repair->staged_ms < election_timeouts_ms(core, STAGED_COPY_MAX_WAIT);
}

/* Returns true if leadership should move because this leader recently had to refuse a follower a
 * snapshot. Returns false during the pause after a transfer, and while a copy is being fetched. */
static bool blocks_a_follower(const struct core *core)
{
    const struct repair *repair = &core->repair;
    uint64_t now_ms = core_now_ms(core);
    return repair->refused_snapshot_ms != 0 && now_ms >= repair->next_transfer_ms &&
           now_ms - repair->refused_snapshot_ms <
               election_timeouts_ms(core, SNAPSHOT_REQUEST_LIFETIME) &&
           fetching_is_idle(core->fetching);
}

void repair_leader_upkeep(struct core *core)
{
    struct repair *repair = &core->repair;
    struct replica_status status;
    replica_status_get(core->replica, &status);
    bool may_retry =
        repair->transfer_term != core->term || core_now_ms(core) >= repair->next_transfer_ms;
    bool is_due = core_is_halted(core) || repair->staged_ms != 0 || blocks_a_follower(core) ||
                  (damage_is_mismatch(core) && may_retry);
    if (!core_leads(core) || status.transferring_to != 0 || PLANTED(HALTED_LEADS_ON) || !is_due) {
        return;
    }
    uint64_t to = choose_successor(core);
    if (to == 0) {
        return;
    }
    repair->tried[repair->tried_count++] = to;
    struct error why; /* ignored; a voter that lags too much is retried in the next rotation */
    struct error error;
    bool accepted;
    /* The barrier is the first entry of this leader's term. A normal transfer waits for the
     * barrier, which may never be committed. So until the barrier is applied, use replica_abdicate,
     * which does not wait for it. That is safe, because no client is waiting for a result yet. */
    bool ok = status.barrier_applied
                  ? core_transfer_leadership(core, to, &accepted, &why, &error)
                  : replica_abdicate(core->replica, to, core_now_ms(core), &accepted, &why, &error);
    if (!ok) {
        core_fail(core, &error);
    } else if (accepted) {
        repair->transfer_term = core->term;
        repair->next_transfer_ms = core_now_ms(core) + election_timeouts_ms(core, MIN_TRANSFER_GAP);
    }
}
