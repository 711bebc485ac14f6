/*
 * segment_watch.h - notices deleted log segments within seconds, and reports them as damage.
 *
 * A node keeps writing to a deleted segment without an error, but could not start again. A job that
 * cleans up *.log files hits all nodes at once, so the scrubber's daily pass would be too late.
 */
#ifndef NODE_SEGMENT_WATCH_H
#define NODE_SEGMENT_WATCH_H

#include "core/core.h"

/* A zero-initialized watch is ready. */
struct segment_watch {
    struct pool_work work; /* must be the first member */
    struct core *core;
    bool is_busy;
    uint64_t due_ms;
    uint64_t missing; /* the newest segment that the last check did not find, or 0 */
};

/* Starts a check in the thread pool if one is due. */
void segment_watch_upkeep(struct segment_watch *watch, struct core *core);

#endif
