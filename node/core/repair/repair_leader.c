/*
 * repair_leader.c - a leader whose state is damaged transfers its leadership
 *   - at once, if it cannot apply;
 *   - before the switch to its staged copy, so that clients do not wait while it catches up;
 *   - when a follower needs a snapshot, which it must not give, and no repair is under way.
 * Otherwise it goes on leading: damage that only a scan has found costs no availability.
 */
#include "base/planted.h"
#include "repair_internal.h"

/* In election timeouts. */
#define SWITCH_PATIENCE   4  /* a staged copy waits so long for the transfer */
#define SNAPSHOT_INTEREST 8  /* a follower that needs a snapshot says so at least this often */
#define SNAPSHOT_PAUSE    10 /* between transfers for its sake, each of which delays commands */

_Static_assert(SNAPSHOT_INTEREST > REPLICA_OFFER_ELECTION_TIMEOUTS, "or the need is forgotten");

static uint64_t timeouts_ms(const struct core *core, unsigned count)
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

/* A leader that still serves only gives way to a voter that seems able to do better. */
static bool is_candidate(const struct core *core, uint64_t id)
{
    struct replica_status status;
    replica_status_get(core->replica, &status);
    return core_is_halted(core) ||
           (repair_answer_of(core, id) != REPAIR_DAMAGED &&
            replica_match_index(core->replica, id) + 1 >= status.first_index);
}

/* Of the reachable voters that have not been tried, the one with the longest log; 0: none. */
static uint64_t untried_successor(const struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    const struct contacts_view view = core_contacts_view(core, members);
    uint64_t best = 0;
    for (size_t i = 0; i < view.member_count; i++) {
        uint64_t id = members[i].id;
        if (id != core->config.id && members[i].role == REPLICA_VOTER &&
            contacts_is_heard(&core->contacts, &view, id) && is_candidate(core, id) &&
            !was_tried(&core->repair, id) &&
            (best == 0 ||
             replica_match_index(core->replica, id) > replica_match_index(core->replica, best))) {
            best = id;
        }
    }
    return best;
}

/* Every voter gets its turn: one that cannot apply either ignores the transfer. */
static uint64_t choose_successor(struct core *core)
{
    struct repair *repair = &core->repair;
    if (repair->tried_term != core->term || repair->tried_count == LIMIT_NODES ||
        untried_successor(core) == 0) {
        repair->tried_term = core->term;
        repair->tried_count = 0;
    }
    return untried_successor(core);
}

bool repair_postpones_switch(struct core *core)
{
    struct repair *repair = &core->repair;
    if (repair->staged_ms == 0) {
        repair->staged_ms = core_now_ms(core);
    }
    return core_leads(core) && !core_is_halted(core) && choose_successor(core) != 0 &&
           core_now_ms(core) - repair->staged_ms < timeouts_ms(core, SWITCH_PATIENCE);
}

static bool blocks_a_follower(const struct core *core)
{
    const struct repair *repair = &core->repair;
    uint64_t now_ms = core_now_ms(core);
    return repair->refused_snapshot_ms != 0 && now_ms >= repair->next_transfer_ms &&
           now_ms - repair->refused_snapshot_ms < timeouts_ms(core, SNAPSHOT_INTEREST) &&
           fetching_is_idle(core->fetching);
}

void repair_leader_upkeep(struct core *core)
{
    struct repair *repair = &core->repair;
    struct replica_status status;
    replica_status_get(core->replica, &status);
    if (!core_leads(core) || status.transferring_to != 0 || PLANTED(HALTED_LEADS_ON) ||
        !(core_is_halted(core) || repair->staged_ms != 0 || blocks_a_follower(core))) {
        return;
    }
    uint64_t to = choose_successor(core);
    if (to == 0) {
        return;
    }
    repair->tried[repair->tried_count++] = to;
    struct error why; /* a voter that lags too much is tried again in its next turn */
    struct error error;
    bool accepted;
    /* Without an applied barrier no client waits here, and the barrier may never be committed. */
    bool ok = status.barrier_applied
                  ? core_transfer_leadership(core, to, &accepted, &why, &error)
                  : replica_abdicate(core->replica, to, core_now_ms(core), &accepted, &why, &error);
    if (!ok) {
        core_fail(core, &error);
    } else if (accepted) {
        repair->next_transfer_ms = core_now_ms(core) + timeouts_ms(core, SNAPSHOT_PAUSE);
    }
}
