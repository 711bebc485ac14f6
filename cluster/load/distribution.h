/*
 * distribution.h - chooses the SKU of the next order in a benchmark. The distribution is uniform,
 * Zipf, or "hot" (always the first SKU). A SKU is identified by its rank in popularity. With Zipf,
 * the probability of rank r is proportional to r^-0.99, which is YCSB's default. The sequence is
 * determined by the seed.
 *
 * Threads: a struct distribution is read-only after it is created, and may be shared. Each caller
 * needs its own struct random.
 */
#ifndef CLUSTER_DISTRIBUTION_H
#define CLUSTER_DISTRIBUTION_H

#include "base/random.h"

/* Returns a uniform random number in [0, bound). `bound` must be positive. */
uint64_t random_below(struct random *random, uint64_t bound);

enum distribution_kind { DISTRIBUTION_UNIFORM, DISTRIBUTION_ZIPF, DISTRIBUTION_HOT };
/* The names of the kinds, indexed by enum distribution_kind and NULL-terminated. */
extern const char *const distribution_names[];

struct distribution {
    enum distribution_kind kind;
    uint32_t count;
    double *cumulative; /* for Zipf only: cumulative[r] = P(rank <= r) */
};

/* Creates a distribution over the ranks 0 to count - 1. `count` must be positive. */
void distribution_make(struct distribution *distribution, enum distribution_kind kind,
                       uint32_t count);
uint32_t distribution_draw(const struct distribution *distribution, struct random *random);
void distribution_free(struct distribution *distribution);

#endif
