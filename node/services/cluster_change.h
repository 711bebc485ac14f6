/*
 * cluster_change.h - runs AddServer, PromoteServer, RemoveServer and TransferLeadership on the
 * leader, and answers each call once its outcome is known.
 *
 * A request takes one of three paths:
 * - If it is already in effect, it is answered as "unchanged". A linearizable read confirms this
 *   first, because a deposed leader may not know yet that it was deposed.
 * - If it is not allowed, it is refused. A membership change is reported as refused only if nothing
 *   was proposed.
 * - Otherwise the change is proposed, or the transfer is started. A membership change is reported
 *   as successful only if this node has applied it, and is still in the term in which it proposed
 *   the change. Before the voters change, a majority of the resulting ones must sync a new entry.
 *
 * At most one membership change and one leadership transfer are in progress at a time. Requests
 * that wait for the linearizable read count toward the limit on pending reads.
 *
 * Threads: event loop only.
 */
#ifndef NODE_CLUSTER_CHANGE_H
#define NODE_CLUSTER_CHANGE_H

#include "raft/replica.h"
#include "rpc/server.h"

struct cluster_change;

/* The calls that are waiting for an outcome, and the last membership change that this node
 * proposed. */
struct cluster_changes {
    struct requests *requests;
    struct cluster_change *first;
    uint64_t proposed_index;
    uint64_t proposed_term;
};

/* Validates and starts a membership change, and eventually answers the call. The address in
 * `change` is copied. */
void cluster_change_members(struct cluster_changes *changes, struct rpc_call *call,
                            const struct replica_change *change);
/* Starts a leadership transfer to node `to`, and eventually answers the call. If `to` is 0, the
 * most up-to-date voter is chosen. */
void cluster_change_leader(struct cluster_changes *changes, struct rpc_call *call, uint64_t to);

/* Answers the calls whose outcome is known. Call it at the end of each event-loop iteration. */
void cluster_changes_poll(struct cluster_changes *changes);
/* Fails all waiting calls with UNKNOWN. Call it when the node stops. */
void cluster_changes_abandon(struct cluster_changes *changes);

#endif
