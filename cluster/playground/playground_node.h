/*
 * playground_node.h - one node of a playground: its addresses, its data (DIR/node-I/), its process.
 */
#ifndef CLUSTER_PLAYGROUND_NODE_H
#define CLUSTER_PLAYGROUND_NODE_H

#include "playground_process.h"

#define PLAYGROUND_NODES 3

struct playground_node {
    int id; /* from 1 */
    char client_address[32];
    char peer_address[32];
    struct playground_process process; /* its mark is the path of its data */
};

/* Paths and addresses of `count` nodes: client ports base .. base + count - 1, peer ports after
 * them. */
void playground_nodes_init(struct playground_node *nodes, int count, const char *directory,
                           int base_port);
void playground_nodes_free(struct playground_node *nodes, int count);

/* "127.0.0.1:7070,127.0.0.1:7071,..." */
void playground_endpoints(const struct playground_node *nodes, int count, struct buffer *out);

/* Writes the script, and makes the data directory. `options` go with those that are the node's own:
 * " --name value". */
bool playground_node_prepare(const struct playground_node *node, const char *holdfastd,
                             struct bytes options, struct error *error);

#endif
