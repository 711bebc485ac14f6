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

/* Returns a fraction of `whole` that depends on the node id, or 0 for id 0. The fractions are
 * multiples of the golden ratio (158/256) modulo 1, which are well spread for any number of
 * nodes. */
static inline size_t stagger_offset(size_t whole, uint64_t node_id)
{
    return whole / 256 * (node_id * 158 % 256);
}

#endif
