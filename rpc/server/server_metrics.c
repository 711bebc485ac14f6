/* server_metrics.c - the server's Prometheus metrics for connections and calls. */
#include "base/metrics_text.h"
#include "call_registry.h"

static void write_denied(struct metrics_text *text, const char *kind,
                         const struct denied_calls *denied)
{
    metric_label(text, "kind", kind);
    metric_label(text, "status", rpc_status_name(RPC_UNAUTHENTICATED));
    metric_number(text, denied->unauthenticated);
    metric_label(text, "kind", kind);
    metric_label(text, "status", rpc_status_name(RPC_PERMISSION_DENIED));
    metric_number(text, denied->permission_denied);
}

void call_registry_write_metrics(const struct call_registry *registry, struct metrics_text *text)
{
    const struct rpc_server_stats *stats = &registry->stats;
    const struct rpc_server_limits *limits = &registry->limits;
    metric_gauge(text, "holdfast_connections", "Open client connections.", stats->connections);
    metric_gauge(text, "holdfast_connections_limit", "Maximum number of client connections.",
                 limits->connections);
    metric_counter(text, "holdfast_connections_accepted_total", "Client connections accepted.",
                   stats->connections_total);
    metric_counter(text, "holdfast_connections_refused_total", "Client connections refused.",
                   stats->connections_refused);
    metric_counter(text, "holdfast_connections_dropped_total",
                   "Client connections dropped for inactivity, slowness or protocol errors.",
                   stats->connections_dropped);
    metric_gauge(text, "holdfast_calls", "Calls in flight.", stats->calls);
    metric_gauge(text, "holdfast_calls_limit", "Maximum number of calls in flight.", limits->calls);
    metric_gauge(text, "holdfast_call_bytes", "Memory used by requests and replies.",
                 stats->call_bytes);
    metric_counter(text, "holdfast_calls_refused_total",
                   "Calls refused before processing because a limit was exceeded.",
                   stats->calls_refused);
    metric_counter(text, "holdfast_calls_overloaded_total",
                   "Calls rejected for lack of capacity. Excludes callers' own limits and "
                   "oversized requests.",
                   stats->calls_overloaded);
    metric_counter(
        text, "holdfast_calls_shed_total",
        "Reservations over HTTP/1.1 refused because their caller's calls were timing out.",
        registry->calls_shed);
    metric_counter(
        text, "holdfast_calls_abandoned_total",
        "Reservations and stock updates given up because their HTTP/1.1 caller had left.",
        registry->calls_abandoned);
    metric_begin(text, METRIC_COUNTER, "holdfast_calls_denied_total",
                 "Commands and reads denied for lack of valid credentials or of a permission. "
                 "Excludes streams that had already started.");
    write_denied(text, "command", &registry->denied_commands);
    write_denied(text, "read", &registry->denied_reads);
    metric_gauge(text, "holdfast_streams", "Open server streams.", stats->streams);
}
