/*
 * limits.c - fills in a replica's limits with the defaults from base/limits.h.
 *
 * base/limits.h checks the relations between the defaults at compile time. This file asserts the
 * same relations for overridden limits. A violation is a programming error, because the overrides
 * do not come from user input.
 */
#include <assert.h>

#include "base/limits.h"
#include "raft/replica.h"

static size_t limit_or_default(size_t given, size_t default_value)
{
    return given != 0 ? given : default_value;
}

struct replica_limits replica_limits_complete(const struct replica_limits *given)
{
    const struct replica_limits limits = {
        .tail_entries = limit_or_default(given->tail_entries, LIMIT_LOG_TAIL_ENTRIES),
        .tail_bytes = limit_or_default(given->tail_bytes, LIMIT_LOG_TAIL_BYTES),
        .unsynced_entries = limit_or_default(given->unsynced_entries, LIMIT_UNSYNCED_ENTRIES),
        .unsynced_bytes = limit_or_default(given->unsynced_bytes, LIMIT_UNSYNCED_BYTES),
        .inflight_entries = limit_or_default(given->inflight_entries, LIMIT_INFLIGHT_ENTRIES),
        .inflight_bytes = limit_or_default(given->inflight_bytes, LIMIT_INFLIGHT_BYTES),
        .raft_inflight_entries =
            limit_or_default(given->raft_inflight_entries, LIMIT_RAFT_INFLIGHT_ENTRIES),
        .append_entries = limit_or_default(given->append_entries, LIMIT_APPEND_ENTRIES),
        .append_bytes = limit_or_default(given->append_bytes, LIMIT_APPEND_BYTES),
        .append_iteration_bytes =
            limit_or_default(given->append_iteration_bytes, LIMIT_APPEND_ITERATION_BYTES),
        .apply_iteration_entries =
            limit_or_default(given->apply_iteration_entries, LIMIT_APPLY_ITERATION_ENTRIES),
        .apply_iteration_bytes =
            limit_or_default(given->apply_iteration_bytes, LIMIT_APPLY_ITERATION_BYTES),
        .trailing_entries = limit_or_default(given->trailing_entries, SNAPSHOT_TRAILING_ENTRIES),
    };
    /* Peers refuse larger appends, and the transport's queue must hold all frames of one append. */
    assert(limits.append_entries <= LIMIT_APPEND_ENTRIES);
    assert(limits.append_bytes <= LIMIT_APPEND_BYTES);
    assert(limits.append_bytes <= limits.append_iteration_bytes);
    assert(limits.append_iteration_bytes <= LIMIT_APPEND_ITERATION_BYTES);
    /* The queue of log writes must have space for all of a leader's in-flight entries. */
    assert(limits.inflight_entries <= LIMIT_INFLIGHT_ENTRIES);
    /* The replica must reach its in-flight limit before libraft reaches its own. */
    assert(limits.inflight_entries < limits.raft_inflight_entries);
    /* The log must keep enough trailing entries that a slightly lagging follower needs no snapshot
     * (rule 12 in docs/internals/replication.md). This is checked only if raft_inflight_entries is
     * overridden, so that snapshot tests can use a short log. */
    assert(given->raft_inflight_entries == 0 ||
           2 * limits.raft_inflight_entries <= limits.trailing_entries);
    /* Unsynced entries exist only in the in-memory tail, so they must fit into it. A single entry
     * may be larger than append_bytes. The tail keeps such an entry even if the tail then exceeds
     * tail_bytes. */
    assert(limits.unsynced_entries + limits.append_entries <= limits.tail_entries);
    assert(limits.unsynced_bytes + limits.append_bytes <= limits.tail_bytes);
    assert(limits.inflight_bytes + limits.append_bytes <= limits.tail_bytes);
    return limits;
}
