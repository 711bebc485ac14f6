/*
 * random.h - a small, seeded pseudorandom generator for retry jitter, tests and load generation. It
 * gives the same sequence on every machine. For secrets and unique ids, use the operating system's
 * generator instead.
 *
 * The algorithm is splitmix64 (Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators,
 * 2014), which passes a counter through a mixing function. Similar seeds give unrelated sequences.
 * To derive several sequences from one seed, use random_sequence.
 *
 * Threads: one at a time per generator.
 */
#ifndef BASE_RANDOM_H
#define BASE_RANDOM_H

#include <stdint.h>

struct random {
    uint64_t state; /* initialize with any seed */
};

static inline uint64_t random_next(struct random *random)
{
    uint64_t z = random->state += UINT64_C(0x9e3779b97f4a7c15);
    z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
    return z ^ z >> 31;
}

/* Returns the nth generator for this seed. The generators are independent, because both the seed
 * and `n` go through the mixing function. Two simpler methods would fail: using seed + n would
 * make neighboring seeds share sequences, and advancing the counter would only give a shifted
 * copy of the same sequence. */
static inline struct random random_sequence(uint64_t seed, uint64_t n)
{
    struct random mixed = {seed};
    mixed.state = random_next(&mixed) + n;
    return (struct random){random_next(&mixed)};
}

#endif
