/* leadership.c - see leadership.h. */
#include "leadership.h"

#include <inttypes.h>

#include "base/planted.h"
#include "core.h"

/* The client port must be unreachable for this many stall timeouts. If all ports close or open at
 * once, the probes notice that up to a probe's timeout and two intervals apart. */
#define UNREACHABLE_TIMEOUTS 2
/* Election timeouts between attempts to step down. Each attempt delays commands. */
#define RETRY_TIMEOUTS 10

/* ---- choosing the target ---- */

/* Each level accepts more voters than the one before. */
enum candidates { FIT_AND_REACHABLE, FIT_UNLESS_UNREACHABLE, FIT, ANY };

static bool is_candidate(const struct core *core, uint64_t id, enum candidates level)
{
    struct error ignored;
    if (level == ANY) {
        return true;
    }
    enum reachability port = fitness_reachability(core, id);
    return fitness_may_lead(core, id, &ignored) &&
           (level == FIT || port == REACHABLE ||
            (level == FIT_UNLESS_UNREACHABLE && port == REACHABILITY_UNKNOWN));
}

static uint64_t reported_applied_index(const struct core *core, uint64_t id)
{
    const struct peer_fitness *report = fitness_of(core, id);
    return report != NULL ? report->applied_index : 0;
}

/* Returns the best voter (contacts_successor) of the first level from `first` to `last` that has
 * one, or 0. */
static uint64_t choose(const struct core *core, enum candidates first, enum candidates last,
                       uint64_t (*progress_of)(const struct core *core, uint64_t id))
{
    uint64_t best = 0;
    for (enum candidates level = first; level <= last && best == 0; level++) {
        struct replica_member members[LIMIT_NODES];
        uint64_t progress[LIMIT_NODES];
        struct contacts_view view = core_contacts_view(core, members);
        size_t count = 0;
        for (size_t i = 0; i < view.member_count; i++) {
            if (is_candidate(core, members[i].id, level)) {
                progress[count] = progress_of(core, members[i].id);
                members[count++] = members[i];
            }
        }
        view.member_count = count;
        best = contacts_successor(&core->contacts, &view, progress);
    }
    return best;
}

/* If all voters are unfit, returns one of them, so that the refusal can say why. */
static uint64_t target_of(const struct core *core, uint64_t requested)
{
    return requested != 0 ? requested : choose(core, FIT_UNLESS_UNREACHABLE, ANY, fitness_progress);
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
    if (!fitness_may_lead(core, id, why)) {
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

static void step_down(struct core *core, enum step_down_reason reason)
{
    /* The voter that has applied the most is the least likely to stall next. One that sends no
     * reports comes last, because it may be halted. */
    uint64_t to = reason == STEP_DOWN_STATE
                      ? choose(core, FIT_UNLESS_UNREACHABLE, FIT, reported_applied_index)
                      : choose(core, FIT_AND_REACHABLE, FIT_AND_REACHABLE, reported_applied_index);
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
