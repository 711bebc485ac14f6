/*
 * server_figures.c - what a server tells Prometheus of its clients and calls.
 */
#include "base/metrics_text.h"
#include "call_registry.h"

void call_registry_tell(const struct call_registry *registry, struct metrics_text *text)
{
    const struct rpc_server_stats *stats = &registry->stats;
    const struct rpc_server_limits *limits = &registry->limits;
    metric_gauge(text, "holdfast_connections", "Clients that are connected.", stats->connections);
    metric_gauge(text, "holdfast_connections_limit", "More are turned away.", limits->connections);
    metric_counter(text, "holdfast_connections_accepted_total", "Clients that have come.",
                   stats->connections_total);
    metric_counter(text, "holdfast_connections_refused_total", "Clients that were turned away.",
                   stats->connections_refused);
    metric_counter(text, "holdfast_connections_dropped_total",
                   "Clients that were cut off: silent, too slow, or against the protocol.",
                   stats->connections_dropped);
    metric_gauge(text, "holdfast_calls", "Calls that wait for their answer.", stats->calls);
    metric_gauge(text, "holdfast_calls_limit", "More are refused.", limits->calls);
    metric_gauge(text, "holdfast_call_bytes", "What requests and replies hold in memory.",
                 stats->call_bytes);
    metric_counter(text, "holdfast_calls_refused_total",
                   "Calls that were refused before anybody looked at them, for want of room.",
                   stats->calls_refused);
    metric_counter(text, "holdfast_calls_overloaded_total",
                   "Calls rejected for lack of capacity. Excludes callers' own limits and "
                   "oversized requests.",
                   stats->calls_overloaded);
    metric_gauge(text, "holdfast_streams", "Calls that are answered with many messages.",
                 stats->streams);
}
