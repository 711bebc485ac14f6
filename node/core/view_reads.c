/*
 * view_reads.c - runs a read in the thread pool. Each read gets its own ledger, opened on a view (a
 * frozen, read-only snapshot of the state). See view_reads.h.
 *
 * A read can fail because its arguments are invalid (ERROR_ARGUMENT) or because it was asked to
 * stop. Any other error means that the state is unusable, and goes to damage_or_fail.
 */
#include "view_reads.h"

#include "core_private.h"
#include "ledger/read_only.h"

static void read_run(struct pool_work *work)
{
    struct view_read *read = (struct view_read *)work; /* `work` is the first member */
    const struct core *core = read->core;
    if (read->ledger != NULL) {
        read->ok = ledger_load_view(read->ledger, &read->error);
    } else {
        read->ledger = ledger_open_read_only(core->applier.state.ops->view_records(read->view),
                                             core->config.ledger_version_known, &read->error);
        read->ok = read->ledger != NULL;
    }
    const struct state_store_ops *ops = core->applier.state.ops;
    struct state_attempt attempt = {.stop = &read->stop};
    ops->view_set_attempt(read->view, read->kind != VIEW_LONG_READ ? &attempt : NULL);
    read->ok = read->ok && read->run(read, read->ledger) && !attempt.gave_up;
    ops->view_set_attempt(read->view, NULL);
}

static void open_view(struct view_read *read)
{
    const struct applier *applier = &read->core->applier;
    const struct state_store_ops *ops = applier->state.ops;
    read->view = ops->view_open(applier->state.state);
    read->applied_index = ops->view_applied_index(read->view);
    /* A client's read never starts while the applier is busy, but the count for /metrics may. */
    read->ledger = applier_is_busy(applier)
                       ? NULL
                       : ledger_new_view(applier->ledger, ops->view_records(read->view));
}

static void close_view(const struct view_read *read)
{
    ledger_close(read->ledger);
    read->core->applier.state.ops->view_close(read->view);
}

static void remove_read(struct core *core, const struct view_read *read)
{
    struct view_read **running = core->view_reads[read->kind];
    unsigned at = 0;
    while (running[at] != read) {
        at++;
    }
    running[at] = running[--core->view_read_counts[read->kind]];
}

static void read_run_done(struct pool_work *work)
{
    struct view_read *read = (struct view_read *)work;
    struct core *core = read->core;
    close_view(read);
    remove_read(core, read);
    if (!read->ok && read->error.kind != ERROR_ARGUMENT && !atomic_load(&read->stop)) {
        damage_or_fail(core, DAMAGE_BY_USE, &read->error);
    }
    read->ended(read);
    core_work_ended(core); /* may close the core */
}

unsigned view_reads_running(const struct core *core, enum view_kind kind)
{
    return core->view_read_counts[kind];
}

bool view_read_can_start(const struct core *core, enum view_kind kind)
{
    return core->view_read_counts[kind] < LIMIT_VIEW_READS && !fetching_is_staged(core->fetching);
}

bool view_read_start(struct view_read *read, struct core *core, struct error *error)
{
    if (!view_read_can_start(core, read->kind)) {
        return fetching_is_staged(core->fetching)
                   ? error_set(error, "this node is about to install a snapshot")
                   : error_set(error, "%d large reads are already running on this node",
                               LIMIT_VIEW_READS);
    }
    read->work = (struct pool_work){read_run, read_run_done};
    read->core = core;
    open_view(read);
    atomic_init(&read->stop, false);
    if (!core_work_start(core, &read->work, error)) {
        close_view(read);
        return false;
    }
    core->view_reads[read->kind][core->view_read_counts[read->kind]++] = read;
    return true;
}

void view_reads_stop(struct core *core)
{
    for (unsigned kind = 0; kind < VIEW_KINDS; kind++) {
        for (unsigned i = 0; i < core->view_read_counts[kind]; i++) {
            atomic_store(&core->view_reads[kind][i]->stop, true);
        }
    }
}
