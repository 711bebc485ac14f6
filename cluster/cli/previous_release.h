/*
 * previous_release.h - adapts the command line to a cluster that still has the previous release's
 * ledger version, or some of its nodes. The next release deletes this file and its uses.
 *
 * `cli` must be connected. Only the first call of any function asks the cluster.
 */
#ifndef CLUSTER_PREVIOUS_RELEASE_H
#define CLUSTER_PREVIOUS_RELEASE_H

#include "cli.h"

/* Returns true unless the ledger is known to have version 8. Below it, a SetStock that is no feed
 * row reactivates, and only the command line refuses a repeated delivery or a recalled lot under
 * another spelling. */
bool ledger_has_previous_rules(struct cli *cli);

/* Clears `reactivate` and `reuse_id` if a node may refuse them as unknown fields. The previous
 * rules need neither. */
void request_drop_new_flags(struct cli *cli, hf_request *request);

/* Returns how many of `count` keys or ids one list may be given. That is 1 if a node may refuse
 * those fields, so the caller must then name a single key with the older fields or methods. */
size_t keys_per_read(struct cli *cli, size_t count);

#endif
