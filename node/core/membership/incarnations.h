/*
 * incarnations.h - keeps a copy of the registered incarnations outside the state, in the file
 * DIR/incarnations. An incarnation identifies a node's data directory, and a registration binds an
 * incarnation to the node's id.
 *
 * A node admits any peer for which it knows no registration. Without this file, a node with a
 * damaged state could not read the registrations, and would accept the vote of a node that has lost
 * its disk (Raft rule 0).
 *
 * The log holds the registrations after the snapshot (registrations.h). The file holds the earlier
 * registrations, and is written before each snapshot. The file also records the index up to which
 * it is complete, because earlier releases take snapshots without updating it.
 */
#ifndef NODE_CORE_INCARNATIONS_H
#define NODE_CORE_INCARNATIONS_H

#include "core/core.h"

/* Encodes the currently applied registrations for incarnations_store. */
void incarnations_encode(const struct core *core, struct buffer *out);
/* Writes the file. May be called from any thread, but not concurrently. */
[[nodiscard]] bool incarnations_store(const struct core *core, struct bytes encoded,
                                      struct error *error);
/* Calls incarnations_encode and incarnations_store. */
[[nodiscard]] bool incarnations_store_current(const struct core *core, struct error *error);

/* Checks the file at startup.
 * - If the state database is open, rewrites a missing, damaged or outdated file.
 * - If the state database is not open, loads the registrations from the file. Sets *is_complete to
 *   false if some may be missing. */
[[nodiscard]] bool incarnations_start(struct core *core, uint64_t snapshot_index, bool *is_complete,
                                      struct error *error);

#endif
