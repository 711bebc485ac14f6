/* hash.c - wrappers around libxxhash and ISA-L. */
#include "base/hash.h"

#include <isa-l/crc.h>
/* Inline xxHash. Every write of a record hashes a short key, and a library call would cost more
 * than the hash. */
#define XXH_INLINE_ALL
#include <xxhash.h>

static struct hash128 from_xxh(XXH128_hash_t hash)
{
    return (struct hash128){hash.low64, hash.high64};
}

uint64_t hash64_of(struct bytes data)
{
    return XXH3_64bits(data.data, data.len);
}

struct hash128 hash128_of(struct bytes data)
{
    return from_xxh(XXH3_128bits(data.data, data.len));
}

struct hash128 hash128_of_pair(struct bytes a, struct bytes b)
{
    /* Use the hash of `a` as the seed for hashing `b`. Unlike concatenation, this needs no copy,
     * and ("ab", "c") hashes differently from ("a", "bc"). */
    XXH128_hash_t first = XXH3_128bits(a.data, a.len);
    XXH128_hash_t second = XXH3_128bits_withSeed(b.data, b.len, first.low64);
    /* The seed holds only half of the first hash, so mix the whole of it into the result. */
    return (struct hash128){second.low64 ^ first.high64, second.high64 + first.low64};
}

uint32_t crc32c(uint32_t crc, const void *data, size_t len)
{
    /* CRC-32C inverts the value before and after the computation. ISA-L leaves that to its
     * caller. It also takes the length as an int, so long input is passed in parts. */
    const uint8_t *next = data;
    uint32_t state = ~crc;
    while (len > 0) {
        int part = len > (1 << 30) ? 1 << 30 : (int)len;
        state = crc32_iscsi((unsigned char *)(uintptr_t)next, part, state);
        next += part;
        len -= (size_t)part;
    }
    return ~state;
}
