/*
 * fatal.h - errors that a node cannot survive. Each ends the process with one log line, and nothing
 * is acknowledged after it.
 */
#ifndef NODE_FATAL_H
#define NODE_FATAL_H

#include "core/core.h"
#include "daemon/log.h"

/* Ends the process unless `ok`. `event` names the log line. */
static inline void node_must(const char *event, bool ok, const struct error *error)
{
    if (!ok) {
        log_fatal(event, error->text);
    }
}

/* Returns `ok`, the result of a read of the state. If it failed on damage the core halts, and the
 * caller must do without; any other failure ends the process. */
static inline bool node_has_read(struct core *core, bool ok, const struct error *error)
{
    if (!ok) {
        damage_or_fail(core, DAMAGE_BY_USE, error);
        node_must("state", !core->failed, &core->failure);
    }
    return ok;
}

#endif
