/*
 * token_bucket.h - a token bucket rate limiter.
 *
 * The only state is the time at which the bucket will be full again. Taking tokens postpones that
 * moment by as long as the tokens take to refill. The bucket therefore needs no periodic tick, and
 * loses no fractions of tokens.
 *
 * While the bucket is not empty, a caller may take any amount, even more than the bucket holds.
 * Later callers wait until the deficit is refilled. The total taken in any interval T is thus at
 * most rate * T + burst + the largest single amount.
 *
 * Amounts are in bytes. Times are in nanoseconds of a monotonic clock, and the caller passes them
 * in. The module does no locking.
 */
#ifndef NODE_TOKEN_BUCKET_H
#define NODE_TOKEN_BUCKET_H

#include <stddef.h>
#include <stdint.h>

struct token_bucket {
    uint64_t rate;     /* bytes per second; 0 means unlimited */
    uint64_t burst_ns; /* time to refill an empty bucket */
    uint64_t full_ns;  /* time at which the bucket will be full */
};

/* Returns a full bucket. `rate` must be 0 or at least 1 KiB per second, and `burst_bytes` must be
 * at most 1 GiB. */
struct token_bucket token_bucket_of(uint64_t rate, uint64_t burst_bytes);
/* Returns how long the caller must wait before taking tokens, or 0 if it need not wait. */
uint64_t token_bucket_wait_ns(const struct token_bucket *bucket, uint64_t now_ns);
/* Takes `bytes` tokens, which must be at most 1 GiB. */
void token_bucket_take(struct token_bucket *bucket, uint64_t now_ns, size_t bytes);
/* Takes the tokens now, and returns the milliseconds after which the caller may use them. Callers
 * that share a bucket this way take turns, whereas those that poll it can starve each other. */
uint64_t token_bucket_reserve_ms(struct token_bucket *bucket, uint64_t now_ns, size_t bytes);

#endif
