/*
 * stagger.h - staggers background work between nodes.
 *
 * All nodes commit the same changes, so they would otherwise flush and compact at the same time. If
 * they share processors or disks, requests would then wait for all of that work at once.
 */
#ifndef STORAGE_STAGGER_H
#define STORAGE_STAGGER_H

#include <stddef.h>
#include <stdint.h>

/* Returns a fraction of `whole` that depends on the node id. For the ids 0, 1, 2 and 3, the
 * fractions are 0, 0.62, 0.23 and 0.85. The fraction is node_id * 158/256, modulo 1. 158/256
 * approximates the fractional part of the golden ratio, whose multiples are spread well for any
 * number of nodes. */
static inline size_t stagger_offset(size_t whole, uint64_t node_id)
{
    return whole / 256 * (node_id * 158 % 256);
}

#endif
