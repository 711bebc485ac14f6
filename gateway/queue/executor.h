/*
 * executor.h - executes the shop's events in the ledger, and prepares their results. It does not
 * use the broker.
 *
 * Events are executed in the order of their receipt, except that an event may wait:
 * - for its order, if the ledger does not know it;
 * - for a line that the order lacks, if it is a release, or a payment that lists a stock level;
 * - for a late check (expiry/late_check.h), if it is a payment and the hold has expired.
 * The order's later events wait behind it, except those that can create the order or a line.
 *
 * The ledger stores a refusal under the event's request id. Once the order and its lines exist, the
 * event is therefore executed under a second id, and once an expired order is reacquired, under a
 * third. Both are derived from the first. A duplicate takes the same steps, so the event takes
 * effect once. If a parcel, release or return waits in vain, that is recorded too, so that a
 * redelivery of its message fails again.
 */
#ifndef GATEWAY_QUEUE_EXECUTOR_H
#define GATEWAY_QUEUE_EXECUTOR_H

#include "base/hash.h"
#include "base/limits.h"
#include "waiting.h"
#include "worker.h"

#define KNOWN_SKUS 4096

struct known_sku {
    struct hash128 hash;
    uint64_t expires_ms; /* on the worker's clock */
    bool is_stocked;
};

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
    struct known_sku known_skus[KNOWN_SKUS];
    uint64_t clock_ms;    /* the time by which events wait; it leaves out outages */
    uint64_t last_run_ms; /* on the worker's clock */
    uint64_t polled_ms;
    bool logged_outage;
    bool logged_refusal; /* since the cluster last took events */
};

/* Moves each received delivery to `finished` or `waiting`, and finishes those whose wait is over.
 * Call it at least every BROKER_POLL_MS. Blocks while the cluster is unreachable. Returns false if
 * it was interrupted; the executor must then be cleared. */
bool executor_run(struct executor *executor);

/* Returns true if no more events may be received until late checks have made room. */
bool executor_is_full(const struct executor *executor);

/* Frees all deliveries. */
void executor_clear(struct executor *executor);

#endif
