/*
 * ancestry.h - the recoveries that led to a cluster. Nodes exchange this in the handshake, to find
 * out whether another cluster is a copy of the same ledger, and which of the two is the later.
 */
#ifndef RAFT_ANCESTRY_H
#define RAFT_ANCESTRY_H

#include <stddef.h>
#include <stdint.h>

#define ANCESTRY_CLUSTERS 32

/* All zero if the cluster was never recovered, is a rehearsal, or the node does not know. */
struct ancestry {
    int64_t recovered_ms; /* Unix time, by the clock of the machine that ran the last recovery */
    size_t count;
    uint64_t cluster_ids[ANCESTRY_CLUSTERS];
};

#endif
