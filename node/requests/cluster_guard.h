/*
 * cluster_guard.h - the server side of the check that keeps a client from reaching the wrong
 * cluster.
 *
 * Replies carry the id of the node's cluster. After a restore or a forced new cluster, they also
 * carry the id of the cluster's predecessor. A request may name the cluster or node that it is
 * meant for. It may also list clusters that it must not reach. A node that does not match refuses
 * the request with UNAVAILABLE, before authentication. Every request is checked, so the client is
 * also protected if an address leads to another node after a reconnect.
 *
 * A node's identity is "CLUSTER.INCARNATION". The incarnation is a random number that identifies
 * the node's data directory. Two clusters share an id if they were bootstrapped with the same
 * member list, but their nodes still have different identities.
 */
#ifndef NODE_CLUSTER_GUARD_H
#define NODE_CLUSTER_GUARD_H

#include "rpc/server.h"

#define GUARD_ID_BYTES       17
#define GUARD_IDENTITY_BYTES 34

struct core;
struct transport;

struct cluster_guard {
    char cluster[GUARD_ID_BYTES];
    char predecessor[GUARD_ID_BYTES]; /* empty if no predecessor is known */
    char identity[GUARD_IDENTITY_BYTES];
};

void cluster_guard_format_identity(char text[GUARD_IDENTITY_BYTES], uint64_t cluster_id,
                                   uint64_t incarnation);

void cluster_guard_open(struct cluster_guard *guard, const struct core *core);
/* Stores the predecessor's id if this node lacks it and a peer has reported it. Returns false if
 * the manifest cannot be written. */
[[nodiscard]] bool cluster_guard_learn_predecessor(struct cluster_guard *guard, struct core *core,
                                                   struct transport *transport,
                                                   struct error *error);

/* Hooks for rpc_server_config. cluster_guard_check returns false if the call is meant for another
 * node or cluster. cluster_guard_label adds the cluster ids to the response, but does not reveal
 * them to an unauthenticated caller. */
bool cluster_guard_check(const struct cluster_guard *guard, const struct rpc_call *call,
                         struct rpc_denial *denial);
void cluster_guard_label(const struct cluster_guard *guard, struct rpc_call *call,
                         const struct rpc_request_target *target, bool is_authenticated);

#endif
