/*
 * view_reads.h - runs long reads in the thread pool, on a frozen view of the state.
 *
 * The event loop keeps applying entries meanwhile, and the read does not see them. At most
 * LIMIT_VIEW_READS reads of each kind run at once, because they compete with commands for CPU time
 * and the disk. A running read can be asked to stop.
 *
 * The `run` callback is called on a pool thread. Everything else runs on the event loop.
 */
#ifndef NODE_CORE_VIEW_READS_H
#define NODE_CORE_VIEW_READS_H

#include "ledger/ledger.h"
#include "pool_work.h"
#include "view_kind.h"

struct core;

struct view_read {
    struct pool_work work;
    struct core *core;
    void *view;
    struct ledger *ledger;
    uint64_t applied_index; /* applied index of the view */
    atomic_bool stop;       /* a long read must poll this flag; for the others, the store does */
    bool ok; /* if false, see `error`; a storage error also halts or fails the core */
    struct error error;
    /* Set by the caller. `run` must query only the given ledger, which reads from the view. `ended`
     * frees the read. */
    enum view_kind kind;
    bool (*run)(struct view_read *read, struct ledger *ledger);
    void (*ended)(struct view_read *read);
};

unsigned view_reads_running(const struct core *core, enum view_kind kind);
/* Returns false if too many reads of the kind are running, or the state is about to be replaced. */
bool view_read_can_start(const struct core *core, enum view_kind kind);
/* Initializes the other members and starts the read on the current state. Returns false if it
 * cannot start; `ended` is then not called. */
[[nodiscard]] bool view_read_start(struct view_read *read, struct core *core, struct error *error);
/* Asks all running view reads to stop. */
void view_reads_stop(struct core *core);

#endif
