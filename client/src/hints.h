/*
 * hints.h - follows leader hints, and ensures that they never lead the client to another cluster.
 *
 * A leader hint is the leader's address, which a node includes in its reply.
 *
 * Configured endpoints are trusted. An address from a hint may be unreachable from here, or belong
 * to another cluster, so it gets no calls until a background probe has verified it:
 *
 * 1. The hint includes the leader's identity.
 * 2. The probe sends a health check to the address, with the expected identity and without
 *    credentials. A node with another identity refuses the check. The expected node replies with
 *    its cluster id.
 *
 * Every later call to the address also includes the expected identity. A hint that names a
 * configured endpoint needs only step 2, as a test of reachability.
 *
 * A cluster that was restored from another one reports the old cluster's id besides its own. The
 * client then sends the old id as "retired" with every call, so that surviving nodes of the old
 * cluster refuse the call.
 *
 * Used only on the loop thread. Each endpoint has at most one probe in flight, and is not probed
 * while it is "suspect", that is, during the backoff period after a failure (endpoints.h).
 */
#ifndef CLIENT_HINTS_H
#define CLIENT_HINTS_H

#include "connections.h"
#include "rpc/client.h"

#define CLUSTER_ID_DIGITS 16
#define RETIRED_CLUSTERS  8 /* maximum number of retired cluster ids; the newest are kept */

struct hints {
    struct connections *connections;
    bool are_ignored;
    uint64_t generation; /* incremented when hints are invalidated; older probes are then ignored */
    char cluster[CLUSTER_ID_DIGITS + 1]; /* the id last reported by a configured endpoint, or "" */
    char retired[RETIRED_CLUSTERS * (CLUSTER_ID_DIGITS + 1)]; /* comma-separated, newest first */
};

/* Fills in the metadata for an attempt at the endpoint, and returns the number of fields. */
#define HINTS_METADATA 2 /* the maximum number of fields */
size_t hints_metadata(const struct hints *hints, size_t index, struct rpc_metadata *metadata);

/* Processes the leader hint and cluster ids in the outcome of an attempt. Call this before
 * endpoints_end. has_failed is true if the attempt counts as a failure of the endpoint. */
void hints_learn(struct hints *hints, size_t index, const struct rpc_outcome *outcome,
                 bool has_failed);

/* Stops or resumes following hints. Stopping also invalidates the addresses from earlier hints. */
void hints_ignore(struct hints *hints, bool ignore);

#endif
