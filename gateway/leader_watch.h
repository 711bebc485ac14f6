/*
 * leader_watch.h - decides whether the cluster has no leader, so that the health check fails and
 * reads fall back to --read-fallback-age. The functions use no clock: times are from uv_hrtime, in
 * milliseconds.
 *
 * Threads: any.
 */
#ifndef GATEWAY_LEADER_WATCH_H
#define GATEWAY_LEADER_WATCH_H

#include <stdint.h>

#include <holdfast/holdfast.h>

/* A shorter silence may be a slow leader or an ordinary failover, which reads wait for. */
#define LEADER_SILENCE_MS 3000

struct leader_watch {
    _Atomic uint64_t answered_ms;
    /* True if a probe has failed since. A silence alone may be a stall of the gateway. */
    _Atomic bool has_probe_failed;
    _Atomic bool was_probe_accepted; /* the last probe that got an answer */
};

/* Records the answer to a command or a linearizable read. */
static inline void leader_watch_answered(struct leader_watch *watch, uint64_t now_ms)
{
    watch->answered_ms = now_ms;
    watch->has_probe_failed = false;
}

static inline bool leader_watch_is_leaderless(const struct leader_watch *watch, uint64_t now_ms)
{
    return watch->has_probe_failed && now_ms >= watch->answered_ms + LEADER_SILENCE_MS;
}

/* Records the result of a health probe, and returns whether the gateway is healthy. A probe without
 * an answer may only have timed out behind other calls, so it counts only without a leader. */
static inline bool leader_watch_probed(struct leader_watch *watch, hf_verdict verdict,
                                       uint64_t now_ms)
{
    if (verdict == HF_UNREACHABLE) {
        watch->has_probe_failed = true;
    } else {
        watch->was_probe_accepted = verdict == HF_OK;
        leader_watch_answered(watch, now_ms);
    }
    return watch->was_probe_accepted && !leader_watch_is_leaderless(watch, now_ms);
}

#endif
