/* leadership.c - see leadership.h. */
#include "leadership.h"

#include <inttypes.h>

#include "base/planted.h"
#include "core_private.h"

/* The client port must be unreachable for this many stall timeouts. If all ports close or open at
 * once, the probes notice that up to a probe's timeout and two intervals apart. */
#define UNREACHABLE_TIMEOUTS 2
/* Election timeouts between attempts to step down. Each attempt delays commands. */
#define RETRY_TIMEOUTS 10

/* ---- choosing the target ---- */

/* What counts against a successor. Each drawback outweighs all those before it. Wrong records weigh
 * least, because a voter with one of the others cannot serve at all. */
enum drawback {
    WRONG_RECORDS = 1 << 0,
    NEEDS_SNAPSHOT = 1 << 1,
    LOW_DISK = 1 << 2,
    CLOSED_PORT = 1 << 3,
    UNFIT = 1 << 4,
};

bool leadership_needs_snapshot(const struct core *core, uint64_t id)
{
    struct replica_status status;
    replica_status_get(core->replica, &status);
    return replica_match_index(core->replica, id) + 1 < status.first_index;
}

static unsigned drawbacks_of(const struct core *core, uint64_t id)
{
    struct error ignored;
    return (fitness_has_mismatch(core, id) ? WRONG_RECORDS : 0) |
           (leadership_needs_snapshot(core, id) ? NEEDS_SNAPSHOT : 0) |
           (contacts_disk(&core->contacts, id) == PEER_DISK_LOW ? LOW_DISK : 0) |
           (fitness_reachability(core, id) == UNREACHABLE ? CLOSED_PORT : 0) |
           (fitness_may_lead(core, id, &ignored) ? 0 : UNFIT);
}

uint64_t leadership_best_successor(const struct core *core,
                                   bool (*is_candidate)(const struct core *core, uint64_t id),
                                   uint64_t (*progress_of)(const struct core *core, uint64_t id))
{
    struct replica_member members[LIMIT_NODES];
    const struct contacts_view view = core_contacts_view(core, members);
    uint64_t best = 0;
    unsigned best_drawbacks = 0;
    for (size_t i = 0; i < view.member_count; i++) {
        uint64_t id = members[i].id;
        if (id == core->config.id || members[i].role != REPLICA_VOTER ||
            !contacts_is_reachable(&core->contacts, &view, id) ||
            (is_candidate != NULL && !is_candidate(core, id))) {
            continue;
        }
        unsigned drawbacks = drawbacks_of(core, id);
        if (best == 0 || drawbacks < best_drawbacks ||
            (drawbacks == best_drawbacks && progress_of(core, id) > progress_of(core, best))) {
            best = id;
            best_drawbacks = drawbacks;
        }
    }
    return best;
}

/* If all voters are unfit, returns one of them, so that the refusal can say why. */
static uint64_t target_of(const struct core *core, uint64_t requested)
{
    return requested != 0 ? requested : leadership_best_successor(core, NULL, fitness_progress);
}

/* Returns false, and sets `why`, if the voter has wrong records and another has no drawback. */
static bool check_records(const struct core *core, uint64_t id, struct error *why)
{
    if (!fitness_has_mismatch(core, id)) {
        return true;
    }
    uint64_t best = target_of(core, 0);
    return best == 0 || drawbacks_of(core, best) != 0 ||
           error_set(why,
                     "node %" PRIu64 " cannot lead, because its records do not match their "
                     "digest. Choose node %" PRIu64 ", or wait for the repair",
                     id, best);
}

bool core_successor_has_space(const struct core *core, uint64_t to, struct error *why)
{
    uint64_t id = target_of(core, to);
    return contacts_disk(&core->contacts, id) != PEER_DISK_LOW ||
           error_set(why,
                     "node %" PRIu64 " has less free disk space than its reserve, and as the "
                     "leader it would refuse all commands; free some space there first",
                     id);
}

bool core_transfer_leadership(struct core *core, uint64_t to, bool *accepted, struct error *why,
                              struct error *error)
{
    uint64_t id = target_of(core, to);
    uint64_t now_ms = core_now_ms(core);
    if (!fitness_may_lead(core, id, why) || !check_records(core, id, why)) {
        *accepted = false;
        return core_checked(core, true, error);
    }
    /* An ordinary transfer waits until this node has applied its log. */
    bool ok = fitness_state_stalled_ms(core) != 0
                  ? replica_abdicate(core->replica, id, now_ms, accepted, why, error)
                  : replica_transfer_leadership(core->replica, id, now_ms, accepted, why, error);
    return core_checked(core, ok, error);
}

/* ---- stepping down ---- */

/* Returns true if this node's client port has long been unreachable while another voter's was
 * reachable. Tracked in every role, so that a node that is elected with a closed port steps down at
 * once. */
static bool is_port_at_fault(struct core *core, uint64_t now_ms)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    bool is_at_fault = false;
    if (fitness_reachability(core, core->config.id) == UNREACHABLE) {
        for (size_t i = 0; i < count; i++) {
            is_at_fault |= fitness_reachability(core, members[i].id) == REACHABLE;
        }
    }
    if (!is_at_fault || core->leadership.port_ok_ms == 0) {
        core->leadership.port_ok_ms = now_ms;
    }
    return now_ms - core->leadership.port_ok_ms >=
           UNREACHABLE_TIMEOUTS * replica_stall_timeout_ms(core->replica);
}

/* An attempt counts as a step-down only if it ends the leadership. */
static void note_outcome(struct core *core, const struct replica_status *status, uint64_t now_ms)
{
    struct leadership *leadership = &core->leadership;
    bool still_leads = core_leads(core) && core->term == leadership->attempt_term;
    if (leadership->attempt_term == 0 || (still_leads && status->transferring_to != 0)) {
        return;
    }
    leadership->attempt_term = 0;
    if (!still_leads) {
        core->fitness.last_step_down = leadership->attempt;
        core->fitness.last_step_down.at_ms = now_ms;
        leadership->state_step_downs += leadership->attempt.reason == STEP_DOWN_STATE;
    }
}

static bool is_recent(const struct step_down *event, uint64_t now_ms, uint64_t span_ms)
{
    return event->reason != STEP_DOWN_NONE && now_ms - event->at_ms < span_ms;
}

static bool may_step_down(const struct core *core, enum step_down_reason reason, uint64_t now_ms)
{
    const struct step_down *last = &core->fitness.last_step_down;
    /* An election ignores client ports, so it can bring back the node that has just given way. */
    bool is_same_port = reason == STEP_DOWN_PORT && last->reason == STEP_DOWN_PORT &&
                        last->node_id == core->config.id;
    return is_same_port || !is_recent(last, now_ms, STEP_DOWN_GAP_MS);
}

static uint64_t reported_applied_index(const struct core *core, uint64_t id)
{
    const struct peer_fitness *report = fitness_of(core, id);
    return report != NULL ? report->applied_index : 0;
}

static bool has_open_port(const struct core *core, uint64_t id)
{
    return fitness_reachability(core, id) == REACHABLE;
}

static void step_down(struct core *core, enum step_down_reason reason)
{
    /* The voter that has applied the most is the least likely to stall next. One that sends no
     * reports comes last among equals, because it may be halted. */
    uint64_t to = leadership_best_successor(core, reason == STEP_DOWN_PORT ? has_open_port : NULL,
                                            reported_applied_index);
    if (to == 0 || contacts_disk(&core->contacts, to) == PEER_DISK_LOW) {
        return;
    }
    uint64_t now_ms = core_now_ms(core);
    struct error why; /* a refused transfer is tried again in the next upkeep */
    struct error error;
    bool accepted;
    if (!core_transfer_leadership(core, to, &accepted, &why, &error)) {
        core_fail(core, &error);
    } else if (accepted) {
        core->leadership.attempt = (struct step_down){reason, core->config.id, now_ms};
        core->leadership.attempt_term = core->term;
    }
}

void leadership_upkeep(struct core *core)
{
    uint64_t now_ms = core_now_ms(core);
    struct replica_status status;
    replica_status_get(core->replica, &status);
    note_outcome(core, &status, now_ms);
    bool is_unreachable = is_port_at_fault(core, now_ms);
    if (!core_leads(core) ||
        is_recent(&core->leadership.attempt, now_ms,
                  (uint64_t)RETRY_TIMEOUTS * core->config.election_timeout_ms)) {
        return;
    }
    if (fitness_state_stalled_ms(core) != 0 && may_step_down(core, STEP_DOWN_STATE, now_ms) &&
        !PLANTED(STALLED_STATE_LEADS_ON)) {
        step_down(core, STEP_DOWN_STATE);
    } else if (is_unreachable && may_step_down(core, STEP_DOWN_PORT, now_ms)) {
        step_down(core, STEP_DOWN_PORT);
    }
}
