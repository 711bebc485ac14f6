/*
 * restore.h - implements `--restore SOURCE`, which creates the data directory for the first node of
 * a new cluster from a backup or an archive. It does not start the node.
 *
 * The new cluster has the restored ledger, a new id, and this node as its only member. It starts a
 * new timeline (docs/internals/storage.md).
 */
#ifndef NODE_RESTORE_H
#define NODE_RESTORE_H

#include "config/options.h"

/* Restores options->restore into options->data, and prints a report to stdout. The node's id and
 * peer address also come from `options`. A failure leaves the data directory as it was. */
[[nodiscard]] bool restore_run(const struct node_options *options, struct error *error);

#endif
