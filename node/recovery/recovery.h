/*
 * recovery.h - implements --force-new-cluster, for use when a majority of the voters is permanently
 * lost.
 *
 * It reads the data directory of one stopped node, and creates a new directory with the same
 * ledger. A node that starts from the new directory is the only member of a new cluster. That
 * cluster has a different id, so it refuses nodes of the old one.
 *
 * The operator must confirm the data loss. Without the confirmation, the command only prints what
 * the directory contains, what may be lost, and how to confirm. After a failure, the old directory
 * is as usable as before.
 */
#ifndef NODE_RECOVERY_H
#define NODE_RECOVERY_H

#include "config/options.h"

enum recovery_outcome {
    RECOVERY_DONE,
    RECOVERY_UNCONFIRMED, /* nothing was created, because the operator has not confirmed */
    RECOVERY_FAILED       /* the error says why */
};

/* Runs the recovery, and prints a report to stdout. options->force_new_cluster is the directory to
 * create. */
enum recovery_outcome recovery_run(const struct node_options *options, struct error *error);

#endif
