/*
 * probe.h - a read that shows whether the cluster answers the gateway's user.
 *
 * It reads a stock level that need not exist. A user with a scope is denied that, even by a node
 * without a quorum. After a denial, the probe therefore reads an unknown order, which is within
 * every scope. That call blocks, so it gets a thread of its own.
 *
 * Threads: event loop only, but `done` runs on another thread.
 */
#ifndef GATEWAY_HEALTH_PROBE_H
#define GATEWAY_HEALTH_PROBE_H

#include <holdfast/holdfast.h>
#include <uv.h>

struct probe_request {
    hf_client *client;
    hf_call_options options;
    /* The verdict is HF_OK or negative. */
    void (*done)(void *context, hf_verdict verdict, const char *message);
    void *context;
};

/* Must be zero-initialized, and must outlive the client. */
struct probe {
    _Atomic bool is_in_flight; /* until `done` has returned */
    /* Private */
    _Atomic bool reads_order;
    struct probe_request request;
    bool has_thread;
    uv_thread_t thread;
};

/* Starts a read, unless one is in flight. Call it periodically, because `done` is not called for
 * the first denial, or if the read cannot be started. */
void probe_start(struct probe *probe, const struct probe_request *request);
/* Waits for the thread, at most for the read's timeout. Call it before closing the client. */
void probe_join(struct probe *probe);

#endif
