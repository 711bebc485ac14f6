/*
 * core_state.c - the accessors and helpers of core.h that the core's parts call. The event
 * functions are in core.c.
 */
#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "core_private.h"

uint64_t core_now_ms(const struct core *core)
{
    return core->env.monotonic_ms(core->env.context);
}

int64_t core_ledger_now_ms(const struct core *core)
{
    /* Convert the clock's reading to ledger time. An operator can set ledger time back, but
     * core->clock never goes back. It counts "stored time": ledger time plus rewound_ms, the total
     * by which ledger time was set back. A reading of 0 means that the time is unknown. */
    int64_t stored_ms = ledger_clock_now(&core->clock, core_now_ms(core));
    return stored_ms != 0 ? stored_ms - core->applier.facts.rewound_ms : 0;
}

bool core_checked(struct core *core, bool ok, struct error *error)
{
    if (ok && core->failed) {
        *error = core->failure;
        return false;
    }
    return ok;
}

bool core_is_working(const struct core *core)
{
    return !core->failed && !core->is_abandoned;
}

void core_fail(struct core *core, const struct error *error)
{
    if (!core->failed) {
        core->failed = true;
        core->failure = *error;
    }
}

/* ---- thread pool ---- */

bool core_work_start(struct core *core, struct pool_work *work, struct error *error)
{
    core->pool_jobs++;
    if (!core->env.run_in_pool(core->env.context, work, error)) {
        core->pool_jobs--;
        return false;
    }
    return true;
}

void core_work_ended(struct core *core)
{
    assert(core->pool_jobs > 0);
    core->pool_jobs--;
    if (core->pool_jobs == 0 && core->is_abandoned) {
        core->env.jobs_finished(core->env.context);
    }
}

/* ---- status ---- */

bool core_leads(const struct core *core)
{
    return core->state == REPLICA_LEADER;
}

bool core_is_halted(const struct core *core)
{
    return core->applier.is_halted;
}

bool core_has_usable_state(const struct core *core)
{
    return applier_is_usable(&core->applier);
}

uint64_t core_applied_index(const struct core *core)
{
    return core->applier.facts.applied_index;
}

bool core_knows_leader(const struct core *core)
{
    return core_leads(core) || (core->leader_id != 0 && core->removed_index == 0);
}

/* Tests the age of the last contact, because leader_id alone can be stale. If the leader falls
 * silent, a voter soon starts an election and clears leader_id. A standby (a non-voting member)
 * starts no elections, so its leader_id stays set. */
bool core_has_leader_contact(const struct core *core)
{
    uint64_t age_ms;
    return core_knows_leader(core) &&
           contacts_age_ms(&core->contacts, core->leader_id, core_now_ms(core), &age_ms) &&
           age_ms < PEER_SILENCE_MS;
}

bool core_is_caught_up_leader(const struct core *core)
{
    struct replica_status status;
    replica_status_get(core->replica, &status);
    return status.barrier_applied;
}

bool core_is_behind(const struct core *core)
{
    struct replica_status status;
    replica_status_get(core->replica, &status);
    return status.last_index > status.applied_index + LIMIT_READ_LAG || core_is_stalled(core);
}

bool core_is_stalled(const struct core *core)
{
    return replica_stalled_ms(core->replica) != 0 ||
           replica_condition(core->replica) == PEER_STATE_STALLED;
}

bool core_state_age(const struct core *core, uint64_t *age_ms)
{
    return replica_state_age(core->replica, core_now_ms(core), age_ms);
}

struct contacts_view core_contacts_view(const struct core *core, struct replica_member *members)
{
    return (struct contacts_view){
        .self_id = core->config.id,
        .now_ms = core_now_ms(core),
        .silence_ms = (uint64_t)CONTACTS_SILENCE_TIMEOUTS * core->config.election_timeout_ms,
        .members = members,
        .member_count = replica_members(core->replica, members, LIMIT_NODES),
    };
}

/* ---- the state ---- */

void core_snapshot_of(const struct replica_snapshot *from, struct snapshot *to)
{
    assert(from->configuration.len <= LIMIT_CONFIGURATION_BYTES);
    *to = (struct snapshot){
        .index = from->index,
        .term = from->term,
        .configuration_index = from->configuration_index,
        .configuration_len = (uint32_t)from->configuration.len,
    };
    memcpy(to->configuration, from->configuration.data, from->configuration.len);
}

void core_begin_digests(struct core *core)
{
    struct lineage lineage;
    data_directory_lineage(core->directory, &lineage);
    core->state_generation = data_directory_generation(core->directory);
    digests_clear(core->digests);
    digests_set_lineage(core->digests, &lineage);
}

void core_halt(struct core *core)
{
    if (!core_is_halted(core)) {
        core->applier.is_halted = true;
        /* `true` lets the node keep voting while it is halted. */
        replica_halt(core->replica, true);
    }
}

void core_fail_pending(struct core *core)
{
    proposer_abandon(core->proposer);
    core->registered_count = 0; /* registration proposals were abandoned too */
    reads_abandon(core->reads);
}
