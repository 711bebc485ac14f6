/*
 * hash.h - the project's hash functions. XXH3-128 (libxxhash) is used for equality checks and
 * digests. CRC-32C (ISA-L) detects corruption on disk and on the network. Neither is cryptographic,
 * and no caller relies on resistance to chosen input.
 */
#ifndef BASE_HASH_H
#define BASE_HASH_H

#include "base/bytes.h"

struct hash128 {
    uint64_t low;
    uint64_t high;
};

/* XXH3-64, for formats that prescribe it. */
uint64_t hash64_of(struct bytes data);
struct hash128 hash128_of(struct bytes data);
/* Hashes two strings. The boundary between them matters, so ("a", "bc") and ("ab", "c") differ. */
struct hash128 hash128_of_pair(struct bytes a, struct bytes b);
/* Addition and subtraction modulo 2^128, for digests that must not depend on order. */
static inline struct hash128 hash128_add(struct hash128 a, struct hash128 b)
{
    uint64_t low = a.low + b.low;
    /* The last term is the carry from the low half. */
    return (struct hash128){low, a.high + b.high + (low < a.low)};
}

/* Returns a - b. The comparison yields the borrow from the low half. */
static inline struct hash128 hash128_subtract(struct hash128 a, struct hash128 b)
{
    return (struct hash128){a.low - b.low, a.high - b.high - (a.low < b.low)};
}

static inline bool hash128_equal(struct hash128 a, struct hash128 b)
{
    return a.low == b.low && a.high == b.high;
}

/* Computes a CRC-32C (RFC 3720, Castagnoli). Pass 0 as `crc` to start, or an earlier result to
 * continue. */
uint32_t crc32c(uint32_t crc, const void *data, size_t len);

#endif
