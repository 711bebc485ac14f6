/*
 * incarnations.h - a copy of the registered incarnations outside the state, in the note
 * DIR/incarnations.
 *
 * An unregistered id is admitted, so a node that could not read the registrations might accept the
 * vote of a node that has lost its disk (Raft rule 0). The log holds the registrations after the
 * snapshot (registrations.h), and this copy those up to it: it is written before each snapshot.
 * It names the index up to which it is complete, because an earlier release takes snapshots without
 * updating it.
 */
#ifndef NODE_CORE_INCARNATIONS_H
#define NODE_CORE_INCARNATIONS_H

#include "core/core.h"

/* The registrations that are applied now, for incarnations_store. */
void incarnations_encode(const struct core *core, struct buffer *out);
/* From any thread, one at a time. */
bool incarnations_store(const struct core *core, struct bytes encoded, struct error *error);
/* Both steps at once. */
bool incarnations_store_current(const struct core *core, struct error *error);

/* At the start. With a state, rewrites the copy if it is missing, damaged or outdated. Without one,
 * takes the registrations from the copy; *is_complete is false if some may be missing. */
bool incarnations_start(struct core *core, uint64_t snapshot_index, bool *is_complete,
                        struct error *error);

#endif
