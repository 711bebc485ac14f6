/*
 * members.h - of core.h, what members.c does for core.c.
 */
#ifndef NODE_CORE_MEMBERS_H
#define NODE_CORE_MEMBERS_H

#include "core/core.h"

/* These are about to be the log's, from first_index on: which incarnations do they register? */
void core_note_registrations(struct core *core, uint64_t first_index, struct entry *const *entries,
                             size_t count);
/* The leader's, now and then: proposes the incarnations that are known and not registered, each
 * once per term at most. */
void core_register_members(struct core *core);
/* Now and then: has this node been removed? Sets core->removed_index. */
void core_note_removal(struct core *core);
/* Before the replica is asked: what it can't know. False: and why. */
bool core_allows_change(const struct core *core, const struct replica_change *change,
                        struct error *why);

#endif
