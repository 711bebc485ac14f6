/*
 * state_audit.c - runs an audit in the thread pool. See state_audit.h.
 *
 * An audit reads the whole state and checks the ledger's invariants. It reads from a view, which is
 * a frozen image of the state, so entries that are applied during the audit do not affect it.
 *
 * The caller may request the audit at a given log index. The audit fails with an error message if
 * that index has already passed, is skipped by a snapshot, or is not reached in time. It also fails
 * if the pool refuses the job or the view cannot be read.
 */
#include "core_private.h"

#include <inttypes.h>

#include "ledger/audit_options.h"

static void audit_run(struct pool_work *work)
{
    struct audit *audit = (struct audit *)work; /* `work` is the first member */
    struct ledger_store records = audit->core->applier.state.ops->view_records(audit->view);
    const struct ledger_audit_options options = {.level_set_bytes = audit->level_set_bytes,
                                                 .stop = &audit->core->audits_stopped,
                                                 .records_checked = &audit->records_checked};
    audit->ok = ledger_audit_run_with(records, &options, &audit->result, &audit->error);
    /* `why` is read only if `ok` is false. */
    audit->why = AUDIT_FAILED;
}

static void audit_run_done(struct pool_work *work)
{
    struct audit *audit = (struct audit *)work;
    struct core *core = audit->core;
    core->applier.state.ops->view_close(audit->view);
    core->is_auditing = false;
    /* An audit never stops the node. Damage is recorded, and any other error only fails the
     * audit. */
    if (audit->ok) {
        digest_audit_conclude(core, &audit->result);
    } else if (audit->error.kind == ERROR_DAMAGED) {
        damage_or_fail(core, DAMAGE_BY_SCAN, &audit->error);
    }
    audit->ended(audit);
    core_work_ended(core); /* may close the core */
}

static bool begin(struct audit *audit, enum audit_refusal *why, struct error *error)
{
    struct core *core = audit->core;
    *why = AUDIT_BUSY;
    if (fetching_is_staged(core->fetching)) {
        return error_set(error, "this node is about to install a snapshot");
    }
    audit->view = core->applier.state.ops->view_open(core->applier.state.state);
    audit->applied_index = core->applier.state.ops->view_applied_index(audit->view);
    core->is_auditing = core_work_start(core, &audit->work, error);
    if (!core->is_auditing) {
        core->applier.state.ops->view_close(audit->view);
        *why = AUDIT_FAILED;
    }
    return core->is_auditing;
}

/* ---- waiting for the requested index ---- */

static void end_waiting(struct audit *audit, enum audit_refusal why)
{
    audit->core->waiting_audit = NULL;
    audit->ok = false;
    audit->why = why;
    audit->ended(audit);
}

void audit_applied(struct core *core, uint64_t index)
{
    struct audit *audit = core->waiting_audit;
    if (audit == NULL || index != audit->at_index) {
        return;
    }
    enum audit_refusal why;
    core->waiting_audit = NULL;
    if (!begin(audit, &why, &audit->error)) {
        end_waiting(audit, why);
    }
}

void audit_upkeep(struct core *core)
{
    struct audit *audit = core->waiting_audit;
    if (audit == NULL) {
        return;
    }
    uint64_t applied_index = core_applied_index(core);
    /* Applying at_index would have started the audit (audit_applied). If the index has been reached
     * and the audit is still waiting, a snapshot must have skipped that entry. */
    if (applied_index >= audit->at_index) {
        error_set(&audit->error,
                  "this node skipped log index %" PRIu64 " by installing a snapshot at %" PRIu64
                  "; try again",
                  audit->at_index, applied_index);
        end_waiting(audit, AUDIT_INDEX_PASSED);
        return;
    }
    audit->upkeeps++;
    if (audit->upkeeps > AUDIT_WAIT_UPKEEPS) {
        error_set(&audit->error,
                  "this node has applied %" PRIu64 " and did not reach log index %" PRIu64
                  " within %d s; try again when it has caught up and the cluster has a leader",
                  applied_index, audit->at_index, AUDIT_WAIT_UPKEEPS * CORE_UPKEEP_MS / 1000);
        end_waiting(audit, AUDIT_ABORTED);
    }
}

bool audit_wants_entry(const struct core *core, uint64_t last_index)
{
    const struct audit *audit = core->waiting_audit;
    return audit != NULL && audit->at_index > last_index &&
           audit->at_index - last_index <= LIMIT_AUDIT_ENTRIES;
}

void audit_cancel(struct audit *audit)
{
    if (audit->core->waiting_audit == audit) {
        error_set(&audit->error, "cancelled by the client");
        end_waiting(audit, AUDIT_ABORTED);
    }
}

void audits_stop(struct core *core)
{
    atomic_store(&core->audits_stopped, true);
    audit_abandon(core);
}

bool audits_are_stopped(const struct core *core)
{
    return atomic_load(&core->audits_stopped);
}

bool audit_is_waiting(const struct audit *audit)
{
    return audit->core != NULL && audit->core->waiting_audit == audit;
}

void audit_abandon(struct core *core)
{
    digest_audit_cancel(core);
    if (core->waiting_audit != NULL) {
        error_set(&core->waiting_audit->error, "this node is stopping");
        end_waiting(core->waiting_audit, AUDIT_ABORTED);
    }
}

/* ---- start ---- */

bool audit_start(struct audit *audit, struct core *core, enum audit_refusal *why,
                 struct error *error)
{
    uint64_t applied_index = core_applied_index(core);
    /* *why is set before each group of checks, and matters only if one of them fails. */
    *why = AUDIT_ABORTED;
    if (atomic_load(&core->audits_stopped)) {
        return error_set(error, "this node is stopping");
    }
    *why = AUDIT_BUSY;
    if (core_is_halted(core)) {
        return error_set(error, "the state of this node is damaged; verify it after the repair");
    }
    if (core->is_auditing || core->waiting_audit != NULL) {
        return error_set(error, "another audit is running on this node");
    }
    *audit = (struct audit){.work = {audit_run, audit_run_done},
                            .core = core,
                            .at_index = audit->at_index,
                            .level_set_bytes = audit->level_set_bytes,
                            .ended = audit->ended};
    /* No view can be opened while the applier is busy, so wait for the next entry to be applied. */
    if (audit->at_index == 0 && applier_is_busy(&core->applier)) {
        audit->at_index = applied_index + 1;
    }
    /* Start now if the caller wants the current state (at_index 0), or if the state is at exactly
     * the requested index. */
    if (audit->at_index == 0 ||
        (audit->at_index == applied_index && !applier_is_busy(&core->applier))) {
        return begin(audit, why, error);
    }
    *why = AUDIT_INDEX_PASSED;
    if (audit->at_index <= applied_index) {
        return error_set(error,
                         "this node has already applied %" PRIu64
                         ", which is past log index %" PRIu64 ": request a later index",
                         applied_index, audit->at_index);
    }
    core->waiting_audit = audit;
    return true;
}
