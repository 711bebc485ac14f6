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

struct node;

/* What is counted for it, and stands nowhere else. */
struct metrics {
    struct call_times *call_times;
    int64_t started_ms;     /* Unix time */
    struct durations turns; /* of the loop */
    int64_t audited_ms;     /* when this node's state was audited last; Unix time, 0: never */
    uint64_t audit_violations;
};

void metrics_open(struct node *node);
void metrics_close(struct node *node);
/* An rpc_server's on_outcome. The context is the struct node. */
void metrics_count_call(void *context, const struct rpc_call_outcome *outcome);

/* An rpc_page's `make`. The context is the struct node. */
void metrics_page(void *context, struct buffer *out);

#endif
