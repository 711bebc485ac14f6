/* fitness.c - see fitness.h. */
#include "fitness.h"

#include <inttypes.h>

#include "base/planted.h"
#include "core_private.h"

/* Long enough for a member to apply a committed entry and to report that. */
#define COMMIT_SAMPLE_MS (UINT64_C(2) * FITNESS_REPORT_MS)

static uint64_t stalled_after_ms(const struct core *core)
{
    return REPLICA_STALLED_TIMEOUTS * replica_stall_timeout_ms(core->replica);
}

/* Stores the ids of all voters, including this node, and returns their number. */
static size_t list_voters(const struct core *core, uint64_t ids[LIMIT_NODES])
{
    struct replica_member members[LIMIT_NODES];
    size_t member_count = replica_members(core->replica, members, LIMIT_NODES);
    size_t count = 0;
    for (size_t i = 0; i < member_count; i++) {
        if (members[i].role == REPLICA_VOTER) {
            ids[count++] = members[i].id;
        }
    }
    return count;
}

/* ---- the other members ---- */

/* Returns the peer's slot, or else a free one, or else the one with the oldest report. */
static struct fitness_report *slot_for(struct fitness *fitness, uint64_t peer_id)
{
    struct fitness_report *oldest = &fitness->reports[0];
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        struct fitness_report *report = &fitness->reports[i];
        if (report->peer_id == peer_id || report->peer_id == 0) {
            return report;
        }
        if (report->received_ms < oldest->received_ms) {
            oldest = report;
        }
    }
    return oldest;
}

void fitness_receive(struct core *core, uint64_t peer_id, const struct peer_fitness *report)
{
    struct fitness *fitness = &core->fitness;
    uint64_t now_ms = core_now_ms(core);
    *slot_for(fitness, peer_id) = (struct fitness_report){peer_id, now_ms, *report};
    if (report->step_down_reason != STEP_DOWN_STATE && report->step_down_reason != STEP_DOWN_PORT) {
        return;
    }
    /* The monotonic clock may have started after the event. */
    uint64_t at_ms = now_ms > report->step_down_age_ms ? now_ms - report->step_down_age_ms : 0;
    if (at_ms > fitness->last_step_down.at_ms) {
        fitness->last_step_down =
            (struct step_down){(enum step_down_reason)report->step_down_reason, peer_id, at_ms};
    }
}

struct peer_probes *fitness_probes(struct core *core)
{
    return &core->fitness.probes;
}

const struct step_down *fitness_last_step_down(const struct core *core)
{
    return &core->fitness.last_step_down;
}

const struct peer_fitness *fitness_of(const struct core *core, uint64_t id)
{
    for (size_t i = 0; i < LIMIT_NODES && core->fitness.reports[i].peer_id != 0; i++) {
        const struct fitness_report *report = &core->fitness.reports[i];
        if (report->peer_id == id &&
            core_now_ms(core) - report->received_ms < replica_stall_timeout_ms(core->replica)) {
            return &report->content;
        }
    }
    return NULL;
}

static const char *describe_condition(uint32_t condition)
{
    switch (condition) {
    case PEER_LOG_STALLED:
        return "its log is stalled";
    case PEER_STATE_STALLED:
        return "its state is stalled";
    case PEER_HALTED:
        return "its state is damaged";
    case PEER_ABSTAINING:
        return "it does not vote until it is repaired";
    default:
        return "it reports a fault";
    }
}

bool fitness_may_lead(const struct core *core, uint64_t id, struct error *why)
{
    const struct peer_fitness *report = fitness_of(core, id);
    return report == NULL || report->condition == PEER_FIT ||
           error_set(why,
                     "node %" PRIu64 " cannot lead, because %s. Choose another voter, or see "
                     "holdfast cluster status",
                     id, describe_condition(report->condition));
}

bool fitness_has_mismatch(const struct core *core, uint64_t id)
{
    const struct peer_fitness *report = fitness_of(core, id);
    return report != NULL && report->has_mismatch;
}

uint64_t fitness_progress(const struct core *core, uint64_t id)
{
    const struct peer_fitness *report = fitness_of(core, id);
    bool has_backlog = report != NULL && report->applied_index < core->fitness.older_commit_index &&
                       !PLANTED(TRANSFER_TO_LAGGARD);
    return has_backlog ? report->applied_index : replica_match_index(core->replica, id);
}

static const struct peer_probes *probes_of(const struct core *core, uint64_t id)
{
    if (id == core->config.id) {
        return &core->fitness.probes;
    }
    const struct peer_fitness *report = fitness_of(core, id);
    return report != NULL ? &report->probes : NULL;
}

enum reachability fitness_reachability(const struct core *core, uint64_t id)
{
    uint64_t voters[LIMIT_NODES];
    size_t count = list_voters(core, voters);
    enum reachability result = REACHABILITY_UNKNOWN;
    for (size_t i = 0; i < count; i++) {
        const struct peer_probes *probes = probes_of(core, voters[i]);
        for (size_t k = 0; probes != NULL && k < probes->count; k++) {
            if (probes->ids[k] == id && result != REACHABLE) {
                result = probes->is_reached[k] ? REACHABLE : UNREACHABLE;
            }
        }
    }
    return result;
}

/* Takes the other voters' applied indexes, and finds out whether the fit ones are a quorum. */
static void survey_voters(struct core *core, struct replica_fitness *out)
{
    uint64_t voters[LIMIT_NODES];
    uint64_t write_ms[LIMIT_NODES]; /* of the fit voters, in ascending order */
    size_t count = list_voters(core, voters);
    size_t fit = 0;
    for (size_t i = 0; i < count; i++) {
        const struct peer_fitness *report = fitness_of(core, voters[i]);
        if (report == NULL) {
            continue;
        }
        if (report->applied_index > core->fitness.witnessed_index) {
            core->fitness.witnessed_index = report->applied_index;
        }
        if (report->condition == PEER_FIT) {
            size_t place = fit++;
            for (; place > 0 && write_ms[place - 1] > report->write_ms; place--) {
                write_ms[place] = write_ms[place - 1];
            }
            write_ms[place] = report->write_ms;
        }
    }
    out->has_fit_quorum = fit > count / 2;
    out->quorum_write_ms = out->has_fit_quorum ? write_ms[count / 2] : 0;
}

/* ---- this node ---- */

static void track(struct standstill *standstill, uint64_t index, bool is_due, uint64_t elapsed_ms)
{
    standstill->ms = is_due && index == standstill->index ? standstill->ms + elapsed_ms : 0;
    standstill->index = index;
}

static void track_progress(struct core *core, uint64_t now_ms)
{
    struct fitness *fitness = &core->fitness;
    struct replica_status status;
    replica_status_get(core->replica, &status);
    /* Time in which the event loop did not run says nothing about the state. */
    uint64_t elapsed_ms = now_ms - fitness->upkeep_ms;
    elapsed_ms = elapsed_ms < FITNESS_REPORT_MS ? elapsed_ms : FITNESS_REPORT_MS;
    fitness->upkeep_ms = now_ms;
    uint64_t applied = status.applied_index;
    bool is_exempt = status.installing || !core_has_usable_state(core);
    track(&fitness->state, applied,
          !is_exempt && applied < status.commit_index && applied < status.durable_index,
          elapsed_ms);
    track(&fitness->commands, applied, core_leads(core) && applied < status.last_index, elapsed_ms);
    if (now_ms - fitness->sampled_ms >= COMMIT_SAMPLE_MS) {
        fitness->sampled_ms = now_ms;
        fitness->older_commit_index = fitness->newer_commit_index;
        fitness->newer_commit_index = status.commit_index;
    }
}

uint64_t fitness_state_stalled_ms(const struct core *core)
{
    const struct standstill *state = &core->fitness.state;
    /* Without a witness, the entry may just be slow to apply on every node. */
    return state->ms >= stalled_after_ms(core) && core->fitness.witnessed_index > state->index
               ? state->ms
               : 0;
}

uint64_t fitness_commands_stalled_ms(const struct core *core)
{
    uint64_t ms = core->fitness.commands.ms;
    return ms >= stalled_after_ms(core) ? ms : 0;
}

uint64_t fitness_backlog(const struct core *core)
{
    uint64_t applied = core_applied_index(core);
    uint64_t due = core->fitness.older_commit_index;
    return applied < due ? due - applied : 0;
}

/* Returns true if this node has a backlog, and a fit follower has applied more. If all followers
 * have a backlog, as during an import, the most advanced one thus campaigns without delay. */
static bool is_behind_another_follower(const struct core *core)
{
    uint64_t applied = core_applied_index(core);
    if (fitness_backlog(core) == 0) {
        return false;
    }
    uint64_t voters[LIMIT_NODES];
    size_t count = list_voters(core, voters);
    for (size_t i = 0; i < count; i++) {
        const struct peer_fitness *report = fitness_of(core, voters[i]);
        if (voters[i] != core->leader_id && report != NULL && report->condition == PEER_FIT &&
            report->applied_index > applied) {
            return true;
        }
    }
    return false;
}

static void send_reports(struct core *core, uint64_t now_ms)
{
    struct fitness *fitness = &core->fitness;
    enum peer_condition condition = replica_condition(core->replica);
    if (now_ms - fitness->sent_ms < FITNESS_REPORT_MS && condition == fitness->sent_condition) {
        return;
    }
    fitness->sent_ms = now_ms;
    fitness->sent_condition = condition;
    struct peer_message message = {
        .type = PEER_FITNESS,
        .fitness = {.condition = condition,
                    .applied_index = core_applied_index(core),
                    .write_ms = replica_write_ms(core->replica),
                    .probes = fitness->probes,
                    .has_mismatch = damage_is_mismatch(core)},
    };
    if (fitness->last_step_down.node_id == core->config.id) {
        message.fitness.step_down_reason = fitness->last_step_down.reason;
        message.fitness.step_down_age_ms = now_ms - fitness->last_step_down.at_ms;
    }
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (members[i].id != core->config.id) {
            core->env.send(core->env.context, members[i].id, &message);
        }
    }
}

void fitness_upkeep(struct core *core)
{
    uint64_t now_ms = core_now_ms(core);
    struct replica_fitness found;
    track_progress(core, now_ms);
    survey_voters(core, &found);
    found.is_state_stalled = fitness_state_stalled_ms(core) != 0;
    found.has_backlog = is_behind_another_follower(core);
    replica_set_fitness(core->replica, &found);
    send_reports(core, now_ms);
}
