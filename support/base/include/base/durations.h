/*
 * durations.h - a histogram of durations with fixed buckets, for export to Prometheus
 * (metrics_text.h). Adding a sample takes only a few comparisons.
 */
#ifndef BASE_DURATIONS_H
#define BASE_DURATIONS_H

#include <stdint.h>

#define DURATION_BOUNDS 13
/* The inclusive upper bound of each bucket, in microseconds. A final, unbounded bucket follows. */
extern const uint32_t duration_bounds_us[DURATION_BOUNDS];

/* Zero-initialize. */
struct durations {
    uint64_t counts[DURATION_BOUNDS + 1];
    uint64_t sum_us;
};

static inline void durations_add(struct durations *durations, uint64_t us)
{
    unsigned bucket = 0;
    while (bucket < DURATION_BOUNDS && us > duration_bounds_us[bucket]) {
        bucket++;
    }
    durations->counts[bucket]++;
    durations->sum_us += us;
}

static inline uint64_t durations_count(const struct durations *durations)
{
    uint64_t count = 0;
    for (unsigned i = 0; i <= DURATION_BOUNDS; i++) {
        count += durations->counts[i];
    }
    return count;
}

#endif
