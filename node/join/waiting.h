/*
 * waiting.h - an empty node that runs with --join, until it is enrolled (enrollment.h).
 *
 * It listens on the client port only, and has no replica, so it cannot vote. Its health is
 * NOT_SERVING. Every method but those of enrollment fails with UNAVAILABLE, so that clients try
 * another node. With --access on, only the admin token may enroll it: it knows no users yet.
 */
#ifndef NODE_JOIN_WAITING_H
#define NODE_JOIN_WAITING_H

#include "config/options.h"

enum waiting_end {
    WAITING_ENROLLED, /* the data directory has a manifest now */
    WAITING_STOPPED,  /* by SIGTERM or SIGINT */
};

/* Runs an event loop of its own. A failure to start, or of the disk, ends the process. */
enum waiting_end waiting_run(const struct node_options *options);

#endif
