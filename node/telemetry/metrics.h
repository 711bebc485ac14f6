/*
 * metrics.h - what a node tells Prometheus, at /metrics: figures of its calls, of Raft, the log,
 * the disk, the state, its queues, and of the stock. What Status tells too comes from the same
 * places.
 *
 * Who may read it is decided where it is decided of all pages (rpc/protocols/web_guard.c).
 *
 * Threads: the loop's. Memory: fixed, taken at the start; the page is made anew for each request,
 * and bounded by the tables that its labels come from.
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
    const struct ledger_service *ledger;
    const struct verify_service *verify;
    const struct backup_service *backup;
    const struct scrubber *scrubber;
    struct log_writer *log_writer;
    struct rpc_server *server;

    /* What the node records only for the page. */
    struct call_times *call_times;
    int64_t started_ms;     /* Unix time */
    struct durations turns; /* of the loop */
    uint64_t loop_cpu_ns;   /* at the end of the last iteration */
    bool is_serving;
    struct stock_census census;
};

void metrics_page(struct metrics *metrics, struct buffer *out);

#endif
