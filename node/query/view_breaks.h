/*
 * view_breaks.h - throttles a slow read so that it leaves CPU time for commands, and aborts the
 * read when its `stop` flag is set.
 *
 * Threads: only the pool thread that runs the read.
 */
#ifndef NODE_VIEW_BREAKS_H
#define NODE_VIEW_BREAKS_H

#include "core/view_reads.h"

struct view_breaks {
    struct ledger_yield_hook breaks; /* the callback to pass to the ledger */
    struct view_read *read;
    int64_t others_ns; /* CPU time of the other threads when the last slice of work ended */
    int64_t since_ns;  /* time at which the last pause ended */
};

/* Returns how long to pause after a slice of work. `others_ns` is the CPU time that the node's
 * other threads have used since the previous slice. */
int64_t view_breaks_pause_ns(int64_t worked_ns, int64_t others_ns);
/* Call when the read begins to run. */
void view_breaks_begin(struct view_breaks *throttle, struct view_read *read);

#endif
