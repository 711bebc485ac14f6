/*
 * restore.h - `--restore SOURCE`: creates the data directory of the first node of a new cluster
 * from a backup or an archive, and runs nothing.
 *
 * The new cluster has the restored ledger, another id, and no member but this node. It starts a new
 * timeline (docs/internals/storage.md).
 */
#ifndef NODE_RESTORE_H
#define NODE_RESTORE_H

#include "config/options.h"

/* options->restore is the source; data, id and advertise_peer are those of the node. Prints to
 * stdout. After a failure, the data directory is as it was. */
bool restore_run(const struct node_options *options, struct error *error);

#endif
