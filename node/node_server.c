/* node_server.c - opens the RPC server on the client port, and handles its callbacks. */
#include <inttypes.h>
#include <stdio.h>

#include "daemon/process.h"
#include "fatal.h"
#include "node_internal.h"
#include "requests/call_limits.h"
#include "requests/json_needs.h"

/* Logs a notice from the RPC server, at most once a second. */
static void on_notice(void *context, const char *text)
{
    struct node *node = context;
    uint64_t now = node_now_ms();
    if (now - node->reported.notice_ms >= 1000) {
        node->reported.notice_ms = now;
        log_warning("client", LOG_TEXT("message", text));
    }
}

static bool on_admit(void *context, struct rpc_call *call, const struct rpc_request_target *target,
                     struct rpc_denial *denial)
{
    struct node *node = context;
    return (!access_is_on(&node->access) || access_admit(&node->access, call, target, denial)) &&
           sibling_check_admits(&node->siblings, call, target, denial);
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

static void on_outcome(void *context, const struct rpc_call_outcome *outcome)
{
    struct node *node = context;
    enum ledger_verdict verdict =
        service_verdict(&node->service.methods[outcome->method], outcome->reply);
    call_times_add(node->metrics.call_times, outcome, verdict, uv_now(node->loop));
    access_audit_outcome(&node->access, outcome, verdict);
}

void node_set_tracing(struct node *node)
{
    tracer_set(node->traces.tracer, node->options->trace_to, node->options->trace_sample);
    rpc_server_set_tracing(node->server, tracer_is_on(node->traces.tracer));
}

bool node_open_server(struct node *node, struct error *error)
{
    static const struct rpc_call_tracer call_tracer = {begin_trace, call_trace_returned,
                                                       call_trace_answered, call_trace_end};
    char name[24];
    snprintf(name, sizeof name, "%" PRIu64, node->options->id);
    bool may_refuse = access_is_on(&node->access) || node->siblings.state != SIBLING_CHECK_PASSED;
    const struct rpc_server_config server = {
        .address = node->options->client_address,
        .methods = node->service.methods,
        .method_count = node->service.method_count,
        .name = name,
        .pages = node->pages.list,
        .page_count = node->pages.count,
        .limits.call_bytes = node->options->memory.calls,
        .limits.connections = process_connection_limit(NODE_OWN_DESCRIPTORS),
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
        .admit = may_refuse ? on_admit : NULL,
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
    node_set_tracing(node);
    node_publish_health(node, false);
    return true;
}
