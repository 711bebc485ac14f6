/*
 * fatal.h - handles errors that a node cannot survive. Such an error is logged in one line and
 * terminates the process, so nothing is acknowledged afterwards.
 */
#ifndef NODE_FATAL_H
#define NODE_FATAL_H

#include "core/core.h"
#include "daemon/log.h"

/* Terminates the process unless `ok` is true. `event` is the event name for the log line. */
static inline void node_must(const char *event, bool ok, const struct error *error)
{
    if (!ok) {
        log_fatal(event, error->text);
    }
}

/* Checks `ok`, the result of a read from the state database, and returns it. If the read failed
 * because the state is damaged, the node stops applying log entries but keeps running. The caller
 * then must continue without the data. Any other failure terminates the process, and so does damage
 * if the cluster has no other member. */
static inline bool node_check_state_read(struct core *core, bool ok, const struct error *error)
{
    if (!ok) {
        damage_or_fail(core, DAMAGE_BY_USE, error);
        node_must("state", core_failure(core) == NULL, core_failure(core));
    }
    return ok;
}

/* Returns the ledger for permission checks (applier_readable_ledger), or NULL if the state is not
 * usable. */
static inline struct ledger *node_readable_ledger(struct core *core)
{
    struct error error;
    if (!core_has_usable_state(core)) {
        return NULL;
    }
    struct ledger *ledger = core_readable_ledger(core, &error);
    node_check_state_read(core, ledger != NULL, &error);
    return ledger;
}

#endif
