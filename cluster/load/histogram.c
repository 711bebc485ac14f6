/* histogram.c - see histogram.h. A zeroed struct is an empty histogram. */
#include "histogram.h"

#include <assert.h>
#include <math.h>

#define SUB_COUNT (UINT64_C(1) << HISTOGRAM_SUB_BITS)
#define MAX_VALUE ((UINT64_C(1) << HISTOGRAM_MAX_BITS) - 1)

/* Returns the bucket of a value. A large value is shifted right until HISTOGRAM_SUB_BITS + 1 bits
 * remain. The shift selects a group of SUB_COUNT buckets, and the remaining bits select the bucket
 * in that group. For example, with 7 sub-bits, 1000 has 10 bits and is shifted by 2, to 250. Its
 * bucket is 2 * 128 + 250. */
static uint64_t bucket_of(uint64_t value)
{
    if (value < SUB_COUNT) {
        return value;
    }
    unsigned bits = 64 - (unsigned)__builtin_clzll(value);
    unsigned shift = bits - HISTOGRAM_SUB_BITS - 1;
    return (uint64_t)shift * SUB_COUNT + (value >> shift);
}

/* Returns the largest value that falls into the bucket. */
static uint64_t bucket_top(uint64_t bucket)
{
    if (bucket < 2 * SUB_COUNT) {
        return bucket;
    }
    /* This inverts bucket_of, where bucket = shift * SUB_COUNT + top_bits. top_bits is between
     * SUB_COUNT and 2 * SUB_COUNT - 1, so bucket / SUB_COUNT is shift + 1. */
    unsigned shift = (unsigned)(bucket / SUB_COUNT) - 1;
    uint64_t top_bits = bucket - (uint64_t)shift * SUB_COUNT;
    return ((top_bits + 1) << shift) - 1;
}

void histogram_record(struct histogram *histogram, uint64_t value_ns)
{
    uint64_t bucket = bucket_of(value_ns < MAX_VALUE ? value_ns : MAX_VALUE);
    assert(bucket < HISTOGRAM_BUCKETS);
    histogram->buckets[bucket]++;
    histogram->count++;
    if (value_ns > histogram->max_ns) {
        histogram->max_ns = value_ns;
    }
}

uint64_t histogram_percentile_ns(const struct histogram *histogram, double percent)
{
    assert(percent > 0 && percent <= 100);
    uint64_t rank = (uint64_t)ceil((double)histogram->count * percent / 100);
    uint64_t seen = 0;
    for (uint64_t bucket = 0; bucket < HISTOGRAM_BUCKETS; bucket++) {
        seen += histogram->buckets[bucket];
        if (seen >= rank && seen > 0) {
            uint64_t top = bucket_top(bucket);
            /* For the highest occupied bucket, the exact maximum is the better bound. */
            bool last = seen == histogram->count;
            return last || top > histogram->max_ns ? histogram->max_ns : top;
        }
    }
    return histogram->max_ns;
}

double histogram_percentile_ms(const struct histogram *histogram, double percent)
{
    return (double)histogram_percentile_ns(histogram, percent) / 1e6;
}

double histogram_max_ms(const struct histogram *histogram)
{
    return (double)histogram->max_ns / 1e6;
}
