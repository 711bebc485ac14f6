/*
 * startup_load.h - opens a node's data directory, log, state and ledger at startup, and loads the
 * log entries that the replica needs.
 *
 * The steps are ordered so that a node that refuses to start has changed nothing. The opened
 * objects belong to the core. The loaded entries belong to struct startup_load until
 * startup_load_free. Error messages say what is damaged or missing, and how to fix it.
 */
#ifndef NODE_CORE_STARTUP_LOAD_H
#define NODE_CORE_STARTUP_LOAD_H

#include "core/core.h"

struct startup_load {
    struct snapshot snapshot; /* snapshot recorded in the manifest */
    struct entry **entries;   /* consecutive entries, starting at or before snapshot.index + 1 */
    size_t count;
    size_t capacity;
    /* Receives the registrations found in the log. Each binds a node id to a data directory. */
    struct registrations *logged;
    struct error log_error; /* why core->log is NULL (core_config.opens_without_log) */
    /* Set if the state is damaged. The core then starts halted, and applies no entries. */
    struct error state_error;
};

/* Opens the data directory, log, state and ledger, and stores them in `core`. Fills in `found`.
 * After a failure, call core_close to close the parts that were opened. */
[[nodiscard]] bool startup_load_open(struct core *core, struct startup_load *found,
                                     struct error *error);
/* Returns the newest encoded member list, from the log or else from the snapshot. */
struct bytes startup_load_members(const struct startup_load *found);
void startup_load_free(struct startup_load *found); /* NULL is allowed */

#endif
