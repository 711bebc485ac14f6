/*
 * circuit_breaker.c - refuses calls during a long outage of the cluster. The breaker is "open"
 * while it refuses calls.
 *
 * There are two kinds of probe. The gateway's health probe supplies the verdict for
 * circuit_breaker_update. Its timeout is short, so it also fails if the cluster is only slow. While
 * it fails, the breaker sends its own probe (start_probe), with a longer timeout.
 */
#include "health/circuit_breaker.h"

#include <inttypes.h>
#include <stdatomic.h>

#include "base/limits.h"
#include "daemon/log.h"

static void on_probe_result(void *context, hf_verdict verdict, const char *)
{
    struct circuit_breaker *breaker = context;
    breaker->has_response = verdict != HF_UNREACHABLE;
}

static void start_probe(struct circuit_breaker *breaker)
{
    const hf_call_options options = {.timeout_ms = GATEWAY_CALL_TIMEOUT_MS};
    probe_start(&breaker->probe,
                &(struct probe_request){breaker->client, options, on_probe_result, breaker});
}

static void set_open(struct circuit_breaker *breaker, bool is_open)
{
    if (is_open && !breaker->is_open) {
        log_warning("fail_fast",
                    LOG_TEXT("message", "refusing calls until the cluster responds again"),
                    LOG_NUMBER("unreachable_ms", breaker->outage.duration_ms));
    } else if (!is_open && breaker->is_open) {
        log_info("fail_fast", LOG_TEXT("message", "accepting calls again"));
    }
    breaker->is_open = is_open;
}

void circuit_breaker_update(struct circuit_breaker *breaker, hf_verdict verdict, uint64_t now_ms)
{
    if (breaker->open_after_ms == 0) {
        return;
    }
    /* If the breaker's own probe got a response since the last update, the cluster is reachable,
     * whatever the health probe's verdict. */
    bool has_response = atomic_exchange(&breaker->has_response, false);
    outage_record_probe(&breaker->outage, has_response ? HF_OK : verdict, now_ms);
    set_open(breaker, breaker->outage.duration_ms >= breaker->open_after_ms);
    if (verdict == HF_UNREACHABLE) {
        start_probe(breaker);
    }
}

bool circuit_breaker_admit(struct circuit_breaker *breaker, struct rpc_call *call)
{
    if (!breaker->is_open) {
        return true;
    }
    breaker->refused_calls++;
    rpc_call_fail(call, RPC_UNAVAILABLE,
                  "the cluster has been unreachable for %" PRIu64
                  " s. Nothing was sent to it, so this call changed nothing; try again later",
                  breaker->outage.duration_ms / 1000);
    return false;
}

void circuit_breaker_write_metrics(const struct circuit_breaker *breaker, struct metrics_text *text)
{
    metric_gauge(text, "holdfast_gateway_failing_fast",
                 "1 if this gateway refuses calls because the cluster is unreachable.",
                 breaker->is_open);
    metric_counter(text, "holdfast_gateway_failed_fast_total",
                   "Calls refused immediately because the cluster was unreachable.",
                   breaker->refused_calls);
}
