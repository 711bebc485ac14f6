/*
 * stock_prefetch.h - loads the stock levels that an entry needs before the entry is applied.
 *
 * The stock levels that are not in memory are divided into parts, and the thread pool reads each
 * part as one job. Meanwhile the event loop serves clients and peers, instead of blocking on the
 * disk once for each record.
 *
 * Prefetching affects only performance. It is inactive while the stock cache has no misses.
 *
 * Threads: event loop only.
 */
#ifndef NODE_STOCK_PREFETCH_H
#define NODE_STOCK_PREFETCH_H

#include "core/core.h"

/* Zero-initialize. */
struct stock_prefetch {
    struct core *core;
    struct state_db *db;
    uint64_t index; /* log index of the last entry that was examined */
    size_t running; /* number of parts running in the thread pool */
    struct prefetch_part {
        struct pool_work work; /* must be the first member */
        struct stock_prefetch *owner;
    } parts[LIMIT_PREFETCH_PARTS];
};

/* Implements core_env.prefetches. Returns true while `entry` has to wait for its prefetch. */
bool stock_prefetch_delays(struct stock_prefetch *prefetch, struct core *core,
                           const struct entry *entry);

#endif
