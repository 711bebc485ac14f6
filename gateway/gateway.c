/*
 * gateway.c - starts, connects and stops the parts of the gateway: the RPC server with the methods
 * of all services, the client of the cluster, and a timer that probes the cluster every second for
 * the health check.
 *
 * gateway_stop goes through these steps:
 * 1. Drain the calls in progress, then close the server.
 * 2. Wait until no job is left and the threads of the broker and the expiry check have exited.
 * 3. Close the client and the event-loop handles, then call `stopped`.
 */
#include "gateway.h"

#include <assert.h>
#include <stdlib.h>
#include <time.h>

#include "api_pages.h"
#include "authenticator.h"
#include "base/bytes.h"
#include "base/limits.h"
#include "base/listening.h"
#include "base/metrics_text.h"
#include "caller_cache.h"
#include "cluster_token.h"
#include "daemon/log.h"
#include "daemon/log_file.h"
#include "daemon/process.h"
#include "daemon/process_metrics.h"
#include "daemon/server_certificate.h"
#include "expiry/checker.h"
#include "expiry/late_payment.h"
#include "gateway_tls.h"
#include "health/circuit_breaker.h"
#include "health/commands_probe.h"
#include "health/read_probe.h"
#include "jobs.h"
#include "json_needs.h"
#include "methods.h"
#include "rpc/call_times.h"
#include "services.h"
#include "traces.h"

/* Part of LIMIT_CALLS is kept for health checks, metrics and the gateway's own probes. */
#define MAX_API_CALLS (LIMIT_CALLS - 256)

enum cluster_state { CLUSTER_UNKNOWN, CLUSTER_REACHABLE, CLUSTER_UNREACHABLE, CLUSTER_DENIES };
enum gateway_state { GATEWAY_RUNNING, GATEWAY_DRAINING, GATEWAY_CLOSING, GATEWAY_CLOSED };

struct gateway {
    int64_t started_ms; /* Unix time */
    uv_loop_t *loop;
    struct rpc_server *server;
    struct tls_context *tls; /* NULL if incoming connections are plaintext only */
    int64_t warned_day;      /* day of the last warning about the certificate's expiry */
    hf_client *client;
    struct cluster_token token;
    struct authenticator *authenticator; /* NULL if access control is off */
    struct jobs jobs;
    struct queues *queues; /* NULL if there is no broker, or its threads have exited */
    struct order_service *order_service;   /* NULL if holds are not checked */
    struct expiry_checker *expiry_checker; /* NULL without order_service, or once it has stopped */
    struct late_orders *late_orders;       /* NULL without order_service */
    struct job_method *methods;
    struct rpc_page pages[1 + API_PAGE_COUNT];
    struct call_times *call_times;
    struct tracer *tracer;
    /* Health probe */
    uv_timer_t timer; /* starts each probe; reused for the drain timeout during shutdown */
    uv_async_t probed;
    struct probe probe;
    _Atomic bool has_probe_result; /* on_probed has yet to handle it */
    _Atomic bool is_reachable;
    _Atomic hf_verdict probe_verdict;
    struct error probe_error;        /* why the probe failed; set before `probed` is signaled */
    enum cluster_state logged_state; /* the state that was last logged */
    struct circuit_breaker breaker;
    struct read_probe read_probe;
    struct commands_probe commands_probe;
    struct leader_watch leader;
    /* Shutdown */
    enum gateway_state state;
    bool server_closed;
    int pending_closes;
    void (*stopped)(void *context);
    void *context;
};

/* ---- calls ---- */

static void on_authenticated(void *context, struct rpc_call *call, hf_client *client,
                             struct bytes message)
{
    struct gateway *gateway = context;
    const struct job_method *method = &gateway->methods[rpc_call_method(call)];
    jobs_begin(&gateway->jobs, call, method, client, message);
}

static void on_call(void *context, struct rpc_call *call, struct bytes message)
{
    struct gateway *gateway = context;
    if (rpc_server_stats(gateway->server).calls > MAX_API_CALLS) {
        rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED,
                      "too many calls are in flight; nothing was executed, try again later");
        return;
    }
    bool needs_no_quorum =
        gateway->read_probe.has_succeeded &&
        jobs_use_max_age(&gateway->jobs, &gateway->methods[rpc_call_method(call)]);
    if (!needs_no_quorum && !circuit_breaker_admit(&gateway->breaker, call)) {
        return;
    }
    if (gateway->authenticator != NULL) {
        authenticator_dispatch(gateway->authenticator, call, message);
    } else {
        on_authenticated(gateway, call, gateway->client, message);
    }
}

static bool admit(void *context, struct rpc_call *call, const struct rpc_request_target *target,
                  struct rpc_denial *denial)
{
    const struct gateway *gateway = context;
    return authenticator_admit(gateway->authenticator, call, target, denial);
}

static void on_refused(void *context, const struct rpc_call *call, enum rpc_status status,
                       const char *why)
{
    const struct gateway *gateway = context;
    if (gateway->authenticator != NULL) {
        authenticator_audit_denial(gateway->authenticator, call, status, why);
    }
}

/* ---- health ---- */

static void publish_health(struct gateway *gateway)
{
    bool serving = gateway->is_reachable || gateway->read_probe.has_succeeded;
    rpc_server_set_serving(gateway->server, "commands",
                           gateway->is_reachable && gateway->commands_probe.has_succeeded);
    rpc_server_set_serving(gateway->server, "", serving);
    for (size_t i = 0; i < service_count; i++) {
        rpc_server_set_serving(gateway->server, services[i]->descriptor->name, serving);
    }
}

/* Receives the result of a health probe. Runs on another thread. */
static void on_probe_result(void *context, hf_verdict verdict, const char *message)
{
    struct gateway *gateway = context;
    gateway->is_reachable = leader_watch_probed(&gateway->leader, verdict, uv_hrtime() / 1000000);
    gateway->probe_verdict = verdict;
    error_set(&gateway->probe_error, "%s", message);
    gateway->has_probe_result = true;
    uv_async_send(&gateway->probed);
}

/* Logs a message whenever the cluster becomes reachable or unreachable. */
static void log_cluster_state(struct gateway *gateway)
{
    enum cluster_state state = gateway->is_reachable ? CLUSTER_REACHABLE : CLUSTER_UNREACHABLE;
    if (gateway->probe_verdict == HF_DENIED) {
        state = CLUSTER_DENIES;
    }
    if (state == gateway->logged_state) {
        return;
    }
    gateway->logged_state = state;
    if (state == CLUSTER_REACHABLE) {
        log_info("cluster", LOG_TEXT("message", "the cluster is reachable"));
    } else if (state == CLUSTER_DENIES) {
        log_warning("cluster",
                    LOG_TEXT("message", "the cluster denies the gateway access. Check --token-file "
                                        "and the roles of the gateway's user"),
                    LOG_TEXT("reason", gateway->probe_error.text));
    } else {
        log_warning("cluster",
                    LOG_TEXT("message",
                             "the cluster is not responding. Check that a majority of its nodes "
                             "are running and that --endpoints lists their client addresses"),
                    LOG_TEXT("reason", gateway->probe_error.text));
    }
}

static void on_probed(uv_async_t *probed)
{
    struct gateway *gateway = probed->data;
    gateway->has_probe_result = false;
    if (gateway->state == GATEWAY_RUNNING) {
        publish_health(gateway);
        log_cluster_state(gateway);
        circuit_breaker_update(&gateway->breaker, gateway->probe_verdict, uv_now(gateway->loop));
    }
}

/* ---- periodic work ---- */

static void on_tick(uv_timer_t *timer)
{
    struct gateway *gateway = timer->data;
    cluster_token_refresh(&gateway->token, uv_now(gateway->loop));
    const hf_call_options options = {.timeout_ms = GATEWAY_PROBE_MS};
    if (gateway->tls != NULL) {
        (void)certificate_poll(gateway->tls, uv_now(gateway->loop), &gateway->warned_day);
    }
    if (gateway->authenticator != NULL) {
        authenticator_tick(gateway->authenticator);
    }
    read_probe_start(&gateway->read_probe, gateway->client,
                     gateway->jobs.owner.options.read_max_age_ms);
    commands_probe_start(&gateway->commands_probe, gateway->client);
    if (!gateway->probe.is_in_flight && !gateway->has_probe_result) {
        probe_start(&gateway->probe,
                    &(struct probe_request){gateway->client, options, on_probe_result, gateway});
    }
}

/* ---- traces ---- */

static void *begin_trace(void *context, struct rpc_call *call)
{
    const struct gateway *gateway = context;
    return traces_begin(gateway->tracer, call);
}

static void clear_log_trace(void *, void *)
{
    log_set_trace(NULL);
}

static void on_call_answered(void *, void *trace, const struct rpc_call_outcome *outcome)
{
    traces_answered(trace, outcome->status);
}

static void end_trace(void *context, void *trace)
{
    const struct gateway *gateway = context;
    traces_end(gateway->tracer, trace);
}

static const struct rpc_call_tracer call_tracer = {.begin = begin_trace,
                                                   .returned = clear_log_trace,
                                                   .answered = on_call_answered,
                                                   .end = end_trace};

/* ---- metrics ---- */

static void on_outcome(void *context, const struct rpc_call_outcome *outcome)
{
    struct gateway *gateway = context;
    call_times_add(gateway->call_times, outcome, 0, uv_now(gateway->loop));
}

static void make_metrics(void *context, struct buffer *out)
{
    struct gateway *gateway = context;
    struct metrics_text text = metrics_text_begin(out);
    metric_begin(&text, METRIC_GAUGE, "holdfast_gateway_info",
                 "Information about this gateway, in labels. Always 1.");
    metric_label(&text, "version", HOLDFAST_VERSION);
    metric_number(&text, 1);
    process_write_metrics(&text, gateway->started_ms);
    metric_gauge(&text, "holdfast_gateway_cluster_answers",
                 "1 if the cluster is responding to this gateway.", gateway->is_reachable);
    circuit_breaker_write_metrics(&gateway->breaker, &text);
    call_times_write_metrics(gateway->call_times, NULL, &text);
    tracer_write_metrics(gateway->tracer, &text);
    rpc_server_write_metrics(gateway->server, &text);
    gateway_tls_write_metrics(gateway->tls, &text);
    late_payment_write_metrics(&text);
    if (gateway->queues != NULL) {
        queues_write_metrics(gateway->queues, &text);
    }
    if (gateway->expiry_checker != NULL) {
        expiry_checker_write_metrics(gateway->expiry_checker, &text);
    }
    metrics_text_end(&text);
}

static const struct rpc_page metrics_page = {
    .path = "/metrics", .content_type = METRICS_CONTENT_TYPE, .make = make_metrics};

/* ---- shutdown ---- */

static void free_gateway(struct gateway *gateway)
{
    if (gateway->call_times != NULL) {
        call_times_free(gateway->call_times);
    }
    if (gateway->tracer != NULL) {
        tracer_free(gateway->tracer);
    }
    order_service_free(gateway->order_service);
    late_orders_free(gateway->late_orders);
    tls_context_free(gateway->tls);
    free(gateway->methods);
    free(gateway);
}

/* Called once for each part that has finished closing. The last call frees the gateway. */
static void on_part_closed(void *closing)
{
    struct gateway *gateway = closing;
    if (--gateway->pending_closes == 0) {
        void (*stopped)(void *context) = gateway->stopped;
        void *context = gateway->context;
        free_gateway(gateway);
        stopped(context);
    }
}

static void on_handle_closed(uv_handle_t *handle)
{
    on_part_closed(handle->data);
}

static void on_jobs_closed(uv_handle_t *handle)
{
    const struct jobs *jobs = handle->data;
    on_part_closed(jobs->owner.context);
}

static void finish_stop_if_idle(void *context)
{
    struct gateway *gateway = context;
    if (gateway->state != GATEWAY_CLOSING || !gateway->server_closed || gateway->jobs.count > 0 ||
        gateway->queues != NULL || gateway->expiry_checker != NULL ||
        (gateway->authenticator != NULL && !authenticator_is_idle(gateway->authenticator))) {
        return;
    }
    gateway->state = GATEWAY_CLOSED;
    gateway->pending_closes = 4; /* the timer, `probed`, the jobs and the tracer */
    /* Close the callers' delegated clients before their parent, gateway->client. */
    if (gateway->authenticator != NULL) {
        gateway->pending_closes++;
        authenticator_close(gateway->authenticator, on_part_closed, gateway);
    }
    /* Only probes can still be in flight. */
    probe_join(&gateway->probe);
    probe_join(&gateway->read_probe.read);
    probe_join(&gateway->breaker.probe);
    hf_client_close(gateway->client);
    uv_close((uv_handle_t *)&gateway->timer, on_handle_closed);
    uv_close((uv_handle_t *)&gateway->probed, on_handle_closed);
    jobs_close(&gateway->jobs, on_jobs_closed);
    tracer_close(gateway->tracer, on_part_closed, gateway);
}

static void on_server_closed(void *context)
{
    struct gateway *gateway = context;
    gateway->server_closed = true;
    finish_stop_if_idle(gateway);
}

static void on_queues_stopped(void *context)
{
    struct gateway *gateway = context;
    gateway->queues = NULL;
    finish_stop_if_idle(gateway);
}

static void on_expiry_checker_stopped(void *context)
{
    struct gateway *gateway = context;
    gateway->expiry_checker = NULL;
    finish_stop_if_idle(gateway);
}

static void close_server(struct gateway *gateway)
{
    if (gateway->state == GATEWAY_DRAINING) {
        gateway->state = GATEWAY_CLOSING;
        uv_timer_stop(&gateway->timer);
        rpc_server_close(gateway->server, on_server_closed, gateway);
    }
}

static void on_drained(void *context)
{
    close_server(context);
}

static void on_drain_timeout(uv_timer_t *timer)
{
    close_server(timer->data);
}

void gateway_stop(struct gateway *gateway, void (*stopped)(void *context), void *context)
{
    gateway->stopped = stopped;
    gateway->context = context;
    /* A second call closes the server without waiting for the remaining calls. */
    if (gateway->state != GATEWAY_RUNNING) {
        close_server(gateway);
        return;
    }
    log_info("stopping", LOG_NUMBER("calls", gateway->jobs.count));
    gateway->state = GATEWAY_DRAINING;
    if (gateway->queues != NULL) {
        queues_stop(gateway->queues);
    }
    if (gateway->expiry_checker != NULL) {
        expiry_checker_stop(gateway->expiry_checker);
    }
    uv_timer_start(&gateway->timer, on_drain_timeout, GATEWAY_DRAIN_MS, 0);
    rpc_server_drain(gateway->server, on_drained, gateway);
}

/* ---- startup ---- */

static void on_notice(void *, const char *text)
{
    log_info("client", LOG_TEXT("message", text));
}

/* Raises the limit on open files, and returns how many client connections then fit. */
static size_t allow_connections(const struct gateway_options *options)
{
    /* The expiry check's workers and the payment calls each have that many connections. */
    size_t askers = options->expiry.url != NULL ? 2 * options->expiry.concurrency : 0;
    size_t own = GATEWAY_OWN_DESCRIPTORS + askers * EXPIRY_DESCRIPTORS_PER_THREAD;
    process_allow_descriptors(LIMIT_CONNECTIONS + own);
    return process_connection_limit(own);
}

static struct rpc_server *open_server(struct gateway *gateway,
                                      const struct gateway_options *options, struct error *error)
{
    size_t method_count;
    size_t route_count;
    struct rpc_method *methods = methods_make(on_call, &gateway->methods, &method_count);
    struct rpc_route *routes = methods_make_routes(&route_count);
    gateway->pages[0] = metrics_page;
    api_pages_fill(&gateway->pages[1]);
    const struct rpc_server_config config = {
        .address = options->address,
        .limits.connections = allow_connections(options),
        .methods = methods,
        .method_count = method_count,
        .routes = routes,
        .route_count = route_count,
        .pages = gateway->pages,
        .page_count = 1 + API_PAGE_COUNT,
        .needs = json_needs,
        .host_names = options->host_names,
        .host_names_option = "--host-names",
        .unknown_method_hint =
            "this is holdfast-gateway, which serves the methods listed in the manual's "
            "docs/reference/gateway.md. Send Ledger calls to the cluster's nodes",
        .tls = gateway->tls,
        .tls_only = options->tls == GATEWAY_TLS_REQUIRE,
        .context = gateway,
        .admit = options->access ? admit : NULL,
        .release_caller = cached_caller_release,
        .on_notice = on_notice,
        .on_outcome = on_outcome,
        .call_tracer = &call_tracer,
    };
    gateway->call_times = call_times_new(methods, method_count, 0);
    struct rpc_server *server = rpc_server_open(gateway->loop, &config, error);
    free(methods);
    free(routes);
    return server;
}

static struct authenticator_config authenticator_config_of(struct gateway *gateway,
                                                           const struct gateway_options *options)
{
    return (struct authenticator_config){
        .loop = gateway->loop,
        .client = gateway->client,
        .tokens = options->client_tokens,
        .audit_log = options->audit_log,
        .on_authenticated = on_authenticated,
        .changed = finish_stop_if_idle,
        .context = gateway,
    };
}

/* Leaves *service NULL if holds are not checked. */
static bool open_order_service(const struct gateway_options *options,
                               struct order_service **service, struct error *error)
{
    if (options->expiry.url == NULL) {
        return true;
    }
    if (options->expiry.ca != NULL && !gateway_tls_check_ca(options->expiry.ca, error)) {
        return error_wrap(error, "--expiry-check-ca");
    }
    *service = order_service_open(&options->expiry, error);
    return *service != NULL;
}

static void open_jobs(struct gateway *gateway, const struct gateway_options *options)
{
    const struct expiry_worker worker = {
        .options = &options->expiry, .client = gateway->client, .service = gateway->order_service};
    jobs_open(&gateway->jobs, &(struct jobs_owner){.loop = gateway->loop,
                                                   .late_calls = {worker, gateway->late_orders},
                                                   .options = options->services,
                                                   .leader = &gateway->leader,
                                                   .changed = finish_stop_if_idle,
                                                   .refused = on_refused,
                                                   .context = gateway});
}

static void start_expiry_checker(struct gateway *gateway, const struct gateway_options *options)
{
    gateway->expiry_checker = expiry_checker_start(&(struct expiry_checker_config){
        .loop = gateway->loop,
        .options = &options->expiry,
        .service = gateway->order_service,
        .late_orders = gateway->late_orders,
        .client = gateway->client,
        .stopped = on_expiry_checker_stopped,
        .context = gateway,
    });
}

static void start_queues(struct gateway *gateway, const struct gateway_options *options)
{
    gateway->queues = queues_start(&(struct queues_config){
        .loop = gateway->loop,
        .options = &options->queues,
        .client = gateway->client,
        .late_orders = gateway->late_orders,
        .leader = &gateway->leader,
        .stopped = on_queues_stopped,
        .context = gateway,
    });
}

bool gateway_check(const struct gateway_options *options, struct error *error)
{
    struct tls_context *tls = NULL;
    hf_client *client = cluster_client_open(options, error);
    hf_client_close(client);
    bool tls_ok = client != NULL && gateway_tls_open(options, &tls, error);
    tls_context_free(tls);
    struct order_service *service = NULL;
    bool service_ok = tls_ok && open_order_service(options, &service, error);
    order_service_free(service);
    return service_ok && authenticator_check(options->client_tokens, options->audit_log, error) &&
           listening_check(options->address, error) &&
           (options->log_file == NULL || log_file_check(options->log_file, error));
}

void gateway_apply_options(struct gateway *gateway, const struct gateway_options *options)
{
    if (gateway->state != GATEWAY_RUNNING) {
        return;
    }
    rpc_server_set_host_names(gateway->server, options->host_names);
    tracer_set(gateway->tracer, options->trace_to, options->trace_sample);
    rpc_server_set_tracing(gateway->server, tracer_is_on(gateway->tracer));
}

static int64_t wall_ms(void)
{
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_REALTIME, &now); /* cannot fail */
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

struct gateway *gateway_start(uv_loop_t *loop, const struct gateway_options *options,
                              struct error *error)
{
    struct gateway *gateway = memory_zalloc(sizeof *gateway);
    gateway->loop = loop;
    gateway->started_ms = wall_ms();
    if (gateway_tls_open(options, &gateway->tls, error) &&
        open_order_service(options, &gateway->order_service, error) &&
        authenticator_check(options->client_tokens, options->audit_log, error)) {
        gateway->client = cluster_client_open(options, error);
    }
    if (gateway->client != NULL &&
        cluster_token_open(&gateway->token, gateway->client, options->token_file, error)) {
        gateway->server = open_server(gateway, options, error);
    }
    if (gateway->server == NULL) {
        hf_client_close(gateway->client);
        free_gateway(gateway);
        return NULL;
    }
    if (options->access) {
        const struct authenticator_config authenticator = authenticator_config_of(gateway, options);
        gateway->authenticator = authenticator_open(&authenticator);
    }
    gateway->leader.answered_ms = uv_hrtime() / 1000000;
    gateway->breaker.client = gateway->client;
    gateway->breaker.open_after_ms = options->fail_fast_after_ms;
    gateway->tracer = tracer_open(loop, "holdfast-gateway", options->address);
    gateway_apply_options(gateway, options);
    if (gateway->order_service != NULL) {
        gateway->late_orders = late_orders_new(&options->expiry);
    }
    open_jobs(gateway, options);
    gateway->timer.data = gateway;
    gateway->probed.data = gateway;
    int status = uv_timer_init(loop, &gateway->timer) +
                 uv_async_init(loop, &gateway->probed, on_probed) +
                 uv_timer_start(&gateway->timer, on_tick, 0, GATEWAY_PROBE_MS);
    assert(status == 0);
    (void)status;
    /* Report NOT_SERVING until the first probe of the cluster succeeds. */
    publish_health(gateway);
    for (size_t i = 0; i < service_count; i++) {
        if (services[i]->advice != NULL) {
            log_warning("service", LOG_TEXT("name", services[i]->descriptor->name),
                        LOG_TEXT("message", services[i]->advice));
        }
    }
    if (gateway->order_service != NULL) {
        start_expiry_checker(gateway, options);
    }
    if (options->queues.broker != NULL) {
        start_queues(gateway, options);
    }
    return gateway;
}

uint16_t gateway_port(const struct gateway *gateway)
{
    return rpc_server_port(gateway->server);
}
