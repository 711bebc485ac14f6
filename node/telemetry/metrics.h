/*
 * metrics.h - the Prometheus page /metrics. It covers calls, Raft, the log, the disk, the state,
 * queues and stock. Values that the Status method also reports come from the same sources.
 *
 * Access to the page is checked like access to any other page (rpc/protocols/web_guard.c).
 *
 * Threads: event loop only. Memory: the counters have a fixed size and are allocated at startup.
 * The page is generated for each request, and its size is bounded by the tables that supply its
 * labels.
 */
#ifndef NODE_METRICS_H
#define NODE_METRICS_H

#include "base/bytes.h"
#include "base/durations.h"
#include "rpc/call_times.h"
#include "stock_census.h"

struct metrics {
    /* The parts that the page reports on. */
    const struct peers *peers;
    const struct port_probes *probes;
    const struct ledger_service *ledger;
    const struct verify_service *verify;
    const struct backup_service *backup;
    const struct scrubber *scrubber;
    struct log_writer *log_writer;
    struct rpc_server *server;

    /* Data that the node records only for this page. */
    struct call_times *call_times;
    int64_t started_ms;          /* Unix time */
    struct durations iterations; /* durations of event-loop iterations */
    uint64_t loop_cpu_ns;        /* the loop's CPU time at the end of the last iteration */
    bool is_serving;
    bool takes_commands; /* the status of the health service "commands" */
    struct stock_census census;
};

void metrics_page(struct metrics *metrics, struct buffer *out);

#endif
