/*
 * rejection.h - keeps a node with a wiped data directory from running, once another member of the
 * cluster has rejected it.
 *
 * With --initial-cluster, a node with an empty directory bootstraps the cluster again under the
 * same ids. A member that still has its data rejects the wiped node. However, two wiped nodes could
 * elect a leader between them and serve an empty ledger. To prevent that, a wiped node exits at its
 * first rejection. The rejection is also stored in the data directory, because the member that sent
 * it may be down when this node restarts.
 */
#ifndef NODE_JOIN_REJECTION_H
#define NODE_JOIN_REJECTION_H

#include "core/core.h"

/* Handles transport_events.refused_as_wiped. Stores the rejection and ends the process, unless the
 * sender is not trusted. */
void rejection_received(struct core *core, uint64_t peer_id, const char *reason);
/* Returns false and sets `error` if the open data directory contains a stored rejection. */
[[nodiscard]] bool rejection_check(const struct core *core, struct error *error);

#endif
