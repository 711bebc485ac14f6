/*
 * fetching_install.c - replaces the local state with a staged one, which is a copy that has been
 * received from another node but is not in use yet.
 *
 * The steps are:
 * 1. Wait until nothing is reading the old state, except prefetches, for which closing it waits.
 * 2. Notify the replica (the Raft module), which calls fetching_install if it still needs the
 *    snapshot.
 * 3. In the thread pool, record the new state in the manifest and reset the log.
 * 4. Switch the core to the new state, and remove the old one, or keep it (see below).
 *
 * A repair replaces a damaged state with a staged copy. It takes similar steps, but leaves the log
 * and the manifest's snapshot unchanged. Any local disk error is fatal.
 */
#include <assert.h>
#include <inttypes.h>

#include "base/planted.h"
#include "core/core_private.h"
#include "core/membership/incarnations.h"
#include "fetching_internal.h"
#include "snapshots.h"

/* Switches the core to `state`. The caller receives the old state, still open, in `old_state`.
 * Returns false, with nothing changed, if the new state cannot be read. */
static bool replace_state(struct core *core, const struct state_store *state,
                          struct state_store *old_state, struct error *error)
{
    if (!applier_replace(&core->applier, state, old_state, error)) {
        return false;
    }
    core_begin_digests(core);
    damage_clear(core, DAMAGE_STATE);
    if (core_is_working(core) && !incarnations_store_current(core, error)) {
        core_fail(core, error);
    }
    return true;
}

static void persist_install(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    const struct core *core = fetching->core;
    const struct snapshot *snapshot = &fetching->offer.snapshot;
    fetching->ok =
        data_directory_install(core->directory, snapshot, &fetching->lineage, &fetching->error) &&
        log_store_reset(core->log, snapshot->index, &fetching->error);
}

static void persist_repair(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    const struct core *core = fetching->core;
    fetching->ok =
        data_directory_replace_state(core->directory, &fetching->lineage, &fetching->error) &&
        (!PLANTED(REPAIR_RESETS_LOG) ||
         log_store_reset(core->log, fetching->offer.copy.index, &fetching->error));
}

/* Lets the replica continue from the new state. */
static bool resume_replica(struct fetching *fetching, struct error *error)
{
    struct core *core = fetching->core;
    if (!fetching->offer.is_repair) {
        /* The snapshot has replaced the log, so drop the node registrations that the old log
         * contained. */
        registrations_free(&core->logged);
        return replica_snapshot_installed(core->replica, core_now_ms(core), error);
    }
    core_fail_pending(core);
    if (core_leads(core)) {
        /* Request an empty entry to make sure that the ledger clock starts. The clock starts only
         * when this node applies an entry of its current term. If the copy already includes the
         * term's first entry, this node will never apply that entry itself. */
        proposer_want_tick(core->proposer);
    }
    return replica_resume(core->replica, &fetching->offer.copy, core_now_ms(core), error);
}

/* One replaced state is kept: a wrong one as evidence, or a sound one that a wrong one replaces,
 * because it may be the last. A later wrong state must not displace it until the node is sound. */
static bool is_old_state_worth_keeping(const struct fetching *fetching)
{
    const struct core *core = fetching->core;
    return fetching->has_mismatch ? damage_find(core, DAMAGE_STATE) == NULL
                                  : damage_is_mismatch(core);
}

static void report_wrong_state(const struct fetching *fetching)
{
    struct core *core = fetching->core;
    damage_report_mismatch(core);
    repair_note_wrong_copy(core, fetching->offer.peer_id);
    if (fetching->keeps_old_state) {
        struct error message;
        error_set(&message,
                  "installed a snapshot with wrong records from node %" PRIu64
                  ". The previous state may be the last sound one, and is kept as replaced-state "
                  "in %s; copy it elsewhere",
                  fetching->offer.peer_id, core->config.data);
        core->env.warn(core->env.context, "repair", message.text);
    }
}

static void finish_install(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    struct core *core = fetching->core;
    struct error error;
    if (!fetching->ok) {
        core_fail(core, &fetching->error);
    } else if (core_is_working(core)) {
        fetching->keeps_old_state = is_old_state_worth_keeping(fetching);
        if (!replace_state(core, &fetching->state, &fetching->old_state, &error)) {
            /* The applier still owns the old state and `fetching` the new one, so both are closed
             * later. */
            core_fail(core, &error);
            core_work_ended(core);
            return;
        }
        if (fetching->has_mismatch) {
            report_wrong_state(fetching);
        }
        fetching->old_checkpoint = snapshots_replaced(core->snapshots);
        fetching->state = (struct state_store){0};
        fetching->installed = (struct fetching_installed){
            .count = fetching->installed.count + 1,
            .peer_id = fetching->offer.peer_id,
            .index = fetching->offer.snapshot.index,
            .bytes = fetching->total_bytes,
            .took_ms = core_now_ms(core) - fetching->begun_ms,
        };
        fetching->has_switched = true;
        if (!resume_replica(fetching, &error)) {
            core_fail(core, &error);
        }
        fetching_clean(fetching);
    }
    core_work_ended(core);
}

void fetching_install(struct fetching *fetching)
{
    assert(fetching->phase == FETCHING_INSTALLING && fetching->state.ops != NULL);
    fetching_run_step(fetching, FETCHING_INSTALLING, persist_install, finish_install);
}

static bool view_reads_are_running(const struct core *core)
{
    unsigned count = 0;
    for (unsigned kind = 0; kind < VIEW_KINDS; kind++) {
        count += core->view_read_counts[kind];
    }
    return count > 0;
}

/* Suspends snapshots. Returns true once no snapshot, backup, audit or background query reads the
 * state. */
static bool quiesce_state(const struct core *core)
{
    bool snapshots_are_idle = snapshots_suspend(core->snapshots);
    return snapshots_are_idle && !backups_is_taking(core->backups) && !core->is_auditing &&
           core->digest_audits.running == NULL && !view_reads_are_running(core);
}

static void try_repair(struct fetching *fetching)
{
    struct core *core = fetching->core;
    struct error error;
    enum replica_fit fit;
    if (repair_postpones_switch(core) || !quiesce_state(core)) {
        return;
    }
    /* Check that the copy fits, which means that the local log can be applied on top of it. Only a
     * new snapshot could invalidate a fit, and quiesce_state has suspended snapshots. */
    if (!replica_check_copy(core->replica, &fetching->offer.copy, &fit, &error)) {
        core_fail(core, &error);
        return;
    }
    if (fit != REPLICA_COPY_FITS || damage_find(core, DAMAGE_STATE) == NULL) {
        fetching_drop_staged(fetching);
        return;
    }
    /* Stop applying entries. If one is still being applied, the switch is left to a later call of
     * this function. */
    core_halt(core);
    if (!applier_is_applying(&core->applier)) {
        fetching_free_transfer(fetching);
        fetching_run_step(fetching, FETCHING_INSTALLING, persist_repair, finish_install);
    }
}

void fetching_try_install(struct fetching *fetching)
{
    struct core *core = fetching->core;
    struct error error;
    bool wanted;
    if (fetching->offer.is_repair) {
        try_repair(fetching);
        return;
    }
    if (!quiesce_state(core) || applier_is_applying(&core->applier)) {
        return;
    }
    fetching_free_transfer(fetching);
    /* Set the phase first, because the replica may call fetching_install before this call
     * returns. */
    fetching->phase = FETCHING_INSTALLING;
    if (!replica_snapshot_staged(core->replica, core_now_ms(core), &wanted, &error)) {
        core_fail(core, &error);
    } else if (!wanted) {
        fetching_drop_staged(fetching);
    }
}
