/*
 * histogram.h - a fixed-size latency histogram with a relative error below 1%.
 *
 * The buckets are log-linear, as in HdrHistogram. Each value below 2^8 has its own bucket, and each
 * higher power of two is divided into 2^7 equal buckets. Values are in nanoseconds, and are clamped
 * to 2^42 (73 minutes).
 */
#ifndef CLUSTER_HISTOGRAM_H
#define CLUSTER_HISTOGRAM_H

#include <stdint.h>

#define HISTOGRAM_SUB_BITS 7
#define HISTOGRAM_MAX_BITS 42
#define HISTOGRAM_BUCKETS  ((HISTOGRAM_MAX_BITS - HISTOGRAM_SUB_BITS + 1) << HISTOGRAM_SUB_BITS)

struct histogram {
    uint64_t count;
    uint64_t max_ns; /* the exact maximum */
    uint64_t buckets[HISTOGRAM_BUCKETS];
};

void histogram_record(struct histogram *histogram, uint64_t value_ns);
/*
 * Returns an upper bound for the given percentile. The result never exceeds max_ns. Returns 0 if
 * the histogram is empty. Requires 0 < percent <= 100.
 */
uint64_t histogram_percentile_ns(const struct histogram *histogram, double percent);
double histogram_percentile_ms(const struct histogram *histogram, double percent);
double histogram_max_ms(const struct histogram *histogram);

#endif
