/*
 * node.c - connects the parts of a node, and starts and stops them.
 *
 * A command passes through this file as follows:
 * - A handler gives the command to the core (pending_call.c).
 * - At the end of the event-loop iteration, on_iteration_end submits the queued commands as one
 *   entry.
 * - The replica calls env_write_log to write the entry, and env_send to replicate it.
 * - Once a majority has the entry, the core applies it to the ledger and answers the calls.
 *
 * A failure during startup is reported in one line, and the node does not start. Later, a disk
 * failure, a failed write to the state database or a contract violation by libraft terminates the
 * process (log_fatal).
 */
#include "node.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "api/files.h"
#include "api/reflection.h"
#include "build.h"
#include "config/addresses.h"
#include "core/membership/upgrade.h"
#include "fatal.h"
#include "join/rejection.h"
#include "query/report_reuse.h"
#include "requests/call_limits.h"
#include "requests/json_needs.h"
#include "services/member_view.h"
#include "storage/state_db.h"

#define DRAIN_MS 10000
/* Maximum CPU time that one event-loop iteration should use. A longer iteration delays heartbeats,
 * log writes and clients. */
#define ITERATION_MAX_CPU_MS 50
/*
 * Size of the thread pool. There is one thread for each job that can run concurrently, so that an
 * entry never has to queue behind an audit. The jobs are:
 * - the core: one job each for applying an entry, auditing, taking a snapshot, taking a backup,
 *   receiving a snapshot, checking the disk space and updating the log mark (storage/log_mark.h),
 *   plus LIMIT_CHECKPOINT_READERS and LIMIT_VIEW_READS
 * - the RPC server: LIMIT_POOL_JOBS
 * - the scrubber and Verify: one disk scan each
 * - ReadLog: one read
 * - prefetching for entries: LIMIT_PREFETCH_PARTS
 * - the console's uploads: TABLE_UPLOADS
 *
 * DNS lookups, prefetching for reads and the check for missing segments use whichever threads are
 * idle.
 */
#define POOL_THREADS "24"

static uint64_t monotonic_ms(void)
{
    return uv_hrtime() / 1000000;
}

/* ---- the callbacks of struct core_env (core/core.h) ---- */

static uint64_t env_monotonic_ms(void *context)
{
    (void)context;
    return monotonic_ms();
}

static int64_t env_wall_ms(void *context)
{
    (void)context;
    return build_wall_ms();
}

static uint64_t env_iteration_us(void *context)
{
    const struct node *node = context;
    /* Time since this iteration polled for events. */
    return uv_hrtime() / 1000 - uv_now(node->loop) * 1000;
}

static void env_send(void *context, uint64_t peer_id, const struct peer_message *message)
{
    struct node *node = context;
    transport_send(node->peers.transport, peer_id, message);
}

static void env_send_bulk(void *context, uint64_t peer_id, const struct peer_message *message)
{
    struct node *node = context;
    bulk_sender_send(&node->bulk_sender, peer_id, message);
}

static void send_bulk_now(void *context, uint64_t peer_id, const struct peer_message *message)
{
    struct node *node = context;
    transport_send_bulk(node->peers.transport, peer_id, message);
}

static bool env_write_log(void *context, uint64_t generation, uint64_t first_index,
                          struct entry *const *entries, size_t count, struct error *error)
{
    struct node *node = context;
    if (node->core.state == REPLICA_FOLLOWER) {
        answer_first_writing(&node->answer_first, first_index, uv_now(node->loop));
    }
    return log_writer_queue(node->log_writer, generation, first_index, entries, count) ||
           error_set(error, "the log writer's queue is full: the disk is too slow, or the replica "
                            "exceeded its in-flight limit");
}

static bool env_applies_later(void *context, uint64_t index)
{
    const struct node *node = context;
    return answer_first_defers(&node->answer_first, index, uv_now(node->loop));
}

static bool env_prefetches(void *context, const struct entry *entry)
{
    struct node *node = context;
    return stock_prefetch_delays(&node->prefetch, &node->core, entry);
}

static bool env_open_state(void *context, const char *path, struct state_store *state,
                           bool *is_foreign, struct error *error)
{
    const struct node *node = context;
    const struct memory_plan *memory = &node->options->memory;
    struct state_db_options options = {
        .path = path,
        .write_buffer_bytes = memory->write_buffer,
        .stock_cache_bytes = memory->stock_cache,
        .block_cache_bytes = memory->block_cache,
        .id_filter_bytes = memory->id_filter,
        .node_id = node->options->id,
        .is_foreign = is_foreign,
        .compacts_history = node->options->compact_history && is_foreign == NULL,
    };
    if (options.compacts_history) {
        log_warning(
            "disk",
            LOG_TEXT("message", "compact-history is on: rewriting the history before starting"));
    }
    struct state_db *db = state_db_open(&options, error);
    if (db == NULL) {
        return false;
    }
    *state = state_db_interface(db);
    return true;
}

static bool env_check_state(void *context, const char *path, struct error *error)
{
    (void)context;
    enum check_result result = file_check_state(path, error);
    error->kind = result == CHECK_DAMAGED ? ERROR_DAMAGED : ERROR_OTHER;
    return result == CHECK_SOUND;
}

static void env_warn(void *context, const char *what, const char *message_text)
{
    (void)context;
    log_warning(what, LOG_TEXT("message", message_text));
}

struct pool_request {
    uv_work_t request;
    struct pool_work *work;
};

static void env_run_in_pool_run(uv_work_t *request)
{
    struct pool_request *pool_request = request->data;
    state_db_enter_thread();
    pool_request->work->run(pool_request->work);
}

static void env_run_in_pool_done(uv_work_t *request, int status)
{
    struct pool_request *pool_request = request->data;
    (void)status; /* work is never cancelled */
    pool_request->work->done(pool_request->work);
    free(pool_request);
}

static bool env_run_in_pool(void *context, struct pool_work *work, struct error *error)
{
    struct node *node = context;
    struct pool_request *request = memory_zalloc(sizeof *request);
    request->request.data = request;
    request->work = work;
    int status =
        uv_queue_work(node->loop, &request->request, env_run_in_pool_run, env_run_in_pool_done);
    if (status != 0) {
        free(request);
        return error_set(error, "cannot queue work on the thread pool: %s", uv_strerror(status));
    }
    return true;
}

static void part_closed(void *context);

/* During shutdown, the core's pool jobs together count as one closing part (see close_parts). */
static void env_jobs_finished(void *context)
{
    const struct node *node = context;
    if (node->closing > 0) {
        part_closed(context);
    }
}

static const char *state_name(enum replica_state state)
{
    switch (state) {
    case REPLICA_FOLLOWER:
        return "follower";
    case REPLICA_CANDIDATE:
        return "candidate";
    case REPLICA_LEADER:
        break;
    }
    return "leader";
}

static void env_role_changed(void *context)
{
    struct node *node = context;
    log_info("role", LOG_TEXT("state", state_name(node->core.state)),
             LOG_NUMBER("term", node->core.term), LOG_NUMBER("leader", node->core.leader_id));
    peers_log_leader_change(&node->peers);
    if (node->peers.forwarder != NULL) {
        peers_sync_leader(&node->peers);
    }
}

/* ---- event loop callbacks ---- */

/* Wakes the event loop when a Raft timeout is due. on_iteration_end handles the timeout later,
 * after the iteration has read its messages. If the timeout were handled here, a node that was
 * busy could conclude that its peers are silent while their messages are still unread. */
static void on_replica_timer(uv_timer_t *timer)
{
    /* The timeout is still due, so rearm the timer to keep the loop from blocking in poll. With a
     * delay of 0, libuv before 1.45 would rerun this callback in an endless loop. */
    uv_timer_start(timer, on_replica_timer, 1, 0);
}

/* Sets the timer to the replica's next timeout, never earlier (rule 14 in
 * docs/internals/replication.md). If reads or Watch events are pending, the timer fires
 * immediately. */
static void arm_replica_timer(struct node *node)
{
    uint64_t now = monotonic_ms();
    uint64_t next = core_next_ms(&node->core);
    if (watch_service_has_work(&node->watches)) {
        next = now;
    } else if (node->prefetch.running > 0 && next <= now) {
        /* The core has an entry to apply, but that entry is waiting for its prefetch. Use a
         * delay of 1 ms, so that the loop does not spin. The thread pool wakes the loop when the
         * prefetch ends. */
        next = now + 1;
    }
    uv_update_time(node->loop);
    uv_timer_start(&node->replica_timer, on_replica_timer, next > now ? next - now : 0, 0);
}

/* Returns the CPU time of this thread. It excludes time spent waiting for a processor or for the
 * disk. */
static uint64_t thread_cpu_ns(void)
{
    struct timespec time;
    int rc = clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    assert(rc == 0);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

/* Records the duration of an event-loop iteration, and logs a warning if it was slow. An iteration
 * that takes a third of the election timeout puts the leadership at risk. One that uses
 * ITERATION_MAX_CPU_MS of CPU time indicates a bug. The warning shows both elapsed and CPU time, so
 * that an operator can tell the cases apart. */
static void record_iteration(struct node *node, uint64_t since, uint64_t now)
{
    durations_add(&node->metrics.iterations, 1000 * (now - since));
    /* Reading the CPU time is a system call, so do it at most once a millisecond. */
    if (now == node->cpu_sampled_ms) {
        return;
    }
    node->cpu_sampled_ms = now;
    uint64_t cpu_ns = thread_cpu_ns();
    uint64_t cpu_ms = (cpu_ns - node->metrics.loop_cpu_ns) / 1000000;
    node->metrics.loop_cpu_ns = cpu_ns;
    bool is_slow =
        now - since >= node->options->election_timeout_ms / 3 || cpu_ms >= ITERATION_MAX_CPU_MS;
    /* Warn at most once a second. */
    if (is_slow && now - node->reported.slow_iteration_ms >= 1000) {
        node->reported.slow_iteration_ms = now;
        log_warning("slow-turn", LOG_NUMBER("ms", now - since), LOG_NUMBER("cpu_ms", cpu_ms));
    }
}

static void begin_drain(struct node *node);

static void on_iteration_end(uv_check_t *iteration_check)
{
    struct node *node = iteration_check->data;
    struct error error;
    if (node->closing > 0) {
        return;
    }
    uint64_t since = uv_now(node->loop); /* when this iteration polled for events */
    /* If a follower has just finished a log write, send its acknowledgement now, before
     * core_end_iteration applies the previous entry (answer_first.h). */
    if (answer_first_end_if_written(&node->answer_first)) {
        transport_flush(node->peers.transport);
    }
    node_must("replication", core_end_iteration(&node->core, &error), &error);
    read_prefetch_poll(&node->requests.prefetch);
    cluster_changes_poll(&node->cluster.changes);
    watch_service_run(&node->watches);
    arm_replica_timer(node);
    if (node->stopping.state == STOPPING_TRANSFERRING &&
        stopping_poll(&node->stopping, &node->core)) {
        begin_drain(node);
    } else if (node->stopping.state == STOPPING_DRAINING) {
        stopping_transfer_while_draining(&node->stopping, &node->core);
    }
    record_iteration(node, since, monotonic_ms());
}

static void on_log_written(void *context, uint64_t generation, uint64_t last_index)
{
    struct node *node = context;
    struct error error;
    if (node->closing == 0) {
        answer_first_written(&node->answer_first);
        node_must("replication", core_log_written(&node->core, generation, last_index, &error),
                  &error);
    }
}

static void on_log_failed(void *context, const struct error *error)
{
    (void)context;
    log_fatal("log", error->text);
}

/* ---- RPC server callbacks ---- */

/* Logs a notice from the RPC server, at most once a second. */
static void on_notice(void *context, const char *text)
{
    struct node *node = context;
    uint64_t now = monotonic_ms();
    if (now - node->reported.notice_ms >= 1000) {
        node->reported.notice_ms = now;
        log_warning("client", LOG_TEXT("message", text));
    }
}

static bool on_admit(void *context, struct rpc_call *call, const struct rpc_request_target *target,
                     struct rpc_denial *denial)
{
    return access_admit(&((struct node *)context)->access, call, target, denial);
}

static void on_fallback_denial(void *context, const struct rpc_call *call,
                               const struct rpc_denial *fallback_denial)
{
    access_audit_fallback_denial(&((struct node *)context)->access, call, fallback_denial);
}

/* Returns true if a TLS client is a node of this cluster. The client port applies the same rule as
 * the peer port. */
static bool is_node(void *context, struct tls_session *session)
{
    return transport_is_node(((struct node *)context)->peers.transport, session);
}

static bool check_destination(void *context, const struct rpc_call *call, struct rpc_denial *denial)
{
    return cluster_guard_check(&((struct node *)context)->guard, call, denial);
}

static void on_admitted(void *context, struct rpc_call *call,
                        const struct rpc_request_target *target)
{
    const struct node *node = context;
    cluster_guard_label(&node->guard, call, target, !access_is_undecided(&node->access, call));
}

static bool acquire_call_slot(void *context, struct rpc_call *call, size_t method,
                              struct rpc_denial *denial)
{
    return call_limits_begin_call(((struct node *)context)->ledger.limits, call, method, denial);
}

static void *begin_trace(void *context, struct rpc_call *call)
{
    return call_trace_begin(&((struct node *)context)->traces, call);
}

static void make_metrics(void *context, struct buffer *out)
{
    metrics_page(&((struct node *)context)->metrics, out);
}

static void on_outcome(void *context, const struct rpc_call_outcome *outcome)
{
    struct node *node = context;
    enum ledger_verdict verdict =
        service_verdict(&node->service.methods[outcome->method], outcome->reply);
    call_times_add(node->metrics.call_times, outcome, verdict, uv_now(node->loop));
    access_audit_outcome(&node->access, outcome, verdict);
}

/* ---- periodic upkeep ---- */

/* Returns true if this node may report SERVING for the health service "quorum". A voter always
 * may.
 *
 * A standby (a non-voting member) may do so only if the cluster can afford to lose a voter.
 * Kubernetes may evict any one pod, including a voter, while all pods are ready. A standby that is
 * not ready prevents that eviction. */
static bool counts_for_quorum(const struct node *node)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(node->core.replica, members, LIMIT_NODES);
    size_t voters = 0;
    bool is_voter = false;
    for (size_t i = 0; i < count; i++) {
        if (members[i].role == REPLICA_VOTER) {
            voters++;
            is_voter |= members[i].id == node->options->id;
        }
    }
    /* Three voters are the fewest that keep a majority after losing one. */
    return is_voter || voters >= 3;
}

/* Publishes the node's status to the gRPC health service. The service "commands" lets load
 * balancers avoid sending commands to a read-only ledger. */
static void publish_health(struct node *node, bool serving)
{
    node->reported.takes_commands = serving && !node->core.applier.facts.is_read_only;
    node->reported.counts_for_quorum = serving && counts_for_quorum(node);
    rpc_server_set_serving(node->server, "", serving);
    rpc_server_set_serving(node->server, "holdfast.v1.Ledger", serving);
    rpc_server_set_serving(node->server, "commands", node->reported.takes_commands);
    rpc_server_set_serving(node->server, "quorum", node->reported.counts_for_quorum);
}

/* Updates the health status, and logs any change. A node is SERVING only if it can answer with
 * normal latency. In particular, load balancers and rolling restarts must not rely on a node that
 * is still replaying its log after a restart. */
static void update_health(struct node *node)
{
    /* A joining node has no ledger until it has received a snapshot. */
    bool has_ledger = core_applied_index(&node->core) > 0;
    bool serving = has_ledger && core_can_serve(&node->core) && !fence_is_set(&node->peers.fence) &&
                   (core_leads(&node->core) || forwarder_leader(node->peers.forwarder) != NULL);
    if (node->stopping.state != STOPPING_NONE) {
        return;
    }
    /* Even if the overall status is unchanged, the status of "commands" or "quorum" may have
     * changed. */
    if (serving == node->metrics.is_serving) {
        bool takes_commands = !node->core.applier.facts.is_read_only;
        if (serving && (node->reported.takes_commands != takes_commands ||
                        node->reported.counts_for_quorum != counts_for_quorum(node))) {
            publish_health(node, serving);
        }
        return;
    }
    uint64_t now = monotonic_ms();
    log_info(serving ? "serving" : "not-serving", LOG_NUMBER("term", node->core.term),
             LOG_NUMBER("leader", node->core.leader_id),
             LOG_NUMBER("applied", core_applied_index(&node->core)),
             LOG_NUMBER("after_ms", now - node->reported.serving_since_ms));
    node->metrics.is_serving = serving;
    node->reported.serving_since_ms = now;
    publish_health(node, serving);
}

static void on_upkeep(uv_timer_t *timer)
{
    struct node *node = timer->data;
    struct error error;
    node_must(
        "manifest",
        cluster_guard_learn_predecessor(&node->guard, &node->core, node->peers.transport, &error),
        &error);
    stall_report_log(&node->reported.stall, &node->core);
    update_health(node);
    peers_sync_leader(&node->peers);
    node_must("replication", core_upkeep(&node->core, &error), &error);
    peers_sync_members(&node->peers);
    peers_compare_logs(&node->peers);
    snapshot_service_log(&node->reported.snapshots, &node->core);
    scrubber_upkeep(&node->scrubber, node->options->scrub_interval_ms,
                    node->options->scrub_rate_bytes);
    segment_watch_upkeep(&node->segment_watch, &node->core);
    if (cluster_is_remote(&node->peers)) {
        standby_contact_upkeep(&node->contact, &node->core);
    }
    watch_service_upkeep(&node->watches);
    report_reuse_upkeep(node->requests.reports, core_now_ms(&node->core));
    table_service_upkeep(&node->tables);
    hot_skus_upkeep(admission_hot_skus(node->ledger.admission), monotonic_ms());
    certificates_poll(&node->certificates, monotonic_ms());
    access_upkeep(&node->access, monotonic_ms());
}

/* ---- start ---- */

static void set_tracing(struct node *node)
{
    tracer_set(node->traces.tracer, node->options->trace_to, node->options->trace_sample);
    rpc_server_set_tracing(node->server, tracer_is_on(node->traces.tracer));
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
    set_tracing(node);
    core_reconfigure(&node->core, &tuned);
    bulk_sender_set_rate(&node->bulk_sender, options->snapshot_rate_bytes);
}

/* Gives each part pointers to the other parts that it uses. Opens no file or socket. */
static void connect_parts(struct node *node)
{
    struct requests *requests = &node->requests;
    node->peers = (struct peers){
        .core = &node->core, .options = node->options, .certificates = &node->certificates};
    node->access =
        (struct access){.core = &node->core, .service = &node->service, .loop = node->loop};
    *requests =
        (struct requests){.core = &node->core, .peers = &node->peers, .access = &node->access};
    requests->prefetch.core = &node->core;
    arena_init(&requests->arena, LIMIT_DECODE_BYTES);
    arena_init(&requests->replies, LIMIT_REPLY_ARENA_BYTES);
    requests->reports = report_reuse_new(&node->options->memory);
    watches_open(&node->watches, requests);
    node->cluster = (struct cluster_service){.guard = &node->guard,
                                             .peers = &node->peers,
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
        .ledger = &node->ledger,
        .verify = &node->verify,
        .backup = &node->backup,
        .scrubber = &node->scrubber,
        .call_times =
            call_times_new(node->service.methods, node->service.method_count, LEDGER_VERDICTS),
        .started_ms = build_wall_ms(),
    };
}

/* Returns how many clients fit into the limit on open files. A node that cannot open a file of its
 * own must stop, so it keeps NODE_OWN_DESCRIPTORS, or three quarters of a small limit. */
static size_t connection_limit(void)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) != 0 ||
        files.rlim_cur >= LIMIT_CONNECTIONS + NODE_OWN_DESCRIPTORS) {
        return LIMIT_CONNECTIONS;
    }
    size_t own = files.rlim_cur / 4 * 3;
    size_t connections = files.rlim_cur - (own < NODE_OWN_DESCRIPTORS ? own : NODE_OWN_DESCRIPTORS);
    log_warning("descriptors", LOG_NUMBER("connections", connections),
                LOG_TEXT("message", "lowered the maximum number of client connections to fit"));
    return connections;
}

static bool open_network(struct node *node, struct error *error)
{
    static const struct rpc_call_tracer call_tracer = {begin_trace, call_trace_returned,
                                                       call_trace_answered, call_trace_end};
    if (!peers_start(&node->peers, node->loop, error)) {
        return false;
    }
    node->access.forwards_over_tls = node->certificates.client != NULL;
    bulk_sender_open(&node->bulk_sender, node->loop, node->options->snapshot_rate_bytes,
                     send_bulk_now, node);
    uv_timer_init(node->loop, &node->backup.timer);
    node->backup.timer.data = node;
    cluster_guard_open(&node->guard, &node->core);
    char name[24];
    snprintf(name, sizeof name, "%" PRIu64, node->options->id);
    const struct rpc_server_config server = {
        .address = node->options->client_address,
        .methods = node->service.methods,
        .method_count = node->service.method_count,
        .name = name,
        .pages = node->pages.list,
        .page_count = node->pages.count,
        .limits.call_bytes = node->options->memory.calls,
        .limits.connections = connection_limit(),
        .needs = json_needs,
        .host_names = node->options->host_names,
        .host_names_option = "--host-names",
        .unknown_method_hint =
            "this is a Holdfast node, which does not serve the gateway's inventory "
            "APIs. Send this call to the address of holdfast-gateway",
        .tls = node->certificates.server,
        .tls_only = node->options->tls == TLS_STEP_REQUIRE,
        .context = node,
        .on_notice = on_notice,
        .on_outcome = on_outcome,
        .admit = access_is_on(&node->access) ? on_admit : NULL,
        .is_node = is_node,
        .check_destination = check_destination,
        .on_admitted = on_admitted,
        .on_fallback_denial = on_fallback_denial,
        .release_caller = caller_release,
        .acquire_call_slot = node->ledger.limits != NULL ? acquire_call_slot : NULL,
        .release_call_slot = call_limits_end_call,
        .call_tracer = &call_tracer,
    };
    node->server = rpc_server_open(node->loop, &server, error);
    if (node->server == NULL) {
        return false;
    }
    node->traces.tracer = tracer_open(node->loop, "holdfastd", name);
    set_tracing(node);
    publish_health(node, false);
    return true;
}

static bool open_core(struct node *node, struct error *error)
{
    const struct node_options *options = node->options;
    /* random[0] must not be 0. It goes into the incarnation, the random id of a new data
     * directory. random[1] is the core's random seed. */
    uint64_t random[2] = {0};
    while (random[0] == 0) {
        if (getrandom(random, sizeof random, 0) != sizeof random) {
            return error_set(error, "cannot get random bytes from the system");
        }
    }
    const struct core_env env = {
        .context = node,
        .monotonic_ms = env_monotonic_ms,
        .wall_ms = env_wall_ms,
        .iteration_us = env_iteration_us,
        .send = env_send,
        .send_bulk = env_send_bulk,
        .write_log = env_write_log,
        .applies_later = env_applies_later,
        .prefetches = env_prefetches,
        .open_state = env_open_state,
        .check_state = env_check_state,
        .run_in_pool = env_run_in_pool,
        .role_changed = env_role_changed,
        .warn = env_warn,
        .jobs_finished = env_jobs_finished,
    };
    const struct core_config config = {
        .id = options->id,
        .address = options->advertise_peer,
        .members = options->members,
        .member_count = options->member_count,
        .cluster_id = options->cluster_id,
        .election_timeout_ms = options->election_timeout_ms,
        .heartbeat_ms = options->heartbeat_ms,
        .replica_limits = {.tail_bytes = options->memory.log_tail,
                           .unsynced_bytes = options->memory.log_unsynced,
                           .inflight_bytes = options->memory.log_unsynced},
        .proposer_limits.waiting_bytes = options->memory.waiting_commands,
        .waiting_read_bytes = options->memory.waiting_reads,
        .state_open_bytes = options->memory.write_buffer,
        .disk_reserve_bytes = options->disk_reserve_bytes,
        .data = options->data,
        .files = &file_system_posix,
        .new_incarnation = core_new_incarnation(random[0], build_ledger_version_known()),
        .log_segment_bytes = options->log_segment_bytes,
        .snapshot_log_entries = options->snapshot_log_entries,
        .snapshot_log_bytes = options->snapshot_log_bytes,
        .held_log_bytes = options->held_log_bytes,
        .ledger_version_known = build_ledger_version_known(),
        .accepted_loss_term = options->accepted_loss_term,
        .seed = (uint32_t)random[1],
    };
    return core_open(&node->core, &config, &env, error);
}

static bool start_core(struct node *node, struct error *error)
{
    const struct log_writer_events events = {
        .context = node, .written = on_log_written, .failed = on_log_failed};
    node->log_writer = log_writer_open(node->loop, node->core.log, &events, error);
    return node->log_writer != NULL && core_start(&node->core, error);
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

void node_size_pool(void)
{
    setenv("UV_THREADPOOL_SIZE", POOL_THREADS, 0); /* libuv reads this on the pool's first use */
}

bool node_start(struct node *node, uv_loop_t *loop, const struct node_options *options,
                struct error *error)
{
    *node = (struct node){
        .options = options, .loop = loop, .reported.serving_since_ms = monotonic_ms()};
    connect_parts(node);
    /* Run the startup steps in order, and stop at the first failure. The addresses are checked
     * in advance only on the first start. */
    if ((is_first_start(options) && !addresses_are_free(options, error)) ||
        !certificates_open(&node->certificates, options, error) ||
        !access_open(&node->access, options, &node->pages, error) || !open_core(node, error) ||
        !rejection_check(&node->core, error) || !open_network(node, error) ||
        !start_core(node, error)) {
        return false; /* the process exits, which releases its descriptors and its lock */
    }
    node->metrics.log_writer = node->log_writer;
    node->metrics.server = node->server;
    scrubber_open(&node->scrubber, &node->core);
    uv_timer_init(loop, &node->replica_timer);
    uv_timer_init(loop, &node->upkeep_timer);
    uv_check_init(loop, &node->iteration_check);
    node->replica_timer.data = node;
    node->upkeep_timer.data = node;
    node->iteration_check.data = node;
    peers_sync_members(&node->peers);
    uv_check_start(&node->iteration_check, on_iteration_end);
    uv_timer_start(&node->upkeep_timer, on_upkeep, CORE_UPKEEP_MS, CORE_UPKEEP_MS);
    arm_replica_timer(node);
    node->metrics.loop_cpu_ns = thread_cpu_ns();
    char cluster_id[17];
    snprintf(cluster_id, sizeof cluster_id, "%016" PRIx64, node->core.cluster_id);
    log_info("started", LOG_TEXT("version", HOLDFAST_VERSION), LOG_TEXT("cluster", cluster_id),
             LOG_TEXT("client", options->advertise_client), LOG_TEXT("peer", node->core.address),
             LOG_TEXT("data", options->data), LOG_NUMBER("memory", options->memory_bytes),
             LOG_NUMBER("applied", core_applied_index(&node->core)),
             LOG_NUMBER("last", log_store_last_index(node->core.log)));
    return true;
}

/* ---- stop ---- */

/* Called each time a part has finished closing. The last call closes the core, frees the
 * remaining parts, and reports that the node has stopped. */
static void part_closed(void *context)
{
    struct node *node = context;
    assert(node->closing > 0);
    if (--node->closing > 0) {
        return;
    }
    struct error error;
    uint64_t term = node->core.term;
    /* A failed close loses no data, because the log has every entry. It is still fatal, so that the
     * operator checks the disk. */
    node_must("state", core_close(&node->core, &error), &error);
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
    arena_free(&node->requests.arena);
    arena_free(&node->requests.replies);
    certificates_close(&node->certificates);
    tracer_free(node->traces.tracer);
    log_info("stopped", LOG_NUMBER("term", term));
    node->stopped(node->stopped_context);
}

static void handle_closed(uv_handle_t *handle)
{
    part_closed(handle->data);
}

/* Closes all parts. Called when every call has been answered, when the drain times out, or on a
 * second stop signal. */
static void close_parts(void *context)
{
    struct node *node = context;
    if (node->closing > 0) {
        return;
    }
    /* `closing` counts the pending calls of part_closed. Each of the ten close calls below leads to
     * one. If pool jobs are running, env_jobs_finished makes one more. */
    enum { PARTS = 10 };
    /* Stop the audits, in case the drain was skipped. Nothing else would end an audit that is
     * waiting for its log index, and a running audit would delay the shutdown. */
    audits_stop(&node->core);
    node->closing = PARTS + (node->core.pool_jobs > 0 ? 1 : 0);
    core_abandon(&node->core);
    cluster_changes_abandon(&node->cluster.changes);
    rpc_server_close(node->server, part_closed, node);
    forwarder_close(node->peers.forwarder, part_closed, node);
    /* The tracer is closed after the server and the forwarder have ended their calls. */
    tracer_close(node->traces.tracer, part_closed, node);
    bulk_sender_close(&node->bulk_sender, part_closed);
    backup_service_abandon(&node->backup);
    uv_close((uv_handle_t *)&node->backup.timer, handle_closed);
    transport_close(node->peers.transport, part_closed, node);
    log_writer_close(node->log_writer, part_closed, node);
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

static void begin_drain(struct node *node)
{
    node->stopping = (struct stopping){.state = STOPPING_DRAINING};
    audits_stop(&node->core);
    /* End the waiting TakeSnapshot calls. The periodic upkeep would answer them, but it no
     * longer runs during the drain. */
    snapshots_abandon(node->core.snapshots);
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
    publish_health(node, false);
    if (!stopping_begin(&node->stopping, &node->core)) {
        begin_drain(node);
    }
}
