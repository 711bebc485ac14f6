/*
 * replica_env.h - the core's implementation of struct replica_env (raft/replica.h).
 *
 * All callbacks run on the event loop.
 */
#ifndef NODE_CORE_REPLICA_ENV_H
#define NODE_CORE_REPLICA_ENV_H

#include "core.h"

/* Returns the replica's callbacks. `core` must outlive the replica. */
struct replica_env core_replica_env(struct core *core);

#endif
