/* node_stop.c - drains a node's calls, and closes its parts. */
#include <assert.h>

#include "api/reflection.h"
#include "fatal.h"
#include "node_internal.h"
#include "query/report_reuse.h"
#include "requests/call_limits.h"

#define DRAIN_MS 10000

/* Called each time a part has finished closing. The last call closes the core, frees the
 * remaining parts, and reports that the node has stopped. */
void node_part_closed(void *context)
{
    struct node *node = context;
    assert(node->closing > 0);
    if (--node->closing > 0) {
        return;
    }
    struct error error;
    uint64_t term = core_term(node->core);
    /* A failed close loses no data, because the log has every entry. It is still fatal, so that the
     * operator checks the disk. */
    node_must("state", core_close(node->core, &error), &error);
    scrubber_close(&node->scrubber);
    verify_service_clear(&node->verify);
    call_times_free(node->metrics.call_times);
    access_close(&node->access);
    call_limits_free(node->ledger.limits);
    admission_free(node->ledger.admission);
    service_free(&node->service);
    pages_free(&node->pages);
    reflection_close(node->reflection);
    watches_close(&node->watches);
    report_reuse_free(node->requests.reports);
    hot_skus_free(node->requests.hot_reads);
    arena_free(&node->requests.arena);
    arena_free(&node->requests.replies);
    certificates_close(&node->certificates);
    tracer_free(node->traces.tracer);
    core_free(node->core);
    log_info("stopped", LOG_NUMBER("term", term));
    node->stopped(node->stopped_context);
}

static void handle_closed(uv_handle_t *handle)
{
    node_part_closed(handle->data);
}

/* Closes all parts. Called when every call has been answered, when the drain times out, or on a
 * second stop signal. */
static void close_parts(void *context)
{
    struct node *node = context;
    if (node->closing > 0) {
        return;
    }
    /* `closing` counts the pending calls of node_part_closed. Each of the close calls below
     * leads to one. If pool jobs are running, env_jobs_finished makes one more. */
    enum { PARTS = 12 };
    /* Stop the audits, in case the drain was skipped. Nothing else would end an audit that is
     * waiting for its log index, and a running audit would delay the shutdown. */
    audits_stop(node->core);
    node->closing = PARTS + (core_has_jobs(node->core) ? 1 : 0);
    core_abandon(node->core);
    cluster_changes_abandon(&node->cluster.changes);
    rpc_server_close(node->server, node_part_closed, node);
    forwarder_close(node->peers.forwarder, node_part_closed, node);
    /* The tracer is closed after the server and the forwarder have ended their calls. */
    tracer_close(node->traces.tracer, node_part_closed, node);
    port_probes_close(&node->probes, node_part_closed, node);
    sibling_check_close(&node->siblings, node_part_closed, node);
    bulk_sender_close(&node->bulk_sender, node_part_closed);
    backup_service_abandon(&node->backup);
    uv_close((uv_handle_t *)&node->backup.timer, handle_closed);
    transport_close(node->peers.transport, node_part_closed, node);
    log_writer_close(node->log_writer, node_part_closed, node);
    uv_close((uv_handle_t *)&node->replica_timer, handle_closed);
    uv_close((uv_handle_t *)&node->upkeep_timer, handle_closed);
    uv_close((uv_handle_t *)&node->iteration_check, handle_closed);
}

static void on_drain_timeout(uv_timer_t *timer)
{
    struct node *node = timer->data;
    log_warning("stopping", LOG_TEXT("message", "closing the remaining client connections"));
    close_parts(node);
}

void node_begin_drain(struct node *node)
{
    node->stopping = (struct stopping){.state = STOPPING_DRAINING};
    audits_stop(node->core);
    /* End the waiting TakeSnapshot calls. The periodic upkeep would answer them, but it no
     * longer runs during the drain. */
    snapshots_abandon(core_snapshots(node->core));
    log_info("draining",
             LOG_TEXT("message", "draining: rejecting new calls and finishing those in flight"));
    /* Reuse the upkeep timer for the drain's timeout. */
    uv_timer_start(&node->upkeep_timer, on_drain_timeout, DRAIN_MS, 0);
    rpc_server_drain(node->server, close_parts, node);
}

void node_stop(struct node *node, void (*stopped)(void *context), void *context)
{
    if (node->stopping.state != STOPPING_NONE) {
        if (node->closing == 0) {
            log_warning(
                "stopping",
                LOG_TEXT("message", "received a second stop signal: cancelling calls in flight"));
        }
        close_parts(node);
        return;
    }
    node->requests.is_stopping = true;
    node->stopped = stopped;
    node->stopped_context = context;
    log_info("stopping", LOG_TEXT("message", "received a stop signal"));
    node_publish_health(node, false);
    if (!stopping_begin(&node->stopping, node->core)) {
        node_begin_drain(node);
    }
}
