/* outage.c - implements outage.h. */
#include "health/outage.h"

void outage_record_probe(struct outage *outage, hf_verdict verdict, uint64_t now_ms)
{
    if (verdict != HF_UNREACHABLE) {
        *outage = (struct outage){0};
        return;
    }
    if (outage->has_begun) {
        /* Add the time since the previous failed probe. The cap keeps one long gap between probes
         * from counting in full. */
        uint64_t step_ms = now_ms - outage->last_failure_ms;
        outage->duration_ms += step_ms < OUTAGE_MAX_STEP_MS ? step_ms : OUTAGE_MAX_STEP_MS;
    }
    outage->has_begun = true;
    outage->last_failure_ms = now_ms;
}
