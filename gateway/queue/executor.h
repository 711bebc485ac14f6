/*
 * executor.h - executes the shop's events in the ledger, and prepares their results. It does not
 * use the broker.
 *
 * Events are executed in the order of their receipt, with one exception. If the ledger does not
 * know an event's order, the event waits for up to --events-wait. The order's later events wait
 * behind it, except those that can create the order.
 *
 * The ledger stores ORDER_NOT_FOUND under the event's request id. Once the order exists, the event
 * is therefore executed under a second id, which is derived from the first. A duplicate takes the
 * same two steps, so the event takes effect once.
 */
#ifndef GATEWAY_QUEUE_EXECUTOR_H
#define GATEWAY_QUEUE_EXECUTOR_H

#include "base/limits.h"
#include "waiting.h"
#include "worker.h"

/* Set the first three members, and zero the others. */
struct executor {
    struct worker *worker;
    /* Called before each request to the cluster. If it returns false, so does executor_run. */
    bool (*keep_alive)(void *context);
    void *context;

    struct deliveries received; /* the input */
    struct deliveries finished; /* the output */
    struct waiting waiting;

    /* Private */
    struct delivery *batch[EVENT_BATCH]; /* an entry is NULL once it has moved on */
    hf_request requests[EVENT_BATCH];
    size_t batch_size;
    uint64_t clock_ms;    /* the time by which events wait; it leaves out outages */
    uint64_t last_run_ms; /* on the worker's clock */
    uint64_t polled_ms;
    bool logged_outage;
};

/* Moves each received delivery to `finished` or `waiting`, and finishes those whose wait is over.
 * Call it at least every BROKER_POLL_MS. Blocks while the cluster is unreachable. Returns false if
 * it was interrupted; the executor must then be cleared. */
bool executor_run(struct executor *executor);

/* Frees all deliveries. */
void executor_clear(struct executor *executor);

#endif
