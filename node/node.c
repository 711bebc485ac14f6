/*
 * node.c - connects the parts of a node, and starts them. node_internal.h lists the other files.
 *
 * A failure during startup is reported in one line, and the node does not start. Later, a disk
 * failure, a failed write to the state database or a contract violation by libraft terminates the
 * process (log_fatal).
 */
#include "node.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "api/files.h"
#include "api/reflection.h"
#include "build.h"
#include "config/addresses.h"
#include "config/protection.h"
#include "fatal.h"
#include "join/rejection.h"
#include "node_internal.h"
#include "query/report_reuse.h"
#include "recovery/fence_default.h"
#include "recovery/provisional.h"
#include "requests/call_limits.h"

static void send_bulk_now(void *context, uint64_t peer_id, const struct peer_message *message)
{
    struct node *node = context;
    transport_send_bulk(node->peers.transport, peer_id, message);
}

static void make_metrics(void *context, struct buffer *out)
{
    metrics_page(&((struct node *)context)->metrics, out);
}

void node_apply_options(struct node *node)
{
    const struct node_options *options = node->options;
    const struct core_config tuned = {
        .disk_reserve_bytes = options->disk_reserve_bytes,
        .snapshot_log_entries = options->snapshot_log_entries,
        .snapshot_log_bytes = options->snapshot_log_bytes,
        .held_log_bytes = options->held_log_bytes,
    };
    log_configure(options->log_level, options->id);
    rpc_server_set_host_names(node->server, options->host_names);
    transport_set_node_hosts(node->peers.transport, options->node_hosts);
    node_set_tracing(node);
    core_reconfigure(node->core, &tuned);
    bulk_sender_set_rate(&node->bulk_sender, options->snapshot_rate_bytes);
}

/* Gives each part pointers to the other parts that it uses. Opens no file or socket. */
static void connect_parts(struct node *node)
{
    struct requests *requests = &node->requests;
    node->peers = (struct peers){
        .core = node->core, .options = node->options, .certificates = &node->certificates};
    node->probes = (struct port_probes){.loop = node->loop, .peers = &node->peers};
    node->access =
        (struct access){.core = node->core, .service = &node->service, .loop = node->loop};
    *requests =
        (struct requests){.core = node->core, .peers = &node->peers, .access = &node->access};
    requests->prefetch.core = node->core;
    arena_init(&requests->arena, LIMIT_DECODE_BYTES);
    arena_init(&requests->replies, LIMIT_REPLY_ARENA_BYTES);
    requests->reports = report_reuse_new(&node->options->memory);
    requests->hot_reads = hot_skus_new();
    watches_open(&node->watches, requests);
    node->cluster = (struct cluster_service){.guard = &node->guard,
                                             .peers = &node->peers,
                                             .probes = &node->probes,
                                             .verify = &node->verify,
                                             .changes.requests = requests};
    node->verify.requests = requests;
    node->backup =
        (struct backup_service){.requests = requests, .bucket = &node->bulk_sender.bucket};
    node->log_reads = (struct log_service){.requests = requests, .guard = &node->guard};
    node->tables.loop = node->loop;
    node->reflection = reflection_open(api_descriptors[0].content);
    node->service = service_new(&(struct service_contexts){
        requests, &node->ledger, &node->watches, &node->cluster, &node->verify, &node->backup,
        node->reflection, &node->log_reads, &node->tables});
    node->ledger = (struct ledger_service){
        requests, &node->service, admission_new(),
        call_limits_new(&node->peers, &node->service, node->loop), &node->traces};
    node->pages = pages_new(make_metrics);
    node->metrics = (struct metrics){
        .peers = &node->peers,
        .probes = &node->probes,
        .ledger = &node->ledger,
        .verify = &node->verify,
        .backup = &node->backup,
        .scrubber = &node->scrubber,
        .call_times =
            call_times_new(node->service.methods, node->service.method_count, LEDGER_VERDICTS),
        .started_ms = build_wall_ms(),
    };
}

static bool start_sibling_check(struct node *node, struct error *error)
{
    const struct sibling_check_config config = {
        .loop = node->loop,
        .options = node->options,
        .tls = node->certificates.client,
        .callers = node->access.callers,
        .cluster_id = core_cluster_id(node->core),
        .predecessor_id = data_directory_predecessor(core_directory(node->core)),
        .ancestry = ancestry_of(node->core),
        .peer_address = node->options->advertise_peer != NULL ? node->options->advertise_peer
                                                              : core_address(node->core),
        .is_replacement = node->peers.fence.is_replacement,
    };
    return sibling_check_start(&node->siblings, &config, error);
}

static bool open_network(struct node *node, struct error *error)
{
    bool is_rehearsal = core_timeline(node->core)->purpose != TIMELINE_SERVICE;
    bool is_provisional;
    if (!provisional_detect(node->core, &is_provisional, error) ||
        (is_provisional &&
         !fence_default_for_start(node->options, core_directory(node->core),
                                  core_address(node->core), is_rehearsal, error))) {
        return false;
    }
    /* The first check misses the listed address if the log needed a repair. */
    if (protection_check(node->options, core_address(node->core), error) != EXPOSURE_ALLOWED ||
        !peers_start(&node->peers, node->loop, error) ||
        (is_provisional && !start_sibling_check(node, error))) {
        return false;
    }
    node->access.forwards_over_tls = node->certificates.client != NULL;
    bulk_sender_open(&node->bulk_sender, node->loop, node->options->snapshot_rate_bytes,
                     send_bulk_now, node);
    uv_timer_init(node->loop, &node->backup.timer);
    node->backup.timer.data = node;
    cluster_guard_open(&node->guard, node->core);
    return node_open_server(node, error);
}

/* Returns true if the data directory has no manifest yet. */
static bool is_first_start(const struct node_options *options)
{
    struct buffer manifest = {0};
    buffer_printf(&manifest, "%s/manifest", options->data);
    buffer_append(&manifest, "", 1);
    bool absent = access((const char *)manifest.data, F_OK) != 0;
    buffer_free(&manifest);
    return absent;
}

bool node_start(struct node *node, uv_loop_t *loop, const struct node_options *options,
                struct error *error)
{
    *node =
        (struct node){.options = options, .loop = loop, .reported.serving_since_ms = node_now_ms()};
    node->core = core_new();
    connect_parts(node);
    /* Run the startup steps in order, and stop at the first failure. The addresses are checked
     * in advance only on the first start. */
    if ((is_first_start(options) && !addresses_are_free(options, error)) ||
        !certificates_open(&node->certificates, options, error) ||
        !access_open(&node->access, options, &node->pages, error) || !node_open_core(node, error) ||
        !rejection_check(node->core, error) || !open_network(node, error) ||
        !node_start_core(node, error)) {
        return false; /* the process exits, which releases its descriptors and its lock */
    }
    node->metrics.log_writer = node->log_writer;
    node->metrics.server = node->server;
    scrubber_open(&node->scrubber, node->core);
    node_start_loop(node);
    char cluster_id[17];
    snprintf(cluster_id, sizeof cluster_id, "%016" PRIx64, core_cluster_id(node->core));
    log_info("started", LOG_TEXT("version", HOLDFAST_VERSION), LOG_TEXT("cluster", cluster_id),
             LOG_TEXT("client", options->advertise_client),
             LOG_TEXT("peer", core_address(node->core)), LOG_TEXT("data", options->data),
             LOG_NUMBER("memory", options->memory_bytes),
             LOG_NUMBER("applied", core_applied_index(node->core)),
             LOG_NUMBER("last", log_store_last_index(core_log(node->core))));
    return true;
}
