/*
 * cluster_service.c - the handlers for Status, LiftFence, membership changes and leadership
 * transfers. For changes and transfers, this file only validates the request, and cluster_change.c
 * does the rest.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/address.h"
#include "build.h"
#include "core/membership/upgrade.h"
#include "core/time/timekeeping.h"
#include "handlers.h"
#include "member_view.h"
#include "port_probes.h"
#include "recovery/sibling_check.h"
#include "requests/cluster_guard.h"
#include "requests/proto_time.h"
#include "requests/read_only.h"
#include "snapshot_service.h"
#include "telemetry/stall_report.h"

/* Storage for the Damage messages that a StatusResponse points to. */
struct damage_description {
    Holdfast__V1__Damage messages[DAMAGE_KINDS];
    Holdfast__V1__Damage *pointers[DAMAGE_KINDS];
    Google__Protobuf__Timestamp times[DAMAGE_KINDS];
};

static void describe_damage(const struct core *core, struct damage_description *description,
                            Holdfast__V1__StatusResponse *response)
{
    for (enum damage_kind kind = 0; kind < DAMAGE_KINDS; kind++) {
        const struct damage *damage = damage_find(core, kind);
        if (damage != NULL) {
            Holdfast__V1__Damage *message = &description->messages[kind];
            holdfast__v1__damage__init(message);
            message->kind = (char *)(uintptr_t)damage_kind_name(kind);
            message->file = (char *)(uintptr_t)damage->file;
            message->message = (char *)(uintptr_t)damage->message;
            message->found_time = proto_time_to(&description->times[kind], damage->found_ms);
            description->pointers[response->n_damage++] = message;
        }
    }
    response->damage = description->pointers;
    response->repair = (char *)(uintptr_t)damage_repair_status(core);
}

/* Storage for the messages that a StatusResponse points to. */
struct stall_description {
    struct error disk;
    struct error commands;
    struct error ports;
    struct error step_down;
};

static void describe_stalls(const struct cluster_service *service,
                            struct stall_description *description,
                            Holdfast__V1__StatusResponse *response)
{
    const struct core *core = service->peers->core;
    (void)stall_report_describe(core, &description->disk);
    stall_report_describe_commands(core, &description->commands);
    (void)port_probes_describe(service->probes, &description->ports);
    stall_report_describe_step_down(core, &description->step_down);
    response->disk_stall = description->disk.text;
    response->command_stall = description->commands.text;
    response->unreachable_ports = description->ports.text;
    response->step_down = description->step_down.text;
}

void cluster_service_status(void *context, struct rpc_call *call, struct bytes message)
{
    const struct cluster_service *service = context;
    const struct peers *peers = service->changes.requests->peers;
    if (requests_decode(service->changes.requests, call, &holdfast__v1__status_request__descriptor,
                        message) == NULL) {
        return;
    }
    struct replica_status status;
    replica_status_get(core_replica(peers->core), &status);
    struct cluster_members members;
    cluster_members_fill(peers, &members);
    char digest[DIGEST_TEXT_BYTES];
    char cluster_id[CLUSTER_ID_TEXT_BYTES];
    char incarnation[CLUSTER_ID_TEXT_BYTES];
    char clock_warning[CLOCK_WARNING_BYTES];
    Google__Protobuf__Timestamp ledger_time;
    Google__Protobuf__Timestamp current_time;
    Holdfast__V1__StatusResponse response = HOLDFAST__V1__STATUS_RESPONSE__INIT;
    response.cluster_id = cluster_id_text(cluster_id, core_cluster_id(peers->core));
    response.predecessor_cluster_id = (char *)(uintptr_t)service->guard->predecessor;
    const struct ledger_timeline *timeline = core_timeline(peers->core);
    /* A timeline records where a restored or recovered cluster branched off its predecessor's log.
     * Report its indexes only if it describes this cluster. */
    if (timeline->id == core_cluster_id(peers->core)) {
        response.branch_index = timeline->branch_index;
        response.timeline_start_index = timeline->start_index;
    }
    sibling_check_describe(call, peers->core, &peers->fence);
    response.remote = cluster_is_remote(peers);
    response.node_id = peers->options->id;
    response.version = (char *)(uintptr_t)HOLDFAST_VERSION;
    response.state = (Holdfast__V1__StatusResponse__State)status.state;
    response.term = status.term;
    response.leader_id = status.leader_id;
    response.leader_client_address =
        (char *)(uintptr_t)cluster_client_address(peers, status.leader_id);
    response.commit_index = status.commit_index;
    response.applied_index = status.applied_index;
    response.last_index = status.last_index;
    response.digest = digest_text(digest, core_facts(peers->core)->digest);
    response.ledger_time = proto_time_to(&ledger_time, core_facts(peers->core)->time_ms);
    response.current_time = proto_time_to(&current_time, core_ledger_time_ms(peers->core));
    struct digests_status digests;
    digests_status_get(core_digests(peers->core), &digests);
    response.digest_compared_index = digests.compared_index;
    response.digests_agree = digests.agree;
    response.digest_alarm = (char *)(uintptr_t)digests.alarm;
    response.ledger_version = core_ledger_version(peers->core);
    response.ledger_version_known = core_config(peers->core)->ledger_version_known;
    response.ledger_version_ready = core_version_supported_by_all(peers->core);
    response.history_waits = core_facts(peers->core)->history_waits;
    core_clock_warning(peers->core, clock_warning);
    response.clock_warning = clock_warning;
    response.n_members = members.count;
    response.members = members.pointers;
    struct snapshot_description snapshots;
    snapshot_service_describe(peers->core, &snapshots, &response);
    response.incarnation =
        cluster_id_text(incarnation, data_directory_incarnation(core_directory(peers->core)));
    response.transferring_to = status.transferring_to;
    response.removed_index = core_removed_index(peers->core);

    struct error refuses = {0};
    /* The free space stays 0 until it is measured. */
    disk_watch_free_bytes(core_disk_watch(peers->core), &response.disk_free_bytes);
    /* The following checks are called only for their messages, which stay "" if there is no
     * problem. `refuses` gets the first reason why this node refuses commands. */
    if (!peers_is_cut_off(peers, &refuses)) {
        (void)disk_watch_refuses(core_disk_watch(peers->core), &refuses);
    }
    response.disk_reserve_bytes = peers->options->disk_reserve_bytes;
    response.refuses = refuses.text;
    struct error split_brain = {0};
    (void)fence_split_brain(&peers->fence, core_now_ms(peers->core), &split_brain);
    response.split_brain = split_brain.text;
    response.fenced = fence_is_set(&peers->fence);
    struct stall_description stalls = {0};
    describe_stalls(service, &stalls, &response);
    response.duplicate_node = (char *)(uintptr_t)transport_duplicate(peers->transport);
    struct error read_only = {0};
    (void)read_only_is_on(peers->core, &read_only);
    response.read_only = read_only.text;
    response.possible_loss = (char *)(uintptr_t)log_tail_possible_loss(peers->core);
    struct damage_description damage;
    describe_damage(peers->core, &damage, &response);
    /* The progress of another repair takes precedence, unless lost entries block it. */
    if (peers->advice.text[0] != '\0' &&
        (response.n_damage == 0 || damage_find(peers->core, DAMAGE_LOG_TAIL) != NULL)) {
        response.repair = (char *)(uintptr_t)peers->advice.text;
    }
    Holdfast__V1__VerifyProgress progress;
    response.verifying = verify_service_progress(service->verify, &progress) ? &progress : NULL;

    requests_reply(call, &response.base);
}

void cluster_service_lift_fence(void *context, struct rpc_call *call, struct bytes message)
{
    const struct cluster_service *service = context;
    struct requests *requests = service->changes.requests;
    if (requests_decode(requests, call, &holdfast__v1__lift_fence_request__descriptor, message) !=
        NULL) {
        Holdfast__V1__LiftFenceResponse response = HOLDFAST__V1__LIFT_FENCE_RESPONSE__INIT;
        response.node_id = core_node_id(requests->core);
        response.unchanged = !peers_lift_fence(service->peers);
        requests_reply(call, &response.base);
    }
}

/* ---- changes ---- */

/* Checks that `id` is at least `lowest`, and does not exceed the maximum of holdfastd's --id. */
static bool check_node_id(uint64_t id, uint64_t lowest, struct error *error)
{
    return (id >= lowest && id <= UINT32_MAX) ||
           error_set(error, "node_id is %" PRIu64 "; it must be from %" PRIu64 " to %u", id, lowest,
                     UINT32_MAX);
}

static bool check_peer_address(const char *text, struct error *error)
{
    struct address address;
    return address_parse(text, ADDRESS_TO_ADVERTISE, &address, error) ||
           error_wrap(error, "peer_address");
}

static void change_members(struct cluster_service *service, struct rpc_call *call,
                           const struct replica_change *change)
{
    struct error error;
    if (!check_node_id(change->id, 1, &error) ||
        (change->address != NULL && !check_peer_address(change->address, &error))) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
        return;
    }
    cluster_change_members(&service->changes, call, change);
}

void cluster_service_add_server(void *context, struct rpc_call *call, struct bytes message)
{
    struct cluster_service *service = context;
    const Holdfast__V1__AddServerRequest *request = requests_decode(
        service->changes.requests, call, &holdfast__v1__add_server_request__descriptor, message);
    if (request != NULL) {
        const struct replica_change change = {REPLICA_ADD_STANDBY, request->node_id,
                                              request->peer_address};
        change_members(service, call, &change);
    }
}

void cluster_service_promote_server(void *context, struct rpc_call *call, struct bytes message)
{
    struct cluster_service *service = context;
    const Holdfast__V1__PromoteServerRequest *request =
        requests_decode(service->changes.requests, call,
                        &holdfast__v1__promote_server_request__descriptor, message);
    if (request != NULL) {
        const struct replica_change change = {.kind = REPLICA_PROMOTE, .id = request->node_id};
        change_members(service, call, &change);
    }
}

void cluster_service_remove_server(void *context, struct rpc_call *call, struct bytes message)
{
    struct cluster_service *service = context;
    const Holdfast__V1__RemoveServerRequest *request = requests_decode(
        service->changes.requests, call, &holdfast__v1__remove_server_request__descriptor, message);
    if (request != NULL) {
        const struct replica_change change = {.kind = REPLICA_REMOVE, .id = request->node_id};
        change_members(service, call, &change);
    }
}

void cluster_service_transfer_leadership(void *context, struct rpc_call *call, struct bytes message)
{
    struct error error;
    struct cluster_service *service = context;
    const Holdfast__V1__TransferLeadershipRequest *request =
        requests_decode(service->changes.requests, call,
                        &holdfast__v1__transfer_leadership_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    /* 0 is allowed here. It lets the leader choose its successor. */
    if (!check_node_id(request->node_id, 0, &error)) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
        return;
    }
    cluster_change_leader(&service->changes, call, request->node_id);
}
