/*
 * view_breaks.h - throttles a slow read so that it leaves CPU time for commands, and aborts the
 * read when its `stop` flag is set.
 *
 * Threads: only the pool thread that runs the read.
 */
#ifndef NODE_VIEW_BREAKS_H
#define NODE_VIEW_BREAKS_H

#include "core/view_reads.h"

struct load_sample {
    int64_t wall_ns;
    int64_t own_ns;    /* CPU time of this thread */
    int64_t others_ns; /* CPU time of the other threads */
    int64_t work_ns;   /* CPU time of everything except throttled reads */
};

struct view_breaks {
    struct ledger_yield_hook breaks; /* the callback to pass to the ledger */
    struct view_read *read;
    struct load_sample last;   /* when the last slice of work ended */
    struct load_sample window; /* when is_idle was last decided */
    bool is_idle;
    int64_t since_ns; /* time at which the last pause ended */
};

/* Records the sample at the end of a slice, and returns the CPU time since the previous one that
 * counts as load. */
int64_t view_breaks_load_ns(struct view_breaks *throttle, struct load_sample now);
/* Returns how long to pause after a slice of work. `others_ns` is that load. */
int64_t view_breaks_pause_ns(int64_t worked_ns, int64_t others_ns);
/* Call when the read begins to run. */
void view_breaks_begin(struct view_breaks *throttle, struct view_read *read);

#endif
