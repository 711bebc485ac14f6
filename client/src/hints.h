/*
 * hints.h - keeps a client in its cluster while it follows leader hints.
 *
 * Configured endpoints are trusted. An address from a hint may be unreachable from here, or lead to
 * another cluster, so it gets no calls until a background probe has verified it:
 *
 *   1. The hint carries the leader's identity. If it comes from an older node that sends none, the
 *      probe reads the cluster id from that node's Status.
 *   2. A health check without credentials goes to the address and names the expected identity. The
 *      wrong node refuses it; the right one confirms its cluster id.
 *   3. If the answer confirms nothing, the node is an older one, and its Status is compared.
 *
 * Every later call to that address names the identity too. A hint that names a configured endpoint
 * only needs step 2, as a test of reachability.
 *
 * A restored cluster names its predecessor. From then on every call lists the predecessor as
 * retired, and its nodes refuse the call.
 *
 * Threads: the loop's. Bounds: one probe per endpoint, paced by the endpoint's failure backoff.
 */
#ifndef CLIENT_HINTS_H
#define CLIENT_HINTS_H

#include "connections.h"
#include "rpc/client.h"

#define CLUSTER_ID_DIGITS 16
#define RETIRED_CLUSTERS  8 /* the most recent ones are remembered */

struct hints {
    struct connections *connections;
    bool are_ignored;
    uint64_t generation;                 /* grows when hinted addresses are forgotten */
    char cluster[CLUSTER_ID_DIGITS + 1]; /* as a configured endpoint last reported it, or empty */
    char retired[RETIRED_CLUSTERS * (CLUSTER_ID_DIGITS + 1)]; /* comma-separated, newest first */
};

/* Fills in the metadata for an attempt at the endpoint, and returns the number of fields. */
#define HINTS_METADATA 2
size_t hints_metadata(const struct hints *hints, size_t index, struct rpc_metadata *metadata);

/* Learns from an attempt at the endpoint, which must still count as in use. `has_failed`: the
 * attempt counts against the endpoint. */
void hints_learn(struct hints *hints, size_t index, const struct rpc_outcome *outcome,
                 bool has_failed);

void hints_ignore(struct hints *hints, bool ignore);

#endif
