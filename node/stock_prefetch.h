/*
 * stock_prefetch.h - before an entry is applied, the thread pool reads the stock levels that it
 * names and that are not in memory. The event loop meanwhile serves calls, reads and peers, instead
 * of waiting for the disk once for each record.
 *
 * Nothing but speed depends on it. It rests while the stock cache has what entries need.
 * Threads: the loop's.
 */
#ifndef NODE_STOCK_PREFETCH_H
#define NODE_STOCK_PREFETCH_H

#include "core/core.h"

/* Zero-initialize. */
struct stock_prefetch {
    struct core *core;
    struct state_db *db;
    uint64_t index; /* of the last entry that was looked into */
    size_t running; /* parts */
    struct prefetch_part {
        struct pool_work work; /* first */
        struct stock_prefetch *owner;
    } parts[LIMIT_PREFETCH_PARTS];
};

/* core_env.prefetches: true while the entry has to wait. */
bool stock_prefetch_delays(struct stock_prefetch *prefetch, struct core *core,
                           const struct entry *entry);

#endif
