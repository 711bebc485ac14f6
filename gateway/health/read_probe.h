/*
 * read_probe.h - finds out whether reads with --read-max-age or --read-fallback-age work. They can
 * outlast the quorum, and the gateway stays ready while they do.
 */
#ifndef GATEWAY_HEALTH_READ_PROBE_H
#define GATEWAY_HEALTH_READ_PROBE_H

#include "health/probe.h"

/* Must be zero-initialized, and must outlive the client. */
struct read_probe {
    struct probe read;
    _Atomic bool has_succeeded; /* the result of the last probe that has ended */
};

/* Sends a probe, unless one is in flight or max_age_ms is 0. */
void read_probe_start(struct read_probe *probe, hf_client *client, uint64_t max_age_ms);

#endif
