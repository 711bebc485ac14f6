/*
 * nemesis_helpers.h - helpers for nemeses (fault injectors): listing nodes, choosing nodes at
 * random, and writing host names to the history.
 *
 * Only the nemesis thread may call these functions.
 */
#ifndef JEPSEN_NEMESIS_HELPERS_H
#define JEPSEN_NEMESIS_HELPERS_H

#include "nemesis.h"

/* An ordered list of node ids or host numbers. */
struct host_list {
    uint32_t ids[NETWORK_HOSTS];
    uint32_t count;
};

/* Returns a random number from 0 to n - 1. `n` must be at least 1. */
uint32_t nemesis_draw(struct nemesis_context *context, uint32_t n);
void nemesis_shuffle(struct nemesis_context *context, struct host_list *ids);

/* Returns the members of the cluster in order of id, whether or not they are running. */
struct host_list nemesis_members(struct nemesis_context *context);
/* Returns the nodes that are in the state `process_state`. */
struct host_list nemesis_nodes_in_state(struct nemesis_context *context,
                                        enum node_process_state process_state);
/* Returns all members in random order, except that the leader comes first if one is known. */
struct host_list nemesis_members_leader_first(struct nemesis_context *context);
/* Returns the hosts on which clients run. */
struct host_list nemesis_client_hosts(struct nemesis_context *context);

/* Writes the host's name as an EDN string, such as "n3" for a node or "c1" for a client host. */
void nemesis_write_host(struct buffer *out, const struct nemesis_context *context, uint32_t host);
/* Writes the hosts' names as an EDN vector, such as ["n1" "n3"]. */
void nemesis_write_hosts(struct buffer *out, const struct nemesis_context *context,
                         const struct host_list *hosts);

#endif
