/*
 * cluster_guard.h - the node's part in keeping a client in its cluster.
 *
 * Replies name the node's cluster and, after a restore or a forced new cluster, its predecessor. A
 * request may name the cluster or node that it is meant for, and clusters that it must not reach;
 * the wrong node refuses it with UNAVAILABLE before authentication. The check applies to every
 * request, so it also holds when an address leads somewhere else after a reconnect.
 *
 * A node's identity is "CLUSTER.INCARNATION". The incarnation is random, so identities differ even
 * between two clusters that were bootstrapped with the same member list and share an id.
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
    char predecessor[GUARD_ID_BYTES]; /* empty: none is known */
    char identity[GUARD_IDENTITY_BYTES];
};

void cluster_guard_format_identity(char text[GUARD_IDENTITY_BYTES], uint64_t cluster_id,
                                   uint64_t incarnation);

void cluster_guard_open(struct cluster_guard *guard, const struct core *core);
/* Stores a predecessor that a peer has reported. False: the manifest cannot be written. */
bool cluster_guard_learn(struct cluster_guard *guard, struct core *core,
                         struct transport *transport, struct error *error);

/* The hooks of rpc_server_config. A caller that is not authenticated yet learns no id. */
bool cluster_guard_check(const struct cluster_guard *guard, const struct rpc_call *call,
                         struct rpc_denial *denial);
void cluster_guard_label(const struct cluster_guard *guard, struct rpc_call *call,
                         const struct rpc_errand *errand, bool is_authenticated);

#endif
