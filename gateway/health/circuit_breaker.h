/*
 * circuit_breaker.h - refuses calls immediately during a long outage of the cluster, so that they
 * do not each wait for their deadline (--fail-fast-after).
 *
 * The breaker opens once the health probes have failed for long enough, and closes at the first
 * response. A health probe has a short timeout, so it also fails if the cluster is only slow. To
 * tell a slow cluster from an unreachable one, the breaker sends a probe of its own while health
 * probes fail. That probe has the longer timeout of a normal call, and a response to it also closes
 * the breaker.
 *
 * The breaker applies only to RPC calls. Broker events are not refused: they wait for the cluster.
 *
 * Threads: event loop only.
 */
#ifndef GATEWAY_HEALTH_CIRCUIT_BREAKER_H
#define GATEWAY_HEALTH_CIRCUIT_BREAKER_H

#include "base/metrics_text.h"
#include "health/outage.h"
#include "health/probe.h"
#include "rpc/server.h"

/* Set the first two members and zero the others. The breaker must outlive `client`. */
struct circuit_breaker {
    hf_client *client;
    uint64_t open_after_ms; /* 0: the breaker never opens */
    struct outage outage;
    bool is_open;
    uint64_t refused_calls;
    struct probe probe;
    _Atomic bool has_response; /* to `probe`, since the last update */
};

/* Opens or closes the breaker after a health probe. */
void circuit_breaker_update(struct circuit_breaker *breaker, hf_verdict verdict, uint64_t now_ms);
/* Returns true if the call may proceed. Otherwise fails the call with UNAVAILABLE. */
bool circuit_breaker_admit(struct circuit_breaker *breaker, struct rpc_call *call);
void circuit_breaker_write_metrics(const struct circuit_breaker *breaker,
                                   struct metrics_text *text);

#endif
