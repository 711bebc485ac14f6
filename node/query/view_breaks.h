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
    uint64_t since_ns; /* time at which the last pause ended */
};

/* Call when the read begins to run. */
void view_breaks_begin(struct view_breaks *throttle, struct view_read *read);

#endif
