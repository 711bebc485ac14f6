/*
 * restore.h - `--restore BACKUP`: makes the data directory of the first node of a new cluster out
 * of a backup, and runs nothing.
 *
 * The new cluster has the ledger of the backup, another id, and no nodes but this one: others join
 * it as they join any. Its log goes on far beyond the indexes that the old one can have come to, so
 * no index that a client has kept stands for two things (docs/internals/storage.md).
 */
#ifndef NODE_RESTORE_H
#define NODE_RESTORE_H

#include "config/options.h"

/* options->restore is the backup; data, id and advertise_peer are those of the node. Prints to
 * stdout. False: the reason; a directory that held something is as it was. */
bool restore_run(const struct node_options *options, struct error *error);

#endif
