/*
 * upgrade.h - raises the ledger version once every member has reported that it supports the new
 * version.
 *
 * An operator requests the raise. In a new cluster, the leader does it automatically
 * (docs/internals/replication.md, "Ledger versions").
 */
#ifndef NODE_CORE_UPGRADE_H
#define NODE_CORE_UPGRADE_H

#include "core/core.h"

/* Returns the newest version that all members support, or 0 if a member has not reported its
 * version. */
unsigned core_version_supported_by_all(const struct core *core);
/* Returns true if the ledger may be raised to `version`. Otherwise sets `why`, which lists the
 * members that are not ready. */
[[nodiscard]] bool core_may_raise_version(const struct core *core, unsigned version,
                                          struct error *why);
/* Encodes the command that raises the version into `proposal`. The caller must propose it in the
 * same event-loop iteration. */
void core_fill_raise_version(struct proposal *proposal, unsigned version);

/* ---- automatic raise in a new cluster ---- */

/* Returns an incarnation, the nonzero number that identifies a new data directory. The number
 * combines bits of `random` with version_known, the newest ledger version that this program
 * supports. */
uint64_t core_new_incarnation(uint64_t random, unsigned version_known);
/* Proposes a raise if the cluster is new and all members are ready. core_upkeep calls this on a
 * leader that has applied the first entry of its term (the barrier). */
void core_auto_raise_version(struct core *core);
/* Returns true if this leader is about to raise the version automatically, or cannot rule that out
 * yet. */
bool core_expects_version_raise(const struct core *core);

#endif
