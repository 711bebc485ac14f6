/*
 * fence.h - detects a second running cluster with the same history, and fences a replaced one.
 *
 * After a recovery, the old cluster (the predecessor) may come back. Its nodes dial their members'
 * addresses. If a node of the new cluster (the successor) runs at one of them, both sides learn of
 * each other in the handshake, and both report a split brain.
 *
 * If the operator declared the recovery a replacement, the old node also fences itself: it ignores
 * its peers, proposes nothing, and refuses commands, linearizable reads, Watch and membership
 * changes. The fence lasts across restarts until an operator lifts it. The same successor cannot
 * fence the node again after that. Earlier ancestors report the split brain, but are not fenced.
 *
 * Threads: the loop's. A note that cannot be written ends the process.
 */
#ifndef NODE_FENCE_H
#define NODE_FENCE_H

#include "base/limits.h"
#include "storage/data_directory.h"

/* The most recent contact with a running node of the predecessor or of a successor. */
struct fence_sighting {
    uint64_t cluster_id; /* 0: none */
    uint64_t node_id;
    uint64_t seen_ms; /* monotonic */
    bool is_successor;
    char address[LIMIT_ADDRESS_BYTES + 1];
};

struct fence {
    const struct data_directory *directory;
    bool is_replacement;   /* this cluster fences its predecessor */
    uint64_t successor_id; /* the cluster that fenced this node; 0: none */
    bool is_lifted;
    struct fence_sighting sighting;
};

/* Records in a data directory that its cluster replaces its predecessor. */
bool fence_declare_replacement(const struct data_directory *directory, struct error *error);
/* The name of the file that fence_declare_replacement writes. */
#define FENCE_REPLACEMENT_NOTE "replacement"

/* Fails only if the disk does. */
bool fence_open(struct fence *fence, const struct data_directory *directory, struct error *error);
/* Stores the declaration on a node that joined the replacement later. */
void fence_learn_replacement(struct fence *fence);

/* A node of the predecessor has connected to this one. */
void fence_saw_predecessor(struct fence *fence, const struct fence_sighting *node, bool is_fenced);
/* A node of a successor has answered at a member's address. */
void fence_saw_successor(struct fence *fence, const struct fence_sighting *node,
                         bool is_replacement);
/* Returns false if the node was not fenced. */
bool fence_lift(struct fence *fence);

static inline bool fence_is_set(const struct fence *fence)
{
    return fence->successor_id != 0 && !fence->is_lifted;
}

/* Each returns true, with a message for the operator, if its condition holds. */
bool fence_refuses(const struct fence *fence, struct error *why);
bool fence_split_brain(const struct fence *fence, uint64_t now_ms, struct error *why);

#endif
