/*
 * fence.h - detects a second running cluster with the same history, and fences a cluster that was
 * replaced.
 *
 * A recovery creates a new cluster from the data of an old one. The old cluster (the predecessor)
 * may come back afterwards, and its nodes then connect to the addresses in their old member list.
 * If a node of the new cluster (the successor) runs at one of those addresses, the two nodes learn
 * of each other in the handshake. Both report a split brain.
 *
 * If the recovery is a replacement (fence_default.h), the old node also fences itself. A fenced
 * node ignores its peers, proposes nothing, and refuses commands, linearizable reads, Watch and
 * membership changes. The fence lasts across restarts until an operator lifts it. Once the fence is
 * lifted, the same successor cannot fence the node again.
 *
 * A replacement fences every earlier cluster of its ledger: its ancestors, and the clusters that
 * share an ancestor with it and have an earlier time of recovery. Without both times, the two
 * clusters only report the split brain.
 *
 * The fence is stored in small files in the data directory, called notes. A failure to write one
 * terminates the process.
 *
 * Threads: event loop only.
 */
#ifndef NODE_FENCE_H
#define NODE_FENCE_H

#include "base/limits.h"
#include "storage/data_directory.h"

/* The most recent contact with a running node of the predecessor or of a successor. */
struct fence_sighting {
    uint64_t cluster_id; /* 0 if there has been no contact */
    uint64_t node_id;
    uint64_t seen_ms; /* monotonic time of the contact */
    char address[LIMIT_ADDRESS_BYTES + 1];
};

struct fence {
    const struct data_directory *directory;
    bool is_replacement;   /* this cluster fences its predecessor */
    uint64_t successor_id; /* the cluster that fenced this node; 0 if none has */
    int64_t fenced_ms;     /* when it did, by the wall clock */
    bool is_lifted;
    struct fence_sighting sighting;
};

/* Records in a data directory that its cluster replaces its predecessor. */
[[nodiscard]] bool fence_declare_replacement(const struct data_directory *directory,
                                             struct error *error);
/* The name of the file that fence_declare_replacement writes. */
#define FENCE_REPLACEMENT_NOTE "replacement"

/* Loads the fence's state from the data directory. Fails only on a disk error. */
[[nodiscard]] bool fence_open(struct fence *fence, const struct data_directory *directory,
                              struct error *error);
/* Records that this cluster replaces its predecessor. A node that joined after the recovery calls
 * this function when a peer reports the replacement. */
void fence_learn_replacement(struct fence *fence);

/* Records that a node of the predecessor has connected to this node. `is_fenced` is true if the
 * predecessor's node is fenced. The contact then does not count as a split brain. */
void fence_saw_predecessor(struct fence *fence, const struct fence_sighting *node, bool is_fenced);
/* Records that a node of a successor has answered at a member's address. Fences this node if the
 * successor is a replacement. */
void fence_saw_successor(struct fence *fence, const struct fence_sighting *node,
                         bool is_replacement, int64_t wall_ms);
/* Lifts the fence. Returns false if the node was not fenced. */
bool fence_lift(struct fence *fence);

static inline bool fence_is_set(const struct fence *fence)
{
    return fence->successor_id != 0 && !fence->is_lifted;
}

/* fence_refuses returns true if this node is fenced. fence_split_brain returns true if this node is
 * not fenced, and a predecessor or successor was recently seen running. When it returns true, each
 * function sets `why` to a message for the operator. */
[[nodiscard]] bool fence_refuses(const struct fence *fence, struct error *why);
[[nodiscard]] bool fence_split_brain(const struct fence *fence, uint64_t now_ms, struct error *why);

#endif
