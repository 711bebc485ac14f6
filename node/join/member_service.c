/*
 * member_service.c - the enrollment methods of a node that already belongs to a cluster. They
 * report the node's identity and refuse to assign a different one. waiting.c has the methods of an
 * empty node.
 */
#include <inttypes.h>

#include "enrollment.h"
#include "services/handlers.h"
#include "services/member_view.h"

/* Returns an id that is higher than the id of every current or former member. */
static uint64_t next_node_id(const struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(core), members, LIMIT_NODES);
    uint64_t id = 0;
    for (size_t i = 0; i < count; i++) {
        if (members[i].id > id) {
            id = members[i].id;
        }
    }
    for (size_t i = 0; i < core_applier(core)->node_count; i++) {
        if (core_applier(core)->nodes[i].id > id) {
            id = core_applier(core)->nodes[i].id;
        }
    }
    return id + 1;
}

static void reply(const struct requests *requests, struct rpc_call *call)
{
    char cluster_id[CLUSTER_ID_TEXT_BYTES];
    Holdfast__V1__EnrollmentResponse response = enrollment_response(requests->peers->options);
    response.state = HOLDFAST__V1__ENROLLMENT_RESPONSE__STATE__MEMBER;
    response.cluster_id = cluster_id_text(cluster_id, core_cluster_id(requests->core));
    response.node_id = requests->peers->options->id;
    response.next_node_id = next_node_id(requests->core);
    if (requests->peers->options->advertise_peer == NULL) {
        response.peer_address = (char *)(uintptr_t)core_address(requests->core);
    }
    requests_reply(call, &response.base);
}

static void refuse(const struct requests *requests, struct rpc_call *call)
{
    rpc_call_fail(call, RPC_FAILED_PRECONDITION,
                  "this node is already node %" PRIu64 " of cluster %016" PRIx64,
                  requests->peers->options->id, core_cluster_id(requests->core));
}

void enrollment_service_get(void *context, struct rpc_call *call, struct bytes message)
{
    if (requests_decode(context, call, &holdfast__v1__get_enrollment_request__descriptor,
                        message) != NULL) {
        reply(context, call);
    }
}

void enrollment_service_prepare(void *context, struct rpc_call *call, struct bytes message)
{
    if (requests_decode(context, call, &holdfast__v1__prepare_enrollment_request__descriptor,
                        message) != NULL) {
        refuse(context, call);
    }
}

void enrollment_service_commit(void *context, struct rpc_call *call, struct bytes message)
{
    struct requests *requests = context;
    const Holdfast__V1__CommitEnrollmentRequest *request = requests_decode(
        requests, call, &holdfast__v1__commit_enrollment_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    if (request->node_id == requests->peers->options->id &&
        enrollment_cluster_id(request->cluster_id) == core_cluster_id(requests->core)) {
        reply(requests, call); /* a retry of the commit that enrolled this node */
    } else {
        refuse(requests, call);
    }
}
