/*
 * refusals.h - the set of peers that have refused this node's connection.
 *
 * The set holds LIMIT_PEERS_KNOWN ids, which is more than the maximum number of members. When the
 * set is full, a new id replaces the id of a node that is not a member. A refusal by a member is
 * therefore never lost.
 *
 * The module does no I/O. Threads: event loop only.
 */
#ifndef NODE_REFUSALS_H
#define NODE_REFUSALS_H

#include "base/limits.h"
#include "raft/replica.h"

/* Zero-initialize. */
struct refusals {
    uint64_t ids[LIMIT_PEERS_KNOWN];
    size_t count;
};

void refusals_add(struct refusals *refusals, uint64_t id, const struct replica_member *members,
                  size_t member_count);
void refusals_remove(struct refusals *refusals, uint64_t id);
/* Returns true if the voters that have not refused this node still form a majority. Also returns
 * true if this node does not know any voters. */
bool refusals_majority_remains(const struct refusals *refusals,
                               const struct replica_member *members, size_t member_count);

#endif
