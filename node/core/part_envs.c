/*
 * part_envs.c - the callbacks that the core gives to the digests, applier, reads and proposer.
 *
 * Most callbacks cannot return an error. They record it with core_fail, and the next event function
 * returns it. No request is answered after a failure.
 */
#include "part_envs.h"

#include "base/planted.h"
#include "core/time/timekeeping.h"
#include "core_private.h"
#include "state_audit.h"

/* ---- callbacks for the digests ---- */

static size_t digests_members(void *context, struct replica_member *members, size_t capacity)
{
    struct core *core = context;
    return replica_members(core->replica, members, capacity);
}

static void digests_warn(void *context, const char *message)
{
    struct core *core = context;
    core->env.warn(core->env.context, "digest", message);
}

static void digests_stop(void *context, const struct error *why)
{
    core_fail(context, why);
}

/* Called when a majority has confirmed this node's state. Clears the state's lineage on disk. The
 * lineage lists the nodes from which the state was copied, and is kept only until the copy is
 * verified. state_generation says which state was confirmed, because the manifest may already name
 * a newer one. */
static void digests_confirmed(void *context)
{
    struct core *core = context;
    struct error error;
    if (!data_directory_clear_lineage(core->directory, core->state_generation, &error)) {
        core_fail(core, &error);
    }
}

struct digests_env core_digests_env(struct core *core, const struct replica_env *env)
{
    return (struct digests_env){
        .context = core,
        .send = env->send,
        .members = digests_members,
        .warn = digests_warn,
        .stop = digests_stop,
        .confirmed = digests_confirmed,
    };
}

/* ---- callbacks for the applier ---- */

static bool applier_start_work(void *context, struct pool_work *work, struct error *error)
{
    return core_work_start(context, work, error);
}

static void applier_end_work(void *context)
{
    core_work_ended(context);
}

static uint64_t applier_iteration_us(void *context)
{
    const struct core *core = context;
    return core->env.iteration_us(core->env.context);
}

static bool applier_has_reads(void *context)
{
    const struct core *core = context;
    return reads_has_ready(core->reads, core_applied_index(core));
}

/* Passes a result to the proposer. After a failure, even commands in flight are not
 * acknowledged. */
static void applier_result(void *context, const struct entry *entry,
                           const struct ledger_result *result)
{
    struct core *core = context;
    if (core_is_working(core)) {
        proposer_result(core->proposer, entry->index, entry->term, result);
    }
}

static void applier_applied(void *context, const struct entry *entry)
{
    struct core *core = context;
    if (!core_is_working(core)) {
        return;
    }
    if (entry->type == ENTRY_COMMAND && core_leads(core) && entry->term == core->term) {
        core_clocks_applied(core); /* this leader wrote the entry in its current term */
    }
    /* A state with a mismatch is left out of the comparison. It must not outvote a sound state,
     * and it needs a repair rather than a stop. */
    if (digests_wants(core->digests, entry->index) && !damage_is_mismatch(core)) {
        digests_applied(core->digests, entry->index, core->applier.facts.digest);
    }
    audit_applied(core, entry->index);
    proposer_applied(core->proposer, entry);
    snapshots_applied(core->snapshots, entry->data.len);
}

static void applier_applied_in_pool(void *context)
{
    struct core *core = context;
    struct error error;
    if (core_is_working(core) && !replica_applied(core->replica, core_now_ms(core), &error)) {
        core_fail(core, &error);
    }
}

static void applier_failed(void *context, const struct error *error)
{
    damage_or_fail(context, DAMAGE_BY_USE, error);
}

struct applier_env core_applier_env(struct core *core)
{
    return (struct applier_env){
        .context = core,
        .start_work = applier_start_work,
        .end_work = applier_end_work,
        .iteration_us = applier_iteration_us,
        .has_reads = applier_has_reads,
        .result = applier_result,
        .applied = applier_applied,
        .applied_in_pool = applier_applied_in_pool,
        .failed = applier_failed,
    };
}

/* ---- callbacks for the reads ---- */

static bool reads_join(void *context, uint64_t *round)
{
    struct core *core = context;
    return replica_read_join(core->replica, round);
}

static bool reads_has_view(void *context, enum view_kind kind)
{
    return view_read_can_start(context, kind);
}

struct reads_env core_reads_env(struct core *core)
{
    return (struct reads_env){.context = core, .join = reads_join, .has_view = reads_has_view};
}

/* ---- callbacks for the proposer ---- */

static bool proposer_can_submit(void *context)
{
    struct core *core = context;
    return core_leads(core) && !core->is_fenced && replica_can_submit(core->replica) &&
           core_knows_time(core);
}

static void proposer_stamp(void *context, struct ledger_entry_header *header)
{
    struct core *core = context;
    header->ledger_version = (uint16_t)core->applier.facts.version;
    core_stamp(core, header);
    applier_freeze_time(&core->applier, header);
    if (PLANTED(STAMP_BY_WALL_CLOCK)) {
        header->time_ms = core->env.wall_ms(core->env.context);
    }
}

static bool proposer_submit(void *context, struct entry *entry, uint64_t *index, uint64_t *term,
                            struct error *error)
{
    struct core *core = context;
    *term = core->term;
    return core_checked(core, replica_submit(core->replica, entry, core_now_ms(core), index, error),
                        error);
}

static uint64_t proposer_now_ms(void *context)
{
    return core_now_ms(context);
}

struct proposer_env core_proposer_env(struct core *core)
{
    return (struct proposer_env){
        .context = core,
        .can_submit = proposer_can_submit,
        .stamp = proposer_stamp,
        .submit = proposer_submit,
        .now_ms = proposer_now_ms,
    };
}
