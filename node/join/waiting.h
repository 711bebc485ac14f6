/*
 * waiting.h - runs an empty node that was started with --join until it is enrolled (enrollment.h).
 *
 * The node listens only on the client port. It has no Raft replica, so it cannot vote. Its health
 * is NOT_SERVING. All methods except the enrollment methods fail with UNAVAILABLE, so that clients
 * try another node. With --access on, enrollment requires the admin token, because the node has no
 * users yet.
 */
#ifndef NODE_JOIN_WAITING_H
#define NODE_JOIN_WAITING_H

#include "config/options.h"

enum waiting_end {
    WAITING_ENROLLED, /* the data directory has a manifest */
    WAITING_STOPPED,  /* stopped by SIGTERM or SIGINT */
};

/* Runs its own event loop until the node is enrolled or stopped. A startup error or a disk error
 * ends the process. */
enum waiting_end waiting_run(const struct node_options *options);

#endif
