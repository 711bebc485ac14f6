/*
 * view_reads.c - runs a read in the thread pool. Each read gets its own ledger, opened on a view (a
 * frozen, read-only snapshot of the state). See view_reads.h.
 *
 * A read can fail because its arguments are invalid (ERROR_ARGUMENT) or because it was asked to
 * stop. Any other error means that the state is unusable, and goes to damage_or_fail.
 */
#include "view_reads.h"

#include "core.h"
#include "ledger/read_only.h"

static void read_run(struct pool_work *work)
{
    struct view_read *read = (struct view_read *)work; /* `work` is the first member */
    struct ledger_store records = read->core->applier.state.ops->view_records(read->view);
    struct ledger *ledger =
        ledger_open_read_only(records, read->core->config.ledger_version_known, &read->error);
    read->ok = ledger != NULL && read->run(read, ledger);
    ledger_close(ledger);
}

static void remove_read(struct core *core, const struct view_read *read)
{
    unsigned at = 0;
    while (core->view_reads[at] != read) {
        at++;
    }
    core->view_reads[at] = core->view_reads[--core->view_read_count];
}

static void read_run_done(struct pool_work *work)
{
    struct view_read *read = (struct view_read *)work;
    struct core *core = read->core;
    core->applier.state.ops->view_close(read->view);
    remove_read(core, read);
    if (!read->ok && read->error.kind != ERROR_ARGUMENT && !atomic_load(&read->stop)) {
        damage_or_fail(core, DAMAGE_BY_USE, &read->error);
    }
    read->ended(read);
    core_work_ended(core); /* may close the core */
}

bool view_read_start(struct view_read *read, struct core *core, struct error *error)
{
    const struct state_store *state = &core->applier.state;
    if (core->view_read_count == LIMIT_VIEW_READS) {
        return error_set(error, "%d large reads are already running on this node",
                         LIMIT_VIEW_READS);
    }
    if (fetching_is_staged(core->fetching)) {
        return error_set(error, "this node is about to install a snapshot");
    }
    read->work = (struct pool_work){read_run, read_run_done};
    read->core = core;
    read->view = state->ops->view_open(state->state);
    read->applied_index = state->ops->view_applied_index(read->view);
    atomic_init(&read->stop, false);
    if (!core_work_start(core, &read->work, error)) {
        state->ops->view_close(read->view);
        return false;
    }
    core->view_reads[core->view_read_count++] = read;
    return true;
}

void view_reads_stop(struct core *core)
{
    for (unsigned i = 0; i < core->view_read_count; i++) {
        atomic_store(&core->view_reads[i]->stop, true);
    }
}
