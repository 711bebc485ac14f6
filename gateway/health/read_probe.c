/* read_probe.c - see read_probe.h. */
#include "health/read_probe.h"

#include "base/limits.h"

static void on_result(void *context, hf_verdict verdict, const char *)
{
    struct read_probe *probe = context;
    probe->has_succeeded = verdict == HF_OK;
}

void read_probe_start(struct read_probe *probe, hf_client *client, uint64_t max_age_ms)
{
    if (max_age_ms == 0) {
        return;
    }
    /* The timeout leaves time to get past nodes that hang. */
    const hf_call_options options = {.timeout_ms = 5 * GATEWAY_PROBE_MS,
                                     .attempt_timeout_ms = GATEWAY_PROBE_MS,
                                     .consistency = hf_max_age((int64_t)max_age_ms)};
    probe_start(&probe->read, &(struct probe_request){client, options, on_result, probe});
}
