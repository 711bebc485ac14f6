/*
 * state_store.h - the interface through which a node uses its state database. It is implemented
 * with RocksDB (state_db.h), and in memory for the simulator (tests/lib/sim_state.h).
 *
 * Changes made through `records` are visible immediately. `commit` stores them atomically, together
 * with the applied index. After a crash, the store is at exactly one of its earlier commits, but
 * not necessarily the last.
 *
 * Ownership: the code that opened a store closes it, after closing its views.
 *
 * Threads: one at a time, except that another thread may create a checkpoint, or open, read and
 * close a view.
 *
 * Errors: a failed commit is fatal.
 */
#ifndef STORAGE_STATE_STORE_H
#define STORAGE_STATE_STORE_H

#include "base/error.h"
#include "ledger/store.h"
#include "storage/attempt.h"

struct state_store_ops {
    struct ledger_store (*records)(void *state);
    /* Makes the following reads part of `attempt`. NULL ends that, and must precede a commit. */
    void (*set_attempt)(void *state, struct state_attempt *attempt);
    /* Commits the pending changes. The applied index must increase with each commit. */
    bool (*commit)(void *state, uint64_t applied_index, struct error *error);
    /* Discards the changes since the last commit. */
    void (*rollback)(void *state);
    /* Returns the applied index of the last commit, or 0 for a new store. */
    uint64_t (*applied_index)(const void *state);
    /* Opens a frozen, read-only view of the last committed state. */
    void *(*view_open)(void *state);
    struct ledger_store (*view_records)(void *view);
    uint64_t (*view_applied_index)(const void *view);
    void (*view_set_attempt)(void *view, struct state_attempt *attempt);
    void (*view_close)(void *view);
    /* Creates an independent store at `path`, at an applied index that was current during the call.
     * Also flushes this store up to that index, so the log may then be trimmed. May be called from
     * any thread. */
    bool (*checkpoint)(void *state, const char *path, uint64_t *applied_index, struct error *error);
    /* Returns false if background work has failed. That is fatal, like a failed commit. This call
     * is cheap. */
    bool (*check)(void *state, struct error *error);
    /* Flushes and frees the store. Returns false if the flush failed. The store is still freed, and
     * the log still has the changes. */
    bool (*close)(void *state, struct error *error);
};

struct state_store {
    const struct state_store_ops *ops; /* NULL if no store is open */
    void *state;
};

#endif
