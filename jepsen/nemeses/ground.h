/*
 * ground.h - helpers for nemeses: listing nodes, choosing nodes at random, and writing host names
 * to the history.
 *
 * Only the nemesis thread may call these functions.
 */
#ifndef JEPSEN_GROUND_H
#define JEPSEN_GROUND_H

#include "nemesis.h"

/* An ordered list of node ids or host numbers. */
struct ground_ids {
    uint32_t ids[NETWORK_HOSTS];
    uint32_t count;
};

/* Returns a random number from 0 to n - 1. `n` must be at least 1. */
uint32_t ground_draw(struct nemesis_ground *ground, uint32_t n);
void ground_shuffle(struct nemesis_ground *ground, struct ground_ids *ids);

/* Returns the members of the cluster in order of id, whether or not they are running. */
struct ground_ids ground_members(struct nemesis_ground *ground);
/* Returns the nodes that are in the state `life`. */
struct ground_ids ground_living(struct nemesis_ground *ground, enum node_life life);
/* Returns all members in random order, except that the leader comes first if one is known. */
struct ground_ids ground_leader_first(struct nemesis_ground *ground);
/* Returns the hosts on which clients run. */
struct ground_ids ground_clients(struct nemesis_ground *ground);

/* Writes the host's name as an EDN string, such as "n3" for a node or "c1" for a client host. */
void ground_write_host(struct buffer *out, const struct nemesis_ground *ground, uint32_t host);
/* Writes the hosts' names as an EDN vector, such as ["n1" "n3"]. */
void ground_write_hosts(struct buffer *out, const struct nemesis_ground *ground,
                        const struct ground_ids *hosts);

#endif
