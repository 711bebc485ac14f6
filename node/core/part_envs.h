/*
 * part_envs.h - builds the callback tables through which the core's parts reach each other. The
 * replica's table is in replica_env.h.
 */
#ifndef NODE_CORE_PART_ENVS_H
#define NODE_CORE_PART_ENVS_H

#include "core.h"

struct applier_env core_applier_env(struct core *core);
struct reads_env core_reads_env(struct core *core);
struct proposer_env core_proposer_env(struct core *core);
/* Digest messages are sent with the `send` callback of `env`. */
struct digests_env core_digests_env(struct core *core, const struct replica_env *env);

#endif
