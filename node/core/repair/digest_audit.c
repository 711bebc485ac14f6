/* digest_audit.c - see digest_audit.h. */
#include "digest_audit.h"

#include <assert.h>

#include "core/core_private.h"
#include "ledger/audit_options.h"

void digest_audit_conclude(struct core *core, const struct ledger_audit *result)
{
    core->digest_audits.completed++;
    core->digest_audits.completed_ms = core->env.wall_ms(core->env.context);
    if (!digest_audit_matches(result) && core_is_working(core)) {
        damage_report_mismatch(core);
    }
}

static void pace(void *context, size_t bytes)
{
    struct digest_audit *audit = context;
    audit->pace(audit, bytes);
}

static void run(struct pool_work *work)
{
    struct digest_audit *audit = (struct digest_audit *)work;
    struct ledger_store records = audit->core->applier.state.ops->view_records(audit->view);
    const struct ledger_audit_options options = {
        .is_digest_only = true, .stop = &audit->is_cancelled, .pace = pace, .context = audit};
    audit->ok = ledger_audit_run_with(records, &options, &audit->result, &audit->error);
}

static void run_done(struct pool_work *work)
{
    struct digest_audit *audit = (struct digest_audit *)work;
    struct core *core = audit->core;
    assert(core->digest_audits.running == audit);
    core->applier.state.ops->view_close(audit->view);
    core->digest_audits.running = NULL;
    if (audit->ok) {
        digest_audit_conclude(core, &audit->result);
        /* A later write can replace the wrong record, and an upgrade can fix a faulty audit. */
        if (digest_audit_matches(&audit->result) && damage_is_mismatch(core)) {
            damage_clear(core, DAMAGE_STATE);
        }
    } else if (audit->error.kind == ERROR_DAMAGED) {
        damage_or_fail(core, DAMAGE_BY_SCAN, &audit->error);
    }
    audit->ended(audit);
    core_work_ended(core); /* may close the core */
}

/* A low disk ends the audit because its view keeps deleted records on the disk. */
static bool may_run(const struct core *core)
{
    return !atomic_load(&core->audits_stopped) && !core->is_auditing &&
           core->waiting_audit == NULL && fetching_is_idle(core->fetching) &&
           !damage_is_in_state_files(core) && !core_is_halted(core) &&
           !disk_watch_is_low(core->disk_watch);
}

bool digest_audit_start(struct digest_audit *audit, struct core *core)
{
    const struct state_store *state = &core->applier.state;
    if (core->digest_audits.running != NULL || !core_is_working(core) || !may_run(core) ||
        applier_is_busy(&core->applier)) {
        return false;
    }
    *audit = (struct digest_audit){.work = {run, run_done},
                                   .pace = audit->pace,
                                   .ended = audit->ended,
                                   .core = core,
                                   .view = state->ops->view_open(state->state)};
    audit->applied_index = state->ops->view_applied_index(audit->view);
    if (!core_work_start(core, &audit->work, &audit->error)) {
        state->ops->view_close(audit->view);
        return false;
    }
    core->digest_audits.running = audit;
    core->digest_audits.is_requested = false;
    return true;
}

void digest_audit_cancel(struct core *core)
{
    if (core->digest_audits.running != NULL) {
        atomic_store(&core->digest_audits.running->is_cancelled, true);
    }
}

void digest_audit_upkeep(struct core *core)
{
    if (!may_run(core)) {
        digest_audit_cancel(core);
    }
}
