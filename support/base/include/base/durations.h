/*
 * durations.h - how long something took, counted in fixed buckets: what a histogram of Prometheus
 * is made of (metrics_text.h). Adding one is a few comparisons.
 */
#ifndef BASE_DURATIONS_H
#define BASE_DURATIONS_H

#include <stdint.h>

#define DURATION_ENDS 13
/* Where each bucket ends, in microseconds; after the last one there is one without an end. */
extern const uint32_t duration_ends_us[DURATION_ENDS];

/* Zero-initialise. */
struct durations {
    uint64_t counts[DURATION_ENDS + 1];
    uint64_t sum_us;
};

static inline void durations_add(struct durations *durations, uint64_t us)
{
    unsigned bucket = 0;
    while (bucket < DURATION_ENDS && us > duration_ends_us[bucket]) {
        bucket++;
    }
    durations->counts[bucket]++;
    durations->sum_us += us;
}

static inline uint64_t durations_count(const struct durations *durations)
{
    uint64_t count = 0;
    for (unsigned i = 0; i <= DURATION_ENDS; i++) {
        count += durations->counts[i];
    }
    return count;
}

#endif
