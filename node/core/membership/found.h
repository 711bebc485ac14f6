/*
 * found.h - opens a node's data directory, log, state and ledger at startup, and loads the log
 * entries that the replica needs.
 *
 * The steps are ordered so that a node that refuses to start has changed nothing. The opened
 * objects belong to the core. The loaded entries belong to struct core_found until core_found_free.
 * Error messages say what is damaged or missing, and how to fix it.
 */
#ifndef NODE_CORE_FOUND_H
#define NODE_CORE_FOUND_H

#include "core/core.h"

struct core_found {
    struct snapshot snapshot; /* snapshot recorded in the manifest */
    struct entry **entries;   /* consecutive entries, starting at or before snapshot.index + 1 */
    size_t count;
    size_t capacity;
    struct registrations *logged; /* receives the registrations found in the log */
    struct error state_error;     /* why the core is halted, if it is */
};

/* Opens the data on disk into `core`. After a failure, call core_close to close the parts that were
 * opened. */
bool core_found_open(struct core *core, struct core_found *found, struct error *error);
void core_found_free(struct core_found *found); /* NULL is allowed */

#endif
