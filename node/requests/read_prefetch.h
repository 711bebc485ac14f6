/*
 * read_prefetch.h - lets the thread pool load the stock levels that read requests miss.
 *
 * A read first runs as a trial, in which a stock level that is not in memory appears absent, and
 * its key joins a batch. If that happened, the result is discarded and the read is suspended. Once
 * the batch is loaded, the read runs again. One batch collects keys while the previous one is
 * loaded.
 *
 * Threads: event loop only.
 */
#ifndef NODE_READ_PREFETCH_H
#define NODE_READ_PREFETCH_H

#include "core/core.h"
#include "storage/state_db.h"

/* A read can miss again if its batch was full, or was invalidated by a flush. After this many
 * trials, it reads the disk on the event loop, which guarantees progress. */
#define READ_PREFETCH_TRIALS 4

/* Zero-initialize, and set `core`. */
struct read_prefetch {
    struct core *core;
    struct state_db *db; /* from which the running parts read */
    uint64_t started;    /* batches so far; also the number of the one that collects keys */
    uint64_t taken;      /* batches whose results are in the cache */
    bool has_keys;
    size_t running; /* parts in the thread pool */
    struct read_prefetch_part {
        struct pool_work work; /* must be the first member */
        struct read_prefetch *owner;
        enum state_batch batch;
    } parts[LIMIT_PREFETCH_PARTS];
};

/* Call these three only from a read's `answer` callback. */
void read_prefetch_take_results(struct read_prefetch *prefetch);
void read_prefetch_begin_trial(struct read_prefetch *prefetch);
/* Returns true if the result is valid. Otherwise suspends the read. */
bool read_prefetch_end_trial(struct read_prefetch *prefetch, struct state_read *read);

/* Starts the next batch if possible. Call it at the end of each event-loop iteration. */
void read_prefetch_poll(struct read_prefetch *prefetch);

#endif
