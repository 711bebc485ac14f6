/*
 * rejection.h - a node that a member has rejected as wiped stops, and stays stopped.
 *
 * With --initial-cluster, an empty directory creates the cluster again under the same ids. A member
 * that has its data rejects such a node, but two of them would still elect a leader and serve an
 * empty ledger. So the first rejection ends the node, and is stored in its data directory: after a
 * restart the member that sent it may be down.
 */
#ifndef NODE_JOIN_REJECTION_H
#define NODE_JOIN_REJECTION_H

#include "core/core.h"

/* transport_events.told_wiped. */
void rejection_received(struct core *core, uint64_t peer_id, const char *reason);
/* Fails if the node's open data directory has been rejected. */
bool rejection_check(const struct core *core, struct error *error);

#endif
