/*
 * cluster_guard.c - keeps a client from reaching the wrong cluster (cluster_guard.h). An
 * unauthenticated caller cannot discover a cluster id here. It can only confirm an id that it
 * already knows.
 *
 * A cluster's predecessor is the cluster that it replaced, for example in a restore. An incarnation
 * is a random number that identifies a node's data directory.
 */
#include "cluster_guard.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "core/core.h"
#include "raft/transport.h"

static void format_id(char text[GUARD_ID_BYTES], uint64_t id)
{
    snprintf(text, GUARD_ID_BYTES, "%016" PRIx64, id);
}

void cluster_guard_format_identity(char text[GUARD_IDENTITY_BYTES], uint64_t cluster_id,
                                   uint64_t incarnation)
{
    snprintf(text, GUARD_IDENTITY_BYTES, "%016" PRIx64 ".%016" PRIx64, cluster_id, incarnation);
}

void cluster_guard_open(struct cluster_guard *guard, const struct core *core)
{
    uint64_t predecessor_id = data_directory_predecessor(core_directory(core));
    format_id(guard->cluster, core_cluster_id(core));
    cluster_guard_format_identity(guard->identity, core_cluster_id(core),
                                  data_directory_incarnation(core_directory(core)));
    if (predecessor_id != 0) {
        format_id(guard->predecessor, predecessor_id);
    }
}

bool cluster_guard_learn_predecessor(struct cluster_guard *guard, struct core *core,
                                     struct transport *transport, struct error *error)
{
    if (guard->predecessor[0] != '\0') {
        return true;
    }
    uint64_t predecessor_id = transport_learn_predecessor(transport);
    if (predecessor_id == 0) {
        return true;
    }
    format_id(guard->predecessor, predecessor_id);
    return data_directory_store_predecessor(core_directory(core), predecessor_id, error);
}

bool cluster_guard_check(const struct cluster_guard *guard, const struct rpc_call *call,
                         struct rpc_denial *denial)
{
    /* `expected` names the cluster or node that the client wants to reach. `retired` lists the ids
     * of clusters that the client knows to have been replaced. */
    const char *expected = rpc_call_metadata(call, RPC_EXPECT);
    const char *retired = rpc_call_metadata(call, RPC_RETIRED);
    if (retired != NULL && strstr(retired, guard->cluster) != NULL) {
        denial->status = RPC_UNAVAILABLE;
        return error_set(&denial->why,
                         "this node belongs to cluster %s, and the client has already used the "
                         "cluster that replaced it; nothing was executed. Stop this node, or "
                         "restart the client to use this cluster again",
                         guard->cluster);
    }
    if (expected != NULL && strcmp(expected, guard->identity) != 0 &&
        strcmp(expected, guard->cluster) != 0) {
        denial->status = RPC_UNAVAILABLE;
        return error_set(&denial->why,
                         "the request was meant for another node or cluster; nothing was executed. "
                         "Check that each node's --advertise-client address leads to that node");
    }
    return true;
}

void cluster_guard_label(const struct cluster_guard *guard, struct rpc_call *call,
                         const struct rpc_request_target *target, bool is_authenticated)
{
    /* An authenticated call gets the ids of this cluster and its predecessor, unless its method is
     * unknown (SIZE_MAX).
     *
     * A health check gets the cluster id only if the client sent that id in RPC_EXPECT.
     * cluster_guard_check has verified that the ids match, so the client learns nothing new. */
    if (target->method != SIZE_MAX && is_authenticated) {
        rpc_call_set_metadata(call, RPC_CLUSTER, guard->cluster);
        if (guard->predecessor[0] != '\0') {
            rpc_call_set_metadata(call, RPC_PREDECESSOR, guard->predecessor);
        }
    } else if (target->is_health && rpc_call_metadata(call, RPC_EXPECT) != NULL) {
        rpc_call_set_metadata(call, RPC_CLUSTER, guard->cluster);
    }
}
