/*
 * new_cluster.h - what every directory has that is made, by a program and not by its cluster, for
 * the only member of a new cluster: an id that no other cluster has, and a snapshot whose members
 * are that node alone. Who joins later gets the snapshot: there is no entry 1 that could name
 * founders.
 */
#ifndef NODE_NEW_CLUSTER_H
#define NODE_NEW_CLUSTER_H

#include "base/error.h"
#include "storage/snapshot.h"

/* Never 0. */
bool new_cluster_random(uint64_t *number, struct error *error);
/* Fills the members of a snapshot whose index and term are set. `address` is where other nodes
 * connect. */
bool new_cluster_snapshot(uint64_t node_id, const char *address, struct snapshot *snapshot,
                          struct error *error);

#endif
