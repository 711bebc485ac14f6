/*
 * waiting.c - the RPC server of an empty node, which has no data and waits to be enrolled in a
 * cluster. Enrollment has two steps: "prepare" stores a plan with the node's future identity, and
 * "commit" makes the plan final. This server then shuts down, and the node starts as a member.
 *
 * The handlers block the event loop while they write to disk. This is acceptable because the loop
 * has nothing else to do.
 */
#include "waiting.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "access/access.h"
#include "base/phrases.h"
#include "config/addresses.h"
#include "config/certificates.h"
#include "config/config_check.h"
#include "config/identity.h"
#include "daemon/log_file.h"
#include "daemon/process.h"
#include "daemon/service_manager.h"
#include "enrollment.h"
#include "recovery/new_cluster.h"
#include "requests/message_check.h"
#include "services/handlers.h"
#include "services/member_view.h"
#include "services/service.h"

#define UPKEEP_MS 1000

/* This message must not contain a colon, because the CLI shows only the text after the last
 * colon. */
#define NOT_A_MEMBER                                                                               \
    "this node is empty and is " PHRASE_WAITING_TO_JOIN "; run `holdfast cluster init` to create " \
    "a new cluster, or `holdfast cluster replace ID` if the node has lost its data"

struct waiting {
    const struct node_options *options;
    uv_loop_t loop;
    uv_timer_t timer; /* runs periodic upkeep, and the shutdown after a commit */
    struct signals signals;
    struct certificates certificates;
    struct callers *callers; /* NULL if access control is off */
    struct audit_log audit;
    struct service service;
    struct rpc_server *server;
    enrollment_plan *plan; /* NULL until the node is prepared */
    bool is_committed;
    bool is_stopped;
    bool is_closed;
};

/* ---- shutdown ---- */

static void close_handles(struct waiting *waiting)
{
    if (!waiting->is_closed) {
        waiting->is_closed = true;
        rpc_server_close(waiting->server, NULL, NULL);
        signals_close(&waiting->signals);
        uv_close((uv_handle_t *)&waiting->timer, NULL);
    }
}

static void on_drained(void *context)
{
    close_handles(context);
}

static void on_drain_timeout(uv_timer_t *timer)
{
    close_handles(timer->data);
}

/* Starts the shutdown after the enrollment is committed. Calls in flight get up to UPKEEP_MS to
 * finish. */
static void on_committed(uv_timer_t *timer)
{
    struct waiting *waiting = timer->data;
    uv_timer_start(timer, on_drain_timeout, UPKEEP_MS, 0);
    rpc_server_drain(waiting->server, on_drained, waiting);
}

static void on_stop_signal(void *context)
{
    struct waiting *waiting = context;
    service_manager_notify(SERVICE_STOPPING);
    waiting->is_stopped = true;
    close_handles(waiting);
}

static void on_reload_signal(void *context)
{
    const struct waiting *waiting = context;
    struct error error;
    if (!log_file_open(waiting->options->log_file, &error)) {
        log_error("reload", LOG_TEXT("message", error.text));
    }
    log_always("reload", LOG_TEXT("changed", "nothing"),
               LOG_TEXT("message", "an empty node does not reload its options; restart it"));
}

/* ---- methods ---- */

static void reply(const struct waiting *waiting, struct rpc_call *call)
{
    const enrollment_plan *plan = waiting->plan;
    Holdfast__V1__EnrollmentResponse response = enrollment_response(waiting->options);
    response.state = HOLDFAST__V1__ENROLLMENT_RESPONSE__STATE__EMPTY;
    if (plan != NULL) {
        response.state = waiting->is_committed ? HOLDFAST__V1__ENROLLMENT_RESPONSE__STATE__MEMBER
                                               : HOLDFAST__V1__ENROLLMENT_RESPONSE__STATE__PREPARED;
        response.cluster_id = plan->cluster_id;
        response.node_id = plan->node_id;
        response.founder = plan->n_founders > 0;
        response.replaces_node_id = plan->replaces_node_id;
        response.standby = plan->standby;
    }
    requests_reply(call, &response.base);
}

/* Decodes a request, which the caller must free. If the request is malformed, fails the call and
 * returns NULL. */
static void *decode(struct rpc_call *call, const ProtobufCMessageDescriptor *descriptor,
                    struct bytes message)
{
    struct error error;
    if (!message_check(descriptor, message, &error)) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
        return NULL;
    }
    void *request = protobuf_c_message_unpack(descriptor, NULL, message.len, message.data);
    if (request == NULL) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s is malformed", descriptor->short_name);
    }
    return request;
}

static void handle_get(void *context, struct rpc_call *call, struct bytes message)
{
    void *request = decode(call, &holdfast__v1__get_enrollment_request__descriptor, message);
    if (request != NULL) {
        reply(context, call);
        protobuf_c_message_free_unpacked(request, NULL);
    }
}

static bool same_founders(const enrollment_plan *a, const enrollment_plan *b)
{
    bool same = a->n_founders == b->n_founders;
    for (size_t i = 0; same && i < a->n_founders; i++) {
        same = strcmp(a->founders[i], b->founders[i]) == 0;
    }
    return same;
}

/* Chooses the id of a new cluster, and stores it in the plan. This runs on the first of the
 * founders, which are the cluster's initial members. An id that was chosen earlier for the same
 * founders is reused, so that repeated and concurrent runs of `holdfast cluster init` all create
 * the same cluster. */
static bool choose_cluster_id(const struct waiting *waiting, enrollment_plan *plan,
                              struct error *error)
{
    char text[CLUSTER_ID_TEXT_BYTES];
    uint64_t id;
    if (waiting->plan != NULL && same_founders(waiting->plan, plan)) {
        id = enrollment_cluster_id(waiting->plan->cluster_id);
    } else if (!new_cluster_random(&id, error)) {
        return false;
    }
    /* protobuf-c points an omitted string at a shared constant, which must not be freed. */
    if (plan->cluster_id != protobuf_c_empty_string) {
        free(plan->cluster_id);
    }
    plan->cluster_id = memory_strdup(cluster_id_text(text, id));
    return true;
}

static void log_step(struct waiting *waiting, const struct rpc_call *call, const char *step)
{
    log_info("enrollment", LOG_TEXT("step", step), LOG_TEXT("cluster", waiting->plan->cluster_id),
             LOG_NUMBER("id", waiting->plan->node_id));
    if (waiting->callers != NULL) {
        audit_log_admin_action(&waiting->audit, &(struct audit_event){.who = ADMIN_NAME,
                                                                      .from = rpc_call_origin(call),
                                                                      .what = rpc_call_path(call),
                                                                      .outcome = "OK"});
    }
}

static void handle_prepare(void *context, struct rpc_call *call, struct bytes message)
{
    struct waiting *waiting = context;
    struct error error;
    enrollment_plan *plan =
        decode(call, &holdfast__v1__prepare_enrollment_request__descriptor, message);
    if (plan == NULL) {
        return;
    }
    if (!enrollment_check(plan, waiting->options->advertise_peer, &error)) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
    } else if (waiting->is_committed) {
        rpc_call_fail(call, RPC_FAILED_PRECONDITION, "this node already belongs to cluster %s",
                      waiting->plan->cluster_id);
    } else if (identity_has_manifest(waiting->options->data)) {
        /* The data was mounted or restored after this process started. */
        rpc_call_fail(call, RPC_FAILED_PRECONDITION,
                      "the data directory %s is no longer empty; restart this node to use its data",
                      waiting->options->data);
    } else {
        if ((plan->cluster_id[0] == '\0' && !choose_cluster_id(waiting, plan, &error)) ||
            !enrollment_store(waiting->options->data, plan, &error)) {
            log_fatal("enrollment", error.text);
        }
        enrollment_free(waiting->plan);
        waiting->plan = plan;
        log_step(waiting, call, "prepared");
        reply(waiting, call);
        return;
    }
    enrollment_free(plan);
}

static void handle_commit(void *context, struct rpc_call *call, struct bytes message)
{
    struct waiting *waiting = context;
    const enrollment_plan *plan = waiting->plan;
    struct error error;
    Holdfast__V1__CommitEnrollmentRequest *request =
        decode(call, &holdfast__v1__commit_enrollment_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    bool is_planned = plan != NULL && plan->node_id == request->node_id &&
                      strcmp(plan->cluster_id, request->cluster_id) == 0;
    holdfast__v1__commit_enrollment_request__free_unpacked(request, NULL);
    if (!is_planned) {
        rpc_call_fail(call, RPC_FAILED_PRECONDITION,
                      "this node is not prepared for that cluster id and node id");
        return;
    }
    if (!waiting->is_committed) {
        if (!enrollment_commit(waiting->options->data, plan, &error)) {
            log_fatal("enrollment", error.text);
        }
        waiting->is_committed = true;
        log_step(waiting, call, "committed");
        uv_timer_start(&waiting->timer, on_committed, 0, 0);
    }
    reply(waiting, call);
}

static void handle_other(void *, struct rpc_call *call, struct bytes)
{
    rpc_call_fail(call, RPC_UNAVAILABLE, NOT_A_MEMBER);
}

/* Adapts the method table of a normal node, by installing the handlers of an empty node. */
static void replace_handlers(struct service *service)
{
    for (size_t i = 0; i < service->method_count; i++) {
        struct rpc_method *method = &service->methods[i];
        if (method->handler == enrollment_service_get) {
            method->handler = handle_get;
        } else if (method->handler == enrollment_service_prepare) {
            method->handler = handle_prepare;
        } else if (method->handler == enrollment_service_commit) {
            method->handler = handle_commit;
        } else {
            method->handler = handle_other;
        }
    }
}

/* ---- authentication ---- */

static bool admit(void *context, struct rpc_call *call, const struct rpc_request_target *target,
                  struct rpc_denial *denial)
{
    struct waiting *waiting = context;
    struct credential credential;
    /* Health checks need no token. */
    if (target->is_health) {
        return true;
    }
    /* Refuse unknown methods (SIZE_MAX), and all methods other than enrollment. The status is
     * UNAVAILABLE rather than UNAUTHENTICATED, because the caller may be a valid user of the
     * cluster. */
    if (target->method == SIZE_MAX ||
        waiting->service.methods[target->method].handler == handle_other) {
        denial->status = RPC_UNAVAILABLE;
        return error_set(&denial->why, NOT_A_MEMBER);
    }
    credential_read(call, &credential);
    if (callers_is_admin_token(waiting->callers, &credential)) {
        return true;
    }
    audit_log_refusal(&waiting->audit,
                      &(struct audit_event){.who = "",
                                            .from = rpc_call_origin(call),
                                            .what = waiting->service.methods[target->method].path,
                                            .outcome = "UNAUTHENTICATED: not the admin token"});
    denial->status = RPC_UNAUTHENTICATED;
    return error_set(
        &denial->why,
        "an empty node has no users, and accepts only the token in its admin-token file");
}

static bool open_access(struct waiting *waiting, struct error *error)
{
    const struct node_options *options = waiting->options;
    if (!options->access) {
        return true;
    }
    waiting->callers =
        callers_open(&(struct callers_config){.admin_token = options->admin_token}, error);
    return waiting->callers != NULL &&
           audit_log_open(&waiting->audit, options->audit_log, 0, error);
}

/* ---- startup ---- */

static void on_upkeep(uv_timer_t *timer)
{
    struct waiting *waiting = timer->data;
    uint64_t now_ms = uv_now(&waiting->loop);
    certificates_poll(&waiting->certificates, now_ms);
    if (waiting->callers != NULL) {
        callers_poll_files(waiting->callers, now_ms);
        audit_log_tick(&waiting->audit);
    }
}

static bool open_server(struct waiting *waiting, struct error *error)
{
    const struct node_options *options = waiting->options;
    const struct rpc_server_config config = {
        .address = options->client_address,
        .methods = waiting->service.methods,
        .method_count = waiting->service.method_count,
        .name = "empty",
        .host_names = options->host_names,
        .host_names_option = "--host-names",
        .unknown_method_hint = NOT_A_MEMBER,
        .tls = waiting->certificates.server,
        .tls_only = options->tls == TLS_STEP_REQUIRE,
        .context = waiting,
        .admit = options->access ? admit : NULL,
    };
    waiting->server = rpc_server_open(&waiting->loop, &config, error);
    if (waiting->server == NULL) {
        return false;
    }
    rpc_server_set_serving(waiting->server, "", false);
    rpc_server_set_serving(waiting->server, "holdfast.v1.Ledger", false);
    rpc_server_set_serving(waiting->server, "holdfast.v1.Cluster", false);
    rpc_server_set_serving(waiting->server, "commands", false);
    rpc_server_set_serving(waiting->server, "quorum", false);
    return true;
}

/* Starts the server. It also checks the whole configuration, so that errors appear before the
 * enrollment rather than after it. */
static bool start(struct waiting *waiting, struct error *error)
{
    const struct node_options *options = waiting->options;
    if (uv_loop_init(&waiting->loop) != 0 ||
        !signals_watch(&waiting->signals, &waiting->loop, on_stop_signal, on_reload_signal,
                       waiting)) {
        return error_set(error, "cannot set up the event loop");
    }
    waiting->service = service_new(&(struct service_contexts){0});
    replace_handlers(&waiting->service);
    uv_timer_init(&waiting->loop, &waiting->timer);
    waiting->timer.data = waiting;
    uv_timer_start(&waiting->timer, on_upkeep, UPKEEP_MS, UPKEEP_MS);
    return config_check(options, error) && addresses_are_free(options, error) &&
           enrollment_load(options->data, &waiting->plan, error) &&
           certificates_open(&waiting->certificates, options, error) &&
           open_access(waiting, error) && open_server(waiting, error);
}

enum waiting_end waiting_run(const struct node_options *options)
{
    struct waiting waiting = {.options = options, .audit.fd = -1};
    struct error error;
    if (!start(&waiting, &error)) {
        log_fatal("start", error.text);
    }
    log_warning("waiting", LOG_TEXT("client", options->advertise_client),
                LOG_TEXT("data", options->data), LOG_TEXT("message", NOT_A_MEMBER));
    service_manager_notify(SERVICE_READY);
    uv_run(&waiting.loop, UV_RUN_DEFAULT);
    if (uv_loop_close(&waiting.loop) != 0) {
        log_fatal("stop", "handles were left open");
    }
    enrollment_free(waiting.plan);
    service_free(&waiting.service);
    audit_log_close(&waiting.audit);
    callers_close(waiting.callers);
    certificates_close(&waiting.certificates);
    return waiting.is_stopped ? WAITING_STOPPED : WAITING_ENROLLED;
}
