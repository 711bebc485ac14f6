/*
 * members.h - registers members and checks membership changes. members.c also implements some
 * functions of core.h.
 *
 * An incarnation is a random number that identifies a node's data directory. A registration is a
 * command that binds a node id to its incarnation in the replicated state.
 */
#ifndef NODE_CORE_MEMBERS_H
#define NODE_CORE_MEMBERS_H

#include "core/core.h"

/* Scans `entries` for registrations, and remembers them. The entries are about to be written to the
 * log at `first_index`. */
void core_note_registrations(struct core *core, uint64_t first_index, struct entry *const *entries,
                             size_t count);
/* Proposes a registration for each member whose incarnation is known but not registered, at most
 * once per term. The leader calls this periodically. */
void core_register_members(struct core *core);
/* Returns false for a standby that was added, but has never connected. */
bool core_has_joined(const struct core *core, uint64_t member_id);
/* Checks whether this node has been removed, and sets core->removed_index. Called periodically. */
void core_note_removal(struct core *core);
/* Runs the checks of a membership change that the replica cannot do itself. Returns false and sets
 * `why` if the change is refused. */
[[nodiscard]] bool core_allows_change(const struct core *core, const struct replica_change *change,
                                      struct error *why);

#endif
