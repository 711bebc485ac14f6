/*
 * discarded.h - logs the client commands that a node discards from its log. Normally they were
 * never acknowledged. But if the leader was elected by a node on an older copy of its directory,
 * they may have been, and the log line is then the only trace of them.
 */
#ifndef NODE_CORE_DISCARDED_H
#define NODE_CORE_DISCARDED_H

#include <stdint.h>

/* The event for entries that a snapshot replaces. It is no warning, because the snapshot normally
 * contains them. */
#define EVENT_SUPERSEDED "superseded"

struct core;

/* Implements replica_env.discarding. Logs nothing if the entries are known to have no client
 * commands. */
void discarded_report(struct core *core, uint64_t first_index, uint64_t last_index,
                      uint64_t snapshot_term);

#endif
