/*
 * attempt.h - lets a store give up work that waits for the disk, so that its caller can repeat that
 * work on another thread.
 *
 * While an attempt is set on a store or a view (state_store.h), its gets and scans may fail because
 * the work is slow. The store then sets `gave_up`. Only that flag counts: if it is set, the caller
 * discards the work's result or error, whatever it is.
 *
 * Threads: an attempt belongs to one thread.
 */
#ifndef STORAGE_ATTEMPT_H
#define STORAGE_ATTEMPT_H

#include <stdatomic.h>
#include <stdint.h>

/* Zero-initialize. Several pieces of work can share one allowance, if the caller clears only
 * `gave_up` between them. */
struct state_attempt {
    bool gave_up; /* a read was refused, and so are all later ones */
    /* For work that may wait: if not NULL, it is given up only once another thread sets this. */
    const atomic_bool *stop;

    /* Private to the store (state/slowness.h). */
    bool is_slow;
    uint64_t since_ns;   /* when the current measurement began */
    uint64_t spent_ns;   /* time in the database's files */
    uint64_t sampled_ns; /* spent_ns when the thread's blocks were last counted, or 0 */
    long first_blocks;   /* the first of those counts */
};

#endif
