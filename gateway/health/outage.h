/*
 * outage.h - measures for how long the cluster has been unreachable, from the results of probes.
 * The functions use no clock and no I/O.
 */
#ifndef GATEWAY_HEALTH_OUTAGE_H
#define GATEWAY_HEALTH_OUTAGE_H

#include <holdfast/holdfast.h>

/* One failed probe adds at most this much to an outage. A longer gap between two probes means that
 * the gateway itself was stalled, which says nothing about the cluster. */
#define OUTAGE_MAX_STEP_MS 3000

/* Must be zero-initialized. */
struct outage {
    bool has_begun;
    uint64_t last_failure_ms;
    uint64_t duration_ms;
};

/* Records the verdict of a probe that ended at `now_ms`, on a monotonic clock. Any response of the
 * cluster ends the outage, including a denial and an overload error. */
void outage_record_probe(struct outage *outage, hf_verdict verdict, uint64_t now_ms);

#endif
