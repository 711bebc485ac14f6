/*
 * token_bucket.c - a rate limiter that stores no token count, but only full_ns: the time at which
 * the bucket will be full again. See token_bucket.h.
 *
 * The arithmetic cannot overflow within the documented limits. The worst case is 2^30 bytes at 2^10
 * bytes per second, which takes 2^20 seconds, or about 2^50 nanoseconds.
 */
#include "token_bucket.h"

#include <assert.h>

#define SECOND_NS UINT64_C(1000000000)
#define MAX_BYTES (UINT64_C(1) << 30)
#define MIN_RATE  UINT64_C(1024)

static uint64_t refill_ns(uint64_t rate, uint64_t bytes)
{
    assert(bytes <= MAX_BYTES);
    return bytes * SECOND_NS / rate;
}

struct token_bucket token_bucket_of(uint64_t rate, uint64_t burst_bytes)
{
    assert(rate == 0 || rate >= MIN_RATE);
    return (struct token_bucket){
        .rate = rate,
        .burst_ns = rate != 0 ? refill_ns(rate, burst_bytes) : 0,
    };
}

uint64_t token_bucket_wait_ns(const struct token_bucket *bucket, uint64_t now_ns)
{
    /* filling_ns is the time until the bucket is full. An empty bucket takes burst_ns to fill,
     * so the bucket has tokens if filling_ns is less than burst_ns. If it has none, the caller
     * must wait until filling_ns has dropped below burst_ns. */
    uint64_t filling_ns = bucket->full_ns > now_ns ? bucket->full_ns - now_ns : 0;
    if (filling_ns == 0 || filling_ns < bucket->burst_ns) {
        return 0;
    }
    /* Add 1 ns, because the bucket is still empty when filling_ns equals burst_ns. */
    return filling_ns - bucket->burst_ns + 1;
}

void token_bucket_take(struct token_bucket *bucket, uint64_t now_ns, size_t bytes)
{
    if (bucket->rate != 0) {
        uint64_t from_ns = bucket->full_ns > now_ns ? bucket->full_ns : now_ns;
        bucket->full_ns = from_ns + refill_ns(bucket->rate, bytes);
    }
}

uint64_t token_bucket_reserve_ms(struct token_bucket *bucket, uint64_t now_ns, size_t bytes)
{
    uint64_t wait_ns = token_bucket_wait_ns(bucket, now_ns);
    token_bucket_take(bucket, now_ns, bytes);
    return (wait_ns + 999999) / 1000000;
}
