/* commands_probe.c - see commands_probe.h. */
#include "health/commands_probe.h"

#include "base/limits.h"

/* Runs on libholdfast's thread. */
static void on_result(void *user, hf_health *health)
{
    struct commands_probe *probe = user;
    /* A probe also times out under overload. The gateway's health probe detects an outage. */
    if (health->verdict != HF_UNREACHABLE) {
        probe->has_succeeded = health->verdict == HF_OK;
    }
    probe->is_in_flight = false;
    hf_free(health);
}

void commands_probe_start(struct commands_probe *probe, hf_client *client)
{
    if (probe->is_in_flight) {
        return;
    }
    const hf_call_options options = {.timeout_ms = GATEWAY_PROBE_MS};
    probe->is_in_flight = true;
    if (hf_submit_check_commands(client, &options, on_result, probe) != 0) {
        probe->has_succeeded = false;
        probe->is_in_flight = false; /* the next tick tries again */
    }
}
