/*
 * fetching_install.c - a staged state takes the place of our own.
 *
 * Happy path: nothing reads the state that goes any more; the replica still wants the new one, and
 * has it installed (fetching_install); the manifest names it and the log is cut, in the pool; the
 * core goes over to it; the old one is removed. Any failure of our own disk ends the process.
 *
 * A repair takes the same steps, but leaves the log and the snapshot as they are.
 */
#include <assert.h>

#include "base/planted.h"
#include "core/core.h"
#include "core/membership/incarnations.h"
#include "fetching_internal.h"
#include "snapshots.h"

/* The old state stays open, and is the caller's. False: the new one cannot be read, and nothing has
 * changed. */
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

static void make_switch(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    const struct core *core = fetching->core;
    const struct snapshot *snapshot = &fetching->offer.snapshot;
    fetching->ok =
        data_directory_install(core->directory, snapshot, &fetching->lineage, &fetching->error) &&
        log_store_reset(core->log, snapshot->index, &fetching->error);
}

static void make_repair_switch(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    const struct core *core = fetching->core;
    fetching->ok =
        data_directory_replace_state(core->directory, &fetching->lineage, &fetching->error) &&
        (!PLANTED(REPAIR_RESETS_LOG) ||
         log_store_reset(core->log, fetching->offer.copy.index, &fetching->error));
}

/* The replica goes on from the new state. */
static bool resume(struct fetching *fetching, struct error *error)
{
    struct core *core = fetching->core;
    if (!fetching->offer.is_repair) {
        registrations_free(&core->logged); /* the log that they stood in is gone */
        return replica_snapshot_installed(core->replica, core_now_ms(core), error);
    }
    core_fail_waiting(core);
    if (core_leads(core)) {
        /* The copy may hold the barrier, and the ledger clock waits for an entry of this term. */
        proposer_want_tick(core->proposer);
    }
    return replica_resume(core->replica, &fetching->offer.copy, core_now_ms(core), error);
}

static void make_switch_done(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    struct core *core = fetching->core;
    struct error error;
    if (!fetching->ok) {
        core_fail(core, &fetching->error);
    } else if (core_is_working(core)) {
        if (!replace_state(core, &fetching->state, &fetching->old_state, &error)) {
            core_fail(core, &error); /* each is still where it was, and closed there */
            core_work_ended(core);
            return;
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
        if (!resume(fetching, &error)) {
            core_fail(core, &error);
        }
        fetching_clean(fetching);
    }
    core_work_ended(core);
}

void fetching_install(struct fetching *fetching)
{
    assert(fetching->phase == FETCHING_INSTALLING && fetching->state.ops != NULL);
    fetching_run_step(fetching, FETCHING_INSTALLING, make_switch, make_switch_done);
}

static bool is_state_in_use(const struct core *core)
{
    return !snapshots_hold(core->snapshots) || backups_is_taking(core->backups) ||
           core->is_auditing || core->view_read_count > 0;
}

static void try_repair(struct fetching *fetching)
{
    struct core *core = fetching->core;
    struct error error;
    enum replica_fit fit;
    if (repair_postpones_switch(core) || is_state_in_use(core)) {
        return;
    }
    /* Snapshots are held from here on, so a copy that fits now keeps fitting. */
    if (!replica_check_copy(core->replica, &fetching->offer.copy, &fit, &error)) {
        core_fail(core, &error);
        return;
    }
    if (fit != REPLICA_COPY_FITS || damage_find(core, DAMAGE_STATE) == NULL) {
        fetching_drop_staged(fetching);
        return;
    }
    core_halt(core);
    if (!applier_is_applying(&core->applier)) {
        fetching_forget(fetching);
        fetching_run_step(fetching, FETCHING_INSTALLING, make_repair_switch, make_switch_done);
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
    if (is_state_in_use(core) || applier_is_applying(&core->applier)) {
        return;
    }
    fetching_forget(fetching);
    /* From within: fetching_install, at once or later. */
    fetching->phase = FETCHING_INSTALLING;
    if (!replica_snapshot_staged(core->replica, core_now_ms(core), &wanted, &error)) {
        core_fail(core, &error);
    } else if (!wanted) {
        fetching_drop_staged(fetching);
    }
}
