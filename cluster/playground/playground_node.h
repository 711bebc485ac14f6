/*
 * playground_node.h - one node of a playground (a local trial cluster): its addresses, its data
 * directory (DIR/node-ID/) and its process.
 */
#ifndef CLUSTER_PLAYGROUND_NODE_H
#define CLUSTER_PLAYGROUND_NODE_H

#include "playground_directory.h"
#include "playground_process.h"

#define PLAYGROUND_NODES 3

struct playground_node {
    int id; /* counted from 1 */
    char listen_address[32];
    char client_address[32]; /* as advertised */
    char peer_address[32];
    /* The process is recognized by the path of the data directory on its command line. That path is
     * stored in process.identifying_arg. */
    struct playground_process process;
};

/* Sets the paths and addresses of the layout's nodes. The client ports start at layout->port, and
 * the peer ports follow them. */
void playground_nodes_init(struct playground_node *nodes, const char *directory,
                           const struct playground_layout *layout);

/* Appends the client addresses, such as "127.0.0.1:7070,127.0.0.1:7071". */
void playground_endpoints(const struct playground_node *nodes, int count, struct buffer *out);

/* Creates the data directory and writes the start script. `options` has the form " --name value",
 * and is appended to the node's own options. */
[[nodiscard]] bool playground_node_prepare(const struct playground_node *node,
                                           const char *holdfastd, struct bytes options,
                                           struct error *error);

#endif
