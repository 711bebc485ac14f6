/* view_kind.h - the kinds of work that run on a frozen view (view_reads.h). Each kind has its own
 * threads, so that one kind cannot take them all. */
#ifndef NODE_CORE_VIEW_KIND_H
#define NODE_CORE_VIEW_KIND_H

enum view_kind {
    VIEW_LONG_READ,  /* a read that always runs on a view, such as a report */
    VIEW_SLOW_CHECK, /* a command's permission check that was given up on the event loop */
    VIEW_SLOW_READ,  /* a read that was given up there */
    VIEW_KINDS
};

#endif
