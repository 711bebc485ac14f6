/*
 * snapshot_service.c - the TakeSnapshot handler, and the reporting functions of snapshot_service.h.
 *
 * TakeSnapshot takes a snapshot of this node. It is answered once the snapshot is stored and the
 * log has been trimmed up to it (core/snapshot/snapshots.h).
 */
#include <inttypes.h>
#include <stdlib.h>

#include "daemon/log.h"
#include "handlers.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "requests/proto_time.h"
#include "snapshot_service.h"

/* A TakeSnapshot call that is waiting for its snapshot. */
struct take_snapshot {
    struct snapshot_call snapshot; /* must be first: the callback casts it to this struct */
    struct requests *requests;
    struct rpc_call *call;
};

static void snapshot_ended(struct snapshot_call *ended)
{
    struct take_snapshot *take = (struct take_snapshot *)ended;
    if (ended->ok) {
        Holdfast__V1__TakeSnapshotResponse response = HOLDFAST__V1__TAKE_SNAPSHOT_RESPONSE__INIT;
        response.snapshot_index = ended->index;
        response.node_id = core_node_id(take->requests->core);
        requests_reply(take->call, &response.base);
    } else {
        rpc_call_fail(take->call,
                      take->requests->is_stopping ? RPC_UNAVAILABLE : RPC_DEADLINE_EXCEEDED,
                      "snapshot failed: %s", ended->error.text);
    }
    free(take);
}

void snapshot_service_take(void *context, struct rpc_call *call, struct bytes message)
{
    struct requests *requests = context;
    struct error error;
    if (requests_decode(requests, call, &holdfast__v1__take_snapshot_request__descriptor,
                        message) == NULL) {
        return;
    }
    struct take_snapshot *take = memory_zalloc(sizeof *take);
    take->snapshot.ended = snapshot_ended;
    take->requests = requests;
    take->call = call;
    if (!snapshots_request(core_snapshots(requests->core), &take->snapshot, &error)) {
        rpc_call_fail(call, RPC_FAILED_PRECONDITION, "snapshot failed: %s", error.text);
        free(take);
    }
}

void snapshot_service_describe(const struct core *core, struct snapshot_description *description,
                               Holdfast__V1__StatusResponse *response)
{
    struct fetching_progress progress;
    response->log_first_index = log_store_first_index(core_log(core));
    response->log_bytes = log_store_disk_bytes(core_log(core));
    response->snapshot_index = snapshots_stored_index(core_snapshots(core));
    int64_t taken_ms = snapshots_taken_ms(core_snapshots(core));
    if (taken_ms != 0) {
        response->snapshot_time = proto_time_to(&description->taken, taken_ms);
    }
    if (fetching_progress_get(core_fetching(core), &progress)) {
        Holdfast__V1__Fetching *fetching = &description->fetching;
        holdfast__v1__fetching__init(fetching);
        fetching->from_node_id = progress.peer_id;
        fetching->snapshot_index = progress.index;
        fetching->bytes_done = progress.bytes;
        fetching->bytes_total = progress.total_bytes;
        fetching->installing = progress.is_installing;
        response->fetching = fetching;
    }
}

void snapshot_service_log(struct snapshot_seen *seen, const struct core *core)
{
    uint64_t stored_index = snapshots_stored_index(core_snapshots(core));
    struct fetching_progress progress;
    struct fetching_installed installed;
    bool fetches = fetching_progress_get(core_fetching(core), &progress);
    if (fetches &&
        (progress.index != seen->fetched_index || progress.peer_id != seen->fetched_from)) {
        log_info("fetching", LOG_NUMBER("index", progress.index),
                 LOG_NUMBER("from", progress.peer_id));
    }
    if (progress.audit_count != seen->audit_count) {
        log_info("auditing", LOG_NUMBER("index", progress.index),
                 LOG_NUMBER("from", progress.peer_id), LOG_NUMBER("bytes", progress.total_bytes),
                 LOG_TEXT("message", "auditing the received copy before it replaces the state"));
        seen->audit_count = progress.audit_count;
    }
    if (fetching_installed_get(core_fetching(core), &installed) &&
        installed.count != seen->installed_count) {
        log_info("installed", LOG_NUMBER("index", installed.index),
                 LOG_NUMBER("from", installed.peer_id), LOG_NUMBER("bytes", installed.bytes),
                 LOG_NUMBER("took_ms", installed.took_ms));
        seen->installed_count = installed.count;
    } else if (stored_index != seen->index) {
        log_debug("snapshot", LOG_NUMBER("index", stored_index),
                  LOG_NUMBER("log_begins", log_store_first_index(core_log(core))));
    }
    seen->index = stored_index;
    seen->fetched_index = fetches ? progress.index : 0;
    seen->fetched_from = fetches ? progress.peer_id : 0;
}
