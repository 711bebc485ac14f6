/*
 * view_breaks.h - paces a slow read, so that it leaves processor time to orders, and ends it when
 * it is told to stop. Threads: the pool thread that runs the read.
 */
#ifndef NODE_VIEW_BREAKS_H
#define NODE_VIEW_BREAKS_H

#include "core/view_reads.h"

struct view_breaks {
    struct ledger_breaks breaks; /* for the ledger */
    struct view_read *read;
    uint64_t since_ns; /* when the last break ended */
};

/* Call when the read begins to run. */
void view_breaks_begin(struct view_breaks *pace, struct view_read *read);

#endif
