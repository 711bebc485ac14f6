/* read_probe.c - see read_probe.h. */
#include "health/read_probe.h"

#include "base/limits.h"
#include "health/circuit_breaker.h"

/* Runs on libholdfast's thread. */
static void on_result(void *user, hf_stock_list *list)
{
    struct read_probe *probe = user;
    probe->has_succeeded = list->verdict == HF_OK;
    probe->is_in_flight = false;
    hf_free(list);
}

void read_probe_start(struct read_probe *probe, hf_client *client, uint64_t max_age_ms)
{
    if (max_age_ms == 0 || probe->is_in_flight) {
        return;
    }
    const hf_stock_key key = {PROBE_SKU, 0};
    /* The timeout leaves time to get past nodes that hang. */
    const hf_call_options options = {.timeout_ms = 5 * GATEWAY_PROBE_MS,
                                     .attempt_timeout_ms = GATEWAY_PROBE_MS,
                                     .consistency = hf_max_age((int64_t)max_age_ms)};
    probe->is_in_flight = true;
    if (hf_submit_get_stocks(client, &key, 1, &options, on_result, probe) != 0) {
        probe->is_in_flight = false; /* the next tick tries again */
    }
}
